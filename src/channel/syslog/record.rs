//! One message as RFC 5424 has it.

use super::super::script::{Script, bytes, plain};
use watchkeep_model::UnixMs;

/// Texts begin with it: they are UTF-8.
const BOM: char = '\u{feff}';
/// Labels leave so many bytes for the text.
const TEXT: usize = 300;
/// Longest value of a label, in bytes.
const VALUE: usize = 400;
/// Longest name of a value.
const NAME: usize = 32;

const PLAIN: Script = Script { put: plain, size: bytes };
const VALUES: Script = Script { put: escaped, size: bytes };

/// Three characters would end a value, or not show.
fn escaped(c: char, _: Option<char>, into: &mut String) {
    if matches!(c, '"' | '\\' | ']') {
        into.push('\\');
    }
    into.push(c);
}

/// A group of values with its name.
pub(super) struct Element<'a> {
    /// With the number of whoever has given the name.
    pub(super) id: &'static str,
    /// The most useful first: what has no room is left out.
    pub(super) values: Vec<(&'a str, &'a str)>,
}

pub(super) struct Record<'a> {
    /// Eight times the facility, and the severity.
    pub(super) priority: u8,
    pub(super) at: UnixMs,
    /// The machine that speaks.
    pub(super) host: &'a str,
    pub(super) program: &'a str,
    pub(super) process: u32,
    /// What sort of message it is.
    pub(super) sort: &'a str,
    pub(super) elements: Vec<Element<'a>>,
    pub(super) text: &'a str,
}

impl Record<'_> {
    /// In at most `room` bytes, of which there are more than a thousand.
    pub(super) fn written(&self, room: usize) -> String {
        let Self { priority, at, process, .. } = self;
        let (host, program) = (word(self.host, 255), word(self.program, 48));
        let mut record =
            format!("<{priority}>1 {at} {host} {program} {process} {} ", word(self.sort, 32));
        let kept = TEXT.min(self.text.len()) + BOM.len_utf8() + 1;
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

/// What fits into `room` bytes with all that stands before it.
fn write(element: &Element<'_>, room: usize, into: &mut String) {
    let before = into.len();
    into.push('[');
    into.push_str(element.id);
    let begun = into.len();
    for (name, value) in &element.values {
        let value = format!(" {}=\"{}\"", named(name), VALUES.cut(value, VALUE));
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

/// A field before the text: what is no visible ASCII character cannot stand there.
fn word(text: &str, longest: usize) -> String {
    let word: String = text.chars().filter(char::is_ascii_graphic).take(longest).collect();
    if word.is_empty() { "-".to_owned() } else { word }
}

/// Of a value.
fn named(name: &str) -> String {
    let allowed = |c: char| c.is_ascii_graphic() && !matches!(c, '=' | ']' | '"');
    name.chars().map(|c| if allowed(c) { c } else { '_' }).take(NAME).collect()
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
            sort: "ALERT",
            elements: vec![Element { id: "alert@32473", values }],
            text,
        }
    }

    #[test]
    fn a_message_is_that_of_the_documentation() {
        let values = vec![("alertname", "DiskFull"), ("severity", "warn]ing")];
        let written = record(values, "disk 95%").written(2_048);
        let wanted = concat!(
            "<132>1 2023-11-14T22:13:20.000Z watchkeep notifier 4242 ALERT ",
            r#"[alert@32473 alertname="DiskFull" severity="warn\]ing"] "#,
            "\u{feff}disk 95%"
        );
        assert_eq!((written.as_str(), written.len()), (wanted, 129));
    }

    #[test]
    fn what_is_missing_is_a_dash() {
        let odd = Record { host: "", program: "值守", ..record(Vec::new(), "x") };
        let written = odd.written(2_048);
        assert_eq!(written, "<132>1 2023-11-14T22:13:20.000Z - - 4242 ALERT - \u{feff}x");
    }

    proptest! {
        #[test]
        fn whatever_alerts_say_it_is_read_as_it_was_and_has_room(
            values in prop::collection::vec((any_text(), any_text()), 0..40),
            text in any_text(),
        ) {
            let long = text.repeat(30);
            let values: Vec<_> = values.iter().map(|(n, v)| (n.as_str(), v.as_str())).collect();
            let written = record(values, &long).written(2_048);
            prop_assert!(written.len() <= 2_048);
            let read = read(written.as_bytes());
            prop_assert!(read.is_ok(), "{read:?}: {written}");
            let said = read.unwrap();
            let said = said["text"].as_str().unwrap().trim_end_matches('…');
            prop_assert!(PLAIN.whole(&long).starts_with(said));
        }
    }
}
