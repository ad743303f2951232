//! `/api/v1/level`: shows and raises the feature level. Raising it ends the possibility to go back after an upgrade.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_membership::level::{self, Binaries, Binary, RollbackWindow, Step};
use watchkeep_model::{
    Kind, NodeId,
    audit::Verb,
    cluster::DeclaredState,
    level::{FEATURE_LEVEL, LATER},
    spec::RoleName,
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::WriteError;
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// A node that has not reported for this long may run any binary.
const FRESH_MS: u64 = 10_000;
const MAX_WAIT_S: u64 = 365 * 24 * 3600;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(show))
        .add(Policy::Role(RoleName::Admin), routes!(confirm, pace))
}

/// The feature level: what the nodes of a cluster may write for each other to read.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Level {
    /// The cluster's level: that of the oldest binary that may run in it.
    pub level: u32,
    /// The highest level that the responding node's binary knows.
    pub newest: u32,
    /// The pending step, if there is one.
    pub next: Option<LevelStep>,
    /// Seconds after the last change of a binary until the level rises automatically; none = only when confirmed.
    pub wait_s: Option<u64>,
}

/// A pending rise of the level, which waits for its confirmation or its time.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct LevelStep {
    /// Feature level after it.
    pub level: u32,
    /// Kinds of objects that can be declared after it.
    pub kinds: Vec<String>,
    /// Fields that can be used after it: `channel: proxy`.
    pub fields: Vec<String>,
    /// What is no longer possible after it, in a sentence.
    pub ends: String,
    /// Nodes that cannot follow yet; it can be confirmed when there are none.
    pub behind: Vec<LevelBehind>,
    /// When it happens automatically, provided that no node is behind and no binary changes; none = never, or not known yet.
    pub rises: Option<String>,
}

/// A node that a step waits for.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct LevelBehind {
    pub id: String,
    pub name: String,
    /// Highest feature level that its binary knows; none = it does not respond.
    pub level: Option<u32>,
}

/// The confirmation of a step.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LevelConfirmed {
    /// Feature level after it, as shown.
    level: u32,
}

/// How long going back stays possible after an upgrade.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LevelPace {
    /// Seconds after the last change of a binary until the level rises automatically, up to a year; null = only when
    /// confirmed.
    #[serde(deserialize_with = "Option::deserialize")]
    wait_s: Option<u64>,
}

/// The feature level, and the pending step with its consequences.
#[utoipa::path(get, path = "/api/v1/level", tag = "cluster",
    responses((status = 200, description = "The feature level", body = Level)))]
async fn show(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<Level>, Problem> {
    current_level(&deps)
}

/// Confirm the pending step. Its features become usable, and no node can go back to an older binary.
#[utoipa::path(post, path = "/api/v1/level", tag = "cluster", request_body = LevelConfirmed,
    responses((status = 200, description = "Taken, or taken before", body = Level)))]
async fn confirm(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(LevelConfirmed { level: wanted }): Json<LevelConfirmed>,
) -> Result<axum::Json<Level>, Problem> {
    let state = deps.state();
    if wanted == state.meta.feature_level {
        return current_level(&deps);
    }
    let (_, pace) = level::rollback_window(&deps.store)?;
    let now = state.meta.feature_level;
    let includes_wanted = |step: &Step| (now + 1..=step.level).contains(&wanted);
    let Some(step) = level::next(&state, &binaries(&deps), &pace).filter(includes_wanted) else {
        return Err(conflict(format!(
            "there is no pending step to level {wanted}: the cluster is at {now}"
        )));
    };
    if !step.behind.is_empty() {
        let behind = behind(&state, &step);
        let reasons = behind.iter().map(|node| match node.level {
            Some(level) => format!("{} runs a binary that only knows level {level}", node.name),
            None => format!("{} does not answer", node.name),
        });
        return Err(conflict(reasons.collect::<Vec<_>>().join("; ")));
    }
    let (unchanged, put) =
        level::raise(&deps.store, wanted).map_err(|error| conflict(format!("{error:#}")))?;
    let note = identity.note(Verb::LevelRaise).about(format!("level/{wanted}"));
    let why = format!("feature level {wanted} confirmed");
    match deps.write(&identity.actor, &why, vec![unchanged], vec![put, (&note).into()]).await {
        Ok(_) => {}
        Err(WriteError::Precondition(_)) => {
            return Err(conflict("the cluster has just changed".to_owned()));
        }
        Err(error) => return Err(error.into()),
    }
    tracing::warn!(actor = identity.actor, level = wanted, "feature level confirmed");
    current_level(&deps)
}

