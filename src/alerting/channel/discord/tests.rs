//! Tests against a fake written from Discord's documentation.

use super::RATE_LIMIT;
use crate::{
    OpenChannel,
    outcome::Class,
    testing::{
        messages::{alert, hostile, linked, long, message, pictured},
        services::{StandIn, discord},
    },
    tests::open_channel,
};
use serde_json::json;

fn channel(webhook: &StandIn, mention: &[&str]) -> OpenChannel {
    let spec = json!({"type": "discord", "address_secret": "address", "mention": mention});
    open_channel(spec, webhook.addr, &[("address", &discord::address(webhook))])
}

#[tokio::test]
async fn the_longest_messages_are_taken_and_name_every_alert() {
    let webhook = discord::start().await;
    let open = channel(&webhook, &["80351110224678912"; 20]);
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = open.send(&long(n)).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = webhook.shown().pop().unwrap()["embeds"].to_string();
        for alert in 0..n {
            assert!(shown.contains(&format!("告警{alert:03}")), "{alert} of {n}: {shown}");
        }
    }
    assert_eq!(webhook.n_calls(), 3, "none was too long at first");
}

#[tokio::test]
async fn only_those_whom_the_channel_names_can_be_mentioned() {
    let webhook = discord::start().await;
    channel(&webhook, &["1", "&2"]).send(&hostile()).await;
    channel(&webhook, &["here"]).send(&hostile()).await;
    let shown = webhook.shown();
    assert_eq!(shown[0]["content"], "<@1> <@&2> ");
    let allowed = &shown[0]["allowed_mentions"];
    assert_eq!(*allowed, json!({"parse": [], "users": ["1"], "roles": ["2"]}));
    assert_eq!(shown[1]["allowed_mentions"]["parse"], json!(["everyone"]));
    let text = shown[0]["embeds"][0]["description"].as_str().unwrap();
    let unescaped = text.replace("\\<", "").replace("\\[", "").replace("\\]", "");
    assert!(!unescaped.contains(['<', '[', ']']), "{text}");
}

#[tokio::test]
async fn one_alert_has_buttons_that_discord_shows() {
    let webhook = discord::start().await;
    let alert = linked(alert("DiskFull", "critical"));
    channel(&webhook, &[]).send(&message(vec![alert])).await;
    let shown = webhook.shown().remove(0);
    let row = &shown["components"][0]["components"];
    assert_eq!(row[0]["label"], "Acknowledge");
    assert_eq!(row[1]["url"], "https://wk.example/alerts/00000000000000f1");
    let text = shown["embeds"][0]["description"].as_str().unwrap();
    assert!(text.ends_with("[Graph](http://node/graph?g0.expr=up%28%29&x=1)"), "{text}");
}

#[tokio::test]
async fn a_picture_comes_with_its_message() {
    let webhook = discord::start().await;
    let alert = pictured(linked(alert("DiskFull", "critical")));
    let outcome = channel(&webhook, &[]).send(&message(vec![alert])).await;
    assert_eq!((outcome.class, webhook.n_calls()), (Class::Delivered, 1));
    let shown = webhook.shown().remove(0);
    assert_eq!(shown["embeds"][0]["image"]["url"], "attachment://graph.png");
    assert_eq!(shown["components"][0]["components"][0]["label"], "Acknowledge");
}

#[tokio::test]
async fn an_edited_message_shows_who_acknowledged_its_alert() {
    let webhook = discord::start().await;
    let open = channel(&webhook, &[]);
    let mut notification = message(vec![linked(alert("DiskFull", "critical"))]);
    notification.data.changes = open.send(&notification).await.message;
    notification.data.alerts[0].extras.acknowledged_by = Some("Ann Li".to_owned());
    let outcome = open.send(&notification).await;
    assert_eq!((outcome.class, webhook.n_calls()), (Class::Delivered, 2), "{outcome:?}");
    let shown = webhook.shown().remove(1);
    let text = shown["embeds"][0]["description"].as_str().unwrap();
    assert!(text.contains("Ann Li is handling it"), "{text}");
}
