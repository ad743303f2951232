//! Reads an interval as Alertmanager does.

use super::{Interval, IntervalError, Range};
use crate::wall_clock;
use jiff::tz::TimeZone;
use serde_json::{Map, Value};

const WEEKDAYS: [&str; 7] =
    ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];
const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
const FIELDS: [&str; 6] = ["times", "weekdays", "days_of_month", "months", "years", "location"];

/// Returns `None` after appending to `errors`.
pub(super) fn interval(
    fields: &Map<String, Value>,
    base: &str,
    errors: &mut Vec<IntervalError>,
) -> Option<Interval> {
    let before = errors.len();
    for field in fields.keys().filter(|field| !FIELDS.contains(&field.as_str())) {
        let message = format!("unknown field; known fields: {}", FIELDS.join(", "));
        errors.push(IntervalError { path: format!("{base}/{field}"), message });
    }
    let mut list = |field: &str, read: fn(&Value) -> Result<Range, ItemError>| {
        ranges(fields.get(field), &format!("{base}/{field}"), read, errors)
    };
    let mut interval = Interval {
        times: list("times", time),
        weekdays: list("weekdays", |value| span(value, weekday).and_then(ordered)),
        days_of_month: list("days_of_month", |value| span(value, number).and_then(days)),
        months: list("months", |value| span(value, month).and_then(ordered)),
        years: list("years", |value| span(value, number).and_then(ordered)),
        zone: TimeZone::UTC,
    };
    match zone(fields.get("location")) {
        Ok(zone) => interval.zone = zone,
        Err(message) => errors.push(IntervalError { path: format!("{base}/location"), message }),
    }
    (errors.len() == before).then_some(interval)
}

/// An error in a list item: the field within it (such as `start_time`, or empty) and the message.
type ItemError = (&'static str, String);

fn item_error(message: impl Into<String>) -> ItemError {
    ("", message.into())
}

fn ranges(
    value: Option<&Value>,
    path: &str,
    read: fn(&Value) -> Result<Range, ItemError>,
    errors: &mut Vec<IntervalError>,
) -> Option<Vec<Range>> {
    let items = match value {
        None | Some(Value::Null) => return None,
        Some(Value::Array(items)) if !items.is_empty() => items,
        Some(Value::Array(_)) => {
            let message = "an empty list never matches; omit it for no limit".to_owned();
            errors.push(IntervalError { path: path.to_owned(), message });
            return None;
        }
        Some(_) => {
            let message = "must be a list".to_owned();
            errors.push(IntervalError { path: path.to_owned(), message });
            return None;
        }
    };
    let mut ranges = Vec::new();
    for (position, item) in items.iter().enumerate() {
        match read(item) {
            Ok(range) => ranges.push(range),
            Err((field, message)) => {
                let separator = if field.is_empty() { "" } else { "/" };
                errors.push(IntervalError {
                    path: format!("{path}/{position}{separator}{field}"),
                    message,
                });
            }
        }
    }
    Some(ranges)
}

fn time(value: &Value) -> Result<Range, ItemError> {
    let fields = value
        .as_object()
        .ok_or_else(|| item_error("write it like {start_time: \"09:00\", end_time: \"17:00\"}"))?;
    if let Some(field) = fields.keys().find(|key| !["start_time", "end_time"].contains(&&***key)) {
        return Err(item_error(format!(
            "unknown field `{field}`; there are start_time and end_time"
        )));
    }
    let minute = |field: &'static str| {
        let text = fields.get(field).and_then(Value::as_str).unwrap_or_default();
        minute(text).ok_or_else(|| (field, "write it like \"09:00\"; \"24:00\" ends a day".into()))
    };
    let range = Range { first: minute("start_time")?, last: minute("end_time")? };
    if range.first >= range.last {
        let message = "the end must be after the start; a night needs two ranges, one to \"24:00\" \
                       and one from \"00:00\"";
        return Err(("end_time", message.to_owned()));
    }
    Ok(range)
}

fn minute(text: &str) -> Option<i32> {
    if text == "24:00" {
        return Some(24 * 60);
    }
    let (hours, minutes) = text.split_once(':')?;
    let two = |text: &str| text.len() == 2 && text.bytes().all(|byte| byte.is_ascii_digit());
    if !two(hours) || !two(minutes) {
        return None;
    }
    let (hours, minutes): (i32, i32) = (hours.parse().ok()?, minutes.parse().ok()?);
    (hours < 24 && minutes < 60).then_some(hours * 60 + minutes)
}

/// `a` or `a:b`, as text or as a number.
fn span(value: &Value, read: fn(&str) -> Result<i32, String>) -> Result<Range, ItemError> {
    let text = match value {
        Value::String(text) => text.to_ascii_lowercase(),
        Value::Number(number) if number.is_i64() => number.to_string(),
        _ => return Err(item_error("must be a text like \"1:5\" or a number")),
    };
    let (first, last) = text.split_once(':').unwrap_or((&text, &text));
    Ok(Range { first: read(first).map_err(item_error)?, last: read(last).map_err(item_error)? })
}

fn ordered(range: Range) -> Result<Range, ItemError> {
    if range.first > range.last {
        return Err(item_error("ends before it begins; write two ranges instead"));
    }
    Ok(range)
}

/// In the shortest month a range must not end before it begins.
fn days(range: Range) -> Result<Range, ItemError> {
    if [range.first, range.last].iter().any(|day| *day == 0 || day.abs() > 31) {
        return Err(item_error("a day of the month is 1 to 31, or -1 to -31 from its end"));
    }
    if range.first < 0 && range.last > 0 {
        return Err(item_error(
            "if the first day counts from the end of the month, the last must, too",
        ));
    }
    let of_shortest = |day: i32| if day < 0 { 28 + day } else { day };
    if of_shortest(range.first) > of_shortest(range.last) {
        return Err(item_error("ends before it begins, in February at least"));
    }
    Ok(range)
}

fn number(text: &str) -> Result<i32, String> {
    text.parse().map_err(|_| format!("`{}` is not a whole number", cut(text)))
}

fn weekday(text: &str) -> Result<i32, String> {
    position(&WEEKDAYS, text)
        .ok_or_else(|| format!("`{}` is not a weekday: sunday to saturday", cut(text)))
}

fn month(text: &str) -> Result<i32, String> {
    let named = position(&MONTHS, text).map(|position| position + 1);
    let numbered = || text.parse().ok().filter(|month| (1..=12).contains(month));
    named
        .or_else(numbered)
        .ok_or_else(|| format!("`{}` is not a month: january to december, or 1 to 12", cut(text)))
}

fn position(names: &[&str], text: &str) -> Option<i32> {
    i32::try_from(names.iter().position(|name| *name == text)?).ok()
}

fn cut(text: &str) -> String {
    text.chars().take(40).collect()
}

fn zone(value: Option<&Value>) -> Result<TimeZone, String> {
    match value {
        None | Some(Value::Null) => Ok(TimeZone::UTC),
        Some(Value::String(name)) => wall_clock::zone(name).map_err(|error| error.to_string()),
        Some(_) => Err("must be the name of a time zone: Asia/Shanghai".to_owned()),
    }
}
