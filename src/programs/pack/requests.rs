//! The key `requests` of a pack: how libraries count requests, and the PromQL that selects by all of these conventions.

use super::{MonitorType, Pack, Packs};
use serde::Deserialize;
use std::collections::BTreeSet;
use watchkeep_model::{
    label::{Labels, is_label_name, is_metric_name},
    matcher::{Matcher, Op},
    promql,
};

/// The pack with the alerts about requests. It has no monitors of its own, and applies to those of all applications.
pub const REQUESTS: &str = "requests";
pub const FAILURE_ALERT: &str = "RequestsFail";
pub const SLOWNESS_ALERT: &str = "RequestsSlow";
/// It is off for a monitor until a threshold gives it a number.
pub const STOPPED_ALERT: &str = "RequestsStopped";

/// The names that count as requests, and as their durations, where no row names the metric.
const COUNTER_SHAPE: &str = r"\w*(request|response|http_server_duration)\w*_(total|count)";
const DURATION_SHAPE: &str = r"\w*request\w*_(seconds|milliseconds|ms)";
/// Names of that shape that are about something else.
const OTHER_METRICS: &str = ".*(client|outgoing|outbound|upstream|promhttp|size|bytes|exception).*";
const MILLISECONDS: [&str; 2] = ["milliseconds", "ms"];
/// A plain `metrics` is not among them: Kubernetes puts the name of the scraped port into the label `endpoint`.
const HEALTH_ROUTES: &str = "(.*[/.:])?(health|healthz|healthcheck|livez|readyz|ready|ping)/?\
    |(.*[/.:]|prometheus-django-)metrics/?|/actuator.*|/health/.*|grpc.health.*";

/// How one library names its metrics and their labels.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Convention {
    counter: String,
    status: String,
    /// A pattern for the statuses of failed requests. `None` for those of HTTP.
    #[serde(default)]
    failed: Option<String>,
    #[serde(default)]
    route: Vec<String>,
    /// A histogram or summary, without `_sum`.
    #[serde(default)]
    duration: Option<String>,
}

/// Which requests are meant.
#[derive(Debug, Clone, Copy)]
pub enum Outcome {
    Any,
    Failed,
}

impl Convention {
    /// A row becomes a part of rules that all projects share.
    pub(crate) fn problem(&self) -> Option<&'static str> {
        let is_plain = |name: &String| is_metric_name(name) && !name.contains(':');
        let is_free =
            |name: &String| is_label_name(name) && !name.starts_with("__") && name != SOURCE;
        let names = || self.duration.iter().chain([&self.counter]);
        let excluded = Matcher::new(SOURCE, Op::Regex, OTHER_METRICS).test().ok()?;
        if !names().all(is_plain) {
            Some("`counter` and `duration` must be names of metrics, without a colon")
        } else if names().any(|it| excluded.holds(&[(SOURCE.to_owned(), it.clone())].into())) {
            Some(
                "metrics with a word such as `client`, `upstream` or `size` in their name are never read",
            )
        } else if !self.route.iter().chain([&self.status]).all(is_free) {
            Some("`status` and `route` must be names of labels, other than `source`")
        } else if self.status_matcher(Outcome::Failed).test().is_err() {
            Some("`failed` must be a regular expression")
        } else {
            None
        }
    }

    fn status_matcher(&self, outcome: Outcome) -> Matcher {
        let pattern = match (outcome, &self.failed) {
            (Outcome::Any, None) => "[1-5][0-9xX]{2}",
            (Outcome::Failed, None) => "5[0-9xX]{2}",
            (Outcome::Any, Some(_)) => ".+",
            (Outcome::Failed, Some(own)) => own.as_str(),
        };
        Matcher::new(&self.status, Op::Regex, pattern)
    }
}

/// The label of recorded series that names the metric which they were made from.
pub const SOURCE: &str = "source";

/// The rows of all packs of a cluster.
pub struct Conventions<'p>(Vec<&'p Convention>);

impl<'p> Conventions<'p> {
    #[must_use]
    pub fn of(packs: &'p Packs) -> Self {
        Self(packs.iter().flat_map(|pack| &pack.requests).collect())
    }

