//! Converts lists of hosts, in any of the supported formats, into `target` objects.
//!
//! ```text
//! text ─► records, table (heads) or lines ─► likeness ─┐
//! JSON, YAML ─► structured, netbox, zabbix ────────────┴─► entries ─► declare ─► targets, problems, notes
//!            └► uptime_kuma ─► objects of the packs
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
mod likeness;
mod lines;
mod netbox;
mod objects;
mod range;
mod records;
mod secrets;
mod structured;
mod table;
mod uptime_kuma;
mod watched;
mod websites;
mod words;
mod xml;
mod zabbix;

#[cfg(test)]
mod inventory_tests;
#[cfg(test)]
mod tests;

pub(super) use inventory::may_be_inventory;
pub(super) use secrets::is_secret;
pub(super) use table::Row;

use super::{
    FileKind, ImportOptions,
    other_formats::{self, UNKNOWN},
    report::FileRead,
};
use declare::Declarer;
use entry::Entry;
use watchkeep_admission::{code::Code, document::raw::Raw};
use watchkeep_model::cluster::DeclaredState;

/// Notes on how lines were interpreted, with their line numbers.
type Notes = Vec<(u32, String)>;
/// The content of a list.
type List = (Vec<Entry>, Notes);

/// Reads a text, if it is a list.
pub(super) fn of_text(
    text: &str,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    if text.trim_start().starts_with('<') && text.contains("</") {
        match xml::zabbix_export(text) {
            Ok(export) => declare(zabbix::hosts(&export, options.by_name), options, state, file),
            Err((line, message)) => file.problem(line, Code::NotSupported, message),
        }
        return;
    }
    if is_too_long(text.lines().filter(|line| !line.trim().is_empty()).count(), options, file) {
        return;
    }
    // In an inventory, a host called `node` is no column head.
    let may_have_heads = !inventory::is_ansible_inventory(text);
    let table = may_have_heads.then(|| records::read(text).or_else(|| table::read(text))).flatten();
    match table {
        Some(table) if likeness::is_table_of_hosts(&table) => {
            if let Some(line) = table.open_quote {
                let message =
                    "a quote is opened here and never closed: what follows cannot be told apart";
                file.problem(line, Code::Malformed, message);
            }
            declare(entry::of_table(&table, options.by_name), options, state, file);
        }
        None if likeness::is_list_of_hosts(text) => {
            declare(lines::read(text), options, state, file)
        }
        _ => other_formats::refuse(file),
    }
}

/// Reads the rows of a spreadsheet, with heads or without.
pub(super) fn of_rows(
    rows: Vec<Row>,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    if is_too_long(rows.len(), options, file) {
        return;
    }
    let list = match table::of_rows(rows.clone()) {
        Some(table) => entry::of_table(&table, options.by_name),
        None => lines::of_rows(&rows),
    };
    declare(list, options, state, file);
}

/// Whether a sheet has neither addresses nor column headings, and is no list of names either.
pub(super) fn is_prose(rows: &[Row]) -> bool {
    let mut words = rows.iter().flat_map(|row| &row.cells).flat_map(|it| it.split_whitespace());
    !words.any(address::looks_like_address)
        && table::of_rows(rows.to_vec()).is_none()
        && lines::of_rows(rows).0.iter().any(|it| it.fault.is_some())
}

/// Reads a document of JSON or YAML, if it is a list.
pub(super) fn of_document(
    document: &Raw,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    if uptime_kuma::is_backup(document) {
        file.kind = FileKind::Targets;
        let mut declarer = Declarer::new(state, options, file);
        uptime_kuma::read(document, &mut declarer);
        declarer.finish();
    } else if let Some(list) = structured::read(document, options.by_name) {
        file.kind = FileKind::Targets;
        declare(list, options, state, file);
    } else {
        file.problem(document.place.0, Code::Malformed, UNKNOWN);
    }
}

/// The project that `named` means, else that of the import, else the only one. One that is missing is added to `file`.
pub(super) fn project(
    named: Option<&str>,
    line: u32,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) -> Result<watchkeep_model::Name, String> {
    let mut declarer = Declarer::new(state, options, file);
    let project = declarer.project(named, line);
    declarer.finish();
    project
}

/// Refuses a list by its length, before its rows are read. Titles and heads come on top of the limit.
fn is_too_long(n_rows: usize, options: &ImportOptions, file: &mut FileRead) -> bool {
    let Some(limit) = options.max_hosts.filter(|limit| n_rows > limit + table::HEAD_WITHIN) else {
        return false;
    };
    file.problem(
        0,
        Code::NotSupported,
        format!("this file has {n_rows} lines, and {}", limit_text(limit)),
    );
    true
}

pub(super) fn limit_text(limit: usize) -> String {
    format!(
        "one import takes at most {limit} hosts: import them in parts, or let a source fetch them"
    )
}

fn declare(
    (mut entries, mut notes): List,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    secrets::remove_from_labels(&mut entries, &mut notes);
    for (line, message) in notes {
        file.interpretation(line, message);
    }
    let mut declarer = Declarer::new(state, options, file);
    for entry in entries {
        declarer.declare(entry);
    }
    declarer.finish();
}
