//! The periodic check of a node without quorum. It sends a warning itself, because the others cannot know what it
//! still sees. Among nodes that reach each other, the one with the lowest id sends. Two that are cut off from each
//! other may both send.
//!
//! No warning is sent if the built-in rule already reports the same from this node.

use super::{PeriodicCheck, RPC_TIMEOUT, failure::Failure, probe, warn::Notice};
use crate::{
    audience::recipients,
    local::reachability::{self, Reach},
};
use bytes::Bytes;
use futures_util::future::join_all;
use std::{collections::BTreeSet, time::Duration};
use watchkeep_base::{clock::now_unix_ms, timings::Timings};
use watchkeep_model::{
    NodeId, UnixMs,
    cluster::DeclaredState,
    rpc::CallError,
    spec::{Rule, RuleGroup},
};
use watchkeep_render::{Placement, routing};

/// The built-in rule that reports it.
const RULE: &str = "WatchkeepNoQuorum";
/// This many checks in a row must reach a channel. When a cable is plugged back in, a waiting connection succeeds
/// before the other nodes are heard from.
const REQUIRED_CHECKS: u8 = 2;

/// State kept between checks.
#[derive(Debug, Default)]
pub(crate) struct Memory {
    /// Checks in a row that have reached a channel.
    n_reached: u8,
    /// The warning that was sent.
    sent: Option<Notice>,
}

impl PeriodicCheck {
    /// Runs one check. `lost` is how long the quorum has been lost.
    pub(super) async fn check_without_quorum(&self, memory: &mut Memory, lost: Option<Duration>) {
        let Some(lost) = lost else {
            memory.n_reached = 0;
            if let Some(sent) = memory.sent.take() {
                let over = Notice { over: Some(UnixMs(now_unix_ms())), ..sent };
                self.heartbeat.sender.send_notice(&over).await;
            }
            return;
        };
        let state = self.cluster.state();
        let me = self.cluster.node();
        if lost < Timings::get().quorum_lost
            || memory.sent.is_some()
            || is_reported_by_rule(&state, me)
        {
            return;
        }
        let missing = self.missing(&state).await;
        let sender = state.members.keys().find(|node| !missing.contains(node));
        if missing.is_empty() || sender != Some(&me) || !self.reaches_a_channel(&state).await {
            memory.n_reached = 0;
            return;
        }
        memory.n_reached += 1;
        if memory.n_reached < REQUIRED_CHECKS {
            return;
        }
        let name = |node: &NodeId| {
            state.members.get(node).map_or_else(|| node.to_string(), |member| member.name.clone())
        };
        let failure = Failure::Nodes { from: name(&me), to: missing.iter().map(name).collect() };
        let notice = Notice { failure, since: UnixMs(now_unix_ms()), over: None };
        tracing::error!("this node reaches too few of the others");
        if self.heartbeat.sender.send_notice(&notice).await > 0 {
            memory.sent = Some(notice);
        }
        memory.n_reached = 0;
    }

    /// The members that do not respond.
    async fn missing(&self, state: &DeclaredState) -> BTreeSet<NodeId> {
        let me = self.cluster.node();
        let others = state.members.keys().filter(|node| **node != me);
        let call = others.map(|node| async move {
            let call = self.cluster.call(*node, reachability::METHOD, Bytes::new(), RPC_TIMEOUT);
            let response = call.await;
            let is_silent =
                matches!(response, Err(CallError::Unreachable { .. } | CallError::Timeout { .. }));
            is_silent.then_some(*node)
        });
        join_all(call).await.into_iter().flatten().collect()
    }

    async fn reaches_a_channel(&self, state: &DeclaredState) -> bool {
        let endpoints = probe::endpoints(state, &self.secrets, &probe::used(state));
        let results = probe::run(state, &self.lookup, endpoints).await;
        results.values().any(|(_, reach)| *reach == Reach::Open)
    }
}

/// Whether a Prometheus on this node has the rule, and its alert would have a recipient.
fn is_reported_by_rule(state: &DeclaredState, me: NodeId) -> bool {
    if Placement::of(state).on(me).next().is_none() {
        return false;
    }
    let Ok(tree) = routing::tree(state) else { return false };
    let Ok(matching) = routing::Matching::of(&tree) else { return false };
    let now = UnixMs(now_unix_ms());
    let mut groups = state.specs::<RuleGroup>();
    let has_recipient = |group: &RuleGroup, rule: &Rule| {
        let mut labels = group.labels.clone();
        labels.extend(state.project_labels(&group.project));
        labels.extend(rule.labels.clone());
        labels.insert("alertname".to_owned(), RULE.to_owned());
        let paths = matching.paths(&labels);
        let mut receivers = paths.iter().filter_map(|path| path.last()?.receiver.as_deref());
        receivers.any(|receiver| !recipients::destinations(state, receiver, now).is_empty())
    };
    groups.any(|group| {
        let is_quorum_rule = |rule: &&Rule| rule.alert.as_deref() == Some(RULE) && !rule.disabled;
        group.rules.iter().filter(is_quorum_rule).any(|rule| has_recipient(group, rule))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::Kind;
    use watchkeep_model::fixture::Declared;

    #[test]
    fn the_rule_reports_only_where_it_runs_and_has_a_receiver() {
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
        assert!(!is_reported_by_rule(&declared.state(), with[0]), "there is no default receiver");
        declared.put(Kind::Channel, "chat", json!({"type": "webhook", "url": "http://x/y"}));
        declared.put(Kind::Receiver, "ops", json!({"channels": ["chat"]}));
        let settings = json!({"alertmanager": {"default_receiver": "ops"}});
        declared.put(Kind::Settings, "default", settings);
        assert!(is_reported_by_rule(&declared.state(), with[0]));
        assert!(!is_reported_by_rule(&declared.state(), without));
        declared.put(Kind::RuleGroup, "watchkeep", rule(true));
        assert!(!is_reported_by_rule(&declared.state(), with[0]));
    }
}
