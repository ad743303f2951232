//! When a job is due, and whether it is late. Pure.

use super::{
    UnixMs,
    duration::duration_ms,
    maintenance::{FieldError, Window},
    spec::{Job, JobPush},
    wall_clock,
};
use chrono::{Datelike as _, NaiveDate, Timelike as _};
use croner::{
    Cron,
    parser::{CronParser, Seconds, Year},
};
use jiff::{civil::DateTime, tz::TimeZone};

/// The label `job` of their series, and the name of their scrape pool.
pub const POOL: &str = "watchkeep:jobs";
/// 1 after a successful run, 0 while it is late or has failed; missing while neither is known.
pub const UP: &str = "watchkeep_job_up";
pub const LATE: &str = "watchkeep_job_late";
pub const EXIT_CODE: &str = "watchkeep_job_exit_code";
/// 1 while it is unknown because an outage of the cluster may have lost its report.
pub const REPORT_LOST: &str = "watchkeep_job_report_lost";

/// [`POOL`] and [`UP`] for senders, the jobs that push metrics. Their pool honours the labels of what was pushed.
pub const SENDER_POOL: &str = "watchkeep:senders";
pub const SENDER_UP: &str = "watchkeep_sender_up";

const DEFAULT_GRACE: &str = "1h";
const MAX_MS: u64 = 366 * 86_400_000;
/// The clock of a job's machine may be ahead of ours: a report so long before a cron time counts for it.
const SKEW_MS: u64 = 30_000;
const NEVER: UnixMs = UnixMs(u64::MAX);

#[must_use]
pub fn is_sender(spec: &serde_json::Value) -> bool {
    spec["push"].is_object()
}

#[must_use]
pub fn pool(spec: &serde_json::Value) -> &'static str {
    if is_sender(spec) { SENDER_POOL } else { POOL }
}

/// The limits of a valid sender.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PushLimits {
    pub max_series: usize,
    pub expiry_ms: u64,
}

impl PushLimits {
    /// # Errors
    /// The first invalid field.
    pub fn parse(spec: &JobPush) -> Result<Self, FieldError> {
        let max_series = spec.max_series.unwrap_or(100_000);
        if !(1..=1_000_000).contains(&max_series) {
            return Err(("push/max_series", "must be 1 to 1000000".to_owned()));
        }
        let expiry_ms = duration(spec.expiry.as_deref().unwrap_or("2d"))
            .ok_or_else(|| ("push/expiry", "write it like 2d or 10m; 1s to 366d".to_owned()))?;
        Ok(Self { max_series: max_series as usize, expiry_ms })
    }
}

fn duration(text: &str) -> Option<u64> {
    duration_ms(text).filter(|ms| (1_000..=MAX_MS).contains(ms))
}

/// What a job is called on the scrape port. No exporter can have this name.
#[must_use]
pub fn scrape_name(job: &str) -> String {
    format!("job:{job}")
}

/// The times of a valid job.
#[derive(Debug, Clone)]
pub struct Schedule {
    recurrence: Recurrence,
    grace_ms: u64,
}

#[derive(Debug, Clone)]
enum Recurrence {
    Period(u64),
    Cron(Box<Cron>, TimeZone),
}

/// What is known of a job's runs.
#[derive(Debug, Clone, Copy)]
pub struct Runs {
    /// The end of the last run, or else when the job was declared.
    pub last_end: UnixMs,
    /// The start of the oldest run that has not ended.
    pub running_since: Option<UnixMs>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timing {
    pub due: UnixMs,
    /// It is late after this time.
    pub deadline: UnixMs,
    pub is_late: bool,
    /// The cluster had an outage while a report was expected, and none has come since.
    pub report_may_be_lost: bool,
}

/// A report that has not come yet.
#[derive(Clone, Copy)]
struct Expected {
    /// The report before it, which shows that the cluster worked then.
    since: UnixMs,
    earliest: UnixMs,
    /// The grace time begins here.
    due: UnixMs,
}

impl Expected {
    const fn end_of_run(start: UnixMs) -> Self {
        Self { since: start, earliest: start, due: start }
    }
}

impl Schedule {
    /// # Errors
    /// The first invalid field.
    pub fn parse(spec: &Job) -> Result<Self, FieldError> {
        spec.push.as_ref().map(PushLimits::parse).transpose()?;
        let grace_ms = duration(spec.grace.as_deref().unwrap_or(DEFAULT_GRACE))
            .ok_or_else(|| ("grace", "write it like 1h or 10m; 1s to 366d".to_owned()))?;
        let zone = wall_clock::zone(&spec.zone).map_err(|error| ("zone", error.to_string()))?;
        let text = spec.schedule.trim();
        let recurrence = match duration(text) {
            Some(ms) => Recurrence::Period(ms),
            None => Recurrence::Cron(Box::new(cron(text).map_err(|it| ("schedule", it))?), zone),
        };
        let schedule = Self { recurrence, grace_ms };
        match schedule.next(UnixMs(0)) {
            NEVER => Err(("schedule", "no day matches this cron line".to_owned())),
            _ => Ok(schedule),
        }
    }

