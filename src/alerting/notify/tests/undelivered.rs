//! Messages that a service refuses: bounded retries, the fallback, the daily limit, and the notice of a final failure.

use crate::{
    flow_tests::{Node, declared, tuning, within},
    receipt::{Receipt, State},
    sending::schedule::Tuning,
    testing::Shared,
};
use serde_json::{Value, json};
use std::{net::SocketAddr, sync::Arc, time::Duration};
use watchkeep_channel::testing::faulty::{FakeResponse, Faulty};
use watchkeep_demo::inbox::Inbox;
use watchkeep_model::{Kind, fixture::Declared};

const UNKNOWN_CODE: &str = r#"{"errcode": 987654, "errmsg": "never seen"}"#;
const PHONE_OFF: &str = r#"{"sid": "SM1", "status": "undelivered", "error_code": 30003}"#;

/// Receiver `ops` with `receiver` as its spec. `vendor` leads to `service`; `chat`, `admin` and `unrelated` are webhooks.
struct Site {
    shared: Arc<Shared>,
    inbox: Inbox,
    service: Faulty,
}

impl Site {
    async fn new(vendor: Value, response: FakeResponse, receiver: Value) -> Self {
        Self::with(vendor, response, receiver, |_| Vec::new()).await
    }

    /// `more` returns further addresses that may be reached.
    async fn with(
        mut vendor: Value,
        response: FakeResponse,
        receiver: Value,
        more: impl FnOnce(&mut Declared) -> Vec<SocketAddr>,
    ) -> Self {
        let service = Faulty::start(vec![response]).await;
        let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
        let hook = |name| (name, format!("{}/hook/{name}", inbox.url()));
        vendor["url"] = format!("http://{}", service.addr).into();
        let own = ("vendor", format!("http://{}/", service.addr));
        let mut declared: Declared =
            declared(&[own, hook("chat"), hook("admin"), hook("unrelated")]);
        declared.put(Kind::Channel, "vendor", vendor);
        declared.put(Kind::Secret, "token", json!({}));
        declared.put(Kind::Receiver, "ops", receiver);
        declared.put(Kind::Receiver, "others", json!({"channels": ["unrelated"]}));
        declared.put(Kind::User, "root", json!({"role": "admin"}));
        declared.put(Kind::Contact, "root", json!({"channels": ["admin"]}));
        let allow = [more(&mut declared), vec![service.addr, inbox.addr]].concat();
        declared.put(Kind::Settings, "default", json!({"outgoing": {"allow": allow}}));
        Self { shared: Shared::new(declared), inbox, service }
    }

    async fn start(&self, wait: Duration) -> Node {
        let node =
            Node::start_with(&self.shared, 1, Tuning { waits: vec![wait], ..tuning() }).await;
        super::robot::set(&self.shared, &node, "token", "0123456789").await;
        node
    }

    /// `HOOK: ALERT STATUS` of all messages, sorted.
    async fn messages(&self, n: u64) -> Vec<String> {
        within("the messages", self.inbox.arrived(n)).await;
        let line = |message: &watchkeep_demo::inbox::Message| {
            let alert = &message.body["data"]["alerts"][0];
            let name = &alert["labels"]["alertname"];
            let status = &alert["status"];
            format!("{}: {} {}", message.receiver, name.as_str().unwrap(), status.as_str().unwrap())
        };
        let mut lines: Vec<String> = self.inbox.messages(0).iter().map(line).collect();
        lines.sort();
        lines
    }
}

fn robot() -> Value {
    json!({"type": "dingtalk-robot", "token_secret": "token"})
}

fn phone() -> Value {
    json!({"type": "twilio-sms", "account": "AC1", "token_secret": "token", "from": "+15550100001",
        "to": ["+15550100002"]})
}

const SHORT: Duration = Duration::from_millis(20);
const LONG: Duration = Duration::from_secs(200);
const NOTICE: &str = "Channel vendor did not deliver a message for ops firing";

fn is_idle(n_failed: usize) -> impl Fn(&[Receipt]) -> bool {
    move |all| {
        let count = |state| all.iter().filter(|it| it.state == state).count();
        count(State::Failed) >= n_failed && count(State::Pending) == 0
    }
}

#[tokio::test]
async fn after_an_unknown_code_the_fallback_begins_at_once_and_the_channel_is_retried() {
    let receiver = json!({"channels": ["vendor"], "fallback": ["chat"]});
    let site = Site::new(robot(), FakeResponse::status(200, UNKNOWN_CODE), receiver).await;
    let node = site.start(LONG).await;
    for (name, n) in [("X", 1), ("Y", 2)] {
        assert_eq!(node.post(&[(name, "firing", 1_000)], "").await, 200);
        site.messages(n).await;
    }
    assert_eq!(site.messages(2).await, ["chat: X firing", "chat: Y firing"]);
    let receipts = node.ended(2).await;
    let own = receipts.iter().filter(|it| it.channel == "vendor");
    assert_eq!(
        own.map(|it| (it.state, it.n_attempts)).collect::<Vec<_>>(),
        [(State::Pending, 1); 2]
    );
}

