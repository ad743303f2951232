//! Changing declared objects through the API.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::{Kind, UnixMs, resource::Key};
use watchkeep_store::{
    WriteError,
    command::{Command, Precondition},
    testing::PATIENCE,
};
use watchkeep_web::{change::request_id, testing::site::*};

pub(super) const SHOP: &str = "/api/v1/projects/shop";

pub(super) async fn put_or_delete(
    site: &Site,
    cookie: &str,
    path: &str,
    headers: &[(&str, &str)],
    spec: Value,
) -> TestResponse {
    let method = if spec.is_null() { "DELETE" } else { "PUT" };
    let mut request = Request::builder()
        .method(method)
        .uri(path)
        .header("host", "mon1:8420")
        .header("origin", "http://mon1:8420")
        .header("x-wk-request", "1")
        .header("cookie", cookie)
        .header("content-type", "application/json");
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    let body = json!({ "spec": spec }).to_string();
    send(&site.router, request.body(Body::from(body)).unwrap()).await
}

#[tokio::test]
async fn an_object_is_created_replaced_left_alone_and_deleted() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let created =
        put_or_delete(&site, &olga, SHOP, &[("x-wk-why", "new%20shop")], json!({"title": "Shop"}))
            .await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", String::from_utf8_lossy(&created.body));
    assert_eq!(
        (created.json()["by"].as_str(), created.json()["kind"].as_str()),
        (Some("olga"), Some("project"))
    );
    assert_eq!(created.header("x-wk-index"), created.json()["revision"].as_str().unwrap());
    let same = put_or_delete(&site, &olga, SHOP, &[], json!({"title": "Shop"})).await;
    assert_eq!((same.status, same.header("etag")), (StatusCode::OK, created.header("etag")));
    let other = put_or_delete(&site, &olga, SHOP, &[], json!({"title": "Shop!"})).await;
    assert_eq!(other.status, StatusCode::OK);
    assert_ne!(other.header("etag"), created.header("etag"));
    let history =
        site.call(&olga, "GET", "/api/v1/history?kind=project&name=shop", Value::Null).await;
    assert_eq!(history.json()["items"][1]["why"], "new shop");
    assert_eq!(
        put_or_delete(&site, &olga, SHOP, &[], Value::Null).await.status,
        StatusCode::NO_CONTENT
    );
    assert_eq!(
        put_or_delete(&site, &olga, SHOP, &[], Value::Null).await.status,
        StatusCode::NOT_FOUND
    );
}

#[tokio::test]
async fn a_lost_update_is_refused_with_both_revisions() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let first = put_or_delete(&site, &olga, SHOP, &[("if-none-match", "*")], json!({})).await;
    let tag = first.header("etag").to_owned();
    let again =
        put_or_delete(&site, &olga, SHOP, &[("if-none-match", "*")], json!({"title": "x"})).await;
    assert_eq!(
        (again.status, again.json()["code"].as_str()),
        (StatusCode::CONFLICT, Some("WK-2008"))
    );
    let second =
        put_or_delete(&site, &olga, SHOP, &[("if-match", &tag)], json!({"title": "mine"})).await;
    assert_eq!(second.status, StatusCode::OK);
    let late =
        put_or_delete(&site, &olga, SHOP, &[("if-match", &tag)], json!({"title": "theirs"})).await;
    assert_eq!(
        (late.status, late.json()["code"].as_str()),
        (StatusCode::PRECONDITION_FAILED, Some("WK-2009"))
    );
    let detail = late.json()["detail"].as_str().unwrap().to_owned();
    for tag in [&tag, second.header("etag")] {
        assert!(detail.contains(tag.trim_matches('"')), "{detail}");
    }
    let delete = put_or_delete(&site, &olga, SHOP, &[("if-match", &tag)], Value::Null).await;
    assert_eq!(delete.status, StatusCode::PRECONDITION_FAILED);
    assert_eq!(
        put_or_delete(&site, &olga, SHOP, &[("if-match", "x")], json!({})).await.status,
        StatusCode::BAD_REQUEST
    );
}

