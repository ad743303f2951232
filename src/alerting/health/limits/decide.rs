//! Decides from one measurement which targets are near or over a limit. Pure.

use std::{cmp::Reverse, collections::BTreeMap};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    limits::{Excess, LimitKind, Usage},
    shard::Spread,
};
use watchkeep_render::limits::{Limits, with_commas};

pub(super) const HOUR_MS: u64 = 3_600_000;
/// A day has the peak of most applications.
const MEASURING_MS: u64 = 24 * HOUR_MS;
/// Churn cannot be seen while it is dropped. After this time Prometheus has freed the series, and can afford a retry.
const CHURN_RETRY_MS: u64 = 3 * HOUR_MS;
/// Dropping a target with fewer series makes no room.
const MIN_DROPPED_SERIES: u64 = 100;
/// Each is in the row, and is a recording rule.
const MAX_LISTED: usize = 500;

#[derive(Debug, Default)]
pub(super) struct Measured {
    /// In the memory of the fullest Prometheus. A series stays there for hours after it has ended.
    pub(super) head_series: u64,
    /// Of the rule with the most.
    pub(super) rule_alerts: u64,
    /// Empty if none is of interest.
    pub(super) targets: BTreeMap<Labels, Target>,
}

#[derive(Debug, Clone)]
pub(super) struct Target {
    pub(super) scrape_job: String,
    pub(super) scrape: Scrape,
    /// Series in its response.
    pub(super) scraped: u64,
    /// Those that relabelling has kept.
    pub(super) stored: u64,
    /// Of `stored`, within an hour.
    pub(super) growth: u64,
    pub(super) hourly_churn: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Scrape {
    Pending,
    Succeeded,
    Failed,
    Oversized,
}

pub(super) const fn warning_level(limit: u64) -> u64 {
    limit * 8 / 10
}

/// A tenth below the level at which something began, so that it does not flap.
const fn return_level(level: u64) -> u64 {
    level * 9 / 10
}

pub(super) fn next(
    state: &DeclaredState,
    limits: &Limits<'_>,
    measured: &Measured,
    now: UnixMs,
) -> Usage {
    let round = Round { state, limits, measured, now };
    let mut usage = limits.usage.clone();
    if limits.is_measuring() {
        round.record_peaks(&mut usage);
    }
    let mut room = return_level(round.cluster_limit()).saturating_sub(round.stored(&usage.over));
    usage.over.retain(|it| round.stays_over(it, &mut room));
    usage.near.retain(|it| lists(&usage.over, &it.target) || round.stays_near(it));
    for (id, target) in &measured.targets {
        round.check_target(id, target, &mut usage);
    }
    if !limits.is_measuring() && measured.head_series > limits.total_series() {
        round.make_room(&mut usage.over);
    }
    usage.over.truncate(MAX_LISTED);
    usage.near.truncate(MAX_LISTED);
    usage
}

/// The fault's message, if all series together stay above their limit without the targets that are `over`.
pub(super) fn overflow(
    state: &DeclaredState,
    limits: &Limits<'_>,
    measured: &Measured,
    over: &[Excess],
) -> Option<String> {
    let mut by_project: BTreeMap<Option<&String>, u64> = BTreeMap::new();
    for (id, target) in measured.targets.iter().filter(|(id, _)| !lists(over, id)) {
        *by_project.entry(id.get("project")).or_default() += target.stored;
    }
    let total: u64 = by_project.values().sum();
    let limit = cluster_limit(state, limits);
    let (project, series) = by_project.into_iter().max_by_key(|(_, series)| *series)?;
    (total > limit && !limits.is_measuring()).then(|| {
        format!(
            "{} series, limit {}; {} belong to {}. The dashboard \"Series and limits\" shows their sources: reduce them, \
             or raise `prometheus.max_series` if the nodes have the memory",
            with_commas(total),
            with_commas(limit),
            with_commas(series),
            project.map_or_else(|| "no project".to_owned(), |it| format!("project {it}"))
        )
    })
}

fn cluster_limit(state: &DeclaredState, limits: &Limits<'_>) -> u64 {
    limits.total_series() * u64::from(Spread::of(state).scraping())
}

fn lists(all: &[Excess], target: &Labels) -> bool {
    all.iter().any(|it| it.target == *target)
}

struct Round<'a> {
    state: &'a DeclaredState,
    limits: &'a Limits<'a>,
    measured: &'a Measured,
    now: UnixMs,
}

