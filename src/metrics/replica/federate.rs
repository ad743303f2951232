//! Serves `/federate` where no single Prometheus can: with several shards, or with Thanos, whose external labels are
//! internal. Series are queried from the merged view, and written with the labels that a plain Prometheus gives them:
//! a client would count a series twice for some minutes if its labels changed with the topology.
//!
//! The totals that a central cluster copies from this one are computed here, since each shard has only a part of them.
//! If a shard is missing the request fails, because a partial total would look complete.

use crate::{QueryError, Replicas, first_responding, get, sharded, thanos_query};
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use http::{HeaderValue, Request, Response, StatusCode, header::CONTENT_TYPE};
use promql_parser::parser::{Expr, VectorSelector};
use serde::Deserialize;
use std::collections::BTreeMap;
use watchkeep_model::{
    NodeId,
    cluster::DeclaredState,
    label::Labels,
    promql,
    shard::{Shard, Spread},
};
use watchkeep_observe::prometheus::{QueryResult, Series, form};
use watchkeep_render::{Placement, REGION_TOTALS};
use watchkeep_scope::params;

pub(super) const PATH: &str = "/federate";
/// A URL has room for thousands of selectors, so their queries are limited.
const CONCURRENT_QUERIES: usize = 8;
/// The label that holds the name of a series.
const NAME: &str = "__name__";
const TEXT: &str = "text/plain; version=0.0.4; charset=utf-8";

/// A `match[]` parameter, as text and parsed.
struct Selector {
    text: String,
    series: VectorSelector,
}

/// The response to an instant query.
#[derive(Deserialize)]
struct QueryResponse {
    data: QueryResult,
    /// Nodes whose Prometheus did not take part.
    #[serde(default)]
    missing: Vec<String>,
}

/// # Errors
/// No program that sees all shards responds, or one of the shards does not.
pub(super) async fn respond(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let selectors = match selectors(request.uri().query().unwrap_or_default()) {
        Ok(selectors) => selectors,
        Err(why) => return Ok((replicas.me, text_response(StatusCode::BAD_REQUEST, why))),
    };
    // A single shard records the totals itself.
    let is_spread = Spread::of(state).scraping() > 1;
    let totals = REGION_TOTALS
        .iter()
        .filter(|(name, _)| is_spread && selectors.iter().any(|selector| selector.may_match(name)));
    let expressions = selectors.iter().map(|selector| (None, selector.text.as_str()));
    let expressions =
        expressions.chain(totals.map(|(name, expression)| (Some(*name), *expression)));
    let queries = expressions.map(|(name, expression)| async move {
        instant(replicas, state, expression).await.map(|samples| (name, samples))
    });
    let queries: Vec<_> = queries.collect();
    let mut results = stream::iter(queries).buffered(CONCURRENT_QUERIES);
    let mut series = BTreeMap::new();
    while let Some((name, samples)) = results.try_next().await? {
        series.extend(samples.into_iter().filter_map(|sample| {
            let value = sample.number()?;
            let mut labels = sample.metric;
            if let Some(name) = name {
                labels.insert(NAME.to_owned(), name.to_owned());
            }
            let is_selected = name.is_none() || selectors.iter().any(|it| it.matches(&labels));
            is_selected.then_some((labels, value))
        }));
    }
    Ok((replicas.me, text_response(StatusCode::OK, to_text_format(series, &state.meta.name))))
}

fn selectors(query: &str) -> Result<Vec<Selector>, String> {
    let pairs = params::read("the address", query.as_bytes()).map_err(|why| why.to_string())?;
    let matchers = pairs.into_iter().filter(|(name, _)| name == "match[]");
    matchers.map(|(_, text)| Selector::read(text)).collect()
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

    /// Whether it matches series with this name, provided that their other labels match.
    fn may_match(&self, name: &str) -> bool {
        let mut of_name = self.series.matchers.matchers.iter().filter(|it| it.name == NAME);
        self.series.name.as_ref().is_none_or(|it| it == name) && of_name.all(|it| it.is_match(name))
    }

    fn matches(&self, labels: &Labels) -> bool {
        let label = |name: &str| labels.get(name).map_or("", String::as_str);
        let mut others = self.series.matchers.matchers.iter().filter(|it| it.name != NAME);
        self.may_match(label(NAME)) && others.all(|it| it.is_match(label(&it.name)))
    }
}

