//! A host's requests to a node. An error status becomes an error.

use anyhow::{anyhow, bail};
use axum::body::{Body, to_bytes};
use bytes::Bytes;
use http::{Method, Request, Response};
use hyper::body::Incoming;
use watchkeep_peer::host::HostClient;

/// A plan is a few kilobytes.
const MAX_RESPONSE_BYTES: usize = 1 << 20;

pub(super) async fn get(nodes: &HostClient, path: &str) -> anyhow::Result<Response<Incoming>> {
    send(nodes, Method::GET, path, Body::empty()).await
}

/// Sends `body` and returns the response body.
pub(super) async fn post(
    nodes: &HostClient,
    path: &str,
    body: impl Into<Body>,
) -> anyhow::Result<Bytes> {
    read(send(nodes, Method::POST, path, body.into()).await?).await
}

async fn send(
    nodes: &HostClient,
    method: Method,
    path: &str,
    body: Body,
) -> anyhow::Result<Response<Incoming>> {
    let mut request = Request::new(body);
    *request.method_mut() = method;
    *request.uri_mut() = path.parse()?;
    let response = nodes.send(request).await?;
    match response.status() {
        status if status.is_success() => Ok(response),
        status => Err(anyhow!("a node answers {status} to {path}")),
    }
}

/// The whole body of a successful response.
pub(super) async fn read(response: Response<Incoming>) -> anyhow::Result<Bytes> {
    if !response.status().is_success() {
        bail!("a node answers {}", response.status());
    }
    Ok(to_bytes(Body::new(response.into_body()), MAX_RESPONSE_BYTES).await?)
}
