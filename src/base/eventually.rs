//! Conditions with a deadline, for tests: none of them sleeps and hopes.

use std::time::Duration;
use tokio::time::{advance, pause, resume, sleep, timeout};

/// Longer than anything takes, on whatever machine: two thousand tests may run beside each other on two cores.
pub const PATIENCE: Duration = Duration::from_secs(180);
const LOOK: Duration = Duration::from_millis(10);

/// Looks until `holds`; panics with `what` was waited for where that takes too long.
pub async fn eventually(what: &str, mut holds: impl FnMut() -> bool) {
    let held = async {
        while !holds() {
            sleep(LOOK).await;
        }
    };
    let held = timeout(PATIENCE, held).await;
    held.unwrap_or_else(|_| panic!("waited {PATIENCE:?} for {what}"));
}

/// Lets so much time pass at once, for all who wait by tokio's clock. Where something real is waited for before and
/// after, no test has to be quick. Needs a runtime of one thread.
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

/// What comes of `work` when so much time passes at once, as soon as it has come so far that it `waits`.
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
