//! `/v1/agent/service/register` and `deregister`: a service is a `target` in the client's project.
//!
//! The service's name is the scrape job, which is created if it does not exist. Its metadata become labels; `project`
//! among them selects the project if the token is valid for several.

use super::{
    checks::{self, Check, Checks, Status},
    node::{self, FOLLOWS_NODE, Node},
    services::{ID, SERVICE, TAGS, id_of, is_of, object_name, registered},
};
use axum::{
    extract::{FromRequest as _, State},
    http::StatusCode,
};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::{Map, Value, json};
use std::{net::IpAddr, time::Duration};
use watchkeep_access::{
    Identity, Policy,
    policy::{self, Ownership},
};
use watchkeep_admission::{Delete, Expect, Put, Request, authorize::plain_jobs};
use watchkeep_base::clock::now;
use watchkeep_discovery::remove_reserved_labels;
use watchkeep_model::duration::parse_duration;
use watchkeep_model::{
    Kind, Name, Resource, UnixMs, cluster::DeclaredState, label::Labels, resource::Declared,
    spec::Target,
};
use watchkeep_scope::Projects;
use watchkeep_web::{
    AppState,
    auth::RemoteAddress,
    change::{self, Author},
    deps::{Deps, WRITE_DEADLINE, off_runtime},
    error::Problem,
    extract::{Path, Raw, ScopedDeps, json},
    router::GuardedRouter,
    routes,
};

/// Attempts at a registration that conflicts with concurrent ones.
const MAX_ATTEMPTS: usize = 5;
/// The most checks of one service. Each is a row, and thousands would crowd out those of other services.
const CHECKS_MAX: usize = 100;
/// The TTL of a check whose own cannot be parsed.
const FALLBACK_TTL: Duration = Duration::from_secs(30);

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    let writer = Policy::Write(Kind::Target);
    router.add(writer, routes!(register_service)).add(writer, routes!(deregister_service))
}

/// A service as clients register it. Field names are read in any case, as Consul does.
#[derive(Debug, Clone, Default, PartialEq, Deserialize, utoipa::ToSchema)]
#[serde(default)]
pub(super) struct Registration {
    /// Unique; defaults to the name.
    #[schema(rename = "ID")]
    id: Option<String>,
    /// The service's name, which becomes the scrape job.
    #[schema(rename = "Name")]
    name: String,
    /// Clients can filter by them.
    #[schema(rename = "Tags")]
    tags: Option<Vec<String>>,
    /// Defaults to the address that the request comes from.
    #[schema(rename = "Address")]
    address: Option<String>,
    #[schema(rename = "Port")]
    port: Option<u16>,
    /// Labels of its series.
    #[schema(rename = "Meta")]
    meta: Option<Labels>,
    /// A check that the service reports itself: `{"TTL": "30s"}`.
    #[schema(rename = "Check", value_type = Object)]
    check: Option<Value>,
    /// Several such checks.
    #[schema(rename = "Checks", value_type = Vec<Object>)]
    checks: Option<Vec<Value>>,
}

/// Register a service, which becomes a target. Registering it again changes nothing.
#[utoipa::path(put, path = "/v1/agent/service/register", tag = "consul",
    request_body = Registration,
    responses((status = 200, description = "It is one")))]
async fn register_service(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    request: axum::extract::Request,
) -> Result<StatusCode, Problem> {
    let (parts, body) = request.into_parts();
    let own = policy::writable(&identity.access, Kind::Target, Ownership::Projects);
    let mut author = Author::of(identity, &parts)?;
    let from = parts.extensions.get::<RemoteAddress>().map(|RemoteAddress(address)| *address);
    let request = axum::extract::Request::from_parts(parts, body);
    // Clients send it without a type, or as a form.
    let Raw(body) = Raw::from_request(request, &state).await?;
    let it: Registration = read(&body)?;
    let mut attempts = 1;
    loop {
        let result = register(&deps, &author, &it, &own, from).await;
        if !should_retry(&result, attempts) {
            return result.map(|()| StatusCode::OK);
        }
        (attempts, author) = (attempts + 1, author.with_new_id());
    }
}

/// Instances of a new service start together, and each tries to create the scrape job.
pub(super) fn should_retry(result: &Result<(), Problem>, attempts: usize) -> bool {
    attempts < MAX_ATTEMPTS
        && result.as_ref().is_err_and(|problem| {
            matches!(problem.status, StatusCode::CONFLICT | StatusCode::PRECONDITION_FAILED)
        })
}

