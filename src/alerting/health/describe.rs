//! Adds details to the alerts of a message or a page: the monitor, its threshold, the reason for its failure, what its
//! machine has found, and what to do first.

mod first_step;
mod reasons;
mod requests;

pub use first_step::add_first_step;

use crate::{
    alert::{AlertState, KnownAlert},
    alert_text::AlertTexts,
    findings::{self, Subject},
};
use futures_util::future::{BoxFuture, join};
use reasons::Failure;
use std::{sync::OnceLock, time::Duration};
use tokio::time::timeout;
use watchkeep_admission::built_in::finding_detail;
use watchkeep_channel::{
    alert::Status,
    message::{AlertMonitor, AlertView, FIRST_COMMAND, Notification},
};
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, firing::EndReason, language::Language, resource::Declared,
    spec::channel::FindingDetail,
};
use watchkeep_notify::content::describe::Describe;
use watchkeep_pack::MONITOR_KINDS;
use watchkeep_replica::Replicas;
use watchkeep_store::Store;
use watchkeep_text::t;

/// After this time the alerts go without what takes a query.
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
        notification: &'a mut Notification,
        state: &'a DeclaredState,
        language: Option<Language>,
    ) -> BoxFuture<'a, ()> {
        Box::pin(self.describe_message(notification, state, language))
    }
}

impl AlertDescriber {
    async fn describe_message(
        &self,
        Notification { alerts, channel, .. }: &mut Notification,
        state: &DeclaredState,
        language: Option<Language>,
    ) {
        let subject =
            |it: &AlertView| Subject::of(&it.labels, it.since(), it.starts_at, it.ends_at);
        let subjects: Vec<_> = alerts.iter().map(subject).collect();
        let found = timeout(TIMEOUT, findings::of_alerts(&self.replicas, state, &subjects));
        let (found, ()) = join(Box::pin(found), self.describe_all(alerts, state, language)).await;
        let language = language.or(state.settings().language).unwrap_or_default();
        let detail = OnceLock::new();
        for (alert, found) in alerts.iter_mut().zip(found.unwrap_or_default()) {
            if !found.is_empty() {
                let detail = *detail.get_or_init(|| finding_detail(&self.store, state, channel));
                add_finding(alert, findings::sentences(&found, detail, language), language);
            }
        }
        match alerts.as_mut_slice() {
            [AlertView { labels, annotations, status: Status::Firing, .. }] => {
                add_first_step(state, labels, annotations, Some(language));
            }
            // It has placeholders.
            all => all.iter_mut().for_each(|it| _ = it.annotations.remove(FIRST_COMMAND)),
        }
    }

    /// What the alert's machine has found, for its page.
    pub async fn finding(
        &self,
        alert: &KnownAlert,
        state: &DeclaredState,
        language: Option<Language>,
    ) -> Option<String> {
        let language = language.or(state.settings().language).unwrap_or_default();
        let labels = &alert.labels;
        let fired = UnixMs::parse(&alert.starts_at).ok()?;
        let ended =
            UnixMs::parse(&alert.updated_at).ok().filter(|_| alert.state == AlertState::Resolved);
        let subjects = [Subject::of(labels, alert.failing_since.unwrap_or(fired), fired, ended)];
        let found =
            timeout(TIMEOUT, Box::pin(findings::of_alerts(&self.replicas, state, &subjects))).await;
        findings::sentences(found.ok()?.first()?, FindingDetail::Paths, language)
    }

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

/// It joins the summary, which every channel and template shows.
fn add_finding(alert: &mut AlertView, finding: Option<String>, language: Language) {
    let Some(finding) = finding else { return };
    let summary = alert.annotations.entry("summary".to_owned()).or_default();
    let parts = [summary.trim().trim_end_matches(['.', '。']), &finding];
    let parts: Vec<&str> = parts.into_iter().filter(|it| !it.is_empty()).collect();
    *summary = parts.join(t!(language, common.full_stop));
    alert.extras.finding = Some(finding);
}
