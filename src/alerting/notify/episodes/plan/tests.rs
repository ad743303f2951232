use super::*;
use crate::{
    episodes::submission::{Doubt, NotifiedLocally, Webhook, split},
    intake::payload::parse,
    testing::{body, round},
};
use proptest::prelude::*;
use std::collections::BTreeSet;
use watchkeep_model::{NodeId, fixture::Declared};
use watchkeep_observe::rules::{round::Status as TableStatus, snapshot::Coverage};

mod own;

const LIMITS: Limits = Limits { late_ms: 90_000, idle_ms: 30_000_000 };

/// Plans one webhook after the other over the same episodes.
struct Rehearsal {
    book: EpisodeBatch,
    state: DeclaredState,
    notified: BTreeSet<NotifiedLocally>,
    destinations: Vec<Destination>,
    table: Table,
    doubt: Option<Doubt>,
    has_quorum: bool,
    is_retry: bool,
    is_suppressed: bool,
    /// The number of alerts that the last webhook left held.
    n_held: usize,
}

impl Rehearsal {
    fn new(channels: &[(&str, bool)]) -> Self {
        let destination = |(channel, send_resolved): &(&str, bool)| Destination {
            channel: (*channel).to_owned(),
            kind: "webhook".to_owned(),
            send_resolved: *send_resolved,
            ..Destination::default()
        };
        let mut declared = Declared::new();
        declared.members(3);
        Self {
            book: EpisodeBatch::default(),
            state: DeclaredState::clone(&declared.state()),
            notified: BTreeSet::new(),
            destinations: channels.iter().map(destination).collect(),
            table: Table::default(),
            doubt: None,
            has_quorum: true,
            is_retry: false,
            is_suppressed: false,
            n_held: 0,
        }
    }

    /// Over channel `a`, while there was no quorum.
    fn spool_sent(&mut self, statuses: &[Status]) {
        let sent = |&status| NotifiedLocally { channel: "a".to_owned(), to: String::new(), status };
        self.notified = statuses.iter().map(sent).collect();
    }

    fn post(
        &mut self,
        receiver: &str,
        webhook: &Webhook,
        at: u64,
    ) -> Vec<(NotificationKind, String, usize)> {
        let submission = split(receiver, webhook.clone(), UnixMs(at)).remove(0);
        let input = PlanInput {
            submission: &Submission {
                notified: self.notified.clone(),
                doubt: self.doubt,
                ..submission
            },
            state: &self.state,
            authority: match self.has_quorum {
                true => Authority::Table { table: &self.table, is_retry: self.is_retry },
                false => Authority::Webhook { is_starting: false },
            },
            destinations: &self.destinations,
            limits: LIMITS,
            restored: None,
            is_repeat_due: &|_, since_ms| since_ms >= 14_400_000,
            is_suppressed: &|_| self.is_suppressed,
        };
        let plan = plan(input, &mut self.book);
        self.n_held = plan.held.len();
        let all = plan.deliveries.into_iter().chain(plan.unreachable);
        all.map(|delivery| (delivery.about, delivery.channel, delivery.items.len())).collect()
    }
}

fn fingerprint(name: &str) -> watchkeep_channel::alert::Fingerprint {
    webhook(&[(name, "firing")], "").alerts[0].fingerprint
}

fn webhook(alerts: &[(&str, &str)], reason: &str) -> Webhook {
    let alerts: Vec<_> = alerts.iter().map(|(name, status)| (*name, *status, 1_000)).collect();
    let mut webhook = parse(&body(&alerts, reason), UnixMs(u64::MAX >> 1)).unwrap();
    for alert in &mut webhook.alerts {
        alert.starts_at = UnixMs(10_000);
        alert.ends_at = alert.ends_at.map(|_| UnixMs(60_000));
        alert.generator_url = "http://elsewhere/prometheus/graph?g0.expr=up".to_owned();
    }
    webhook
}

