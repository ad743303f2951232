//! `/api/v1/packs/{pack}/services`: adds and removes a service. A service is the set of objects that a pack declares for
//! one monitored thing; they are created together and removed together.

use super::{
    default_project,
    pack_list::{objects, services},
};
use axum::{
    extract::{FromRequest as _, State},
    http::StatusCode,
    response::{IntoResponse as _, Response},
};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{
    Delete, Expect, Outcome, Put, Request,
    authorize::may_touch,
    pack_alerts::{self, Record},
    packs::OfferedPacks,
    recipients::{Choice, Subject},
};
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind, Name, Resource, UnixMs,
    audit::Verb,
    cluster::DeclaredState,
    language::Language,
    reference::references,
    resource::{Declared, Key},
};
use watchkeep_notify::secret::SecretError;
use watchkeep_pack::{
    self as pack, Declaration, InputValue, MONITOR_KINDS, PACK, Pack, Packs, SERVICE,
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::command::Change;
use watchkeep_web::{
    AppState,
    change::{self, Author},
    context::INDEX,
    deps::{Deps, WRITE_DEADLINE},
    error::Problem,
    extract::{Path, Query, ScopedDeps, SecretJson, flag},
    preferences,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::apply::{self, Applied};
use watchkeep_web_alerts::notifier;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::WriteSome, routes!(monitor)).add(Policy::WriteSome, routes!(stop_monitoring))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct MonitorQuery {
    /// `true`: reports what would happen, and writes nothing.
    pub(super) dry_run: Option<String>,
    /// `en` or `zh`, for texts of alerts and graphs; else the account's, else the browser's.
    #[param(value_type = Option<String>)]
    pub(super) language: Option<Language>,
}

/// A filled-in form. Never printed.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Monitored {
    /// Its id; else that is derived from the title, or from the pack and the place.
    #[serde(default)]
    name: Option<String>,
    /// The display name, in any script.
    #[serde(default)]
    title: String,
    /// What was filled in, by field: a text, or a list of texts.
    #[serde(default)]
    #[schema(value_type = Object)]
    values: BTreeMap<String, InputValue>,
    /// Passwords, by field. They become values of secrets and are never shown again.
    #[serde(default)]
    secrets: BTreeMap<String, String>,
    /// Who gets its alerts, as `recipients` in `apply`.
    #[serde(default)]
    #[schema(value_type = Option<Object>)]
    recipients: Option<Choice>,
}

/// The result of adding or changing a service, or of its dry run.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct MonitorOutcome {
    /// Its id.
    service: String,
    /// The changed objects and the affected components.
    #[serde(flatten)]
    applied: Applied,
}

/// Monitor something: its exporter or target, rules and dashboard are declared together.
#[utoipa::path(post, path = "/api/v1/packs/{pack}/services", tag = "packs",
    params(("pack" = String, Path, description = "Name of the pack"), MonitorQuery),
    request_body = Monitored,
    responses((status = 200, description = "Done, or what would be done", body = MonitorOutcome)))]
