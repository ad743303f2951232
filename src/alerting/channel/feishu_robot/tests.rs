//! Tests against a fake written from Feishu's documentation.

use super::RATE_LIMIT;
use crate::{
    OpenChannel,
    alert::Status,
    outcome::Class,
    testing::{
        messages::{HOSTILE, alert, hostile, linked, long, message},
        services::{
            StandIn,
            feishu::{self, SECRET},
        },
    },
    tests::open_channel,
};
use serde_json::{Value, json};

fn channel(bot: &StandIn, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "feishu-robot", "address_secret": "address",
        "sign_secret": "sign", "language": "zh"});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    open_channel(spec, bot.addr, &[("address", &feishu::address(bot)), ("sign", SECRET)])
}

#[tokio::test]
async fn the_longest_cards_are_taken_and_name_every_alert() {
    let bot = feishu::start(Some("监控")).await;
    let people = ["ou_0123456789abcdef0123456789abcdef"; 20];
    let open = channel(&bot, json!({"keyword": "监控", "mention": people}));
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = open.send(&long(n)).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = bot.shown().pop().unwrap().to_string();
        for alert in 0..n {
            assert!(shown.contains(&format!("告警{alert:03}")), "{alert} of {n}: {shown}");
        }
    }
    assert_eq!(bot.n_calls(), 3, "none was too long at first");
}

#[tokio::test]
async fn alert_texts_are_plain_and_the_card_has_the_colour_of_the_worst() {
    let bot = feishu::start(None).await;
    assert_eq!(channel(&bot, json!({})).send(&hostile()).await.class, Class::Delivered);
    let card = &bot.shown()[0]["card"];
    assert_eq!(card["header"]["template"], "red");
    let elements = card["elements"].as_array().unwrap();
    assert!(elements.iter().all(|it| it["text"]["tag"] == "plain_text"), "{card}");
    let text = elements[0]["text"]["content"].as_str().unwrap();
    assert!(text.contains(&HOSTILE[..20]) && !card.to_string().contains("javascript:"), "{text}");
}

#[tokio::test]
async fn acknowledging_is_the_first_button() {
    let bot = feishu::start(None).await;
    let alert = linked(alert("DiskFull", "critical"));
    channel(&bot, json!({})).send(&message(vec![alert])).await;
    let buttons = bot.shown()[0]["card"]["elements"][1]["actions"].clone();
    let name = |n: usize| buttons[n]["text"]["content"].as_str().unwrap().to_owned();
    assert_eq!([name(0), name(1), name(2)], ["确认", "详情", "图表"]);
    assert_eq!(buttons[0]["url"], "https://wk.example/ack?t=AAAA");
}

#[tokio::test]
async fn people_are_mentioned_when_something_fires() {
    let bot = feishu::start(None).await;
    let open = channel(&bot, json!({"mention": ["ou_1", "all"]}));
    open.send(&message(vec![alert("DiskFull", "warning")])).await;
    let mut over = alert("DiskFull", "warning");
    over.status = Status::Resolved;
    open.send(&message(vec![over])).await;
    let cards: Vec<Value> = bot.shown().into_iter().map(|shown| shown["card"].clone()).collect();
    let last = cards[0]["elements"].as_array().unwrap().last().unwrap();
    assert_eq!(last["content"], "<at id=ou_1></at> <at id=all></at>");
    assert!(!cards[1].to_string().contains("<at "));
    assert_eq!(cards[1]["header"]["template"], "green");
}

#[tokio::test]
async fn a_refusal_says_which_setting_is_wrong() {
    let bot = feishu::start(Some("监控")).await;
    let notification = message(vec![alert("X", "")]);
    let no_keyword = channel(&bot, json!({})).send(&notification).await;
    assert!(no_keyword.reason.contains("`keyword`"), "{no_keyword:?}");
    let address = feishu::address(&bot);
    let values = [("address", address.as_str()), ("sign", "another-secret")];
    let spec = json!({"type": "feishu-robot", "address_secret": "address", "sign_secret": "sign"});
    let unsigned = open_channel(spec, bot.addr, &values).send(&notification).await;
    assert_eq!(unsigned.class, Class::Rejected);
    assert!(unsigned.reason.contains("signature") && unsigned.reason.contains("19021"));
    assert!(bot.shown().is_empty());
}

#[tokio::test]
async fn a_card_goes_without_mentions_if_one_of_them_is_invalid() {
    let bot = feishu::start(None).await;
    let open = channel(&bot, json!({"mention": [feishu::LEFT]}));
    let outcome = open.send(&message(vec![alert("DiskFull", "critical")])).await;
    assert_eq!((outcome.class, bot.n_calls()), (Class::Delivered, 2), "{outcome:?}");
    assert!(outcome.reason.contains("without mentions") && outcome.reason.contains("100290"));
    assert!(bot.shown()[0].to_string().contains("DiskFull is wrong"));
}
