use super::*;
use crate::{
    cluster::Cluster,
    intake::payload::parse,
    receipt::{Receipt, State},
    record::episode::Span,
    sending::related_deliveries::{FailoverGuard, FailoverLock},
    testing::{Memory, Shared, body},
};
use serde_json::json;
use std::{sync::Arc, time::Duration};
use watchkeep_base::clock::now;
use watchkeep_model::Kind;
use watchkeep_model::fixture::Declared;
use watchkeep_store::command::{Change, Space};

/// `ops` has people who get mail, and a chat that takes over.
fn ops() -> Arc<Shared> {
    let mut declared = Declared::new();
    declared.put(Kind::Channel, "chat", json!({"type": "webhook", "url": "http://chat.example/"}));
    declared.put(Kind::Receiver, "ops", json!({"channels": ["mail"], "fallback": ["chat"]}));
    Shared::new(declared)
}

/// Alerts of these names fire.
fn firing(names: &[&str]) -> Vec<Episode> {
    let alerts: Vec<_> = names.iter().map(|name| (*name, "firing", 0)).collect();
    let alerts = parse(&body(&alerts, ""), now()).unwrap().alerts.into_iter();
    let episode = |alert: watchkeep_channel::alert::Alert| {
        let starts_at = alert.starts_at;
        let seen_at = starts_at;
        let span =
            Span { number: 1, starts_at, ends_at: None, floor: None, closed_at: None, seen_at };
        Episode::new(span, alert)
    };
    alerts.map(episode).collect()
}

fn message(channel: &str, to: &str, episodes: &[Episode]) -> Delivery {
    let destination =
        Destination { channel: channel.to_owned(), to: to.to_owned(), ..Destination::default() };
    destination.delivery("ops", episodes.iter().map(Episode::item).collect(), now())
}

fn queued(delivery: &Delivery) -> Change {
    Change::PutRow(Space::Delivery, delivery.id.key(), encode(delivery))
}

/// The deliveries that follow `failed`, decided under `guard`.
async fn next(
    shared: &Arc<Shared>,
    guard: &mut FailoverGuard<'_>,
    failed: &Delivery,
    episodes: &[Episode],
) -> Vec<Delivery> {
    let state = shared.declared.lock().unwrap().state();
    let cluster: Arc<dyn Cluster> = Memory::node(shared, 1);
    let next = pass_on(&state, guard.others(&cluster, failed).await, failed, episodes, now());
    guard.decided(failed, &next, now());
    next
}

fn follows(shared: &Arc<Shared>, failed: &Delivery, episodes: &[Episode]) -> Vec<Delivery> {
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    runtime.block_on(async {
        let failover = FailoverLock::default();
        next(shared, &mut failover.lock().await, failed, episodes).await
    })
}

#[tokio::test]
async fn messages_that_fail_together_read_the_others_once() {
    let shared = ops();
    let episodes = firing(&["X"]);
    let people = ["ann", "bob", "eve"].map(|name| format!("{name}@corp.example"));
    let [ann, bob, eve] = people.each_ref().map(|to| message("mail", to, &episodes));
    for delivery in [&ann, &bob, &eve] {
        shared.put(queued(delivery));
    }
    let failover = FailoverLock::default();
    let mut first = failover.lock().await;
    let mut second = Box::pin(failover.lock());
    let mut third = Box::pin(failover.lock());
    for waits in [&mut second, &mut third] {
        assert!(tokio::time::timeout(Duration::ZERO, waits).await.is_err(), "not its turn");
    }
    assert_eq!(next(&shared, &mut first, &ann, &episodes).await, [], "the others may get it");
    drop(first);
    *shared.rows_fail.lock().unwrap() = true;
    assert_eq!(next(&shared, &mut second.await, &bob, &episodes).await, [], "so may the last one");
    let over = next(&shared, &mut third.await, &eve, &episodes).await;
    assert_eq!(over.iter().map(|it| &*it.channel).collect::<Vec<_>>(), ["chat"]);
}

#[test]
fn an_alert_that_one_of_several_recipients_got_needs_no_fallback() {
    let episodes = firing(&["X"]);
    let [ann, bob] =
        ["ann@corp.example", "bob@corp.example"].map(|to| message("mail", to, &episodes));
    for (state, n) in [(State::Pending, 0), (State::Delivered, 0), (State::Failed, 1)] {
        let shared = ops();
        let mut receipt = Receipt::of(&bob, &episodes, state, String::new());
        receipt.ended = Some(now());
        shared.put(match state {
            State::Pending => queued(&bob),
            _ => Change::PutRow(Space::Receipt, bob.id.receipt_key(), encode(&receipt)),
        });
        assert_eq!(follows(&shared, &ann, &episodes).len(), n, "{state:?}");
    }
}

#[test]
fn a_resolution_skips_channels_that_send_no_resolutions() {
    let shared = ops();
    let episodes = firing(&["X"]);
    let chat = json!({"type": "webhook", "url": "http://chat.example/", "send_resolved": false});
    shared.declared.lock().unwrap().put(Kind::Channel, "chat", chat);
    let begun = message("mail", "", &episodes);
    assert_eq!(follows(&shared, &begun, &episodes).len(), 1);
    let over = Delivery { about: NotificationKind::Resolved, ..begun };
    assert_eq!(follows(&shared, &over, &episodes), []);
}

#[test]
fn an_update_about_an_action_has_no_fallback() {
    let shared = ops();
    let mut episodes = firing(&["X", "ANN is handling X"]);
    // Updates and messages of programs are stored as closed episodes.
    episodes[1].span.closed_at = Some(now());
    let line = episodes[1].item();
    let over = |episodes: &[Episode]| -> Vec<Item> {
        let next = follows(&shared, &message("mail", "", episodes), episodes);
        next.into_iter().flat_map(|next| next.items).collect()
    };
    assert_eq!(over(&episodes[1..]), []);
    assert_eq!(over(&episodes), [episodes[0].item()]);
    episodes[1].alert.labels.insert("sender".to_owned(), "ci".to_owned());
    assert_eq!(over(&episodes[1..]), [line]);
}

#[test]
fn alerts_that_were_split_differently_go_over_the_fallback_once() {
    let shared = ops();
    let episodes = firing(&["X", "Y", "Z"]);
    let first = follows(&shared, &message("mail", "", &episodes[..2]), &episodes[..2]);
    assert_eq!(first.len(), 1);
    shared.put(queued(&first[0]));
    let second = follows(&shared, &message("robot", "", &episodes[1..]), &episodes[1..]);
    assert_eq!(second.len(), 1);
    assert_eq!(second[0].items, [episodes[2].item()]);
    assert!(follows(&shared, &message("phone", "", &episodes[..1]), &episodes[..1]).is_empty());
}
