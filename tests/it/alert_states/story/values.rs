//! A target whose values go up and down.

use crate::chaos::rng::Rng;
use axum::{Router, routing::get};
use std::{
    fmt::Write as _,
    net::SocketAddr,
    ops::Range,
    sync::{
        Arc,
        atomic::{AtomicU8, Ordering},
    },
    time::Instant,
};
use tokio::{net::TcpListener, task::JoinHandle};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;

const N_VALUES: usize = 6;
/// Milliseconds for which a value is held: longer than its notification takes.
const HOLD: Range<u64> = 28_000..45_000;

/// When a value went up, down, up, and so on.
pub type Episodes = Vec<UnixMs>;

pub struct Values {
    pub address: SocketAddr,
    levels: Arc<[AtomicU8; N_VALUES]>,
}

impl Values {
    pub async fn serve(host: std::net::IpAddr) -> Self {
        let listener = TcpListener::bind((host, 0)).await.unwrap();
        let address = listener.local_addr().unwrap();
        let levels: Arc<[AtomicU8; N_VALUES]> = Arc::default();
        let served = levels.clone();
        let metrics = move || {
            let mut text = String::new();
            for (n, level) in served.iter().enumerate() {
                let _ = writeln!(text, "level{{of=\"{n}\"}} {}", level.load(Ordering::SeqCst));
            }
            async move { text }
        };
        let router = Router::new().route("/metrics", get(metrics));
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self { address, levels }
    }

    /// Sets value `n`, and returns the time.
    pub fn set(&self, n: usize, level: u8) -> UnixMs {
        self.levels[n].store(level, Ordering::SeqCst);
        UnixMs(now_unix_ms())
    }

    /// Lets the values go up and down until `end`, and leaves them down. Returns the times of each one's changes.
    pub fn flap(&self, mut rng: Rng, end: Instant) -> JoinHandle<Vec<Episodes>> {
        let all = (0..N_VALUES).map(|n| {
            let levels = self.levels.clone();
            let mut rng = Rng::new(rng.next());
            async move {
                let mut changes = Episodes::new();
                tokio::time::sleep(rng.millis(0..HOLD.start)).await;
                while Instant::now() < end {
                    for level in [1, 0] {
                        levels[n].store(level, Ordering::SeqCst);
                        changes.push(UnixMs(now_unix_ms()));
                        let hold = rng.millis(HOLD);
                        // It will not go up again, so there is no need to wait.
                        if level == 0 && Instant::now() + hold >= end {
                            return changes;
                        }
                        tokio::time::sleep(hold).await;
                    }
                }
                changes
            }
        });
        let all: Vec<_> = all.collect();
        tokio::spawn(futures_util::future::join_all(all))
    }
}
