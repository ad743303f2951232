//! `POST /api/v1/packs/{pack}/update`: takes the newer version of a pack that a bundle has brought.

use super::packs::find;
use axum::{
    http::{StatusCode, request::Parts},
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Put, Request, packs::OfferedPacks};
use watchkeep_model::{Kind, resource::Declared};
use watchkeep_web::{
    change::{self, Author},
    context::INDEX,
    error::Problem,
    extract::{Path, Query, ScopedDeps, flag},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::apply::{self, Applied};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Write(Kind::PackDefinition), routes!(update_pack))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
struct UpdateQuery {
    /// `true`: returns the plan, writes nothing.
    dry_run: Option<String>,
}

/// Update a pack and the objects that it made. What people have changed in them stays, and is named in `warnings`.
#[utoipa::path(post, path = "/api/v1/packs/{pack}/update", tag = "packs",
    params(("pack" = String, Path, description = "Name of the pack"), UpdateQuery),
    responses((status = 200, description = "Done, or what would be done", body = Applied)))]
async fn update_pack(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    Query(query): Query<UpdateQuery>,
    parts: Parts,
) -> Result<Response, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let author = Author::of(identity, &parts)?;
    let offered = OfferedPacks::read(&deps.store)?;
    let name = find(&offered, &name)?.name.as_str();
    let Some((version, definition)) = offered.update(name) else {
        let detail = format!("no bundle has a newer version of the pack {name}");
        return Err(Problem::new(StatusCode::CONFLICT, "WK-2015", detail));
    };
    let labels =
        deps.unconfined_state().get(Kind::PackDefinition, name).map(|it| it.labels.clone());
    let puts =
        vec![Put::new(Declared { labels: labels.unwrap_or_default(), ..definition.clone() })];
    let request =
        Request { puts, ..author.request(&format!("updates the pack {name} to {version}")) };
    let outcome = match dry_run {
        true => change::dry_run(&deps, &author, request).await?,
        false => change::submit(&deps, &author, request).await?,
    };
    let index = outcome.written.as_ref().map(|written| written.index.to_string());
    let applied = axum::Json(apply::applied(&deps, dry_run, index.clone(), outcome).await?);
    Ok((index.map(|index| [(INDEX, index)]), applied).into_response())
}
