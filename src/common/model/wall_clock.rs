//! Calendar dates and times of day, and their conversion to instants in a time zone.

use super::UnixMs;
use jiff::{
    Timestamp,
    civil::{Date, Time},
    tz::TimeZone,
};

/// `2026-01-31`
#[must_use]
pub fn date(text: &str) -> Option<Date> {
    let date: Date = text.parse().ok()?;
    // Accept only the canonical form, because dates are compared as text.
    (date.to_string() == text).then_some(date)
}

/// `09:00`
#[must_use]
pub fn time(text: &str) -> Option<Time> {
    let two = |text: &str| {
        let is_valid = text.len() == 2 && text.bytes().all(|byte| byte.is_ascii_digit());
        is_valid.then(|| text.parse::<i8>().ok()).flatten()
    };
    let (hours, minutes) = text.split_once(':')?;
    Time::new(two(hours)?, two(minutes)?, 0, 0).ok()
}

/// A name that cannot be used as a time zone.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidZone {
    #[error("nodes may be in different zones: name one")]
    Local,
    /// Holds the start of the name.
    #[error("`{0}` is not a time zone; write it like Asia/Shanghai")]
    Unknown(String),
}

/// `Asia/Shanghai`. Zones are named exactly, as on the file systems that Alertmanager reads them from;
/// an empty name is UTC.
pub fn zone(name: &str) -> Result<TimeZone, InvalidZone> {
    match name {
        "" => Ok(TimeZone::UTC),
        "Local" => Err(InvalidZone::Local),
        name => {
            let found = TimeZone::get(name).ok().filter(|zone| zone.iana_name() == Some(name));
            found.ok_or_else(|| InvalidZone::Unknown(name.chars().take(40).collect()))
        }
    }
}

/// The instant of a local date and time. A time skipped by a clock change moves forward by the gap; of a
/// repeated time the first is used.
#[must_use]
pub fn to_instant(zone: &TimeZone, date: Date, time: Time) -> UnixMs {
    let local = zone.to_zoned(date.to_datetime(time));
    local.map_or(UnixMs(u64::MAX), |local| {
        UnixMs(u64::try_from(local.timestamp().as_millisecond()).unwrap_or(0))
    })
}

/// The local date and time in `zone` at `at`.
#[must_use]
pub fn to_local(zone: &TimeZone, at: UnixMs) -> (Date, Time) {
    let local = instant(at).to_zoned(zone.clone());
    (local.date(), local.time())
}

/// `at` in RFC 3339, to the second; in UTC without a zone.
#[must_use]
pub fn rfc3339(at: UnixMs, zone: Option<&TimeZone>) -> String {
    match zone.filter(|zone| **zone != TimeZone::UTC) {
        Some(zone) => {
            let local = instant(at).to_zoned(zone.clone());
            local.strftime("%Y-%m-%dT%H:%M:%S%:z").to_string()
        }
        None => instant(at).strftime("%Y-%m-%dT%H:%M:%SZ").to_string(),
    }
}

fn instant(at: UnixMs) -> Timestamp {
    let at = i64::try_from(at.0).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    at.unwrap_or(Timestamp::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_canonical_dates_and_times_parse() {
        assert_eq!(date("2028-02-29").map(|it| it.to_string()), Some("2028-02-29".to_owned()));
        for bad in ["", "2027-02-29", "20260105", "2026-1-5", "2026-01-05T09:00", "tomorrow"] {
            assert_eq!(date(bad), None, "{bad}");
        }
        assert_eq!(time("09:05").map(|it| (it.hour(), it.minute())), Some((9, 5)));
        for bad in ["", "9:00", "24:00", "09:60", "-1:00", "09:00:00", "+9:00"] {
            assert_eq!(time(bad), None, "{bad}");
        }
        assert!(zone("").is_ok() && zone("Asia/Shanghai").is_ok());
        assert!(zone("asia/shanghai").is_err() && zone("Local").is_err() && zone("Mars").is_err());
    }

    #[test]
    fn skipped_times_move_forward_and_repeated_times_use_the_first() {
        let berlin = zone("Europe/Berlin").unwrap();
        for (day, hour, instant) in [
            ("2026-03-28", "02:30", "2026-03-28T01:30:00Z"),
            ("2026-03-29", "02:30", "2026-03-29T01:30:00Z"),
            ("2026-10-25", "02:30", "2026-10-25T00:30:00Z"),
        ] {
            let at = to_instant(&berlin, date(day).unwrap(), time(hour).unwrap());
            assert_eq!(at, UnixMs::parse(instant).unwrap(), "{day}");
        }
        let (day, hour) = to_local(&berlin, UnixMs::parse("2026-03-29T01:30:00Z").unwrap());
        assert_eq!((day.to_string().as_str(), hour.hour()), ("2026-03-29", 3));
    }

    #[test]
    fn an_instant_is_formatted_with_its_offset() {
        let at = UnixMs::parse("2026-07-01T22:15:30.250Z").unwrap();
        for (name, expected) in [
            (None, "2026-07-01T22:15:30Z"),
            (Some(""), "2026-07-01T22:15:30Z"),
            (Some("Asia/Shanghai"), "2026-07-02T06:15:30+08:00"),
            (Some("Europe/Berlin"), "2026-07-02T00:15:30+02:00"),
        ] {
            let zone = name.map(|name| zone(name).unwrap());
            assert_eq!(rfc3339(at, zone.as_ref()), expected);
        }
    }
}
