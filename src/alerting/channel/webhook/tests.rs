use super::*;
use crate::{
    OpenChannel,
    alert::Status,
    http::MAX_REPLY_BYTES,
    message::{Notification, NotificationKind},
    testing::{
        faulty::{FakeResponse, Faulty},
        messages::hostile,
        services::{StandIn, push},
    },
    tests::open_channel,
};
use serde_json::{Value, json};
use std::{net::SocketAddr, sync::Arc, time::Duration};
use watchkeep_base::eventually::out_of_time;
use watchkeep_egress::outgoing::{Guard, Lookup, LookupError, SecretValue};
use watchkeep_model::{UnixMs, secret::ReadSecretError, spec::ChannelKind};

/// The timeout of requests that get a response.
const PATIENCE_S: u32 = 120;

fn message() -> Message {
    Message {
        kind: "alert.firing",
        timestamp: UnixMs(1),
        data: Notification {
            id: "msg_1".into(),
            cluster: "lab".into(),
            receiver: "ops".into(),
            channel: "hook".into(),
            status: Status::Firing,
            about: NotificationKind::Firing,
            group_labels: BTreeMap::new(),
            local: false,
            merged: 0,
            omitted: 0,
            truncated_alerts: 0,
            alerts: Vec::new(),
            test: false,
            tries: 0,
            changes: None,
            escalation: None,
            to: String::new(),
        },
    }
}

fn guard_for(addr: SocketAddr) -> Guard {
    let mut declared = watchkeep_model::fixture::Declared::new();
    let allow = serde_json::json!({"outgoing": {"allow": [addr.to_string()]}});
    declared.put(watchkeep_model::Kind::Settings, "default", allow);
    Guard::of(&declared.state())
}

fn lookup(addresses: &'static [&'static str]) -> Lookup {
    Arc::new(move |_| {
        Box::pin(async move { Ok(addresses.iter().map(|text| text.parse().unwrap()).collect()) })
    })
}

fn hook(
    url: &str,
    headers: Value,
    seconds: u32,
    guard: &Guard,
    lookup: &Lookup,
) -> Result<Webhook, WebhookError> {
    let settings = json!({"url": url, "headers": headers, "timeout_seconds": seconds});
    let settings: channel::Webhook = serde_json::from_value(settings).unwrap();
    let secrets: SecretValue = Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned())));
    Webhook::new(&settings, ChannelDeps { guard, lookup, secrets: &secrets })
}

async fn sent(url: &str, addr: SocketAddr, seconds: u32) -> Outcome {
    let headers = json!({"x-team": "ops"});
    let hook = hook(url, headers, seconds, &guard_for(addr), &lookup(&["127.0.0.1"])).unwrap();
    let open = OpenChannel {
        kind: ChannelKind::Webhook,
        channel: Arc::new(hook),
        pictures: None,
        time_zone: None,
    };
    open.send(&message()).await
}

async fn sent_to(response: FakeResponse, seconds: u32) -> (Outcome, Faulty) {
    let server = Faulty::start(vec![response]).await;
    let url = format!("http://{}/hook?token=topsecret", server.addr);
    (sent(&url, server.addr, seconds).await, server)
}

#[tokio::test]
async fn message_arrives_as_json_with_the_headers_of_standard_webhooks() {
    let (outcome, server) = sent_to(FakeResponse::status(200, "ok"), PATIENCE_S).await;
    assert_eq!((outcome.class, outcome.status), (Class::Delivered, Some(200)));
    let request = server.requests().remove(0);
    assert!(request.starts_with("POST /hook?token=topsecret HTTP/1.1"));
    for expected in
        ["webhook-id: msg_1\r\n", "x-team: ops\r\n", "content-type: application/json\r\n"]
    {
        assert!(request.contains(expected), "{request}");
    }
    assert!(request.contains("webhook-timestamp: ") && request.ends_with("\"alerts\":[]}}"));
}