    #[must_use]
    pub fn counters(&self) -> Vec<&'p str> {
        distinct(self.0.iter().map(|it| &it.counter))
    }

    #[must_use]
    pub fn durations(&self) -> Vec<&'p str> {
        distinct(self.0.iter().flat_map(|it| &it.duration))
    }

    #[must_use]
    pub fn duration_of(&self, counter: &str) -> Option<&'p str> {
        self.0.iter().find(|it| it.counter == counter)?.duration.as_deref()
    }

    #[must_use]
    pub fn status_labels(&self) -> Vec<&'p str> {
        distinct(self.0.iter().map(|it| &it.status))
    }

    #[must_use]
    pub fn route_labels(&self) -> Vec<&'p str> {
        distinct(self.0.iter().flat_map(|it| &it.route))
    }

    /// Matchers for the names of all counters of requests.
    #[must_use]
    pub fn any_counter(&self) -> String {
        name_matchers(&self.counters(), COUNTER_SHAPE, "").map(|it| it.to_string()).join(",")
    }

    /// Matchers for the names of all durations, each with a suffix such as `_sum`.
    #[must_use]
    pub fn any_duration(&self, suffix: &str) -> String {
        name_matchers(&self.durations(), DURATION_SHAPE, suffix).map(|it| it.to_string()).join(",")
    }

    /// Matchers that leave out health checks and scrapes, which would dilute the share of failures.
    #[must_use]
    pub fn without_health_checks(&self) -> String {
        without_health_checks(&self.route_labels())
    }

    /// Lists of matchers, of which a recorded series with this outcome satisfies one.
    #[must_use]
    pub fn alternatives(&self, outcome: Outcome) -> BTreeSet<String> {
        let matchers = |row: &&Convention| match row.failed {
            None => row.status_matcher(outcome).to_string(),
            // Another metric may use the same words for something else.
            Some(_) => format!(r#"{SOURCE}="{}",{}"#, row.counter, row.status_matcher(outcome)),
        };
        self.0.iter().map(matchers).collect()
    }

    /// The counter that the rules would prefer, on a page in Prometheus' text format.
    #[must_use]
    pub fn find_counter<'t>(&self, page: &'t str) -> Option<&'t str> {
        let known = self.counters();
        let tests = name_matchers(&known, COUNTER_SHAPE, "").map(|it| it.test().ok());
        let counter = |line: &'t str| {
            let name = line.split_once('{')?.0;
            let named = Labels::from([("__name__".to_owned(), name.to_owned())]);
            tests.iter().flatten().all(|it| it.holds(&named)).then_some(())?;
            let series = promql::read(&line[..=line.rfind('}')?]).ok()?;
            let matchers = promql::selectors(&series).pop()?.matchers.matchers.into_iter();
            let labels: Labels = matchers.map(|it| (it.name, it.value)).collect();
            let mut statuses =
                self.status_matchers(name, Outcome::Any).filter(|it| labels.contains_key(&it.name));
            statuses.any(|it| it.test().is_ok_and(|it| it.holds(&labels))).then_some(name)
        };
        let is_known = |line: &&str| line.split_once('{').is_some_and(|it| known.contains(&it.0));
        // Testing a status compiles a pattern.
        let mut seen = BTreeSet::new();
        let firsts: Vec<&str> =
            page.lines().filter(|it| seen.insert(it.split_once('{').map(|it| it.0))).collect();
        firsts.iter().copied().filter(is_known).chain(firsts.iter().copied()).find_map(counter)
    }

    /// The matchers that may select this outcome in one counter.
    pub fn status_matchers(
        &self,
        counter: &str,
        outcome: Outcome,
    ) -> impl Iterator<Item = Matcher> {
        let rows = self.0.iter().filter(move |it| it.failed.is_none() || it.counter == counter);
        rows.map(move |it| it.status_matcher(outcome))
    }
}

/// As [`Conventions::without_health_checks`], for a metric whose labels are known. It is far shorter.
#[must_use]
pub fn without_health_checks(route_labels: &[&str]) -> String {
    let matcher = |label: &&str| Matcher::new(*label, Op::NotRegex, HEALTH_ROUTES).to_string();
    route_labels.iter().map(matcher).collect::<Vec<_>>().join(",")
}

/// How many of a duration's units make a second.
#[must_use]
pub fn units_per_second(duration: &str) -> u32 {
    if duration.split('_').skip(1).any(|word| MILLISECONDS.contains(&word)) { 1_000 } else { 1 }
}

/// The pattern of the names for which [`units_per_second`] is 1,000.
#[must_use]
pub fn in_milliseconds() -> String {
    format!(".*_({})(_.*)?", MILLISECONDS.join("|"))
}

fn name_matchers(known: &[&str], shape: &str, suffix: &str) -> [Matcher; 2] {
    let names = [known, &[shape]].concat().join("|");
    let wanted = Matcher::new("__name__", Op::Regex, format!("({names}){suffix}"));
    [wanted, Matcher::new("__name__", Op::NotRegex, OTHER_METRICS)]
}

/// In the order of the table.
fn distinct<'p>(names: impl Iterator<Item = &'p String>) -> Vec<&'p str> {
    let mut seen = BTreeSet::new();
    names.map(String::as_str).filter(|it| seen.insert(*it)).collect()
}

impl Pack {
    /// Whether the requests of its monitors are read.
    #[must_use]
    pub fn is_application(&self) -> bool {
        self.monitor.monitor_type == MonitorType::Application
    }

    #[must_use]
    pub fn is_requests(&self) -> bool {
        self.name.as_str() == REQUESTS
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_counter_is_found_on_the_page_of_each_library() {
        let packs = Packs::of(&watchkeep_model::fixture::cluster(1));
        let conventions = Conventions::of(&packs);
        let folder = watchkeep_base::testing::repository_path("tests/data/applications");
        for file in std::fs::read_dir(folder).unwrap() {
            let page = std::fs::read_to_string(file.unwrap().path()).unwrap();
            assert!(conventions.find_counter(&page).is_some(), "{page}");
        }
        let unknown =
            "client_requests_total{code=\"200\"} 1\nrequests_total{status=\"ok\"} 1\nup 1\n";
        assert_eq!(conventions.find_counter(unknown), None);
        let both = "pay_requests_total{code=\"200\"} 1\ngin_requests_total{url=\"/{id}\",code=\"200\"} 1\n";
        assert_eq!(conventions.find_counter(both), Some("gin_requests_total"));
    }

    #[test]
    fn a_row_that_would_break_the_rules_or_never_match_is_refused() {
        for (field, value, word) in [
            ("counter", json!("a\"}"), "`counter`"),
            ("duration", json!("watchkeep:requests:total"), "colon"),
            ("counter", json!("client_orders_total"), "never read"),
            ("route", json!(["source"]), "`route`"),
            ("status", json!("__name__"), "`status`"),
            ("failed", json!("(error"), "`failed`"),
        ] {
            let mut row = json!({"counter": "orders_total", "status": "result"});
            assert_eq!(Convention::deserialize(&row).unwrap().problem(), None);
            row[field] = value;
            assert!(
                Convention::deserialize(&row).unwrap().problem().unwrap().contains(word),
                "{row}"
            );
        }
    }
}
