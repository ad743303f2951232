//! Compares who is notified before and after a change of the declared state.
//!
//! It routes sample alerts through both trees: one for each project, with its dimensions, and each severity. If a
//! changed branch has further matchers (`alertname="DiskFull"`), it also routes samples that satisfy those.

use super::{Branch, Matching, tree};
use crate::RenderError;
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, MatcherError, Op},
    re2,
};
use watchkeep_scope::access::DIMENSIONS;

/// The kinds that affect who is notified.
const ROUTING_KINDS: [Kind; 9] = [
    Kind::Settings,
    Kind::Route,
    Kind::Policy,
    Kind::Team,
    Kind::Project,
    Kind::Receiver,
    Kind::Channel,
    Kind::Rotation,
    Kind::TimeInterval,
];
/// The usual severities, the worst first. Others that matchers name come after them.
const SEVERITIES: [&str; 3] = ["critical", "warning", "info"];
/// The most sets of further matchers that are tried.
const MAX_EXTRA_SETS: usize = 8;

/// A set of alerts whose receivers change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shift {
    /// Names, sorted; an empty one stands for alerts of no project.
    pub projects: Vec<String>,
    /// The worst first.
    pub severities: Vec<String>,
    /// Further matchers that the alerts satisfy, in Alertmanager's syntax.
    pub matchers: Vec<String>,
    /// Empty = nobody.
    pub before: Vec<Notified>,
    /// Empty = nobody.
    pub after: Vec<Notified>,
}

/// A receiver, and when it is notified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Notified {
    pub receiver: String,
    /// For people; its name where it has none.
    pub title: String,
    /// The titles of its channels, contacts, teams and rotation.
    pub channels: Vec<String>,
    /// The escalation steps: the delay, and the title of who is notified.
    pub steps: Vec<(String, String)>,
    /// It is notified only within these time intervals; empty = always.
    pub within: Vec<String>,
    /// It is not notified within these.
    pub except: Vec<String>,
}

/// The differences between two states, sorted by severity and project. With thousands of projects and routes this
/// takes long, so call it from a blocking task.
///
/// # Errors
/// [`RenderError::Spec`]: a stored object does not have the shape of its kind.
pub fn shifts(before: &DeclaredState, after: &DeclaredState) -> Result<Vec<Shift>, RenderError> {
    if before.shares(after, &ROUTING_KINDS) {
        return Ok(Vec::new());
    }
    let old = tree(before)?;
    let new = tree(after)?;
    // It fails only on invalid matchers, which admission refuses.
    Ok(compare(&Side::of(before, &old), &Side::of(after, &new)).unwrap_or_default())
}

/// A matcher's text in the tree, and its parsed form.
type ParsedMatcher = (String, Matcher);

/// A state with its tree.
struct Side<'a> {
    state: &'a DeclaredState,
    tree: &'a Branch,
}

fn compare(before: &Side<'_>, after: &Side<'_>) -> Result<Vec<Shift>, MatcherError> {
    let old = Matching::of(before.tree)?;
    let new = Matching::of(after.tree)?;
    let severities = severities([before.tree, after.tree])?;
    let further = further(before.tree, after.tree)?;
    let projects = after.state.of(Kind::Project).map(|project| project.name.as_str());
    let mut found: Vec<Shift> = Vec::new();
    for project in [""].into_iter().chain(projects) {
        for severity in &severities {
            let route = |side: &Side<'_>, matching: &Matching<'_>, further: &[ParsedMatcher]| {
                let mut labels = side.state.project_labels(project);
                labels.insert("severity".to_owned(), severity.clone());
                side.notified(matching, labels, further)
            };
            let usual = [route(before, &old, &[]), route(after, &new, &[])];
            for further in &further {
                let [was, is] = [route(before, &old, further), route(after, &new, further)];
                if was != is && [&was, &is] != [&usual[0], &usual[1]] {
                    let matchers = further.iter().map(|(text, _)| text.clone()).collect();
                    add(&mut found, project, severity, matchers, [was, is]);
                }
            }
            if usual[0] != usual[1] {
                add(&mut found, project, severity, Vec::new(), usual);
            }
        }
    }
    Ok(merged(found, &severities))
}

/// Adds a shift, or adds the severity to an equal shift of the same project.
fn add(
    found: &mut Vec<Shift>,
    project: &str,
    severity: &str,
    matchers: Vec<String>,
    [before, after]: [Vec<Notified>; 2],
) {
    let same =
        found.iter_mut().rev().take_while(|shift| shift.projects == [project]).find(|shift| {
            shift.matchers == matchers && shift.before == before && shift.after == after
        });
    match same {
        Some(shift) => shift.severities.push(severity.to_owned()),
        None => found.push(Shift {
            projects: vec![project.to_owned()],
            severities: vec![severity.to_owned()],
            matchers,
            before,
            after,
        }),
    }
}

/// Merges shifts that differ only in their project.
fn merged(found: Vec<Shift>, severities: &[String]) -> Vec<Shift> {
    let mut merged: Vec<Shift> = Vec::new();
    for mut shift in found {
        let same = merged.iter_mut().find(|other| {
            other.severities == shift.severities
                && other.matchers == shift.matchers
                && other.before == shift.before
                && other.after == shift.after
        });
        match same {
            Some(other) => other.projects.append(&mut shift.projects),
            None => merged.push(shift),
        }
    }
    let rank =
        |shift: &Shift| severities.iter().position(|it| shift.severities.first() == Some(it));
    merged.sort_by_key(|shift| (rank(shift), shift.matchers.len()));
    merged
}

