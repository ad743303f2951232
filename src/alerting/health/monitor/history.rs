//! The availability of monitors during the last day, in buckets of half an hour.

use super::{
    Catalog, MetricsError, Status,
    samples::{Evaluation, Parts, Samples},
    series::{Selection, Series, metrics},
    uptime::instant,
};
use std::{collections::BTreeSet, ops::AddAssign, time::Duration};
use watchkeep_model::{UnixMs, cluster::DeclaredState, maintenance::Window, matcher::Matcher};
use watchkeep_pack::Packs;
use watchkeep_render::scrape_timing::interval_ms;
use watchkeep_replica::Replicas;

/// The number of buckets in a day.
const BUCKETS: u64 = 48;
const BUCKET_MS: u64 = 1_800_000;
pub(super) const TIMEOUT: Duration = Duration::from_mins(1);
pub(super) const DEFAULT_LOOKBACK_MS: u64 = 300_000;
/// A check can be this much later than its interval says.
const LATE_CHECK_MS: u64 = 60_000;
/// For more monitors, reading all series costs less than matching a pattern.
const MAX_NAMED_INSTANCES: usize = 1_000;
/// Steps of a subquery in one bucket: one for each scrape at the default interval.
const SUBQUERY_STEPS: u64 = 120;

/// The numbers of successful checks and of all checks.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Checks {
    pub up: f64,
    pub total: f64,
}

impl Checks {
    /// `None` without checks.
    #[must_use]
    pub fn availability(self) -> Option<f64> {
        (self.total > 0.0).then(|| self.up / self.total)
    }
}

impl AddAssign for Checks {
    fn add_assign(&mut self, other: Self) {
        self.up += other.up;
        self.total += other.total;
    }
}

/// Half an hour of one monitor.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Bucket {
    pub start: UnixMs,
    pub checks: Checks,
    /// A part of it was in maintenance.
    pub maintenance: bool,
}

/// The last day of one monitor.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Day {
    pub availability: Option<f64>,
    /// The oldest first; the last one is still filling.
    pub buckets: Vec<Bucket>,
}

/// Queries the history of monitors. Results are in the order of the monitors.
pub struct History<'a> {
    pub replicas: &'a Replicas,
    pub state: &'a DeclaredState,
    pub catalog: &'a Catalog,
}

impl History<'_> {
    /// # Errors
    /// Prometheus does not respond.
    pub async fn day(
        &self,
        monitors: &[&Status<'_>],
        now: UnixMs,
    ) -> Result<Vec<Day>, MetricsError> {
        let last = UnixMs(now.0.next_multiple_of(BUCKET_MS));
        let start = UnixMs(last.0.saturating_sub(BUCKETS * BUCKET_MS));
        let range =
            Evaluation::Range { first: UnixMs(start.0 + BUCKET_MS), last, step_ms: BUCKET_MS };
        let samples =
            self.query(&check_parts(monitors, &self.catalog.packs, BUCKET_MS, now), range).await?;
        let period = Window { start, end: now };
        let windows = self.catalog.windows(period);
        let mut days: Vec<Day> =
            monitors.iter().map(|status| day(status, &samples, start, &windows)).collect();
        // Buckets are too coarse to leave out a maintenance, or the time in which a response was too large.
        let was_oversized = |status: &Status<'_>| {
            samples
                .of(status.entry, status.labels())
                .iter()
                .any(|(part, _)| *part == OVERSIZED_PART)
        };
        let (maintained, their_days): (Vec<_>, Vec<_>) = (monitors.iter().copied().zip(&mut days))
            .filter(|(status, _)| {
                own_windows(status, &windows).next().is_some() || was_oversized(status)
            })
            .unzip();
        for (day, sum) in their_days.into_iter().zip(self.uptime(&maintained, period).await?) {
            day.availability = sum.availability();
        }
        Ok(days)
    }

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

    /// The lookback with which each check holds until the next; `None` if that of Prometheus is enough.
    pub(super) fn lookback_ms(&self, monitors: &[&Status<'_>]) -> Option<u64> {
        let intervals = monitors.iter().map(|it| interval_ms(self.state, Some(&*it.entry.monitor)));
        intervals
            .max()
            .filter(|it| *it > DEFAULT_LOOKBACK_MS)
            .map(|it| it.saturating_add(LATE_CHECK_MS))
    }
}

pub(super) fn own_windows<'w>(
    status: &'w Status<'_>,
    windows: &'w [Vec<Window>],
) -> impl Iterator<Item = &'w Window> {
    status.entry.maintenances.iter().flat_map(|at| &windows[*at])
}

