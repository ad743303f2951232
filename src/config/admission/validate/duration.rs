//! Checks fields that hold a duration.

use super::{Code, Findings};
use std::time::Duration;
use watchkeep_model::duration::parse_duration;

/// Checks an optional duration at `path`, which must be at least `min`.
pub(super) fn check(
    findings: &mut Findings,
    path: &str,
    text: Option<&str>,
    min: Duration,
) -> Option<Duration> {
    let text = text?;
    match parse_duration(text) {
        Ok(duration) if duration < min => {
            let min = min.as_secs_f64();
            findings.spec(path, Code::Duration, format!("must be at least {min} s, but is {text}"));
            None
        }
        Ok(duration) => Some(duration),
        Err(error) => {
            findings.spec(path, Code::Duration, error.to_string());
            None
        }
    }
}
