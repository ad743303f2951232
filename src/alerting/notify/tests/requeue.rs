//! A message that its service has taken, and that did not arrive.

use super::robot::with_channel;
use crate::{
    cluster::Cluster as _, flow_tests::within, receipt::State, sending::requeue::put_back,
    testing::Memory,
};
use serde_json::json;
use std::time::Duration;
use watchkeep_channel::testing::services::wechat::{self, APP, FOLLOWER, SECRET, TEMPLATE};
use watchkeep_demo::inbox::Inbox;
use watchkeep_model::Kind;

#[tokio::test]
async fn a_late_delivery_failure_triggers_the_fallback() {
    let (account, _tokens) = wechat::start().await;
    let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
    let params = json!({"thing1": "name", "time2": "time", "character_string3": "instance"});
    let spec = json!({"type": "wechat", "url": account.url(""), "app_id": APP, "app_secret": "app",
        "template": TEMPLATE, "to": [FOLLOWER], "params": params});
    let (shared, node) = with_channel(spec, account.addr, &[("app", SECRET)]).await;
    {
        let mut declared = shared.declared.lock().unwrap();
        let allow = json!([account.addr.to_string(), inbox.addr.to_string()]);
        declared.put(Kind::Settings, "default", json!({"outgoing": {"allow": allow}}));
        let hook = json!({"type": "webhook", "url": format!("{}/hook/ops", inbox.url())});
        declared.put(Kind::Channel, "hook", hook);
        let receiver = json!({"channels": ["robot"], "fallback": ["hook"]});
        declared.put(Kind::Receiver, "ops", receiver);
    }
    assert_eq!(node.post(&[("X", "firing", 1_000)], "").await, 200);
    assert_eq!(node.ended(1).await[0].state, State::Delivered);
    let cluster = Memory::node(&shared, 1);
    let lost = |number: &str| {
        put_back(&*cluster, &["another", "robot"], number, "failed:user block").unwrap()
    };
    assert!(lost("msgid 20016383").is_none());
    let (conditions, changes) = lost("msgid 200163836").unwrap();
    cluster.write("test", conditions, changes, Duration::from_secs(2)).await.unwrap();

    within("the message", inbox.arrived(1)).await;
    let receipts = node.ended(2).await;
    let of = |channel: &str| receipts.iter().find(|receipt| receipt.channel == channel).unwrap();
    assert_eq!((of("robot").state, of("hook").state), (State::Failed, State::Delivered));
    assert!(of("robot").reason.contains("failed:user block"), "{receipts:#?}");
    assert_eq!(account.shown().len(), 1, "it is not sent there again");
    assert!(lost("msgid 200163836").is_none(), "once");
}
