//! Conditions with deadlines instead of sleeps.

use std::time::Duration;
use tokio::time::Instant;

/// From the end of one look to the next at least, and at most.
const REST: [Duration; 2] = [Duration::from_millis(100), Duration::from_secs(1)];

/// A longer wait is logged, so that the output of a test shows where its time went.
const NOTABLE: Duration = Duration::from_secs(2);

/// Whoever looks for long, by a program of its own say, keeps the machine from what is waited for: two thirds of the
/// time belong to that.
async fn rest_after(look: Instant) {
    tokio::time::sleep((look.elapsed() * 2).clamp(REST[0], REST[1])).await;
}

/// Looks until `condition` gives something; panics with `what` and the last complaint at the
/// deadline.
pub async fn eventually<T, F>(what: &str, limit: Duration, mut condition: impl FnMut() -> F) -> T
where
    F: Future<Output = Result<T, String>>,
{
    let began = Instant::now();
    let deadline = began + limit;
    loop {
        let look = Instant::now();
        match condition().await {
            Ok(found) => {
                if began.elapsed() >= NOTABLE {
                    eprintln!("{:.0?} of {limit:?} for {what}", began.elapsed());
                }
                return found;
            }
            Err(complaint) if Instant::now() >= deadline => {
                panic!("waited {limit:?} for {what}: {complaint}")
            }
            Err(_) => rest_after(look).await,
        }
    }
}

/// Watches for `span` that `condition` never complains.
pub async fn always<F>(what: &str, span: Duration, mut condition: impl FnMut() -> F)
where
    F: Future<Output = Result<(), String>>,
{
    let end = Instant::now() + span;
    while Instant::now() < end {
        let look = Instant::now();
        if let Err(complaint) = condition().await {
            panic!("{what} did not hold: {complaint}");
        }
        rest_after(look).await;
    }
}
