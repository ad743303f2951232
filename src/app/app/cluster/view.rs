//! The other nodes as the API sees them: their status, their components, their logs.

use super::logs;
use axum::body::Body;
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt, future::BoxFuture, stream::BoxStream};
use http::{
    Request, Response, StatusCode,
    header::{CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE},
};
use http_body_util::{BodyExt as _, Limited};
use std::{io, net::SocketAddr, path::PathBuf};
use tokio::sync::watch;
use watchkeep_base::{http_client::RequestError, utf8};
use watchkeep_membership::status::board::Board;
use watchkeep_model::{NodeId, observed::ProcessState};
use watchkeep_peer::{
    client::PeerClient,
    forward::{Forwarder, OWN_RESPONSE},
    local_port,
};
use watchkeep_silence::sync::Alertmanagers;
use watchkeep_web::deps::{Cluster, ObservedNode, ReachError};

/// The largest response of a component that is forwarded.
const MAX_RESPONSE_BYTES: usize = 64 << 20;

/// This node's view. Cheap to clone.
#[derive(Clone)]
pub struct ClusterView {
    pub me: NodeId,
    pub board: Board,
    /// Connects to other nodes.
    pub client: PeerClient,
    /// Connects to this node's components.
    pub forwarder: Forwarder,
    /// Logs of our own components.
    pub logs_dir: PathBuf,
}

impl Cluster for ClusterView {
    fn nodes(&self) -> Vec<ObservedNode> {
        self.board.all()
    }

    fn changed(&self) -> watch::Receiver<u64> {
        self.board.watch()
    }

    fn forward(
        &self,
        node: NodeId,
        component: &str,
        request: Request<Bytes>,
    ) -> BoxFuture<'_, Result<Response<Bytes>, ReachError>> {
        let component = component.to_owned();
        Box::pin(async move {
            let request = request.map(Body::from);
            let path = request.uri().path().trim_start_matches('/').to_owned();
            let response = if node == self.me {
                self.forwarder.forward(&component, &path, request).await
            } else {
                local_port::forward_to(&self.client, node, &component, &path, request).await
            };
            let (parts, body) = response.into_parts();
            let body = Limited::new(body, MAX_RESPONSE_BYTES)
                .collect()
                .await
                .map_err(|error| {
                    ReachError::Unreachable(format!("{component} on {node}: {error}"))
                })?
                .to_bytes();
            // A 404 from the component itself is passed on, such as Alertmanager's for an unknown silence.
            if parts.headers.contains_key(OWN_RESPONSE) {
                let why = String::from_utf8_lossy(&body);
                let why = format!("{component} on node {node}: {} {why}", parts.status);
                return Err(match parts.status {
                    StatusCode::NOT_FOUND => ReachError::Missing(why),
                    _ => ReachError::Unreachable(why),
                });
            }
            Ok(with_valid_json(Response::from_parts(parts, body)))
        })
    }

    fn grpc(
        &self,
        address: SocketAddr,
        path: &str,
        request: Bytes,
    ) -> BoxStream<'static, Result<Bytes, ReachError>> {
        self.client.grpc(address, path, request)
    }

    fn log(
        &self,
        node: NodeId,
        component: &str,
        tail: usize,
        follow: bool,
    ) -> BoxFuture<'_, Result<BoxStream<'static, Result<Bytes, io::Error>>, ReachError>> {
        let component = component.to_owned();
        Box::pin(async move {
            if node == self.me {
                return logs::read(&self.logs_dir, &component, tail, follow)
                    .await
                    .map_err(|error| ReachError::Missing(error.to_string()));
            }
            let uri = format!("/peer/v1/logs/{component}?tail={tail}&follow={follow}");
            let request = Request::builder()
                .uri(uri)
                .body(Body::empty())
                .map_err(|error| ReachError::Missing(error.to_string()))?;
            let response = self
                .client
                .request(node, request)
                .await
                .map_err(|error| ReachError::Unreachable(error.to_string()))?;
            if !response.status().is_success() {
                return Err(ReachError::Missing(format!("log of {component} on node {node}")));
            }
            Ok(TryStreamExt::map_err(response.into_body().into_data_stream(), io::Error::other)
                .boxed())
        })
    }
}

/// One invalid byte would make the whole response unreadable, with the alerts and series of all other projects.
fn with_valid_json(mut response: Response<Bytes>) -> Response<Bytes> {
    let headers = response.headers();
    let is_json =
        headers.get(CONTENT_TYPE).is_some_and(|it| it.as_bytes().starts_with(b"application/json"));
    if is_json
        && !headers.contains_key(CONTENT_ENCODING)
        && let Some(text) = utf8::repair(response.body())
    {
        response.headers_mut().remove(CONTENT_LENGTH);
        *response.body_mut() = text.into();
    }
    response
}

impl Alertmanagers for ClusterView {
    fn nodes(&self) -> Vec<NodeId> {
        let has_alertmanager = |node: &ObservedNode| {
            node.status.components.iter().any(|component| {
                component.name == "alertmanager" && component.state == ProcessState::Ready
            })
        };
        let mut nodes: Vec<NodeId> = self
            .board
            .all()
            .iter()
            .filter(|node| has_alertmanager(node))
            .map(|node| node.status.id)
            .collect();
        nodes.sort_by_key(|node| (*node != self.me, *node));
        nodes
    }

    fn send(
        &self,
        node: NodeId,
        request: Request<Bytes>,
    ) -> BoxFuture<'_, Result<Response<Bytes>, RequestError>> {
        Box::pin(async move {
            self.forward(node, "alertmanager", request).await.map_err(RequestError::new)
        })
    }
}
