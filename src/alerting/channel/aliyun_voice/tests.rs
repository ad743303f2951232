//! Tests against a fake written from Aliyun's documentation.

use crate::{
    OpenChannel,
    alert::Status,
    cause::Cause,
    message::Message,
    outcome::Class,
    testing::{
        messages::{alert, hostile, message},
        services::{
            StandIn,
            aliyun::{KEY, SECRET},
            aliyun_voice::{self, OFF, TEMPLATE},
        },
    },
    tests::open_channel,
};
use serde_json::{Value, json};

fn channel(service: &StandIn, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "aliyun-voice", "url": service.url(""), "key_id": KEY,
        "key_secret": "key", "template": TEMPLATE, "params": {"what": "summary"},
        "to": ["+8613800000000"]});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    open_channel(spec, service.addr, &[("key", SECRET)])
}

fn to(to: &str, mut message: Message) -> Message {
    message.data.to = to.to_owned();
    message
}

#[tokio::test]
async fn a_number_is_called_but_not_twice_in_a_row() {
    let service = aliyun_voice::start().await;
    let open = channel(&service, json!({"from": "4001112222"}));
    for (number, class) in [
        ("+8613800000000", Class::Delivered),
        ("13800000001", Class::Delivered),
        ("13800000000", Class::Limited),
        ("+4930123456", Class::Rejected),
    ] {
        let outcome = open.send(&to(number, hostile())).await;
        assert_eq!(outcome.class, class, "{number}: {outcome:?}");
        let is_answered = outcome.reason.starts_with("answered (CallId 1380000000");
        assert_eq!(is_answered, class == Class::Delivered, "{outcome:?}");
    }
    assert_eq!(service.shown().len(), 2);
    let another = channel(&service, json!({"template": "TTS_7"}));
    let outcome = another.send(&to("13800000002", hostile())).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(Cause::Template)));
}

#[tokio::test]
async fn a_resolved_alert_is_called_only_with_send_resolved() {
    let service = aliyun_voice::start().await;
    let mut over = alert("DiskFull", "critical");
    over.status = Status::Resolved;
    let over = to("13800000000", message(vec![over]));
    let outcome = channel(&service, json!({})).send(&over).await;
    assert_eq!((outcome.class, service.n_calls()), (Class::Delivered, 0));
    assert!(outcome.reason.contains("nobody was called"), "{outcome:?}");
    let outcome = channel(&service, json!({"send_resolved": true})).send(&over).await;
    assert_eq!((outcome.class, service.shown().len()), (Class::Delivered, 1));
}

#[tokio::test]
async fn an_unanswered_call_is_retried_a_limited_number_of_times() {
    for (tries, class, wait_ms) in [(0, Class::Retry, Some(120_000)), (2, Class::Rejected, None)] {
        let service = aliyun_voice::start().await;
        let mut message = to(OFF, message(vec![alert("DiskFull", "critical")]));
        message.data.tries = tries;
        let outcome = channel(&service, json!({})).send(&message).await;
        assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{outcome:?}");
        assert_eq!(outcome.cause, Some(Cause::Recipient));
        assert!(outcome.detail.contains("200003"), "{outcome:?}");
    }
}
