//! For how long monitors were observed, and when they were down.
//!
//! A period is cut into steps of at most a minute. A step counts as down by the share of its checks that failed, so an
//! outage is as exact as the interval of its checks. Times without data, and times in maintenance, count neither way.

use super::{
    MetricsError, Reason, Signals, Status,
    history::{DEFAULT_LOOKBACK_MS, History, TIMEOUT, lookback_ms, own_windows, selector},
    samples::{Evaluation, Parts, Samples},
    series::{Selection, Series, metrics},
};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::AddAssign,
    time::Duration,
};
use watchkeep_model::{UnixMs, maintenance::Window};
use watchkeep_pack::Packs;

pub(super) const MAX_STEP_MS: u64 = 60_000;
/// Each divides a minute, so that an outage begins in the same minute in every period.
const STEPS_MS: [u64; 5] = [1_000, FINE_STEP_MS, 10_000, 30_000, MAX_STEP_MS];
/// The last hour has shorter steps, since a step counts in full also where a new monitor had only a part of it.
const RECENT_MS: u64 = 3_600_000;
/// A period of less than this has steps of a second.
const SHORT_PERIOD_MS: u64 = 600_000;
const FINE_STEP_MS: u64 = 5_000;
/// Steps shorter than a minute are used only up to so many for all monitors of a query.
const MAX_FINE_POINTS: u64 = 200_000;
/// Steps in one query. Prometheus refuses more than 11,000.
const MAX_STEPS: u64 = 10_080;
/// Steps of all monitors in one query, which Prometheus holds in memory.
const MAX_POINTS: u64 = 2_500_000;
/// The beginning of the data is searched for in every so many steps.
const COARSE_STEPS: u64 = 5;
pub(super) const CONCURRENT_QUERIES: usize = 2;

/// One monitor over a period, or the sum of several.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Uptime {
    /// With data, and outside of maintenance.
    pub observed_ms: u64,
    pub down_ms: u64,
    pub maintenance_ms: u64,
    /// When it was first observed; the start of the period if that was within its first steps.
    pub data_from: Option<UnixMs>,
    /// The oldest first; none in a sum.
    pub outages: Vec<Outage>,
}

/// Outages that are less than two steps apart can be one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Outage {
    pub start: UnixMs,
    pub end: UnixMs,
    /// Less than the time between them if it was up in between.
    pub down_ms: u64,
    /// It is down in the last step of the period.
    pub reaches_end: bool,
    first_step: Window,
}

impl Outage {
    pub(super) fn during(Window { start, end }: Window, down_ms: u64) -> Self {
        let first_step = Window { start, end: end.min(UnixMs(start.0 + MAX_STEP_MS)) };
        Self { start, end, down_ms, reaches_end: false, first_step }
    }
}

impl Uptime {
    /// Adds the time that follows. An outage that continues stays one.
    pub(super) fn append(&mut self, later: Self) {
        *self += &later;
        let mut outages = later.outages.into_iter().peekable();
        if let Some(last) = self.outages.last_mut() {
            last.reaches_end = false;
            if let Some(next) = outages.next_if(|it| it.start.since(last.end) < MAX_STEP_MS) {
                (last.end, last.reaches_end) = (next.end, next.reaches_end);
                last.down_ms += next.down_ms;
            }
        }
        self.outages.extend(outages);
    }

    /// `None` if it was not observed.
    #[must_use]
    pub fn availability(&self) -> Option<f64> {
        let [down, observed] = [self.down_ms, self.observed_ms].map(Duration::from_millis);
        (self.observed_ms > 0).then(|| 1.0 - down.div_duration_f64(observed))
    }
}

impl AddAssign<&Self> for Uptime {
    fn add_assign(&mut self, other: &Self) {
        self.observed_ms += other.observed_ms;
        self.down_ms += other.down_ms;
        self.maintenance_ms += other.maintenance_ms;
        self.data_from = self.data_from.into_iter().chain(other.data_from).min();
    }
}

/// The query results for one monitor.
#[derive(Default)]
pub(super) struct Steps {
    /// No source was missing from the responses.
    pub(super) is_complete: bool,
    pub(super) observed_ms: u64,
    pub(super) first: Option<UnixMs>,
    /// The downtime in each step that has any.
    pub(super) down_ms: BTreeMap<Window, u64>,
}

