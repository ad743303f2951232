//! `POST /shards/SHARD/read` on the loopback port: series of one shard, for the Prometheus that reads all.

use axum::{
    Router,
    body::Body,
    extract::{Path, State},
    response::{IntoResponse as _, Response},
    routing::post,
};
use bytes::Bytes;
use http::StatusCode;
use watchkeep_health::{
    Replicas,
    read::{self, ReadError},
};
use watchkeep_store::Store;

/// What stands below `/shards`.
pub fn router(replicas: Replicas, store: Store) -> Router {
    Router::new().route("/{shard}/read", post(series)).with_state((replicas, store))
}

async fn series(
    State((replicas, store)): State<(Replicas, Store)>,
    Path(number): Path<usize>,
    body: Bytes,
) -> Response {
    match read::answer(&replicas, &store, number, &body).await {
        Ok(answer) => answer.map(Body::from),
        Err(why) => {
            let status = match why {
                ReadError::Missing(_) => StatusCode::NOT_FOUND,
                ReadError::Unreadable => StatusCode::BAD_REQUEST,
                ReadError::Silent { .. } => StatusCode::BAD_GATEWAY,
            };
            (status, why.to_string()).into_response()
        }
    }
}
