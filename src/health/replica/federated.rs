//! `/federate` with several shards, which no program answers for, or with Thanos, whose external labels are
//! internal. Series are queried from the merged view, and written with the labels that a plain Prometheus gives them:
//! a client would count a series twice for some minutes if its labels changed with the topology.
//!
//! What a centre copies of this cluster is recorded by no shard, which would have a part of each total: it is
//! worked out here. A total without one of the shards would look whole, so there is none then.

use super::{super::replicas::Replicas, QueryError, get, one, query, sharded};
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use http::{HeaderValue, Request, Response, StatusCode, header::CONTENT_TYPE};
use promql_parser::parser::{Expr, VectorSelector};
use serde::Deserialize;
use std::collections::BTreeMap;
use watchkeep_model::{
    NodeId,
    cluster::DeclaredState,
    promql,
    shard::{Shard, Spread},
};
use watchkeep_observe::prometheus::form;
use watchkeep_render::{Placement, REGION_TOTALS};
use watchkeep_scope::params;

pub(super) const PATH: &str = "/federate";
/// Selectors that are asked for at the same time: an address has room for thousands of them.
const AT_ONCE: usize = 8;
/// The label that holds the name of a series.
const NAME: &str = "__name__";
const TEXT: &str = "text/plain; version=0.0.4; charset=utf-8";

type Labels = BTreeMap<String, String>;

/// What is asked for: as it was written, and as it is read.
struct Selector {
    text: String,
    series: VectorSelector,
}

/// Of an instant query.
#[derive(Deserialize)]
struct QueryResponse {
    data: Data,
    /// Nodes whose Prometheus did not take part.
    #[serde(default)]
    missing: Vec<String>,
}

#[derive(Deserialize)]
struct Data {
    result: Vec<Sample>,
}

#[derive(Deserialize)]
struct Sample {
    metric: Labels,
    /// When, and what; a histogram has none.
    value: Option<(f64, String)>,
}

/// # Errors
/// Nobody who sees all shards answers, or one of them is silent.
pub(super) async fn ask(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let selectors = match selectors(request.uri().query().unwrap_or_default()) {
        Ok(selectors) => selectors,
        Err(why) => return Ok((replicas.me, answer(StatusCode::BAD_REQUEST, why))),
    };
    // One shard alone records them.
    let is_spread = Spread::of(state).scraping() > 1;
    let totals = REGION_TOTALS
        .iter()
        .filter(|(name, _)| is_spread && selectors.iter().any(|selector| selector.may_take(name)));
    let questions = selectors.iter().map(|selector| (None, selector.text.as_str()));
    let questions = questions.chain(totals.map(|(name, expression)| (Some(*name), *expression)));
    let asked = questions.map(|(name, expression)| async move {
        instant(replicas, state, expression).await.map(|samples| (name, samples))
    });
    let asked: Vec<_> = asked.collect();
    let mut answers = stream::iter(asked).buffered(AT_ONCE);
    let mut series = BTreeMap::new();
    while let Some((name, samples)) = answers.try_next().await? {
        series.extend(samples.into_iter().filter_map(|sample| {
            let (mut labels, (_, value)) = (sample.metric, sample.value?);
            if let Some(name) = name {
                labels.insert(NAME.to_owned(), name.to_owned());
            }
            let is_asked = name.is_none() || selectors.iter().any(|it| it.takes(&labels));
            is_asked.then_some((labels, value))
        }));
    }
    Ok((replicas.me, answer(StatusCode::OK, written(series, &state.meta.name))))
}

fn selectors(query: &str) -> Result<Vec<Selector>, String> {
    let pairs = params::read("the address", query.as_bytes()).map_err(|why| why.to_string())?;
    let asked = pairs.into_iter().filter(|(name, _)| name == "match[]");
    asked.map(|(_, text)| Selector::read(text)).collect()
}

impl Selector {
    fn read(text: String) -> Result<Self, String> {
        match promql::read(&text).map_err(|fault| fault.to_string())? {
            Expr::VectorSelector(series) if series.offset.is_none() && series.at.is_none() => {
                Ok(Self { text, series })
            }
            _ => Err(format!("match[]: {text} selects no series")),
        }
    }

    /// Whether it takes series with this name, if their other labels fit.
    fn may_take(&self, name: &str) -> bool {
        let mut of_name = self.series.matchers.matchers.iter().filter(|it| it.name == NAME);
        self.series.name.as_ref().is_none_or(|it| it == name) && of_name.all(|it| it.is_match(name))
    }

    fn takes(&self, labels: &Labels) -> bool {
        let label = |name: &str| labels.get(name).map_or("", String::as_str);
        let mut others = self.series.matchers.matchers.iter().filter(|it| it.name != NAME);
        self.may_take(label(NAME)) && others.all(|it| it.is_match(label(&it.name)))
    }
}

