//! The routing tree, and explanations of who is notified, with and without unsaved changes.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::Kind;
use watchkeep_web::testing::site::*;

async fn seed(site: &Site) {
    for (kind, name, spec) in [
        (Kind::Contact, "li-na", json!({"title": "Li Na", "mail": "li.na@shop.example"})),
        (Kind::Contact, "sam", json!({})),
        (
            Kind::Channel,
            "hook",
            json!({"type": "webhook", "url": "https://chat.example/hook/SECRET"}),
        ),
        (
            Kind::Channel,
            "mail",
            json!({
                "type": "mail", "title": "Mail", "host": "mx", "from": "a@b.example",
                "to": ["ops@shop.example"], "contacts": ["li-na"],
            }),
        ),
        (Kind::Receiver, "on-call", json!({"title": "On call", "channels": ["hook", "mail"]})),
        (Kind::Receiver, "team", json!({"channels": ["hook"]})),
        (Kind::Team, "shop", json!({"title": "Shop", "members": ["sam"], "receiver": "team"})),
        (Kind::Department, "retail", json!({})),
        (Kind::Project, "shop", json!({"department": "retail", "team": "shop"})),
        (
            Kind::Policy,
            "retail",
            json!({
                "title": "Retail", "departments": ["retail"], "receiver": "team", "matchers": ["severity=~\"critical|warning\""],
                "lines": [{"title": "Critical", "severities": ["critical"], "receiver": "on-call"}],
            }),
        ),
    ] {
        site.put(kind, name, spec).await;
    }
}

async fn explain(site: &Site, cookie: &str, request: Value) -> TestResponse {
    site.call(cookie, "POST", "/api/v1/routes/explain", request).await
}

#[tokio::test]
async fn a_viewer_sees_who_would_be_notified_and_how_but_no_secrets() {
    let site = site().await;
    seed(&site).await;
    let vera = site.cookie("vera").await;
    let labels = json!({"project": "shop", "severity": "critical"});
    let response = explain(&site, &vera, json!({ "labels": labels })).await;
    assert_eq!(response.status, StatusCode::OK, "{}", response.json());
    assert!(!String::from_utf8_lossy(&response.body).contains("SECRET"));
    let json = response.json();
    assert_eq!(json["labels"]["department"], "retail", "the project's labels are added");
    assert_eq!(json["nobody"], false);
    let notified = &json["told"][0];
    assert_eq!(notified["words"], "policy Retail → line Critical → receiver on-call");
    assert_eq!(notified["from"], json!({"kind": "policy", "name": "retail"}));
    assert_eq!(notified["receiver_title"], "On call");
    assert_eq!(notified["people"], json!([{"name": "li-na", "title": "Li Na"}]));
    assert_eq!(notified["channels"][0]["to"], json!(["https://chat.example/…"]));
    assert_eq!(notified["channels"][1]["to"], json!(["o***@shop.example", "l***@shop.example"]));
    let line = &notified["path"][1];
    assert_eq!(
        (&line["what"], &line["line"], &line["words"]),
        (&json!("line"), &json!(0), &json!("line Critical"))
    );
    assert_eq!(line["matchers"][0], json!({"name": "severity", "op": "=", "value": "critical"}));
    assert_eq!(notified["path"][0]["matchers"][1]["any_of"], json!(["critical", "warning"]));
    assert_eq!((&notified["active"], &notified["repeat_interval"]), (&json!(true), &json!("4h")));
    let info =
        explain(&site, &vera, json!({"labels": {"project": "shop", "severity": "info"}})).await;
    let notified = &info.json()["told"][0];
    assert_eq!(notified["words"], "team Shop (project shop) → receiver team");
    assert_eq!(notified["people"], json!([{"name": "sam", "title": ""}]));
    let nobody = explain(&site, &vera, json!({"labels": {}})).await;
    assert_eq!(
        (&nobody.json()["nobody"], &nobody.json()["words"]),
        (&json!(true), &json!("nobody"))
    );
}

