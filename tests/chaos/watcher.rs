//! Follows the stream of changes. When it breaks, the watcher resumes from its position on the next node.

use super::{
    check::watch::{ChangeEvent, Watched},
    cluster::Cluster,
    net::N_NODES,
    rng::Rng,
};
use serde_json::Value;
use std::{
    collections::BTreeSet,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

/// A stream that sends nothing for this long, not even a keep-alive, is abandoned.
const IDLE_TIMEOUT: Duration = Duration::from_secs(5);

pub struct Watcher {
    pub cluster: Arc<Cluster>,
    pub rng: Rng,
    /// It has received all events up to this index.
    pub position: Arc<AtomicU64>,
    /// It stops once it has reached this index.
    pub goal: Arc<AtomicU64>,
    pub watched: Watched,
}

impl Watcher {
    /// Listens until the goal is reached.
    pub async fn run(mut self) -> Watched {
        let mut node = self.rng.index(N_NODES);
        while self.position.load(Ordering::SeqCst) < self.goal.load(Ordering::SeqCst) {
            self.listen(node).await;
            node = (node + 1) % N_NODES;
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        self.watched
    }

    /// One stream until it breaks.
    async fn listen(&mut self, node: usize) {
        let http = reqwest::Client::builder().no_proxy().connect_timeout(Duration::from_secs(1));
        let request =
            http.build().unwrap().get(format!("{}/api/v1/events", self.cluster.url(node)));
        let request = request
            .bearer_auth(self.cluster.token())
            .header("last-event-id", self.position.load(Ordering::SeqCst));
        let Ok(Ok(mut response)) = tokio::time::timeout(IDLE_TIMEOUT, request.send()).await else {
            return;
        };
        if !response.status().is_success() {
            return;
        }
        let mut text = String::new();
        let mut resynced = false;
        while self.position.load(Ordering::SeqCst) < self.goal.load(Ordering::SeqCst) {
            let Ok(Ok(Some(chunk))) = tokio::time::timeout(IDLE_TIMEOUT, response.chunk()).await
            else {
                return;
            };
            text.push_str(&String::from_utf8_lossy(&chunk));
            while let Some((event, rest)) = text.split_once("\n\n") {
                let event = event.to_owned();
                let rest = rest.to_owned();
                self.handle_event(node, &event, &mut resynced);
                text = rest;
            }
        }
    }

    fn handle_event(&mut self, node: usize, event: &str, resynced: &mut bool) {
        let Some(data) = event.lines().find_map(|line| line.strip_prefix("data:")) else { return };
        let Ok(value) = serde_json::from_str::<Value>(data.trim()) else { return };
        let all = value["topics"].as_array().is_some_and(|topics| topics.iter().any(|t| t == "*"));
        let Some(upto) = value["index"].as_str().and_then(|index| index.parse::<u64>().ok()) else {
            // What follows begins where this node is, which may be before where we are.
            *resynced |= all;
            return;
        };
        let after = self.position.load(Ordering::SeqCst);
        if upto <= after {
            if !*resynced {
                let message = format!("{upto} after {after} from node {node}");
                self.watched.went_back.push(message);
            }
            return;
        }
        let names = value["keys"].as_array().into_iter().flatten();
        let keys: BTreeSet<String> =
            names.filter_map(|key| Some(key.as_str()?.to_owned())).collect();
        self.watched.heard.push(ChangeEvent { after, upto, keys, all });
        self.position.store(upto, Ordering::SeqCst);
    }
}
