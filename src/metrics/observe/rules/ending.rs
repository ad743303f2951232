//! Whether a firing that the replicas no longer have is over, and why. Pure.
//!
//! Its absence counts only at an evaluation that succeeded. Then a change of the declarations decides, or else the data.

use super::{
    RuleHealth,
    cause::{Finding, MAX_WAIT_MS, Verdict},
    definitions::Definitions,
    observed::{SeenAlert, SeenRule, SeenRules, State},
    snapshot::Snapshot,
    track::TrackedAlert,
};
use crate::prometheus::Replica;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use watchkeep_model::{
    UnixMs,
    fingerprint::Fingerprint,
    firing::EndReason,
    label::Labels,
    monitor::{IDENTITY, Monitor},
};

/// Alerts whose names differ only in one of these are one problem at several severities.
const SEVERITIES: [&str; 3] = ["Critical", "Warning", "Unknown"];

/// One problem may change these labels. The last is that of a check's own delay, whose rule is a copy of the pack's.
const SAME_PROBLEM: [&str; 3] = ["alertname", "severity", "alert_after"];

/// The rules of one replica that has caught up.
#[derive(Debug, Clone, PartialEq)]
pub struct ReplicaRules {
    pub replica: Replica,
    pub rules: SeenRules,
    /// About the firings that [`super::track::departures`] names.
    pub findings: BTreeMap<Fingerprint, Finding>,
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
    Inactive { at: UnixMs },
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

pub(super) fn is_template(value: &str) -> bool {
    value.contains("{{")
}

/// Whether `rule` can have raised an alert with these labels. Thanos Rule lists its external labels with each rule.
fn fits(rule: &SeenRule, labels: &Labels) -> bool {
    let agrees = |(name, value): (&String, &String)| {
        is_template(value)
            || name == "replica"
            || name.starts_with("watchkeep_")
            || labels.get(name).map_or("", String::as_str) == value
    };
    rule.labels.iter().all(agrees)
}

impl ReplicaRules {
    /// The rules with the alert's name, and their groups. If its group has none, the rule may have moved.
    fn rules_of(&self, alert: &TrackedAlert) -> Vec<(&str, &SeenRule)> {
        let name = name(&alert.labels);
        let named = self.rules.groups.iter().flat_map(|(group, seen)| {
            seen.rules
                .iter()
                .filter(move |rule| rule.name == name)
                .map(|rule| (group.as_str(), rule))
        });
        let (own, mut moved): (Vec<_>, Vec<_>) =
            named.partition(|(group, _)| *group == alert.group);
        moved.retain(|(_, rule)| fits(rule, &alert.labels));
        if own.is_empty() { moved } else { own }
    }

    /// The group and the rules that can have raised the alert: those that explain the most of its labels.
    pub(super) fn origin(&self, alert: &TrackedAlert) -> Option<(&str, Vec<&SeenRule>)> {
        let mut rules = self.rules_of(alert);
        rules.retain(|(_, rule)| fits(rule, &alert.labels));
        let (group, best) = *rules.iter().max_by_key(|(_, rule)| rule.labels.len())?;
        Some((
            group,
            rules.into_iter().map(|it| it.1).filter(|it| it.labels == best.labels).collect(),
        ))
    }

