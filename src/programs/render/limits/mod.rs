//! The limits that keep one project from filling Prometheus. `health::limits` finds the targets that exceed them.

pub(crate) mod rules;
pub(crate) mod scraping;
#[cfg(test)]
mod tests;
mod text;

pub use text::{describe, with_commas};

use crate::{CENTRAL_JOB, EXPORTERS_JOB, HOSTS_JOB, placement::most_on_one};
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    label::{IMPORTED_FOR, Labels},
    limits::Usage,
    matcher::{Matcher, Op},
    monitor::IDENTITY,
};

/// Recorded for each target whose `up` is 0 only because its response is too large.
pub const OVERSIZED: &str = "watchkeep_target_oversized";

/// A series takes about 2.5 kB, and Prometheus gets half of the machine.
const MACHINE_BYTES_PER_SERIES: u64 = 5_000;
const MIN_TOTAL_SERIES: u64 = 100_000;
const MIN_RULE_ALERTS: u64 = 5_000;
/// A sample of a result takes up to 80 bytes, so a query at the limit takes a third of the machine.
const QUERY_SAMPLES_PER_SERIES: u64 = 20;
/// Prometheus' own limit, which holds for rules too.
const MAX_QUERY_SAMPLES: u64 = 50_000_000;
/// A limit is at least this many times what was measured.
const HEADROOM: u64 = 2;
/// Several times a usual line, so that the series limit is reached first.
const LINE_BYTES: u64 = 400;
/// The size of responses is not measured, so a measured job is assumed to have very long lines.
const MEASURED_LINE_BYTES: u64 = 4_000;
const MIN_RESPONSE_MB: u64 = 16;

/// The limits of one state.
pub struct Limits<'a> {
    state: &'a DeclaredState,
    pub usage: &'a Usage,
    imports: Arc<Imports>,
}

/// The limits of each target of a scrape job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TargetLimits {
    /// `None` with `honor_labels`: a series then does not say which target it came from, so it cannot be dropped.
    pub series: Option<u64>,
    pub response_mb: u64,
}

/// When an import last created an object.
#[derive(Default)]
struct Imports {
    newest: Option<UnixMs>,
    by_job: BTreeMap<String, UnixMs>,
}

impl Imports {
    const SOURCES: [Kind; 3] = [Kind::Target, Kind::Source, Kind::RuleGroup];

    fn of(state: &DeclaredState) -> Self {
        let mut imports = Self::default();
        let objects = Self::SOURCES.into_iter().flat_map(|kind| state.of(kind));
        for object in objects.filter(|it| it.labels.contains_key(IMPORTED_FOR)) {
            imports.newest = imports.newest.max(Some(object.created));
            if let Some(job) = object.spec["job"].as_str() {
                let newest = imports.by_job.entry(job.to_owned()).or_insert(object.created);
                *newest = object.created.max(*newest);
            }
        }
        imports
    }
}

impl<'a> Limits<'a> {
    /// `None` until the leader has stored their inputs.
    #[must_use]
    pub fn of(state: &'a DeclaredState) -> Option<Self> {
        let usage = state.meta.usage.as_deref()?;
        Some(Self {
            state,
            usage,
            imports: state.cached(&Imports::SOURCES, |_| Imports::of(state)),
        })
    }

    /// How many series fit into the memory of one Prometheus.
    fn capacity(&self) -> u64 {
        let series = self.usage.memory_bytes / MACHINE_BYTES_PER_SERIES / most_on_one(self.state);
        (series - series % MIN_TOTAL_SERIES).max(MIN_TOTAL_SERIES)
    }

    /// For each Prometheus.
    #[must_use]
    pub fn total_series(&self) -> u64 {
        let set = self.state.settings().prometheus.max_series;
        set.map_or_else(|| self.capacity().max(self.usage.peak_series * HEADROOM), u64::from)
    }

    /// For the targets of jobs in which nothing larger was measured.
    #[must_use]
    pub fn target_series(&self) -> u64 {
        let set = self.state.settings().prometheus.max_target_series;
        set.map_or_else(|| self.capacity() / 4, u64::from)
    }

