//! One gRPC call to a program of the cluster, on a connection of its own: a dead machine then costs only the dial.

use super::lane::{self, Target};
use axum::body::Body;
use bytes::Bytes;
use futures_util::{
    StreamExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};
use http::{HeaderMap, Request, header};
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use std::time::Duration;

/// gRPC servers disconnect clients that ping often.
const PING_EVERY: Duration = Duration::from_secs(60);
const STATUS: &str = "grpc-status";

type Chunks = BoxStream<'static, Result<Bytes, String>>;

/// `request` and the response are framed. The stream ends with an error unless the status is OK.
pub(super) fn call(target: Target, path: String, request: Bytes) -> Chunks {
    stream::once(send(target, path, request)).try_flatten().boxed()
}

async fn send(target: Target, path: String, request: Bytes) -> Result<Chunks, String> {
    let request = Request::post(format!("https://{}{path}", target.name))
        .header(header::CONTENT_TYPE, "application/grpc")
        .header(header::TE, "trailers")
        .body(Body::from(request))
        .map_err(|error| error.to_string())?;
    let mut sender = lane::dial_with_ping(target, PING_EVERY).await?;
    let response = sender.send_request(request).await.map_err(|error| error.to_string())?;
    // A response without messages has its status in the headers.
    if response.headers().contains_key(STATUS) {
        return check(response.headers()).map(|()| stream::empty().boxed());
    }
    Ok(stream::try_unfold(response.into_body(), next_chunk).boxed())
}

async fn next_chunk(mut body: Incoming) -> Result<Option<(Bytes, Incoming)>, String> {
    let frame = body.frame().await.ok_or("the response has no status")?;
    match frame.map_err(|error| error.to_string())?.into_data() {
        Ok(data) => Ok(Some((data, body))),
        Err(frame) => check(&frame.into_trailers().unwrap_or_default()).map(|()| None),
    }
}

fn check(headers: &HeaderMap) -> Result<(), String> {
    let text = |name: &str| headers.get(name).and_then(|it| it.to_str().ok()).unwrap_or_default();
    match text(STATUS) {
        "0" => Ok(()),
        status => Err(format!("gRPC status {status}: {}", text("grpc-message"))),
    }
}
