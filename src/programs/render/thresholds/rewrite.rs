//! The rules of a group as Prometheus runs them. What does not fit a rule is skipped, so that this cannot fail.

use super::{
    AlertRule, Selection, Thresholds, comparison, filter, identity, link,
    rule::{Selector, merge},
};
use watchkeep_model::{
    cluster::DeclaredState,
    promql,
    spec::{Rule, RuleGroup},
};

/// Label of the copy of a rule for the checks with one `alert_after`. Prometheus carries pending and firing alerts over
/// a reload by name and labels, so each copy needs labels of its own.
const DELAY_LABEL: &str = "alert_after";

impl Thresholds {
    /// Rewrites the expressions. Copies of rules with another `for` come last, so that the others keep their positions.
    pub(crate) fn apply(&self, state: &DeclaredState, group: &mut RuleGroup) {
        let mut rules = std::mem::take(&mut group.rules);
        let mut copies = Vec::new();
        for rule in &mut rules {
            if self.is_about(rule.alert.as_deref(), &rule.expr) {
                let parsed = AlertRule::new(state, group, rule);
                copies.extend(parsed.and_then(|it| self.rewrite(&it, rule)).unwrap_or_default());
            }
        }
        rules.append(&mut copies);
        group.rules = rules;
    }

    /// A rule's expression with its thresholds. `None` if there are none.
    #[must_use]
    pub fn applied_to(&self, parsed: &AlertRule) -> Option<String> {
        let layers = Some(self.layers(parsed)).filter(|it| !it.is_empty())?;
        with_layers(parsed, promql::print(&parsed.tree).ok()?, &layers)
    }

    /// Returns the copies. `None` leaves the rule as it is.
    fn rewrite(&self, parsed: &AlertRule, rule: &mut Rule) -> Option<Vec<Rule>> {
        let layers = self.layers(parsed);
        let delays = self.delayed(parsed);
        if layers.is_empty() && delays.is_empty() {
            return None;
        }
        let candidates = comparison::candidates(&parsed.tree);
        let expr = with_layers(parsed, link::mark(&promql::print(&parsed.tree).ok()?), &layers)?;
        let mut copies = Vec::new();
        let mut rest = expr.clone();
        for (delay, selectors) in delays {
            let sites = filter::print(&candidates, &merge(&selectors))?;
            let mut copy = Rule { expr: format!("({expr}) and ({sites})"), ..rule.clone() };
            copy.for_ = Some(delay.to_owned());
            copy.labels.insert(DELAY_LABEL.to_owned(), delay.to_owned());
            copies.push(copy);
            rest = format!("({rest}) unless ({sites})");
        }
        rule.expr = rest;
        // A message names the threshold only beside the value.
        let has_number = layers.iter().any(|(value, _)| value.is_some());
        if has_number && parsed.comparison().is_some_and(|it| it.is_constant) {
            let value = || r#"{{ $value | printf "%.6g" }}"#.to_owned();
            rule.annotations.entry("value".to_owned()).or_insert_with(value);
        }
        Some(copies)
    }

    /// The thresholds in order, `None` for never. Neighbours with the same value are one layer.
    fn layers(&self, rule: &AlertRule) -> Vec<(Option<f64>, Vec<Selector>)> {
        let mut layers: Vec<(Option<f64>, Vec<Selector>)> = Vec::new();
        for threshold in self.of_alert(&rule.name) {
            let selectors = threshold.selectors(rule).unwrap_or_default();
            match layers.last_mut() {
                _ if selectors.is_empty() => {}
                Some((value, all)) if *value == threshold.spec.value => all.extend(selectors),
                _ => layers.push((threshold.spec.value, selectors)),
            }
        }
        layers
    }

    /// Each `alert_after` with the websites of this rule that have it.
    fn delayed(&self, rule: &AlertRule) -> Vec<(&str, Vec<Selector>)> {
        let delays = self.delays.iter().filter(|_| rule.is_failed_probe());
        let found = delays.filter_map(|(delay, monitors)| {
            let watched = monitors.iter().filter(|monitor| rule.watches(monitor, &|_| true));
            let monitors = Some(watched.map(identity).collect());
            let selection = Selection { project: None, matchers: Vec::new(), monitors };
            let selectors = rule.selectors(&selection).ok().filter(|it| !it.is_empty())?;
            Some((delay.as_str(), selectors))
        });
        found.collect()
    }
}

fn with_layers(
    rule: &AlertRule,
    mut expr: String,
    layers: &[(Option<f64>, Vec<Selector>)],
) -> Option<String> {
    let candidates = comparison::candidates(&rule.tree);
    for (value, selectors) in layers.iter().rev() {
        let selectors = merge(selectors);
        expr = format!("({expr}) unless ({})", filter::print(&candidates, &selectors)?);
        if let Some(value) = value {
            let replaced = comparison::with_number(&rule.tree, *value)?;
            expr = format!("{expr} or ({})", filter::print(&replaced, &selectors)?);
        }
    }
    Some(expr)
}