/// Set how long after the last change of a binary the level rises automatically.
#[utoipa::path(put, path = "/api/v1/level", tag = "cluster", request_body = LevelPace,
    responses((status = 200, description = "Set", body = Level)))]
async fn pace(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(LevelPace { wait_s }): Json<LevelPace>,
) -> Result<axum::Json<Level>, Problem> {
    if wait_s.is_some_and(|wait| wait > MAX_WAIT_S) {
        let what = format!("must be at most {MAX_WAIT_S} (a year), or null");
        return Err(Problem::invalid(vec![ProblemItem::new("wait_s", "WK-1005", what)]));
    }
    let why = wait_s.map_or("only when confirmed".to_owned(), |wait| format!("after {wait} s"));
    loop {
        let (unchanged, before) = level::rollback_window(&deps.store)?;
        if before.wait_s == wait_s {
            return current_level(&deps);
        }
        let put = level::put_rollback_window(&RollbackWindow { wait_s, ..before });
        let put = put.map_err(|error| Problem::internal(error.to_string()))?;
        let mut note = identity.note(Verb::LevelRaise).about("level");
        note.why.clone_from(&why);
        match deps.write(&identity.actor, &why, vec![unchanged], vec![put, (&note).into()]).await {
            Ok(_) => return current_level(&deps),
            // The leader has recorded a change of a binary meanwhile.
            Err(WriteError::Precondition(_)) => {}
            Err(error) => return Err(error.into()),
        }
    }
}

fn conflict(detail: String) -> Problem {
    Problem::new(StatusCode::CONFLICT, "WK-2012", detail)
}

fn current_level(deps: &Deps) -> Result<axum::Json<Level>, Problem> {
    let state = deps.state();
    let (_, pace) = level::rollback_window(&deps.store)?;
    let next = level::next(&state, &binaries(deps), &pace);
    Ok(axum::Json(Level {
        level: state.meta.feature_level,
        newest: FEATURE_LEVEL,
        next: next.map(|step| describe(&state, &step)),
        wait_s: pace.wait_s,
    }))
}

/// The binaries of the nodes that have reported recently.
fn binaries(deps: &Deps) -> Binaries {
    let fresh = deps.cluster.nodes().into_iter();
    let fresh = fresh.filter(|node| node.status.id == deps.node || node.age_ms < FRESH_MS);
    let binary = |node: watchkeep_web::deps::ObservedNode| {
        (node.status.id, Binary { level: node.status.level, version: node.status.version })
    };
    fresh.map(binary).collect()
}

fn behind(state: &DeclaredState, step: &Step) -> Vec<LevelBehind> {
    let line = |(id, level): &(NodeId, Option<u32>)| LevelBehind {
        id: id.to_string(),
        name: state.members.get(id).map(|member| member.name.clone()).unwrap_or_default(),
        level: *level,
    };
    step.behind.iter().map(line).collect()
}

fn describe(state: &DeclaredState, step: &Step) -> LevelStep {
    let new = state.meta.feature_level + 1..=step.level;
    let kinds = Kind::ALL.iter().filter(|kind| new.contains(&kind.since_level()));
    let fields = LATER.iter().filter(|later| new.contains(&later.since));
    LevelStep {
        level: step.level,
        kinds: kinds.map(ToString::to_string).collect(),
        fields: fields.map(ToString::to_string).collect(),
        ends: format!(
            "No node can go back to a binary that knows only level {} any more.",
            step.level - 1
        ),
        behind: behind(state, step),
        rises: step.rises.filter(|_| step.behind.is_empty()).map(|at| at.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn never_must_be_an_explicit_null() {
        let read = serde_json::from_str::<LevelPace>;
        assert_eq!(read(r#"{"wait_s": null}"#).unwrap().wait_s, None);
        assert_eq!(read(r#"{"wait_s": 5}"#).unwrap().wait_s, Some(5));
        assert!(read("{}").is_err());
    }
}
