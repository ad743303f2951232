//! Who is on call at an instant, or on a day. Pure, so all nodes choose the same person at any time.
//!
//! ```text
//!            09:00        09:00        09:00
//! Monday ──────┼─ Monday ───┼─ Tuesday ──┼── …   a day goes from its handover to the next
//! ann ─────────┼─ bo ───────┴────────────┴── …   a shift is a number of days or weeks
//! ```
//!
//! Contacts are tried in an order: who has swapped in, whose shift it is, who is next; those who are away come
//! last. So a staffed day has a contact even if all are away, and another one if the first cannot be reached.

use super::{
    UnixMs,
    maintenance::{Window, weekday},
    spec::{self, OnCallDays, TurnLength, Weekday},
    wall_clock,
};
use jiff::{
    civil::{Date, Time},
    tz::TimeZone,
};
use std::collections::BTreeSet;

const MAX_CONTACTS: usize = 100;
/// The limit for `swaps`, and for `away`.
const MAX_PERIODS: usize = 1_000;
/// How far ahead the end of a shift is looked for.
const HORIZON_MS: u64 = 400 * 86_400_000;

static UTC: TimeZone = TimeZone::UTC;

/// A validated rotation.
#[derive(Debug, Clone, PartialEq)]
pub struct Rotation {
    /// Never empty.
    contacts: Vec<String>,
    unit: TurnLength,
    /// Units of a shift; at least 1.
    length: i64,
    /// Empty = all.
    weekdays: Vec<Weekday>,
    starts: Date,
    handover: Time,
    zone: TimeZone,
    swaps: Vec<Period>,
    away: Vec<Period>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Period {
    contact: String,
    window: Window,
}

/// One day of a rotation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Day<'a> {
    /// The local date of its handover.
    pub date: Date,
    /// The handover.
    pub from: UnixMs,
    /// The next one.
    pub until: UnixMs,
    /// Who is on call at the handover; empty = nobody.
    pub contact: &'a str,
    /// Whose shift it is; empty on a day that is not staffed.
    pub regular: &'a str,
}

/// An unbroken time on call of one contact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OnCallShift<'a> {
    /// Empty = nobody.
    pub contact: &'a str,
    /// `None` = not within a year.
    pub until: Option<UnixMs>,
}

/// A contact who may be notified.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Candidate<'a> {
    pub contact: &'a str,
    /// They are declared away at that time.
    pub is_away: bool,
}

/// Validates a declared rotation.
///
/// # Errors
/// All errors, each with its path in the spec; never empty.
pub fn read(declared: &spec::Rotation) -> Result<Rotation, Vec<(String, String)>> {
    let mut errors: Vec<(String, String)> = Vec::new();
    let mut report = |path: &str, message: &str| errors.push((path.to_owned(), message.to_owned()));
    match declared.contacts.len() {
        0 => report("contacts", "at least one contact is required"),
        1..=MAX_CONTACTS => {}
        _ => report("contacts", "at most 100"),
    }
    let starts = wall_clock::date(&declared.starts);
    if starts.is_none() {
        report("starts", "write it like 2026-01-05");
    }
    let handover = wall_clock::time(&declared.handover);
    if handover.is_none() {
        report("handover", "write it like 09:00");
    }
    let zone = wall_clock::zone(&declared.zone);
    if let Err(error) = &zone {
        report("zone", &error.to_string());
    }
    let length = declared.length.unwrap_or(1);
    if !(1..=365).contains(&length) {
        report("length", "1 to 365");
    }
    // Stand-ins for invalid fields, so that the errors of the periods are found as well.
    let clock = (zone.as_ref().unwrap_or(&UTC), handover.unwrap_or(Time::midnight()));
    let swaps = periods("swaps", &declared.swaps, clock, &mut report);
    let away = periods("away", &declared.away, clock, &mut report);
    match (starts, handover, zone) {
        (Some(starts), Some(handover), Ok(zone)) if errors.is_empty() => Ok(Rotation {
            contacts: declared.contacts.clone(),
            unit: declared.every,
            length: length.into(),
            weekdays: declared.weekdays.clone(),
            starts,
            handover,
            zone,
            swaps,
            away,
        }),
        _ => Err(errors),
    }
}