#[tokio::test]
async fn a_repeated_request_with_the_same_key_is_applied_once_and_gets_the_same_response() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let headers = [("idempotency-key", "k1"), ("if-none-match", "*")];
    let first = put_or_delete(&site, &olga, SHOP, &headers, json!({})).await;
    let repeated = put_or_delete(&site, &olga, SHOP, &headers, json!({})).await;
    assert!(first.status.is_success() && repeated.status.is_success(), "{}", repeated.status);
    assert_eq!(first.header("x-wk-index"), repeated.header("x-wk-index"));
    let other_key = [("idempotency-key", "k2"), ("if-none-match", "*")];
    assert_eq!(
        put_or_delete(&site, &olga, SHOP, &other_key, json!({})).await.status,
        StatusCode::CONFLICT
    );
    let delete = [("idempotency-key", "k3")];
    for _ in 0..2 {
        assert_eq!(
            put_or_delete(&site, &olga, SHOP, &delete, Value::Null).await.status,
            StatusCode::NO_CONTENT
        );
    }
}

#[tokio::test]
async fn a_repeated_request_finds_what_its_second_attempt_wrote() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let department = "/api/v1/departments/sales";
    assert!(put_or_delete(&site, &olga, department, &[], json!({})).await.status.is_success());
    // The first attempt ran while the department was briefly missing, and its failure is recorded.
    let nobody = Key { kind: Kind::Project, name: "nobody".parse().unwrap() };
    let failed = Command {
        request: request_id(&["olga", "PUT", SHOP, "k1"]),
        actor: "olga".to_owned(),
        why: String::new(),
        at: UnixMs(1),
        preconditions: vec![Precondition::Absent(nobody.clone()), Precondition::Exists(nobody)],
        changes: vec![],
    };
    let failed = site.store.write(failed, PATIENCE).await;
    assert!(matches!(failed, Err(WriteError::Precondition(_))), "{failed:?}");
    let headers = [("idempotency-key", "k1"), ("if-none-match", "*")];
    let spec = json!({"department": "sales"});
    let first = put_or_delete(&site, &olga, SHOP, &headers, spec.clone()).await;
    assert_eq!(first.status, StatusCode::CREATED, "{}", String::from_utf8_lossy(&first.body));
    let repeated = put_or_delete(&site, &olga, SHOP, &headers, spec).await;
    assert!(repeated.status.is_success(), "{}", String::from_utf8_lossy(&repeated.body));
    assert_eq!(first.header("x-wk-index"), repeated.header("x-wk-index"));
}

#[tokio::test]
async fn a_repeated_write_returns_what_it_wrote_not_a_later_version() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let key = [("idempotency-key", "k1")];
    let first = put_or_delete(&site, &olga, SHOP, &key, json!({"title": "mine"})).await;
    let other = put_or_delete(&site, &olga, SHOP, &[], json!({"title": "theirs"})).await;
    assert_ne!(first.header("etag"), other.header("etag"));
    let repeated = put_or_delete(&site, &olga, SHOP, &key, json!({"title": "mine"})).await;
    assert_eq!(repeated.header("etag"), first.header("etag"));
    assert_eq!(repeated.json()["spec"]["title"], "mine");
    let stale =
        put_or_delete(&site, &olga, SHOP, &[("if-match", first.header("etag"))], json!({})).await;
    assert_eq!(stale.status, StatusCode::PRECONDITION_FAILED);
}

#[tokio::test]
async fn errors_have_a_path_and_a_code_and_change_nothing() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let before = site.store.state().index;
    let rules = json!({"project": "none", "rules": [{"alert": "A", "expr": "rate(x["}]});
    let refused = put_or_delete(&site, &olga, "/api/v1/rule-groups/web", &[], rules).await;
    assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY);
    let problem = refused.json();
    let codes: Vec<&str> =
        problem["errors"].as_array().unwrap().iter().map(|e| e["code"].as_str().unwrap()).collect();
    assert!(codes.contains(&"WK-1020"), "{problem}");
    assert!(
        problem["errors"].to_string().contains("rule-group/web/spec/rules/0/expr"),
        "{problem}"
    );
    for (path, body, status) in [
        (SHOP, "{\"spec\": {\"titel\": \"x\"}}", StatusCode::UNPROCESSABLE_ENTITY),
        (SHOP, "{\"spec\": {}", StatusCode::BAD_REQUEST),
        (SHOP, "{\"name\": \"other\", \"spec\": {}}", StatusCode::BAD_REQUEST),
        (SHOP, "[]", StatusCode::BAD_REQUEST),
        ("/api/v1/projects/NOT%20A%20NAME", "{\"spec\": {}}", StatusCode::UNPROCESSABLE_ENTITY),
    ] {
        let body: Value = serde_json::from_str(body).unwrap_or_else(|_| Value::String(body.into()));
        let text = body.as_str().map_or_else(|| body.to_string(), str::to_owned);
        let request = Request::put(path)
            .header("cookie", &olga)
            .header("host", "a")
            .header("origin", "http://a")
            .header("x-wk-request", "1")
            .header("content-type", "application/json");
        let response = send(&site.router, request.body(Body::from(text.clone())).unwrap()).await;
        assert_eq!(response.status, status, "{text}: {}", String::from_utf8_lossy(&response.body));
        assert!(response.json()["code"].as_str().unwrap().starts_with("WK-"), "{text}");
    }
    assert_eq!(site.store.state().index, before);
}

