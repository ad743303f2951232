//! Against a stand-in that is made of Slack's documentation.

use super::{RATE_LIMIT, ROOM, SCRIPT, attachments, is_slack, with_buttons, with_links};
use crate::{
    OpenChannel,
    cause::Cause,
    outcome::Class,
    testing::{
        messages::{alert, hostile, linked, long, message, pictured},
        services::{StandIn, slack},
    },
    tests::ready,
    text::say,
};
use serde_json::json;
use watchkeep_model::language::Language;

fn channel(webhook: &StandIn, mention: &[&str]) -> OpenChannel {
    let spec = json!({"type": "slack", "address_secret": "address", "mention": mention});
    ready(spec, webhook.addr, &[("address", &slack::address(webhook))])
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
async fn people_are_mentioned_by_the_channel_and_never_by_what_alerts_say() {
    let webhook = slack::start().await;
    let open = channel(&webhook, &["U012AB3CD", "S0614TZR7", "here"]);
    assert_eq!(open.send(&hostile()).await.class, Class::Delivered);
    let shown = webhook.shown().remove(0);
    let text = shown["text"].as_str().unwrap();
    let mentions = "<@U012AB3CD> <!subteam^S0614TZR7> <!here> ";
    let rest = text.strip_prefix(mentions).unwrap_or_else(|| panic!("{text}"));
    // Slack reads nothing but these brackets, Mattermost also an `@` before a name.
    let said = format!("{rest}{}", shown["attachments"]);
    assert!(!said.contains('<') && !said.contains("@everyone") && !said.contains("@all"), "{said}");
    assert!(said.contains("&lt;!channel&gt;") && !said.contains("javascript:"), "{said}");
    assert_eq!(shown["attachments"][0]["mrkdwn_in"], json!([]));
}

#[tokio::test]
async fn a_webhook_that_is_gone_is_said_to_be() {
    let webhook = slack::start().await;
    let address = slack::address(&webhook).replace("/T000", "/T001");
    let spec = json!({"type": "slack", "address_secret": "address"});
    let open = ready(spec, webhook.addr, &[("address", &address)]);
    let outcome = open.send(&message(vec![alert("X", "")])).await;
    assert_eq!((outcome.class, outcome.status), (Class::Rejected, Some(404)));
    assert!(outcome.reason.contains("no_service") && !outcome.reason.contains("XXXXXXXX"));
}

#[test]
fn slack_gets_buttons_and_its_likes_get_links() {
    let message = message(vec![linked(alert("DiskFull", "critical"))]);
    let said = say(&message, Language::En, SCRIPT, ROOM, false);
    let shown = attachments(&said, with_buttons, false).remove(0);
    let buttons = shown["actions"].as_array().unwrap().iter();
    let buttons: Vec<_> = buttons.map(|it| it["text"].as_str().unwrap()).collect();
    assert_eq!(buttons, ["Acknowledge", "Details", "Graph"]);
    assert_eq!(shown["actions"][0]["url"], "https://wk.example/ack?t=AAAA");
    assert!(!shown["text"].as_str().unwrap().contains("://"), "{shown}");
    let shown = attachments(&said, with_links, false).remove(0);
    let links = "<https://wk.example/ack?t=AAAA|Acknowledge> · \
                 <https://wk.example/alerts/00000000000000f1|Details> · \
                 <http://node/graph?g0.expr=up%28%29&amp;x=1|Graph>";
    assert!(shown["text"].as_str().unwrap().ends_with(links), "{shown}");
    let url = |text: &str| text.parse().unwrap();
    assert!(is_slack(&url("https://hooks.slack.com/services/T/B/X")));
    assert!(!is_slack(&url("https://chat.example/hooks/hooks.slack.com")));
}

#[tokio::test]
async fn a_bot_changes_what_it_has_said_and_a_refusal_says_why() {
    let service = slack::start().await;
    let spec = json!({"type": "slack", "token_secret": "token", "chat": slack::CHAT,
        "url": service.url("")});
    let open = ready(spec.clone(), service.addr, &[("token", slack::TOKEN)]);
    let mut told = message(vec![linked(alert("DiskFull", "critical"))]);
    told.data.changes = open.send(&told).await.message;
    told.data.alerts[0].ours.acknowledged_by = Some("Ann Li".to_owned());
    let outcome = open.send(&told).await;
    assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    let shown = service.shown();
    assert_eq!(
        (shown.len(), shown[0]["ts"].is_null(), shown[1]["ts"].is_string()),
        (2, true, true)
    );
    assert!(shown[1]["attachments"].to_string().contains("Ann Li is handling it"), "{}", shown[1]);
    let wrong = ready(spec, service.addr, &[("token", "xoxb-of-another-company")]);
    told.data.changes = None;
    let refused = wrong.send(&told).await;
    assert_eq!((refused.class, refused.cause), (Class::Rejected, Some(Cause::Credentials)));
}

#[tokio::test]
async fn a_picture_stands_in_the_thread_of_a_bots_message() {
    let service = slack::start().await;
    let spec = json!({"type": "slack", "token_secret": "token", "chat": slack::CHAT,
        "url": service.url("")});
    let open = ready(spec, service.addr, &[("token", slack::TOKEN)]);
    let outcome = open.send(&message(vec![pictured(alert("DiskFull", "critical"))])).await;
    assert_eq!(outcome.class, Class::Delivered, "{outcome:?}");
    let shown = service.shown();
    assert_eq!((shown.len(), service.n_calls()), (2, 4), "{shown:?}");
    assert!(shown[0]["text"].is_string() && shown[1]["thread_ts"].is_string(), "{shown:?}");
}
