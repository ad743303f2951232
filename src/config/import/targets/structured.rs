//! Lists in JSON and YAML: Prometheus' `file_sd`, plain lists, and what an inventory exports.

use super::{
    List,
    by_values::{is_address, is_unrelated_address},
    entry::{self, Entry, unquoted},
    heads::{Column, column},
    inventory, likeness, lines, netbox,
    table::{self, Record},
    zabbix,
};
use crate::form::{find, list, pairs};
use watchkeep_admission::document::raw::{Raw, RawValue};
use watchkeep_model::label::Labels;

/// Keys under which APIs and people put a list of hosts.
const LIST_KEYS: [&str; 14] = [
    "data",
    "result",
    "results",
    "items",
    "list",
    "rows",
    "records",
    "value",
    "hosts",
    "servers",
    "nodes",
    "instances",
    "machines",
    "devices",
];

/// The hosts that a value lists; `None` if it is not a list of hosts.
pub(super) fn read(value: &Raw, by_name: bool) -> Option<List> {
    if let Some(devices) = netbox::devices(value, by_name) {
        return Some(devices);
    }
    match &value.value {
        RawValue::List(items) => of_list(items, by_name),
        RawValue::Map(pairs) if pairs.iter().any(|(key, _)| key == "targets") => {
            of_list(std::slice::from_ref(value), by_name)
        }
        RawValue::Map(_) => {
            if let Some(export) = find(value, "zabbix_export") {
                return Some(zabbix::hosts(export, by_name));
            }
            let mut hosts = inventory::hosts(value);
            if hosts.is_empty() {
                return wrapped(value, by_name);
            }
            let mut notes = Vec::new();
            inventory::remove_ssh_ports(&mut hosts, true, &mut notes);
            let hosts = inventory::merged(hosts, &mut notes);
            Some(lines::entries(hosts, notes))
        }
        _ => None,
    }
}

/// `{"data": [...]}`, as inventories respond. Many configurations have one list too, so under another
/// key it must have addresses, or records with host names.
fn wrapped(value: &Raw, by_name: bool) -> Option<List> {
    let mut lists = pairs(value)
        .iter()
        .filter(|(_, it)| matches!(&it.value, RawValue::List(items) if !items.is_empty()));
    let ((key, only), None) = (lists.next()?, lists.next()) else { return None };
    let fields = list(value, key).first().map_or(&[][..], pairs);
    let list = read(only, by_name)?;
    let has_host_field =
        fields.iter().any(|(name, _)| matches!(column(name), Column::Ip | Column::Host));
    let n_addresses =
        list.0.iter().filter(|it| it.addresses.iter().any(|it| is_address(it))).count();
    let has_hosts =
        has_host_field || (n_addresses * 2 >= list.0.len() && !is_unrelated_address(key));
    (LIST_KEYS.contains(&key.to_lowercase().as_str()) || has_hosts).then_some(list)
}

fn of_list(items: &[Raw], by_name: bool) -> Option<List> {
    let is = |wanted: fn(&RawValue) -> bool| {
        !items.is_empty() && items.iter().all(|it| wanted(&it.value))
    };
    if is(|it| matches!(it, RawValue::Map(pairs) if pairs.iter().any(|(key, _)| key == "targets")))
    {
        return Some((items.iter().map(of_file_sd).collect(), Vec::new()));
    }
    if is(|it| matches!(it, RawValue::Text(_))) {
        let texts: Vec<String> =
            items.iter().map(|it| text(&it.value).unwrap_or_default()).collect();
        if !likeness::is_list_of_hosts(&texts.join("\n")) {
            return None;
        }
        let mut entries = Vec::new();
        let mut notes = Vec::new();
        for (item, text) in items.iter().zip(texts) {
            let (found, line_notes) = lines::read(&text);
            entries.extend(found.into_iter().map(|it| Entry { line: item.place.0, ..it }));
            notes.extend(line_notes.into_iter().map(|(_, text)| (item.place.0, text)));
        }
        return Some((entries, notes));
    }
    if is(|it| matches!(it, RawValue::Map(_))) {
        let records: Vec<Record> = items.iter().map(record).collect();
        return table::of_records(&records).map(|table| entry::of_table(&table, by_name));
    }
    None
}

/// One entry of Prometheus' own list: its targets belong together.
fn of_file_sd(item: &Raw) -> Entry {
    let mut entry = Entry { line: item.place.0, is_group: true, ..Entry::default() };
    let RawValue::Map(pairs) = &item.value else { return entry };
    for (key, value) in pairs {
        match (key.as_str(), &value.value) {
            ("targets", RawValue::List(items)) => {
                entry.addresses = items.iter().filter_map(|it| text(&it.value)).collect();
            }
            ("targets", one) => entry.addresses = text(one).into_iter().collect(),
            ("labels", RawValue::Map(labels)) => {
                let each = labels
                    .iter()
                    .map(|(name, value)| (name.clone(), text(&value.value).unwrap_or_default()));
                let mut labels: Labels = each.collect();
                // These labels choose the target's job and project.
                entry.job = labels.remove("job");
                entry.project = labels.remove("project");
                entry.labels = labels;
            }
            ("labels", RawValue::Null) => {}
            _ => {
                entry.fault =
                    Some(format!("`{key}` is unknown here: an entry has `targets` and `labels`"));
            }
        }
    }
    if entry.addresses.is_empty() {
        entry.fault.get_or_insert_with(|| "this entry has no targets".to_owned());
    }
    entry
}

/// A map as a host with its fields.
fn record(item: &Raw) -> Record {
    let field =
        |(name, value): &(String, Raw)| (name.clone(), text(&value.value).unwrap_or_default());
    Record { line: item.place.0, fields: pairs(item).iter().map(field).collect() }
}

/// A value in one cell.
fn text(value: &RawValue) -> Option<String> {
    match value {
        RawValue::Null => None,
        RawValue::Text(text) | RawValue::Bare(text) => Some(unquoted(text).to_owned()),
        RawValue::List(items) => {
            let texts: Vec<String> = items.iter().filter_map(|it| text(&it.value)).collect();
            Some(texts.join(","))
        }
        RawValue::Map(pairs) => {
            let pair =
                |(name, value): &(String, Raw)| Some(format!("{name}=\"{}\"", text(&value.value)?));
            Some(pairs.iter().filter_map(pair).collect::<Vec<_>>().join(","))
        }
    }
}
