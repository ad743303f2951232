//! Who is on call at an instant, or on a day. Pure: all nodes choose the same person, whenever they ask.
//!
//! ```text
//!            09:00        09:00        09:00
//! Monday ──────┼─ Monday ───┼─ Tuesday ──┼── …   a day goes from its handover to the next
//! ann ─────────┼─ bo ───────┴────────────┴── …   a turn is one day or seven
//! ```
//!
//! Somebody always is on call. Of a day people are asked in an order: whoever has taken it, whose turn it
//! is, whoever is next; those who are away come last. So there is somebody also where all are away, and
//! somebody else where the first cannot be reached.

use super::{
    UnixMs,
    spec::{self, OnCallDays, TurnLength},
    wall_clock,
};
use jiff::{
    civil::{Date, Time},
    tz::TimeZone,
};
use std::collections::BTreeSet;

/// Most contacts.
const MOST_CONTACTS: usize = 100;
/// Most entries of `swaps`, and of `away`.
const MOST_DAYS: usize = 1_000;
/// So far is looked for the end of a turn.
const LONGEST: usize = 400;

/// A rotation that was read.
#[derive(Debug, Clone, PartialEq)]
pub struct Rotation {
    /// Never empty.
    contacts: Vec<String>,
    /// Days of a turn.
    length: i64,
    starts: Date,
    handover: Time,
    zone: TimeZone,
    swaps: Vec<Days>,
    away: Vec<Days>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Days {
    contact: String,
    first: Date,
    last: Date,
}

/// One day of a rotation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Day<'a> {
    /// As clocks there show it at the handover.
    pub date: Date,
    /// The handover.
    pub from: UnixMs,
    /// The next one.
    pub until: UnixMs,
    /// Who is on call.
    pub contact: &'a str,
    /// Whose turn it would be.
    pub regular: &'a str,
}

/// Somebody on call without a break.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OnCallShift<'a> {
    pub contact: &'a str,
    /// `None` = not within a year.
    pub until: Option<UnixMs>,
}

/// Somebody who may be asked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Candidate<'a> {
    pub contact: &'a str,
    /// They said that they cannot.
    pub is_away: bool,
}

/// Reads it.
///
/// # Errors
/// All that is wrong with it, each with its path below the spec; never empty.
pub fn read(declared: &spec::Rotation) -> Result<Rotation, Vec<(String, String)>> {
    let mut wrong: Vec<(String, String)> = Vec::new();
    let mut bad = |path: &str, message: &str| wrong.push((path.to_owned(), message.to_owned()));
    match declared.contacts.len() {
        0 => bad("contacts", "at least one contact is required"),
        1..=MOST_CONTACTS => {}
        _ => bad("contacts", "at most 100"),
    }
    let starts = wall_clock::date(&declared.starts);
    if starts.is_none() {
        bad("starts", "write it like 2026-01-05");
    }
    let handover = wall_clock::time(&declared.handover);
    if handover.is_none() {
        bad("handover", "write it like 09:00");
    }
    let zone = wall_clock::zone(&declared.zone);
    if let Err(message) = &zone {
        bad("zone", message);
    }
    let swaps = days("swaps", &declared.swaps, &mut bad);
    let away = days("away", &declared.away, &mut bad);
    match (starts, handover, zone) {
        (Some(starts), Some(handover), Ok(zone)) if wrong.is_empty() => Ok(Rotation {
            contacts: declared.contacts.clone(),
            length: match declared.every {
                TurnLength::Day => 1,
                TurnLength::Week => 7,
            },
            starts,
            handover,
            zone,
            swaps,
            away,
        }),
        _ => Err(wrong),
    }
}

