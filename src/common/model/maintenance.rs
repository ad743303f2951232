//! The windows of a maintenance. Pure.
//!
//! A window starts at a time on the clock and lasts for a real duration, so it is equally long on the nights on which
//! the clocks change.

use super::{
    Kind, Resource, UnixMs,
    cluster::DeclaredState,
    dependency::Graph,
    duration::duration_ms,
    label::Labels,
    monitor::{self, Monitor},
    spec::{Maintenance, Recurrence, Weekday},
    wall_clock,
};
use jiff::{
    civil::{self, Date, DateTime},
    tz::TimeZone,
};
use std::collections::HashSet;

const DAY_MS: u64 = 86_400_000;
/// How long past windows are kept: longer than any report looks back.
pub const KEPT_MS: u64 = 400 * DAY_MS;
const MAX_DURATION_MS: u64 = 366 * DAY_MS;
/// Every recurrence has a window within this time.
const LONGEST_GAP_MS: u64 = 62 * DAY_MS;

/// On the copy that follows some of a maintenance's monitors to another project: the name of the original.
pub const COPIED_FROM: &str = "copied_from";

/// From `start` up to, and not including, `end`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Window {
    pub start: UnixMs,
    pub end: UnixMs,
}

impl Window {
    #[must_use]
    pub fn contains(self, at: UnixMs) -> bool {
        self.start <= at && at < self.end
    }
}

/// The times of a valid maintenance.
#[derive(Debug, Clone, PartialEq)]
pub struct Schedule {
    starts: DateTime,
    duration_ms: u64,
    zone: TimeZone,
    repeat: Option<Recurrence>,
    last_day: Date,
    ended_early: Vec<UnixMs>,
}

/// A path below the spec, and what is wrong there.
pub type FieldError = (&'static str, String);

impl Schedule {
    /// # Errors
    /// All invalid fields; never empty.
    pub fn parse(spec: &Maintenance) -> Result<Self, Vec<FieldError>> {
        let starts = parse_start(&spec.starts)
            .ok_or_else(|| ("starts", "write it like 2026-01-13T22:00".to_owned()));
        let duration = duration_ms(&spec.duration)
            .filter(|ms| (1..=MAX_DURATION_MS).contains(ms))
            .ok_or_else(|| ("duration", "write it like 2h or 1h30m; at most 366d".to_owned()));
        let zone = wall_clock::zone(&spec.zone).map_err(|error| ("zone", error.to_string()));
        let last_day = spec.repeat.as_ref().map(last_day).transpose();
        let ended_early: Result<Vec<_>, _> =
            spec.ended_early.iter().map(|text| UnixMs::parse(text)).collect();
        let ended_early = ended_early.map_err(|_| {
            vec![("ended_early", "write them like 2026-01-13T22:30:00Z".to_owned())]
        })?;
        match (starts, duration, zone, last_day) {
            (Ok(starts), _, _, Ok(Some(last))) if last < starts.date() => {
                Err(vec![("repeat/until", "must not be before `starts`".to_owned())])
            }
            (Ok(starts), Ok(duration_ms), Ok(zone), Ok(last_day)) => {
                let last_day = last_day.unwrap_or_else(|| starts.date());
                let repeat = spec.repeat.clone();
                Ok(Self { starts, duration_ms, zone, repeat, last_day, ended_early })
            }
            (starts, duration, zone, last_day) => {
                let errors = [starts.err(), duration.err(), zone.err(), last_day.err()];
                Err(errors.into_iter().flatten().collect())
            }
        }
    }

    /// The windows that end after `from` and start before `to`, in order.
    pub fn windows(&self, from: UnixMs, to: UnixMs) -> impl Iterator<Item = Window> + '_ {
        // A day earlier, since a skipped hour can move a start into the next day.
        let earliest = UnixMs(from.0.saturating_sub(self.duration_ms + DAY_MS));
        let first_day = wall_clock::to_local(&self.zone, earliest).0.max(self.starts.date());
        std::iter::successors(Some(first_day), |day| day.tomorrow().ok())
            .take_while(|day| *day <= self.last_day)
            .filter(|day| self.repeat.as_ref().is_none_or(|repeat| recurs_on(repeat, *day)))
            .map(|day| {
                let start = wall_clock::to_instant(&self.zone, day, self.starts.time());
                let planned =
                    Window { start, end: UnixMs(start.0.saturating_add(self.duration_ms)) };
                let early = self.ended_early.iter().copied().filter(|at| planned.contains(*at));
                Window { start, end: early.min().unwrap_or(planned.end) }
            })
            .take_while(move |window| window.start < to)
            .filter(move |window| window.end > from.max(window.start))
    }

    /// The windows that start after `at`, in order.
    pub fn upcoming(&self, at: UnixMs) -> impl Iterator<Item = Window> + '_ {
        self.windows(at, UnixMs(u64::MAX)).filter(move |window| window.start > at)
    }

    /// The window that is open at `now`, or else the next one; `None` after the last.
    #[must_use]
    pub fn next(&self, now: UnixMs) -> Option<Window> {
        let first = wall_clock::to_instant(&self.zone, self.starts.date(), self.starts.time());
        self.windows(now, UnixMs(now.max(first).0.saturating_add(LONGEST_GAP_MS))).next()
    }
}

