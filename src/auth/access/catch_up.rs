//! A token or session that was just created through another node may not have been replicated here yet.
//!
//! So before refusing it, this node waits at a read barrier. Unauthenticated clients can trigger that at will, so all
//! requests that arrive during one barrier share the next.

use std::time::Duration;
use tokio::{sync::Mutex, time::Instant};
use watchkeep_store::Store;

/// How long to wait for the barrier. It can be slow on a busy machine, and a refused client does not retry.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The same after [`NO_QUORUM_AFTER_MS`] without a quorum, when the barrier is unlikely to succeed.
const NO_QUORUM_TIMEOUT: Duration = Duration::from_millis(500);
const NO_QUORUM_AFTER_MS: u64 = 2_000;

/// Holds the start time of the latest barrier.
#[derive(Default)]
pub struct CatchUp(Mutex<Option<Instant>>);

impl CatchUp {
    /// Returns once this node has applied everything that was acknowledged before the call, or after a timeout.
    pub async fn wait(&self, store: &Store) {
        let arrived = Instant::now();
        let mut latest = self.0.lock().await;
        if latest.is_some_and(|began| began >= arrived) {
            return;
        }
        *latest = Some(Instant::now());
        let has_quorum =
            store.raft().borrow().quorum_age_ms.is_some_and(|age_ms| age_ms < NO_QUORUM_AFTER_MS);
        // If this fails, the credential is checked against what this node has.
        let _ = store.barrier(if has_quorum { TIMEOUT } else { NO_QUORUM_TIMEOUT }).await;
    }
}
