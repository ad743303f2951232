//! Against a stand-in that is made of Tencent Cloud's documentation.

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
    tests::ready,
};
use serde_json::{Value, json};

fn channel(service: &StandIn, secret: &str, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "tencent-sms", "url": service.url(""), "key_id": KEY,
        "key_secret": "key", "app_id": APP, "sign_name": SIGN_NAME, "template": TEMPLATE,
        "to": ["13800000000"], "params": ["name", "instance", "time"]});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    ready(spec, service.addr, &[("key", secret)])
}

fn to(to: &str) -> Message {
    let mut message = message(vec![alert("DiskFull", "critical")]);
    message.data.to = to.to_owned();
    message
}

#[tokio::test]
async fn what_is_too_long_for_an_account_is_said_in_fewer_characters() {
    let service = tencent::start().await;
    let outcome = channel(&service, SECRET, json!({})).send(&to("13800000000")).await;
    assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    let shown = &service.shown()[0];
    assert_eq!(shown["PhoneNumberSet"], json!(["+8613800000000"]));
    assert_eq!(shown["TemplateParamSet"], json!(["DiskFu", "db-1", "06:13"]));
    // Three times to say it, and once to ask what became of it.
    assert_eq!(service.n_calls(), 4);
}

#[tokio::test]
async fn a_receipt_ends_with_what_the_operator_said_and_the_messages_number() {
    let service = tencent::start().await;
    let short = json!({"params": ["name"]});
    let open = channel(&service, SECRET, short);
    let delivered = open.send(&to("13800000000")).await;
    assert_eq!(delivered.reason, format!("delivered: DELIVRD (SerialNo {MESSAGE})"));
    let gone = open.send(&to(GONE)).await;
    assert_eq!((gone.class, gone.cause), (Class::Retry, Some(Cause::Recipient)));
    assert_eq!(gone.said, format!("Tencent Cloud UNDELIV, SerialNo {MESSAGE}"));
    assert!(gone.reason.contains(&gone.said), "{gone:?}");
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
