//! Tables for people. They fit 100 columns and say "3 min ago", unless `--wide` is given.

use crate::api;
use std::sync::atomic::{AtomicBool, Ordering};
use watchkeep_base::{clock::now, time::UnixMs};

pub(crate) const MAX_WIDTH: usize = 100;
const GAP: usize = 2;
/// Longer words are broken: first URLs, then long names if need be. Ids stay whole, so that they can be copied.
const MAX_WORDS: [usize; 2] = [36, 20];

static IS_WIDE: AtomicBool = AtomicBool::new(false);

pub(crate) fn set_wide(is_wide: bool) {
    IS_WIDE.store(is_wide, Ordering::Relaxed);
}

pub(crate) fn is_wide() -> bool {
    IS_WIDE.load(Ordering::Relaxed)
}

/// A value as the text of a cell.
pub(crate) trait Cell {
    fn cell(&self) -> String;
}

macro_rules! displayed_cells {
    ($($type:ty)*) => {$(
        impl Cell for $type {
            fn cell(&self) -> String {
                self.to_string()
            }
        }
    )*};
}

displayed_cells!(str String bool u32 u64 usize UnixMs watchkeep_model::Name);

impl<T> Cell for api::Open<T> {
    fn cell(&self) -> String {
        self.to_string()
    }
}

impl<T: Cell + ?Sized> Cell for &T {
    fn cell(&self) -> String {
        (**self).cell()
    }
}

impl<T: Cell> Cell for Option<T> {
    fn cell(&self) -> String {
        self.as_ref().map(T::cell).unwrap_or_default()
    }
}

/// A row of values of different types.
macro_rules! cells {
    ($($value:expr),* $(,)?) => {
        Vec::from([$($crate::table::Cell::cell(&$value)),*])
    };
}
pub(crate) use cells;

/// A table with a row for each item.
pub(crate) fn table_of<T>(
    headings: &[&str],
    items: &[T],
    row: &dyn Fn(&T) -> Vec<String>,
) -> String {
    let mut rows = Vec::new();
    for item in items {
        rows.push(row(item));
    }
    table(headings, &rows)
}

/// Rows under headings. A cell that is too long goes on in the next line; nothing is cut off.
pub(crate) fn table(headings: &[&str], rows: &[Vec<String>]) -> String {
    layout(headings, rows, (!is_wide()).then(now))
}

/// Without `now`, each row is one line with its cells as they are.
fn layout(headings: &[&str], rows: &[Vec<String>], now: Option<UnixMs>) -> String {
    let cell = |text: &String| {
        let text = text.replace(char::is_control, " ");
        let last_word = text.rfind(' ').map_or(0, |at| at + 1);
        let (start, word) = text.split_at(last_word);
        now.and_then(|now| relative_time(word, now))
            .map_or(text.clone(), |it| format!("{start}{it}"))
    };
    let headings: Vec<String> = headings.iter().map(|it| it.to_uppercase()).collect();
    let n_columns = headings.len();
    let rows = rows.iter().map(|row| row.iter().map(cell).collect());
    let rows: Vec<Vec<String>> = std::iter::once(headings).chain(rows).collect();
    let widest = |measure: fn(&str) -> usize| -> Vec<usize> {
        let of = |column| {
            rows.iter().filter_map(|row| row.get(column)).map(|it: &String| measure(it)).max()
        };
        (0..n_columns).map(|column| of(column).unwrap_or(0)).collect()
    };
    let mut widths = widest(width);
    if now.is_some() {
        let minimums = widest(min_width);
        for max_word in MAX_WORDS {
            shrink(&mut widths, &minimums.iter().map(|it| max_word.min(*it)).collect::<Vec<_>>());
        }
    }
    let mut text = String::new();
    for row in &rows {
        let cells: Vec<Vec<String>> =
            row.iter().zip(&widths).map(|(it, max)| wrap(it, *max)).collect();
        for index in 0..cells.iter().map(Vec::len).max().unwrap_or(0) {
            let mut line = String::new();
            for (lines, max) in cells.iter().zip(&widths) {
                let part = lines.get(index).map_or("", String::as_str);
                line.push_str(part);
                line.extend(std::iter::repeat_n(' ', max.saturating_sub(width(part)) + GAP));
            }
            text.push_str(line.trim_end());
            text.push('\n');
        }
    }
    text
}

/// Narrows the widest column that is above its minimum, until the table fits.
fn shrink(widths: &mut [usize], minimums: &[usize]) {
    let total = widths.iter().map(|it| it + GAP).sum::<usize>().saturating_sub(GAP);
    for _ in MAX_WIDTH..total {
        let columns = widths.iter_mut().zip(minimums).filter(|(width, min)| **width > **min);
        let Some((width, _)) = columns.max_by_key(|(width, _)| **width) else { return };
        *width -= 1;
    }
}

