//! What keeps a monitor's alerts from being notified. Only the kind is named, since the cause may be another project's.

use serde::Serialize;
use std::collections::{BTreeSet, HashSet};
use watchkeep_health::{
    alert::{AlertState, KnownAlert},
    monitor::Status,
};
use watchkeep_model::dependency;

/// A kind of thing that holds back notifications.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum HeldBackBy {
    Maintenance,
    Silence,
    Dependency,
    Inhibition,
}

/// Fingerprints of the alerts of all parents that are down.
pub(super) struct ParentAlerts<'a>(HashSet<&'a str>);

impl<'a> ParentAlerts<'a> {
    pub(super) fn among(alerts: &'a [KnownAlert]) -> Self {
        let parents = alerts.iter().filter(|it| it.name == dependency::ALERT);
        Self(parents.map(|it| it.fingerprint.as_str()).collect())
    }

    pub(super) fn held_back(&self, status: &Status<'_>) -> Vec<HeldBackBy> {
        let mut kinds = BTreeSet::new();
        if status.maintenance.is_some() {
            kinds.insert(HeldBackBy::Maintenance);
        } else if status.alerts.iter().any(|it| it.state == AlertState::Silenced) {
            kinds.insert(HeldBackBy::Silence);
        }
        // One of its own alerts that replaces the others still reports it.
        let is_own = |source: &str| status.alerts.iter().any(|it| it.fingerprint == source);
        let sources = status.alerts.iter().flat_map(|it| &it.inhibited_by);
        kinds.extend(sources.filter(|it| !is_own(it)).map(
            |it| match self.0.contains(it.as_str()) {
                true => HeldBackBy::Dependency,
                false => HeldBackBy::Inhibition,
            },
        ));
        kinds.into_iter().collect()
    }
}
