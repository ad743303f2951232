//! The last day of monitors, in half hours.

use super::{MetricsError, Status, history::History, uptime::Uptime};
use watchkeep_model::{UnixMs, maintenance::Window};
use watchkeep_store::Store;

const BUCKETS: u64 = 48;
const BUCKET_MS: u64 = 1_800_000;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Day {
    pub sum: Uptime,
    /// One for each of [`half_hours`].
    pub buckets: Vec<Uptime>,
}

/// From the first of the [`half_hours`] to `now`.
#[must_use]
pub const fn period(now: UnixMs) -> Window {
    Window {
        start: UnixMs(now.0.next_multiple_of(BUCKET_MS).saturating_sub(BUCKETS * BUCKET_MS)),
        end: now,
    }
}

/// The oldest first; the last one is still filling.
#[must_use]
pub fn half_hours(now: UnixMs) -> Vec<Window> {
    let starts = (0..BUCKETS).map(|number| period(now).start.0 + number * BUCKET_MS);
    starts
        .map(|start| Window { start: UnixMs(start), end: now.min(UnixMs(start + BUCKET_MS)) })
        .collect()
}

impl History<'_> {
    /// # Errors
    /// Prometheus does not respond, or the store cannot be read.
    pub async fn day(
        &self,
        store: &Store,
        monitors: &[&Status<'_>],
        now: UnixMs,
    ) -> Result<Vec<Day>, MetricsError> {
        let day = |buckets: Vec<Uptime>| {
            let mut sum = Uptime::default();
            buckets.iter().for_each(|it| sum += it);
            Day { sum, buckets }
        };
        let found = Box::pin(self.availability(store, monitors, &half_hours(now))).await?;
        Ok(found.complete()?.into_iter().map(day).collect())
    }
}
