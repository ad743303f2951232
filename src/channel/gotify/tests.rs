//! Against a stand-in that is made of Gotify's documentation.

use crate::{
    message::MAX_ITEMS,
    outcome::Class,
    testing::{
        messages::{alert, long, message},
        services::gotify::{self, TOKEN},
    },
    tests::ready,
};
use serde_json::json;

#[tokio::test]
async fn a_server_of_ones_own_is_told_everything_at_once() {
    let server = gotify::start().await;
    let spec = json!({"type": "gotify", "url": server.url("/push/"), "token_secret": "token"});
    let open = ready(spec.clone(), server.addr, &[("token", TOKEN)]);
    assert_eq!(open.send(&long(MAX_ITEMS)).await.class, Class::Delivered);
    let shown = server.shown().remove(0);
    let text = shown["message"].as_str().unwrap();
    for alert in 0..MAX_ITEMS {
        assert!(text.contains(&format!("告警{alert:03}")), "{alert}: {text}");
    }
    assert_eq!(shown["priority"], 8);
    let wrong = ready(spec, server.addr, &[("token", "another")]);
    let refused = wrong.send(&message(vec![alert("X", "")])).await;
    assert_eq!((refused.class, refused.status), (Class::Rejected, Some(401)));
    assert!(refused.reason.contains("Unauthorized"), "{refused:?}");
}