#[test]
fn a_group_too_large_for_one_message_is_split() {
    let mut rehearsal = Rehearsal::new(&[("a", true), ("b", true)]);
    rehearsal.destinations[0].kind = "wecom-robot".to_owned();
    let names: Vec<String> = (0..70).map(|n| format!("A{n}")).collect();
    let alerts: Vec<_> = names.iter().map(|name| (name.as_str(), "firing")).collect();
    let messages = rehearsal.post("ops", &webhook(&alerts, ""), 11_000);
    let to = |channel: &str| -> Vec<usize> {
        messages.iter().filter(|(_, to, _)| to == channel).map(|(.., n_alerts)| *n_alerts).collect()
    };
    assert_eq!((to("a"), to("b")), (vec![30, 30, 10], vec![70]));
}

#[test]
fn all_new_alerts_of_a_webhook_are_one_message_per_channel_and_doubles_are_none() {
    let mut rehearsal = Rehearsal::new(&[("a", true), ("b", false)]);
    let firing = webhook(&[("X", "firing"), ("Y", "firing")], "first notification");
    let wanted =
        vec![(NotificationKind::Firing, "a".into(), 2), (NotificationKind::Firing, "b".into(), 2)];
    assert_eq!(rehearsal.post("ops", &firing, 11_000), wanted);
    assert_eq!(rehearsal.post("ops", &firing, 11_001), []);
    let more = webhook(&[("X", "firing"), ("Y", "resolved"), ("Z", "firing")], "new alerts added");
    assert_eq!(
        rehearsal.post("ops", &more, 61_000),
        [
            (NotificationKind::Firing, "a".into(), 1),
            (NotificationKind::Firing, "b".into(), 1),
            (NotificationKind::Resolved, "a".into(), 1)
        ]
    );
}

#[test]
fn an_alert_missing_from_a_webhook_is_not_resolved() {
    let mut rehearsal = Rehearsal::new(&[("a", true)]);
    rehearsal.post("ops", &webhook(&[("X", "firing"), ("Y", "firing")], ""), 11_000);
    // Its status is that of the alerts that it has: what still fires was cut off.
    let mut cut = webhook(&[("Y", "resolved")], "");
    cut.truncated_alerts = 500;
    assert_eq!(rehearsal.post("ops", &cut, 61_000), [(NotificationKind::Resolved, "a".into(), 1)]);
    assert_eq!(rehearsal.book.latest(fingerprint("X")).unwrap().span.ends_at, None);
}

#[test]
fn every_receiver_is_notified_of_the_same_episode_once() {
    let mut rehearsal = Rehearsal::new(&[("a", true)]);
    let firing = webhook(&[("X", "firing")], "");
    let resolved = webhook(&[("X", "resolved")], "");
    for receiver in ["ops", "boss"] {
        assert_eq!(
            rehearsal.post(receiver, &firing, 11_000),
            [(NotificationKind::Firing, "a".into(), 1)]
        );
    }
    for receiver in ["ops", "boss"] {
        assert_eq!(
            rehearsal.post(receiver, &resolved, 61_000),
            [(NotificationKind::Resolved, "a".into(), 1)]
        );
        assert_eq!(rehearsal.post(receiver, &resolved, 61_001), []);
    }
}

#[test]
fn an_unknown_resolution_notifies_nobody_and_its_late_firing_notifies_once() {
    let mut rehearsal = Rehearsal::new(&[("a", true)]);
    assert_eq!(rehearsal.post("ops", &webhook(&[("X", "resolved")], ""), 61_000), []);
    let firing = webhook(&[("X", "firing")], "");
    assert_eq!(rehearsal.post("ops", &firing, 62_000), [(NotificationKind::Firing, "a".into(), 1)]);
    assert_eq!(rehearsal.post("ops", &webhook(&[("X", "resolved")], ""), 63_000), []);
}

