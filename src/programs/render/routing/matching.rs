//! Finds the branches of the route tree that an alert is routed to, as Alertmanager's `Route.Match` does.

use super::Branch;
use watchkeep_model::{
    label::Labels,
    matcher::{Matcher, MatcherError, Test},
};

/// A route tree with compiled matchers, for matching many label sets.
#[derive(Debug)]
pub struct Matching<'a> {
    branch: &'a Branch,
    /// Each with the name of its label.
    tests: Vec<(String, Test)>,
    children: Vec<Self>,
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

impl<'a> Matching<'a> {
    /// Compiles the matchers of `branch` and its descendants.
    ///
    /// # Errors
    /// An invalid matcher. Admission refuses those.
    pub fn of(branch: &'a Branch) -> Result<Self, MatcherError> {
        let test = |text: &String| {
            let matcher = Matcher::parse(text)?;
            Ok((matcher.name.clone(), matcher.test()?))
        };
        Ok(Self {
            branch,
            tests: branch.matchers.iter().map(test).collect::<Result<_, MatcherError>>()?,
            children: branch.children.iter().map(Self::of).collect::<Result<_, _>>()?,
        })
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
        if !self.tests.iter().all(|(name, test)| is_unknown(name) || test.holds(labels)) {
            return false;
        }
        let mut child_matches = false;
        for child in &self.children {
            let by_child = child.collect_receivers(labels, is_unknown, found);
            child_matches |= by_child;
            if by_child && !child.branch.continue_ {
                break;
            }
        }
        let receiver = self.branch.receiver.as_deref();
        found.extend(receiver.filter(|receiver| !child_matches && !found.contains(receiver)));
        self.tests.iter().all(|(name, _)| !is_unknown(name))
    }

    /// The routes of the alerts that have `labels`, and any values of other labels. Where `decided` says whether a
    /// branch matches, its matchers are ignored.
    #[must_use]
    pub fn possible_routes(
        &self,
        labels: &Labels,
        decided: &dyn Fn(&Branch) -> Option<bool>,
    ) -> Vec<PossibleRoute<'a>> {
        let (mut routes, mut is_taken) = (Vec::new(), false);
        for child in &self.children {
            let conditions = match decided(child.branch) {
                Some(matches) => matches.then(Vec::new),
                None => child.open_conditions(labels),
            };
            let Some(conditions) = conditions else { continue };
            for mut route in child.possible_routes(labels, decided) {
                route.conditions.splice(0..0, conditions.iter().copied());
                routes.push(PossibleRoute { top: child.branch, ..route });
            }
            is_taken |= conditions.is_empty();
            if conditions.is_empty() && !child.branch.continue_ {
                break;
            }
        }
        if !is_taken {
            routes.push(PossibleRoute {
                top: self.branch,
                leaf: self.branch,
                conditions: Vec::new(),
            });
        }
        routes
    }

    /// The matchers on other labels than `labels`; `None` if one of the rest fails.
    fn open_conditions(&self, labels: &Labels) -> Option<Vec<&'a str>> {
        let mut open = Vec::new();
        for (text, (name, test)) in self.branch.matchers.iter().zip(&self.tests) {
            if !labels.contains_key(name) {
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
        if !tests.all(|(text, (_, test))| test.holds(labels) || assumed.contains(&text.as_str())) {
            return Vec::new();
        }
        let mut paths = Vec::new();
        for child in &self.children {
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