    /// For the remote write of all senders together; `None` while the cluster is being measured.
    #[must_use]
    pub fn pushed_series(&self) -> Option<u64> {
        let total = self.total_series();
        let limit = (self.usage.peak_series * HEADROOM).clamp(total / 2, total);
        self.usage.measuring_since.is_none().then_some(limit)
    }

    /// `None` if only Prometheus' own limit holds. That is the default after an upgrade or an import, since a day
    /// of measuring would miss the report that somebody opens once a month.
    #[must_use]
    pub fn query_samples(&self) -> Option<u64> {
        let set = self.state.settings().prometheus.max_query_samples;
        let has_older_queries = self.is_measuring() || self.usage.peak_series > 0;
        let default = (!has_older_queries).then(|| self.capacity() * QUERY_SAMPLES_PER_SERIES);
        set.map(u64::from).or(default).filter(|it| *it < MAX_QUERY_SAMPLES)
    }

    /// A measured target with fewer series raises no limit.
    #[must_use]
    pub fn smallest_peak(&self) -> u64 {
        self.target_series() * LINE_BYTES / MEASURED_LINE_BYTES
    }

    /// `None` if the job is not limited.
    #[must_use]
    pub fn of_job(&self, job: &str) -> Option<TargetLimits> {
        let declared = self.state.get(Kind::ScrapeJob, job);
        let can_drop = declared.is_none_or(|it| it.spec["honor_labels"] != true);
        let is_limited = match declared {
            Some(it) => it.spec["sample_limit"].is_null() && it.spec["body_size_limit"].is_null(),
            None => [HOSTS_JOB, EXPORTERS_JOB, CENTRAL_JOB].contains(&job),
        };
        let peak = self.usage.peak_by_job.get(job).copied().unwrap_or(0);
        let bytes = (self.target_series() * LINE_BYTES).max(peak * MEASURED_LINE_BYTES);
        (is_limited && !self.is_measuring_job(job)).then(|| TargetLimits {
            series: can_drop.then(|| self.target_series().max(peak * HEADROOM)),
            response_mb: bytes.div_ceil(1 << 20).max(MIN_RESPONSE_MB),
        })
    }

    fn rule_alerts(&self) -> Option<u64> {
        let set = self.state.settings().prometheus.max_rule_alerts;
        let default =
            (self.capacity() / 200).max(MIN_RULE_ALERTS).max(self.usage.peak_alerts * HEADROOM);
        set.map(u64::from).or_else(|| (!self.is_measuring()).then_some(default))
    }

    /// The time of the newest import, while that is being measured.
    #[must_use]
    pub fn unmeasured_import(&self) -> Option<UnixMs> {
        self.imports.newest.filter(|it| Some(*it) > self.usage.last_measured_import)
    }

    #[must_use]
    pub fn is_measuring(&self) -> bool {
        self.usage.measuring_since.is_some() || self.unmeasured_import().is_some()
    }

    #[must_use]
    pub fn is_measuring_job(&self, job: &str) -> bool {
        self.usage.measuring_since.is_some()
            || self.imports.by_job.get(job).copied() > self.usage.last_measured_import
    }
}

/// The label matchers for the series of one target.
#[must_use]
pub fn matchers(target: &Labels) -> String {
    IDENTITY.map(|name| Matcher::new(name, Op::Equal, value(target, name)).to_string()).join(",")
}

/// The modifier that joins the series of the same target.
#[must_use]
pub fn on_target() -> String {
    format!("on ({})", IDENTITY.join(", "))
}

fn value<'l>(labels: &'l Labels, name: &str) -> &'l str {
    labels.get(name).map_or("", String::as_str)
}

/// The metrics that say whether a target is up.
fn liveness_metrics(state: &DeclaredState) -> Vec<String> {
    let packs = watchkeep_pack::Packs::of(state);
    let signals = packs.iter().filter_map(|pack| pack.monitor.up.as_deref());
    let names =
        std::collections::BTreeSet::from_iter(signals.chain(["up", watchkeep_pack::PROBE_SUCCESS]));
    names.into_iter().map(str::to_owned).collect()
}
