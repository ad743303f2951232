//! Tests against a fake written from ntfy's documentation.

use super::RATE_LIMIT;
use crate::{
    alert::Status,
    outcome::Class,
    testing::{
        messages::{alert, long, message},
        services::ntfy::{self, TOKEN},
    },
    tests::open_channel,
};
use serde_json::json;

#[tokio::test]
async fn messages_fit_inline_and_have_the_priority_of_the_worst_alert() {
    let server = ntfy::start().await;
    let spec = json!({"type": "ntfy", "url": server.url(""), "topic": "ops",
        "token_secret": "token", "language": "zh"});
    let open = open_channel(spec.clone(), server.addr, &[("token", TOKEN)]);
    for n in [1, 8, RATE_LIMIT.alerts_at_once] {
        let outcome = open.send(&long(n)).await;
        assert_eq!(outcome.class, Class::Delivered, "{n}: {outcome:?}");
        let shown = server.shown().pop().unwrap_or_else(|| panic!("{n} became a file"));
        for alert in 0..n {
            let text = &shown[if n == 1 { "title" } else { "message" }];
            assert!(text.as_str().unwrap().contains(&format!("告警{alert:03}")));
        }
    }
    let mut over = alert("DiskFull", "critical");
    over.status = Status::Resolved;
    open.send(&message(vec![over])).await;
    let shown = server.shown();
    let take = json!({"action": "view", "label": "确认", "url": "https://wk.example/ack?t=AAAA"});
    assert_eq!((&shown[0]["priority"], &shown[0]["actions"][0]), (&json!(5), &take));
    assert_eq!(shown[0]["click"], take["url"]);
    assert_eq!(shown[1]["click"], "https://wk.example/alerts");
    assert_eq!((&shown[3]["priority"], &shown[3]["topic"]), (&json!(3), &json!("ops")));
    let wrong = open_channel(spec, server.addr, &[("token", "tk_of-somebody-else")]);
    let refused = wrong.send(&message(vec![alert("X", "")])).await;
    assert_eq!((refused.class, refused.status), (Class::Rejected, Some(403)));
    assert!(refused.reason.contains("40301"), "{refused:?}");
}
