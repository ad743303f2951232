//! Plans which silences to post and expire, given what each Alertmanager holds. Pure.
//!
//! An Alertmanager is *covered* when it holds a copy that matches the declared silence. Normally one post covers all
//! of them through gossip, so a second post goes only to one that stays uncovered for longer than gossip takes. Of two
//! matching copies in one Alertmanager the smaller id stays, so all that see both choose the same. A matching copy is
//! never expired in favour of one that only another Alertmanager holds, so nothing flaps during a partition.

use super::{
    DeclaredSilence,
    remote::{PostableSilence, RemoteSilence},
};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{NodeId, UnixMs};

/// Longer than Alertmanager's full state sync, which runs once a minute.
pub const GOSSIP_MS: u64 = 75_000;

/// The silences of one Alertmanager.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Instance {
    pub node: NodeId,
    /// Including expired ones.
    pub held: Vec<RemoteSilence>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// Post it to this node's Alertmanager.
    Post(NodeId, String, PostableSilence),
    /// Expire the silence with this id on this node.
    Expire(NodeId, String),
}

/// Since when an Alertmanager has lacked a silence, by name and node.
pub type MissingSilences = BTreeMap<(String, NodeId), UnixMs>;

/// `instances` are those that responded, the preferred one first. `missing` carries over between rounds and is
/// updated.
#[must_use]
pub fn plan(
    wanted: &[DeclaredSilence],
    instances: &[Instance],
    missing: &mut MissingSilences,
    now: UnixMs,
) -> Vec<Step> {
    let alive: Vec<&DeclaredSilence> = wanted.iter().filter(|wanted| wanted.ends > now).collect();
    let mut steps = Vec::new();
    let mut expired = BTreeSet::new();
    let mut still_missing = MissingSilences::new();
    for wanted in &alive {
        plan_one(wanted, instances, (missing, &mut still_missing), now, &mut expired, &mut steps);
    }
    *missing = still_missing;
    let names: BTreeSet<&str> = alive.iter().map(|wanted| wanted.name.as_str()).collect();
    for instance in instances {
        let is_obsolete = |held: &&RemoteSilence| {
            held.is_alive() && held.object().is_some_and(|name| !names.contains(name))
        };
        for held in instance.held.iter().filter(is_obsolete) {
            expire(instance, held, &mut expired, &mut steps);
        }
    }
    steps
}

fn plan_one(
    wanted: &DeclaredSilence,
    instances: &[Instance],
    (missing, still_missing): (&MissingSilences, &mut MissingSilences),
    now: UnixMs,
    expired: &mut BTreeSet<String>,
    steps: &mut Vec<Step>,
) {
    let copies = |instance: &'_ Instance| -> (Vec<RemoteSilence>, Vec<RemoteSilence>) {
        let ours =
            |held: &&RemoteSilence| held.is_alive() && held.object() == Some(wanted.name.as_str());
        let mut ours: Vec<RemoteSilence> = instance.held.iter().filter(ours).cloned().collect();
        ours.sort_by(|a, b| a.id.cmp(&b.id));
        ours.into_iter().partition(|held| held.matches(wanted, now))
    };
    let covered_somewhere = instances.iter().any(|instance| !copies(instance).0.is_empty());
    let mut posted = false;
    for instance in instances {
        let (good, bad) = copies(instance);
        if !good.is_empty() {
            for held in bad.iter().chain(good.iter().skip(1)) {
                expire(instance, held, expired, steps);
            }
            continue;
        }
        let key = (wanted.name.clone(), instance.node);
        let since = missing.get(&key).copied().unwrap_or(now);
        let await_gossip = covered_somewhere || posted;
        if await_gossip && now.since(since) < GOSSIP_MS {
            still_missing.insert(key, since);
            continue;
        }
        // Retry after the same delay if this post does not help.
        still_missing.insert(key, now);
        posted = true;
        let post = PostableSilence::of(wanted, bad.first(), now);
        steps.push(Step::Post(instance.node, wanted.name.clone(), post));
    }
}

fn expire(
    instance: &Instance,
    held: &RemoteSilence,
    expired: &mut BTreeSet<String>,
    steps: &mut Vec<Step>,
) {
    if expired.insert(held.id.clone()) {
        steps.push(Step::Expire(instance.node, held.id.clone()));
    }
}

#[cfg(test)]
#[path = "plan_tests.rs"]
mod tests;
