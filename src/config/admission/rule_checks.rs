//! What admission does for rules beyond planning: warnings from the types of metrics, and the
//! tests that a change has to pass.

use super::{
    admit::{Admission, Outcome, SubmitError},
    checker::CheckFailure,
    code::Code,
    field_error::{FieldError, Findings},
    plan::{Action, Plan},
    rules::{
        confinement, lint, project_label,
        unit_test::{self, TestNotRun, TestOutcome},
        value_label,
    },
    settings,
};
use serde::Deserialize as _;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    matcher::{Matcher, Op},
    metric::MetricFacts,
    resource::Key,
    spec::{Inhibition, RuleGroup, RuleTest},
};
use watchkeep_render::{routing, rule_test};
use watchkeep_scope::projects::LABEL as PROJECT;

/// The most warnings for one request.
const MAX_WARNINGS: usize = 50;

impl Admission {
    /// Runs the tests that the planned change has to pass. Gives the objects to blame and the
    /// errors.
    pub(super) async fn run_due_tests(
        &self,
        outcome: &mut Outcome,
    ) -> Result<(Vec<Key>, Vec<FieldError>), SubmitError> {
        let mut blamed = Vec::new();
        let mut errors = Vec::new();
        for due in unit_test::due(&outcome.plan) {
            match self.test_rules(&outcome.plan.candidate, &due.test).await? {
                Ok(TestOutcome { passed: true, .. }) => {}
                Ok(TestOutcome { output, .. }) => {
                    errors.push(due.failed(&output));
                    blamed.extend(due.changed);
                }
                Err(reason) => outcome.warnings.push(format!("{}: {reason}", due.key)),
            }
        }
        Ok((blamed, errors))
    }

    /// Runs `test` against the rule groups of `state` with this node's promtool. The inner error
    /// says why it could not run.
    ///
    /// # Errors
    /// [`SubmitError::Render`].
    pub async fn test_rules(
        &self,
        state: &DeclaredState,
        test: &RuleTest,
    ) -> Result<Result<TestOutcome, TestNotRun>, SubmitError> {
        let not_run = |reason| Ok(Err(TestNotRun::NotInstalled(reason)));
        let checker = self.checker();
        let Some((node, facts)) = checker.node_facts() else {
            return not_run("no component is installed yet");
        };
        let trial = rule_test(state, node, &facts, test).map_err(SubmitError::Render)?;
        let Some(trial) = trial else { return not_run("no promtool is installed") };
        match checker.try_out(&trial).await {
            Ok(output) => Ok(Ok(TestOutcome { passed: true, output })),
            Err(CheckFailure::Refused { output, .. }) => {
                Ok(Ok(TestOutcome { passed: false, output }))
            }
            Err(failure @ CheckFailure::NotRun { .. }) => Ok(Err(TestNotRun::Checker(failure))),
        }
    }
}

/// Warnings about the objects that a plan changes.
pub(super) fn warnings(plan: &Plan, facts: &dyn MetricFacts) -> Vec<String> {
    let mut warnings = settings::losses(plan);
    warnings.extend(settings::delayed_limits(plan));
    warnings.extend(across_projects(plan));
    warnings.extend(crate::shadowed::warnings(plan));
    warnings.extend(crate::validate::unmatched_monitors(plan));
    warnings.extend(of_rules(plan, facts));
    warnings.extend(crate::validate::threshold_warnings(plan));
    warnings
}

/// Inhibitions with which one project's alerts hold back another's.
fn across_projects(plan: &Plan) -> Vec<String> {
    let changed = plan.objects.iter().filter(|object| object.action != Action::Unchanged);
    let mut warnings = Vec::new();
    for object in changed.filter(|object| object.key.kind == Kind::Inhibition) {
        let spec = object.after.as_ref().map(|after| Inhibition::deserialize(&after.spec));
        let Some(Ok(inhibition)) = spec else { continue };
        let same = routing::equal(&inhibition).iter().any(|label| label == PROJECT)
            || named_project(&inhibition.source_matchers)
                .is_some_and(|project| named_project(&inhibition.target_matchers) == Some(project));
        if !same {
            let mut findings = Findings::of(&object.key);
            let message = "an alert of one project can hold back those of another: \
                           `source_matchers` name a project, `target_matchers` do not name the \
                           same one, and `equal` lacks `project`";
            findings.spec("equal", Code::AcrossProjects, message);
            warnings.extend(findings.into_errors().iter().map(ToString::to_string));
        }
    }
    warnings
}

/// The one project that matchers name.
fn named_project(matchers: &[String]) -> Option<String> {
    let read = matchers.iter().filter_map(|text| Matcher::parse(text).ok());
    let mut named = read.filter(|matcher| matcher.name == PROJECT && matcher.op == Op::Equal);
    named.next().map(|matcher| matcher.value).filter(|value| !value.is_empty())
}