/// A valid object of kind `maintenance`.
#[derive(Debug, Clone)]
pub struct DeclaredMaintenance<'s> {
    pub object: &'s Resource,
    pub spec: &'s Maintenance,
    pub schedule: Schedule,
}

impl<'s> DeclaredMaintenance<'s> {
    /// By name.
    pub fn all(state: &'s DeclaredState) -> impl Iterator<Item = Self> {
        state.of(Kind::Maintenance).filter_map(Self::of)
    }

    #[must_use]
    pub fn of(object: &'s Resource) -> Option<Self> {
        let spec: &Maintenance = object.spec()?;
        Some(Self { object, schedule: Schedule::parse(spec).ok()?, spec })
    }

    /// Its title, or else its name.
    #[must_use]
    pub fn title(&self) -> &str {
        if self.spec.title.is_empty() { self.object.name.as_str() } else { &self.spec.title }
    }

    /// When its windows were declared. Earlier outages are not excused.
    #[must_use]
    pub fn declared_at(&self, state: &DeclaredState) -> UnixMs {
        let original =
            self.object.labels.get(COPIED_FROM).and_then(|it| state.get(Kind::Maintenance, it));
        let original = original.and_then(DeclaredMaintenance::of);
        let windows = |it: &Schedule| Schedule { ended_early: Vec::new(), ..it.clone() };
        let same = original.filter(|it| windows(&it.schedule) == windows(&self.schedule));
        same.map_or(self.object.created, |it| it.object.created.min(self.object.created))
    }

    /// The window that is open at `at`; of several, the one that ends last. None was before the object's creation.
    #[must_use]
    pub fn open(&self, at: UnixMs) -> Option<Window> {
        let open = self.schedule.windows(at, UnixMs(at.0.saturating_add(1))).last();
        open.filter(|_| self.object.created <= at)
    }

    /// The first `count` windows that start after `at`.
    #[must_use]
    pub fn upcoming(&self, at: UnixMs, count: usize) -> Vec<Window> {
        self.schedule.upcoming(at).take(count).collect()
    }

    /// Its monitors, and those behind them.
    #[must_use]
    pub fn covered<'m>(&self, graph: &'m Graph) -> Vec<&'m Monitor> {
        graph.coverage(self.spec.project.as_deref(), &self.spec.monitors).all()
    }

    /// As [`Self::covered`], with the pollers: all whose alerts it silences.
    #[must_use]
    pub fn silenced<'m>(&self, graph: &'m Graph) -> Vec<&'m Monitor> {
        let coverage = graph.coverage(self.spec.project.as_deref(), &self.spec.monitors);
        [coverage.named, coverage.behind, coverage.pollers].concat()
    }
}

/// The maintenances that are open at one instant, resolved once for many alerts.
#[derive(Debug, Clone)]
pub struct OpenWindows<'s> {
    state: &'s DeclaredState,
    /// Each with the ids of the monitors that it covers.
    open: Vec<(DeclaredMaintenance<'s>, Window, HashSet<String>)>,
}

