//! Renders a `rule-test` for promtool: the test file, and the rule files that it names, as Prometheus gets them.

use super::{
    Check, CheckArgument, Context, File, NodeFacts, Placement, RenderError, process::Frame, rules,
    settings, yaml,
};
use serde::Serialize;
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState, spec::RuleTest};

/// Name of the test file in the tree of a [`ScratchCheck`].
pub const TEST_FILE: &str = "test.yml";

/// Temporary files that are written only to be checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScratchCheck {
    /// Relative path → content.
    pub files: BTreeMap<String, File>,
    pub check: Check,
}

#[derive(Serialize)]
struct TestFile<'a> {
    rule_files: Vec<&'a String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    evaluation_interval: &'a Option<String>,
    tests: &'a [Map<String, Value>],
}

/// The check that runs `test` against the rule groups of `state`. Groups that do not exist are left out. `None` if this
/// node has no promtool.
pub fn rule_test(
    state: &DeclaredState,
    node: NodeId,
    facts: &NodeFacts,
    test: &RuleTest,
) -> Result<Option<ScratchCheck>, RenderError> {
    let member = state.members.get(&node).ok_or(RenderError::UnknownNode { node })?;
    let settings = settings(state)?;
    let context = Context { state, member, facts, settings, placement: Placement::of(state) };
    let Ok(frame) = Frame::of(&context, "prometheus", &["promtool"]) else { return Ok(None) };
    let mut files = BTreeMap::new();
    for group in &test.rule_groups {
        if let Some(resource) = state.get(Kind::RuleGroup, group) {
            let (path, file) =
                rules::file(&context, resource, frame.build.minor_version(), rules::Which::All)?;
            files.insert(path, file);
        }
    }
    let document = TestFile {
        rule_files: files.keys().collect(),
        evaluation_interval: &test.evaluation_interval,
        tests: &test.tests,
    };
    let document = yaml::file(TEST_FILE, &document)?;
    files.insert(TEST_FILE.to_owned(), File::new(document, None));
    let arguments = vec![
        CheckArgument::Text("test".to_owned()),
        CheckArgument::Text("rules".to_owned()),
        CheckArgument::File { prefix: String::new(), path: TEST_FILE.to_owned() },
    ];
    let check = frame.check("promtool test rules", "promtool", arguments);
    Ok(Some(ScratchCheck { files, check }))
}
