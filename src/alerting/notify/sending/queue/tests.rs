//! The order and timing in which the queue releases deliveries.

mod priorities;
mod rate_limited;

use super::*;
use crate::record::person::InPerson;
use watchkeep_channel::{alert::Fingerprint, message::NotificationKind, outcome::Outcome};
use watchkeep_model::NodeId;

fn delivery(id: u64, channel: &str, alerts: &[u64]) -> Delivery {
    let item = |n: &u64| Item { fingerprint: Fingerprint(*n), episode: 1 };
    Delivery {
        id: DeliveryId(id.into()),
        created: UnixMs(0),
        receiver: "ops".into(),
        channel: channel.into(),
        kind: "webhook".into(),
        to: String::new(),
        about: NotificationKind::Firing,
        group_labels: Default::default(),
        items: alerts.iter().map(item).collect(),
        truncated_alerts: 0,
        merged: 0,
        omitted: 0,
        expires_at: UnixMs(9_000_000),
        next_at: UnixMs(0),
        n_attempts: 0,
        attempts: Vec::new(),
        local: false,
        person: None,
        changes: None,
    }
}

fn sent(task: Option<Task>) -> Option<u128> {
    match task? {
        Task::Send(delivery, _) => Some(delivery.id.0),
        Task::Merge(_) | Task::GiveUp(..) => panic!("nothing to merge, nor to give up"),
    }
}

const NOW: UnixMs = UnixMs(1_000);

#[test]
fn full_lane_holds_up_no_other_and_order_is_kept_where_episodes_are_shared() {
    let tuning = Tuning { per_channel: 2, ..Tuning::default() };
    let mut queue = Queue::default();
    for (id, channel, alert) in [(1, "a", 1), (2, "a", 1), (3, "a", 2), (4, "a", 3), (5, "b", 1)] {
        queue.put(delivery(id, channel, &[alert]), Revision(1), Severity::Warning);
    }
    let mut taken: Vec<_> = std::iter::from_fn(|| sent(queue.take(NOW, &tuning))).collect();
    taken.sort_unstable();
    assert_eq!(taken, [1, 3, 5]);
    queue.release(DeliveryId(1), Some(Class::Delivered));
    assert_eq!(sent(queue.take(NOW, &tuning)), Some(2));
    assert_eq!(queue.depth(), (4, Some(DeliveryId(2))));
}

#[test]
fn limit_blocks_its_lane_also_when_read_back_from_the_row() {
    let mut queue = Queue::default();
    let mut limited = delivery(1, "a", &[1]);
    limited.begin(UnixMs(0), NodeId(1), 1);
    limited.end(Outcome::new(Class::Limited, ""));
    limited.next_at = UnixMs(60_000);
    queue.put(limited, Revision(1), Severity::Warning);
    queue.put(delivery(2, "a", &[2]), Revision(1), Severity::Warning);
    assert_eq!(queue.take(NOW, &Tuning::default()), None);
    assert_eq!(queue.next_at(&Tuning::default()), Some(UnixMs(60_000)));
    assert!(queue.take(UnixMs(60_000), &Tuning::default()).is_some());
}

#[test]
fn a_gathering_message_takes_along_only_its_like_and_delays_no_other() {
    let mut queue = Queue::default();
    let tuning = Tuning::default();
    let resolved = Delivery { about: NotificationKind::Resolved, ..delivery(3, "a", &[3]) };
    let all = [delivery(1, "a", &[1]), delivery(2, "a", &[2]), resolved, delivery(4, "a", &[4])];
    for delivery in all {
        queue.put(delivery, Revision(1), Severity::Warning);
    }
    for (id, until) in [(1, 35_000), (2, 60_000), (3, 50_000)] {
        queue.gather(DeliveryId(id), UnixMs(until));
    }
    assert_eq!(sent(queue.take(NOW, &tuning)), Some(4));
    assert_eq!(queue.take(NOW, &tuning), None);
    let Some(Task::Merge(merged)) = queue.take(UnixMs(35_000), &tuning) else { panic!("no merge") };
    assert_eq!(merged.iter().map(|(it, _)| it.id.0).collect::<Vec<_>>(), [1, 2]);
    assert_eq!(sent(queue.take(UnixMs(50_000), &tuning)), Some(3));
}

/// A delivery for `receiver` with a fallback after five minutes.
fn followed(id: u64, receiver: &str) -> Delivery {
    let receiver = receiver.to_owned();
    Delivery { receiver, expires_at: UnixMs(300_000), ..delivery(id, "a", &[id]) }
}

#[test]
fn a_delivery_with_a_fallback_does_not_wait_for_a_long_limit() {
    let mut queue = Queue::default();
    let tuning = Tuning::default();
    let mut limited = delivery(1, "a", &[1]);
    limited.begin(UnixMs(0), NodeId(1), 1);
    limited.end(Outcome::new(Class::Limited, ""));
    limited.next_at = UnixMs(3_600_000);
    for waiting in [limited, followed(2, "ops"), delivery(3, "a", &[3])] {
        queue.put(waiting, Revision(1), Severity::Warning);
    }
    assert_eq!(queue.take(UnixMs(299_999), &tuning), None);
    let given_up = queue.take(UnixMs(300_000), &tuning);
    assert!(matches!(given_up, Some(Task::GiveUp(it, _)) if it.id == DeliveryId(2)));
    queue.release(DeliveryId(2), None);
    assert_eq!(queue.take(UnixMs(300_000), &tuning), None);
}

