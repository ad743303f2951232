//! `PromQL` that our parser does not know: what the checker of the running Prometheus takes is taken.
//! Whoever has a scope needs an expression that we can read, and is refused before it comes here.

use super::{admit::Admission, request::Request};
use std::collections::BTreeSet;
use watchkeep_model::{Kind, cluster::DeclaredState, promql};
use watchkeep_render::expressions;

/// So many are asked about one by one, when not all of them are good.
const MOST: usize = 20;

impl Admission {
    /// Notes which expressions of a request only Prometheus can read.
    pub(super) async fn find_newer_promql(&self, state: &DeclaredState, request: &mut Request) {
        let groups = request.puts.iter().filter(|put| put.declared.kind == Kind::RuleGroup);
        let rules = groups.flat_map(|put| put.declared.spec["rules"].as_array()).flatten();
        let strange: BTreeSet<String> = rules
            .filter_map(|rule| rule["expr"].as_str())
            .filter(|expr| promql::may_be_newer(expr))
            .map(str::to_owned)
            .collect();
        request.newer_promql = self.newer_promql(state, strange).await;
    }

    /// Of expressions that our parser does not know, those that this node's Prometheus takes.
    pub async fn newer_promql(
        &self,
        state: &DeclaredState,
        strange: BTreeSet<String>,
    ) -> BTreeSet<String> {
        if strange.is_empty() || self.are_good(state, strange.iter()).await {
            return strange;
        }
        let mut good = BTreeSet::new();
        if strange.len() > 1 {
            for expr in strange.into_iter().take(MOST) {
                if self.are_good(state, std::iter::once(&expr)).await {
                    good.insert(expr);
                }
            }
        }
        good
    }

    async fn are_good(
        &self,
        state: &DeclaredState,
        strange: impl Iterator<Item = &String>,
    ) -> bool {
        let Some((node, facts)) = self.checker().ground() else { return false };
        match expressions(state, node, &facts, strange) {
            Ok(Some(trial)) => self.checker().try_out(&trial).await.is_ok(),
            _ => false,
        }
    }
}
