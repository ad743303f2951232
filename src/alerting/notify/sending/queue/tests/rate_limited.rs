//! The queue with rate-limited services.

use super::*;
use crate::sending::queue::choice::DIGESTS;

#[test]
fn a_storm_goes_as_digests_at_once_and_the_next_leader_knows_what_was_sent() {
    let tuning = Tuning::default();
    let rate_limit = channel::rate_limit("dingtalk-robot").unwrap();
    let sent = sent_all(&mut filled("dingtalk-robot", 100), NOW, 100);
    assert!(
        sent.iter().all(|(at, named)| *at == 0 && *named <= rate_limit.alerts_at_once),
        "{sent:?}"
    );
    assert!(sent.len() <= rate_limit.per_minute - DIGESTS, "{sent:?}");
    let mut next = Queue::default();
    let mut sent = SendWindow::default();
    (0..rate_limit.per_minute).for_each(|_| sent.add(NOW));
    let key = ("robot".to_owned(), String::new());
    next.restore_sent(HashMap::from([(key, (rate_limit, sent))]), NOW);
    let kind = "dingtalk-robot".to_owned();
    next.put(Delivery { kind, ..delivery(200, "robot", &[1]) }, Revision(1), Severity::Warning);
    assert_eq!(next.take(NOW, &tuning), None);
    assert_eq!(next.next_at(&tuning), Some(UnixMs(NOW.0 + 60_000)));
}

/// Sends all that is due from `now` on, as fast as may be: when each message went, and how many
/// alerts it named.
fn sent_all(queue: &mut Queue, mut now: UnixMs, n_alerts: usize) -> Vec<(u64, usize)> {
    let mut sent = Vec::new();
    while sent.iter().map(|(_, named)| named).sum::<usize>() < n_alerts {
        match queue.take(now, &Tuning::default()) {
            Some(Task::Send(delivery, _)) => {
                sent.push((now.0 - NOW.0, delivery.items.len()));
                queue.release(delivery.id, Some(Class::Delivered));
            }
            Some(Task::Merge(all)) => {
                let mut into = all[0].0.clone();
                into.items = all.iter().flat_map(|(it, _)| it.items.clone()).collect();
                all.iter().for_each(|(it, _)| queue.release(it.id, None));
                queue.put(into, Revision(2), Severity::Warning);
            }
            Some(Task::GiveUp(..)) => panic!("no service has asked to wait"),
            None => now = queue.next_at(&Tuning::default()).unwrap(),
        }
    }
    sent
}

fn filled(kind: &str, n: u64) -> Queue {
    let mut queue = Queue::default();
    for id in 1..=n {
        let kind = kind.to_owned();
        queue.put(
            Delivery { kind, ..delivery(id, "robot", &[id]) },
            Revision(1),
            Severity::Warning,
        );
    }
    queue
}

#[test]
fn five_hundred_alerts_are_named_within_the_minute_of_a_robot_with_short_messages() {
    let rate_limit = channel::rate_limit("wecom-robot").unwrap();
    let sent = sent_all(&mut filled("wecom-robot", 500), NOW, 500);
    assert!(sent.iter().all(|(_, named)| *named <= rate_limit.alerts_at_once), "{sent:?}");
    assert!(sent.len() <= rate_limit.per_minute && sent.last().unwrap().0 < 60_000, "{sent:?}");
    // A few are still sent singly.
    let few = sent_all(&mut filled("wecom-robot", 5), NOW, 5);
    assert_eq!(few, [(0, 1); 5]);
}

#[test]
fn deliveries_that_wait_for_a_required_gap_are_merged() {
    let rate_limit = channel::rate_limit("slack").unwrap();
    let sent = sent_all(&mut filled("slack", 100), NOW, 100);
    assert!(sent.len() <= 2 + DIGESTS, "{sent:?}");
    assert!(sent.windows(2).all(|two| two[1].0 - two[0].0 >= rate_limit.gap_ms), "{sent:?}");
    let few = sent_all(&mut filled("slack", 3), NOW, 3);
    assert_eq!(few.iter().map(|(_, named)| *named).collect::<Vec<_>>(), [1, 1, 1]);
}

#[test]
fn where_pictures_count_two_a_minute_follow_their_messages() {
    let mut queue = filled("wecom-robot", 6);
    let mut pictures = |at: u64, n: usize| {
        let of_one = |_| {
            let Some(Task::Send(next, _)) = queue.take(UnixMs(at), &Tuning::default()) else {
                panic!("there is one more")
            };
            let has_room = queue.has_room_for_picture(&next, UnixMs(at));
            queue.release(next.id, Some(Class::Delivered));
            usize::from(has_room)
        };
        (0..n).map(of_one).sum::<usize>()
    };
    assert_eq!((pictures(NOW.0, 4), pictures(NOW.0 + 60_000, 2)), (2, 2));
}

