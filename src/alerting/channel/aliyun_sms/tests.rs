//! Tests against a fake written from Aliyun's documentation.

use crate::{
    OpenChannel,
    cause::Cause,
    message::Message,
    outcome::Class,
    testing::{
        messages::{alert, hostile, long, message},
        services::{
            StandIn,
            aliyun::{self, GONE, KEY, SECRET, SIGN_NAME, TEMPLATE},
        },
    },
    tests::open_channel,
};
use serde_json::{Value, json};

fn channel(service: &StandIn, secret: &str, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "aliyun-sms", "url": service.url(""), "key_id": KEY,
        "key_secret": "key", "sign_name": SIGN_NAME, "template": TEMPLATE, "language": "zh",
        "to": ["+8613800000000"], "params": {"host": "instance", "what": "summary"}});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    open_channel(spec, service.addr, &[("key", secret)])
}

fn to(to: &str, mut message: Message) -> Message {
    message.data.to = to.to_owned();
    message
}

#[tokio::test]
async fn a_message_is_signed_and_its_variables_are_short_and_without_urls() {
    let service = aliyun::start().await;
    let open = channel(&service, SECRET, json!({}));
    let mut linked = message(vec![alert("DiskFull", "critical")]);
    linked.data.alerts[0].annotations.insert("summary".into(), "see https://wiki/*~ 100%".into());
    for message in [linked, long(40), hostile()] {
        let outcome = open.send(&to("+8613800000000", message)).await;
        assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    }
    let shown = &service.shown()[0];
    assert_eq!(shown["to"], "8613800000000");
    assert_eq!(shown["says"], json!({"host": "db-1", "what": "see wiki/*~ 100%"}));
}

#[tokio::test]
async fn a_refusal_says_what_to_do_and_never_the_key() {
    let service = aliyun::start().await;
    let message = to("13800000000", message(vec![alert("DiskFull", "critical")]));
    for (secret, more, cause) in [
        ("another-secret", json!({}), Cause::Credentials),
        (SECRET, json!({"sign_name": "别人"}), Cause::Template),
        (SECRET, json!({"params": {"host": "instance"}}), Cause::Template),
    ] {
        let outcome = channel(&service, secret, more).send(&message).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(cause)), "{outcome:?}");
        assert!(!outcome.reason.contains(secret));
    }
    let nobody = channel(&service, SECRET, json!({})).send(&to("", message)).await;
    assert_eq!((nobody.class, service.shown().len()), (Class::Rejected, 0));
}

#[tokio::test]
async fn a_failed_delivery_report_is_picked_up() {
    let service = aliyun::start().await;
    let message = to(&format!("+86{GONE}"), message(vec![alert("DiskFull", "critical")]));
    let outcome = channel(&service, SECRET, json!({})).send(&message).await;
    assert_eq!((outcome.class, outcome.cause), (Class::Retry, Some(Cause::Recipient)));
    assert!(outcome.reason.contains("MOBILE_NOT_ON_SERVICE, BizId 9006"), "{outcome:?}");
}

#[tokio::test]
async fn an_alert_with_addresses_arrives_and_one_with_a_forbidden_word_goes_without_its_texts() {
    let service = aliyun::start().await;
    let open = channel(&service, SECRET, json!({}));
    for summary in ["db.shop.example:5432 is 0.5 s late", aliyun::FORBIDDEN] {
        let mut alert = alert("Lag", "critical");
        alert.labels.insert("instance".into(), "10.0.1.5:9100".into());
        alert.annotations.insert("summary".into(), summary.into());
        let outcome = open.send(&to("13800000000", message(vec![alert]))).await;
        assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
        assert_eq!(outcome.reason.contains("by name alone"), summary == aliyun::FORBIDDEN);
    }
    let shown = service.shown();
    assert_eq!(
        shown[0]["says"],
        json!({"host": "10-0-1-5", "what": "db-shop-example is 0.5 s late"})
    );
    assert_eq!(shown[1]["says"], json!({"host": "-", "what": "Lag"}));
}
