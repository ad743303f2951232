//! Confines the expressions of a project's rule group to the series of that project, for any author. Pure.
//!
//! The project's matcher is put into the stored expressions. A group that an earlier release stored
//! without it stays as it is until its spec changes.

use crate::{
    code::Code,
    field_error::{FieldError, Findings},
};
use promql_parser::{
    label::{MatchOp, Matcher},
    parser::{Expr, VectorSelector},
};
use serde::Deserialize as _;
use serde_json::Value;
use std::collections::BTreeSet;
use watchkeep_model::{
    cluster::DeclaredState,
    promql::{self, Fault},
    resource::{Declared, Key},
    spec::RuleGroup,
};
use watchkeep_scope::{Projects, projects::LABEL as PROJECT};

const HOW_TO_WIDEN: &str = "an operator for all projects can set `read_all_projects: true`";

/// A stored group that could read other projects, and is confined by a change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Narrowing {
    /// The group.
    pub key: Key,
    /// Selectors for the series that it no longer reads.
    pub selectors: BTreeSet<String>,
    /// The warning, for when there are such series.
    pub warning: String,
}

/// Whether a stored group of a project reads other projects without `read_all_projects`.
#[must_use]
pub fn reads_other_projects(spec: &Value) -> bool {
    to_confine(spec).is_some_and(|group| {
        let mut expressions = group.rules.iter().map(|rule| &rule.expr);
        expressions.any(|expr| confined(expr, &group.project) != Ok(None))
            || !templates_with_queries(&group).is_empty()
    })
}

/// Confines a group that is new or differs from the stored one. `newer_promql` has the expressions
/// that only Prometheus can parse.
pub(crate) fn confine_change(
    state: &DeclaredState,
    declared: &mut Declared,
    newer_promql: &BTreeSet<String>,
) -> Result<Option<Narrowing>, Vec<FieldError>> {
    let key = Key { kind: declared.kind, name: declared.name.clone() };
    let stored = state.get(key.kind, key.name.as_str()).map(|stored| &*stored.spec);
    let group = to_confine(&declared.spec).filter(|_| stored != Some(&declared.spec));
    let Some(group) = group else { return Ok(None) };
    let mut findings = Findings::of(&key);
    for (index, fault) in confine_expressions(&mut declared.spec) {
        let expr = &group.rules[index].expr;
        // Validation reports what is no PromQL at all.
        if promql::check(expr).is_ok() || newer_promql.contains(expr) {
            let message = format!(
                "cannot be confined to project {} ({fault}); {HOW_TO_WIDEN}",
                group.project
            );
            findings.spec(format_args!("rules/{index}/expr"), Code::PromQl, message);
        }
    }
    for path in templates_with_queries(&group) {
        let message = format!("`query` in a template reads all projects; {HOW_TO_WIDEN}");
        findings.spec(path, Code::Template, message);
    }
    let errors = findings.into_errors();
    if !errors.is_empty() {
        return Err(errors);
    }
    Ok(stored.and_then(|stored| narrowing(key, stored, &group)))
}

/// Confines the expressions of a spec. Returns the rules whose expression cannot be confined.
pub fn confine_expressions(spec: &mut Value) -> Vec<(usize, Fault)> {
    let Some(group) = to_confine(spec) else { return Vec::new() };
    let mut faults = Vec::new();
    for (index, rule) in group.rules.iter().enumerate() {
        match confined(&rule.expr, &group.project) {
            Ok(Some(expr)) => spec["rules"][index]["expr"] = expr.into(),
            Ok(None) => {}
            Err(fault) => faults.push((index, fault)),
        }
    }
    faults
}

