//! The inhibitions as Alertmanager gets them: the declared ones, confined to one project, and those of dependencies.

use crate::{RenderError, dependencies, heartbeat, spec};
use serde::Serialize;
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    matcher::{Matcher, Op},
    re2,
    spec::Inhibition,
};

const PROJECT: &str = "project";

#[derive(Serialize)]
pub(crate) struct InhibitRule {
    #[serde(skip)]
    pub(crate) declaration: Declaration,
    pub(crate) source_matchers: Vec<String>,
    pub(crate) target_matchers: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) equal: Vec<String>,
}

/// Where a rule comes from.
pub(crate) enum Declaration {
    Inhibition(Name),
    Dependency,
}

pub(crate) fn inhibit_rules(
    state: &DeclaredState,
    muted_parents: &BTreeSet<String>,
) -> Result<Vec<InhibitRule>, RenderError> {
    let rules = state.of(Kind::Inhibition).map(|resource| {
        let declared: &Inhibition = spec(resource)?;
        let Inhibition { mut source_matchers, mut target_matchers, .. } = declared.clone();
        source_matchers.push(heartbeat::exclusion_matcher());
        target_matchers.push(heartbeat::exclusion_matcher());
        Ok(InhibitRule {
            declaration: Declaration::Inhibition(resource.name.clone()),
            source_matchers,
            target_matchers,
            equal: equal(declared),
        })
    });
    let of_dependencies = dependencies::inhibitions(state, muted_parents).into_iter().map(
        |(source_matchers, target_matchers)| {
            Ok(InhibitRule {
                declaration: Declaration::Dependency,
                source_matchers,
                target_matchers,
                equal: Vec::new(),
            })
        },
    );
    rules.chain(of_dependencies).collect()
}

/// The labels that must be equal in source and target: the declared ones, and `project` unless the source matchers
/// name projects.
#[must_use]
pub fn equal(inhibition: &Inhibition) -> Vec<String> {
    let mut equal = inhibition.equal.clone();
    if !equal.iter().any(|name| name == PROJECT) && !names_projects(&inhibition.source_matchers) {
        equal.push(PROJECT.to_owned());
    }
    equal
}

/// Whether the matchers name specific projects. Otherwise an alert of any project could inhibit those of all others,
/// and anybody who may write a rule in one project could mute the whole site.
fn names_projects(matchers: &[String]) -> bool {
    let names = |matcher: Matcher| match matcher.op {
        _ if matcher.name != PROJECT => false,
        Op::Equal => !matcher.value.is_empty(),
        Op::Regex => re2::alternatives(&matcher.value)
            .is_some_and(|names| !names.is_empty() && names.iter().all(|name| !name.is_empty())),
        Op::NotEqual | Op::NotRegex => false,
    };
    matchers.iter().filter_map(|text| Matcher::parse(text).ok()).any(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_matchers_with_explicit_names_count_as_naming_projects() {
        let names = |matcher: &str| names_projects(&["a=\"b\"".to_owned(), matcher.to_owned()]);
        assert!(names("project=\"base\"") && names("project=~\"base|net\""));
        for wide in [
            "project!=\"\"",
            "project=\"\"",
            "project=~\".+\"",
            "project=~\"base|\"",
            "project!~\"shop\"",
            "projects=\"base\"",
            "severity=\"critical\"",
        ] {
            assert!(!names(wide), "{wide}");
        }
    }
}
