//! Tests against a fake written from Gotify's documentation.

use crate::{
    message::MAX_ITEMS,
    outcome::Class,
    testing::{
        messages::{alert, long, message},
        services::gotify::{self, TOKEN},
    },
    tests::open_channel,
};
use serde_json::json;

#[tokio::test]
async fn all_alerts_fit_in_one_message() {
    let server = gotify::start().await;
    let spec = json!({"type": "gotify", "url": server.url("/push/"), "token_secret": "token"});
    let open = open_channel(spec.clone(), server.addr, &[("token", TOKEN)]);
    assert_eq!(open.send(&long(MAX_ITEMS)).await.class, Class::Delivered);
    let shown = server.shown().remove(0);
    let text = shown["message"].as_str().unwrap();
    for alert in 0..MAX_ITEMS {
        assert!(text.contains(&format!("告警{alert:03}")), "{alert}: {text}");
    }
    assert_eq!(shown["priority"], 8);
    let wrong = open_channel(spec, server.addr, &[("token", "another")]);
    let refused = wrong.send(&message(vec![alert("X", "")])).await;
    assert_eq!((refused.class, refused.status), (Class::Rejected, Some(401)));
    assert!(refused.reason.contains("Unauthorized"), "{refused:?}");
}