async fn monitor(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(pack): Path<String>,
    Query(query): Query<MonitorQuery>,
    request: axum::extract::Request,
) -> Result<Response, Problem> {
    let offered = OfferedPacks::read(&deps.store)?;
    let pack = find(&offered, &pack)?;
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let identity = &author.identity;
    let language = preferences::language(&deps, identity, &parts.headers, query.language);
    let request = axum::extract::Request::from_parts(parts, body);
    let SecretJson(mut form) = SecretJson::<Monitored>::from_request(request, &state).await?;
    if !dry_run {
        // The leader may just have added the pack's alerts, and another node a project or a service.
        deps.store.barrier(WRITE_DEADLINE).await?;
    }
    let new_project = default_project::fill(&deps, pack, &mut form.values, language);
    let recipients = form.recipients.take();
    let (service, mut declaration) = declared(&deps.unconfined_state(), pack, form, language)?;
    // With the pack's label, the definition is removed with the last service, like all shared objects.
    let labels = [(PACK.to_owned(), pack.name.to_string())].into();
    let definition = offered.undeclared(pack.name.as_str()).cloned();
    declaration.shared.extend(definition.map(|it| Declared { labels, ..it }));
    refuse_second_copy(&deps.state(), pack, &service)?;
    let mut batch = author.request(&format!("monitors {service}"));
    if !dry_run {
        let rows = secret_rows(&deps, (&declaration.own, &declaration.values), batch.at, identity)?;
        batch.rows.extend(rows);
    }
    let shared = shared(&deps.unconfined_state(), pack, declaration.shared, identity)?;
    batch.supplied = supplied(&deps.unconfined_state(), pack, &shared);
    let unknown = unknown_hosts(&deps.unconfined_state(), &declaration.own);
    let own = declaration.own.into_iter().map(|it| own_put(&deps.unconfined_state(), pack, it));
    batch.puts = new_project.into_iter().chain(own).chain(shared).collect();
    batch.choices = choices(batch.puts.iter().map(Put::key), recipients);
    let has_no_alerts = pack_alerts::withhold(&deps.store, pack, &mut batch.puts)?;
    if batch.puts.iter().any(|put| put.declared.kind == Kind::RuleGroup) {
        batch.rows.push(Record::Added.put(pack));
    }
    if !unknown.is_empty() {
        // Authorization comes first: only who may declare the exporter learns which hosts exist.
        change::dry_run(&deps, &author, batch).await?;
        return Err(Problem::invalid(unknown));
    }
    let mut outcome = match dry_run {
        true => change::dry_run(&deps, &author, batch).await?,
        false => change::submit(&deps, &author, batch).await?,
    };
    outcome.warnings.extend(has_no_alerts.then(|| {
        let pack = &pack.name;
        format!(
            "the alerts of {pack} are not set up: `watchkeep monitor {pack} --add-alerts` adds them"
        )
    }));
    respond(&deps, &service, dry_run, outcome).await
}

/// The choice of `recipients` for the first of `keys` that declares monitors.
pub(super) fn choices(
    mut keys: impl Iterator<Item = Key>,
    recipients: Option<Choice>,
) -> Vec<(Subject, Choice)> {
    let source = keys.find(|key| MONITOR_KINDS.contains(&key.kind));
    source.map(Subject::of).zip(recipients).into_iter().collect()
}

pub(super) async fn respond(
    deps: &Deps,
    service: &Name,
    dry_run: bool,
    outcome: Outcome,
) -> Result<Response, Problem> {
    let index = outcome.written.as_ref().map(|written| written.index.to_string());
    let applied = apply::applied(deps, dry_run, index.clone(), outcome).await?;
    let body = axum::Json(MonitorOutcome { service: service.to_string(), applied });
    Ok(match index {
        Some(index) => ([(INDEX, index)], body).into_response(),
        None => body.into_response(),
    })
}

pub(super) fn find<'p>(offered: &'p OfferedPacks, name: &str) -> Result<&'p Pack, Problem> {
    offered.packs.get(name).map(|pack| &**pack).ok_or_else(|| {
        let shown: String = name.chars().take(80).collect();
        Problem::missing(format!("pack `{shown}`"))
    })
}

/// An object of a new service must be new. The exception are a pack's alerts with their defaults, which the leader adds
/// by itself at any moment: the form replaces them.
fn own_put(state: &DeclaredState, pack: &Pack, declared: Declared) -> Put {
    let is_same = |it: &Declared| it.kind == declared.kind && it.name == declared.name;
    let defaults = [Language::En, Language::Zh].into_iter().filter_map(|it| pack.alerts(it).ok());
    let defaults: Vec<Declared> = defaults.flatten().filter(is_same).collect();
    let is_default = |stored: &Resource| {
        defaults
            .iter()
            .any(|it| it.labels == stored.labels && it.spec["rules"] == stored.spec["rules"])
    };
    let expect = match state.get(declared.kind, declared.name.as_str()) {
        None if !defaults.is_empty() => Expect::Any,
        Some(stored) if is_default(stored) => Expect::Revision(stored.revision),
        _ => Expect::Absent,
    };
    Put { expect, ..Put::new(declared) }
}

