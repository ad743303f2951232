//! `/v1/catalog` and `/v1/health`: which services there are, and where.

use super::{
    blocking::{Snapshot, Source, answer},
    checks::{self, Status},
    query::ConsulQuery,
    services::{Instance, instances},
};
use axum::response::Response;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, label::Labels, spec::RoleName};
use watchkeep_web::{
    auth::stream_auth::StreamAuth,
    deps::Deps,
    error::Problem,
    extract::{Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    let viewer = Policy::Within(RoleName::Viewer);
    router
        .add(viewer, routes!(catalog_services))
        .add(viewer, routes!(catalog_service))
        .add(viewer, routes!(health_service))
}

/// An instance as the catalogue has it.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct CatalogService {
    /// The host.
    node: String,
    /// Where it is.
    address: String,
    /// Name of the cluster.
    datacenter: String,
    /// Id of the instance.
    #[serde(rename = "ServiceID")]
    service_id: String,
    /// Name of the scrape job.
    service_name: String,
    /// Where the instance is.
    service_address: String,
    /// Its port.
    service_port: u16,
    /// Its tags.
    service_tags: Vec<String>,
    /// Labels of its series.
    service_meta: Labels,
    /// Of its last change.
    modify_index: u64,
}

/// An instance with its checks.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct HealthService {
    /// Its host.
    node: HealthNode,
    /// The instance.
    service: AgentService,
    /// What it says of itself.
    checks: Vec<HealthCheck>,
}

/// A host.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct HealthNode {
    /// What it is called.
    node: String,
    /// Where it is.
    address: String,
    /// Name of the cluster.
    datacenter: String,
}

/// An instance of a service.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
pub(super) struct AgentService {
    /// Id of the instance.
    #[serde(rename = "ID")]
    id: String,
    /// Name of the scrape job.
    service: String,
    /// Its tags.
    tags: Vec<String>,
    /// Labels of its series.
    meta: Labels,
    /// Its port.
    port: u16,
    /// Where it is.
    address: String,
    /// Of its last change.
    modify_index: u64,
}

/// A check of a service.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct HealthCheck {
    /// The host.
    node: String,
    /// Its id.
    #[serde(rename = "CheckID")]
    check_id: String,
    /// For people.
    name: String,
    /// How it is now.
    status: Status,
    /// The same in words.
    output: String,
    /// Of which instance.
    #[serde(rename = "ServiceID")]
    service_id: String,
    /// Of which service.
    service_name: String,
}

impl From<&Instance> for AgentService {
    fn from(it: &Instance) -> Self {
        Self {
            id: it.id.clone(),
            service: it.service.clone(),
            tags: it.tags.clone(),
            meta: it.meta.clone(),
            port: it.port,
            address: it.host.clone(),
            modify_index: it.revision,
        }
    }
}

/// Names of all services, each with the tags that its instances have. Waits for a change where `index` is that
/// of the last answer.
#[utoipa::path(get, path = "/v1/catalog/services", tag = "consul",
    params(("index" = Option<String>, Query, description = "`X-Consul-Index` of the last answer"),
        ("wait" = Option<String>, Query, description = "For how long a change is waited for: `5m`")),
    responses((status = 200, description = "By name", body = BTreeMap<String, Vec<String>>)))]
async fn catalog_services(
    ScopedDeps(deps): ScopedDeps,
    asked: ConsulQuery,
    lasting: StreamAuth,
) -> Result<Response, Problem> {
    answer(&deps, &asked, Source::Declared, lasting, |deps| {
        let mut services: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for instance in instances(&deps.state(), None, &BTreeMap::new()) {
            services.entry(instance.service).or_default().extend(instance.tags);
        }
        Ok(Snapshot::of(services))
    })
    .await
}

/// The instances of a service.
#[utoipa::path(get, path = "/v1/catalog/service/{name}", tag = "consul",
    params(("name" = String, Path, description = "Name of the service"),
        ("tag" = Option<String>, Query, description = "Only instances with this tag"),
        ("index" = Option<String>, Query, description = "`X-Consul-Index` of the last answer"),
        ("wait" = Option<String>, Query, description = "For how long a change is waited for: `5m`")),
    responses((status = 200, description = "None where there is no such service",
        body = Vec<CatalogService>)))]
async fn catalog_service(
    ScopedDeps(deps): ScopedDeps,
    Path(name): Path<String>,
    asked: ConsulQuery,
    lasting: StreamAuth,
) -> Result<Response, Problem> {
    answer(&deps, &asked, Source::Declared, lasting, |deps| {
        let state = deps.state();
        let all = instances(&state, Some(&name), &BTreeMap::new()).into_iter();
        let wanted = all.filter(|it| it.has_tags(&asked.tags));
        let entry = |it: Instance| CatalogService {
            node: it.host.clone(),
            address: it.host.clone(),
            datacenter: state.meta.name.clone(),
            service_id: it.id,
            service_name: it.service,
            service_address: it.host,
            service_port: it.port,
            service_tags: it.tags,
            service_meta: it.meta,
            modify_index: it.revision,
        };
        Ok(Snapshot::of(wanted.map(entry).collect::<Vec<_>>()))
    })
    .await
}

/// The instances of a service with their checks.
#[utoipa::path(get, path = "/v1/health/service/{name}", tag = "consul",
    params(("name" = String, Path, description = "Name of the service"),
        ("passing" = Option<String>, Query, description = "Only instances of which no check fails"),
        ("tag" = Option<String>, Query, description = "Only instances with this tag"),
        ("index" = Option<String>, Query, description = "`X-Consul-Index` of the last answer"),
        ("wait" = Option<String>, Query, description = "For how long a change is waited for: `5m`")),
    responses((status = 200, description = "None where there is no such service",
        body = Vec<HealthService>)))]
async fn health_service(
    ScopedDeps(deps): ScopedDeps,
    Path(name): Path<String>,
    asked: ConsulQuery,
    lasting: StreamAuth,
) -> Result<Response, Problem> {
    let source = Source::Checks(&name);
    answer(&deps, &asked, source, lasting, |deps| health(deps, &name, &asked, now())).await
}

fn health(
    deps: &Deps,
    name: &str,
    asked: &ConsulQuery,
    now: UnixMs,
) -> Result<Snapshot<Vec<HealthService>>, Problem> {
    let state = deps.state();
    let (known, index) = checks::of_service(deps, name, &state)?;
    let all = instances(&state, Some(name), &known);
    let checks = all.iter().flat_map(|it| &it.checks);
    let until = checks.filter_map(|(_, check)| check.ends(now)).min();
    let is_wanted = |it: &Instance| {
        it.has_tags(&asked.tags) && (!asked.passing || it.status(now) == Status::Passing)
    };
    let entry = |it: Instance| HealthService {
        node: HealthNode {
            node: it.host.clone(),
            address: it.host.clone(),
            datacenter: state.meta.name.clone(),
        },
        service: AgentService::from(&it),
        checks: it.checks.iter().map(|(id, check)| check_of(&it, id, check, now)).collect(),
    };
    Ok(Snapshot { body: all.into_iter().filter(is_wanted).map(entry).collect(), until, index })
}

fn check_of(it: &Instance, id: &str, check: &checks::Check, now: UnixMs) -> HealthCheck {
    let status = check.status_at(now);
    let is_late = status != check.status;
    HealthCheck {
        node: it.host.clone(),
        check_id: id.to_owned(),
        name: check.name.clone(),
        status,
        output: if is_late { "TTL expired".to_owned() } else { check.output.clone() },
        service_id: it.id.clone(),
        service_name: it.service.clone(),
    }
}
