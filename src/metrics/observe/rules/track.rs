//! Reconciles the table with what the replicas have: table + evidence → changes. Pure.
//!
//! ```text
//!            ┌──────────── gone ────────────┐
//!            ▼                              │
//! inactive ──► pending ──► firing ──► resolved ──► (pending | firing) …
//!     └────────── without `for` ──┘
//! ```
//!
//! Instants are Prometheus' own: an alert is pending since the evaluation that saw its condition, and firing since the
//! evaluation by which it had held for `for`, however late the round is. A firing goes on while a replica has its alert
//! pending, as after a restart or a time without data.

use super::{
    ending::{Evidence, Outcome, ReplicaRules, Successors, family, name},
    observed::{SeenAlert, SeenRule, State},
    snapshot::{Coverage, Snapshot},
    targets::{Evaluation, TargetState},
};
use serde::{Deserialize, Serialize};
use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet, HashMap},
};
use watchkeep_model::{UnixMs, fingerprint::Fingerprint, firing::EndReason, label::Labels};

/// A row of the table: an alert that is pending or firing.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct TrackedAlert {
    pub labels: Labels,
    /// Rule group of its rule.
    pub group: String,
    /// Pending or firing.
    pub state: State,
    /// The time of its last transition.
    pub since: UnixMs,
    /// No replica has it, because its target has no data. Older nodes ignore it. Level 5.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub no_data: bool,
    /// Id of the monitor that it is about. Older nodes ignore it. Level 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub monitor: Option<String>,
    /// Hash of the expression and threshold under which it fires. Older nodes ignore it. Level 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub definition: Option<Fingerprint>,
}

impl TrackedAlert {
    #[must_use]
    pub const fn new(labels: Labels, group: String, state: State, since: UnixMs) -> Self {
        Self { labels, group, state, since, no_data: false, monitor: None, definition: None }
    }

    /// As far as the row knows it.
    #[must_use]
    pub fn last_transition(&self, fingerprint: Fingerprint) -> Transition {
        Transition {
            from: State::Inactive,
            to: self.state,
            ..end(fingerprint, self, self.since, None)
        }
    }
}

/// One change of state.
#[derive(Debug, Clone, PartialEq)]
pub struct Transition {
    pub at: UnixMs,
    pub fingerprint: Fingerprint,
    /// Rule group of its rule.
    pub group: String,
    pub labels: Labels,
    pub from: State,
    pub to: State,
    /// The value of the expression; `None` if it is unknown or not finite.
    pub value: Option<f64>,
    /// Why a firing ended; `None` for other transitions, and in the history of 0.3.0 and earlier.
    pub reason: Option<EndReason>,
}

/// The table, by fingerprint.
pub type Active = BTreeMap<Fingerprint, TrackedAlert>;

/// What a round changes for one alert.
#[derive(Debug, Clone, PartialEq)]
pub struct AlertChange {
    pub fingerprint: Fingerprint,
    /// Oldest first.
    pub transitions: Vec<Transition>,
    /// Its row afterwards; `None` if it has left the table.
    pub row: Option<TrackedAlert>,
}

/// Whether the condition of an alert has ended and begun again since the last round.
fn has_restarted(known: &TrackedAlert, alert: &SeenAlert, watched: UnixMs) -> bool {
    watched.0 > 0 && alert.active_at > watched.max(known.since)
}

/// The names of the rules that a round has to read: those of alerts that may have changed.
#[must_use]
pub fn needed_rules(table: &Active, snapshot: &Snapshot, watched: UnixMs) -> BTreeSet<String> {
    let can_end = snapshot.coverage >= Coverage::Complete;
    let gone = table.iter().filter(|(it, _)| can_end && !snapshot.alerts.contains_key(it));
    let gone: BTreeSet<&str> = gone.map(|(_, known)| name(&known.labels)).collect();
    let moved = snapshot.alerts.iter().filter(|(fingerprint, alert)| {
        table.get(fingerprint).is_none_or(|known| {
            known.state < snapshot.state(**fingerprint, alert)
                || has_restarted(known, alert, watched)
        })
    });
    let moved: BTreeSet<&str> = moved.map(|(_, alert)| name(&alert.labels)).collect();
    gone.into_iter().flat_map(family).chain(moved.into_iter().map(str::to_owned)).collect()
}