/// The steps in the last hour of a period, and before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Resolution {
    earlier_ms: u64,
    recent_ms: u64,
}

impl Resolution {
    fn of(length_ms: u64, n_monitors: usize) -> Self {
        // The time after the record is up to two hours long.
        let earlier_ms = if length_ms > 3 * RECENT_MS {
            MAX_STEP_MS
        } else {
            finest_step_ms(length_ms, n_monitors)
        };
        Self { earlier_ms, recent_ms: finest_step_ms(length_ms.min(RECENT_MS), n_monitors) }
    }
}

fn finest_step_ms(length_ms: u64, n_monitors: usize) -> u64 {
    let is_useful = |step_ms: u64| step_ms >= FINE_STEP_MS || length_ms < SHORT_PERIOD_MS;
    let max_steps = MAX_STEPS.min(MAX_FINE_POINTS / n_monitors.max(1) as u64);
    STEPS_MS
        .into_iter()
        .find(|it| is_useful(*it) && length_ms / it <= max_steps)
        .unwrap_or(MAX_STEP_MS)
}

/// One monitor, step by step.
pub(super) struct Timeline {
    pub(super) is_complete: bool,
    pub(super) observed: Vec<Window>,
    pub(super) down_ms: BTreeMap<Window, u64>,
}

impl History<'_> {
    /// Monitors with the same maintenances and lookback share their queries.
    ///
    /// # Errors
    /// Prometheus does not respond.
    pub async fn uptime(
        &self,
        monitors: &[&Status<'_>],
        period: Window,
    ) -> Result<Vec<Uptime>, MetricsError> {
        let length = period.end.since(period.start);
        let resolution = Resolution::of(length, monitors.len());
        let windows = self.catalog.windows(period);
        let mut groups: BTreeMap<(Vec<Window>, _), Vec<usize>> = BTreeMap::new();
        for (at, status) in monitors.iter().enumerate() {
            let key =
                (gaps(period, own_windows(status, &windows)), lookback_ms(self.state, &[*status]));
            groups.entry(key).or_default().push(at);
        }
        let mut queries = Vec::new();
        let mut outside = vec![0; monitors.len()];
        for ((gaps, _), members) in &groups {
            let sum = gaps.iter().map(|gap| gap.end.since(gap.start)).sum();
            members.iter().for_each(|at| outside[*at] = sum);
            let n_steps = (MAX_POINTS / members.len() as u64).clamp(1, MAX_STEPS);
            for (chunk, step_ms) in
                gaps.iter().flat_map(|gap| chunks_with_steps(*gap, period.end, resolution, n_steps))
            {
                queries.push(async move {
                    let group: Vec<_> = members.iter().map(|at| monitors[*at]).collect();
                    Ok::<_, MetricsError>((members, self.steps(&group, chunk, step_ms).await?))
                });
            }
        }
        let mut all: Vec<Steps> = monitors.iter().map(|_| Steps::default()).collect();
        let mut results = stream::iter(queries).buffered(CONCURRENT_QUERIES);
        while let Some((members, found)) = results.try_next().await? {
            for (at, steps) in members.iter().zip(found) {
                all[*at].observed_ms += steps.observed_ms;
                all[*at].first = all[*at].first.into_iter().chain(steps.first).min();
                all[*at].down_ms.extend(steps.down_ms);
            }
        }
        let uptime = |(steps, outside): (Steps, u64)| {
            let down_ms = steps.down_ms.values().sum();
            let first = steps.first.or_else(|| steps.down_ms.keys().next().map(|it| it.start));
            let is_late =
                |at: UnixMs| at.since(period.start) > 2 * COARSE_STEPS * resolution.earlier_ms;
            Uptime {
                observed_ms: steps.observed_ms.max(down_ms),
                down_ms,
                maintenance_ms: length - outside,
                data_from: first.map(|at| if is_late(at) { at } else { period.start }),
                outages: outages(&steps.down_ms, period.end),
            }
        };
        Ok(all.into_iter().zip(outside).map(uptime).collect())
    }

    /// The first query is cheap, and finds the few monitors for which the others are needed: those that failed, or have gaps.
    pub(super) async fn steps(
        &self,
        monitors: &[&Status<'_>],
        chunk: Window,
        step_ms: u64,
    ) -> Result<Vec<Steps>, MetricsError> {
        let length = chunk.end.since(chunk.start);
        let lookback_ms = lookback_ms(self.state, monitors);
        let selection = Selection::of(monitors, &self.catalog.packs);
        let mut parts = BTreeSet::new();
        for (primary, secondary) in monitors.iter().map(|it| metrics(it)).collect::<BTreeSet<_>>() {
            let series = selection.series(primary);
            let observed =
                format!("count_over_time({}[{length}ms:{step_ms}ms])", series.observed());
            parts.insert((format!("observed:{primary}"), observed));
            // The first step may take its state from a check before it.
            parts.extend(secondary.into_iter().chain([primary]).map(|it| {
                let stored = selection.series(it).stored;
                let range_ms = length + lookback_ms.unwrap_or(DEFAULT_LOOKBACK_MS);
                (format!("down:{it}"), format!("min_over_time({stored}[{range_ms}ms]) == 0"))
            }));
        }
        let parts: Parts = parts.into_iter().collect();
        let mut failures = parts.clone();
        failures.retain(|(name, _)| name.starts_with("down:"));
        let (totals, of_each) = tokio::join!(
            Box::pin(self.query_with(&parts, Evaluation::At(chunk.end), lookback_ms)),
            Box::pin(Samples::of_pairs_with_gaps(self.replicas, &failures, chunk, TIMEOUT)),
        );
        let totals = totals?;
        let searches = || of_each.iter().chain([&totals]);
        let was_down = |status: &&&Status<'_>| {
            searches().any(|found| {
                down_parts(status).any(|it| points(found, status, it).next().is_some())
            })
        };
        let failed: Vec<&Status<'_>> = monitors.iter().filter(was_down).copied().collect();
        let range =
            Evaluation::Range { first: UnixMs(chunk.start.0 + step_ms), last: chunk.end, step_ms };
        let observed_ms = |status: &Status<'_>| {
            let counts = points(&totals, status, format!("observed:{}", metrics(status).0));
            let n_steps = counts.map(|(_, count)| count).sum();
            millis(Duration::from_millis(step_ms).mul_f64(n_steps)).min(length)
        };
        let observed: Vec<u64> = monitors.iter().map(|it| observed_ms(it)).collect();
        let with_gaps = monitors.iter().zip(&observed).filter(|(_, ms)| (1..length).contains(ms));
        let with_gaps: Vec<&Status<'_>> = with_gaps.map(|(status, _)| *status).collect();
        let share_parts = share_parts(&failed, &self.catalog.packs, step_ms);
        let first_parts = first_parts(&with_gaps, &self.catalog.packs, length, step_ms);
        let (shares, firsts) = tokio::try_join!(
            Box::pin(self.query_with(&share_parts, range, lookback_ms)),
            Box::pin(self.query_with(&first_parts, Evaluation::At(chunk.end), lookback_ms)),
        )?;
        let is_complete = searches().chain([&shares, &firsts]).all(|it| it.is_complete);
        let steps = |(status, observed_ms): (&&Status<'_>, u64)| {
            let times = points(&firsts, status, format!("first:{}", metrics(status).0));
            let first = first_observed(chunk, observed_ms, times.map(|(_, it)| instant(it)));
            Steps { is_complete, observed_ms, first, down_ms: down_steps(&shares, status, step_ms) }
        };
        Ok(monitors.iter().zip(observed).map(steps).collect())
    }

    /// Checks and failures are in one query, so that each step has both from the same replica.
    pub(super) async fn timelines(
        &self,
        monitors: &[&Status<'_>],
        chunk: Window,
    ) -> Result<Vec<Timeline>, MetricsError> {
        let selection = Selection::of(monitors, &self.catalog.packs);
        let step_ms = finest_step_ms(chunk.end.since(chunk.start), monitors.len());
        let primaries: BTreeSet<_> = monitors.iter().map(|status| metrics(status).0).collect();
        let part = |it: &str| {
            (format!("observed:{it}"), format!("({}) * 0", selection.series(it).observed()))
        };
        let mut parts = share_parts(monitors, &self.catalog.packs, step_ms);
        parts.extend(primaries.into_iter().map(part));
        let range =
            Evaluation::Range { first: UnixMs(chunk.start.0 + step_ms), last: chunk.end, step_ms };
        let samples = self.query_with(&parts, range, lookback_ms(self.state, monitors)).await?;
        let timeline = |status: &&Status<'_>| {
            let observed = points(&samples, status, format!("observed:{}", metrics(status).0));
            let mut ends: Vec<UnixMs> = observed.map(|(at, _)| at).collect();
            ends.sort();
            let runs = ends.chunk_by(|a, b| b.since(*a) <= step_ms);
            let windows = runs
                .map(|run| Window { start: UnixMs(run[0].0 - step_ms), end: run[run.len() - 1] });
            Timeline {
                is_complete: samples.is_complete,
                observed: windows.collect(),
                down_ms: down_steps(&samples, status, step_ms),
            }
        };
        Ok(monitors.iter().map(timeline).collect())
    }

    /// Why an outage began, as far as metrics show: the error of a failed scrape is not kept.
    pub async fn cause<'o>(&self, status: &Status<'o>, outage: &Outage) -> Status<'o> {
        // Without a later time, a failed check in the last moment of the step could be missed.
        let window =
            Window { end: UnixMs(outage.first_step.end.0 + MAX_STEP_MS / 10), ..outage.first_step };
        let signals =
            Signals::during(self.replicas, self.state, &selector(&[status]), window).await;
        let reason = match signals.of(status.entry, status.labels(), &self.catalog.packs) {
            Some(signal) if !signal.is_up => {
                signal.failure.map_or(Reason::ServerUnreachable, Reason::ProbeFailed)
            }
            _ => Reason::ScrapeFailed,
        };
        Status { reason, scrape: None, alerts: Vec::new(), ..status.clone() }
    }
}

