//! A rule group with a project reads only that project, no matter who writes it.

use super::{applied, faults, has_warning};
use crate::testing::site;
use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_model::{Kind, observed::ProcessState, spec::RoleName};
use watchkeep_web::testing::site::*;

const CONFINED: &str = r#"up{project=~"shop"} == 0"#;
const PATH: &str = "/api/v1/rule-groups/down";

fn group(expr: &str) -> Value {
    let spec = json!({"project": "shop", "rules": [{"alert": "Down", "expr": expr}]});
    json!({"kind": "rule-group", "name": "down", "spec": spec})
}

fn with(field: &str, value: Value) -> Value {
    let mut group = group("up == 0");
    group["spec"][field] = value;
    group
}

fn stored_expr(site: &Site) -> Value {
    site.store.state().get(Kind::RuleGroup, "down").unwrap().spec["rules"][0]["expr"].clone()
}

async fn shop() -> (Site, String) {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    let admin = site.cookie("admin").await;
    (site, admin)
}

#[tokio::test]
async fn an_admins_group_is_confined_to_its_project() {
    let (site, admin) = shop().await;
    let done = applied(&site, &admin, "", group("up == 0")).await;
    assert_eq!(stored_expr(&site), CONFINED);
    assert!(!has_warning(&done, "WK-1046"), "{done}");
    assert_eq!(applied(&site, &admin, "", group("up == 0")).await["index"], Value::Null);
    assert_eq!(faults(&site, &admin, "WK-1047").await, [Value::Null; 0]);

    let formatted = "up{project=\"shop\"}\n  == 0 # as written";
    applied(&site, &admin, "", group(formatted)).await;
    assert_eq!(stored_expr(&site), formatted);
    let done = applied(&site, &admin, "", group(r#"up{project="bank"} == 0"#)).await;
    assert!(has_warning(&done, "selects nothing"), "{done}");

    for (summary, status) in [(r#"{{ query "up" }}"#, 422), ("{{ $labels.query }} query", 200)] {
        let mut group = group("up == 0");
        group["spec"]["rules"][0]["annotations"] = json!({ "summary": summary });
        assert_eq!(site.call(&admin, "PUT", PATH, group).await.status, status, "{summary}");
    }
}

#[tokio::test]
async fn only_an_operator_for_all_projects_writes_a_group_that_reads_all() {
    let (site, _) = shop().await;
    let wide = with("read_all_projects", true.into());
    let scoped = create_token(&site, "scoped", RoleName::Operator, &[MATCHER]).await;
    let developer = create_token(&site, "developer", RoleName::Developer, &[]).await;
    for token in [&scoped, &developer] {
        assert_eq!(site.bearer(token, "PUT", PATH, wide.clone()).await.status, 403);
    }
    applied(&site, &site.cookie("olga").await, "", wide.clone()).await;
    assert_eq!(stored_expr(&site), "up == 0");
    assert_eq!(site.bearer(&scoped, "PUT", PATH, wide.clone()).await.status, 200, "unchanged");
    let mut changed = wide;
    changed["spec"]["rules"][0]["expr"] = "up == 1".into();
    assert_eq!(site.bearer(&scoped, "PUT", PATH, changed).await.status, 403);
    assert_eq!(site.bearer(&scoped, "PUT", PATH, group("up == 0")).await.status, 200);
    assert_eq!(stored_expr(&site), CONFINED);
}

#[tokio::test]
async fn a_project_does_not_see_the_alerts_of_others_in_its_widened_group() {
    let (site, admin) = shop().await;
    applied(&site, &admin, "", with("read_all_projects", true.into())).await;
    let alert = |project: &str| {
        json!({"labels": {"alertname": "Down", "project": project}, "annotations": {},
            "state": "firing", "activeAt": "2026-01-01T00:00:00Z", "value": "0"})
    };
    let rule = json!({"name": "Down", "type": "alerting", "duration": 0, "health": "ok",
        "alerts": [alert("shop"), alert(CANARY)], "lastEvaluation": "2026-01-01T00:00:20Z",
        "evaluationTime": 0.001});
    let groups = json!({"groups": [{"name": "down", "interval": 15, "rules": [rule]}]});
    site.cluster.component(1, "prometheus", ProcessState::Ready, Some((200, "{}".into())));
    site.cluster.set_response(
        1,
        "prometheus",
        "/api/v1/rules",
        &json!({"status": "success", "data": groups}),
    );
    let viewer = create_token(&site, "viewer", RoleName::Viewer, &[MATCHER]).await;
    let rules = site.bearer(&viewer, "GET", "/api/v1/observed/rules", Value::Null).await.json();
    assert_eq!(rules["items"][0]["n_active"], 1, "{rules}");
    assert!(!rules.to_string().contains(CANARY), "{rules}");
}

#[tokio::test]
async fn an_unconfined_stored_group_is_a_fault_until_a_change_confines_it() {
    let (site, admin) = shop().await;
    site.put(Kind::RuleGroup, "down", group("up == 0")["spec"].clone()).await;
    assert_eq!(applied(&site, &admin, "", group("up == 0")).await["index"], Value::Null);
    assert_eq!(faults(&site, &admin, "WK-1047").await[0]["object"], "rule-group/down");

    let changed = with("interval", "1m".into());
    let prometheus_has = |result: Value| {
        let body = json!({"status": "success", "data": {"resultType": "vector", "result": result}});
        site.cluster.component(1, "prometheus", ProcessState::Ready, Some((200, "{}".into())));
        site.cluster.set_response(1, "prometheus", "/api/v1/query", &body);
    };
    prometheus_has(json!([]));
    let plan = applied(&site, &admin, "?dry_run=true", changed.clone()).await;
    assert!(!has_warning(&plan, "WK-1046"), "no series is lost: {plan}");
    prometheus_has(json!([{"metric": {}, "value": [1, "3"]}]));
    let developer = create_token(&site, "developer", RoleName::Developer, &[MATCHER]).await;
    let plan = site.bearer(&developer, "POST", "/api/v1/apply?dry_run=true", changed.clone()).await;
    assert!(has_warning(&plan.json(), "loses the series outside"), "{}", plan.json());

    let done = applied(&site, &admin, "", changed).await;
    assert!(has_warning(&done, "loses the series outside"), "{done}");
    assert_eq!(stored_expr(&site), CONFINED);
    assert_eq!(faults(&site, &admin, "WK-1047").await, [Value::Null; 0]);
}

#[tokio::test]
async fn a_source_keeps_updating_a_group_that_was_confined() {
    let (site, admin) = shop().await;
    for limit in [0, 1] {
        let list =
            json!({"items": [{"name": "down", "spec": group(&format!("up == {limit}"))["spec"]}]});
        let synced = site.call(&admin, "PUT", "/api/v1/rule-groups?source=git", list).await;
        assert_eq!(synced.status, StatusCode::OK, "{}", synced.json());
        assert_eq!(stored_expr(&site), format!(r#"up{{project=~"shop"}} == {limit}"#));
    }
}

#[tokio::test]
async fn a_confined_developer_is_warned_of_a_value_in_a_label() {
    let (site, _) = shop().await;
    let token = create_token(&site, "developer", RoleName::Developer, &["project=\"shop\""]).await;
    let group = with("labels", json!({"load": "{{ $value }}"}));
    let done = site.bearer(&token, "POST", "/api/v1/apply", json!([group])).await.json();
    assert!(has_warning(&done, "WK-1049"), "{done}");
}
