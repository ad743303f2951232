//! Reads `--weekly` and `--monthly`. Pure.

use watchkeep_model::spec::{Recurrence, Weekday};

const WEEKDAYS: [(&str, Weekday); 7] = [
    ("monday", Weekday::Monday),
    ("tuesday", Weekday::Tuesday),
    ("wednesday", Weekday::Wednesday),
    ("thursday", Weekday::Thursday),
    ("friday", Weekday::Friday),
    ("saturday", Weekday::Saturday),
    ("sunday", Weekday::Sunday),
];
const WEEKS: [(&str, i8); 5] =
    [("first", 1), ("second", 2), ("third", 3), ("fourth", 4), ("last", -1)];

/// `tuesday`, `sat,sun`
pub(super) fn weekly(text: &str) -> Result<Recurrence, String> {
    let weekdays = text.split(',').map(weekday).collect::<Result<_, _>>()?;
    Ok(Recurrence { weekdays, ..Recurrence::default() })
}

/// `15`, `last`, `second tuesday`
pub(super) fn monthly(text: &str) -> Result<Recurrence, String> {
    let text = text.trim().to_lowercase();
    let hint = || "write a day like 15 or last, or a weekday like \"second tuesday\"".to_owned();
    if let Some((week, days)) = text.split_once(' ') {
        let week = WEEKS.iter().find(|(name, _)| *name == week).ok_or_else(hint)?.1;
        return Ok(Recurrence { week: Some(week), ..weekly(days)? });
    }
    let day = if text == "last" {
        Some(-1)
    } else {
        text.parse().ok().filter(|day| (1..=31).contains(day))
    };
    Ok(Recurrence { day: Some(day.ok_or_else(hint)?), ..Recurrence::default() })
}

fn weekday(text: &str) -> Result<Weekday, String> {
    let text = text.trim().to_lowercase();
    let found = WEEKDAYS.iter().find(|(name, _)| text.len() >= 3 && name.starts_with(&text));
    found.map(|(_, day)| *day).ok_or_else(|| format!("`{text}` is not a day of the week"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn days_are_read_as_people_say_them() {
        assert_eq!(
            json!(weekly("Sat,sunday").unwrap()),
            json!({"weekdays": ["saturday", "sunday"]})
        );
        for (text, expected) in [
            ("Second Tuesday", json!({"weekdays": ["tuesday"], "week": 2})),
            ("last fri", json!({"weekdays": ["friday"], "week": -1})),
            ("15", json!({"day": 15})),
            ("last", json!({"day": -1})),
        ] {
            assert_eq!(json!(monthly(text).unwrap()), expected);
        }
        for bad in ["", "0", "32", "tuesday", "fifth tuesday", "second t"] {
            assert!(monthly(bad).is_err(), "{bad}");
        }
    }
}