    #[must_use]
    pub const fn grace_ms(&self) -> u64 {
        self.grace_ms
    }

    /// As of `now`. In `outages`, oldest first, the cluster could store no reports.
    #[must_use]
    pub fn timing(&self, runs: Runs, outages: &[Window], now: UnixMs) -> Timing {
        let due = self.next(runs.last_end);
        let early_ms = match self.recurrence {
            Recurrence::Period(_) => self.grace_ms,
            Recurrence::Cron(..) => SKEW_MS,
        };
        let earliest = UnixMs(due.0.saturating_sub(early_ms));
        let next_run = Expected { since: runs.last_end, earliest, due };
        let mut deadline = NEVER;
        let mut report_may_be_lost = false;
        for expected in runs.running_since.map(Expected::end_of_run).into_iter().chain([next_run]) {
            let extended = self.deadline(expected, outages);
            deadline = deadline.min(extended);
            report_may_be_lost |= extended != self.deadline(expected, &[]);
        }
        Timing { due, deadline, is_late: deadline < now, report_may_be_lost }
    }

    /// By when a run has to end.
    #[must_use]
    pub fn run_deadline(&self, start: UnixMs, outages: &[Window]) -> UnixMs {
        self.deadline(Expected::end_of_run(start), outages)
    }

    /// Each outage in which the report could have come extends the grace time by its length.
    fn deadline(&self, expected: Expected, outages: &[Window]) -> UnixMs {
        let mut deadline = expected.due.0.saturating_add(self.grace_ms);
        for outage in outages {
            if outage.start.0 <= deadline && outage.end >= expected.earliest {
                let length = outage.end.0.saturating_sub(outage.start.max(expected.since).0);
                deadline = deadline.saturating_add(length);
            }
        }
        UnixMs(deadline)
    }

