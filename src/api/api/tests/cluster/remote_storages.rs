//! Remote storages: their observed state, and the connection test.

use crate::testing::site;
use crate::tests::*;
use axum::{body::Bytes, routing::post};
use serde_json::json;
use watchkeep_model::{Kind, observed::ProcessState};

/// A fake storage that accepts an empty remote write request from the user `prom` with the password `hush`.
async fn storage() -> String {
    let handler = |headers: HeaderMap, body: Bytes| async move {
        let has = |name: &str, value: &str| headers.get(name).is_some_and(|it| it == value);
        let is_valid = has("authorization", "Basic cHJvbTpodXNo")
            && has("content-encoding", "snappy")
            && has("x-scope-orgid", "shop")
            && *body == [0];
        if is_valid { StatusCode::NO_CONTENT } else { StatusCode::UNAUTHORIZED }
    };
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let router = Router::new().route("/api/v1/write", post(handler));
    tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
    address
}

#[tokio::test]
async fn an_empty_request_tests_whether_a_storage_accepts_series() {
    let site = site().await;
    let address = storage().await;
    let admin = site.cookie("admin").await;
    let olga = site.cookie("olga").await;
    site.put(Kind::Secret, "push", json!({})).await;
    let value = json!({"value": "hush"});
    let set = site.call(&admin, "POST", "/api/v1/secrets/push/value", value).await;
    assert_eq!(set.status, 204);
    let spec = |path: &str| {
        json!({"url": format!("http://{address}{path}"), "headers": {"X-Scope-OrgID": "shop"},
            "basic_auth": {"username": "prom", "password_secret": "push"}})
    };
    let attempt = async |cookie: &str, spec: Value| {
        let path = "/api/v1/remote-storages/far/test";
        site.call(cookie, "POST", path, json!({ "spec": spec })).await
    };
    let meaning = async |spec: Value| {
        let response = attempt(&admin, spec).await;
        assert_eq!(response.status, 200, "{}", String::from_utf8_lossy(&response.body));
        response.json()["meaning"].as_str().unwrap().to_owned()
    };
    assert_eq!(meaning(spec("/api/v1/write")).await, "inside");
    site.put(Kind::Settings, "default", json!({"outgoing": {"allow": [address]}})).await;
    assert_eq!(meaning(spec("/api/v1/write")).await, "good");
    assert_eq!(meaning(spec("/write")).await, "path");
    let mut anonymous = spec("/api/v1/write");
    anonymous.as_object_mut().unwrap().remove("basic_auth");
    assert_eq!(meaning(anonymous.clone()).await, "login");

    // A user who does not know the password cannot have it sent anywhere, but may test without it.
    assert_eq!(attempt(&olga, spec("/api/v1/write")).await.status, 403);
    assert_eq!(attempt(&olga, anonymous).await.status, 200);
    assert_eq!(attempt(&admin, json!({"url": "far"})).await.status, 422);
}

#[tokio::test]
async fn a_user_who_does_not_know_the_password_cannot_change_the_url() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let olga = site.cookie("olga").await;
    site.put(Kind::Secret, "push", json!({})).await;
    let value = json!({"value": "hush"});
    site.call(&admin, "POST", "/api/v1/secrets/push/value", value).await;
    let put = async |cookie: &str, change: Value| {
        let mut spec = json!({"url": "https://far.example/write",
            "authorization": {"credentials_secret": "push"}});
        spec.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        let path = "/api/v1/remote-storages/far";
        site.call(cookie, "PUT", path, json!({ "spec": spec })).await.status.as_u16()
    };
    assert_eq!(put(&admin, json!({})).await, 201);
    assert_eq!(put(&olga, json!({"matchers": ["project=\"shop\""]})).await, 200);
    assert_eq!(put(&olga, json!({"url": "https://other.example/write"})).await, 403);
    let read = json!({"read": {"url": "https://other.example/read"}});
    assert_eq!(put(&olga, read).await, 403);
}

#[tokio::test]
async fn a_storage_that_no_prometheus_reports_on_is_shown_as_unknown() {
    let site = site().await;
    site.register_member().await;
    let spec = json!({"url": "https://far.example/write", "read": {"url": "https://far.example/"}});
    site.put(Kind::RemoteStorage, "far", spec).await;
    let nothing = json!({"status": "success", "data": {"resultType": "vector", "result": []}});
    let default_response = Some((200, nothing.to_string()));
    site.cluster.component(1, "prometheus", ProcessState::Ready, default_response);
    let vera = site.cookie("vera").await;
    let observed = site.call(&vera, "GET", "/api/v1/observed/remote-storages", Value::Null).await;
    let far = &observed.json()[0];
    assert_eq!((&far["name"], &far["state"]), (&json!("far"), &json!("unknown")), "{far}");
    assert_eq!(
        (&far["reads"], &far["senders"][0]["component"]),
        (&json!(true), &json!("prometheus"))
    );
}
