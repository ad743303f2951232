//! `GET /api/v1/packs`: the packs with their forms, and the services that each one monitors.

use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_access::{Identity, Policy, policy::writes_somewhere};
use watchkeep_admission::{packs::OfferedPacks, programs};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    language::{Language, Text},
    resource::Key,
    spec::RoleName,
};
use watchkeep_pack::MONITOR_KINDS;
use watchkeep_pack::{Field, FieldKind, PACK, Pack, SERVICE};
use watchkeep_web::{
    error::Problem,
    extract::{Query, ScopedDeps},
    open::Open,
    preferences,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(list_packs))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct PackQuery {
    /// `en` or `zh`; else the account's, else the browser's.
    #[param(value_type = Option<String>)]
    language: Option<Language>,
}

/// Everything to monitor one kind of thing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct PackLine {
    /// `mysqld`, `http`, …
    pub name: String,
    /// None for a built-in one.
    pub version: Option<String>,
    /// A newer version that a bundle has brought.
    pub update: Option<String>,
    /// What is monitored.
    pub title: String,
    /// The type of its monitors: `machine`, `website`, …
    #[serde(rename = "type")]
    pub monitor_type: String,
    /// What its metrics show.
    pub about: String,
    /// The form.
    pub fields: Vec<PackField>,
    /// The exporter that hosts run for it; none if the monitored system serves metrics itself.
    pub program: Option<String>,
    /// No bundle of the cluster has that program yet.
    pub program_missing: bool,
    /// Set if its exporter can run on the nodes, with the field `central` instead of hosts.
    pub central: Option<CentralAccess>,
    /// It is added once, for everything of its kind.
    pub single: bool,
    /// A service must be given a name.
    pub needs_name: bool,
    /// Its built-in dashboard; none if a dashboard is declared with the first service.
    pub dashboard: Option<String>,
    /// Its manual, in Markdown: what to prepare, and what it provides.
    pub manual: String,
    /// Its services that the client may see.
    pub services: Vec<PackService>,
}

/// What a server must allow, so that the nodes can read it. Empty for a client that may not declare exporters.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct CentralAccess {
    /// Of all nodes, since a Prometheus can move to any of them.
    pub addresses: Vec<String>,
    /// Commands or configuration for the server; `${user}` stands for the field `user`. May be empty.
    pub account: String,
}

/// A field of a pack's form.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct PackField {
    /// Its key in `values` or `secrets`.
    pub name: String,
    /// `text`, `secret`, `list`, `words`, `hosts`, `project`, `lines`, `headers` or `flag`.
    #[serde(rename = "type")]
    #[schema(value_type = String)]
    pub kind: Open<FieldKind>,
    /// The display name.
    pub title: String,
    /// Further explanation; may be empty.
    pub help: String,
    /// The allowed values; empty = any.
    pub choices: Vec<String>,
    /// The default value; may be empty.
    pub default: String,
    /// It may stay empty.
    pub optional: bool,
    /// Rarely needed, so the form hides it at first.
    pub advanced: bool,
}

/// A service that a pack monitors.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct PackService {
    /// Unique in its pack.
    pub name: String,
    /// The display name; may be empty.
    pub title: String,
    /// The objects that were declared only for this service: `exporter/mysqld-db-1`.
    pub objects: Vec<String>,
}

/// The packs, and what is monitored by each.
#[utoipa::path(get, path = "/api/v1/packs", tag = "packs", params(PackQuery),
    responses((status = 200, description = "In the order in which they are shown", body = Vec<PackLine>)))]
async fn list_packs(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    headers: HeaderMap,
    Query(query): Query<PackQuery>,
) -> Result<axum::Json<Vec<PackLine>>, Problem> {
    let language = preferences::language(&deps, &identity, &headers, query.language);
    let available: BTreeSet<String> =
        programs::exporters(&deps.store)?.into_iter().map(|program| program.name).collect();
    let state = deps.state();
    let services = services(&state);
    let title = |key: &Key| {
        let object =
            state.get(key.kind, key.name.as_str()).filter(|it| MONITOR_KINDS.contains(&it.kind))?;
        object.spec["title"].as_str().map(str::to_owned)
    };
    let offered = OfferedPacks::read(&deps.store)?;
    let may_declare = writes_somewhere(&identity.access, Kind::Exporter);
    let nodes: Vec<_> =
        state.members.values().filter(|_| may_declare).map(|it| it.address).collect();
    let line = |pack: &Pack| {
        let services = services.get(pack.name.as_str()).into_iter().flatten();
        let service = |(name, objects): (&String, &Vec<Key>)| PackService {
            name: name.clone(),
            title: objects.iter().find_map(title).unwrap_or_default(),
            objects: objects.iter().map(ToString::to_string).collect(),
        };
        PackLine {
            services: services.map(service).collect(),
            program_missing: pack.program().is_some_and(|program| !available.contains(program)),
            central: pack.offers_central().then(|| CentralAccess {
                addresses: nodes.iter().map(ToString::to_string).collect(),
                account: if may_declare { pack.account_for(&nodes) } else { String::new() },
            }),
            update: offered.update(pack.name.as_str()).map(|(version, _)| version.to_owned()),
            ..PackLine::new(pack, language)
        }
    };
    Ok(axum::Json(offered.packs.iter().map(|pack| line(pack)).collect()))
}

impl PackLine {
    fn new(pack: &Pack, language: Language) -> Self {
        let localise = |text: &Text| text.of(language).to_owned();
        let field = |field: &Field| PackField {
            name: field.name.clone(),
            kind: Open::named(field.kind.as_str()),
            title: localise(&field.title),
            help: field.help.as_ref().map(localise).unwrap_or_default(),
            default: field.default.clone(),
            choices: field.choices.clone(),
            optional: field.optional || field.or.is_some(),
            advanced: field.advanced,
        };
        Self {
            name: pack.name.to_string(),
            version: Some(pack.version.clone()).filter(|it| !it.is_empty()),
            update: None,
            title: localise(&pack.title),
            monitor_type: pack.monitor.monitor_type.as_str().into(),
            about: localise(&pack.about),
            fields: pack.fields.iter().map(field).collect(),
            program: pack.program().map(str::to_owned),
            program_missing: false,
            central: None,
            single: pack.is_single(),
            needs_name: pack.needs_name(),
            dashboard: pack.dashboard.clone(),
            manual: localise(&pack.manual),
            services: Vec::new(),
        }
    }
}

pub(super) fn objects(state: &DeclaredState) -> impl Iterator<Item = &Resource> {
    Kind::ALL.iter().flat_map(move |kind| state.of(*kind))
}

pub(super) fn objects_of<'s>(
    state: &'s DeclaredState,
    pack: &Pack,
    service: &str,
) -> Vec<&'s Resource> {
    let has = |object: &Resource, label, value: &str| {
        object.labels.get(label).is_some_and(|it| it == value)
    };
    objects(state)
        .filter(|it| has(it, PACK, pack.name.as_str()) && has(it, SERVICE, service))
        .collect()
}

/// Pack → service → its own objects.
pub(super) type Services = BTreeMap<String, BTreeMap<String, Vec<Key>>>;

pub(super) fn services(state: &DeclaredState) -> Services {
    let mut found = Services::new();
    for object in objects(state) {
        if let (Some(pack), Some(service)) = (object.labels.get(PACK), object.labels.get(SERVICE)) {
            let of_pack = found.entry(pack.clone()).or_default();
            of_pack.entry(service.clone()).or_default().push(object.key());
        }
    }
    found
}