/// The downtime in each step that has any, from the results of [`share_parts`].
fn down_steps(shares: &Samples, status: &Status<'_>, step_ms: u64) -> BTreeMap<Window, u64> {
    let step = Duration::from_millis(step_ms);
    let mut up: BTreeMap<UnixMs, f64> = BTreeMap::new();
    for part in down_parts(status) {
        let mut lowest: BTreeMap<UnixMs, f64> = BTreeMap::new();
        for (at, share) in points(shares, status, part) {
            lowest.entry(at).and_modify(|it| *it = it.min(share)).or_insert(share);
        }
        lowest.into_iter().for_each(|(at, share)| *up.entry(at).or_insert(1.0) *= share);
    }
    let down = up.into_iter().map(|(end, share)| {
        (
            Window { start: UnixMs(end.0 - step_ms), end },
            millis(step.mul_f64(1.0 - share.clamp(0.0, 1.0))),
        )
    });
    down.collect()
}

/// The times of some `checks` may miss the first ones. Without gaps in the data, `observed_ms` gives the exact time.
fn first_observed(
    chunk: Window,
    observed_ms: u64,
    checks: impl Iterator<Item = UnixMs>,
) -> Option<UnixMs> {
    let latest = UnixMs(chunk.end.0 - observed_ms);
    (observed_ms > 0).then(|| checks.fold(latest, Ord::min).max(chunk.start))
}