impl<'s> OpenWindows<'s> {
    #[must_use]
    pub fn at(state: &'s DeclaredState, at: UnixMs) -> Self {
        let open = DeclaredMaintenance::all(state).filter_map(|maintenance| {
            let window = maintenance.open(at)?;
            let graph = Graph::of(state);
            let ids = maintenance.silenced(&graph).into_iter().map(|it| it.id.clone()).collect();
            Some((maintenance, window, ids))
        });
        Self { state, open: open.collect() }
    }

    /// The one that silences an alert with these labels for longest.
    #[must_use]
    pub fn covering(&self, alert: &Labels) -> Option<(&DeclaredMaintenance<'s>, Window)> {
        self.open.first()?;
        let all = monitor::all(self.state);
        let covering = self
            .open
            .iter()
            .filter(|(.., ids)| all.owners(alert).any(|at| ids.contains(&all.at(at).id)));
        covering.map(|(maintenance, window, _)| (maintenance, *window)).max_by_key(|(_, it)| it.end)
    }
}

/// Seconds are allowed, for a window that starts now.
fn parse_start(text: &str) -> Option<DateTime> {
    let start: DateTime = text.parse().ok()?;
    let canonical = start.to_string();
    let text = text.replacen(' ', "T", 1);
    (canonical == text || canonical == format!("{text}:00")).then_some(start)
}

fn last_day(repeat: &Recurrence) -> Result<Date, FieldError> {
    let error = |path, message: &str| Err((path, message.to_owned()));
    match (repeat.weekdays.is_empty(), repeat.week, repeat.day) {
        (false, None | Some(1..=4 | -1), None) | (true, None, Some(1..=31 | -1)) => {}
        (false, Some(_), None) => return error("repeat/week", "1 to 4, or -1 for the last"),
        (true, None, Some(_)) => return error("repeat/day", "1 to 31, or -1 for the last"),
        _ => return error("repeat", "give `weekdays`, `weekdays` with `week`, or `day`"),
    }
    match repeat.until.as_deref().map(wall_clock::date) {
        None => Ok(Date::MAX),
        Some(Some(date)) => Ok(date),
        Some(None) => error("repeat/until", "write it like 2026-12-31"),
    }
}

fn recurs_on(repeat: &Recurrence, date: Date) -> bool {
    let day = date.day();
    let last = date.days_in_month();
    if let Some(wanted) = repeat.day {
        return day == if wanted < 0 { last } else { wanted.min(last) };
    }
    let in_week = |week| if week < 0 { last - day < 7 } else { (day + 6) / 7 == week };
    repeat.weekdays.contains(&weekday(date)) && repeat.week.is_none_or(in_week)
}

