//! Which stage between a rule and the intakes has stopped, by what all nodes have heard. Pure.
//!
//! A stage has stopped when nobody does its work: one Prometheus of a pair, or one Alertmanager of
//! three, that is missing keeps no alert from anybody, and the built-in rules tell of it. So does the
//! loss of a whole node.
//!
//! | nothing new of | Alertmanagers | then |
//! | --- | --- | --- |
//! | one shard | speak of others | its Prometheus do not evaluate |
//! | any Prometheus | say the same again: they do for four minutes | no Prometheus evaluates |
//! | any Prometheus | are silent, and one evaluates | Alertmanager does not send |
//! | any Prometheus | are silent, and none evaluates | no Prometheus evaluates |

use super::{arrivals::Report, trouble::Trouble};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_base::timings::Timings;
use watchkeep_model::shard::RULE;

/// While a program starts or stops because somebody wants it: reading back what it had takes time.
const LONGER_MS: u64 = 300_000;
pub(super) const ALERTMANAGER: &str = "alertmanager";

fn missing_ms() -> u64 {
    u64::try_from(Timings::get().heartbeat_missing.as_millis()).unwrap_or(u64::MAX)
}

/// What is known of the way.
#[derive(Debug, Clone, Default)]
pub(super) struct Pipeline {
    /// What the nodes that answered have heard, but for those whose alerts go to the site's own
    /// Alertmanager.
    pub(super) reports: Vec<Report>,
    /// Each Prometheus that there should be, with the names of its nodes.
    pub(super) expected: BTreeMap<String, Vec<String>>,
    /// Those of which something was heard at any time: before that there is nothing to miss.
    pub(super) known: BTreeSet<String>,
    /// A Prometheus that was asked directly evaluates its rules.
    pub(super) evaluates: bool,
    /// Since a node that does not answer now did so last, the shortest of them. It may have been the
    /// only one to hear its own Prometheus: one that was cut off tells no other for a while.
    pub(super) away_ms: Option<u64>,
}

/// What is so now. Of what stands in neither nobody knows.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Verdict {
    /// What has stopped.
    pub(super) stopped: Vec<Trouble>,
    /// Keys of what works.
    pub(super) well: BTreeSet<String>,
}

impl Pipeline {
    /// Each Prometheus of which there was news lately.
    pub(super) fn heard(&self) -> BTreeSet<&str> {
        let lately =
            |component: &&String| self.age_ms(component).is_some_and(|it| it < missing_ms());
        self.expected.keys().filter(lately).map(String::as_str).collect()
    }

    /// No Alertmanager of ours should be heard.
    pub(super) fn is_elsewhere(&self) -> bool {
        self.reports.is_empty()
    }

    /// No Alertmanager speaks.
    pub(super) fn is_silent(&self) -> bool {
        Duration::from_millis(self.silence_ms()) >= Timings::get().alertmanager_silent
    }

    /// What has stopped, and what works.
    pub(super) fn judge(&self) -> Verdict {
        let heard = self.heard();
        let mut verdict = Verdict::default();
        for (component, nodes) in &self.expected {
            if heard.contains(component.as_str()) {
                verdict.well.insert(component.clone());
            } else if self.known.contains(component) && self.is_missed(component) {
                let (component, nodes) = (component.clone(), nodes.clone());
                verdict.stopped.push(Trouble::Prometheus { component, nodes });
            }
        }
        if !heard.is_empty() {
            verdict.well.insert(Trouble::Alertmanager.key());
        } else if !verdict.stopped.is_empty() && self.is_silent() && self.evaluates {
            verdict.stopped.clear();
            if self.silence_ms() >= self.patience_ms(ALERTMANAGER) {
                verdict.stopped.push(Trouble::Alertmanager);
            }
        }
        verdict
    }

    /// Since the latest news of any of its replicas on any node.
    fn age_ms(&self, component: &str) -> Option<u64> {
        let is_own = |source: &str| source.split_once('/').is_some_and(|(_, of)| of == component);
        let beats = self.reports.iter().flat_map(|report| &report.beats);
        beats.filter(|(source, _)| is_own(source)).map(|(_, age)| *age).min()
    }

    /// Since any Alertmanager spoke.
    fn silence_ms(&self) -> u64 {
        let silence = |report: &Report| report.silent_ms.unwrap_or(report.listened_ms);
        self.reports.iter().map(silence).min().unwrap_or(0)
    }

    /// Whether somebody has listened long enough to say that there was nothing.
    fn is_missed(&self, component: &str) -> bool {
        let listened = self.reports.iter().map(|report| report.listened_ms).max().unwrap_or(0);
        let age = self.age_ms(component).unwrap_or(listened);
        listened.min(age).min(self.away_ms.unwrap_or(u64::MAX)) >= self.patience_ms(component)
    }

    fn patience_ms(&self, component: &str) -> u64 {
        // Thanos Rule also waits for every shard.
        let delays = |it: &String| it == component || component == RULE && it != ALERTMANAGER;
        let is_on_its_way = self.reports.iter().flat_map(|it| &it.on_their_way).any(delays);
        if is_on_its_way { LONGER_MS } else { missing_ms() }
    }
}

#[cfg(test)]
mod tests;
