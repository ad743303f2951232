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
/// Milliseconds that a value stays: longer than it takes to tell it.
const STAYS: Range<u64> = 28_000..45_000;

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
        let shown = levels.clone();
        let metrics = move || {
            let mut text = String::new();
            for (n, level) in shown.iter().enumerate() {
                let _ = writeln!(text, "level{{of=\"{n}\"}} {}", level.load(Ordering::SeqCst));
            }
            async move { text }
        };
        let router = Router::new().route("/metrics", get(metrics));
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self { address, levels }
    }

    /// Sets one; gives when.
    pub fn set(&self, n: usize, level: u8) -> UnixMs {
        self.levels[n].store(level, Ordering::SeqCst);
        UnixMs(now_unix_ms())
    }

    /// Lets them go up until `end`, and down again; gives when each did.
    pub fn flap(&self, mut rng: Rng, end: Instant) -> JoinHandle<Vec<Episodes>> {
        let all = (0..N_VALUES).map(|n| {
            let (levels, mut rng) = (self.levels.clone(), Rng::new(rng.next()));
            async move {
                let mut moments = Episodes::new();
                tokio::time::sleep(rng.millis(0..STAYS.start)).await;
                while Instant::now() < end {
                    for level in [1, 0] {
                        levels[n].store(level, Ordering::SeqCst);
                        moments.push(UnixMs(now_unix_ms()));
                        let stays = rng.millis(STAYS);
                        // It would not go up again.
                        if level == 0 && Instant::now() + stays >= end {
                            return moments;
                        }
                        tokio::time::sleep(stays).await;
                    }
                }
                moments
            }
        });
        let all: Vec<_> = all.collect();
        tokio::spawn(futures_util::future::join_all(all))
    }
}