#[test]
fn deliveries_with_a_fallback_are_merged_only_within_their_receiver() {
    let tuning = Tuning { merge_any: 2, ..Tuning::default() };
    let mut queue = Queue::default();
    let others = [delivery(2, "a", &[2]), followed(3, "shop"), delivery(5, "a", &[5])];
    for waiting in [followed(1, "ops"), followed(4, "ops")].into_iter().chain(others) {
        queue.put(waiting, Revision(1), Severity::Warning);
    }
    let mut merged = || match queue.take(NOW, &tuning) {
        Some(Task::Merge(all)) => all.iter().map(|(it, _)| it.id.0).collect(),
        other => vec![sent(other).unwrap()],
    };
    assert_eq!([merged(), merged(), merged()], [vec![1, 4], vec![2, 5], vec![3]]);
}

#[test]
fn failing_channel_is_tried_one_at_a_time_and_its_backlog_is_merged() {
    let tuning = Tuning { merge_failing: 3, ..Tuning::default() };
    let mut queue = Queue::default();
    queue.put(delivery(1, "a", &[1]), Revision(1), Severity::Warning);
    assert_eq!(sent(queue.take(NOW, &tuning)), Some(1));
    queue.release(DeliveryId(1), Some(Class::Retry));
    for id in 2..4 {
        queue.put(delivery(id, "a", &[id]), Revision(1), Severity::Warning);
    }
    assert_eq!(sent(queue.take(NOW, &tuning)), Some(2));
    assert_eq!(queue.take(NOW, &tuning), None);
    queue.release(DeliveryId(2), Some(Class::Unknown));
    for id in 4..6 {
        queue.put(delivery(id, "a", &[id]), Revision(1), Severity::Warning);
    }
    let Some(Task::Merge(all)) = queue.take(NOW, &tuning) else { panic!("a merge is due") };
    assert_eq!(all.iter().map(|(d, _)| d.id.0).collect::<Vec<_>>(), [3, 4, 5]);
}

#[test]
fn backlog_is_merged_only_as_far_as_one_message_names_it() {
    let tuning = Tuning { merge_any: 3, ..Tuning::default() };
    let mut queue = Queue::default();
    for id in 1..=3 {
        let alerts: Vec<u64> = (id * 200..(id + 1) * 200).collect();
        queue.put(delivery(id, "a", &alerts), Revision(1), Severity::Warning);
    }
    let Some(Task::Merge(all)) = queue.take(NOW, &tuning) else { panic!("a merge is due") };
    assert_eq!(all.iter().map(|(d, _)| d.id.0).collect::<Vec<_>>(), [1, 2]);
    assert_eq!(sent(queue.take(NOW, &tuning)), Some(3));
}

#[test]
fn deliveries_delayed_by_quiet_hours_are_merged_and_not_late() {
    let mut queue = Queue::default();
    let night = |id: u64| {
        let person = InPerson { quiet_until: Some(NOW), ..InPerson::default() };
        let person = Some(Box::new(person));
        Delivery { next_at: NOW, person, ..delivery(id, "mail", &[id]) }
    };
    (1..=3).for_each(|id| queue.put(night(id), Revision(1), Severity::Warning));
    queue.put(delivery(4, "mail", &[4]), Revision(1), Severity::Warning);
    assert_eq!(queue.depth(), (4, Some(DeliveryId(4))));
    let before = UnixMs(NOW.0 - 1);
    assert_eq!(sent(queue.take(before, &Tuning::default())), Some(4));
    assert_eq!(queue.take(before, &Tuning::default()), None);
    let Some(Task::Merge(all)) = queue.take(NOW, &Tuning::default()) else {
        panic!("a digest is due")
    };
    assert_eq!(all.iter().map(|(it, _)| it.id.0).collect::<Vec<_>>(), [1, 2, 3]);
    // Merged it is one message like others.
    all.iter().for_each(|(it, _)| queue.release(it.id, None));
    queue.put(night(1), Revision(2), Severity::Warning);
    assert_eq!(sent(queue.take(NOW, &Tuning::default())), Some(1));
}

#[test]
fn a_new_delivery_goes_at_once_if_nothing_blocks_it() {
    let tuning = Tuning { per_channel: 2, ..Tuning::default() };
    let mut queue = Queue::default();
    let new = delivery(9, "a", &[9]);
    let free =
        |queue: &Queue| (0..3).filter(|ahead| queue.is_free_for(&new, *ahead, &tuning)).count();
    assert_eq!(free(&queue), 2);
    queue.put(delivery(1, "a", &[1]), Revision(1), Severity::Warning);
    assert_eq!(free(&queue), 0, "one waits");
    assert_eq!(sent(queue.take(NOW, &tuning)), Some(1));
    assert_eq!(free(&queue), 1);
    queue.release(DeliveryId(1), Some(Class::Retry));
    assert_eq!(free(&queue), 0, "it fails");
    let robot = Delivery { kind: "dingtalk-robot".into(), ..delivery(9, "b", &[9]) };
    assert!(!queue.is_free_for(&robot, 0, &tuning));
}

