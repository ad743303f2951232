//! The requests of one application, for its page and its messages. Totals are recorded (`render::requests`); routes and
//! response times come from the application's own series.

use std::collections::BTreeMap;
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, Op},
};
use watchkeep_observe::prometheus::{QueryRequest, Series};
use watchkeep_pack::requests::{
    Conventions, Outcome, SOURCE, units_per_second, without_health_checks,
};
use watchkeep_render::{
    requests::{
        ALL_REQUESTS, ERRORS, PROCESS, RESPONSES, ROUTE_REQUESTS, monitor_matchers, slowdown,
        sustained_errors_of,
    },
    thresholds::Thresholds,
};
use watchkeep_replica::{self as replica, QueryError, Replicas};

/// Of the busiest, and of those that fail most.
const MAX_ROUTES: usize = 100;
/// Restarts are rarer than this in ten minutes.
const MAX_RESETS: f64 = 3.0;

/// Queries about one monitor.
pub struct Traffic<'a> {
    pub replicas: &'a Replicas,
    pub state: &'a DeclaredState,
    pub conventions: &'a Conventions<'a>,
    /// Of the monitor, or of one of its alerts.
    pub labels: &'a Labels,
    /// The label `instance` of the monitors that are counted with it.
    pub other_instances: &'a [&'a str],
    pub at: UnixMs,
    pub minutes: u32,
}

/// A metric that counts requests, with its increase.
#[derive(Debug)]
pub struct Counter {
    pub name: String,
    pub requests: f64,
    pub failed: f64,
    /// Selects the failed ones.
    failure: Matcher,
}

#[derive(Debug, Default, PartialEq)]
pub struct Route {
    pub name: String,
    pub requests: f64,
    pub failed: f64,
}

/// A histogram or summary of response times.
pub struct Durations {
    name: String,
    matchers: String,
}

impl Durations {
    /// In seconds, for each combination of the labels `by`.
    #[must_use]
    pub fn mean(&self, by: &str, window: &str) -> String {
        let [sum, count] = ["sum", "count"].map(|it| self.rate(it, by, window));
        format!("{sum} / ({count} > 0) / {}", units_per_second(&self.name))
    }

    /// Likewise. It has no result without buckets.
    #[must_use]
    pub fn quantile(&self, quantile: f64, by: &str, window: &str) -> String {
        let buckets = self.rate("bucket", &format!("le, {by}"), window);
        format!("histogram_quantile({quantile}, {buckets}) / {} >= 0", units_per_second(&self.name))
    }

    fn rate(&self, suffix: &str, by: &str, window: &str) -> String {
        format!("sum by ({by}) (rate({}_{suffix}{{{}}}[{window}]))", self.name, self.matchers)
    }
}

