//! Lists in JSON and YAML: Prometheus' `file_sd`, plain lists, and what an inventory exports.

use super::{
    entry::{self, Entry, unquoted},
    inventory, lines,
    table::{self, Record, Table},
};
use crate::form::find;
use watchkeep_admission::document::raw::{Raw, RawValue};
use watchkeep_model::label::Labels;

/// A value that may hold targets.
pub(crate) enum List {
    Entries(Vec<Entry>, Vec<(u32, String)>),
    Table(Table),
}

/// What a value lists; `None` where it is nothing of the kind.
pub(crate) fn read(value: &Raw) -> Option<List> {
    match &value.value {
        RawValue::List(items) => of_list(items),
        RawValue::Map(pairs) if pairs.iter().any(|(key, _)| key == "targets") => {
            of_list(std::slice::from_ref(value))
        }
        RawValue::Map(pairs) => {
            if let Some(export) = find(value, "zabbix_export") {
                return inventory::zabbix(export).map(List::Table);
            }
            let hosts = inventory::hosts(value);
            if !hosts.is_empty() {
                let mut notes = Vec::new();
                let hosts = inventory::merged(hosts, &mut notes);
                let (entries, notes) = lines::entries(hosts, notes);
                return Some(List::Entries(entries, notes));
            }
            // `{"data": [...]}`, as inventories answer.
            let mut lists = pairs
                .iter()
                .filter(|(_, it)| matches!(&it.value, RawValue::List(items) if !items.is_empty()));
            match (lists.next(), lists.next()) {
                (Some((_, only)), None) => read(only),
                _ => None,
            }
        }
        _ => None,
    }
}

fn of_list(items: &[Raw]) -> Option<List> {
    let is = |wanted: fn(&RawValue) -> bool| {
        !items.is_empty() && items.iter().all(|it| wanted(&it.value))
    };
    if is(|it| matches!(it, RawValue::Map(pairs) if pairs.iter().any(|(key, _)| key == "targets")))
    {
        return Some(List::Entries(items.iter().map(of_file_sd).collect(), Vec::new()));
    }
    if is(|it| matches!(it, RawValue::Text(_))) {
        let (mut entries, mut notes) = (Vec::new(), Vec::new());
        for item in items {
            let (found, said) = lines::read(&text(&item.value).unwrap_or_default());
            entries.extend(found.into_iter().map(|it| Entry { line: item.place.0, ..it }));
            notes.extend(said.into_iter().map(|(_, text)| (item.place.0, text)));
        }
        return Some(List::Entries(entries, notes));
    }
    if is(|it| matches!(it, RawValue::Map(_))) {
        let records: Vec<Record> = items.iter().map(record).collect();
        return table::of_records(&records).map(List::Table);
    }
    None
}

/// One entry of Prometheus' own list: its targets belong together.
fn of_file_sd(item: &Raw) -> Entry {
    let mut entry = Entry { line: item.place.0, is_one: true, ..Entry::default() };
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
                // They steer where the target goes.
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

fn pairs(item: &Raw) -> &[(String, Raw)] {
    match &item.value {
        RawValue::Map(pairs) => pairs,
        _ => &[],
    }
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

/// The entries of a table, wherever it came from.
pub(crate) fn entries(list: List, by_name: bool) -> (Vec<Entry>, Vec<(u32, String)>) {
    match list {
        List::Entries(entries, notes) => (entries, notes),
        List::Table(table) => entry::of_table(&table, by_name),
    }
}
