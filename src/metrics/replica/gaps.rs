//! Hides the gaps of single replicas from graphs when there is no Thanos to merge them. A replica that was down, or that is
//! new on its node, lacks data that its partner has.
//!
//! A replica that has run for long enough serves the whole graph. If there is none, each replica is queried for how often
//! it scraped the cluster's own programs at each step. Every point then comes from a replica that had no gap within the
//! time that the expression looks back, or else from the one whose gap is oldest. A point never mixes replicas: a sum over
//! the targets that a restarted one has scraped so far would be too low. If neither has the data, the gap is shown.

use crate::parameters::{Parameters, instant_ms, length_ms};
use bytes::Bytes;
use futures_util::future::join_all;
use http::{Method, Request, Response, header::CONTENT_TYPE};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_model::duration::duration_ms;
use watchkeep_model::{NodeId, UnixMs, cluster::DeclaredState, promql::reach};
use watchkeep_observe::prometheus::{
    Prometheus, QueryRequest, QueryResult, Replica, UnixSeconds, data,
};
use watchkeep_render::OWN_JOB;

/// A replica that takes longer to report its scrape counts is not chosen.
const SCRAPE_COUNT_TIMEOUT: Duration = Duration::from_secs(2);
/// A series keeps its last value for this long, unless the request sets `lookback_delta`.
const DEFAULT_LOOKBACK_MS: u64 = 300_000;
/// A gap further back hardly affects a point, and searching for it would take longer than the graph.
const MAX_REACH: Duration = Duration::from_secs(6 * 3_600);
/// The same for an instant query, whose range is checked in `INSTANT_STEPS` steps.
const MAX_INSTANT_REACH: Duration = Duration::from_secs(30 * 86_400);
const INSTANT_STEPS: u64 = 60;
/// The window in which scrapes are counted spans at least this many.
const MIN_COUNTED_SCRAPES: u64 = 3;
/// A difference of one scrape is not a gap: replicas do not scrape at the same moments.
const TOLERANCE: f64 = 1.0;

/// A point's timestamp, as the bits of its `f64`. These sort chronologically.
type PointTime = u64;
/// The times at which a replica takes over, with its index.
type Handovers = Vec<(PointTime, usize)>;

