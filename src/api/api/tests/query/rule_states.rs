//! The state of rules, their previews, and the helpers for writing them.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::{Kind, UnixMs, observed::ProcessState};
use watchkeep_observe::{metadata::RefreshOutcome, templates};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

fn rules_response() -> String {
    let alert = |state: &str, instance: &str| {
        json!({"labels": {"alertname": "Down", "instance": instance, "project": "shop",
                          "severity": "critical"},
               "annotations": {"summary": "down"}, "state": state,
               "activeAt": "2026-01-01T00:00:10Z", "value": "1"})
    };
    let alerts = [alert("pending", "a"), alert("firing", "b")];
    json!({"status": "success", "data": {
        "alerts": alerts,
        "groups": [{"name": "web", "interval": 15, "rules": [
            {"name": "job:up:sum", "type": "recording", "health": "err", "lastError": "boom",
             "lastEvaluation": "2026-01-01T00:00:20Z", "evaluationTime": 0.002},
            {"name": "Down", "type": "alerting", "duration": 60, "health": "ok", "alerts": alerts,
             "lastEvaluation": "2026-01-01T00:00:20Z", "evaluationTime": 0.001}]}]}})
    .to_string()
}

async fn seeded() -> (Site, String) {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({"department": "sales"})).await;
    site.put(Kind::Project, "lab", json!({"department": "research"})).await;
    let rules = json!([{"record": "job:up:sum", "expr": "sum(up)"},
        {"alert": "Down", "expr": "up == 0", "for": "1m", "labels": {"severity": "critical"}}]);
    site.put(Kind::RuleGroup, "web", json!({"project": "shop", "rules": rules})).await;
    let rules = json!([{"alert": "New", "expr": "up == 0"}]);
    site.put(Kind::RuleGroup, "new", json!({"project": "lab", "rules": rules})).await;
    let vera = site.cookie("vera").await;
    (site, vera)
}

async fn get(site: &Site, cookie: &str, path: &str) -> Value {
    let response = site.call(cookie, "GET", path, Value::Null).await;
    assert_eq!(
        response.status,
        StatusCode::OK,
        "{path}: {}",
        String::from_utf8_lossy(&response.body)
    );
    response.json()
}

fn names<'j>(page: &'j Value, field: &str) -> Vec<&'j str> {
    page["items"].as_array().unwrap().iter().map(|item| item[field].as_str().unwrap()).collect()
}

#[tokio::test]
async fn declared_rules_are_listed_worst_first_with_their_state_on_the_replicas() {
    let (site, vera) = seeded().await;
    let default_response = Some((200, rules_response()));
    site.cluster.component(1, "prometheus", ProcessState::Ready, default_response.clone());
    site.cluster.component(2, "prometheus", ProcessState::Ready, default_response);
    let page = get(&site, &vera, "/api/v1/observed/rules").await;
    assert_eq!(names(&page, "rule"), ["Down", "New", "job:up:sum"]);
    assert_eq!(names(&page, "state"), ["firing", "unknown", "inactive"]);
    let down = &page["items"][0];
    assert_eq!((&down["n_active"], &down["index"]), (&json!(2), &json!(1)));
    assert_eq!(
        (&down["active"][0]["state"], &down["kind"]),
        (&json!("firing"), &json!("alerting"))
    );
    assert_eq!((&down["fired_7d"], &down["noisy"]), (&json!(0), &json!(false)));
    assert_eq!(down["receivers_words"], "");
    assert!(page["items"][2]["receivers_words"].is_null());
    let receiver = json!({"title": "On call", "channels": []});
    site.put(Kind::Receiver, "on-call", receiver).await;
    let route = json!({"receiver": "on-call", "matchers": ["severity=\"critical\""]});
    site.put(Kind::Route, "critical", route).await;
    let routed = get(&site, &vera, "/api/v1/observed/rules?group=web").await;
    assert_eq!(routed["items"][0]["receivers_words"], "On call");
    assert_eq!(page["items"][2]["last_error"], "boom");
    assert_eq!(page["facets"]["state"], json!({"firing": 1, "inactive": 1, "unknown": 1}));
    assert_eq!(page["replicas"], json!(["1", "2"]));
    let of = |query: &str| {
        let path = format!("/api/v1/observed/rules{query}");
        let site = &site;
        let vera = vera.clone();
        async move { names(&get(site, &vera, &path).await, "rule").join(" ") }
    };
    assert_eq!(of("?state=firing,unknown").await, "Down New");
    assert_eq!(of("?department=research").await, "New");
    assert_eq!(of("?q=sum").await, "job:up:sum");
    assert_eq!(of("?kind=alerting&sort=-name").await, "New Down");
    assert_eq!(of("?group=web&sort=severity").await, "Down job:up:sum");
    let bad = site.call(&vera, "GET", "/api/v1/observed/rules?sort=colour", Value::Null).await;
    assert_eq!(bad.status, StatusCode::BAD_REQUEST);
}

