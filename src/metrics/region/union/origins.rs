//! Thanos Store serves the blocks of every cluster in its bucket, so clusters that share one would repeat each other's
//! history. Only known clusters are left out, since a restored cluster has the blocks of its predecessor. Pure.

use super::messages::{Call, Method};
use crate::state::RegionObservation;
use std::collections::BTreeMap;
use watchkeep_model::matcher::{Matcher, Op};
use watchkeep_render::thanos::ORIGIN;

const MAX_ID_BYTES: usize = 64;

/// Cluster ids, by the value of the label `region`.
pub(super) struct Origins(BTreeMap<String, String>);

impl Origins {
    pub(super) fn new(
        own_name: &str,
        own_id: &str,
        regions: BTreeMap<String, RegionObservation>,
    ) -> Self {
        let ids = regions
            .into_iter()
            .filter_map(|(name, it)| Some((name, it.last_status?.1.cluster_id.clone())))
            .chain([(own_name.to_owned(), own_id.to_owned())]);
        Self(ids.filter(|(_, id)| is_valid(id)).collect())
    }

    /// The call for one cluster, without the blocks of the others.
    pub(super) fn confine(&self, name: &str, mut call: Call) -> Call {
        let own = self.0.get(name);
        let others: Vec<&str> =
            self.0.values().filter(|id| Some(*id) != own).map(String::as_str).collect();
        // A request for labels may have no other matcher, and Prometheus would refuse this one alone.
        if call.method == Method::Series && !others.is_empty() {
            let pattern = format!("({})/.*", others.join("|"));
            call.selection.matchers.push(Matcher::new(ORIGIN, Op::NotRegex, pattern).into());
        }
        call
    }
}

/// A broken region must not break the pattern for all others.
fn is_valid(id: &str) -> bool {
    (1..=MAX_ID_BYTES).contains(&id.len()) && id.bytes().all(|byte| byte.is_ascii_hexdigit())
}
