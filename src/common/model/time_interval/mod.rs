//! Alertmanager's time intervals: office hours, weekends, the last days of a month, each in a time
//! zone. Parsed by Alertmanager's rules and evaluated at an instant. Pure.
//!
//! Stricter than Alertmanager about obvious mistakes: an empty list and month 13 never match, and
//! `Local` can be a different zone on each node.

mod holds;
pub mod read;

use super::spec;
use jiff::tz::TimeZone;

/// One of the intervals of a `time-interval`: holds when every part that is given holds.
#[derive(Debug, Clone, PartialEq)]
pub struct Interval {
    /// Minutes of the day, the end not included.
    times: Option<Vec<Range>>,
    /// 0 = Sunday.
    weekdays: Option<Vec<Range>>,
    /// From 1; negative ones count from the end of the month.
    days_of_month: Option<Vec<Range>>,
    months: Option<Vec<Range>>,
    years: Option<Vec<Range>>,
    zone: TimeZone,
}

/// An inclusive range, except for times of day, where `last` is excluded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Range {
    first: i32,
    last: i32,
}

/// What is wrong with a time interval.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IntervalError {
    /// Below the spec: `time_intervals/0/weekdays/1`.
    pub path: String,
    /// A hint for the user.
    pub message: String,
}

/// Reads all intervals of a `time-interval`.
///
/// # Errors
/// All errors found; never empty.
pub fn read(declared: &spec::TimeInterval) -> Result<Vec<Interval>, Vec<IntervalError>> {
    let mut errors = Vec::new();
    let mut intervals = Vec::new();
    for (position, fields) in declared.time_intervals.iter().enumerate() {
        let base = format!("time_intervals/{position}");
        intervals.extend(read::interval(fields, &base, &mut errors));
    }
    if declared.time_intervals.is_empty() {
        let message = "at least one interval is required".to_owned();
        errors.push(IntervalError { path: "time_intervals".to_owned(), message });
    }
    if errors.is_empty() { Ok(intervals) } else { Err(errors) }
}

#[cfg(test)]
mod tests;
