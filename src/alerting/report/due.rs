//! Computes which summary or report is due, from its local time and time zone. Pure.

use jiff::{
    Timestamp, ToSpan as _,
    civil::{Date, Time},
    tz::TimeZone,
};
use watchkeep_model::{
    UnixMs,
    maintenance::Window,
    spec::{DailySummary, ReportSchedule, ScheduledReport},
    wall_clock,
};

/// A summary is sent at most this late: a cluster that was down for longer skips that day.
const MAX_DELAY_MS: u64 = 6 * 3_600_000;
/// The same for a report. The queue remembers for a week that it was sent.
const MAX_REPORT_DELAY_MS: u64 = 72 * 3_600_000;

/// The daily summary that is due.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Due {
    /// The day on which it is sent.
    pub(crate) day: Date,
    pub(crate) at: UnixMs,
    /// The summary covers the time from the same hour of this day.
    pub(crate) day_before: Date,
    /// The start of the time that it covers.
    pub(crate) since: UnixMs,
}

/// The summary that is due at `now`, whether or not it was sent. `None` if the last one is too long ago.
pub(crate) fn due(spec: &DailySummary, now: UnixMs) -> Option<Due> {
    let time = spec.clock().ok()?;
    let zone = spec.zone().ok()?;
    let time_on = |day: Date| {
        let local = day.to_datetime(time).to_zoned(zone.clone()).ok()?;
        u64::try_from(local.timestamp().as_millisecond()).ok().map(UnixMs)
    };
    let instant = Timestamp::from_millisecond(i64::try_from(now.0).ok()?).ok()?;
    let today = instant.to_zoned(zone.clone()).date();
    let day = if time_on(today)? <= now { today } else { today.yesterday().ok()? };
    let day_before = day.yesterday().ok()?;
    let due = Due { day, at: time_on(day)?, day_before, since: time_on(day_before)? };
    (now.since(due.at) < MAX_DELAY_MS).then_some(due)
}

/// The calendar week or month whose report is due at `now`, sent or not.
pub(crate) fn due_period(report: &ScheduledReport, zone: &TimeZone, now: UnixMs) -> Option<Window> {
    let (today, _) = wall_clock::to_local(zone, now);
    let (day, length) = match report.schedule {
        ReportSchedule::Weekly => {
            (today.checked_sub(today.weekday().to_monday_zero_offset().days()).ok()?, 1.week())
        }
        ReportSchedule::Monthly => (today.first_of_month(), 1.month()),
    };
    let at = wall_clock::to_instant(zone, day, wall_clock::time(&report.time)?);
    let midnight = |day| wall_clock::to_instant(zone, day, Time::midnight());
    let period = Window { start: midnight(day.checked_sub(length).ok()?), end: midnight(day) };
    (at <= now && now.since(at) < MAX_REPORT_DELAY_MS).then_some(period)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn at(time: &str, location: &str, now: &str) -> Option<(String, String, String)> {
        let spec = json!({"receiver": "managers", "time": time, "location": location});
        let due = due(&serde_json::from_value(spec).unwrap(), UnixMs::parse(now).unwrap())?;
        Some((due.day.to_string(), due.at.to_string(), due.since.to_string()))
    }

    fn expected(day: &str, at: &str, since: &str) -> Option<(String, String, String)> {
        Some((day.to_owned(), format!("{at}:00.000Z"), format!("{since}:00.000Z")))
    }

    #[test]
    fn a_summary_is_due_for_six_hours_from_its_time() {
        let shanghai = |now| at("08:00", "Asia/Shanghai", now);
        let today = expected("2026-11-05", "2026-11-05T00:00", "2026-11-04T00:00");
        assert_eq!(shanghai("2026-11-04T23:59:59Z"), None);
        assert_eq!(shanghai("2026-11-05T00:00:00Z"), today);
        assert_eq!(shanghai("2026-11-05T05:59:59Z"), today);
        assert_eq!(shanghai("2026-11-05T06:00:00Z"), None);
    }

    #[test]
    fn a_report_covers_the_last_calendar_week_or_month_of_its_zone() {
        let berlin = wall_clock::zone("Europe/Berlin").unwrap();
        let period = |schedule: &str, now: &str| {
            let report = serde_json::from_value(json!({"receiver": "r", "schedule": schedule}));
            let period = due_period(&report.unwrap(), &berlin, UnixMs::parse(now).unwrap())?;
            Some(format!("{:.13} {:.13}", period.start.to_string(), period.end.to_string()))
        };
        // Summer time begins in this week and month.
        for (schedule, now, expected) in [
            ("weekly", "2026-03-30T05:59:59Z", None),
            ("weekly", "2026-03-30T06:00:00Z", Some("2026-03-22T23 2026-03-29T22")),
            ("weekly", "2026-04-02T05:59:59Z", Some("2026-03-22T23 2026-03-29T22")),
            ("weekly", "2026-04-02T06:00:00Z", None),
            ("monthly", "2026-03-31T23:00:00Z", None),
            ("monthly", "2026-04-01T06:00:00Z", Some("2026-02-28T23 2026-03-31T22")),
            ("monthly", "2027-01-02T12:00:00Z", Some("2026-11-30T23 2026-12-31T23")),
        ] {
            assert_eq!(period(schedule, now).as_deref(), expected, "{schedule} {now}");
        }
    }

    #[test]
    fn an_evening_summary_is_still_due_after_midnight() {
        let late = expected("2026-11-04", "2026-11-04T23:30", "2026-11-03T23:30");
        assert_eq!(at("23:30", "", "2026-11-05T00:10:00Z"), late);
    }

    #[test]
    fn a_daylight_saving_change_skips_no_summary() {
        let berlin = |now| at("02:30", "Europe/Berlin", now);
        // 02:30 does not exist on this day, so 03:30 counts.
        let spring = expected("2026-03-29", "2026-03-29T01:30", "2026-03-28T01:30");
        assert_eq!(berlin("2026-03-29T01:30:00Z"), spring);
        // 02:30 occurs twice on this day, and the first counts.
        let autumn = expected("2026-10-25", "2026-10-25T00:30", "2026-10-24T00:30");
        assert_eq!(berlin("2026-10-25T01:45:00Z"), autumn);
    }
}