/// The same rules under another name would send every alert twice.
fn refuse_second_copy(state: &DeclaredState, pack: &Pack, service: &Name) -> Result<(), Problem> {
    let is_other = |group: &&Resource| {
        group.labels.get(PACK).is_some_and(|it| it == pack.name.as_str())
            && group.labels.get(SERVICE).is_some_and(|it| it != service.as_str())
    };
    let Some(group) = state.of(Kind::RuleGroup).find(is_other).filter(|_| pack.is_single()) else {
        return Ok(());
    };
    let detail = format!(
        "{} already has these rules for all monitors, and a second copy would repeat every alert: to give some \
         monitors another number, add a threshold (`watchkeep manual thresholds`)",
        group.key()
    );
    Err(Problem::new(StatusCode::CONFLICT, "WK-2008", detail))
}

pub(super) fn invalid_fields(errors: Vec<pack::FieldError>) -> Problem {
    let item = |it: pack::FieldError| {
        ProblemItem::new(format!("values/{}", it.field), "WK-1005", it.message)
    };
    Problem::invalid(errors.into_iter().map(item).collect())
}

/// The id of a form's service, and its objects.
fn declared(
    state: &DeclaredState,
    pack: &Pack,
    form: Monitored,
    language: Language,
) -> Result<(Name, Declaration), Problem> {
    let secrets = form.secrets.into_iter().map(|(field, value)| (field, Secret::new(value)));
    let form_values = pack.form_values(form.values, secrets.collect()).map_err(invalid_fields)?;
    let title = form.title.trim();
    let named = match form.name.filter(|name| !name.is_empty()) {
        Some(name) => name,
        None if !title.is_empty() => unused_name(state, pack.derived_name(title, &form_values)),
        None if pack.needs_name() => {
            return Err(Problem::invalid(vec![ProblemItem::new("name", "WK-1005", "is missing")]));
        }
        None => pack.usual_name(&form_values),
    };
    let bad_name = |error: watchkeep_model::name::NameError| {
        Problem::invalid(vec![ProblemItem::new("name", "WK-1004", error.to_string())])
    };
    let service: Name = named.parse().map_err(bad_name)?;
    let mut declaration = pack.declare(&service, form_values, language).map_err(bad_name)?;
    declaration.set_title(title);
    Ok((service, declaration))
}

/// Titles need not be unique, so their ids get a number.
fn unused_name(state: &DeclaredState, name: String) -> String {
    let is_free = |name: &String| {
        MONITOR_KINDS.into_iter().chain([Kind::Secret]).all(|kind| state.get(kind, name).is_none())
    };
    let numbered = (2..usize::MAX).map(|number| format!("{name}-{number}"));
    std::iter::once(name.clone()).chain(numbered).find(is_free).unwrap_or(name)
}

/// The hosts that exporters are to run on and that do not exist: nothing would be monitored there.
pub(super) fn unknown_hosts(state: &DeclaredState, own: &[Declared]) -> Vec<ProblemItem> {
    let exporters = own.iter().filter(|it| it.kind == Kind::Exporter);
    let hosts = exporters.filter_map(|it| it.spec["hosts"].as_array()).flatten();
    let unknown = hosts.filter_map(Value::as_str).filter(|it| state.get(Kind::Host, it).is_none());
    let item = |name: &str| {
        let shown: String = name.chars().take(80).collect();
        let message = format!("there is no host `{shown}`: check the name, or add the host first");
        ProblemItem::new("values/hosts", "WK-1010", message)
    };
    unknown.map(item).collect()
}

/// The rows with the values of secrets among `own`, and notes that they were set. New ones are declared at the time `at`.
pub(super) fn secret_rows(
    deps: &Deps,
    (own, values): (&[Declared], &[(Name, Secret<String>)]),
    at: UnixMs,
    identity: &Identity,
) -> Result<Vec<Change>, Problem> {
    let mut rows = Vec::new();
    for (name, value) in values {
        let is_same = |it: &&Declared| it.kind == Kind::Secret && it.name == *name;
        let Some(secret) = own.iter().find(is_same) else { continue };
        let created =
            deps.unconfined_state().get(Kind::Secret, name.as_str()).map_or(at, |it| it.created);
        let row = notifier::of(deps).first_secret(secret, created, value, &identity.actor);
        rows.push(row.map_err(|error| match error {
            SecretError::Length => {
                let path = format!("secret/{name}/value");
                Problem::invalid(vec![ProblemItem::new(path, "WK-1005", error.to_string())])
            }
            other => Problem::internal(other.to_string()),
        })?);
        let note = identity.note(Verb::SecretSet).about(format!("secret/{name}"));
        rows.push((&note).into());
    }
    Ok(rows)
}

