//! Graphs where no Thanos joins the replicas: one that was down, or that is new on its node, has a gap that its
//! partner has not.
//!
//! A replica that has run for long enough tells all of a graph. Where there is none, each is asked how often it
//! has scraped the cluster's own programs, from point to point; each point of the graph is then the word of one
//! that had no gap until then, as far back as the expression looks, or had it longest ago. Never of several: a
//! sum over the targets that one has scraped so far would be too low. Where neither has the data, the gap is
//! shown.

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
use watchkeep_observe::prometheus::{Prometheus, QueryRequest, Replica};
use watchkeep_render::OWN_JOB;
use watchkeep_scope::params;

const PATH: &str = "/api/v1/query_range";
const OF_ONE_MOMENT: &str = "/api/v1/query";
/// Who takes longer to say how often it has scraped has no say.
const PATIENCE: Duration = Duration::from_secs(2);
/// A series has its last value for so long, unless the question says otherwise.
const STALE_MS: u64 = 300_000;
/// What lies further back hardly shows a gap, and to look at it would take longer than the graph.
const LONGEST: Duration = Duration::from_secs(6 * 3_600);
/// The same for a value of one moment, whose past is looked at in so many parts.
const LONGEST_OF_ONE: Duration = Duration::from_secs(30 * 86_400);
const PARTS: u64 = 60;
/// Scrapes that are counted at least.
const COUNTED: u64 = 3;
/// One that is missing is no gap, and replicas do not scrape at the same moments.
const APART: f64 = 1.0;

/// A point's time, in the order of time.
type PointTime = u64;
/// From when on which replica has the word.
type ReplicaSpans = Vec<(PointTime, usize)>;

