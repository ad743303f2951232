//! The checks of a monitor, and the preview of a threshold.

use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_model::{Kind, monitor, observed::ProcessState};

const FULL: &str = "free < 10 and readonly == 0";

async fn tenants() -> Tenants {
    let tenants = Tenants::new().await;
    let rules = json!([
        {"alert": "Full", "expr": FULL, "for": "10m", "labels": {"severity": "warning"}},
        {"alert": "OtherMetric", "expr": "redis_up == 0"},
        {"alert": "OtherJob", "expr": "up{job=\"other\"} == 0"},
        {"alert": "Total", "expr": "sum(free) < 1"},
    ]);
    tenants.site.put(Kind::RuleGroup, "shared", json!({"rules": rules})).await;
    let names = ["free", "readonly"]
        .map(|name| json!({"metric": {"__name__": name}, "value": [1, "1"], "values": []}));
    // One response serves the query for metrics and the preview.
    let response = json!({"status": "success", "data": {"resultType": "matrix", "result": names}});
    let response = Some((200, response.to_string()));
    tenants.site.cluster.component(1, "prometheus", ProcessState::Ready, response);
    tenants
}

fn checks_path(tenants: &Tenants, address: &str) -> String {
    let all = monitor::all(&tenants.site.store.state());
    format!("/api/v1/monitors/{}/checks", all.iter().find(|it| it.address == address).unwrap().id)
}

#[tokio::test]
async fn a_developer_sets_a_threshold_of_a_shared_rule_and_sees_nothing_of_other_tenants() {
    let tenants = tenants().await;
    let own = "of-shop:9100";
    let theirs = format!("{CANARY}:9100");
    let both = json!({"alert": "Full", "monitors": [own, theirs], "value": 8});
    tenants.site.put(Kind::Threshold, &format!("{CANARY}-both"), both).await;
    let of_bank = json!({"alert": "Full", "project": "bank", "monitors": [own], "never": true});
    tenants.site.put(Kind::Threshold, CANARY, of_bank).await;
    let mut spec =
        json!({"alert": "Full", "monitors": [own], "matchers": ["mount=\"/data\""], "value": 2});
    for (project, is_allowed) in
        [(Value::Null, false), (json!("bank"), false), (json!("shop"), true)]
    {
        spec["project"] = project;
        let response = tenants.put("/api/v1/thresholds/data", spec.clone()).await;
        assert_eq!(response.status.is_success(), is_allowed, "{}", response.json());
    }
    let checks = tenants.get(&checks_path(&tenants, own)).await.json();
    assert!(!checks.to_string().contains(CANARY), "{checks}");
    let alerts: Vec<_> = checks.as_array().unwrap().iter().map(|it| &it["alert"]).collect();
    assert_eq!(alerts, ["of-shop-Down", "Full"]);
    let thresholds = json!([
        {"name": "data", "project": "shop", "n_monitors": 1, "matchers": ["mount=\"/data\""], "value": 2.0},
        {"name": null, "project": null, "n_monitors": 2, "matchers": [], "value": 8.0},
    ]);
    let expected = json!({"alert": "Full", "group": "shared", "expr": FULL, "severity": "warning", "for": "10m",
        "op": "<", "default": 10.0, "value": 8.0, "never": false, "thresholds": thresholds, "wording": null,
        "current": [{"part": null, "value": 1.0}, {"part": null, "value": 1.0}]});
    assert_eq!(checks[1], expected);
    assert_eq!(tenants.get(&checks_path(&tenants, &theirs)).await.status, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn a_threshold_is_previewed_for_the_callers_own_monitors() {
    let tenants = tenants().await;
    let preview = async |monitor: &str| {
        let body = json!({"expr": FULL, "threshold": {"monitors": [monitor], "value": 5}});
        tenants.site.bearer(&tenants.developer, "POST", "/api/v1/rules/preview", body).await
    };
    let own = preview("of-shop:9100").await.json();
    assert_eq!(own["threshold"], json!({"op": "<", "value": 5.0}), "{own}");
    let theirs = preview(&format!("{CANARY}:9100")).await;
    let unknown = preview("none").await;
    assert_eq!(theirs.status, StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(theirs.json()["errors"], unknown.json()["errors"]);
}

#[tokio::test]
async fn the_link_of_an_alert_has_its_own_threshold_and_no_other_tenants_monitor() {
    let tenants = tenants().await;
    let threshold = json!({"alert": "Full", "project": "shop", "value": 5});
    tenants.site.put(Kind::Threshold, "own", threshold).await;
    let mut alert = alert("shop", "of-shop");
    alert["labels"]["alertname"] = json!("Full");
    alert["generatorURL"] = json!(format!(
        "/graph?g0.expr=%28vector%280%29+%3E+1+or+%28free+%3C+10%29+or+vector%280%29+%3E+1%29+unless+{CANARY}&g0.tab=1"
    ));
    tenants.site.cluster.set_response(1, "alertmanager", "/api/v2/alerts", &json!([alert]));
    let own = "/graph?g0.expr=free+%3C+10&g0.tab=1";
    assert_eq!(tenants.get("/alertmanager/api/v2/alerts").await.json()[0]["generatorURL"], own);
    let listed = tenants.get("/api/v1/alerts").await.json()["items"][0].clone();
    assert_eq!(listed["generator_url"], own);
    let path = format!("/api/v1/alerts/{}", listed["fingerprint"].as_str().unwrap());
    let one = tenants.get(&path).await.json().to_string();
    assert!(one.contains("g0.expr=%28free%29%20%3C%205&"), "{one}");
}
