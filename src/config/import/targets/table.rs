//! A text with columns: detects its separator and headings, and splits it into rows.

use super::{
    address::{endpoints, looks_like_address},
    by_values::{self, is_address},
    cells::{self, SEPARATORS, Separator, is_wide},
    entry::is_empty_cell,
    heads::{Column, column},
    words::is_word,
};

/// How many lines are searched for the headings, which may have titles above them.
pub(super) const HEAD_WITHIN: usize = 30;

/// Records with more different fields than these are no list.
const MAX_FIELDS: usize = 512;

/// A table with heads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Table {
    pub(super) columns: Vec<Column>,
    /// As they were written.
    pub(super) heads: Vec<String>,
    /// The line of the headings; 0 if they have none.
    pub(super) line: u32,
    pub(super) rows: Vec<Row>,
    /// Columns are separated by spaces, so empty cells cannot be detected.
    pub(super) is_aligned: bool,
    /// The line of an unclosed quote, after which cells cannot be separated.
    pub(super) open_quote: Option<u32>,
    /// Notes on decisions, with their lines.
    pub(super) notes: Vec<(u32, String)>,
    /// Why the address column cannot be determined.
    pub(super) fault: Option<String>,
}

/// One row with its line, from 1.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Row {
    pub(crate) line: u32,
    pub(crate) cells: Vec<String>,
}

/// One host as fields with names, and the line that it begins in.
pub(super) struct Record {
    pub(super) line: u32,
    pub(super) fields: Vec<(String, String)>,
}

/// The table in a text; `None` where none of its first lines is a row of heads.
pub(super) fn read(text: &str) -> Option<Table> {
    let (declared, text) = cells::declared_separator(text);
    let beginning = beginning(text);
    // Guess space-separated columns only if all lines have wide gaps.
    let mut lines = beginning.lines().filter(|line| !line.trim().is_empty());
    let are_wide = lines.all(is_wide);
    let may_guess = |separator| separator != Separator::Blanks || are_wide;
    let mut best: Option<(Separator, Table)> = None;
    for separator in
        SEPARATORS.into_iter().filter(|it| declared.is_none_or(|declared| declared == *it))
    {
        let is_used = match separator {
            Separator::Sign(b',') | Separator::Blanks => true,
            Separator::Sign(sign) => beginning.as_bytes().contains(&sign),
        };
        let table = is_used.then(|| find(cells::rows(beginning, separator), may_guess(separator)));
        let Some(table) = table.flatten() else { continue };
        if separator == Separator::Blanks && !is_aligned(beginning, &table) {
            continue;
        }
        if best.as_ref().is_none_or(|(of, best)| score(*of, best) < score(separator, &table)) {
            best = Some((separator, table));
        }
    }
    let (separator, _) = best?;
    let table = find(cells::rows(text, separator), may_guess(separator))?;
    Some(Table {
        is_aligned: separator == Separator::Blanks,
        open_quote: open_quote(text, &table),
        ..table
    })
}

/// Ranks a separator: by whether it splits cells, then by the number of known headings, then by the number
/// of all headings.
fn score(separator: Separator, table: &Table) -> (bool, usize, bool, usize) {
    let is_sign = separator != Separator::Blanks;
    let named = table.columns.iter().filter(|it| **it != Column::Nameless).count();
    (is_sign && named > 1, known(&table.columns), is_sign, named)
}

/// Words separated by single spaces count as headings only if the next row has as many cells.
fn is_aligned(text: &str, table: &Table) -> bool {
    let at = usize::try_from(table.line).unwrap_or(0).saturating_sub(1);
    let line = text.lines().nth(at).unwrap_or_default().trim();
    let is_like = table.rows.first().is_some_and(|row| row.cells.len() == table.heads.len());
    is_wide(line)
        || (is_like && !line.starts_with('#') && known(&table.columns) * 2 >= table.heads.len())
}

/// The lines in which headings are searched.
fn beginning(text: &str) -> &str {
    let lines = text.split_inclusive('\n').scan(0, |end, line| {
        *end += line.len();
        Some((*end, !line.trim().is_empty()))
    });
    let last = lines.filter(|(_, is_filled)| *is_filled).nth(HEAD_WITHIN);
    last.map_or(text, |(end, _)| &text[..end])
}

/// Builds a table from rows that are already split, such as a spreadsheet's.
pub(super) fn of_rows(rows: Vec<Row>) -> Option<Table> {
    find(rows, true)
}

/// Builds a table from records with named fields; `None` if no field is an address.
pub(super) fn of_records(records: &[Record]) -> Option<Table> {
    let mut heads: Vec<String> = Vec::new();
    for (name, _) in records.iter().flat_map(|record| &record.fields) {
        if !heads.contains(name) {
            heads.push(name.clone());
        }
        if heads.len() > MAX_FIELDS {
            return None;
        }
    }
    let row = |record: &Record| {
        let cell = |head: &String| {
            let found = record.fields.iter().find(|(name, _)| name == head);
            found.map(|(_, value)| value.clone()).unwrap_or_default()
        };
        Row { line: record.line, cells: heads.iter().map(cell).collect() }
    };
    let rows: Vec<Row> = records.iter().map(row).collect();
    let head = Row { line: 0, cells: heads };
    let table = with_headings_at([head].into_iter().chain(rows).collect(), 0);
    (table.fault.is_some() || has_address_column(&table.columns)).then_some(table)
}

