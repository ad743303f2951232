//! Picks the next step of an upgrade, which the leader takes and every node can display. Pure.

use super::rows::{Plan, Report, State};
use std::{collections::BTreeMap, time::Duration};
use watchkeep_model::{
    NodeId,
    cluster::Member,
    observed::{ComponentStatus, NodeStatus, ProcessState},
};
use watchkeep_peer::cluster::ObservedNode;

/// A node whose status is older than this counts as not responding.
const FRESH_MS: u64 = 10_000;
/// A component that has been down for longer is not waited for: the upgrade did not stop it.
const DOWN_MS: u64 = 3 * 60 * 1000;

pub struct UpgradeView<'a> {
    /// Not ended.
    pub plan: &'a Plan,
    /// Reports for this plan.
    pub reports: &'a BTreeMap<NodeId, Report>,
    pub members: &'a BTreeMap<NodeId, Member>,
    pub voters: &'a [NodeId],
    pub leader: Option<NodeId>,
    /// The nodes' statuses.
    pub statuses: &'a [ObservedNode],
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// The upgrade has succeeded.
    Complete,
    /// The upgrade ends for this reason.
    Abort(String),
    /// Let this node switch now; `None` when the last one has finished.
    Turn(Option<NodeId>),
    Wait(Wait),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Wait {
    pub node: NodeId,
    pub on: WaitsOn,
}

/// What a node has to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WaitsOn {
    /// Respond.
    Response,
    /// Respond, because quorum would be lost while the next node restarts.
    Quorum,
    /// Fetch the binary and check that it runs.
    File,
    /// Switch to the new binary.
    Switch,
    /// Have this component ready and caught up.
    Program(String),
}

impl Wait {
    /// The reason to end the upgrade, if this wait has lasted too long.
    #[must_use]
    pub fn expired(&self, waited: Duration, is_rehearsal: bool, name: &str) -> Option<String> {
        let is_silent = matches!(self.on, WaitsOn::Response | WaitsOn::Quorum);
        let (limit, span) = match is_rehearsal && is_silent {
            true => (Duration::from_secs(20), "20 seconds"),
            false => (Duration::from_mins(15), "15 minutes"),
        };
        (waited >= limit).then(|| match &self.on {
            WaitsOn::Response | WaitsOn::Quorum => {
                format!("{name} has not responded for {span}: bring it back or remove it, and start again")
            }
            WaitsOn::File => format!("{name} has not fetched and tried the binary in {span}"),
            WaitsOn::Switch => format!("{name} has not returned with the new binary in {span}"),
            WaitsOn::Program(program) => format!("{program} on {name} has not caught up in {span}"),
        })
    }
}

#[must_use]
pub fn decide(view: &UpgradeView<'_>) -> Step {
    if let Some(why) = failure(view) {
        return Step::Abort(why);
    }
    if let Some(node) = view.plan.turn {
        // A node that was removed from the cluster in the meantime blocks nothing.
        let in_progress = view.members.contains_key(&node) && view.state(node) != Some(State::Done);
        return match in_progress {
            true => wait(node, WaitsOn::Switch),
            false => Step::Turn(None),
        };
    }
    let remaining: Vec<NodeId> =
        view.members.keys().copied().filter(|it| !view.has_done(*it)).collect();
    let unprepared = remaining.iter().copied().filter(|node| view.state(*node).is_none());
    let unprepared: Vec<NodeId> = unprepared.collect();
    // Every responding node must have the binary and know that it runs before the first one restarts.
    if let Some(node) = unprepared.iter().find(|node| view.is_responding(**node)) {
        return wait(*node, WaitsOn::File);
    }
    if view.plan.rehearsal {
        let silent = unprepared.first();
        return silent.map_or(Step::Complete, |node| wait(*node, WaitsOn::Response));
    }
    let ready = remaining.iter().copied().filter(|node| view.is_responding(*node));
    // The leader goes last, so that leadership moves only once.
    match (ready.min_by_key(|node| (view.leader == Some(*node), *node)), remaining.first()) {
        (Some(next), _) => match view.blocker_for(next) {
            Some(wait) => Step::Wait(wait),
            None => Step::Turn(Some(next)),
        },
        (None, Some(silent)) => wait(*silent, WaitsOn::Response),
        (None, None) => Step::Complete,
    }
}