#[tokio::test]
async fn a_disabled_rule_has_a_state_of_its_own_and_the_others_keep_theirs() {
    let (site, vera) = seeded().await;
    let default_response = Some((200, rules_response()));
    site.cluster.component(1, "prometheus", ProcessState::Ready, default_response);
    // Prometheus runs the last two and counts from the first that it runs.
    let rules = json!([{"alert": "Off", "expr": "up == 0", "disabled": true},
        {"record": "job:up:sum", "expr": "sum(up)"}, {"alert": "Down", "expr": "up == 0"}]);
    site.put(Kind::RuleGroup, "web", json!({"project": "shop", "rules": rules})).await;
    let page = get(&site, &vera, "/api/v1/observed/rules?group=web").await;
    assert_eq!(names(&page, "rule"), ["Down", "job:up:sum", "Off"]);
    assert_eq!(names(&page, "state"), ["firing", "inactive", "disabled"]);
    assert_eq!(
        (&page["items"][0]["index"], &page["items"][2]["disabled"]),
        (&json!(2), &json!(true))
    );
    assert_eq!(page["facets"]["state"]["disabled"], 1);
}

#[tokio::test]
async fn without_prometheus_the_rules_are_there_and_their_state_is_unknown() {
    let (site, vera) = seeded().await;
    let page = get(&site, &vera, "/api/v1/observed/rules").await;
    assert!(names(&page, "state").iter().all(|state| *state == "unknown"));
    assert!(page["as_of"].is_null());
}

#[tokio::test]
async fn pending_alerts_are_listed_with_those_of_alertmanager() {
    let (site, vera) = seeded().await;
    site.cluster.component(1, "prometheus", ProcessState::Ready, Some((200, rules_response())));
    site.cluster.component(1, "alertmanager", ProcessState::Ready, Some((200, "[]".into())));
    let page = get(&site, &vera, "/api/v1/alerts").await;
    assert_eq!((names(&page, "state"), names(&page, "name")), (vec!["pending"], vec!["Down"]));
    assert_eq!(page["facets"]["acknowledged"], Value::Null);
    assert_eq!(get(&site, &vera, "/api/v1/alerts?acknowledged=false").await["total"], 0);
    let fingerprint = page["items"][0]["fingerprint"].as_str().unwrap();
    let one = get(&site, &vera, &format!("/api/v1/alerts/{fingerprint}")).await;
    assert_eq!(
        (&one["state"], &one["annotations"]["summary"]),
        (&json!("pending"), &json!("down"))
    );
}

/// Writes state transitions as the leader does: from, to, and when.
async fn log_transitions(site: &Site, fingerprint: &str, states: &[(&str, &str, u64)]) {
    let changes = states.iter().map(|(from, to, at)| {
        let row = json!({"fingerprint": fingerprint, "group": "web", "from": from, "to": to,
            "value": 2.0, "labels": {"alertname": "Down", "project": "shop", "department": "retail"}});
        let mut key = (!at).to_be_bytes().to_vec();
        key.extend((!1_u64).to_be_bytes());
        Change::PutRow(Space::AlertLog, key.into(), row.to_string().into())
    });
    let deps = site.state.deps().unwrap();
    deps.write("node/1", "test", Vec::new(), changes.collect()).await.unwrap();
}

/// 2026-01-01T00:00:00Z.
const NEW_YEAR: u64 = 1_767_225_600_000;

#[tokio::test]
async fn the_timeline_of_an_alert_starts_when_it_was_pending() {
    let (site, vera) = seeded().await;
    site.cluster.component(1, "alertmanager", ProcessState::Ready, Some((200, "[]".into())));
    let states = [
        ("inactive", "pending", NEW_YEAR - 60_000),
        ("pending", "firing", NEW_YEAR),
        ("firing", "resolved", NEW_YEAR + 3_600_000),
    ];
    log_transitions(&site, "00000000000000f9", &states).await;
    let alert = get(&site, &vera, "/api/v1/alerts/00000000000000f9").await;
    let events: Vec<_> = alert["timeline"].as_array().unwrap().iter().map(|e| &e["what"]).collect();
    let expected = ["pending", "firing", "received", "queued", "sent", "delivered", "resolved"];
    assert_eq!(events, expected);
    assert_eq!(alert["timeline"][0]["at"], "2025-12-31T23:59:00.000Z");
}

