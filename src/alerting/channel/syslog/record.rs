//! Formats one RFC 5424 message.

use super::super::text_format::{TextFormat, bytes, plain};
use watchkeep_model::UnixMs;

/// Marks the text as UTF-8.
const BOM: char = '\u{feff}';
/// The bytes that labels must leave for the text.
const MIN_TEXT: usize = 300;
/// Longest value of a label, in bytes.
const MAX_VALUE: usize = 400;
/// Longest name of a parameter.
const MAX_NAME: usize = 32;

const PLAIN: TextFormat = TextFormat { escape: plain, size: bytes };
const VALUES: TextFormat = TextFormat { escape: escaped, size: bytes };

/// Escapes the three characters that are special in a parameter value.
fn escaped(c: char, _: Option<char>, into: &mut String) {
    if matches!(c, '"' | '\\' | ']') {
        into.push('\\');
    }
    into.push(c);
}

/// An element of structured data.
pub(super) struct Element<'a> {
    /// Includes the enterprise number.
    pub(super) id: &'static str,
    /// The most useful first, since values that do not fit are left out.
    pub(super) values: Vec<(&'a str, &'a str)>,
}

pub(super) struct Record<'a> {
    /// The facility times eight, plus the severity.
    pub(super) priority: u8,
    pub(super) at: UnixMs,
    /// The sending host.
    pub(super) host: &'a str,
    pub(super) program: &'a str,
    pub(super) process: u32,
    pub(super) msg_id: &'a str,
    pub(super) elements: Vec<Element<'a>>,
    pub(super) text: &'a str,
}

impl Record<'_> {
    /// Formats it in at most `room` bytes. `room` must be over a thousand.
    pub(super) fn written(&self, room: usize) -> String {
        let Self { priority, at, process, .. } = self;
        let host = header_field(self.host, 255);
        let program = header_field(self.program, 48);
        let mut record = format!(
            "<{priority}>1 {at} {host} {program} {process} {} ",
            header_field(self.msg_id, 32)
        );
        let kept = MIN_TEXT.min(self.text.len()) + BOM.len_utf8() + 1;
        let before = record.len();
        for element in &self.elements {
            write(element, room.saturating_sub(kept), &mut record);
        }
        if record.len() == before {
            record.push('-');
        }
        record.extend([' ', BOM]);
        let left = room.saturating_sub(record.len());
        record + &PLAIN.cut(self.text, left)
    }
}

/// Appends the values that fit while `into` stays within `room` bytes.
fn write(element: &Element<'_>, room: usize, into: &mut String) {
    let before = into.len();
    into.push('[');
    into.push_str(element.id);
    let begun = into.len();
    for (name, value) in &element.values {
        let value = format!(" {}=\"{}\"", parameter_name(name), VALUES.cut(value, MAX_VALUE));
        if into.len() + value.len() < room {
            into.push_str(&value);
        }
    }
    if into.len() == begun {
        into.truncate(before);
    } else {
        into.push(']');
    }
}

/// A header field, which allows only printable ASCII.
fn header_field(text: &str, max_len: usize) -> String {
    let field: String = text.chars().filter(char::is_ascii_graphic).take(max_len).collect();
    if field.is_empty() { "-".to_owned() } else { field }
}

/// Replaces the characters that a parameter's name may not have.
fn parameter_name(name: &str) -> String {
    let allowed = |c: char| c.is_ascii_graphic() && !matches!(c, '=' | ']' | '"');
    name.chars().map(|c| if allowed(c) { c } else { '_' }).take(MAX_NAME).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{messages::any_text, services::syslog::read};
    use proptest::prelude::*;

    fn record<'a>(values: Vec<(&'a str, &'a str)>, text: &'a str) -> Record<'a> {
        Record {
            priority: 16 * 8 + 4,
            at: UnixMs(1_700_000_000_000),
            host: "watchkeep",
            program: "notifier",
            process: 4242,
            msg_id: "ALERT",
            elements: vec![Element { id: "alert@32473", values }],
            text,
        }
    }

    #[test]
    fn a_message_is_that_of_the_documentation() {
        let values = vec![("alertname", "DiskFull"), ("severity", "warn]ing")];
        let written = record(values, "disk 95%").written(2_048);
        let expected = concat!(
            "<132>1 2023-11-14T22:13:20.000Z watchkeep notifier 4242 ALERT ",
            r#"[alert@32473 alertname="DiskFull" severity="warn\]ing"] "#,
            "\u{feff}disk 95%"
        );
        assert_eq!((written.as_str(), written.len()), (expected, 129));
    }

    #[test]
    fn what_is_missing_is_a_dash() {
        let odd = Record { host: "", program: "值守", ..record(Vec::new(), "x") };
        let written = odd.written(2_048);
        assert_eq!(written, "<132>1 2023-11-14T22:13:20.000Z - - 4242 ALERT - \u{feff}x");
    }

    proptest! {
        #[test]
        fn any_text_round_trips_within_the_size_limit(
            values in prop::collection::vec((any_text(), any_text()), 0..40),
            text in any_text(),
        ) {
            let long = text.repeat(30);
            let values: Vec<_> = values.iter().map(|(n, v)| (n.as_str(), v.as_str())).collect();
            let written = record(values, &long).written(2_048);
            prop_assert!(written.len() <= 2_048);
            let read = read(written.as_bytes());
            prop_assert!(read.is_ok(), "{read:?}: {written}");
            let parsed = read.unwrap();
            let parsed = parsed["text"].as_str().unwrap().trim_end_matches('…');
            prop_assert!(PLAIN.whole(&long).starts_with(parsed));
        }
    }
}
