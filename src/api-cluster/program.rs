//! What a program on some node answers when it is asked how it does.

use axum::http::StatusCode;
use bytes::Bytes;
use std::time::Duration;
use tokio::time::timeout;
use watchkeep_health::replica::get;
use watchkeep_model::NodeId;
use watchkeep_telemetry::names::with_names;
use watchkeep_web::deps::Deps;

/// For one program to say how it does.
pub(super) const PATIENCE: Duration = Duration::from_secs(5);

/// The body of a good answer to a GET of `path`.
///
/// # Errors
/// There is none, in words.
pub(super) async fn ask(
    deps: &Deps,
    node: NodeId,
    program: &str,
    path: &str,
) -> Result<Bytes, String> {
    match timeout(PATIENCE, deps.cluster.forward(node, program, get(path))).await {
        Ok(Ok(answer)) if answer.status() == StatusCode::OK => Ok(answer.into_body()),
        Ok(Ok(answer)) => Err(format!("it answers with status {}", answer.status().as_u16())),
        Ok(Err(error)) => Err(with_names(&error.to_string())),
        Err(_) => Err("it does not answer in time".to_owned()),
    }
}
