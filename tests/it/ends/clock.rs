//! The time of a run. The event gets its time only once the sources are scraped, however long that takes.

use std::{sync::OnceLock, time::Duration};
use watchkeep_base::clock::now_unix_ms;

/// Two windows fill before the event, so that a later one can be compared with a full one.
const LEAD_SECONDS: u32 = 125;

pub struct Clock {
    start_ms: u64,
    event_ms: OnceLock<u64>,
}

impl Clock {
    pub fn start() -> Self {
        Self { start_ms: now_unix_ms(), event_ms: OnceLock::new() }
    }

    /// Returns the time of the event in Unix seconds.
    pub fn schedule_event(&self) -> u64 {
        let event = now_unix_ms() / 1000 + u64::from(LEAD_SECONDS);
        self.event_ms.set(event * 1000).unwrap();
        event
    }

    /// Seconds from the event.
    pub fn second(&self, unix_ms: u64) -> f64 {
        match self.event_ms.get() {
            Some(&event_ms) => (unix_ms as f64 - event_ms as f64) / 1e3,
            None => -f64::from(LEAD_SECONDS),
        }
    }

    pub fn now(&self) -> f64 {
        self.second(now_unix_ms())
    }

    /// Seconds from the start.
    pub fn age(&self, unix_ms: u64) -> f64 {
        unix_ms.saturating_sub(self.start_ms) as f64 / 1e3
    }

    pub async fn reach(&self, second: i32) {
        let left = f64::from(second) - self.now();
        tokio::time::sleep(Duration::from_secs_f64(left.max(0.0))).await;
    }
}
