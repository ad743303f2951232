//! `/api/v1/shards`: the load of each shard, and which projects cause it.

use super::program;
use futures_util::future::join_all;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::Value;
use watchkeep_access::Policy;
use watchkeep_model::{
    NodeId,
    cluster::{DeclaredState, Member},
    shard::{Shard, Spread},
    spec::RoleName,
};
use watchkeep_observe::prometheus::{self, QueryRequest, QueryResult, Series};
use watchkeep_render::Placement;
use watchkeep_web::{deps::Deps, extract::ScopedDeps, lenient, router::GuardedRouter, routes};

/// The jobs with most samples per scrape. Prometheus includes removed targets for five more minutes.
const OWNERS: &str = "topk(10, sum by (project, job) (scrape_samples_scraped))";
const TARGETS: &str = "count(up)";

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Viewer), routes!(shards))
}

/// The shards of a cluster; one where targets are not spread.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct Shards {
    /// By number.
    #[serde(deserialize_with = "lenient::unread")]
    items: Vec<ShardLine>,
    /// The previous number of shards, while targets are being moved; none otherwise.
    pub before: Option<u16>,
    /// The number of shards in the settings.
    pub wanted: u16,
}

/// One shard.
#[derive(Debug, Default, Serialize, utoipa::ToSchema)]
pub(crate) struct ShardLine {
    /// Its number, from 0.
    shard: u16,
    /// Whether it scrapes. A retired shard still serves queries of its data.
    scrapes: bool,
    /// Nodes with one of its Prometheus, by name.
    nodes: Vec<String>,
    /// Series in memory.
    series: Option<f64>,
    /// Samples a second, over five minutes.
    samples: Option<f64>,
    /// Targets, the cluster's own programs included.
    targets: Option<f64>,
    /// The jobs with most samples per scrape, the largest first.
    owners: Vec<ShardOwner>,
    /// Metrics with most series, the largest first.
    metrics: Vec<ShardMetric>,
    /// Why there are no figures; empty if there are.
    error: String,
}

/// One project's scrape job in a shard.
#[derive(Debug, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ShardOwner {
    /// Empty = no project.
    project: String,
    /// Scrape job.
    job: String,
    /// Samples of one scrape of all its targets.
    samples: f64,
}

/// A metric of a shard.
#[derive(Debug, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ShardMetric {
    name: String,
    /// Its series in memory.
    series: f64,
}

/// Load and series of each shard, and who causes most of them.
#[utoipa::path(get, path = "/api/v1/shards", tag = "cluster",
    responses((status = 200, description = "As one Prometheus of each says", body = Shards)))]
async fn shards(ScopedDeps(deps): ScopedDeps) -> axum::Json<Shards> {
    let state = deps.unconfined_state();
    let placement = Placement::of(&state);
    let lines = Shard::all(&state).map(|shard| {
        let of_shard = placement.prometheus.iter().filter(move |((of, _), _)| *of == shard);
        let nodes: Vec<&Member> = of_shard.filter_map(|(_, at)| state.members.get(at)).collect();
        line(&deps, &state, shard, nodes)
    });
    let items = join_all(lines).await;
    let Spread { before, wanted } = Spread::of(&state);
    axum::Json(Shards { items, before, wanted })
}

async fn line(deps: &Deps, state: &DeclaredState, shard: Shard, nodes: Vec<&Member>) -> ShardLine {
    let mut line = ShardLine {
        shard: shard.number(),
        scrapes: shard.scrapes(state),
        nodes: nodes.iter().map(|node| node.name.clone()).collect(),
        ..ShardLine::default()
    };
    let mut errors = Vec::new();
    for node in nodes {
        match get_data::<Value>(deps, node.id, shard, "/api/v1/status/tsdb?limit=10").await {
            Ok(stats) => {
                line.series = stats["headStats"]["numSeries"].as_f64();
                line.metrics = metrics(&stats);
                let rate = samples(node, shard);
                let (owned, counted, rated) = tokio::join!(
                    query(deps, node.id, shard, OWNERS),
                    query(deps, node.id, shard, TARGETS),
                    query(deps, node.id, shard, &rate),
                );
                line.owners = owners(&owned);
                line.targets = counted.first().and_then(Series::number);
                line.samples = rated.first().and_then(Series::number);
                return line;
            }
            Err(why) => errors.push(why),
        }
    }
    line.error = match errors.is_empty() {
        true => "no node runs it".to_owned(),
        false => errors.join("; "),
    };
    line
}

/// The query for the shard's ingestion rate, from its own metrics.
fn samples(node: &Member, shard: Shard) -> String {
    let number = if shard == Shard::FIRST { String::new() } else { shard.number().to_string() };
    let name = Value::from(node.name.as_str());
    format!(
        "sum(rate(prometheus_tsdb_head_samples_appended_total{{job=\"watchkeep\",\
         component=\"prometheus\",node={name},shard=\"{number}\"}}[5m]))"
    )
}

async fn query(deps: &Deps, node: NodeId, shard: Shard, text: &str) -> Vec<Series> {
    get_data::<QueryResult>(deps, node, shard, &QueryRequest::instant(text).url())
        .await
        .unwrap_or_default()
        .result
}

/// The `data` of a successful response.
async fn get_data<T: DeserializeOwned>(
    deps: &Deps,
    node: NodeId,
    shard: Shard,
    path: &str,
) -> Result<T, String> {
    let response = program::fetch(deps, node, shard.prometheus(), path).await?;
    prometheus::parse(&response).map_err(|error| error.to_string())
}

fn owners(all: &[Series]) -> Vec<ShardOwner> {
    let owner = |it: &Series| {
        Some(ShardOwner {
            project: it.label("project").to_owned(),
            job: it.label("job").to_owned(),
            samples: it.number()?,
        })
    };
    let mut owners: Vec<ShardOwner> = all.iter().filter_map(owner).collect();
    owners.sort_by(|a, b| b.samples.total_cmp(&a.samples));
    owners
}

fn metrics(data: &Value) -> Vec<ShardMetric> {
    let metric = |item: &Value| {
        Some(ShardMetric {
            name: item["name"].as_str()?.to_owned(),
            series: item["value"].as_f64()?,
        })
    };
    let items = data["seriesCountByMetricName"].as_array().into_iter().flatten();
    items.filter_map(metric).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_largest_owners_come_first() {
        let data = json!({"result": [
            {"metric": {"job": "node"}, "value": [1, "20"]},
            {"metric": {"job": "web", "project": "shop"}, "value": [1, "300"]},
        ]});
        let found = owners(&serde_json::from_value::<QueryResult>(data).unwrap().result);
        assert_eq!((found[0].project.as_str(), found[0].samples), ("shop", 300.0));
        assert_eq!((found[1].project.as_str(), found[1].job.as_str()), ("", "node"));
        let data = json!({"seriesCountByMetricName": [{"name": "up", "value": 7}]});
        assert_eq!(metrics(&data), [ShardMetric { name: "up".into(), series: 7.0 }]);
    }
}
