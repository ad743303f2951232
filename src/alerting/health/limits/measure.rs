//! Reads from Prometheus how many series the targets have. While all are small, that is two queries.

use super::{
    decide::{Measured, Scrape, Target, warning_level},
    identity,
};
use crate::targets::observe_scrapes;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    duration::duration_ms,
    label::{Labels, is_label_name, is_metric_name},
    limits::{Excess, LimitKind},
    shard::Spread,
};
use watchkeep_observe::prometheus::{self, Health, Prometheus, QueryRequest, Series, first};
use watchkeep_render::limits::{Limits, matchers};
use watchkeep_replica::Replicas;

const TIMEOUT: Duration = Duration::from_secs(5);
const OWN: &str = r#"{job="watchkeep",component="prometheus",project=""}"#;
const NAME: &str = "__name__";
const SCRAPED: &str = "scrape_samples_scraped";
const STORED: &str = "scrape_samples_post_metric_relabeling";
const PUSHED: &str = r#"watchkeep_sender_series{job="watchkeep:senders"}"#;
const MAX_NAME_BYTES: usize = 200;

/// `None` if a query fails.
pub(super) async fn all(
    prometheus: &dyn Prometheus,
    replicas: &Replicas,
    state: &DeclaredState,
    limits: &Limits<'_>,
) -> Option<Measured> {
    let interval_ms = duration_ms(&state.settings().prometheus.scrape_interval)?;
    let head_series = highest(prometheus, &format!("prometheus_tsdb_head_series{OWN}")).await?;
    let mut measured = Measured { head_series, ..Measured::default() };
    let mut large = warning_level(limits.target_series());
    if limits.is_measuring() {
        measured.rule_alerts =
            highest(prometheus, "count by (alertname, project) (ALERTS)").await?;
        large = limits.smallest_peak();
    }
    let is_filling = head_series > warning_level(limits.total_series());
    if !is_filling && limits.usage.over.is_empty() && limits.usage.near.is_empty() {
        let window_ms = interval_ms * 8;
        let refusals = format!("prometheus_target_scrapes_exceeded_body_size_limit_total{OWN}");
        let suspects = format!("{SCRAPED} > {large} or changes({refusals}[{window_ms}ms])");
        if highest(prometheus, &suspects).await? == 0 {
            return Some(measured);
        }
    }

    // Senders and recording rules can write series with these names too, so only listed targets count.
    let scrapes = observe_scrapes(replicas, state).await;
    if scrapes.n_shards < Spread::of(state).scraping() {
        return None;
    }
    // Both are of the same scrape only if they are read at once.
    let sizes = vector(prometheus, &format!(r#"{{__name__=~"{SCRAPED}|{STORED}"}}"#)).await?;
    let scraped = by_target(sizes.iter().filter(|it| it.label(NAME) == SCRAPED));
    // A sender is a target too, whose own count includes its remote write.
    let pushed = vector(prometheus, PUSHED).await?;
    let stored = by_target(sizes.iter().filter(|it| it.label(NAME) == STORED).chain(&pushed));
    let mut earlier = BTreeMap::new();
    let mut churn = BTreeMap::new();
    if is_filling {
        earlier = by_target(
            &vector(prometheus, &format!("{PUSHED} offset 1h or {STORED} offset 1h")).await?,
        );
        // The longer window is for targets with a longer interval of their own.
        let query = [4, 20].map(|scrapes| hourly_churn(interval_ms * scrapes)).join(" or ");
        churn = by_target(&vector(prometheus, &query).await?);
    }
    // A Prometheus that has just started lists nothing, not even the nodes.
    scrapes.all().next()?;
    for observed in scrapes.all() {
        let id = identity(&observed.labels);
        let figure = |all: &BTreeMap<Labels, u64>| all.get(&id).copied().unwrap_or(0);
        let target = Target {
            scrape_job: observed.scrape_job.clone(),
            scrape: match observed.health {
                _ if observed.is_oversized => Scrape::Oversized,
                Health::Up => Scrape::Succeeded,
                Health::Down => Scrape::Failed,
                Health::Unknown => Scrape::Pending,
            },
            scraped: figure(&scraped),
            stored: figure(&stored),
            growth: figure(&stored).saturating_sub(figure(&earlier)),
            hourly_churn: figure(&churn),
        };
        measured.targets.insert(id, target);
    }
    measured.targets.extend(rule_groups(prometheus, state).await?);
    Some(measured)
}

/// The results of each group take room like a target that cannot be dropped.
async fn rule_groups(
    prometheus: &dyn Prometheus,
    state: &DeclaredState,
) -> Option<BTreeMap<Labels, Target>> {
    let read = async |offset: &str| {
        // The label is `FILE;NAME`.
        let query = format!(
            r#"max by (name) (label_replace(prometheus_rule_group_last_evaluation_samples{OWN} {offset} > 0, "name", "$1", "rule_group", ".*;(.*)"))"#
        );
        let all = vector(prometheus, &query).await?;
        Some(
            all.iter()
                .map(|it| (it.label("name").to_owned(), capped(it)))
                .collect::<BTreeMap<_, _>>(),
        )
    };
    let earlier = read("offset 1h").await?;
    let as_target = |(name, series): (String, u64)| {
        let project = state.get(Kind::RuleGroup, &name).and_then(|it| it.spec["project"].as_str());
        let growth = series.saturating_sub(earlier.get(&name).copied().unwrap_or(0));
        let mut id = Labels::from([("rule_group".to_owned(), name)]);
        id.extend(project.map(|it| ("project".to_owned(), it.to_owned())));
        (
            id,
            Target {
                scrape_job: String::new(),
                scrape: Scrape::Succeeded,
                scraped: series,
                stored: series,
                growth,
                hourly_churn: 0,
            },
        )
    };
    Some(read("").await?.into_iter().map(as_target).collect())
}

/// After a restart or reload, all series count as added once. The minimum of three or more scrapes ignores that.
fn hourly_churn(window_ms: u64) -> String {
    let added = format!("scrape_series_added[{window_ms}ms]");
    format!(
        "round(min_over_time({added}) * (count_over_time({added}) >= 3) * 3600000 / {window_ms})"
    )
}

/// Adds the metric and the label that make most of a target's series, if Prometheus finds them in time.
pub(super) async fn explain(prometheus: &dyn Prometheus, excess: &mut Excess) -> Option<()> {
    if excess.kind == LimitKind::Response {
        return None;
    }
    let target = matchers(&excess.target);
    let top = vector(prometheus, &format!("topk(1, count by (__name__) ({{{target}}}))")).await?;
    let metric = top
        .first()
        .map(|it| it.label(NAME))
        .filter(|it| is_metric_name(it) && it.len() < MAX_NAME_BYTES)?;
    excess.metric = Some(metric.to_owned());

    let selector = format!("{metric}{{{target}}}");
    let start = (excess.since.0 / 1_000).saturating_sub(300);
    let request = QueryRequest::get("/api/v1/series")
        .with("match[]", selector)
        .with("start", start)
        .with("limit", 2_000);
    let series: Vec<Labels> = first(prometheus, &request, TIMEOUT).await.ok()?.1.data?;
    let mut values: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (name, value) in series.iter().flatten() {
        values.entry(name).or_default().insert(value);
    }
    values.retain(|name, values| {
        values.len() > 1 && is_label_name(name) && name.len() < MAX_NAME_BYTES
    });
    excess.label =
        values.into_iter().max_by_key(|(_, values)| values.len()).map(|(name, _)| name.to_owned());
    Some(())
}

/// Capped, so that sums and multiples cannot overflow.
fn capped(series: &Series) -> u64 {
    (series.count() as u64).min(u32::MAX.into())
}

fn by_target<'s>(samples: impl IntoIterator<Item = &'s Series>) -> BTreeMap<Labels, u64> {
    let mut counts = BTreeMap::new();
    for sample in samples {
        let count = counts.entry(identity(&sample.metric)).or_default();
        *count = capped(sample).max(*count);
    }
    counts
}

/// 0 without any series.
async fn highest(prometheus: &dyn Prometheus, query: &str) -> Option<u64> {
    let query = format!("max(({query}) < {})", u32::MAX);
    Some(vector(prometheus, &format!("ceil({query})")).await?.first().map_or(0, capped))
}

async fn vector(prometheus: &dyn Prometheus, query: &str) -> Option<Vec<Series>> {
    let result = prometheus::series(prometheus, &QueryRequest::instant(query), TIMEOUT).await;
    result.inspect_err(|error| tracing::debug!(%error, "series cannot be counted")).ok()
}
