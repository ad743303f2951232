//! One outage across projects, with the real Alertmanager: a switch with monitors behind it, and a shared host.

use crate::harness::{
    network::SERVER,
    node::TIMEOUT,
    site::{Site, program::ALERTING},
    wait::{always, eventually},
};
use serde_json::{Value, json};
use std::time::Duration;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_maintenance_of_a_parent_mutes_no_other_project_and_a_restart_alarms_nobody() {
    let site = start().await;
    // The generated rule waits a minute; this one has the same labels.
    let switch = find_monitor(&site, "switch").await.unwrap();
    fire(&site, "DependencyDown", &switch, json!({"parent_monitor": switch["id"]})).await;
    receives(&site, &["DependencyDown"]).await;
    for (alert, name) in [("TillDown", "till"), ("VaultDown", "vault")] {
        fire(&site, alert, &find_monitor(&site, name).await.unwrap(), json!({})).await;
        eventually("the dependency to hold it back", TIMEOUT, || async {
            let monitor = find_monitor(&site, name).await?;
            if monitor["held_back"] == json!(["dependency"]) {
                Ok(())
            } else {
                Err(monitor.to_string())
            }
        })
        .await;
    }
    has_received(&site, &["DependencyDown"]).unwrap();

    let started = site.nodes[0].config.run(&["maintenance", "start", "switch", "--for", "1h"]);
    let stderr = String::from_utf8_lossy(&started.stderr);
    assert!(stderr.contains("monitors covered: 2, 1 of them behind a parent"), "{stderr}");
    let both = ["DependencyDown", "VaultDown"];
    receives(&site, &both).await;
    assert_eq!(find_monitor(&site, "till").await.unwrap()["state"], "maintenance");

    // The new Alertmanager sends nothing for longer than the heartbeats may be missing.
    site.kill_program(0, "alertmanager");
    always("no false alarm", Duration::from_secs(25), || async { has_received(&site, &both) })
        .await;
    let pid = site.pids(0, "alertmanager")[0];
    let arguments = std::fs::read_to_string(format!("/proc/{pid}/cmdline")).unwrap();
    assert!(arguments.contains("--dispatch.start-delay"), "{arguments}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dead_host_with_an_exporter_of_another_project_is_one_message() {
    let site = start().await;
    site.put("hosts/office", json!({"agent": "1".repeat(32), "address": SERVER})).await;
    site.put(
        "exporters/till",
        json!({"program": "redis_exporter", "hosts": ["office"], "project": "shop"}),
    )
    .await;
    // The rules of the packs wait two minutes; these raise the same alerts.
    let expr = "vector(1)";
    let rules = json!({"rules": [
        {"alert": "HostDown", "expr": expr, "labels": {"instance": "office"}},
        {"alert": "WatchkeepExporterDown", "expr": expr, "labels": {"instance": "office", "project": "shop"}},
    ]});
    site.put("rule-groups/dead", rules).await;
    eventually("a message", TIMEOUT, || async {
        let messages = site.inbox.messages(0);
        let alerts = &messages.first().ok_or_else(String::new)?.body["data"]["alerts"];
        assert_eq!(alerts.as_array().unwrap().len(), 2, "{alerts}");
        Ok(())
    })
    .await;
}

async fn start() -> Site {
    let timers = "heartbeat_check=1,heartbeat_missing=20,alertmanager_silent=5";
    let site = Site::builder().programs(ALERTING).timers(timers).intervals(2, 1).start().await;
    declare(&site).await;
    site
}

async fn declare(site: &Site) {
    // An Alertmanager that starts while a dependency exists would wait for a minute.
    eventually("Alertmanager to run", TIMEOUT, || async {
        site.pids(0, "alertmanager").first().map(drop).ok_or_else(String::new)
    })
    .await;
    site.add_receiver("ops").await;
    site.put("scrape-jobs/app", json!({})).await;
    for project in ["shop", "bank"] {
        site.put(&format!("projects/{project}"), json!({})).await;
    }
    for (name, project) in [("switch", "shop"), ("till", "shop"), ("vault", "bank")] {
        let target = json!({"job": "app", "project": project, "targets": [format!("{SERVER}:9")],
            "labels": {"instance": name}});
        site.put(&format!("targets/{name}"), target).await;
    }
    site.put("dependencies/rack", json!({"parent": "switch", "monitors": ["till", "vault"]})).await;
}

async fn find_monitor(site: &Site, name: &str) -> Result<Value, String> {
    let path = format!("/api/v1/monitors?q={name}");
    Ok(site.call("GET", &path, Value::Null).await?.1["items"][0].clone())
}

async fn fire(site: &Site, alert: &str, monitor: &Value, mut labels: Value) {
    (labels["job"], labels["instance"]) = (json!("app"), monitor["name"].clone());
    let rules = json!([{"alert": alert, "expr": "vector(1)", "labels": labels}]);
    let group = json!({"project": monitor["project"], "rules": rules});
    site.put(&format!("rule-groups/{}", alert.to_lowercase()), group).await;
}

/// Panics if any other message has arrived.
fn has_received(site: &Site, wanted: &[&str]) -> Result<(), String> {
    let messages = site.inbox.messages(0);
    let alerts = messages.iter().flat_map(|it| it.body["data"]["alerts"].as_array().unwrap());
    let names: Vec<&str> = alerts.map(|it| it["labels"]["alertname"].as_str().unwrap()).collect();
    assert!(wanted.starts_with(&names), "{names:?}");
    if names == wanted { Ok(()) } else { Err(format!("{names:?}")) }
}

async fn receives(site: &Site, wanted: &[&str]) {
    eventually(&format!("{wanted:?}"), TIMEOUT, || async { has_received(site, wanted) }).await;
}
