//! Two tenants on one site: neither learns of the other, whatever is asked.

use super::{tenants::*, *};
use serde_json::json;
use watchkeep_access::{Policy, policy};
use watchkeep_model::{Kind, spec::RoleName};

/// An answer without a trace of the other tenant.
fn clean(path: &str, answer: &TestResponse) {
    let text = String::from_utf8_lossy(&answer.body);
    let told = match answer.status {
        // The name that was asked for comes back, as that of anything that does not exist.
        StatusCode::NOT_FOUND | StatusCode::FORBIDDEN | StatusCode::BAD_REQUEST => {
            let asked = path.split(['/', '?']).find(|part| part.contains(CANARY));
            text.replace(asked.unwrap_or(" "), "")
        }
        _ => text.clone().into_owned(),
    };
    assert!(!told.contains(CANARY), "{path}: {} {text}", answer.status);
    assert!(answer.status.as_u16() < 500 || answer.status == 503, "{path}: {text}");
}

#[tokio::test]
async fn no_read_of_the_whole_interface_shows_anything_of_the_other_tenant() {
    let tenants = Tenants::new().await;
    let built = crate::build(&tenants.site.state);
    let mut asked = 0;
    for route in built.declared.iter().filter(|route| route.method == "GET") {
        // The stream does not end, and the portal's page names the site, as it does for everybody. The
        // proxies have a proof of their own, with real programs.
        let is_proxy = route.path.contains("{*") && !route.path.starts_with("/v1/");
        if ["/api/v1/events", "/help"].contains(&&*route.path) || is_proxy {
            continue;
        }
        let kind = Kind::ALL
            .iter()
            .find(|kind| route.path.starts_with(&format!("/api/v1/{}/", kind.plural())));
        for mark in ["of-shop", CANARY] {
            let name = kind.map_or_else(String::new, |kind| named(*kind, mark));
            let path = filled(&route.path, &name);
            for path in [path.clone(), format!("{path}?q=canary"), format!("{path}?project=bank")] {
                clean(&path, &tenants.get(&path).await);
                asked += 1;
            }
        }
    }
    assert!(asked > 150, "{asked}");
}

fn filled(path: &str, name: &str) -> String {
    let parts = path.split('/').map(|part| match part {
        "{name}" | "{receiver}" | "{channel}" => name,
        "{revision}" | "{index}" => "30",
        "{fingerprint}" => "000000000000000b",
        "{kind}" => "target",
        part if part.starts_with('{') => "1",
        part => part,
    });
    parts.collect::<Vec<_>>().join("/")
}

#[tokio::test]
async fn what_is_in_scope_is_there() {
    let tenants = Tenants::new().await;
    for (path, wanted) in [
        ("/api/v1/projects", "of-shop title"),
        ("/api/v1/departments", "of-shop-dept"),
        ("/api/v1/contacts", "of-shop@example.org"),
        ("/api/v1/teams", "of-shop-team"),
        ("/api/v1/targets", "of-shop-target"),
        ("/api/v1/scrape-jobs", "of-shop-job"),
        ("/api/v1/exporters", "of-shop-exporter"),
        ("/api/v1/jobs", "of-shop-backup"),
        ("/api/v1/jobs/of-shop-backup/status", "/ping/"),
        ("/api/v1/rule-groups", "of-shop-rules"),
        ("/api/v1/rule-tests", "of-shop-test"),
        ("/api/v1/dashboards", "of-shop-dashboard"),
        ("/api/v1/dashboard-list", "of-shop title"),
        ("/api/v1/rotations", "of-shop-rotation"),
        ("/api/v1/receivers", "of-shop-ops"),
        ("/api/v1/receivers", "of-shop-own-ops"),
        ("/api/v1/channels", "of-shop-own-hook"),
        ("/api/v1/secrets", "of-shop-own-smtp"),
        ("/api/v1/time-intervals", "of-shop-own-hours"),
        ("/api/v1/routes", "of-shop-route"),
        ("/api/v1/policies", "of-shop-policy"),
        ("/api/v1/silences", "of-shop-silence"),
        ("/api/v1/observed/targets", "of-shop:9100"),
        ("/api/v1/monitors", "of-shop:9100"),
        ("/api/v1/observed/rules", "of-shop-Down"),
        ("/api/v1/observed/silences", "of-shop-silence"),
        ("/api/v1/alerts", "\"of-shop\""),
        ("/api/v1/history?limit=1000", "of-shop-target"),
        ("/api/v1/export", "of-shop-rules"),
        ("/api/v1/rules/export", "of-shop-Down"),
        ("/api/v1/session", "\"shop\""),
    ] {
        let answer = tenants.get(path).await;
        let text = String::from_utf8_lossy(&answer.body).into_owned();
        assert!(answer.status.is_success() && text.contains(wanted), "{path}: {text}");
        assert!(!text.contains(CANARY), "{path}: {text}");
    }
    let alerts = tenants.get("/api/v1/alerts").await.json();
    assert_eq!((&alerts["total"], &alerts["outside"]), (&json!(1), &json!(0)), "{alerts}");
}

