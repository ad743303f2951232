//! Acknowledging, assigning, commenting on and releasing an alert: who may do it, and who sees it.

use crate::testing::site;
use crate::tests::{tenants::create_token, *};
use serde_json::json;
use watchkeep_model::{Kind, observed::ProcessState, spec::RoleName};
use watchkeep_web::{deps::Deps, testing::site::*};

const SHOP: &str = "00000000000000a1";
const BANK: &str = "00000000000000a2";

fn alert(fingerprint: &str, project: &str, severity: &str, starts: &str) -> Value {
    json!({"fingerprint": fingerprint, "annotations": {}, "receivers": [{"name": "web"}],
           "labels": {"alertname": "A", "project": project, "severity": severity},
           "startsAt": starts, "updatedAt": starts,
           "status": {"state": "active", "silencedBy": [], "inhibitedBy": []}})
}

/// A site with one alert in each of two projects; that of `bank` is more severe.
async fn firing() -> Site {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Project, "bank", json!({})).await;
    site.put(Kind::Contact, "cho", json!({"title": "Cho Min", "mail": "cho@example.org"})).await;
    set_alerts(&site, "2026-01-01T00:00:00Z");
    site
}

fn set_alerts(site: &Site, at: &str) {
    let both = json!([alert(SHOP, "shop", "warning", at), alert(BANK, "bank", "critical", at)]);
    site.cluster.component(1, "alertmanager", ProcessState::Ready, None);
    site.cluster.set_response(1, "alertmanager", "/api/v2/alerts", &both);
}

async fn act(site: &Site, cookie: &str, alert: &str, action: &str, form: Value) -> TestResponse {
    site.call(cookie, "POST", &format!("/api/v1/alerts/{alert}/{action}"), form).await
}

#[tokio::test]
async fn an_alert_is_acknowledged_assigned_commented_and_released_and_all_users_see_it() {
    let site = firing().await;
    let olga = site.cookie("olga").await;
    let admin = site.cookie("admin").await;
    let vera = site.cookie("vera").await;
    let acknowledged = act(&site, &olga, BANK, "acknowledge", json!({"comment": "on it"})).await;
    assert_eq!(
        acknowledged.status,
        StatusCode::OK,
        "{}",
        String::from_utf8_lossy(&acknowledged.body)
    );
    assert_eq!(acknowledged.json()["acknowledged"]["by"], "olga");

    let list = site.call(&vera, "GET", "/api/v1/alerts", Value::Null).await.json();
    let who = |n: usize| list["items"][n]["acknowledged"]["by"].clone();
    assert_eq!((who(0), who(1)), (Value::Null, json!("olga")), "what is nobody's comes first");
    assert_eq!(list["facets"]["acknowledged"], json!({"false": 1, "true": 1}));
    let path = "/api/v1/alerts?acknowledged=false";
    let unacknowledged = site.call(&vera, "GET", path, Value::Null).await.json();
    assert_eq!(
        (&unacknowledged["total"], &unacknowledged["items"][0]["fingerprint"]),
        (&json!(1), &json!(SHOP))
    );
    let bad = site.call(&vera, "GET", "/api/v1/alerts?acknowledged=maybe", Value::Null).await;
    assert_eq!(bad.status, StatusCode::BAD_REQUEST);

    let refused = act(&site, &admin, BANK, "acknowledge", json!({})).await;
    assert_eq!(
        (refused.status, &refused.json()["code"]),
        (StatusCode::CONFLICT, &json!("WK-5001"))
    );
    let taken_over = act(&site, &admin, BANK, "acknowledge", json!({"take_over": true})).await;
    assert_eq!(taken_over.json()["acknowledged"]["by"], "admin");
    let assigned = act(&site, &admin, BANK, "assign", json!({"to": "cho"})).await.json();
    let holder = &assigned["acknowledged"];
    assert_eq!((&holder["by"], &holder["name"]), (&json!("contact/cho"), &json!("Cho Min")));
    let unknown = act(&site, &admin, BANK, "assign", json!({"to": "nobody"})).await;
    assert_eq!(unknown.status, StatusCode::UNPROCESSABLE_ENTITY);
    let comment = act(&site, &olga, BANK, "comment", json!({"text": "a new disk comes"})).await;
    assert_eq!(comment.json()["acknowledged"]["name"], "Cho Min");
    let released = act(&site, &olga, BANK, "release", json!({})).await;
    assert_eq!(released.json()["acknowledged"], Value::Null);

    let one = site.call(&vera, "GET", &format!("/api/v1/alerts/{BANK}"), Value::Null).await.json();
    let people = one["timeline"].as_array().unwrap().iter().filter(|entry| !entry["by"].is_null());
    let timeline: Vec<_> = people.map(|it| (it["what"].clone(), it["by"].clone())).collect();
    let did = |action: &str, by: &str| (json!(action), json!(by));
    assert_eq!(
        timeline,
        [
            did("acknowledged", "olga"),
            did("acknowledged", "admin"),
            did("assigned", "admin"),
            did("commented", "olga"),
            did("released", "olga"),
        ]
    );
    let audit = site.call(&admin, "GET", "/api/v1/audit?verb=alert-assign", Value::Null).await;
    let record = &audit.json()["items"][0];
    let about = format!("alert/{BANK}");
    assert_eq!((&record["actor"], &record["about"]), (&json!("admin"), &json!(about)));
}

