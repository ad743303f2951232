//! `/prometheus/-/ready` and `/prometheus/-/healthy`, for `promtool check` and load balancers. Behind the proxy both
//! mean the same: some replica can run a query.

use watchkeep_access::Policy;
use watchkeep_model::spec::RoleName;
use watchkeep_render::PROMETHEUS;
use watchkeep_replica as replica;
use watchkeep_web::{
    deps::Deps, error::Problem, extract::ScopedDeps, router::GuardedRouter, routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let viewer = Policy::Within(RoleName::Viewer);
    router.add(viewer, routes!(prometheus_ready)).add(viewer, routes!(prometheus_healthy))
}

/// Whether a Prometheus can run a query.
#[utoipa::path(get, path = "/prometheus/-/ready", tag = "proxy",
    responses((status = 200, description = "It can", body = String, content_type = "text/plain")))]
async fn prometheus_ready(ScopedDeps(deps): ScopedDeps) -> Result<&'static str, Problem> {
    run_a_query(&deps).await.map(|()| "Prometheus Server is Ready.\n")
}

/// The same as `/prometheus/-/ready`.
#[utoipa::path(get, path = "/prometheus/-/healthy", tag = "proxy",
    responses((status = 200, description = "It can run a query", body = String, content_type = "text/plain")))]
async fn prometheus_healthy(ScopedDeps(deps): ScopedDeps) -> Result<&'static str, Problem> {
    run_a_query(&deps).await.map(|()| "Prometheus Server is Healthy.\n")
}

async fn run_a_query(deps: &Deps) -> Result<(), Problem> {
    let request = replica::get("/api/v1/query?query=vector(1)");
    let (_, response) =
        replica::send(&deps.replicas(), &deps.unconfined_state(), PROMETHEUS.name(), &request)
            .await?;
    match response.status() {
        status if status.is_success() => Ok(()),
        status => Err(Problem::no_replica(format!("Prometheus responds with {status}"))),
    }
}