#[tokio::test]
async fn an_alert_that_was_never_notified_is_served_from_its_transitions() {
    let (site, vera) = seeded().await;
    let fingerprint = "591ed28e137da8b3";
    let states =
        [("inactive", "pending", NEW_YEAR - 9_000), ("pending", "inactive", NEW_YEAR - 4_000)];
    log_transitions(&site, fingerprint, &states).await;
    // This works although no Alertmanager responds.
    let alert = get(&site, &vera, &format!("/api/v1/alerts/{fingerprint}")).await;
    assert_eq!((&alert["state"], &alert["name"]), (&json!("inactive"), &json!("Down")));
    assert_eq!(alert["timeline"][0]["what"], "pending");
    assert_eq!(alert["timeline"][1]["what"], "inactive");
}

#[tokio::test]
async fn a_resolved_entry_has_the_start_of_its_own_firing() {
    let (site, vera) = seeded().await;
    let minute = |n: u64| NEW_YEAR + n * 60_000;
    let fires = |n| ("pending", "firing", minute(n));
    let ends = |n| ("firing", "resolved", minute(n));
    log_transitions(&site, "591ed28e137da8b3", &[ends(1), fires(5), ends(9), fires(20), ends(21)])
        .await;
    let page = get(&site, &vera, "/api/v1/alert-history?state=resolved").await;
    let starts: Vec<_> =
        page["items"].as_array().unwrap().iter().map(|it| it["started"].clone()).collect();
    let at = |n| json!(UnixMs(minute(n)).to_string());
    assert_eq!(starts, [at(20), at(5), Value::Null]);
}

#[tokio::test]
async fn the_history_is_searched_and_refuses_invalid_parameters() {
    let (site, vera) = seeded().await;
    log_transitions(&site, "591ed28e137da8b3", &[("pending", "firing", 1_800_000_000_000)]).await;
    let page = get(&site, &vera, "/api/v1/alert-history?alert=Down&q=SHOP&state=firing").await;
    let item = &page["items"][0];
    assert_eq!((&item["from_state"], &item["state"]), (&json!("pending"), &json!("firing")));
    assert_eq!(item["at"], UnixMs(1_800_000_000_000).to_string());
    assert_eq!((&item["group"], &item["value"]), (&json!("web"), &json!(2.0)));
    assert!(page["next"].is_null());
    let none = get(&site, &vera, "/api/v1/alert-history?fingerprint=0000000000000001").await;
    assert_eq!(none["items"], json!([]));
    for (scope, n_found) in [("retail&project=shop", 1), ("retail&project=bank", 0), ("it", 0)] {
        let path = format!("/api/v1/alert-history?department={scope}");
        assert_eq!(get(&site, &vera, &path).await["items"].as_array().unwrap().len(), n_found);
    }
    for bad in ["from=yesterday", "state=red", "before=x", "fingerprint=1", "colour=red"] {
        let path = format!("/api/v1/alert-history?{bad}");
        let response = site.call(&vera, "GET", &path, Value::Null).await;
        assert_eq!(response.status, StatusCode::BAD_REQUEST, "{bad}");
    }
}

#[tokio::test]
async fn a_preview_is_refused_with_the_place_of_each_error() {
    let (site, vera) = seeded().await;
    let body = json!({"expr": "sum(up", "for": "5 minutes", "range": "6h"});
    let response = site.call(&vera, "POST", "/api/v1/rules/preview", body).await;
    assert_eq!(response.status, StatusCode::UNPROCESSABLE_ENTITY);
    let paths: Vec<Value> =
        response.json()["errors"].as_array().unwrap().iter().map(|e| e["path"].clone()).collect();
    assert_eq!(paths, ["expr", "for"]);
    let body = json!({"expr": "up == 0", "range": "6h"});
    let response = site.call(&vera, "POST", "/api/v1/rules/preview", body.clone()).await;
    assert_eq!(response.status, StatusCode::SERVICE_UNAVAILABLE);
    let error = json!({"status": "error", "errorType": "execution", "error": "too many samples"});
    let default_response = Some((422, error.to_string()));
    site.cluster.component(1, "prometheus", ProcessState::Ready, default_response);
    let response = site.call(&vera, "POST", "/api/v1/rules/preview", body).await;
    assert_eq!(response.json()["errors"][0]["message"], "too many samples");
}

