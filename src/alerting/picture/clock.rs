//! The time axis: ticks at round times of day in the reader's time zone.

/// The reader's time zone, as a fixed offset.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Zone {
    pub offset_min: i16,
}

impl Zone {
    fn offset_s(self) -> f64 {
        f64::from(self.offset_min) * 60.0
    }

    /// The label beside the times: `UTC+5:30`.
    #[must_use]
    pub fn name(self) -> String {
        let sign = if self.offset_min < 0 { '-' } else { '+' };
        let offset = self.offset_min.unsigned_abs();
        match (offset / 60, offset % 60) {
            (0, 0) => "UTC".to_owned(),
            (hours, 0) => format!("UTC{sign}{hours}"),
            (hours, minutes) => format!("UTC{sign}{hours}:{minutes:02}"),
        }
    }
}

/// The possible distances between ticks, in seconds.
const STEPS: [f64; 11] =
    [60.0, 120.0, 300.0, 600.0, 900.0, 1_800.0, 3_600.0, 7_200.0, 14_400.0, 21_600.0, 43_200.0];
const MAX_TICKS: u8 = 7;

/// Round times in a span of Unix seconds.
pub(super) fn ticks(from_s: f64, to_s: f64, zone: Zone) -> impl Iterator<Item = f64> {
    let fits = |step: &f64| (to_s - from_s) / step < f64::from(MAX_TICKS);
    let step = STEPS.into_iter().find(fits).unwrap_or(86_400.0);
    let first = ((from_s + zone.offset_s()) / step).ceil();
    let ticks = (0..MAX_TICKS).map(move |n| (first + f64::from(n)) * step - zone.offset_s());
    ticks.take_while(move |tick| *tick <= to_s)
}

/// `14:05`
pub(super) fn time(at_s: f64, zone: Zone) -> String {
    let minute = ((at_s + zone.offset_s()) / 60.0).floor().rem_euclid(1_440.0);
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "of one day")]
    let minute = minute as u16;
    format!("{:02}:{:02}", minute / 60, minute % 60)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_are_round_in_the_readers_zone() {
        let india = Zone { offset_min: 330 };
        let labels = |from: f64, to: f64| {
            ticks(from, to, india).map(|at| time(at, india)).collect::<Vec<_>>().join(" ")
        };
        // 2023-11-14 22:13:20 UTC
        let at = 1_700_000_000.0;
        assert_eq!(time(at, india), "03:43");
        let names = [330, 480, 0, -210, -300].map(|offset_min| Zone { offset_min }.name());
        assert_eq!(names, ["UTC+5:30", "UTC+8", "UTC", "UTC-3:30", "UTC-5"]);
        assert_eq!(labels(at - 3_600.0, at), "02:50 03:00 03:10 03:20 03:30 03:40");
        assert_eq!(labels(at - 86_400.0, at), "04:00 08:00 12:00 16:00 20:00 00:00");
        assert_eq!(labels(at, at - 1.0), "");
        assert!(ticks(f64::NAN, f64::INFINITY, india).count() <= 7);
    }
}
