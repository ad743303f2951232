//! An action on an alert edits the message that reported it.

use crate::{
    cluster::Cluster as _,
    record::handling::{Act, ActionRequest, Handling, Person},
    sending::updates,
    testing::Memory,
    tests::robot::with_channel,
};
use serde_json::json;
use std::time::Duration;
use watchkeep_base::{clock::now, eventually::eventually};
use watchkeep_channel::testing::services::telegram;
use watchkeep_model::{Kind, UnixMs};

#[tokio::test]
async fn a_message_in_a_chat_says_who_has_taken_its_alert_and_leaves_one_receipt() {
    let bot = telegram::start().await;
    let spec = json!({"type": "telegram", "url": bot.url(""), "token_secret": "t",
        "chat": telegram::CHAT.to_string()});
    let (shared, node) = with_channel(spec, bot.addr, &[("t", telegram::TOKEN)]).await;
    {
        let mut declared = shared.declared.lock().unwrap();
        let settings = json!({"outgoing": {"allow": [bot.addr.to_string()]},
            "public_url": "https://wk.example.org"});
        declared.put(Kind::Settings, "default", settings);
        declared.at_level(4);
    }
    assert_eq!(node.post(&[("DiskFull", "firing", 1_000)], "").await, 200);
    let fingerprint = node.ended(1).await[0].alerts[0].fingerprint;

    let cluster = Memory::node(&shared, 1);
    let by = Person { id: "ann".to_owned(), name: "Ann Li".to_owned() };
    let request = ActionRequest::Take { over: false };
    let act = Act { by, at: now(), request, text: "exchanging the disk".to_owned() };
    // The alert says that it began a moment from now.
    let began = UnixMs(act.at.0 + 60_000);
    let mut handling = Handling::of(None, began, act.at);
    handling.act(&act).unwrap();
    let (condition, kept) = handling.write(fingerprint, None);
    let (mut conditions, mut changes) =
        updates::of(&*cluster, &cluster.state(), fingerprint, &act).unwrap();
    conditions.push(condition);
    changes.push(kept);
    cluster.write("test", conditions, changes, Duration::from_secs(2)).await.unwrap();

    eventually("the changed message", || bot.shown().len() >= 2).await;
    let changed = bot.shown().remove(1);
    let text = changed["text"].as_str().unwrap();
    assert!(text.contains("Ann Li is handling it"), "{text}");
    assert!(text.contains("Ann Li: exchanging the disk"), "{text}");
    assert!(changed["message_id"].is_i64(), "in the place of the first");
    assert_eq!(node.receipts(|all| all.len() == 1).await.len(), 1);
}
