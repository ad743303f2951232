//! The inhibitions as Alertmanager gets them: the declared ones, confined to one project, and those of dependencies.

use crate::{RenderError, dependencies, heartbeat, spec};
use serde::Serialize;
use std::collections::{BTreeSet, HashMap};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, Op, Test, all_hold},
    re2,
    spec::Inhibition,
};

const PROJECT: &str = "project";

#[derive(Serialize)]
pub(crate) struct InhibitRule {
    source_matchers: Vec<String>,
    target_matchers: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    equal: Vec<String>,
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
        Ok(InhibitRule { source_matchers, target_matchers, equal: equal(declared) })
    });
    let of_dependencies = dependencies::inhibitions(state, muted_parents).into_iter().map(
        |(source_matchers, target_matchers)| {
            Ok(InhibitRule { source_matchers, target_matchers, equal: Vec::new() })
        },
    );
    rules.chain(of_dependencies).collect()
}

/// Decides as Alertmanager does, for what it has no part in: steps, alerts without data, and the self-check.
pub struct ActiveInhibitions(Vec<ActiveInhibition>);

struct ActiveInhibition {
    source: Vec<Test>,
    target: Vec<Test>,
    equal: Vec<String>,
    /// By their values of `equal`, whether the sources that fire are all targets, too.
    sources: HashMap<Vec<Option<String>>, bool>,
}

impl ActiveInhibitions {
    /// What has an invalid matcher is left out. Admission refuses those.
    #[must_use]
    pub fn new(state: &DeclaredState, firing: &[&Labels], now: UnixMs) -> Self {
        let compile = |texts: &[String]| -> Option<Vec<Test>> {
            texts.iter().map(|text| Matcher::parse(text).ok()?.test().ok()).collect()
        };
        let activate = |InhibitRule { source_matchers, target_matchers, equal }| {
            let source = compile(&source_matchers)?;
            let first = firing.iter().position(|it| all_hold(&source, it))?;
            let (target, mut sources) = (compile(&target_matchers)?, HashMap::new());
            for labels in firing[first..].iter().filter(|it| all_hold(&source, it)) {
                *sources.entry(values(&equal, labels)).or_insert(true) &= all_hold(&target, labels);
            }
            Some(ActiveInhibition { source, target, equal, sources })
        };
        let rules = inhibit_rules(state, &crate::muted_parents(state, now));
        Self(rules.into_iter().flatten().filter_map(activate).collect())
    }

    /// Alerts that match both sides of a rule do not inhibit each other.
    #[must_use]
    pub fn inhibits(&self, labels: &Labels) -> bool {
        self.0.iter().filter(|it| all_hold(&it.target, labels)).any(|it| {
            let are_targets = it.sources.get(&values(&it.equal, labels));
            are_targets.is_some_and(|are_targets| !are_targets || !all_hold(&it.source, labels))
        })
    }
}

fn values(names: &[String], labels: &Labels) -> Vec<Option<String>> {
    names.iter().map(|name| labels.get(name).cloned()).collect()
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
