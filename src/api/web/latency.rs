//! How long requests take.

use axum::{
    Router,
    extract::Request,
    middleware::{Next, from_fn},
};
use watchkeep_telemetry::metrics::Latency;

/// Records the time until the head of each response, so a stream counts only until it begins.
pub fn measured(router: Router, latency: Latency) -> Router {
    router.layer(from_fn(move |request: Request, next: Next| {
        let latency = latency.clone();
        async move { latency.measure(next.run(request)).await }
    }))
}