#[tokio::test]
async fn the_fallback_gets_one_message_however_often_the_channel_is_retried() {
    let receiver = json!({"channels": ["vendor"], "fallback": ["chat"]});
    let site = Site::new(robot(), FakeResponse::status(200, UNKNOWN_CODE), receiver).await;
    let node = site.start(SHORT).await;
    assert_eq!(node.post(&[("X", "firing", 1_000)], "").await, 200);
    node.receipts(is_idle(1)).await;
    // The second of the nine attempts is followed by the message without its optional parts.
    assert_eq!(
        (site.service.requests().len(), site.messages(1).await),
        (9 + 1, vec!["chat: X firing".to_owned()])
    );
}

#[tokio::test]
async fn an_undeliverable_alert_and_its_resolution_go_to_the_admins() {
    let hook = json!({"type": "webhook"});
    let site =
        Site::new(hook, FakeResponse::status(404, ""), json!({"channels": ["vendor"]})).await;
    let node = site.start(SHORT).await;
    for (status, n_failed) in [("firing", 1), ("resolved", 2)] {
        assert_eq!(node.post(&[("X", status, 1_000)], "").await, 200);
        node.receipts(is_idle(n_failed)).await;
    }
    let notice = format!("admin: {NOTICE}");
    assert_eq!(site.messages(3).await, [&notice, "admin: X firing", "admin: X resolved"]);
}

#[tokio::test]
async fn a_receiver_with_another_channel_and_the_admins_get_one_notice_and_nobody_else() {
    let hook = json!({"type": "webhook"});
    let receiver = json!({"channels": ["vendor", "chat"]});
    let site = Site::new(hook, FakeResponse::status(404, ""), receiver).await;
    let node = site.start(SHORT).await;
    for (name, n_failed) in [("X", 1), ("Y", 2)] {
        assert_eq!(node.post(&[(name, "firing", 1_000)], "").await, 200);
        node.receipts(is_idle(n_failed)).await;
    }
    let admin = format!("admin: {NOTICE}");
    let chat = format!("chat: {NOTICE}");
    assert_eq!(site.messages(4).await, [&admin, &chat, "chat: X firing", "chat: Y firing"]);
}

#[tokio::test]
async fn the_admins_get_an_alert_whose_fallback_has_failed_before_its_last_channel() {
    let unknown = r#"{"error": "Conflict", "errorDescription": "never seen"}"#;
    let slow = Faulty::start(vec![FakeResponse::status(409, unknown)]).await;
    let receiver = json!({"channels": ["push"], "fallback": ["vendor"]});
    let site = Site::with(
        json!({"type": "webhook"}),
        FakeResponse::status(404, ""),
        receiver,
        |declared| {
            let url = format!("http://{}", slow.addr);
            declared.put(
                Kind::Channel,
                "push",
                json!({"type": "gotify", "url": url, "token_secret": "token"}),
            );
            // The admin's preferred channel is the broken one.
            declared.put(Kind::Contact, "root", json!({"channels": ["vendor", "admin"]}));
            vec![slow.addr]
        },
    )
    .await;
    let node = site.start(SHORT).await;
    for (status, n_failed) in [("firing", 2), ("resolved", 5)] {
        assert_eq!(node.post(&[("X", status, 1_000)], "").await, 200);
        node.receipts(is_idle(n_failed)).await;
    }
    let mut alerts = site.messages(2).await;
    alerts.retain(|line| !line.contains("did not deliver"));
    assert_eq!(alerts, ["admin: X firing", "admin: X resolved"]);
}

#[tokio::test]
async fn a_paid_message_is_not_retried_once_its_alert_is_over() {
    let mut phone = phone();
    phone["send_resolved"] = false.into();
    let site =
        Site::new(phone, FakeResponse::status(201, PHONE_OFF), json!({"channels": ["vendor"]}))
            .await;
    let node = site.start(Duration::from_secs(4)).await;
    assert_eq!(node.post(&[("X", "firing", 1_000)], "").await, 200);
    site.service.received(1).await;
    assert_eq!(node.post(&[("X", "resolved", 1_000)], "").await, 200);
    let receipts = node.receipts(is_idle(1)).await;
    assert_eq!(
        (receipts[0].n_attempts, &*receipts[0].reason),
        (1, "the alert ended before the message could be delivered")
    );
}

#[tokio::test]
async fn messages_over_the_daily_limit_go_to_the_fallback_also_under_the_next_leader() {
    let hook = json!({"type": "webhook", "daily_limit": 2});
    let receiver = json!({"channels": ["vendor"], "fallback": ["chat"]});
    let site = Site::new(hook, FakeResponse::status(200, ""), receiver).await;
    let node = site.start(SHORT).await;
    for (name, n) in [("A", 1), ("B", 2)] {
        assert_eq!(node.post(&[(name, "firing", 1_000)], "").await, 200);
        node.ended(n).await;
    }
    node.kill();
    let node = site.start(SHORT).await;
    assert_eq!(node.post(&[("C", "firing", 1_000)], "").await, 200);
    let receipts = node.receipts(is_idle(1)).await;
    assert_eq!(
        (site.service.requests().len(), site.messages(1).await),
        (2, vec!["chat: C firing".to_owned()])
    );
    assert!(receipts.iter().any(|it| it.reason.contains("`daily_limit` of 2")), "{receipts:#?}");
}
