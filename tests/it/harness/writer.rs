//! Writes in the background during a test, and then checks that no acknowledged write was lost.

use super::{
    network::NET,
    node::{Node, TIMEOUT},
    wait::eventually,
};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::task::JoinHandle;

/// Writes through one node after the other until it is stopped.
pub struct Writer {
    stop: Arc<AtomicBool>,
    tasks: Vec<JoinHandle<BTreeSet<String>>>,
}

/// A client that sends one write at a time.
struct Client {
    http: reqwest::Client,
    token: String,
    /// Distinguishes the clients' object names.
    number: u32,
    pause: Duration,
    stop: Arc<AtomicBool>,
}

impl Writer {
    /// One client, which writes to three nodes.
    pub fn start(token: &str) -> Self {
        Self::start_many(token, 1, Duration::from_millis(100))
    }

    /// `n_clients` concurrent clients, each of which pauses after every write.
    pub fn start_many(token: &str, n_clients: u32, pause: Duration) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let http = crate::harness::http().timeout(Duration::from_secs(10)).build();
        let http = http.unwrap();
        let client = |number| {
            let http = http.clone();
            let token = token.to_owned();
            let stop = Arc::clone(&stop);
            tokio::spawn(Client { http, token, number, pause, stop }.write())
        };
        let tasks = (0..n_clients).map(client).collect();
        Self { stop, tasks }
    }

    /// Stops writing, and waits until each of `nodes` has every acknowledged write.
    pub async fn stop_and_find_all<'a>(
        self,
        nodes: impl IntoIterator<Item = &'a Node>,
        token: &str,
    ) {
        self.stop.store(true, Ordering::Relaxed);
        let mut written = BTreeSet::new();
        for client in self.tasks {
            written.extend(client.await.unwrap());
        }
        assert!(written.len() > 20, "only {} writes", written.len());
        for node in nodes {
            eventually("every acknowledged write on every node", TIMEOUT, || async {
                let stored = departments(node, token).await?;
                let lost: Vec<_> = written.difference(&stored).collect();
                if lost.is_empty() { Ok(()) } else { Err(format!("{lost:?}")) }
            })
            .await;
        }
    }
}

impl Client {
    /// Returns the names of the acknowledged writes.
    async fn write(self) -> BTreeSet<String> {
        let mut acknowledged = BTreeSet::new();
        for n in 0_u32.. {
            if self.stop.load(Ordering::Relaxed) {
                break;
            }
            let name = format!("written-{}-{n}", self.number);
            let node = (self.number + n) % 3 + 1;
            let url = format!("http://{NET}.{node}:8420/api/v1/departments/{name}");
            let body = json!({"spec": {"title": name}});
            let response = self.http.put(url).bearer_auth(&self.token).json(&body).send().await;
            if response.is_ok_and(|response| response.status().is_success()) {
                acknowledged.insert(name);
            }
            tokio::time::sleep(self.pause).await;
        }
        acknowledged
    }
}

async fn departments(node: &Node, token: &str) -> Result<BTreeSet<String>, String> {
    let mut names = BTreeSet::new();
    loop {
        let path = format!("/api/v1/departments?limit=500&offset={}", names.len());
        let (_, page) = node.call(token, "GET", &path, Value::Null).await?;
        let items = page["items"].as_array().ok_or_else(|| page.to_string())?;
        if items.is_empty() {
            return Ok(names);
        }
        names.extend(items.iter().filter_map(|it| it["name"].as_str().map(str::to_owned)));
    }
}
