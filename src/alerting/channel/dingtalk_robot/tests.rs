//! Tests against a fake written from DingTalk's documentation.

use super::RATE_LIMIT;
use crate::{
    outcome::Class,
    testing::{
        dingtalk::{Requirements, Robot, SECRET, TOKEN, text},
        messages::{alert, hostile, linked, long, message, pushed},
    },
    tests::open_channel,
};
use serde_json::json;

#[tokio::test]
async fn the_longest_messages_are_taken_and_name_every_alert() {
    let robot = Robot::start(Requirements {
        keyword: Some("监控".to_owned()),
        ..Requirements::default()
    })
    .await;
    let people = vec!["13800000000"; 20];
    let spec = json!({"type": "dingtalk-robot", "url": robot.url(), "token_secret": "token",
        "sign_secret": "sign", "keyword": "监控", "mention": people, "language": "zh"});
    let open = open_channel(spec, robot.addr, &[("token", TOKEN), ("sign", SECRET)]);
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let mut message = long(n);
        message.data.id = format!("msg_{n}");
        let outcome = open.send(&message).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = robot.shown().pop().unwrap();
        let text = shown["markdown"]["text"].as_str().unwrap();
        for alert in 0..n {
            assert!(text.contains(&format!("告警{alert:03}")), "{alert} of {n}: {text}");
        }
    }
    assert_eq!(robot.n_calls(), 3, "none was too long at first");
}

#[tokio::test]
async fn alert_texts_are_escaped() {
    let robot = Robot::start(Requirements::default()).await;
    let spec = json!({"type": "dingtalk-robot", "url": robot.url(), "token_secret": "token",
        "sign_secret": "sign"});
    let open = open_channel(spec, robot.addr, &[("token", TOKEN), ("sign", SECRET)]);
    assert_eq!(open.send(&hostile()).await.class, Class::Delivered);
    let shown = robot.shown().remove(0);
    let text = shown["markdown"]["text"].as_str().unwrap();
    let unescaped = text.replace("\\<", "").replace("\\[", "").replace("\\]", "");
    assert!(!unescaped.contains(['<', '[', ']']) && !text.contains("\n# "), "{text}");
    assert!(!text.contains("javascript:"), "{text}");
    assert_eq!(shown["at"], json!({"atMobiles": [], "atUserIds": [], "isAtAll": false}));
}

#[tokio::test]
async fn an_alert_arrives_by_name_where_a_text_or_a_link_of_it_is_not_allowed() {
    let spec = json!({"type": "dingtalk-robot", "token_secret": "token", "sign_secret": "sign"});
    for (forbids, class) in [
        ("is wrong", Class::Delivered),
        ("/ack?t=", Class::Delivered),
        ("DiskFull", Class::Rejected),
    ] {
        let settings =
            Requirements { forbids: Some(forbids.to_owned()), ..Requirements::default() };
        let robot = Robot::start(settings).await;
        let mut spec = spec.clone();
        spec["url"] = robot.url().into();
        let open = open_channel(spec, robot.addr, &[("token", TOKEN), ("sign", SECRET)]);
        let outcome = open.send(&message(vec![linked(alert("DiskFull", "critical"))])).await;
        assert_eq!((outcome.class, robot.n_calls()), (class, 2), "{forbids}: {outcome:?}");
        assert!(outcome.reason.contains("430102"), "{outcome:?}");
        if let [shown] = robot.shown().as_slice() {
            assert!(text(shown).contains("### CRITICAL DiskFull on db-1\n"), "{shown}");
        }
    }
}

#[tokio::test]
async fn one_alert_is_a_card_with_buttons_unless_it_has_mentions() {
    let robot = Robot::start(Requirements {
        keyword: Some("监控".to_owned()),
        ..Requirements::default()
    })
    .await;
    let mut spec = json!({"type": "dingtalk-robot", "url": robot.url(), "token_secret": "token",
        "sign_secret": "sign", "keyword": "监控"});
    let alert = linked(alert("DiskFull", "critical"));
    for (id, mention) in [("msg_1", json!([])), ("msg_2", json!(["13800000000"]))] {
        spec["mention"] = mention;
        let open = open_channel(spec.clone(), robot.addr, &[("token", TOKEN), ("sign", SECRET)]);
        let mut message = message(vec![alert.clone()]);
        message.data.id = id.to_owned();
        let outcome = open.send(&message).await;
        assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    }
    let shown = robot.shown();
    let buttons = &shown[0]["actionCard"]["btns"];
    let first = json!({"title": "Acknowledge", "actionURL": "https://wk.example/ack?t=AAAA"});
    assert_eq!((&buttons[0], &buttons[1]["title"]), (&first, &json!("Details")));
    assert!(!text(&shown[0]).contains("/ack?"), "{}", shown[0]);
    assert!(text(&shown[1]).contains("[Acknowledge](https://wk.example/ack?t=AAAA)"));
}

#[tokio::test]
async fn a_message_of_a_program_shows_its_title_and_the_lines_of_its_text() {
    let robot = Robot::start(Requirements::default()).await;
    let spec = json!({"type": "dingtalk-robot", "url": robot.url(), "token_secret": "token",
        "sign_secret": "sign"});
    let open = open_channel(spec, robot.addr, &[("token", TOKEN), ("sign", SECRET)]);
    open.send(&message(vec![pushed("Backup done", "db-1: 12 GB\ndb-2: 3 GB")])).await;
    let shown = robot.shown().remove(0);
    let expected = "### Backup done\n\ntoken/backup, 2023-11-14 22:13:20 UTC\n\n\
                  > db-1: 12 GB\n\n> db-2: 3 GB";
    assert_eq!(text(&shown), expected);
    assert_eq!(shown["actionCard"]["title"], "Backup done");
    assert_eq!(shown["actionCard"]["singleTitle"], "Log");
    assert_eq!(shown["actionCard"]["singleURL"], "https://backup.example/42");
}

#[tokio::test]
async fn a_numeric_user_id_is_mentioned_as_a_user() {
    let robot = Robot::start(Requirements::default()).await;
    let spec = json!({"type": "dingtalk-robot", "url": robot.url(), "token_secret": "token",
        "sign_secret": "sign", "mention": ["014728255240768602", "13800000000"]});
    let open = open_channel(spec, robot.addr, &[("token", TOKEN), ("sign", SECRET)]);
    open.send(&message(vec![alert("DiskFull", "critical")])).await;
    let at = &robot.shown()[0]["at"];
    assert_eq!(at["atUserIds"], json!(["014728255240768602"]));
    assert_eq!(at["atMobiles"], json!(["13800000000"]));
}