fn wait(node: NodeId, on: WaitsOn) -> Step {
    Step::Wait(Wait { node, on })
}

/// Why the upgrade has failed, if it has. A rehearsal continues until every node has reported.
fn failure(view: &UpgradeView<'_>) -> Option<String> {
    let all_reported = || view.members.keys().all(|node| view.state(*node).is_some());
    if view.plan.rehearsal && !all_reported() {
        return None;
    }
    let failed = view.members.iter().filter_map(|(node, member)| {
        let report = view.reports.get(node)?;
        let failed = matches!(report.state, State::Refused | State::Returned);
        failed.then(|| format!("{}: {}", member.name, report.why))
    });
    let failed: Vec<String> = failed.collect();
    (!failed.is_empty()).then(|| failed.join("; "))
}

impl UpgradeView<'_> {
    fn state(&self, node: NodeId) -> Option<State> {
        self.reports.get(&node).map(|report| report.state)
    }

    fn has_done(&self, node: NodeId) -> bool {
        self.state(node) == Some(State::Done)
    }

    /// A node's status, if it is fresh. A status from before its binary was switched does not count.
    fn status(&self, node: NodeId) -> Option<&NodeStatus> {
        let observed = self.statuses.iter().find(|it| it.status.id == node)?;
        let since = self.reports.get(&node).filter(|report| report.state == State::Done);
        let is_new = since.is_none_or(|report| observed.status.at >= report.at);
        (observed.age_ms < FRESH_MS && is_new).then_some(&observed.status)
    }

    fn has_status_from_before_switch(&self, node: NodeId) -> bool {
        let last = self.statuses.iter().find(|it| it.status.id == node);
        let report = self.reports.get(&node);
        report.is_some_and(|report| last.is_none_or(|last| last.status.at < report.at))
    }

    fn is_responding(&self, node: NodeId) -> bool {
        self.status(node).is_some()
    }

    /// What prevents `next` from restarting now.
    fn blocker_for(&self, next: NodeId) -> Option<Wait> {
        let is_unresponsive = |node: &NodeId| *node != next && !self.is_responding(*node);
        if let Some(silent) = self.members.keys().copied().find(is_unresponsive) {
            let staying =
                self.voters.iter().filter(|node| **node != next && self.is_responding(**node));
            if staying.count() <= self.voters.len() / 2 {
                // Its report can arrive before the first status of its new binary.
                let is_returning =
                    self.has_done(silent) && self.has_status_from_before_switch(silent);
                let on = if is_returning { WaitsOn::Switch } else { WaitsOn::Quorum };
                return Some(Wait { node: silent, on });
            }
        }
        let mut statuses = self.members.keys().filter_map(|node| self.status(*node));
        let (node, program) =
            statuses.find_map(|status| Some((status.id, unsettled_component(status)?)))?;
        Some(Wait { node, on: WaitsOn::Program(program) })
    }
}

/// A component of the node that is starting, stopping, recently down or not caught up.
fn unsettled_component(status: &NodeStatus) -> Option<String> {
    let is_unsettled = |component: &&ComponentStatus| match component.state {
        ProcessState::Ready => {
            let config = status.configs.iter().find(|config| config.component == component.name);
            let caught_up = config.and_then(|config| config.caught_up);
            caught_up.is_some_and(|pid| component.pid != Some(pid))
        }
        ProcessState::Starting | ProcessState::Stopping => true,
        ProcessState::Unhealthy | ProcessState::BackOff | ProcessState::Stopped => {
            status.at.0.saturating_sub(component.since.0) < DOWN_MS
        }
    };
    status.components.iter().find(is_unsettled).map(|component| component.name.clone())
}

#[cfg(test)]
#[path = "decide_tests.rs"]
mod tests;
