//! `DELETE /api/v1/packs/{pack}/services/{service}`: removes the objects of a service.

use super::{
    pack_list::{objects, services},
    packs::find,
};
use axum::{
    http::StatusCode,
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use std::collections::BTreeSet;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{
    Delete, Expect, Request, authorize::may_touch, pack_alerts::Record, packs::OfferedPacks,
};
use watchkeep_model::{
    Kind, Resource, cluster::DeclaredState, reference::references, resource::Key,
};
use watchkeep_pack::{PACK, Pack, PacksInUse, SERVICE};
use watchkeep_store::command::Change;
use watchkeep_web::{
    change::{self, Author},
    context::INDEX,
    deps::WRITE_DEADLINE,
    error::Problem,
    extract::{Path, Query, ScopedDeps, flag},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::{
    apply::{self, Applied},
    unalerted,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::WriteSome, routes!(stop_monitoring))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct StopQuery {
    /// `true`: reports what would be removed, and removes nothing.
    dry_run: Option<String>,
}

/// Stop monitoring a service. Its objects are removed, and with the last monitor of a pack also the shared ones.
#[utoipa::path(delete, path = "/api/v1/packs/{pack}/services/{service}", tag = "packs",
    params(("pack" = String, Path, description = "Name of the pack"),
        ("service" = String, Path, description = "What it is called"), StopQuery),
    responses((status = 200, description = "What would go", body = Applied),
        (status = 204, description = "Nothing of it is left")))]
async fn stop_monitoring(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path((pack, service)): Path<(String, String)>,
    Query(query): Query<StopQuery>,
    request: axum::extract::Request,
) -> Result<Response, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let (parts, _) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    // The service may just have been declared through another node.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let offered = OfferedPacks::read(&deps.store)?;
    let pack = find(&offered, &pack)?;
    let visible = services(&deps.state());
    let own = visible.get(pack.name.as_str()).and_then(|services| services.get(&service));
    let Some(own) = own else {
        return Err(super::pack_edit::unknown_service(pack, &service));
    };
    let state = deps.unconfined_state();
    let mut removed: BTreeSet<Key> = own.iter().cloned().collect();
    let record = add_shared(&state, pack, &author.identity, &mut removed);
    let deletes = removed.into_iter().map(|key| Delete { key, expect: Expect::Any }).collect();
    let why = format!("no longer monitors {service}");
    let mut request = Request { deletes, ..author.request(&why) };
    request.rows.extend(record);
    if dry_run {
        let outcome = change::dry_run(&deps, &author, request).await?;
        let applied = apply::applied(&deps, true, None, outcome).await?;
        return Ok(axum::Json(applied).into_response());
    }
    let outcome = change::submit(&deps, &author, request).await?;
    let index = outcome.written.as_ref().map(|it| [(INDEX, it.index.to_string())]);
    Ok((StatusCode::NO_CONTENT, index, unalerted::headers(&deps, outcome).await?).into_response())
}

/// Adds the pack's shared objects if its last services are `removed`. Returns the row to write with that.
pub(super) fn add_shared(
    state: &DeclaredState,
    pack: &Pack,
    identity: &Identity,
    removed: &mut BTreeSet<Key>,
) -> Option<Change> {
    let of_pack = services(state).remove(pack.name.as_str()).unwrap_or_default();
    let ends_all = of_pack.values().all(|keys| keys.iter().any(|key| removed.contains(key)));
    let is_last = !PacksInUse::of(&state.without(&*removed)).0.contains_key(pack.name.as_str());
    if ends_all && (is_last || pack.is_single()) {
        let left = unused(state, pack, removed);
        removed.extend(left.into_iter().filter(|key| may_touch(state, key, identity).is_ok()));
    }
    let removes_rules = removed.iter().any(|key| key.kind == Kind::RuleGroup);
    (is_last && removes_rules).then(|| Record::remove(pack))
}

/// The pack's shared objects that nothing refers to once `removed` are gone.
fn unused(state: &DeclaredState, pack: &Pack, removed: &BTreeSet<Key>) -> BTreeSet<Key> {
    let of_pack = |object: &&Resource| {
        object.labels.get(PACK).is_some_and(|it| it == pack.name.as_str())
            && !object.labels.contains_key(SERVICE)
    };
    let mut left: BTreeSet<Key> = objects(state).filter(of_pack).map(Resource::key).collect();
    let stays = objects(state).filter(|object| !removed.contains(&object.key()));
    let used: BTreeSet<Key> = stays
        .filter(|object| !left.contains(&object.key()))
        .flat_map(|object| references(object.kind, &object.spec))
        .filter_map(|reference| reference.key())
        .collect();
    left.retain(|key| !used.contains(key));
    left
}
