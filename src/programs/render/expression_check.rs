//! Wraps expressions in a rule file, so that promtool can check that this node's Prometheus accepts them.

use super::{
    CheckArgument, Context, File, NodeFacts, Placement, RenderError, ScratchCheck, process::Frame,
    settings, yaml,
};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use watchkeep_model::{NodeId, cluster::DeclaredState};

const RULES: &str = "expressions.yml";

/// One check of all `expressions` together. `None` if this node has no promtool.
pub fn expressions<'e>(
    state: &DeclaredState,
    node: NodeId,
    facts: &NodeFacts,
    expressions: impl Iterator<Item = &'e String>,
) -> Result<Option<ScratchCheck>, RenderError> {
    let member = state.members.get(&node).ok_or(RenderError::UnknownNode { node })?;
    let settings = settings(state)?;
    let context = Context { state, member, facts, settings, placement: Placement::of(state) };
    let Ok(frame) = Frame::of(&context, "prometheus", &["promtool"]) else { return Ok(None) };
    let rules = expressions.enumerate();
    let rules: Vec<Value> =
        rules.map(|(n, expr)| json!({"record": format!("e{n}"), "expr": expr})).collect();
    let file = yaml::file(RULES, &json!({"groups": [{"name": "expressions", "rules": rules}]}))?;
    let arguments = vec![
        CheckArgument::Text("check".to_owned()),
        CheckArgument::Text("rules".to_owned()),
        CheckArgument::File { prefix: String::new(), path: RULES.to_owned() },
    ];
    let check = frame.check("promtool check rules", "promtool", arguments);
    let files = BTreeMap::from([(RULES.to_owned(), File::new(file, None))]);
    Ok(Some(ScratchCheck { files, check }))
}
