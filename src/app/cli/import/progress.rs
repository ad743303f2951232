//! Says what the server is working on while a request takes long.

use crate::output;
use std::{pin::pin, time::Duration};
use tokio::time::{Instant, timeout};

const INTERVAL: Duration = Duration::from_secs(5);

/// Waits for `work`, and writes `activity` with the time so far to standard error at every interval.
pub(super) async fn report<T>(activity: &str, work: impl Future<Output = T>) -> T {
    let started = Instant::now();
    let mut work = pin!(work);
    loop {
        if let Ok(result) = timeout(INTERVAL, &mut work).await {
            return result;
        }
        output::note(&format!("{activity} ({} s so far)", started.elapsed().as_secs()));
    }
}
