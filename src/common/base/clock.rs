//! The wall clock, behind one function so that pure code can be shown to never read it.

use crate::time::UnixMs;
use std::time::{SystemTime, UNIX_EPOCH};

/// The current time.
#[must_use]
pub fn now() -> UnixMs {
    UnixMs(now_unix_ms())
}

/// Milliseconds since 1970-01-01T00:00:00Z; 0 for a clock set before that.
#[must_use]
#[expect(clippy::disallowed_methods, reason = "the one place that reads the wall clock")]
pub fn now_unix_ms() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |since| u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
}
