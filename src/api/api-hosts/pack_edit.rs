//! `/api/v1/packs/{pack}/services/{service}`: the form that made a service, to read and to change.

use super::{
    pack_list::objects_of,
    pack_trial,
    packs::{
        MonitorOutcome, MonitorQuery, choices, find, invalid_fields, respond, secret_rows,
        unknown_hosts,
    },
};
use axum::{
    Json,
    extract::{FromRequest as _, State},
    response::Response,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Delete, Expect, Put, packs::OfferedPacks, recipients::Choice};
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    label::DIMENSIONS,
    resource::{Declared, Key},
    spec::{Exporter, RoleName},
};
use watchkeep_pack::{FormChange, InputValue, Pack};
use watchkeep_web::{
    AppState,
    change::{self, Author},
    deps::WRITE_DEADLINE,
    error::Problem,
    extract::{Path, Query, ScopedDeps, SecretJson, flag},
    preferences,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(service_form))
        .add(Policy::WriteSome, routes!(edit_service))
}

/// The form of a service, read back from its objects.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ServiceForm {
    /// Empty if its monitors are called by their addresses.
    pub title: String,
    /// By field: a text, or a list of texts.
    #[schema(value_type = Object)]
    pub values: BTreeMap<String, InputValue>,
    /// Fields that are stored in a secret, and cannot be shown.
    pub sealed: Vec<String>,
}

/// Fields that are left out stay as they are; empty ones are cleared. Never printed.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
struct ServiceChange {
    /// The display name.
    #[serde(default)]
    title: Option<String>,
    #[serde(default)]
    #[schema(value_type = Object)]
    values: BTreeMap<String, InputValue>,
    /// Passwords, by field.
    #[serde(default)]
    secrets: BTreeMap<String, String>,
    /// Who gets its alerts, as `recipients` in `apply`.
    #[serde(default)]
    #[schema(value_type = Option<Object>)]
    recipients: Option<Choice>,
    /// In a dry run: the nodes try to log in, if they are to run the exporter.
    #[serde(default)]
    try_login: bool,
}

/// 404 unless the client sees the object that declares its monitors.
fn visible_service(visible: &DeclaredState, pack: &Pack, service: &str) -> Result<Name, Problem> {
    let is_seen = objects_of(visible, pack, service).iter().any(|it| it.kind != Kind::Secret);
    service.parse().ok().filter(|_| is_seen).ok_or_else(|| unknown_service(pack, service))
}

pub(super) fn unknown_service(pack: &Pack, service: &str) -> Problem {
    Problem::missing(format!(
        "service `{service:.80}` of {}; one address of a list needs `watchkeep monitor edit --separate` first",
        pack.name
    ))
}

/// The form of a service, filled in.
#[utoipa::path(get, path = "/api/v1/packs/{pack}/services/{service}", tag = "packs",
    params(("pack" = String, Path, description = "Name of the pack"), ("service" = String, Path, description = "Its id")),
    responses((status = 200, description = "Without its secrets", body = ServiceForm)))]
async fn service_form(
    ScopedDeps(deps): ScopedDeps,
    Path((pack, service)): Path<(String, String)>,
) -> Result<Json<ServiceForm>, Problem> {
    let offered = OfferedPacks::read(&deps.store)?;
    let visible = deps.state();
    let pack = find(&offered, &pack)?;
    visible_service(&visible, pack, &service)?;
    let form = pack.stored_form(&service, &objects_of(&visible, pack, &service));
    Ok(Json(ServiceForm {
        title: form.title,
        values: form.values,
        sealed: form.sealed.into_iter().collect(),
    }))
}

/// Change a service through its form. Its id, its history and its open alerts stay.
#[utoipa::path(patch, path = "/api/v1/packs/{pack}/services/{service}", tag = "packs",
    params(("pack" = String, Path, description = "Name of the pack"),
        ("service" = String, Path, description = "Its id"), MonitorQuery),
    request_body = ServiceChange,
    responses((status = 200, description = "Done, or what would be done", body = MonitorOutcome)))]
