//! `/v1/health/service` and `/v1/agent/checks`: the checks of instances. An instance without a TTL check has one check
//! that follows its scrape.

use super::{
    blocking::{Snapshot, Source, respond},
    catalog::{AgentService, HealthNode},
    checks::{self, Check, Status},
    query::ConsulQuery,
    scrapes::{self, ScrapeResults, ScrapeWatch},
    services::{ID, Instance, instances},
};
use axum::{extract::State, response::Response};
use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, UnixMs, spec::RoleName};
use watchkeep_web::{
    AppState,
    auth::stream_auth::StreamAuth,
    deps::{Deps, off_runtime},
    error::Problem,
    extract::{Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    let viewer = Policy::Within(RoleName::Viewer);
    router.add(viewer, routes!(health_service)).add(viewer, routes!(agent_checks))
}

/// An instance with its checks.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct HealthService {
    node: HealthNode,
    /// The instance.
    service: AgentService,
    /// Its TTL checks, or else the result of its scrape.
    checks: Vec<HealthCheck>,
}

/// A check of a service.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct HealthCheck {
    /// The host.
    node: String,
    #[serde(rename = "CheckID")]
    check_id: String,
    /// The display name.
    name: String,
    /// Its current status.
    status: Status,
    /// A description of the status.
    output: String,
    /// Id of the instance.
    #[serde(rename = "ServiceID")]
    service_id: String,
    /// Name of the service.
    service_name: String,
}

/// The instances of a service with their checks.
#[utoipa::path(get, path = "/v1/health/service/{*name}", tag = "consul",
    params(("name" = String, Path, description = "Name of the service"),
        ("passing" = Option<String>, Query, description = "Only instances of which no check fails"),
        ("tag" = Option<String>, Query, description = "Only instances with this tag"),
        ("index" = Option<String>, Query, description = "`X-Consul-Index` of the last answer"),
        ("wait" = Option<String>, Query, description = "For how long a change is waited for: `5m`")),
    responses((status = 200, description = "None where there is no such service",
        body = Vec<HealthService>)))]
async fn health_service(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Path(name): Path<String>,
    query: ConsulQuery,
    auth: StreamAuth,
) -> Result<Response, Problem> {
    // A service that has only TTL checks never waits for Prometheus.
    let needs_scrapes = with_checks(&deps, &name)?.0.iter().any(|it| it.checks.is_empty());
    if needs_scrapes {
        scrapes::refresh(state.clone()).await?;
    }
    let source = Source::Health(&name, needs_scrapes.then(|| ScrapeWatch::new(&state)));
    let make = |deps: &Deps| health(deps, &name, &query, &scrapes::latest(&state), now());
    respond(&deps, &query, source, auth, make).await
}

/// The checks of all registered services. Other targets are left out: scripts deregister what is critical here.
#[utoipa::path(get, path = "/v1/agent/checks", tag = "consul",
    responses((status = 200, description = "By id", body = BTreeMap<String, HealthCheck>)))]
async fn agent_checks(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    _: ConsulQuery,
) -> Result<axum::Json<BTreeMap<String, HealthCheck>>, Problem> {
    let registered = off_runtime(move || {
        let declared = deps.state();
        let mut all = instances(&declared, None, &checks::all(&deps)?);
        all.retain(|instance| {
            instance.node.is_none()
                && declared
                    .get(Kind::Target, &instance.target)
                    .is_some_and(|it| it.labels.contains_key(ID))
        });
        Ok::<_, Problem>(all)
    });
    let registered = registered.await??;
    if registered.iter().any(|it| it.checks.is_empty()) {
        scrapes::refresh(state.clone()).await?;
    }
    let scrapes = scrapes::latest(&state);
    let now = now();
    let checks = registered.iter().flat_map(|it| checks_of(it, &scrapes, now));
    Ok(axum::Json(checks.map(|check| (check.check_id.clone(), check)).collect()))
}

/// The instances of a service, and the index of their last report.
fn with_checks(deps: &Deps, service: &str) -> Result<(Vec<Instance>, u64), Problem> {
    let state = deps.state();
    let (checks, index) = checks::of_service(deps, service, &state)?;
    Ok((instances(&state, Some(service), &checks), index))
}

fn health(
    deps: &Deps,
    service: &str,
    query: &ConsulQuery,
    scrapes: &ScrapeResults,
    now: UnixMs,
) -> Result<Snapshot<Vec<HealthService>>, Problem> {
    let (all, index) = with_checks(deps, service)?;
    let until = all.iter().flat_map(|it| &it.checks).filter_map(|(_, check)| check.ends(now)).min();
    let datacenter = deps.state().meta.name.clone();
    let entries = all.iter().filter(|it| it.has_tags(&query.tags)).map(|it| HealthService {
        node: HealthNode::of(it, &datacenter),
        service: it.into(),
        checks: checks_of(it, scrapes, now),
    });
    let passes = |it: &HealthService| it.checks.iter().all(|check| check.status == Status::Passing);
    let body = entries.filter(|it| !query.passing || passes(it)).collect();
    Ok(Snapshot { body, until, index, scrape_index: scrapes.index })
}

fn checks_of(instance: &Instance, scrapes: &ScrapeResults, now: UnixMs) -> Vec<HealthCheck> {
    let check = |id: &str, name: &str, status, output: &str| HealthCheck {
        node: instance.node_name().to_owned(),
        check_id: id.to_owned(),
        name: name.to_owned(),
        status,
        output: output.to_owned(),
        service_id: instance.id.clone(),
        service_name: instance.service.clone(),
    };
    if instance.checks.is_empty() {
        let result = scrapes.get(&instance.target, &instance.address);
        let (status, output) = match result.map(|result| result.error.as_deref()) {
            Some(None) => (Status::Passing, "The last scrape succeeded"),
            Some(Some(error)) => (Status::Critical, error),
            // Not critical: scripts would deregister every service while Prometheus is down.
            None => (Status::Warning, "Prometheus has no result of a scrape"),
        };
        return vec![check(&format!("service:{}", instance.id), "Scrape", status, output)];
    }
    let reported = |(id, ttl): &(String, Check)| {
        let status = ttl.status_at(now);
        let output = if status == ttl.status { ttl.output.as_str() } else { "TTL expired" };
        check(id, &ttl.name, status, output)
    };
    instance.checks.iter().map(reported).collect()
}
