//! `/v1/catalog`: the services, their instances and their hosts.

use super::{
    blocking::{Snapshot, Source, respond},
    query::ConsulQuery,
    services::{Instance, instances},
};
use axum::{extract::State, response::Response};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_access::Policy;
use watchkeep_model::{label::Labels, spec::RoleName};
use watchkeep_web::{
    AppState,
    auth::stream_auth::StreamAuth,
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
        .add(viewer, routes!(catalog_nodes))
        .add(viewer, routes!(catalog_node))
        .add(Policy::Open, routes!(catalog_datacenters))
}

/// An instance as the catalogue has it.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct CatalogService {
    /// The host.
    node: String,
    /// The host's address.
    address: String,
    /// Name of the cluster.
    datacenter: String,
    /// Id of the instance.
    #[serde(rename = "ServiceID")]
    service_id: String,
    /// Name of the scrape job.
    service_name: String,
    /// The instance's address.
    service_address: String,
    service_port: u16,
    service_tags: Vec<String>,
    /// Labels of its series.
    service_meta: Labels,
    /// The index of its last change.
    modify_index: u64,
}

/// A host.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
pub(super) struct HealthNode {
    /// Its name.
    node: String,
    /// Its address.
    address: String,
    /// Name of the cluster.
    datacenter: String,
}

impl HealthNode {
    pub(super) fn of(instance: &Instance, datacenter: &str) -> Self {
        Self {
            node: instance.node_name().to_owned(),
            address: instance.node_address().to_owned(),
            datacenter: datacenter.to_owned(),
        }
    }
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
    tags: Vec<String>,
    /// Labels of its series.
    meta: Labels,
    port: u16,
    /// The instance's address.
    address: String,
    /// The index of its last change.
    modify_index: u64,
}

impl From<&Instance> for AgentService {
    fn from(it: &Instance) -> Self {
        Self {
            id: it.id.clone(),
            service: it.service.clone(),
            tags: it.tags.clone(),
            meta: it.meta.clone(),
            port: it.port,
            address: it.service_address().to_owned(),
            modify_index: it.revision,
        }
    }
}

/// Names of all services, each with the tags of its instances. Waits for a change if `index` is that of the last
/// response.
#[utoipa::path(get, path = "/v1/catalog/services", tag = "consul",
    params(("index" = Option<String>, Query, description = "`X-Consul-Index` of the last answer"),
        ("wait" = Option<String>, Query, description = "For how long a change is waited for: `5m`")),
    responses((status = 200, description = "By name", body = BTreeMap<String, Vec<String>>)))]
async fn catalog_services(
    ScopedDeps(deps): ScopedDeps,
    query: ConsulQuery,
    auth: StreamAuth,
) -> Result<Response, Problem> {
    respond(&deps, &query, Source::Declared, auth, |deps| {
        let mut services: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for instance in instances(&deps.state(), None, &BTreeMap::new()) {
            services.entry(instance.service).or_default().extend(instance.tags);
        }
        Ok(Snapshot::of(services))
    })
    .await
}

/// The instances of a service.
#[utoipa::path(get, path = "/v1/catalog/service/{*name}", tag = "consul",
    params(("name" = String, Path, description = "Name of the service"),
        ("tag" = Option<String>, Query, description = "Only instances with this tag"),
        ("index" = Option<String>, Query, description = "`X-Consul-Index` of the last answer"),
        ("wait" = Option<String>, Query, description = "For how long a change is waited for: `5m`")),
    responses((status = 200, description = "None where there is no such service",
        body = Vec<CatalogService>)))]
async fn catalog_service(
    ScopedDeps(deps): ScopedDeps,
    Path(name): Path<String>,
    query: ConsulQuery,
    auth: StreamAuth,
) -> Result<Response, Problem> {
    respond(&deps, &query, Source::Declared, auth, |deps| {
        let state = deps.state();
        let all = instances(&state, Some(&name), &BTreeMap::new()).into_iter();
        let wanted = all.filter(|it| it.has_tags(&query.tags));
        let entry = |it: Instance| CatalogService {
            node: it.node_name().to_owned(),
            address: it.node_address().to_owned(),
            service_address: it.service_address().to_owned(),
            datacenter: state.meta.name.clone(),
            service_id: it.id,
            service_name: it.service,
            service_port: it.port,
            service_tags: it.tags,
            service_meta: it.meta,
            modify_index: it.revision,
        };
        Ok(Snapshot::of(wanted.map(entry).collect::<Vec<_>>()))
    })
    .await
}

/// The hosts that instances are on.
#[utoipa::path(get, path = "/v1/catalog/nodes", tag = "consul",
    params(("index" = Option<String>, Query, description = "`X-Consul-Index` of the last response"),
        ("wait" = Option<String>, Query, description = "How long to wait for a change: `5m`")),
    responses((status = 200, description = "By name", body = Vec<HealthNode>)))]
async fn catalog_nodes(
    ScopedDeps(deps): ScopedDeps,
    query: ConsulQuery,
    auth: StreamAuth,
) -> Result<Response, Problem> {
    respond(&deps, &query, Source::Declared, auth, |deps| {
        let state = deps.state();
        let all = instances(&state, None, &BTreeMap::new());
        let by_node: BTreeMap<&str, &Instance> =
            all.iter().map(|it| (it.node_name(), it)).collect();
        let nodes = by_node.into_values().map(|it| HealthNode::of(it, &state.meta.name));
        Ok(Snapshot::of(nodes.collect::<Vec<_>>()))
    })
    .await
}

/// A host with its instances.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct CatalogNode {
    node: HealthNode,
    /// By id.
    services: BTreeMap<String, AgentService>,
}

/// The instances on one host.
#[utoipa::path(get, path = "/v1/catalog/node/{*name}", tag = "consul",
    params(("name" = String, Path, description = "Name of the node"),
        ("index" = Option<String>, Query, description = "`X-Consul-Index` of the last response"),
        ("wait" = Option<String>, Query, description = "How long to wait for a change: `5m`")),
    responses((status = 200, description = "`null` if there is no such node", body = Option<CatalogNode>)))]
async fn catalog_node(
    ScopedDeps(deps): ScopedDeps,
    Path(name): Path<String>,
    query: ConsulQuery,
    auth: StreamAuth,
) -> Result<Response, Problem> {
    respond(&deps, &query, Source::Declared, auth, |deps| {
        let state = deps.state();
        let mut all = instances(&state, None, &BTreeMap::new());
        all.retain(|it| it.node_name().eq_ignore_ascii_case(&name));
        Ok(Snapshot::of(all.first().map(|first| CatalogNode {
            node: HealthNode::of(first, &state.meta.name),
            services: all.iter().map(|it| (it.id.clone(), it.into())).collect(),
        })))
    })
    .await
}

/// The cluster is the only datacenter.
// Open, as in Consul: py-consul has no way to send a token here.
#[utoipa::path(get, path = "/v1/catalog/datacenters", tag = "consul",
    responses((status = 200, description = "Its name", body = Vec<String>)))]
async fn catalog_datacenters(
    State(state): State<AppState>,
    _: ConsulQuery,
) -> Result<axum::Json<Vec<String>>, Problem> {
    Ok(axum::Json(vec![state.deps()?.unconfined_state().meta.name.clone()]))
}
