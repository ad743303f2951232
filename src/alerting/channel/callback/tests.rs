//! Callbacks as the services document them, and forged or malformed ones.

use super::*;
use crate::{
    alert::Fingerprint,
    outcome::Class,
    testing::{
        messages::{alert, linked, message},
        services::{
            StandIn, feishu_app as feishu, slack as slack_service, telegram as telegram_service,
        },
    },
    tests::open_channel,
};
use serde_json::json;

const NOW: UnixMs = UnixMs(1_700_000_000_000);

fn channel(spec: Value) -> spec::Channel {
    serde_json::from_value(spec).unwrap()
}

fn slack_channel() -> spec::Channel {
    channel(json!({"type": "slack", "address_secret": "a", "callback_secret": "s"}))
}

fn parse(
    channel: &spec::Channel,
    secret: &str,
    headers: &[(&'static str, &str)],
    body: &str,
) -> Result<CallbackEvent, CallbackError> {
    parse_at("https://wk.example/callback/chat", channel, secret, headers, body)
}

fn parse_at(
    url: &str,
    channel: &spec::Channel,
    secret: &str,
    headers: &[(&'static str, &str)],
    body: &str,
) -> Result<CallbackEvent, CallbackError> {
    let headers = headers.iter().map(|(name, value)| {
        let name: reqwest::header::HeaderName = name.parse().unwrap();
        (name, value.parse().unwrap())
    });
    let headers: HeaderMap = headers.collect();
    parse_callback(
        channel,
        secret,
        &CallbackRequest { url, headers: &headers, body: body.as_bytes(), now: NOW },
    )
}

/// The acknowledgement in `result`; panics if there is none.
fn acknowledgement(result: Result<CallbackEvent, CallbackError>) -> Acknowledgement {
    match result {
        Ok(CallbackEvent::Acknowledged(ack)) => ack,
        other => panic!("{other:?}"),
    }
}

/// What a channel of `spec` sends for one alert that can be acknowledged.
async fn shown(service: StandIn, spec: Value, values: &[(&str, &str)]) -> Value {
    let open = open_channel(spec, service.addr, values);
    let mut notification = message(vec![linked(alert("DiskFull", "critical"))]);
    notification.data.to = feishu::GROUP.to_owned();
    let outcome = open.send(&notification).await;
    assert!(matches!(outcome.class, Class::Delivered | Class::Accepted), "{outcome:?}");
    service.shown().remove(0)
}

#[test]
fn slack_needs_a_valid_and_recent_signature() {
    const KEY: &str = "8f742231b10e8888abcd99yyyzzz85a5";
    const BODY: &str = "payload=%7B%22type%22%3A%22block_actions%22%7D";
    const VALID: &str = "v0=8db5c6935539bab0224a57d21ee2f82f5789a9624fd2b92aa4529412fe007e74";
    let signed = |at: &str, signature: &str, body: &str| {
        let headers = [("x-slack-request-timestamp", at), ("x-slack-signature", signature)];
        parse(&slack_channel(), KEY, &headers, body)
    };
    assert_eq!(signed("1700000000", VALID, BODY), Ok(CallbackEvent::Other));
    assert_eq!(signed("1700000000", VALID, "payload=%7B%7D"), Err(CallbackError::BadSignature));
    assert_eq!(signed("1700000001", VALID, BODY), Err(CallbackError::BadSignature));
    assert_eq!(signed("", "", BODY), Err(CallbackError::BadSignature));
    // Slack's own example: correctly signed, but too old.
    let old = "token=xyzz0WbapA4vBCDEFasx0q6G&team_id=T1DC2JH3J&team_domain=testteamnow&\
               channel_id=G8PSS9T3V&channel_name=foobar&user_id=U2CERLKJA&user_name=roadrunner&\
               command=%2Fwebhook-collect&text=&response_url=https%3A%2F%2Fhooks.slack.com%2F\
               commands%2FT1DC2JH3J%2F397700885554%2F96rGlfmibIGlgcZRskXaIFfN&trigger_id=\
               398738663015.47445629121.803a0bc887a14d10d2c447fce8b6703c";
    let signature = hmac_sha256(KEY, &[b"v0:1531420618:", old.as_bytes()]);
    let expected = "a2114d57b48eac39b9ad189dd8316235a7b4a8d21a10bd27519666489c69b503";
    assert_eq!(HEXLOWER.encode(&signature), expected);
    assert_eq!(
        signed("1531420618", &format!("v0={expected}"), old),
        Err(CallbackError::BadSignature)
    );
}

#[tokio::test]
async fn a_slack_button_acknowledges_its_alert() {
    let service = slack_service::start().await;
    let address = slack_service::address(&service);
    let spec = json!({"type": "slack", "address_secret": "a", "callback_secret": "s"});
    let shown = shown(service, spec, &[("a", &address), ("s", "k")]).await;
    let button = &shown["attachments"][1]["blocks"][0]["elements"][0];
    assert_eq!(
        (&button["type"], &button["text"]["text"]),
        (&json!("button"), &json!("Acknowledge"))
    );
    assert!(!shown.to_string().contains("/ack?t="), "{shown}");
    let response_url = "https://hooks.slack.com/actions/T/1/x";
    let payload = json!({"type": "block_actions", "user": {"id": "U1", "username": "ann"},
        "actions": [button], "response_url": response_url});
    let mut form = Url::parse("http://x/").unwrap();
    form.query_pairs_mut().append_pair("payload", &payload.to_string());
    let body = form.query().unwrap();
    let signature = hmac_sha256("k", &[b"v0:1700000000:", body.as_bytes()]);
    let signature = format!("v0={}", HEXLOWER.encode(&signature));
    let headers = [("x-slack-request-timestamp", "1700000000"), ("x-slack-signature", &signature)];
    let ack = acknowledgement(parse(&slack_channel(), "k", &headers, body));
    assert_eq!(ack.alert, AlertRef::Ticket("AAAA".to_owned()));
    assert_eq!(ack.by, Some(("U1".to_owned(), "ann".to_owned())));
    let (response, later) = ack.reply.respond("yours");
    assert_eq!((response.body.as_str(), later.unwrap().0.as_str()), ("", response_url));
}

#[tokio::test]
async fn a_telegram_button_acknowledges_its_alert() {
    let service = telegram_service::start().await;
    let spec = json!({"type": "telegram", "url": service.url(""), "token_secret": "t",
        "chat": telegram_service::CHAT.to_string(), "callback_secret": "s"});
    let shown = shown(service, spec.clone(), &[("t", telegram_service::TOKEN), ("s", "k")]).await;
    let button = &shown["reply_markup"]["inline_keyboard"][0][0];
    assert!(button["callback_data"].as_str().unwrap().len() <= 64 && button["url"].is_null());
    let update = json!({"update_id": 1, "callback_query": {"id": "q7", "data": button["callback_data"],
        "from": {"id": 42, "first_name": "Ann", "last_name": "Li"}}});
    let secret_header = |secret| [("x-telegram-bot-api-secret-token", secret)];
    let channel = channel(spec);
    assert_eq!(
        parse(&channel, "k", &secret_header("other"), &update.to_string()),
        Err(CallbackError::BadSignature)
    );
    let ack = acknowledgement(parse(&channel, "k", &secret_header("k"), &update.to_string()));
    assert_eq!(ack.alert, AlertRef::Ticket("AAAA".to_owned()));
    assert_eq!(ack.by, Some(("42".to_owned(), "Ann Li".to_owned())));
    let response: Value = serde_json::from_str(&ack.reply.respond("yours").0.body).unwrap();
    let expected =
        json!({"method": "answerCallbackQuery", "callback_query_id": "q7", "text": "yours"});
    assert_eq!(response, expected);
}

#[tokio::test]
async fn a_feishu_button_acknowledges_its_alert() {
    let (service, _) = feishu::start().await;
    let spec = json!({"type": "feishu-app", "url": service.url(""), "app_id": feishu::APP,
        "app_secret": "s", "to": [feishu::GROUP], "callback_secret": "v"});
    let shown = shown(service, spec.clone(), &[("s", feishu::SECRET), ("v", "k")]).await;
    let elements = shown["card"]["elements"].as_array().unwrap();
    let buttons = elements.iter().find(|it| it["tag"] == "action").unwrap();
    let button = &buttons["actions"][0];
    assert!(button["url"].is_null(), "{button}");
    let channel = channel(spec);
    let challenge = json!({"challenge": "c1", "token": "k", "type": "url_verification"});
    let response = CallbackResponse::json(&json!({"challenge": "c1"}));
    assert_eq!(
        parse(&channel, "k", &[], &challenge.to_string()),
        Ok(CallbackEvent::RespondOnly(response))
    );
    let event = json!({"schema": "2.0",
        "header": {"event_id": "e1", "event_type": "card.action.trigger", "token": "k"},
        "event": {"operator": {"open_id": "ou_1", "user_id": "li.na"},
            "action": {"tag": "button", "value": button["value"]}}});
    assert_eq!(parse(&channel, "other", &[], &event.to_string()), Err(CallbackError::BadSignature));
    let ack = acknowledgement(parse(&channel, "k", &[], &event.to_string()));
    assert_eq!(ack.alert, AlertRef::Ticket("AAAA".to_owned()));
    assert_eq!(ack.by, Some(("ou_1".to_owned(), "li.na".to_owned())));
    assert!(ack.reply.respond("yours").0.body.contains("\"content\":\"yours\""));
}

#[test]
fn acknowledging_a_pagerduty_incident_acknowledges_its_alert() {
    let channel =
        channel(json!({"type": "pagerduty", "token_secret": "t", "callback_secret": "s"}));
    let right = "v1=44c0abc7ce4c39643489e171d2385da5de7e68cb0af9de7632ce3383b2b3bc8a";
    let event = r#"{"event":{"id":"e1"}}"#;
    let signed = |signature: &str, body: &str| {
        parse(&channel, "pd-secret", &[("x-pagerduty-signature", signature)], body)
    };
    assert_eq!(signed(&format!("v1=00,{right}"), event), Ok(CallbackEvent::Other));
    assert_eq!(signed("v1=00", event), Err(CallbackError::BadSignature));
    let event = json!({"event": {"event_type": "incident.acknowledged",
        "agent": {"id": "P1", "summary": "Ann Li"},
        "data": {"incident_key": "watchkeep/the/lab/00000000000000f1/3"}}});
    let event = event.to_string();
    let signature = HEXLOWER.encode(&hmac_sha256("pd-secret", &[event.as_bytes()]));
    let ack = acknowledgement(signed(&format!("v1={signature}"), &event));
    assert_eq!(ack.alert, AlertRef::Item(Item { fingerprint: Fingerprint(0xf1), episode: 3 }));
    assert_eq!(ack.reply.respond("").1, None);
}

#[test]
fn a_key_press_needs_twilios_signature() {
    let channel = channel(json!({"type": "twilio-voice", "account": "AC1", "token_secret": "t",
        "from": "+15551234567", "to": ["+15557654321"], "acknowledge": true}));
    assert_eq!(secret(&channel), Some("t"));
    let signed = |url: &str, signature: &str, body: &str| {
        parse_at(url, &channel, "12345", &[("x-twilio-signature", signature)], body)
    };
    let url = "https://watchkeep.example/cb/twilio?x=1";
    let body = "MessageSid=SM123&MessageStatus=delivered&To=%2B15550001111";
    assert_eq!(signed(url, "ZtfSKf6I6dLYtJK52riEYvY4WQw=", body), Ok(CallbackEvent::Other));
    assert_eq!(signed(url, "ZtfSKf6I6dLYtJK52riEYvY4WQ0=", body), Err(CallbackError::BadSignature));
    // Twilio's own example.
    let url = "https://mycompany.com/myapp.php?foo=1&bar=2";
    let body = "Digits=1234&To=%2B18005551212&From=%2B14158675309&Caller=%2B14158675309&\
                CallSid=CA1234567890ABCDE";
    assert_eq!(signed(url, "RSOYDt4T1cUTdK1PDd93/VVr8B8=", body), Ok(CallbackEvent::Other));
}

#[test]
fn callbacks_need_a_secret_and_a_valid_body() {
    let mute = channel(json!({"type": "slack", "address_secret": "a"}));
    let hook = channel(json!({"type": "webhook", "url": "http://x/"}));
    assert_eq!((secret(&mute), secret(&hook)), (None, None));
    assert_eq!(parse(&slack_channel(), " ", &[], ""), Err(CallbackError::NotConfigured));
    assert_eq!(parse(&hook, "k", &[], ""), Err(CallbackError::NotConfigured));
    for body in ["", "{", "[]", "null", "\u{0}", "payload"] {
        for spec in [
            json!({"type": "telegram", "token_secret": "t", "chat": "1"}),
            json!({"type": "feishu-app", "app_id": "a", "app_secret": "s", "to": []}),
        ] {
            let secret_header = [("x-telegram-bot-api-secret-token", "k")];
            let event = parse(&channel(spec), "k", &secret_header, body);
            assert!(!matches!(event, Ok(CallbackEvent::Acknowledged(_))), "{body}");
        }
    }
}
