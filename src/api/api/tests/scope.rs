//! Two tenants on one site: no request reveals one to the other.

use super::{tenants::*, *};
use serde_json::json;
use watchkeep_access::{Policy, policy};
use watchkeep_model::{Kind, spec::RoleName};

/// Asserts that a response has no trace of the other tenant.
fn assert_no_leak(path: &str, response: &TestResponse) {
    let text = String::from_utf8_lossy(&response.body);
    let remaining = match response.status {
        // The requested name is echoed, as for any object that does not exist.
        StatusCode::NOT_FOUND | StatusCode::FORBIDDEN | StatusCode::BAD_REQUEST => {
            let requested = path.split(['/', '?']).find(|part| part.contains(CANARY));
            text.replace(requested.unwrap_or(" "), "")
        }
        _ => text.clone().into_owned(),
    };
    assert!(!remaining.contains(CANARY), "{path}: {} {text}", response.status);
    assert!(response.status.as_u16() < 500 || response.status == 503, "{path}: {text}");
}

#[tokio::test]
async fn no_read_of_the_whole_interface_shows_anything_of_the_other_tenant() {
    let tenants = Tenants::new().await;
    let built = crate::build(&tenants.site.state);
    let mut n_requests = 0;
    for route in built.declared.iter().filter(|route| route.method == "GET") {
        // The event stream never ends, and the portal's page shows the site's name to everyone. The proxies have their own
        // test, with real programs. Regions belong to no tenant, and everyone may choose them by name.
        let is_proxy = route.path.contains("{*") && !route.path.starts_with("/v1/");
        if ["/api/v1/events", "/api/v1/query-regions", "/help"].contains(&&*route.path) || is_proxy
        {
            continue;
        }
        let kind = Kind::ALL
            .iter()
            .find(|kind| route.path.starts_with(&format!("/api/v1/{}/", kind.plural())));
        for mark in ["of-shop", CANARY] {
            let name = kind.map_or_else(String::new, |kind| named(*kind, mark));
            let path = filled(&route.path, &name);
            for path in [path.clone(), format!("{path}?q=canary"), format!("{path}?project=bank")] {
                assert_no_leak(&path, &tenants.get(&path).await);
                n_requests += 1;
            }
        }
    }
    assert!(n_requests > 150, "{n_requests}");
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
async fn objects_in_scope_are_visible() {
    let tenants = Tenants::new().await;
    for (path, expected) in [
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
        let response = tenants.get(path).await;
        let text = String::from_utf8_lossy(&response.body).into_owned();
        assert!(response.status.is_success() && text.contains(expected), "{path}: {text}");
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
async fn cluster_wide_routes_need_an_unscoped_role() {
    let tenants = Tenants::new().await;
    let operator = create_token(&tenants.site, "op", RoleName::Admin, &[MATCHER]).await;
    let built = crate::build(&tenants.site.state);
    let mut refused = 0;
    for route in &built.declared {
        let is_cluster_wide = match route.policy {
            Policy::Role(_) => true,
            Policy::Read(kind) => !policy::is_scoped(kind),
            Policy::Write(kind) => !policy::is_written_in_scope(kind),
            _ => false,
        };
        if !is_cluster_wide {
            continue;
        }
        let path = filled(&route.path, "x");
        let response = tenants.site.bearer(&operator, &route.method, &path, json!({})).await;
        assert_eq!(response.status, StatusCode::FORBIDDEN, "{} {path}", route.method);
        assert_no_leak(&path, &response);
        refused += 1;
    }
    assert!(refused > 30, "{refused}");
}

#[tokio::test]
async fn a_role_held_in_one_project_shows_nothing_of_the_next() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    // She views all projects and operates one, so she sees operators' objects only for that one.
    let also = json!([{"role": "operator", "scope": [MATCHER]}]);
    site.put(Kind::User, "vera", json!({"role": "viewer", "also": also})).await;
    let vera = site.cookie("vera").await;
    for path in ["/api/v1/channels", "/api/v1/export?kind=channel,secret", "/api/v1/secrets"] {
        let response = site.call(&vera, "GET", path, Value::Null).await;
        let text = String::from_utf8_lossy(&response.body).into_owned();
        assert!(response.status.is_success() && !text.contains(CANARY), "{path}: {text}");
        assert!(text.contains("of-shop") || path.contains("secrets"), "{path}: {text}");
    }
    // Nor can her own route refer to the other tenant's receiver.
    let spec = json!({"project": "shop", "receiver": named(Kind::Receiver, CANARY)});
    let response = site.call(&vera, "PUT", "/api/v1/routes/x", json!({ "spec": spec })).await;
    assert_eq!(response.status, 422, "{}", String::from_utf8_lossy(&response.body));
}

#[tokio::test]
async fn why_needs_no_project_in_a_scope_of_one() {
    let Tenants { site, developer } = Tenants::new().await;
    let why = async |labels: Value| {
        site.bearer(&developer, "POST", "/api/v1/alerts/why", json!({ "labels": labels })).await
    };
    let own = why(json!({"alertname": "A"})).await.json();
    assert_eq!(own["labels"]["project"], "shop", "{own}");
    let other = why(json!({"alertname": "A", "project": "bank"})).await;
    assert_eq!(other.status, StatusCode::FORBIDDEN);
}

#[tokio::test]
async fn post_requests_reveal_nothing_of_the_other_tenant() {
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
            // A rule test of both projects blocks the deletion.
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
        let response = tenants.site.bearer(&tenants.developer, "POST", path, body).await;
        let text = String::from_utf8_lossy(&response.body).replace(&finance, "");
        assert!(!text.contains(CANARY), "{path}: {} {text}", response.status);
        assert!(response.status.as_u16() < 500, "{path}: {text}");
    }
    let history =
        format!("/api/v1/history?kind=target&name={}&limit=1", named(Kind::Target, CANARY));
    let page = tenants.get(&history).await.json();
    assert_eq!((&page["items"], &page["next"]), (&json!([]), &Value::Null), "{page}");
}

#[tokio::test]
async fn an_export_leaves_out_people_whose_addresses_are_hidden() {
    let Tenants { site, developer } = Tenants::new().await;
    site.put(Kind::Contact, "colleague", json!({"mail": "colleague@example.org"})).await;
    site.put(Kind::Receiver, "people", json!({"project": "shop", "contacts": ["colleague"]})).await;
    for (path, is_listed) in [("/api/v1/contacts", true), ("/api/v1/export?kind=contact", false)] {
        let response = site.bearer(&developer, "GET", path, Value::Null).await;
        let text = String::from_utf8_lossy(&response.body);
        assert_eq!(response.status, 200, "{path}: {text}");
        assert_eq!(text.contains("colleague"), is_listed, "{path}: {text}");
    }
}
