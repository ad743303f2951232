//! Questions of a host to a node, and answers that are one.

use anyhow::{anyhow, bail};
use axum::body::{Body, to_bytes};
use bytes::Bytes;
use http::{Method, Request, Response};
use hyper::body::Incoming;
use watchkeep_peer::host::HostClient;

/// A plan is a few kilobytes.
const ANSWER_MAX: usize = 1 << 20;

/// What a node has under `path`.
pub(super) async fn get(nodes: &HostClient, path: &str) -> anyhow::Result<Response<Incoming>> {
    ask(nodes, Method::GET, path, Body::empty()).await
}

/// Sends `body`; the answer, read.
pub(super) async fn post(
    nodes: &HostClient,
    path: &str,
    body: impl Into<Body>,
) -> anyhow::Result<Bytes> {
    read(ask(nodes, Method::POST, path, body.into()).await?).await
}

async fn ask(
    nodes: &HostClient,
    method: Method,
    path: &str,
    body: Body,
) -> anyhow::Result<Response<Incoming>> {
    let mut request = Request::new(body);
    *request.method_mut() = method;
    *request.uri_mut() = path.parse()?;
    let answer = nodes.send(request).await.map_err(anyhow::Error::msg)?;
    match answer.status() {
        status if status.is_success() => Ok(answer),
        status => Err(anyhow!("a node answers {status} to {path}")),
    }
}

/// The whole body of a good answer.
pub(super) async fn read(answer: Response<Incoming>) -> anyhow::Result<Bytes> {
    if !answer.status().is_success() {
        bail!("a node answers {}", answer.status());
    }
    Ok(to_bytes(Body::new(answer.into_body()), ANSWER_MAX).await?)
}
