//! Tests which transitions a sequence of rounds produces.

use super::*;
use crate::rules::RuleHealth;
use crate::{
    prometheus::Replica,
    rules::{SeenGroup, SeenRules, cause::Finding, definitions::Definitions, snapshot::Gaps},
};
use proptest::prelude::*;
use watchkeep_model::{NodeId, fixture};

mod ends;
mod twins;

/// Evaluations every 10 s; the clock is in seconds.
const INTERVAL: u64 = 10;

fn labels() -> Labels {
    [("alertname".to_owned(), "A".to_owned())].into()
}

fn at(seconds: u64) -> UnixMs {
    UnixMs(seconds * 1000)
}

fn found(alert: &Labels, verdict: Verdict) -> BTreeMap<Fingerprint, Finding> {
    [(Fingerprint::of(alert), Finding { verdict, has_history: true })].into()
}

/// One rule, tracked over several rounds.
struct TrackedRule {
    known: Active,
    for_s: u64,
    last: u64,
    ready_since: u64,
    has_caught_up: bool,
    log: Vec<String>,
}

impl TrackedRule {
    fn new(for_s: u64) -> Self {
        Self {
            known: Active::new(),
            for_s,
            last: 0,
            ready_since: 1,
            has_caught_up: true,
            log: Vec::new(),
        }
    }

    /// Runs a round at `now`. `seen` is the alert's state and since when it is active, if it is.
    fn round(&mut self, now: u64, seen: Option<(State, u64)>) -> &mut Self {
        let fingerprint = Fingerprint::of(&labels());
        let alert = |(state, active)| SeenAlert {
            is_kept: false,
            labels: labels(),
            annotations: BTreeMap::new(),
            state,
            active_at: at(active),
            value: Some(1.0),
        };
        let seen: BTreeMap<_, _> =
            seen.map(alert).map(|alert| (fingerprint, alert)).into_iter().collect();
        let rule = SeenRule {
            name: "A".into(),
            labels: BTreeMap::new(),
            alerting: true,
            for_ms: self.for_s * 1000,
            health: RuleHealth::Ok,
            last_error: String::new(),
            last_evaluation: Some(at(now / INTERVAL * INTERVAL)),
            evaluation_seconds: 0.0,
            active: seen.clone(),
            ..SeenRule::default()
        };
        let group = SeenGroup { interval_ms: INTERVAL * 1000, rules: vec![rule] };
        let groups = [("g".to_owned(), group)].into();
        let rules = SeenRules { groups, responders: vec![NodeId(1)] };
        let replica = Replica {
            node: NodeId(1),
            component: "prometheus",
            ready_since: Some(at(self.ready_since)),
            has_caught_up: self.has_caught_up,
        };
        let responses = vec![(replica, Some(seen))];
        let snapshot = &Snapshot::new(at(now), &["prometheus"], responses, &mut Gaps::default());
        let state = fixture::empty();
        let watched = at(self.last);
        let replicas =
            &[ReplicaRules { replica, rules, findings: found(&labels(), Verdict::Recovered) }];
        let definitions = &Definitions::new(&state);
        let evidence = Evidence { snapshot, replicas, definitions, watched, now: at(now) };
        let found = changes(&self.known, &evidence, false);
        let found: Vec<_> = found.into_iter().flat_map(|it| it.transitions).collect();
        let is_read = !needed_rules(&self.known, snapshot, watched).is_empty();
        assert!(found.is_empty() || is_read, "{found:?} without reading a rule");
        for transition in found {
            apply(&mut self.known, &transition);
            let from = transition.from.as_str();
            let to = transition.to.as_str();
            self.log.push(format!("{} {from}>{to}", transition.at.0 / 1000));
        }
        if self.has_caught_up {
            self.last = now;
        }
        self
    }
}

const PENDING: State = State::Pending;
const FIRING: State = State::Firing;

#[test]
fn an_alert_goes_through_its_states_at_the_instants_of_its_evaluations() {
    let mut rule = TrackedRule::new(10);
    rule.round(101, None).round(112, Some((PENDING, 110))).round(113, Some((PENDING, 110)));
    rule.round(121, Some((FIRING, 110))).round(129, Some((FIRING, 110))).round(143, None);
    assert_eq!(rule.log, ["110 inactive>pending", "120 pending>firing", "140 firing>resolved"]);
    assert!(rule.known.is_empty());
}

#[test]
fn without_for_pending_is_never_written() {
    let mut rule = TrackedRule::new(0);
    rule.round(101, None).round(112, Some((FIRING, 110))).round(123, None);
    assert_eq!(rule.log, ["110 inactive>firing", "120 firing>resolved"]);
}

