//! `/api/v1/observed/sources`: the state of each discovery source.
//! `POST /api/v1/sources/NAME/pull`: pulls one now, optionally even if that removes many targets.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_discovery::rows::{self, Pull, PullRequest};
use watchkeep_model::Kind;
use watchkeep_web::{
    error::Problem,
    extract::{Path, Query, ScopedDeps, flag},
    open::Open,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Read(Kind::Source), routes!(observed_sources))
        .add(Policy::Write(Kind::Source), routes!(pull_source))
}

/// How the last pull of a source went.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum SourceState {
    /// The targets match its list.
    Current,
    /// It has not been pulled yet.
    Unknown,
    /// A part of its list was refused.
    Partial,
    /// Nothing was changed, because too many targets would be removed.
    Held,
    /// Its list could not be read.
    Failed,
}

/// A source as the leader sees it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ObservedSource {
    /// Name of the `source`.
    pub name: String,
    /// The result of the last pull.
    #[schema(value_type = SourceState)]
    pub state: Open<SourceState>,
    /// When it was last pulled, RFC 3339.
    pub at: Option<String>,
    /// When targets last changed because of it, RFC 3339.
    pub changed_at: Option<String>,
    /// Targets in its list.
    pub found: usize,
    /// Targets that the last change made.
    pub added: usize,
    /// Targets that the last change changed.
    pub changed: usize,
    /// Targets that the last change removed.
    pub removed: usize,
    /// Fields that users have changed, and that are kept.
    pub stays: usize,
    /// How many targets the held list would remove; none if no list is held.
    pub would_remove: Option<usize>,
    pub errors: Vec<String>,
    /// How its list was understood, where that had to be guessed.
    pub notes: Vec<String>,
}

impl ObservedSource {
    fn new(name: &str, pull: Option<Pull>) -> Self {
        let state = match &pull {
            None => SourceState::Unknown,
            Some(pull) if !pull.is_read => SourceState::Failed,
            Some(pull) if pull.held.is_some() => SourceState::Held,
            Some(pull) if !pull.errors.is_empty() => SourceState::Partial,
            Some(_) => SourceState::Current,
        };
        let at = pull.as_ref().map(|pull| pull.at.to_string());
        let pull = pull.unwrap_or_default();
        Self {
            name: name.to_owned(),
            state: state.into(),
            at,
            changed_at: pull.changed_at.map(|at| at.to_string()),
            found: pull.found,
            added: pull.added,
            changed: pull.changed,
            removed: pull.removed,
            stays: pull.stays,
            would_remove: pull.held.map(|held| held.gone),
            errors: pull.errors,
            notes: pull.notes,
        }
    }
}

/// Sources, and the results of their last pulls.
#[utoipa::path(get, path = "/api/v1/observed/sources", tag = "sources",
    responses((status = 200, description = "By name", body = Vec<ObservedSource>)))]
async fn observed_sources(
    ScopedDeps(deps): ScopedDeps,
) -> Result<axum::Json<Vec<ObservedSource>>, Problem> {
    let state = deps.state();
    let sources = state.of(Kind::Source).map(|source| {
        let name = source.name.as_str();
        Ok(ObservedSource::new(name, rows::pulled(&deps.store, name)?))
    });
    Ok(axum::Json(sources.collect::<Result<_, Problem>>()?))
}

#[derive(Debug, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct PullQuery {
    /// `true`: apply its list, however many targets that removes.
    #[serde(default)]
    let_pass: Option<String>,
}

/// Have the leader pull a source now.
#[utoipa::path(post, path = "/api/v1/sources/{name}/pull", tag = "sources",
    params(("name" = String, Path, description = "Name of the source"), PullQuery),
    responses((status = 202, description = "It is asked within seconds")))]
async fn pull_source(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    Query(query): Query<PullQuery>,
) -> Result<StatusCode, Problem> {
    let let_pass = flag("let_pass", query.let_pass.as_deref())?;
    if deps.state().get(Kind::Source, &name).is_none() {
        return Err(Problem::missing(format!("{}/{name}", Kind::Source)));
    }
    let request = PullRequest { by: identity.actor.clone(), let_pass };
    let request = request.put(&name).map_err(|error| Problem::internal(error.to_string()))?;
    let why = if let_pass { "a list may pass" } else { "a source is to be asked" };
    deps.write(&identity.actor, why, Vec::new(), vec![request]).await?;
    Ok(StatusCode::ACCEPTED)
}
