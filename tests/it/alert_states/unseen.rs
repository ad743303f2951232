//! An alert that comes and goes while no control plane runs is added to the history afterwards, from Prometheus's
//! data.

use super::{ALERT_TIMEOUT, assert_history_in_group, seconds, wait_for_history};
use crate::harness::{
    client::query_path,
    network::SERVER,
    site::Site,
    wait::{always, eventually},
};
use axum::{Router, routing::get};
use serde_json::json;
use std::{
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::net::TcpListener;

/// A target whose one metric the test switches on and off.
struct Porch {
    address: SocketAddr,
    visitor: Arc<AtomicBool>,
}

impl Porch {
    async fn build() -> Self {
        let listener = TcpListener::bind(format!("{SERVER}:0")).await.unwrap();
        let address = listener.local_addr().unwrap();
        let visitor = Arc::new(AtomicBool::new(false));
        let there = Arc::clone(&visitor);
        let metrics = move || {
            let there = u8::from(there.load(Ordering::Relaxed));
            async move { format!("visitor_is_there {there}\n") }
        };
        let router = Router::new().route("/metrics", get(metrics));
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self { address, visitor }
    }
}

/// An alert is pending, fires and resolves while every control plane is dead, so only the two Prometheus know.
pub(super) async fn alerts_during_a_total_outage_are_backfilled_from_prometheus(site: &mut Site) {
    let porch = Porch::build().await;
    let job = json!({"scrape_interval": "1s", "scrape_timeout": "1s"});
    site.put("scrape-jobs/porch", job).await;
    let target = json!({"job": "porch", "project": "shop", "targets": [porch.address.to_string()]});
    site.put("targets/porch", target).await;
    let rules = json!([{"alert": "Visitor", "expr": "visitor_is_there == 1", "for": "4s"},
        {"record": "porch:watched", "expr": "visitor_is_there"}]);
    let group = json!({"project": "shop", "interval": "2s", "rules": rules});
    site.put("rule-groups/porch", group).await;
    let replicas = eventually("both Prometheus to watch the porch", ALERT_TIMEOUT, || async {
        let replicas = replicas_with(site, "porch:watched").await;
        if replicas.len() == 2 { Ok(replicas) } else { Err(format!("{replicas:?}")) }
    })
    .await;

    (0..3).for_each(|n| site.kill(n));
    porch.visitor.store(true, Ordering::Relaxed);
    wait_for_result_on_all(site, &replicas, r#"ALERTS{alertname="Visitor",alertstate="firing"}"#)
        .await;
    porch.visitor.store(false, Ordering::Relaxed);
    // Seven seconds without it: the alert has really ended, and no evaluation is merely late.
    wait_for_result_on_all(site, &replicas, r#"absent_over_time(ALERTS{alertname="Visitor"}[7s])"#)
        .await;
    let restarted_at = jiff::Timestamp::now().as_duration().as_secs_f64();
    (0..3).for_each(|n| site.restart(n));

    assert_history_in_group(site, "porch", "Visitor", &["pending", "firing", "resolved"]).await;
    let entries = wait_for_history(site, "Visitor").await;
    assert!(entries.iter().all(|item| seconds(&item["at"]) < restarted_at), "{entries:?}");
    let at = |n: usize| seconds(&entries[n]["at"]);
    assert!(at(1) - at(0) >= 3.5, "`for` of 4 s: {entries:?}");
    always("it to be told once", Duration::from_secs(5), || async {
        let entries = wait_for_history(site, "Visitor").await;
        if entries.len() == 3 { Ok(()) } else { Err(format!("{entries:?}")) }
    })
    .await;
}

/// Addresses of the Prometheus for which `query` has a result.
pub(super) async fn replicas_with(site: &Site, query: &str) -> Vec<String> {
    let mut found = Vec::new();
    for node in &site.nodes {
        let response = node.config.program_json(9090, &query_path(query)).await.unwrap_or_default();
        if response["data"]["result"].as_array().is_some_and(|result| !result.is_empty()) {
            found.push(node.config.address.clone());
        }
    }
    found
}

async fn wait_for_result_on_all(site: &Site, replicas: &[String], query: &str) {
    eventually("every Prometheus to say so", ALERT_TIMEOUT, || async {
        let found = replicas_with(site, query).await;
        if found == replicas { Ok(()) } else { Err(format!("{query}: {found:?}")) }
    })
    .await;
}