#[test]
fn a_missed_pending_state_is_derived_from_the_start_of_the_alert() {
    let mut rule = TrackedRule::new(15);
    rule.round(101, None).round(300, Some((FIRING, 210)));
    // 15 s after 210 lies between two evaluations.
    assert_eq!(rule.log, ["210 inactive>pending", "230 pending>firing"]);
}

#[test]
fn a_pending_that_clears_never_fired() {
    let mut rule = TrackedRule::new(30);
    rule.round(101, None).round(112, Some((PENDING, 110))).round(121, None);
    assert_eq!(rule.log, ["110 inactive>pending", "120 pending>inactive"]);
}

#[test]
fn a_prometheus_that_just_started_does_not_resolve_a_firing() {
    let mut rule = TrackedRule::new(10);
    rule.round(101, None).round(112, Some((FIRING, 90)));
    rule.log.clear();
    (rule.ready_since, rule.has_caught_up) = (120, false);
    rule.round(121, None).round(131, Some((PENDING, 130)));
    rule.has_caught_up = true;
    rule.round(141, Some((PENDING, 130))).round(151, Some((FIRING, 130)));
    assert!(rule.log.is_empty(), "{:?}", rule.log);
    rule.round(161, None);
    assert_eq!(rule.log, ["160 firing>resolved"]);
}

#[test]
fn an_alert_that_ended_and_began_again_in_a_gap_is_two_firings() {
    let mut rule = TrackedRule::new(10);
    rule.round(101, None).round(112, Some((FIRING, 90)));
    rule.log.clear();
    rule.round(500, Some((FIRING, 400)));
    assert_eq!(rule.log, ["390 firing>resolved", "400 inactive>pending", "410 pending>firing"]);
}

#[test]
fn the_other_replica_that_saw_it_later_is_no_new_firing() {
    let mut rule = TrackedRule::new(0);
    rule.round(101, None).round(112, Some((FIRING, 110)));
    rule.log.clear();
    // The replica that saw it first is lost; the other one's condition holds since 115.
    rule.round(116, Some((FIRING, 110))).round(130, Some((FIRING, 115)));
    // The lagging replica is still pending after the first has resolved; that firing is recorded already.
    let mut lagging = TrackedRule::new(10);
    lagging.round(101, None).round(125, Some((FIRING, 110))).round(131, Some((PENDING, 115)));
    assert_eq!((rule.log.len(), lagging.log.len()), (0, 2), "{:?} {:?}", rule.log, lagging.log);
}

#[test]
fn a_replica_that_starts_and_ends_later_between_two_rounds_adds_no_firing() {
    let mut rule = TrackedRule::new(0);
    rule.round(101, None).round(112, Some((FIRING, 110))).round(122, Some((FIRING, 115)));
    rule.round(132, None);
    assert_eq!(rule.log, ["110 inactive>firing", "130 firing>resolved"]);
}

#[test]
fn a_firing_is_not_from_before_its_condition_held() {
    let mut rule = TrackedRule::new(0);
    rule.round(1001, None).round(1030, None).round(1035, Some((FIRING, 1035)));
    rule.round(1062, Some((FIRING, 1062))).round(1063, None).round(1064, Some((FIRING, 1064)));
    assert_eq!(rule.log.last().map(String::as_str), Some("1064 inactive>firing"), "{:?}", rule.log);
}

proptest! {
    /// Whatever the rounds see, the history has only valid transitions, in order of time.
    #[test]
    fn histories_are_paths_through_the_states(
        rounds in prop::collection::vec((1_u64..40, 0_u8..3, 0_u64..60), 1..60),
        for_s in prop::sample::select(vec![0_u64, 10, 25]),
    ) {
        let mut rule = TrackedRule::new(for_s);
        let mut now = 1_000;
        for (wait, kind, ago) in rounds {
            now += wait;
            let seen = match kind {
                0 => None,
                1 if for_s > 0 => Some((PENDING, now - ago.min(wait))),
                _ => Some((FIRING, now - ago.min(wait))),
            };
            rule.round(now, seen);
        }
        let mut last = ("inactive".to_owned(), 0);
        for line in &rule.log {
            let (time, step) = line.split_once(' ').unwrap();
            let (from, to) = step.split_once('>').unwrap();
            let time: u64 = time.parse().unwrap();
            let resting = |state: &str| state == "inactive" || state == "resolved";
            prop_assert!(from == last.0 || resting(from) && resting(&last.0), "{:?}", rule.log);
            prop_assert!(time >= last.1, "{:?}", rule.log);
            let allowed = match from {
                "pending" => ["firing", "inactive"].contains(&to),
                "firing" => to == "resolved",
                _ => to == if for_s > 0 { "pending" } else { "firing" },
            };
            prop_assert!(allowed, "{:?}", rule.log);
            last = (to.to_owned(), time);
        }
    }
}