/// The value of an expression over all shards.
async fn instant(
    replicas: &Replicas,
    state: &DeclaredState,
    expression: &str,
) -> Result<Vec<Series>, QueryError> {
    let request = get(&format!("/api/v1/query?{}", form(&[("query", expression)])));
    let (node, response) = match thanos_query::send(replicas, state, &request).await {
        Some(response) => response,
        None if Shard::count(state) > 1 => sharded::send(replicas, state, &request).await?,
        None => first_responding(replicas, "prometheus", &request).await?,
    };
    if response.status() != StatusCode::OK {
        return Err(QueryError::Unavailable(format!("{node} answered {}", response.status())));
    }
    let response: QueryResponse = serde_json::from_slice(response.body())
        .map_err(|why| QueryError::InvalidResponse(format!("a query answered by {node}: {why}")))?;
    match unavailable_shard(state, &response.missing) {
        None => Ok(response.data.result),
        Some(shard) => {
            let shard = shard.number();
            Err(QueryError::Unavailable(format!("no Prometheus of shard {shard} is responding")))
        }
    }
}

/// A shard that scrapes targets and whose replicas are all on `missing` nodes.
fn unavailable_shard(state: &DeclaredState, missing: &[String]) -> Option<Shard> {
    let placement = Placement::of(state);
    let is_missing =
        |node: &NodeId| state.members.get(node).is_none_or(|member| missing.contains(&member.name));
    Shard::all(state).filter(|shard| shard.scrapes(state)).find(|shard| {
        let own = placement.prometheus.iter().filter(|((of, _), _)| of == shard);
        own.map(|(_, node)| node).all(is_missing)
    })
}

fn text_response(status: StatusCode, text: String) -> Response<Bytes> {
    let mut response = Response::new(text.into());
    *response.status_mut() = status;
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(TEXT));
    response
}

/// In Prometheus' text format.
fn to_text_format(series: BTreeMap<Labels, f64>, cluster: &str) -> String {
    let lines = series.into_iter().filter_map(|(mut labels, value)| {
        labels.entry("cluster".to_owned()).or_insert_with(|| cluster.to_owned());
        // An empty one keeps the scraper from adding its own.
        labels.entry("instance".to_owned()).or_default();
        let name = legacy_name(labels.get(NAME)?);
        let others = labels.iter().filter(|(label, _)| *label != NAME);
        let others =
            others.map(|(label, value)| format!("{}=\"{}\"", legacy_name(label), escaped(value)));
        let value = number_text(value);
        Some(format!("{name}{{{}}} {value}\n", others.collect::<Vec<_>>().join(",")))
    });
    lines.collect::<Vec<_>>().concat()
}

fn number_text(value: f64) -> String {
    match value {
        f64::INFINITY => "+Inf".to_owned(),
        f64::NEG_INFINITY => "-Inf".to_owned(),
        _ => value.to_string(),
    }
}

/// Replaces the characters that old releases of Prometheus do not accept in names, as its own `/federate` does.
fn legacy_name(name: &str) -> String {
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
    fn a_total_is_returned_if_a_selector_matches_it() {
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
            let found = (selector.may_match("region:targets:count"), selector.matches(&total));
            assert_eq!(found, (may, does), "{query}");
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
                1.0,
            ),
            (labels(&[(NAME, "9.lives"), ("a.b", "c")]), f64::NAN),
            (labels(&[("project", "without a name")]), 2.0),
        ]);
        let text = "__lives{a_b=\"c\",cluster=\"lab\",instance=\"\"} NaN\n\
                    up{cluster=\"own\",instance=\"a\",path=\"C:\\\\\\\"x\\\"\\n\"} 1\n";
        assert_eq!(to_text_format(series, "lab"), text);
        assert_eq!(
            [f64::INFINITY, f64::NEG_INFINITY, 0.1].map(number_text),
            ["+Inf", "-Inf", "0.1"]
        );
    }

    #[test]
    fn a_shard_is_unavailable_when_both_of_its_nodes_are_missing() {
        let state = two_shards();
        let of_last: Vec<String> = Placement::of(&state)
            .prometheus
            .iter()
            .filter(|((shard, _), _)| shard.number() == 1)
            .map(|(_, node)| state.members[node].name.clone())
            .collect();
        assert_eq!(of_last.len(), 2);
        assert_eq!(unavailable_shard(&state, &of_last[..1]), None);
        assert!(unavailable_shard(&state, &of_last).is_some());
    }
}
