//! A monitor lists who is notified only if a rule alerts when it is down, and one call adds the missing rules.

use crate::testing::site;
use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_admission::pack_alerts::Keeper;
use watchkeep_model::Kind;
use watchkeep_web::testing::site::*;

const PORTS: &str = "/api/v1/packs/tcp/services";
const GROUP: &str = "/api/v1/rule-groups/blackbox-tcp";

async fn shop() -> Site {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Channel, "hook", json!({"type": "webhook", "url": "http://hook.example/"}))
        .await;
    site.put(Kind::Receiver, "ops", json!({"channels": ["hook"]})).await;
    site.put(Kind::Settings, "default", json!({"alertmanager": {"default_receiver": "ops"}})).await;
    site
}

async fn ok(site: &Site, method: &str, path: &str, body: Value) -> TestResponse {
    let response = site.call(&site.cookie("olga").await, method, path, body).await;
    assert!(response.status.is_success(), "{path}: {}", String::from_utf8_lossy(&response.body));
    response
}

async fn add_port(site: &Site, name: &str) -> Value {
    let values = json!({"targets": format!("{name}.example:25"), "project": "shop"});
    ok(site, "POST", PORTS, json!({"name": name, "values": values})).await.json()
}

async fn reconcile(site: &Site) {
    Keeper(site.state.deps().unwrap().admission.clone()).reconcile().await.unwrap();
}

/// Of the first monitor: its alerts, its first receiver, and the pack that is offered.
async fn alerting(site: &Site) -> Value {
    let list = ok(site, "GET", "/api/v1/monitors", Value::Null).await.json();
    let monitor = &list["items"][0];
    json!([monitor["down_alerts"], monitor["notifies"][0]["receiver"], monitor["offered_pack"]])
}

#[tokio::test]
async fn rules_outlast_the_last_form_while_a_monitor_from_a_file_needs_them() {
    let site = shop().await;
    add_port(&site, "mail").await;
    let target = json!({"job": "blackbox-tcp", "project": "shop", "targets": ["file.example:25"]});
    site.put(Kind::Target, "file", target).await;
    ok(&site, "DELETE", &format!("{PORTS}/mail"), Value::Null).await;
    assert_eq!(alerting(&site).await, json!([["PortClosed"], "ops", null]));
}

#[tokio::test]
async fn deleted_rules_are_offered_and_no_form_brings_them_back() {
    let site = shop().await;
    add_port(&site, "mail").await;
    ok(&site, "DELETE", GROUP, Value::Null).await;
    let warnings = add_port(&site, "second").await["warnings"].to_string();
    assert!(warnings.contains("watchkeep monitor tcp --add-alerts"), "{warnings}");
    reconcile(&site).await;
    assert_eq!(alerting(&site).await, json!([[], null, "tcp"]));
    ok(&site, "POST", "/api/v1/packs/tcp/alerts?dry_run=true", Value::Null).await;
    assert_eq!(alerting(&site).await, json!([[], null, "tcp"]));
    ok(&site, "POST", "/api/v1/packs/tcp/alerts", Value::Null).await;
    assert_eq!(alerting(&site).await, json!([["PortClosed"], "ops", null]));

    let mut group = ok(&site, "GET", GROUP, Value::Null).await.json();
    group["spec"]["rules"][0]["disabled"] = true.into();
    ok(&site, "PUT", GROUP, json!({"labels": group["labels"], "spec": group["spec"]})).await;
    assert_eq!(alerting(&site).await, json!([[], null, "tcp"]));
    ok(&site, "POST", "/api/v1/packs/tcp/alerts", Value::Null).await;
    assert_eq!(alerting(&site).await, json!([["PortClosed"], "ops", null]));
}

#[tokio::test]
async fn the_form_for_machines_replaces_the_defaults_that_the_first_machine_brought() {
    let site = shop().await;
    site.put(Kind::Host, "db-1", json!({"agent": "1".repeat(32), "address": "10.0.0.1"})).await;
    assert_eq!(alerting(&site).await, json!([[], null, "node"]));
    reconcile(&site).await;
    assert_eq!(alerting(&site).await, json!([["HostDown"], "ops", null]));
    let path = "/api/v1/packs/node/services";
    ok(&site, "POST", path, json!({})).await;
    ok(&site, "POST", path, json!({"values": {"disk": "7"}})).await;
    let state = site.store.state();
    assert!(state.get(Kind::RuleGroup, "node").unwrap().spec.to_string().contains("< 7"));
    let again = site.call(&site.cookie("olga").await, "POST", path, json!({})).await;
    assert_eq!(again.status, StatusCode::CONFLICT, "other numbers are not overwritten");
}

#[tokio::test]
async fn critical_alerts_of_a_newer_release_are_offered_and_not_imposed() {
    let site = shop().await;
    site.put(Kind::Host, "db-1", json!({"agent": "1".repeat(32), "address": "10.0.0.1"})).await;
    reconcile(&site).await;
    let path = "/api/v1/rule-groups/node";
    let mut group = ok(&site, "GET", path, Value::Null).await.json();
    group["spec"]["rules"].as_array_mut().unwrap().retain(|it| it["alert"] != "HostDiskFull");
    ok(&site, "PUT", path, json!({"labels": group["labels"], "spec": group["spec"]})).await;
    reconcile(&site).await;
    assert_eq!(alerting(&site).await, json!([["HostDown"], "ops", "node"]));
    ok(&site, "POST", "/api/v1/packs/node/alerts", Value::Null).await;
    assert_eq!(alerting(&site).await, json!([["HostDown"], "ops", null]));
}

#[tokio::test]
async fn a_project_cannot_add_alerts_for_all_projects() {
    let Tenants { site, developer } = Tenants::new().await;
    let refused = site.bearer(&developer, "POST", "/api/v1/packs/tcp/alerts", Value::Null).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN);
}

#[tokio::test]
async fn a_receiver_without_addresses_is_not_listed() {
    let site = shop().await;
    add_port(&site, "mail").await;
    let mail = json!({"type": "mail", "host": "mail.example", "from": "w@mail.example"});
    site.put(Kind::Channel, "hook", mail).await;
    assert_eq!(alerting(&site).await, json!([["PortClosed"], null, null]));
}