#[tokio::test]
async fn silencing_an_alert_adds_a_comment_to_it() {
    let site = firing().await;
    let olga = site.cookie("olga").await;
    let silence = json!({"kind": "silence", "name": "work", "spec": {
        "matchers": [{"name": "project", "value": "shop"}], "comment": "a new disk",
        "startsAt": "2026-01-01T00:00:00Z", "endsAt": "2999-01-01T00:00:00Z"}});
    let created = site.call(&olga, "PUT", "/api/v1/silences/work", silence).await;
    assert_eq!(created.status, StatusCode::CREATED);
    let deps = site.state.deps().unwrap();
    let comment = |alert: &str| {
        let row =
            watchkeep_notify::record::handling::read(&deps.store, alert.parse().unwrap()).unwrap();
        row.map(|(_, row)| (row.done[0].by.id.clone(), row.done[0].text.clone()))
    };
    let text = "Silenced until 2999-01-01 00:00 UTC: a new disk".to_owned();
    assert_eq!((comment(SHOP), comment(BANK)), (Some(("olga".to_owned(), text)), None));
    let posted = json!({"matchers": [{"name": "project", "value": "bank"}], "comment": "by amtool",
        "startsAt": "2026-01-01T00:00:00Z", "endsAt": "2999-01-01T00:00:00Z"});
    let created = site.call(&olga, "POST", "/alertmanager/api/v2/silences", posted).await;
    assert_eq!(created.status, StatusCode::OK);
    assert!(comment(BANK).is_some_and(|(_, text)| text.ends_with("by amtool")));
}

#[tokio::test]
async fn the_comments_on_several_silenced_alerts_are_one_write() {
    let site = firing().await;
    let olga = site.cookie("olga").await;
    let silence = json!({"spec": {"matchers": [{"name": "alertname", "value": "A"}], "comment": "moving",
        "startsAt": "2026-01-01T00:00:00Z", "endsAt": "2999-01-01T00:00:00Z"}});
    let created = site.call(&olga, "PUT", "/api/v1/silences/both", silence).await;
    assert_eq!(created.status, StatusCode::CREATED);
    let deps = site.state.deps().unwrap();
    let written = [SHOP, BANK].map(|alert| {
        let row =
            watchkeep_notify::record::handling::read(&deps.store, alert.parse().unwrap()).unwrap();
        row.map(|(revision, row)| (revision, row.done.len()))
    });
    assert!(written[0].is_some_and(|(_, n)| n == 1), "{written:?}");
    assert_eq!(written[0], written[1]);
}

#[tokio::test]
async fn acknowledging_needs_the_right_to_silence() {
    let site = firing().await;
    let vera = site.cookie("vera").await;
    let refused = act(&site, &vera, SHOP, "acknowledge", json!({})).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN);
    let scope = [r#"project="shop""#];
    let dev = create_token(&site, "dev", RoleName::Developer, &scope).await;
    for (alert, status) in
        [(SHOP, StatusCode::OK), (BANK, StatusCode::NOT_FOUND), ("none", StatusCode::NOT_FOUND)]
    {
        let path = format!("/api/v1/alerts/{alert}/acknowledge");
        let response = site.bearer(&dev, "POST", &path, json!({})).await;
        assert_eq!(response.status, status, "{alert}");
    }
    // She sees all projects, but may change only one.
    let also = json!([{"role": "developer", "scope": scope}]);
    site.put(Kind::User, "vera", json!({"role": "viewer", "also": also})).await;
    for (alert, status) in [(SHOP, StatusCode::CONFLICT), (BANK, StatusCode::FORBIDDEN)] {
        let response = act(&site, &vera, alert, "acknowledge", json!({})).await;
        assert_eq!(response.status, status, "{alert}");
    }
}

#[tokio::test]
async fn a_new_firing_is_unacknowledged_and_a_resolved_alert_only_takes_comments() {
    let site = firing().await;
    let olga = site.cookie("olga").await;
    assert_eq!(act(&site, &olga, SHOP, "acknowledge", json!({})).await.status, StatusCode::OK);
    let deps: &Deps = site.state.deps().unwrap();
    let later = watchkeep_model::UnixMs(watchkeep_base::clock::now().0 + 60_000).to_string();
    set_alerts(&site, &later);
    let fingerprint = SHOP.parse().unwrap();
    let later = watchkeep_model::UnixMs::parse(&later).unwrap();
    let holder =
        watchkeep_notify::record::handling::holder(&deps.store, fingerprint, later).unwrap();
    assert_eq!(holder, None);
    // The fake notifier knows this one as resolved.
    let past = "00000000000000f9";
    let refused = act(&site, &olga, past, "acknowledge", json!({})).await;
    assert_eq!(
        (refused.status, &refused.json()["code"]),
        (StatusCode::CONFLICT, &json!("WK-5002"))
    );
    let comment = act(&site, &olga, past, "comment", json!({"text": "it was the fan"})).await;
    assert_eq!(comment.status, StatusCode::OK);
    let empty = act(&site, &olga, past, "comment", json!({"text": " "})).await;
    assert_eq!(empty.status, StatusCode::UNPROCESSABLE_ENTITY);
}
