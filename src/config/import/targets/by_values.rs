//! Infers from a table's values what its headings do not say: which column has the addresses, which one
//! numbers the rows, and which rows are not hosts.

use super::{
    address::{Endpoint, endpoints, looks_like_address, port_of, url},
    entry::{is_empty_cell, split_addresses},
    heads::{Column, label},
    table::{HEAD_WITHIN, Row, Table, filled, have_hosts, is_ruled},
};
use std::net::IpAddr;

/// Headings of addresses that are not the host's own, and of numbers that look like addresses.
const UNRELATED: [&str; 25] = [
    "gateway",
    "gw",
    "router",
    "netmask",
    "mask",
    "maske",
    "subnet",
    "broadcast",
    "dns",
    "ntp",
    "proxy",
    "vip",
    "bmc",
    "idrac",
    "ilo",
    "ipmi",
    "oob",
    "login",
    "client",
    "version",
    "firmware",
    "build",
    "网关",
    "掩码",
    "子网",
];

/// Headings of a host's public addresses, which are scraped only if it has no other.
const PUBLIC: [&str; 7] = ["public", "external", "floating", "wan", "nat", "公网", "外网"];

/// Words that begin a row of totals.
const SUMS: [&str; 11] = [
    "total", "totals", "sum", "summe", "gesamt", "somme", "suma", "totale", "合计", "总计", "小计",
];

/// Whether a cell is certainly an address to scrape. A URL does not count, because in inventories it is
/// often a link to a page about the host.
pub(super) fn is_address(cell: &str) -> bool {
    let is_single_address = |text: &String| {
        if text.contains("://") {
            return false;
        }
        match url(text) {
            Some(url) => url.is_ok_and(|url| is_sure(&url.endpoint)),
            None => endpoints(text).is_ok_and(|endpoints| {
                // A prefix that expands to several addresses is a network.
                endpoints.iter().all(is_sure) && (endpoints.len() == 1 || !text.contains('/'))
            }),
        }
    };
    let parts = split_addresses(cell);
    !parts.is_empty() && parts.iter().all(is_single_address)
}

/// An IP that is not a netmask, or a name with a port that is not a version as in `postgres:15`.
fn is_sure(endpoint: &Endpoint) -> bool {
    match endpoint.ip() {
        Some(IpAddr::V4(ip)) => !ip.is_unspecified() && ip.octets()[0] != 255,
        Some(IpAddr::V6(_)) => true,
        None => endpoint.port.is_some_and(|port| port >= 80),
    }
}

/// Finds a row of unknown headings: the row of words above the first addresses.
pub(super) fn head(rows: &[Row]) -> Option<usize> {
    let has_one = |row: &Row| row.cells.iter().any(|cell| is_address(cell));
    let first = rows.iter().take(HEAD_WITHIN + 1).position(has_one)?;
    let at = rows[..first].iter().rposition(|row| !is_ruled(row))?;
    let names: Vec<&String> = rows[at].cells.iter().filter(|cell| !cell.is_empty()).collect();
    let are_heads = names.iter().any(|name| is_title(name))
        && !names.iter().any(|name| looks_like_address(name) || port_of(name).is_some())
        && !have_hosts(&rows[..at], names.len() == 1);
    let below = &rows[first..];
    let is_above = |column: usize| {
        let (good, filled) = count_matching(below, column, is_address);
        // A single column must have only addresses; otherwise the reader for plain lists does better.
        if names.len() == 1 { good == filled && good > 0 } else { is_most((good, filled)) }
    };
    let mut columns = (0..rows[at].cells.len()).filter(|column| has(&rows[at], *column));
    (are_heads && columns.any(is_above)).then_some(at)
}

/// Whether a text looks like a heading or title rather than a host.
fn is_title(text: &str) -> bool {
    let has_blank = text.contains(char::is_whitespace);
    text.chars().any(char::is_alphabetic)
        && !text.contains([',', ';', '|', '=', ':', '：', '[', '{', '"', '`', '@'])
        && !text.starts_with(['#', '/', '>', '-', '*', '•'])
        && !text.split_whitespace().any(looks_like_address)
        && (has_blank || !text.contains(|c: char| c.is_ascii_digit() || c == '.'))
}

/// Why a row is not a host, if it is a row of totals or a subheading.
pub(super) fn why_not_a_host(row: &Row, columns: usize) -> Option<String> {
    let first = row.cells.iter().find(|cell| !cell.is_empty())?;
    if row.cells.iter().any(|cell| is_address(cell)) {
        return None;
    }
    let word = first.trim_end_matches([':', '：', ' ']).to_lowercase();
    if SUMS.contains(&word.as_str()) {
        return Some("a row of totals, not a host".to_owned());
    }
    let is_heading = columns > 1
        && filled(row) == 1
        && is_title(first)
        && !first.contains(|c: char| c.is_ascii_digit())
        && (first.contains(' ') || !first.is_ascii());
    is_heading.then(|| format!("`{first}` is a heading, not a host"))
}

