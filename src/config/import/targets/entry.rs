//! The common form of a list's lines or rows, whatever format the list has.

use super::{
    address::{endpoints, looks_like_address, ports_of, tidy},
    heads::{self, Column},
    range,
    table::{Row, Table},
    words::is_word,
};
use std::collections::BTreeSet;
use watchkeep_model::label::{Labels, is_label_name};

/// The label that the name of a host becomes when its address is scraped.
pub(super) const HOST_LABEL: &str = "hostname";

/// One line or row of a list.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Entry {
    pub(super) line: u32,
    /// Texts that each stand for one or more addresses.
    pub(super) addresses: Vec<String>,
    /// For addresses that have none.
    pub(super) ports: Vec<u16>,
    /// The preferred name of the target.
    pub(super) name: Option<String>,
    pub(super) job: Option<String>,
    pub(super) project: Option<String>,
    pub(super) labels: Labels,
    /// An error in the entry, apart from its address.
    pub(super) fault: Option<String>,
    /// It has both a name and an address; one of them became a label.
    pub(super) has_name_and_address: bool,
    /// These targets belong together: one object, as one entry of a `file_sd` file.
    pub(super) is_group: bool,
}

impl Entry {
    /// An inventory's host with a name and an address.
    pub(super) fn of_host(line: u32, name: Option<String>, address: String, by_name: bool) -> Self {
        let mut entry = Self { line, ..Self::default() };
        let name = name.map(|name| name.trim().to_owned());
        choose(&mut entry, None, Some(address), name.filter(|name| !name.is_empty()), by_name);
        entry
    }
}

/// The entries of a table, and notes about its columns.
pub(super) fn of_table(table: &Table, by_name: bool) -> (Vec<Entry>, Vec<(u32, String)>) {
    let mut notes = table.notes.clone();
    if let Some(fault) = &table.fault {
        let fault = Some(fault.clone());
        return (vec![Entry { line: table.line, fault, ..Entry::default() }], notes);
    }
    let names = label_names(table, &mut notes);
    let entries = table.rows.iter().map(|row| of_row(table, &names, row, by_name)).collect();
    (entries, notes)
}

/// A unique label name for each column. Columns without a usable heading are numbered.
fn label_names(table: &Table, notes: &mut Vec<(u32, String)>) -> Vec<String> {
    let mut taken = BTreeSet::new();
    let longest = table.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
    let cells = table.rows.iter().flat_map(|row| row.cells.iter().enumerate());
    let used: BTreeSet<usize> = cells.filter(|(_, it)| !it.is_empty()).map(|(at, _)| at).collect();
    let mut names = Vec::new();
    let line = table.rows.first().map_or(1, |row| row.line);
    for at in 0..longest.max(table.columns.len()) {
        let head = table.heads.get(at).map_or("", String::as_str);
        let wanted = match table.columns.get(at) {
            Some(Column::Label(name)) => name.clone(),
            Some(Column::Ip | Column::Address) => "ip".to_owned(),
            Some(Column::Host) => HOST_LABEL.to_owned(),
            Some(Column::Name) => "name".to_owned(),
            Some(Column::Labels) => "tags".to_owned(),
            _ => String::new(),
        };
        let numbered = format!("column_{}", at + 1);
        let is_used = used.contains(&at);
        let is_label =
            matches!(table.columns.get(at), Some(Column::Label(_) | Column::Nameless) | None);
        if table.columns.get(at) == Some(&Column::Secret) && is_used {
            notes.push((line, format!("`{head}` is left out: everybody can read labels")));
        }
        if wanted.is_empty() && is_label && is_used {
            let what = if head.is_empty() {
                format!("column {} has no heading", at + 1)
            } else {
                format!("`{head}` cannot be a label name")
            };
            notes.push((line, format!("{what}: its values become the label `{numbered}`")));
        }
        let mut name = if wanted.is_empty() { numbered } else { wanted };
        if taken.contains(&name) && !heads::label(head).is_empty() {
            name = heads::label(head);
        }
        while !taken.insert(name.clone()) {
            name.push('_');
        }
        names.push(name);
    }
    names
}

fn of_row(table: &Table, names: &[String], row: &Row, by_name: bool) -> Entry {
    let mut entry = Entry { line: row.line, ..Entry::default() };
    if table.is_aligned && row.cells.len() != table.columns.len() {
        let has = row.cells.len();
        let wants = table.columns.len();
        entry.fault = Some(format!(
            "{has} cells under {wants} headings: with spaces between columns, an empty cell cannot \
             be recognised; use commas"
        ));
    }
    let mut address = None;
    let mut ip = None;
    let mut host = None;
    for (at, cell) in row.cells.iter().enumerate().filter(|(_, cell)| !is_empty_cell(cell)) {
        let name = names.get(at).cloned().unwrap_or_default();
        let slot = match table.columns.get(at) {
            Some(Column::Address) => &mut address,
            Some(Column::Ip) => {
                if !by_name && ip.is_none() && is_word(cell) {
                    let head = table.heads.get(at).map_or("", String::as_str);
                    entry.fault =
                        Some(format!("`{cell}` is in column `{head}`, but is not an address"));
                }
                &mut ip
            }
            Some(Column::Host) => &mut host,
            Some(Column::Name) => &mut entry.name,
            Some(Column::Job) => &mut entry.job,
            Some(Column::Project) => &mut entry.project,
            Some(Column::Port) => {
                match ports_of(cell) {
                    Ok(ports) => entry.ports.extend(ports),
                    Err(fault) => entry.fault = Some(fault),
                }
                continue;
            }
            Some(Column::Count | Column::Secret) => continue,
            Some(Column::Labels) => {
                match pairs(cell) {
                    Some(pairs) => entry.labels.extend(pairs),
                    None => drop(entry.labels.insert(name, cell.clone())),
                }
                continue;
            }
            _ => {
                entry.labels.insert(name, cell.clone());
                continue;
            }
        };
        if slot.is_none() {
            *slot = Some(cell.clone());
        } else {
            entry.labels.insert(name, cell.clone());
        }
    }
    choose(&mut entry, address, ip, host, by_name);
    entry
}

