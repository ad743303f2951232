//! Printing: tables for people, JSON for programs.

use clap::ValueEnum;
use std::io::{self, Write as _};

/// How data is printed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    /// For people
    #[default]
    Table,
    /// For programs
    Json,
}

/// Prints an answer with a newline.
///
/// # Errors
/// Standard output is closed or full.
pub fn line(text: &str) -> io::Result<()> {
    let mut out = io::stdout().lock();
    out.write_all(text.as_bytes())?;
    if !text.ends_with('\n') {
        out.write_all(b"\n")?;
    }
    out.flush()
}

/// Prints JSON.
///
/// # Errors
/// As [`line`].
pub(crate) fn json(value: &serde_json::Value) -> io::Result<()> {
    line(&serde_json::to_string_pretty(value).map_err(io::Error::other)?)
}

/// A JSON document as YAML.
///
/// # Errors
/// YAML cannot say it: never for what a server sends.
pub(crate) fn yaml(value: &serde_json::Value) -> io::Result<String> {
    serde_saphyr::to_string(value).map_err(io::Error::other)
}

/// Says something that is not the answer. A closed standard error is not our problem.
pub fn talk(text: &str) {
    let _ = writeln!(io::stderr(), "{text}");
}

/// The reader of a pipe went away (`| head`): not a failure.
pub(crate) fn is_broken_pipe(error: &anyhow::Error) -> bool {
    error.chain().any(|cause| {
        cause.downcast_ref::<io::Error>().is_some_and(|e| e.kind() == io::ErrorKind::BrokenPipe)
    })
}

/// Rows under headings, a line each, columns as wide as their widest cell, without trailing blanks.
pub(crate) fn table(headings: &[&str], rows: &[Vec<String>]) -> String {
    let headings: Vec<String> = headings.iter().map(|heading| heading.to_uppercase()).collect();
    let lines: Vec<Vec<String>> = std::iter::once(&headings)
        .chain(rows)
        .map(|row| row.iter().map(|cell| cell.replace(char::is_control, " ")).collect())
        .collect();
    let widest = |column: usize| {
        let cells = lines.iter().filter_map(|line| line.get(column));
        cells.map(|cell| width(cell)).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..headings.len()).map(widest).collect();
    let mut text = String::new();
    for row in &lines {
        let mut line = String::new();
        for (cell, widest) in row.iter().zip(&widths) {
            let padding = widest.saturating_sub(width(cell)) + 2;
            line.push_str(cell);
            line.extend(std::iter::repeat_n(' ', padding));
        }
        text.push_str(line.trim_end());
        text.push('\n');
    }
    text
}

/// How many columns of a terminal a text takes: letters of East Asia take two.
fn width(text: &str) -> usize {
    text.chars().map(|letter| if is_wide(letter) { 2 } else { 1 }).sum()
}

/// Hangul, Han and what stands beside them, full-width forms, pictures.
const fn is_wide(letter: char) -> bool {
    matches!(letter,
        '\u{1100}'..='\u{115f}' | '\u{2e80}'..='\u{303e}' | '\u{3041}'..='\u{a4cf}'
        | '\u{ac00}'..='\u{d7a3}' | '\u{f900}'..='\u{faff}' | '\u{fe30}'..='\u{fe6f}'
        | '\u{ff01}'..='\u{ff60}' | '\u{ffe0}'..='\u{ffe6}' | '\u{1f300}'..='\u{1f64f}'
        | '\u{1f900}'..='\u{1f9ff}' | '\u{20000}'..='\u{3fffd}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_as_wide_as_their_widest_cell() {
        let rows = vec![vec!["web".into(), "up".into()], vec!["database".into(), String::new()]];
        assert_eq!(table(&["name", "state"], &rows), "NAME      STATE\nweb       up\ndatabase\n");
    }

    #[test]
    fn rows_are_lines_and_line_up_in_chinese_too() {
        let rows =
            [["支付 A", "up"], ["two\nlines", "down"]].map(|row| row.map(String::from).to_vec());
        assert_eq!(
            table(&["title", "state"], &rows),
            "TITLE      STATE\n支付 A     up\ntwo lines  down\n"
        );
    }
}
