//! An application in a project of its own. The test breaks and mends it, and reads what its two channels receive
//! about its alert `Broken`.

use super::{
    client::Client,
    network::SERVER,
    node::TIMEOUT,
    site::{Site, object},
    wait::eventually,
};
use axum::{
    Json, Router,
    extract::{Path, State},
    http::StatusCode,
    routing::{get, post},
};
use serde_json::{Value, json};
use std::{
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::net::TcpListener;

pub const ALERT: &str = "Broken";
/// The channel, and its receiver, that the policy names.
pub const TEAM: &str = "team";
/// A channel and a receiver for steps and edits.
pub const OTHER: &str = "other";
/// A retry may come at once, so only slow refusals make a channel fail for a known time.
const REFUSAL_DELAY: Duration = Duration::from_secs(4);

pub struct App {
    pub name: &'static str,
    address: SocketAddr,
    rules: Vec<Value>,
    policy: Value,
    server: Arc<Mutex<Server>>,
}

#[derive(Default)]
struct Server {
    /// `None` while scrapes fail.
    metrics: Option<&'static str>,
    /// Channel and alert, in order of arrival.
    received: Vec<(String, Value)>,
    refusals_left: usize,
}

/// Declares the applications in one change, and waits until they are scraped.
pub async fn declare(site: &Site, apps: &[&App]) {
    let addresses: Vec<SocketAddr> = apps.iter().map(|app| app.address).collect();
    site.change_settings(json!({"outgoing": {"allow": addresses}, "safety": {"undo": false}}))
        .await;
    let job = json!({"scrape_interval": "2s", "scrape_timeout": "2s"});
    let mut objects = vec![object("scrape-job", "app", job)];
    objects.extend(apps.iter().flat_map(|app| app.objects()));
    site.apply(&objects).await;
    site.wait_for_series("broken", apps.len()).await;
}

impl App {
    /// It works at first.
    pub async fn start(name: &'static str) -> Self {
        let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
        let app = Self {
            name,
            address: listener.local_addr().unwrap(),
            rules: vec![
                json!({"alert": ALERT, "expr": "broken == 1", "labels": {"severity": "critical"}}),
            ],
            policy: json!({"projects": [name], "receiver": format!("{name}-{TEAM}")}),
            server: Arc::default(),
        };
        app.mend();
        let router: Router = Router::new()
            .route("/metrics", get(scrape))
            .route("/hook/{channel}", post(receive))
            .with_state(app.server.clone());
        tokio::spawn(axum::serve(listener, router).into_future());
        app
    }

    pub fn with_expression(mut self, expression: &str) -> Self {
        self.rules[0]["expr"] = json!(expression);
        self
    }

    pub fn with_rule(mut self, rule: Value) -> Self {
        self.rules.push(rule);
        self
    }

    pub fn with_group_interval(mut self, interval: Duration) -> Self {
        self.policy["group_interval"] = json!(format!("{}s", interval.as_secs()));
        self
    }

    /// The step goes to [`OTHER`].
    pub fn with_step(mut self, after: Duration) -> Self {
        let step = json!({"after": format!("{}s", after.as_secs()), "receiver": self.own(OTHER)});
        let line = json!({"severities": ["critical"], "receiver": self.own(TEAM), "steps": [step]});
        self.policy["lines"] = json!([line]);
        self
    }

    /// The declared name of a channel or receiver.
    pub fn own(&self, channel: &str) -> String {
        format!("{}-{channel}", self.name)
    }

    fn objects(&self) -> Vec<Value> {
        let name = self.name;
        let mut objects = vec![
            object("project", name, json!({})),
            object(
                "target",
                name,
                json!({"job": "app", "project": name, "targets": [self.address]}),
            ),
            object("rule-group", name, json!({"project": name, "rules": self.rules})),
            object("policy", name, self.policy.clone()),
        ];
        for channel in [TEAM, OTHER] {
            let own = self.own(channel);
            let url = format!("http://{}/hook/{channel}", self.address);
            objects.push(object("channel", &own, json!({"type": "webhook", "url": url})));
            objects.push(object("receiver", &own, json!({"project": name, "channels": [own]})));
        }
        objects
    }

    pub fn expose(&self, metrics: &'static str) {
        self.server.lock().unwrap().metrics = Some(metrics);
    }

    pub fn fail(&self) {
        self.expose("broken 1\n");
    }

    pub fn mend(&self) {
        self.expose("broken 0\n");
    }

    pub fn go_down(&self) {
        self.server.lock().unwrap().metrics = None;
    }

    /// Responds 503 to so many messages that hold an end.
    pub fn refuse_ends(&self, count: usize) {
        self.server.lock().unwrap().refusals_left = count;
    }

    pub fn refusals_left(&self) -> usize {
        self.server.lock().unwrap().refusals_left
    }

    /// The alerts of the messages that a channel has accepted.
    pub fn received(&self, channel: &str) -> Vec<Value> {
        let server = self.server.lock().unwrap();
        server.received.iter().filter(|it| it.0 == channel).map(|it| it.1.clone()).collect()
    }

    /// Each as its status or the reason of its end, and its episode: `firing 1`, `recovered 1`.
    pub fn messages(&self, channel: &str) -> Vec<String> {
        let line = |alert: &Value| {
            let word = alert["endReason"].as_str().or(alert["status"].as_str()).unwrap();
            format!("{word} {}", alert["episode"])
        };
        self.received(channel).iter().map(line).collect()
    }

    pub fn has_messages(&self, channel: &str, expected: &[&str]) -> Result<(), String> {
        let messages = self.messages(channel);
        if messages == expected {
            Ok(())
        } else {
            Err(format!("{} has {messages:?}", self.own(channel)))
        }
    }

    /// Waits until these are all of a channel's messages, and panics at any other.
    pub async fn expect(&self, channel: &str, expected: &[&str]) {
        self.expect_within(TIMEOUT, channel, expected).await;
    }

    pub async fn expect_within(&self, limit: Duration, channel: &str, expected: &[&str]) {
        let what = format!("{expected:?} in {}", self.own(channel));
        eventually(&what, limit, || async {
            let messages = self.messages(channel);
            let messages: Vec<&str> = messages.iter().map(String::as_str).collect();
            assert!(expected.starts_with(&messages), "{messages:?} instead of {what}");
            self.has_messages(channel, expected)
        })
        .await;
    }

    /// Begins the first outage, and waits for its message.
    pub async fn fire(&self) {
        self.fail();
        self.expect(TEAM, &["firing 1"]).await;
    }

    /// Waits until its alert is listed, and `holds` for it.
    pub async fn wait_for_alert(&self, client: &Client, holds: impl Fn(&Value) -> bool) {
        let path = format!("/api/v1/alerts?project={}&consistency=strong", self.name);
        let is_listed = |list: &Value| {
            list["items"].as_array().unwrap().iter().any(|it| it["name"] == ALERT && holds(it))
        };
        client.get_until(&path, is_listed).await;
    }

    /// Waits until the cluster has recorded the latest message to [`TEAM`] as delivered.
    pub async fn wait_for_receipt(&self, client: &Client) {
        let path = format!("/api/v1/receipts?receiver={}", self.own(TEAM));
        let n_messages = self.received(TEAM).len();
        let has_all = |list: &Value| {
            let receipts = list["items"].as_array().unwrap().iter();
            receipts.filter(|it| it["state"] == "delivered").count() >= n_messages
        };
        client.get_until(&path, has_all).await;
    }

    /// The alert must have been notified.
    pub async fn acknowledge(&self, client: &Client) {
        let alert = self.received(TEAM).pop().unwrap();
        let path = format!("/api/v1/alerts/{}/acknowledge", alert["fingerprint"].as_str().unwrap());
        client.request_until_accepted("POST", &path, json!({})).await;
    }
}

async fn scrape(State(server): State<Arc<Mutex<Server>>>) -> Result<&'static str, StatusCode> {
    server.lock().unwrap().metrics.ok_or(StatusCode::SERVICE_UNAVAILABLE)
}

async fn receive(
    State(server): State<Arc<Mutex<Server>>>,
    Path(channel): Path<String>,
    Json(message): Json<Value>,
) -> StatusCode {
    let is_accepted = server.lock().unwrap().accept(&channel, &message);
    if is_accepted {
        return StatusCode::OK;
    }
    tokio::time::sleep(REFUSAL_DELAY).await;
    StatusCode::SERVICE_UNAVAILABLE
}

impl Server {
    fn accept(&mut self, channel: &str, message: &Value) -> bool {
        let mut alerts = message["data"]["alerts"].as_array().cloned().unwrap_or_default();
        alerts.retain(|it| it["labels"]["alertname"] == ALERT);
        if self.refusals_left > 0 && alerts.iter().any(|it| it["status"] == "resolved") {
            self.refusals_left -= 1;
            return false;
        }
        self.received.extend(alerts.into_iter().map(|it| (channel.to_owned(), it)));
        true
    }
}
