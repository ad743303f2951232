//! A template that cuts a character in two makes Prometheus respond with JSON that is not UTF-8.

use crate::harness::{
    network::SERVER,
    node::TIMEOUT,
    site::{Site, program::ALERTING},
    wait::eventually,
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use tokio::{net::TcpListener, sync::watch};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn alerts_begin_and_end_while_one_has_a_cut_character() {
    let site = Site::builder().programs(ALERTING).start().await;
    site.put("scrape-jobs/app", json!({"scrape_interval": "2s", "scrape_timeout": "2s"})).await;
    let cut = "{{ slice $labels.reason 0 5 }}";
    let texts = json!({"alert": "Cut", "labels": {"cause": cut}, "annotations": {"summary": cut}});
    let lab = add_failing_service(&site, "lab", texts).await;
    let shop = add_failing_service(&site, "shop", json!({"alert": "Plain"})).await;
    has_notified(&site, "Cut", &["firing"]).await;
    has_notified(&site, "Plain", &["firing"]).await;

    shop.send_replace(0);
    has_notified(&site, "Plain", &["firing", "resolved"]).await;
    let developer = site.with_token(&site.project_token("lab", "developer").await);
    for path in
        ["/api/v1/alerts", "/prometheus/api/v1/rules", "/prometheus/api/v1/query?query=ALERTS"]
    {
        let response = developer.get(path).await.unwrap().to_string();
        assert!(response.contains("\"磁\u{fffd}\u{fffd}\""), "{path}: {response}");
    }
    shop.send_replace(1);
    has_notified(&site, "Plain", &["firing", "resolved", "firing"]).await;
    lab.send_replace(0);
    has_notified(&site, "Cut", &["firing", "resolved"]).await;
}

/// Returns the value of its metric `failing`.
async fn add_failing_service(site: &Site, project: &str, mut rule: Value) -> watch::Sender<u8> {
    let (sender, value) = watch::channel(1);
    let metrics = async move || format!("failing{{reason=\"磁盘已满\"}} {}\n", *value.borrow());
    let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
    let target =
        json!({"job": "app", "project": project, "targets": [listener.local_addr().unwrap()]});
    tokio::spawn(
        axum::serve(listener, Router::new().route("/metrics", get(metrics))).into_future(),
    );
    site.add_notified_project(project).await;
    site.put(&format!("targets/{project}"), target).await;
    rule["expr"] = json!("failing == 1");
    site.put(&format!("rule-groups/{project}"), json!({"project": project, "rules": [rule]})).await;
    sender
}

async fn has_notified(site: &Site, name: &str, expected: &[&str]) {
    eventually(&format!("{name}: {expected:?}"), TIMEOUT, || async {
        let alerts = site.notified_alerts();
        let own = alerts.iter().filter(|it| it["labels"]["alertname"] == name);
        let states: Vec<&str> = own.map(|it| it["status"].as_str().unwrap()).collect();
        assert!(expected.starts_with(&states), "{alerts:?}");
        if states == expected { Ok(()) } else { Err(format!("{states:?}")) }
    })
    .await;
}
