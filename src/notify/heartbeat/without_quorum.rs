//! The look of a node that reaches too few of the others: it says so itself, since they cannot know what
//! it still sees. Of nodes that reach each other the one with the lowest number speaks; two that are cut
//! off from each other may both do so.
//!
//! Where the rule that came with Watchkeep tells the same from here, nothing is added to it.

use super::{PATIENCE as ANSWER, Watch, probe, trouble::Trouble, warn::Notice};
use crate::{
    audience::recipients,
    local::reachability::{self, Reach},
};
use bytes::Bytes;
use futures_util::future::join_all;
use std::{collections::BTreeSet, time::Duration};
use watchkeep_base::{clock::now_unix_ms, timings::Timings};
use watchkeep_model::{
    Kind, NodeId, UnixMs,
    cluster::DeclaredState,
    rpc::CallError,
    spec::{Rule, RuleGroup},
};
use watchkeep_render::{Placement, routing};

/// The rule that tells of it.
const RULE: &str = "WatchkeepNoQuorum";
/// So many looks must have found a way out: what waits for an answer while a cable is plugged in
/// again gets through before the other nodes are heard.
const LOOKS: u8 = 2;

/// What is remembered from one look to the next.
#[derive(Debug, Default)]
pub(crate) struct Memory {
    /// Looks in a row that have found a way out.
    ways_out: u8,
    /// What people were told.
    told: Option<Notice>,
}

impl Watch {
    /// One look; there has been no quorum for as long as `lost` says.
    pub(super) async fn look_alone(&self, memory: &mut Memory, lost: Option<Duration>) {
        let Some(lost) = lost else {
            memory.ways_out = 0;
            if let Some(told) = memory.told.take() {
                let over = Notice { over: Some(UnixMs(now_unix_ms())), ..told };
                self.heartbeat.teller.tell(&over).await;
            }
            return;
        };
        let state = self.cluster.state();
        let me = self.cluster.node();
        if lost < Timings::get().quorum_lost || memory.told.is_some() || is_told_by_rule(&state, me)
        {
            return;
        }
        let missing = self.missing(&state).await;
        let speaks = state.members.keys().find(|node| !missing.contains(node));
        if missing.is_empty() || speaks != Some(&me) || !self.has_way_out(&state).await {
            memory.ways_out = 0;
            return;
        }
        memory.ways_out += 1;
        if memory.ways_out < LOOKS {
            return;
        }
        let name = |node: &NodeId| {
            state.members.get(node).map_or_else(|| node.to_string(), |member| member.name.clone())
        };
        let trouble = Trouble::Nodes { from: name(&me), to: missing.iter().map(name).collect() };
        let notice = Notice { trouble, since: UnixMs(now_unix_ms()), over: None };
        tracing::error!("this node reaches too few of the others");
        if self.heartbeat.teller.tell(&notice).await > 0 {
            memory.told = Some(notice);
        }
        memory.ways_out = 0;
    }

    /// Members that do not answer.
    async fn missing(&self, state: &DeclaredState) -> BTreeSet<NodeId> {
        let me = self.cluster.node();
        let others = state.members.keys().filter(|node| **node != me);
        let asked = others.map(|node| async move {
            let asked = self.cluster.call(*node, reachability::METHOD, Bytes::new(), ANSWER);
            let answer = asked.await;
            let is_silent =
                matches!(answer, Err(CallError::Unreachable { .. } | CallError::Timeout { .. }));
            is_silent.then_some(*node)
        });
        join_all(asked).await.into_iter().flatten().collect()
    }

    async fn has_way_out(&self, state: &DeclaredState) -> bool {
        let ends = probe::ends(state, &self.secrets, &probe::used(state));
        let looked = probe::look(state, &self.lookup, ends).await;
        looked.values().any(|(_, reach)| *reach == Reach::Open)
    }
}

/// Whether a Prometheus on this node has the rule, and its alert would lead to somebody.
fn is_told_by_rule(state: &DeclaredState, me: NodeId) -> bool {
    if Placement::of(state).on(me).next().is_none() {
        return false;
    }
    let Ok(tree) = routing::tree(state) else { return false };
    let Ok(matching) = routing::Matching::of(&tree) else { return false };
    let now = UnixMs(now_unix_ms());
    let mut groups = state.of(Kind::RuleGroup).filter_map(|it| it.spec_as::<RuleGroup>().ok());
    let leads_to_somebody = |group: &RuleGroup, rule: &Rule| {
        let mut labels = group.labels.clone();
        labels.extend(state.project_labels(&group.project));
        labels.extend(rule.labels.clone());
        labels.insert("alertname".to_owned(), RULE.to_owned());
        let paths = matching.paths(&labels);
        let mut receivers = paths.iter().filter_map(|path| path.last()?.receiver.as_deref());
        receivers.any(|receiver| !recipients::ways(state, receiver, now).is_empty())
    };
    groups.any(|group| {
        let is_it = |rule: &&Rule| rule.alert.as_deref() == Some(RULE) && !rule.disabled;
        group.rules.iter().filter(is_it).any(|rule| leads_to_somebody(&group, rule))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture::Declared;

    #[test]
    fn the_rule_tells_where_it_runs_and_leads_to_somebody() {
        let mut declared = Declared::new();
        declared.members(3);
        let state = declared.state();
        let with: Vec<NodeId> = Placement::of(&state).prometheus.into_values().collect();
        let without = state.members.keys().copied().find(|node| !with.contains(node)).unwrap();
        let rule = |disabled: bool| {
            json!({"project": "", "rules": [{"alert": RULE, "expr": "x", "disabled": disabled,
                   "labels": {"severity": "critical"}}]})
        };
        declared.put(Kind::RuleGroup, "watchkeep", rule(false));
        assert!(!is_told_by_rule(&declared.state(), with[0]), "there is no default receiver");
        declared.put(Kind::Channel, "chat", json!({"type": "webhook", "url": "http://x/y"}));
        declared.put(Kind::Receiver, "ops", json!({"channels": ["chat"]}));
        let settings = json!({"alertmanager": {"default_receiver": "ops"}});
        declared.put(Kind::Settings, "default", settings);
        assert!(is_told_by_rule(&declared.state(), with[0]));
        assert!(!is_told_by_rule(&declared.state(), without));
        declared.put(Kind::RuleGroup, "watchkeep", rule(true));
        assert!(!is_told_by_rule(&declared.state(), with[0]));
    }
}
