//! Serves `/region` on the loopback port, where the local Prometheus scrapes regions.

use super::{error::CODE, watch::Regions};
use axum::{
    Router,
    body::Body,
    extract::{Path, State},
    response::{IntoResponse as _, Response},
    routing::get,
};
use http::{StatusCode, header::CONTENT_TYPE};
use std::sync::Arc;

/// `/NAME/federate`
pub fn router(regions: Arc<Regions>) -> Router {
    Router::new().route("/{name}/federate", get(federate)).with_state(regions)
}

async fn federate(State(regions): State<Arc<Regions>>, Path(name): Path<String>) -> Response {
    match regions.series(&name).await {
        Ok(upstream) => {
            let content_type = upstream.headers().get(CONTENT_TYPE).cloned();
            let mut response = Body::from_stream(upstream.bytes_stream()).into_response();
            response
                .headers_mut()
                .extend(content_type.map(|content_type| (CONTENT_TYPE, content_type)));
            response
        }
        Err(why) => (StatusCode::BAD_GATEWAY, format!("{CODE}: {why}\n")).into_response(),
    }
}
