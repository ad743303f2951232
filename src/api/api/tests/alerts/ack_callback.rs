//! Acknowledging an alert with a button in a chat, and how the callback is authenticated.

use super::ack::link;
use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::{Kind, UnixMs, fingerprint::Fingerprint};
use watchkeep_notify::record::handling;
use watchkeep_web::testing::site::*;

/// The fingerprint of a firing alert.
const FIRING: u64 = 0xfa;
/// The value of the secret `oidc` on the test node.
const SECRET: &str = "client secret";

async fn press(site: &Site, channel: &str, secret: &str, link: &str, name: &str) -> TestResponse {
    let ticket = link.strip_prefix("/ack?t=").unwrap();
    let update = json!({"callback_query": {"id": "q1", "data": format!("a:{ticket}"),
        "from": {"id": 42, "first_name": name}}});
    let request = Request::builder()
        .method("POST")
        .uri(format!("/callback/{channel}"))
        .header("host", "mon1:8420")
        .header("content-type", "application/json")
        .header("x-telegram-bot-api-secret-token", secret);
    send(&site.router, request.body(Body::from(update.to_string())).unwrap()).await
}

fn holder(site: &Site) -> Option<String> {
    let deps = site.state.deps().unwrap();
    let holder = handling::holder(&deps.store, Fingerprint(FIRING), UnixMs(0)).unwrap();
    holder.map(|holder| format!("{} {}", holder.person.id, holder.person.name))
}

#[tokio::test]
async fn a_chat_button_acknowledges_its_alert_once_and_reports_who_has_it() {
    let site = site().await;
    let bot = |more: Value| {
        let mut spec = json!({"type": "telegram", "token_secret": "t", "chat": "-1"});
        spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        spec
    };
    site.put(Kind::Channel, "chat", bot(json!({"callback_secret": "oidc"}))).await;
    site.put(Kind::Channel, "mute", bot(json!({}))).await;
    let path = link(&site, FIRING, 1);

    assert_eq!(press(&site, "chat", "other", &path, "Eve").await.status, StatusCode::UNAUTHORIZED);
    for channel in ["mute", "gone"] {
        let response = press(&site, channel, SECRET, &path, "Eve").await;
        assert_eq!(response.status, StatusCode::NOT_FOUND, "{channel}");
    }
    let (start, last) = path.split_at(path.len() - 1);
    let tampered = format!("{start}{}", if last == "A" { "B" } else { "A" });
    let reply = press(&site, "chat", SECRET, &tampered, "Eve").await.json();
    assert_eq!((&reply["text"], holder(&site)), (&json!("This link is not valid"), None));

    let mine = press(&site, "chat", SECRET, &path, "Ann").await;
    assert_eq!(mine.status, StatusCode::OK);
    assert_eq!(mine.json()["method"], "answerCallbackQuery");
    assert_eq!(holder(&site).as_deref(), Some("telegram/42 Ann"));
    let again = press(&site, "chat", SECRET, &path, "Ann").await.json();
    assert_eq!(again["text"], mine.json()["text"], "pressed twice");
    let resolved = press(&site, "chat", SECRET, &link(&site, 0xf9, 1), "Ann").await.json();
    assert_eq!(resolved["text"], "This alert is resolved");
    let admin = site.cookie("admin").await;
    let path = "/api/v1/audit?verb=alert-acknowledge";
    let records = site.call(&admin, "GET", path, Value::Null).await.json()["items"].clone();
    assert_eq!(records.as_array().unwrap().len(), 1, "{records}");
    assert_eq!((&records[0]["actor"], &records[0]["via"]), (&json!("telegram/42"), &json!("chat")));
}
