//! Policies that can never get an alert of a project, because an earlier branch of the route tree takes them all.

use crate::{Action, Plan};
use serde::Deserialize as _;
use watchkeep_model::{
    Kind,
    label::{DIMENSIONS, Labels},
    matcher::Matcher,
    spec::Policy,
};
use watchkeep_render::routing::{self, Branch};

/// Projects that one warning names.
const MAX_NAMED: usize = 5;

/// One warning for each changed policy. It does not name the earlier branch, which its author may not be allowed to see.
pub(crate) fn warnings(plan: &Plan) -> Vec<String> {
    let changed = plan
        .objects
        .iter()
        .filter(|it| it.key.kind == Kind::Policy && it.action != Action::Unchanged);
    let changed: Vec<_> = changed
        .filter_map(|it| Some((&it.key, Policy::deserialize(&it.after.as_ref()?.spec).ok()?)))
        .collect();
    if changed.is_empty() {
        return Vec::new();
    }
    let state = &plan.candidate;
    let Ok(tree) = routing::tree(state) else { return Vec::new() };
    let warnings = changed.iter().filter_map(|(key, policy)| {
        let is_other = |branch: &&Branch| branch.source.object() != Some((key.kind, &key.name));
        let earlier: Vec<&Branch> = tree.children.iter().take_while(is_other).collect();
        // A policy for a department, or for all, is meant to get what is left.
        let shadowed = policy.projects.iter().map(String::as_str).filter_map(|project| {
            let labels = state.project_labels(project);
            let (kind, name) = earlier.iter().find(|it| takes_all(it, &labels))?.source.object()?;
            let order = state.get(kind, name.as_str())?.spec["order"].as_i64();
            Some((project, order.unwrap_or(100)))
        });
        let (names, orders): (Vec<&str>, Vec<i64>) = shadowed.unzip();
        let order = orders.into_iter().min()?;
        let more = if names.len() > MAX_NAMED { ", …" } else { "" };
        let names = names.into_iter().take(MAX_NAMED).collect::<Vec<_>>().join(", ");
        Some(format!(
            "{key} has no effect for {names}{more}: an earlier policy or route takes all alerts from there; \
             set `order` below {order} to come first"
        ))
    });
    warnings.collect()
}

fn takes_all(branch: &Branch, dimensions: &Labels) -> bool {
    let holds = |text: &String| {
        let matcher = Matcher::parse(text).ok().filter(|it| DIMENSIONS.contains(&it.name.as_str()));
        matcher.and_then(|it| it.test().ok()).is_some_and(|test| test.holds(dimensions))
    };
    !branch.continue_ && branch.matchers.iter().all(holds)
}
