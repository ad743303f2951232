//! A fake DingTalk robot that rejects what the real one is documented to reject. It checks the signature and its
//! time, the keyword and the size, shows a repeated `msgUuid` once, and blocks for ten minutes after more than twenty
//! messages a minute. It shares no code with the rest of the crate; `tests/it/alert_storm.rs` uses it too.

use axum::{
    Json, Router,
    body::Bytes,
    extract::{Query, State},
    routing::post,
};
use ring::hmac;
use serde_json::{Value, json};
use std::{
    collections::{BTreeSet, HashMap},
    net::{IpAddr, Ipv4Addr, SocketAddr},
    sync::{Arc, Mutex},
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};

const MINUTE: Duration = Duration::from_secs(60);
const PENALTY: Duration = Duration::from_secs(600);

pub const TOKEN: &str = "robot-token-0123456789";
pub const SECRET: &str = "SEC-of-the-robot";

/// What the robot requires of each message.
#[derive(Clone, Default)]
pub struct Requirements {
    pub keyword: Option<String>,
    /// A text that no message may contain.
    pub forbids: Option<String>,
}

#[derive(Default)]
struct Group {
    requirements: Requirements,
    calls: Vec<Instant>,
    blocked_until: Option<Instant>,
    known: BTreeSet<String>,
    shown: Vec<Value>,
}

/// The robot, and the group that it posts to.
pub struct Robot {
    pub addr: SocketAddr,
    group: Arc<Mutex<Group>>,
    task: tokio::task::JoinHandle<()>,
}

impl Robot {
    pub async fn start(requirements: Requirements) -> Self {
        Self::start_at(Ipv4Addr::LOCALHOST.into(), requirements).await
    }

    /// Listens on `host`, for clients that cannot reach localhost.
    pub async fn start_at(host: IpAddr, requirements: Requirements) -> Self {
        println!("a stand-in for DingTalk's robot runs");
        let group = Arc::new(Mutex::new(Group { requirements, ..Group::default() }));
        let listener = tokio::net::TcpListener::bind((host, 0)).await.unwrap();
        let addr = listener.local_addr().unwrap();
        let app = Router::new().route("/robot/send", post(send)).with_state(group.clone());
        let task = tokio::spawn(async move { axum::serve(listener, app).await.unwrap() });
        Self { addr, group, task }
    }

    pub fn url(&self) -> String {
        format!("http://{}/robot/send", self.addr)
    }

    /// The messages that the group has seen, in order.
    pub fn shown(&self) -> Vec<Value> {
        self.group.lock().unwrap().shown.clone()
    }

    /// Includes rejected requests.
    pub fn n_calls(&self) -> usize {
        self.group.lock().unwrap().calls.len()
    }

    /// Whether its rate limit was ever exceeded.
    pub fn was_flooded(&self) -> bool {
        self.group.lock().unwrap().blocked_until.is_some()
    }
}

impl Drop for Robot {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn send(
    State(group): State<Arc<Mutex<Group>>>,
    Query(query): Query<HashMap<String, String>>,
    body: Bytes,
) -> Json<Value> {
    let mut group = group.lock().unwrap();
    let refuse = |code: i64, reason: &str| Json(json!({"errcode": code, "errmsg": reason}));
    if query.get("access_token").map(String::as_str) != Some(TOKEN) {
        return refuse(300_005, "token is not exist");
    }
    if let Err(reason) = signed(&query) {
        return refuse(310_000, reason);
    }
    let now = Instant::now();
    group.calls.push(now);
    let n_recent = group.calls.iter().filter(|call| now.duration_since(**call) < MINUTE).count();
    if n_recent > 20 {
        group.blocked_until = Some(now + PENALTY);
    }
    if group.blocked_until.is_some_and(|until| now < until) {
        return Json(json!({"errcode": 130_101, "status": 1111, "wait": 5, "source": "x5",
            "punish": "deny", "errmsg": "send too fast, exceed 20 times per minute"}));
    }
    if body.len() > 20_000 {
        return refuse(460_101, "message too long, exceed 20000 bytes");
    }
    let Ok(message) = serde_json::from_slice::<Value>(&body) else {
        return refuse(43_004, "content type or body is wrong");
    };
    let kind = message["msgtype"].as_str().unwrap_or_default();
    let text = |field: &str| message[kind][field].as_str().filter(|text| !text.is_empty());
    let (Some(title), Some(markdown)) = (text("title"), text("text")) else {
        return refuse(40_035, "missing parameter");
    };
    if kind == "actionCard" && !has_buttons(&message[kind]) {
        return refuse(40_035, "missing parameter btns");
    }
    if let Some(keyword) = &group.requirements.keyword
        && !title.contains(keyword.as_str())
        && !markdown.contains(keyword.as_str())
    {
        return refuse(310_000, "keywords not in content");
    }
    if let Some(word) = &group.requirements.forbids
        && message.to_string().contains(word.as_str())
    {
        return refuse(430_102, "message contains improper text");
    }
    let is_new = match message["msgUuid"].as_str() {
        Some(id) => group.known.insert(id.to_owned()),
        None => true,
    };
    if is_new {
        group.shown.push(message);
    }
    refuse(0, "ok")
}

/// Whether each button of a card has a title and a URL. A single button has its own fields.
fn has_buttons(card: &Value) -> bool {
    let is_set = |text: &Value| text.as_str().is_some_and(|text| !text.is_empty());
    let buttons = card["btns"].as_array().map_or(&[][..], Vec::as_slice);
    is_set(&card["singleTitle"]) && is_set(&card["singleURL"])
        || buttons.len() > 1
            && buttons.iter().all(|it| is_set(&it["title"]) && is_set(&it["actionURL"]))
}

/// The text of a Markdown message or a card.
pub fn text(shown: &Value) -> &str {
    shown[shown["msgtype"].as_str().unwrap()]["text"].as_str().unwrap()
}

/// Checks that the query has a valid, recent signature.
fn signed(query: &HashMap<String, String>) -> Result<(), &'static str> {
    let timestamp = query.get("timestamp").ok_or("sign not match")?;
    let at: u64 = timestamp.parse().map_err(|_| "invalid timestamp")?;
    #[allow(clippy::disallowed_methods, reason = "somebody else's clock")]
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis();
    if now.abs_diff(u128::from(at)) > 3_600_000 {
        return Err("invalid timestamp");
    }
    let key = hmac::Key::new(hmac::HMAC_SHA256, SECRET.as_bytes());
    let tag = hmac::sign(&key, format!("{timestamp}\n{SECRET}").as_bytes());
    let expected = data_encoding::BASE64.encode(tag.as_ref());
    if query.get("sign") == Some(&expected) { Ok(()) } else { Err("sign not match") }
}
