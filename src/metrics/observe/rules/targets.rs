//! Whether the targets of alerts had data when a rule was evaluated: the query, and its result. Pure.

use super::missed::UnixSeconds;
use crate::prometheus::QueryRequest;
use std::collections::{BTreeSet, HashMap};
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    label::Labels,
    matcher::Matcher,
    monitor::{IDENTITY, UNREADABLE},
};
use watchkeep_pack::Packs;

/// With more instances than this the query selects all targets.
const MAX_INSTANCES: usize = 200;

/// One evaluation of a rule group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Evaluation {
    pub at: UnixMs,
    pub interval_ms: u64,
    /// The scrape interval of the alert's monitor.
    pub scrape_ms: u64,
}

impl Evaluation {
    /// Replicas scrape at different moments. So a twin may find nothing within one scrape interval of a firing's start,
    /// and raise the same alert after the first replica has ended it.
    pub(super) const fn may_precede_scrape(&self, firing_since: UnixMs) -> bool {
        self.at.0 < firing_since.0 + self.scrape_ms
    }
}

/// A target at an [`Evaluation`], from worst to best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum TargetState {
    /// It was scraped within the last hour, and is no target any more.
    Gone,
    /// Its scrape failed, or its exporter cannot reach or read what it watches.
    Down,
    /// It is up, but was not a scrape before or after. The rule may not have seen its data, and a rate needs two samples.
    Flapping,
    Up,
}

impl TargetState {
    /// Converts the value of a sample that [`request`] returns.
    pub(super) fn of(value: f64) -> Self {
        match value {
            ..0.0 => Self::Gone,
            ..1.0 => Self::Down,
            ..2.0 => Self::Flapping,
            _ => Self::Up,
        }
    }
}

/// By instance, each with its labels.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Targets(HashMap<String, Vec<(Labels, TargetState)>>);

impl FromIterator<(Labels, TargetState)> for Targets {
    fn from_iter<I: IntoIterator<Item = (Labels, TargetState)>>(targets: I) -> Self {
        let mut all = Self::default();
        for (labels, state) in targets {
            let instance = labels.get("instance").cloned().unwrap_or_default();
            all.0.entry(instance).or_default().push((labels, state));
        }
        all
    }
}

impl Targets {
    /// The best of the targets that agree with `labels` on the identifying labels that those have. Targets that agree on
    /// all other labels go first: two probes of one address, or two programs of a node, differ only in those.
    pub(super) fn state(&self, labels: &Labels) -> Option<TargetState> {
        let has_identity = |target: &Labels| {
            IDENTITY
                .iter()
                .all(|name| labels.get(*name).is_none_or(|it| target.get(*name) == Some(it)))
        };
        let agrees = |target: &Labels| {
            target.iter().all(|(name, value)| labels.get(name).is_none_or(|it| it == value))
        };
        let candidates =
            self.0.get(labels.get("instance")?)?.iter().filter(|(target, _)| has_identity(target));
        candidates.map(|(target, state)| (agrees(target), *state)).max().map(|(_, state)| state)
    }
}

/// A matcher for these instances, or nothing if they are too many.
pub(super) fn instance_selector(instances: &BTreeSet<String>) -> String {
    let instances: Vec<&str> = instances.iter().map(String::as_str).collect();
    match instances.len() {
        ..=MAX_INSTANCES => Matcher::any_of("instance", &instances).to_string(),
        _ => String::new(),
    }
}

/// The query for the [`TargetState`] of all targets with these instances.
pub(super) fn request(
    state: &DeclaredState,
    evaluation: Evaluation,
    instances: &BTreeSet<String>,
) -> QueryRequest {
    let selector = instance_selector(instances);
    let packs = Packs::of(state);
    let monitors = packs.iter().map(|pack| &pack.monitor).filter(|it| it.program_label.is_none());
    let signals: BTreeSet<&str> = monitors.filter_map(|it| it.up.as_deref()).collect();
    let signals = Matcher::any_of("__name__", &signals.into_iter().collect::<Vec<_>>());
    let before = evaluation.scrape_ms.max(1);
    // A response of the rules API may have the alerts of one evaluation, and the time of the one before.
    let after = evaluation.interval_ms.max(1);
    let up = format!("up{{{selector}}}");
    let around = format!("min_over_time({up}[{}ms] offset -{after}ms)", before + after);
    let query = format!(
        "{{{signals}, {selector}}} == 0 and {up} or {UNREADABLE}{{{selector}}} * 0 \
         or {up} + ({around} or {up}) * ({up} offset {before}ms) or {up} \
         or last_over_time({up}[1h]) * 0 - 1"
    );
    let time = UnixSeconds(evaluation.at).to_string();
    QueryRequest::post("/api/v1/query", &[("query", &query), ("time", &time)])
}