/// With `may_guess`, unknown headings are detected by the values below them.
fn find(rows: Vec<Row>, may_guess: bool) -> Option<Table> {
    let guessed = || may_guess.then(|| by_values::head(&rows)).flatten();
    let at = known_head(&rows).or_else(guessed)?;
    Some(with_headings_at(rows, at))
}

/// The row of headings that has a known address column.
fn known_head(rows: &[Row]) -> Option<usize> {
    let is_head = |row: &Row| {
        has_address_column(&columns(&row.cells))
            && !row.cells.iter().any(|cell| looks_like_address(cell))
    };
    let mut at = rows.iter().take(HEAD_WITHIN).position(is_head)?;
    // A title, or the upper of two rows of headings, may contain a known heading too.
    let has_ip = |row: &Row| columns(&row.cells).contains(&Column::Ip);
    while let Some(next) = rows.get(at + 1).filter(|next| is_head(next))
        && (known(&columns(&next.cells)) > known(&columns(&rows[at].cells))
            || (has_ip(next) && !has_ip(&rows[at])))
    {
        at += 1;
    }
    (!have_hosts(&rows[..at], filled(&rows[at]) == 1)).then_some(at)
}

/// Whether `rows` contain hosts, in which case the row below them cannot be headings. In a list, names count too.
pub(super) fn have_hosts(rows: &[Row], is_list: bool) -> bool {
    let is_name = |cell: &str| {
        let has = |wanted: fn(&char) -> bool| cell.chars().any(|c| wanted(&c));
        has(char::is_ascii_alphabetic)
            && (has(char::is_ascii_digit) || cell.contains('.'))
            && !cell.contains(char::is_whitespace)
            && endpoints(cell).is_ok()
    };
    let mut cells = rows.iter().flat_map(|row| &row.cells);
    cells.any(|cell| is_address(cell) || (is_list && is_name(cell)))
}

/// The table whose heads are in the row `at`.
fn with_headings_at(mut rows: Vec<Row>, at: usize) -> Table {
    let mut rest = rows.split_off(at).into_iter();
    let head = rest.next().unwrap_or(Row { line: 0, cells: Vec::new() });
    let mut notes = Vec::new();
    if filled(&head) == 1 {
        let titles = rows.iter().flat_map(|row| row.cells.iter().map(|cell| (row.line, cell)));
        // One word could be the name of a host.
        let words = titles.filter(|(_, cell)| cell.is_ascii() && is_word(cell));
        notes.extend(words.map(|(line, cell)| {
            (line, format!("`{cell}` is above a column heading and is taken as a title"))
        }));
    }
    let mut heads = head.cells.clone();
    // Merged cells give two rows of headings. Fill the gaps in the lower one from the upper one.
    if let Some(above) = rows.last().filter(|above| filled(above) > 1 && !is_comment(above)) {
        let empty = heads.iter_mut().zip(&above.cells).filter(|(head, _)| head.is_empty());
        empty.for_each(|(head, above)| head.clone_from(above));
    }
    let mut columns = columns(&heads);
    while columns.last() == Some(&Column::Nameless) && columns.len() > 1 {
        columns.pop();
    }
    let mut kept = Vec::new();
    for row in rest.filter(|row| !is_ruled(row) && !is_comment(row) && row.cells != head.cells) {
        match by_values::why_not_a_host(&row, columns.len()) {
            Some(reason) => notes.push((row.line, reason)),
            None => kept.push(row),
        }
    }
    let mut table = Table {
        columns,
        heads,
        line: head.line,
        rows: kept,
        is_aligned: false,
        open_quote: None,
        notes,
        fault: None,
    };
    by_values::infer_columns(&mut table);
    table
}

fn columns(heads: &[String]) -> Vec<Column> {
    let one = |head: &String| match head.trim() {
        "#" => Column::Count,
        head => column(head.trim_start_matches('#')),
    };
    heads.iter().map(one).collect()
}

fn known(columns: &[Column]) -> usize {
    columns.iter().filter(|it| !matches!(it, Column::Label(_) | Column::Nameless)).count()
}

fn has_address_column(columns: &[Column]) -> bool {
    columns.iter().any(|it| matches!(it, Column::Address | Column::Ip | Column::Host))
        || (columns.contains(&Column::Name) && columns.contains(&Column::Port))
}

pub(super) fn filled(row: &Row) -> usize {
    row.cells.iter().filter(|cell| !cell.is_empty()).count()
}

/// Whether a row is a horizontal rule or empty.
pub(super) fn is_ruled(row: &Row) -> bool {
    row.cells.iter().all(|cell| cell.chars().all(|c| "-=+:| ".contains(c)))
}

/// `#` begins a comment, except in a row number (`#1`) or an Excel error (`#N/A`).
fn is_comment(row: &Row) -> bool {
    let first = row.cells.first().map_or("", |cell| cell.trim());
    let rest = first.strip_prefix('#').filter(|_| !is_empty_cell(first));
    rest.is_some_and(|rest| rest.is_empty() || !rest.bytes().all(|b| b.is_ascii_digit()))
}

/// A quote that is opened and never closed makes the rest of a text one cell.
fn open_quote(text: &str, table: &Table) -> Option<u32> {
    let last = table.rows.last()?;
    let lines = last.cells.last()?.matches('\n').count();
    let is_odd = text.matches('"').count() % 2 == 1;
    (is_odd && lines > 0).then_some(last.line)
}
