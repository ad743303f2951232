//! When the monitor and the rule of each firing were last declared. Pure.

use super::{cause::lookback_ms, definitions::Definitions, track::Active};
use std::collections::HashMap;
use watchkeep_model::{UnixMs, cluster::DeclaredState, fingerprint::Fingerprint, label::Labels};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Origins(HashMap<Fingerprint, Origin>);

#[derive(Debug, Clone, PartialEq, Eq)]
struct Origin {
    group: String,
    monitor_seen: Option<UnixMs>,
    /// `None` for a generated rule.
    rule_seen: Option<UnixMs>,
}

impl Origins {
    /// `previous` is from the round before.
    #[must_use]
    pub fn new(
        previous: Option<&Self>,
        table: &Active,
        state: &DeclaredState,
        now: UnixMs,
    ) -> Self {
        let definitions = Definitions::new(state);
        let origins = table.iter().map(|(fingerprint, alert)| {
            let before = previous.and_then(|it| it.0.get(fingerprint));
            // A row that is new here may have been raised by the last samples of a monitor, or be from before an election.
            let has_monitor = definitions.owner(&alert.labels).is_some()
                || before.is_none() && alert.monitor.is_some();
            let has_rule = !definitions.expressions(&alert.group, &alert.labels).is_empty();
            let origin = Origin {
                group: alert.group.clone(),
                monitor_seen: has_monitor.then_some(now).or_else(|| before?.monitor_seen),
                rule_seen: has_rule.then_some(now).or_else(|| before?.rule_seen),
            };
            (*fingerprint, origin)
        });
        Self(origins.collect())
    }

    /// Whether `state`, which may be newer than the round, has just lost the alert's monitor or rule. An alert that
    /// outlasts the last samples goes on without them.
    #[must_use]
    pub fn is_just_removed(
        &self,
        alert: Fingerprint,
        labels: &Labels,
        state: &DeclaredState,
        now: UnixMs,
    ) -> bool {
        let Some(origin) = self.0.get(&alert) else { return false };
        let definitions = Definitions::new(state);
        let is_recent = |seen: Option<UnixMs>| seen.is_some_and(|at| now.since(at) < lookback_ms());
        is_recent(origin.monitor_seen) && definitions.owner(labels).is_none()
            || is_recent(origin.rule_seen)
                && definitions.expressions(&origin.group, labels).is_empty()
    }
}
