//! Picks the next step that brings Raft's membership closer to the rows. Pure.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_model::{NodeId, cluster::Member, standing::Standing};
use watchkeep_store::{Membership, VoterChange};

/// More voters slow down every write without adding safety.
const MAX_VOTERS: usize = 7;

/// What the leader sees.
pub struct LeaderView<'a> {
    pub me: NodeId,
    pub raft: &'a Membership,
    pub members: &'a BTreeMap<NodeId, Member>,
    pub standings: &'a BTreeMap<NodeId, Standing>,
    /// Nodes that currently respond, including this one.
    pub responding: &'a BTreeSet<NodeId>,
    /// Learners that have been healthy for long enough to vote.
    pub promotable: &'a BTreeSet<NodeId>,
    /// How long a member has not responded.
    pub silent: &'a dyn Fn(NodeId) -> Duration,
    /// A member that is silent for this long may be replaced.
    pub dead: Duration,
}

/// Every step is idempotent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// Complete an interrupted change of voters.
    Finish,
    /// The leader itself is leaving, so transfer leadership first.
    HandOver,
    AddLearner(NodeId),
    /// Promote learners and remove voters.
    Change(VoterChange),
    RemoveLearner(NodeId),
    /// The node has left Raft: record it as removed, and by whom.
    RecordRemoval(NodeId, String),
    /// The node votes: make it a full member, and record the node that it replaced as removed.
    CompleteJoin(NodeId, Option<NodeId>),
}

/// `None` = nothing to do for now.
#[must_use]
pub fn decide(view: &LeaderView<'_>) -> Option<Step> {
    if view.raft.joint {
        return Some(Step::Finish);
    }
    complete_join(view)
        .or_else(|| leave(view))
        .or_else(|| add_learner(view))
        .or_else(|| promote(view))
}

fn joining<'a>(view: &LeaderView<'a>) -> impl Iterator<Item = (NodeId, Option<NodeId>)> + use<'a> {
    view.standings.iter().filter_map(|(node, standing)| match standing {
        Standing::Joining { replaces, .. } => Some((*node, *replaces)),
        Standing::Leaving { .. } | Standing::Removed { .. } => None,
    })
}

fn complete_join(view: &LeaderView<'_>) -> Option<Step> {
    let mut voting = joining(view).filter(|(node, _)| view.raft.voters.contains(node));
    // A node that was to be replaced but still votes has come back in the meantime, and stays.
    let out = |old: &NodeId| !view.raft.voters.contains(old) && view.members.contains_key(old);
    voting.next().map(|(node, old)| Step::CompleteJoin(node, old.filter(out)))
}

fn leave(view: &LeaderView<'_>) -> Option<Step> {
    view.standings.iter().find_map(|(node, standing)| {
        let Standing::Leaving { by, .. } = standing else { return None };
        if view.raft.learners.contains(node) {
            return Some(Step::RemoveLearner(*node));
        }
        if !view.raft.voters.contains(node) {
            return Some(Step::RecordRemoval(*node, by.clone()));
        }
        let change = VoterChange { remove: BTreeSet::from([*node]), ..VoterChange::default() };
        if !has_quorum_without(view, &change.remove) {
            return None;
        }
        Some(if *node == view.me { Step::HandOver } else { Step::Change(change) })
    })
}

/// Whether a majority of the remaining voters currently responds.
fn has_quorum_without(view: &LeaderView<'_>, leaving: &BTreeSet<NodeId>) -> bool {
    let staying: BTreeSet<_> = view.raft.voters.difference(leaving).copied().collect();
    staying.intersection(view.responding).count() > staying.len() / 2
}

fn add_learner(view: &LeaderView<'_>) -> Option<Step> {
    let unknown = |node: &NodeId| {
        !view.raft.learners.contains(node)
            && !view.raft.voters.contains(node)
            && view.members.contains_key(node)
    };
    joining(view).map(|(node, _)| node).find(unknown).map(Step::AddLearner)
}

fn promote(view: &LeaderView<'_>) -> Option<Step> {
    let mut change = VoterChange::default();
    let mut n_catching_up = 0_usize;
    for (node, replaces) in joining(view) {
        if !view.raft.learners.contains(&node) {
            continue;
        }
        let old = replaces.filter(|old| view.raft.voters.contains(old));
        let was_itself =
            |old| view.members.get(&node).is_some_and(|it| it.former_ids.contains(&old));
        let may_replace = old.is_none_or(|old| was_itself(old) || (view.silent)(old) >= view.dead);
        let has_room = old.is_some()
            || view.raft.voters.len() + change.add.len() - change.remove.len() < MAX_VOTERS;
        if view.promotable.contains(&node) && may_replace && has_room {
            change.add.insert(node);
            change.remove.extend(old);
        } else if view.responding.contains(&node) && has_room {
            n_catching_up += 1;
        }
    }
    if change.add.is_empty() {
        return None;
    }
    let voters = view.raft.voters.len() + change.add.len() - change.remove.len();
    // An even number of voters tolerates no more failures than one fewer, and has more machines that can fail. If
    // another learner is catching up, promote both together.
    let should_wait =
        voters > view.raft.voters.len() && voters.is_multiple_of(2) && n_catching_up > 0;
    (!should_wait).then_some(Step::Change(change))
}

#[cfg(test)]
#[path = "decide_tests.rs"]
mod tests;
