//! A contact's quiet hours. Pure.

use super::{UnixMs, spec::QuietHours, wall_clock};
use jiff::{civil::Time, tz::TimeZone};

/// The invalid fields, each with a message.
#[must_use]
pub fn faults(quiet: &QuietHours) -> Vec<(&'static str, String)> {
    let from = wall_clock::time(&quiet.from);
    let to = wall_clock::time(&quiet.to);
    let hint = || "write it like 22:00".to_owned();
    let mut faults = Vec::new();
    faults.extend(from.is_none().then(|| ("from", hint())));
    faults.extend(to.is_none().then(|| ("to", hint())));
    if from.is_some() && from == to {
        faults.push(("to", "must be another time than `from`".to_owned()));
    }
    faults.extend(wall_clock::zone(&quiet.zone).err().map(|error| ("zone", error.to_string())));
    faults
}

/// The end of the quiet hours that contain `at`; `None` if it is outside of them.
#[must_use]
pub fn end(quiet: &QuietHours, at: UnixMs) -> Option<UnixMs> {
    let from = wall_clock::time(&quiet.from)?;
    let to = wall_clock::time(&quiet.to)?;
    end_in(&wall_clock::zone(&quiet.zone).ok()?, from, to, at)
}

fn end_in(zone: &TimeZone, from: Time, to: Time, at: UnixMs) -> Option<UnixMs> {
    let (day, now) = wall_clock::to_local(zone, at);
    let is_quiet = match from < to {
        true => from <= now && now < to,
        false => from <= now || now < to,
    };
    let last = if now < to { day } else { day.tomorrow().ok()? };
    let end = wall_clock::to_instant(zone, last, to);
    // In the hour that comes twice, the end may have passed already.
    (is_quiet && end > at).then_some(end)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spec::QuietSeverity;
    use proptest::prelude::*;

    fn quiet(from: &str, to: &str) -> QuietHours {
        let from = from.to_owned();
        let to = to.to_owned();
        let zone = "Europe/Berlin".to_owned();
        QuietHours { from, to, zone, up_to: QuietSeverity::Warning }
    }

    #[test]
    fn a_night_ends_in_the_morning_whatever_clocks_do() {
        let at = |text: &str| UnixMs::parse(text).unwrap();
        for (from, to, now, until) in [
            ("22:00", "07:00", "2026-01-10T20:59:59Z", None),
            ("22:00", "07:00", "2026-01-10T21:00:00Z", Some("2026-01-11T06:00:00Z")),
            ("22:00", "07:00", "2026-01-11T05:59:59Z", Some("2026-01-11T06:00:00Z")),
            ("22:00", "07:00", "2026-01-11T06:00:00Z", None),
            // One hour less, and one more.
            ("22:00", "07:00", "2026-03-28T23:00:00Z", Some("2026-03-29T05:00:00Z")),
            ("22:00", "07:00", "2026-10-24T23:00:00Z", Some("2026-10-25T06:00:00Z")),
            // 02:30 comes twice, and is the end the first time.
            ("22:00", "02:30", "2026-10-25T00:15:00Z", Some("2026-10-25T00:30:00Z")),
            ("22:00", "02:30", "2026-10-25T01:15:00Z", None),
            ("12:00", "13:00", "2026-01-10T11:30:00Z", Some("2026-01-10T12:00:00Z")),
            ("12:00", "13:00", "2026-01-10T23:30:00Z", None),
        ] {
            assert_eq!(end(&quiet(from, to), at(now)), until.map(at), "{from} to {to}: {now}");
        }
    }

    #[test]
    fn invalid_hours_are_reported_and_hold_nothing_back() {
        let fields = |it: &QuietHours| faults(it).into_iter().map(|it| it.0).collect::<Vec<_>>();
        assert!(fields(&quiet("22:00", "07:00")).is_empty());
        assert_eq!(fields(&quiet("22", "07")), ["from", "to"]);
        assert_eq!(fields(&quiet("07:00", "07:00")), ["to"]);
        let lost = QuietHours { zone: "Mars".to_owned(), ..quiet("22:00", "07:00") };
        assert_eq!((fields(&lost), end(&lost, UnixMs(0))), (vec!["zone"], None));
    }

    proptest! {
        #[test]
        fn quiet_hours_end_within_a_day_and_then_they_are_over(
            from in 0..24_i8, to in 0..24_i8, now in 1_700_000_000_000..1_900_000_000_000_u64,
        ) {
            // On one day of the year 02:30 is 03:30, where the next ones may have begun.
            prop_assume!(from != to && to != 2);
            let quiet = quiet(&format!("{from:02}:00"), &format!("{to:02}:30"));
            if let Some(until) = end(&quiet, UnixMs(now)) {
                prop_assert!(until.0 > now && until.0 - now <= 25 * 3_600_000);
                prop_assert_eq!(end(&quiet, until), None);
            }
        }
    }
}
