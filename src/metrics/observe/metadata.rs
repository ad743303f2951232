//! The known metrics, with the type, help and unit that their exporters report.
//!
//! The union over all replicas, refreshed by one task on each node.

use super::prometheus::{Prometheus, QueryRequest, each};
use serde::Deserialize;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, PoisonError, RwLock},
    time::Duration,
};
use watchkeep_model::metric::{MetricFacts, MetricKind};
use watchkeep_task::{RoundResult, Task, async_trait};

/// The refresh interval while no new metrics appear.
pub const MAX_INTERVAL: Duration = Duration::from_secs(60);
/// Used until Prometheus responds, and after new metrics, since more tend to follow.
const MIN_INTERVAL: Duration = Duration::from_secs(5);
const TIMEOUT: Duration = Duration::from_secs(15);
/// Further names are left out, to bound the memory.
const MAX_METRICS: usize = 50_000;
/// Longer help texts are cut.
const MAX_HELP: usize = 500;

/// What is known of one metric.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Metric {
    /// `counter`, `gauge`, `histogram`, `summary`, …; empty if it is not reported.
    pub kind: String,
    /// One sentence; may be empty.
    pub help: String,
    /// May be empty.
    pub unit: String,
}

/// All metrics by name. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Metadata {
    metrics: Arc<RwLock<Arc<BTreeMap<String, Metric>>>>,
}

impl Metadata {
    /// As of the last refresh; empty until Prometheus has responded.
    #[must_use]
    pub fn all(&self) -> Arc<BTreeMap<String, Metric>> {
        self.metrics.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Replaces all metrics, so those of a replica that did not respond are dropped.
    fn replace(&self, metrics: BTreeMap<String, Metric>) {
        *self.metrics.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(metrics);
    }

    /// Queries all replicas. Nothing changes if none responds.
    pub async fn refresh(&self, prometheus: &dyn Prometheus) -> RefreshOutcome {
        let with_metadata = QueryRequest::get("/api/v1/metadata?limit_per_metric=1");
        let names = QueryRequest::get("/api/v1/label/__name__/values");
        let (with_metadata, names) = tokio::join!(
            each::<BTreeMap<String, Vec<MetricMetadata>>>(prometheus, &with_metadata, TIMEOUT),
            each::<Vec<String>>(prometheus, &names, TIMEOUT),
        );
        let with_metadata: Vec<_> =
            with_metadata.into_iter().filter_map(|(_, response)| response.ok()).collect();
        let names: Vec<_> = names.into_iter().filter_map(|(_, response)| response.ok()).collect();
        if with_metadata.is_empty() && names.is_empty() {
            return RefreshOutcome::NoResponse;
        }
        let metrics = union(with_metadata, names);
        let known = self.all();
        let grew = metrics.keys().any(|name| !known.contains_key(name));
        self.replace(metrics);
        if grew { RefreshOutcome::Grew } else { RefreshOutcome::Same }
    }
}

/// Refreshes every minute, and sooner while new metrics appear.
pub struct MetadataRefresh {
    pub metadata: Metadata,
    pub prometheus: Arc<dyn Prometheus>,
}

#[async_trait]
impl Task for MetadataRefresh {
    type State = Duration;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, interval: &mut Duration) {
        tokio::time::sleep(*interval).await;
    }

    async fn round(&mut self, interval: &mut Duration) -> RoundResult {
        *interval = match self.metadata.refresh(&*self.prometheus).await {
            RefreshOutcome::Same => (*interval * 2).clamp(MIN_INTERVAL * 2, MAX_INTERVAL),
            RefreshOutcome::Grew | RefreshOutcome::NoResponse => MIN_INTERVAL,
        };
        Ok(())
    }
}

