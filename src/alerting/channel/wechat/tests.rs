//! Tests against a fake written from WeChat's documentation.

use crate::{
    OpenChannel,
    cause::Cause,
    message::Message,
    outcome::Class,
    testing::{
        messages::{alert, hostile, long, message},
        services::{
            StandIn,
            wechat::{self, APP, FOLLOWER, SECRET, TEMPLATE},
        },
    },
    tests::open_channel,
};
use serde_json::{Value, json};

fn channel(service: &StandIn, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "wechat", "url": service.url(""), "app_id": APP,
        "app_secret": "app", "template": TEMPLATE, "to": [FOLLOWER], "language": "zh",
        "params": {"thing1": "name", "time2": "time", "character_string3": "instance"}});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    open_channel(spec, service.addr, &[("app", SECRET)])
}

fn to(to: &str, id: &str, mut message: Message) -> Message {
    message.data.to = to.to_owned();
    message.data.id = id.to_owned();
    message
}

#[tokio::test]
async fn fields_stay_within_their_limits_for_any_alert() {
    let (service, _) = wechat::start().await;
    let open = channel(&service, json!({}));
    let mut chinese = message(vec![alert("磁盘", "critical")]);
    chinese.data.alerts[0].labels.insert("instance".into(), "数据库".into());
    for (n, message) in [long(1), long(40), hostile(), chinese].into_iter().enumerate() {
        let outcome = open.send(&to(FOLLOWER, &format!("msg_{n}"), message)).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
    }
    let shown = service.shown();
    assert!(shown[1]["data"]["thing1"]["value"].as_str().unwrap().ends_with(" +39"), "{shown:?}");
    assert_eq!(shown[3]["data"]["time2"]["value"], "2023-11-15 06:13");
    assert_eq!(shown[3]["data"]["character_string3"]["value"], "-");
    assert!(shown[2].get("url").is_none(), "{shown:?}");
}

#[tokio::test]
async fn a_revoked_token_is_renewed_and_a_message_is_shown_once() {
    let (service, tokens) = wechat::start().await;
    let open = channel(&service, json!({}));
    let message = || message(vec![alert("DiskFull", "critical")]);
    for id in ["msg_1", "msg_1", "msg_2"] {
        let outcome = open.send(&to(FOLLOWER, id, message())).await;
        assert_eq!(outcome.class, Class::Delivered);
        assert_eq!(outcome.reason, "delivered (msgid 200163836)");
        tokens.revoke();
    }
    assert_eq!((service.shown().len(), tokens.n_requests()), (2, 3));
    for (open, recipient, cause) in [
        (&open, "o-another", Cause::Recipient),
        (&channel(&service, json!({"params": {}})), FOLLOWER, Cause::Template),
        (&channel(&service, json!({"app_id": "wx1"})), FOLLOWER, Cause::Credentials),
    ] {
        let outcome = open.send(&to(recipient, "msg_3", message())).await;
        assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(cause)), "{outcome:?}");
    }
}

#[tokio::test]
async fn a_phrase_is_chinese_in_every_language() {
    let (service, _) = wechat::start().await;
    for (word, expected) in [("severity", "严重"), ("name", "告警中")] {
        let params = json!({"thing1": "name", "time2": "time", "character_string3": "instance",
            "phrase4": word});
        let open = channel(&service, json!({"params": params, "language": "en"}));
        let outcome =
            open.send(&to(FOLLOWER, word, message(vec![alert("DiskFull", "critical")]))).await;
        assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
        assert_eq!(service.shown().pop().unwrap()["data"]["phrase4"]["value"], expected);
    }
}
