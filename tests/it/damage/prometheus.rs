//! A Prometheus that responds, but has mixed its series or stores nothing.

use super::trial::{N_GAUGES, Trial};
use crate::harness::{
    clock::{self, DAY_S},
    damage::{self, Harm, WAL},
    node::{NodeConfig, TIMEOUT},
    site::Site,
    wait::eventually,
};
use serde_json::json;

/// Waits until this node's own Prometheus has one.
pub async fn has_result(config: &NodeConfig, query: &str) {
    let path = crate::harness::client::query_path(query);
    eventually(query, TIMEOUT, || async {
        let response = config.program_json(9090, path.trim_start_matches("/prometheus")).await?;
        if response["data"]["result"][0].is_object() { Ok(()) } else { Err(response.to_string()) }
    })
    .await;
}

async fn damage_the_wal(trial: &mut Trial, node: usize) {
    // Only full chunks are in `chunks_head`.
    trial
        .site
        .put("scrape-jobs/app", json!({"scrape_interval": "200ms", "scrape_timeout": "200ms"}))
        .await;
    has_result(trial.config(node), "count_over_time(failing[1h]) > 250").await;
    trial
        .site
        .put("scrape-jobs/app", json!({"scrape_interval": "2s", "scrape_timeout": "2s"}))
        .await;
    trial.while_stopped(node, |config| damage::inflict(&config.data(), WAL, Harm::Overwritten));
    trial.is_repaired(node, "prometheus", "the WAL: Overwritten").await;
    has_result(trial.config(node), "constant").await;
    // The chunks would be given to other series at this second start.
    trial.site.restart(node);
    has_result(trial.config(node), &format!("count(changes(constant[1h]) == 0) == {N_GAUGES}"))
        .await;
    has_result(trial.config(node), "count_over_time(failing[1h]) < 120").await;
    trial.until_whole(node).await;
}

async fn step_the_clock_and_return(trial: &Trial, node: usize, seconds: i32) {
    let config = trial.config(node);
    clock::shift_node(&trial.site.nodes[node], seconds);
    let ahead = watchkeep_base::clock::now_unix_ms().cast_signed() / 1000 + i64::from(seconds);
    has_result(config, &format!("timestamp(failing) > {ahead} + 10")).await;
    clock::shift_node(&trial.site.nodes[node], 0);
    trial
        .site
        .get_until("/api/v1/status", |it| it["faults"].to_string().contains("ahead of the clock"))
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn three_nodes_repair_a_wal_and_samples_from_the_future() {
    let mut trial = Trial::start(Site::builder().nodes(3)).await;
    let pair = trial.site.with_prometheus().await;
    damage_the_wal(&mut trial, pair[0]).await;
    // It fires only where the clock has jumped.
    let rule = json!({"alert": "Premature", "expr": "count(constant)", "for": "6h"});
    trial.site.put("rule-groups/premature", json!({"project": "shop", "rules": [rule]})).await;
    for (node, hours) in [(pair[1], 8), (pair[0], 48)] {
        has_result(trial.config(node), r#"ALERTS{alertname="Premature"}"#).await;
        step_the_clock_and_return(&trial, node, hours * 3600).await;
        assert_eq!(trial.site.on(node).query("failing").await.unwrap().len(), 1);
        trial
            .is_repaired(node, "prometheus", &format!("the clock {hours} h ahead, and back"))
            .await;
        has_result(trial.config(node), "time() - timestamp(failing) < 5").await;
        let alerts = trial.config(node).program_json(9093, "/api/v2/alerts").await.unwrap();
        assert!(!alerts.to_string().contains("Premature"), "{alerts}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_node_is_not_healthy_while_it_is_blind() {
    let mut trial = Trial::start(Site::builder()).await;
    damage_the_wal(&mut trial, 0).await;
    step_the_clock_and_return(&trial, 0, 2 * DAY_S).await;
    trial
        .site
        .get_until("/api/v1/status", |it| it["faults"].to_string().contains("alerting/prometheus"))
        .await;
    let status = String::from_utf8(trial.config(0).run(&["status"]).stdout).unwrap();
    assert!(!status.contains("is healthy") && status.contains("WK-3202"), "{status}");
    trial
        .site
        .cli(&["members", "confirm-clock", &watchkeep_base::clock::now().to_string()[..10]])
        .unwrap();
    trial.is_repaired(0, "prometheus", "the clock 48 h ahead, back, and confirmed").await;
}