#[tokio::test]
async fn the_error_for_an_unknown_project_names_those_that_the_client_sees() {
    let tenants = Tenants::new().await;
    let admin = tenants.site.cookie("admin").await;
    let group =
        json!({"spec": {"project": "shpo", "rules": [{"alert": "Down", "expr": "up == 0"}]}});
    for (method, path, body) in [
        ("PUT", "/api/v1/rule-groups/web", group),
        ("GET", "/api/v1/projects/shpo", Value::Null),
        ("GET", "/api/v1/rules/export?project=shpo", Value::Null),
    ] {
        let problem = tenants.site.call(&admin, method, path, body.clone()).await.json();
        assert!(problem.to_string().contains("your projects are: bank, shop\""), "{problem}");
        let problem = tenants.site.bearer(&tenants.developer, method, path, body).await.json();
        assert!(problem.to_string().contains("your projects are: shop\""), "{problem}");
    }
}

#[tokio::test]
async fn a_monitor_of_another_project_does_not_exist_on_any_route() {
    let tenants = Tenants::new().await;
    let admin = tenants.site.cookie("admin").await;
    let all =
        tenants.site.call(&admin, "GET", "/api/v1/monitors?project=bank", Value::Null).await.json();
    let id = all["items"][0]["id"].as_str().unwrap();
    for (method, end) in [("GET", ""), ("GET", "/checks"), ("POST", "/check")] {
        let path = format!("/api/v1/monitors/{id}{end}");
        let response = tenants.site.bearer(&tenants.developer, method, &path, Value::Null).await;
        assert_eq!(response.status, StatusCode::NOT_FOUND, "{path}");
    }
    let empty = json!({"status": "success", "data": {"result": []}}).to_string();
    tenants.site.cluster.component(
        1,
        "prometheus",
        watchkeep_model::observed::ProcessState::Ready,
        Some((200, empty)),
    );
    let report = tenants.get("/api/v1/availability?machines=true&day=true").await.json();
    assert_eq!(
        (report["items"].as_array().map(Vec::len), &report["items"][0]["project"]),
        (Some(1), &json!("shop")),
        "{report}"
    );
}

#[tokio::test]
async fn what_is_for_everybody_together_needs_a_role_everywhere() {
    let tenants = Tenants::new().await;
    let operator = made_token(&tenants.site, "op", RoleName::Admin, &[MATCHER]).await;
    let built = crate::build(&tenants.site.state);
    let mut refused = 0;
    for route in &built.declared {
        let is_whole = match route.policy {
            Policy::Role(_) => true,
            Policy::Read(kind) => !policy::is_scoped(kind),
            Policy::Write(kind) => !policy::is_written_in_scope(kind),
            _ => false,
        };
        if !is_whole {
            continue;
        }
        let path = filled(&route.path, "x");
        let answer = tenants.site.bearer(&operator, &route.method, &path, json!({})).await;
        assert_eq!(answer.status, StatusCode::FORBIDDEN, "{} {path}", route.method);
        clean(&path, &answer);
        refused += 1;
    }
    assert!(refused > 30, "{refused}");
}

