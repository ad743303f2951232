//! Finds the rule groups that no single shard can evaluate. Thanos Rule evaluates those over all shards.
//!
//! A group is never split, since its rules are evaluated in order and read each other's results.

mod expression;

pub use expression::needs_all;

use promql_parser::{
    label::{MatchOp, Matcher},
    parser::VectorSelector,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    promql,
    shard::{Shard, Spread},
    spec::RuleGroup,
};

/// Feature level from which all members leave such groups to Thanos Rule.
pub const LEVEL: u32 = 5;

const METRIC: &str = "__name__";
const ALERT: &str = "alertname";
/// The metrics that every alerting rule writes.
const ALERT_METRICS: [&str; 2] = ["ALERTS", "ALERTS_FOR_STATE"];

/// The names of the groups that combine series of several targets, or read the output of such a group.
#[derive(Debug, Default)]
pub struct Groups(BTreeSet<Name>);

impl Groups {
    /// The groups that Thanos Rule evaluates now: none while one shard scrapes everything.
    #[must_use]
    pub fn evaluated(state: &DeclaredState) -> Arc<Self> {
        if Spread::of(state).scraping() > 1 { Self::declared(state) } else { Arc::default() }
    }

    fn declared(state: &DeclaredState) -> Arc<Self> {
        state.cached(&[Kind::RuleGroup], |_| {
            let groups = state.per_object(Kind::RuleGroup, Usage::of);
            let (mut found, mut rest): (Vec<_>, Vec<_>) =
                groups.values.iter().partition(|(_, usage)| usage.is_cross_target);
            let mut names = BTreeSet::new();
            while !found.is_empty() {
                let mut written = Written::new();
                for (name, usage) in found {
                    names.insert(name.clone());
                    for (metric, alert) in &usage.writes {
                        written.entry(metric).or_default().insert(alert);
                    }
                }
                (found, rest) = rest.into_iter().partition(|(_, usage)| usage.reads(&written));
            }
            Self(names)
        })
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(Name::as_str)
    }

    #[must_use]
    pub fn contains(&self, group: &str) -> bool {
        self.0.contains(group)
    }
}

/// Whether Thanos Rule has any group to evaluate, and so has to run.
#[must_use]
pub fn has_evaluator(state: &DeclaredState) -> bool {
    !Groups::evaluated(state).0.is_empty()
}

/// Whether it may have recorded series. After a return to one shard they are kept as long as the former shards.
pub(crate) fn may_have_series(state: &DeclaredState) -> bool {
    Shard::count(state) > 1 && !Groups::declared(state).0.is_empty()
}

/// For each metric, the values of `alertname`.
type Written<'a> = BTreeMap<&'a str, BTreeSet<&'a str>>;

/// The metrics that the enabled rules of a group read and write.
#[derive(Default)]
struct Usage {
    is_cross_target: bool,
    /// Metric and `alertname`, which is empty for a recording rule.
    writes: Vec<(String, String)>,
    /// The matchers of each selector on these two labels.
    selectors: Vec<Vec<Matcher>>,
}

impl Usage {
    fn of(resource: &Resource) -> Self {
        let mut usage = Self::default();
        let rules = resource.spec::<RuleGroup>().into_iter().flat_map(|group| &group.rules);
        for rule in rules.filter(|rule| !rule.disabled) {
            usage.writes.extend(rule.record.clone().map(|metric| (metric, String::new())));
            if let Some(alert) = &rule.alert {
                usage.writes.extend(ALERT_METRICS.map(|metric| (metric.to_owned(), alert.clone())));
            }
            let Ok(tree) = promql::read(&rule.expr) else { continue };
            usage.is_cross_target |= expression::of(&tree).is_some();
            usage.selectors.extend(promql::selectors(&tree).into_iter().map(name_matchers));
        }
        usage
    }

    fn reads(&self, written: &Written<'_>) -> bool {
        self.selectors.iter().any(|matchers| {
            let accepts = |label: &str, value: &str| {
                matchers.iter().filter(|it| it.name == label).all(|it| it.is_match(value))
            };
            let is_read = |(metric, alerts): (&&str, &BTreeSet<&str>)| {
                // A recorded series may have any `alertname`.
                accepts(METRIC, metric)
                    && alerts.iter().any(|it| it.is_empty() || accepts(ALERT, it))
            };
            match matchers.iter().find(|it| it.name == METRIC && it.op == MatchOp::Equal) {
                Some(exact) => written.get_key_value(exact.value.as_str()).is_some_and(is_read),
                None => written.iter().any(is_read),
            }
        })
    }
}

fn name_matchers(selector: VectorSelector) -> Vec<Matcher> {
    let matchers = selector.matchers.matchers.into_iter();
    let metric = selector.name.map(|name| Matcher::new(MatchOp::Equal, METRIC, &name));
    matchers.filter(|it| it.name == METRIC || it.name == ALERT).chain(metric).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;
    use serde_json::{Value, json};

    fn state(shards: u16, groups: &[(&str, Value)]) -> DeclaredState {
        let mut state = fixture::cluster(3);
        fixture::put(
            &mut state,
            Kind::Settings,
            "default",
            json!({"prometheus": {"shards": shards}}),
        );
        for (name, rule) in groups {
            fixture::put(
                &mut state,
                Kind::RuleGroup,
                name,
                json!({"project": "web", "rules": [rule]}),
            );
        }
        state
    }

    #[test]
    fn groups_that_read_the_results_of_a_cross_target_group_move_with_it() {
        let groups = [
            ("sum", json!({"record": "job:errors", "expr": "sum by (job) (errors)"})),
            ("reader", json!({"alert": "Errors", "expr": "job:errors > 1"})),
            ("pattern", json!({"alert": "Any", "expr": "{__name__=~\"job:.+\"} < 0"})),
            ("second", json!({"alert": "Long", "expr": "ALERTS{alertname=~\"Errors|X\"}"})),
            (
                "local",
                json!({"alert": "Down", "expr": "up == 0 unless ALERTS{alertname=\"Down\"}"}),
            ),
            ("off", json!({"alert": "Off", "expr": "absent(up)", "disabled": true})),
        ];
        let mut sharded = state(2, &groups);
        let names = |state: &DeclaredState| -> Vec<String> {
            Groups::evaluated(state).0.iter().map(ToString::to_string).collect()
        };
        assert_eq!(names(&sharded), ["pattern", "reader", "second", "sum"]);
        assert!(has_evaluator(&sharded));

        let by_instance = json!({"record": "job:errors", "expr": "sum by (instance) (errors)"});
        fixture::put(
            &mut sharded,
            Kind::RuleGroup,
            "sum",
            json!({"project": "web", "rules": [by_instance]}),
        );
        for local in [sharded, state(1, &groups)] {
            assert!(names(&local).is_empty() && !has_evaluator(&local));
        }
    }
}