/// Merges the metrics that have metadata with those of which only the name is known.
#[must_use]
pub fn union(
    with_metadata: Vec<BTreeMap<String, Vec<MetricMetadata>>>,
    names: Vec<Vec<String>>,
) -> BTreeMap<String, Metric> {
    let mut metrics: BTreeMap<String, Metric> = BTreeMap::new();
    let names: BTreeSet<String> = names.into_iter().flatten().collect();
    for (family, mut entries) in with_metadata.into_iter().flatten() {
        // OpenMetrics names these families without the suffix of their series.
        let series = match entries.first().map(|it| it.kind.as_str()) {
            Some("counter") => names.get(&format!("{family}_total")),
            Some("info") => names.get(&format!("{family}_info")),
            _ => None,
        };
        let name = series.filter(|_| !names.contains(&family)).cloned().unwrap_or(family);
        if metrics.len() < MAX_METRICS && !entries.is_empty() {
            metrics.entry(name).or_insert_with(|| entries.swap_remove(0).into());
        }
    }
    for name in names {
        if metrics.len() < MAX_METRICS {
            metrics.entry(name).or_default();
        }
    }
    metrics
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RefreshOutcome {
    /// No Prometheus responded.
    NoResponse,
    /// There are no new metrics.
    Same,
    /// There are new metrics.
    Grew,
}

/// For the checks of rules. The name must match exactly.
impl MetricFacts for Metadata {
    fn kind(&self, metric: &str) -> Option<MetricKind> {
        let all = self.all();
        let kind = &all.get(metric)?.kind;
        Some(serde_json::from_value(kind.as_str().into()).unwrap_or_default())
    }

    fn ready(&self) -> bool {
        !self.all().is_empty()
    }
}

/// An entry of Prometheus's `/api/v1/metadata`.
#[derive(Debug, Deserialize)]
pub struct MetricMetadata {
    #[serde(rename = "type", default)]
    kind: String,
    #[serde(default)]
    help: String,
    #[serde(default)]
    unit: String,
}

impl From<MetricMetadata> for Metric {
    fn from(it: MetricMetadata) -> Self {
        let kind = if it.kind == "unknown" { String::new() } else { it.kind };
        let help = it.help.chars().take(MAX_HELP).collect();
        Self { kind, help, unit: it.unit }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::prometheus::testing::Scripted;

    #[tokio::test]
    async fn the_union_of_both_replicas_is_kept_while_none_responds() {
        let down = std::sync::atomic::AtomicBool::new(false);
        let prometheus = Scripted::new(&[1, 2], |node, request| {
            if down.load(std::sync::atomic::Ordering::SeqCst) {
                return Err("down".into());
            }
            let data = match (node, request.path.contains("metadata")) {
                (1, true) => r#"{"up_s":[{"type":"gauge","help":"A","unit":"seconds"}]}"#,
                (_, true) => {
                    r#"{"h":[{"type":"histogram","help":"H","unit":""}],"up_s":[{"type":"counter"}],
                        "c":[{"type":"counter","help":"C"}]}"#
                }
                (_, false) => r#"["h_bucket","c_total","recorded:x"]"#,
            };
            Ok((200, format!(r#"{{"status":"success","data":{data}}}"#)))
        });
        let metadata = Metadata::default();
        assert_eq!(metadata.refresh(&prometheus).await, RefreshOutcome::Grew);
        assert_eq!(metadata.refresh(&prometheus).await, RefreshOutcome::Same);
        assert!(metadata.ready() && !Metadata::default().ready());
        assert_eq!(metadata.kind("up_s"), Some(MetricKind::Gauge));
        assert_eq!(metadata.kind("h"), Some(MetricKind::Histogram));
        assert_eq!(metadata.kind("h_bucket"), Some(MetricKind::Unknown));
        assert_eq!(metadata.kind("recorded:x"), Some(MetricKind::Unknown));
        assert_eq!(
            (metadata.kind("c_total"), metadata.kind("c")),
            (Some(MetricKind::Counter), None)
        );
        assert_eq!(metadata.kind("nothing"), None);
        down.store(true, std::sync::atomic::Ordering::SeqCst);
        assert_eq!(metadata.refresh(&prometheus).await, RefreshOutcome::NoResponse);
        assert_eq!(metadata.kind("up_s"), Some(MetricKind::Gauge));
    }
}