/// Chooses which of a host's addresses and names is scraped; the others become labels.
fn choose(
    entry: &mut Entry,
    address: Option<String>,
    ip: Option<String>,
    host: Option<String>,
    by_name: bool,
) {
    // A column `server` has names as well as addresses.
    let is_name =
        |text: &String| !looks_like_address(text) && !text.contains([' ', ',', ';', '\n']);
    let (address, host) = match address {
        Some(text) if host.is_none() && ip.is_some() && is_name(&text) => (None, Some(text)),
        address => (address, host),
    };
    let (scraped, others) = match (address, ip, host) {
        (Some(address), ip, host) => (Some(address), [("ip", ip), (HOST_LABEL, host)]),
        (None, Some(ip), Some(host)) if by_name => (Some(host), [("ip", Some(ip)), ("", None)]),
        (None, Some(ip), host) => (Some(ip), [(HOST_LABEL, host), ("", None)]),
        (None, None, Some(host)) => (Some(host), [("", None), ("", None)]),
        (None, None, None) => (entry.name.clone(), [("", None), ("", None)]),
    };
    let Some(scraped) = scraped else {
        entry.fault.get_or_insert_with(|| "this row has no address".to_owned());
        return;
    };
    let (scraped, beside) = split_name(&scraped);
    for (label, value) in others.into_iter().chain([(HOST_LABEL, beside)]) {
        if let Some(value) = value.filter(|value| *value != scraped) {
            entry.has_name_and_address = true;
            if entry.name.is_none() && label == HOST_LABEL {
                entry.name = Some(value.clone());
            }
            entry.labels.entry(label.to_owned()).or_insert(value);
        }
    }
    entry.addresses = split_addresses(&scraped);
    let is_space_separated =
        entry.addresses.len() > 1 && !scraped.contains([',', ';', '\n', '、', '|']);
    if is_space_separated && entry.addresses.iter().any(|part| is_word(part)) {
        entry.fault = Some(format!("`{scraped}` is neither an address nor a host name"));
    }
}

/// Splits `web01 (10.0.0.5)` into address and name. Anything else in brackets is a remark, and is dropped.
fn split_name(cell: &str) -> (String, Option<String>) {
    let cell = tidy(cell);
    let brackets = cell.strip_suffix(')').filter(|text| !text.contains("://"));
    let parts = brackets.and_then(|text| text.split_once('('));
    let Some((outside, inside)) = parts.map(|(outside, inside)| (outside.trim(), inside.trim()))
    else {
        return (cell, None);
    };
    if is_ip(inside) && !looks_like_address(outside) && !outside.contains(' ') {
        return (inside.to_owned(), Some(outside.to_owned()).filter(|name| !name.is_empty()));
    }
    (outside.to_owned(), None)
}

/// Whether a text is an IP, with a port or without.
pub(super) fn is_ip(text: &str) -> bool {
    endpoints(text).is_ok_and(|endpoints| endpoints.iter().all(|endpoint| endpoint.ip().is_some()))
}

/// Whether a cell is empty or a placeholder.
pub(super) fn is_empty_cell(cell: &str) -> bool {
    [
        "", "-", "--", "—", "/", "?", "N/A", "n/a", "n.a.", "k.A.", "null", "NULL", "None", "none",
        "无", "暂无", "<none>", "#N/A", "#REF!", "#VALUE!", "#NAME?",
    ]
    .contains(&cell.trim())
}

/// The addresses of one cell.
pub(super) fn split_addresses(cell: &str) -> Vec<String> {
    let cell = tidy(cell);
    let parts = cell.split([',', ';', ' ', '\n', '、', '|']).map(str::trim);
    range::joined(parts.filter(|part| !part.is_empty()).map(str::to_owned).collect())
}

/// `rack=a1,env=prod`, `{rack="a1"}`, `rack:a1; env:prod`; `None` = something else.
pub(super) fn pairs(text: &str) -> Option<Labels> {
    let text = text.trim().trim_start_matches('{').trim_end_matches('}');
    let mut labels = Labels::new();
    for part in split_quoted(text, &[',', ';', '\n', '|', '，', '；']) {
        let part = part.trim();
        if part.is_empty() {
            continue;
        }
        let (name, value) = part.split_once('=').or_else(|| part.split_once([':', '：']))?;
        let name = name.trim().trim_matches(['"', '\'']);
        if !is_label_name(name) {
            return None;
        }
        labels.insert(name.to_owned(), unquoted(value).to_owned());
    }
    (!labels.is_empty()).then_some(labels)
}

pub(super) fn unquoted(text: &str) -> &str {
    let text = text.trim();
    let inside = |quote: char| text.strip_prefix(quote).and_then(|text| text.strip_suffix(quote));
    inside('"').or_else(|| inside('\'')).unwrap_or(text)
}

/// Splits where no double quote is open.
pub(super) fn split_quoted<'t>(text: &'t str, separators: &[char]) -> Vec<&'t str> {
    let mut is_open = false;
    let is_separator = |c: char| {
        is_open ^= c == '"';
        !is_open && separators.contains(&c)
    };
    text.split(is_separator).collect()
}
