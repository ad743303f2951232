//! Messages that programs send: who may send them to whom, and their validation.

use crate::testing::site;
use crate::tests::{
    tenants::{MATCHER, create_token},
    *,
};
use serde_json::json;
use watchkeep_model::{Kind, UnixMs, spec::RoleName};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

const PATH: &str = "/api/v1/messages";

fn message(receiver: &str) -> Value {
    json!({"receiver": receiver, "title": "Backup done", "text": "12 GB",
           "links": [{"url": "https://backup.example/42"}]})
}

async fn with_receivers() -> Site {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Channel, "hook", json!({"type": "webhook", "url": "https://x.example"})).await;
    site.put(Kind::Receiver, "ops", json!({"channels": ["hook"]})).await;
    site.put(Kind::Receiver, "shop", json!({"project": "shop", "channels": []})).await;
    site
}

#[tokio::test]
async fn a_program_may_send_to_the_receivers_that_it_may_test() {
    let site = with_receivers().await;
    let dev = create_token(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    let op = create_token(&site, "op", RoleName::Operator, &[]).await;
    let viewer = create_token(&site, "viewer", RoleName::Viewer, &[]).await;
    for (token, receiver, status) in [
        (&dev, "shop", StatusCode::ACCEPTED),
        (&dev, "ops", StatusCode::NOT_FOUND),
        (&op, "ops", StatusCode::ACCEPTED),
        (&op, "none", StatusCode::NOT_FOUND),
        (&viewer, "ops", StatusCode::FORBIDDEN),
    ] {
        let response = site.bearer(token, "POST", PATH, message(receiver)).await;
        let body = String::from_utf8_lossy(&response.body);
        assert_eq!(response.status, status, "{receiver}: {body}");
    }
}

#[tokio::test]
async fn a_message_needs_a_title_and_only_links_to_web_pages() {
    let site = with_receivers().await;
    let olga = site.cookie("olga").await;
    for (field, bad, at) in [
        ("title", json!(" "), "title"),
        ("title", json!("x".repeat(201)), "title"),
        ("text", json!("x".repeat(10_001)), "text"),
        ("links", json!([{"url": "javascript:alert(1)"}]), "links/0/url"),
        ("links", json!([{"url": "/page"}]), "links/0/url"),
        ("links", json!(vec![json!({"url": "https://x.example"}); 11]), "links"),
    ] {
        let mut form = message("ops");
        form[field] = bad;
        let refused = site.call(&olga, "POST", PATH, form).await;
        assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY, "{at}");
        assert_eq!(refused.json()["errors"][0]["path"], at);
    }
    let mut with_severity = message("ops");
    with_severity["severity"] = json!("page");
    assert_eq!(site.call(&olga, "POST", PATH, with_severity).await.status, StatusCode::BAD_REQUEST);
    let mut reused = message("ops");
    reused["title"] = json!("reused");
    let refused = site.call(&olga, "POST", PATH, reused).await;
    assert_eq!(
        (refused.status, &refused.json()["code"]),
        (StatusCode::CONFLICT, &json!("WK-5003"))
    );
}

#[tokio::test]
async fn a_repeated_message_is_recognized_by_its_idempotency_key() {
    let site = with_receivers().await;
    let op = create_token(&site, "op", RoleName::Operator, &[]).await;
    for (key, repeated) in [("first", false), ("again", true)] {
        let request = Request::post(PATH)
            .header("authorization", format!("Bearer {op}"))
            .header("content-type", "application/json")
            .header("idempotency-key", key);
        let request = request.body(Body::from(message("ops").to_string())).unwrap();
        let response = send(&site.router, request).await.json();
        assert_eq!(response, json!({"id": "00000000000000fb", "repeated": repeated}), "{key}");
    }
}

#[tokio::test]
async fn a_template_is_previewed_before_it_is_saved() {
    let site = with_receivers().await;
    let olga = site.cookie("olga").await;
    let path = "/api/v1/messages/preview";
    let preview = async |form: Value| site.call(&olga, "POST", path, form).await.json();
    let rendered = preview(json!({"template": "{{ labels.instance }} is {{ status }}"})).await;
    assert_eq!(rendered, json!({"text": "db-1:9100 is firing", "error": null}));
    let alert = json!({"labels": {"job": "node"}, "resolved": true});
    let rendered =
        preview(json!({"template": "{{ labels.job }} {{ status }}", "alert": alert})).await;
    assert_eq!(rendered["text"], "node resolved");
    let rendered = preview(json!({"template": "a\n{{ labels.job }}"})).await;
    assert_eq!((&rendered["text"], &rendered["error"]["line"]), (&json!(""), &json!(2)));
    let silent = preview(json!({"template": "{% if labels.job %}x{% endif %}"})).await;
    assert_eq!(silent["error"]["message"], "it says nothing", "messages have the usual text then");
    let loops = json!({"channels": ["hook"], "template": "{% for a in labels %}{% endfor %}"});
    let refused = site.call(&olga, "PUT", "/api/v1/receivers/ops", json!({"spec": loops})).await;
    assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY);
    let vera = site.cookie("vera").await;
    let draft = json!({"template": "x"});
    assert_eq!(site.call(&vera, "POST", path, draft).await.status, StatusCode::FORBIDDEN);
}

#[tokio::test]
async fn a_template_that_fails_is_a_fault_until_it_is_changed() {
    let site = with_receivers().await;
    let with = |template: &str| json!({"channels": ["hook"], "template": template});
    site.put(Kind::Receiver, "ops", with("{{ labels.job }}")).await;
    let row =
        json!({"v": 1, "template": "{{ labels.job }}", "message": "line 1", "since": UnixMs(1)});
    let key = "notify/template/receiver/ops".into();
    let row = Change::PutRow(Space::Lease, key, row.to_string().into());
    site.state.deps().unwrap().write("node/1", "test", Vec::new(), vec![row]).await.unwrap();
    let olga = site.cookie("olga").await;
    let faults = async || {
        let status = site.call(&olga, "GET", "/api/v1/status", Value::Null).await.json();
        let faults = status["faults"].as_array().unwrap().iter();
        let of_templates = faults.filter(|fault| fault["code"] == "WK-5005");
        of_templates.map(|fault| fault["object"].clone()).collect::<Vec<_>>()
    };
    assert_eq!(faults().await, [json!("receiver/ops")]);
    site.put(Kind::Receiver, "ops", with("{{ labels.instance }}")).await;
    assert_eq!(faults().await, Vec::<Value>::new());
}
