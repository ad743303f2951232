//! `PromQL` that our parser does not know is accepted if the running Prometheus' checker accepts it.
//! Scoped authors need expressions that we can parse, and are refused before this step.

use super::{admit::Admission, request::Request};
use std::collections::BTreeSet;
use watchkeep_model::{Kind, cluster::DeclaredState, promql};
use watchkeep_render::expressions;

/// If the expressions fail together, up to this many are checked one by one.
const MAX_SINGLE_CHECKS: usize = 20;

impl Admission {
    /// Notes which expressions of a request only Prometheus can read.
    pub(super) async fn find_newer_promql(&self, state: &DeclaredState, request: &mut Request) {
        let groups = request.puts.iter().filter(|put| put.declared.kind == Kind::RuleGroup);
        let rules = groups.flat_map(|put| put.declared.spec["rules"].as_array()).flatten();
        let unparsed: BTreeSet<String> = rules
            .filter_map(|rule| rule["expr"].as_str())
            .filter(|expr| promql::may_be_newer(expr))
            .map(str::to_owned)
            .collect();
        request.newer_promql = self.newer_promql(state, unparsed).await;
    }

    /// Those of the `unparsed` expressions that this node's Prometheus accepts.
    pub async fn newer_promql(
        &self,
        state: &DeclaredState,
        unparsed: BTreeSet<String>,
    ) -> BTreeSet<String> {
        if unparsed.is_empty() || self.prometheus_accepts(state, unparsed.iter()).await {
            return unparsed;
        }
        let mut accepted = BTreeSet::new();
        if unparsed.len() > 1 {
            for expr in unparsed.into_iter().take(MAX_SINGLE_CHECKS) {
                if self.prometheus_accepts(state, std::iter::once(&expr)).await {
                    accepted.insert(expr);
                }
            }
        }
        accepted
    }

    async fn prometheus_accepts(
        &self,
        state: &DeclaredState,
        unparsed: impl Iterator<Item = &String>,
    ) -> bool {
        let Some((node, facts)) = self.checker().node_facts() else { return false };
        match expressions(state, node, &facts, unparsed) {
            Ok(Some(trial)) => self.checker().try_out(&trial).await.is_ok(),
            _ => false,
        }
    }
}