pub(super) fn instant(seconds: f64) -> UnixMs {
    UnixMs(millis(Duration::from_secs_f64(seconds.max(0.0))))
}

fn millis(duration: Duration) -> u64 {
    u64::try_from((duration + Duration::from_micros(500)).as_millis()).unwrap_or(u64::MAX)
}

fn down_parts<'s>(status: &'s Status<'_>) -> impl Iterator<Item = String> + 's {
    let (primary, secondary) = metrics(status);
    secondary.into_iter().chain([primary]).map(|metric| format!("down:{metric}"))
}

fn points<'s>(
    samples: &'s Samples,
    status: &Status<'_>,
    part: String,
) -> impl Iterator<Item = (UnixMs, f64)> + use<'s> {
    let series = samples.of(status.entry, status.labels()).into_iter();
    let points = series.filter(move |(name, _)| *name == part).flat_map(|(_, points)| points);
    points.map(|(seconds, value)| (instant(*seconds), *value))
}

/// The time of one of each monitor's first checks in the last `length_ms`.
fn first_parts(monitors: &[&Status<'_>], packs: &Packs, length_ms: u64, step_ms: u64) -> Parts {
    let selection = Selection::of(monitors, packs);
    let coarse_ms = COARSE_STEPS * step_ms;
    let primaries: BTreeSet<_> = monitors.iter().map(|it| metrics(it).0).collect();
    let part = |metric: &str| {
        let stored = selection.series(metric).stored;
        (
            format!("first:{metric}"),
            format!("min_over_time(timestamp({stored})[{length_ms}ms:{coarse_ms}ms])"),
        )
    };
    primaries.into_iter().map(part).collect()
}

/// For each step in which a monitor was down: the share of it that it was up.
fn share_parts(monitors: &[&Status<'_>], packs: &Packs, step_ms: u64) -> Parts {
    let selection = Selection::of(monitors, packs);
    let used = monitors
        .iter()
        .map(|it| metrics(it))
        .flat_map(|(primary, secondary)| secondary.into_iter().chain([primary]));
    let part = |metric: &str| {
        let Series { stored, computed } = selection.series(metric);
        // A step without a check has the state of the check before it.
        let share =
            computed.unwrap_or_else(|| format!("avg_over_time({stored}[{step_ms}ms]) or {stored}"));
        (format!("down:{metric}"), selection.without_oversized(&format!("({share}) < 1"), step_ms))
    };
    used.collect::<BTreeSet<_>>().into_iter().map(part).collect()
}

/// Whole steps, counted back from the end: a step that began before `gap` would see into a maintenance.
fn chunks(gap: Window, step_ms: u64, n_steps: u64) -> Vec<Window> {
    let first = gap.end.0 - gap.end.since(gap.start) / step_ms * step_ms;
    let mut chunks = Vec::new();
    let mut end = gap.end.0;
    while end > first {
        let start = end.saturating_sub(step_ms * n_steps).max(first);
        chunks.push(Window { start: UnixMs(start), end: UnixMs(end) });
        end = start;
    }
    chunks
}

/// Steps are aligned to the clock, so that outages do not move with the time of the request. What remains at the end is
/// one shorter step.
fn chunks_with_steps(
    gap: Window,
    end_of_period: UnixMs,
    Resolution { earlier_ms, recent_ms }: Resolution,
    n_steps: u64,
) -> Vec<(Window, u64)> {
    let aligned = |at: u64, step_ms: u64| UnixMs(at - at % step_ms).max(gap.start);
    let cut = |start, end, step_ms: u64| {
        chunks(Window { start, end }, step_ms, n_steps).into_iter().map(move |it| (it, step_ms))
    };
    let recent = end_of_period.0.saturating_sub(RECENT_MS);
    let earlier_end = aligned(recent.min(gap.end.0), earlier_ms);
    let recent_end = if gap.end.0 > recent { aligned(gap.end.0, recent_ms) } else { earlier_end };
    // With equal steps, the last hour needs no queries of its own.
    let earlier_end = if earlier_ms == recent_ms { recent_end } else { earlier_end };
    cut(recent_end, gap.end, gap.end.since(recent_end).max(1))
        .chain(cut(earlier_end, recent_end, recent_ms))
        .chain(cut(gap.start, earlier_end, earlier_ms))
        .collect()
}

/// An outage fills the end of its first step, and the beginning of its last.
pub(super) fn outages(down_ms: &BTreeMap<Window, u64>, end_of_period: UnixMs) -> Vec<Outage> {
    let steps: Vec<(Window, u64)> = down_ms.iter().map(|(step, ms)| (*step, *ms)).collect();
    let outage = |run: &[(Window, u64)]| {
        let (first, in_first) = run[0];
        let (last, in_last) = run[run.len() - 1];
        Outage {
            start: UnixMs(first.end.0 - in_first),
            end: if run.len() == 1 { last.end } else { UnixMs(last.start.0 + in_last) },
            down_ms: run.iter().map(|(_, ms)| ms).sum(),
            reaches_end: last.end >= end_of_period,
            first_step: first,
        }
    };
    steps.chunk_by(|a, b| b.0.start <= a.0.end).map(outage).collect()
}

/// The parts of `period` outside of all windows, which lie within it and may overlap.
pub(super) fn gaps<'w>(period: Window, windows: impl Iterator<Item = &'w Window>) -> Vec<Window> {
    let mut gaps = Vec::new();
    let mut start = period.start;
    for window in windows.collect::<BTreeSet<_>>() {
        gaps.push(Window { start, end: window.start });
        start = start.max(window.end);
    }
    gaps.push(Window { start, end: period.end });
    gaps.retain(|gap| gap.start < gap.end);
    gaps
}

#[cfg(test)]
mod tests {
    use super::*;

    fn window((start, end): (u64, u64)) -> Window {
        Window { start: UnixMs(start), end: UnixMs(end) }
    }

    #[test]
    fn data_begins_at_the_first_check_also_before_a_gap() {
        let first = |observed_ms, check: Option<u64>| {
            first_observed(window((100, 200)), observed_ms, check.map(UnixMs).into_iter())
        };
        assert_eq!(first(30, Some(174)), Some(UnixMs(170)));
        assert_eq!(first(30, Some(120)), Some(UnixMs(120)));
        assert_eq!(first(100, Some(98)), Some(UnixMs(100)));
        assert_eq!(first(0, None), None);
    }

    #[test]
    fn overlapping_windows_are_left_out_once() {
        let windows = [(50, 60), (0, 10), (20, 55), (30, 40)].map(window);
        assert_eq!(gaps(window((0, 100)), windows.iter()), [(10, 20), (60, 100)].map(window));
    }

    #[test]
    fn the_last_hour_has_short_steps_and_no_time_is_lost_before_it() {
        let hour = RECENT_MS;
        let end = 3 * RECENT_MS;
        let found = chunks_with_steps(
            window((0, end)),
            UnixMs(end),
            Resolution::of(24 * hour, 1),
            MAX_STEPS,
        );
        assert_eq!(found, [(window((2 * hour, end)), 5_000), (window((0, 2 * hour)), 60_000)]);
    }

    #[test]
    fn steps_do_not_move_with_the_time_of_the_request() {
        let hour = RECENT_MS;
        let end = 3 * RECENT_MS;
        for late in [1, 2_345, 4_999] {
            let period = window((late, end + late));
            let expected = [
                (window((end, end + late)), late),
                (window((2 * hour, end)), 5_000),
                (window((60_000, 2 * hour)), 60_000),
            ];
            assert_eq!(
                chunks_with_steps(period, period.end, Resolution::of(24 * hour, 1), MAX_STEPS),
                expected
            );
        }
    }

    #[test]
    fn steps_get_longer_with_the_period_and_the_number_of_monitors() {
        for (minutes, n_monitors, seconds) in
            [(5, 1, 1), (60, 1, 5), (60, 250, 5), (60, 1_000, 30), (60, 10_000, 60), (1_440, 1, 10)]
        {
            assert_eq!(
                finest_step_ms(minutes * 60_000, n_monitors),
                seconds * 1_000,
                "{minutes} {n_monitors}"
            );
        }
    }

    #[test]
    fn chunks_are_whole_steps_within_their_gap() {
        assert_eq!(chunks(window((5, 100)), 10, 4), [(60, 100), (20, 60), (10, 20)].map(window));
        assert_eq!(chunks(window((95, 100)), 10, 4), []);
    }

    #[test]
    fn neighbouring_steps_are_one_outage() {
        let steps = [(120, 15), (180, 60), (240, 30), (600, 45)]
            .map(|(at, ms)| (window((at - 60, at)), ms));
        let found = outages(&steps.into(), UnixMs(600));
        let found: Vec<_> =
            found.iter().map(|it| (it.start.0, it.end.0, it.down_ms, it.reaches_end)).collect();
        assert_eq!(found, [(105, 210, 105, false), (555, 600, 45, true)]);
    }
}
