//! Decides which rule tests a change must pass, and which objects to blame if one fails.

use crate::{
    code::Code,
    field_error::FieldError,
    plan::{ObjectPlan, Plan},
};
use serde_json::Value;
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind,
    cluster::{DeclaredState, dimension_labels},
    resource::Key,
    spec::RuleTest,
};

/// How a test ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TestOutcome {
    /// Everything came out as expected.
    pub passed: bool,
    /// promtool's output.
    pub output: String,
}

/// Why a test could not run.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TestNotRun {
    /// Names the program that is missing.
    #[error("the test was not run: {0}")]
    NotInstalled(&'static str),
    #[error(transparent)]
    Checker(crate::CheckFailure),
}

/// One test that a change has to pass.
pub(crate) struct DueTest {
    pub(crate) key: Key,
    pub(crate) test: RuleTest,
    /// Objects of the change that can make it fail: the test itself, groups it names, and
    /// projects of those groups.
    pub(crate) changed: Vec<Key>,
}

/// The tests in `plan`'s candidate that changed, that name a changed group, or that name a group whose
/// project's labels changed, since its alerts carry them. The others passed when they were saved.
pub(crate) fn due(plan: &Plan) -> Vec<DueTest> {
    let changed =
        plan.objects.iter().filter(|object| affects_tests(object)).map(|object| &object.key);
    let changed: BTreeSet<&Key> = changed.collect();
    if changed.is_empty() {
        return Vec::new();
    }
    let tests = plan.candidate.of(Kind::RuleTest).filter_map(|resource| {
        let test: &RuleTest = resource.spec()?;
        let key = resource.key();
        let mut blamed: Vec<Key> = Vec::new();
        for key in std::iter::once(key.clone()).chain(dependencies(&plan.candidate, test)) {
            if changed.contains(&key) && !blamed.contains(&key) {
                blamed.push(key);
            }
        }
        (!blamed.is_empty()).then(|| DueTest { key, test: test.clone(), changed: blamed })
    });
    tests.collect()
}

/// Whether the change of an object can affect the result of a rule test.
fn affects_tests(object: &ObjectPlan) -> bool {
    let before = object.before.as_deref().map(|old| &*old.spec);
    let after = object.after.as_ref().map(|new| &new.spec);
    match object.key.kind {
        Kind::RuleGroup | Kind::RuleTest => before != after,
        Kind::Project => {
            let labels = |spec: &Value| dimension_labels(object.key.name.as_str(), spec);
            before.map(labels) != after.map(labels)
        }
        _ => false,
    }
}

/// The groups that a test names, each with its project.
fn dependencies(state: &DeclaredState, test: &RuleTest) -> impl Iterator<Item = Key> {
    let key = |kind, name: &str| Some(Key { kind, name: name.parse().ok()? });
    test.rule_groups.iter().flat_map(move |group| {
        let project = state.get(Kind::RuleGroup, group).and_then(|group| {
            group
                .spec
                .get("project")
                .and_then(Value::as_str)
                .and_then(|name| key(Kind::Project, name))
        });
        key(Kind::RuleGroup, group).into_iter().chain(project)
    })
}

impl DueTest {
    /// The error of a test that does not pass.
    pub(crate) fn failed(&self, output: &str) -> FieldError {
        let of_projects = self.changed.iter().all(|key| key.kind == Kind::Project);
        let output = match of_projects {
            true => {
                let names: Vec<String> = self.changed.iter().map(ToString::to_string).collect();
                format!("fails with the changed labels of {}: {output}", names.join(", "))
            }
            false => output.to_owned(),
        };
        FieldError::new(format!("{}/spec/tests", self.key), Code::RuleTest, output)
    }
}

/// Names in `test` that no rule group of `state` has.
#[must_use]
pub fn missing_groups(state: &DeclaredState, test: &RuleTest) -> Vec<FieldError> {
    let missing = test
        .rule_groups
        .iter()
        .enumerate()
        .filter(|(_, group)| state.get(Kind::RuleGroup, group).is_none());
    let error = |(position, group): (usize, &String)| {
        let message = format!("rule-group/{group} does not exist");
        FieldError::new(format!("rule_groups/{position}"), Code::MissingReference, message)
    };
    missing.map(error).collect()
}