impl Round<'_> {
    fn record_peaks(&self, usage: &mut Usage) {
        // In steps, since each new peak is a write.
        let raise = |peak: &mut u64, value: u64| *peak = value.next_multiple_of(1_000).max(*peak);
        raise(&mut usage.peak_series, self.measured.head_series.next_multiple_of(50_000));
        raise(&mut usage.peak_alerts, self.measured.rule_alerts.max(1));
        let smallest = self.limits.smallest_peak();
        for target in self.measured.targets.values().filter(|it| it.scraped > smallest) {
            if self.limits.is_measuring_job(&target.scrape_job) {
                raise(
                    usage.peak_by_job.entry(target.scrape_job.clone()).or_default(),
                    target.scraped,
                );
            }
        }
        // A Prometheus that has no current samples, as after a step of the clock, has measured nothing.
        let is_done = |since: &UnixMs| {
            self.measured.head_series > 0 && self.now.since(*since) >= MEASURING_MS
        };
        usage.measuring_since = usage.measuring_since.filter(|it| !is_done(it));
        usage.last_measured_import =
            self.limits.unmeasured_import().filter(is_done).or(usage.last_measured_import);
    }

    /// A target that returns because there is `room` takes its part of that.
    fn stays_over(&self, excess: &Excess, room: &mut u64) -> bool {
        let Some(target) = self.measured.targets.get(&excess.target) else { return false };
        let Some(limits) = self.limits.of_job(&target.scrape_job) else { return false };
        if excess.kind == LimitKind::Response {
            return matches!(target.scrape, Scrape::Oversized | Scrape::Pending);
        }
        let Some(limit) = limits.series else { return false };
        // The job may drop the offending metric now, which shows only without our own dropping.
        let job = self.state.get(Kind::ScrapeJob, &target.scrape_job);
        let is_job_edited =
            job.is_some_and(|it| excess.since < it.updated && it.updated <= self.now);
        let series = target.scraped.saturating_sub(excess.dropped_by_job);
        match excess.kind {
            _ if target.scrape == Scrape::Oversized || is_job_edited => false,
            // A failed scrape has no series, and mends nothing.
            _ if target.scrape != Scrape::Succeeded || target.scraped == 0 => true,
            LimitKind::Series if limit > excess.limit => series > limit,
            LimitKind::Series | LimitKind::Response => series > return_level(limit),
            LimitKind::Churn => {
                let level = return_level(warning_level(self.limits.total_series()));
                self.measured.head_series > level
                    && self.now.0.abs_diff(excess.since.0) < CHURN_RETRY_MS
            }
            LimitKind::Total if series > *room => true,
            LimitKind::Total => {
                *room -= series;
                false
            }
        }
    }

    fn stays_near(&self, excess: &Excess) -> bool {
        let Some(target) = self.measured.targets.get(&excess.target) else { return false };
        let Some(limit) = self.series_limit(target) else { return false };
        target.scrape != Scrape::Succeeded || target.stored > return_level(warning_level(limit))
    }

    fn series_limit(&self, target: &Target) -> Option<u64> {
        self.limits.of_job(&target.scrape_job)?.series
    }

    fn check_target(&self, id: &Labels, target: &Target, usage: &mut Usage) {
        let Some(limits) = self.limits.of_job(&target.scrape_job) else { return };
        let is_filling = !self.limits.is_measuring()
            && self.measured.head_series > warning_level(self.limits.total_series());
        let add = |list: &mut Vec<Excess>, kind, limit| {
            if !lists(list, id) {
                list.push(self.excess(id, target, kind, limit));
            }
        };
        if target.scrape == Scrape::Oversized {
            return add(&mut usage.over, LimitKind::Response, limits.response_mb);
        }
        let Some(limit) = limits.series else { return };
        if target.stored > limit {
            add(&mut usage.over, LimitKind::Series, limit);
        } else if is_filling && target.hourly_churn > limit {
            add(&mut usage.over, LimitKind::Churn, limit);
        } else if target.stored > warning_level(limit) && !lists(&usage.over, id) {
            add(&mut usage.near, LimitKind::Series, limit);
        }
    }

    /// Drops targets of the project that grew most, until the rest fits.
    fn make_room(&self, over: &mut Vec<Excess>) {
        let mut surplus = self.stored(over).saturating_sub(self.cluster_limit());
        let mut growth: BTreeMap<Option<&String>, u64> = BTreeMap::new();
        let mut grown: Vec<_> = self
            .measured
            .targets
            .iter()
            .filter(|(id, it)| it.growth > 0 && !lists(over, id))
            .collect();
        for (id, target) in &grown {
            *growth.entry(id.get("project")).or_default() += target.growth;
        }
        // Where all have grown slowly there is no offender, only a machine that is too small.
        growth.retain(|_, series| *series > self.limits.total_series() / 20);
        let Some((project, _)) = growth.into_iter().max_by_key(|(_, series)| *series) else {
            return;
        };
        grown.retain(|(id, it)| {
            id.get("project") == project
                && it.stored > MIN_DROPPED_SERIES
                && it.growth > it.stored / 10
                && self.series_limit(it).is_some()
        });
        grown.sort_by_key(|(_, it)| Reverse(it.growth));
        for (id, target) in grown {
            if surplus == 0 {
                break;
            }
            surplus = surplus.saturating_sub(target.stored);
            over.push(self.excess(id, target, LimitKind::Total, self.cluster_limit()));
        }
    }

    fn cluster_limit(&self) -> u64 {
        cluster_limit(self.state, self.limits)
    }

    /// The series of all targets but these.
    fn stored(&self, over: &[Excess]) -> u64 {
        let targets = &self.measured.targets;
        let dropped: u64 =
            over.iter().filter_map(|it| targets.get(&it.target)).map(|it| it.stored).sum();
        targets.values().map(|it| it.stored).sum::<u64>().saturating_sub(dropped)
    }

    fn excess(&self, id: &Labels, target: &Target, kind: LimitKind, limit: u64) -> Excess {
        Excess {
            target: id.clone(),
            scrape_job: target.scrape_job.clone(),
            kind,
            amount: if kind == LimitKind::Churn { target.hourly_churn } else { target.stored },
            limit,
            dropped_by_job: target.scraped.saturating_sub(target.stored),
            metric: None,
            label: None,
            since: self.now,
        }
    }
}
