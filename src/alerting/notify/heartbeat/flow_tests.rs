//! From heartbeats to warnings, with an in-memory cluster and real HTTP servers.

use super::{arrivals::Arrivals, failure::Failure, state::WarningRow, warn::Notice, *};
use crate::{
    flow_tests::{declared, within},
    receipt::{Filter, Receipts, State},
    testing::{Memory, Shared},
};
use serde_json::{Value, json};
use watchkeep_demo::inbox::Inbox;
use watchkeep_egress::outgoing::LookupError;
use watchkeep_model::{Kind, UnixMs, heartbeat::ALERT, secret::ReadSecretError};
use watchkeep_store::command::Space;

fn failing_dns() -> Lookup {
    Arc::new(|_| Box::pin(async { Err(LookupError::NoAddress) }))
}

fn no_secrets() -> SecretValue {
    Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned())))
}

async fn inbox() -> Inbox {
    Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap()
}

/// The heartbeat handle of node `n`.
fn heartbeat(shared: &Arc<Shared>, n: u64, lookup: Lookup) -> Heartbeat {
    Heartbeat::new(Memory::node(shared, n), Arc::new(Channels::new(lookup, no_secrets())))
}

fn check(shared: &Arc<Shared>, arrivals: Arrivals) -> PeriodicCheck {
    let heartbeat =
        Heartbeat { arrivals: Arc::new(arrivals), ..heartbeat(shared, 1, failing_dns()) };
    PeriodicCheck {
        cluster: Memory::node(shared, 1),
        heartbeat,
        prometheus: shared.prometheus.clone(),
        lookup: failing_dns(),
        secrets: no_secrets(),
        metrics: Arc::default(),
    }
}

fn beat(at: &str) -> Vec<u8> {
    let alert = json!({"labels": {"alertname": ALERT, "heartbeat": "1/prometheus"},
        "annotations": {"at": at}});
    json!({"alerts": [alert]}).to_string().into_bytes()
}

/// The message's type, and the stage that it names.
fn type_and_stage(message: &Value) -> (&str, &str) {
    let alert = &message["data"]["alerts"][0];
    assert!(alert["annotations"]["summary"].is_string(), "{message}");
    (message["type"].as_str().unwrap(), alert["labels"]["stage"].as_str().unwrap())
}

#[tokio::test]
async fn a_silent_alertmanager_is_reported_once_and_again_when_it_recovers() {
    let inbox = inbox().await;
    let mut declared = declared(&[("hook", format!("{}/hook/ops", inbox.url()))]);
    declared.members(1);
    let shared = Shared::new(declared);
    shared.prometheus.fire(NodeId(1), &[ALERT]);
    let ago = |seconds| Instant::now().checked_sub(Duration::from_secs(seconds)).unwrap();
    let check = check(&shared, Arrivals::since(ago(200)));
    check.heartbeat.arrivals.take(&beat("1.79800001e+09"), ago(100)).unwrap();
    let mut memory = leader::Memory::default();
    // No heartbeat is known yet, so none is missed: the programs may not be installed.
    check.check_as_leader(&mut memory).await.unwrap();
    let (_, mut row) = WarningRow::read(&*check.cluster).unwrap();
    row.known.insert("prometheus".to_owned());
    let (unchanged, put) = row.write(None);
    let written = check.cluster.write("test", vec![unchanged], vec![put], RPC_TIMEOUT).await;
    written.unwrap();

    for _ in 0..3 {
        check.check_as_leader(&mut memory).await.unwrap();
    }
    within("the message", inbox.arrived(1)).await;
    for at in ["1.79800002e+09", "1.79800004e+09", "1.79800006e+09"] {
        check.check_as_leader(&mut memory).await.unwrap();
        assert_eq!(inbox.messages(0).len(), 1, "the all-clear came before the heartbeat of {at}");
        assert_eq!(
            super::alerting_faults(&*check.cluster).unwrap()[0].object,
            "alerting/alertmanager"
        );
        check.heartbeat.receive(&beat(at)).unwrap();
    }
    for _ in 0..3 {
        check.check_as_leader(&mut memory).await.unwrap();
    }
    let messages = inbox.messages(0);
    let sent: Vec<_> = messages.iter().map(|message| type_and_stage(&message.body)).collect();
    assert_eq!(sent, [("alert.firing", "alertmanager"), ("alert.resolved", "alertmanager")]);
    let receipts = Receipts::new(check.cluster.clone());
    let page = receipts.page(&Filter::default(), None, 10).unwrap().receipts;
    assert!(page.iter().all(|receipt| receipt.state == State::Delivered) && page.len() == 2);
    let episodes = receipts.episodes_of(page[0].alerts[0].fingerprint).unwrap();
    assert_eq!((episodes.len(), episodes[0].span.ends_at.is_some()), (1, true));
    assert_eq!(shared.count(Space::Delivery), 0, "past the queue");
}

