//! How long the product may take.

use crate::{Action, Ms, Story};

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
    /// Nothing is demanded for so long after the start of the whole cluster.
    pub cluster_start: Ms,
    /// Nothing is demanded of its checks for so long after the start of an agent.
    pub agent_start: Ms,
    /// An agent, a node or the cluster that is stopped for so long is a cause for alerts about Watchkeep itself.
    pub self_alert: Ms,
}

impl Tolerances {
    /// By then every message is due, if the story leaves everything healthy and running.
    #[must_use]
    pub fn settled_at(&self, story: &Story) -> Ms {
        let has_parents =
            story.events.iter().any(|it| matches!(it.action, Action::AddDependency { .. }));
        let inhibited = if has_parents { self.dependency.hold + self.resolve } else { 0 };
        let hold = self.site.hold.max(self.check.hold).max(self.job.hold).max(inhibited);
        let start = self.cluster_start.max(self.agent_start);
        story.end() + self.apply + start + hold + 2 * self.failover + self.resolve
    }
}
