//! What other programs know of hosts: Ansible's inventories, in which a host stands in each of its
//! groups, and exports of Zabbix.

use super::{
    lines::Line,
    table::{self, Record, Table},
};
use crate::form::{find, get};
use std::collections::HashMap;
use watchkeep_admission::document::raw::{Raw, RawValue};

/// Where in an inventory of lines we are.
#[derive(Debug, PartialEq)]
pub(super) enum Section {
    None,
    Hosts(String),
    /// `[web:vars]`, `[web:children]`
    Other,
}

impl Section {
    pub(super) fn of(text: &str) -> Option<Self> {
        let inside = text.strip_prefix('[')?.strip_suffix(']')?;
        let is_name = inside.starts_with(|c: char| c.is_alphabetic() || c == '_')
            && !inside.contains([',', ' ', '"']);
        if !is_name {
            return None;
        }
        match inside.split_once(':') {
            Some((_, "vars" | "children")) => Some(Self::Other),
            Some(_) => None,
            None => Some(Self::Hosts(inside.to_owned())),
        }
    }

    /// The group that says something of the hosts in it.
    pub(super) fn group(&self) -> Option<String> {
        match self {
            Self::Hosts(group) => own_group(group),
            Self::None | Self::Other => None,
        }
    }
}

/// Every host is in these.
fn own_group(name: &str) -> Option<String> {
    Some(name.to_owned()).filter(|name| !["all", "ungrouped"].contains(&name.as_str()))
}

/// One line a host, with what each of its groups says of it.
pub(super) fn merged(lines: Vec<Line>, notes: &mut Vec<(u32, String)>) -> Vec<Line> {
    let mut kept: Vec<Line> = Vec::new();
    let mut places: HashMap<String, usize> = HashMap::new();
    for line in lines {
        let Some(name) = line.words.first().cloned() else { continue };
        let Some(at) = places.get(&name).copied() else {
            places.insert(name, kept.len());
            kept.push(line);
            continue;
        };
        let first = &mut kept[at];
        first.words.extend(line.words.into_iter().skip(1));
        let Some(one) = first.group.clone() else {
            first.group = line.group;
            continue;
        };
        if let Some(other) = line.group.filter(|other| *other != one) {
            let message = format!("{name} is also in the group {other}: its label says {one}");
            notes.push((line.number, message));
        }
    }
    kept
}

/// Whether a text may be an inventory in YAML: `hosts:` below a group.
pub(crate) fn may_be_one(text: &str) -> bool {
    text.lines().any(|line| line.starts_with([' ', '\t']) && line.trim() == "hosts:")
}

/// The hosts of an inventory in YAML, or as `ansible-inventory --list` says it: with `_meta`, and lists
/// of names.
pub(super) fn hosts(inventory: &Raw) -> Vec<Line> {
    let mut lines: Vec<Line> = Vec::new();
    let meta = find(inventory, "_meta");
    let known = meta.and_then(|it| find(it, "hostvars"));
    lines.extend(known.map_or(&[][..], pairs).iter().map(|(host, vars)| of_host(host, vars, None)));
    for (name, value) in pairs(inventory).iter().filter(|(name, _)| name != "_meta") {
        group(name, value, meta.is_some(), &mut lines);
    }
    lines
}

fn group(name: &str, value: &Raw, has_lists: bool, lines: &mut Vec<Line>) {
    match find(value, "hosts").map(|hosts| &hosts.value) {
        Some(RawValue::Map(hosts)) => {
            lines.extend(hosts.iter().map(|(host, vars)| of_host(host, vars, own_group(name))));
        }
        Some(RawValue::List(hosts)) if has_lists => {
            let names = hosts.iter().filter_map(|host| match &host.value {
                RawValue::Text(text) | RawValue::Bare(text) => Some((text, host)),
                _ => None,
            });
            lines.extend(names.map(|(text, host)| of_host(text, host, own_group(name))));
        }
        _ => {}
    }
    for (name, value) in find(value, "children").map_or(&[][..], pairs) {
        group(name, value, has_lists, lines);
    }
}

/// Of the variables only the address: others may be anything, passwords among them.
fn of_host(name: &str, vars: &Raw, group: Option<String>) -> Line {
    let address = ["ansible_host", "ansible_ssh_host"].iter().find_map(|key| get(vars, key));
    let address = address.map(|address| format!("ansible_host={address}"));
    let words = [name.to_owned()].into_iter().chain(address).collect();
    Line { number: vars.place.0, words, is_list: false, group }
}

/// The hosts of what Zabbix exports. Ports are those of its agent, which has no metrics for us.
pub(super) fn zabbix(export: &Raw) -> Option<Table> {
    let hosts = list(export, "hosts");
    let records: Vec<Record> = hosts.iter().map(of_zabbix).collect();
    let mut table = table::of_records(&records)?;
    let message = "of hosts from Zabbix, the name, the address and the first group are imported";
    table.notes.push((hosts.first().map_or(0, |host| host.place.0), message.to_owned()));
    Some(table)
}

fn of_zabbix(host: &Raw) -> Record {
    let interfaces = list(host, "interfaces");
    let said =
        |key: &str| interfaces.iter().find_map(|it| get(it, key).filter(|it| !it.is_empty()));
    let by_name = said("useip").is_some_and(|it| ["NO", "0"].contains(&it.as_str()));
    let address = if by_name { said("dns").or_else(|| said("ip")) } else { said("ip") };
    let group = list(host, "groups").first().and_then(|group| get(group, "name"));
    let fields = [("hostname", get(host, "host")), ("address", address), ("group", group)];
    let fields = fields.map(|(name, value)| (name.to_owned(), value.unwrap_or_default()));
    Record { line: host.place.0, fields: fields.into() }
}

fn pairs(value: &Raw) -> &[(String, Raw)] {
    match &value.value {
        RawValue::Map(pairs) => pairs,
        _ => &[],
    }
}

fn list<'r>(value: &'r Raw, key: &str) -> &'r [Raw] {
    match find(value, key).map(|it| &it.value) {
        Some(RawValue::List(items)) => items,
        _ => &[],
    }
}
