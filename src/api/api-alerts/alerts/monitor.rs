//! The monitor that an alert is about.

use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use watchkeep_health::{alert::KnownAlert, alert_text::AlertTexts};
use watchkeep_model::{label::Labels, language::Language, monitor::Monitor};
use watchkeep_web::{
    deps::{Deps, off_runtime},
    error::Problem,
    language,
};

/// The monitor that an alert is about.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct AlertMonitor {
    /// As in `/api/v1/monitors`.
    pub id: String,
    /// Objects may select it by this.
    pub name: String,
    /// The display name.
    #[serde(default)]
    pub title: String,
}

/// The monitors of one declared state.
pub(crate) struct Monitors {
    texts: AlertTexts,
    language: Option<Language>,
}

impl Monitors {
    /// Texts are translated only if the request names a language.
    pub(crate) async fn current(deps: &Deps, headers: &HeaderMap) -> Result<Self, Problem> {
        let (state, language) = (deps.unconfined_state(), language::accepted(headers));
        off_runtime(move || Self { texts: AlertTexts::of(&state), language }).await
    }

    /// A monitor has the project of its alerts, so it is visible wherever they are.
    pub(crate) fn of_alert(&self, labels: &Labels) -> Option<AlertMonitor> {
        let Monitor { id, name, title, .. } = self.texts.monitor(labels)?;
        Some(AlertMonitor { id: id.clone(), name: name.clone(), title: title.clone() })
    }

    pub(crate) fn title(&self, labels: &Labels) -> Option<&str> {
        self.texts.monitor(labels).map(|it| it.title.as_str())
    }

    pub(crate) fn rewrite(&self, alert: &mut KnownAlert) {
        self.texts.rewrite(&alert.labels, &mut alert.annotations, self.language);
    }
}
