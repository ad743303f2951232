//! What the queries about the past of monitors share.

use super::{
    Catalog, MetricsError, Status,
    samples::{Evaluation, Parts, Samples},
};
use std::{collections::BTreeSet, time::Duration};
use watchkeep_model::{cluster::DeclaredState, maintenance::Window, matcher::Matcher};
use watchkeep_render::scrape_timing::interval_ms;
use watchkeep_replica::Replicas;

pub(super) const TIMEOUT: Duration = Duration::from_mins(1);
pub(super) const DEFAULT_LOOKBACK_MS: u64 = 300_000;
/// A check can be this much later than its interval says.
const LATE_CHECK_MS: u64 = 60_000;
/// For more monitors, reading all series costs less than matching a pattern.
pub(super) const MAX_NAMED_INSTANCES: usize = 1_000;

/// Queries the history of monitors. Results are in the order of the monitors.
pub struct History<'a> {
    pub replicas: &'a Replicas,
    pub state: &'a DeclaredState,
    pub catalog: &'a Catalog,
}

impl History<'_> {
    pub(super) async fn query(
        &self,
        parts: &Parts,
        evaluation: Evaluation,
    ) -> Result<Samples, MetricsError> {
        self.query_with(parts, evaluation, None).await
    }

    pub(super) async fn query_with(
        &self,
        parts: &Parts,
        evaluation: Evaluation,
        lookback_ms: Option<u64>,
    ) -> Result<Samples, MetricsError> {
        Samples::query((self.replicas, self.state), parts, evaluation, lookback_ms, TIMEOUT).await
    }
}

/// The lookback with which each check holds until the next; `None` if that of Prometheus is enough.
pub(super) fn lookback_ms(state: &DeclaredState, monitors: &[&Status<'_>]) -> Option<u64> {
    let intervals = monitors.iter().map(|it| interval_ms(state, Some(&*it.entry.monitor)));
    intervals
        .max()
        .filter(|it| *it > DEFAULT_LOOKBACK_MS)
        .map(|it| it.saturating_add(LATE_CHECK_MS))
}

pub(super) fn own_windows<'w>(
    status: &'w Status<'_>,
    windows: &'w [Vec<Window>],
) -> impl Iterator<Item = &'w Window> {
    status.entry.maintenances.iter().flat_map(|at| &windows[*at])
}

/// A matcher for the instances of the monitors; for all instances if they are many.
#[must_use]
pub fn selector(monitors: &[&Status<'_>]) -> String {
    let instances = monitors.iter().filter_map(|status| status.labels().get("instance"));
    instance_matcher(&instances.map(String::as_str).collect())
}

pub(crate) fn instance_matcher(instances: &BTreeSet<&str>) -> String {
    if instances.len() > MAX_NAMED_INSTANCES {
        return r#"instance!="""#.to_owned();
    }
    Matcher::any_of("instance", &instances.iter().copied().collect::<Vec<_>>()).to_string()
}