    /// When it is due after a run that ended at `after`.
    fn next(&self, after: UnixMs) -> UnixMs {
        match &self.recurrence {
            Recurrence::Period(ms) => UnixMs(after.0.saturating_add(*ms)),
            Recurrence::Cron(cron, zone) => {
                next_match(cron, zone, UnixMs(after.0.saturating_add(SKEW_MS))).unwrap_or(NEVER)
            }
        }
    }
}

fn cron(text: &str) -> Result<Cron, String> {
    // Debian's cron needs both day fields to match if one of them begins with `*`, as `*/2` does.
    let needs_both = [2, 4]
        .iter()
        .any(|at| text.split_whitespace().nth(*at).is_some_and(|it| it.starts_with('*')));
    let parser = CronParser::builder()
        .dom_and_dow(needs_both)
        .seconds(Seconds::Disallowed)
        .year(Year::Disallowed)
        .build();
    let hint = "write a period such as 1d (1s to 366d), or a cron line of five fields such as `30 2 * * *`";
    if !text.is_ascii() || !text.contains([' ', '\t', '@']) {
        return Err(hint.to_owned());
    }
    parser.parse(text).map_err(|error| format!("{hint}: {error}"))
}

/// A time in the hour that clocks skip moves an hour later. One in the hour that comes twice counts once.
fn next_match(cron: &Cron, zone: &TimeZone, after: UnixMs) -> Option<UnixMs> {
    let (date, time) = wall_clock::to_local(zone, after);
    let unsigned = |number: i8| u32::from(number.unsigned_abs());
    let mut civil =
        NaiveDate::from_ymd_opt(date.year().into(), unsigned(date.month()), unsigned(date.day()))?
            .and_hms_opt(unsigned(time.hour()), unsigned(time.minute()), unsigned(time.second()))?;
    loop {
        civil = cron.find_next_occurrence(&civil, false).ok()?;
        let [month, day, hour, minute] = [civil.month(), civil.day(), civil.hour(), civil.minute()]
            .map(|it| i8::try_from(it).unwrap_or(0));
        let local =
            DateTime::new(civil.year().try_into().ok()?, month, day, hour, minute, 0, 0).ok()?;
        let at = wall_clock::to_instant(zone, local.date(), local.time());
        if at > after {
            return Some(at);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn at(text: &str) -> UnixMs {
        UnixMs::parse(&format!("2026-{text}:00Z")).unwrap()
    }

    fn parse(schedule: &str, zone: &str) -> Result<Schedule, FieldError> {
        Schedule::parse(&Job { schedule: schedule.into(), zone: zone.into(), ..Job::default() })
    }

    fn ended(text: &str) -> Runs {
        Runs { last_end: at(text), running_since: None }
    }

    #[test]
    fn a_job_is_late_a_grace_time_after_it_was_due_or_started() {
        for schedule in ["1d", "0 2 * * *"] {
            let schedule = parse(schedule, "").unwrap();
            let is_late = |runs, now| schedule.timing(runs, &[], at(now)).is_late;
            let runs = ended("01-01T02:00");
            assert!(!is_late(runs, "01-02T03:00") && is_late(runs, "01-02T03:01"));
            let runs = Runs { running_since: Some(at("01-01T09:00")), ..runs };
            assert!(!is_late(runs, "01-01T10:00") && is_late(runs, "01-01T10:01"));
        }
    }

    #[test]
    fn a_report_just_before_its_cron_time_counts_for_it() {
        let runs = Runs { last_end: UnixMs(at("01-01T02:00").0 - 2_000), running_since: None };
        assert_eq!(
            parse("0 2 * * *", "").unwrap().timing(runs, &[], runs.last_end).due,
            at("01-02T02:00")
        );
    }

    #[test]
    fn cron_lines_follow_the_clocks_of_their_zone() {
        let next = |line, after| parse(line, "Europe/Berlin").unwrap().next(at(after));
        assert_eq!(next("30 2 * * *", "03-28T12:00"), at("03-29T01:30"), "02:30 is skipped");
        assert_eq!(next("30 2 * * *", "10-24T12:00"), at("10-25T00:30"));
        assert_eq!(
            next("30 2 * * *", "10-25T01:10"),
            at("10-26T01:30"),
            "it ran in the first 02:30"
        );
        // As in Vixie's cron: the day of the month or the day of the week, and 7 is Sunday.
        assert_eq!(next("0 12 15 * 7", "01-01T00:00"), at("01-04T11:00"));
        assert_eq!(
            next("0 12 */2 * 1", "01-06T00:00"),
            at("01-19T11:00"),
            "an odd day that is a Monday"
        );
        assert_eq!(next("@daily", "01-01T00:00"), at("01-01T23:00"));
    }

    #[test]
    fn an_outage_extends_a_deadline_by_its_length_and_excuses_nothing() {
        let nightly = parse("0 2 * * *", "").unwrap();
        let after = |runs, outages: &[(&str, &str)]| {
            let outages: Vec<Window> =
                outages.iter().map(|it| Window { start: at(it.0), end: at(it.1) }).collect();
            let timing = nightly.timing(runs, &outages, at("02-01T00:00"));
            assert!(timing.is_late && timing.due == at("01-02T02:00"), "{timing:?}");
            (timing.deadline, timing.report_may_be_lost)
        };
        let runs = ended("01-01T02:10");
        let restart = ("01-02T02:05", "01-02T02:15");
        assert_eq!(after(runs, &[restart]), (at("01-02T03:10"), true));
        let second = ("01-02T03:05", "01-02T03:07");
        assert_eq!(after(runs, &[restart, second]), (at("01-02T03:12"), true));
        assert_eq!(after(runs, &[("01-01T20:00", "01-09T20:00")]), (at("01-10T03:00"), true));
        let unaffected = (at("01-02T03:00"), false);
        assert_eq!(after(runs, &[("01-01T20:00", "01-01T22:00")]), unaffected, "nothing was due");
        assert_eq!(after(runs, &[second]), unaffected, "it was late before");
        let running = Runs { running_since: Some(at("01-01T09:00")), ..runs };
        assert_eq!(after(running, &[("01-01T09:10", "01-01T09:20")]), (at("01-01T10:10"), true));
    }

    #[test]
    fn an_outage_before_the_last_report_has_lost_nothing() {
        let outage = Window { start: at("01-01T01:50"), end: at("01-01T02:00") };
        let timing = parse("10m", "").unwrap().timing(ended("01-01T02:00"), &[outage], outage.end);
        assert_eq!((timing.deadline, timing.report_may_be_lost), (at("01-01T03:10"), false));
    }

    #[test]
    fn what_is_no_schedule_is_refused() {
        for text in [
            "",
            "daily",
            "0s",
            "400d",
            "* * * *",
            "0 * * * * *",
            "61 * * * *",
            "0 0 30 2 *",
            "@reboot",
        ] {
            assert_eq!(parse(text, "").unwrap_err().0, "schedule", "{text}");
        }
        assert_eq!(parse("1d", "Berlin").unwrap_err().0, "zone");
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 200, rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]
        #[test]
        fn any_line_is_refused_or_has_a_later_time(text in "([0-9*,/L#?-]{1,3} ){4}[0-7*]|\\PC{0,12}", after in 0..4_000_000_000_000_u64) {
            if let Ok(schedule) = parse(&text, "America/New_York") {
                prop_assert!(schedule.next(UnixMs(after)) > UnixMs(after));
            }
        }
    }
}
