//! Somebody who knows the addresses of all nodes and asks the next one when one does not answer: how long
//! such a client waits at worst.

use serde_json::json;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::{task::JoinHandle, time::sleep};

/// A node that says nothing for so long is not waited for.
const TRY: Duration = Duration::from_millis(400);
/// Before the next node is tried.
const PAUSE: Duration = Duration::from_millis(20);
/// Between two requests.
const REST: Duration = Duration::from_millis(100);

pub struct Patient {
    over: Arc<AtomicBool>,
    work: JoinHandle<Duration>,
}

impl Patient {
    /// Reads and writes in turn, at NET.1 to NET.3.
    pub fn start(net: &'static str, token: &str) -> Self {
        let over = Arc::new(AtomicBool::new(false));
        let work = tokio::spawn(ask_on(net, token.to_owned(), Arc::clone(&over)));
        Self { over, work }
    }

    /// Ends it; its longest wait for an answer.
    pub async fn longest(self) -> Duration {
        self.over.store(true, Ordering::Relaxed);
        self.work.await.unwrap()
    }
}

async fn ask_on(net: &'static str, token: String, over: Arc<AtomicBool>) -> Duration {
    let http = crate::harness::http().timeout(TRY).build().unwrap();
    let mut longest = Duration::ZERO;
    for n in 0_u32.. {
        if over.load(Ordering::Relaxed) {
            break;
        }
        let asked = Instant::now();
        // A new object for each write: one that is written again and again becomes a fault (WK-3031).
        let path = format!("api/v1/departments/patient-{}", n / 2);
        for node in n.. {
            let url = format!("http://{net}.{}:8420/{path}", node % 3 + 1);
            let request = match n % 2 {
                0 => http.put(url).json(&json!({"spec": {"title": n.to_string()}})),
                _ => http.get(url),
            };
            let answer = request.bearer_auth(&token).send().await;
            if answer.is_ok_and(|answer| answer.status().is_success()) {
                break;
            }
            sleep(PAUSE).await;
        }
        longest = longest.max(asked.elapsed());
        sleep(REST).await;
    }
    longest
}
