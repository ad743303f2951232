//! Finds the rules that read the old Prometheus or Alertmanager, which are no longer scraped.

use super::{Change, is_of_programs};
use promql_parser::{
    label::MatchOp,
    parser::{Expr, VectorSelector},
};
use std::collections::BTreeSet;
use watchkeep_model::promql;

/// How the metrics begin that they share with other targets, besides `up`.
const COMMON_METRICS: [&str; 5] = ["go_", "net_conntrack_", "process_", "promhttp_", "scrape_"];

#[derive(Debug, Clone, Default)]
pub(crate) struct OldTargets {
    /// `job` and `instance` of each.
    pub(crate) removed: BTreeSet<(String, String)>,
    /// The jobs that have other targets.
    pub(crate) other_jobs: BTreeSet<String>,
}

impl OldTargets {
    pub(super) fn effect_on(&self, expression: &str) -> Option<Change> {
        let mut tree = promql::read(expression).ok().filter(|it| self.is_read_by(it))?;
        let is_all_old = self.is_all_of(&tree);
        let mut effect = Change::ReadOldSystem;
        promql::visit(&mut tree, &mut |node| {
            let function = if let Expr::Call(call) = node { call.func.name } else { "" };
            let is_absent = function.starts_with("absent");
            let is_old = self.is_all_of(node);
            let combines = is_absent || matches!(node, Expr::Aggregate(_));
            if (is_absent && is_old) || (function == "vector" && is_all_old) {
                effect = Change::Disabled;
            } else if effect != Change::Disabled && (is_old || (combines && self.is_read_by(node)))
            {
                effect = Change::DependedOnOldSystem;
            }
        });
        Some(effect)
    }

    fn is_read_by(&self, tree: &Expr) -> bool {
        promql::selectors(tree).iter().any(|selector| {
            let is_common =
                |name: &str| name == "up" || COMMON_METRICS.iter().any(|it| name.starts_with(it));
            let has_metric =
                selector.name.as_deref().is_none_or(is_common) || is_of_programs(selector);
            self.is_selected(selector) && (has_metric || self.excludes_others(selector))
        })
    }

    fn is_all_of(&self, tree: &Expr) -> bool {
        let selectors = promql::selectors(tree);
        !selectors.is_empty()
            && selectors.iter().all(|it| self.is_selected(it) && self.excludes_others(it))
    }

    fn is_selected(&self, selector: &VectorSelector) -> bool {
        let mut removed = self.removed.iter();
        removed.any(|(job, instance)| {
            allows(selector, "job", job) && allows(selector, "instance", instance)
        })
    }

    fn excludes_others(&self, selector: &VectorSelector) -> bool {
        let matcher = |name: &str| selector.matchers.matchers.iter().find(|it| it.name == name);
        match (matcher("instance").filter(|it| it.op == MatchOp::Equal), matcher("job")) {
            (Some(_), _) => true,
            (None, Some(_)) => !self.other_jobs.iter().any(|it| allows(selector, "job", it)),
            (None, None) => is_of_programs(selector),
        }
    }
}

fn allows(selector: &VectorSelector, name: &str, value: &str) -> bool {
    selector.matchers.matchers.iter().all(|it| it.name != name || it.is_match(value))
}