#[tokio::test]
async fn redirect_is_not_followed() {
    let target = Faulty::start(vec![FakeResponse::status(200, "ok")]).await;
    let location = format!("HTTP/1.1 307 X\r\nLocation: http://{}/\r\n", target.addr);
    let head = format!("{location}Content-Length: 0\r\n\r\n");
    let (outcome, _server) = sent_to(FakeResponse::Raw(head.into_bytes()), PATIENCE_S).await;
    assert_eq!((outcome.class, outcome.status), (Class::Rejected, Some(307)));
    assert!(target.requests().is_empty());
}

#[tokio::test]
async fn silence_ends_with_the_time_limit_and_is_uncertain() {
    let server = Faulty::start(vec![FakeResponse::Hang]).await;
    let url = format!("http://{}/", server.addr);
    let limit = 10;
    let sending = sent(&url, server.addr, limit);
    let time = Duration::from_secs(limit.into());
    let outcome = out_of_time(time, server.received(1), sending).await;
    assert_eq!(outcome.class, Class::Unknown, "{outcome:?}");
}

#[tokio::test]
async fn reset_after_the_request_is_uncertain_and_refused_connection_is_not() {
    let (outcome, _server) = sent_to(FakeResponse::Reset, PATIENCE_S).await;
    assert_eq!(outcome.class, Class::Unknown, "{outcome:?}");
    let addr = "127.0.0.1:1".parse().unwrap();
    let outcome = sent(&format!("http://{addr}/?token=topsecret"), addr, PATIENCE_S).await;
    assert_eq!(outcome.class, Class::Retry, "{outcome:?}");
    assert!(!format!("{outcome:?}").contains("topsecret"));
}

#[tokio::test]
async fn body_without_end_is_cut_off() {
    let mut endless = b"HTTP/1.1 200 OK\r\nContent-Length: 100000000\r\n\r\n".to_vec();
    endless.extend(vec![b'x'; MAX_REPLY_BYTES + 100_000]);
    // Waiting for the rest of the body would make the outcome unknown.
    let (outcome, _server) = sent_to(FakeResponse::RawThenHang(endless), PATIENCE_S).await;
    assert_eq!(outcome.class, Class::Delivered);
}

#[tokio::test]
async fn address_that_is_not_listed_is_never_connected_to_whether_named_or_written() {
    let server = Faulty::start(vec![FakeResponse::status(200, "ok")]).await;
    let elsewhere = "127.0.0.1:1".parse().unwrap();
    for host in ["127.0.0.1", "inside.example", "[::ffff:127.0.0.1]"] {
        let url = format!("http://{host}:{}/?token=topsecret", server.addr.port());
        let outcome = sent(&url, elsewhere, PATIENCE_S).await;
        let actual = (outcome.class, outcome.cause);
        assert_eq!(actual, (Class::Rejected, Some(Cause::Forbidden)), "{host}: {outcome:?}");
        assert!(outcome.reason.contains("settings.outgoing.allow"), "{outcome:?}");
        assert!(!outcome.reason.contains("topsecret"));
    }
    assert_eq!(server.connections(), 0);
    let named = format!("http://inside.example:{}/", server.addr.port());
    assert_eq!(sent(&named, server.addr, PATIENCE_S).await.class, Class::Delivered);
}

#[tokio::test]
async fn name_that_does_not_resolve_is_tried_again() {
    let failing: Lookup = Arc::new(|_| Box::pin(async { Err(LookupError::NoSuchName) }));
    let hook =
        hook("http://gone.example/", json!({}), PATIENCE_S, &Guard::default(), &failing).unwrap();
    let outcome = hook.send(&message()).await;
    assert_eq!(outcome.class, Class::Retry);
    assert!(outcome.reason.contains("no such name"));
}

#[test]
fn bad_settings_are_refused_without_repeating_them() {
    let new = |url: &str, headers: Value| {
        hook(url, headers, PATIENCE_S, &Guard::default(), &lookup(&[])).map(|_| ())
    };
    for bad in ["ftp://x/secret", "not a url secret", "file:///secret"] {
        let error = new(bad, json!({})).unwrap_err().to_string();
        assert!(!error.contains("secret"), "{error}");
    }
    assert!(new("http://x/", json!({"x-y": "v\r\nx: y"})).is_err());
    assert!(new("http://x/", json!({"webhook-id": "v"})).is_err());
    assert!(new("http://x/", json!({})).is_ok());
}

