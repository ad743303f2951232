//! `GET /api/v1/packs`: what can be monitored by filling in one form, and what is.

use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{packs::OfferedPacks, programs};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    language::{Language, Text},
    resource::Key,
    spec::RoleName,
};
use watchkeep_pack::MONITOR_KINDS;
use watchkeep_pack::{Field, PACK, Pack, SERVICE};
use watchkeep_web::{
    error::Problem,
    extract::{Query, ScopedDeps},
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
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct PackLine {
    /// `mysqld`, `http`, …
    name: String,
    /// None for a built-in one.
    version: Option<String>,
    /// A newer version that a bundle has brought.
    update: Option<String>,
    /// What is monitored.
    title: String,
    /// The type of its monitors: `machine`, `website`, …
    #[serde(rename = "type")]
    monitor_type: &'static str,
    /// What one learns of it.
    about: String,
    /// The form.
    fields: Vec<PackField>,
    /// The program that hosts run for it; none where what is monitored answers by itself.
    program: Option<String>,
    /// No bundle of the cluster has that program yet.
    program_missing: bool,
    /// It is added once, for everything of its kind.
    single: bool,
    /// A service must be given a name.
    needs_name: bool,
    /// The dashboard that comes with the product; none where one is declared with the first service.
    dashboard: Option<String>,
    /// What to prepare, and what one gets: Markdown.
    manual: String,
    /// What is monitored by it, as far as it may be seen.
    services: Vec<PackService>,
}

/// One thing to fill in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct PackField {
    /// As it is sent.
    name: String,
    /// `text`, `secret`, `list`, `words`, `hosts`, `project`, `lines`, `headers` or `flag`.
    #[serde(rename = "type")]
    kind: String,
    /// For people.
    title: String,
    /// More than the title says; may be empty.
    help: String,
    /// All that it takes; empty = anything.
    choices: Vec<String>,
    /// What most take; may be empty.
    default: String,
    /// It may stay empty.
    optional: bool,
    /// Few need it: a form folds it away.
    advanced: bool,
}

/// One thing that is monitored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct PackService {
    /// Unique in its pack.
    name: String,
    /// What people call it; empty if it was given no name.
    title: String,
    /// What was declared for it alone: `exporter/mysqld-db-1`.
    objects: Vec<String>,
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
    let there: BTreeSet<String> =
        programs::exporters(&deps.store)?.into_iter().map(|program| program.name).collect();
    let state = deps.state();
    let services = services(&state);
    let title = |key: &Key| {
        let object =
            state.get(key.kind, key.name.as_str()).filter(|it| MONITOR_KINDS.contains(&it.kind))?;
        object.spec["title"].as_str().map(str::to_owned)
    };
    let offered = OfferedPacks::read(&deps.store)?;
    let line = |pack: &Pack| {
        let services = services.get(pack.name.as_str()).into_iter().flatten();
        let service = |(name, objects): (&String, &Vec<Key>)| PackService {
            name: name.clone(),
            title: objects.iter().find_map(title).unwrap_or_default(),
            objects: objects.iter().map(ToString::to_string).collect(),
        };
        PackLine {
            services: services.map(service).collect(),
            program_missing: pack.program().is_some_and(|program| !there.contains(program)),
            update: offered.update(pack.name.as_str()).map(|(version, _)| version.to_owned()),
            ..PackLine::new(pack, language)
        }
    };
    Ok(axum::Json(offered.packs.iter().map(|pack| line(pack)).collect()))
}

impl PackLine {
    fn new(pack: &Pack, language: Language) -> Self {
        let say = |text: &Text| text.of(language).to_owned();
        let field = |field: &Field| PackField {
            name: field.name.clone(),
            kind: field.kind.as_str().to_owned(),
            title: say(&field.title),
            help: field.help.as_ref().map(say).unwrap_or_default(),
            default: field.default.clone(),
            choices: field.choices.clone(),
            optional: field.optional || field.or.is_some(),
            advanced: field.advanced,
        };
        Self {
            name: pack.name.to_string(),
            version: Some(pack.version.clone()).filter(|it| !it.is_empty()),
            update: None,
            title: say(&pack.title),
            monitor_type: pack.monitor.monitor_type.as_str(),
            about: say(&pack.about),
            fields: pack.fields.iter().map(field).collect(),
            program: pack.program().map(str::to_owned),
            program_missing: false,
            single: pack.is_single(),
            needs_name: pack.needs_name(),
            dashboard: pack.dashboard.clone(),
            manual: say(&pack.manual),
            services: Vec::new(),
        }
    }
}

pub(super) fn objects(state: &DeclaredState) -> impl Iterator<Item = &Resource> {
    Kind::ALL.iter().flat_map(move |kind| state.of(*kind))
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