/// Responds if the nearest replica has a gap in the range that the query reads, and another has not. `None` if the nearest
/// replica will do, or if the request is no such query.
pub(super) async fn send(
    prometheus: &dyn Prometheus,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Option<(NodeId, Response<Bytes>)> {
    let mut replicas = prometheus.replicas();
    replicas.retain(|replica| replica.ready_since.is_some());
    if replicas.len() < 2 {
        return None;
    }
    let range = RangeRequest::read(request)?;
    let begin_ms = not_before_formation(state, range.start_ms.saturating_sub(range.reach_ms));
    let has_no_gap = |it: &Replica| it.ready_since.is_some_and(|since| since.0 <= begin_ms);
    let handovers = if let Some(index) = replicas.iter().position(has_no_gap) {
        vec![(0, index)]
    } else {
        let query = range.scrape_count_query(state);
        let counts = replicas.iter().map(|replica| scrape_counts(prometheus, *replica, &query));
        let mut handovers = choose_replicas(&join_all(counts).await, range.n_before());
        // Of the handovers before the graph begins, only the last matters.
        let begin = Duration::from_millis(range.start_ms).as_secs_f64().to_bits();
        let begun = if range.is_instant {
            handovers.len()
        } else {
            handovers.partition_point(|(from, _)| *from <= begin)
        };
        handovers.split_off(begun.saturating_sub(1))
    };
    let needed: BTreeSet<usize> = handovers.iter().map(|(_, index)| *index).collect();
    let first = *needed.first()?;
    if needed.len() == 1 && first == 0 {
        return None;
    }
    let responses = needed.into_iter().map(|index| {
        let query = &range.query;
        let replica = replicas[index];
        async move {
            match prometheus.send(replica, query).await {
                Ok((200, response)) => Some((index, response)),
                _ => None,
            }
        }
    });
    let responses: Vec<(usize, Bytes)> =
        join_all(responses).await.into_iter().collect::<Option<_>>()?;
    let body = match &responses[..] {
        [(_, whole)] => whole.clone(),
        parts => joined(&handovers, parts)?,
    };
    let response = Response::builder().header(CONTENT_TYPE, "application/json").body(body).ok()?;
    Some((replicas[first].node, response))
}

/// A query that may need data from before a replica was started.
struct RangeRequest {
    query: QueryRequest,
    /// An instant query, not a range query.
    is_instant: bool,
    /// How far its expression looks back from each point.
    reach_ms: u64,
    start_ms: u64,
    step_ms: u64,
    /// As the request has it.
    end: String,
}

impl RangeRequest {
    fn read(request: &Request<Bytes>) -> Option<Self> {
        let path = request.uri().path_and_query()?;
        let parameters = Parameters::of(request)?;
        let is_instant = parameters.is_instant;
        let form = (request.method() == Method::POST).then(|| request.body().to_vec());
        let form = form.map(String::from_utf8).transpose().ok()?;
        let field = |name: &str| parameters.get(name);
        let lookback_ms =
            field("lookback_delta").and_then(length_ms).unwrap_or(DEFAULT_LOOKBACK_MS);
        let max_reach = if is_instant { MAX_INSTANT_REACH } else { MAX_REACH };
        // The parser would compile each pattern, which takes longer than many a query. They do not change the reach.
        let without_patterns = field("query")?.replace("=~", "=");
        let reach = reach(&without_patterns, Duration::from_millis(lookback_ms)).min(max_reach);
        let reach_ms = u64::try_from(reach.as_millis()).ok()?;
        let query = QueryRequest { path: path.as_str().to_owned(), form };
        if is_instant {
            let at_ms = field("time").map_or_else(|| Some(now().0), instant_ms)?;
            // Short ranges are not checked: a restarted replica has the latest values after one scrape, and these after minutes.
            return (reach_ms > lookback_ms).then(|| Self {
                query,
                is_instant,
                reach_ms,
                start_ms: at_ms,
                step_ms: reach_ms.div_ceil(INSTANT_STEPS),
                end: seconds(at_ms),
            });
        }
        Some(Self {
            query,
            is_instant,
            reach_ms,
            start_ms: instant_ms(field("start")?)?,
            step_ms: length_ms(field("step")?).filter(|step_ms| *step_ms > 0)?,
            end: field("end")?.to_owned(),
        })
    }

    /// The number of steps before the first point that the expression looks back to.
    const fn n_before(&self) -> u64 {
        self.reach_ms.div_ceil(self.step_ms)
    }

    /// The query for a replica's scrape counts at each step, from as far back as the expression looks.
    fn scrape_count_query(&self, state: &DeclaredState) -> QueryRequest {
        let counted_ms = self.step_ms.max(interval_ms(state).saturating_mul(MIN_COUNTED_SCRAPES));
        let before_ms = self.n_before().saturating_mul(self.step_ms);
        scrape_count_query(
            counted_ms,
            self.start_ms.saturating_sub(before_ms),
            &self.end,
            self.step_ms,
        )
    }
}

/// The scrape interval.
pub(crate) fn interval_ms(state: &DeclaredState) -> u64 {
    duration_ms(&state.settings().prometheus.scrape_interval).unwrap_or(15_000)
}

/// The query for how often a replica has scraped the cluster's own programs in the last `counted_ms`, every `step_ms`.
pub(crate) fn scrape_count_query(
    counted_ms: u64,
    start_ms: u64,
    end: &str,
    step_ms: u64,
) -> QueryRequest {
    let query = format!("max(count_over_time(up{{job=\"{OWN_JOB}\"}}[{counted_ms}ms]))");
    QueryRequest::range(&query, seconds(start_ms), end, format!("{step_ms}ms"))
}

/// The later of `at_ms` and the cluster's formation, before which nothing was scraped. The time at which the first replicas
/// are expected to be ready would not do: one that is restarted before then would seem to have no gap.
pub(crate) fn not_before_formation(state: &DeclaredState, at_ms: u64) -> u64 {
    at_ms.max(state.meta.formed.0)
}

/// An instant as Prometheus reads it.
pub(crate) fn seconds(at_ms: u64) -> String {
    UnixSeconds(UnixMs(at_ms)).to_string()
}

/// Positive floats sort like their bits, and all replicas print equal timestamps alike.
fn at(point: &Value) -> PointTime {
    point[0].as_f64().map_or(0, f64::to_bits)
}

/// Converts a point's timestamp to milliseconds.
pub(crate) fn at_ms(at: PointTime) -> u64 {
    let since = Duration::try_from_secs_f64(f64::from_bits(at)).unwrap_or_default();
    u64::try_from(since.saturating_add(Duration::from_micros(500)).as_millis()).unwrap_or(u64::MAX)
}

/// A replica's response to [`scrape_count_query`]; empty if it does not respond in time.
pub(crate) async fn scrape_counts(
    prometheus: &dyn Prometheus,
    replica: Replica,
    query: &QueryRequest,
) -> BTreeMap<PointTime, f64> {
    let counts: QueryResult =
        data(prometheus, replica, query, SCRAPE_COUNT_TIMEOUT).await.unwrap_or_default();
    counts.result.iter().flat_map(|it| &it.values).map(|it| (it.at_s.to_bits(), it.value)).collect()
}

/// Chooses a replica for each point. `counts` has each replica's scrape counts, and a replica has a gap where another has
/// counted more. The best replicas are those whose last gap is oldest, counted up to `max_points`. Of these, the one that
/// stays best for longest is chosen, and kept until it no longer is.
pub(crate) fn choose_replicas(counts: &[BTreeMap<PointTime, f64>], max_points: u64) -> Handovers {
    let times: BTreeSet<PointTime> = counts.iter().flat_map(BTreeMap::keys).copied().collect();
    let max_count =
        |at: &PointTime| counts.iter().filter_map(|it| it.get(at)).copied().fold(0.0, f64::max);
    let since_gap = |counts: &BTreeMap<PointTime, f64>| -> Vec<u64> {
        let mut n_points = 0;
        let whole =
            times.iter().map(|at| counts.get(at).is_some_and(|n| n + TOLERANCE >= max_count(at)));
        let count = |has_no_gap| {
            n_points = if has_no_gap { max_points.min(n_points + 1) } else { 0 };
            n_points
        };
        whole.map(count).collect()
    };
    let since_gap: Vec<Vec<u64>> = counts.iter().map(since_gap).collect();
    let is_best =
        |index: usize, n: usize| since_gap.iter().all(|other| other[n] <= since_gap[index][n]);
    let mut handovers = Handovers::new();
    for (n, at) in times.iter().enumerate() {
        if handovers.last().is_some_and(|(_, index)| is_best(*index, n)) {
            continue;
        }
        let lasts = |index: &usize| (n..times.len()).take_while(|n| is_best(*index, *n)).count();
        // Reversed, because `max_by_key` takes the last of equals and the first replica is the nearest.
        handovers.extend((0..counts.len()).rev().max_by_key(lasts).map(|index| (*at, index)));
    }
    handovers
}

/// Merges range responses, taking each point from the replica that was chosen for its time.
fn joined(handovers: &[(PointTime, usize)], responses: &[(usize, Bytes)]) -> Option<Bytes> {
    let replica_at = |at: PointTime| {
        let next = handovers.partition_point(|(from, _)| *from <= at);
        handovers[next.saturating_sub(1)].1
    };
    let mut series: BTreeMap<String, Value> = BTreeMap::new();
    let mut notes: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
    for (index, response) in responses {
        let mut response: Value = serde_json::from_slice(response).ok()?;
        for kind in ["infos", "warnings"] {
            let own_notes =
                response[kind].as_array().into_iter().flatten().filter_map(Value::as_str);
            notes.entry(kind).or_default().extend(own_notes.map(str::to_owned));
        }
        for mut part in take_list(&mut response["data"]["result"]) {
            let metric = part["metric"].take();
            let merged =
                series.entry(metric.to_string()).or_insert_with(|| json!({"metric": metric}));
            for kind in ["values", "histograms"] {
                let mut points = take_list(&mut merged[kind]);
                let own = take_list(&mut part[kind])
                    .into_iter()
                    .filter(|point| replica_at(at(point)) == *index);
                points.extend(own);
                points.sort_by_key(at);
                merged[kind] = points.into();
            }
        }
    }
    let mut result: Vec<Value> = series.into_values().collect();
    for fields in result.iter_mut().filter_map(Value::as_object_mut) {
        fields.retain(|_, points| points.as_array().is_none_or(|points| !points.is_empty()));
    }
    result.retain(|part| part.get("values").or(part.get("histograms")).is_some());
    let data = json!({"resultType": "matrix", "result": result});
    let mut merged = json!({"status": "success", "data": data});
    for (kind, notes) in notes.into_iter().filter(|(_, notes)| !notes.is_empty()) {
        merged[kind] = notes.into_iter().collect();
    }
    Some(merged.to_string().into())
}

/// Moves the items out of a JSON array.
fn take_list(list: &mut Value) -> Vec<Value> {
    match list.take() {
        Value::Array(items) => items,
        _ => Vec::new(),
    }
}

#[cfg(test)]
#[path = "gaps_tests.rs"]
mod tests;
