//! Decides from all nodes' heartbeat reports which stage between a rule and the intakes has stopped. Pure.
//!
//! A stage has stopped only when none of its instances works. One missing Prometheus of a pair, one Alertmanager
//! of three, or one whole node loses no alert, and the built-in rules report it.
//!
//! | no new evaluation of | Alertmanagers | conclusion |
//! | --- | --- | --- |
//! | one shard | send those of others | its Prometheus do not evaluate |
//! | any Prometheus | repeat the last ones, as they do for four minutes | no Prometheus evaluates |
//! | any Prometheus | are silent, and one evaluates | Alertmanager does not send |
//! | any Prometheus | are silent, and none evaluates | no Prometheus evaluates |

use super::{arrivals::Report, failure::Failure};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_base::timings::Timings;
use watchkeep_model::shard::RULE;

/// The timeout while a program is deliberately starting or stopping: replaying its data takes time.
const RESTART_TIMEOUT_MS: u64 = 300_000;
pub(super) const ALERTMANAGER: &str = "alertmanager";

fn missing_ms() -> u64 {
    u64::try_from(Timings::get().heartbeat_missing.as_millis()).unwrap_or(u64::MAX)
}

fn is_of(source: &str, component: &str) -> bool {
    source.split_once('/').is_some_and(|(_, of)| of == component)
}

/// What is known about the alerting pipeline.
#[derive(Debug, Clone, Default)]
pub(super) struct Pipeline {
    /// The reports of the nodes that responded, except those that use an external Alertmanager.
    pub(super) reports: Vec<Report>,
    /// Each Prometheus that there should be, with the names of its nodes.
    pub(super) expected: BTreeMap<String, Vec<String>>,
    /// Components that have ever sent a heartbeat. Only these can be missed.
    pub(super) known: BTreeSet<String>,
    /// A directly queried Prometheus evaluates its rules.
    pub(super) evaluates: bool,
    /// The shortest time since a now unreachable node last responded. It may have been the only one to receive its
    /// own Prometheus' heartbeats, because a node that was cut off sends to no other for a while.
    pub(super) away_ms: Option<u64>,
}

/// The result of a check. The state of anything in neither list is unknown.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Verdict {
    /// The stages that have stopped.
    pub(super) stopped: Vec<Failure>,
    /// The keys of the stages that work.
    pub(super) healthy: BTreeSet<String>,
}

impl Pipeline {
    /// The components with a recent new evaluation.
    pub(super) fn alive(&self) -> BTreeSet<&str> {
        let is_recent =
            |component: &&String| self.age_ms(component).is_some_and(|it| it < missing_ms());
        self.expected.keys().filter(is_recent).map(String::as_str).collect()
    }

    /// All nodes use an external Alertmanager.
    pub(super) fn is_external(&self) -> bool {
        self.reports.is_empty()
    }

    /// No Alertmanager has sent anything recently.
    pub(super) fn is_silent(&self) -> bool {
        Duration::from_millis(self.silence_ms()) >= Timings::get().alertmanager_silent
    }

    /// Decides which stages have stopped, and which work.
    pub(super) fn evaluate(&self) -> Verdict {
        let alive = self.alive();
        let mut verdict = Verdict::default();
        for (component, nodes) in &self.expected {
            if alive.contains(component.as_str()) {
                verdict.healthy.extend(self.is_steady(component).then(|| component.clone()));
            } else if self.known.contains(component) && self.is_missed(component) {
                let component = component.clone();
                let nodes = nodes.clone();
                verdict.stopped.push(Failure::Prometheus { component, nodes });
            }
        }
        if !verdict.healthy.is_empty() {
            verdict.healthy.insert(Failure::Alertmanager.key());
        } else if alive.is_empty()
            && !verdict.stopped.is_empty()
            && self.is_silent()
            && self.evaluates
        {
            verdict.stopped.clear();
            if self.silence_ms() >= self.timeout_ms(ALERTMANAGER) {
                verdict.stopped.push(Failure::Alertmanager);
            }
        }
        verdict
    }

    /// Whether one of its replicas has sent several heartbeats in a row, until now.
    fn is_steady(&self, component: &str) -> bool {
        self.reports.iter().any(|report| {
            report.beats.iter().any(|(source, age)| {
                is_of(source, component) && *age < missing_ms() && !report.unsteady.contains(source)
            })
        })
    }

    /// The time since the latest new evaluation of any of its replicas, as received by any node.
    fn age_ms(&self, component: &str) -> Option<u64> {
        let beats = self.reports.iter().flat_map(|report| &report.beats);
        beats.filter(|(source, _)| is_of(source, component)).map(|(_, age)| *age).min()
    }

    /// The time since any Alertmanager last sent a heartbeat.
    fn silence_ms(&self) -> u64 {
        let silence = |report: &Report| report.silent_ms.unwrap_or(report.listened_ms);
        self.reports.iter().map(silence).min().unwrap_or(0)
    }

    /// Whether a node has listened long enough to conclude that the heartbeats are missing.
    fn is_missed(&self, component: &str) -> bool {
        let listened = self.reports.iter().map(|report| report.listened_ms).max().unwrap_or(0);
        let age = self.age_ms(component).unwrap_or(listened);
        listened.min(age).min(self.away_ms.unwrap_or(u64::MAX)) >= self.timeout_ms(component)
    }

    fn timeout_ms(&self, component: &str) -> u64 {
        // Thanos Rule also waits for every shard.
        let delays = |it: &String| it == component || component == RULE && it != ALERTMANAGER;
        let is_restarting = self.reports.iter().flat_map(|it| &it.restarting).any(delays);
        if is_restarting { RESTART_TIMEOUT_MS } else { missing_ms() }
    }
}

#[cfg(test)]
mod tests;
