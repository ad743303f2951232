//! Thresholds: their fields, and whether they fit a rule.

use super::{Code, Findings, matcher};
use crate::plan::{Action, Plan};
use serde::Deserialize as _;
use std::{cell::LazyCell, slice};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    matcher::Matcher,
    monitor::{self, Monitors},
    spec::{RuleGroup, Threshold},
};
use watchkeep_pack::{Packs, Unit};
use watchkeep_render::thresholds::{AlertRule, Mismatch, Override};

/// Thresholds and the monitors that they name, for one alert and project. Prometheus sends the rendered expression with
/// every alert, and Alertmanager's webhooks must stay below the intake's limit.
const MAX_SIZE: usize = 250;

fn size(threshold: &Threshold, state: &DeclaredState) -> usize {
    let same = state.of(Kind::Threshold).filter(|it| {
        it.spec["alert"] == threshold.alert
            && it.spec["project"].as_str() == threshold.project.as_deref()
    });
    same.map(|it| 1 + it.spec["monitors"].as_array().map_or(0, Vec::len)).sum()
}

pub(super) fn check(threshold: &Threshold, state: &DeclaredState, findings: &mut Findings) {
    if threshold.never == threshold.value.is_some() {
        findings.spec("value", Code::BadValue, "give either a `value` or `never: true`");
    }
    if size(threshold, state) > MAX_SIZE {
        let message = format!(
            "the thresholds of one alert and project, and the monitors that they name, are limited to {MAX_SIZE} \
             together; select by `matchers`, or set one threshold for the whole project"
        );
        findings.spec("monitors", Code::BadValue, message);
    }
    matcher::check(findings, "matchers", &threshold.matchers);
    let Some(parsed) = Override::new("", threshold.clone(), &Monitors::default()) else { return };
    let alert = &threshold.alert;
    let mut outcomes = Vec::new();
    for group in state.specs::<RuleGroup>() {
        let named = group.rules.iter().filter(|rule| rule.alert.as_ref() == Some(alert));
        let rules = named.filter_map(|rule| AlertRule::new(state, group, rule));
        let open = rules.filter(|rule| rule.is_open_to(threshold.project.as_deref()));
        outcomes.extend(open.map(|rule| parsed.fits(&rule)));
    }
    if outcomes.iter().any(Result::is_ok) {
        return;
    }
    match outcomes.into_iter().find_map(Result::err) {
        None => {
            let message = format!(
                "there is no alerting rule `{alert}` that is shared or belongs to this project; check the name"
            );
            findings.spec("alert", Code::MissingReference, message);
        }
        Some(Mismatch::NoNumber) => {
            let message = format!(
                "the rule `{alert}` has no number to replace; use `never: true`, or change the rule"
            );
            findings.spec("value", Code::BadValue, message);
        }
        Some(Mismatch::Label(label)) => {
            let message = format!(
                "the alerts of `{alert}` do not keep the label `{label}` of their series, so it cannot select them; \
                 keep it in the rule, as in `by ({label})`"
            );
            findings.spec(field_with(threshold, &label), Code::Label, message);
        }
    }
}

fn field_with(threshold: &Threshold, label: &str) -> String {
    let names_label = |text: &String| Matcher::parse(text).is_ok_and(|it| it.name == label);
    match threshold.matchers.iter().position(names_label) {
        Some(position) => format!("matchers/{position}"),
        None if label == "project" => "project".to_owned(),
        None => "monitors".to_owned(),
    }
}

/// Names that match no monitor are no error, since a host may enrol later or have been removed. Nor is a percentage in
/// place of a ratio, which earlier releases have stored.
pub(crate) fn warnings(plan: &Plan) -> Vec<String> {
    let all = LazyCell::new(|| monitor::all(&plan.candidate));
    let mut warnings = Vec::new();
    let changed = plan.objects.iter().filter(|object| object.action != Action::Unchanged);
    for object in changed.filter(|object| object.key.kind == Kind::Threshold) {
        let spec = object.after.as_ref().map(|after| Threshold::deserialize(&after.spec));
        let Some(Ok(threshold)) = spec else { continue };
        let mut findings = Findings::of(&object.key);
        for (position, name) in threshold.monitors.iter().enumerate() {
            if all.select(threshold.project.as_deref(), slice::from_ref(name)).is_empty() {
                let message = format!(
                    "there is no monitor `{name}` that this threshold may affect; check the name and the project"
                );
                findings.spec(format_args!("monitors/{position}"), Code::MissingReference, message);
            }
        }
        if let Some(value) = threshold.value.filter(|it| *it > 1.0)
            && takes_ratio(&threshold.alert, &plan.candidate)
        {
            let message = format!(
                "`{}` compares a ratio from 0 to 1; for {value}%, write {}",
                threshold.alert,
                value / 100.0
            );
            findings.spec("value", Code::BadValue, message);
        }
        warnings.extend(findings.into_errors().iter().map(ToString::to_string));
    }
    warnings
}

fn takes_ratio(alert: &str, state: &DeclaredState) -> bool {
    Packs::of(state).iter().filter_map(|it| it.checks.get(alert)).any(|it| it.unit == Unit::Ratio)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fixture;

    #[test]
    fn only_some_alerts_take_a_ratio() {
        let takes =
            ["RequestsFail", "HostCpuBusy", "Own"].map(|it| takes_ratio(it, &fixture::empty()));
        assert_eq!(takes, [true, false, false]);
    }
}
