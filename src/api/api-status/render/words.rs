//! Chooses the texts of a page. Nothing here is escaped.

use crate::view::{Page, Uptime};
use jiff::{Timestamp, civil::Date, tz::TimeZone};
use watchkeep_health::monitor::State;
use watchkeep_model::{UnixMs, language::Language, spec::NoteStatus};
use watchkeep_text::t;

pub(super) fn state(language: Language, state: State) -> &'static str {
    match state {
        State::Up => t!(language, status.up),
        State::Down => t!(language, status.down),
        State::Degraded => t!(language, status.degraded),
        State::Unknown => t!(language, status.unknown),
        State::Maintenance => t!(language, status.in_maintenance),
        State::Paused => t!(language, status.paused),
    }
}

pub(super) fn note(language: Language, status: NoteStatus) -> &'static str {
    match status {
        NoteStatus::Investigating => t!(language, status.investigating),
        NoteStatus::Identified => t!(language, status.identified),
        NoteStatus::Monitoring => t!(language, status.monitoring),
        NoteStatus::Resolved => t!(language, status.resolved),
        NoteStatus::Info => t!(language, status.info),
    }
}

/// The state of the whole page in one sentence.
pub(crate) fn summary(language: Language, page: &Page) -> String {
    let state = page.state();
    let affected: Vec<_> = page.services().filter(|it| it.state == state).collect();
    let n = affected.len();
    let is_all = n == page.services().count();
    let mut who = match affected.as_slice() {
        [only] => only.name.clone(),
        _ => t!(language, status.n_services, n),
    };
    // Chinese sets a space after a word in another script.
    if language == Language::Zh && who.ends_with(|c: char| c < '\u{2e80}') {
        who.push(' ');
    }
    match state {
        State::Up => t!(language, status.all_up).into(),
        State::Paused if is_all => t!(language, status.all_paused).into(),
        State::Paused => t!(language, status.some_paused, who),
        State::Unknown if is_all => t!(language, status.all_unknown).into(),
        State::Unknown => t!(language, status.some_unknown, who),
        State::Down => t!(language, status.some_down, who, n),
        State::Degraded => t!(language, status.some_degraded, who, n),
        State::Maintenance => t!(language, status.some_in_maintenance, who, n),
    }
}

pub(super) fn uptime(language: Language, uptime: Uptime) -> String {
    let percent = match uptime.basis_points() {
        None => return t!(language, common.no_data).into(),
        Some(10_000) => "100".to_owned(),
        Some(points) => format!("{}.{:02}", points / 100, points % 100),
    };
    t!(language, status.uptime, percent)
}

pub(super) fn downtime(language: Language, down_ms: u64) -> String {
    let seconds = down_ms.div_ceil(1000);
    let minutes = t!(language, common.minutes_short, n = seconds / 60 % 60);
    let length = match seconds {
        0..60 => t!(language, common.seconds_short, n = seconds),
        60..3600 => minutes,
        _ => format!("{} {minutes}", t!(language, common.hours_short, n = seconds / 3600)),
    };
    t!(language, status.downtime, length)
}

pub(crate) fn date(language: Language, date: Date) -> String {
    date.strftime(t!(language, status.date_format)).to_string()
}

/// With the offset, since abbreviations such as CST are ambiguous.
pub(super) fn time(language: Language, at: UnixMs, zone: &TimeZone) -> String {
    let instant = i64::try_from(at.0).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    let local = instant.unwrap_or(Timestamp::MAX).to_zoned(zone.clone());
    let time = local.strftime("%H:%M UTC%:z").to_string();
    let date = date(language, local.date());
    t!(language, status.date_and_time, date, time = time.trim_end_matches("+00:00"))
}