    pub(super) fn state(&self, fingerprint: Fingerprint, alert: &TrackedAlert) -> RuleState {
        let rules = self.rules_of(alert);
        if rules.iter().any(|(_, rule)| rule.active.contains_key(&fingerprint)) {
            return RuleState::Active;
        }
        // A failing rule of the same name says nothing about this alert.
        let rules =
            self.origin(alert).map_or_else(|| rules.iter().map(|it| it.1).collect(), |it| it.1);
        match rules
            .iter()
            .map(|rule| rule.last_evaluation.filter(|_| rule.health == RuleHealth::Ok))
            .min()
        {
            None => RuleState::NotLoaded,
            Some(None) if rules.iter().any(|rule| rule.health == RuleHealth::Failing) => {
                RuleState::Failed
            }
            Some(None) => RuleState::NotEvaluated,
            Some(Some(at)) => RuleState::Inactive { at },
        }
    }
}

pub(super) fn verdict(fingerprint: Fingerprint, evaluations: &Evaluations<'_>) -> Verdict {
    let findings = evaluations.iter().map(|(it, _)| it.findings.get(&fingerprint));
    Finding::combine(findings.map(|it| it.copied().unwrap_or(Finding::UNKNOWN)))
}

/// The replicas that did not have an alert, each with the time of that evaluation.
pub(super) type Evaluations<'a> = Vec<(&'a ReplicaRules, UnixMs)>;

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

    /// The labels of the alert's monitor that the alert lacks, or has with another value.
    pub(super) fn relabelled(&self, alert: &TrackedAlert) -> BTreeSet<String> {
        let differs = |(name, value): &(&String, &String)| {
            let is_plain = || !IDENTITY.contains(&name.as_str()) && !name.starts_with("__");
            alert.labels.get(*name).map_or_else(is_plain, |it| it != *value)
        };
        let labels = self.monitor(alert).into_iter().flat_map(|it| &it.labels);
        labels.filter(differs).map(|(name, _)| name.clone()).collect()
    }

    /// Replicas scrape at different moments. So a twin may find nothing within one scrape interval of a firing's start,
    /// and raise the same alert after the first replica has ended it.
    pub(super) fn may_precede_scrape(&self, alert: &TrackedAlert, at: UnixMs) -> bool {
        self.replicas.len() > 1
            && at.since(alert.since) < self.definitions.scrape_interval_ms(self.monitor(alert))
    }

    /// The evaluations that found the alert inactive; `None` while some shard has not evaluated its rule.
    pub(super) fn evaluations(
        &self,
        fingerprint: Fingerprint,
        alert: &TrackedAlert,
    ) -> Option<Evaluations<'_>> {
        let mut found = Vec::new();
        let mut failing = Vec::new();
        for replica in self.replicas {
            match replica.state(fingerprint, alert) {
                RuleState::Active => return None,
                RuleState::NotLoaded => {}
                RuleState::NotEvaluated | RuleState::Failed => {
                    failing.push(replica.replica.component)
                }
                RuleState::Inactive { at } => found.push((replica, at)),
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
        let at = evaluations.iter().map(|(_, at)| *at).max().unwrap_or(self.now);
        let level = self.definitions.feature_level();
        let end = |reason: EndReason| {
            Outcome::End(at.min(self.now).max(alert.since), reason.at_level(level))
        };
        let rules: Vec<&SeenRule> =
            self.replicas.iter().flat_map(|it| it.rules_of(alert)).map(|(_, rule)| rule).collect();
        let monitor = self.monitor(alert);

        let key = (stem(name(&alert.labels)), alert.labels.get("instance"));
        let candidates = successors.0.get(&key).into_iter().flatten();
        let successor = candidates
            .filter(|(_, other)| succeeds(alert, other, monitor, &rules))
            .map(|(fingerprint, other)| self.snapshot.state(*fingerprint, other))
            .max();
        match successor {
            Some(State::Firing) => return end(EndReason::Replaced),
            Some(_) if alert.last_seen.is_some_and(|it| at.since(it) >= MAX_WAIT_MS) => {
                return end(EndReason::Replaced);
            }
            // If it recovers before it fires, those who were notified of this alert get the true all-clear.
            Some(_) => return Outcome::Wait,
            None => {}
        }

        if let (Some(id), None) = (&alert.monitor, monitor) {
            let is_changed = self.definitions.has_new_address(id);
            return end(if is_changed { EndReason::Changed } else { EndReason::Removed });
        }
        // The data of another address says nothing about this one.
        if monitor.is_some_and(|it| it.labels.get("instance") != alert.labels.get("instance")) {
            return end(EndReason::Changed);
        }
        // A job that was removed and declared again has no runs, which looks like a recovery.
        let created = monitor.and_then(|it| self.definitions.job_created(it));
        if created.is_some_and(|it| alert.since < it && it <= self.now) {
            return end(EndReason::Removed);
        }
        if !rules.iter().any(|rule| fits(rule, &alert.labels)) {
            let is_removed = self.definitions.expressions(&alert.group, &alert.labels).is_empty();
            return end(if is_removed { EndReason::Removed } else { EndReason::Changed });
        }
        // In its new project the same problem is about to fire, unless no rule watches it there.
        let has_moved = monitor.is_some_and(|it| !it.owns(&alert.labels));
        let is_changed = |it| it != self.definitions.hash(&alert.group, &alert.labels);
        // An alert that fires in the moment in which it is switched off has the new definition in its row.
        let is_off = || self.definitions.is_switched_off(&alert.group, &alert.labels);
        if !has_moved && (alert.definition.is_some_and(is_changed) || is_off()) {
            return end(EndReason::Changed);
        }
        let is_too_early = evaluations.iter().any(|(_, at)| self.may_precede_scrape(alert, *at));
        match verdict(fingerprint, &evaluations) {
            Verdict::Holds | Verdict::Wait => Outcome::Wait,
            Verdict::NoData => Outcome::NoData,
            _ if has_moved => end(EndReason::Changed),
            _ if is_too_early => Outcome::Wait,
            Verdict::Paused => end(EndReason::Paused),
            Verdict::Gone => end(EndReason::Gone),
            Verdict::Unmatched => end(EndReason::Unmatched),
            Verdict::Recovered => end(EndReason::Recovered),
        }
    }
}

/// Whether `other` is the same problem: it differs only in severity, or in labels whose declaration has changed.
fn succeeds(
    alert: &TrackedAlert,
    other: &SeenAlert,
    monitor: Option<&Monitor>,
    rules: &[&SeenRule],
) -> bool {
    let old = &alert.labels;
    let new = &other.labels;
    let is_newer = other.active_at > alert.since;
    let is_rule_changed = is_newer && !rules.iter().any(|rule| fits(rule, old));
    let is_explained = |(name, value): (&String, &String)| {
        old.get(name) == Some(value)
            || SAME_PROBLEM.contains(&name.as_str())
            || monitor.is_some_and(|monitor| monitor.label(name) == value)
            || is_rule_changed && rules.iter().any(|rule| rule.labels.get(name) == Some(value))
            // An exporter's label appears when the feature level becomes 7.
            || name == "replica" && !old.contains_key(name)
    };
    // A label that a rule of the old alert still sets has not been removed.
    let is_kept_or_removed = |name: &String| {
        new.contains_key(name)
            || is_newer && !rules.iter().any(|it| fits(it, old) && it.labels.contains_key(name))
            || SAME_PROBLEM.contains(&name.as_str())
    };
    let has_same_subject = match monitor {
        Some(monitor) => monitor.owns(new),
        None => IDENTITY.iter().all(|name| new.contains_key(*name) || !old.contains_key(*name)),
    };
    has_same_subject && new.iter().all(is_explained) && old.keys().all(is_kept_or_removed)
}
