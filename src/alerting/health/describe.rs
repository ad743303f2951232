//! Adds details to the alerts of an outgoing message: the monitor, its threshold, and the current reason for its failure.

use crate::{
    alert_text::AlertTexts,
    monitor::{
        Catalog, ProbeFailure, Signals, history::instance_matcher, job_detail, refusal, with_detail,
    },
};
use futures_util::future::BoxFuture;
use std::{collections::BTreeSet, sync::OnceLock, time::Duration};
use watchkeep_channel::{
    alert::Status,
    message::{AlertMonitor, AlertView, expression},
};
use watchkeep_model::{
    cluster::DeclaredState, dependency, firing::EndReason, language::Language, promql,
    resource::Declared, threshold::split,
};
use watchkeep_notify::content::describe::Describe;
use watchkeep_pack::{MONITOR_KINDS, PROBE_SUCCESS, Packs};
use watchkeep_replica::Replicas;
use watchkeep_store::Store;

/// After this time the message goes without the reasons of probes.
const TIMEOUT: Duration = Duration::from_secs(1);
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
        let (texts, packs, mut probes) = (AlertTexts::of(state), Packs::of(state), Vec::new());
        let former = OnceLock::new();
        for alert in alerts.iter_mut().filter(|it| !it.extras.is_message) {
            let is_gone = alert.extras.end_reason.is_some_and(|it| it != EndReason::Recovered)
                && texts.monitor(&alert.labels).is_none();
            let texts = match is_gone {
                true => former.get_or_init(|| AlertTexts::of(&self.before_changes(state))),
                false => &texts,
            };
            let language_of = |alert: &AlertView| {
                let is_english = alert.annotations.get("summary").is_none_or(|it| it.is_ascii());
                language.unwrap_or(if is_english { Language::En } else { Language::Zh })
            };
            let (own_language, name) =
                (language_of(alert), alert.labels.get("alertname").cloned().unwrap_or_default());
            let is_stock = texts.rewrite(&alert.labels, &mut alert.annotations, language);
            let Some(monitor) = texts.monitor(&alert.labels) else { continue };
            alert.extras.monitor =
                Some(AlertMonitor { id: monitor.id.clone(), title: monitor.title.clone() });
            if !is_stock || alert.status != Status::Firing || alert.extras.no_data {
                continue;
            }
            alert.extras.check = check(&packs, &name, &alert.generator_url, own_language);
            let of_job = |failure| job_detail(&self.store, state, (monitor, failure), own_language);
            let detail = match name.as_str() {
                "JobFailed" => of_job(ProbeFailure::JobFailed(1.0)),
                "JobLate" => of_job(ProbeFailure::JobLate),
                "SenderRefused" => refusal(&self.store, state, monitor),
                _ => None,
            };
            if detail.is_some() {
                let summary = alert.annotations.entry("summary".to_owned()).or_default();
                *summary = with_detail(own_language, summary, detail.as_deref());
            } else if name == dependency::ALERT || reports_probe(&packs, &name) {
                probes.push((alert, monitor, own_language));
            }
        }
        if probes.is_empty() {
            return;
        }
        let instances: BTreeSet<&str> =
            probes.iter().map(|(_, it, _)| it.label("instance")).collect();
        let only = instance_matcher(&instances);
        let signals =
            tokio::time::timeout(TIMEOUT, Signals::of_some(&self.replicas, state, &only)).await;
        let (signals, catalog) = (signals.unwrap_or_default(), Catalog::cached(state));
        for (alert, monitor, language) in probes {
            let Some(entry) = catalog.entry(&monitor.id) else { continue };
            let Some(reason) =
                signals.failure(entry, &packs).and_then(|it| entry.failure_text(it, language))
            else {
                continue;
            };
            // The summary of a parent counts the monitors behind it.
            let is_parent = alert.labels.contains_key(dependency::PARENT_LABEL);
            let field = if is_parent { "description" } else { "summary" };
            let text = with_detail(language, &monitor.title, Some(&reason));
            alert.annotations.insert(field.to_owned(), text);
        }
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

fn reports_probe(packs: &Packs, alert: &str) -> bool {
    let mut probing = packs.iter().filter(|it| it.monitor.up.as_deref() == Some(PROBE_SUCCESS));
    alert == "ProbeFails" || probing.any(|pack| pack.monitor.alert == alert)
}

/// The intake has put the threshold that applies into the alert's link.
fn check(packs: &Packs, alert: &str, link: &str, language: Language) -> Option<String> {
    let text = packs.iter().find_map(|pack| pack.checks.get(alert))?;
    let expression =
        expression(link).filter(|it| text.text.en.contains("{}") && promql::check(it).is_ok())?;
    Some(text.sentence(split(&expression).threshold?.value, language))
}
