//! `POST /api/v1/packs/{pack}/alerts`: adds the alerts of a pack for monitors that exist already.

use super::packs::{MonitorQuery, find};
use axum::{
    http::request::Parts,
    response::{IntoResponse as _, Response},
};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Expect, Put, Request, packs::OfferedPacks};
use watchkeep_model::resource::Declared;
use watchkeep_web::{
    change::{self, Author},
    context::INDEX,
    deps::WRITE_DEADLINE,
    error::Problem,
    extract::{Path, Query, ScopedDeps, flag},
    preferences,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::apply::{self, Applied};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::WriteSome, routes!(add_pack_alerts))
}

/// Add the missing rule groups of a pack. In a group that exists, the rules that report an outage are restored.
#[utoipa::path(post, path = "/api/v1/packs/{pack}/alerts", tag = "packs",
    params(("pack" = String, Path, description = "Name of the pack"), MonitorQuery),
    responses((status = 200, description = "Done, or what would be done", body = Applied)))]
async fn add_pack_alerts(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    Query(query): Query<MonitorQuery>,
    parts: Parts,
) -> Result<Response, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let author = Author::of(identity, &parts)?;
    let language = preferences::language(&deps, &author.identity, &parts.headers, query.language);
    if !dry_run {
        deps.store.barrier(WRITE_DEADLINE).await?;
    }
    let (offered, state) = (OfferedPacks::read(&deps.store)?, deps.unconfined_state());
    let pack = find(&offered, &name)?;
    let missing = pack.missing_alerts(&state, language);
    let missing = missing.map_err(|error| Problem::internal(error.to_string()))?;
    let put = |declared: Declared| {
        let stored = state.get(declared.kind, declared.name.as_str());
        let expect = stored.map_or(Expect::Any, |it| Expect::Revision(it.revision));
        Put { expect, ..Put::new(declared) }
    };
    let puts = missing.into_iter().map(put).collect();
    let request = Request { puts, ..author.request(&format!("adds the alerts of {}", pack.name)) };
    let outcome = match dry_run {
        true => change::dry_run(&deps, &author, request).await?,
        false => change::submit(&deps, &author, request).await?,
    };
    let index = outcome.written.as_ref().map(|written| written.index.to_string());
    let applied = axum::Json(apply::applied(&deps, dry_run, index.clone(), outcome).await?);
    Ok((index.map(|index| [(INDEX, index)]), applied).into_response())
}
