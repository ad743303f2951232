//! Tests against a fake written from the documentation of Power Automate and Adaptive Cards.

use super::RATE_LIMIT;
use crate::{
    OpenChannel,
    outcome::Class,
    testing::{
        faulty::{FakeResponse, Faulty},
        messages::{alert, hostile, long, message},
        services::{StandIn, teams},
    },
    tests::open_channel,
};
use serde_json::json;

fn channel(workflow: &StandIn) -> OpenChannel {
    let people = ["ann.lee@corp.example"; 20];
    let spec = json!({"type": "teams", "address_secret": "address", "mention": people});
    open_channel(spec, workflow.addr, &[("address", &teams::address(workflow))])
}

#[tokio::test]
async fn the_longest_cards_are_posted_and_name_every_alert() {
    let workflow = teams::start().await;
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = channel(&workflow).send(&long(n)).await;
        assert_eq!(outcome.class, Class::Accepted, "{n}: {outcome:?}");
        // An oversized card is accepted too, but never shown.
        let shown = workflow.shown().pop().unwrap_or_else(|| panic!("{n} are not shown"));
        for alert in 0..n {
            assert!(shown.to_string().contains(&format!("告警{alert:03}")), "{alert} of {n}");
        }
    }
    assert_eq!(workflow.shown().len(), 3);
}

#[tokio::test]
async fn alert_texts_go_into_text_runs() {
    let workflow = teams::start().await;
    channel(&workflow).send(&hostile()).await;
    let card = workflow.shown()[0]["attachments"][0]["content"].clone();
    let blocks = card["body"].as_array().unwrap();
    let (mentions, texts) = blocks.split_last().unwrap();
    assert!(texts.iter().all(|it| it["type"] == "RichTextBlock"), "{card}");
    assert!(mentions["text"].as_str().unwrap().starts_with("<at>ann.lee@corp.example</at> "));
    assert_eq!(card["msteams"]["entities"].as_array().unwrap().len(), 20);
}

#[tokio::test]
async fn a_failure_in_the_text_of_http_200_is_detected() {
    let notification = message(vec![alert("X", "")]);
    for (text, class) in [
        ("1", Class::Accepted),
        (
            "Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error \
          429",
            Class::Limited,
        ),
        ("Webhook message delivery failed with error: HTTP error 403", Class::Retry),
    ] {
        let server = Faulty::start(vec![FakeResponse::status(200, text)]).await;
        let address = format!("http://{}/webhookb2/x", server.addr);
        let spec = json!({"type": "teams", "address_secret": "address"});
        let outcome =
            open_channel(spec, server.addr, &[("address", &address)]).send(&notification).await;
        assert_eq!(outcome.class, class, "{outcome:?}");
    }
}
