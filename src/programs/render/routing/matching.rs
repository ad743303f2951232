//! Finds the branches of the route tree that an alert is routed to, as Alertmanager's `Route.Match` does.

use super::{Branch, Source, index::ChildIndex};
use std::collections::HashMap;
use watchkeep_model::{
    label::Labels,
    matcher::{Matcher, MatcherError, Test},
};

/// With fewer children, trying each costs less than an index.
const MIN_INDEXED: usize = 4;

/// A route tree with compiled matchers, for matching many label sets.
#[derive(Debug)]
pub struct Matching<'a> {
    branch: &'a Branch,
    tests: Vec<Test>,
    children: Vec<Self>,
    index: Option<ChildIndex>,
    /// Positions in `children`, by name.
    policies: HashMap<&'a str, usize>,
}

/// A branch that some or all of a set of alerts are routed to.
#[derive(Debug)]
pub struct PossibleRoute<'a> {
    /// The child of the root that leads there, or the root itself.
    pub top: &'a Branch,
    pub leaf: &'a Branch,
    /// The matchers on the way that only some of the alerts may satisfy.
    pub conditions: Vec<&'a str>,
}

/// A policy whose matchers are ignored.
#[derive(Debug, Clone, Copy)]
pub struct Assumed<'n> {
    pub policy: &'n str,
    pub matches: bool,
}

impl<'a> Matching<'a> {
    /// Compiles the matchers of `branch` and its descendants.
    ///
    /// # Errors
    /// An invalid matcher. Admission refuses those.
    pub fn of(branch: &'a Branch) -> Result<Self, MatcherError> {
        let test = |text: &String| Ok(Matcher::parse(text)?.test()?);
        let children: Vec<Self> = branch.children.iter().map(Self::of).collect::<Result<_, _>>()?;
        let policies =
            branch.children.iter().enumerate().filter_map(|(position, it)| match &it.source {
                Source::Policy { name, .. } => Some((name.as_str(), position)),
                _ => None,
            });
        Ok(Self {
            branch,
            tests: branch.matchers.iter().map(test).collect::<Result<_, MatcherError>>()?,
            index: (children.len() >= MIN_INDEXED)
                .then(|| ChildIndex::new(children.iter().map(|it| &it.tests[..]))),
            policies: policies.collect(),
            children,
        })
    }

    /// The positions of the children that may match, and `also`, in order.
    fn candidates(
        &self,
        labels: &Labels,
        is_unknown: &dyn Fn(&str) -> bool,
        also: Option<usize>,
    ) -> Vec<usize> {
        let Some(mut found) = self.index.as_ref().and_then(|it| it.candidates(labels, is_unknown))
        else {
            return (0..self.children.len()).collect();
        };
        found.extend(also);
        found.sort_unstable();
        found.dedup();
        found
    }

    /// The path from here to each branch that an alert with these labels is routed to, in the order in which
    /// Alertmanager finds them. Empty only if this branch does not match.
    #[must_use]
    pub fn paths(&self, labels: &Labels) -> Vec<Vec<&'a Branch>> {
        self.paths_assuming(labels, &[])
    }

    /// The receivers that an alert may reach, if the labels for which `is_unknown` holds can have any
    /// value. Empty only if it certainly reaches nobody.
    #[must_use]
    pub fn possible_receivers(
        &self,
        labels: &Labels,
        is_unknown: &dyn Fn(&str) -> bool,
    ) -> Vec<&'a str> {
        let mut found = Vec::new();
        self.collect_receivers(labels, is_unknown, &mut found);
        found
    }

    /// Returns whether this branch certainly matches the alert.
    fn collect_receivers(
        &self,
        labels: &Labels,
        is_unknown: &dyn Fn(&str) -> bool,
        found: &mut Vec<&'a str>,
    ) -> bool {
        if !self.tests.iter().all(|test| is_unknown(test.name()) || test.holds(labels)) {
            return false;
        }
        let mut child_matches = false;
        for position in self.candidates(labels, is_unknown, None) {
            let child = &self.children[position];
            let by_child = child.collect_receivers(labels, is_unknown, found);
            child_matches |= by_child;
            if by_child && !child.branch.continue_ {
                break;
            }
        }
        let receiver = self.branch.receiver.as_deref();
        found.extend(receiver.filter(|receiver| !child_matches && !found.contains(receiver)));
        self.tests.iter().all(|test| !is_unknown(test.name()))
    }

    /// The routes of the alerts that have `labels`, and any values of other labels.
    #[must_use]
    pub fn possible_routes(&self, labels: &Labels, assumed: Assumed<'_>) -> Vec<PossibleRoute<'a>> {
        let mut routes = Vec::new();
        let mut is_taken = false;
        let of_assumed = self.policies.get(assumed.policy).copied();
        for position in self.candidates(labels, &|_| false, of_assumed) {
            let child = &self.children[position];
            let conditions = if Some(position) == of_assumed {
                assumed.matches.then(Vec::new)
            } else {
                child.open_conditions(labels)
            };
            let Some(conditions) = conditions else { continue };
            for mut route in child.possible_routes(labels, assumed) {
                route.conditions.splice(0..0, conditions.iter().copied());
                routes.push(PossibleRoute { top: child.branch, ..route });
            }
            is_taken |= conditions.is_empty();
            if conditions.is_empty() && !child.branch.continue_ {
                break;
            }
        }
        if !is_taken {
            routes.push(self.own_route());
        }
        routes
    }

    /// The route of the alerts that match no child.
    #[must_use]
    pub const fn own_route(&self) -> PossibleRoute<'a> {
        PossibleRoute { top: self.branch, leaf: self.branch, conditions: Vec::new() }
    }

    /// The matchers on other labels than `labels`; `None` if one of the rest fails.
    fn open_conditions(&self, labels: &Labels) -> Option<Vec<&'a str>> {
        let mut open = Vec::new();
        for (text, test) in self.branch.matchers.iter().zip(&self.tests) {
            if !labels.contains_key(test.name()) {
                open.push(text.as_str());
            } else if !test.holds(labels) {
                return None;
            }
        }
        Some(open)
    }

    /// Like [`Self::paths`], but the matchers in `assumed` are assumed to hold. They are compared as text, since a
    /// matching value cannot be derived from every pattern.
    pub(super) fn paths_assuming(&self, labels: &Labels, assumed: &[&str]) -> Vec<Vec<&'a Branch>> {
        let mut tests = self.branch.matchers.iter().zip(&self.tests);
        if !tests.all(|(text, test)| test.holds(labels) || assumed.contains(&text.as_str())) {
            return Vec::new();
        }
        let mut paths = Vec::new();
        for position in self.candidates(labels, &|_| !assumed.is_empty(), None) {
            let child = &self.children[position];
            let by_child = child.paths_assuming(labels, assumed);
            let stop = !by_child.is_empty() && !child.branch.continue_;
            paths.extend(by_child);
            if stop {
                break;
            }
        }
        if paths.is_empty() {
            paths.push(Vec::new());
        }
        for path in &mut paths {
            path.insert(0, self.branch);
        }
        paths
    }
}