/// Finds the address column if no heading names it, and notes the decision.
pub(super) fn infer_columns(table: &mut Table) {
    for at in 0..table.columns.len() {
        if table.columns[at] == Column::Nameless && is_row_number(&table.rows, at) {
            table.columns[at] = Column::Count;
        }
    }
    note_merged_cells(table);
    demote_unrelated_ips(table);
    let of = |wanted: &[Column]| -> Vec<usize> {
        (0..table.columns.len()).filter(|at| wanted.contains(&table.columns[*at])).collect()
    };
    let ips = of(&[Column::Ip]);
    let named = of(&[Column::Address, Column::Host, Column::Name]);
    let has_address_column = !of(&[Column::Address, Column::Host]).is_empty();
    if let [first, second, ..] = ips[..]
        && table.rows.iter().any(|row| has(row, first) && has(row, second))
    {
        let first = column_title(table, first);
        let second = column_title(table, second);
        let message = format!("{first} and {second} both contain addresses: the first is scraped");
        table.notes.push((table.line, message));
    }
    let is_any_address = |cell: &str| is_address(cell) || looks_like_address(cell);
    if !ips.is_empty()
        || named.iter().any(|at| is_most(count_matching(&table.rows, *at, is_any_address)))
    {
        return;
    }
    let mentions =
        |at: usize, words: &[&str]| table.heads.get(at).is_some_and(|head| mentions(head, words));
    let is_unknown = |at: &usize| {
        matches!(table.columns[*at], Column::Label(_) | Column::Nameless)
            && has_addresses(&table.rows, *at)
            && !mentions(*at, &UNRELATED)
    };
    let (public, private): (Vec<usize>, Vec<usize>) =
        (0..table.columns.len()).filter(is_unknown).partition(|at| mentions(*at, &PUBLIC));
    let found = if private.is_empty() && !has_address_column { public } else { private };
    match found[..] {
        [] => {}
        [at] => {
            let message = format!(
                "{} is taken as the address column because of its values",
                column_title(table, at)
            );
            table.notes.push((table.line, message));
            table.columns[at] = Column::Ip;
        }
        [first, second, ..] => {
            let first = column_title(table, first);
            let second = column_title(table, second);
            let both = format!("{first} and {second} both contain addresses");
            if has_address_column {
                let message = format!("{both}: hosts are scraped by name; name the right one `ip`");
                table.notes.push((table.line, message));
            } else {
                table.fault = Some(format!("{both}: name the one to scrape `ip`"));
            }
        }
    }
}

/// Whether a heading contains one of these words. Long words also match inside other words.
fn mentions(head: &str, words: &[&str]) -> bool {
    let head = head.to_lowercase();
    let is_in = |word: &&str| {
        let is_part = (word.len() > 5 || !word.is_ascii()) && head.contains(*word);
        is_part || head.split(|c: char| !c.is_alphanumeric()).any(|part| part == *word)
    };
    words.iter().any(is_in)
}

/// Whether a heading names an address other than the one to scrape.
pub(super) fn is_unrelated_address(head: &str) -> bool {
    mentions(head, &UNRELATED) || mentions(head, &PUBLIC)
}

/// Turns columns of gateway or management addresses into labels, if there is another IP column.
fn demote_unrelated_ips(table: &mut Table) {
    let ips = (0..table.columns.len()).filter(|at| table.columns[*at] == Column::Ip);
    let is_other = |at: &usize| {
        table.heads.get(*at).is_some_and(|head| is_unrelated_address(head) || head.contains("带外"))
    };
    let (others, own): (Vec<usize>, Vec<usize>) = ips.partition(is_other);
    for at in others.into_iter().filter(|_| !own.is_empty()) {
        // `网关IP` would give the label `ip`, which suggests the host's own address.
        let name = Some(label(&table.heads[at])).filter(|name| name != "ip");
        table.columns[at] = Column::Label(name.unwrap_or_default());
    }
}

/// Notes a first column that seems to have had merged cells, which are exported as empty below the first.
fn note_merged_cells(table: &mut Table) {
    if !matches!(table.columns.first(), Some(Column::Label(_))) {
        return;
    }
    let empty: Vec<u32> =
        table.rows.iter().filter(|row| !has(row, 0)).map(|row| row.line).collect();
    let begins = table.rows.first().is_some_and(|row| has(row, 0));
    if let (true, Some(line)) = (begins && empty.len() * 2 >= table.rows.len(), empty.first()) {
        let n_empty = empty.len();
        let n_rows = table.rows.len();
        let message = format!(
            "{} is empty in {n_empty} of {n_rows} rows: if cells were merged, write the value into \
             each of them",
            column_title(table, 0)
        );
        table.notes.push((*line, message));
    }
}

/// Whether a column without a head numbers the rows, as exports of tables do.
fn is_row_number(rows: &[Row], at: usize) -> bool {
    let numbers = rows.iter().map(|row| row.cells.get(at)?.parse().ok());
    let numbers: Option<Vec<u64>> = numbers.collect();
    numbers.is_some_and(|all| {
        all.first().is_some_and(|first| *first < 2)
            && all.windows(2).all(|pair| pair[0].checked_add(1) == Some(pair[1]))
    })
}

fn has(row: &Row, at: usize) -> bool {
    row.cells.get(at).is_some_and(|cell| !is_empty_cell(cell))
}

/// How many cells of a column satisfy `is`, and how many are not empty.
fn count_matching(rows: &[Row], at: usize, is: impl Fn(&str) -> bool) -> (usize, usize) {
    let filled = rows.iter().filter(|row| has(row, at));
    let good: Vec<bool> = filled.map(|row| is(&row.cells[at])).collect();
    (good.iter().filter(|it| **it).count(), good.len())
}

/// Whether nearly all values of a column are addresses.
fn has_addresses(rows: &[Row], at: usize) -> bool {
    is_most(count_matching(rows, at, is_address))
}

fn is_most((good, filled): (usize, usize)) -> bool {
    good > 0 && good * 10 >= filled * 9
}

fn column_title(table: &Table, at: usize) -> String {
    match table.heads.get(at) {
        Some(head) if !head.is_empty() => format!("`{head}`"),
        _ => format!("column {}", at + 1),
    }
}
