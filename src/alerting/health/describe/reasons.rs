//! Puts the reason for a monitor's failure into the texts of its alert: `Checkout: HTTP 500`.

use super::{AlertDescriber, TIMEOUT, requests};
use crate::monitor::{
    Catalog, ProbeFailure, Signals, exit_error, history::instance_matcher, job_detail, refusal,
    server_error, with_detail,
};
use futures_util::future::{join, join_all};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    NodeId, UnixMs, cluster::DeclaredState, dependency, label::Labels, language::Language,
    monitor::Monitor,
};
use watchkeep_pack::{
    PROBE_SUCCESS, Packs,
    requests::{FAILURE_ALERT, SLOWNESS_ALERT},
};
use watchkeep_replica::Replicas;
use watchkeep_store::Store;

/// Each instant takes a query, so only this many are looked up.
const MAX_INSTANTS: usize = 8;
/// Each takes five.
const MAX_APPLICATIONS: usize = 10;

/// An alert with a stock summary.
pub(super) struct Failure<'a> {
    pub(super) labels: &'a Labels,
    pub(super) annotations: &'a mut BTreeMap<String, String>,
    pub(super) monitor: &'a Monitor,
    pub(super) language: Language,
    /// When it fired, if it has ended; `None` for the present reason.
    pub(super) at: Option<UnixMs>,
}

pub(super) async fn add(
    describer: &AlertDescriber,
    state: &DeclaredState,
    failures: Vec<Failure<'_>>,
) {
    let packs = Packs::of(state);
    let live_nodes = describer.replicas.live_nodes();
    let mut probes: BTreeMap<Option<UnixMs>, Vec<Failure<'_>>> = BTreeMap::new();
    let mut applications = Vec::new();
    for failure in failures {
        if [FAILURE_ALERT, SLOWNESS_ALERT].contains(&failure.name()) {
            applications.push(requests::add(&describer.replicas, state, failure));
        } else if let Some(detail) = failure.reported_detail(&describer.store, state, &live_nodes) {
            let summary = failure.annotations.entry("summary".to_owned()).or_default();
            *summary = with_detail(failure.language, summary, Some(&detail));
        } else if failure.is_of_probe(&packs) {
            probes.entry(failure.at).or_default().push(failure);
        }
    }
    let mut queries = Vec::new();
    for (at, failures) in probes.into_iter().take(MAX_INSTANTS) {
        queries.push(add_of_probes(&describer.replicas, state, at, failures));
    }
    applications.truncate(MAX_APPLICATIONS);
    let _ = tokio::time::timeout(TIMEOUT, join(join_all(queries), join_all(applications))).await;
}

async fn add_of_probes(
    replicas: &Replicas,
    state: &DeclaredState,
    at: Option<UnixMs>,
    failures: Vec<Failure<'_>>,
) {
    let instances: BTreeSet<&str> =
        failures.iter().map(|it| it.monitor.label("instance")).collect();
    let only = instance_matcher(&instances);
    let signals = Signals::of_some(replicas, state, &only, at).await;
    let catalog = Catalog::cached(state);
    let packs = Packs::of(state);
    for Failure { labels, annotations, monitor, language, .. } in failures {
        let Some(entry) = catalog.entry(&monitor.id) else { continue };
        let reason = signals.failure(entry, &packs).and_then(|it| entry.failure_text(it, language));
        let Some(reason) = reason else { continue };
        // The summary of a parent counts the monitors behind it.
        let field =
            if labels.contains_key(dependency::PARENT_LABEL) { "description" } else { "summary" };
        annotations.insert(field.to_owned(), with_detail(language, &monitor.title, Some(&reason)));
    }
}

impl Failure<'_> {
    pub(super) fn name(&self) -> &str {
        self.labels.get("alertname").map_or("", String::as_str)
    }

    /// What a job, a sender or an exporter has reported. Only its latest report is kept.
    fn reported_detail(
        &self,
        store: &Store,
        state: &DeclaredState,
        live_nodes: &[NodeId],
    ) -> Option<String> {
        let of_job = |failure| job_detail(store, state, (self.monitor, failure), self.language);
        match (self.name(), self.at) {
            ("JobFailed", None) => of_job(ProbeFailure::JobFailed(1.0)),
            ("JobLate", None) => of_job(ProbeFailure::JobLate),
            ("SenderRefused", None) => refusal(store, state, self.monitor),
            ("WatchkeepExporterDown", None) => exit_error(store, state, live_nodes, self.monitor),
            (name, None) if Packs::of(state).iter().any(|it| it.monitor.alert == name) => {
                server_error(store, state, live_nodes, self.monitor)
            }
            _ => None,
        }
    }

    fn is_of_probe(&self, packs: &Packs) -> bool {
        let name = self.name();
        let mut probing = packs.iter().filter(|it| it.monitor.up.as_deref() == Some(PROBE_SUCCESS));
        [dependency::ALERT, "ProbeFails"].contains(&name)
            || probing.any(|pack| pack.monitor.alert == name)
    }
}
