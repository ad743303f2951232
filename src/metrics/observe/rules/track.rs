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
    cause::{Departures, Verdict},
    ending::{Evaluations, Evidence, Outcome, ReplicaRules, Successors, family, name, verdict},
    observed::{SeenAlert, SeenRule, State},
    snapshot::{Coverage, Snapshot},
};
use serde::{Deserialize, Serialize};
use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet, HashMap},
};
use watchkeep_model::{UnixMs, fingerprint::Fingerprint, firing::EndReason, label::Labels};
use watchkeep_render::suppression::Firing;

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
    /// No replica has it, because its source has no data. Older nodes ignore it. Level 5.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub no_data: bool,
    /// Id of the monitor that it is about. Older nodes ignore it. Level 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub monitor: Option<String>,
    /// Hash of the expression and threshold under which it fires. Older nodes ignore it. Level 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub definition: Option<Fingerprint>,
    /// The last round that had it, while no replica does. Older nodes ignore it. Level 7.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_seen: Option<UnixMs>,
    /// When a firing became pending, if it ever was. Older nodes ignore it. Level 7.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending_since: Option<UnixMs>,
}

impl TrackedAlert {
    #[must_use]
    pub const fn new(labels: Labels, group: String, state: State, since: UnixMs) -> Self {
        Self {
            labels,
            group,
            state,
            since,
            no_data: false,
            monitor: None,
            definition: None,
            last_seen: None,
            pending_since: None,
        }
    }

    /// `None` while it is pending.
    #[must_use]
    pub fn as_firing(&self) -> Option<Firing<'_>> {
        (self.state == State::Firing)
            .then_some(Firing { labels: &self.labels, has_data: !self.no_data })
    }

    /// The first evaluation at which its condition held.
    #[must_use]
    pub fn failing_since(&self) -> UnixMs {
        self.pending_since.unwrap_or(self.since)
    }

    /// No replica has it any more, but it is not yet known whether it has ended.
    #[must_use]
    pub const fn is_ending(&self) -> bool {
        self.last_seen.is_some() && !self.no_data
    }

    fn last_seen_or(&self, watched: UnixMs) -> UnixMs {
        self.last_seen.unwrap_or(watched).max(self.since)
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

/// For each of `replicas`, which are those of the evidence, the firings whose data a round has to read.
#[must_use]
pub fn departures<'a>(
    table: &'a Active,
    replicas: &'a [ReplicaRules],
    evidence: &Evidence<'_>,
) -> Vec<Vec<Departures<'a>>> {
    let mut all: Vec<_> = replicas.iter().map(|_| BTreeMap::new()).collect();
    let source_rules = source_rules(replicas);
    for (fingerprint, known) in table.iter().filter(|(_, known)| known.state == State::Firing) {
        let evaluations =
            match (evidence.snapshot.alerts.get(fingerprint), source_rules.get(fingerprint)) {
                (None, _) => evidence.evaluations(*fingerprint, known).unwrap_or_default(),
                (Some(alert), Some(source)) if !known.no_data => {
                    interruption(known, alert, source, evidence)
                }
                (Some(_), _) => continue,
            };
        for (replica, by_rule) in replicas.iter().zip(&mut all) {
            let evaluation = evaluations.iter().find(|(it, _)| it.replica == replica.replica);
            let Some(&(_, at)) = evaluation else { continue };
            let Some((group, rules)) = replica.origin(known) else { continue };
            let last_seen = known.last_seen_or(evidence.watched);
            let relabelled = evidence.relabelled(known);
            let key = (group, &rules[0].name, &rules[0].labels, at, last_seen, relabelled.clone());
            let interval_ms = replica.rules.groups[group].interval_ms;
            let firings = Vec::new();
            let new = Departures { group, interval_ms, rules, at, last_seen, relabelled, firings };
            by_rule.entry(key).or_insert(new).firings.push((*fingerprint, known));
        }
    }
    all.into_iter().map(|it| it.into_values().collect()).collect()
}

