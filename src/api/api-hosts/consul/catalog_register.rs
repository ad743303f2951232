//! `/v1/catalog/register` and `deregister`, for machines without a Consul agent: a service is known by its node and id.
//!
//! Checks and node metadata are accepted and not stored. The service's health is the result of its scrape.

use super::{
    checks::{self, Checks},
    node::{self, FOLLOWS_NODE, Node},
    register::{Origin, Registration, decode, lower, service, should_retry, target_address},
    services::{ID, id_of, is_of},
};
use axum::{
    Json,
    extract::{FromRequest as _, State},
};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::{Map, Value, json};
use watchkeep_access::{
    Identity, Policy,
    policy::{self, Ownership},
};
use watchkeep_admission::{Delete, Expect, Put, Request};
use watchkeep_model::{
    Kind, Resource, cluster::DeclaredState, resource::Declared, spec::host_and_port,
};
use watchkeep_scope::Projects;
use watchkeep_web::{
    AppState,
    change::{self, Author},
    deps::{Deps, WRITE_DEADLINE},
    error::Problem,
    extract::{Raw, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    let writer = Policy::Write(Kind::Target);
    router.add(writer, routes!(catalog_register)).add(writer, routes!(catalog_deregister))
}

/// A node, usually with one service. Field names are read in any case.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
struct CatalogRegistration {
    /// The machine's name; required.
    #[schema(rename = "Node")]
    node: Option<String>,
    /// The machine's address, and that of its services that have none.
    #[schema(rename = "Address")]
    address: Option<String>,
    /// Keeps the address of a node that exists.
    #[serde(alias = "skipnodeupdate")]
    #[schema(rename = "SkipNodeUpdate")]
    skip_node_update: Option<bool>,
    /// `Service` (its name), `ID`, `Address`, `Port`, `Tags` and `Meta`.
    #[schema(rename = "Service", value_type = Option<Object>)]
    service: Option<Map<String, Value>>,
}

/// What to remove. Field names are read in any case.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
struct CatalogDeregistration {
    /// The machine's name; required. Alone, it removes all its services.
    #[schema(rename = "Node")]
    node: Option<String>,
    /// Removes only this service.
    #[serde(alias = "serviceid")]
    #[schema(rename = "ServiceID")]
    service_id: Option<String>,
    /// Without `ServiceID`, nothing is removed.
    #[serde(alias = "checkid")]
    #[schema(rename = "CheckID")]
    check_id: Option<String>,
}

/// Register a service on a node, or change the node's address. The service becomes a target.
#[utoipa::path(put, path = "/v1/catalog/register", tag = "consul",
    request_body = CatalogRegistration,
    responses((status = 200, description = "`true`", body = bool, content_type = "application/json")))]
async fn catalog_register(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    request: axum::extract::Request,
) -> Result<Json<bool>, Problem> {
    let (mut author, it) = receive::<CatalogRegistration>(&state, identity, request).await?;
    let mut attempts = 1;
    loop {
        let result = register(&deps, &author, &it).await;
        if !should_retry(&result, attempts) {
            return result.map(|()| Json(true));
        }
        (attempts, author) = (attempts + 1, author.with_new_id());
    }
}

async fn register(deps: &Deps, author: &Author, it: &CatalogRegistration) -> Result<(), Problem> {
    deps.store.barrier(WRITE_DEADLINE).await?;
    let puts = it.puts(&deps.unconfined_state(), &writable(author))?;
    if !puts.is_empty() {
        change::submit(
            deps,
            author,
            Request { puts, is_discovery: true, ..author.request("registered") },
        )
        .await?;
    }
    Ok(())
}

/// Deregister a service, or a node with all its services. Only targets that were registered through `/v1` are deleted.
#[utoipa::path(put, path = "/v1/catalog/deregister", tag = "consul",
    request_body = CatalogDeregistration,
    responses((status = 200, description = "`true`, also if there was nothing to remove", body = bool,
        content_type = "application/json")))]
async fn catalog_deregister(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    request: axum::extract::Request,
) -> Result<Json<bool>, Problem> {
    let (author, it) = receive::<CatalogDeregistration>(&state, identity, request).await?;
    deps.store.barrier(WRITE_DEADLINE).await?;
    let deletes = it.deletes(&deps.unconfined_state(), &writable(&author))?;
    let mut request = Request { deletes, is_discovery: true, ..author.request("deregistered") };
    for Delete { key, .. } in &request.deletes {
        let (known, _) = checks::of_target(&deps, key.name.as_str())?;
        request.rows.extend(checks::changes(key.name.as_str(), &known, &Checks::new())?);
    }
    if !request.deletes.is_empty() {
        change::submit(&deps, &author, request).await?;
    }
    Ok(Json(true))
}

