//! Hosts as several lines each: `Name : web01` as PowerShell lists them, object files of Nagios and
//! Icinga, the configuration of ssh.

use super::{
    address::looks_like_address,
    by_values::{is_address, is_unrelated_address},
    entry::unquoted,
    heads::{Column, column},
    table::{self, Record, Table},
};
use std::collections::BTreeSet;

/// The hosts of a text, where it has any in one of these forms.
pub(super) fn read(text: &str) -> Option<Table> {
    let Some(records) = objects(text).or_else(|| ssh(text)) else {
        return fields(text).and_then(|records| table::of_records(&records));
    };
    let mut table = table::of_records(&records)?;
    let message = "the name, address and group of each host are imported";
    table.notes.push((records.first().map_or(0, |record| record.line), message.to_owned()));
    Some(table)
}

/// `define host { … }` of Nagios, `object Host "web01" { … }` of Icinga.
fn objects(text: &str) -> Option<Vec<Record>> {
    let mut records = Vec::new();
    let mut current = None::<Record>;
    let mut depth = 0_usize;
    for (line, number) in text.lines().map(str::trim).zip(1_u32..) {
        if let Some(name) = object_start(line) {
            current = Some(Record { line: number, fields: vec![field("hostname", name)] });
            depth = 1;
            continue;
        }
        let Some(record) = &mut current else { continue };
        let end = line.find(|c: char| c.is_whitespace() || c == '=').unwrap_or(line.len());
        let value = line[end..].trim_start_matches([' ', '\t', '=']);
        let value = unquoted(value.split(';').next().unwrap_or_default());
        match &line[..end] {
            "host_name" if depth == 1 => record.fields[0].1 = value.to_owned(),
            "address" if depth == 1 => record.fields.push(field("address", value)),
            "hostgroups" if depth == 1 => record.fields.push(field("group", value)),
            _ => {}
        }
        depth = (depth + line.matches('{').count()).saturating_sub(line.matches('}').count());
        if depth == 0 {
            // Skip templates, which have no host name.
            records.extend(current.take().filter(|record| !record.fields[0].1.is_empty()));
        }
    }
    (!records.is_empty()).then_some(records)
}

/// If a host object begins in this line, its name. Empty for Nagios, which has the name inside.
fn object_start(line: &str) -> Option<&str> {
    let head = line.strip_suffix('{')?.trim_end();
    if head.split_whitespace().eq(["define", "host"]) {
        return Some("");
    }
    head.strip_prefix("object Host ").map(unquoted)
}

/// `Host web01` with its `HostName 10.0.0.5` below.
fn ssh(text: &str) -> Option<Vec<Record>> {
    let mut records: Vec<Record> = Vec::new();
    for (line, number) in text.lines().map(str::trim).zip(1_u32..) {
        let end = line.find([' ', '\t', '=']).unwrap_or(line.len());
        let value = unquoted(line[end..].trim_start_matches([' ', '\t', '=']));
        match line[..end].to_ascii_lowercase().as_str() {
            // Patterns are not hosts.
            key @ ("host" | "match") => {
                let name = value.split_whitespace().next().filter(|_| key == "host").unwrap_or("*");
                records.push(Record { line: number, fields: vec![field("hostname", name)] });
            }
            "hostname" => {
                if let Some(record) = records.last_mut() {
                    record.fields.push(field("address", value));
                }
            }
            _ => {}
        }
    }
    let is_host = |record: &Record| record.fields.len() > 1 && !record.fields[0].1.contains('*');
    records.retain(is_host);
    (!records.is_empty()).then_some(records)
}

/// `IP : 10.0.0.5`, the lines of a host together. Every line of the text has to be like that.
fn fields(text: &str) -> Option<Vec<Record>> {
    let mut records: Vec<Record> = Vec::new();
    let mut is_open = false;
    for (line, number) in text.lines().map(str::trim).zip(1_u32..) {
        if line.is_empty() {
            is_open = false;
            continue;
        }
        let (key, value) = line.split_once([':', '：'])?;
        let is_apart = value.is_empty() || value.starts_with([' ', '\t']) || line.contains('：');
        let key = key.trim();
        let value = value.trim();
        if !is_apart || key.is_empty() || looks_like_address(key) || value.contains(": ") {
            return None;
        }
        // `web01: 10.0.0.5` is a line of a plain list, not a field.
        let is_unknown = matches!(column(key), Column::Label(_) | Column::Nameless);
        if is_unknown && is_address(value) && !is_unrelated_address(key) {
            return None;
        }
        let is_again = |record: &Record| record.fields.iter().any(|(name, _)| name == key);
        if !is_open || records.last().is_some_and(is_again) {
            records.push(Record { line: number, fields: Vec::new() });
            is_open = true;
        }
        records.last_mut()?.fields.push(field(key, value));
    }
    are_hosts(&records, text).then_some(records)
}

/// Configurations in YAML have the same lines, but at several depths, and mention a host or two.
fn are_hosts(records: &[Record], text: &str) -> bool {
    let depth = |line: &str| line.len() - line.trim_start_matches([' ', '\t', '-']).len();
    let lines = || text.lines().filter(|line| !line.trim().is_empty());
    let with_value = lines().filter(|line| !line.trim_end().ends_with(':'));
    let is_flat = with_value.map(depth).collect::<BTreeSet<_>>().len() == 1;
    let has_host = |record: &&Record| {
        record.fields.iter().any(|(name, value)| {
            let is_named = matches!(column(name), Column::Address | Column::Ip | Column::Host);
            is_named && !value.is_empty() && (records.len() > 1 || is_address(value))
        })
    };
    let is_section =
        records.len() == 1 && lines().map(depth).any(|it| it > 0) && !text.contains("- ");
    is_flat
        && !is_section
        && records.iter().any(|record| record.fields.len() > 1)
        && records.iter().filter(has_host).count() * 2 >= records.len()
}

fn field(name: &str, value: &str) -> (String, String) {
    (name.to_owned(), value.to_owned())
}
