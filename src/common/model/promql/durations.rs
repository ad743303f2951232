//! Finds durations that are too long. promql-parser 0.11 panics on a number of seconds that is NaN or too large, and
//! drops the terms of a duration that do not fit 32 bits.

/// Seconds in the longest time Prometheus takes (Go's `time.Duration`).
const LONGEST: f64 = 9.2e9;

/// The first time that is too long, with its byte offset.
pub(super) fn too_long<'a>(text: &'a str, tokens: &[(usize, usize)]) -> Option<(usize, &'a str)> {
    let mut in_brackets = false;
    let mut after_offset = false;
    for &(start, end) in tokens {
        let token = &text[start..end];
        let is_time = in_brackets || after_offset;
        // A range and its step are one token.
        let mut at = start;
        for part in token.split(':') {
            let seconds = seconds(part, is_time);
            if seconds.is_some_and(|seconds| seconds.is_nan() || seconds > LONGEST) {
                return Some((at, part));
            }
            at += part.len() + 1;
        }
        match token {
            "[" => in_brackets = true,
            "]" => in_brackets = false,
            "+" | "-" if after_offset => continue,
            _ => {}
        }
        after_offset = token.eq_ignore_ascii_case("offset");
    }
    None
}

/// The seconds of a duration, or of a plain number if `number_is_time`.
fn seconds(token: &str, number_is_time: bool) -> Option<f64> {
    if let Some(terms) = crate::duration::terms(token) {
        let seconds = |(count, unit_ms): (&str, u64)| {
            count.parse::<u32>().map_or(f64::INFINITY, f64::from) * (unit_ms as f64 / 1_000.0)
        };
        return Some(terms.into_iter().map(seconds).sum());
    }
    let number = token.replace('_', "");
    let read = || match number.to_ascii_lowercase().strip_prefix("0x") {
        Some(hex) => Some(u32::from_str_radix(hex, 16).map_or(f64::INFINITY, f64::from)),
        None => number.parse().ok(),
    };
    number_is_time.then(read).flatten()
}
