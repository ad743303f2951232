//! Who uses a machine's memory and CPU, and what has grown.

use super::{find, observe};
use axum::{Json, extract::State, http::HeaderMap};
use serde::Serialize;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_growth::{Finding, Resource};
use watchkeep_health::findings;
use watchkeep_model::spec::RoleName;
use watchkeep_web::{
    AppState,
    error::Problem,
    extract::{Path, ScopedDeps},
    language,
    router::GuardedRouter,
    routes,
};

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(monitor_consumers))
}

/// All is empty for a monitor that is no machine, or has no agent of 0.6.0 or later.
#[derive(Debug, Default, Serialize, utoipa::ToSchema)]
struct MonitorConsumers {
    /// At most five, the largest first, in bytes.
    memory: Vec<MonitorConsumer>,
    /// Likewise, in cores, over the last two and a half minutes.
    cpu: Vec<MonitorConsumer>,
    grown: Vec<MonitorGrowth>,
}

/// A service, a container, a program outside of both, a file in memory, or the kernel.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorConsumer {
    name: String,
    amount: f64,
    /// Of the machine's capacity.
    ratio: f64,
}

#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorGrowth {
    /// `memory`, `cpu`, `disk` or `inodes`.
    #[schema(value_type = String)]
    resource: Resource,
    /// In the language of the request.
    text: String,
}

/// The largest consumers of a machine, and what has grown on it.
#[utoipa::path(get, path = "/api/v1/monitors/{id}/consumers", tag = "observed",
    params(("id" = String, Path, description = "Its `id` in the list")),
    responses((status = 200, description = "Its consumers", body = MonitorConsumers)))]
async fn monitor_consumers(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    Path(id): Path<String>,
) -> Result<Json<MonitorConsumers>, Problem> {
    let observation = observe(&state, &deps).await?;
    let status = find(&deps, observation.select(std::slice::from_ref(&id), None, now()), &id)?;
    let mut response = MonitorConsumers::default();
    if !status.entry.monitor.is_machine() {
        return Ok(Json(response));
    }
    let language = language::accepted(&headers).unwrap_or_default();
    let declared = deps.unconfined_state();
    for finding in findings::of_machine(&deps.replicas(), &declared, status.labels()).await? {
        match finding {
            Finding::Growth(growth) => {
                let text = findings::growth_sentence(&growth, language);
                response.grown.push(MonitorGrowth { resource: growth.resource, text });
            }
            Finding::Usage(usage) => {
                let is_cpu = usage.resource == Resource::Cpu;
                let list = if is_cpu { &mut response.cpu } else { &mut response.memory };
                let name = findings::name(&usage.consumer, language);
                list.push(MonitorConsumer { name, amount: usage.amount, ratio: usage.ratio });
                list.sort_by(|a, b| b.amount.total_cmp(&a.amount));
            }
            _ => {}
        }
    }
    response.grown.sort_by_key(|it| it.resource);
    Ok(Json(response))
}