async fn edit_service(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path((pack, service)): Path<(String, String)>,
    Query(query): Query<MonitorQuery>,
    request: axum::extract::Request,
) -> Result<Response, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let language = preferences::language(&deps, &author.identity, &parts.headers, query.language);
    let request = axum::extract::Request::from_parts(parts, body);
    let SecretJson(ServiceChange { title, values, secrets, recipients, try_login }) =
        SecretJson::from_request(request, &state).await?;
    deps.store.barrier(WRITE_DEADLINE).await?;
    let offered = OfferedPacks::read(&deps.store)?;
    let declared = deps.state();
    let pack = find(&offered, &pack)?;
    let service = visible_service(&declared, pack, &service)?;
    let secrets = secrets.into_iter().map(|(field, value)| (field, Secret::new(value))).collect();
    let current = objects_of(&declared, pack, service.as_str());
    let mut edit = pack
        .edit(&service, &current, FormChange { title, values, secrets }, language)
        .map_err(invalid_fields)?;
    keep_host_labels(&deps.unconfined_state(), &mut edit.puts);

    let mut batch = author.request(&format!("changes {service}"));
    if !dry_run {
        batch.rows.extend(secret_rows(
            &deps,
            (&edit.puts, &edit.values),
            batch.at,
            &author.identity,
        )?);
    }
    batch.new_values = edit
        .values
        .iter()
        .map(|(name, _)| Key { kind: Kind::Secret, name: name.clone() })
        .collect();
    let unknown = unknown_hosts(&deps.unconfined_state(), &edit.puts);
    let expect = |key: &Key| {
        current
            .iter()
            .find(|it| it.key() == *key)
            .map_or(Expect::Absent, |it| Expect::Revision(it.revision))
    };
    batch.puts = edit
        .puts
        .into_iter()
        .map(Put::new)
        .map(|put| Put { expect: expect(&put.key()), ..put })
        .collect();
    batch.deletes =
        edit.deletes.into_iter().map(|key| Delete { expect: expect(&key), key }).collect();
    let written = batch.puts.iter().map(Put::key);
    let stored = current.iter().copied().map(Resource::key);
    batch.choices = choices(written.chain(stored), recipients);
    if !unknown.is_empty() {
        // Authorization comes first: only who may change the exporter learns which hosts exist.
        change::dry_run(&deps, &author, batch).await?;
        return Err(Problem::invalid(unknown));
    }
    let mut outcome = match dry_run {
        true => change::dry_run(&deps, &author, batch).await?,
        false => change::submit(&deps, &author, batch).await?,
    };
    outcome
        .warnings
        .extend(edit.kept.iter().map(|path| format!("{path} was changed by hand, and stays so")));
    let logins = match dry_run && try_login {
        true => pack_trial::run(&deps, (pack, &service), &outcome, &edit.values).await,
        false => None,
    };
    respond(&deps, &service, dry_run, outcome, logins).await
}

/// Copies the dimensions of the host that an exporter leaves. Setting its `project` instead would give that project's
/// members its password.
fn keep_host_labels(state: &DeclaredState, puts: &mut [Declared]) {
    for exporter in puts.iter_mut().filter(|it| it.kind == Kind::Exporter) {
        let was_on_host =
            state.spec::<Exporter>(exporter.name.as_str()).is_some_and(|it| !it.central);
        let name = exporter.spec["moved_from"].as_str().filter(|_| was_on_host);
        let Some(host) = name.and_then(|name| state.get(Kind::Host, name)) else { continue };
        let mut labels = host.labels.clone();
        labels.retain(|name, _| DIMENSIONS.contains(&name.as_str()));
        if !labels.is_empty() {
            exporter.spec["moved_labels"] = labels.into_iter().collect();
        }
    }
}
