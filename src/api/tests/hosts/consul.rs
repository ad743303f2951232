//! `/v1` as clients of Consul use it, and the same targets as HTTP service discovery.

use crate::testing::site;
use crate::tests::{tenants::made_token, *};
use serde_json::json;
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_web::testing::site::*;

/// As clients send it: with their own header, and a body without a type.
async fn ask(site: &Site, token: &str, method: &str, path: &str, body: Value) -> TestResponse {
    let request = Request::builder().method(method).uri(path).header("x-consul-token", token);
    let body = if body.is_null() { Body::empty() } else { Body::from(body.to_string()) };
    send(&site.router, request.body(body).unwrap()).await
}

fn text(answer: &TestResponse) -> String {
    format!("{} {}", answer.status, String::from_utf8_lossy(&answer.body))
}

async fn shop() -> (Site, String) {
    let site = site().await;
    for project in ["shop", "bank"] {
        site.put(Kind::Project, project, json!({})).await;
    }
    site.put(Kind::ScrapeJob, "web", json!({})).await;
    site.put(Kind::ScrapeJob, "ledger", json!({"metrics_path": "/of-bank"})).await;
    let ledger = json!({"job": "ledger", "project": "bank", "targets": ["10.0.0.9:1"]});
    site.put(Kind::Target, "ledger", ledger).await;
    let token = made_token(&site, "ci", RoleName::Operator, &["project=\"shop\""]).await;
    (site, token)
}

#[tokio::test]
async fn a_service_is_a_target_of_the_tokens_project() {
    let (site, token) = shop().await;
    let web = json!({"ID": "web 1", "Name": "web", "Address": "10.0.0.5", "Port": 80, "Tags": ["a"],
        "Meta": {"rack": "r1"}, "Check": {"TTL": "60s"}});
    let register = "/v1/agent/service/register";
    for _ in 0..2 {
        let made = ask(&site, &token, "PUT", register, web.clone()).await;
        assert_eq!(made.status, StatusCode::OK, "{}", text(&made));
    }
    let state = site.store.state();
    let target = state.get(Kind::Target, "web-1").unwrap();
    let spec = json!({"job": "web", "project": "shop", "targets": ["10.0.0.5:80"],
        "labels": {"rack": "r1"}});
    assert_eq!(*target.spec, spec);

    // What belongs to others is not there.
    let services = ask(&site, &token, "GET", "/v1/catalog/services", Value::Null).await;
    assert_eq!(services.json(), json!({"web": ["a"]}));
    let none = ask(&site, &token, "GET", "/v1/catalog/service/ledger", Value::Null).await;
    assert_eq!(none.json(), json!([]));
    let sd = site.bearer(&token, "GET", "/api/v1/sd/web", Value::Null).await.json();
    let labels = json!({"rack": "r1", "project": "shop"});
    assert_eq!(sd, json!([{"targets": ["10.0.0.5:80"], "labels": labels}]));
    let others = site.bearer(&token, "GET", "/api/v1/sd/ledger", Value::Null).await;
    assert_eq!(others.json(), json!([]));

    let passing = "/v1/health/service/web?passing";
    assert_eq!(ask(&site, &token, "GET", passing, Value::Null).await.json(), json!([]));
    let pass = "/v1/agent/check/pass/service:web%201?note=good";
    assert_eq!(ask(&site, &token, "PUT", pass, Value::Null).await.status, StatusCode::OK);
    let found = ask(&site, &token, "GET", passing, Value::Null).await.json();
    assert_eq!(
        (&found[0]["Service"]["ID"], &found[0]["Checks"][0]["Output"]),
        (&json!("web 1"), &json!("good"))
    );

    let deregister = "/v1/agent/service/deregister/web%201";
    assert_eq!(ask(&site, &token, "PUT", deregister, Value::Null).await.status, StatusCode::OK);
    let again = ask(&site, &token, "PUT", deregister, Value::Null).await;
    assert!(text(&again).contains("404 Not Found Unknown service ID"), "{}", text(&again));
}

#[tokio::test]
async fn two_that_register_at_the_same_moment_are_both_there() {
    let (site, _) = shop().await;
    let token = made_token(&site, "ops", RoleName::Operator, &[]).await;
    let register = async |id: &str, port: u16| {
        let body = json!({"ID": id, "Name": "cache", "Address": "10.0.0.5", "Port": port,
            "Meta": {"project": "shop"}});
        ask(&site, &token, "PUT", "/v1/agent/service/register", body).await
    };
    // Both ids make the same name.
    let (one, other) = tokio::join!(register("a b", 1), register("a-b", 2));
    assert_eq!([one.status, other.status], [StatusCode::OK; 2], "{} {}", text(&one), text(&other));
    let found = ask(&site, &token, "GET", "/v1/catalog/service/cache", Value::Null).await.json();
    assert_eq!(found.as_array().unwrap().len(), 2, "{found}");
}

