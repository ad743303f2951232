//! A node's server for tests: a real store, and a cluster that responds as the test says.
#![allow(clippy::unwrap_used, reason = "only tests use it")]

pub mod fake_cluster;
pub mod site;

use crate::{AppState, Settings};
use axum::{
    Router,
    body::{Body, to_bytes},
    http::{HeaderMap, Request, StatusCode},
};
use serde_json::Value;
use tokio::sync::watch;
use tower::ServiceExt as _;

pub fn settings() -> Settings {
    Settings {
        version: "0.0.0-test".into(),
        tls: false,
        base_path: "/".into(),
        own_uid: rustix::process::getuid().as_raw(),
        hsts: false,
        proxies: crate::proxies::Proxies::parse(&["10.77.0.0/16"]).unwrap(),
        brand: crate::brand::Brand::default(),
        own_alertmanager: false,
    }
}

/// A server before formation.
pub fn closed() -> AppState {
    let (_, waiting) = watch::channel("waiting for 10.0.0.3: connection refused, 14 s".to_owned());
    AppState::new(settings(), waiting)
}

pub struct TestResponse {
    pub status: StatusCode,
    pub headers: HeaderMap,
    pub body: Vec<u8>,
}

impl TestResponse {
    pub fn json(&self) -> Value {
        serde_json::from_slice(&self.body)
            .unwrap_or_else(|e| panic!("{e}: {}", String::from_utf8_lossy(&self.body)))
    }

    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", |value| value.to_str().unwrap())
    }
}

pub async fn send(router: &Router, request: Request<Body>) -> TestResponse {
    let response = router.clone().oneshot(request).await.unwrap();
    let (parts, body) = response.into_parts();
    let body = to_bytes(body, 1 << 24).await.unwrap().to_vec();
    TestResponse { status: parts.status, headers: parts.headers, body }
}

pub async fn get(router: &Router, path: &str) -> TestResponse {
    send(router, Request::get(path).body(Body::empty()).unwrap()).await
}
