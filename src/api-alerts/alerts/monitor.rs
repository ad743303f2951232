//! The monitor that an alert is about.

use serde::{Deserialize, Serialize};
use std::sync::Arc;
use watchkeep_model::{label::Labels, monitor};
use watchkeep_web::{
    deps::{Deps, off_runtime},
    error::Problem,
};

/// The monitor that an alert is about.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct AlertMonitor {
    /// As in `/api/v1/monitors`.
    pub id: String,
    /// What people call it.
    pub name: String,
}

/// The monitors of one declared state.
pub(crate) struct Monitors(Arc<monitor::Monitors>);

impl Monitors {
    pub(crate) async fn current(deps: &Deps) -> Result<Self, Problem> {
        let state = deps.whole();
        off_runtime(move || Self(monitor::all(&state))).await
    }

    /// A monitor has the project of its alerts, so it is visible wherever they are.
    pub(crate) fn of_alert(&self, labels: &Labels) -> Option<AlertMonitor> {
        let monitor = self.0.of_alert(labels).next()?;
        Some(AlertMonitor { id: monitor.id.clone(), name: monitor.name.clone() })
    }
}
