//! Stand-ins for services that people read in. Each is made of the service's documentation alone and
//! shares no code with its channel: it refuses what the real one refuses, in its words, and keeps what
//! people would see.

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

/// A request as it came.
pub struct Asked {
    pub path: String,
    pub query: HashMap<String, String>,
    pub headers: HeaderMap,
    pub method: String,
    /// In bytes.
    pub size: usize,
    pub raw: Vec<u8>,
    /// Null when it is no JSON, or not said to be.
    pub body: Value,
    /// Calls in the last minute, with this one.
    pub lately: usize,
}

/// How it is answered.
pub struct Reply {
    status: u16,
    headers: Vec<(&'static str, String)>,
    body: String,
    /// People see the message.
    shown: bool,
    /// What they see, where that is not the request as it came.
    seen: Option<Value>,
}

impl Reply {
    /// The message is there.
    pub fn shown(status: u16, body: impl ToString) -> Self {
        Self { shown: true, ..Self::refused(status, body) }
    }

    /// It is not.
    pub fn refused(status: u16, body: impl ToString) -> Self {
        Self { status, headers: Vec::new(), body: body.to_string(), shown: false, seen: None }
    }

    /// What people see of it.
    pub fn seen(self, what: Value) -> Self {
        Self { seen: Some(what), ..self }
    }

    pub fn header(mut self, name: &'static str, value: &str) -> Self {
        self.headers.push((name, value.to_owned()));
        self
    }
}

type Rules = Box<dyn FnMut(&Asked) -> Reply + Send>;

struct Script {
    rules: Rules,
    calls: Vec<Instant>,
    shown: Vec<Value>,
}

/// A running one.
pub struct StandIn {
    pub addr: SocketAddr,
    script: Arc<Mutex<Script>>,
    task: tokio::task::JoinHandle<()>,
}

impl StandIn {
    /// Takes `POST` alone.
    async fn start(name: &str, mut rules: impl FnMut(&Asked) -> Reply + Send + 'static) -> Self {
        let posted = move |asked: &Asked| match asked.method.as_str() {
            "POST" => rules(asked),
            _ => Reply::refused(405, "method not allowed"),
        };
        Self::start_any(name, posted).await
    }

    async fn start_any(name: &str, rules: impl FnMut(&Asked) -> Reply + Send + 'static) -> Self {
        println!("a stand-in for {name} runs");
        let script = Script { rules: Box::new(rules), calls: Vec::new(), shown: Vec::new() };
        let script = Arc::new(Mutex::new(script));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let addr = listener.local_addr().unwrap();
        let app = Router::new().fallback(answer).with_state(script.clone());
        let task = tokio::spawn(async move { axum::serve(listener, app).await.unwrap() });
        Self { addr, script, task }
    }

    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.addr)
    }

    /// What people have read, in order.
    pub fn shown(&self) -> Vec<Value> {
        self.script.lock().unwrap().shown.clone()
    }

    /// Calls, also refused ones.
    pub fn n_calls(&self) -> usize {
        self.script.lock().unwrap().calls.len()
    }
}

impl Drop for StandIn {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn answer(State(script): State<Arc<Mutex<Script>>>, request: Request) -> Response {
    const MINUTE: Duration = Duration::from_secs(60);
    let (head, body) = request.into_parts();
    let query = Query::try_from_uri(&head.uri).map(|Query(query)| query).unwrap_or_default();
    let bytes = to_bytes(body, 10 << 20).await.unwrap();
    let mut script = script.lock().unwrap();
    let now = Instant::now();
    script.calls.push(now);
    let lately = script.calls.iter().filter(|call| now.duration_since(**call) < MINUTE).count();
    let is_json = head.headers.get("content-type").is_some_and(|it| it == "application/json");
    let body =
        if is_json { serde_json::from_slice(&bytes).unwrap_or_default() } else { Value::Null };
    let (path, headers) = (head.uri.path().to_owned(), head.headers);
    let (method, size, raw) = (head.method.to_string(), bytes.len(), bytes.to_vec());
    let asked = Asked { path, query, headers, method, size, raw, body, lately };
    let reply = (script.rules)(&asked);
    if reply.shown {
        script.shown.push(reply.seen.unwrap_or(asked.body));
    }
    let mut response = (StatusCode::from_u16(reply.status).unwrap(), reply.body).into_response();
    for (name, value) in reply.headers {
        response.headers_mut().insert(name, value.parse().unwrap());
    }
    response
}
