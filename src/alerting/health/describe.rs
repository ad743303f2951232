//! Adds details to the alerts of a message or a page: the monitor, its threshold, and the reason for its failure.

mod reasons;
mod requests;

use crate::{
    alert::{AlertState, KnownAlert},
    alert_text::AlertTexts,
};
use futures_util::future::BoxFuture;
use reasons::Failure;
use std::sync::OnceLock;
use watchkeep_channel::{
    alert::Status,
    message::{AlertMonitor, AlertView},
};
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, firing::EndReason, language::Language, resource::Declared,
};
use watchkeep_notify::content::describe::Describe;
use watchkeep_pack::MONITOR_KINDS;
use watchkeep_replica::Replicas;
use watchkeep_store::Store;

/// The end of an alert is notified within minutes of the change that caused it.
const RECENT_CHANGES: usize = 200;

pub struct AlertDescriber {
    pub store: Store,
    pub replicas: Replicas,
}

impl Describe for AlertDescriber {
    fn describe<'a>(
        &'a self,
        alerts: &'a mut [AlertView],
        state: &'a DeclaredState,
        language: Option<Language>,
    ) -> BoxFuture<'a, ()> {
        Box::pin(self.describe_all(alerts, state, language))
    }
}

impl AlertDescriber {
    async fn describe_all(
        &self,
        alerts: &mut [AlertView],
        state: &DeclaredState,
        language: Option<Language>,
    ) {
        let texts = AlertTexts::of(state);
        let former = OnceLock::new();
        let mut failures = Vec::new();
        for alert in alerts.iter_mut().filter(|it| !it.extras.is_message) {
            let is_gone = alert.extras.end_reason.is_some_and(|it| it != EndReason::Recovered)
                && texts.monitor(&alert.labels).is_none();
            let texts = match is_gone {
                true => former.get_or_init(|| AlertTexts::of(&self.before_changes(state))),
                false => &texts,
            };
            let fired = alert.starts_at;
            let is_firing = alert.status == Status::Firing;
            let AlertView { labels, annotations, extras, generator_url, .. } = alert;
            let stock_language = texts.rewrite(labels, annotations, language);
            let is_added =
                extras.no_data && texts.add_missing_summary(labels, annotations, language);
            extras.has_stock_summary = is_added || stock_language.is_some();
            let Some(monitor) = texts.monitor(labels) else { continue };
            extras.monitor =
                Some(AlertMonitor { id: monitor.id.clone(), title: monitor.title.clone() });
            let Some(language) = stock_language.filter(|_| !extras.no_data) else { continue };
            extras.condition = texts.condition(labels, generator_url, language);
            if is_firing {
                extras.check = texts.threshold(labels, generator_url, language);
            }
            let at = (!is_firing).then_some(fired);
            failures.push(Failure { labels, annotations, monitor, language, at });
        }
        reasons::add(self, state, failures).await;
    }

    /// Gives alerts the texts that their messages have. Returns for each whether its summary is a stock sentence.
    pub async fn reword(
        &self,
        alerts: &mut [KnownAlert],
        state: &DeclaredState,
        language: Option<Language>,
    ) -> Vec<bool> {
        let texts = AlertTexts::of(state);
        let mut are_stock = Vec::new();
        let mut failures = Vec::new();
        for alert in alerts {
            let at = UnixMs::parse(&alert.starts_at)
                .ok()
                .filter(|_| alert.state == AlertState::Resolved);
            let KnownAlert { labels, annotations, no_data, .. } = alert;
            let stock_language = texts.rewrite(labels, annotations, language);
            if *no_data {
                texts.add_missing_summary(labels, annotations, language);
            }
            are_stock.push(stock_language.is_some());
            let Some(language) = stock_language.filter(|_| !*no_data) else { continue };
            if let Some(monitor) = texts.monitor(labels) {
                failures.push(Failure { labels, annotations, monitor, language, at });
            }
        }
        reasons::add(self, state, failures).await;
        are_stock
    }

    /// `state` with the monitors as they were before their last change, so that one that is gone still has its name.
    fn before_changes(&self, state: &DeclaredState) -> DeclaredState {
        let mut former = state.clone();
        let changes = self.store.history(None, None, RECENT_CHANGES).unwrap_or_default();
        let versions = changes.iter().rev().filter_map(|it| it.before.as_ref());
        for it in versions.filter(|it| MONITOR_KINDS.contains(&it.kind)) {
            former.suppose(&Declared {
                kind: it.kind,
                name: it.name.clone(),
                labels: it.labels.clone(),
                spec: (*it.spec).clone(),
            });
        }
        former
    }
}
