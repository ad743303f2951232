//! One route of a subject's alerts, in fields from which the portal makes a sentence.

use serde::Serialize;
use watchkeep_admission::recipients::{Routes, is_reachable, title};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    matcher::{Matcher, Op},
    re2,
    spec::PolicyStep,
};
use watchkeep_render::routing::{PossibleRoute, Source};

/// Where some or all alerts of a subject go.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct RecipientRoute {
    origin: RecipientOrigin,
    /// The title of the policy, route or team; empty if the client may not see it.
    origin_title: String,
    /// The receiver's title; empty = nobody.
    title: String,
    /// Who is notified next, as long as nobody acknowledges the alert.
    steps: Vec<RecipientStep>,
    /// It takes only these severities; empty = all.
    severities: Vec<String>,
    /// It has further conditions.
    partial: bool,
    /// It notifies only at certain times.
    timed: bool,
    /// It is tried before the subject's own choice.
    earlier: bool,
    /// Its alerts also go on to later policies.
    continues: bool,
    /// One of its recipients has no usable address.
    unreachable: bool,
}

/// What decides on a route: the subject's `own` choice, its `project`'s, any other `policy` or route, the project's
/// `team`, or the `default`.
#[derive(Serialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RecipientOrigin {
    Own,
    Project,
    Policy,
    Team,
    Default,
}

/// An escalation step.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct RecipientStep {
    /// The delay after the previous notification: `10m`.
    after: String,
    title: String,
}

impl RecipientRoute {
    pub(super) const fn is_default(&self) -> bool {
        matches!(self.origin, RecipientOrigin::Default)
    }

    pub(super) fn of(
        state: &DeclaredState,
        visible: &DeclaredState,
        routes: &Routes<'_>,
        route: &PossibleRoute<'_>,
    ) -> Self {
        let top = route.top;
        let leaf = route.leaf;
        let origin = match top.source {
            Source::Default => RecipientOrigin::Default,
            Source::Team { .. } => RecipientOrigin::Team,
            _ if routes.is_own(top) => RecipientOrigin::Own,
            _ if routes.chosen_for(top) == Some(Kind::Project) => RecipientOrigin::Project,
            _ => RecipientOrigin::Policy,
        };
        let object = top.source.object().and_then(|(kind, name)| visible.get(kind, name.as_str()));
        let step = |step: &PolicyStep| {
            let (kind, name) = step.names();
            RecipientStep { after: step.after.clone(), title: title(state, kind, name) }
        };
        let first = leaf.receiver.as_deref().map(|name| (Kind::Receiver, name));
        let severities = route.conditions.iter().rev().find_map(|text| severities(text));
        Self {
            origin,
            origin_title: object.map(|_| top.title()).unwrap_or_default(),
            title: first.map(|(kind, name)| title(state, kind, name)).unwrap_or_default(),
            steps: leaf.steps.iter().map(step).collect(),
            partial: route.conditions.len() > usize::from(severities.is_some()),
            severities: severities.unwrap_or_default(),
            timed: !leaf.active_time_intervals.is_empty() || !leaf.mute_time_intervals.is_empty(),
            earlier: routes.is_earlier(top),
            continues: top.continue_,
            unreachable: leaf
                .steps
                .iter()
                .map(PolicyStep::names)
                .chain(first)
                .any(|(kind, name)| !is_reachable(state, kind, name)),
        }
    }
}

fn severities(matcher: &str) -> Option<Vec<String>> {
    let matcher = Matcher::parse(matcher).ok().filter(|it| it.name == "severity")?;
    match matcher.op {
        Op::Equal => Some(vec![matcher.value]),
        Op::Regex => re2::alternatives(&matcher.value),
        Op::NotEqual | Op::NotRegex => None,
    }
}
