//! Wall links: what they allow, what they refuse, and when they end.

use crate::testing::site;
use crate::tests::{tenants::*, *};
use serde_json::json;
use std::time::Instant;
use watchkeep_access::Policy;
use watchkeep_model::{
    Kind,
    observed::ProcessState,
    resource::Key,
    spec::{RoleName, Token},
};
use watchkeep_store::command::Change;
use watchkeep_web::testing::site::*;

const LINKS: &str = "/api/v1/wall-links";
const LATER: &str = "2999-01-01T00:00:00Z";

fn new(page: &str, scope: &[&str]) -> Value {
    json!({"title": "Hall", "page": page, "scope": scope, "expires": LATER})
}

/// Creates a link, and returns its name and token.
async fn create(site: &Site, cookie: &str, new: Value) -> (String, String) {
    let created = site.call(cookie, "POST", LINKS, new).await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", String::from_utf8_lossy(&created.body));
    let text = |field: &str| created.json()[field].as_str().unwrap().to_owned();
    (text("name"), text("token"))
}

async fn status(site: &Site, token: &str, path: &str) -> StatusCode {
    site.bearer(token, "GET", path, Value::Null).await.status
}

/// How many projects a link of the overview shows; `None` = it has ended.
async fn projects(site: &Site, token: &str) -> Option<u64> {
    let response = site.bearer(token, "GET", "/api/v1/overview", Value::Null).await;
    match response.status {
        StatusCode::UNAUTHORIZED => None,
        status => {
            assert_eq!(status, StatusCode::OK, "{}", String::from_utf8_lossy(&response.body));
            response.json()["total"].as_u64()
        }
    }
}

#[tokio::test]
async fn an_overview_link_shows_its_creators_projects_and_opens_nothing_else() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let response = site.bearer(&tenants.developer, "POST", LINKS, new("overview", &[])).await;
    assert_eq!(response.status, StatusCode::CREATED);
    let token = response.json()["token"].as_str().unwrap().to_owned();
    let own = ["/api/v1/wall", "/api/v1/overview", "/api/v1/alerts"];
    for (path, expected) in own.iter().zip(["Hall", "of-shop title", "of-shop"]) {
        let response = site.bearer(&token, "GET", path, Value::Null).await;
        let text = String::from_utf8_lossy(&response.body);
        assert!(response.status == StatusCode::OK && text.contains(expected), "{path}: {text}");
        assert!(!text.contains(CANARY), "{path}: {text}");
    }
    assert_eq!(status(site, &token, "/api/v1/alerts?region=_all").await, 403);
    let mut refused = 0;
    for route in &crate::build(&site.state).declared {
        if matches!(route.policy, Policy::Open | Policy::Link)
            || route.method == "GET" && own.contains(&route.path.as_str())
        {
            continue;
        }
        let path = route.path.replace(['{', '}', '*'], "");
        let response = site.bearer(&token, &route.method, &path, Value::Null).await;
        assert_eq!(response.status, StatusCode::FORBIDDEN, "{} {path}", route.method);
        refused += 1;
    }
    assert!(refused > 100, "{refused}");
}

#[tokio::test]
async fn a_dashboard_link_queries_only_its_metrics_within_its_scope() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let prometheus = Some((200, json!({"status": "success"}).to_string()));
    site.cluster.component(1, "prometheus", ProcessState::Ready, prometheus);
    let panels = json!([{"type": "stat", "targets": [{"expr": "hits_total"}]}]);
    let model = json!({"title": "Hits", "panels": panels});
    site.put(Kind::Dashboard, "hits", model).await;
    let admin = site.cookie("admin").await;
    let (_, token) = create(site, &admin, new("dashboard/hits", &[MATCHER])).await;
    for (path, expected) in [
        ("/api/v1/wall", 200),
        ("/api/v1/dashboards/hits", 200),
        ("/api/v1/dashboards/of-shop-dashboard", 403),
        ("/api/v1/dashboards", 403),
        ("/api/v1/overview", 403),
        ("/prometheus/api/v1/query?query=secrets_total", 403),
        ("/prometheus/regions/_all/api/v1/query?query=hits_total", 403),
        ("/prometheus/api/v1/query?query=hits_total", 200),
    ] {
        assert_eq!(status(site, &token, path).await, expected, "{path}");
    }
    let asked = site.cluster.last.lock().unwrap().take().unwrap();
    let asked = String::from_utf8_lossy(asked.body()).into_owned();
    assert!(asked.contains("hits_total") && asked.contains("shop"), "{asked}");
    let key = Key { kind: Kind::Dashboard, name: "hits".parse().unwrap() };
    let deps = site.state.deps().unwrap();
    deps.write("system", "gone", Vec::new(), vec![Change::Delete(key)]).await.unwrap();
    assert_eq!(status(site, &token, "/api/v1/dashboards/hits").await, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn a_link_cannot_show_more_than_its_creator_may_share() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let dashboard = |mark: &str| format!("dashboard/{}", named(Kind::Dashboard, mark));
    let bank = r#"project="bank""#;
    for (new, status, at) in [
        (new(&dashboard("of-shop"), &[]), 201, ""),
        (new("built-in/machines", &[MATCHER]), 201, ""),
        (new(&dashboard(CANARY), &[]), 422, "page"),
        (new("built-in/none", &[]), 422, "page"),
        (new("overview", &[bank]), 422, "scope"),
        (new("overview", &["severity=\"critical\""]), 422, "scope/0"),
        (new("alerts", &[]), 400, ""),
        (json!({"title": " ", "page": "overview", "expires": LATER}), 422, "title"),
        (
            json!({"title": "x", "page": "overview", "expires": "2001-01-01T00:00:00Z"}),
            422,
            "expires",
        ),
    ] {
        let response = site.bearer(&tenants.developer, "POST", LINKS, new.clone()).await;
        let body = String::from_utf8_lossy(&response.body);
        assert_eq!(response.status, status, "{new}: {body}");
        if !at.is_empty() {
            let errors = response.json()["errors"].clone();
            assert_eq!((&errors[0]["path"], errors.as_array().unwrap().len()), (&json!(at), 1));
        }
    }
    // Viewers cannot create links.
    let vera = site.cookie("vera").await;
    let refused = site.call(&vera, "POST", LINKS, new("overview", &[])).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN);
}

