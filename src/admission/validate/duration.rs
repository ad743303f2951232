//! Checks fields that hold a duration.

use super::{Code, Findings};
use std::time::Duration;
use watchkeep_model::duration::parse_duration;

/// Notes what is wrong with an optional duration at `path`, which must be at least `least`.
pub(super) fn check(
    findings: &mut Findings,
    path: &str,
    text: Option<&str>,
    least: Duration,
) -> Option<Duration> {
    let text = text?;
    match parse_duration(text) {
        Ok(duration) if duration < least => {
            let least = least.as_secs_f64();
            findings.spec(
                path,
                Code::Duration,
                format!("must be at least {least} s, but is {text}"),
            );
            None
        }
        Ok(duration) => Some(duration),
        Err(message) => {
            findings.spec(path, Code::Duration, message);
            None
        }
    }
}
