//! Graphs over a pair of Prometheus without Thanos: each part is taken from a replica that has no gap there.

use crate::{
    harness::{
        site::{Site, program::ALL_PROGRAMS},
        steady::now,
    },
    thanos::{
        INTERVAL, assert_no_gap, declares_two_projects, kill_with_prometheus, max_gap,
        scraped_until, scrapes_of,
    },
};
use serde_json::json;

/// How long the first replica is down, and then the second, in seconds.
const OUTAGES: [f64; 2] = [60.0, 15.0];
/// Seconds of scrapes before and after an outage.
const AROUND: f64 = 10.0 * INTERVAL;
/// Targets that are added up, of both projects.
const TARGETS: &str = "3";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_thanos_a_graph_has_no_gap_either_and_no_sum_is_too_low() {
    let mut site = Site::builder().nodes(3).programs(ALL_PROGRAMS).real_timers().start().await;
    let interval = format!("{INTERVAL}s");
    let prometheus = json!({"scrape_interval": interval, "scrape_timeout": "1s",
        "evaluation_interval": interval});
    site.put("settings/default", json!({ "prometheus": prometheus })).await;
    declares_two_projects(&site).await;
    let pair = site.with_prometheus().await;
    let mut from = 0.0_f64;
    for n in &pair {
        from = from.max(scraped_until(&site, *n, now()).await + 2.0 * INTERVAL);
    }
    scraped_until(&site, pair[0], now() + AROUND).await;
    for (gone, other, outage) in [(pair[0], pair[1], OUTAGES[0]), (pair[1], pair[0], OUTAGES[1])] {
        let down = kill_with_prometheus(&site, gone);
        scraped_until(&site, other, down + outage).await;
        site.restart(gone);
        let until = scraped_until(&site, gone, now() + AROUND).await;
        let alone = scrapes_of(&site, gone, until - down + AROUND, until).await;
        assert!(max_gap(&alone[0]) >= outage, "it was not down: {alone:?}");
        for n in 0..3 {
            assert_no_gap(&site, n, from, until).await;
            assert_sum_is_complete(&site, n, from, until).await;
        }
    }
}

/// The sum must count every target at every point, although a replica that has just restarted knows only some.
async fn assert_sum_is_complete(site: &Site, n: usize, from: f64, until: f64) {
    let path = format!(
        "/prometheus/api/v1/query_range?query=sum(up%7Bjob%3D%22probe%22%7D%20%2B%201)\
         &start={from}&end={until}&step={INTERVAL}&lookback_delta={}",
        5.0 * INTERVAL
    );
    let response = site.on(n).get(&path).await.unwrap();
    let values = response["data"]["result"][0]["values"].as_array().unwrap();
    assert!(values.iter().all(|value| value[1] == TARGETS), "node {n}: {response}");
}
