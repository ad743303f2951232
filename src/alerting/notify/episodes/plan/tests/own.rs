//! Alerts of the cluster's own rules, which the table of firings decides.

use super::*;
use NotificationKind::{Firing, Repeat, Resolved};
use serde_json::json;
use watchkeep_model::{Kind, fixture};
use watchkeep_observe::rules::{
    State,
    origins::Origins,
    round::Round,
    track::{Active, TrackedAlert},
};

/// A webhook about `X` from a node's Prometheus, which began to fire at second 10.
fn own(rehearsal: &Rehearsal, status: &str) -> Webhook {
    let mut webhook = webhook(&[("X", status)], "");
    let member = rehearsal.state.members.values().next().unwrap();
    webhook.alerts[0].generator_url = format!("{}/prometheus/graph?g0.expr=up", member.url);
    webhook
}

impl Rehearsal {
    /// The latest round began at this second.
    fn after_round(
        &mut self,
        second: u64,
        coverage: Coverage,
        status: Option<TableStatus>,
    ) -> &mut Self {
        let alerts = status.map(|status| (fingerprint("X"), status, UnixMs(10_000)));
        self.table.round = Some(round(UnixMs(second * 1_000), coverage, alerts.as_slice()).into());
        self
    }

    /// `notified`, `held` or `dropped`.
    fn outcome(&mut self) -> &'static str {
        match (self.post("ops", &own(self, "firing"), 70_000).len(), self.n_held) {
            (0, 0) => "dropped",
            (0, _) => "held",
            _ => "notified",
        }
    }

    fn retried(&mut self) -> &mut Self {
        self.is_retry = true;
        self
    }
}

fn new() -> Rehearsal {
    Rehearsal::new(&[("a", true), ("b", true)])
}

#[test]
fn a_firing_is_notified_at_once_unless_a_replica_may_be_wrong() {
    assert_eq!(new().after_round(9, Coverage::Steady, None).outcome(), "notified");
    assert_eq!(
        new().after_round(20, Coverage::Missing, Some(TableStatus::Confirmed)).outcome(),
        "notified"
    );
    assert_eq!(new().outcome(), "held", "before the first round");
    assert_eq!(new().after_round(1, Coverage::Steady, None).outcome(), "held", "the round is old");
    assert_eq!(new().after_round(9, Coverage::Complete, None).outcome(), "held");
    assert_eq!(new().after_round(20, Coverage::Steady, None).outcome(), "held");
    let mut cut_off = Rehearsal { doubt: Some(Doubt::of(NodeId(3))), ..new() };
    assert_eq!(cut_off.after_round(9, Coverage::Steady, None).outcome(), "held");
    assert_eq!(cut_off.retried().after_round(80, Coverage::Missing, None).outcome(), "held");
}

#[test]
fn a_later_round_decides_about_held_alerts() {
    let outcome = |coverage, status| new().retried().after_round(80, coverage, status).outcome();
    assert_eq!(outcome(Coverage::Complete, Some(TableStatus::Confirmed)), "notified");
    assert_eq!(outcome(Coverage::Complete, None), "dropped");
    assert_eq!(outcome(Coverage::CatchingUp, None), "held");
    assert_eq!(outcome(Coverage::Missing, None), "notified");
    let mut silenced = Rehearsal { is_suppressed: true, ..new() };
    assert_eq!(
        silenced
            .retried()
            .after_round(80, Coverage::Complete, Some(TableStatus::Confirmed))
            .outcome(),
        "dropped"
    );
}

#[test]
fn a_silence_holds_though_alertmanager_has_lost_it() {
    let silenced = || Rehearsal { is_suppressed: true, ..new() };
    let mut rehearsal = silenced();
    assert_eq!(rehearsal.after_round(9, Coverage::Steady, None).outcome(), "dropped");
    rehearsal.is_suppressed = false;
    assert_eq!(rehearsal.outcome(), "notified");

    let mut spooled = silenced();
    spooled.spool_sent(&[Status::Firing]);
    spooled.after_round(9, Coverage::Steady, None).outcome();
    assert!(spooled.book.latest(fingerprint("X")).is_some(), "what was sent needs an end");

    let mut outside = silenced();
    outside.table.has_outside_alertmanager = true;
    assert_eq!(outside.outcome(), "notified");
}

