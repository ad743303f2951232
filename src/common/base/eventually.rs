//! Test helpers that wait for a condition with a deadline, instead of sleeping for a fixed time.

use std::time::Duration;
use tokio::time::{advance, pause, resume, sleep, timeout};

/// A timeout that no healthy test reaches, even with two thousand tests sharing two cores.
pub const PATIENCE: Duration = Duration::from_secs(180);
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Polls until `holds` returns true. On timeout, panics with `what`.
pub async fn eventually(what: &str, mut holds: impl FnMut() -> bool) {
    let held = async {
        while !holds() {
            sleep(POLL_INTERVAL).await;
        }
    };
    let held = timeout(PATIENCE, held).await;
    held.unwrap_or_else(|_| panic!("waited {PATIENCE:?} for {what}"));
}

/// Advances tokio's clock by `time` at once, and lets it run normally before and after. So a test can
/// trigger a long timeout without racing real I/O. Needs a single-threaded runtime.
pub async fn let_pass(time: Duration) {
    struct Paused;
    impl Drop for Paused {
        fn drop(&mut self) {
            resume();
        }
    }
    pause();
    let _paused = Paused;
    advance(time).await;
}

/// Runs `work`, and advances the clock by `time` as soon as `waits` has completed.
pub async fn out_of_time<T>(
    time: Duration,
    waits: impl Future,
    work: impl Future<Output = T>,
) -> T {
    let passes = async {
        waits.await;
        let_pass(time).await;
    };
    tokio::join!(work, passes).0
}
