//! Against a stand-in that is made of Feishu's documentation.

use super::{RATE_LIMIT, sort};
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
    tests::ready,
};
use serde_json::json;

fn channel(service: &StandIn, secret: &str) -> OpenChannel {
    let spec = json!({"type": "feishu-app", "url": service.url(""), "app_id": APP,
        "app_secret": "app", "to": [GROUP, PERSON], "language": "zh"});
    ready(spec, service.addr, &[("app", secret)])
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
    assert_eq!((service.n_calls(), tokens.n_asked()), (4, 1), "none was too long at first");
}

#[tokio::test]
async fn groups_and_people_are_told_once_also_when_the_token_was_called_in() {
    let (service, tokens) = feishu_app::start().await;
    let open = channel(&service, SECRET);
    for (whom, id) in [(GROUP, "msg_1"), (PERSON, "msg_1"), (GROUP, "msg_1"), (GROUP, "msg_2")] {
        let message = to(whom, id, message(vec![alert("DiskFull", "critical")]));
        assert_eq!(open.send(&message).await.class, Class::Delivered);
        tokens.call_in();
    }
    let shown: Vec<_> = service.shown().iter().map(|shown| shown["to"].clone()).collect();
    assert_eq!(shown, [GROUP, PERSON, GROUP]);
    assert_eq!(tokens.n_asked(), 4);
    let outcome = open.send(&to("oc_another", "msg_3", hostile())).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Recipient)));
    let outcome = channel(&service, "another-secret").send(&to(GROUP, "msg_4", hostile())).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Credentials)));
}

#[test]
fn an_id_says_what_it_is_of() {
    for (id, wanted) in [
        ("oc_1", "chat_id"),
        ("ou_1", "open_id"),
        ("on_1", "union_id"),
        ("li_na@corp.example", "email"),
        ("9fe2a1", "user_id"),
    ] {
        assert_eq!(sort(id), wanted);
    }
}

#[tokio::test]
async fn a_picture_is_left_with_the_service_before_the_card_that_shows_it() {
    let (service, tokens) = feishu_app::start().await;
    let open = channel(&service, SECRET);
    let full = || message(vec![pictured(alert("DiskFull", "critical"))]);
    assert_eq!(open.send(&to(GROUP, "msg_1", full())).await.class, Class::Delivered);
    // Where it cannot be left the card goes without.
    tokens.call_in();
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
async fn a_card_says_who_has_taken_its_alert() {
    let (service, _tokens) = feishu_app::start().await;
    let open = channel(&service, SECRET);
    let mut told = to(GROUP, "msg_1", message(vec![alert("DiskFull", "critical")]));
    told.data.changes = open.send(&told).await.message;
    told.data.alerts[0].ours.acknowledged_by = Some("李娜".to_owned());
    assert_eq!(open.send(&told).await.class, Class::Delivered);
    let shown = service.shown();
    assert_eq!((shown.len(), &shown[1]["changed"]), (2, &json!("om_1")));
    assert!(shown[1]["card"].to_string().contains("李娜 正在处理"), "{}", shown[1]);
}
