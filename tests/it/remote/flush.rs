//! What Prometheus does with the samples that wait for a storage that is unreachable, or slow.

use super::{STORAGE, sender_status, sends_there};
use crate::{
    harness::{
        home, needs,
        node::TIMEOUT,
        program,
        site::{Site, program::Program::Prometheus},
        wait::{always, eventually},
    },
    released::beside::unpack,
};
use axum::{
    Router,
    body::Bytes,
    routing::{get, post},
};
use serde_json::{Value, json};
use std::time::Duration;
use tokio::{
    net::TcpListener,
    time::{sleep, timeout},
};

/// Well above the ten seconds of the manual, and well below the minute of Prometheus' default.
const MAX_STALL: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleting_an_unreachable_storage_stalls_for_seconds() {
    let site = Site::builder().programs(&[Prometheus]).start().await;
    site.wait_until_ready(&[("prometheus", 1)]).await;
    let before = site.pids(0, "prometheus");
    add_and_delete_an_unreachable_storage(&site).await;
    assert_eq!(site.pids(0, "prometheus"), before);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_prometheus_of_0_4_0_is_restarted_for_its_first_storage() {
    let releases = needs::path("WATCHKEEP_TEST_RELEASED", "a folder of releases");
    let dir = home();
    let old = unpack(&releases.join("8f671f3/watchkeep.zst"), dir.path());
    let builder = Site::builder().programs(&[Prometheus]);
    let mut site = builder.start_with(|_, config| config.command = vec![old.clone().into()]).await;
    has_series(&site, "up").await;
    let before = site.pids(0, "prometheus");
    site.kill(0);
    site.nodes[0].config.command = vec![program().into()];
    site.restart(0);
    site.put("projects/shop", json!({})).await;
    let rules = json!([{"record": "upgraded", "expr": "vector(1)"}]);
    site.put("rule-groups/new", json!({"project": "shop", "rules": rules})).await;
    has_series(&site, "upgraded").await;
    assert_eq!(site.pids(0, "prometheus"), before, "the upgrade alone restarts nothing");
    add_and_delete_an_unreachable_storage(&site).await;
}

async fn add_and_delete_an_unreachable_storage(site: &Site) {
    sends_there(site).await;
    has_series(site, "prometheus_remote_storage_samples_retried_total > 0").await;
    site.request("DELETE", "/api/v1/remote-storages/partner", Value::Null).await.unwrap();
    let is_gone = has_series(site, "absent(prometheus_remote_storage_samples_pending)");
    timeout(MAX_STALL, is_gone).await.expect("Prometheus is stalled");
    assert_eq!(site.faults("WK-3012").await.unwrap(), [Value::Null; 0]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_storage_that_is_slower_than_the_flush_deadline_loses_nothing() {
    let series = async || (0..1500).map(|n| format!("load{{n=\"{n}\"}} 1\n")).collect::<String>();
    let write = async |_: Bytes| sleep(Duration::from_secs(7)).await;
    let routes = Router::new().route("/metrics", get(series)).route("/api/v1/write", post(write));
    tokio::spawn(axum::serve(TcpListener::bind(STORAGE).await.unwrap(), routes).into_future());

    let mut site = Site::builder().programs(&[Prometheus]).start().await;
    site.put("projects/shop", json!({})).await;
    site.put("scrape-jobs/load", json!({"scrape_interval": "1s", "scrape_timeout": "1s"})).await;
    site.put("targets/load", json!({"job": "load", "project": "shop", "targets": [STORAGE]})).await;
    sends_there(&site).await;
    // So that no flag that depends on the storage is missing.
    has_series(&site, "prometheus_remote_storage_shards").await;
    site.restart(0);
    has_series(&site, "prometheus_remote_storage_queue_highest_sent_timestamp_seconds > 0").await;
    // Prometheus reconsiders the number of its shards every ten seconds.
    always("no loss", Duration::from_secs(25), || async {
        let sender = sender_status(&site).await?;
        let is_whole = sender["failed"] == 0 && sender["dropped"] == 0 && sender["error"].is_null();
        if is_whole { Ok(()) } else { Err(sender.to_string()) }
    })
    .await;
}

async fn has_series(site: &Site, query: &str) {
    eventually(query, TIMEOUT, || async {
        site.query(query).await?.first().map(drop).ok_or_else(|| "no series".to_owned())
    })
    .await;
}
