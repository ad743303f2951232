//! Jobs that report: their reports as rows of the store, and their state as metrics.
//!
//! ```text
//! /ping/KEY ─► rows ─► JobState ─► scrape port ─► Prometheus ─► the rules of the pack `job`
//! ```
//!
//! Lateness is decided here and not in a rule, since only the cluster knows when it could not take reports (`clock`).
//!
//! Invariant: an outage extends a deadline by its length, and excuses no report. `api-hosts` and `push` store the
//! reports and read the state; `app` runs the clock and serves the metrics.

mod clock;
mod pause;
mod report;
mod runs;
mod state;
mod sweep;
#[cfg(test)]
mod tests;

pub use clock::JobClock;
pub use report::{Event, MAX_OUTPUT_BYTES, Report, changes, key as row_key};
pub use runs::{RunId, run_changes};
pub use state::{JobState, metrics};

use serde::de::DeserializeOwned;
use watchkeep_store::{Store, StoreError, command::Space};

fn read<T: DeserializeOwned>(store: &Store, key: &str) -> Result<Option<T>, StoreError> {
    let row = store.row(Space::Job, key.as_bytes())?;
    Ok(row.and_then(|(_, bytes)| serde_json::from_slice(&bytes).ok()))
}