/// For each of the evidence's replicas, the instances whose targets a round has to query, by evaluation.
#[must_use]
pub fn needed_targets(
    table: &Active,
    evidence: &Evidence<'_>,
) -> Vec<BTreeMap<Evaluation, BTreeSet<String>>> {
    let mut needed = vec![BTreeMap::<_, BTreeSet<_>>::new(); evidence.replicas.len()];
    let source_rules = source_rules(evidence.replicas);
    for (fingerprint, known) in table.iter().filter(|(_, known)| known.state == State::Firing) {
        let evaluations =
            match (evidence.snapshot.alerts.get(fingerprint), source_rules.get(fingerprint)) {
                (None, _) => evidence.evaluations(*fingerprint, known).unwrap_or_default(),
                (Some(alert), Some(source)) => interruption(known, alert, source, evidence),
                (Some(_), None) => Vec::new(),
            };
        for (replica, evaluation) in evaluations {
            let labels = evidence.monitor(known).map_or(&known.labels, |monitor| &monitor.labels);
            let position = evidence.replicas.iter().position(|it| it.replica == replica.replica);
            if let (Some(position), Some(instance)) = (position, labels.get("instance")) {
                needed[position].entry(evaluation).or_default().insert(instance.clone());
            }
        }
    }
    needed
}

/// All changes since the last round. With `adopt`, firings that go on take the present definition as theirs.
#[must_use]
pub fn changes(table: &Active, evidence: &Evidence<'_>, adopt: bool) -> Vec<AlertChange> {
    let snapshot = evidence.snapshot;
    let (source_rules, successors) =
        (source_rules(evidence.replicas), LazyCell::new(|| Successors::new(evidence)));
    let mut changes = Vec::new();
    if snapshot.coverage >= Coverage::Complete {
        for (fingerprint, known) in table.iter().filter(|(it, _)| !snapshot.alerts.contains_key(it))
        {
            changes.extend(gone(*fingerprint, known, evidence, &successors));
        }
    }
    for (fingerprint, alert) in &snapshot.alerts {
        let known = table.get(fingerprint);
        let transitions = match source_rules.get(fingerprint) {
            Some(source) => advance(*fingerprint, known, alert, source, evidence),
            None => Vec::new(),
        };
        let is_outdated = |it: &&TrackedAlert| {
            it.state == State::Firing && (adopt || it.no_data || it.definition.is_none())
        };
        let row = match (transitions.last(), known.filter(is_outdated)) {
            (Some(last), _) => row_after(last),
            (None, Some(known)) => Some(TrackedAlert { no_data: false, ..known.clone() }),
            (None, None) => continue,
        };
        let row = row.map(|row| with_origin(row, evidence, adopt));
        if !transitions.is_empty() || row.as_ref() != known {
            changes.push(AlertChange { fingerprint: *fingerprint, transitions, row });
        }
    }
    changes
}

/// Records the definitions that a firing depends on, so that a recovery can be distinguished from a change of them.
fn with_origin(mut row: TrackedAlert, evidence: &Evidence<'_>, adopt: bool) -> TrackedAlert {
    if row.state == State::Firing && (adopt || row.definition.is_none()) {
        let owner = evidence.definitions.owner(&row.labels).map(|monitor| monitor.id.clone());
        row.monitor = owner.or(row.monitor);
        row.definition = Some(evidence.definitions.hash(&row.group, &row.labels));
    }
    row
}

/// The rule that an alert comes from.
struct SourceRule<'a> {
    group: &'a str,
    interval_ms: u64,
    rule: &'a SeenRule,
}

/// The rule of each alert, from the replica that evaluated it last.
fn source_rules(replicas: &[ReplicaRules]) -> HashMap<Fingerprint, SourceRule<'_>> {
    let mut source_rules: HashMap<Fingerprint, SourceRule<'_>> = HashMap::new();
    for (group, seen) in replicas.iter().flat_map(|it| &it.rules.groups) {
        for rule in &seen.rules {
            for fingerprint in rule.active.keys() {
                if source_rules
                    .get(fingerprint)
                    .is_none_or(|it| it.rule.last_evaluation < rule.last_evaluation)
                {
                    source_rules.insert(
                        *fingerprint,
                        SourceRule { group, interval_ms: seen.interval_ms, rule },
                    );
                }
            }
        }
    }
    source_rules
}

fn gone<'e>(
    fingerprint: Fingerprint,
    known: &TrackedAlert,
    evidence: &Evidence<'e>,
    successors: &LazyCell<Successors<'e>, impl FnOnce() -> Successors<'e>>,
) -> Option<AlertChange> {
    let ended = |at, reason| {
        let transitions = vec![end(fingerprint, known, at, reason)];
        Some(AlertChange { fingerprint, transitions, row: None })
    };
    if known.state != State::Firing {
        let evaluations = evidence.evaluations(fingerprint, known)?;
        let at = evaluations.iter().map(|(_, it)| it.at).max().unwrap_or(evidence.now);
        return ended(at.min(evidence.now).max(known.since), None);
    }
    match evidence.outcome(fingerprint, known, successors) {
        Outcome::End(at, reason) => ended(at, Some(reason)),
        Outcome::NoData if !known.no_data => {
            let row = Some(TrackedAlert { no_data: true, ..known.clone() });
            Some(AlertChange { fingerprint, transitions: Vec::new(), row })
        }
        Outcome::NoData | Outcome::Wait => None,
    }
}

