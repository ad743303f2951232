//! Tests against a fake written from Twilio's documentation.

use crate::{
    OpenChannel,
    cause::Cause,
    message::Message,
    outcome::Class,
    testing::{
        messages::{alert, hostile, linked, message},
        services::{
            StandIn,
            twilio::{self, ACCOUNT, OFF, OWN, PERSON, TOKEN},
        },
    },
    tests::open_channel,
};
use serde_json::json;

fn channel(service: &StandIn, language: &str) -> OpenChannel {
    let spec = json!({"type": "twilio-voice", "url": service.url(""), "account": ACCOUNT,
        "token_secret": "token", "from": OWN, "to": [PERSON], "language": language});
    open_channel(spec, service.addr, &[("token", TOKEN)])
}

fn to(to: &str, mut message: Message) -> Message {
    message.data.to = to.to_owned();
    message
}

#[tokio::test]
async fn a_call_reads_out_the_worst_alert_with_its_texts_escaped() {
    let service = twilio::start().await;
    let two = message(vec![alert("Slow", "warning"), alert("DiskFull", "critical")]);
    for (language, message) in [("en", two), ("zh", hostile())] {
        let outcome = channel(&service, language).send(&to(PERSON, message)).await;
        assert_eq!(outcome.class, Class::Delivered);
        assert!(outcome.reason.starts_with("answered (SID "), "{outcome:?}");
    }
    let shown = service.shown();
    let expected = "<Response><Say language=\"en-US\" loop=\"2\">critical alert. DiskFull on db-1. \
                  DiskFull is wrong. And 1 more alert</Say></Response>";
    assert_eq!(shown[0]["Twiml"], expected);
    assert!(shown[1]["Twiml"].as_str().unwrap().contains("zh-CN"), "{}", shown[1]);
}

#[tokio::test]
async fn a_key_press_can_acknowledge_the_alert() {
    let service = twilio::start().await;
    let spec = json!({"type": "twilio-voice", "url": service.url(""), "account": ACCOUNT,
        "token_secret": "token", "from": OWN, "to": [PERSON], "acknowledge": true});
    let open = open_channel(spec, service.addr, &[("token", TOKEN)]);
    let notification = message(vec![linked(alert("DiskFull", "critical"))]);
    assert_eq!(open.send(&to(PERSON, notification)).await.class, Class::Delivered);
    let keys = "action=\"https://wk.example/callback/chat?t=AAAA\"";
    let twiml = service.shown().remove(0)["Twiml"].to_string().replace("\\\"", "\"");
    assert!(twiml.contains(keys) && twiml.contains("Press 1 to acknowledge"), "{twiml}");
}

#[tokio::test]
async fn an_unanswered_call_is_retried_a_limited_number_of_times() {
    let service = twilio::start().await;
    let open = channel(&service, "en");
    let mut message = to(OFF, message(vec![alert("DiskFull", "critical")]));
    for (tries, class, wait_ms) in [
        (0, Class::Retry, Some(120_000)),
        (1, Class::Retry, Some(120_000)),
        (2, Class::Rejected, None),
    ] {
        message.data.tries = tries;
        let outcome = open.send(&message).await;
        assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{tries}: {outcome:?}");
        assert_eq!(outcome.cause, Some(Cause::Recipient));
    }
}