pub(super) fn selector(monitors: &[&Status<'_>]) -> String {
    let instances = monitors.iter().filter_map(|status| status.labels().get("instance"));
    instance_matcher(&instances.map(String::as_str).collect())
}

pub(crate) fn instance_matcher(instances: &BTreeSet<&str>) -> String {
    if instances.len() > MAX_NAMED_INSTANCES {
        return r#"instance!="""#.to_owned();
    }
    Matcher::any_of("instance", &instances.iter().copied().collect::<Vec<_>>()).to_string()
}

const OVERSIZED_PART: &str = "oversized";

fn check_parts(monitors: &[&Status<'_>], packs: &Packs, range_ms: u64, until: UnixMs) -> Parts {
    let mut queries = BTreeSet::new();
    for (primary, secondary) in monitors.iter().map(|status| metrics(status)) {
        queries.extend(
            secondary.into_iter().chain([primary]).flat_map(|it| [("count", it), ("sum", it)]),
        );
    }
    let selection = Selection::of(monitors, packs);
    let part = |(function, metric)| {
        let results = results(&selection.series(metric), range_ms, until);
        let checks = format!("{function}_over_time({results})");
        (format!("{function}:{metric}"), selection.without_oversized(&checks, range_ms))
    };
    let oversized =
        (!monitors.is_empty()).then(|| (OVERSIZED_PART.to_owned(), selection.oversized(range_ms)));
    queries.into_iter().map(part).chain(oversized).collect()
}

/// A range vector with 1 for up and 0 for down.
fn results(series: &Series, range_ms: u64, until: UnixMs) -> String {
    let Some(is_up) = &series.computed else { return format!("{}[{range_ms}ms]", series.stored) };
    let step_ms = (range_ms / SUBQUERY_STEPS).clamp(1_000, 60_000);
    // The last bucket ends in the future, where each step would repeat the newest sample for five minutes.
    let is_past = format!("vector(time()) <= {}", (until.0 + step_ms) / 1_000);
    format!("({is_up} and on () {is_past})[{range_ms}ms:{step_ms}ms]")
}

/// The checks of one metric in each bucket. A monitor whose labels have changed has several series.
fn bucket_checks(series: &[(&str, &[(f64, f64)])], metric: &str, start: UnixMs) -> Vec<Checks> {
    let mut buckets: Vec<Checks> = (0..BUCKETS).map(|_| Checks::default()).collect();
    for &(part, points) in series {
        let Some((function, _)) = part.split_once(':').filter(|it| it.1 == metric) else {
            continue;
        };
        for &(seconds, value) in points {
            // A point is at the end of its bucket.
            let number = (instant(seconds).since(start) / BUCKET_MS).checked_sub(1);
            let Some(at) = number.and_then(|it| usize::try_from(it).ok()) else { continue };
            match buckets.get_mut(at) {
                Some(checks) if function == "sum" => checks.up += value,
                Some(checks) => checks.total += value,
                None => {}
            }
        }
    }
    buckets
}

/// Shares are multiplied, since two series that are joined from replicas can differ in their numbers of samples.
fn checks(
    (primary, secondary): (&str, Option<&str>),
    series: &[(&str, &[(f64, f64)])],
    start: UnixMs,
) -> Vec<Checks> {
    let mut buckets = bucket_checks(series, primary, start);
    let others = secondary.map(|it| bucket_checks(series, it, start)).unwrap_or_default();
    for (first, second) in buckets.iter_mut().zip(others).filter(|(first, _)| first.up > 0.0) {
        match second.availability() {
            Some(share) => first.up *= share,
            None => *first = Checks::default(),
        }
    }
    buckets
}

fn day(status: &Status<'_>, samples: &Samples, start: UnixMs, windows: &[Vec<Window>]) -> Day {
    let series = samples.of(status.entry, status.labels());
    let mut sum = Checks::default();
    let bucket = |(number, checks): (u64, Checks)| {
        let from = UnixMs(start.0 + number * BUCKET_MS);
        let to = UnixMs(from.0 + BUCKET_MS);
        sum += checks;
        let overlaps = |window: &Window| window.start < to && from < window.end;
        Bucket { start: from, checks, maintenance: own_windows(status, windows).any(overlaps) }
    };
    let buckets = (0..BUCKETS).zip(checks(metrics(status), &series, start)).map(bucket).collect();
    Day { availability: sum.availability(), buckets }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bucket_adds_up_its_series_and_multiplies_its_metrics() {
        let series: [(&str, &[(f64, f64)]); 5] = [
            ("count:up", &[(0.0, 9.0), (1_800.0, 6.0), (3_600.0, 4.0), (86_400.0, 4.0)]),
            ("count:up", &[(1_800.0, 2.0)]),
            ("sum:up", &[(1_800.0, 4.0), (3_600.0, 4.0), (86_400.0, 0.0)]),
            ("count:db:up", &[(1_800.0, 4.0)]),
            ("sum:db:up", &[(1_800.0, 2.0)]),
        ];
        let found = checks(("up", Some("db:up")), &series, UnixMs(0));
        assert_eq!(
            [0, 1, 47].map(|at: usize| found[at].availability()),
            [Some(0.25), None, Some(0.0)]
        );
    }

    #[test]
    fn a_count_metric_is_turned_into_up_or_down() {
        let of = |metric| {
            results(&Selection::of(&[], &Packs::default()).series(metric), 120_000, UnixMs(600_000))
        };
        assert_eq!(
            of("kafka_brokers"),
            r#"((min without () (kafka_brokers{instance=~""} > bool 0)) and on () vector(time()) <= 601)[120000ms:1000ms]"#
        );
        assert_eq!(of("redis_up"), r#"redis_up{instance=~""}[120000ms]"#);
    }
}