/// A short cell, such as "3 min ago", stays in one line.
fn min_width(cell: &str) -> usize {
    let longest_word = cell.split(' ').map(width).max().unwrap_or(0);
    longest_word.max(width(cell).min(12))
}

/// Lines of at most `max` columns, broken at spaces where possible.
pub(crate) fn wrap(text: &str, max: usize) -> Vec<String> {
    if width(text) <= max {
        return vec![text.to_owned()];
    }
    let mut lines = Vec::new();
    let mut line = String::new();
    let mut used = 0;
    for word in text.split(' ').filter(|it| !it.is_empty()) {
        if used > 0 && used + 1 + width(word) > max {
            lines.push(std::mem::take(&mut line));
            used = 0;
        }
        for letter in (used > 0).then_some(' ').into_iter().chain(word.chars()) {
            if used > 0 && used + letter_width(letter) > max {
                lines.push(std::mem::take(&mut line));
                used = 0;
            }
            line.push(letter);
            used += letter_width(letter);
        }
    }
    lines.push(line);
    lines
}

/// "3 min ago" or "in 2 h" for an RFC 3339 time, and its date beyond two days. `None` for any other text.
pub(crate) fn relative_time(text: &str, now: UnixMs) -> Option<String> {
    let at = Some(text).filter(|it| it.as_bytes().get(10) == Some(&b'T'));
    let at = UnixMs::parse(at?).ok()?;
    let length = match at.0.abs_diff(now.0) / 1_000 {
        ..5 => return Some("just now".to_owned()),
        seconds @ ..60 => format!("{seconds} s"),
        seconds @ ..7_200 => format!("{} min", seconds / 60),
        seconds @ ..172_800 => format!("{} h", seconds / 3_600),
        _ => return Some(format!("{}Z", at.to_string().get(..16)?)),
    };
    Some(if at < now { format!("{length} ago") } else { format!("in {length}") })
}

/// How many columns of a terminal a text takes.
fn width(text: &str) -> usize {
    text.chars().map(letter_width).sum()
}

/// Hangul, Han, full-width forms and emoji take two columns.
const fn letter_width(letter: char) -> usize {
    match letter {
        '\u{1100}'..='\u{115f}'
        | '\u{2e80}'..='\u{303e}'
        | '\u{3041}'..='\u{a4cf}'
        | '\u{ac00}'..='\u{d7a3}'
        | '\u{f900}'..='\u{faff}'
        | '\u{fe30}'..='\u{fe6f}'
        | '\u{ff01}'..='\u{ff60}'
        | '\u{ffe0}'..='\u{ffe6}'
        | '\u{1f300}'..='\u{1f64f}'
        | '\u{1f900}'..='\u{1f9ff}'
        | '\u{20000}'..='\u{3fffd}' => 2,
        _ => 1,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: &str = "2026-11-21T12:00:00Z";

    fn narrow(headings: &[&str], rows: &[&[&str]]) -> String {
        let rows: Vec<Vec<String>> =
            rows.iter().map(|row| row.iter().map(|it| (*it).into()).collect()).collect();
        layout(headings, &rows, UnixMs::parse(NOW).ok())
    }

    #[test]
    fn columns_line_up_in_chinese_too() {
        assert_eq!(
            narrow(&["title", "state"], &[&["支付 A", "up"], &["two\nlines", ""]]),
            "TITLE      STATE\n支付 A     up\ntwo lines\n"
        );
    }

    #[test]
    fn long_cells_wrap_without_loss_and_ids_stay_whole() {
        let id = "2f1c9a60e5b7d384";
        let english = "many words ".repeat(30);
        let chinese = "磁盘已满".repeat(30);
        let url = format!("https://example.org/{}", "~".repeat(150));
        let text = narrow(&["id", "a", "b", "c"], &[&[id, &english, &chinese, &url]]);
        assert!(text.lines().all(|line| width(line) <= MAX_WIDTH), "{text}");
        assert_eq!([id, "words", "磁", "~"].map(|it| text.matches(it).count()), [1, 30, 30, 150]);
    }

    #[test]
    fn a_wide_table_has_one_line_for_each_row_and_exact_times() {
        let row = vec![NOW.to_owned(), "word ".repeat(50)];
        let text = layout(&["at", "text"], &[row], None);
        assert!(text.lines().count() == 2 && text.contains(NOW), "{text}");
    }

    #[test]
    fn times_are_relative_within_two_days() {
        for (text, expected) in [
            ("2026-11-21T11:59:58.500Z", Some("just now")),
            ("2026-11-21T11:59:20Z", Some("40 s ago")),
            ("2026-11-21T19:56:30+08:00", Some("3 min ago")),
            ("2026-11-21T17:00:00Z", Some("in 5 h")),
            ("2027-03-06T22:00:00Z", Some("2027-03-06T22:00Z")),
            ("2026-11-21", None),
            ("the word  The", None),
        ] {
            assert_eq!(relative_time(text, UnixMs::parse(NOW).unwrap()).as_deref(), expected);
        }
    }
}