/// The answer to a question, where the replica that is asked first has a gap in what it looks at and another one
/// has not; `None` = the first is to be asked, or the question is another one.
pub(super) async fn ask(
    prometheus: &dyn Prometheus,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Option<(NodeId, Response<Bytes>)> {
    let asked = RangeRequest::read(request)?;
    let mut replicas = prometheus.replicas();
    replicas.retain(|replica| replica.ready_since.is_some());
    if replicas.len() < 2 {
        return None;
    }
    let begin_ms = not_before_formation(state, asked.start_ms.saturating_sub(asked.reach_ms));
    let is_whole = |it: &Replica| it.ready_since.is_some_and(|since| since.0 <= begin_ms);
    let turns = if let Some(who) = replicas.iter().position(is_whole) {
        vec![(0, who)]
    } else {
        let question = asked.scrapes(state);
        let scraped = replicas.iter().map(|replica| scraped(prometheus, *replica, &question));
        let mut turns = turns(&join_all(scraped).await, asked.n_before());
        // Who had the word before the graph begins is of no interest.
        let begin = Duration::from_millis(asked.start_ms).as_secs_f64().to_bits();
        let begun = if asked.is_of_one_moment {
            turns.len()
        } else {
            turns.partition_point(|(from, _)| *from <= begin)
        };
        turns.split_off(begun.saturating_sub(1))
    };
    let heard: BTreeSet<usize> = turns.iter().map(|(_, who)| *who).collect();
    let first = *heard.first()?;
    if heard.len() == 1 && first == 0 {
        return None;
    }
    let answers = heard.into_iter().map(|who| {
        let (question, replica) = (&asked.question, replicas[who]);
        async move {
            match prometheus.ask(replica, question).await {
                Ok((200, answer)) => Some((who, answer)),
                _ => None,
            }
        }
    });
    let answers: Vec<(usize, Bytes)> =
        join_all(answers).await.into_iter().collect::<Option<_>>()?;
    let body = match &answers[..] {
        [(_, whole)] => whole.clone(),
        parts => joined(&turns, parts)?,
    };
    let answer = Response::builder().header(CONTENT_TYPE, "application/json").body(body).ok()?;
    Some((replicas[first].node, answer))
}

/// A question whose answer may need what lies further back than a replica knows.
struct RangeRequest {
    question: QueryRequest,
    /// Not over a span of time.
    is_of_one_moment: bool,
    /// How far back of a point its expression looks.
    reach_ms: u64,
    start_ms: u64,
    step_ms: u64,
    /// As it was written.
    end: String,
}

impl RangeRequest {
    fn read(request: &Request<Bytes>) -> Option<Self> {
        let path = request.uri().path_and_query()?;
        let is_of_one_moment = path.path() == OF_ONE_MOMENT;
        if path.path() != PATH && !is_of_one_moment {
            return None;
        }
        let form = (request.method() == Method::POST).then(|| request.body().to_vec());
        let form = form.map(String::from_utf8).transpose().ok()?;
        // What stands in both counts as the form says it.
        let sent = form.as_deref().unwrap_or_default();
        let mut sent = params::read("the body", sent.as_bytes()).ok()?;
        sent.extend(params::read("the address", path.query().unwrap_or_default().as_bytes()).ok()?);
        let field = |wanted: &str| {
            let found = sent.iter().find(|(name, _)| name == wanted);
            found.map(|(_, value)| value.as_str())
        };
        let stale_ms = field("lookback_delta").and_then(length_ms).unwrap_or(STALE_MS);
        let longest = if is_of_one_moment { LONGEST_OF_ONE } else { LONGEST };
        let reach = reach(field("query")?, Duration::from_millis(stale_ms)).min(longest);
        let reach_ms = u64::try_from(reach.as_millis()).ok()?;
        let question = QueryRequest { path: path.as_str().to_owned(), form };
        if is_of_one_moment {
            let at_ms = field("time").map_or_else(|| Some(now().0), instant_ms)?;
            // After one scrape the latest values are there, and after some minutes what is looked at.
            return (reach_ms > stale_ms).then(|| Self {
                question,
                is_of_one_moment,
                reach_ms,
                start_ms: at_ms,
                step_ms: reach_ms.div_ceil(PARTS),
                end: seconds(at_ms),
            });
        }
        Some(Self {
            question,
            is_of_one_moment,
            reach_ms,
            start_ms: instant_ms(field("start")?)?,
            step_ms: length_ms(field("step")?).filter(|step_ms| *step_ms > 0)?,
            end: field("end")?.to_owned(),
        })
    }

    /// Points before the first one that it looks back to.
    const fn n_before(&self) -> u64 {
        self.reach_ms.div_ceil(self.step_ms)
    }

    /// How often a replica had scraped since the point before, from as far back as the expression looks.
    fn scrapes(&self, state: &DeclaredState) -> QueryRequest {
        let counted_ms = self.step_ms.max(interval_ms(state).saturating_mul(COUNTED));
        let before_ms = self.n_before().saturating_mul(self.step_ms);
        scrapes(counted_ms, self.start_ms.saturating_sub(before_ms), &self.end, self.step_ms)
    }
}

/// How long it is from one scrape to the next.
pub(crate) fn interval_ms(state: &DeclaredState) -> u64 {
    duration_ms(&state.settings().prometheus.scrape_interval).unwrap_or(15_000)
}

/// How often a replica has scraped the cluster's own programs in the last `counted_ms`, every `step_ms`.
pub(crate) fn scrapes(counted_ms: u64, start_ms: u64, end: &str, step_ms: u64) -> QueryRequest {
    let query = format!("max(count_over_time(up{{job=\"{OWN_JOB}\"}}[{counted_ms}ms]))");
    let (start, step) = (seconds(start_ms), format!("{step_ms}ms"));
    let fields = [("query", &*query), ("start", &*start), ("end", end), ("step", &*step)];
    QueryRequest::post(PATH, &fields)
}

/// A moment, or if that is later the one at which the cluster was formed: nobody scraped before. Not the one at which
/// its first Prometheus are expected to be ready: one that is restarted until then would seem to have no gap.
pub(crate) fn not_before_formation(state: &DeclaredState, at_ms: u64) -> u64 {
    at_ms.max(state.meta.formed.0)
}

/// An instant as Prometheus reads it.
pub(crate) fn seconds(at_ms: u64) -> String {
    format!("{}.{:03}", at_ms / 1_000, at_ms % 1_000)
}

/// A number of seconds, rounded as Prometheus does.
fn seconds_ms(text: &str) -> Option<u64> {
    let since = Duration::try_from_secs_f64(text.parse().ok()?).ok()?;
    u64::try_from(since.saturating_add(Duration::from_micros(500)).as_millis()).ok()
}

/// An instant in either form that Prometheus takes.
fn instant_ms(text: &str) -> Option<u64> {
    seconds_ms(text).or_else(|| UnixMs::parse(text).ok().map(|at| at.0))
}

/// A length of time, the same.
fn length_ms(text: &str) -> Option<u64> {
    seconds_ms(text).or_else(|| duration_ms(text))
}

/// Numbers above zero are in the order of their bits, and equal ones are written alike by all replicas.
fn at(point: &Value) -> PointTime {
    point[0].as_f64().map_or(0, f64::to_bits)
}

/// The same in milliseconds.
pub(crate) fn at_ms(at: PointTime) -> u64 {
    let since = Duration::try_from_secs_f64(f64::from_bits(at)).unwrap_or_default();
    u64::try_from(since.saturating_add(Duration::from_micros(500)).as_millis()).unwrap_or(u64::MAX)
}

/// What a replica says to [`scrapes`]; nothing where it does not answer in time.
pub(crate) async fn scraped(
    prometheus: &dyn Prometheus,
    replica: Replica,
    question: &QueryRequest,
) -> BTreeMap<PointTime, f64> {
    let answer = tokio::time::timeout(PATIENCE, prometheus.ask(replica, question)).await;
    let Ok(Ok((200, answer))) = answer else { return BTreeMap::new() };
    let answer: Value = serde_json::from_slice(&answer).unwrap_or_default();
    let points = answer["data"]["result"][0]["values"].as_array().into_iter().flatten();
    points.filter_map(|point| Some((at(point), point[1].as_str()?.parse().ok()?))).collect()
}

/// Whose turn it is: of those whose last gap is longest ago, or more than `enough` points, whoever stays so for
/// longest; it keeps the word until then. `scraped` is what each has counted at each point, and a gap is where
/// another one has counted more.
pub(crate) fn turns(scraped: &[BTreeMap<PointTime, f64>], enough: u64) -> ReplicaSpans {
    let times: BTreeSet<PointTime> = scraped.iter().flat_map(BTreeMap::keys).copied().collect();
    let most =
        |at: &PointTime| scraped.iter().filter_map(|it| it.get(at)).copied().fold(0.0, f64::max);
    let since_gap = |counts: &BTreeMap<PointTime, f64>| -> Vec<u64> {
        let mut n_points = 0;
        let whole = times.iter().map(|at| counts.get(at).is_some_and(|n| n + APART >= most(at)));
        let count = |is_whole| {
            n_points = if is_whole { enough.min(n_points + 1) } else { 0 };
            n_points
        };
        whole.map(count).collect()
    };
    let since_gap: Vec<Vec<u64>> = scraped.iter().map(since_gap).collect();
    let is_best =
        |who: usize, n: usize| since_gap.iter().all(|other| other[n] <= since_gap[who][n]);
    let mut turns = ReplicaSpans::new();
    for (n, at) in times.iter().enumerate() {
        if turns.last().is_some_and(|(_, who)| is_best(*who, n)) {
            continue;
        }
        let lasts = |who: &usize| (n..times.len()).take_while(|n| is_best(*who, *n)).count();
        // Backwards: of equals the last one is taken, and the first is nearest.
        turns.extend((0..scraped.len()).rev().max_by_key(lasts).map(|who| (*at, who)));
    }
    turns
}

/// One answer in which each point is that of whose turn it is.
fn joined(turns: &[(PointTime, usize)], answers: &[(usize, Bytes)]) -> Option<Bytes> {
    let turn = |at: PointTime| {
        let next = turns.partition_point(|(from, _)| *from <= at);
        turns[next.saturating_sub(1)].1
    };
    let mut series: BTreeMap<String, Value> = BTreeMap::new();
    let mut words: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
    for (who, answer) in answers {
        let mut answer: Value = serde_json::from_slice(answer).ok()?;
        for kind in ["infos", "warnings"] {
            let said = answer[kind].as_array().into_iter().flatten().filter_map(Value::as_str);
            words.entry(kind).or_default().extend(said.map(str::to_owned));
        }
        for mut one in taken(&mut answer["data"]["result"]) {
            let metric = one["metric"].take();
            let whole =
                series.entry(metric.to_string()).or_insert_with(|| json!({"metric": metric}));
            for kind in ["values", "histograms"] {
                let mut points = taken(&mut whole[kind]);
                let own = taken(&mut one[kind]).into_iter().filter(|point| turn(at(point)) == *who);
                points.extend(own);
                points.sort_by_key(at);
                whole[kind] = points.into();
            }
        }
    }
    let mut result: Vec<Value> = series.into_values().collect();
    for fields in result.iter_mut().filter_map(Value::as_object_mut) {
        fields.retain(|_, points| points.as_array().is_none_or(|points| !points.is_empty()));
    }
    result.retain(|one| one.get("values").or(one.get("histograms")).is_some());
    let data = json!({"resultType": "matrix", "result": result});
    let mut whole = json!({"status": "success", "data": data});
    for (kind, words) in words.into_iter().filter(|(_, words)| !words.is_empty()) {
        whole[kind] = words.into_iter().collect();
    }
    Some(whole.to_string().into())
}

/// The items of a list, which is empty then.
fn taken(list: &mut Value) -> Vec<Value> {
    match list.take() {
        Value::Array(items) => items,
        _ => Vec::new(),
    }
}

#[cfg(test)]
#[path = "unbroken_tests.rs"]
mod tests;
