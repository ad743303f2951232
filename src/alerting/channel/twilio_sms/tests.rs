//! Tests against a fake written from Twilio's documentation.

use super::RATE_LIMIT;
use crate::{
    OpenChannel,
    cause::Cause,
    message::Message,
    outcome::Class,
    testing::{
        messages::{alert, linked, long, message},
        services::{
            StandIn,
            twilio::{self, ACCOUNT, LANDLINE, OFF, OWN, PERSON, TOKEN},
        },
    },
    tests::open_channel,
};
use serde_json::json;

fn channel(service: &StandIn, token: &str, from: &str) -> OpenChannel {
    let spec = json!({"type": "twilio-sms", "url": service.url(""), "account": ACCOUNT,
        "token_secret": "token", "from": from, "to": [PERSON]});
    open_channel(spec, service.addr, &[("token", token)])
}

fn to(to: &str, mut message: Message) -> Message {
    message.data.to = to.to_owned();
    message
}

#[tokio::test]
async fn a_message_is_short_names_every_alert_and_is_known_to_have_arrived() {
    let service = twilio::start().await;
    let open = channel(&service, TOKEN, OWN);
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = open.send(&to(PERSON, long(n))).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = service.shown().pop().unwrap();
        let text = shown["Body"].as_str().unwrap();
        for alert in 0..n {
            assert!(text.contains(&format!("告警{alert:03}")), "{alert} of {n}: {text}");
        }
        assert!(text.encode_utf16().count() <= 320 + 60 * n, "{text}");
    }
    let one = to(PERSON, message(vec![linked(alert("DiskFull", "critical"))]));
    assert_eq!(open.send(&one).await.class, Class::Delivered);
    let shown = service.shown().pop().unwrap();
    let text = shown["Body"].as_str().unwrap();
    assert!(text.contains("DiskFull is wrong"), "{text}");
    assert!(text.contains("Acknowledge: https://wk.example/ack?t=AAAA"), "{text}");
}

#[tokio::test]
async fn temporary_and_permanent_failures_are_distinguished() {
    let service = twilio::start().await;
    let message = message(vec![alert("DiskFull", "critical")]);
    for (token, from, recipient, class, cause) in [
        (TOKEN, OWN, OFF, Class::Retry, Cause::Recipient),
        (TOKEN, OWN, LANDLINE, Class::Rejected, Cause::Recipient),
        (TOKEN, "+15550000001", PERSON, Class::Rejected, Cause::Settings),
        ("another-token", OWN, PERSON, Class::Rejected, Cause::Credentials),
    ] {
        let outcome = channel(&service, token, from).send(&to(recipient, message.clone())).await;
        assert_eq!(
            (outcome.class, outcome.cause),
            (class, Some(cause)),
            "{recipient}: {outcome:?}"
        );
        assert!(!outcome.reason.contains("another-token"), "{outcome:?}");
    }
}