#[test]
fn alert_is_repeated_after_its_interval_whatever_webhooks_arrive_in_between() {
    let mut rehearsal = Rehearsal::new(&[("a", true)]);
    let firing = |others: &[&str], reason| {
        let all: Vec<_> = ["X"].iter().chain(others).map(|name| (*name, "firing")).collect();
        webhook(&all, reason)
    };
    let new = |n| vec![(NotificationKind::Firing, "a".into(), n)];
    assert_eq!(rehearsal.post("ops", &firing(&[], "first notification"), 11_000), new(1));
    assert_eq!(rehearsal.post("ops", &firing(&[], "repeat interval elapsed"), 7_200_000), []);
    // The group has changed a moment ago, so its own clock begins anew.
    assert_eq!(rehearsal.post("ops", &firing(&["Y"], "new alerts added"), 14_000_000), new(1));
    for reason in ["", "unknown", "repeat interval elapsed", "new alerts added"] {
        let due = (NotificationKind::Repeat, "a".into(), 1);
        let mut again = Rehearsal::new(&[("a", true)]);
        again.post("ops", &firing(&[], ""), 11_000);
        assert_eq!(again.post("ops", &firing(&[], reason), 14_411_000), [due], "{reason}");
    }
    assert_eq!(
        rehearsal.post("ops", &firing(&["Y"], ""), 14_411_000),
        [(NotificationKind::Repeat, "a".into(), 1)]
    );
    // The other Alertmanagers send it too.
    assert_eq!(rehearsal.post("ops", &firing(&["Y"], ""), 14_413_000), []);
}

#[test]
fn only_what_a_spool_did_not_send_is_sent() {
    let mut rehearsal = Rehearsal::new(&[("a", true), ("b", true)]);
    rehearsal.notified.insert(NotifiedLocally {
        channel: "a".into(),
        to: String::new(),
        status: Status::Firing,
    });
    let firing = webhook(&[("X", "firing")], "");
    assert_eq!(rehearsal.post("ops", &firing, 11_000), [(NotificationKind::Firing, "b".into(), 1)]);
    rehearsal.notified.clear();
    let over =
        [(NotificationKind::Resolved, "a".into(), 1), (NotificationKind::Resolved, "b".into(), 1)];
    assert_eq!(rehearsal.post("ops", &webhook(&[("X", "resolved")], ""), 61_000), over);
}

#[test]
fn spool_that_is_handed_over_after_the_end_still_causes_a_resolution() {
    let mut rehearsal = Rehearsal::new(&[("a", true)]);
    assert_eq!(rehearsal.post("ops", &webhook(&[("X", "resolved")], ""), 61_000), []);
    rehearsal.notified.insert(NotifiedLocally {
        channel: "a".into(),
        to: String::new(),
        status: Status::Firing,
    });
    let firing = webhook(&[("X", "firing")], "");
    assert_eq!(
        rehearsal.post("ops", &firing, 62_000),
        [(NotificationKind::Resolved, "a".into(), 1)]
    );
}

#[test]
fn receiver_without_a_channel_is_reported_once() {
    let mut rehearsal = Rehearsal::new(&[]);
    let firing = webhook(&[("X", "firing")], "");
    assert_eq!(
        rehearsal.post("ghost", &firing, 11_000),
        [(NotificationKind::Firing, String::new(), 1)]
    );
    assert_eq!(rehearsal.post("ghost", &firing, 11_001), []);
}

proptest! {
    #[test]
    fn in_any_order_a_receiver_gets_one_firing_and_at_most_one_resolution(
        posts in prop::collection::vec(any::<bool>(), 1..30)
    ) {
        let mut rehearsal = Rehearsal::new(&[("a", true)]);
        let mut messages = Vec::new();
        for (n, fires) in posts.iter().enumerate() {
            let status = if *fires { "firing" } else { "resolved" };
            let webhook = webhook(&[("X", status)], "");
            messages.extend(rehearsal.post("ops", &webhook, 61_000 + n as u64));
        }
        let count = |about| messages.iter().filter(|(have, ..)| *have == about).count();
        prop_assert_eq!(count(NotificationKind::Firing), usize::from(posts.contains(&true)));
        prop_assert!(count(NotificationKind::Resolved) <= 1);
        // A firing that was followed by a "resolved" has ended for the receiver in any case.
        let episode = rehearsal.book.changes();
        prop_assert_eq!(episode.0.len(), 1);
    }
}
