//! Ten thousand password guesses, spread over three nodes and many addresses, share one rate limit.

use crate::harness::site::Site;
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    net::{IpAddr, Ipv4Addr},
    time::{Duration, Instant},
};

const PER_MINUTE: usize = 10;

/// Sends `n` guesses from one address, to all nodes in turn. Returns how often each status came.
async fn guess(
    site: &Site,
    from: Ipv4Addr,
    n: usize,
    user: impl Fn(usize) -> String,
) -> BTreeMap<u16, usize> {
    let client = crate::harness::http().local_address(IpAddr::V4(from));
    let client = client.timeout(Duration::from_secs(60)).build().unwrap();
    let mut counts = BTreeMap::new();
    for try_n in 0..n {
        let url =
            format!("{}/api/v1/session", site.on((try_n + usize::from(from.octets()[3])) % 3).url);
        let body = json!({"user": user(try_n), "password": format!("guess number {try_n}")});
        let response = client.post(url).json(&body).send().await.unwrap();
        let status = response.status().as_u16();
        if status == 429 {
            let wait = response.headers()["retry-after"].to_str().unwrap().parse::<u64>().unwrap();
            assert!((1..=60).contains(&wait), "{wait}");
        }
        *counts.entry(status).or_default() += 1;
    }
    counts
}

fn windows(since: Instant) -> usize {
    usize::try_from(since.elapsed().as_secs()).unwrap() / 60 + 1
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ten_thousand_guesses_over_three_nodes_are_throttled_as_one() {
    let site = Site::builder().nodes(3).start().await;
    for n in 0..3 {
        site.on(n).request_until_accepted("GET", "/-/healthy", Value::Null).await;
    }
    // One account, from fifty different addresses.
    let began = Instant::now();
    let sources = (1..=50).map(|n| Ipv4Addr::new(127, 7, 0, n));
    let all = sources.map(|from| guess(&site, from, 200, |_| "admin".to_owned()));
    let all = futures_util::future::join_all(all).await;
    let sum = |status| all.iter().filter_map(|counts| counts.get(&status)).sum::<usize>();
    // A busy node may have no leader for a moment. A guess that gets 503 was not checked either.
    let checked = sum(401);
    let refused = sum(429) + sum(503);
    println!(
        "one account: 10000 guesses in {:?}: {checked} looked at, {refused} refused",
        began.elapsed()
    );
    assert_eq!(checked + refused, 10_000, "{all:?}");
    assert!(checked >= 1 && checked <= PER_MINUTE * windows(began), "{checked}");

    // One address, a new account each time.
    let began = Instant::now();
    let from = Ipv4Addr::new(127, 7, 1, 1);
    let counts = guess(&site, from, 600, |try_n| format!("user-{try_n}")).await;
    let checked = counts.get(&401).copied().unwrap_or_default();
    println!("one address: 600 guesses in {:?}: {counts:?}", began.elapsed());
    assert!(checked >= 1 && checked <= PER_MINUTE * windows(began), "{counts:?}");
    let refused: usize = [429, 503].iter().filter_map(|status| counts.get(status)).sum();
    assert_eq!(checked + refused, 600, "{counts:?}");
}
