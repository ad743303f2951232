//! Merges a newer release's rules into a group that users may have changed. Pure.

use watchkeep_model::spec::{Rule, RuleGroup};

/// A group without a project and without rules.
pub(super) const fn empty_group() -> RuleGroup {
    RuleGroup {
        fallback: None,
        replaces_packs: None,
        title: String::new(),
        project: String::new(),
        read_all_projects: false,
        interval: None,
        limit: None,
        query_offset: None,
        labels: std::collections::BTreeMap::new(),
        rules: Vec::new(),
    }
}

/// Updates each rule of `current` that is still as `delivered` to its version in `new`. Rules that users
/// changed, added, removed or moved stay as they are, and so do the group's own fields.
pub(super) fn merged(delivered: &RuleGroup, current: &RuleGroup, new: &RuleGroup) -> RuleGroup {
    let same_name = |rule: &Rule, in_group: &RuleGroup| -> Option<Rule> {
        in_group.rules.iter().find(|it| it.alert == rule.alert && it.record == rule.record).cloned()
    };
    let mut rules: Vec<Rule> = Vec::new();
    for rule in &current.rules {
        let untouched = same_name(rule, delivered).as_ref() == Some(rule);
        rules.extend(if untouched { same_name(rule, new) } else { Some(rule.clone()) });
    }
    let known =
        |rule: &&Rule| same_name(rule, delivered).is_some() || same_name(rule, current).is_some();
    rules.extend(new.rules.iter().filter(|rule| !known(rule)).cloned());
    RuleGroup { rules, ..current.clone() }
}