async fn receive<T: DeserializeOwned>(
    state: &AppState,
    identity: Identity,
    request: axum::extract::Request,
) -> Result<(Author, T), Problem> {
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let request = axum::extract::Request::from_parts(parts, body);
    let Raw(body) = Raw::from_request(request, state).await?;
    Ok((author, decode(&body)?))
}

fn writable(author: &Author) -> Projects {
    policy::writable(&author.identity.access, Kind::Target, Ownership::Projects)
}

impl CatalogRegistration {
    fn puts(&self, state: &DeclaredState, own: &Projects) -> Result<Vec<Put>, Problem> {
        let name = node_name(self.node.as_deref())?;
        let address = self.address.clone().unwrap_or_default();
        let keeps_node = self.skip_node_update == Some(true);
        if address.is_empty() && !keeps_node {
            return Err(Problem::malformed("Must provide address if SkipNodeUpdate is not set"));
        }
        let mut others: Vec<&Resource> =
            state.of(Kind::Target).filter(|it| node::is_on(it, name) && is_of(it, own)).collect();
        let kept = others.iter().copied().find_map(Node::of).filter(|_| keeps_node);
        let node = kept.unwrap_or_else(|| Node { name: name.to_owned(), address });
        let mut puts = Vec::new();
        if let Some(fields) = &self.service {
            let registered = service(&registration(fields)?, state, own, Origin::Catalog(&node))?;
            others.retain(|it| it.name != registered.target);
            puts = registered.puts;
        }
        others.retain(|it| !keeps_node && Node::of(it).as_ref() != Some(&node));
        puts.extend(others.into_iter().map(|it| moved(it, &node)));
        Ok(puts)
    }
}

impl CatalogDeregistration {
    fn deletes(&self, state: &DeclaredState, own: &Projects) -> Result<Vec<Delete>, Problem> {
        let name = node_name(self.node.as_deref())?;
        // The catalogue lists an agent's service on a node that is named after its host.
        let is_on_node = |target: &Resource| {
            let node = Node::of(target).map(|it| it.name).or_else(|| Some(address_of(target)?.0));
            node.is_some_and(|node| node.eq_ignore_ascii_case(name))
        };
        let is_named = |target: &Resource| match non_empty(self.service_id.as_deref()) {
            Some(id) => id_of(target).eq_ignore_ascii_case(id),
            None => non_empty(self.check_id.as_deref()).is_none(),
        };
        let registered =
            state.of(Kind::Target).filter(|it| it.labels.contains_key(ID) && is_of(it, own));
        let selected = registered.filter(|it| is_named(it) && is_on_node(it));
        Ok(selected.map(|it| Delete { key: it.key(), expect: Expect::Any }).collect())
    }
}

/// The catalogue calls `Service` what the agent calls `Name`.
fn registration(fields: &Map<String, Value>) -> Result<Registration, Problem> {
    let mut fields = lower(fields.clone());
    fields["name"] = json!(fields["service"].as_str().unwrap_or_default());
    serde_json::from_value(fields)
        .map_err(|error| Problem::malformed(format!("Request decode failed: {error}")))
}

/// A target after its node has changed.
fn moved(target: &Resource, node: &Node) -> Put {
    let mut labels = target.labels.clone();
    let mut spec = (*target.spec).clone();
    labels.extend(node.labels());
    if let Some((_, port)) = address_of(target).filter(|_| labels.contains_key(FOLLOWS_NODE)) {
        spec["targets"][0] = target_address(&node.address, port).into();
    }
    let declared = Declared { kind: target.kind, name: target.name.clone(), labels, spec };
    Put { expect: Expect::Revision(target.revision), ..Put::new(declared) }
}

fn address_of(target: &Resource) -> Option<(String, u16)> {
    host_and_port(target.spec["targets"][0].as_str()?)
}

fn node_name(field: Option<&str>) -> Result<&str, Problem> {
    non_empty(field).ok_or_else(|| Problem::malformed("Must provide node"))
}

/// Go clients send every field, the unused ones empty.
fn non_empty(field: Option<&str>) -> Option<&str> {
    field.filter(|text| !text.is_empty())
}