#[tokio::test]
async fn heartbeats_are_not_expected_with_an_external_alertmanager() {
    let inbox = inbox().await;
    let mut declared = declared(&[("hook", format!("{}/hook/ops", inbox.url()))]);
    declared.members(1);
    let shared = Shared::new(declared);
    let an_hour_ago = Instant::now().checked_sub(Duration::from_secs(3_600)).unwrap();
    let check = check(&shared, Arrivals::since(an_hour_ago));
    // It ran here before, and a warning was sent when it fell silent.
    let mut row = WarningRow::default();
    row.known.insert("prometheus".to_owned());
    row.begin(Failure::Alertmanager, UnixMs(1));
    row.warnings.get_mut("alertmanager").unwrap().is_sent = true;
    let (unchanged, put) = row.write(None);
    check.cluster.write("test", vec![unchanged], vec![put], RPC_TIMEOUT).await.unwrap();

    check.heartbeat.use_external_alertmanager();
    let mut memory = leader::Memory::default();
    for _ in 0..2 {
        check.check_as_leader(&mut memory).await.unwrap();
    }
    assert!(stages(&inbox).is_empty(), "{:?}", stages(&inbox));
    assert_eq!(
        WarningRow::read(&*check.cluster).unwrap().1.warnings.len(),
        0,
        "it would be told for ever"
    );
}

#[tokio::test]
async fn a_node_without_dns_has_another_one_send_and_no_channel_of_a_project_is_used() {
    let inbox = inbox().await;
    let port = inbox.addr.port();
    let mut declared = declared(&[("own", format!("{}/hook/shop", inbox.url()))]);
    let hook = |path: &str| json!({"type": "webhook", "url": format!("http://chat.example:{port}/{path}")});
    declared.put(Kind::Channel, "chat", hook("hook/ops"));
    let mut own = hook("hook/shop");
    own["project"] = "shop".into();
    declared.put(Kind::Channel, "own", own);
    declared.put(Kind::Channel, "unused", hook("hook/unused"));
    declared.put(Kind::Receiver, "ops", json!({"channels": ["chat", "own"]}));
    declared.members(2);
    let shared = Shared::new(declared);
    let here = std::net::IpAddr::from([127, 0, 0, 1]);
    let names: Lookup = Arc::new(move |_| Box::pin(async move { Ok(vec![here]) }));
    let other = Arc::new(heartbeat(&shared, 2, names));
    shared.services.lock().unwrap().insert(NodeId(2), other);

    let sender = heartbeat(&shared, 1, failing_dns()).sender;
    let notice = Notice { failure: Failure::Queue, since: UnixMs(1_000), over: None };
    assert_eq!(sender.send_notice(&notice).await, 1);
    let messages = inbox.messages(0);
    assert_eq!(messages.iter().map(|it| &*it.receiver).collect::<Vec<_>>(), ["ops"]);
    let receipts = Receipts::new(sender.cluster.clone());
    let receipt = receipts.page(&Filter::default(), None, 10).unwrap().receipts.remove(0);
    let nodes: Vec<u64> = receipt.attempts.iter().map(|attempt| attempt.node.0).collect();
    assert_eq!((receipt.state, nodes), (State::Delivered, vec![1, 2]));
}