async fn register(
    deps: &Deps,
    author: &Author,
    it: &Registration,
    own: &Projects,
    from: Option<IpAddr>,
) -> Result<(), Problem> {
    // It may have been registered at another node a moment ago.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let Service { id, target, puts } =
        service(it, &deps.unconfined_state(), own, Origin::Agent(from))?;
    let (known, _) = checks::of_target(deps, target.as_str())?;
    let mut rows = checks::changes(target.as_str(), &known, &it.checks(&id, now(), &known))?;
    if puts.last().is_some_and(|put| put.expect == Expect::Absent) {
        // Clean up only with a new target: clients register the same service again and again.
        let deps_for_cleanup = deps.clone();
        let cleanup = move || checks::delete_orphans(&deps_for_cleanup);
        rows.extend(off_runtime(cleanup).await??);
    }
    let mut request = Request { puts, is_discovery: true, ..author.request("registered") };
    request.rows.extend(rows.clone());
    let outcome = change::submit(deps, author, request).await?;
    if outcome.written.is_none() && !rows.is_empty() {
        deps.write(&author.identity.actor, "registered", Vec::new(), rows).await?;
    }
    Ok(())
}

/// Deregister a service, which deletes its target. The scrape job stays.
#[utoipa::path(put, path = "/v1/agent/service/deregister/{*id}", tag = "consul",
    params(("id" = String, Path, description = "Id of the service")),
    responses((status = 200, description = "It is gone")))]
async fn deregister_service(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(id): Path<String>,
    request: axum::extract::Request,
) -> Result<StatusCode, Problem> {
    let (parts, _) = request.into_parts();
    let own = policy::writable(&identity.access, Kind::Target, Ownership::Projects);
    let author = Author::of(identity, &parts)?;
    deps.store.barrier(WRITE_DEADLINE).await?;
    let state = deps.unconfined_state();
    let Some(target) = registered(&state, &id, &own).next() else {
        let detail = format!(
            "Unknown service ID {id:?}. Ensure that the service ID is passed, not the service name."
        );
        return Err(Problem::new(StatusCode::NOT_FOUND, "WK-2005", detail));
    };
    let deletes = vec![Delete { key: target.key(), expect: Expect::Any }];
    let mut request = Request { deletes, is_discovery: true, ..author.request("deregistered") };
    let (known, _) = checks::of_target(&deps, target.name.as_str())?;
    request.rows.extend(checks::changes(target.name.as_str(), &known, &Checks::new())?);
    change::submit(&deps, &author, request).await?;
    Ok(StatusCode::OK)
}

pub(super) fn read(body: &[u8]) -> Result<Registration, Problem> {
    let it: Registration = decode(body)?;
    match it.checks.as_ref().map_or(0, Vec::len) {
        0..=CHECKS_MAX => Ok(it),
        n => Err(Problem::malformed(format!("a service has at most {CHECKS_MAX} checks, not {n}"))),
    }
}

/// Parses a body with field names in any letter case.
pub(super) fn decode<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    let fields: Map<String, Value> = json(body).map_err(|problem| {
        Problem::malformed(format!("Request decode failed: {}", problem.detail))
    })?;
    serde_json::from_value(lower(fields))
        .map_err(|error| Problem::malformed(format!("Request decode failed: {error}")))
}

pub(super) fn lower(fields: Map<String, Value>) -> Value {
    fields.into_iter().map(|(name, value)| (name.to_ascii_lowercase(), value)).collect()
}

/// The objects for a registration.
#[derive(Debug)]
pub(super) struct Service {
    pub(super) id: String,
    pub(super) target: Name,
    pub(super) puts: Vec<Put>,
}

/// Where a service is registered. Its id is unique there.
#[derive(Debug, Clone, Copy)]
pub(super) enum Origin<'n> {
    /// With the address that the request comes from.
    Agent(Option<IpAddr>),
    Catalog(&'n Node),
}

impl Origin<'_> {
    fn address(self) -> Option<String> {
        match self {
            Self::Agent(from) => from.map(|from| from.to_string()),
            Self::Catalog(node) => Some(node.address.clone()).filter(|it| !it.is_empty()),
        }
    }

    fn has(self, target: &Resource, id: &str) -> bool {
        match self {
            Self::Agent(_) => id_of(target) == id && Node::of(target).is_none(),
            Self::Catalog(it) => {
                node::is_on(target, &it.name) && id_of(target).eq_ignore_ascii_case(id)
            }
        }
    }

    fn qualified(self, id: &str) -> String {
        match self {
            Self::Agent(_) => id.to_owned(),
            Self::Catalog(node) => format!("{}-{id}", node.name),
        }
    }
}

pub(super) fn target_address(host: &str, port: u16) -> String {
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}

