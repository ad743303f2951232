//! What routes share about alerts and monitors, and `POST /api/v1/apply`, whose response says who will be notified.
//!
//! It is apart from `web`, so that a change of a channel or of the notifier rebuilds only the routes that use them.

pub mod alert_action;
pub mod alerts;
pub mod apply;
mod blocked;
pub mod notified;
pub mod notifier;
pub mod observation;
pub mod silenced;
#[cfg(feature = "test-util")]
pub mod testing;
pub mod unalerted;
pub mod unrouted;