#[tokio::test]
async fn a_role_held_in_one_project_shows_nothing_of_the_next() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    // Sees everything, and operates one project: what only operators see is seen of that one.
    let also = json!([{"role": "operator", "scope": [MATCHER]}]);
    site.put(Kind::User, "vera", json!({"role": "viewer", "also": also})).await;
    let vera = site.cookie("vera").await;
    for path in ["/api/v1/channels", "/api/v1/export?kind=channel,secret", "/api/v1/secrets"] {
        let answer = site.call(&vera, "GET", path, Value::Null).await;
        let text = String::from_utf8_lossy(&answer.body).into_owned();
        assert!(answer.status.is_success() && !text.contains(CANARY), "{path}: {text}");
        assert!(text.contains("of-shop") || path.contains("secrets"), "{path}: {text}");
    }
    // Nor does a route of their own lead there.
    let spec = json!({"project": "shop", "receiver": named(Kind::Receiver, CANARY)});
    let answer = site.call(&vera, "PUT", "/api/v1/routes/x", json!({ "spec": spec })).await;
    assert_eq!(answer.status, 422, "{}", String::from_utf8_lossy(&answer.body));
}

#[tokio::test]
async fn questions_that_are_posted_tell_nothing_of_the_other_tenant() {
    let tenants = Tenants::new().await;
    let dimensions = json!({"project": "", "department": "", "owner": "", "system": ""});
    let finance = named(Kind::Department, CANARY);
    for (path, body) in [
        (
            "/api/v1/rules/check",
            json!({"project": "bank", "rule": {"alert": "A", "expr": "up", "labels": dimensions}}),
        ),
        ("/api/v1/routes/explain", json!({"labels": {"project": "shop", "department": finance}})),
        ("/api/v1/routes/explain", json!({"labels": {"project": "bank"}})),
        ("/api/v1/rules/audiences", json!({"project": "bank", "expr": "up"})),
        ("/api/v1/rules/audiences", json!({"expr": "up"})),
        ("/api/v1/rules/audiences", json!({"project": "shop", "labels": {"project": "bank"}})),
        ("/api/v1/alerts/why", json!({"labels": {"project": "shop", "department": finance}})),
        ("/api/v1/alerts/why", json!({"labels": {"alertname": "A", "project": "bank"}})),
        (
            // A rule test of both projects stands against it.
            "/api/v1/routes/explain",
            json!({"labels": {"project": "shop"}, "changes": [
                {"kind": "rule-group", "name": "of-shop-rules", "delete": true}]}),
        ),
        (
            "/api/v1/silences/preview",
            json!({"matchers": [{"name": "alertname", "value": ".+", "isRegex": true}]}),
        ),
        (
            "/api/v1/apply?dry_run=true",
            json!([{"kind": "rule-group", "name": "of-shop-rules", "delete": true}]),
        ),
    ] {
        let answer = tenants.site.bearer(&tenants.developer, "POST", path, body).await;
        let text = String::from_utf8_lossy(&answer.body).replace(&finance, "");
        assert!(!text.contains(CANARY), "{path}: {} {text}", answer.status);
        assert!(answer.status.as_u16() < 500, "{path}: {text}");
    }
    let history =
        format!("/api/v1/history?kind=target&name={}&limit=1", named(Kind::Target, CANARY));
    let page = tenants.get(&history).await.json();
    assert_eq!((&page["items"], &page["next"]), (&json!([]), &Value::Null), "{page}");
}