#[tokio::test]
async fn unsaved_changes_are_explained_but_not_written() {
    let site = site().await;
    seed(&site).await;
    let vera = site.cookie("vera").await;
    let olga = site.cookie("olga").await;
    let before = site.store.state().index;
    let request_with = |changes: Value| {
        json!({
            "labels": {"project": "shop", "severity": "critical"}, "at": "2026-11-22T03:00:00Z", "changes": changes,
        })
    };
    let words =
        |response: &TestResponse| response.json()["words"].as_str().unwrap_or_default().to_owned();
    let sundays = json!([
        {"kind": "time-interval", "name": "sundays", "spec": {"time_intervals": [{"weekdays": ["sunday"]}]}},
        {"kind": "route", "name": "quiet", "spec": {"receiver": "team", "order": 1, "mute_time_intervals": ["sundays"]}},
    ]);
    let response = explain(&site, &olga, request_with(sundays)).await;
    assert_eq!(words(&response), "route quiet → receiver team (muted: sundays)");
    assert_eq!(response.json()["nobody"], true);
    assert_eq!(response.json()["at"], "2026-11-22T03:00:00.000Z");
    let without = request_with(json!([{"kind": "policy", "name": "retail", "delete": true}]));
    assert_eq!(
        words(&explain(&site, &olga, without).await),
        "team Shop (project shop) → receiver team"
    );
    let broken = request_with(
        json!([{"kind": "route", "name": "r", "spec": {"receiver": "no-one", "matchers": ["a"]}}]),
    );
    let refused = explain(&site, &olga, broken).await;
    assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(refused.json()["errors"][0]["path"], "route/r/spec/matchers/0");
    // Users cannot try out a change that they may not write: it would reveal what it refers to.
    let channel = json!({"type": "mail", "host": "a.example", "from": "a@example.org",
        "to": ["b@example.org"], "username": "a", "password_secret": "perhaps"});
    let forbidden = request_with(json!([{"kind": "channel", "name": "c", "spec": channel}]));
    assert_eq!(explain(&site, &vera, forbidden).await.status, StatusCode::FORBIDDEN);
    assert_eq!(site.store.state().index, before, "nothing was written");
    for bad in [json!({"labels": {}, "at": "noon"}), json!({"label": {}})] {
        assert_eq!(explain(&site, &vera, bad).await.status, StatusCode::BAD_REQUEST);
    }
}

#[tokio::test]
async fn the_tree_is_shown_with_what_every_branch_inherits() {
    let site = site().await;
    seed(&site).await;
    let vera = site.cookie("vera").await;
    let response = site.call(&vera, "GET", "/api/v1/routes/tree", Value::Null).await;
    let tree = response.json();
    assert_eq!((&tree["part"]["what"], &tree["receiver"]), (&json!("default"), &Value::Null));
    let policy = &tree["children"][0];
    assert_eq!(policy["words"], "department is retail, severity is critical or warning");
    assert_eq!(policy["matchers"][0], "department=\"retail\"");
    assert_eq!(policy["children"][0]["group_by"], json!(["alertname", "project"]));
    assert_eq!(policy["children"][0]["group_interval"], "1m");
    assert_eq!(tree["children"][1]["part"]["project"], "shop");
}

#[tokio::test]
async fn why_an_alert_was_or_was_not_notified_is_explained_stage_by_stage() {
    let site = site().await;
    seed(&site).await;
    let vera = site.cookie("vera").await;
    let why = async |at: Value| {
        let labels = json!({"alertname": "DiskFull", "project": "shop", "severity": "critical"});
        let request = json!({"labels": labels, "at": at});
        site.call(&vera, "POST", "/api/v1/alerts/why", request).await
    };
    let response = why(Value::Null).await;
    assert_eq!(response.status, StatusCode::OK, "{}", response.json());
    let today = response.json();
    let steps = |response: &Value| -> Vec<String> {
        let steps = response["steps"].as_array().unwrap().iter();
        steps.map(|step| step["what"].as_str().unwrap().to_owned()).collect()
    };
    assert_eq!(steps(&today), ["rule_missing", "quiet", "route", "nothing_sent"]);
    assert_eq!((&today["notified"], &today["fingerprint"]), (&json!(false), &Value::Null));
    assert_eq!(today["labels"]["department"], "retail", "the project's labels are added");
    let route = "the receiver is on-call: policy Retail → line Critical → receiver on-call";
    assert_eq!(today["steps"][2]["words"], route);

    // There is a receipt from that night, and all these objects were declared later.
    let then = why(json!("2026-01-01T00:00:30Z")).await.json();
    assert_eq!(then["notified"], true, "{then}");
    assert_eq!(steps(&then)[3..], ["delivered", "changed"]);
    assert_eq!(why(json!("yesterday")).await.status, StatusCode::BAD_REQUEST);
}

#[tokio::test]
async fn an_alert_that_the_history_lacks_is_found_by_its_receipt() {
    let site = site().await;
    let vera = site.cookie("vera").await;
    let request = json!({"labels": {"alertname": "DiskFull"}});
    let why = site.call(&vera, "POST", "/api/v1/alerts/why", request).await.json();
    assert_eq!(why["at"], "2026-01-01T00:59:59.999Z", "the end of its last firing: {why}");
    assert_eq!(why["labels"]["project"], "shop");
    assert_eq!((&why["steps"][1]["what"], &why["notified"]), (&json!("fired"), &json!(true)));
}
