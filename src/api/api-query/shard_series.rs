//! Routes of the loopback port for programs that read several shards: the series of one shard for the Prometheus that
//! reads all, and queries over all of them for Thanos Rule.

use axum::{
    Router,
    body::Body,
    extract::{Path, State},
    response::{IntoResponse as _, Response},
    routing::post,
};
use bytes::Bytes;
use http::{HeaderValue, Method, StatusCode, header};
use watchkeep_replica::{
    self as replica, Replicas,
    remote_read::{self, ReadError},
};
use watchkeep_store::Store;

/// The routes below `/shards`.
pub fn router(replicas: Replicas, store: Store) -> Router {
    Router::new()
        .route("/{shard}/read", post(series))
        .route("/all/api/v1/query", post(query))
        .with_state((replicas, store))
}

async fn query(State((replicas, store)): State<(Replicas, Store)>, form: Bytes) -> Response {
    let mut request = replica::get("/api/v1/query").map(|_| form);
    *request.method_mut() = Method::POST;
    let content_type = HeaderValue::from_static("application/x-www-form-urlencoded");
    request.headers_mut().insert(header::CONTENT_TYPE, content_type);
    match replica::complete::query(&replicas, &store.state(), &request).await {
        Ok(response) => response.map(Body::from),
        Err(why) => (StatusCode::SERVICE_UNAVAILABLE, why.to_string()).into_response(),
    }
}

async fn series(
    State((replicas, store)): State<(Replicas, Store)>,
    Path(number): Path<usize>,
    body: Bytes,
) -> Response {
    match remote_read::respond(&replicas, &store, number, &body).await {
        Ok(response) => response.map(Body::from),
        Err(why) => {
            let status = match why {
                ReadError::UnknownShard(_) => StatusCode::NOT_FOUND,
                ReadError::InvalidRequest => StatusCode::BAD_REQUEST,
                ReadError::Unavailable { .. } => StatusCode::BAD_GATEWAY,
            };
            (status, why.to_string()).into_response()
        }
    }
}
