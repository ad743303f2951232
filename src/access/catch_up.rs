//! A token or session that was made a moment ago through another node may not have come here yet.
//!
//! Before it is refused, this node hears what the cluster has acknowledged. Strangers could make it ask
//! as often as they like: all who come while it asks share the next question.

use std::time::Duration;
use tokio::{sync::Mutex, time::Instant};
use watchkeep_store::Store;

/// How long a refusal waits for the cluster's word: on a busy machine that takes a while, and who is refused does not
/// ask again.
const PATIENCE: Duration = Duration::from_secs(5);
/// The same where there has been no quorum for so long that there will hardly be an answer.
const ALONE: Duration = Duration::from_millis(500);
const ALONE_AFTER_MS: u64 = 2_000;

/// When the newest question began.
#[derive(Default)]
pub struct CatchUp(Mutex<Option<Instant>>);

impl CatchUp {
    /// Returns once this node has applied what was acknowledged before the call, or cannot say.
    pub async fn wait(&self, store: &Store) {
        let came = Instant::now();
        let mut newest = self.0.lock().await;
        if newest.is_some_and(|began| began >= came) {
            return;
        }
        *newest = Some(Instant::now());
        let has_quorum =
            store.raft().borrow().quorum_age_ms.is_some_and(|age_ms| age_ms < ALONE_AFTER_MS);
        // Without an answer it is refused as what this node knows.
        let _ = store.barrier(if has_quorum { PATIENCE } else { ALONE }).await;
    }
}
