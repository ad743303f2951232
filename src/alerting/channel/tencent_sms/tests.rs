//! Tests against a fake written from Tencent Cloud's documentation.

use crate::{
    OpenChannel,
    cause::Cause,
    message::Message,
    outcome::Class,
    testing::{
        messages::{alert, message},
        services::{
            StandIn,
            tencent::{self, APP, GONE, KEY, MESSAGE, SECRET, SIGN_NAME, TEMPLATE},
        },
    },
    tests::open_channel,
};
use serde_json::{Value, json};

fn channel(service: &StandIn, secret: &str, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "tencent-sms", "url": service.url(""), "key_id": KEY,
        "key_secret": "key", "app_id": APP, "sign_name": SIGN_NAME, "template": TEMPLATE,
        "to": ["13800000000"], "params": ["name", "instance", "time"]});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    open_channel(spec, service.addr, &[("key", secret)])
}

fn to(to: &str) -> Message {
    let mut message = message(vec![alert("DiskFull", "critical")]);
    message.data.to = to.to_owned();
    message
}

#[tokio::test]
async fn variables_are_shortened_until_the_account_accepts_them() {
    let service = tencent::start().await;
    let outcome = channel(&service, SECRET, json!({})).send(&to("13800000000")).await;
    assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    let shown = &service.shown()[0];
    assert_eq!(shown["PhoneNumberSet"], json!(["+8613800000000"]));
    assert_eq!(shown["TemplateParamSet"], json!(["DiskFu", "db-1", "06:13"]));
    // Three attempts to send, and one status poll.
    assert_eq!(service.n_calls(), 4);
}

#[tokio::test]
async fn a_receipt_has_the_carriers_report_and_the_tracking_id() {
    let service = tencent::start().await;
    let short = json!({"params": ["name"]});
    let open = channel(&service, SECRET, short);
    let delivered = open.send(&to("13800000000")).await;
    assert_eq!(delivered.reason, format!("delivered: DELIVRD (SerialNo {MESSAGE})"));
    let gone = open.send(&to(GONE)).await;
    assert_eq!((gone.class, gone.cause), (Class::Retry, Some(Cause::Recipient)));
    assert_eq!(gone.detail, format!("Tencent Cloud UNDELIV, SerialNo {MESSAGE}"));
    assert!(gone.reason.contains(&gone.detail), "{gone:?}");
}

#[tokio::test]
async fn a_refusal_says_what_to_do_and_never_the_key() {
    let service = tencent::start().await;
    for (secret, more, number, cause) in [
        ("another-secret", json!({}), "13800000000", Cause::Credentials),
        (SECRET, json!({"template": "7"}), "13800000000", Cause::Template),
        (SECRET, json!({"params": []}), "+8613900000000", Cause::Recipient),
    ] {
        let outcome = channel(&service, secret, more).send(&to(number)).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(cause)), "{outcome:?}");
        assert!(!outcome.reason.contains(secret));
    }
    assert!(service.shown().is_empty());
}
