//! Polls conditions with deadlines, so that tests need no fixed sleeps.

use std::time::Duration;
use tokio::time::Instant;

/// The shortest and the longest pause between two polls.
const POLL_PAUSE: [Duration; 2] = [Duration::from_millis(100), Duration::from_secs(1)];

/// A longer wait is logged, so that the output of a test shows where its time went.
const LOG_THRESHOLD: Duration = Duration::from_secs(2);

/// Pauses for twice as long as the poll took. An expensive poll, such as one that runs a program, would otherwise
/// take the processor from what the test is waiting for.
async fn pause_after(poll_start: Instant) {
    tokio::time::sleep((poll_start.elapsed() * 2).clamp(POLL_PAUSE[0], POLL_PAUSE[1])).await;
}

/// Polls until `condition` returns `Ok`. At the deadline, panics with `what` and the last error.
pub async fn eventually<T, F>(what: &str, limit: Duration, mut condition: impl FnMut() -> F) -> T
where
    F: Future<Output = Result<T, String>>,
{
    let began = Instant::now();
    let deadline = began + limit;
    loop {
        let poll_start = Instant::now();
        match condition().await {
            Ok(found) => {
                if began.elapsed() >= LOG_THRESHOLD {
                    eprintln!("{:.0?} of {limit:?} for {what}", began.elapsed());
                }
                return found;
            }
            Err(error) if Instant::now() >= deadline => {
                panic!("waited {limit:?} for {what}: {error}")
            }
            Err(_) => pause_after(poll_start).await,
        }
    }
}

/// Polls for `span`, and panics if `condition` ever returns an error.
pub async fn always<F>(what: &str, span: Duration, mut condition: impl FnMut() -> F)
where
    F: Future<Output = Result<(), String>>,
{
    let end = Instant::now() + span;
    while Instant::now() < end {
        let poll_start = Instant::now();
        if let Err(error) = condition().await {
            panic!("{what} did not hold: {error}");
        }
        pause_after(poll_start).await;
    }
}
