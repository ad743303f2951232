//! Whether a firing that the replicas no longer have is over, and why. Pure.
//!
//! An alert also disappears when its target has no data, its labels change or its rule is not evaluated. So its absence
//! counts only at an evaluation that succeeded, on a replica that had data of its target.

use super::{
    definitions::Definitions,
    observed::{SeenAlert, SeenRule, SeenRules, State},
    snapshot::Snapshot,
    targets::{Evaluation, TargetState, Targets},
    track::TrackedAlert,
};
use crate::prometheus::Replica;
use std::collections::{BTreeMap, HashMap};
use watchkeep_model::{
    UnixMs,
    fingerprint::Fingerprint,
    firing::EndReason,
    label::Labels,
    monitor::{IDENTITY, Monitor},
};

/// Alerts whose names differ only in one of these are one problem at several severities.
const SEVERITIES: [&str; 3] = ["Critical", "Warning", "Unknown"];

/// The rules of one replica that has caught up.
#[derive(Debug, Clone, PartialEq)]
pub struct ReplicaRules {
    pub replica: Replica,
    pub rules: SeenRules,
    /// The targets that [`super::track::needed_targets`] names. A query that failed has no entry.
    pub targets: BTreeMap<Evaluation, Targets>,
}

/// The decision about a firing whose alert has disappeared.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    /// It stays as it is until a later round knows more.
    Wait,
    NoData,
    End(UnixMs, EndReason),
}

/// The state of a firing according to one replica's rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RuleState {
    NotLoaded,
    NotEvaluated,
    Failed,
    Active,
    Inactive { at: UnixMs, interval_ms: u64 },
}

pub(super) fn name(labels: &Labels) -> &str {
    labels.get("alertname").map_or("", String::as_str)
}

fn stem(name: &str) -> &str {
    SEVERITIES.iter().find_map(|suffix| name.strip_suffix(suffix)).unwrap_or(name)
}

/// The names under which the problem of an alert may go on.
pub(super) fn family(name: &str) -> Vec<String> {
    match stem(name) {
        stem if stem == name => vec![name.to_owned()],
        stem => SEVERITIES.iter().map(|suffix| format!("{stem}{suffix}")).collect(),
    }
}

fn is_template(value: &str) -> bool {
    value.contains("{{")
}

/// Whether `rule` can have raised an alert with these labels.
fn fits(rule: &SeenRule, labels: &Labels) -> bool {
    let agrees = |(name, value): (&String, &String)| {
        is_template(value) || labels.get(name).is_none_or(|it| it == value)
    };
    rule.labels.iter().all(agrees)
}

impl ReplicaRules {
    /// The rules with the alert's name, and their interval. If its group has none, the rule may have moved.
    fn rules_of(&self, alert: &TrackedAlert) -> Vec<(&SeenRule, u64)> {
        let name = name(&alert.labels);
        let named = self.rules.groups.iter().flat_map(|(group, seen)| {
            let rules = seen.rules.iter().filter(move |rule| rule.name == name);
            rules.map(move |rule| (*group == alert.group, (rule, seen.interval_ms)))
        });
        let (own, others): (Vec<_>, Vec<_>) = named.partition(|(is_own, _)| *is_own);
        let moved =
            others.into_iter().filter(|(_, (rule, _))| own.is_empty() && fits(rule, &alert.labels));
        moved.chain(own.iter().copied()).map(|(_, rule)| rule).collect()
    }

    pub(super) fn state(&self, fingerprint: Fingerprint, alert: &TrackedAlert) -> RuleState {
        let rules = self.rules_of(alert);
        if rules.iter().any(|(rule, _)| rule.active.contains_key(&fingerprint)) {
            return RuleState::Active;
        }
        let evaluations = rules.iter().map(|&(rule, interval_ms)| {
            let at = rule.last_evaluation.filter(|_| rule.health == "ok")?;
            Some((at, interval_ms))
        });
        match evaluations.min() {
            None => RuleState::NotLoaded,
            Some(None) if rules.iter().any(|(rule, _)| rule.health == "err") => RuleState::Failed,
            Some(None) => RuleState::NotEvaluated,
            Some(Some((at, interval_ms))) => RuleState::Inactive { at, interval_ms },
        }
    }
}