/// All changes since the last round. With `adopt`, firings that go on take the present definition as theirs.
#[must_use]
pub fn changes(table: &Active, evidence: &Evidence<'_>, adopt: bool) -> Vec<AlertChange> {
    let snapshot = evidence.snapshot;
    let source_rules = source_rules(evidence.replicas);
    let successors = LazyCell::new(|| Successors::new(evidence));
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
            it.state == State::Firing
                && (adopt || it.no_data || it.last_seen.is_some() || it.definition.is_none())
        };
        let row = match (transitions.last(), known.filter(is_outdated)) {
            (Some(_), _) => {
                transitions.iter().fold(known.cloned(), |row, it| row_after(row.as_ref(), it))
            }
            (None, Some(known)) => {
                Some(TrackedAlert { no_data: false, last_seen: None, ..known.clone() })
            }
            (None, None) => continue,
        };
        let row = row.map(|row| with_origin(row, known, evidence, adopt));
        if !transitions.is_empty() || row.as_ref() != known {
            changes.push(AlertChange { fingerprint: *fingerprint, transitions, row });
        }
    }
    changes
}

/// Records the definitions that a firing depends on, so that a recovery can be distinguished from a change of them.
fn with_origin(
    mut row: TrackedAlert,
    known: Option<&TrackedAlert>,
    evidence: &Evidence<'_>,
    adopt: bool,
) -> TrackedAlert {
    row.monitor = evidence.definitions.owner_id(&row.labels).or_else(|| known?.monitor.clone());
    if row.state == State::Firing && (adopt || row.definition.is_none()) {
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
    if evidence.definitions.is_paused(&known.labels) {
        let reason = (known.state == State::Firing).then_some(EndReason::Paused);
        return ended(evidence.snapshot.at.max(known.since), reason);
    }
    if known.state != State::Firing {
        let evaluations = evidence.evaluations(fingerprint, known)?;
        let at = evaluations.iter().map(|(_, at)| *at).max().unwrap_or(evidence.now);
        return ended(at.min(evidence.now).max(known.since), None);
    }
    match evidence.outcome(fingerprint, known, successors) {
        Outcome::End(at, reason) => ended(at, Some(reason)),
        outcome => {
            let no_data = known.no_data || outcome == Outcome::NoData;
            let last_seen = Some(known.last_seen_or(evidence.watched));
            let row = TrackedAlert { no_data, last_seen, ..known.clone() };
            (row != *known).then(|| AlertChange {
                fingerprint,
                transitions: Vec::new(),
                row: Some(row),
            })
        }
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
) -> Evaluations<'e> {
    let interval_ms = source.interval_ms;
    let at = UnixMs(alert.active_at.0.saturating_sub(interval_ms));
    if !has_restarted(known, alert, evidence.watched)
        || at <= known.since
        || evidence.may_precede_scrape(known, at)
    {
        return Vec::new();
    }
    let has_run =
        |it: &&ReplicaRules| it.replica.ready_since.is_some_and(|it| it <= evidence.watched);
    let witnesses = evidence.replicas.iter().filter(has_run);
    witnesses.map(|replica| (replica, at)).collect()
}

/// Whether an alert that is active has ended and begun again since the last round.
fn was_interrupted(
    fingerprint: Fingerprint,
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
        || is_same_rule() && verdict(fingerprint, &evaluations) == Verdict::Recovered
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
    if let Some(known) =
        known.filter(|known| was_interrupted(fingerprint, known, alert, source, evidence))
    {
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

fn row_after(before: Option<&TrackedAlert>, transition: &Transition) -> Option<TrackedAlert> {
    let Transition { labels, group, to, at, .. } = transition;
    let pending = before.filter(|it| it.state == State::Pending && *to == State::Firing);
    (*to >= State::Pending).then(|| TrackedAlert {
        pending_since: pending.map(|it| it.since),
        ..TrackedAlert::new(labels.clone(), group.clone(), *to, *at)
    })
}

/// Takes a transition into account.
pub fn apply(table: &mut Active, transition: &Transition) {
    match row_after(table.get(&transition.fingerprint), transition) {
        Some(row) => table.insert(transition.fingerprint, row),
        None => table.remove(&transition.fingerprint),
    };
}

#[cfg(test)]
mod tests;
