//! How long a refused sign-in takes for a name that exists and for one that does not. The time must not reveal which
//! names exist.

use super::{
    harness::node::{NodeConfig, admin_token},
    ms, percentile, print,
};
use serde_json::{Value, json};
use std::{
    fs,
    net::{IpAddr, Ipv4Addr},
    os::unix::fs::PermissionsExt as _,
    time::{Duration, Instant},
};

const ADDRESS: &str = "127.0.4.1";
/// Names of each kind.
const NAMES: u8 = 20;
/// Attempts for each name. The rate limit checks at most ten wrong ones a minute.
const TRIES: usize = 9;

pub async fn sign_in() {
    let dir = tempfile::tempdir().unwrap();
    fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
    let node = NodeConfig::new(&dir.path().join("n1"), ADDRESS).start();
    let token = admin_token(&[&node]).await;
    for n in 0..NAMES {
        let path = format!("/api/v1/users/known-{n}");
        let user = json!({"spec": {"role": "viewer"}});
        for (method, path, body) in
            [("PUT", path.clone(), user), ("POST", format!("{path}/password"), json!({}))]
        {
            let (status, response) = node.call(&token, method, &path, body).await.unwrap();
            assert!(status < 300, "{path}: {status} {response}");
        }
    }
    let url = format!("{}/api/v1/session", node.config.url());
    let mut known = Vec::new();
    let mut unknown = Vec::new();
    for n in 0..NAMES {
        let names = [("known", 100 + n, &mut known), ("nobody", 200 + n, &mut unknown)];
        // Attempts are limited by address, too.
        let mut sides = names.map(|(name, from, took)| {
            let from = IpAddr::V4(Ipv4Addr::new(127, 0, 4, from));
            let client = reqwest::Client::builder().no_proxy().local_address(from);
            (
                client.build().unwrap(),
                json!({"user": format!("{name}-{n}"), "password": "wrong"}),
                took,
            )
        });
        for _ in 0..TRIES {
            for (client, body, took) in &mut sides {
                took.push(refused(client, &url, body).await);
            }
        }
    }
    let known = percentile(&mut known, 50);
    let unknown = percentile(&mut unknown, 50);
    let percent = 100.0 * (known.as_secs_f64() / unknown.as_secs_f64() - 1.0);
    print(json!({
        "figure": "refused_sign_in_ms", "runs": usize::from(NAMES) * TRIES, "known_p50": ms(known),
        "unknown_p50": ms(unknown), "difference_percent": (percent * 100.0).round() / 100.0,
    }));
}

async fn refused(client: &reqwest::Client, url: &str, body: &Value) -> Duration {
    let began = Instant::now();
    let response = client.post(url).json(body).send().await.unwrap();
    let took = began.elapsed();
    assert_eq!(response.status().as_u16(), 401);
    took
}
