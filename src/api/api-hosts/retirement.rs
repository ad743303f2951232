//! `GET /api/v1/hosts/{name}/retirement`. Clients apply the batch that it returns, so that nothing is removed that
//! they have not shown.

use axum::Json;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::authorize::may_touch;
use watchkeep_model::{
    Kind, Resource,
    host::retirement::{Removal, removals},
    resource::Key,
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::{
    error::Problem,
    extract::{Path, Query, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Read(Kind::Host), routes!(plan_retirement))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
struct RetirementQuery {
    /// Items that stay, with commas between them: `target/shop,job/backup`.
    keep: Option<String>,
}

/// What leaves with a host.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Retirement {
    /// Its objects that the client may change.
    pub items: Vec<RetirementItem>,
    /// The batch for `POST /api/v1/apply` that removes the host, and the items that are not kept.
    #[schema(value_type = Vec<Object>)]
    pub documents: Vec<Value>,
}

/// An object that belongs to a host.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RetirementItem {
    pub kind: String,
    pub name: String,
    /// The titles of the monitors that end.
    pub monitors: Vec<String>,
    /// The projects of these monitors.
    pub projects: Vec<String>,
    /// It also serves other machines, so it is changed and not deleted.
    pub shared: bool,
    /// It is named in `keep`, or such an item needs it.
    pub kept: bool,
}

/// The monitors, jobs, exporters and secrets of a host, and the batch that removes them with it. Changes nothing.
#[utoipa::path(get, path = "/api/v1/hosts/{name}/retirement", tag = "hosts",
    params(("name" = String, Path, description = "Name of the host"), RetirementQuery),
    responses((status = 200, description = "What would be removed", body = Retirement)))]
async fn plan_retirement(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    Query(query): Query<RetirementQuery>,
) -> Result<Json<Retirement>, Problem> {
    let state = deps.unconfined_state();
    let host = state
        .get(Kind::Host, &name)
        .ok_or_else(|| Problem::missing(format!("host `{name:.80}`")))?;
    let is_denied = |key: &Key| may_touch(&state, key, &identity).is_err();
    let all = removals(&state, host, is_denied);
    let mut kept = Vec::new();
    for text in query.keep.as_deref().unwrap_or_default().split_terminator(',') {
        let key = all.iter().map(|it| it.object.key()).find(|it| it.to_string() == text);
        kept.push(key.ok_or_else(|| {
            let message = format!("`{text:.80}` is not the KIND/NAME of an object of this host");
            Problem::invalid(vec![ProblemItem::new("keep", "WK-1005", message)])
        })?);
    }
    let chosen = removals(&state, host, |key| kept.contains(key) || is_denied(key));
    let item = |it: Removal<'_>| RetirementItem {
        kind: it.object.kind.to_string(),
        name: it.object.name.to_string(),
        shared: it.rest.is_some(),
        kept: chosen.iter().all(|other| other.object.key() != it.object.key()),
        monitors: it.monitors,
        projects: it.projects.into_iter().collect(),
    };
    let mut documents = vec![document(host, None)];
    documents.extend(chosen.iter().map(|it| document(it.object, it.rest.as_ref())));
    Ok(Json(Retirement { items: all.into_iter().map(item).collect(), documents }))
}

fn document(object: &Resource, rest: Option<&Value>) -> Value {
    let Resource { kind, name, labels, .. } = object;
    let revision = object.revision.0.to_string();
    match rest {
        Some(spec) => {
            json!({"kind": kind, "name": name, "if_match": revision, "labels": labels, "spec": spec})
        }
        None => json!({"kind": kind, "name": name, "if_match": revision, "delete": true}),
    }
}
