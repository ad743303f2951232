//! Warns when confining a rule group takes series away from it. Only Prometheus knows whether there are any.

use crate::deps::Deps;
use futures_util::future::join_all;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;
use std::time::Duration;
use watchkeep_admission::{Outcome, rules::confinement::Narrowing};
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
    let query = utf8_percent_encode(&counts.join(" or "), NON_ALPHANUMERIC).to_string();
    let request = replica::get(&format!("/api/v1/query?query={query}"));
    let (replicas, state) = (deps.replicas(), deps.unconfined_state());
    let response = replica::send(&replicas, &state, "prometheus", &request);
    let Ok(Ok((_, response))) = tokio::time::timeout(QUERY_TIMEOUT, response).await else {
        return false;
    };
    let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    body["data"]["result"].as_array().is_some_and(Vec::is_empty)
}
