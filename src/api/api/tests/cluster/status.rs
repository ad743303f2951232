//! The status document.

use crate::testing::site;
use serde_json::Value;
use watchkeep_model::{
    UnixMs,
    observed::{Fault, ProcessState},
};
use watchkeep_web::testing::site::Site;

/// The messages of the faults with this code, each after its object.
async fn faults(site: &Site, code: &str) -> Vec<String> {
    let vera = site.cookie("vera").await;
    let status = site.call(&vera, "GET", "/api/v1/status", Value::Null).await.json();
    let faults = status["faults"].as_array().unwrap().iter().filter(|it| it["code"] == code);
    faults.map(|it| format!("{} {}", it["object"], it["message"])).collect()
}

#[tokio::test]
async fn a_program_whose_download_failed_is_not_also_reported_as_missing() {
    let site = site().await;
    site.cluster.component(1, "node_exporter", ProcessState::Ready, None);
    let fault = |(code, object): (&str, &str)| Fault {
        code: code.into(),
        object: object.into(),
        message: String::new(),
        since: UnixMs(0),
    };
    let all = [
        ("WK-3014", "component/prometheus"),
        ("WK-3014", "component/alertmanager"),
        ("WK-3021", "program/prometheus"),
    ];
    site.cluster.nodes.lock().unwrap()[0].status.faults = all.map(fault).into();
    assert_eq!(faults(&site, "WK-3014").await, [r#""component/alertmanager" """#]);
}

#[tokio::test]
async fn without_a_responding_prometheus_the_status_says_that_nothing_is_monitored() {
    let site = site().await;
    site.register_member().await;
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    assert_eq!(faults(&site, "WK-3003").await, [""; 0]);
    site.cluster.nodes.lock().unwrap()[0].age_ms = 600_000;
    let found = faults(&site, "WK-3003").await;
    assert!(found.len() == 1 && found[0].contains("nothing is monitored"), "{found:?}");
}

#[tokio::test]
async fn a_node_that_has_just_started_blames_nobody() {
    let site = site().await;
    site.register_member().await;
    let other = watchkeep_model::fixture::member(2, "vm2", [10, 0, 0, 2].into());
    let changes = vec![watchkeep_membership::rows::put_member(&other).unwrap()];
    let write =
        watchkeep_membership::command("system".to_owned(), String::new(), Vec::new(), changes);
    site.store.write(write.unwrap(), watchkeep_base::eventually::PATIENCE).await.unwrap();
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    assert_eq!(faults(&site, "WK-3001").await.len(), 1);
    let vera = site.cookie("vera").await;
    site.cluster.nodes.lock().unwrap()[0].status.started = watchkeep_base::clock::now();
    let status = site.call(&vera, "GET", "/api/v1/status", Value::Null).await.json();
    assert_eq!(status["cluster"]["starting"], true);
    assert!(!status["faults"].to_string().contains("WK-3001"), "{status}");
}

#[tokio::test]
async fn the_programs_of_a_silent_node_are_not_shown_as_ready() {
    let site = site().await;
    for node in [1, 2] {
        site.cluster.component(node, "prometheus", ProcessState::Ready, None);
    }
    site.cluster.nodes.lock().unwrap()[1].age_ms = 60_000;
    let vera = site.cookie("vera").await;
    let status = site.call(&vera, "GET", "/api/v1/status", Value::Null).await.json();
    let components = status["components"].as_array().unwrap();
    let states: Vec<&Value> = components.iter().map(|component| &component["state"]).collect();
    assert_eq!(states, ["ready", "unknown"]);
}
