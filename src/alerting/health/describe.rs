//! Adds details to the alerts of a message or a page: the monitor, its threshold, and the reason for its failure.

mod reasons;

use crate::{
    alert::{AlertState, KnownAlert},
    alert_text::AlertTexts,
};
use futures_util::future::BoxFuture;
use reasons::Failure;
use std::{collections::BTreeMap, sync::OnceLock};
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
        let (texts, former) = (AlertTexts::of(state), OnceLock::new());
        let mut failures = Vec::new();
        for alert in alerts.iter_mut().filter(|it| !it.extras.is_message) {
            let is_gone = alert.extras.end_reason.is_some_and(|it| it != EndReason::Recovered)
                && texts.monitor(&alert.labels).is_none();
            let texts = match is_gone {
                true => former.get_or_init(|| AlertTexts::of(&self.before_changes(state))),
                false => &texts,
            };
            let (fired, is_firing) = (alert.starts_at, alert.status == Status::Firing);
            let AlertView { labels, annotations, extras, generator_url, .. } = alert;
            let own_language = language.unwrap_or_else(|| language_of(annotations));
            extras.has_stock_summary = texts.rewrite(labels, annotations, language);
            let Some(monitor) = texts.monitor(labels) else { continue };
            extras.monitor =
                Some(AlertMonitor { id: monitor.id.clone(), title: monitor.title.clone() });
            if !extras.has_stock_summary || extras.no_data {
                continue;
            }
            extras.condition = texts.condition(labels, generator_url, own_language);
            if is_firing {
                extras.check = texts.threshold(labels, generator_url, own_language);
            }
            let at = (!is_firing).then_some(fired);
            failures.push(Failure { labels, annotations, monitor, language: own_language, at });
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
        let (mut are_stock, mut failures) = (Vec::new(), Vec::new());
        for alert in alerts {
            let at = UnixMs::parse(&alert.starts_at)
                .ok()
                .filter(|_| alert.state == AlertState::Resolved);
            let KnownAlert { labels, annotations, no_data, .. } = alert;
            let own_language = language.unwrap_or_else(|| language_of(annotations));
            let is_stock = texts.rewrite(labels, annotations, language);
            are_stock.push(is_stock);
            if let Some(monitor) = texts.monitor(labels).filter(|_| is_stock && !*no_data) {
                failures.push(Failure { labels, annotations, monitor, language: own_language, at });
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

fn language_of(annotations: &BTreeMap<String, String>) -> Language {
    let is_english = annotations.get("summary").is_none_or(|it| it.is_ascii());
    if is_english { Language::En } else { Language::Zh }
}
