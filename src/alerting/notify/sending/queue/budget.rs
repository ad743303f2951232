//! How many messages a robot or account still accepts. All lanes that use it share one budget.

use super::choice::DIGESTS;
use crate::sending::schedule::Tuning;
use watchkeep_channel::rate_limit::{RateLimit, SendWindow};
use watchkeep_model::UnixMs;

/// An account, or the channel where that is unknown; and the recipient where each has a limit of its own.
pub(super) type BudgetKey = (String, String);

#[derive(Debug, Default)]
pub(super) struct Budget {
    pub(super) rate_limit: Option<RateLimit>,
    pub(super) sent: SendWindow,
    /// The service told us to wait until this time.
    pub(super) blocked_until: UnixMs,
    /// Our own rate limit allows nothing until then.
    pub(super) full_until: UnixMs,
}

impl Budget {
    pub(super) fn closed_until(&self) -> UnixMs {
        self.blocked_until.max(self.full_until)
    }

    /// Counts one message, and sets when the next may go.
    pub(super) fn count(&mut self, rate_limit: RateLimit, now: UnixMs, tuning: &Tuning) {
        self.sent.add(now);
        // The last messages of a minute are spaced out, so that each gathers what has come meanwhile.
        let gather = u64::try_from(tuning.gather.as_millis()).unwrap_or(u64::MAX);
        let gathered =
            (self.sent.left(rate_limit, now) <= DIGESTS).then_some(UnixMs(now.0 + gather));
        let gap = (rate_limit.gap_ms > 0).then_some(UnixMs(now.0 + rate_limit.gap_ms));
        let next = self.sent.free_at(rate_limit, now).max(gathered).max(gap);
        self.full_until = next.unwrap_or_default();
    }
}
