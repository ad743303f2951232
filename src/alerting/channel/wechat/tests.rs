//! Tests against a fake written from WeChat's documentation.

use crate::{
    OpenChannel,
    alert::Status,
    cause::Cause,
    message::Message,
    outcome::Class,
    testing::{
        messages::{alert, hostile, long, message, pushed},
        services::{
            StandIn,
            wechat::{self, APP, FOLLOWER, SECRET, TEMPLATE},
        },
    },
    tests::open_channel,
};
use serde_json::{Value, json};
use watchkeep_model::firing::EndReason;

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
    assert_eq!((service.shown().len(), tokens.n_requests()), (2, 5));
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

#[tokio::test]
async fn channels_of_one_account_force_one_refresh_between_them() {
    let (service, tokens) = wechat::start().await;
    let channels = [channel(&service, json!({})), channel(&service, json!({}))];
    let message = to(FOLLOWER, "msg_1", message(vec![alert("DiskFull", "critical")]));
    for (n, open) in channels.iter().cycle().take(6).enumerate() {
        if n == 2 {
            tokens.revoke();
        }
        assert_eq!(open.send(&message).await.class, Class::Delivered);
    }
    assert_eq!(tokens.n_requests(), 5, "each channel requests it twice, and one forces it");
}

#[tokio::test]
async fn a_const_field_gets_only_the_two_registered_values() {
    let (service, _) = wechat::start().await;
    let params = json!({"thing1": "name", "time2": "time", "character_string3": "instance", "const4": "status"});
    let open = channel(&service, json!({"params": params}));
    let ended = |reason| {
        let mut alert = alert("DiskFull", "critical");
        (alert.status, alert.extras.end_reason) = (Status::Resolved, Some(reason));
        alert
    };
    for (alert, status, name) in [
        (ended(EndReason::Recovered), "已恢复", "DiskFull"),
        (ended(EndReason::Gone), "告警中", "不再上报 DiskFull"),
        (pushed("Backup done", ""), "告警中", "消息 Backup done"),
    ] {
        open.send(&to(FOLLOWER, name, message(vec![alert]))).await;
        let shown = service.shown().pop().unwrap();
        assert_eq!(shown["data"]["const4"]["value"], status);
        assert_eq!(shown["data"]["thing1"]["value"], name);
    }
}
