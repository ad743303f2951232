//! Formats times for messages. Recipients may be anywhere, so the zone is always named.

use jiff::{
    Timestamp,
    civil::DateTime,
    tz::{Offset, TimeZone},
};
use watchkeep_model::{UnixMs, language::Language};
use watchkeep_picture::Zone;

/// China has a single time zone.
const CHINA: Offset = Offset::constant(8);

/// `2023-11-14 22:13:20 UTC`. Without a `time_zone`, Chinese messages use China's time and English ones UTC.
pub(super) fn second(at: UnixMs, language: Language, time_zone: Option<&TimeZone>) -> String {
    zoned(at, offset(at, language, time_zone), "%Y-%m-%d %H:%M:%S")
}

/// `2023-11-14 22:13 UTC`
pub(super) fn minute(at: UnixMs, language: Language, time_zone: Option<&TimeZone>) -> String {
    zoned(at, offset(at, language, time_zone), "%Y-%m-%d %H:%M")
}

/// The recipients' UTC offset at the time `at`.
pub(super) fn zone_at(at: UnixMs, language: Language, time_zone: Option<&TimeZone>) -> Zone {
    to_zone(offset(at, language, time_zone))
}

/// With milliseconds, which makes otherwise identical messages differ.
pub(super) fn millisecond(at: UnixMs, language: Language) -> String {
    zoned(at, offset(at, language, None), "%Y-%m-%d %H:%M:%S%.3f")
}

/// `2023-11-15 06:13`, by default in China's time. Templates that services have approved take no name of a zone.
pub(super) fn bare_minute(at: UnixMs, time_zone: Option<&TimeZone>) -> String {
    local(at, offset(at, Language::Zh, time_zone)).strftime("%Y-%m-%d %H:%M").to_string()
}

fn offset(at: UnixMs, language: Language, time_zone: Option<&TimeZone>) -> Offset {
    match (time_zone, language) {
        (Some(time_zone), _) => time_zone.to_offset(timestamp(at)),
        (None, Language::En) => Offset::UTC,
        (None, Language::Zh) => CHINA,
    }
}

fn to_zone(offset: Offset) -> Zone {
    Zone { offset_min: i16::try_from(offset.seconds() / 60).unwrap_or_default() }
}

fn zoned(at: UnixMs, offset: Offset, format: &str) -> String {
    format!("{} {}", local(at, offset).strftime(format), to_zone(offset).name())
}

fn local(at: UnixMs, offset: Offset) -> DateTime {
    offset.to_datetime(timestamp(at))
}

fn timestamp(at: UnixMs) -> Timestamp {
    let at = i64::try_from(at.0).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    at.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_names_its_zone() {
        let at = UnixMs(1_700_000_000_007);
        assert_eq!(second(at, Language::En, None), "2023-11-14 22:13:20 UTC");
        assert_eq!(second(at, Language::Zh, None), "2023-11-15 06:13:20 UTC+8");
        let berlin = TimeZone::get("Europe/Berlin").unwrap();
        assert_eq!(second(at, Language::Zh, Some(&berlin)), "2023-11-14 23:13:20 UTC+1");
        let summer = UnixMs(1_690_000_000_000);
        assert_eq!(second(summer, Language::En, Some(&berlin)), "2023-07-22 06:26:40 UTC+2");
        assert_eq!(millisecond(at, Language::Zh), "2023-11-15 06:13:20.007 UTC+8");
        assert_eq!(bare_minute(at, None), "2023-11-15 06:13");
        assert_eq!(bare_minute(at, Some(&berlin)), "2023-11-14 23:13");
    }
}
