//! Urgent and bulk deliveries that share a mail account.

use super::*;
use crate::{
    record::episode::{Episode, Span},
    sending::push::{self, Push},
};
use watchkeep_model::{fixture, person::SUBSCRIBERS};

const ON_CALL: &str = "on-call@example.org";

fn put_mail(queue: &mut Queue, id: u64, to: &str, priority: Priority) {
    let mail = Delivery { kind: "mail".into(), to: to.into(), ..delivery(id, "mail", &[id]) };
    queue.set_account("mail", Account { id: "one".into(), per_recipient: false });
    queue.put(mail, Revision(1), Severity::Critical);
    queue.set_priority(DeliveryId(id.into()), priority);
}

/// Delivers all that the limit allows at `now`, and returns the ids.
fn deliver(queue: &mut Queue, now: UnixMs) -> Vec<u128> {
    let mut ids = Vec::new();
    while let Some(id) = sent(queue.take(now, &Tuning::default())) {
        queue.release(DeliveryId(id), Some(Class::Delivered));
        ids.push(id);
    }
    ids
}

fn next_slot(queue: &Queue) -> UnixMs {
    queue.next_at(&Tuning::default()).unwrap()
}

/// Whoever is on call has had a mail, and most of sixty subscribers wait for their first.
fn with_waiting_subscribers() -> Queue {
    let mut queue = Queue::default();
    put_mail(&mut queue, 0, ON_CALL, Priority::Urgent);
    deliver(&mut queue, NOW);
    for id in 1..=60 {
        put_mail(&mut queue, id, &format!("viewer-{id}@example.org"), Priority::Bulk);
    }
    deliver(&mut queue, NOW);
    queue
}

#[test]
fn a_routed_alert_gets_the_next_slot_and_subscribers_get_the_rest() {
    let mut queue = with_waiting_subscribers();
    // A report to the same person is ahead of the alert in its lane.
    put_mail(&mut queue, 100, ON_CALL, Priority::Bulk);
    put_mail(&mut queue, 101, ON_CALL, Priority::Urgent);
    let now = next_slot(&queue);
    assert_eq!(deliver(&mut queue, now), [101]);
    while let Some(now) = queue.next_at(&Tuning::default()) {
        assert!(!deliver(&mut queue, now).is_empty());
    }
    assert_eq!(queue.depth(), (0, None));
}

#[test]
fn a_digest_keeps_its_slot_while_it_is_merged() {
    let mut queue = with_waiting_subscribers();
    put_mail(&mut queue, 100, ON_CALL, Priority::Urgent);
    put_mail(&mut queue, 101, ON_CALL, Priority::Urgent);
    let now = next_slot(&queue);
    assert!(matches!(queue.take(now, &Tuning::default()), Some(Task::Merge(_))));
    assert_eq!(queue.take(now, &Tuning::default()), None);
    queue.release(DeliveryId(100), None);
    queue.release(DeliveryId(101), None);
    put_mail(&mut queue, 100, ON_CALL, Priority::Urgent);
    assert_eq!(deliver(&mut queue, now), [100]);
    let later = next_slot(&queue);
    assert_eq!(deliver(&mut queue, later).len(), 1);
}

#[test]
fn an_alert_that_is_not_due_delays_no_subscriber() {
    let mut queue = with_waiting_subscribers();
    put_mail(&mut queue, 100, ON_CALL, Priority::Urgent);
    queue.gather(DeliveryId(100), UnixMs(600_000));
    let now = next_slot(&queue);
    assert!(matches!(deliver(&mut queue, now)[..], [1..=60]));
}

fn message(severity: &'static str) -> Episode {
    let push = Push {
        receiver: "ops".into(),
        title: "Weekly report".into(),
        text: String::new(),
        severity,
        links: Vec::new(),
        sender: "Watchkeep".into(),
        key: None,
    };
    push::episode(&fixture::cluster(1), &push, NOW)
}

#[test]
fn only_subscriptions_and_routine_messages_are_bulk() {
    let alert = || Episode { span: Span::after(None, NOW, NOW), ..message("warning") };
    let mut notice = message("warning");
    notice.alert.labels.remove("sender");
    for (receiver, episodes, expected) in [
        ("ops", vec![alert()], Priority::Urgent),
        ("ops", vec![notice], Priority::Urgent),
        ("ops", vec![message("critical")], Priority::Urgent),
        ("ops", vec![message("warning"), alert()], Priority::Urgent),
        ("ops", vec![message("warning")], Priority::Bulk),
        ("subscriber/viewer", vec![alert()], Priority::Bulk),
        (SUBSCRIBERS, vec![alert()], Priority::Bulk),
    ] {
        let mail = Delivery { receiver: receiver.into(), ..delivery(1, "mail", &[1]) };
        assert_eq!(Priority::of(&mail, &episodes), expected, "{receiver}: {episodes:?}");
    }
}
