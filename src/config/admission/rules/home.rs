//! Decides which project each group of an imported rule file belongs to.
//!
//! A general rule, whose expression is not limited to one project, is shared if its author may declare
//! shared rules. In a project it would notify that project of everybody's hosts. Groups are recognised
//! by their content, because many files call theirs `alerts`.

use super::{import::Group, reach};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_model::{Kind, Resource, cluster::DeclaredState};

/// The fields that determine a group's behaviour.
const CONTENT: [&str; 5] = ["rules", "labels", "interval", "limit", "query_offset"];

/// The group's project; empty if it is shared. `named` is the requested project.
pub fn of(group: &Group, named: Option<&str>, state: &DeclaredState) -> String {
    let keeps_to = |project: &str| {
        let rules = group.spec["rules"].as_array().into_iter().flatten();
        let mut exprs = rules.filter_map(|rule| rule["expr"].as_str()).peekable();
        exprs.peek().is_some() && exprs.all(|expr| reach::keeps_to(expr, project))
    };
    let fits = |project: &&str| {
        let mut stored = state.of(Kind::RuleGroup).filter(|it| belongs(it, project));
        stored.any(|it| is_same(it, group) || is_alike(it, project, group)) || keeps_to(project)
    };
    named.filter(fits).unwrap_or_default().to_owned()
}

pub fn belongs(stored: &Resource, home: &str) -> bool {
    stored.spec["project"].as_str() == Some(home)
}

/// Whether a stored group has the same content, whatever its name.
pub fn is_same(stored: &Resource, group: &Group) -> bool {
    let has_rules = group.spec["rules"].as_array().is_some_and(|rules| !rules.is_empty());
    has_rules
        && CONTENT.iter().all(|field| {
            let new = group.spec.get(*field).unwrap_or(&Value::Null);
            stored.spec[*field] == *new
        })
}

/// Whether a stored group is an earlier version of this one: it has the same name and a rule in common.
pub fn is_alike(stored: &Resource, home: &str, group: &Group) -> bool {
    let is_called =
        |text: &str| stored.name.as_str() == text || stored.spec["title"] == json!(text);
    if !belongs(stored, home) || !is_called(&group.name) {
        return false;
    }
    let names = |rules: &Value| -> BTreeSet<String> {
        let each = rules.as_array().into_iter().flatten();
        each.filter_map(|rule| {
            rule["alert"].as_str().or(rule["record"].as_str()).map(str::to_owned)
        })
        .collect()
    };
    let old = names(&stored.spec["rules"]);
    let new = names(&group.spec["rules"]);
    old.is_empty() || new.is_empty() || !old.is_disjoint(&new)
}
