//! Which project a group of a rule file belongs to.
//!
//! A general rule, one whose expression does not keep to one project, belongs to none where its
//! author may declare such: in a project it would tell that project's people of everybody's hosts.
//! Groups are recognised by what they hold, since half of all files in the world call theirs
//! `alerts`.

use super::{import::Group, reach};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_model::{Kind, Resource, cluster::DeclaredState};

/// What makes two groups behave alike, beside their labels and owners.
const CONTENT: [&str; 5] = ["rules", "labels", "interval", "limit", "query_offset"];

/// The project; empty = none of its own. `named` is where it was to go.
pub fn of(group: &Group, named: Option<&str>, state: &DeclaredState) -> String {
    let keeps_to = |project: &str| {
        let rules = group.spec["rules"].as_array().into_iter().flatten();
        let mut exprs = rules.filter_map(|rule| rule["expr"].as_str()).peekable();
        exprs.peek().is_some() && exprs.all(|expr| reach::keeps_to(expr, project))
    };
    let is_there = |project: &&str| {
        let mut stored = state.of(Kind::RuleGroup).filter(|it| belongs(it, project));
        stored.any(|it| is_same(it, group) || is_alike(it, project, group)) || keeps_to(project)
    };
    named.filter(is_there).unwrap_or_default().to_owned()
}

pub fn belongs(stored: &Resource, home: &str) -> bool {
    stored.spec["project"].as_str() == Some(home)
}

/// Whether a stored group does what this one does, whatever either is called.
pub fn is_same(stored: &Resource, group: &Group) -> bool {
    let has_rules = group.spec["rules"].as_array().is_some_and(|rules| !rules.is_empty());
    has_rules
        && CONTENT.iter().all(|field| {
            let new = group.spec.get(*field).unwrap_or(&Value::Null);
            stored.spec[*field] == *new
        })
}

/// Whether a stored group is an earlier one of the same: it has the name, and a rule in common.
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
    let (old, new) = (names(&stored.spec["rules"]), names(&group.spec["rules"]));
    old.is_empty() || new.is_empty() || !old.is_disjoint(&new)
}