#[tokio::test]
async fn the_alertmanager_format_can_be_selected() {
    let server = Faulty::start(vec![FakeResponse::status(200, "")]).await;
    let settings = json!({"url": format!("http://{}/", server.addr), "format": "alertmanager"});
    let secrets: SecretValue = Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned())));
    let guard = guard_for(server.addr);
    let lookup = lookup(&[]);
    let deps = ChannelDeps { guard: &guard, lookup: &lookup, secrets: &secrets };
    let hook = Webhook::new(&serde_json::from_value(settings).unwrap(), deps).unwrap();
    assert_eq!(hook.send(&message()).await.class, Class::Delivered);
    let request = server.requests().remove(0);
    let body: Value = serde_json::from_str(request.split_once("\r\n\r\n").unwrap().1).unwrap();
    assert_eq!((&body["version"], &body["receiver"]), (&json!("4"), &json!("ops")));
}

/// A webhook configured for an in-house API.
fn to_push_interface(service: &StandIn, template: &str, token: &str) -> OpenChannel {
    let spec = json!({"type": "webhook", "url": service.url("/push"), "template": template,
        "secret_headers": {"Authorization": "push-token"}, "sign_secret": "push-sign",
        "success": {"field": "errcode", "equals": 0}, "language": "zh"});
    open_channel(spec, service.addr, &[("push-token", token), ("push-sign", push::SECRET)])
}

#[tokio::test]
async fn an_in_house_api_gets_a_signed_custom_body_and_reports_the_result() {
    let service = push::start().await;
    let template =
        r#"{"touser": "@ops", "content": "{{ text }}", "urgent": {{ severity == "critical" }}}"#;
    let outcome = to_push_interface(&service, template, push::TOKEN).send(&hostile()).await;
    assert_eq!((outcome.class, outcome.status), (Class::Delivered, Some(200)), "{outcome:?}");
    let shown = service.shown().remove(0);
    assert!(shown["content"].as_str().unwrap().contains('\n'), "{shown}");
    assert!(shown["urgent"].is_boolean() && shown.as_object().unwrap().len() == 3, "{shown}");
    // A rejection does not count as delivered, and an echoed secret is scrubbed.
    let outcome =
        to_push_interface(&service, template, "Bearer an-old-token-of-ours").send(&hostile()).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Refused)));
    assert!(outcome.reason.contains("40001: invalid token"), "{outcome:?}");
    assert!(!format!("{outcome:?}").contains("an-old-token"), "{outcome:?}");
}

#[tokio::test]
async fn where_the_template_fails_the_usual_body_is_sent_and_the_receipt_says_why() {
    let server =
        Faulty::start(vec![FakeResponse::status(200, "ok"), FakeResponse::status(400, "")]).await;
    let spec = json!({"type": "webhook", "url": format!("http://{}/", server.addr),
        "template": "{\"text\": {{ title }}}"});
    let open = open_channel(spec, server.addr, &[]);
    let outcome = open.send(&message()).await;
    assert_eq!(outcome.class, Class::Delivered);
    assert!(outcome.reason.contains("the template failed (line 1: "), "{outcome:?}");
    assert_eq!(outcome.template.as_ref().map(|fault| fault.line), Some(1));
    assert!(server.requests().remove(0).ends_with("\"alerts\":[]}}"));
    let outcome = open.send(&message()).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Settings)));
}

#[tokio::test]
async fn a_secret_that_is_missing_or_no_header_sends_nothing() {
    let server = Faulty::start(vec![FakeResponse::status(200, "ok")]).await;
    let spec = json!({"type": "webhook", "url": format!("http://{}/", server.addr),
        "secret_headers": {"x-key": "key"}});
    for secrets in [&[][..], &[("key", "one\r\nx-other: two")][..]] {
        let outcome = open_channel(spec.clone(), server.addr, secrets).send(&message()).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Settings)));
    }
    assert_eq!(server.connections(), 0);
}
