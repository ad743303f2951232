//! The alert path: how many notifications are accepted durably per second, and how long one takes from webhook to
//! channel on an idle cluster.

pub use super::wire::sink;
use super::{
    harness::{nodes::Nodes, webhook::webhook},
    ms, percentile, print,
    wire::Connection,
};
use futures_util::future::join_all;
use serde_json::json;
use std::{
    net::SocketAddr,
    sync::atomic::{AtomicU64, Ordering},
    time::{Duration, Instant},
};
use tokio::sync::mpsc;

/// How many alerts are sent to measure the idle latency.
const IDLE: usize = 200;
/// The placeholder for the alert's name in a body.
const NAME: &str = "NAME-OF-THE-ALERT";

pub async fn measure(nodes: &Nodes, token: &str) {
    let (address, mut arrived) = sink().await;
    declare(nodes, token, address).await;
    let alert_path = AlertPath::ours(nodes, 3, token);
    alert_path.idle(&mut arrived).await;
    // Discard the notifications that the load produces.
    tokio::spawn(async move { while arrived.recv().await.is_some() {} });
    for clients in [16, 64] {
        alert_path.accepted(clients).await;
    }
}

pub async fn declare(nodes: &Nodes, token: &str, address: SocketAddr) {
    let allow = json!({"outgoing": {"allow": [address.to_string()]}});
    let channel = json!({"type": "webhook", "url": format!("http://{address}/")});
    for (path, spec) in [
        ("settings/default", allow),
        ("channels/bench", channel),
        ("receivers/bench", json!({"channels": ["bench"]})),
    ] {
        let request = nodes.http.put(format!("{}/api/v1/{path}", nodes.url(0)));
        let response =
            request.bearer_auth(token).json(&json!({ "spec": spec })).send().await.unwrap();
        assert!(response.status().is_success(), "{path}: {}", response.text().await.unwrap());
    }
}

/// Posts an alert that is `firing` or `resolved`, and returns once it is durable.
pub async fn post_alert(nodes: &Nodes, token: &str, n: usize, name: &str, status: &str) {
    let body = webhook("bench", name, status, "");
    let url = format!("{}/api/v1/notify/bench", nodes.url(n));
    let response = nodes.http.post(url).bearer_auth(token).json(&body).send().await.unwrap();
    assert!(response.status().is_success(), "{}", response.text().await.unwrap());
}

/// The system through which alerts are sent to the sink: our nodes, or an Alertmanager.
pub struct AlertPath {
    /// Its name in the figures.
    pub of: String,
    pub addresses: Vec<SocketAddr>,
    pub path: &'static str,
    /// Each ends with `\r\n`.
    pub headers: String,
    /// One alert, which is called [`NAME`].
    pub body: String,
}

impl AlertPath {
    /// Through the first `n_nodes` in turn.
    pub fn ours(nodes: &Nodes, n_nodes: usize, token: &str) -> Self {
        let address = |n| nodes.url(n).trim_start_matches("http://").parse().unwrap();
        Self {
            of: format!("{n_nodes} nodes"),
            addresses: (0..n_nodes).map(address).collect(),
            path: "/api/v1/notify/bench",
            headers: format!("Authorization: Bearer {token}\r\n"),
            body: webhook("bench", NAME, "firing", "").to_string(),
        }
    }

    /// Through an Alertmanager that sends each alert at once.
    pub fn alertmanager(address: SocketAddr) -> Self {
        let alert = json!({"labels": {"alertname": NAME, "severity": "critical"},
            "annotations": {"summary": "x".repeat(200)}, "generatorURL": "http://prometheus/"});
        Self {
            of: "Alertmanager".to_owned(),
            addresses: vec![address],
            path: "/api/v2/alerts",
            headers: String::new(),
            body: json!([alert]).to_string(),
        }
    }

    async fn open(&self, client: usize) -> Connection {
        let address = self.addresses[client % self.addresses.len()];
        Connection::open(address, self.path, &self.headers).await
    }

    fn alert(&self, name: &str) -> String {
        self.body.replace(NAME, name)
    }

    /// Measures how long a single alert takes to reach the sink.
    pub async fn idle(&self, arrived: &mut mpsc::UnboundedReceiver<String>) {
        let mut connections = join_all((0..self.addresses.len()).map(|n| self.open(n))).await;
        let mut times = Vec::new();
        for number in 0..IDLE {
            let name = format!("Idle{number}");
            let n_connections = connections.len();
            let started = Instant::now();
            connections[number % n_connections].post(&self.alert(&name)).await;
            while arrived.recv().await.unwrap() != name {}
            times.push(started.elapsed());
        }
        print(json!({
            "figure": "webhook_to_channel_idle_ms", "of": self.of, "runs": IDLE,
            "p50": ms(percentile(&mut times, 50)), "p99": ms(percentile(&mut times, 99)),
        }));
    }

    /// Measures how many alerts per second are accepted from `clients` connections.
    pub async fn accepted(&self, clients: usize) {
        static NUMBER: AtomicU64 = AtomicU64::new(0);
        let span = Duration::from_secs(8);
        let started = Instant::now();
        let one = async |client: usize| {
            let mut connection = self.open(client).await;
            let mut times = Vec::new();
            while started.elapsed() < span {
                let name = format!("Load{}", NUMBER.fetch_add(1, Ordering::Relaxed));
                let begun = Instant::now();
                connection.post(&self.alert(&name)).await;
                times.push(begun.elapsed());
            }
            times
        };
        let all = join_all((0..clients).map(one)).await;
        let mut times: Vec<Duration> = all.into_iter().flatten().collect();
        #[expect(clippy::cast_precision_loss, reason = "a rate")]
        let rate = times.len() as f64 / started.elapsed().as_secs_f64();
        print(json!({
            "figure": "notifications_accepted_per_second", "of": self.of, "clients": clients,
            "value": rate.round(),
            "latency_ms": {"p50": ms(percentile(&mut times, 50)), "p99": ms(percentile(&mut times, 99))},
        }));
    }

    /// Sends `n` alerts as fast as they are accepted. Measures when the last is accepted, and when it reaches the
    /// sink.
    pub async fn storm(
        &self,
        n: usize,
        clients: usize,
        arrived: &mut mpsc::UnboundedReceiver<String>,
    ) {
        let mut missing: std::collections::HashSet<String> =
            (0..n).map(|number| format!("Storm{number}")).collect();
        let names: Vec<String> = missing.iter().cloned().collect();
        let started = Instant::now();
        let one = async |part: &[String], client: usize| {
            let mut connection = self.open(client).await;
            for name in part {
                connection.post(&self.alert(name)).await;
            }
        };
        let parts = names.chunks(n.div_ceil(clients)).enumerate();
        let accepted_after = async {
            join_all(parts.map(|(client, part)| one(part, client))).await;
            started.elapsed()
        };
        let arrived_after = async {
            while !missing.is_empty() {
                missing.remove(&arrived.recv().await.unwrap());
            }
            started.elapsed()
        };
        let (accepted_after, arrived_after) = tokio::join!(accepted_after, arrived_after);
        print(json!({
            "figure": "storm", "of": self.of, "alerts": n, "clients": clients,
            "taken_after_ms": ms(accepted_after), "all_arrived_after_ms": ms(arrived_after),
        }));
    }
}
