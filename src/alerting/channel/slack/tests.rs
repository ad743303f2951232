//! Tests against a fake written from Slack's documentation.

use super::{FORMAT, RATE_LIMIT, ROOM, attachments, is_slack, with_buttons, with_links};
use crate::{
    OpenChannel,
    cause::Cause,
    outcome::Class,
    testing::{
        messages::{alert, hostile, linked, long, message, pictured},
        services::{StandIn, slack},
    },
    tests::open_channel,
    text::layout,
};
use serde_json::json;
use watchkeep_model::language::Language;

fn channel(webhook: &StandIn, mention: &[&str]) -> OpenChannel {
    let spec = json!({"type": "slack", "address_secret": "address", "mention": mention});
    open_channel(spec, webhook.addr, &[("address", &slack::address(webhook))])
}

#[tokio::test]
async fn the_longest_messages_are_taken_and_name_every_alert() {
    let webhook = slack::start().await;
    let open = channel(&webhook, &["U012AB3CD"; 20]);
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = open.send(&long(n)).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = webhook.shown().pop().unwrap()["attachments"].to_string();
        for alert in 0..n {
            assert!(shown.contains(&format!("告警{alert:03}")), "{alert} of {n}: {shown}");
        }
    }
    assert_eq!(webhook.n_calls(), 3, "none was too long at first");
}

#[tokio::test]
async fn only_the_channels_settings_can_mention_people() {
    let webhook = slack::start().await;
    let open = channel(&webhook, &["U012AB3CD", "S0614TZR7", "here"]);
    assert_eq!(open.send(&hostile()).await.class, Class::Delivered);
    let shown = webhook.shown().remove(0);
    let text = shown["text"].as_str().unwrap();
    let mentions = "<@U012AB3CD> <!subteam^S0614TZR7> <!here> ";
    let rest = text.strip_prefix(mentions).unwrap_or_else(|| panic!("{text}"));
    // Slack reads nothing but these brackets, Mattermost also an `@` before a name.
    let text = format!("{rest}{}", shown["attachments"]);
    assert!(!text.contains('<') && !text.contains("@everyone") && !text.contains("@all"), "{text}");
    assert!(text.contains("&lt;!channel&gt;") && !text.contains("javascript:"), "{text}");
    assert_eq!(shown["attachments"][0]["mrkdwn_in"], json!([]));
}

#[tokio::test]
async fn a_deleted_webhook_is_reported() {
    let webhook = slack::start().await;
    let address = slack::address(&webhook).replace("/T000", "/T001");
    let spec = json!({"type": "slack", "address_secret": "address"});
    let open = open_channel(spec, webhook.addr, &[("address", &address)]);
    let outcome = open.send(&message(vec![alert("X", "")])).await;
    assert_eq!((outcome.class, outcome.status), (Class::Rejected, Some(404)));
    assert!(outcome.reason.contains("no_service") && !outcome.reason.contains("XXXXXXXX"));
}

#[test]
fn slack_gets_buttons_and_compatible_servers_get_links() {
    let message = message(vec![linked(alert("DiskFull", "critical"))]);
    let content = layout(&message, Language::En, FORMAT, ROOM, false);
    let shown = attachments(&content, with_buttons, false).remove(0);
    let buttons = shown["actions"].as_array().unwrap().iter();
    let buttons: Vec<_> = buttons.map(|it| it["text"].as_str().unwrap()).collect();
    assert_eq!(buttons, ["Acknowledge", "Details", "Graph"]);
    assert_eq!(shown["actions"][0]["url"], "https://wk.example/ack?t=AAAA");
    assert!(!shown["text"].as_str().unwrap().contains("://"), "{shown}");
    let shown = attachments(&content, with_links, false).remove(0);
    let links = "<https://wk.example/ack?t=AAAA|Acknowledge> · \
                 <https://wk.example/alerts/00000000000000f1|Details> · \
                 <http://node/graph?g0.expr=up%28%29&amp;x=1|Graph>";
    assert!(shown["text"].as_str().unwrap().ends_with(links), "{shown}");
    let url = |text: &str| text.parse().unwrap();
    assert!(is_slack(&url("https://hooks.slack.com/services/T/B/X")));
    assert!(!is_slack(&url("https://chat.example/hooks/hooks.slack.com")));
}

#[tokio::test]
async fn a_bot_edits_its_message_and_a_rejection_has_a_cause() {
    let service = slack::start().await;
    let spec = json!({"type": "slack", "token_secret": "token", "chat": slack::CHAT,
        "url": service.url("")});
    let open = open_channel(spec.clone(), service.addr, &[("token", slack::TOKEN)]);
    let mut notification = message(vec![linked(alert("DiskFull", "critical"))]);
    notification.data.changes = open.send(&notification).await.message;
    notification.data.alerts[0].extras.acknowledged_by = Some("Ann Li".to_owned());
    let outcome = open.send(&notification).await;
    assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    let shown = service.shown();
    assert_eq!(
        (shown.len(), shown[0]["ts"].is_null(), shown[1]["ts"].is_string()),
        (2, true, true)
    );
    assert!(shown[1]["attachments"].to_string().contains("Ann Li is handling it"), "{}", shown[1]);
    let wrong = open_channel(spec, service.addr, &[("token", "xoxb-of-another-company")]);
    notification.data.changes = None;
    let refused = wrong.send(&notification).await;
    assert_eq!((refused.class, refused.cause), (Class::Rejected, Some(Cause::Credentials)));
}

#[tokio::test]
async fn a_picture_goes_into_the_thread_of_a_bots_message() {
    let service = slack::start().await;
    let spec = json!({"type": "slack", "token_secret": "token", "chat": slack::CHAT,
        "url": service.url("")});
    let open = open_channel(spec, service.addr, &[("token", slack::TOKEN)]);
    let outcome = open.send(&message(vec![pictured(alert("DiskFull", "critical"))])).await;
    assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    let shown = service.shown();
    assert_eq!((shown.len(), service.n_calls()), (2, 4), "{shown:?}");
    assert!(shown[0]["text"].is_string() && shown[1]["thread_ts"].is_string(), "{shown:?}");
}

#[tokio::test]
async fn a_webhook_names_a_channel_only_if_one_is_set() {
    let webhook = slack::start().await;
    for room in [Some(json!("#db")), None] {
        let spec = json!({"type": "slack", "address_secret": "address", "channel": room});
        let open = open_channel(spec, webhook.addr, &[("address", &slack::address(&webhook))]);
        assert_eq!(open.send(&long(1)).await.class, Class::Delivered);
        assert_eq!(webhook.shown().pop().unwrap().get("channel"), room.as_ref());
    }
}
