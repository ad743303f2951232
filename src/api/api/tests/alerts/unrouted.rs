//! Alerts that reach nobody: a warning when they are set up, and a fault when they fire.

use crate::testing::site;
use crate::tests::{
    config::{applied, faults},
    *,
};
use serde_json::json;
use watchkeep_model::{Kind, observed::ProcessState};
use watchkeep_web::testing::site::*;

/// Only `shop`, of the department `retail`, has a policy. There is no default receiver.
async fn routed_shop() -> (Site, String) {
    let site = site().await;
    site.put(Kind::Department, "retail", json!({})).await;
    site.put(Kind::Project, "shop", json!({"department": "retail"})).await;
    site.put(Kind::Project, "lab", json!({})).await;
    site.put(Kind::Channel, "hook", json!({"type": "webhook", "url": "https://example.org/"}))
        .await;
    site.put(Kind::Receiver, "ops", json!({"channels": ["hook"]})).await;
    site.put(Kind::Policy, "retail", json!({"departments": ["retail"], "receiver": "ops"})).await;
    let olga = site.cookie("olga").await;
    (site, olga)
}

fn group(project: &str) -> Value {
    let rules = json!([{"alert": "Down", "expr": "up == 0", "labels": {"severity": "critical"}},
        {"alert": "Watchdog", "expr": "vector(1)", "labels": {"severity": "none"}}]);
    json!({"kind": "rule-group", "name": "down", "spec": {"project": project, "rules": rules}})
}

#[tokio::test]
async fn a_service_whose_alerts_would_reach_nobody_warns() {
    let (site, olga) = routed_shop().await;
    let spec = json!({"agent": "ab".repeat(16), "address": "10.0.0.1"});
    site.put(Kind::Host, "cache-1", spec.clone()).await;
    let plan = async |values: Value| {
        let path = "/api/v1/packs/redis/services?dry_run=true";
        let response = site.call(&olga, "POST", path, json!({ "values": values })).await;
        assert_eq!(response.json()["errors"], json!([]), "{}", response.json());
        response.json()["unrouted"].clone()
    };
    let unrouted = plan(json!({"hosts": "cache-1"})).await;
    assert_eq!(unrouted[0]["project"], "");
    assert!(unrouted[0]["alerts"].as_array().unwrap().contains(&json!("RedisDown")), "{unrouted}");
    assert_eq!(plan(json!({"hosts": "cache-1", "project": "shop"})).await, Value::Null);

    let host =
        json!({"kind": "host", "name": "cache-1", "labels": {"project": "shop"}, "spec": spec});
    applied(&site, &olga, "", host).await;
    assert_eq!(plan(json!({"hosts": "cache-1"})).await, Value::Null, "it has its host's project");
}

#[tokio::test]
async fn rules_and_targets_warn_only_if_they_certainly_reach_nobody() {
    let (site, olga) = routed_shop().await;
    site.put(Kind::ScrapeJob, "app", json!({})).await;
    let plan =
        async |batch| applied(&site, &olga, "?dry_run=true", batch).await["unrouted"].clone();
    let target = |project: &str| {
        let spec = json!({"job": "app", "project": project, "targets": ["app.example.org:80"]});
        json!({"kind": "target", "name": "app", "spec": spec})
    };
    assert_eq!(plan(group("lab")).await[0]["alerts"], json!(["Down"]));
    let message = plan(target("lab")).await[0]["message"].to_string();
    assert!(message.contains("critical alerts in project lab"), "{message}");
    for routed in [group("shop"), group(""), target("shop")] {
        assert_eq!(plan(routed).await, Value::Null);
    }
    let by_job = json!({"matchers": ["job=\"app\""], "receiver": "ops"});
    site.put(Kind::Route, "by-job", by_job).await;
    assert_eq!(plan(group("lab")).await, Value::Null, "its series may have that job");
}

#[tokio::test]
async fn a_rule_for_all_projects_lists_the_receivers_of_any_project() {
    let (site, olga) = routed_shop().await;
    for (project, receivers) in [("", "ops"), ("shop", "ops"), ("lab", "")] {
        site.put(Kind::RuleGroup, "down", group(project)["spec"].clone()).await;
        let rules = site.call(&olga, "GET", "/api/v1/observed/rules", Value::Null).await.json();
        assert_eq!(rules["items"][0]["receivers_words"], receivers, "{project}");
    }
}

#[tokio::test]
async fn an_alert_that_fires_and_reaches_nobody_is_a_fault() {
    let (site, olga) = routed_shop().await;
    let alert = |n: u8, name: &str, project: &str, receiver: &str, state: &str| {
        json!({"fingerprint": format!("{n:016x}"), "startsAt": "2026-01-01T00:00:00Z",
            "labels": {"alertname": name, "project": project}, "receivers": [{"name": receiver}],
            "status": {"state": state}})
    };
    let alerts = json!([
        alert(1, "RedisDown", "", "_nobody", "active"),
        alert(2, "DiskFull", "lab", "_nobody", "active"),
        alert(3, "Inhibited", "lab", "_nobody", "suppressed"),
        alert(4, "Routed", "shop", "ops", "active"),
    ]);
    site.cluster.component(1, "alertmanager", ProcessState::Ready, Some((200, "[]".into())));
    site.cluster.set_response(1, "alertmanager", "/api/v2/alerts", &alerts);
    let found = faults(&site, &olga, "WK-5020").await;
    let objects: Vec<&Value> = found.iter().map(|fault| &fault["object"]).collect();
    assert_eq!(objects, ["settings/default", "project/lab"]);
    assert!(found[1]["message"].to_string().contains("of DiskFull, firing in project lab"));
    let page = site.call(&olga, "GET", "/api/v1/alerts/0000000000000001", Value::Null).await.json();
    assert_eq!(page["receivers"], json!([]));

    site.cluster.set_response(1, "alertmanager", "/api/v2/alerts", &json!([]));
    assert_eq!(faults(&site, &olga, "WK-5020").await, [Value::Null; 0]);
}

#[tokio::test]
async fn a_policy_behind_an_inherited_one_warns_that_it_has_no_effect() {
    let (site, olga) = routed_shop().await;
    let warnings = async |order: i32| {
        let spec = json!({"projects": ["shop", "lab"], "receiver": "ops", "order": order});
        let policy = json!([{"kind": "policy", "name": "web", "spec": spec}]);
        let response = site.call(&olga, "POST", "/api/v1/apply?dry_run=true", policy).await;
        response.json()["warnings"].to_string()
    };
    let behind = warnings(100).await;
    assert!(
        behind.contains("policy/web has no effect for shop: ") && behind.contains("below 100"),
        "{behind}"
    );
    assert!(!warnings(99).await.contains("no effect"));
}