pub(crate) fn weekday(date: Date) -> Weekday {
    match date.weekday() {
        civil::Weekday::Monday => Weekday::Monday,
        civil::Weekday::Tuesday => Weekday::Tuesday,
        civil::Weekday::Wednesday => Weekday::Wednesday,
        civil::Weekday::Thursday => Weekday::Thursday,
        civil::Weekday::Friday => Weekday::Friday,
        civil::Weekday::Saturday => Weekday::Saturday,
        civil::Weekday::Sunday => Weekday::Sunday,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn parse(starts: &str, repeat: &Value) -> Result<Schedule, Vec<FieldError>> {
        let spec = json!({"monitors": ["web-1"], "starts": starts, "duration": "2h",
            "zone": "Europe/Berlin", "repeat": repeat});
        Schedule::parse(&serde_json::from_value(spec).unwrap())
    }

    fn at(text: &str) -> UnixMs {
        UnixMs::parse(&format!("{text}:00Z")).unwrap()
    }

    fn assert_starts(schedule: &Schedule, from: &str, to: &str, expected: &[&str]) {
        let expected = expected.iter().map(|start| at(start));
        let expected = expected.map(|start| Window { start, end: UnixMs(start.0 + 7_200_000) });
        let windows: Vec<_> = schedule.windows(at(from), at(to)).collect();
        assert_eq!(windows, expected.collect::<Vec<_>>());
    }

    #[test]
    fn a_weekly_window_keeps_its_time_and_length_across_both_clock_changes() {
        let sundays = parse("2026-01-01T02:30", &json!({"weekdays": ["sunday"]})).unwrap();
        // 02:30 does not exist on 29 March: the window starts at 03:30.
        let spring = ["2026-03-22T01:30", "2026-03-29T01:30", "2026-04-05T00:30"];
        assert_starts(&sundays, "2026-03-20T00:00", "2026-04-06T00:00", &spring);
        // It comes twice on 25 October: the first one counts.
        let autumn = ["2026-10-18T00:30", "2026-10-25T00:30", "2026-11-01T01:30"];
        assert_starts(&sundays, "2026-10-17T00:00", "2026-11-02T00:00", &autumn);
    }

    #[test]
    fn monthly_windows_fall_on_the_named_day() {
        let cases = [
            (json!({"weekdays": ["tuesday"], "week": 2}), ["2026-01-13T22:00", "2026-02-10T22:00"]),
            (json!({"weekdays": ["friday"], "week": -1}), ["2026-01-30T22:00", "2026-02-27T22:00"]),
            (json!({"day": 30}), ["2026-01-30T22:00", "2026-02-28T22:00"]),
            (json!({"day": -1}), ["2026-01-31T22:00", "2026-02-28T22:00"]),
        ];
        for (repeat, expected) in cases {
            let schedule = parse("2026-01-01 23:00", &repeat).unwrap();
            assert_starts(&schedule, "2025-01-01T00:00", "2026-03-01T00:00", &expected);
        }
    }

    #[test]
    fn next_is_the_open_window_until_it_ends() {
        let once = parse("2026-06-01T23:00:00", &Value::Null).unwrap();
        let window = Window { start: at("2026-06-01T21:00"), end: at("2026-06-01T23:00") };
        assert_eq!(once.next(at("2025-01-01T00:00")), Some(window));
        assert_eq!(once.next(at("2026-06-01T22:59")), Some(window));
        assert_eq!(once.next(window.end), None);
        let limited = parse("2026-01-01T10:00", &json!({"day": 5, "until": "2026-02-05"})).unwrap();
        assert_eq!(limited.next(at("2026-01-06T00:00")).unwrap().start, at("2026-02-05T09:00"));
        assert_eq!(limited.next(at("2026-02-06T00:00")), None);
    }

    #[test]
    fn an_early_end_shortens_its_window_and_leaves_the_next_one() {
        let spec = json!({"monitors": ["web-1"], "starts": "2026-01-05T22:00", "duration": "2h",
            "repeat": {"weekdays": ["monday"]}, "ended_early": ["2026-01-05T22:30:00Z"]});
        let schedule = Schedule::parse(&serde_json::from_value(spec).unwrap()).unwrap();
        let window = |start, end| Some(Window { start: at(start), end: at(end) });
        let next = |now| schedule.next(at(now));
        assert_eq!(next("2026-01-05T22:29"), window("2026-01-05T22:00", "2026-01-05T22:30"));
        assert_eq!(next("2026-01-05T22:30"), window("2026-01-12T22:00", "2026-01-13T00:00"));
    }

    #[test]
    fn errors_name_their_fields() {
        let cases = [
            ("2026-01-01", Value::Null, "starts"),
            ("2026-01-01T10:00+02:00", Value::Null, "starts"),
            ("2026-01-01T10:00", json!({}), "repeat"),
            ("2026-01-01T10:00", json!({"weekdays": ["monday"], "day": 1}), "repeat"),
            ("2026-01-01T10:00", json!({"weekdays": ["monday"], "week": 5}), "repeat/week"),
            ("2026-01-01T10:00", json!({"day": 0}), "repeat/day"),
            ("2026-01-01T10:00", json!({"day": 1, "until": "2025-01-01"}), "repeat/until"),
        ];
        for (starts, repeat, path) in cases {
            let paths: Vec<_> = parse(starts, &repeat).unwrap_err().iter().map(|it| it.0).collect();
            assert_eq!(paths, [path], "{starts} {repeat}");
        }
    }
}
