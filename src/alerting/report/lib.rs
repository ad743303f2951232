//! Messages that are sent on a schedule: the daily summary of critical alerts, and weekly or monthly reports of
//! availability.
//!
//! ```text
//! settings ─► due ─► schedule ─┬─► incidents ─► summary_text ─┬─► the notifier's queue, with the day as key
//!                              └─► periodic ──────────────────┘
//! ```

mod due;
mod incidents;
mod periodic;
mod schedule;
mod summary_text;

pub use periodic::{ReportError, message};
pub use schedule::ScheduledMessages;
