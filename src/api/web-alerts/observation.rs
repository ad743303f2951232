//! The node's observation of all monitors, for the routes that show their state.

use watchkeep_health::monitor::{Freshness, Observation, Observer};
use watchkeep_web::{AppState, deps::Deps, error::Problem};

/// Queries Prometheus at most once a second; less often on a large site.
pub async fn observe(state: &AppState, deps: &Deps) -> Result<Observation, Problem> {
    observe_within(state, deps, Freshness::Recent).await
}

pub async fn observe_within(
    state: &AppState,
    deps: &Deps,
    freshness: Freshness,
) -> Result<Observation, Problem> {
    let observer = state.cache::<Observer>();
    let observation = observer.observe(&deps.replicas(), &deps.unconfined_state(), freshness).await;
    observation.map_err(|error| Problem::internal(error.to_string()))
}
