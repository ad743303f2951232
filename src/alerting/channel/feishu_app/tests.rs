//! Tests against a fake written from Feishu's documentation.

use super::{RATE_LIMIT, id_type};
use crate::{
    OpenChannel,
    cause::Cause,
    message::Message,
    outcome::Class,
    testing::{
        messages::{alert, hostile, long, message, pictured},
        services::{
            StandIn,
            feishu_app::{self, APP, GROUP, PERSON, SECRET},
        },
    },
    tests::open_channel,
};
use serde_json::json;

fn channel(service: &StandIn, secret: &str) -> OpenChannel {
    let spec = json!({"type": "feishu-app", "url": service.url(""), "app_id": APP,
        "app_secret": "app", "to": [GROUP, PERSON], "language": "zh"});
    open_channel(spec, service.addr, &[("app", secret)])
}

fn to(to: &str, id: &str, mut message: Message) -> Message {
    message.data.to = to.to_owned();
    message.data.id = id.to_owned();
    message
}

#[tokio::test]
async fn the_longest_cards_are_taken_and_name_every_alert() {
    let (service, tokens) = feishu_app::start().await;
    let open = channel(&service, SECRET);
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = open.send(&to(GROUP, &format!("msg_{n}"), long(n))).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = service.shown().pop().unwrap().to_string();
        for alert in 0..n {
            assert!(shown.contains(&format!("告警{alert:03}")), "{alert} of {n}: {shown}");
        }
    }
    assert_eq!((service.n_calls(), tokens.n_requests()), (4, 1), "none was too long at first");
}

#[tokio::test]
async fn groups_and_users_are_notified_once_even_if_the_token_is_revoked() {
    let (service, tokens) = feishu_app::start().await;
    let open = channel(&service, SECRET);
    for (recipient, id) in [(GROUP, "msg_1"), (PERSON, "msg_1"), (GROUP, "msg_1"), (GROUP, "msg_2")]
    {
        let message = to(recipient, id, message(vec![alert("DiskFull", "critical")]));
        assert_eq!(open.send(&message).await.class, Class::Delivered);
        tokens.revoke();
    }
    let shown: Vec<_> = service.shown().iter().map(|shown| shown["to"].clone()).collect();
    assert_eq!(shown, [GROUP, PERSON, GROUP]);
    assert_eq!(tokens.n_requests(), 4);
    let outcome = open.send(&to("oc_another", "msg_3", hostile())).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Recipient)));
    let outcome = channel(&service, "another-secret").send(&to(GROUP, "msg_4", hostile())).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Credentials)));
}

#[test]
fn the_id_type_follows_from_the_form_of_the_id() {
    for (id, expected) in [
        ("oc_1", "chat_id"),
        ("ou_1", "open_id"),
        ("on_1", "union_id"),
        ("li_na@corp.example", "email"),
        ("9fe2a1", "user_id"),
    ] {
        assert_eq!(id_type(id), expected);
    }
}

#[tokio::test]
async fn a_picture_is_uploaded_before_its_card() {
    let (service, tokens) = feishu_app::start().await;
    let open = channel(&service, SECRET);
    let full = || message(vec![pictured(alert("DiskFull", "critical"))]);
    assert_eq!(open.send(&to(GROUP, "msg_1", full())).await.class, Class::Delivered);
    // If the upload fails, the card is sent without the picture.
    tokens.revoke();
    assert_eq!(open.send(&to(GROUP, "msg_2", full())).await.class, Class::Delivered);
    let shown = service.shown();
    let tags = |n: usize| {
        let elements = shown[n]["card"]["elements"].as_array().unwrap();
        elements.iter().map(|element| element["tag"].clone()).collect::<Vec<_>>()
    };
    assert_eq!(tags(0), ["div", "img", "action"]);
    assert_eq!(tags(1), ["div", "action"]);
}

#[tokio::test]
async fn an_edited_card_shows_who_acknowledged_its_alert() {
    let (service, _tokens) = feishu_app::start().await;
    let open = channel(&service, SECRET);
    let mut notification = to(GROUP, "msg_1", message(vec![alert("DiskFull", "critical")]));
    notification.data.changes = open.send(&notification).await.message;
    notification.data.alerts[0].extras.acknowledged_by = Some("李娜".to_owned());
    assert_eq!(open.send(&notification).await.class, Class::Delivered);
    let shown = service.shown();
    assert_eq!((shown.len(), &shown[1]["changed"]), (2, &json!("om_1")));
    assert!(shown[1]["card"].to_string().contains("李娜 正在处理"), "{}", shown[1]);
}
