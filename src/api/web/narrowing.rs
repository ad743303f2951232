//! Warns when confining a rule group takes series away from it. Only Prometheus knows whether there are any.

use crate::deps::Deps;
use futures_util::future::join_all;
use std::time::Duration;
use watchkeep_admission::{Outcome, rules::confinement::Narrowing};
use watchkeep_observe::prometheus::QueryRequest;
use watchkeep_replica as replica;

/// Groups of one request that are looked up. Further ones get their warning without that.
const MAX_QUERIES: usize = 20;
const QUERY_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) async fn add_warnings(deps: &Deps, outcome: &mut Outcome) {
    let queries = outcome.narrowings.iter().take(MAX_QUERIES).map(|it| loses_nothing(deps, it));
    let harmless = join_all(queries).await;
    for (index, narrowing) in outcome.narrowings.iter().enumerate() {
        if harmless.get(index) != Some(&true) {
            outcome.warnings.push(narrowing.warning.clone());
        }
    }
}

/// False, too, when Prometheus does not respond.
async fn loses_nothing(deps: &Deps, narrowing: &Narrowing) -> bool {
    let counts: Vec<String> = narrowing.selectors.iter().map(|it| format!("count({it})")).collect();
    let request = QueryRequest::instant(&counts.join(" or "));
    let replicas = deps.replicas();
    let state = deps.unconfined_state();
    let result =
        tokio::time::timeout(QUERY_TIMEOUT, replica::series(&replicas, &state, &request)).await;
    matches!(result, Ok(Ok(series)) if series.is_empty())
}