fn periods(
    field: &str,
    declared: &[OnCallDays],
    clock: (&TimeZone, Time),
    report: &mut impl FnMut(&str, &str),
) -> Vec<Period> {
    if declared.len() > MAX_PERIODS {
        report(field, "at most 1000; remove those that are over");
    }
    let mut periods = Vec::new();
    for (position, days) in declared.iter().enumerate() {
        match window(days, clock) {
            Ok(window) => periods.push(Period { contact: days.contact.clone(), window }),
            Err((name, message)) => report(&format!("{field}/{position}/{name}"), message),
        }
    }
    periods
}

/// The error is a field, and what is wrong with it.
fn window(
    days: &OnCallDays,
    (zone, handover): (&TimeZone, Time),
) -> Result<Window, (&'static str, &'static str)> {
    let date = |name, text: &str| wall_clock::date(text).ok_or((name, "write it like 2026-01-15"));
    let time = |name, text: &str| wall_clock::time(text).ok_or((name, "write it like 18:00"));
    let first = date("from", &days.from)?;
    let last = days.to.as_deref().map_or(Ok(first), |text| date("to", text))?;
    if last < first {
        return Err(("to", "must not be before `from`"));
    }
    let from_time =
        days.from_time.as_deref().map_or(Ok(handover), |text| time("from_time", text))?;
    let to_time = days.to_time.as_deref().map(|text| time("to_time", text)).transpose()?;
    let day_after = last.tomorrow().unwrap_or(last);
    let end = match to_time {
        None => (day_after, handover),
        Some(time) if days.to.is_none() && time <= from_time => (day_after, time),
        Some(time) if (last, time) > (first, from_time) => (last, time),
        Some(_) => return Err(("to_time", "must be after the start")),
    };
    let start = wall_clock::to_instant(zone, first, from_time);
    let end = wall_clock::to_instant(zone, end.0, end.1);
    Ok(Window { start, end })
}

