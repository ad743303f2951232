//! Tests against a fake written from the documentation of Telegram's Bot API.

use super::RATE_LIMIT;
use crate::{
    OpenChannel,
    outcome::Class,
    testing::{
        messages::{alert, hostile, linked, long, message, pictured},
        services::{
            StandIn,
            telegram::{self, CHAT, OLD_CHAT, TEXT_ONLY_CHAT, TOKEN},
        },
    },
    tests::open_channel,
};
use serde_json::{Value, json};

fn channel(bot: &StandIn, more: Value) -> OpenChannel {
    let mut spec = json!({"type": "telegram", "token_secret": "token", "chat": CHAT.to_string(),
        "url": bot.url("")});
    spec.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    open_channel(spec, bot.addr, &[("token", TOKEN)])
}

#[tokio::test]
async fn the_longest_messages_are_taken_and_name_every_alert() {
    let bot = telegram::start().await;
    let people = ["ann_lee"; 20];
    let open = channel(&bot, json!({"mention": people, "language": "zh"}));
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = open.send(&long(n)).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = bot.shown().pop().unwrap();
        let text = shown["text"].as_str().unwrap();
        for alert in 0..n {
            assert!(text.contains(&format!("告警{alert:03}")), "{alert} of {n}: {text}");
        }
    }
    assert_eq!(bot.n_calls(), 3, "none was too long, and all of the markup was read");
}

#[tokio::test]
async fn alert_texts_are_escaped_and_mention_nobody() {
    let bot = telegram::start().await;
    let open = channel(&bot, json!({"mention": ["ann_lee"], "thread": 7}));
    assert_eq!(open.send(&hostile()).await.class, Class::Delivered);
    let shown = bot.shown().remove(0);
    let text = shown["text"].as_str().unwrap();
    assert!(text.ends_with("\n@ann_lee"), "{text}");
    assert!(!text.contains("@all") && !text.contains("@everyone"), "{text}");
    assert_eq!((&shown["message_thread_id"], &shown["chat_id"]), (&json!(7), &json!(CHAT)));
}

#[tokio::test]
async fn a_group_that_moved_is_found_and_the_receipt_of_a_lost_one_says_why() {
    let bot = telegram::start().await;
    let notification = message(vec![alert("X", "")]);
    let moved = channel(&bot, json!({"chat": OLD_CHAT.to_string()})).send(&notification).await;
    assert_eq!((moved.class, bot.shown().len(), bot.n_calls()), (Class::Delivered, 1, 2));
    assert!(moved.reason.contains(&format!("set {CHAT} as the chat")), "{moved:?}");
    let lost = channel(&bot, json!({"chat": "@nowhere"})).send(&notification).await;
    assert_eq!(lost.class, Class::Rejected);
    assert!(lost.reason.contains("chat not found") && !lost.reason.contains(TOKEN), "{lost:?}");
}

#[tokio::test]
async fn links_are_buttons_below_one_alert_and_stand_beside_each_of_several() {
    let bot = telegram::start().await;
    let open = channel(&bot, json!({}));
    let alert = linked(alert("DiskFull", "critical"));
    for n in [1, 2] {
        assert_eq!(open.send(&message(vec![alert.clone(); n])).await.class, Class::Delivered);
    }
    let shown = bot.shown();
    let row = |shown: &Value| shown["reply_markup"]["inline_keyboard"][0].clone();
    let expected = json!([
        {"text": "Acknowledge", "url": "https://wk.example/ack?t=AAAA"},
        {"text": "Details", "url": "https://wk.example/alerts/00000000000000f1"},
    ]);
    assert_eq!(row(&shown[0]), expected);
    // Telegram refuses a button to a host without a dot.
    let graph = "<a href=\"http://node/graph?g0.expr=up%28%29&amp;x=1\">Graph</a>";
    assert!(shown[0]["text"].as_str().unwrap().ends_with(graph), "{}", shown[0]);
    let all = json!([{"text": "All alerts", "url": "https://wk.example/alerts"}]);
    assert_eq!(row(&shown[1]), all);
    let text = shown[1]["text"].as_str().unwrap();
    assert_eq!(text.matches("<a href=\"https://wk.example/ack?t=AAAA\">").count(), 2, "{text}");
}

#[tokio::test]
async fn a_message_is_a_caption_unless_it_is_long_or_the_chat_forbids_pictures() {
    let bot = telegram::start().await;
    let open = channel(&bot, json!({"thread": 7}));
    let full = message(vec![pictured(linked(alert("DiskFull", "critical")))]);
    let mut endless = long(1);
    endless.data.alerts[0].extras.picture = full.picture().cloned();
    for notification in [&full, &endless] {
        assert_eq!(open.send(notification).await.class, Class::Delivered);
    }
    let shown = bot.shown();
    assert!(shown[0]["caption"].as_str().unwrap().contains("DiskFull is wrong"), "{}", shown[0]);
    assert_eq!((&shown[0]["chat_id"], &shown[0]["message_thread_id"]), (&json!(CHAT), &json!(7)));
    assert_eq!(shown[0]["reply_markup"]["inline_keyboard"][0][0]["text"], "Acknowledge");
    assert!(shown[1]["text"].as_str().unwrap().encode_utf16().count() > 1_024);
    assert_eq!(bot.n_calls(), 2);
    let text_only = channel(&bot, json!({"chat": TEXT_ONLY_CHAT.to_string()}));
    assert_eq!(text_only.send(&full).await.class, Class::Delivered);
    assert!(bot.shown()[2]["text"].is_string());
    assert_eq!(bot.n_calls(), 4, "once with and once without");
}

#[tokio::test]
async fn messages_and_captions_are_edited_in_place() {
    let bot = telegram::start().await;
    let open = channel(&bot, json!({}));
    let first = message(vec![linked(alert("DiskFull", "critical"))]);
    let full = message(vec![pictured(linked(alert("DiskFull", "critical")))]);
    for (sent, field) in [(first, "text"), (full, "caption")] {
        let message_id = open.send(&sent).await.message;
        let mut acknowledged = sent.without_picture();
        acknowledged.data.alerts[0].extras.acknowledge_url = None;
        acknowledged.data.alerts[0].extras.acknowledged_by = Some("Ann Li".to_owned());
        acknowledged.data.changes = message_id;
        assert_eq!(open.send(&acknowledged).await.class, Class::Delivered);
        let shown = bot.shown().pop().unwrap();
        assert!(shown[field].as_str().unwrap().contains("Ann Li is handling it"), "{shown}");
        assert_eq!(shown["reply_markup"]["inline_keyboard"][0][0]["text"], "Details");
    }
    assert_eq!(bot.n_calls(), 4);
}

#[tokio::test]
async fn only_a_silent_channel_disables_the_sound() {
    let bot = telegram::start().await;
    for (silent, expected) in [(true, json!(true)), (false, Value::Null)] {
        let open = channel(&bot, json!({"silent": silent}));
        assert_eq!(open.send(&long(1)).await.class, Class::Delivered);
        assert_eq!(bot.shown().pop().unwrap()["disable_notification"], expected);
    }
}
