//! Messages of programs are sent once, despite repeated pushes and crashes.

use crate::{
    flow_tests::{Node, declared, tuning, within},
    receipt::State,
    sending::{
        push::{Push, PushError, Pushes},
        schedule::Tuning,
    },
    testing::{Memory, Shared},
};
use serde_json::json;
use std::sync::Arc;
use watchkeep_channel::message::NotificationKind;
use watchkeep_demo::inbox::Inbox;
use watchkeep_model::Kind;

async fn site() -> (Inbox, Arc<Shared>) {
    let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
    let mut declared = declared(&[("hook", format!("{}/hook/ops", inbox.url()))]);
    declared.put(Kind::Receiver, "silent", json!({"channels": []}));
    (inbox, Shared::new(declared))
}

fn push(key: Option<&str>) -> Push {
    Push {
        receiver: "ops".into(),
        title: "Backup done".into(),
        text: "12 GB in 4 minutes".into(),
        severity: "info",
        links: vec![("Log".into(), "https://backup.example/42".into())],
        sender: "token/backup".into(),
        key: key.map(str::to_owned),
    }
}

#[tokio::test]
async fn a_message_is_sent_once_however_often_it_is_pushed_with_its_key() {
    let (inbox, shared) = site().await;
    let node = Node::start(&shared, 1).await;
    let first = node.notify.pushes.push(&push(Some("a"))).await.unwrap();
    let again = node.notify.pushes.push(&push(Some("a"))).await.unwrap();
    assert_eq!((first.repeated, again.repeated, first.id), (false, true, again.id));
    let other = Push { text: "nothing was saved".into(), ..push(Some("a")) };
    assert_eq!(node.notify.pushes.push(&other).await, Err(PushError::Reused));
    // Somebody else's key, and none at all, are other messages.
    let elses = Push { sender: "token/other".into(), ..push(Some("a")) };
    for push in [elses, push(None), push(None)] {
        assert!(!node.notify.pushes.push(&push).await.unwrap().repeated);
    }
    within("all messages", inbox.arrived(4)).await;
    let receipts = node.ended(4).await;
    assert_eq!(receipts.len(), 4);
    let own = receipts.iter().find(|receipt| receipt.alerts[0].fingerprint == first.id).unwrap();
    assert_eq!((own.state, own.about), (State::Delivered, NotificationKind::Firing));
    let message = &inbox.messages(0)[0].body;
    assert_eq!(message["type"], "message");
    let alert = &message["data"]["alerts"][0];
    assert_eq!(alert["labels"]["alertname"], "Backup done");
    assert_eq!(alert["annotations"]["description"], "Log: https://backup.example/42");
    assert_eq!((&alert["message"], &alert["acknowledgeURL"]), (&json!(true), &json!(null)));
}

#[tokio::test]
async fn a_queued_message_is_sent_by_the_next_leader() {
    let (inbox, shared) = site().await;
    let first = Node::start(&shared, 1).await;
    let second = Node::start(&shared, 2).await;
    first.notify.pushes.push(&push(Some("a"))).await.unwrap();
    shared.lead(watchkeep_model::NodeId(2));
    first.kill();
    within("the message", inbox.arrived(1)).await;
    second.ended(1).await;
}

#[tokio::test]
async fn a_message_without_recipients_is_refused() {
    let (_inbox, shared) = site().await;
    let node = Node::start(&shared, 1).await;
    for (receiver, wanted) in [
        ("silent", PushError::Nobody("silent".into())),
        ("none", PushError::Missing("none".into())),
    ] {
        let push = Push { receiver: receiver.into(), ..push(None) };
        assert_eq!(node.notify.pushes.push(&push).await, Err(wanted));
    }
}

#[tokio::test]
async fn a_new_leader_sends_a_critical_message_before_routine_ones() {
    let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
    let url = format!("{}/hook/ops", inbox.url());
    let mut declared = declared(&[("limited", url.clone())]);
    declared.put(Kind::Channel, "limited", json!({"type": "ntfy", "topic": "ops", "url": url}));
    let shared = Shared::new(declared);
    let pushes = Pushes::new(Memory::node(&shared, 1), Arc::default());
    for _ in 0..5 {
        pushes.push(&push(None)).await.unwrap();
    }
    let urgent = Push { title: "Backup failed".into(), severity: "critical", ..push(None) };
    pushes.push(&urgent).await.unwrap();
    let _node = Node::start_with(&shared, 1, Tuning { per_channel: 1, ..tuning() }).await;
    within("the first message", inbox.arrived(1)).await;
    let first = inbox.messages(0)[0].body.to_string();
    assert!(first.contains("Backup failed"), "{first}");
}
