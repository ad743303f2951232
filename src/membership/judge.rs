//! Whether a machine that asks may join. Pure.

use super::Patience;
use std::{collections::BTreeMap, net::IpAddr, time::Duration};
use watchkeep_model::{
    NodeId, UnixMs,
    cluster::{ClusterMeta, Member},
    standing::{JoinToken, NODE_ROLE, Standing},
};
use watchkeep_peer::join::JoinRequest;

/// Everything it depends on.
pub(super) struct Facts<'a> {
    pub(super) ask: &'a JoinRequest,
    /// Where the connection comes from.
    pub(super) from: IpAddr,
    /// Id of the token shown, and the hash of the secret.
    pub(super) shown: (&'a str, &'a str),
    pub(super) token: Option<&'a JoinToken>,
    pub(super) meta: &'a ClusterMeta,
    pub(super) members: &'a BTreeMap<NodeId, Member>,
    pub(super) standings: &'a BTreeMap<NodeId, Standing>,
    pub(super) now: UnixMs,
    /// Since when a member has not been heard.
    pub(super) silent: &'a dyn Fn(NodeId) -> Duration,
    pub(super) patience: Patience,
}

/// What comes of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Verdict {
    /// Let in before, perhaps without having heard of it.
    Again,
    /// With the token as it is afterwards, the dead member whose place it takes, and one at its
    /// place that never became a member.
    LetIn {
        token: JoinToken,
        replaces: Option<NodeId>,
        drops: Option<NodeId>,
    },
    Wait(String),
    Refuse(String),
}

pub(super) fn judge(facts: &Facts<'_>) -> Verdict {
    let token = match JoinToken::shown(facts.token, facts.shown, NODE_ROLE) {
        Ok(token) => token,
        Err(reason) => return Verdict::Refuse(reason),
    };
    identity(facts).or_else(|| entitled(facts, token)).unwrap_or_else(|| place(facts, token))
}

/// What its id already is.
fn identity(facts: &Facts<'_>) -> Option<Verdict> {
    let node = facts.ask.member.id;
    let fresh = "move its data directory away, it then joins as a new node";
    match facts.standings.get(&node) {
        Some(Standing::Joining { token, .. }) if token == facts.shown.0 => Some(Verdict::Again),
        Some(Standing::Joining { .. }) => None,
        Some(Standing::Leaving { .. }) => {
            Some(Verdict::Refuse(format!("node {node} is being removed: {fresh}")))
        }
        Some(Standing::Removed { at, by, .. }) => {
            Some(Verdict::Refuse(format!("node {node} was removed by {by} at {at}: {fresh}")))
        }
        None => facts.members.contains_key(&node).then(|| {
            Verdict::Refuse(format!(
                "node {node} is a member, but this machine has lost what it knew of that: {fresh}"
            ))
        }),
    }
}

/// Whether the token lets this machine in now.
fn entitled(facts: &Facts<'_>, token: &JoinToken) -> Option<Verdict> {
    let address = facts.ask.member.address;
    if let Err(reason) = token.admits(facts.shown.0, facts.now, address, facts.from) {
        return Some(Verdict::Refuse(reason));
    }
    if facts.ask.level < facts.meta.feature_level {
        return Some(Verdict::Refuse(format!(
            "its binary ({}) is too old for this cluster (feature level {}): install the version \
             that the members run",
            facts.ask.version, facts.meta.feature_level
        )));
    }
    None
}

/// Whether its address is free, and what becomes of who was there.
fn place(facts: &Facts<'_>, token: &JoinToken) -> Verdict {
    let asking = &facts.ask.member;
    let same_place = |member: &&Member| {
        member.id != asking.id
            && (member.address, member.ports.peer) == (asking.address, asking.ports.peer)
    };
    let mut token = token.clone();
    token.uses_left = token.uses_left.map(|left| left.saturating_sub(1));
    let Some(old) = facts.members.values().find(same_place) else {
        return Verdict::LetIn { token, replaces: None, drops: None };
    };
    let who = format!("{} is the address of node {} ({})", asking.address, old.id, old.name);
    match facts.standings.get(&old.id) {
        Some(Standing::Joining { .. }) => {
            Verdict::LetIn { token, replaces: None, drops: Some(old.id) }
        }
        Some(Standing::Leaving { .. } | Standing::Removed { .. }) => {
            Verdict::Wait(format!("{who}, which is being removed"))
        }
        None => {
            let (silent, dead) = ((facts.silent)(old.id), facts.patience.dead);
            if silent < dead {
                return Verdict::Wait(format!(
                    "{who}, silent for {} s: it is replaced once it counts as dead, after {} s",
                    silent.as_secs(),
                    dead.as_secs()
                ));
            }
            Verdict::LetIn { token, replaces: Some(old.id), drops: None }
        }
    }
}

#[cfg(test)]
#[path = "judge_tests.rs"]
mod tests;