fn end(
    fingerprint: Fingerprint,
    known: &TrackedAlert,
    at: UnixMs,
    reason: Option<EndReason>,
) -> Transition {
    Transition {
        at,
        fingerprint,
        group: known.group.clone(),
        labels: known.labels.clone(),
        from: known.state,
        to: if known.state == State::Firing { State::Resolved } else { State::Inactive },
        value: None,
        reason,
    }
}

/// The evaluation before the alert's present start, on the replicas that have run since the last round. Empty if the
/// alert cannot have been inactive in between: a start within one interval is the same start, as the twin saw it.
fn interruption<'e>(
    known: &TrackedAlert,
    alert: &SeenAlert,
    source: &SourceRule<'_>,
    evidence: &Evidence<'e>,
) -> Vec<(&'e ReplicaRules, Evaluation)> {
    let interval_ms = source.interval_ms;
    let at = UnixMs(alert.active_at.0.saturating_sub(interval_ms));
    if !has_restarted(known, alert, evidence.watched) || at <= known.since {
        return Vec::new();
    }
    let evaluation = evidence.evaluation(known, at, interval_ms);
    if evidence.replicas.len() > 1 && evaluation.may_precede_scrape(known.since) {
        return Vec::new();
    }
    let has_run =
        |it: &&ReplicaRules| it.replica.ready_since.is_some_and(|it| it <= evidence.watched);
    let witnesses = evidence.replicas.iter().filter(has_run);
    witnesses.map(|replica| (replica, evaluation)).collect()
}

/// Whether an alert that is active has ended and begun again since the last round.
fn was_interrupted(
    known: &TrackedAlert,
    alert: &SeenAlert,
    source: &SourceRule<'_>,
    evidence: &Evidence<'_>,
) -> bool {
    let evaluations = interruption(known, alert, source, evidence);
    if evaluations.is_empty() || known.no_data || evidence.snapshot.coverage < Coverage::Complete {
        return false;
    }
    let is_same_rule = || {
        known
            .definition
            .is_none_or(|it| it == evidence.definitions.hash(&known.group, &known.labels))
    };
    known.state != State::Firing
        || is_same_rule()
            && matches!(evidence.target(known, &evaluations), Some(None | Some(TargetState::Up)))
}

/// The transitions of an alert that is active.
fn advance(
    fingerprint: Fingerprint,
    known: Option<&TrackedAlert>,
    alert: &SeenAlert,
    source: &SourceRule<'_>,
    evidence: &Evidence<'_>,
) -> Vec<Transition> {
    let mut transitions = Vec::new();
    let (mut state, mut since) =
        known.map_or((State::Inactive, UnixMs(0)), |it| (it.state, it.since));
    if let Some(known) = known.filter(|known| was_interrupted(known, alert, source, evidence)) {
        let at = UnixMs(alert.active_at.0.saturating_sub(source.interval_ms));
        (state, since) = (State::Inactive, at.min(evidence.now).max(since));
        let reason = (known.state == State::Firing).then_some(EndReason::Recovered);
        transitions.push(end(fingerprint, known, since, reason));
    }
    let is_firing = evidence.snapshot.state(fingerprint, alert) == State::Firing;
    let steps = [
        (State::Pending, alert.active_at, source.rule.for_ms > 0),
        (State::Firing, fired_at(alert, source), is_firing),
    ];
    for (to, at, applies) in steps {
        if applies && state < to {
            since = at.min(evidence.now).max(since);
            transitions.push(Transition {
                at: since,
                fingerprint,
                group: source.group.to_owned(),
                labels: alert.labels.clone(),
                from: state,
                to,
                value: alert.value,
                reason: None,
            });
            state = to;
        }
    }
    transitions
}

/// The evaluation at which the condition had held for `for`.
fn fired_at(alert: &SeenAlert, source: &SourceRule<'_>) -> UnixMs {
    let interval = source.interval_ms.max(1);
    let at = UnixMs(alert.active_at.0 + source.rule.for_ms.div_ceil(interval) * interval);
    // The other replica's last evaluation may be from before this one's first.
    source.rule.last_evaluation.map_or(at, |last| at.min(last.max(alert.active_at)))
}

fn row_after(transition: &Transition) -> Option<TrackedAlert> {
    let Transition { labels, group, to, at, .. } = transition;
    (*to >= State::Pending).then(|| TrackedAlert::new(labels.clone(), group.clone(), *to, *at))
}

/// Takes a transition into account.
pub fn apply(table: &mut Active, transition: &Transition) {
    match row_after(transition) {
        Some(row) => table.insert(transition.fingerprint, row),
        None => table.remove(&transition.fingerprint),
    };
}

#[cfg(test)]
mod tests;
