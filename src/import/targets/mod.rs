//! Lists of hosts in whatever form people have them → `target` objects.
//!
//! ```text
//! text ─► records, table (heads) or lines ─┐
//! JSON, YAML ─► structured ────────────────┴─► entries ─► declare ─► targets, problems, notes
//! ```
//!
//! Each line becomes a target, a problem with its line, or a note why it is none: nothing is lost.

mod address;
mod by_values;
mod cells;
mod declare;
mod entry;
mod heads;
mod inventory;
mod lines;
mod objects;
mod range;
mod records;
mod structured;
mod table;
mod words;

#[cfg(test)]
mod tests;

pub(super) use inventory::may_be_one as may_be_inventory;
pub(super) use structured::{List, read as of_value};
pub(super) use table::Row;

use super::{ImportOptions, report::FileRead};
use watchkeep_admission::code::Code;
use watchkeep_model::cluster::DeclaredState;

/// Reads a list that is a text.
pub(super) fn of_text(
    text: &str,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    if text.trim_start().starts_with('<') && text.contains("</") {
        let message = "this is XML or HTML and no list: save it as CSV, as Excel or as YAML";
        file.problem(1, Code::NotSupported, message);
        return;
    }
    let table = records::read(text).or_else(|| table::read(text));
    if let Some(line) = table.as_ref().and_then(|table| table.open_quote) {
        let message = "a quote is opened here and never closed: what follows cannot be told apart";
        file.problem(line, Code::Malformed, message);
    }
    let (entries, notes) = match table {
        Some(table) => entry::of_table(&table, options.by_name),
        None => lines::read(text),
    };
    declare(entries, notes, options, state, file);
}

/// Reads the rows of a spreadsheet, with heads or without.
pub(super) fn of_rows(
    rows: Vec<Row>,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let (entries, notes) = match table::of_rows(rows.clone()) {
        Some(table) => entry::of_table(&table, options.by_name),
        None => lines::of_rows(&rows),
    };
    declare(entries, notes, options, state, file);
}

/// Declares what a structured list holds.
pub(super) fn of_list(
    list: List,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let (entries, notes) = structured::entries(list, options.by_name);
    declare(entries, notes, options, state, file);
}

fn declare(
    entries: Vec<entry::Entry>,
    notes: Vec<(u32, String)>,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    for (line, message) in notes {
        file.reading(line, message);
    }
    let mut declarer = declare::Declarer::new(state, options, file);
    for entry in entries {
        declarer.declare(entry);
    }
}
