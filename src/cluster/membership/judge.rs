//! Decides whether a machine may join. Pure.

use super::Timeouts;
use std::{collections::BTreeMap, net::IpAddr, time::Duration};
use watchkeep_model::{
    NodeId, UnixMs,
    cluster::{ClusterMeta, Member},
    standing::{JoinToken, NODE_ROLE, Standing},
};
use watchkeep_peer::join::JoinRequest;

pub(super) struct Facts<'a> {
    pub(super) request: &'a JoinRequest,
    /// Where the connection comes from.
    pub(super) from: IpAddr,
    /// Id of the presented token, and the hash of its secret.
    pub(super) presented: (&'a str, &'a str),
    pub(super) token: Option<&'a JoinToken>,
    pub(super) meta: &'a ClusterMeta,
    pub(super) members: &'a BTreeMap<NodeId, Member>,
    pub(super) standings: &'a BTreeMap<NodeId, Standing>,
    pub(super) now: UnixMs,
    /// How long a member has been silent.
    pub(super) silent: &'a dyn Fn(NodeId) -> Duration,
    pub(super) timeouts: Timeouts,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Verdict {
    /// Already admitted; the machine may have missed the response.
    AlreadyAdmitted,
    /// With the token's new state, the dead member that it replaces, and a node at the same address that never
    /// finished joining.
    Admit {
        token: JoinToken,
        replaces: Option<NodeId>,
        drops: Option<NodeId>,
    },
    Wait(String),
    Refuse(String),
}

pub(super) fn judge(facts: &Facts<'_>) -> Verdict {
    let token = match JoinToken::verify(facts.token, facts.presented, NODE_ROLE) {
        Ok(token) => token,
        Err(error) => return Verdict::Refuse(error.to_string()),
    };
    check_id(facts)
        .or_else(|| check_eligibility(facts, token))
        .unwrap_or_else(|| check_address(facts, token))
}

/// The verdict if the node id is already known.
fn check_id(facts: &Facts<'_>) -> Option<Verdict> {
    let node = facts.request.member.id;
    let advice = "move its data directory away, it then joins as a new node";
    match facts.standings.get(&node) {
        Some(Standing::Joining { token, .. }) if token == facts.presented.0 => {
            Some(Verdict::AlreadyAdmitted)
        }
        Some(Standing::Joining { .. }) => None,
        Some(Standing::Leaving { .. }) => {
            Some(Verdict::Refuse(format!("node {node} is being removed: {advice}")))
        }
        Some(Standing::Removed { at, by, .. }) => {
            Some(Verdict::Refuse(format!("node {node} was removed by {by} at {at}: {advice}")))
        }
        None => facts.members.contains_key(&node).then(|| {
            Verdict::Refuse(format!(
                "node {node} is a member, but this machine has lost what it knew of that: {advice}"
            ))
        }),
    }
}

/// A refusal if the token or the binary's level does not allow joining now.
fn check_eligibility(facts: &Facts<'_>, token: &JoinToken) -> Option<Verdict> {
    let address = facts.request.member.address;
    if let Err(error) = token.admits(facts.presented.0, facts.now, address, facts.from) {
        return Some(Verdict::Refuse(error.to_string()));
    }
    if facts.request.level < facts.meta.feature_level {
        return Some(Verdict::Refuse(format!(
            "its binary ({}) is too old for this cluster (feature level {}): install the version \
             that the members run",
            facts.request.version, facts.meta.feature_level
        )));
    }
    None
}

/// Checks whether the address is free, and decides what happens to a member that has it.
fn check_address(facts: &Facts<'_>, token: &JoinToken) -> Verdict {
    let candidate = &facts.request.member;
    let same_address = |member: &&Member| {
        member.id != candidate.id
            && (member.address, member.ports.peer) == (candidate.address, candidate.ports.peer)
    };
    let mut token = token.clone();
    token.uses_left = token.uses_left.map(|left| left.saturating_sub(1));
    let Some(old) = facts.members.values().find(same_address) else {
        return Verdict::Admit { token, replaces: None, drops: None };
    };
    let conflict =
        format!("{} is the address of node {} ({})", candidate.address, old.id, old.name);
    match facts.standings.get(&old.id) {
        Some(Standing::Joining { .. }) => {
            Verdict::Admit { token, replaces: None, drops: Some(old.id) }
        }
        Some(Standing::Leaving { .. } | Standing::Removed { .. }) => {
            Verdict::Wait(format!("{conflict}, which is being removed"))
        }
        None => {
            let silent = (facts.silent)(old.id);
            let dead = facts.timeouts.dead;
            if silent < dead {
                return Verdict::Wait(format!(
                    "{conflict}, silent for {} s: it is replaced once it counts as dead, after {} s",
                    silent.as_secs(),
                    dead.as_secs()
                ));
            }
            Verdict::Admit { token, replaces: Some(old.id), drops: None }
        }
    }
}

#[cfg(test)]
#[path = "judge_tests.rs"]
mod tests;