#[tokio::test]
async fn a_new_service_brings_its_job_and_uses_none_that_has_settings_for_others() {
    let (site, token) = shop().await;
    let register = async |id: &str, name: &str| {
        let body = json!({"ID": id, "Name": name, "Address": "10.0.0.5", "Port": 80});
        ask(&site, &token, "PUT", "/v1/agent/service/register", body).await
    };
    // Its instances start at the same moment.
    let (one, two, three) =
        tokio::join!(register("q1", "queue"), register("q2", "queue"), register("q3", "queue"));
    for made in [one, two, three] {
        assert_eq!(made.status, StatusCode::OK, "{}", text(&made));
    }
    let state = site.store.state();
    assert_eq!(*state.get(Kind::ScrapeJob, "queue").unwrap().spec, json!({}));
    assert_eq!(state.of(Kind::Target).filter(|it| it.spec["job"] == "queue").count(), 3);

    let refused = register("l1", "ledger").await;
    assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY, "{}", text(&refused));
    assert!(text(&refused).contains("choose another name"), "{}", text(&refused));
    assert!(!text(&refused).contains("of-bank"), "{}", text(&refused));
}

#[tokio::test]
async fn a_check_is_found_whatever_it_is_called() {
    let (site, token) = shop().await;
    let body = json!({"Name": "queue", "Address": "10.0.0.5", "Port": 80,
        "Checks": [{"CheckID": "alive", "TTL": "60s"}, {"TTL": "60s"}]});
    let made = ask(&site, &token, "PUT", "/v1/agent/service/register", body).await;
    assert_eq!(made.status, StatusCode::OK, "{}", text(&made));
    for (id, status) in [
        ("alive", StatusCode::OK),
        ("service:queue:2", StatusCode::OK),
        ("service:queue", StatusCode::NOT_FOUND),
    ] {
        let path = format!("/v1/agent/check/pass/{id}");
        assert_eq!(ask(&site, &token, "PUT", &path, Value::Null).await.status, status, "{id}");
    }
}

#[tokio::test]
async fn refusals_are_consuls_own() {
    let (site, token) = shop().await;
    let unknown = ask(&site, "nobody", "GET", "/v1/catalog/services", Value::Null).await;
    assert!(text(&unknown).starts_with("403 Forbidden Permission denied"), "{}", text(&unknown));
    assert!(unknown.header("content-type").starts_with("text/plain"));
    let body =
        json!({"Name": "web", "Address": "10.0.0.5", "Port": 80, "Meta": {"project": "bank"}});
    let others = ask(&site, &token, "PUT", "/v1/agent/service/register", body).await;
    assert!(text(&others).contains("Permission denied"), "{}", text(&others));
    // Elsewhere that header means nothing.
    let api = ask(&site, &token, "GET", "/api/v1/targets", Value::Null).await;
    assert_eq!(api.status, StatusCode::UNAUTHORIZED);
    // Older clients have it in the address.
    let path = format!("/v1/catalog/services?token={token}");
    let old = Request::builder().uri(path).body(Body::empty()).unwrap();
    assert_eq!(send(&site.router, old).await.status, StatusCode::OK);
}

#[tokio::test]
async fn a_question_with_the_last_index_waits_for_a_change() {
    let (site, token) = shop().await;
    let first = ask(&site, &token, "GET", "/v1/catalog/service/web", Value::Null).await;
    let index = first.header("x-consul-index").to_owned();
    let path = format!("/v1/catalog/service/web?index={index}&wait=10m");
    let waiting = ask(&site, &token, "GET", &path, Value::Null);
    let change = async {
        tokio::task::yield_now().await;
        let spec = json!({"job": "web", "project": "shop", "targets": ["10.0.0.5:80"]});
        site.put(Kind::Target, "new", spec).await;
    };
    let both = async { tokio::join!(waiting, change).0 };
    let answer = tokio::time::timeout(watchkeep_store::testing::PATIENCE, both).await.unwrap();
    assert_eq!(answer.json()[0]["ServiceID"], "new");
    assert_ne!(answer.header("x-consul-index"), index);
}

#[tokio::test]
async fn what_services_report_is_news_of_their_health_and_not_of_the_catalogue() {
    let (site, token) = shop().await;
    let body = json!({"Name": "web", "Address": "10.0.0.5", "Port": 80, "Check": {"TTL": "60s"}});
    let made = ask(&site, &token, "PUT", "/v1/agent/service/register", body).await;
    assert_eq!(made.status, StatusCode::OK, "{}", text(&made));
    let index = async |path: &str| {
        let answer = ask(&site, &token, "GET", path, Value::Null).await;
        answer.header("x-consul-index").to_owned()
    };
    let (services, health) = ("/v1/catalog/services", "/v1/health/service/web");
    let before = (index(services).await, index(health).await);
    for _ in 0..2 {
        let pass = "/v1/agent/check/pass/service:web";
        assert_eq!(ask(&site, &token, "PUT", pass, Value::Null).await.status, StatusCode::OK);
    }
    assert_eq!(index(services).await, before.0);
    assert_ne!(index(health).await, before.1);
}
