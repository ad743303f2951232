//! The next step of an upgrade, for the leader to do and for everybody to see. Pure.

use super::rows::{Plan, Report, State};
use std::{collections::BTreeMap, time::Duration};
use watchkeep_model::{
    NodeId,
    cluster::Member,
    observed::{ComponentStatus, NodeStatus, ProcessState},
};
use watchkeep_peer::cluster::ObservedNode;

/// A node that has said nothing for so long is not there.
const FRESH_MS: u64 = 10_000;
/// A program that is down for longer is not waited for: it was not the upgrade that ended it.
const DOWN_MS: u64 = 3 * 60 * 1000;

/// What is known.
pub struct UpgradeView<'a> {
    /// Not ended.
    pub plan: &'a Plan,
    /// Of this plan.
    pub reports: &'a BTreeMap<NodeId, Report>,
    /// Who is to have it.
    pub members: &'a BTreeMap<NodeId, Member>,
    /// Who votes.
    pub voters: &'a [NodeId],
    /// Who leads.
    pub leader: Option<NodeId>,
    /// What the nodes say of themselves.
    pub seen: &'a [ObservedNode],
}

/// What comes next.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// Nothing more: every node did its part, or why not.
    End(Result<(), String>),
    /// Whose turn it is; none = nobody's any more.
    Turn(Option<NodeId>),
    /// Nothing, for now.
    Wait(Wait),
}

/// What is waited for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Wait {
    /// Which node.
    pub node: NodeId,
    /// What of it.
    pub on: WaitsOn,
}

/// What a node has to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WaitsOn {
    /// Answer.
    Answer,
    /// Answer: without it, and without the one whose turn it is, there would be no quorum.
    Quorum,
    /// Fetch the binary and try whether it runs.
    File,
    /// Exchange its binary.
    Exchange,
    /// Have this program ready, with the state that it had.
    Program(String),
}

impl Wait {
    /// Why the upgrade ends, once it has waited for this for so long.
    #[must_use]
    pub fn expired(&self, waited: Duration, is_rehearsal: bool, name: &str) -> Option<String> {
        let is_silent = matches!(self.on, WaitsOn::Answer | WaitsOn::Quorum);
        let (limit, span) = match is_rehearsal && is_silent {
            true => (Duration::from_secs(20), "20 seconds"),
            false => (Duration::from_mins(15), "15 minutes"),
        };
        (waited >= limit).then(|| match &self.on {
            WaitsOn::Answer | WaitsOn::Quorum => {
                format!("{name} has not responded for {span}: bring it back or remove it, and start again")
            }
            WaitsOn::File => format!("{name} has not fetched and tried the binary in {span}"),
            WaitsOn::Exchange => format!("{name} has not returned with the new binary in {span}"),
            WaitsOn::Program(program) => format!("{program} on {name} has not caught up in {span}"),
        })
    }
}

/// The next step.
#[must_use]
pub fn decide(look: &UpgradeView<'_>) -> Step {
    if let Some(why) = failure(look) {
        return Step::End(Err(why));
    }
    if let Some(node) = look.plan.turn {
        // One that was taken out of the cluster meanwhile holds up nobody.
        let under_way = look.members.contains_key(&node) && look.state(node) != Some(State::Done);
        return match under_way {
            true => wait(node, WaitsOn::Exchange),
            false => Step::Turn(None),
        };
    }
    let left: Vec<NodeId> = look.members.keys().copied().filter(|it| !look.has_done(*it)).collect();
    let unprepared = left.iter().copied().filter(|node| look.state(*node).is_none());
    let unprepared: Vec<NodeId> = unprepared.collect();
    // All that can be there have it and know that it runs before the first one goes.
    if let Some(node) = unprepared.iter().find(|node| look.hears(**node)) {
        return wait(*node, WaitsOn::File);
    }
    if look.plan.rehearsal {
        let silent = unprepared.first();
        return silent.map_or(Step::End(Ok(())), |node| wait(*node, WaitsOn::Answer));
    }
    let ready = left.iter().copied().filter(|node| look.hears(*node));
    // The leader goes last: leadership then moves once.
    match (ready.min_by_key(|node| (look.leader == Some(*node), *node)), left.first()) {
        (Some(next), _) => match look.in_the_way_of(next) {
            Some(wait) => Step::Wait(wait),
            None => Step::Turn(Some(next)),
        },
        (None, Some(silent)) => wait(*silent, WaitsOn::Answer),
        (None, None) => Step::End(Ok(())),
    }
}

fn wait(node: NodeId, on: WaitsOn) -> Step {
    Step::Wait(Wait { node, on })
}

/// What stops it. A rehearsal goes on until every node has said what it has to say.
fn failure(look: &UpgradeView<'_>) -> Option<String> {
    let all_said = || look.members.keys().all(|node| look.state(*node).is_some());
    if look.plan.rehearsal && !all_said() {
        return None;
    }
    let failed = look.members.iter().filter_map(|(node, member)| {
        let report = look.reports.get(node)?;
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

    /// What a node says of itself, if it does. What it said before its exchange does not count.
    fn status(&self, node: NodeId) -> Option<&NodeStatus> {
        let heard = self.seen.iter().find(|seen| seen.status.id == node)?;
        let since = self.reports.get(&node).filter(|report| report.state == State::Done);
        let is_new = since.is_none_or(|report| heard.status.at >= report.at);
        (heard.age_ms < FRESH_MS && is_new).then_some(&heard.status)
    }

    fn is_before_exchange(&self, node: NodeId) -> bool {
        let last = self.seen.iter().find(|seen| seen.status.id == node);
        let report = self.reports.get(&node);
        report.is_some_and(|report| last.is_none_or(|last| last.status.at < report.at))
    }

    fn hears(&self, node: NodeId) -> bool {
        self.status(node).is_some()
    }

    /// Why `next` cannot be away for a moment.
    fn in_the_way_of(&self, next: NodeId) -> Option<Wait> {
        let away = |node: &NodeId| *node != next && !self.hears(*node);
        if let Some(silent) = self.members.keys().copied().find(away) {
            let staying = self.voters.iter().filter(|node| **node != next && self.hears(**node));
            if staying.count() <= self.voters.len() / 2 {
                // Its report can arrive before the first status of its new binary.
                let is_returning = self.has_done(silent) && self.is_before_exchange(silent);
                let on = if is_returning { WaitsOn::Exchange } else { WaitsOn::Quorum };
                return Some(Wait { node: silent, on });
            }
        }
        let mut statuses = self.members.keys().filter_map(|node| self.status(*node));
        let (node, program) = statuses.find_map(|status| Some((status.id, coming(status)?)))?;
        Some(Wait { node, on: WaitsOn::Program(program) })
    }
}

/// A program of a node that is on its way, or has not got its state back.
fn coming(status: &NodeStatus) -> Option<String> {
    let is_coming = |component: &&ComponentStatus| match component.state {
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
    status.components.iter().find(is_coming).map(|component| component.name.clone())
}

#[cfg(test)]
#[path = "decide_tests.rs"]
mod tests;
