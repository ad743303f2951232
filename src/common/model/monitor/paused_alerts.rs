//! The alerts that a pause stops: those of its monitor, and those that report the absence of its series.

use super::{IDENTITY, Monitor, Paused};
use crate::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, Op, Test},
    promql,
    spec::RuleGroup,
};
use promql_parser::{label::MatchOp, parser::VectorSelector};
use std::{collections::HashMap, sync::Arc};

/// Decides for the alerts of one state.
pub struct PausedAlerts {
    paused: Arc<Paused>,
    /// By the name of each alert that can fire without series: the selectors of all rules with that name.
    inputs: HashMap<String, Vec<Input>>,
}

struct Input {
    /// Of its rule group; empty for a shared one.
    project: String,
    /// Each with the name of its label.
    tests: Vec<(String, Test)>,
    is_paused: bool,
}

impl PausedAlerts {
    #[must_use]
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&[&Paused::SOURCES[..], &[Kind::RuleGroup]].concat(), |_| {
            let paused = Paused::of(state);
            Self { inputs: inputs(state, &paused), paused }
        })
    }

    #[must_use]
    pub fn contains(&self, alert: &Labels) -> bool {
        self.paused.owns(alert) || self.is_absence(alert)
    }

    /// Whether the alert can fire without series, and all selectors that can have raised it read only paused monitors.
    #[must_use]
    pub fn is_absence(&self, alert: &Labels) -> bool {
        let Some(inputs) = alert.get("alertname").and_then(|it| self.inputs.get(it)) else {
            return false;
        };
        let fits = |input: &&Input| {
            (input.project.is_empty() || alert.get("project") == Some(&input.project))
                && input
                    .tests
                    .iter()
                    .all(|(name, test)| !alert.contains_key(name) || test.holds(alert))
        };
        let mut own = inputs.iter().filter(fits).peekable();
        own.peek().is_some() && own.all(|it| it.is_paused)
    }
}

fn inputs(state: &DeclaredState, paused: &Paused) -> HashMap<String, Vec<Input>> {
    let mut inputs: HashMap<String, Vec<Input>> = HashMap::new();
    let monitors: Vec<&Monitor> = paused.monitors().collect();
    if monitors.is_empty() {
        return inputs;
    }
    for rule in state.specs::<RuleGroup>().flat_map(|it| &it.rules) {
        if rule.expr.contains("absent") || rule.expr.contains("vector(") {
            inputs.extend(rule.alert.clone().map(|name| (name, Vec::new())));
        }
    }
    for group in state.specs::<RuleGroup>() {
        for rule in group.rules.iter().filter(|it| !it.disabled) {
            let Some(name) = &rule.alert else { continue };
            let Some(list) = inputs.get_mut(name) else { continue };
            let Ok(tree) = promql::read(&rule.expr) else { continue };
            for tests in promql::selectors(&tree).iter().map(label_tests) {
                let is_paused = selects_only(&tests, &monitors, paused);
                list.push(Input { project: group.project.clone(), tests, is_paused });
            }
        }
    }
    inputs
}

fn label_tests(selector: &VectorSelector) -> Vec<(String, Test)> {
    let tests = selector.matchers.matchers.iter().filter_map(|it| {
        let op = match it.op {
            MatchOp::Equal => Op::Equal,
            MatchOp::NotEqual => Op::NotEqual,
            MatchOp::Re(_) => Op::Regex,
            MatchOp::NotRe(_) => Op::NotRegex,
        };
        Some((it.name.clone(), Matcher::new(&it.name, op, &it.value).test().ok()?))
    });
    tests.collect()
}

/// Whether a selector names one of the paused `monitors` by more than its project, and no monitor that is checked.
fn selects_only(tests: &[(String, Test)], monitors: &[&Monitor], paused: &Paused) -> bool {
    let naming = monitors.iter().find_map(|monitor| {
        // The other labels are the metric's own.
        let known: Vec<_> = tests
            .iter()
            .filter(|(name, _)| {
                IDENTITY.contains(&name.as_str()) || monitor.labels.contains_key(name)
            })
            .collect();
        let is_specific =
            known.iter().any(|(name, test)| name != "project" && !test.holds(&Labels::new()));
        (is_specific && known.iter().all(|(_, test)| test.holds(&monitor.labels))).then_some(known)
    });
    naming.is_some_and(|known| {
        paused.all.iter().all(|it| {
            paused.contains(&it.id) || !known.iter().all(|(_, test)| test.holds(&it.labels))
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{empty, put};
    use serde_json::json;

    #[test]
    fn an_absence_is_paused_only_if_all_that_it_selects_is() {
        let mut state = empty();
        put(&mut state, Kind::Project, "shop", json!({}));
        for name in ["a", "b"] {
            put(&mut state, Kind::Job, name, json!({"project": "shop", "schedule": "1d"}));
        }
        put(&mut state, Kind::Pause, "a", json!({"project": "shop", "monitor": "job:a"}));
        put(&mut state, Kind::Pause, "foreign", json!({"project": "bank", "monitor": "job:b"}));
        let either = r#"absent(up{instance="a"}) or absent(up{instance="b"})"#;
        for (expr, instance, expected) in [
            (r#"absent(up{instance="a",mode="x"} == 1)"#, None, true),
            (r#"absent(up{instance=~"a|b"})"#, None, false),
            (r#"absent(up{instance="never"})"#, None, false),
            ("absent(up)", None, false),
            (either, Some("a"), true),
            (either, Some("b"), false),
        ] {
            put(
                &mut state,
                Kind::RuleGroup,
                "g",
                json!({"rules": [{"alert": "Lost", "expr": expr}]}),
            );
            let mut alert = Labels::from([("alertname".to_owned(), "Lost".to_owned())]);
            alert.extend(instance.map(|it: &str| ("instance".to_owned(), it.to_owned())));
            assert_eq!(PausedAlerts::of(&state).contains(&alert), expected, "{expr} {instance:?}");
        }
    }
}
