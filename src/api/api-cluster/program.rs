//! Fetches a status path from a component on a given node.

use axum::http::StatusCode;
use bytes::Bytes;
use std::time::Duration;
use tokio::time::timeout;
use watchkeep_model::NodeId;
use watchkeep_replica::get;
use watchkeep_telemetry::names::with_names;
use watchkeep_web::deps::Deps;

/// For one request to a component.
pub(super) const TIMEOUT: Duration = Duration::from_secs(5);

/// The body of a GET of `path`, or the reason why there was no 200.
pub(super) async fn fetch(
    deps: &Deps,
    node: NodeId,
    program: &str,
    path: &str,
) -> Result<Bytes, String> {
    match timeout(TIMEOUT, deps.cluster.forward(node, program, get(path))).await {
        Ok(Ok(response)) if response.status() == StatusCode::OK => Ok(response.into_body()),
        Ok(Ok(response)) => Err(format!("it answers with status {}", response.status().as_u16())),
        Ok(Err(error)) => Err(with_names(&error.to_string())),
        Err(_) => Err("it does not answer in time".to_owned()),
    }
}
