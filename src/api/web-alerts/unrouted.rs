//! Alerts that a change sets up and that would reach nobody.

use serde::{Deserialize, Serialize};
use watchkeep_admission::{Action, Outcome};
use watchkeep_health::unrouted;
use watchkeep_replica::candidates;
use watchkeep_web::deps::Deps;

/// Alerts of one project that would reach nobody.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct UnroutedLine {
    /// Name of the project; empty = no project.
    pub project: String,
    /// Names of the alerts; empty = any critical alert.
    pub alerts: Vec<String>,
    /// The warning, in English.
    pub message: String,
}

/// The lines for the projects that the client may see.
#[must_use]
pub fn lines(deps: &Deps, outcome: &Outcome) -> Vec<UnroutedLine> {
    // A site with its own Alertmanager has its routes there.
    let runs = |component| !candidates(&deps.replicas(), component).is_empty();
    if runs("prometheus") && !runs("alertmanager") {
        return Vec::new();
    }
    let state = &outcome.plan.candidate;
    let changed = outcome.plan.objects.iter().filter(|object| object.action != Action::Unchanged);
    let changed: Vec<_> =
        changed.filter_map(|object| state.get(object.key.kind, object.key.name.as_str())).collect();
    let found = unrouted::planned(state, &changed).into_iter();
    found
        .filter(|it| deps.visible.holds(&it.project))
        .map(|it| UnroutedLine {
            message: it.message(),
            project: it.project,
            alerts: it.alerts.into_iter().collect(),
        })
        .collect()
}
