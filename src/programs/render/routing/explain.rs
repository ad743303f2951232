//! Explains who would be notified of an alert, and what would suppress it. It evaluates the route tree, time
//! intervals, inhibitions and silences for one label set at one instant.

use super::{Branch, Matching, Timing, describe_matchers, equal};
use crate::suppression::Suppression;
use watchkeep_model::{
    Kind, Name, Resource, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, MatcherError, all_hold},
    spec::{Inhibition, TimeInterval},
    time_interval,
};

/// One branch that the alert is routed to.
#[derive(Debug, Clone, PartialEq)]
pub struct MatchedRoute<'a> {
    /// From the root to the branch that notifies.
    pub path: Vec<&'a Branch>,
    /// With the inherited values filled in.
    pub timing: Timing,
    /// Time intervals that mute it at that instant.
    pub muted_by: Vec<String>,
    /// Its active time intervals, if that instant lies in none of them.
    pub outside: Vec<String>,
}

impl MatchedRoute<'_> {
    /// The branch that notifies.
    ///
    /// # Panics
    /// Never: a path has its root.
    #[must_use]
    pub fn branch(&self) -> &Branch {
        self.path.last().expect("a path begins with the root")
    }

    /// Whether it notifies at that instant.
    #[must_use]
    pub fn active(&self) -> bool {
        self.branch().receiver.is_some() && self.muted_by.is_empty() && self.outside.is_empty()
    }

    /// `policy Night shift → line Critical → receiver on-call`.
    #[must_use]
    pub fn describe(&self) -> String {
        let below_root = self.path.iter().skip(1).map(|branch| branch.describe());
        let end = match (&self.branch().receiver, self.path.len()) {
            (None, _) => "nobody".to_owned(),
            (Some(receiver), 1) => format!("default receiver {receiver}"),
            (Some(receiver), _) => format!("receiver {receiver}"),
        };
        let mut description = below_root.chain([end]).collect::<Vec<_>>().join(" → ");
        for step in &self.branch().steps {
            let recipient = match step.names() {
                (Kind::Rotation, name) => format!("whoever is on call in {name}"),
                (_, name) => format!("receiver {name}"),
            };
            description.push_str(&format!(", after {} {recipient}", step.after));
        }
        if !self.branch().steps.is_empty() {
            description.push_str(" unless somebody takes it");
        }
        if !self.muted_by.is_empty() {
            description.push_str(&format!(" (muted: {})", self.muted_by.join(", ")));
        }
        if !self.outside.is_empty() {
            description.push_str(&format!(" (only within {})", self.outside.join(" or ")));
        }
        description
    }
}

/// An inhibition that suppresses the alert while its source fires.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MatchedInhibition {
    pub name: Name,
    /// Display name; may be empty.
    pub title: String,
    /// When it applies, in English.
    pub description: String,
}

/// How one alert is routed, and what suppresses it.
#[derive(Debug, Clone, PartialEq)]
pub struct Explanation<'a> {
    /// At least one, since the root matches every alert.
    pub routes: Vec<MatchedRoute<'a>>,
    /// Inhibitions whose target the alert is.
    pub inhibitions: Vec<MatchedInhibition>,
    /// Silences that match it at that instant.
    pub silences: Vec<Name>,
}

impl Explanation<'_> {
    /// Whether nobody would be notified at that instant.
    #[must_use]
    pub fn notifies_nobody(&self) -> bool {
        !self.silences.is_empty() || !self.routes.iter().any(MatchedRoute::active)
    }

    /// Describes all routes in English.
    #[must_use]
    pub fn describe(&self) -> String {
        let descriptions: Vec<String> = self.routes.iter().map(MatchedRoute::describe).collect();
        let descriptions = descriptions.join("; ");
        let silences: Vec<&str> = self.silences.iter().map(Name::as_str).collect();
        match silences.as_slice() {
            [] => descriptions,
            names => format!("silenced by {}; else {descriptions}", names.join(", ")),
        }
    }
}

/// Routes an alert with `labels` at `at` through `tree`, which must have been built from `state`.
///
/// # Errors
/// An invalid matcher. Admission refuses those.
pub fn explain<'a>(
    state: &DeclaredState,
    tree: &'a Branch,
    labels: &Labels,
    at: UnixMs,
) -> Result<Explanation<'a>, MatcherError> {
    let suppression = Suppression::at(state, at);
    Ok(Explanation {
        routes: matched_routes(state, &Matching::of(tree)?, labels, at),
        inhibitions: inhibitions(state, labels)?,
        silences: suppression.silences(labels).filter_map(|it| it.name.parse().ok()).collect(),
    })
}

/// The branches that an alert is routed to, and whether their hours let them notify at `at`.
#[must_use]
pub fn matched_routes<'a>(
    state: &DeclaredState,
    matching: &Matching<'a>,
    labels: &Labels,
    at: UnixMs,
) -> Vec<MatchedRoute<'a>> {
    matching.paths(labels).into_iter().map(|path| matched_route(state, path, at)).collect()
}

fn matched_route<'a>(state: &DeclaredState, path: Vec<&'a Branch>, at: UnixMs) -> MatchedRoute<'a> {
    let timing = path.iter().fold(Timing::default(), |parent, branch| branch.timing.or(&parent));
    let mut muted_by = Vec::new();
    let mut outside = Vec::new();
    if let Some(branch) = path.last() {
        let holding = |name: &&String| holds(state, name, at);
        muted_by = branch.mute_time_intervals.iter().filter(holding).cloned().collect();
        if !branch.active_time_intervals.iter().any(|name| holds(state, name, at)) {
            outside.clone_from(&branch.active_time_intervals);
        }
    }
    MatchedRoute { path, timing, muted_by, outside }
}

/// Whether a branch with these time intervals notifies at `at`.
#[must_use]
pub fn notifies_at(state: &DeclaredState, active: &[String], mute: &[String], at: UnixMs) -> bool {
    let holds = |name: &String| holds(state, name, at);
    !mute.iter().any(holds) && (active.is_empty() || active.iter().any(holds))
}

/// Whether `at` lies in any interval of the `time-interval` with this name.
fn holds(state: &DeclaredState, name: &str, at: UnixMs) -> bool {
    let intervals = state.spec::<TimeInterval>(name).and_then(|it| time_interval::read(it).ok());
    intervals.into_iter().flatten().any(|interval| interval.holds(at))
}

fn inhibitions(
    state: &DeclaredState,
    labels: &Labels,
) -> Result<Vec<MatchedInhibition>, MatcherError> {
    let mut found = Vec::new();
    for resource in state.of(Kind::Inhibition) {
        let Some(inhibition) = resource.spec::<Inhibition>() else { continue };
        let test = |text: &String| Ok(Matcher::parse(text)?.test()?);
        let tests: Vec<_> =
            inhibition.target_matchers.iter().map(test).collect::<Result<_, MatcherError>>()?;
        if all_hold(&tests, labels) {
            found.push(matched_inhibition(resource, inhibition));
        }
    }
    Ok(found)
}

fn matched_inhibition(resource: &Resource, inhibition: &Inhibition) -> MatchedInhibition {
    let source = describe_matchers(&inhibition.source_matchers);
    let mut description = format!("suppressed while an alert fires where {source}");
    let equal = equal(inhibition);
    if !equal.is_empty() {
        description.push_str(&format!("; with the same {}", equal.join(", ")));
    }
    MatchedInhibition { name: resource.name.clone(), title: inhibition.title.clone(), description }
}
