//! What machines have found out about their alerts (`watchkeep_growth`). It is worded here, and not in the rules, so
//! that it is translated, adds no label, and also reaches rules that people have edited.

mod select;
mod text;

pub use text::{growth_sentence, name};

use futures_util::future::join_all;
use select::Topic;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_base::clock::now;
use watchkeep_growth::{Finding, series};
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, exposition::Sample, label::Labels, language::Language,
    matcher::Matcher, spec::channel::FindingDetail,
};
use watchkeep_observe::prometheus::{QueryRequest, Series};
use watchkeep_replica::{self as replica, QueryError, Replicas};

/// Says which containers an exporter's outage is about.
const SERVICE_DOWN: &str = "container_service_down";
/// Each instant takes a query.
const MAX_INSTANTS: usize = 4;
/// After an outage has ended, its machine has been scraped by then.
const SCRAPED_MS: u64 = 120_000;

/// An alert that a machine may have a finding for.
pub(crate) struct Subject {
    topic: Topic,
    labels: Labels,
    /// When the problem began.
    since: UnixMs,
    /// When to look; `None` for now.
    at: Option<UnixMs>,
}

impl Subject {
    pub(crate) fn of(
        labels: &Labels,
        since: UnixMs,
        fired: UnixMs,
        ended: Option<UnixMs>,
    ) -> Option<Self> {
        let topic = Topic::of(labels)?;
        let at = match topic {
            Topic::Outage => Some(UnixMs(ended?.0 + SCRAPED_MS)).filter(|it| *it < now()),
            _ => ended.map(|_| fired),
        };
        Some(Self { topic, labels: labels.clone(), since, at })
    }
}

/// The series of findings on some machines, at one time.
struct Reports {
    at: UnixMs,
    series: Vec<Series>,
}

impl Reports {
    async fn query(
        replicas: &Replicas,
        state: &DeclaredState,
        instances: &[&str],
        at: UnixMs,
    ) -> Result<Self, QueryError> {
        let instances = Matcher::any_of("instance", instances);
        let expression =
            format!("{{__name__=~\"{}.+|{SERVICE_DOWN}\",{instances}}}", series::PREFIX);
        let request = QueryRequest::instant(&expression).at(at);
        Ok(Self { at, series: replica::series(replicas, state, &request).await? })
    }

    /// Only what has the same project: an exporter may belong to another one than its host.
    fn series_of(&self, labels: &Labels) -> impl Iterator<Item = &Series> {
        let is_own = |series: &&Series| {
            ["project", "instance"].iter().all(|name| series.metric.get(*name) == labels.get(*name))
        };
        self.series.iter().filter(is_own)
    }

    fn findings_of(&self, labels: &Labels) -> Vec<Finding> {
        series::findings(self.series_of(labels).filter_map(|series| {
            let mut labels = series.metric.clone();
            Some(Sample {
                name: labels.remove("__name__")?,
                labels,
                value: series.value.as_ref()?.value,
            })
        }))
    }

    fn select(&self, subject: &Subject) -> Vec<Finding> {
        let Subject { topic, labels, since, .. } = subject;
        let is_read = |it: &&Series| {
            it.label("__name__") == SERVICE_DOWN
                && it.metric.get("read_by") == labels.get("exporter")
        };
        let mut names: Vec<&str> =
            self.series_of(labels).filter(is_read).map(|it| it.label("name")).collect();
        names.extend(labels.get("name").map(String::as_str));
        let age_seconds = self.at.since(*since) as f64 / 1e3;
        let mut findings = self.findings_of(labels);
        findings.retain(|it| topic.is_explained_by(it, labels, &names, age_seconds));
        findings
    }
}

/// All that the machine with these labels reports now.
///
/// # Errors
/// No Prometheus responds.
pub async fn of_machine(
    replicas: &Replicas,
    state: &DeclaredState,
    labels: &Labels,
) -> Result<Vec<Finding>, QueryError> {
    let instance = labels.get("instance").map_or("", String::as_str);
    Ok(Reports::query(replicas, state, &[instance], now()).await?.findings_of(labels))
}

/// The findings for each of the subjects.
pub(crate) async fn of_alerts(
    replicas: &Replicas,
    state: &DeclaredState,
    subjects: &[Option<Subject>],
) -> Vec<Vec<Finding>> {
    let mut instances = BTreeMap::<Option<UnixMs>, BTreeSet<&str>>::new();
    for subject in subjects.iter().flatten() {
        let instance = subject.labels.get("instance").map(String::as_str);
        instances.entry(subject.at).or_default().extend(instance);
    }
    let mut queries = Vec::new();
    for (at, instances) in instances.into_iter().take(MAX_INSTANTS) {
        let instances = Vec::from_iter(instances);
        queries.push(async move {
            let reports = Reports::query(replicas, state, &instances, at.unwrap_or_else(now)).await;
            Some((at, reports.ok()?))
        });
    }
    let reports: BTreeMap<_, _> = join_all(queries).await.into_iter().flatten().collect();
    let select = |subject: &Subject| Some(reports.get(&subject.at)?.select(subject));
    subjects.iter().map(|it| it.as_ref().and_then(select).unwrap_or_default()).collect()
}

/// The sentences about one alert; `None` if there are none.
pub(crate) fn sentences(
    findings: &[Finding],
    detail: FindingDetail,
    language: Language,
) -> Option<String> {
    let wording = text::Wording { language, has_paths: detail == FindingDetail::Paths };
    Some(wording.of_all(findings)).filter(|it| !it.is_empty() && detail != FindingDetail::None)
}