#[test]
fn a_resolved_webhook_ends_nothing() {
    let mut rehearsal = new();
    rehearsal.after_round(9, Coverage::Steady, None).outcome();
    assert_eq!(rehearsal.post("ops", &own(&rehearsal, "resolved"), 71_000), []);
    assert_eq!(rehearsal.book.latest(fingerprint("X")).unwrap().span.ends_at, None);
}

#[test]
fn an_alertmanager_that_has_missed_the_end_opens_nothing() {
    let mut rehearsal = new();
    rehearsal.after_round(9, Coverage::Steady, None).outcome();
    rehearsal
        .book
        .update(fingerprint("X"), |it| it.span = it.span.closed(UnixMs(60_000), UnixMs(61_000)));
    assert_eq!(rehearsal.retried().after_round(80, Coverage::Missing, None).outcome(), "held");
    assert_eq!(rehearsal.after_round(80, Coverage::Complete, None).outcome(), "dropped");
    assert_eq!(
        rehearsal.after_round(80, Coverage::Complete, Some(TableStatus::Confirmed)).outcome(),
        "notified"
    );
}

#[test]
fn a_false_alarm_of_a_node_without_quorum_ends_only_for_those_who_got_it_and_only_once() {
    for (sent, expected) in [
        (&[Status::Firing][..], vec![(Resolved, "a".into(), 1)]),
        (&[Status::Firing, Status::Resolved], vec![]),
    ] {
        let mut rehearsal = Rehearsal { doubt: Some(Doubt::of(NodeId(3))), ..new() };
        rehearsal.after_round(80, Coverage::Complete, None).spool_sent(sent);
        assert_eq!(rehearsal.post("ops", &own(&rehearsal, "firing"), 11_000), expected);
        assert_eq!(rehearsal.post("ops", &own(&rehearsal, "firing"), 11_000), []);
    }
}

#[test]
fn a_false_all_clear_of_a_node_without_quorum_is_taken_back() {
    let mut rehearsal = new();
    rehearsal.after_round(20, Coverage::Complete, Some(TableStatus::Confirmed)).outcome();
    rehearsal.spool_sent(&[Status::Resolved]);
    assert_eq!(
        rehearsal.post("ops", &own(&rehearsal, "resolved"), 71_000),
        [(Repeat, "a".into(), 1)]
    );

    // It is not known at the hand-over that the alert goes on.
    let mut rehearsal = Rehearsal::new(&[("a", true)]);
    rehearsal.after_round(20, Coverage::Complete, Some(TableStatus::Confirmed)).outcome();
    rehearsal
        .after_round(71, Coverage::CatchingUp, Some(TableStatus::Unconfirmed))
        .spool_sent(&[Status::Resolved]);
    assert_eq!(rehearsal.post("ops", &own(&rehearsal, "resolved"), 71_000), []);
    rehearsal.after_round(80, Coverage::Complete, Some(TableStatus::Confirmed)).spool_sent(&[]);
    assert_eq!(
        rehearsal.post("ops", &own(&rehearsal, "firing"), 81_000),
        [(Firing, "a".into(), 1)]
    );
}