/// Warns of selectors that name another project, and so select nothing.
pub(crate) fn warn_of_other_projects(group: &RuleGroup, warnings: &mut Findings) {
    if group.project.is_empty() || group.read_all_projects {
        return;
    }
    for (index, rule) in group.rules.iter().enumerate() {
        let selectors = selectors(&rule.expr);
        let mut matchers = selectors.iter().flat_map(|selector| &selector.matchers.matchers);
        if let Some(matcher) =
            matchers.find(|it| it.name == PROJECT && !it.is_match(&group.project))
        {
            let message = format!(
                "`{}` selects nothing, since this group reads only project {}; {HOW_TO_WIDEN}",
                promql::print_matcher(matcher),
                group.project
            );
            warnings.spec(format_args!("rules/{index}/expr"), Code::OutsideProject, message);
        }
    }
}

/// The group, if it has to keep to its project. A spec of the wrong shape is left to validation.
fn to_confine(spec: &Value) -> Option<RuleGroup> {
    let group = RuleGroup::deserialize(spec).ok()?;
    (!group.project.is_empty() && !group.read_all_projects).then_some(group)
}

/// `None` if the expression already keeps to the project: its author's formatting then stays.
fn confined(expression: &str, project: &str) -> Result<Option<String>, Fault> {
    let confined = watchkeep_scope::promql::confine(expression, &Projects::only([project]))?;
    let unchanged = promql::print(&promql::read(expression)?).is_ok_and(|text| text == confined);
    Ok((!unchanged).then_some(confined))
}

/// `group` is the new version, before it is confined.
fn narrowing(key: Key, stored: &Value, group: &RuleGroup) -> Option<Narrowing> {
    let stored = RuleGroup::deserialize(stored).ok()?;
    let outside = |group: &RuleGroup, project: &str| -> BTreeSet<String> {
        let rules = group.rules.iter().filter(|rule| confined(&rule.expr, project) != Ok(None));
        let selectors = rules.flat_map(|rule| selectors(&rule.expr));
        let outside = selectors.filter_map(|mut selector| {
            selector.matchers.matchers.push(Matcher::new(MatchOp::NotEqual, PROJECT, project));
            let selector = VectorSelector { offset: None, at: None, ..selector };
            promql::print(&Expr::VectorSelector(selector)).ok()
        });
        outside.collect()
    };
    let project = &group.project;
    // What the change itself stops selecting is not lost by confining.
    let selectors = &outside(&stored, project) & &outside(group, project);
    let message = format!(
        "from now on it reads only project {project}, and loses the series outside of it that it \
         has read so far; {HOW_TO_WIDEN}"
    );
    let warning = FieldError::new(key.to_string(), Code::OutsideProject, message).to_string();
    (!selectors.is_empty()).then_some(Narrowing { key, selectors, warning })
}

fn selectors(expression: &str) -> Vec<VectorSelector> {
    promql::read(expression).map(|tree| promql::selectors(&tree)).unwrap_or_default()
}

/// Paths of the labels and annotations that call `query`.
fn templates_with_queries(group: &RuleGroup) -> Vec<String> {
    let mut maps = vec![("labels".to_owned(), &group.labels)];
    for (index, rule) in group.rules.iter().enumerate() {
        maps.push((format!("rules/{index}/labels"), &rule.labels));
        maps.push((format!("rules/{index}/annotations"), &rule.annotations));
    }
    let paths = maps.into_iter().flat_map(|(path, texts)| {
        let calling = texts.iter().filter(|(_, text)| calls_query(text));
        calling.map(move |(name, _)| format!("{path}/{name}"))
    });
    paths.collect()
}

/// Lets `{{ $labels.query }}` and the word in plain text pass. Authors with a scope might hide a
/// call, and get the stricter check of `authorize`.
#[must_use]
pub fn calls_query(template: &str) -> bool {
    let mut actions = template.split("{{").skip(1).filter_map(|rest| rest.split("}}").next());
    let is_separator = |c: char| c.is_whitespace() || matches!(c, '(' | ')' | '|' | '=');
    actions.any(|action| action.split(is_separator).any(|word| word == "query"))
}