#[tokio::test]
async fn a_link_is_listed_with_its_last_use_and_deleted_by_its_creator_or_an_admin() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let admin = site.cookie("admin").await;
    let olga = site.cookie("olga").await;
    let (name, token) = create(site, &olga, new("overview", &[])).await;
    let list = async |cookie: &str| site.call(cookie, "GET", LINKS, Value::Null).await.json();
    let line = list(&olga).await["items"][0].clone();
    assert_eq!((&line["name"], &line["by"]), (&json!(name), &json!("olga")), "{line}");
    assert_eq!((&line["live"], &line["last"]), (&json!(true), &Value::Null), "{line}");
    assert_eq!(status(site, &token, "/api/v1/wall").await, StatusCode::OK);
    // The use is written in the background.
    let deadline = Instant::now() + watchkeep_store::testing::PATIENCE;
    while list(&admin).await["items"][0]["last"].is_null() {
        assert!(Instant::now() < deadline, "no use is recorded");
        tokio::task::yield_now().await;
    }
    for cookie in [&admin, &olga] {
        assert!(!list(cookie).await.to_string().contains(token.rsplit('.').next().unwrap()));
    }
    let path = format!("{LINKS}/{name}");
    let others = site.bearer(&tenants.developer, "DELETE", &path, Value::Null).await;
    assert_eq!(others.status, StatusCode::NOT_FOUND);
    let none = site.bearer(&tenants.developer, "GET", LINKS, Value::Null).await;
    assert_eq!(none.json()["items"], json!([]));
    let ended = site.call(&olga, "DELETE", &path, Value::Null).await;
    assert_eq!(ended.status, StatusCode::NO_CONTENT);
    assert_eq!(status(site, &token, "/api/v1/wall").await, StatusCode::UNAUTHORIZED);
    let again = site.call(&olga, "DELETE", &path, Value::Null).await;
    assert_eq!(again.status, StatusCode::NOT_FOUND);
    // It can also be revoked like any other token.
    let (name, token) = create(site, &olga, new("overview", &[])).await;
    let path = format!("/api/v1/tokens/{name}");
    assert_eq!(site.call(&admin, "DELETE", &path, Value::Null).await.status, 204);
    assert_eq!(status(site, &token, "/api/v1/wall").await, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn a_link_follows_its_creators_current_access() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let olga = site.cookie("olga").await;
    let (_, unscoped) = create(site, &olga, new("overview", &[])).await;
    let (_, bank) = create(site, &olga, new("overview", &[r#"project="bank""#])).await;
    assert_eq!((projects(site, &unscoped).await, projects(site, &bank).await), (Some(2), Some(1)));
    for (spec, expected) in [
        (json!({"role": "developer", "scope": [MATCHER]}), (Some(1), None)),
        (json!({"role": "viewer"}), (None, None)),
        (json!({"role": "operator", "disabled": true}), (None, None)),
        (json!({"role": "operator"}), (Some(2), Some(1))),
    ] {
        site.put(Kind::User, "olga", spec.clone()).await;
        let found = (projects(site, &unscoped).await, projects(site, &bank).await);
        assert_eq!(found, expected, "{spec}");
    }
    // A new account with the same name does not revive the link.
    let account = Key { kind: Kind::User, name: "olga".parse().unwrap() };
    let deps = site.state.deps().unwrap();
    deps.write("system", "gone", Vec::new(), vec![Change::Delete(account)]).await.unwrap();
    assert_eq!(projects(site, &unscoped).await, None);
    site.put(Kind::User, "olga", json!({"role": "admin"})).await;
    assert_eq!(projects(site, &unscoped).await, None);
}

#[tokio::test]
async fn a_link_ends_when_it_expires_or_the_token_that_created_it_is_revoked() {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    let program = create_token(&site, "ci", RoleName::Developer, &[]).await;
    let response = site.bearer(&program, "POST", LINKS, new("overview", &[])).await;
    let text = |field: &str| response.json()[field].as_str().unwrap().to_owned();
    let name = text("name");
    let token = text("token");
    assert_eq!(projects(&site, &token).await, Some(1));
    let stored = site.state.deps().unwrap().unconfined_state();
    let spec: &Token = stored.spec(&name).unwrap();
    for (expires, expected) in [("2001-01-01T00:00:00Z", None), (LATER, Some(1))] {
        let spec = Token { expires: Some(expires.into()), ..spec.clone() };
        site.put(Kind::Token, &name, serde_json::to_value(spec).unwrap()).await;
        assert_eq!(projects(&site, &token).await, expected, "{expires}");
    }
    let admin = site.cookie("admin").await;
    let revoked = site.call(&admin, "DELETE", "/api/v1/tokens/ci", Value::Null).await;
    assert_eq!(revoked.status, StatusCode::NO_CONTENT);
    assert_eq!(projects(&site, &token).await, None);
}
