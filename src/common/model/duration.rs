//! Durations as Prometheus and Alertmanager write them: `1h30m`, units from large to small, each at most once.
//! `0` needs no unit.

use std::time::Duration;

const UNITS: [(&str, u64); 7] = [
    ("y", 365 * 86_400_000),
    ("w", 7 * 86_400_000),
    ("d", 86_400_000),
    ("h", 3_600_000),
    ("m", 60_000),
    ("s", 1_000),
    ("ms", 1),
];

/// Prometheus forgets a series five minutes after its last sample, which would resolve its alert.
pub const LONGEST_SCRAPE_INTERVAL: Duration = Duration::from_mins(4);

/// Go keeps durations as 63 bits of nanoseconds.
const LONGEST_MS: u64 = 9_223_372_036_854;

/// A text that is not a duration, or too long a one for Prometheus. Holds the start of the text.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a duration; write it like 30s, 5m or 1h30m")]
pub struct InvalidDuration(String);

/// Parses a duration that Prometheus accepts.
pub fn parse_duration(text: &str) -> Result<Duration, InvalidDuration> {
    duration_ms(text)
        .filter(|ms| *ms <= LONGEST_MS)
        .map(Duration::from_millis)
        .ok_or_else(|| InvalidDuration(text.chars().take(40).collect()))
}

/// Parses a duration of any length into milliseconds.
#[must_use]
pub fn duration_ms(text: &str) -> Option<u64> {
    if text == "0" {
        return Some(0);
    }
    let terms = terms(text).filter(|terms| terms.is_sorted_by(|a, b| a.1 > b.1))?;
    terms.into_iter().try_fold(0_u64, |total, (count, unit_ms)| {
        total.checked_add(count.parse::<u64>().ok()?.checked_mul(unit_ms)?)
    })
}

/// The digits of each term, and the milliseconds of its unit.
pub(crate) fn terms(text: &str) -> Option<Vec<(&str, u64)>> {
    let mut terms = Vec::new();
    let mut rest = text;
    loop {
        let digits = rest.find(|c: char| !c.is_ascii_digit()).filter(|digits| *digits > 0)?;
        let (count, after) = rest.split_at(digits);
        let letters = after.find(|c: char| c.is_ascii_digit()).unwrap_or(after.len());
        let (unit, next) = after.split_at(letters);
        terms.push((count, UNITS.iter().find(|(name, _)| *name == unit)?.1));
        if next.is_empty() {
            return Some(terms);
        }
        rest = next;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{prelude::*, test_runner::RngSeed};

    #[test]
    fn durations_are_those_of_prometheus() {
        for (text, ms) in [
            ("1h30m", 5_400_000),
            ("500ms", 500),
            ("1y2w3d4h5m6s7ms", 33_019_506_007),
            ("0", 0),
            ("0s", 0),
        ] {
            assert_eq!(parse_duration(text), Ok(Duration::from_millis(ms)), "{text}");
        }
        for bad in ["", "5", "1.5h", "m", "5 m", "1h 5m", "-1m", "30m1h", "1h1h", "5min", "2é"] {
            assert_eq!(duration_ms(bad), None, "{bad}");
        }
    }

    #[test]
    fn long_durations_do_not_overflow() {
        assert!(parse_duration("300y").is_err() && duration_ms("300y").is_some());
        assert_eq!(duration_ms("99999999999999999y"), None);
        assert_eq!(duration_ms("99999999999999999999s"), None);
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: RngSeed::Fixed(8421),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn a_duration_is_the_sum_of_its_terms(
            terms in prop::collection::btree_map(0..UNITS.len(), 0..100_000_u64, 1..=UNITS.len()),
        ) {
            let text: String = terms.iter().map(|(i, n)| format!("{n}{}", UNITS[*i].0)).collect();
            let sum = terms.iter().map(|(i, n)| n * UNITS[*i].1).sum();
            prop_assert_eq!(duration_ms(&text), Some(sum));
        }

        #[test]
        fn only_the_grammar_of_prometheus_is_accepted(text in "([0-9]{0,2}(ms|[ywdhms é+.-])?){1,3}") {
            static GRAMMAR: std::sync::LazyLock<regex::Regex> = std::sync::LazyLock::new(|| {
                let terms = UNITS.map(|(unit, _)| format!("([0-9]+{unit})?")).concat();
                regex::Regex::new(&format!("^(0|{terms})$")).unwrap()
            });
            prop_assert_eq!(duration_ms(&text).is_some(), !text.is_empty() && GRAMMAR.is_match(&text));
        }
    }
}