fn of_rules(plan: &Plan, facts: &dyn MetricFacts) -> Vec<String> {
    let changed = plan.objects.iter().filter(|object| {
        object.key.kind == Kind::RuleGroup
            && matches!(object.action, Action::Create | Action::Update)
    });
    let mut warnings = Vec::new();
    let mut changed = changed.peekable();
    if changed.peek().is_none() {
        return warnings;
    }
    let known = lint::MetricIndex::of(&plan.candidate, facts);
    for object in changed {
        let spec = object.after.as_ref().map(|after| &after.spec);
        let Some(Ok(group)) = spec.map(RuleGroup::deserialize) else {
            continue;
        };
        let mut findings = Findings::of(&object.key);
        for (position, rule) in group.rules.iter().enumerate() {
            lint::rule(&format!("rules/{position}"), rule, &known, &mut findings);
        }
        value_label::group(&group, &mut findings);
        project_label::group(&group, &mut findings);
        confinement::warn_of_other_projects(&group, &mut findings);
        // The rules of a pack, or of an imported set-up, come with the targets that will expose their metrics.
        let has_new_targets = object.action == Action::Create
            && object.after.as_ref().is_some_and(|it| {
                [watchkeep_pack::PACK, watchkeep_model::label::IMPORTED_FOR]
                    .iter()
                    .any(|label| it.labels.contains_key(*label))
            });
        let mut found = findings.into_errors();
        found.retain(|it| !(has_new_targets && it.code == Code::UnknownMetric));
        warnings.extend(found.iter().map(ToString::to_string));
    }
    let n_more = warnings.len().saturating_sub(MAX_WARNINGS);
    warnings.truncate(MAX_WARNINGS);
    if n_more > 0 {
        warnings.push(format!("and {n_more} more warnings"));
    }
    warnings
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Put, Request, plan};
    use serde_json::json;
    use watchkeep_model::{fixture, metric::NoFacts, resource::Declared};

    #[test]
    fn settings_that_lose_the_key_of_a_bundle_are_warned_of() {
        let mut state = fixture::cluster(1);
        let keys = json!({"bundles": {"trusted_keys": ["wkpub1.a"]}});
        fixture::put(&mut state, Kind::Settings, "default", keys.clone());
        for (spec, expected) in [(json!({"site": "Shop"}), 1), (keys, 0)] {
            let declared = Declared {
                kind: Kind::Settings,
                name: "default".parse().unwrap(),
                labels: watchkeep_model::label::Labels::new(),
                spec,
            };
            let request = Request { puts: vec![Put::new(declared)], ..Request::default() };
            let warnings = warnings(&plan(&state, &request), &NoFacts);
            assert_eq!(warnings.len(), expected, "{warnings:?}");
            assert!(warnings.iter().all(|warning| warning.contains("wkpub1.a")), "{warnings:?}");
        }
    }

    #[test]
    fn a_value_in_a_label_of_an_alert_or_its_group_is_warned_of() {
        let value = json!({"load": "{{ $value }}"});
        let spec = json!({"labels": {"level": "{{ .Value }}"}, "rules": [
            {"alert": "A", "expr": "up", "annotations": value},
            {"alert": "B", "expr": "up", "labels": value},
            {"record": "a:b", "expr": "up", "labels": value},
        ]});
        let declared = Declared {
            kind: Kind::RuleGroup,
            name: "x".parse().unwrap(),
            labels: watchkeep_model::label::Labels::new(),
            spec,
        };
        let request = Request { puts: vec![Put::new(declared)], ..Request::default() };
        let mut found = warnings(&plan(&fixture::cluster(1), &request), &NoFacts);
        found.retain(|it| it.contains("WK-1049"));
        assert_eq!(found.len(), 2, "{found:?}");
        assert!(found[0].contains("labels/level"), "{found:?}");
        assert!(found[1].contains("rules/1/labels/load"), "{found:?}");
    }

    #[test]
    fn an_inhibition_that_reaches_into_other_projects_is_warned_of() {
        let warned = |source: &str, target: &str, equal: &[&str]| {
            let spec = json!({"source_matchers": [source], "target_matchers": [target, "a=\"b\""],
                "equal": equal});
            let declared = Declared {
                kind: Kind::Inhibition,
                name: "x".parse().unwrap(),
                labels: watchkeep_model::label::Labels::new(),
                spec,
            };
            let request = Request { puts: vec![Put::new(declared)], ..Request::default() };
            let plan = plan(&fixture::cluster(1), &request);
            assert!(plan.errors.is_empty(), "{:?}", plan.errors);
            let warnings = warnings(&plan, &NoFacts);
            assert!(warnings.iter().all(|warning| warning.contains("WK-1042")), "{warnings:?}");
            !warnings.is_empty()
        };
        let shop = r#"project="shop""#;
        let bank = r#"project="bank""#;
        // Rendering adds `project` to what must be equal.
        assert!(!warned("severity=\"critical\"", "severity=\"warning\"", &["instance"]));
        assert!(warned(shop, bank, &[]) && warned(shop, "severity=\"warning\"", &[]));
        assert!(warned(r#"project=~"shop""#, shop, &[]));
        assert!(!warned(shop, shop, &[]) && !warned(shop, bank, &["project"]));
    }
}
