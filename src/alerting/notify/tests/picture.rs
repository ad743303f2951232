//! From an alert to the picture that people see.

use super::robot::with_channel;
use serde_json::json;
use std::sync::Arc;
use watchkeep_channel::testing::services::telegram::{self, CHAT, TOKEN};
use watchkeep_model::Kind;
use watchkeep_observe::prometheus::testing::Scripted;

#[tokio::test]
async fn an_alert_comes_with_the_graph_of_what_it_watches_unless_the_channel_wants_none() {
    let bot = telegram::start().await;
    let spec = json!({"type": "telegram", "token_secret": "token", "chat": CHAT.to_string(),
        "url": bot.url("")});
    let (shared, node) = with_channel(spec.clone(), bot.addr, &[("token", TOKEN)]).await;
    node.notify.graphs.set_prometheus(Arc::new(Scripted::new(&[1], |_, question| {
        let form = question.form.as_deref().unwrap_or_default();
        let end = form.split('&').find_map(|field| field.strip_prefix("end=")?.parse().ok());
        let values = [[json!(end.unwrap_or(0_u64)), json!("1")]];
        let data = json!({"resultType": "matrix", "result": [{"metric": {}, "values": values}]});
        Ok((200, json!({"status": "success", "data": data}).to_string()))
    })));
    assert_eq!(node.post(&[("DiskFull", "firing", 1_000)], "first notification").await, 200);
    node.ended(1).await;
    let mut without = spec;
    without["picture"] = false.into();
    shared.declared.lock().unwrap().put(Kind::Channel, "robot", without);
    assert_eq!(node.post(&[("NodeDown", "firing", 1_000)], "first notification").await, 200);
    node.ended(2).await;
    let shown = bot.shown();
    assert!(shown[0]["caption"].as_str().unwrap().contains("DiskFull"), "{}", shown[0]);
    assert!(shown[1]["text"].as_str().unwrap().contains("NodeDown"), "{}", shown[1]);
}