/// All that one round knows.
pub struct Evidence<'a> {
    pub snapshot: &'a Snapshot,
    /// The rules of each replica in the snapshot, as far as they are needed.
    pub replicas: &'a [ReplicaRules],
    pub definitions: &'a Definitions<'a>,
    /// The round before this one with complete coverage; 0 if there was none.
    pub watched: UnixMs,
    pub now: UnixMs,
}

/// The stem of an alert's name, and its instance.
type Subject<'a> = (&'a str, Option<&'a String>);

/// The active alerts.
pub(super) struct Successors<'a>(HashMap<Subject<'a>, Vec<(Fingerprint, &'a SeenAlert)>>);

impl<'a> Successors<'a> {
    /// The rules were read after the snapshot, and may have a successor that it lacks.
    pub(super) fn new(evidence: &Evidence<'a>) -> Self {
        let groups = evidence.replicas.iter().flat_map(|it| it.rules.groups.values());
        let of_rules = groups.flat_map(|group| &group.rules).flat_map(|rule| &rule.active);
        let mut index: HashMap<_, Vec<_>> = HashMap::new();
        for (fingerprint, alert) in evidence.snapshot.alerts.iter().chain(of_rules) {
            let key = (stem(name(&alert.labels)), alert.labels.get("instance"));
            index.entry(key).or_default().push((*fingerprint, alert));
        }
        Self(index)
    }
}

impl Evidence<'_> {
    /// The monitor of a firing as it is declared now, possibly with other labels.
    pub(super) fn monitor(&self, alert: &TrackedAlert) -> Option<&Monitor> {
        let by_id = || self.definitions.monitor(alert.monitor.as_deref()?);
        self.definitions.owner(&alert.labels).or_else(by_id)
    }

    pub(super) fn evaluation(
        &self,
        alert: &TrackedAlert,
        at: UnixMs,
        interval_ms: u64,
    ) -> Evaluation {
        let scrape_ms = self.definitions.scrape_interval_ms(self.monitor(alert));
        Evaluation { at, interval_ms, scrape_ms }
    }

    /// The best state of the alert's target at these evaluations. The outer `None`: some shard did not respond.
    pub(super) fn target(
        &self,
        alert: &TrackedAlert,
        evaluations: &[(&ReplicaRules, Evaluation)],
    ) -> Option<Option<TargetState>> {
        let labels = self.monitor(alert).map_or(&alert.labels, |monitor| &monitor.labels);
        if !labels.contains_key("instance") {
            return Some(None);
        }
        let mut shards: BTreeMap<&str, Option<Option<TargetState>>> = BTreeMap::new();
        for (replica, evaluation) in evaluations {
            let best = shards.entry(replica.replica.component).or_default();
            *best = (*best).max(replica.targets.get(evaluation).map(|it| it.state(labels)));
        }
        shards.into_values().try_fold(None, |best, state| Some(best.max(state?)))
    }

    /// The evaluations that found the alert inactive; `None` while some shard has not evaluated its rule.
    pub(super) fn evaluations(
        &self,
        fingerprint: Fingerprint,
        alert: &TrackedAlert,
    ) -> Option<Vec<(&ReplicaRules, Evaluation)>> {
        let (mut found, mut failing) = (Vec::new(), Vec::new());
        for replica in self.replicas {
            match replica.state(fingerprint, alert) {
                RuleState::Active => return None,
                RuleState::NotLoaded => {}
                RuleState::NotEvaluated | RuleState::Failed => {
                    failing.push(replica.replica.component)
                }
                RuleState::Inactive { at, interval_ms } => {
                    found.push((replica, self.evaluation(alert, at, interval_ms)))
                }
            }
        }
        let has_twin = |shard: &&str| found.iter().any(|(it, _)| it.replica.component == *shard);
        let is_declared = || !self.definitions.expressions(&alert.group, &alert.labels).is_empty();
        // A declared rule that no replica has is being loaded, or belongs to a Thanos Rule that is down.
        let is_missing = found.is_empty() && is_declared();
        (failing.iter().all(has_twin) && !is_missing).then_some(found)
    }

    /// Decides about a firing that is not in the snapshot, whose coverage is complete.
    pub(super) fn outcome(
        &self,
        fingerprint: Fingerprint,
        alert: &TrackedAlert,
        successors: &Successors<'_>,
    ) -> Outcome {
        let Some(evaluations) = self.evaluations(fingerprint, alert) else {
            // Prometheus keeps the alerts of a failing rule, but not over a restart.
            let has = |state| self.replicas.iter().any(|it| it.state(fingerprint, alert) == state);
            let is_failing = has(RuleState::Failed) && !has(RuleState::Active);
            return if is_failing { Outcome::NoData } else { Outcome::Wait };
        };
        let at = evaluations.iter().map(|(_, it)| it.at).max().unwrap_or(self.now);
        let end = |reason| Outcome::End(at.min(self.now).max(alert.since), reason);
        let rules: Vec<&SeenRule> =
            self.replicas.iter().flat_map(|it| it.rules_of(alert)).map(|(rule, _)| rule).collect();
        let monitor = self.monitor(alert);

        let key = (stem(name(&alert.labels)), alert.labels.get("instance"));
        let candidates = successors.0.get(&key).into_iter().flatten();
        let successor = candidates
            .filter(|(_, other)| succeeds(&alert.labels, &other.labels, monitor, &rules))
            .map(|(fingerprint, other)| self.snapshot.state(*fingerprint, other))
            .max();
        match successor {
            Some(State::Firing) => return end(EndReason::Replaced),
            // If it recovers before it fires, those who were notified of this alert get the true all-clear.
            Some(_) => return Outcome::Wait,
            None => {}
        }

        if let (Some(id), None) = (&alert.monitor, monitor) {
            let is_changed = self.definitions.has_new_address(id);
            return end(if is_changed { EndReason::Changed } else { EndReason::Removed });
        }
        if !rules.iter().any(|rule| fits(rule, &alert.labels)) {
            let is_removed = self.definitions.expressions(&alert.group, &alert.labels).is_empty();
            return end(if is_removed { EndReason::Removed } else { EndReason::Changed });
        }
        // In its new project the same problem is about to fire, unless no rule watches it there.
        let has_moved = monitor.is_some_and(|it| !it.owns(&alert.labels));
        let is_changed = |it| it != self.definitions.hash(&alert.group, &alert.labels);
        // An alert that fires in the moment in which it is switched off has the new definition in its row.
        let is_off = || self.definitions.is_switched_off(&alert.labels);
        if !has_moved && (alert.definition.is_some_and(is_changed) || is_off()) {
            return end(EndReason::Changed);
        }
        let is_too_early = evaluations.len() > 1
            && evaluations.iter().any(|(_, it)| it.may_precede_scrape(alert.since));
        match self.target(alert, &evaluations) {
            None | Some(Some(TargetState::Flapping)) => Outcome::Wait,
            Some(Some(TargetState::Down)) => Outcome::NoData,
            Some(Some(TargetState::Gone)) if monitor.is_some() => Outcome::NoData,
            Some(Some(TargetState::Gone)) => end(EndReason::Removed),
            Some(None) if has_moved || alert.no_data && monitor.is_some() => Outcome::NoData,
            Some(_) if has_moved => end(EndReason::Changed),
            Some(_) if is_too_early => Outcome::Wait,
            Some(Some(TargetState::Up) | None) => end(EndReason::Recovered),
        }
    }
}

/// Whether `new` is the same problem as `old`: they differ only in labels that the monitor or the rule gives them.
fn succeeds(old: &Labels, new: &Labels, monitor: Option<&Monitor>, rules: &[&SeenRule]) -> bool {
    let is_explained = |(name, value): (&String, &String)| {
        let by_rule = |rule: &&SeenRule| {
            rule.labels.get(name).is_some_and(|it| it == value || is_template(it))
        };
        old.get(name) == Some(value)
            || ["alertname", "severity"].contains(&name.as_str())
            || monitor.is_some_and(|monitor| monitor.label(name) == value)
            || rules.iter().any(by_rule)
    };
    let has_same_subject = match monitor {
        Some(monitor) => monitor.owns(new),
        None => IDENTITY.iter().all(|name| new.contains_key(*name) || !old.contains_key(*name)),
    };
    has_same_subject && new.iter().all(is_explained)
}