/// Converts a registration. `own` are the projects in which the client may declare targets.
pub(super) fn service(
    it: &Registration,
    state: &DeclaredState,
    own: &Projects,
    origin: Origin<'_>,
) -> Result<Service, Problem> {
    if it.name.is_empty() {
        return Err(Problem::malformed("Missing service name"));
    }
    let id = it.id.clone().filter(|id| !id.is_empty()).unwrap_or_else(|| it.name.clone());
    let mut meta = it.meta.clone().unwrap_or_default();
    let project = project(meta.remove("project"), state, own)?;
    let address = it.address.clone().filter(|address| !address.is_empty());
    let follows_node = address.is_none();
    let address = address.or_else(|| origin.address());
    let Some((host, port)) = address.zip(it.port.filter(|port| *port != 0)) else {
        let detail = "a service here is scraped by Prometheus: it needs an Address and a Port";
        return Err(Problem::malformed(detail));
    };
    let job = state.get(Kind::ScrapeJob, &it.name).map(|job| job.name.clone());
    let job = match job {
        Some(job) => job,
        None => object_name(&it.name).ok_or_else(|| {
            Problem::malformed(format!("Service name {:?} has no letters for a name", it.name))
        })?,
    };
    let mut labels = meta;
    remove_reserved_labels(&mut labels, &state.project_labels(&project));
    let targets = vec![target_address(&host, port)];
    let existing = state
        .of(Kind::Target)
        .filter(|target| origin.has(target, &id) && is_of(target, own))
        .min_by_key(|existing| existing.spec["project"] != project);
    let spec = Target { job: job.to_string(), project, targets, labels, ..Target::default() };
    let name = existing.map_or_else(
        || unused_name(&origin.qualified(&id), state),
        |existing| existing.name.clone(),
    );
    let mut labels = existing.map(|existing| existing.labels.clone()).unwrap_or_default();
    labels.insert(ID.to_owned(), id.clone());
    if let Origin::Catalog(node) = origin {
        labels.extend(node.labels());
        labels.remove(FOLLOWS_NODE);
        labels.extend(follows_node.then(|| (FOLLOWS_NODE.to_owned(), "true".to_owned())));
    }
    labels.remove(SERVICE);
    if it.name != job.as_str() {
        labels.insert(SERVICE.to_owned(), it.name.clone());
    }
    match it.tags.as_deref().unwrap_or_default() {
        [] => drop(labels.remove(TAGS)),
        tags => drop(labels.insert(TAGS.to_owned(), tags.join(","))),
    }
    let kind = Kind::Target;
    let target = name.clone();
    let mut put = Put::new(Declared { kind, name, labels, spec: json!(spec) });
    if existing.is_none() {
        // If another registration has just taken that name, it keeps it.
        put.expect = Expect::Absent;
    }
    let mut puts = plain_jobs::missing(state, std::slice::from_ref(&put));
    puts.push(put);
    Ok(Service { id, target, puts })
}

/// The named project, else the only one in which the client may declare targets.
fn project(
    named: Option<String>,
    state: &DeclaredState,
    own: &Projects,
) -> Result<String, Problem> {
    if let Some(named) = named {
        return Ok(named);
    }
    let mut all = state.of(Kind::Project).map(|it| it.name.as_str()).filter(|it| own.holds(it));
    match (all.next(), all.next()) {
        (Some(only), None) => Ok(only.to_owned()),
        _ => Err(Problem::malformed(
            "say which project the service belongs to: Meta {\"project\": \"NAME\"}, or use a token \
             whose scope is one project",
        )),
    }
}

/// A name for an id that no other target has.
fn unused_name(id: &str, state: &DeclaredState) -> Name {
    let wanted = object_name(id).map_or_else(|| "service".to_owned(), |name| name.to_string());
    let numbered = (2_u32..).map(|n| format!("{wanted}-{n}"));
    let mut all = [wanted.clone()].into_iter().chain(numbered);
    let is_free = |name: &String| state.get(Kind::Target, name).is_none();
    #[expect(
        clippy::expect_used,
        reason = "what a name is made of is one with a number behind, too"
    )]
    all.find(is_free).and_then(|name| name.parse().ok()).expect("a free number")
}

impl Registration {
    /// The TTL checks of the registration. Those that are already `known` keep their last report.
    pub(super) fn checks(&self, id: &str, now: UnixMs, known: &Checks) -> Checks {
        let all: Vec<Value> =
            self.check.iter().chain(self.checks.iter().flatten()).cloned().collect();
        let is_one = all.len() == 1;
        let mut checks = Checks::new();
        for (check, n) in all.into_iter().zip(1..) {
            let Value::Object(check) = check else { continue };
            let check = lower(check);
            let text = |field: &str| check[field].as_str().filter(|text| !text.is_empty());
            let Some(ttl) = text("ttl") else { continue };
            let default_id =
                if is_one { format!("service:{id}") } else { format!("service:{id}:{n}") };
            let check_id = text("checkid").or_else(|| text("id")).map_or(default_id, str::to_owned);
            let ttl = parse_duration(ttl).unwrap_or(FALLBACK_TTL).as_millis();
            let ttl_ms = u64::try_from(ttl).unwrap_or(u64::MAX);
            let status = match text("status") {
                Some("passing") => Status::Passing,
                Some("warning") => Status::Warning,
                _ => Status::Critical,
            };
            let name = text("name")
                .map_or_else(|| format!("Service '{}' check", self.name), str::to_owned);
            let new = Check { name, ttl_ms, status, output: String::new(), at: now };
            let check = match known.get(&check_id) {
                Some(known) => Check { name: new.name, ttl_ms, ..known.clone() },
                None => new,
            };
            checks.insert(check_id, check);
        }
        checks
    }
}
