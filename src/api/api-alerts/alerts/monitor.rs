//! The monitor that an alert is about, and its title.

use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use watchkeep_health::{
    alert::KnownAlert,
    alert_text::AlertTexts,
    describe::{AlertDescriber, add_first_step},
    monitor::{record::former_owner, with_detail},
    past_alert::of_episode,
};
use watchkeep_model::{UnixMs, label::Labels, language::Language, monitor::Monitor};
use watchkeep_notify::record::episode::Episode;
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

impl AlertMonitor {
    fn of(Monitor { id, name, title, .. }: &Monitor) -> Self {
        Self { id: id.clone(), name: name.clone(), title: title.clone() }
    }
}

/// The monitors of one declared state.
pub(crate) struct Monitors {
    texts: AlertTexts,
    pub(super) language: Option<Language>,
}

impl Monitors {
    /// Texts are translated only if the request names a language.
    pub(crate) async fn current(deps: &Deps, headers: &HeaderMap) -> Result<Self, Problem> {
        let state = deps.unconfined_state();
        let language = language::accepted(headers);
        off_runtime(move || Self { texts: AlertTexts::of(&state), language }).await
    }

    /// A monitor has the project of its alerts, so it is visible wherever they are.
    pub(crate) fn of_alert(&self, labels: &Labels) -> Option<AlertMonitor> {
        self.texts.monitor(labels).map(AlertMonitor::of)
    }

    /// Also finds one that has got another address, project or place since, for the link in an earlier message.
    pub(super) async fn of_linked_alert(
        &self,
        deps: &Deps,
        alert: &KnownAlert,
    ) -> Result<Option<AlertMonitor>, Problem> {
        let current = self.of_alert(&alert.labels);
        let Some(since) = UnixMs::parse(&alert.starts_at).ok().filter(|_| current.is_none()) else {
            return Ok(current);
        };
        let store = deps.store.clone();
        let visible = deps.state();
        let labels = alert.labels.clone();
        let former = off_runtime(move || former_owner(&store, &visible, &labels, since)).await??;
        Ok(former.as_deref().map(AlertMonitor::of))
    }

    pub(crate) fn title(&self, labels: &Labels) -> Option<&str> {
        self.texts.monitor(labels).map(|it| it.title.as_str())
    }

    /// Translates its texts, and returns its title.
    pub(crate) fn rewrite(&self, alert: &mut KnownAlert) -> Option<String> {
        let is_stock =
            self.texts.rewrite(&alert.labels, &mut alert.annotations, self.language).is_some();
        title(alert, is_stock)
    }

    /// The title of an earlier firing. One that was not notified has no episode, and so no summary.
    pub(crate) fn past_title(&self, labels: &Labels, episode: Option<&Episode>) -> Option<String> {
        if let Some(episode) = episode {
            return self.rewrite(&mut of_episode(episode));
        }
        let language = self.language.unwrap_or_default();
        let condition = self.texts.condition(labels, "", language)?;
        Some(with_detail(language, self.title(labels)?, Some(&condition)))
    }
}

/// Translates the texts of `alerts`, adds the reasons of their monitors, and returns their titles.
pub(crate) async fn describe(
    deps: &Deps,
    alerts: &mut [KnownAlert],
    language: Option<Language>,
) -> Vec<Option<String>> {
    let describer = AlertDescriber { store: deps.store.clone(), replicas: deps.replicas() };
    let are_stock = describer.reword(alerts, &deps.unconfined_state(), language).await;
    alerts.iter().zip(are_stock).map(|(alert, is_stock)| title(alert, is_stock)).collect()
}

/// Adds the first step of an alert that is shown alone, and returns what its machine has found.
pub(crate) async fn explain(
    deps: &Deps,
    alert: &mut KnownAlert,
    language: Option<Language>,
) -> Option<String> {
    let describer = AlertDescriber { store: deps.store.clone(), replicas: deps.replicas() };
    let state = deps.unconfined_state();
    add_first_step(&state, &alert.labels, &mut alert.annotations, language);
    describer.finding(alert, &state, language).await
}

/// People know their own rules by name, so only a stock summary is a title.
fn title(alert: &KnownAlert, is_stock: bool) -> Option<String> {
    alert.annotations.get("summary").filter(|_| is_stock).cloned()
}