impl Traffic<'_> {
    /// The counter that the alert reads, with its routes. `None` if none is recognised.
    pub async fn counter(&self) -> Result<Option<(Counter, Vec<Route>)>, QueryError> {
        self.choose(self.counters().await?).await
    }

    /// The same among its [`Self::counters`]. As in the rules, known names win over mere shapes.
    pub async fn choose(
        &self,
        mut counters: Vec<Counter>,
    ) -> Result<Option<(Counter, Vec<Route>)>, QueryError> {
        let thresholds = Thresholds::cached(self.state);
        counters.retain(|it| thresholds.ignoring_counter(self.labels, &it.name).is_none());
        let known = self.conventions.counters();
        let is_known = |counter: &Counter| known.contains(&counter.name.as_str());
        if counters.iter().any(is_known) {
            counters.retain(is_known);
        }
        let mut counters = counters.into_iter();
        let Some(first) = counters.next() else { return Ok(None) };
        let routes = self.routes(&first).await?;
        // Some libraries count the same failures twice, and only once by route.
        if routes.is_empty()
            && let Some(twin) = counters.find(|it| it.failed >= first.failed * 0.9)
        {
            let routes = self.routes(&twin).await?;
            if !routes.is_empty() {
                return Ok(Some((twin, routes)));
            }
        }
        Ok(Some((first, routes)))
    }

    /// All that are recognised, the one with the highest share of failures first.
    pub async fn counters(&self) -> Result<Vec<Counter>, QueryError> {
        let own = self.matchers();
        let range = format!("{{{own}}}[{}m]", self.minutes);
        let increase =
            |metric| self.query(format!("sum by ({SOURCE}) (increase({metric}{range}))"));
        let labels = self.conventions.status_labels().join(", ");
        let statuses = self
            .query(format!("group by ({SOURCE}, {labels}) (last_over_time({RESPONSES}{range}))"));
        let (requests, failed, statuses) =
            tokio::try_join!(increase(ALL_REQUESTS), increase(ERRORS), statuses)?;
        let mut counters = BTreeMap::new();
        for series in &statuses {
            let Some(name) = source(series).filter(|it| !counters.contains_key(it)) else {
                continue;
            };
            let matchers = |outcome| self.conventions.status_matchers(name, outcome);
            let fits = |it: &Matcher| {
                series.metric.contains_key(&it.name)
                    && it.test().is_ok_and(|it| it.holds(&series.metric))
            };
            let found =
                matchers(Outcome::Any).zip(matchers(Outcome::Failed)).find(|(any, _)| fits(any));
            let Some((_, failure)) = found else { continue };
            let count =
                |all: &[Series]| all.iter().find(|it| source(it) == Some(name)).map_or(0.0, value);
            counters.insert(
                name,
                Counter {
                    name: name.to_owned(),
                    requests: count(&requests),
                    failed: count(&failed),
                    failure,
                },
            );
        }
        let mut counters: Vec<Counter> = counters.into_values().collect();
        counters.sort_by(|a, b| {
            b.failed_share().total_cmp(&a.failed_share()).then(b.requests.total_cmp(&a.requests))
        });
        Ok(counters)
    }

    /// Those that fail most first, then the busiest.
    async fn routes(&self, counter: &Counter) -> Result<Vec<Route>, QueryError> {
        let own = self.matchers();
        let minutes = self.minutes;
        let by_route = |status: String| {
            let series = format!(
                "{}{{{own},{}{status}}}",
                counter.name,
                self.conventions.without_health_checks()
            );
            // `increase` misses the first sample of a series, which is all that a path with an id ever has. That of a new
            // monitor has everything since the application's start, though.
            let new = format!(
                "{series} unless {series} offset {minutes}m and on ({PROCESS}) {ALL_REQUESTS}{{{own}}} offset {}m",
                minutes + 1
            );
            format!("sum by ({}) ({new} or increase({series}[{minutes}m]))", self.route_labels())
        };
        let all = by_route(String::new());
        let failing =
            format!("topk({MAX_ROUTES}, {} > 0)", by_route(format!(",{}", counter.failure)));
        let listed = format!("topk({MAX_ROUTES}, {all}) or ({all} and {failing})");
        let (requests, failed) = tokio::try_join!(self.by_route(listed), self.by_route(failing))?;
        let route = |(name, requests): (String, f64)| Route {
            failed: failed.get(&name).copied().unwrap_or(0.0),
            name,
            requests,
        };
        let mut routes: Vec<Route> = requests.into_iter().map(route).collect();
        routes
            .sort_by(|a, b| b.failed.total_cmp(&a.failed).then(b.requests.total_cmp(&a.requests)));
        Ok(routes)
    }

    /// Those that belong to the counter, or else any.
    pub async fn durations(&self, counter: &Counter) -> Result<Option<Durations>, QueryError> {
        let own = self.matchers();
        let found = self
            .query(format!(
                "group by ({SOURCE}) (last_over_time({ROUTE_REQUESTS}{{{own}}}[{}m]))",
                self.minutes
            ))
            .await?;
        let wanted =
            self.conventions.duration_of(&counter.name).or(counter.name.strip_suffix("_count"));
        let name = found.iter().filter_map(source).min_by_key(|it| (Some(*it) != wanted, *it));
        let matchers = format!("{own},{}", self.conventions.without_health_checks());
        Ok(name.map(|it| Durations { name: it.to_owned(), matchers }))
    }

    pub async fn mean_seconds(
        &self,
        durations: &Durations,
    ) -> Result<BTreeMap<String, f64>, QueryError> {
        let mean = durations.mean(&self.route_labels(), &format!("{}m", self.minutes));
        self.by_route(format!("topk({}, {mean})", 10 * MAX_ROUTES)).await
    }

    /// Its name, and how many times slower than usual it is.
    pub async fn slowest_route(&self) -> Result<Option<(String, f64)>, QueryError> {
        Ok(self.by_route(format!("topk(1, {})", slowdown(&self.matchers()))).await?.pop_first())
    }

    /// Whether the counter keeps falling, as when workers with separate counters share a port.
    pub async fn jumps_back(&self, counter: &Counter) -> Result<bool, QueryError> {
        let resets = self
            .query(format!("max(resets({}[10m]))", self.recorded(ALL_REQUESTS, counter)))
            .await?;
        Ok(resets.iter().any(|it| value(it) > MAX_RESETS))
    }

    /// What the alert about failures would have compared, also before there were rules for it.
    pub async fn past_errors(&self, counter: &Counter) -> Result<String, QueryError> {
        let own = format!("{}{{{}", counter.name, self.matchers());
        // With all labels that can be routes, the expression would be longer than a preview takes.
        let found = self.query(format!("topk({MAX_ROUTES}, {own}}})")).await?;
        let mut labels = self.conventions.route_labels();
        labels.retain(|label| found.iter().any(|it| it.metric.contains_key(*label)));
        let selector = |more: &str| {
            let parts = [own.as_str(), &without_health_checks(&labels), more];
            Vec::from_iter(parts.into_iter().filter(|it| !it.is_empty())).join(",") + "}"
        };
        Ok(sustained_errors_of(&selector(""), &selector(&counter.failure.to_string())))
    }

    /// The labels that all of its series share. A rule that keeps them has alerts that belong to the monitor.
    #[must_use]
    pub fn common_labels(&self) -> String {
        let matchers = monitor_matchers(self.labels, self.other_instances).into_iter();
        Vec::from_iter(matchers.filter(|it| it.op == Op::Equal).map(|it| it.name)).join(", ")
    }

    /// The selector of what was recorded from a counter.
    #[must_use]
    pub fn recorded(&self, metric: &str, counter: &Counter) -> String {
        format!(
            "{metric}{{{},{}}}",
            self.matchers(),
            Matcher::new(SOURCE, Op::Equal, &counter.name)
        )
    }

    fn matchers(&self) -> String {
        let matchers = monitor_matchers(self.labels, self.other_instances);
        matchers.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
    }

    fn route_labels(&self) -> String {
        self.conventions.route_labels().join(", ")
    }

    /// Results without a route are left out.
    async fn by_route(&self, expression: String) -> Result<BTreeMap<String, f64>, QueryError> {
        let mut labels = self.conventions.route_labels();
        // A target may have a label such as `service`.
        labels.retain(|it| !self.labels.contains_key(*it));
        let named = |series: &Series| {
            let parts: Vec<&str> =
                labels.iter().filter_map(|it| series.metric.get(*it)).map(String::as_str).collect();
            (!parts.is_empty()).then(|| (parts.join(" "), value(series)))
        };
        Ok(self.query(expression).await?.iter().filter_map(named).collect())
    }

    async fn query(&self, expression: String) -> Result<Vec<Series>, QueryError> {
        replica::series(self.replicas, self.state, &QueryRequest::instant(&expression).at(self.at))
            .await
    }
}

