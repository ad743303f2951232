//! The setup checklist: declared objects complete its items, and closing it applies to all admins.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::Kind;
use watchkeep_web::testing::site::*;

const PATH: &str = "/api/v1/first-steps";

async fn steps(site: &Site, cookie: &str) -> Value {
    let response = site.call(cookie, "GET", PATH, Value::Null).await;
    assert_eq!(response.status, StatusCode::OK, "{}", String::from_utf8_lossy(&response.body));
    response.json()
}

#[tokio::test]
async fn declared_objects_complete_steps_and_the_last_step_closes_the_list() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let none = json!({"open": true, "named": false, "monitored": false, "receiver": null,
        "arrived": false, "spare": false});
    assert_eq!(steps(&site, &admin).await, none);
    site.put(Kind::Receiver, "ops", json!({"channels": []})).await;
    assert_eq!(steps(&site, &admin).await["receiver"], Value::Null, "nothing leads there");
    let settings = json!({"site": "Lab", "alertmanager": {"default_receiver": "ops"}});
    site.put(Kind::Settings, "default", settings).await;
    let target = json!({"job": "node", "project": "main", "targets": ["10.0.0.5:9100"]});
    site.put(Kind::Target, "db-1", target).await;
    site.put(Kind::User, "anna", json!({"role": "admin"})).await;
    let left = steps(&site, &admin).await;
    let all = json!({"open": true, "named": true, "monitored": true, "receiver": "ops",
        "arrived": false, "spare": true});
    assert_eq!(left, all);
    let last = site.call(&admin, "POST", PATH, json!({"arrived": true})).await.json();
    assert_eq!((&last["arrived"], &last["open"]), (&json!(true), &json!(false)));
}

#[tokio::test]
async fn choosing_who_is_notified_is_done_only_once_every_monitor_reaches_a_receiver() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Receiver, "ops", json!({"channels": []})).await;
    site.put(Kind::Policy, "shop", json!({"projects": ["shop"], "receiver": "ops"})).await;
    let target = json!({"job": "node", "project": "shop", "targets": ["10.0.0.5:9100"]});
    site.put(Kind::Target, "db-1", target).await;
    assert_eq!(steps(&site, &admin).await["receiver"], "ops");
    site.put(Kind::Host, "cache-1", json!({"agent": "ab".repeat(16), "address": "10.0.0.1"})).await;
    assert_eq!(steps(&site, &admin).await["receiver"], Value::Null);
}

#[tokio::test]
async fn the_list_is_shared_by_admins_and_hidden_from_others() {
    let site = site().await;
    site.put(Kind::User, "olga", json!({"role": "admin", "disabled": false})).await;
    let admin = site.cookie("admin").await;
    let olga = site.cookie("olga").await;
    assert_eq!(steps(&site, &olga).await["open"], true);
    site.call(&admin, "POST", PATH, json!({"closed": true})).await;
    assert_eq!(steps(&site, &olga).await["open"], false);
    let reopened = site.call(&olga, "POST", PATH, json!({"closed": false})).await.json();
    assert_eq!(reopened["open"], true);
    let vera = site.cookie("vera").await;
    for (method, body) in [("GET", Value::Null), ("POST", json!({"closed": true}))] {
        assert_eq!(site.call(&vera, method, PATH, body).await.status, StatusCode::FORBIDDEN);
    }
}

#[tokio::test]
async fn a_backup_is_as_good_as_a_second_admin() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    site.put(Kind::User, "anna", json!({"role": "admin", "disabled": true})).await;
    assert_eq!(steps(&site, &admin).await["spare"], false);
    let request = Request::get("/api/v1/snapshot")
        .header("host", "mon1:8420")
        .header("cookie", &admin)
        .header("x-wk-passphrase", data_encoding::BASE64.encode(b"correct horse battery"));
    let saved = send(&site.router, request.body(Body::empty()).unwrap()).await;
    assert_eq!(saved.status, StatusCode::OK);
    assert_eq!(steps(&site, &admin).await["spare"], true);
}

#[tokio::test]
async fn a_default_channel_without_addresses_is_a_fault_and_completes_no_step() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    site.put(Kind::Receiver, "ops", json!({"channels": ["mail"]})).await;
    site.put(Kind::Settings, "default", json!({"alertmanager": {"default_receiver": "ops"}})).await;
    let mut mail = json!({"type": "mail", "host": "mail.example", "from": "wk@example.org"});
    for (to, is_done) in [(json!([]), false), (json!(["ops@example.org"]), true)] {
        mail["to"] = to;
        site.put(Kind::Channel, "mail", mail.clone()).await;
        assert_eq!(steps(&site, &admin).await["receiver"].is_string(), is_done);
        let status = site.call(&admin, "GET", "/api/v1/status", Value::Null).await.json();
        assert_eq!(status["faults"].to_string().contains("WK-5020"), !is_done);
    }
}
