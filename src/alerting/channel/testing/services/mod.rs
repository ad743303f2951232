//! Fakes of the notification services. Each is written from the service's documentation alone and shares no code
//! with its channel. It rejects what the real one rejects, with the same errors, and records what users would see.

pub mod aliyun;
pub mod aliyun_voice;
pub mod bark;
pub mod dingtalk_app;
mod dingtalk_cards;
pub mod discord;
pub mod feishu;
pub mod feishu_app;
mod form;
pub mod gotify;
pub mod ntfy;
pub mod pagerduty;
pub mod push;
pub mod recorder;
pub mod slack;
pub mod syslog;
pub mod teams;
pub mod telegram;
pub mod tencent;
pub mod tencent_voice;
mod tokens;
pub mod twilio;
pub mod wechat;
pub mod wecom;
pub mod wecom_app;

pub use tokens::Tokens;

use axum::{
    Router,
    body::to_bytes,
    extract::{Query, Request, State},
    response::{IntoResponse as _, Response},
};
use reqwest::{StatusCode, header::HeaderMap};
use serde_json::Value;
use std::{
    collections::HashMap,
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

/// A request, as received.
pub struct FakeRequest {
    pub path: String,
    pub query: HashMap<String, String>,
    pub headers: HeaderMap,
    pub method: String,
    /// In bytes.
    pub size: usize,
    pub raw: Vec<u8>,
    /// Null unless it is valid JSON with that content type.
    pub body: Value,
    /// The number of requests in the last minute, including this one.
    pub n_recent: usize,
}

/// The response to a request.
pub struct Reply {
    status: u16,
    headers: Vec<(&'static str, String)>,
    body: String,
    /// Whether users see the message.
    shown: bool,
    /// What they see, if that differs from the request's body.
    seen: Option<Value>,
}

impl Reply {
    /// A response to a request that shows users a message.
    pub fn shown(status: u16, body: impl ToString) -> Self {
        Self { shown: true, ..Self::not_shown(status, body) }
    }

    /// A response to a request that shows them nothing.
    pub fn not_shown(status: u16, body: impl ToString) -> Self {
        Self { status, headers: Vec::new(), body: body.to_string(), shown: false, seen: None }
    }

    /// Sets what users see.
    pub fn seen(self, what: Value) -> Self {
        Self { seen: Some(what), ..self }
    }

    pub fn header(mut self, name: &'static str, value: &str) -> Self {
        self.headers.push((name, value.to_owned()));
        self
    }
}

type Rules = Box<dyn FnMut(&FakeRequest) -> Reply + Send>;

struct ServerState {
    rules: Rules,
    calls: Vec<Instant>,
    shown: Vec<Value>,
}

/// A running fake service.
pub struct StandIn {
    pub addr: SocketAddr,
    state: Arc<Mutex<ServerState>>,
    task: tokio::task::JoinHandle<()>,
}

impl StandIn {
    /// Accepts only `POST`.
    async fn start(
        name: &str,
        mut rules: impl FnMut(&FakeRequest) -> Reply + Send + 'static,
    ) -> Self {
        let posted = move |request: &FakeRequest| match request.method.as_str() {
            "POST" => rules(request),
            _ => Reply::not_shown(405, "method not allowed"),
        };
        Self::start_any(name, posted).await
    }

    async fn start_any(
        name: &str,
        rules: impl FnMut(&FakeRequest) -> Reply + Send + 'static,
    ) -> Self {
        println!("a stand-in for {name} runs");
        let state = ServerState { rules: Box::new(rules), calls: Vec::new(), shown: Vec::new() };
        let state = Arc::new(Mutex::new(state));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let addr = listener.local_addr().unwrap();
        let app = Router::new().fallback(handle).with_state(state.clone());
        let task = tokio::spawn(async move { axum::serve(listener, app).await.unwrap() });
        Self { addr, state, task }
    }

    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.addr)
    }

    /// The messages that users have seen, in order.
    pub fn shown(&self) -> Vec<Value> {
        self.state.lock().unwrap().shown.clone()
    }

    /// Includes rejected requests.
    pub fn n_calls(&self) -> usize {
        self.state.lock().unwrap().calls.len()
    }
}

impl Drop for StandIn {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn handle(State(state): State<Arc<Mutex<ServerState>>>, request: Request) -> Response {
    const MINUTE: Duration = Duration::from_secs(60);
    let (head, body) = request.into_parts();
    let query = Query::try_from_uri(&head.uri).map(|Query(query)| query).unwrap_or_default();
    let bytes = to_bytes(body, 10 << 20).await.unwrap();
    let mut state = state.lock().unwrap();
    let now = Instant::now();
    state.calls.push(now);
    let n_recent = state.calls.iter().filter(|call| now.duration_since(**call) < MINUTE).count();
    let is_json = head.headers.get("content-type").is_some_and(|it| it == "application/json");
    let body =
        if is_json { serde_json::from_slice(&bytes).unwrap_or_default() } else { Value::Null };
    let path = head.uri.path().to_owned();
    let headers = head.headers;
    let method = head.method.to_string();
    let size = bytes.len();
    let raw = bytes.to_vec();
    let request = FakeRequest { path, query, headers, method, size, raw, body, n_recent };
    let reply = (state.rules)(&request);
    if reply.shown {
        state.shown.push(reply.seen.unwrap_or(request.body));
    }
    let mut response = (StatusCode::from_u16(reply.status).unwrap(), reply.body).into_response();
    for (name, value) in reply.headers {
        response.headers_mut().insert(name, value.parse().unwrap());
    }
    response
}
