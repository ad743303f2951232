//! A client that knows all nodes and tries the next one when a request fails. It measures its longest wait.

use super::network::NET;
use serde_json::json;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::{task::JoinHandle, time::sleep};

/// After this long without a response, the client tries the next node.
const REQUEST_TIMEOUT: Duration = Duration::from_millis(400);
/// Before the next node is tried.
const RETRY_PAUSE: Duration = Duration::from_millis(20);
/// Between two requests.
const REQUEST_INTERVAL: Duration = Duration::from_millis(100);

pub struct FailoverClient {
    stop: Arc<AtomicBool>,
    task: JoinHandle<Duration>,
}

impl FailoverClient {
    /// Alternates between writes and reads, on three nodes.
    pub fn start(token: &str) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let task = tokio::spawn(send_requests(token.to_owned(), Arc::clone(&stop)));
        Self { stop, task }
    }

    /// Stops the client, and returns its longest wait for a successful response.
    pub async fn longest(self) -> Duration {
        self.stop.store(true, Ordering::Relaxed);
        self.task.await.unwrap()
    }
}

async fn send_requests(token: String, stop: Arc<AtomicBool>) -> Duration {
    let http = crate::harness::http().timeout(REQUEST_TIMEOUT).build().unwrap();
    let mut longest = Duration::ZERO;
    for n in 0_u32.. {
        if stop.load(Ordering::Relaxed) {
            break;
        }
        let began = Instant::now();
        // A new object for each write: one that is written again and again becomes a fault (WK-3031).
        let path = format!("api/v1/departments/patient-{}", n / 2);
        for node in n.. {
            let url = format!("http://{NET}.{}:8420/{path}", node % 3 + 1);
            let request = match n % 2 {
                0 => http.put(url).json(&json!({"spec": {"title": n.to_string()}})),
                _ => http.get(url),
            };
            let response = request.bearer_auth(&token).send().await;
            if response.is_ok_and(|response| response.status().is_success()) {
                break;
            }
            sleep(RETRY_PAUSE).await;
        }
        longest = longest.max(began.elapsed());
        sleep(REQUEST_INTERVAL).await;
    }
    longest
}
