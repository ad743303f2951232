//! How long the product may take.

use crate::{Action, Kind, Ms, Shape, Story};

/// The times of an alerting rule.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RuleTimes {
    /// Its `for`.
    pub delay: Ms,
    /// How long it may go on firing after the recovery.
    pub hold: Ms,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Tolerances {
    pub site: RuleTimes,
    pub check: RuleTimes,
    pub job: RuleTimes,
    pub dependency: RuleTimes,
    /// The interval of the groups that record.
    pub recording: Ms,
    /// The query offset of the groups that have one.
    pub offset: Ms,
    /// By how much the long group interval exceeds the usual one.
    pub slow: Ms,
    /// For so long after the edit of a rule, its ends may be called changed.
    pub edit: Ms,
    /// The longest wait between two attempts to send a message.
    pub retry: Ms,
    /// A node without quorum may take so much longer to notify.
    pub alone: Ms,
    /// A restore may take so much longer than a start of the cluster.
    pub restore: Ms,
    /// The `after` of the policies' step.
    pub step: Ms,
    /// A user's change is in effect everywhere so long after its request.
    pub apply: Ms,
    /// A recovery that lasts so long is noticed, and the next outage is a new one.
    pub notice: Ms,
    /// From the moment at which a rule should fire to the message.
    pub notify: Ms,
    /// From the moment at which it should stop to the message. Until then "firing" may still arrive.
    pub resolve: Ms,
    /// The stop of a node, and its start, may each delay everything by so much.
    pub failover: Ms,
    /// Nothing is demanded for so long after the start of the whole cluster, or the return of its quorum.
    pub cluster_start: Ms,
    /// Nothing is demanded of its monitors for so long after the start of an agent or a source.
    pub agent_start: Ms,
    /// An agent, a node or the cluster that is stopped for so long is a cause for alerts about Watchkeep itself.
    pub self_alert: Ms,
}

impl Tolerances {
    /// By then every message is due, if the story leaves everything healthy and running.
    #[must_use]
    pub fn settled_at(&self, story: &Story) -> Ms {
        let inhibited =
            if story.has_dependencies() { self.dependency.hold + self.resolve } else { 0 };
        let hold = self.site.hold.max(self.check.hold).max(self.job.hold).max(inhibited);
        let start = self.cluster_start.max(self.agent_start);
        let lag = 2 * self.offset + 4 * self.recording;
        let over = story.events.iter().map(|event| match event.action {
            Action::MendChannel(_) => event.done + self.retry,
            Action::RestoreBackup => event.done + self.restore,
            _ => event.done,
        });
        over.max().unwrap_or(0)
            + self.apply
            + start
            + hold.max(lag)
            + 2 * self.failover
            + self.resolve
    }

    pub(super) const fn rule(&self, kind: Kind) -> RuleTimes {
        match kind {
            Kind::Site => self.site,
            Kind::Check { .. } => self.check,
            Kind::Job => self.job,
            Kind::Rule(Shape::Recorded) => {
                RuleTimes { delay: self.recording, hold: self.recording }
            }
            Kind::Rule(Shape::Offset) => RuleTimes { delay: self.offset, hold: self.offset },
            Kind::Rule(_) => RuleTimes { delay: 0, hold: 0 },
        }
    }

    /// For how long a gap in the data still affects the rule.
    pub(super) const fn refill(&self, kind: Kind) -> Ms {
        match kind {
            Kind::Rule(Shape::Recorded) => 3 * self.recording,
            Kind::Rule(Shape::Offset) => self.offset,
            _ => 0,
        }
    }
}
