//! Fake nodes and components, with responses that the test sets.

use crate::deps::{Cluster, ObservedNode, ReachError};
use axum::body::Bytes;
use futures_util::{
    FutureExt as _, StreamExt as _,
    future::BoxFuture,
    stream::{self, BoxStream},
};
use serde_json::Value;
use std::{collections::BTreeMap, sync::Mutex};
use tokio::sync::watch;
use watchkeep_model::{
    NodeId, UnixMs,
    observed::{ComponentStatus, NodeStatus, ProcessState},
};

/// A component's response: status and body; `None` = unreachable.
type CannedResponse = Option<(u16, String)>;

#[derive(Default)]
pub struct FakeCluster {
    pub nodes: Mutex<Vec<ObservedNode>>,
    pub default_responses: Mutex<BTreeMap<(u64, String), CannedResponse>>,
    /// Responses by path. They take precedence over `default_responses`.
    path_responses: Mutex<BTreeMap<(u64, String, String), String>>,
    pub requests: Mutex<Vec<(u64, String)>>,
    /// Requests to this node never end.
    pub hanging_node: Mutex<Option<u64>>,
    /// By path: the last `Accept-Encoding`.
    pub encodings: Mutex<BTreeMap<String, http::HeaderValue>>,
    /// The last request.
    pub last: Mutex<Option<http::Request<Bytes>>>,
    changed: Mutex<Option<watch::Sender<u64>>>,
    follows: Mutex<bool>,
}

impl FakeCluster {
    /// Sets a component's response for one path.
    pub fn set_response(&self, node: u64, component: &str, path: &str, body: &Value) {
        let key = (node, component.to_owned(), path.to_owned());
        self.path_responses.lock().unwrap().insert(key, body.to_string());
    }

    /// From now on logs that are followed do not end.
    pub fn follow(&self) {
        *self.follows.lock().unwrap() = true;
    }

    pub fn component(
        &self,
        node: u64,
        name: &str,
        state: ProcessState,
        default_response: CannedResponse,
    ) {
        let component = ComponentStatus {
            node: NodeId(node),
            name: name.into(),
            version: "1.0".into(),
            state,
            pid: Some(1),
            restarts: 0,
            since: UnixMs(0),
            error: None,
        };
        let status = NodeStatus {
            id: NodeId(node),
            version: "0".into(),
            commit: None,
            level: 1,
            pid: 1,
            started: UnixMs(0),
            at: UnixMs(0),
            applied_index: 0,
            state_hashes: Vec::new(),
            components: vec![component],
            configs: Vec::new(),
            faults: Vec::new(),
            unreached: Vec::new(),
            downloads: Default::default(),
        };
        self.nodes.lock().unwrap().push(ObservedNode { status, age_ms: node });
        self.default_responses.lock().unwrap().insert((node, name.into()), default_response);
    }
}

impl Cluster for FakeCluster {
    fn nodes(&self) -> Vec<ObservedNode> {
        self.nodes.lock().unwrap().clone()
    }

    fn changed(&self) -> watch::Receiver<u64> {
        let (sender, receiver) = watch::channel(0);
        *self.changed.lock().unwrap() = Some(sender);
        receiver
    }

    fn forward(
        &self,
        node: NodeId,
        component: &str,
        request: http::Request<Bytes>,
    ) -> BoxFuture<'_, Result<http::Response<Bytes>, ReachError>> {
        self.requests.lock().unwrap().push((node.0, request.uri().to_string()));
        if *self.hanging_node.lock().unwrap() == Some(node.0) {
            return std::future::pending().boxed();
        }
        let default =
            self.default_responses.lock().unwrap().get(&(node.0, component.to_owned())).cloned();
        let key = (node.0, component.to_owned(), request.uri().path().to_owned());
        let by_path = self.path_responses.lock().unwrap().get(&key).cloned();
        let canned = by_path.map(|body| Some((200, body))).or(default);
        if let Some(encoding) = request.headers().get("accept-encoding") {
            self.encodings.lock().unwrap().insert(key.2, encoding.clone());
        }
        *self.last.lock().unwrap() = Some(request);
        async move {
            match canned.flatten() {
                None => Err(ReachError::Unreachable(format!("node {node}: connection refused"))),
                Some((status, body)) => Ok(http::Response::builder()
                    .status(status)
                    .header("content-type", "application/json")
                    .header("set-cookie", "evil=1")
                    .body(body.into())
                    .unwrap()),
            }
        }
        .boxed()
    }

    fn log(
        &self,
        _: NodeId,
        component: &str,
        tail: usize,
        follow: bool,
    ) -> BoxFuture<'_, Result<BoxStream<'static, Result<Bytes, std::io::Error>>, ReachError>> {
        let component = component.to_owned();
        let follows = follow && *self.follows.lock().unwrap();
        async move {
            if component == "thanos_compact" {
                let line = br#"{"level":"warn","msg":"retriable error","err":"Access Denied."}"#;
                return Ok(stream::iter([Ok(Bytes::from_static(line))]).boxed());
            }
            if component != "prometheus" {
                return Err(ReachError::Missing(format!("log of {component}")));
            }
            let lines = (0..tail).map(|n| Ok(Bytes::from(format!("line {n}\n"))));
            let lines = stream::iter(lines.collect::<Vec<_>>());
            Ok(if follows { lines.chain(stream::pending()).boxed() } else { lines.boxed() })
        }
        .boxed()
    }
}
