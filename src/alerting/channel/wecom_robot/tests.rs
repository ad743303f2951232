//! Tests against a fake written from WeCom's documentation.

use super::RATE_LIMIT;
use crate::{
    OpenChannel,
    alert::Status,
    outcome::Class,
    testing::{
        messages::{alert, hostile, linked, long, message, pictured},
        services::{StandIn, wecom},
    },
    tests::open_channel,
};
use serde_json::{Value, json};

fn channel(robot: &StandIn, mention: &[&str]) -> OpenChannel {
    let spec = json!({"type": "wecom-robot", "address_secret": "address", "mention": mention,
        "language": "zh"});
    open_channel(spec, robot.addr, &[("address", &wecom::address(robot))])
}

fn content(shown: &Value) -> &str {
    let kind = shown["msgtype"].as_str().unwrap();
    shown[kind]["content"].as_str().unwrap()
}

#[tokio::test]
async fn the_longest_messages_are_taken_and_name_every_alert() {
    let robot = wecom::start().await;
    let people = ["zhang.san"; 20];
    for mention in [&people[..], &["13800000000", "all"]] {
        let open = channel(&robot, mention);
        for n in [1, 8, RATE_LIMIT.alerts_at_once] {
            let outcome = open.send(&long(n)).await;
            assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
            let shown = robot.shown().pop().unwrap();
            for alert in 0..n {
                let name = format!("告警{alert:03}");
                assert!(content(&shown).contains(&name), "{alert} of {n}: {shown}");
            }
        }
    }
    assert_eq!(robot.n_calls(), 6, "none was too long at first");
}

#[tokio::test]
async fn people_are_mentioned_by_id_or_phone_and_only_when_something_fires() {
    let robot = wecom::start().await;
    let firing = message(vec![alert("DiskFull", "critical")]);
    channel(&robot, &["li.na", "sam"]).send(&firing).await;
    channel(&robot, &["li.na", "+8613800000000", "all"]).send(&firing).await;
    let mut over = alert("DiskFull", "critical");
    over.status = Status::Resolved;
    channel(&robot, &["all"]).send(&message(vec![over])).await;
    let shown = robot.shown();
    assert!(content(&shown[0]).ends_with("<@li.na><@sam>"), "{}", shown[0]);
    assert_eq!(shown[1]["text"]["mentioned_list"], json!(["li.na", "@all"]));
    assert_eq!(shown[1]["text"]["mentioned_mobile_list"], json!(["+8613800000000"]));
    assert!(shown[2]["msgtype"] == "markdown" && !content(&shown[2]).contains("<@"));
}

#[tokio::test]
async fn links_are_markdown_or_plain_urls() {
    let robot = wecom::start().await;
    let alert = message(vec![linked(alert("DiskFull", "critical"))]);
    for mention in [&[][..], &["all"]] {
        channel(&robot, mention).send(&alert).await;
    }
    let shown = robot.shown();
    let take = "https://wk.example/ack?t=AAAA";
    assert!(content(&shown[0]).contains(&format!("\n[确认]({take}) · [详情](")), "{}", shown[0]);
    assert!(content(&shown[1]).contains(&format!("\n确认: {take}\n详情: ")), "{}", shown[1]);
}

#[tokio::test]
async fn alert_texts_cannot_form_mentions_or_links() {
    let robot = wecom::start().await;
    for mention in [&[][..], &["13800000000"]] {
        assert_eq!(channel(&robot, mention).send(&hostile()).await.class, Class::Delivered);
    }
    for shown in robot.shown() {
        let text = content(&shown);
        assert!(!text.contains("<@") && !text.contains("](") && !text.contains("</b>"), "{text}");
        assert!(!text.contains("javascript:") && !text.contains('\u{1b}'), "{text}");
    }
}

#[tokio::test]
async fn a_refusal_says_what_to_do_and_never_the_key() {
    let robot = wecom::start().await;
    let wrong = wecom::address(&robot).replace("693axxx6", "693axxx7");
    let spec = json!({"type": "wecom-robot", "address_secret": "address"});
    let open = open_channel(spec, robot.addr, &[("address", &wrong)]);
    let outcome = open.send(&message(vec![alert("X", "")])).await;
    assert_eq!((outcome.class, outcome.status), (Class::Rejected, Some(200)));
    assert!(outcome.reason.contains("set it again") && outcome.reason.contains("93000"));
    assert!(!outcome.reason.contains("7aoc"), "{}", outcome.reason);
    // The limit is twenty a minute, including rejected requests.
    let open = channel(&robot, &[]);
    for _ in 0..19 {
        assert_eq!(open.send(&message(vec![alert("X", "")])).await.class, Class::Delivered);
    }
    let limited = open.send(&message(vec![alert("X", "")])).await;
    assert_eq!((limited.class, limited.wait_ms), (Class::Limited, Some(60_000)));
}

#[tokio::test]
async fn a_picture_follows_its_message_and_may_fail_alone() {
    let robot = wecom::start().await;
    let open = channel(&robot, &[]);
    let full = message(vec![pictured(alert("DiskFull", "critical"))]);
    assert_eq!(open.send(&full).await.class, Class::Delivered);
    let kinds: Vec<_> = robot.shown().iter().map(|shown| shown["msgtype"].clone()).collect();
    assert_eq!(kinds, ["markdown", "image"]);
    for _ in 0..17 {
        assert_eq!(open.send(&message(vec![alert("X", "")])).await.class, Class::Delivered);
    }
    // The twentieth message is accepted, but its picture is not.
    assert_eq!(open.send(&full).await.class, Class::Delivered);
    assert_eq!((robot.n_calls(), robot.shown().len()), (21, 20));
}
