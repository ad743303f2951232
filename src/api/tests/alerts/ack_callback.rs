//! Taking an alert where its message stands: what services say, and who is believed.

use super::ack::link;
use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::{Kind, UnixMs, fingerprint::Fingerprint};
use watchkeep_notify::record::handling;
use watchkeep_web::testing::site::*;

/// Of an alert that fires.
const FIRES: u64 = 0xfa;
/// What the site's secrets say to a service that knows it.
const KNOWN: &str = "client secret";

async fn press(site: &Site, channel: &str, known: &str, link: &str, who: &str) -> TestResponse {
    let ticket = link.strip_prefix("/ack?t=").unwrap();
    let update = json!({"callback_query": {"id": "q1", "data": format!("a:{ticket}"),
        "from": {"id": 42, "first_name": who}}});
    let request = Request::builder()
        .method("POST")
        .uri(format!("/callback/{channel}"))
        .header("host", "mon1:8420")
        .header("content-type", "application/json")
        .header("x-telegram-bot-api-secret-token", known);
    send(&site.router, request.body(Body::from(update.to_string())).unwrap()).await
}

fn holder(site: &Site) -> Option<String> {
    let deps = site.state.deps().unwrap();
    let holder = handling::holder(&deps.store, Fingerprint(FIRES), UnixMs(0)).unwrap();
    holder.map(|holder| format!("{} {}", holder.person.id, holder.person.name))
}

#[tokio::test]
async fn a_button_in_a_chat_takes_its_alert_once_and_says_who_has_it() {
    let site = site().await;
    let bot = |more: Value| {
        let mut spec = json!({"type": "telegram", "token_secret": "t", "chat": "-1"});
        spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        spec
    };
    site.put(Kind::Channel, "chat", bot(json!({"callback_secret": "oidc"}))).await;
    site.put(Kind::Channel, "mute", bot(json!({}))).await;
    let path = link(&site, FIRES, 1);

    assert_eq!(press(&site, "chat", "other", &path, "Eve").await.status, StatusCode::UNAUTHORIZED);
    for nobody in ["mute", "gone"] {
        let answer = press(&site, nobody, KNOWN, &path, "Eve").await;
        assert_eq!(answer.status, StatusCode::NOT_FOUND, "{nobody}");
    }
    let (whole, last) = path.split_at(path.len() - 1);
    let bent = format!("{whole}{}", if last == "A" { "B" } else { "A" });
    let said = press(&site, "chat", KNOWN, &bent, "Eve").await.json();
    assert_eq!((&said["text"], holder(&site)), (&json!("This link is not valid"), None));

    let mine = press(&site, "chat", KNOWN, &path, "Ann").await;
    assert_eq!(mine.status, StatusCode::OK);
    assert_eq!(mine.json()["method"], "answerCallbackQuery");
    assert_eq!(holder(&site).as_deref(), Some("telegram/42 Ann"));
    let again = press(&site, "chat", KNOWN, &path, "Ann").await.json();
    assert_eq!(again["text"], mine.json()["text"], "pressed twice");
    let over = press(&site, "chat", KNOWN, &link(&site, 0xf9, 1), "Ann").await.json();
    assert_eq!(over["text"], "This alert is resolved");
    let admin = site.cookie("admin").await;
    let path = "/api/v1/audit?verb=alert-acknowledge";
    let records = site.call(&admin, "GET", path, Value::Null).await.json()["items"].clone();
    assert_eq!(records.as_array().unwrap().len(), 1, "{records}");
    assert_eq!((&records[0]["actor"], &records[0]["via"]), (&json!("telegram/42"), &json!("chat")));
}