#[tokio::test]
async fn other_media_types_and_bodies_too_large_are_refused() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let request = |mime: &str, size: usize| {
        Request::put(SHOP)
            .header("cookie", &olga)
            .header("host", "a")
            .header("origin", "http://a")
            .header("x-wk-request", "1")
            .header("content-type", mime)
            .body(Body::from(" ".repeat(size)))
            .unwrap()
    };
    let text = send(&site.router, request("text/plain", 2)).await;
    assert_eq!(
        (text.status, text.json()["code"].as_str()),
        (StatusCode::UNSUPPORTED_MEDIA_TYPE, Some("WK-2003"))
    );
    let large = send(&site.router, request("application/json", 2 << 20)).await;
    assert_eq!(
        (large.status, large.json()["code"].as_str()),
        (StatusCode::PAYLOAD_TOO_LARGE, Some("WK-2004"))
    );
}

#[tokio::test]
async fn a_referenced_object_cannot_be_deleted_and_the_referrers_are_named() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::ScrapeJob, "node", json!({})).await;
    site.put(Kind::Target, "t1", json!({"job": "node", "project": "shop", "targets": ["a:1"]}))
        .await;
    let refused = put_or_delete(&site, &olga, SHOP, &[], Value::Null).await;
    assert_eq!(
        (refused.status, refused.json()["code"].as_str()),
        (StatusCode::CONFLICT, Some("WK-1011"))
    );
    assert!(refused.json()["errors"].to_string().contains("target/t1"), "{}", refused.json());
}

pub(super) async fn apply(
    site: &Site,
    cookie: &str,
    query: &str,
    mime: &str,
    text: &str,
) -> TestResponse {
    let request = Request::post(format!("/api/v1/apply{query}"))
        .header("cookie", cookie)
        .header("host", "a")
        .header("origin", "http://a")
        .header("x-wk-request", "1")
        .header("content-type", mime);
    send(&site.router, request.body(Body::from(text.to_owned())).unwrap()).await
}

#[tokio::test]
async fn roles_are_enforced_in_batches_too() {
    let site = site().await;
    let vera = site.cookie("vera").await;
    let olga = site.cookie("olga").await;
    assert_eq!(
        put_or_delete(&site, &vera, SHOP, &[], json!({})).await.status,
        StatusCode::FORBIDDEN
    );
    let user = json!({"kind": "user", "name": "eve", "spec": {"role": "admin"}}).to_string();
    let settings = json!({"kind": "settings", "name": "default", "spec": {}}).to_string();
    for text in [&user, &settings] {
        for query in ["", "?dry_run=true", "?partial=true"] {
            let response = apply(&site, &olga, query, "application/json", text).await;
            assert_eq!(response.status, StatusCode::FORBIDDEN, "{query} {text}");
        }
    }
    let admin = site.cookie("admin").await;
    let token = json!({"kind": "token", "name": "t", "spec": {"role": "admin"}}).to_string();
    let response = apply(&site, &admin, "", "application/json", &token).await;
    assert_eq!(
        (response.status, response.json()["code"].as_str()),
        (StatusCode::UNPROCESSABLE_ENTITY, Some("WK-2011"))
    );
}

#[tokio::test]
async fn a_recreated_account_does_not_inherit_the_old_password() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let vera = site.cookie("vera").await;
    let path = "/api/v1/users/vera";
    assert_eq!(
        put_or_delete(&site, &admin, path, &[], Value::Null).await.status,
        StatusCode::NO_CONTENT
    );
    assert_eq!(
        put_or_delete(&site, &admin, path, &[], json!({"role": "viewer"})).await.status,
        StatusCode::CREATED
    );
    assert_eq!(site.sign_in("vera", PASSWORD, "10.0.0.1").await.status, StatusCode::UNAUTHORIZED);
    let old = site.call(&vera, "GET", "/api/v1/session", Value::Null).await;
    assert_eq!(old.status, StatusCode::UNAUTHORIZED);
    let own = put_or_delete(&site, &admin, "/api/v1/users/admin", &[], Value::Null).await;
    assert_eq!(own.status, StatusCode::FORBIDDEN);
}