#[test]
fn deliveries_that_share_an_alert_are_found() {
    let mut queue = Queue::default();
    for (id, channel, alerts) in [(1, "a", &[1, 2][..]), (2, "a", &[3]), (3, "b", &[1])] {
        queue.put(delivery(id, channel, alerts), Revision(1), Severity::Warning);
    }
    let item = Item { fingerprint: Fingerprint(1), episode: 2 };
    let found = queue.before(&delivery(9, "a", &[]), [item].into_iter());
    assert_eq!(found.into_keys().collect::<Vec<_>>(), [DeliveryId(1)]);
}

#[test]
fn once_a_channel_takes_messages_again_nothing_waits_any_longer() {
    let mut queue = Queue::default();
    for id in 1..=4 {
        let mut tried = delivery(id, "a", &[id]);
        tried.begin(UnixMs(0), NodeId(1), 1);
        tried.end(Outcome::new(Class::Retry, ""));
        tried.next_at = UnixMs(if id == 1 { 0 } else { 600_000 });
        queue.put(tried, Revision(1), Severity::Warning);
    }
    let night = InPerson { quiet_until: Some(UnixMs(900_000)), ..InPerson::default() };
    let night = Some(Box::new(night));
    let asleep = Delivery { person: night, next_at: UnixMs(900_000), ..delivery(5, "a", &[5]) };
    queue.put(asleep, Revision(1), Severity::Warning);
    assert_eq!(sent(queue.take(NOW, &Tuning::default())), Some(1));
    queue.release(DeliveryId(1), Some(Class::Retry));
    let again = delivery(1, "a", &[1]);
    queue.put(again, Revision(2), Severity::Warning);
    assert_eq!(sent(queue.take(NOW, &Tuning::default())), Some(1));
    assert_eq!(queue.next_at(&Tuning::default()), None, "one at a time");
    queue.release(DeliveryId(1), Some(Class::Delivered));
    let mut rest: Vec<_> =
        std::iter::from_fn(|| sent(queue.take(NOW, &Tuning::default()))).collect();
    rest.sort_unstable();
    assert_eq!(rest, [2, 3, 4]);
    assert_eq!(queue.next_at(&Tuning::default()), Some(UnixMs(900_000)));
}

#[test]
fn the_counters_match_the_entries() {
    let mut queue = Queue::default();
    let counted = |queue: &Queue| {
        let there = || queue.entries.values().map(|entry| &entry.delivery);
        let waits = |it: &&Delivery| it.is_delayed() && !queue.is_busy(it.id);
        let n_delayed: usize = queue.lanes.values().map(|lane| lane.n_delayed).sum();
        assert_eq!(queue.n_new, there().filter(|it| it.changes.is_none()).count());
        assert_eq!(n_delayed, there().filter(waits).count());
    };
    let any = |id: u64| {
        let person = InPerson { quiet_until: Some(NOW), ..InPerson::default() };
        let person = (id.is_multiple_of(2)).then(|| Box::new(person));
        let changes = (id.is_multiple_of(3)).then(|| "m".to_owned());
        Delivery { person, changes, ..delivery(id, "mail", &[id]) }
    };
    for revision in 1..=2 {
        (1..=12).for_each(|id| queue.put(any(id), Revision(revision), Severity::Warning));
        counted(&queue);
    }
    while let Some(task) = queue.take(NOW, &Tuning::default()) {
        counted(&queue);
        let ids = match task {
            Task::Send(one, _) => vec![one.id],
            Task::Merge(all) => all.iter().map(|(one, _)| one.id).collect(),
            Task::GiveUp(..) => panic!("no service has asked to wait"),
        };
        ids.iter().for_each(|id| queue.remove(*id));
        ids.iter().for_each(|id| queue.release(*id, Some(Class::Delivered)));
        counted(&queue);
    }
    assert_eq!(queue.depth(), (0, None));
}

#[test]
fn an_earlier_episode_gets_one_attempt_before_a_later_one() {
    let tuning = Tuning::default();
    let mut queue = Queue::default();
    let end = Delivery {
        about: NotificationKind::Resolved,
        next_at: UnixMs(600_000),
        ..delivery(1, "a", &[1])
    };
    let mut relapse = delivery(2, "a", &[1]);
    relapse.items[0].episode = 2;
    queue.put(end.clone(), Revision(1), Severity::Warning);
    queue.put(relapse.clone(), Revision(1), Severity::Warning);
    assert_eq!([(); 2].map(|()| sent(queue.take(NOW, &tuning))), [Some(1), None]);
    queue.release(end.id, Some(Class::Retry));
    queue.put(end.clone(), Revision(2), Severity::Warning);
    assert_eq!(sent(queue.take(NOW, &tuning)), Some(2));
    assert_eq!(queue.before(&relapse, relapse.items.iter().copied()), [(end.id, end.items)].into());
}
