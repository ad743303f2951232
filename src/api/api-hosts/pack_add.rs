//! `POST /api/v1/packs/{pack}/services`: declares the objects of a new service.

use super::{
    default_project, pack_jobs, pack_trial,
    packs::{
        MonitorOutcome, MonitorQuery, choices, find, invalid_fields, respond, secret_rows,
        unknown_hosts,
    },
};
use axum::{
    extract::{FromRequest as _, State},
    http::StatusCode,
    response::Response,
};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_access::{Identity, Policy, policy::writes_somewhere};
use watchkeep_admission::{
    Expect, Put,
    authorize::may_touch,
    pack_alerts::{self, Record},
    packs::OfferedPacks,
    recipients::Choice,
};
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    language::Language,
    resource::{Declared, Key},
};
use watchkeep_pack::{self as pack, Declaration, InputValue, MONITOR_KINDS, PACK, Pack, SERVICE};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_text::LANGUAGES;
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
    router.add(Policy::WriteSome, routes!(monitor))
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
    /// In a dry run: the nodes try to log in, if they are to run the exporter.
    #[serde(default)]
    try_login: bool,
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
    pack.complete_address(&mut form.values);
    pack.fill_place(&mut form.values, &deps.state());
    let recipients = form.recipients.take();
    let try_login = form.try_login;
    let (service, mut declaration) = declared(&deps.unconfined_state(), pack, form, language)?;
    authorize_exporter(&declaration.own, identity)?;
    pack_jobs::use_plain_jobs(&deps.unconfined_state(), &mut declaration);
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
    if !has_no_alerts && batch.puts.iter().any(|put| put.declared.kind == Kind::RuleGroup) {
        batch.rows.push(Record::Added.put(pack));
    }
    if !unknown.is_empty() {
        // Authorization comes first: only who may declare the exporter learns which hosts exist.
        change::dry_run(&deps, &author, batch).await?;
        return Err(Problem::invalid(unknown));
    }
    let outcome = match dry_run {
        true => change::dry_run(&deps, &author, batch).await?,
        false => change::submit(&deps, &author, batch).await?,
    };
    let logins = match dry_run && try_login {
        true => pack_trial::run(&deps, (pack, &service), &outcome, &declaration.values).await,
        false => None,
    };
    respond(&deps, &service, dry_run, outcome, logins).await
}

/// Admission would refuse the secret first, with advice that leads only to the next refusal.
fn authorize_exporter(own: &[Declared], identity: &Identity) -> Result<(), Problem> {
    if own.iter().all(|it| it.kind != Kind::Exporter)
        || writes_somewhere(&identity.access, Kind::Exporter)
    {
        return Ok(());
    }
    Err(Problem::forbidden(
        "this monitor runs an exporter: adding it needs the role operator for all projects",
    ))
}

/// An object of a new service must be new. The exception are a pack's alerts with their defaults, which the leader adds
/// by itself at any moment: the form replaces them.
fn own_put(state: &DeclaredState, pack: &Pack, declared: Declared) -> Put {
    let is_same = |it: &Declared| it.kind == declared.kind && it.name == declared.name;
    let defaults = LANGUAGES.into_iter().filter_map(|it| pack.alerts(it).ok());
    let defaults: Vec<Declared> = defaults.flatten().filter(is_same).collect();
    let is_default = |stored: &Resource| {
        // The critical rules that a later release has appended are only offered.
        let begins = |it: &Declared| {
            let rules = it.spec["rules"].as_array().zip(stored.spec["rules"].as_array());
            let absent = rules.and_then(|(all, present)| all.strip_prefix(present.as_slice()));
            absent
                .is_some_and(|rules| rules.iter().all(|it| it["labels"]["severity"] == "critical"))
        };
        defaults.iter().any(|it| it.labels == stored.labels && begins(it))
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
            // Another team's object must not block the pack. The leader adds the alerts under a free name.
            if matches!(key.kind, Kind::RuleGroup | Kind::Inhibition | Kind::Dashboard) {
                continue;
            }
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
