//! Alerts that come while the node has no quorum.

use super::*;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Starts a node that uses its spool after `seconds` without quorum.
async fn start_with_hold(shared: &Arc<Shared>, number: u64, seconds: u64) -> Node {
    let hold = Duration::from_secs(seconds);
    Node::start_with(shared, number, Tuning { hold, ..tuning() }).await
}

#[tokio::test]
async fn when_neither_cluster_nor_spool_takes_it_nothing_is_kept_and_the_sender_has_to_come_back() {
    let inbox = inbox().await;
    let shared = Shared::new(declared(&[("hook", hook(&inbox))]));
    let node = start_with_hold(&shared, 1, 1).await;
    *shared.rows_fail.lock().unwrap() = true;
    let response = node.notify.intake.accept("ops", &body(&[("X", "firing", 1_000)], "")).await;
    assert_eq!((response.status, shared.count(Space::Episode)), (503, 0));
    assert!(response.text.starts_with("alerts are not stored: no quorum, and storage failed"));
    *shared.rows_fail.lock().unwrap() = false;
    assert_eq!(node.post(&[("X", "firing", 1_000)], "").await, 200);
    within("the message", inbox.arrived(1)).await;
    assert_eq!((node.ended(1).await.len(), inbox.messages(0).len()), (1, 1));
}

#[tokio::test]
async fn without_quorum_alerts_are_sent_from_the_spool_and_merged_later() {
    let inbox = inbox().await;
    let shared = Shared::new(declared(&[("hook", hook(&inbox))]));
    let nodes = [Node::start(&shared, 1).await, start_with_hold(&shared, 2, 1).await];
    *shared.lost.lock().unwrap() = Instant::now().checked_sub(Duration::from_secs(9));
    assert_eq!(nodes[1].post(&[("X", "firing", 1_000)], "").await, 200);
    within("the local message", inbox.arrived(1)).await;
    assert_eq!(inbox.messages(0)[0].body["data"]["local"], true);
    assert_eq!(shared.count(Space::Episode), 0);
    *shared.lost.lock().unwrap() = None;
    let receipts = nodes[0].ended(1).await;
    assert!(receipts[0].local && receipts[0].state == State::Delivered, "{receipts:?}");
    // The cluster knows that it was sent, so a second Alertmanager's copy sends nothing. The resolution does.
    assert_eq!(nodes[0].post(&[("X", "firing", 1_000)], "").await, 200);
    assert_eq!(nodes[0].post(&[("X", "resolved", 1_000)], "").await, 200);
    within("the end", inbox.arrived(2)).await;
    let receipts = nodes[0].ended(2).await;
    assert_eq!((receipts.len(), inbox.messages(0).len()), (2, 2));
    assert_eq!(names(&inbox.messages(1)[0].body), ["X resolved"]);
}

#[tokio::test(start_paused = true)]
async fn a_large_webhook_is_not_spooled_while_its_parts_are_committed() {
    let shared = Shared::new(declared(&[]));
    let node = start_with_hold(&shared, 1, 1).await;
    // Each part takes 0.6 s, and all three longer than the hold.
    let mut last = tokio::time::Instant::now();
    *shared.before_write.lock().unwrap() = Some(Box::new(move |why| {
        if why == "alerts received" {
            if last.elapsed() < Duration::from_millis(600) {
                return Err(WriteError::NoQuorum("test".into()));
            }
            last = tokio::time::Instant::now();
        }
        Ok(())
    }));
    let names: Vec<_> =
        (0..=2 * watchkeep_channel::message::MAX_ITEMS).map(|n| format!("X{n}")).collect();
    let alerts: Vec<_> = names.iter().map(|name| (name.as_str(), "firing", 1_000)).collect();
    assert_eq!(node.post(&alerts, "").await, 200);
    assert_eq!(shared.count(Space::Episode), names.len());
}

/// Restores the quorum on the second reachability check.
struct RestoresQuorum {
    service: Arc<dyn Service>,
    shared: Arc<Shared>,
    times: AtomicUsize,
}

impl Service for RestoresQuorum {
    fn handle(
        &self,
        from: NodeId,
        method: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        if method == local::reachability::METHOD && self.times.fetch_add(1, Ordering::Relaxed) == 1
        {
            *self.shared.lost.lock().unwrap() = None;
        }
        self.service.handle(from, method, body)
    }
}

#[tokio::test]
async fn a_node_that_reaches_the_others_lets_the_cluster_send() {
    let inbox = inbox().await;
    let shared = Shared::new(declared(&[("hook", hook(&inbox))]));
    shared.declared.lock().unwrap().members(3);
    let nodes = [Node::start(&shared, 1).await, start_with_hold(&shared, 2, 2).await];
    let service = nodes[0].notify.service();
    let wrapper = RestoresQuorum { service, shared: shared.clone(), times: AtomicUsize::default() };
    shared.services.lock().unwrap().insert(NodeId(1), Arc::new(wrapper));
    *shared.lost.lock().unwrap() = Instant::now().checked_sub(Duration::from_secs(9));
    assert_eq!(nodes[1].post(&[("X", "firing", 1_000)], "").await, 200);
    within("the message", inbox.arrived(1)).await;
    assert_eq!(inbox.messages(0)[0].body["data"]["local"], false);
}

#[tokio::test]
async fn the_cluster_sends_what_the_spool_could_not() {
    let inbox = inbox().await;
    inbox.set_mode(Mode { status: 503, delay_ms: 0 });
    let shared = Shared::new(declared(&[("hook", hook(&inbox))]));
    let node = start_with_hold(&shared, 1, 1).await;
    *shared.lost.lock().unwrap() = Instant::now().checked_sub(Duration::from_secs(9));
    assert_eq!(node.post(&[("X", "firing", 1_000)], "").await, 200);
    let has_failed = || node.notify.metrics.snapshot().attempts[&("webhook", "retry")] > 0;
    eventually("a failed attempt", has_failed).await;
    inbox.set_mode(Mode { status: 200, delay_ms: 0 });
    *shared.lost.lock().unwrap() = None;
    within("the message", inbox.arrived(1)).await;
    node.ended(1).await;
    assert_eq!(inbox.messages(0).len(), 1);
}

#[tokio::test]
async fn request_that_comes_as_quorum_is_lost_is_held_and_then_spooled() {
    let inbox = inbox().await;
    let shared = Shared::new(declared(&[("hook", hook(&inbox))]));
    let node = start_with_hold(&shared, 1, 1).await;
    *shared.lost.lock().unwrap() = Some(Instant::now());
    let began = Instant::now();
    assert_eq!(node.post(&[("X", "firing", 1_000)], "").await, 200);
    assert!(began.elapsed() >= Duration::from_millis(900), "{:?}", began.elapsed());
    assert_eq!(node.notify.metrics.snapshot().webhooks["spooled"], 1);
}