/// The value of an expression over all shards.
async fn instant(
    replicas: &Replicas,
    state: &DeclaredState,
    expression: &str,
) -> Result<Vec<Sample>, QueryError> {
    let request = get(&format!("/api/v1/query?{}", form(&[("query", expression)])));
    let (node, answer) = match query::ask(replicas, state, &request).await {
        Some(answer) => answer,
        None if Shard::count(state) > 1 => sharded::ask(replicas, state, &request).await?,
        None => one(replicas, "prometheus", &request).await?,
    };
    if answer.status() != StatusCode::OK {
        return Err(QueryError::Silent(format!("{node} answered {}", answer.status())));
    }
    let answer: QueryResponse = serde_json::from_slice(answer.body())
        .map_err(|why| QueryError::Unreadable(format!("a query answered by {node}: {why}")))?;
    match silent(state, &answer.missing) {
        None => Ok(answer.data.result),
        Some(shard) => {
            let shard = shard.number();
            Err(QueryError::Silent(format!("no Prometheus of shard {shard} is responding")))
        }
    }
}

/// A shard that scrapes and has no Prometheus but on nodes that are `missing`.
fn silent(state: &DeclaredState, missing: &[String]) -> Option<Shard> {
    let placement = Placement::of(state);
    let is_missing =
        |node: &NodeId| state.members.get(node).is_none_or(|member| missing.contains(&member.name));
    Shard::all(state).filter(|shard| shard.scrapes(state)).find(|shard| {
        let own = placement.prometheus.iter().filter(|((of, _), _)| of == shard);
        own.map(|(_, node)| node).all(is_missing)
    })
}

fn answer(status: StatusCode, text: String) -> Response<Bytes> {
    let mut answer = Response::new(text.into());
    *answer.status_mut() = status;
    answer.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(TEXT));
    answer
}

/// In Prometheus' text format.
fn written(series: BTreeMap<Labels, String>, cluster: &str) -> String {
    let lines = series.into_iter().filter_map(|(mut labels, value)| {
        labels.entry("cluster".to_owned()).or_insert_with(|| cluster.to_owned());
        // An empty one keeps the scraper from adding its own.
        labels.entry("instance".to_owned()).or_default();
        let name = plain(labels.get(NAME)?);
        let others = labels.iter().filter(|(label, _)| *label != NAME);
        let others =
            others.map(|(label, value)| format!("{}=\"{}\"", plain(label), escaped(value)));
        Some(format!("{name}{{{}}} {value}\n", others.collect::<Vec<_>>().join(",")))
    });
    lines.collect::<Vec<_>>().concat()
}

/// A name that every release of Prometheus reads: as its own `/federate` does it for old ones.
fn plain(name: &str) -> String {
    let fits = |at: usize, c: char| {
        c.is_ascii_alphabetic() || c == '_' || c == ':' || at > 0 && c.is_ascii_digit()
    };
    name.chars().enumerate().map(|(at, c)| if fits(at, c) { c } else { '_' }).collect()
}

fn escaped(value: &str) -> String {
    value.replace('\\', r"\\").replace('\n', r"\n").replace('"', "\\\"")
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fixture::two_shards;

    fn labels(pairs: &[(&str, &str)]) -> Labels {
        pairs.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn a_total_is_given_to_whoever_selects_it() {
        let total = labels(&[(NAME, "region:targets:count"), ("project", "shop")]);
        for (query, may, does) in [
            ("match[]={__name__=~\"region:.%2B\"}", true, true),
            ("match%5B%5D=region:targets:count", true, true),
            ("match[]=region:targets:count{project=~\"bank\"}", true, false),
            ("match[]={__name__=~\"region:.%2B\",severity=\"\"}", true, true),
            ("match[]=up", false, false),
            ("match[]={__name__!~\"region:.%2B\",project=\"shop\"}", false, false),
        ] {
            let selector = &selectors(query).unwrap()[0];
            let seen = (selector.may_take("region:targets:count"), selector.takes(&total));
            assert_eq!(seen, (may, does), "{query}");
        }
        assert!(selectors("").unwrap().is_empty());
        for bad in ["match[]=rate(up[1m])", "match[]=up offset 1m", "match[]={", "match[]=%"] {
            assert!(selectors(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn series_are_written_so_that_any_prometheus_reads_them() {
        let series = BTreeMap::from([
            (
                labels(&[
                    (NAME, "up"),
                    ("cluster", "own"),
                    ("instance", "a"),
                    ("path", "C:\\\"x\"\n"),
                ]),
                "1".to_owned(),
            ),
            (labels(&[(NAME, "9.lives"), ("a.b", "c")]), "NaN".to_owned()),
            (labels(&[("project", "without a name")]), "2".to_owned()),
        ]);
        let text = "__lives{a_b=\"c\",cluster=\"lab\",instance=\"\"} NaN\n\
                    up{cluster=\"own\",instance=\"a\",path=\"C:\\\\\\\"x\\\"\\n\"} 1\n";
        assert_eq!(written(series, "lab"), text);
    }

    #[test]
    fn a_shard_is_silent_when_both_of_its_nodes_are() {
        let state = two_shards();
        let of_last: Vec<String> = Placement::of(&state)
            .prometheus
            .iter()
            .filter(|((shard, _), _)| shard.number() == 1)
            .map(|(_, node)| state.members[node].name.clone())
            .collect();
        assert_eq!(of_last.len(), 2);
        assert_eq!(silent(&state, &of_last[..1]), None);
        assert!(silent(&state, &of_last).is_some());
    }
}