impl<'a> Side<'a> {
    const fn of(state: &'a DeclaredState, tree: &'a Branch) -> Self {
        Self { state, tree }
    }

    /// Who is notified of an alert that has these labels and satisfies `extra_matchers`, without duplicates.
    fn notified(
        &self,
        matching: &Matching<'_>,
        mut labels: Labels,
        extra_matchers: &[ParsedMatcher],
    ) -> Vec<Notified> {
        for (_, matcher) in extra_matchers {
            labels.extend(value_of(matcher).map(|value| (matcher.name.clone(), value)));
        }
        let given: Vec<&str> = extra_matchers.iter().map(|(text, _)| text.as_str()).collect();
        let mut notified: Vec<Notified> = Vec::new();
        for path in matching.paths_assuming(&labels, &given) {
            let Some(branch) = path.last() else { continue };
            let Some(receiver) = branch.receiver.as_deref() else { continue };
            let one = Notified {
                receiver: receiver.to_owned(),
                title: self.title(Kind::Receiver, receiver),
                channels: self.channels(receiver),
                steps: branch
                    .steps
                    .iter()
                    .map(|step| {
                        let (kind, name) = step.names();
                        (step.after.clone(), self.title(kind, name))
                    })
                    .collect(),
                within: branch.active_time_intervals.clone(),
                except: branch.mute_time_intervals.clone(),
            };
            if !notified.contains(&one) {
                notified.push(one);
            }
        }
        notified
    }

    fn title(&self, kind: Kind, name: &str) -> String {
        let object = self.state.get(kind, name);
        let title = object.and_then(|object| object.spec.get("title")?.as_str());
        title.filter(|title| !title.is_empty()).unwrap_or(name).to_owned()
    }

    fn channels(&self, receiver: &str) -> Vec<String> {
        let spec = self.state.get(Kind::Receiver, receiver).map(|receiver| &receiver.spec);
        let lists =
            [("channels", Kind::Channel), ("contacts", Kind::Contact), ("teams", Kind::Team)];
        let listed = lists.into_iter().flat_map(|(field, kind)| {
            let names = spec.and_then(|spec| spec.get(field)?.as_array()).into_iter().flatten();
            names.filter_map(move |name| Some(self.title(kind, name.as_str()?)))
        });
        let rotation = spec.and_then(|spec| spec.get("rotation")?.as_str());
        listed.chain(rotation.map(|name| self.title(Kind::Rotation, name))).collect()
    }
}

/// A value that satisfies a matcher, if it names one.
fn value_of(matcher: &Matcher) -> Option<String> {
    match matcher.op {
        Op::Equal => Some(matcher.value.clone()),
        Op::Regex => re2::alternatives(&matcher.value)?.into_iter().find(|value| !value.is_empty()),
        Op::NotEqual | Op::NotRegex => None,
    }
}

/// The usual severities and all that the trees name.
fn severities(trees: [&Branch; 2]) -> Result<Vec<String>, MatcherError> {
    fn named(branch: &Branch, found: &mut BTreeSet<String>) -> Result<(), MatcherError> {
        for text in &branch.matchers {
            let matcher = Matcher::parse(text)?;
            if matcher.name == "severity" && matcher.op.is_equal() {
                let list = re2::alternatives(&matcher.value).filter(|_| matcher.op.is_regex());
                found.extend(list.unwrap_or_else(|| vec![matcher.value]));
            }
        }
        branch.children.iter().try_for_each(|child| named(child, found))
    }
    let mut found = BTreeSet::new();
    trees.into_iter().try_for_each(|tree| named(tree, &mut found))?;
    // A pattern that is no list names none.
    let is_word = |text: &String| {
        !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || matches!(c, '-' | '_'))
    };
    let others = found.into_iter().filter(|it| is_word(it) && !SEVERITIES.contains(&it.as_str()));
    Ok(SEVERITIES.iter().map(|it| (*it).to_owned()).chain(others).collect())
}

/// The distinct sets of matchers, beside severity and dimensions, of the branches that differ between the trees.
fn further(old: &Branch, new: &Branch) -> Result<Vec<Vec<ParsedMatcher>>, MatcherError> {
    let head = old.children.iter().zip(&new.children).take_while(|(old, new)| old == new).count();
    let old = &old.children[head..];
    let new = &new.children[head..];
    let tail = old.iter().rev().zip(new.iter().rev()).take_while(|(old, new)| old == new).count();
    let old = &old[..old.len() - tail];
    let new = &new[..new.len() - tail];
    let mut found: Vec<Vec<ParsedMatcher>> = Vec::new();
    for branch in old.iter().chain(new) {
        let own = required_matchers(branch)?;
        let mut sets = vec![own.clone()];
        for line in &branch.children {
            sets.push(own.iter().cloned().chain(required_matchers(line)?).collect());
        }
        for set in sets {
            if !set.is_empty() && !found.contains(&set) && found.len() < MAX_EXTRA_SETS {
                found.push(set);
            }
        }
    }
    Ok(found)
}

/// Matchers of a branch that hold for no alert without their label.
fn required_matchers(branch: &Branch) -> Result<Vec<ParsedMatcher>, MatcherError> {
    let mut required_matchers = Vec::new();
    for text in &branch.matchers {
        let matcher = Matcher::parse(text)?;
        let is_covered = matcher.name == "severity" || DIMENSIONS.contains(&matcher.name.as_str());
        if !is_covered && !matcher.test()?.holds(&Labels::new()) {
            required_matchers.push((text.clone(), matcher));
        }
    }
    Ok(required_matchers)
}

#[cfg(test)]
#[path = "shift_tests.rs"]
mod tests;
