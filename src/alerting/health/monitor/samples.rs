//! Several expressions in one query to Prometheus, with the results indexed by `instance`.

use super::Entry;
use futures_util::future::join_all;
use std::{collections::HashMap, time::Duration};
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, label::Labels, maintenance::Window, shard::Shard,
};
use watchkeep_observe::prometheus::{
    self, Envelope, Prometheus as _, QueryRequest, QueryResult, Replica, UnixSeconds,
};
use watchkeep_replica::{self as replica, QueryError, Replicas};

/// The label that marks which expression a series is from. Without it, `or` would drop series that differ only in their names.
const PART: &str = "watchkeep_part";

/// Expressions by the names under which their results are found.
pub(super) type Parts = Vec<(String, String)>;

/// Why the metrics of monitors could not be queried.
#[derive(Debug, thiserror::Error)]
pub enum MetricsError {
    #[error("Prometheus took longer than {0:?}")]
    Timeout(Duration),
    #[error(transparent)]
    Replica(#[from] QueryError),
    /// With Prometheus' own message.
    #[error("Prometheus failed: {0}")]
    Failed(String),
    #[error("Prometheus' response cannot be read")]
    InvalidResponse(#[from] serde_json::Error),
    #[error("a Prometheus is not responding; `watchkeep status` says which")]
    Incomplete,
    #[error(transparent)]
    Store(#[from] watchkeep_store::StoreError),
    /// The task that parses the response has panicked.
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
}

#[derive(Debug)]
struct Series {
    part: String,
    labels: Labels,
    /// Unix time in seconds, and the value.
    points: Vec<(f64, f64)>,
}

/// The result of one query.
#[derive(Debug, Default)]
pub(super) struct Samples {
    by_instance: HashMap<String, Vec<Series>>,
    pub(super) has_succeeded: bool,
    /// The query has succeeded, and no source was missing.
    pub(super) is_complete: bool,
}

/// When the expressions are evaluated.
#[derive(Debug, Clone, Copy)]
pub(super) enum Evaluation {
    Now,
    At(UnixMs),
    Range { first: UnixMs, last: UnixMs, step_ms: u64 },
}

impl Samples {
    pub(super) async fn query(
        (replicas, state): (&Replicas, &DeclaredState),
        parts: &Parts,
        evaluation: Evaluation,
        lookback_ms: Option<u64>,
        timeout: Duration,
    ) -> Result<Self, MetricsError> {
        if parts.is_empty() {
            return Ok(Self { has_succeeded: true, is_complete: true, ..Self::default() });
        }
        let request = request(parts, evaluation, lookback_ms).to_http();
        let response = replica::send(replicas, state, "prometheus", &request);
        let response = tokio::time::timeout(timeout, response).await;
        let (_, response) = response.map_err(|_| MetricsError::Timeout(timeout))??;
        tokio::task::spawn_blocking(move || Self::parse(response.body())).await?
    }

    /// The results at the end of `window` from both replicas of each pair in which both have started since it began. An
    /// instant query is served by one replica, and would miss what happened in that one's gap.
    pub(super) async fn of_pairs_with_gaps(
        replicas: &Replicas,
        parts: &Parts,
        window: Window,
        timeout: Duration,
    ) -> Vec<Self> {
        let mut ready = replicas.replicas();
        ready.retain(|it| it.ready_since.is_some() && Shard::of_prometheus(it.component).is_some());
        let has_gaps = |replica: &&Replica| {
            let mut pair = ready.iter().filter(|it| it.component == replica.component);
            !parts.is_empty()
                && pair.clone().count() > 1
                && pair.all(|it| it.ready_since > Some(window.start))
        };
        let request = request(parts, Evaluation::At(window.end), None);
        let queries: Vec<_> = ready
            .iter()
            .filter(has_gaps)
            .map(|it| prometheus::data(replicas, *it, &request, timeout))
            .collect();
        join_all(queries)
            .await
            .into_iter()
            .map(|it| it.map(Self::indexed).unwrap_or_default())
            .collect()
    }

    pub(super) fn parse(body: &[u8]) -> Result<Self, MetricsError> {
        let response: Envelope<QueryResult> = serde_json::from_slice(body)?;
        let data = response.data.ok_or(MetricsError::Failed(response.error))?;
        Ok(Self { is_complete: response.warnings.is_empty(), ..Self::indexed(data) })
    }

    fn indexed(data: QueryResult) -> Self {
        let mut samples = Self { has_succeeded: true, is_complete: true, ..Self::default() };
        for prometheus::Series { metric: mut labels, value, values } in data.result {
            let Some(part) = labels.remove(PART) else { continue };
            let Some(instance) = labels.get("instance").cloned() else { continue };
            let points = value.into_iter().chain(values);
            let points =
                points.filter(|it| it.value.is_finite()).map(|it| (it.at_s, it.value)).collect();
            samples.by_instance.entry(instance).or_default().push(Series { part, labels, points });
        }
        samples
    }

    /// For a query with at most one result.
    pub(super) fn any_value(&self) -> Option<f64> {
        Some(self.by_instance.values().flatten().next()?.points.first()?.1)
    }

    /// The points of each series of a monitor, with the name of its part.
    pub(super) fn of<'s>(
        &'s self,
        entry: &Entry,
        labels: &Labels,
    ) -> Vec<(&'s str, &'s [(f64, f64)])> {
        let series = labels.get("instance").and_then(|instance| self.by_instance.get(instance));
        let own =
            series.into_iter().flatten().filter(|it| entry.monitor.owns_as(labels, &it.labels));
        own.map(|it| (it.part.as_str(), &it.points[..])).collect()
    }
}

/// The lowest value of a part, so that a monitor is down if one of its several databases is.
pub(super) fn value(series: &[(&str, &[(f64, f64)])], part: &str) -> Option<f64> {
    let of_part = series.iter().filter(|(name, _)| *name == part);
    of_part.filter_map(|(_, points)| Some(points.first()?.1)).reduce(f64::min)
}

fn request(parts: &Parts, evaluation: Evaluation, lookback_ms: Option<u64>) -> QueryRequest {
    let tagged = parts.iter().map(|(name, expression)| {
        format!(r#"label_replace({expression}, "{PART}", "{name}", "", "")"#)
    });
    let query = tagged.collect::<Vec<_>>().join(" or ");
    let seconds = |ms| UnixSeconds(UnixMs(ms));
    let request = match evaluation {
        Evaluation::Now => QueryRequest::instant(&query),
        Evaluation::At(at) => QueryRequest::instant(&query).at(at),
        Evaluation::Range { first, last, step_ms } => {
            QueryRequest::range(&query, UnixSeconds(first), UnixSeconds(last), seconds(step_ms))
        }
    };
    match lookback_ms {
        Some(ms) => request.with("lookback_delta", seconds(ms)),
        None => request,
    }
}
