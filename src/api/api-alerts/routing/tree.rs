//! The current route tree.

use super::part::{From, Part};
use serde::Serialize;
use watchkeep_render::routing::{self, Branch, Timing};
use watchkeep_web::{error::Problem, extract::ScopedDeps};

/// One branch of the route tree. An alert goes to the first child that matches it, and to later ones while `continue`
/// is set. The branch itself notifies only if no child matches.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct RouteNode {
    /// Its source.
    part: Part,
    /// Who is notified; none = nobody.
    receiver: Option<String>,
    /// Its matchers, in English.
    words: String,
    /// As written to Alertmanager.
    matchers: Vec<String>,
    /// The object that declares it; none for the default receiver.
    from: Option<From>,
    /// The labels by which alerts are grouped; may be inherited.
    group_by: Vec<String>,
    /// Alertmanager duration; may be inherited.
    group_wait: String,
    /// Alertmanager duration; may be inherited.
    group_interval: String,
    /// Alertmanager duration; may be inherited.
    repeat_interval: String,
    /// Goes on to the next branch after a match.
    #[serde(rename = "continue")]
    continue_: bool,
    /// Time intervals during which it is muted.
    mute_time_intervals: Vec<String>,
    /// Time intervals during which it notifies; empty = always.
    active_time_intervals: Vec<String>,
    /// Tried in this order, before the branch itself.
    #[schema(no_recursion)]
    children: Vec<Self>,
}

/// The route tree, made from settings, routes, policies and teams.
#[utoipa::path(get, path = "/api/v1/routes/tree", tag = "alerts",
    responses((status = 200, description = "The root with all below it", body = RouteNode)))]
pub(super) async fn routes_tree(
    ScopedDeps(deps): ScopedDeps,
) -> Result<axum::Json<RouteNode>, Problem> {
    let tree =
        routing::tree(&deps.state()).map_err(|error| Problem::internal(error.to_string()))?;
    Ok(axum::Json(node(&tree, &Timing::default())))
}

fn node(branch: &Branch, inherited: &Timing) -> RouteNode {
    let timing = branch.timing.or(inherited);
    RouteNode {
        part: Part::of(branch),
        receiver: branch.receiver.clone(),
        words: routing::describe_matchers(&branch.matchers),
        matchers: branch.matchers.clone(),
        from: From::of(branch),
        continue_: branch.continue_,
        mute_time_intervals: branch.mute_time_intervals.clone(),
        active_time_intervals: branch.active_time_intervals.clone(),
        children: branch.children.iter().map(|child| node(child, &timing)).collect(),
        group_by: timing.group_by.unwrap_or_default(),
        group_wait: timing.group_wait.unwrap_or_default(),
        group_interval: timing.group_interval.unwrap_or_default(),
        repeat_interval: timing.repeat_interval.unwrap_or_default(),
    }
}
