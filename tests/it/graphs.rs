//! Graphs over a pair of Prometheus without Thanos: each part is taken from a replica that has no gap there.

use crate::{
    harness::{node::TIMEOUT, processes::pids, wait::eventually},
    thanos::{INTERVAL, Site, max_gap, now},
};
use serde_json::json;

const NET: &str = "127.0.81";
/// How long the first replica is down, and then the second, in seconds.
const OUTAGES: [f64; 2] = [60.0, 15.0];
/// Seconds of scrapes before and after an outage.
const AROUND: f64 = 10.0 * INTERVAL;
/// Targets that are added up, of both projects.
const TARGETS: &str = "3";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_thanos_a_graph_has_no_gap_either_and_no_sum_is_too_low() {
    let dir = tempfile::tempdir().unwrap();
    let mut site = Site::start(dir.path(), NET, None).await;
    let interval = format!("{INTERVAL}s");
    let prometheus = json!({"scrape_interval": interval, "scrape_timeout": "1s",
        "evaluation_interval": interval});
    site.put("settings", "default", json!({ "prometheus": prometheus })).await;
    site.declares_two_projects().await;
    let pair = with_prometheus(&site).await;
    let mut from = 0.0_f64;
    for n in &pair {
        from = from.max(site.scraped_until(*n, now()).await + 2.0 * INTERVAL);
    }
    site.scraped_until(pair[0], now() + AROUND).await;
    for (gone, other, outage) in [(pair[0], pair[1], OUTAGES[0]), (pair[1], pair[0], OUTAGES[1])] {
        let down = site.kill_node(gone);
        site.scraped_until(other, down + outage).await;
        site.restart_node(gone);
        let until = site.scraped_until(gone, now() + AROUND).await;
        let alone = site.scrapes_of(gone, until - down + AROUND, until).await;
        assert!(max_gap(&alone[0]) >= outage, "it was not down: {alone:?}");
        for n in 0..3 {
            site.assert_no_gap(n, from, until).await;
            assert_sum_is_complete(&site, n, from, until).await;
        }
    }
}

/// The indexes of the nodes that run a Prometheus.
async fn with_prometheus(site: &Site) -> Vec<usize> {
    eventually("two Prometheus", TIMEOUT, || async {
        let runs = |n: &usize| !pids(&site.nodes[*n].config.home, "prometheus").is_empty();
        let with: Vec<usize> = (0..3).filter(runs).collect();
        if with.len() == 2 { Ok(with) } else { Err(format!("{with:?}")) }
    })
    .await
}

/// The sum must count every target at every point, although a replica that has just restarted knows only some.
async fn assert_sum_is_complete(site: &Site, n: usize, from: f64, until: f64) {
    let path = format!(
        "/prometheus/api/v1/query_range?query=sum(up%7Bjob%3D%22probe%22%7D%20%2B%201)\
         &start={from}&end={until}&step={INTERVAL}&lookback_delta={}",
        5.0 * INTERVAL
    );
    let response = site.get(n, &site.admin, &path).await.unwrap();
    let values = response["data"]["result"][0]["values"].as_array().unwrap();
    assert!(values.iter().all(|value| value[1] == TARGETS), "node {n}: {response}");
}