#[test]
fn a_node_without_quorum_sends_the_first_at_once_and_the_rest_in_digests() {
    let mut queue = filled("wecom-robot", 1);
    queue.set_quota(Quota { side: Side::Alone, n_nodes: 3 });
    assert_eq!(sent_all(&mut queue, NOW, 1), [(0, 1)]);
    for id in 2..=30 {
        let kind = "wecom-robot".to_owned();
        queue.put(
            Delivery { kind, ..delivery(id, "robot", &[id]) },
            Revision(1),
            Severity::Warning,
        );
    }
    assert_eq!(sent_all(&mut queue, NOW, 29), [(60_000, 29)]);
}

#[test]
fn a_robots_backlog_is_sent_worst_first() {
    let mut queue = Queue::default();
    for id in 1..=600 {
        let kind = "wecom-robot".to_owned();
        let severity = if id % 10 == 0 { Severity::Critical } else { Severity::Info };
        let about =
            if id % 10 == 5 { NotificationKind::Resolved } else { NotificationKind::Firing };
        let queued = Delivery { kind, about, ..delivery(id, "robot", &[id]) };
        queue.put(queued, Revision(1), severity);
    }
    let Some(Task::Merge(all)) = queue.take(NOW, &Tuning::default()) else { panic!("a digest") };
    assert_eq!(all.len(), 30);
    assert!(all.iter().all(|(it, _)| it.id.0 % 10 == 0), "{all:?}");
    let over = queue.worst_first(queue.entries.keys().copied()).pop().unwrap();
    assert_eq!(over.0 % 10, 5, "what is over comes last");
}

#[test]
fn the_end_of_a_storm_does_not_trickle() {
    let rate_limit = channel::rate_limit("ntfy").unwrap();
    let mut queue = filled("ntfy", 17);
    // One message more than the reserve is left, and every ten seconds another becomes free.
    let now = UnixMs(100_000);
    let mut sent = SendWindow::default();
    let n_sent = u64::try_from(rate_limit.per_minute - DIGESTS - 1).unwrap();
    (0..n_sent).for_each(|n| sent.add(UnixMs(now.0 - 50_000 + n * 50_000 / n_sent)));
    queue.restore_sent([(("robot".into(), String::new()), (rate_limit, sent))].into(), now);
    assert_eq!(sent_all(&mut queue, now, 17), [(now.0 - NOW.0, 17)]);
}

/// 15 alerts, each a delivery of its own, for every one of `lanes`; all lead to one account.
fn sharing(kind: &str, per_recipient: bool, lanes: &[(&str, &str)]) -> Vec<(u64, usize)> {
    let mut queue = Queue::default();
    let mut id = 0;
    for (channel, to) in lanes {
        queue.set_account(channel, Account { id: "one".into(), per_recipient });
        for _ in 0..15 {
            id += 1;
            let kind = kind.to_owned();
            let to = (*to).to_owned();
            queue.put(
                Delivery { kind, to, ..delivery(id, channel, &[id]) },
                Revision(1),
                Severity::Warning,
            );
        }
    }
    sent_all(&mut queue, NOW, 15 * lanes.len())
}

#[test]
fn two_channels_on_one_robot_share_its_rate_limit_and_name_every_alert() {
    let limit = channel::rate_limit("dingtalk-robot").unwrap().per_minute;
    let sent = sharing("dingtalk-robot", true, &[("a", ""), ("b", "")]);
    assert!(sent.len() <= limit && sent.iter().all(|(at, _)| *at < 60_000), "{sent:?}");
}

#[test]
fn the_recipients_of_a_mail_account_share_its_rate_limit() {
    let limit = channel::rate_limit("mail").unwrap().per_minute;
    let people: Vec<String> = (0..25).map(|n| format!("p{n}@example.org")).collect();
    let lanes: Vec<_> = people.iter().map(|to| ("mail", to.as_str())).collect();
    let sent = sharing("mail", false, &lanes);
    assert!(sent.windows(limit + 1).all(|many| many[limit].0 - many[0].0 >= 60_000), "{sent:?}");
    assert!(sent.len() <= 25 + 15 && sent.last().unwrap().0 < 120_000, "{sent:?}");
}
