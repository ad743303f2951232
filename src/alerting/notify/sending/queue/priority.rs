//! Which deliveries go first when they compete for a rate limit.

use crate::record::{delivery::Delivery, episode::Episode, person::is_subscription};
use watchkeep_channel::alert::Severity;

/// In the order of sending.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Priority {
    /// Somebody has to act: routed alerts, escalation steps, and notices of failures.
    Urgent,
    /// Subscriptions, summaries, reports, and other pushed messages that are not critical.
    Bulk,
}

impl Priority {
    pub(crate) fn of(delivery: &Delivery, episodes: &[Episode]) -> Self {
        if is_subscription(&delivery.receiver) || episodes.iter().all(is_routine_message) {
            Self::Bulk
        } else {
            Self::Urgent
        }
    }
}

/// Notices of failures are messages too, but have no sender.
fn is_routine_message(episode: &Episode) -> bool {
    let labels = &episode.alert.labels;
    episode.is_message()
        && labels.contains_key("sender")
        && Severity::of(labels) != Severity::Critical
}
