//! Tests against a fake written from DingTalk's documentation.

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
            dingtalk_app::{self, AGENT, APP, BUSY, PERSON, ROBOT, SECRET},
        },
    },
    tests::open_channel,
};
use serde_json::{Value, json};
use watchkeep_model::UnixMs;

/// A daily quota of work notifications that these tests never reach.
const ENOUGH: usize = 100;

/// `sender` holds either `agent_id` or `robot_code`.
fn channel(service: &StandIn, secret: &str, sender: Value) -> OpenChannel {
    let mut spec = json!({"type": "dingtalk-app", "url": service.url(""), "app_id": APP,
        "app_secret": "app", "to": [PERSON], "language": "zh"});
    spec.as_object_mut().unwrap().extend(sender.as_object().unwrap().clone());
    open_channel(spec, service.addr, &[("app", secret)])
}

fn notices(service: &StandIn) -> OpenChannel {
    channel(service, SECRET, json!({"agent_id": AGENT}))
}

fn chat(service: &StandIn) -> OpenChannel {
    channel(service, SECRET, json!({"robot_code": ROBOT}))
}

fn to(to: &str, mut message: Message) -> Message {
    message.data.to = to.to_owned();
    message
}

fn named(name: &str) -> Message {
    to(PERSON, message(vec![alert(name, "critical")]))
}

#[tokio::test]
async fn the_longest_messages_are_taken_and_name_every_alert() {
    let (service, tokens) = dingtalk_app::start(ENOUGH).await;
    for open in [notices(&service), chat(&service)] {
        for n in [1, 8, RATE_LIMIT.alerts_at_once] {
            let outcome = open.send(&to(PERSON, long(n))).await;
            assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
            let shown = service.shown().pop().unwrap().to_string();
            for alert in 0..n {
                assert!(shown.contains(&format!("告警{alert:03}")), "{alert} of {n}: {shown}");
            }
        }
    }
    // Two tokens, six messages, and four status polls for the three notifications, since the first is too early.
    assert_eq!(
        (service.n_calls(), tokens.n_requests()),
        (2 + 6 + 4, 2),
        "none was too long at first"
    );
}

#[tokio::test]
async fn silently_dropped_notifications_are_detected() {
    let (service, _) = dingtalk_app::start(2).await;
    let open = notices(&service);
    let mut message = named("DiskFull");
    // The same attempt again, and the same words at another time.
    for (at, class) in [(1, Class::Delivered), (1, Class::Accepted), (600_000, Class::Delivered)] {
        message.timestamp = UnixMs(at);
        let outcome = open.send(&message).await;
        assert_eq!(outcome.class, class, "{at}: {outcome:?}");
    }
    let too_much = open.send(&named("NodeDown")).await;
    assert_eq!((too_much.class, too_much.wait_ms), (Class::Limited, Some(3_600_000)));
    assert!(too_much.reason.contains("143105"), "{too_much:?}");
    let gone = open.send(&to("gone01", named("NodeDown"))).await;
    assert_eq!((gone.class, gone.cause), (Class::Rejected, Some(Cause::Recipient)));
    assert_eq!(service.shown().len(), 2);
}

#[tokio::test]
async fn a_robot_reports_unreachable_recipients_at_once() {
    let (service, _) = dingtalk_app::start(0).await;
    let open = chat(&service);
    for (recipient, class, cause) in [
        (PERSON, Class::Delivered, None),
        (BUSY, Class::Limited, Some(Cause::TooMany)),
        ("gone01", Class::Rejected, Some(Cause::Recipient)),
    ] {
        let outcome = open.send(&to(recipient, named("DiskFull"))).await;
        assert_eq!((outcome.class, outcome.cause), (class, cause), "{recipient}: {outcome:?}");
    }
    let removed = channel(&service, SECRET, json!({"robot_code": "ding-removed"}));
    let outcome = removed.send(&named("DiskFull")).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Gone)));
}

#[tokio::test]
async fn a_robots_card_shows_who_acknowledged_its_alert() {
    let (service, _) = dingtalk_app::start(0).await;
    let open = chat(&service);
    let mut notification = named("DiskFull");
    notification.data.changes = open.send(&notification).await.message;
    assert_eq!(notification.data.changes.as_deref(), Some("msg_1"));
    // Acknowledged, released, and acknowledged again by the same person.
    for user in [Some("李娜"), None, Some("李娜")] {
        notification.data.alerts[0].extras.acknowledged_by = user.map(str::to_owned);
        assert_eq!(open.send(&notification).await.class, Class::Delivered);
        let shown = service.shown().pop().unwrap();
        assert_eq!(
            (&shown["changed"], &shown["standing"]),
            (&json!("msg_1"), &json!("PROCESSING"))
        );
        assert_eq!(shown["card"].to_string().contains("李娜 正在处理"), user.is_some(), "{shown}");
    }
    assert_eq!(service.shown().len(), 4);
    notification.data.alerts[0].ends_at = Some(UnixMs(1_700_000_600_000));
    assert_eq!(open.send(&notification).await.class, Class::Delivered);
    assert_eq!(service.shown()[4]["standing"], "FINISH");
}

#[tokio::test]
async fn a_robot_that_may_not_send_cards_writes_plain_messages() {
    let (service, _) = dingtalk_app::start_without_cards().await;
    let open = chat(&service);
    for _ in 0..3 {
        let outcome = open.send(&named("DiskFull")).await;
        assert_eq!((outcome.class, outcome.message), (Class::Delivered, None));
    }
    assert!(service.shown().iter().all(|shown| shown["text"].is_string()));
    // A token, one card that was refused, and three messages.
    assert_eq!((service.shown().len(), service.n_calls()), (3, 5));
}

#[tokio::test]
async fn a_token_is_renewed_and_a_wrong_secret_is_not_leaked() {
    let (service, tokens) = dingtalk_app::start(ENOUGH).await;
    for open in [notices(&service), chat(&service)] {
        for name in ["DiskFull", "NodeDown"] {
            assert_eq!(open.send(&named(name)).await.class, Class::Delivered);
            tokens.revoke();
        }
    }
    assert_eq!(tokens.n_requests(), 4);
    for sender in [json!({"agent_id": AGENT}), json!({"robot_code": ROBOT})] {
        let outcome = channel(&service, "another-secret", sender).send(&named("DiskFull")).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Credentials)));
        assert!(!outcome.reason.contains("another-secret"), "{outcome:?}");
    }
}

#[tokio::test]
async fn a_work_notification_has_buttons_and_escapes_alert_texts() {
    let (service, _) = dingtalk_app::start(ENOUGH).await;
    let open = notices(&service);
    let one = to(PERSON, message(vec![linked(alert("DiskFull", "critical"))]));
    for message in [one, to(PERSON, hostile())] {
        let outcome = open.send(&message).await;
        assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    }
    let shown = service.shown();
    let buttons = &shown[0]["msg"]["action_card"]["btn_json_list"];
    let first = json!({"title": "确认", "action_url": "https://wk.example/ack?t=AAAA"});
    assert_eq!((&buttons[0], &buttons[1]["title"]), (&first, &json!("详情")));
    let text = shown[1]["msg"]["markdown"]["text"].as_str().unwrap();
    let unescaped = text.replace("\\<", "").replace("\\[", "").replace("\\]", "");
    assert!(!unescaped.contains(['<', '[', ']']) && !text.contains("\n# "), "{text}");
    assert!(!text.contains("javascript:"), "{text}");
}