/// The puts for the objects that all services of a pack share. An existing one keeps its content. It is put again
/// unchanged if the client may, so that a concurrent removal of the last service cannot delete it.
fn shared(
    state: &DeclaredState,
    pack: &Pack,
    shared: Vec<Declared>,
    identity: &Identity,
) -> Result<Vec<Put>, Problem> {
    let mut puts = Vec::new();
    for declared in shared {
        let key = Key { kind: declared.kind, name: declared.name.clone() };
        let Some(existing) = state.get(key.kind, key.name.as_str()) else {
            // The leader may add the same alerts at this moment.
            let is_alerts = matches!(key.kind, Kind::RuleGroup | Kind::Inhibition);
            let expect = if is_alerts { Expect::Any } else { Expect::Absent };
            puts.push(Put { expect, ..Put::new(declared) });
            continue;
        };
        if existing.labels.get(PACK).map(String::as_str) != Some(pack.name.as_str()) {
            let detail = format!(
                "{key} is there already and is not the pack's: delete it or, to use it as it is, give it \
                 the label {PACK}={}",
                pack.name
            );
            return Err(Problem::new(StatusCode::CONFLICT, "WK-2008", detail));
        }
        if may_touch(state, &key, identity).is_ok() {
            let Resource { kind, name, labels, spec, revision, .. } = existing.clone();
            let same = Declared { kind, name, labels, spec: (*spec).clone() };
            puts.push(Put { expect: Expect::Revision(revision), ..Put::new(same) });
        }
    }
    Ok(puts)
}

/// The shared objects of a built-in pack come with its monitor, whoever may add that. The leader would add the alerts
/// anyway; a scrape job gives access to the nodes' prober, so it depends on the setting.
fn supplied(state: &DeclaredState, pack: &Pack, shared: &[Put]) -> BTreeSet<Key> {
    if state.get(Kind::PackDefinition, pack.name.as_str()).is_some()
        || pack::built_in::get(pack.name.as_str()).is_none()
    {
        return BTreeSet::new();
    }
    let with_job = state.settings().developers_edit_targets;
    shared.iter().map(Put::key).filter(|key| with_job || key.kind != Kind::ScrapeJob).collect()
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
        let shown: String = service.chars().take(80).collect();
        return Err(Problem::missing(format!("service `{shown}` of {}", pack.name)));
    };
    let state = deps.unconfined_state();
    let mut removed: BTreeSet<Key> = own.iter().cloned().collect();
    let of_pack = services(&state).remove(pack.name.as_str()).unwrap_or_default();
    let is_last = !has_other_monitors(&state, &offered.packs, pack, &removed);
    if of_pack.len() == 1 && (is_last || pack.is_single()) {
        let left = unused(&state, pack, &removed);
        removed.extend(
            left.into_iter().filter(|key| may_touch(&state, key, &author.identity).is_ok()),
        );
    }
    let removes_rules = removed.iter().any(|key| key.kind == Kind::RuleGroup);
    let deletes = removed.into_iter().map(|key| Delete { key, expect: Expect::Any }).collect();
    let why = format!("no longer monitors {service}");
    let mut request = Request { deletes, ..author.request(&why) };
    request.rows.extend((is_last && removes_rules).then(|| Record::remove(pack)));
    if dry_run {
        let outcome = change::dry_run(&deps, &author, request).await?;
        let applied = apply::applied(&deps, true, None, outcome).await?;
        return Ok(axum::Json(applied).into_response());
    }
    let outcome = change::submit(&deps, &author, request).await?;
    Ok(match outcome.written {
        Some(written) => {
            (StatusCode::NO_CONTENT, [(INDEX, written.index.to_string())]).into_response()
        }
        None => StatusCode::NO_CONTENT.into_response(),
    })
}

/// Whether the pack has monitors other than `removed`, however they were declared.
fn has_other_monitors(
    state: &DeclaredState,
    packs: &Packs,
    pack: &Pack,
    removed: &BTreeSet<Key>,
) -> bool {
    let objects = MONITOR_KINDS.into_iter().flat_map(|kind| state.of(kind));
    let staying = objects.filter(|object| !removed.contains(&object.key()));
    packs.in_use(staying.map(|it| (it.kind, &*it.spec))).contains_key(pack.name.as_str())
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
