//! Ansible inventories, in which a host is listed once for each of its groups.

use super::{Notes, lines::Line};
use crate::form::{find, get, pairs, text};
use std::{collections::HashMap, net::Ipv6Addr, ops::RangeInclusive};
use watchkeep_admission::document::raw::{Raw, RawValue};

/// The ports that Prometheus allocates to exporters.
const EXPORTER_PORTS: RangeInclusive<u16> = 9100..=9999;

/// The current section of an INI inventory.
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

    /// The group to use as a label, if any.
    pub(super) fn group(&self) -> Option<String> {
        match self {
            Self::Hosts(group) => own_group(group),
            Self::None | Self::Other => None,
        }
    }
}

/// `None` for Ansible's implicit groups.
fn own_group(name: &str) -> Option<String> {
    Some(name.to_owned()).filter(|name| !["all", "ungrouped"].contains(&name.as_str()))
}

/// Merges the lines of each host from all of its groups.
pub(super) fn merged(lines: Vec<Line>, notes: &mut Notes) -> Vec<Line> {
    let mut kept: Vec<Line> = Vec::new();
    let mut positions: HashMap<String, usize> = HashMap::new();
    for line in lines {
        let Some(name) = line.words.first().cloned() else { continue };
        let Some(at) = positions.get(&name).copied() else {
            positions.insert(name, kept.len());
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

/// To Ansible, the port behind a host is that of SSH. Other lists have `[groups]` too, so unless the
/// file is surely Ansible's, the port of an exporter stays.
pub(super) fn remove_ssh_ports(lines: &mut [Line], is_ansible: bool, notes: &mut Notes) {
    for line in lines {
        let Some(word) = line.words.first_mut() else { continue };
        let Some((host, port)) = word.rsplit_once(':') else { continue };
        let Ok(port) = port.parse::<u16>() else { continue };
        let is_exporter = !is_ansible && EXPORTER_PORTS.contains(&port) && port % 100 != 22;
        if is_exporter || word.contains('/') || word.parse::<Ipv6Addr>().is_ok() {
            continue;
        }
        let message =
            format!("{host}: in an inventory, {port} is the port of SSH and is not scraped");
        notes.push((line.number, message));
        *word = host.to_owned();
    }
}

/// Whether a text has lines that only an Ansible inventory has.
pub(super) fn is_ansible_inventory(text: &str) -> bool {
    text.lines().any(|line| {
        let mut variables = line.split(' ').skip(1);
        Section::of(line.trim()) == Some(Section::Other)
            || variables.any(|word| word.starts_with("ansible_") && word.contains('='))
    })
}

/// Whether a text may be an inventory in YAML: `hosts:` below a group.
pub(crate) fn may_be_inventory(text: &str) -> bool {
    text.lines().any(|line| line.starts_with([' ', '\t']) && line.trim() == "hosts:")
}

/// The hosts of a YAML inventory, or of the output of `ansible-inventory --list`, which has `_meta` and
/// lists of names.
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
            lines.extend(
                hosts.iter().filter_map(|it| Some(of_host(&text(it)?, it, own_group(name)))),
            );
        }
        _ => {}
    }
    for (name, value) in find(value, "children").map_or(&[][..], pairs) {
        group(name, value, has_lists, lines);
    }
}

/// Takes only the address from the variables, because others may hold passwords.
fn of_host(name: &str, vars: &Raw, group: Option<String>) -> Line {
    let address = ["ansible_host", "ansible_ssh_host"].iter().find_map(|key| get(vars, key));
    let address = address.map(|address| format!("ansible_host={address}"));
    let words = [name.to_owned()].into_iter().chain(address).collect();
    Line { number: vars.place.0, words, is_list: false, group, is_setting: false }
}