#[tokio::test]
async fn a_preview_returns_series_and_the_threshold() {
    let (site, vera) = seeded().await;
    // One response serves both the count and the range query.
    let body = r#"{"status":"success","data":{"resultType":"matrix","result":[
        {"metric":{"__name__":"up","instance":"a"},"value":[1,"1"],"values":[]}]}}"#;
    let default_response = Some((200, body.into()));
    site.cluster.component(1, "prometheus", ProcessState::Ready, default_response);
    let body = json!({"project": "shop", "expr": "up < 1", "for": "1m", "range": "24h"});
    let response = site.call(&vera, "POST", "/api/v1/rules/preview", body).await;
    assert_eq!(response.status, StatusCode::OK, "{}", String::from_utf8_lossy(&response.body));
    let preview = response.json();
    assert_eq!(preview["threshold"], json!({"op": "<", "value": 1.0}));
    let values = preview["series"][0]["values"].as_array().unwrap();
    assert_eq!((values.len(), &preview["step_s"]), (721, &json!(120)));
    assert_eq!(values[0], json!([preview["from_s"], null]));
    assert!(preview["warnings"][0]["text"].as_str().unwrap().contains("project shop"));
}

#[tokio::test]
async fn templates_and_metrics_help_to_write_a_rule() {
    let (site, vera) = seeded().await;
    let page = get(&site, &vera, "/api/v1/rules/templates").await;
    assert_eq!(page["items"].as_array().unwrap().len(), templates::templates().len());
    let first = &page["items"][0];
    assert!(first["rule"]["expr"].is_string() && first["title"]["zh"].is_string());
    assert_eq!(get(&site, &vera, "/api/v1/rules/metrics?q=up").await["total"], 0);
    let body = r#"{"status":"success","data":{"up_time":[{"type":"gauge","help":"Up"}],
        "setup":[{"type":"counter","help":"Of all"}],"load":[{"type":"gauge","help":"Going up"}],
        "other_bytes":[{"type":"gauge","help":"-"}]}}"#;
    site.cluster.component(1, "prometheus", ProcessState::Ready, Some((200, body.into())));
    let deps = site.state.deps().unwrap();
    let replicas = deps.replicas();
    assert_ne!(deps.metadata.refresh(&replicas).await, RefreshOutcome::NoResponse);
    let page = get(&site, &vera, "/api/v1/rules/metrics?q=up&limit=2").await;
    assert_eq!((names(&page, "name"), &page["total"]), (vec!["up_time", "setup"], &json!(3)));
    assert_eq!(page["items"][0]["type"], "gauge");
    let other = get(&site, &vera, "/api/v1/rules/metrics?q=other").await;
    assert_eq!(other["items"][0]["unit"], "bytes");
}

#[tokio::test]
async fn a_scoped_developer_is_offered_only_the_projects_metrics() {
    let tenants = crate::tests::tenants::Tenants::new().await;
    let templates = tenants.get("/api/v1/rules/templates").await.json();
    assert_eq!(templates["items"].as_array().unwrap().len(), templates::templates().len());
    let described = |project: &str, metric: &str| {
        json!({"target": {"project": project, "instance": "a:1", "job": "j"},
            "metric": metric, "type": "counter", "help": "Orders", "unit": ""})
    };
    let cluster = &tenants.site.cluster;
    cluster.component(1, "prometheus", ProcessState::Ready, None);
    let data = [described("shop", "shop_orders_total"), described("bank", "bank_orders_total")];
    let metadata = json!({"status": "success", "data": data});
    cluster.set_response(1, "prometheus", "/api/v1/targets/metadata", &metadata);
    let series = json!({"status": "success", "data": ["shop_orders_total", "shop:orders:rate"]});
    cluster.set_response(1, "prometheus", "/api/v1/label/__name__/values", &series);
    let found = tenants.get("/api/v1/rules/metrics?q=orders").await.json();
    assert_eq!(names(&found, "name"), ["shop:orders:rate", "shop_orders_total"]);
    assert_eq!(found["items"][1]["help"], "Orders");
    // Names come from series, and only from those of the project.
    let requests = cluster.requests.lock().unwrap();
    assert!(
        requests.iter().any(|(_, uri)| uri.contains("__name__") && uri.contains("shop")),
        "{requests:?}"
    );
}

#[tokio::test]
async fn every_template_with_its_defaults_is_a_valid_rule() {
    let (site, _) = seeded().await;
    let olga = site.cookie("olga").await;
    let rules: Vec<_> = templates::templates().iter().map(templates::Template::filled).collect();
    let spec = json!({"project": "shop", "rules": rules});
    let body = json!({"kind": "rule-group", "name": "all-templates", "spec": spec});
    let response = site.call(&olga, "PUT", "/api/v1/rule-groups/all-templates", body).await;
    assert!(response.status.is_success(), "{}", String::from_utf8_lossy(&response.body));
}