#[test]
fn the_alert_of_a_renamed_rule_reaches_a_new_receiver_only_if_it_goes_on_firing() {
    let mut rehearsal = new();
    let firing = own(&rehearsal, "firing");
    let row = TrackedAlert::new(
        firing.alerts[0].labels.clone(),
        "web".into(),
        State::Firing,
        UnixMs(10_000),
    );
    let active = Active::from([(fingerprint("X"), row)]);
    let declare = |it: &mut Rehearsal, name: &str| {
        let group = json!({"rules": [{"alert": name, "expr": "x"}]});
        fixture::put(&mut it.state, Kind::RuleGroup, "web", group);
    };
    let confirm = |it: &mut Rehearsal, at: UnixMs| {
        let previous = it.table.round.as_ref().map(|last| &last.origins);
        let origins = Origins::new(previous, &active, &it.state, at);
        let alerts = [(fingerprint("X"), TableStatus::Confirmed, UnixMs(10_000))];
        it.table.round = Some(Round { origins, ..round(at, Coverage::Steady, &alerts) }.into());
    };
    declare(&mut rehearsal, "X");
    confirm(&mut rehearsal, UnixMs(20_000));
    for receiver in ["first", "second"] {
        assert_eq!(rehearsal.post(receiver, &firing, 21_000).len(), 2);
    }
    declare(&mut rehearsal, "Y");
    assert_eq!(rehearsal.post("next", &firing, 22_000), [], "the round is older than the change");
    confirm(&mut rehearsal, UnixMs(30_000));
    assert_eq!(rehearsal.post("next", &firing, 31_000), []);
    assert_eq!(rehearsal.n_held, 0, "an undo would release it");
    confirm(&mut rehearsal, UnixMs(330_000));
    assert_eq!(rehearsal.post("next", &firing, 331_000).len(), 2);
}

#[test]
fn the_muted_alert_of_a_removed_or_moved_monitor_begins_no_episode() {
    for (project, address, n_deliveries) in
        [("shop", "a:1", 2), ("bank", "a:1", 0), ("shop", "b:1", 0)]
    {
        let mut rehearsal = new();
        let mut firing = own(&rehearsal, "firing");
        let labels = [("project", "shop"), ("job", "app"), ("instance", "a:1")];
        firing.alerts[0]
            .labels
            .extend(labels.map(|(name, value)| (name.to_owned(), value.to_owned())));
        let mut row = TrackedAlert::new(
            firing.alerts[0].labels.clone(),
            "web".into(),
            State::Firing,
            UnixMs(10_000),
        );
        row.monitor = Some("target:web:1".to_owned());
        fixture::put(&mut rehearsal.state, Kind::Project, project, json!({}));
        let target = json!({"job": "app", "project": project, "targets": [address]});
        fixture::put(&mut rehearsal.state, Kind::Target, "web", target);
        // A leader that has not seen the monitor as it was.
        let at = UnixMs(20_000);
        let origins =
            Origins::new(None, &Active::from([(fingerprint("X"), row)]), &rehearsal.state, at);
        let alerts = [(fingerprint("X"), TableStatus::Confirmed, UnixMs(10_000))];
        rehearsal.table.round =
            Some(Round { origins, ..round(at, Coverage::Steady, &alerts) }.into());
        assert_eq!(
            rehearsal.post("ops", &firing, 21_000).len(),
            n_deliveries,
            "{project} {address}"
        );
    }
}

#[test]
fn a_node_without_quorum_sends_nothing_about_a_paused_monitor() {
    let mut rehearsal = Rehearsal { has_quorum: false, ..new() };
    let [firing, resolved] = ["firing", "resolved"].map(|status| {
        let mut webhook = own(&rehearsal, status);
        webhook.alerts[0].labels = [("alertname".to_owned(), "X".to_owned())].into();
        webhook
    });
    assert_eq!(rehearsal.post("ops", &firing, 11_000).len(), 2);
    let rule = json!({"alert": "X", "expr": "absent(up{instance='backup'})"});
    for (kind, spec) in [
        (Kind::Job, json!({"project": "shop", "schedule": "1d"})),
        (Kind::RuleGroup, json!({"rules": [rule]})),
        (Kind::Pause, json!({"monitor": "job:backup"})),
    ] {
        fixture::put(&mut rehearsal.state, kind, "backup", spec);
    }
    assert_eq!(rehearsal.post("boss", &firing, 12_000), []);
    assert_eq!(rehearsal.post("ops", &resolved, 61_000), []);
}
