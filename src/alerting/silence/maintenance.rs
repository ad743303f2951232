//! The windows of maintenances as silences. Pure.

use super::DeclaredSilence;
use std::cell::LazyCell;
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    dependency::Graph,
    fingerprint::Fingerprint,
    label::Labels,
    maintenance::{DeclaredMaintenance, Window},
    matcher::Matcher,
    monitor::matcher_sets,
    spec::SilenceMatcher,
};

/// Windows that are posted before they start, so that they open without a leader.
const AHEAD: usize = 2;

/// The silences for the open and the next windows of all maintenances.
#[must_use]
pub fn silences(state: &DeclaredState, now: UnixMs) -> Vec<DeclaredSilence> {
    let graph = LazyCell::new(|| Graph::of(state));
    let mut silences = Vec::new();
    for maintenance in DeclaredMaintenance::all(state) {
        let mut windows = maintenance.upcoming(now, AHEAD);
        // Not `open`: the creation is stamped by another node's clock.
        windows.extend(maintenance.schedule.windows(now, UnixMs(now.0 + 1)).last());
        if !windows.is_empty() {
            silences.extend(of_windows(&maintenance, &graph, &windows));
        }
    }
    silences
}

/// One silence per window and matcher set. Their names contain slashes, unlike object names. A changed set gets a
/// new name, so its new silence is posted before the old one is expired.
#[must_use]
pub fn of_windows(
    maintenance: &DeclaredMaintenance<'_>,
    graph: &Graph,
    windows: &[Window],
) -> Vec<DeclaredSilence> {
    let mut silences = Vec::new();
    for set in matcher_sets(maintenance.silenced(graph)) {
        let values: Labels = set.iter().map(|it| (it.name.clone(), it.value.clone())).collect();
        let name = &maintenance.object.name;
        let hash = Fingerprint::of(&values);
        silences.extend(windows.iter().map(|window| DeclaredSilence {
            name: format!("maintenance/{name}/{}/{hash}", window.start.0),
            by: maintenance.object.by.clone(),
            starts: window.start,
            ends: window.end,
            matchers: set.iter().map(silence_matcher).collect(),
            comment: format!("Maintenance: {}", maintenance.title()),
        }));
    }
    silences
}

fn silence_matcher(matcher: &Matcher) -> SilenceMatcher {
    SilenceMatcher {
        name: matcher.name.clone(),
        value: matcher.value.clone(),
        is_regex: matcher.op.is_regex(),
        is_equal: matcher.op.is_equal(),
    }
}
