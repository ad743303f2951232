//! The gRPC server that Thanos Query reads all regions from.

use super::{
    Union,
    frames::{self, HEADER_BYTES, Items},
    messages::{Call, InfoResponse, Item, LabelsResponse, Method, StoreInfo},
    relabel::LABEL,
    series_list::warning_as_series,
};
use axum::{
    Router,
    body::Body,
    extract::{Path, State},
    response::{IntoResponse as _, Response},
    routing::post,
};
use bytes::Bytes;
use futures_util::StreamExt as _;
use http::{HeaderMap, HeaderValue, StatusCode, header::CONTENT_TYPE};
use http_body_util::BodyExt as _;
use prost::Message;
use std::{collections::BTreeSet, future::ready};

/// Names and values are one message, which the node has to hold.
const MAX_LABELS_BYTES: usize = 32 << 20;

impl Union {
    /// Serves all projects of all regions, so it belongs on a port that requires the cluster's certificates.
    pub fn router(self) -> Router {
        Router::new()
            .route("/thanos.info.Info/Info", post(info))
            .route("/thanos.Store/{method}", post(store))
            .with_state(self)
    }
}

async fn info(_request: Bytes) -> Response {
    let store = StoreInfo { start: i64::MIN, end: i64::MAX, strips_replica_labels: true };
    unary(&InfoResponse { component: "store".to_owned(), store: Some(store) })
}

async fn store(State(union): State<Union>, Path(method): Path<String>, request: Bytes) -> Response {
    let Some(call) = request.get(HEADER_BYTES..).and_then(|it| Call::decode(&method, it)) else {
        return StatusCode::BAD_REQUEST.into_response();
    };
    let items = union.read_all(&call);
    match call.method {
        // Only `/api/v1/series` requests no chunks.
        Method::Series if call.selection.skip_chunks => {
            success(frames::body(items.map(warning_as_series).boxed()))
        }
        Method::Series => success(frames::body(items)),
        method => unary(&labels(method, items).await),
    }
}

async fn labels(method: Method, mut items: Items) -> LabelsResponse {
    let mut texts = BTreeSet::<Bytes>::new();
    let mut warnings = Vec::new();
    let mut n_bytes = 0;
    while let Some(item) = items.next().await {
        match item {
            Item::Text(text) if !texts.contains(&text) => {
                n_bytes += size_of::<Bytes>() + text.len();
                // A slice would keep the whole buffer that it was received in.
                texts.insert(Bytes::copy_from_slice(&text));
            }
            Item::Warning(text) => {
                n_bytes += size_of::<String>() + text.len();
                warnings.push(text);
            }
            _ => {}
        }
        if n_bytes > MAX_LABELS_BYTES {
            warnings.push("the list is too long, and incomplete: select fewer series".to_owned());
            break;
        }
    }
    if method == Method::LabelNames && !texts.is_empty() {
        texts.insert(LABEL.into());
    }
    LabelsResponse { texts: texts.into_iter().collect(), warnings }
}

fn unary(message: &impl Message) -> Response {
    success(frames::frame(&message.encode_to_vec()).into())
}

fn success(body: Body) -> Response {
    let mut trailers = HeaderMap::new();
    trailers.insert("grpc-status", HeaderValue::from_static("0"));
    // As a stream it gets no `Content-Length`.
    let body = Body::from_stream(body.into_data_stream()).with_trailers(ready(Some(Ok(trailers))));
    ([(CONTENT_TYPE, "application/grpc")], Body::new(body)).into_response()
}