impl Rotation {
    /// All contacts that may be tried at `at`, in that order, each once: the first is on call. Empty while nobody is.
    #[must_use]
    pub fn order(&self, at: UnixMs) -> Vec<Candidate<'_>> {
        let date = self.date(at);
        let holds = |period: &&Period| period.window.contains(at);
        let swapped = self.swaps.iter().rfind(holds).map(|period| period.contact.as_str());
        if swapped.is_none() && !self.is_staffed(date) {
            return Vec::new();
        }
        let (before, from) = self.contacts.split_at(self.place(date));
        let regular = from.iter().chain(before).map(String::as_str);
        let away: BTreeSet<&str> =
            self.away.iter().filter(holds).map(|period| period.contact.as_str()).collect();
        let mut order: Vec<Candidate<'_>> = Vec::new();
        for contact in swapped.into_iter().chain(regular) {
            if order.iter().all(|known| known.contact != contact) {
                order.push(Candidate { contact, is_away: away.contains(contact) });
            }
        }
        // The sort is stable, so both parts keep their order.
        order.sort_by_key(|candidate| candidate.is_away);
        order
    }

    /// Who is on call at `at`, and for how long.
    #[must_use]
    pub fn shift_at(&self, at: UnixMs) -> OnCallShift<'_> {
        let contact = self.contact(at);
        let mut changes = self.changes(at, UnixMs(at.0.saturating_add(HORIZON_MS)));
        OnCallShift { contact, until: changes.find(|change| self.contact(*change) != contact) }
    }

    /// The shifts that cover the time from `from` to `to`. An empty contact means nobody.
    #[must_use]
    pub fn shifts(&self, from: UnixMs, to: UnixMs) -> Vec<(&str, Window)> {
        self.runs(from, to, |at| self.contact(at))
    }

    /// The times from `from` to `to` in which nobody is on call, or only a contact who is away.
    #[must_use]
    pub fn gaps(&self, from: UnixMs, to: UnixMs) -> Vec<Window> {
        let runs = self.runs(from, to, |at| self.order(at).first().is_none_or(|it| it.is_away));
        runs.into_iter().filter(|(is_gap, _)| *is_gap).map(|(_, window)| window).collect()
    }

    /// Cuts the time wherever `value` changes.
    fn runs<T: PartialEq>(
        &self,
        from: UnixMs,
        to: UnixMs,
        value: impl Fn(UnixMs) -> T,
    ) -> Vec<(T, Window)> {
        let mut runs: Vec<(T, Window)> = Vec::new();
        for start in self.changes(from, to) {
            let value = value(start);
            if let Some((last, window)) = runs.last_mut() {
                if *last == value {
                    continue;
                }
                window.end = start;
            }
            runs.push((value, Window { start, end: to }));
        }
        runs
    }

    /// `from`, and every handover and bound of a period before `to`.
    fn changes(&self, from: UnixMs, to: UnixMs) -> impl Iterator<Item = UnixMs> {
        let next = move |at: &UnixMs| {
            let periods = self.swaps.iter().chain(&self.away);
            let bounds = periods.flat_map(|period| [period.window.start, period.window.end]);
            let handover = self.date(*at).tomorrow().ok().map(|date| self.begins(date));
            bounds.chain(handover).filter(|bound| bound > at).min()
        };
        std::iter::successors(Some(from), next).take_while(move |at| *at < to)
    }

    /// `count` days from `first` on. A date that the zone skipped is left out.
    pub fn days(&self, first: Date, count: usize) -> impl Iterator<Item = Day<'_>> {
        let dates = std::iter::successors(Some(first), |date| date.tomorrow().ok());
        let days = dates.take(count).filter_map(move |date| {
            let from = self.begins(date);
            let until = self.begins(date.tomorrow().ok()?);
            let contact = self.contact(from);
            let regular = self.regular(date);
            Some(Day { date, from, until, contact, regular })
        });
        days.filter(|day| day.from < day.until)
    }

    /// The day in which `at` lies: it begins at its handover.
    #[must_use]
    pub fn date(&self, at: UnixMs) -> Date {
        let mut date = wall_clock::to_local(&self.zone, at).0;
        while self.begins(date) > at {
            let Ok(before) = date.yesterday() else { break };
            date = before;
        }
        date
    }

    fn begins(&self, date: Date) -> UnixMs {
        wall_clock::to_instant(&self.zone, date, self.handover)
    }

    fn contact(&self, at: UnixMs) -> &str {
        self.order(at).first().map_or("", |first| first.contact)
    }

    fn regular(&self, date: Date) -> &str {
        let contact = self.contacts.get(self.place(date)).filter(|_| self.is_staffed(date));
        contact.map_or("", String::as_str)
    }

    fn is_staffed(&self, date: Date) -> bool {
        self.weekdays.is_empty() || self.weekdays.contains(&weekday(date))
    }

    /// Whose shift a day belongs to, by their place among the contacts. Shifts go on in both directions from the
    /// day on which they start.
    fn place(&self, date: Date) -> usize {
        let days = date.duration_since(self.starts).as_hours() / 24;
        let weeks = days.div_euclid(7);
        let staffed_of_first = |count: i64| -> i64 {
            let dates = std::iter::successors(Some(self.starts), |date| date.tomorrow().ok());
            (0..count).zip(dates).map(|(_, date)| i64::from(self.is_staffed(date))).sum()
        };
        let units = match self.unit {
            TurnLength::Week => weeks,
            TurnLength::Day => weeks * staffed_of_first(7) + staffed_of_first(days.rem_euclid(7)),
        };
        let count = i64::try_from(self.contacts.len()).unwrap_or(i64::MAX).max(1);
        usize::try_from(units.div_euclid(self.length).rem_euclid(count)).unwrap_or(0)
    }
}

#[cfg(test)]
mod tests;
