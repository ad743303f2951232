//! What the values of a table say where its heads do not: which column has the addresses, which one
//! numbers the rows, which row is no host.

use super::{
    address::{Place, place_like, places, port_of, url},
    entry::{is_nothing, several},
    heads::{Column, label},
    table::{HEAD_WITHIN, Row, Table, filled, have_hosts, is_ruled},
};
use std::net::IpAddr;

/// Addresses that a host has to do with and that are not its own, and numbers that look like some.
const ASIDE: [&str; 25] = [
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

/// Addresses that a host has for others: only where nothing else says where it is.
const OUTSIDE: [&str; 7] = ["public", "external", "floating", "wan", "nat", "公网", "外网"];

/// What begins a row of sums.
const SUMS: [&str; 11] = [
    "total", "totals", "sum", "summe", "gesamt", "somme", "suma", "totale", "合计", "总计", "小计",
];

/// Whether a cell is surely where something listens. Not so a URL: in inventories it is as often that
/// of a page about the host.
pub(super) fn is_address(cell: &str) -> bool {
    let is_one = |text: &String| {
        if text.contains("://") {
            return false;
        }
        match url(text) {
            Some(url) => url.is_ok_and(|url| is_sure(&url.place)),
            None => places(text).is_ok_and(|places| {
                // More than one behind a slash are those of a network.
                places.iter().all(is_sure) && (places.len() == 1 || !text.contains('/'))
            }),
        }
    };
    let parts = several(cell);
    !parts.is_empty() && parts.iter().all(is_one)
}

/// An IP that is no mask, or a name with a port that is no version: `postgres:15`.
fn is_sure(place: &Place) -> bool {
    match place.ip() {
        Some(IpAddr::V4(ip)) => !ip.is_unspecified() && ip.octets()[0] != 255,
        Some(IpAddr::V6(_)) => true,
        None => place.port.is_some_and(|port| port >= 80),
    }
}

/// The row above the first addresses, where its cells are words: heads that nobody knows.
pub(super) fn head(rows: &[Row]) -> Option<usize> {
    let has_one = |row: &Row| row.cells.iter().any(|cell| is_address(cell));
    let first = rows.iter().take(HEAD_WITHIN + 1).position(has_one)?;
    let at = rows[..first].iter().rposition(|row| !is_ruled(row))?;
    let names: Vec<&String> = rows[at].cells.iter().filter(|cell| !cell.is_empty()).collect();
    let are_heads = names.iter().any(|name| is_title(name))
        && !names.iter().any(|name| place_like(name) || port_of(name).is_some())
        && !have_hosts(&rows[..at], names.len() == 1);
    let below = &rows[first..];
    let is_above = |column: usize| {
        let (good, filled) = share(below, column, is_address);
        // A list has lines that are no cells: its own reader knows more of them.
        if names.len() == 1 { good == filled && good > 0 } else { is_most((good, filled)) }
    };
    let mut columns = (0..rows[at].cells.len()).filter(|column| has(&rows[at], *column));
    (are_heads && columns.any(is_above)).then_some(at)
}

/// Whether a text is words, as a head or a title, and no host.
fn is_title(text: &str) -> bool {
    let has_blank = text.contains(char::is_whitespace);
    text.chars().any(char::is_alphabetic)
        && !text.contains([',', ';', '|', '=', ':', '：', '[', '{', '"', '`', '@'])
        && !text.starts_with(['#', '/', '>', '-', '*', '•'])
        && !text.split_whitespace().any(place_like)
        && (has_blank || !text.contains(|c: char| c.is_ascii_digit() || c == '.'))
}

/// Why a row below heads is no host: it adds up the others, or is a heading between them.
pub(super) fn no_host(row: &Row, columns: usize) -> Option<String> {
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

/// Finds the column of the addresses where no head names it, and says what was decided.
pub(super) fn settle(table: &mut Table) {
    for at in 0..table.columns.len() {
        if table.columns[at] == Column::Nameless && counts(&table.rows, at) {
            table.columns[at] = Column::Count;
        }
    }
    holes(table);
    of_others(table);
    let of = |wanted: &[Column]| -> Vec<usize> {
        (0..table.columns.len()).filter(|at| wanted.contains(&table.columns[*at])).collect()
    };
    let (ips, named) = (of(&[Column::Ip]), of(&[Column::Address, Column::Host, Column::Name]));
    let says_where = !of(&[Column::Address, Column::Host]).is_empty();
    if let [first, second, ..] = ips[..]
        && table.rows.iter().any(|row| has(row, first) && has(row, second))
    {
        let (first, second) = (called(table, first), called(table, second));
        let message = format!("{first} and {second} both contain addresses: the first is scraped");
        table.notes.push((table.line, message));
    }
    let says = |cell: &str| is_address(cell) || place_like(cell);
    if !ips.is_empty() || named.iter().any(|at| is_most(share(&table.rows, *at, says))) {
        return;
    }
    let speaks_of =
        |at: usize, words: &[&str]| table.heads.get(at).is_some_and(|head| speaks_of(head, words));
    let is_unknown = |at: &usize| {
        matches!(table.columns[*at], Column::Label(_) | Column::Nameless)
            && has_addresses(&table.rows, *at)
            && !speaks_of(*at, &ASIDE)
    };
    let (outside, inside): (Vec<usize>, Vec<usize>) =
        (0..table.columns.len()).filter(is_unknown).partition(|at| speaks_of(*at, &OUTSIDE));
    let found = if inside.is_empty() && !says_where { outside } else { inside };
    match found[..] {
        [] => {}
        [at] => {
            let message = format!(
                "{} is taken as the address column because of its values",
                called(table, at)
            );
            table.notes.push((table.line, message));
            table.columns[at] = Column::Ip;
        }
        [first, second, ..] => {
            let (first, second) = (called(table, first), called(table, second));
            let both = format!("{first} and {second} both contain addresses");
            if says_where {
                let message = format!("{both}: hosts are scraped by name; name the right one `ip`");
                table.notes.push((table.line, message));
            } else {
                table.fault = Some(format!("{both}: name the one to scrape `ip`"));
            }
        }
    }
}

/// Whether a head has one of these words; longer ones also as a part of another.
fn speaks_of(head: &str, words: &[&str]) -> bool {
    let head = head.to_lowercase();
    let is_in = |word: &&str| {
        let is_part = (word.len() > 5 || !word.is_ascii()) && head.contains(*word);
        is_part || head.split(|c: char| !c.is_alphanumeric()).any(|part| part == *word)
    };
    words.iter().any(is_in)
}

/// Other addresses than that of the host, as a field of it.
pub(super) fn is_aside(head: &str) -> bool {
    speaks_of(head, &ASIDE) || speaks_of(head, &OUTSIDE)
}

/// The address of a gateway, or of what manages a machine, is not that of the host where there is another one.
fn of_others(table: &mut Table) {
    let ips = (0..table.columns.len()).filter(|at| table.columns[*at] == Column::Ip);
    let is_other = |at: &usize| {
        table.heads.get(*at).is_some_and(|head| is_aside(head) || head.contains("带外"))
    };
    let (others, own): (Vec<usize>, Vec<usize>) = ips.partition(is_other);
    for at in others.into_iter().filter(|_| !own.is_empty()) {
        // `网关IP` has no other letters, and `ip` would be said of the host.
        let name = Some(label(&table.heads[at])).filter(|name| name != "ip");
        table.columns[at] = Column::Label(name.unwrap_or_default());
    }
}

/// Notes a column whose cells were merged, which come out empty below the first.
fn holes(table: &mut Table) {
    if !matches!(table.columns.first(), Some(Column::Label(_))) {
        return;
    }
    let empty: Vec<u32> =
        table.rows.iter().filter(|row| !has(row, 0)).map(|row| row.line).collect();
    let begins = table.rows.first().is_some_and(|row| has(row, 0));
    if let (true, Some(line)) = (begins && empty.len() * 2 >= table.rows.len(), empty.first()) {
        let (n_empty, n_rows) = (empty.len(), table.rows.len());
        let message = format!(
            "{} is empty in {n_empty} of {n_rows} rows: if cells were merged, write the value into \
             each of them",
            called(table, 0)
        );
        table.notes.push((*line, message));
    }
}

/// Whether a column without a head numbers the rows, as exports of tables do.
fn counts(rows: &[Row], at: usize) -> bool {
    let numbers = rows.iter().map(|row| row.cells.get(at)?.parse().ok());
    let numbers: Option<Vec<u64>> = numbers.collect();
    numbers.is_some_and(|all| {
        all.first().is_some_and(|first| *first < 2)
            && all.windows(2).all(|pair| pair[0].checked_add(1) == Some(pair[1]))
    })
}

fn has(row: &Row, at: usize) -> bool {
    row.cells.get(at).is_some_and(|cell| !is_nothing(cell))
}

/// How many cells of a column are what is asked for, and how many are anything.
fn share(rows: &[Row], at: usize, is: impl Fn(&str) -> bool) -> (usize, usize) {
    let filled = rows.iter().filter(|row| has(row, at));
    let good: Vec<bool> = filled.map(|row| is(&row.cells[at])).collect();
    (good.iter().filter(|it| **it).count(), good.len())
}

/// Whether nearly all that a column has are addresses.
fn has_addresses(rows: &[Row], at: usize) -> bool {
    is_most(share(rows, at, is_address))
}

fn is_most((good, filled): (usize, usize)) -> bool {
    good > 0 && good * 10 >= filled * 9
}

fn called(table: &Table, at: usize) -> String {
    match table.heads.get(at) {
        Some(head) if !head.is_empty() => format!("`{head}`"),
        _ => format!("column {}", at + 1),
    }
}