/// The type and stage of each warning, in order.
fn stages(inbox: &Inbox) -> Vec<(String, String)> {
    let messages = inbox.messages(0);
    let type_and_stage = messages.iter().map(|message| type_and_stage(&message.body));
    type_and_stage.map(|(what, stage)| (what.to_owned(), stage.to_owned())).collect()
}

fn begun(stage: &str) -> (String, String) {
    ("alert.firing".to_owned(), stage.to_owned())
}

fn over(stage: &str) -> (String, String) {
    ("alert.resolved".to_owned(), stage.to_owned())
}

#[tokio::test]
async fn a_stuck_queue_is_reported_outside_the_queue_and_again_when_it_recovers() {
    let inbox = inbox().await;
    let mut declared = declared(&[("hook", format!("{}/hook/ops", inbox.url()))]);
    declared.members(1);
    let check = check(&Shared::new(declared), Arrivals::default());
    let mut memory = leader::Memory::default();
    // A message has long been due, and nothing has been sent.
    check.metrics.next_due(Some(UnixMs(1)));
    for _ in 0..2 {
        check.check_as_leader(&mut memory).await.unwrap();
    }
    assert_eq!(stages(&inbox), [begun("queue")]);
    check.metrics.moved();
    check.check_as_leader(&mut memory).await.unwrap();
    assert_eq!(stages(&inbox), [begun("queue"), over("queue")]);
}

/// Runs checks until the unreachable endpoints have been so for more than a minute.
async fn check_for_a_minute(check: &PeriodicCheck) {
    let mut memory = leader::Memory::default();
    for _ in 0..3 {
        memory = memory.aged(Duration::from_secs(31));
        check.check_as_leader(&mut memory).await.unwrap();
    }
}

#[tokio::test]
async fn an_unreachable_service_is_reported_over_the_other_channels() {
    let inbox = inbox().await;
    let first = ("first", "http://127.0.0.1:1/".to_owned());
    let mut declared = declared(&[first, ("second", format!("{}/hook/ops", inbox.url()))]);
    declared.members(1);
    check_for_a_minute(&check(&Shared::new(declared), Arrivals::default())).await;
    assert_eq!(stages(&inbox), [begun("channel")]);
    let message = &inbox.messages(0)[0].body;
    assert_eq!(message["data"]["alerts"][0]["labels"]["channel"], "first");
}

#[tokio::test]
async fn a_dns_failure_is_reported_over_a_channel_that_needs_no_dns() {
    let inbox = inbox().await;
    let named = ["a", "b"].map(|name| (name, format!("https://{name}.example:443/hook")));
    let [a, b] = named;
    let mut declared = declared(&[a, b, ("own", format!("{}/hook/ops", inbox.url()))]);
    declared.members(1);
    check_for_a_minute(&check(&Shared::new(declared), Arrivals::default())).await;
    assert_eq!(stages(&inbox), [begun("dns")]);
}

#[tokio::test]
async fn a_node_that_reaches_no_other_sends_the_warning_itself() {
    let inbox = inbox().await;
    let mut declared = declared(&[("hook", format!("{}/hook/ops", inbox.url()))]);
    declared.members(3);
    let shared = Shared::new(declared);
    let check = check(&shared, Arrivals::default());
    *shared.lost.lock().unwrap() = Some(Instant::now());
    let mut memory = without_quorum::Memory::default();
    let checks = [30, 70, 80, 90].map(Duration::from_secs);
    for lost in checks {
        check.check_without_quorum(&mut memory, Some(lost)).await;
    }
    assert_eq!(stages(&inbox), [begun("nodes")]);
    let text = inbox.messages(0)[0].body.to_string();
    assert!(["n1", "n2", "n3"].iter().all(|name| text.contains(name)), "{text}");
    *shared.lost.lock().unwrap() = None;
    check.check_without_quorum(&mut memory, None).await;
    assert_eq!(stages(&inbox), [begun("nodes"), over("nodes")]);
}
