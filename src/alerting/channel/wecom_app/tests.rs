//! Tests against a fake written from WeCom's documentation.

use super::RATE_LIMIT;
use crate::{
    OpenChannel,
    cause::Cause,
    message::Message,
    outcome::Class,
    testing::{
        messages::{alert, hostile, linked, long, message},
        services::{
            StandIn,
            wecom_app::{self, AGENT, CORP, MEMBERS, SECRET},
        },
    },
    tests::open_channel,
    times,
};
use futures_util::future::join_all;
use serde_json::{Value, json};
use watchkeep_model::{UnixMs, language::Language};

fn channel(service: &StandIn, secret: &str, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "wecom-app", "url": service.url(""), "corp_id": CORP,
        "agent_id": AGENT, "app_secret": "app", "users": MEMBERS, "language": "zh"});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    open_channel(spec, service.addr, &[("app", secret)])
}

fn named(name: &str) -> Message {
    message(vec![alert(name, "critical")])
}

fn texts(service: &StandIn) -> Vec<String> {
    let text = |shown: &Value| shown["text"]["content"].as_str().unwrap_or_default().to_owned();
    service.shown().iter().map(text).collect()
}

#[tokio::test]
async fn the_longest_messages_are_shown_whole_and_name_every_alert() {
    let (service, _) = wecom_app::start().await;
    let open = channel(&service, SECRET, json!({}));
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let message = long(n);
        let outcome = open.send(&message).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = texts(&service).pop().unwrap();
        for alert in 0..n {
            assert!(shown.contains(&format!("告警{alert:03}")), "{alert} of {n}: {shown}");
        }
        // The end was not truncated.
        let at = times::millisecond(message.timestamp, Language::Zh);
        assert!(shown.ends_with(&at), "{shown}");
    }
}

#[tokio::test]
async fn concurrent_sends_share_one_token_and_one_renewal() {
    let (service, tokens) = wecom_app::start().await;
    let open = channel(&service, SECRET, json!({}));
    for round in 1..=2 {
        let messages: Vec<Message> = (0..12).map(|n| named(&format!("R{round}N{n}"))).collect();
        for outcome in join_all(messages.iter().map(|message| open.send(message))).await {
            assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
        }
        assert_eq!(tokens.n_requests(), round);
        tokens.revoke();
    }
    let shown = texts(&service);
    assert_eq!(shown.len(), 24);
    for name in (1..=2).flat_map(|round| (0..12).map(move |n| format!("R{round}N{n}（"))) {
        assert!(shown.iter().any(|text| text.contains(&name)), "{name} is not in {shown:?}");
    }
}

#[tokio::test]
async fn a_wrong_secret_is_tried_once_and_not_leaked() {
    let (service, tokens) = wecom_app::start().await;
    let open = channel(&service, "another-secret", json!({}));
    for n in 0..5 {
        let outcome = open.send(&named(&format!("N{n}"))).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Credentials)));
        assert!(outcome.reason.contains("40001") && !outcome.reason.contains("another-secret"));
    }
    assert_eq!((tokens.n_requests(), service.shown().len()), (1, 0));
}

#[tokio::test]
async fn invalid_recipients_are_named_and_the_others_are_notified() {
    let (service, _) = wecom_app::start().await;
    let some = channel(&service, SECRET, json!({"users": ["li.na", "gone.1"]}));
    let outcome = some.send(&named("X")).await;
    assert_eq!((outcome.class, outcome.detail.as_str()), (Class::Delivered, "gone.1"));
    assert!(outcome.reason.ends_with(" (msgid m)"), "{outcome:?}");
    let nobody = channel(&service, SECRET, json!({"users": ["gone.1"]}));
    let outcome = nobody.send(&named("X")).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Recipient)));
    let tags = channel(&service, SECRET, json!({"users": [], "departments": [2, 7], "tags": [3]}));
    assert_eq!(tags.send(&named("Y")).await.class, Class::Delivered);
    let shown = service.shown().pop().unwrap();
    assert_eq!((&shown["toparty"], &shown["totag"]), (&json!("2|7"), &json!("3")));
}

#[tokio::test]
async fn a_retry_is_deduplicated_but_a_later_identical_message_is_not() {
    let (service, _) = wecom_app::start().await;
    let open = channel(&service, SECRET, json!({}));
    let mut message = named("DiskFull");
    for at in [1, 1, 600_000] {
        message.timestamp = UnixMs(at);
        assert_eq!(open.send(&message).await.class, Class::Delivered);
    }
    assert_eq!(service.shown().len(), 2);
}

#[tokio::test]
async fn alert_texts_cannot_form_links() {
    let (service, _) = wecom_app::start().await;
    let open = channel(&service, SECRET, json!({}));
    assert_eq!(open.send(&hostile()).await.class, Class::Delivered);
    assert_eq!(open.send(&named("X")).await.class, Class::Delivered);
    let [hostile, plain]: [String; 2] = texts(&service).try_into().unwrap();
    assert!(!hostile.contains("<a") && !hostile.contains("</"), "{hostile}");
    assert!(plain.contains("<a href=\"http://node/graph?g0.expr=up%28%29&x=1\">图表</a>"));
}

#[tokio::test]
async fn a_card_has_a_button_until_its_alert_is_acknowledged() {
    let (service, _) = wecom_app::start().await;
    let open = channel(&service, SECRET, json!({"callback_secret": "callback"}));
    let mut notification = message(vec![linked(alert("DiskFull", "critical"))]);
    notification.data.changes = open.send(&notification).await.message;
    let card = service.shown().remove(0)["template_card"].clone();
    assert_eq!(card["button_list"][0]["key"], "AAAA");
    assert_eq!(card["card_action"]["url"], "https://wk.example/alerts/00000000000000f1");
    assert!(card["main_title"]["title"].as_str().unwrap().contains("DiskFull is wrong"), "{card}");
    assert_eq!(
        (open.send(&notification).await.class, service.shown().len()),
        (Class::Delivered, 1)
    );
    notification.data.alerts[0].extras.acknowledged_by = Some("李娜".to_owned());
    for class in [Class::Delivered, Class::Rejected] {
        assert_eq!(open.send(&notification).await.class, class, "once");
    }
    assert_eq!(service.shown()[1]["button"]["replace_name"], "李娜 正在处理");
    // Several alerts, or one that cannot be acknowledged, are sent as text.
    let two = message(vec![linked(alert("A", "")), linked(alert("B", ""))]);
    for notification in [two, named("C")] {
        assert_eq!(open.send(&notification).await.message, None);
    }
    assert_eq!(texts(&service)[2..].len(), 2);
}
