//! A storm of alerts over a robot that takes twenty messages a minute and punishes who sends more:
//! all of them arrive, each by its name.

use crate::{
    flow_tests::{Node, declared},
    receipt::State,
    testing::Shared,
};
use serde_json::{Value, json};
use std::{net::SocketAddr, sync::Arc, time::Duration};
use watchkeep_base::redact::Secret;
use watchkeep_channel::{
    outcome::Class,
    testing::{
        dingtalk::{self, Requirements, Robot, SECRET, TOKEN},
        services::{wecom, wecom_app},
    },
};
use watchkeep_model::Kind;

/// A receiver with the robot alone, whose secrets have values.
async fn with_robot(robot: &Robot, spec: Value) -> (Arc<Shared>, Node) {
    let mut whole = json!({"type": "dingtalk-robot", "token_secret": "token",
        "sign_secret": "sign", "url": robot.url()});
    whole.as_object_mut().unwrap().extend(spec.as_object().unwrap().clone());
    with_channel(whole, robot.addr, &[("token", TOKEN), ("sign", SECRET)]).await
}

/// A receiver with this channel alone, which may connect to `addr`.
pub(super) async fn with_channel(
    spec: Value,
    addr: SocketAddr,
    values: &[(&str, &str)],
) -> (Arc<Shared>, Node) {
    let mut declared = declared(&[]);
    values.iter().for_each(|(secret, _)| declared.put(Kind::Secret, secret, json!({})));
    declared.put(Kind::Channel, "robot", spec);
    declared.put(Kind::Receiver, "ops", json!({"channels": ["robot"]}));
    let allow = json!({"outgoing": {"allow": [addr.to_string()]}});
    declared.put(Kind::Settings, "default", allow);
    let shared = Shared::new(declared);
    let node = Node::start(&shared, 1).await;
    for (name, value) in values {
        set(&shared, &node, name, value).await;
    }
    (shared, node)
}

pub(super) async fn set(shared: &Arc<Shared>, node: &Node, name: &str, value: &str) {
    use crate::cluster::Cluster as _;
    let value = Secret::new(value.to_owned());
    let (_, change) = node.notify.secrets.put(name, &value, "ann").unwrap();
    let cluster = crate::testing::Memory::node(shared, 1);
    cluster.write("value", Vec::new(), vec![change], Duration::from_secs(2)).await.unwrap();
}

#[tokio::test]
async fn a_hundred_alerts_arrive_by_name_as_messages_and_a_digest() {
    let robot = Robot::start(Requirements::default()).await;
    let (_shared, node) = with_robot(&robot, json!({})).await;
    let names: Vec<String> = (0..100).map(|n| format!("Disk_{n:03}_full")).collect();
    for name in &names {
        assert_eq!(node.post(&[(name, "firing", 1_000)], "first notification").await, 200);
    }
    let receipts = node.ended(names.len()).await;
    let shown = robot.shown();
    let text: String = shown.iter().map(dingtalk::text).collect();
    for name in &names {
        let written = name.replace('_', "\\_");
        assert!(text.contains(&written), "{name} is not in {text}");
    }
    assert!((2..names.len() / 2).contains(&shown.len()), "{} messages", shown.len());
    assert_eq!((robot.n_calls(), robot.was_flooded()), (shown.len(), false), "none was refused");
    assert!(receipts.iter().all(|it| matches!(it.state, State::Delivered | State::Merged)));
}

#[tokio::test]
async fn the_limit_of_a_service_that_silently_drops_messages_is_never_exceeded() {
    let (service, _tokens) = wecom_app::start().await;
    let spec = json!({"type": "wecom-app", "url": service.url(""), "corp_id": wecom_app::CORP,
        "agent_id": wecom_app::AGENT, "app_secret": "app", "users": wecom_app::MEMBERS});
    let (_shared, node) = with_channel(spec, service.addr, &[("app", wecom_app::SECRET)]).await;
    let names: Vec<String> = (0..100).map(|n| format!("Disk_{n:03}_full")).collect();
    for name in &names {
        assert_eq!(node.post(&[(name, "firing", 1_000)], "first notification").await, 200);
    }
    let receipts = node.ended(names.len()).await;
    assert!(receipts.iter().all(|it| matches!(it.state, State::Delivered | State::Merged)));
    let text: String =
        service.shown().iter().map(|it| it["text"]["content"].as_str().unwrap()).collect();
    for name in &names {
        assert!(text.contains(name), "{name} is not in {text}");
    }
}

#[tokio::test]
async fn the_robots_refusal_is_in_the_receipt_without_a_secret() {
    let robot = Robot::start(Requirements {
        keyword: Some("告警".to_owned()),
        ..Requirements::default()
    })
    .await;
    let (shared, node) = with_robot(&robot, json!({"language": "en"})).await;
    assert_eq!(node.post(&[("X", "firing", 1_000)], "").await, 200);
    let refused = node.ended(1).await.remove(0);
    assert_eq!(refused.state, State::Failed);
    let json = serde_json::to_string(&refused).unwrap();
    assert!(json.contains("keyword") && json.contains("310000"), "{json}");
    assert!(!json.contains(TOKEN) && !json.contains(SECRET), "{json}");
    let shared_spec = &shared;
    let url = robot.url();
    shared_spec.declared.lock().unwrap().put(
        Kind::Channel,
        "robot",
        json!({"type": "dingtalk-robot", "token_secret": "token", "sign_secret": "sign",
            "url": url, "keyword": "告警", "mention": ["13800000000", "all"]}),
    );
    assert_eq!(node.post(&[("Y", "firing", 1_000)], "").await, 200);
    let receipt = node.ended(2).await.remove(1);
    assert_eq!(receipt.attempts[0].outcome.as_ref().unwrap().class, Class::Delivered);
    let shown = robot.shown().remove(0);
    assert_eq!(shown["at"]["atMobiles"], json!(["13800000000"]));
    assert_eq!(shown["at"]["isAtAll"], true);
    assert!(shown["markdown"]["text"].as_str().unwrap().contains("@13800000000"));
}

#[tokio::test]
async fn a_group_too_large_for_one_message_is_split() {
    let robot = wecom::start().await;
    let spec = json!({"type": "wecom-robot", "address_secret": "address"});
    let address = wecom::address(&robot);
    let (_shared, node) = with_channel(spec, robot.addr, &[("address", &address)]).await;
    let names: Vec<String> = (0..100).map(|n| format!("Disk_{n:03}_full")).collect();
    let alerts: Vec<_> = names.iter().map(|name| (name.as_str(), "firing", 1_000)).collect();
    assert_eq!(node.post(&alerts, "first notification").await, 200);
    let receipts = node.ended(4).await;
    assert!(receipts.iter().all(|it| it.state == State::Delivered), "{receipts:?}");
    let shown = robot.shown();
    assert_eq!((receipts.len(), shown.len(), robot.n_calls()), (4, 4, 4));
    let text: String = shown.iter().map(|it| it["markdown"]["content"].as_str().unwrap()).collect();
    for name in &names {
        assert!(text.contains(name), "{name} is not in {text}");
    }
    assert!(!serde_json::to_string(&receipts).unwrap().contains(wecom::KEY));
}
