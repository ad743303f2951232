//! Splits a text into rows and cells, and removes the decoration that programs add.

use super::{address::tidy, table::Row};
use std::borrow::Cow;

/// What separates cells.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Separator {
    Sign(u8),
    /// Columns that were aligned with blanks.
    Blanks,
}

pub(super) const SEPARATORS: [Separator; 5] = [
    Separator::Sign(b'\t'),
    Separator::Sign(b','),
    Separator::Sign(b';'),
    Separator::Sign(b'|'),
    Separator::Blanks,
];

/// Reads and strips Excel's `sep=;` directive in the first line.
pub(super) fn declared_separator(text: &str) -> (Option<Separator>, &str) {
    let first = text.lines().next().unwrap_or_default();
    let delimiter = first.trim().trim_matches('"').strip_prefix("sep=").map(str::as_bytes);
    match delimiter {
        // The line stays, empty, so that the others keep their numbers.
        Some([delimiter]) => (Some(Separator::Sign(*delimiter)), &text[first.len()..]),
        _ => (None, text),
    }
}

pub(super) fn rows(text: &str, separator: Separator) -> Vec<Row> {
    match separator {
        Separator::Sign(delimiter) => delimited(text, delimiter),
        Separator::Blanks => {
            let lines = text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty());
            let row =
                |(at, line): (usize, &str)| Row { line: number(at + 1), cells: aligned(line) };
            lines.map(row).collect()
        }
    }
}

fn delimited(text: &str, delimiter: u8) -> Vec<Row> {
    let text = without_space_before_quotes(text, char::from(delimiter));
    let text = text.as_ref();
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter)
        .trim(csv::Trim::All)
        .from_reader(text.as_bytes());
    // Tables of chats and wikis have a bar at both ends of every line.
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    let mut filled = lines.iter().filter(|line| !line.is_empty());
    let is_framed = delimiter == b'|' && filled.all(|line| line.starts_with('|'));
    let mut rows = Vec::new();
    // Reading from memory fails for nothing but broken UTF-8, and this is a text.
    for record in reader.records().map_while(Result::ok) {
        let line = record.position().map_or(0, csv::Position::line);
        let mut cells: Vec<String> =
            record.iter().map(|cell| unwrap_cell(cell).to_owned()).collect();
        if is_framed {
            cells.remove(0);
        }
        if cells.iter().any(|cell| !cell.is_empty()) {
            // The reader counts from where the record before ended.
            let from = usize::try_from(line).unwrap_or(1).saturating_sub(1);
            let blank = lines.iter().skip(from).take_while(|line| line.is_empty()).count();
            rows.push(Row { line: number(usize::try_from(line).unwrap_or(0) + blank), cells });
        }
    }
    rows
}

/// Removes spaces between a separator and an opening quote. The CSV reader would otherwise take the quote
/// literally and split the quoted cell.
fn without_space_before_quotes(text: &str, delimiter: char) -> Cow<'_, str> {
    if !text.contains(&format!("{delimiter} ")) || !text.contains(" \"") {
        return Cow::Borrowed(text);
    }
    let mut output = String::with_capacity(text.len());
    // The number of spaces so far, while the cell has had nothing else.
    let mut blanks = Some(0);
    let mut is_quoted = false;
    let mut chars_left = text.chars().peekable();
    while let Some(c) = chars_left.next() {
        if is_quoted {
            output.push(c);
            // A doubled quote is an escaped one.
            if c == '"' && chars_left.next_if_eq(&'"').is_some() {
                output.push('"');
            } else if c == '"' {
                is_quoted = false;
            }
            continue;
        }
        match (c, blanks) {
            (' ', Some(count)) => blanks = Some(count + 1),
            ('"', Some(_)) => {
                (blanks, is_quoted) = (None, true);
                output.push(c);
            }
            _ => {
                output.extend(std::iter::repeat_n(' ', blanks.unwrap_or(0)));
                output.push(c);
                blanks = (c == delimiter || c == '\n').then_some(0);
            }
        }
    }
    Cow::Owned(output)
}

/// Unwraps `="10.0.0.5"` and `'10.0.0.5`, which keep Excel from converting a cell to a number.
fn unwrap_cell(cell: &str) -> &str {
    let cell = cell.trim();
    let formula = cell.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"'));
    let text = cell.strip_prefix('\'').filter(|rest| {
        rest.starts_with(|c: char| c.is_ascii_digit()) && !rest.contains(['\'', ' '])
    });
    formula.or(text).unwrap_or(cell)
}

/// Splits at runs of two or more spaces if there are any, else at single ones.
fn aligned(line: &str) -> Vec<String> {
    let line = line.trim();
    let cells: Vec<&str> = if is_wide(line) {
        line.split("  ").flat_map(|part| part.split('\t')).collect()
    } else {
        line.split(' ').collect()
    };
    cells.into_iter().map(tidy).filter(|cell| !cell.is_empty()).collect()
}

/// Whether a line has a tab or several spaces between its words.
pub(super) fn is_wide(line: &str) -> bool {
    let line = line.trim();
    line.contains("  ") || line.contains('\t')
}

fn number(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_are_what_was_typed() {
        for (text, expected) in [
            ("a, \"b, c\",d\n", "a|b, c|d"),
            ("a,  \"say \"\"hi\"\", b\" , c", "a|say \"hi\", b|c"),
            ("x\"y, \"b 2\"", "x\"y|b 2"),
            ("=\"10.0.0.5\",'9100,'s x", "10.0.0.5|9100|'s x"),
            ("\"=\"\"10.0.0.5\"\"\"", "10.0.0.5"),
        ] {
            let rows = rows(text, Separator::Sign(b','));
            assert_eq!(rows[0].cells.join("|"), expected, "{text}");
        }
    }
}
