//! Against a stand-in that is made of Twilio's documentation.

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
    tests::ready,
};
use serde_json::json;

fn channel(service: &StandIn, language: &str) -> OpenChannel {
    let spec = json!({"type": "twilio-voice", "url": service.url(""), "account": ACCOUNT,
        "token_secret": "token", "from": OWN, "to": [PERSON], "language": language});
    ready(spec, service.addr, &[("token", TOKEN)])
}

fn to(to: &str, mut message: Message) -> Message {
    message.data.to = to.to_owned();
    message
}

#[tokio::test]
async fn who_answers_hears_the_worst_alert_and_nothing_of_it_is_markup() {
    let service = twilio::start().await;
    let two = message(vec![alert("Slow", "warning"), alert("DiskFull", "critical")]);
    for (language, message) in [("en", two), ("zh", hostile())] {
        let outcome = channel(&service, language).send(&to(PERSON, message)).await;
        assert_eq!(outcome.class, Class::Delivered);
        assert!(outcome.reason.starts_with("answered (SID "), "{outcome:?}");
    }
    let shown = service.shown();
    let wanted = "<Response><Say language=\"en-US\" loop=\"2\">critical alert. DiskFull on db-1. \
                  DiskFull is wrong. And 1 more alert</Say></Response>";
    assert_eq!(shown[0]["Twiml"], wanted);
    assert!(shown[1]["Twiml"].as_str().unwrap().contains("zh-CN"), "{}", shown[1]);
}

#[tokio::test]
async fn who_answers_can_take_the_alert_by_a_key() {
    let service = twilio::start().await;
    let spec = json!({"type": "twilio-voice", "url": service.url(""), "account": ACCOUNT,
        "token_secret": "token", "from": OWN, "to": [PERSON], "acknowledge": true});
    let open = ready(spec, service.addr, &[("token", TOKEN)]);
    let told = message(vec![linked(alert("DiskFull", "critical"))]);
    assert_eq!(open.send(&to(PERSON, told)).await.class, Class::Delivered);
    let keys = "action=\"https://wk.example/callback/chat?t=AAAA\"";
    let said = service.shown().remove(0)["Twiml"].to_string().replace("\\\"", "\"");
    assert!(said.contains(keys) && said.contains("Press 1 to acknowledge"), "{said}");
}

#[tokio::test]
async fn who_does_not_answer_is_called_again_later_but_not_for_ever() {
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