fn days(field: &str, declared: &[OnCallDays], bad: &mut impl FnMut(&str, &str)) -> Vec<Days> {
    if declared.len() > MOST_DAYS {
        bad(field, "at most 1000; remove those that are over");
    }
    let mut days = Vec::new();
    for (position, OnCallDays { contact, from, to }) in declared.iter().enumerate() {
        let mut read = |name: &str, text: &str| {
            let date = wall_clock::date(text);
            if date.is_none() {
                bad(&format!("{field}/{position}/{name}"), "write it like 2026-01-15");
            }
            date
        };
        let first = read("from", from);
        let last = to.as_ref().map_or(first, |to| read("to", to));
        let (Some(first), Some(last)) = (first, last) else { continue };
        if last < first {
            bad(&format!("{field}/{position}/to"), "must not be before `from`");
        }
        days.push(Days { contact: contact.clone(), first, last });
    }
    days
}

impl Rotation {
    /// Everybody who may be asked at `at`, in that order, each once: the first is on call. Never empty.
    #[must_use]
    pub fn order(&self, at: UnixMs) -> Vec<Candidate<'_>> {
        self.order_on(self.date(at))
    }

    /// Who is on call at `at`, and for how long.
    #[must_use]
    pub fn turn(&self, at: UnixMs) -> OnCallShift<'_> {
        let mut date = self.date(at);
        let contact = self.contact(date);
        for _ in 0..LONGEST {
            let Ok(next) = date.tomorrow() else { break };
            if self.contact(next) != contact {
                return OnCallShift { contact, until: Some(self.begins(next)) };
            }
            date = next;
        }
        OnCallShift { contact, until: None }
    }

    /// So many days from `first` on. A date that the zone never had is left out.
    pub fn days(&self, first: Date, count: usize) -> impl Iterator<Item = Day<'_>> {
        let dates = std::iter::successors(Some(first), |date| date.tomorrow().ok());
        let days = dates.take(count).filter_map(move |date| {
            let (from, until) = (self.begins(date), self.begins(date.tomorrow().ok()?));
            let (contact, regular) = (self.contact(date), self.regular(date));
            Some(Day { date, from, until, contact, regular })
        });
        days.filter(|day| day.from < day.until)
    }

    /// The day in which `at` lies: it begins at its handover.
    #[must_use]
    pub fn date(&self, at: UnixMs) -> Date {
        let mut date = wall_clock::shown(&self.zone, at).0;
        while self.begins(date) > at {
            let Ok(before) = date.yesterday() else { break };
            date = before;
        }
        date
    }

    fn begins(&self, date: Date) -> UnixMs {
        wall_clock::when(&self.zone, date, self.handover)
    }

    fn contact(&self, date: Date) -> &str {
        self.order_on(date).first().map_or("", |first| first.contact)
    }

    fn regular(&self, date: Date) -> &str {
        self.contacts.get(self.place(date)).map_or("", String::as_str)
    }

    /// Whose turn it is on a day, by their place among the contacts. Turns go on in both directions from
    /// the day on which they start.
    fn place(&self, date: Date) -> usize {
        let days = date.duration_since(self.starts).as_hours() / 24;
        let count = i64::try_from(self.contacts.len()).unwrap_or(i64::MAX).max(1);
        usize::try_from(days.div_euclid(self.length).rem_euclid(count)).unwrap_or(0)
    }

    fn order_on(&self, date: Date) -> Vec<Candidate<'_>> {
        let on_that_day = |days: &&Days| days.first <= date && date <= days.last;
        let taken = self.swaps.iter().rfind(on_that_day).map(|days| days.contact.as_str());
        let (before, from) = self.contacts.split_at(self.place(date));
        let in_turn = from.iter().chain(before).map(String::as_str);
        let away: BTreeSet<&str> =
            self.away.iter().filter(on_that_day).map(|days| days.contact.as_str()).collect();
        let mut order: Vec<Candidate<'_>> = Vec::new();
        for contact in taken.into_iter().chain(in_turn) {
            if order.iter().all(|known| known.contact != contact) {
                order.push(Candidate { contact, is_away: away.contains(contact) });
            }
        }
        // Keeps the order among those who are there, and among the others.
        order.sort_by_key(|candidate| candidate.is_away);
        order
    }
}

#[cfg(test)]
mod tests;