impl Counter {
    #[must_use]
    pub fn failed_share(&self) -> f64 {
        (self.failed / self.requests.max(1.0)).min(1.0)
    }
}

/// Whether many routes differ only in a number or a hash.
#[must_use]
pub fn has_ids(routes: &[Route]) -> bool {
    let is_id = |part: &str| {
        part.contains(|c: char| c.is_ascii_digit())
            && part.chars().all(|c| c.is_ascii_hexdigit() || c == '-')
    };
    let mut counts: BTreeMap<Vec<&str>, usize> = BTreeMap::new();
    for route in routes {
        *counts.entry(route.name.split('/').filter(|it| !is_id(it)).collect()).or_default() += 1;
    }
    counts.values().any(|it| *it >= 10)
}

/// It is put into queries that no scope confines, and anybody can push a series with this label.
fn source(series: &Series) -> Option<&str> {
    series
        .metric
        .get(SOURCE)
        .map(String::as_str)
        .filter(|it| watchkeep_model::label::is_metric_name(it))
}

fn value(series: &Series) -> f64 {
    series.value.as_ref().map(|it| it.value).filter(|it| it.is_finite()).unwrap_or(0.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_told_from_routes_with_numbers() {
        for (pattern, expected) in
            [("/orders/#", true), ("/users/3f2a-#/cart", true), ("/api/1/page#", false)]
        {
            let route =
                |n: u8| Route { name: pattern.replace('#', &n.to_string()), ..Route::default() };
            assert_eq!(has_ids(&Vec::from_iter((0..20).map(route))), expected, "{pattern}");
        }
    }
}
