//! A failing template delays no alert, and its owner is notified.

use crate::{
    cluster::Cluster as _,
    flow_tests::{Node, declared, within},
    receipt::State,
    sending::failing_template,
    testing::{Memory, Shared},
};
use serde_json::json;
use watchkeep_demo::inbox::{Inbox, Message};
use watchkeep_model::{Kind, fixture::Declared};

/// The receiver `ops` has the channel `hook`; the user who declares the objects has `own`.
async fn site() -> (Inbox, Declared) {
    let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
    let hook = |name: &str| format!("{}/hook/{name}", inbox.url());
    let mut declared = declared(&[("hook", hook("ops")), ("own", hook("own"))]);
    declared.put(Kind::Contact, "test", json!({"channels": ["own"]}));
    declared.put(Kind::Receiver, "ops", json!({"channels": ["hook"]}));
    (inbox, declared)
}

fn with_template(template: &str) -> serde_json::Value {
    json!({"channels": ["hook"], "template": template})
}

fn to_owner(inbox: &Inbox) -> Vec<Message> {
    inbox.messages(0).into_iter().filter(|message| message.receiver == "own").collect()
}

#[tokio::test]
async fn an_alert_arrives_despite_its_template_and_the_owner_is_notified_once_per_template() {
    let (inbox, mut declared) = site().await;
    declared.put(Kind::Receiver, "ops", with_template("{{ labels.instance }}"));
    let shared = Shared::new(declared);
    let node = Node::start(&shared, 1).await;
    let rows = Memory::node(&shared, 1);
    let faults = || failing_template::faults(&*rows, &rows.state()).unwrap();
    assert_eq!(node.post(&[("DiskFull", "firing", 1_000)], "first notification").await, 200);
    within("the alert, and a word to the owner", inbox.arrived(2)).await;
    assert_eq!(node.post(&[("NodeDown", "firing", 1_000)], "first notification").await, 200);
    let receipts = node.ended(3).await;
    assert!(receipts.iter().all(|receipt| receipt.state == State::Delivered), "{receipts:?}");
    let to_ops = receipts.iter().filter(|receipt| receipt.receiver == "ops");
    let why: Vec<_> = to_ops.map(|receipt| receipt.reason.as_str()).collect();
    let names_the_failure = |why: &&str| why.contains("the receiver's template failed (line 1:");
    assert!(why.len() == 2 && why.iter().all(names_the_failure), "{why:?}");
    let found = faults();
    assert_eq!((found.len(), found[0].object.as_str()), (1, "receiver/ops"));

    // Another one is news, as soon as it fails, too.
    let other = with_template("{{ labels.job }}");
    shared.declared.lock().unwrap().put(Kind::Receiver, "ops", other);
    assert_eq!(faults(), []);
    assert_eq!(node.post(&[("Slow", "firing", 1_000)], "first notification").await, 200);
    within("all messages", inbox.arrived(5)).await;
    let notices = to_owner(&inbox);
    let alert_of = |n: usize| &notices[n].body["data"]["alerts"][0];
    assert_eq!(notices.len(), 2);
    assert_eq!(alert_of(0)["labels"]["alertname"], "The template of receiver ops fails");
    for (n, alert) in [(0, "DiskFull"), (1, "Slow")] {
        let text = alert_of(n)["annotations"]["summary"].as_str().unwrap();
        assert!(text.starts_with(&format!("Line 1, alert {alert}: ")), "{text}");
    }
    assert_eq!(faults().len(), 1);
}

#[tokio::test]
async fn a_failing_template_is_reported_to_its_owner_over_another_channel() {
    let (inbox, mut declared) = site().await;
    let url = format!("{}/hook/ops", inbox.url());
    let spec = json!({"type": "webhook", "url": url, "template": "{\"text\": {{ title }}}"});
    declared.put(Kind::Channel, "hook", spec);
    declared.put(Kind::Contact, "test", json!({"channels": ["hook", "own"]}));
    let shared = Shared::new(declared);
    let node = Node::start(&shared, 1).await;
    assert_eq!(node.post(&[("DiskFull", "firing", 1_000)], "first notification").await, 200);
    within("the usual body, and a word to the owner", inbox.arrived(2)).await;
    let notices = to_owner(&inbox);
    let title = &notices[0].body["data"]["alerts"][0]["labels"]["alertname"];
    assert_eq!((notices.len(), title), (1, &json!("The template of channel hook fails")));
}
