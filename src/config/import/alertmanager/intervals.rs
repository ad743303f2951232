//! `time_intervals`, and their older name `mute_time_intervals`.

use super::{
    names::Names,
    reader::{Reader, child_path},
};
use crate::report::put;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use watchkeep_admission::{code::Code, request::Put};
use watchkeep_model::{Kind, Name, spec, time_interval};

/// The file's time intervals, by the names that its routes use.
#[derive(Default)]
pub(super) struct Intervals {
    by_name: BTreeMap<String, Name>,
    names: Names,
    puts: Vec<Put>,
    always: Option<Name>,
}

pub(super) fn read(reader: &mut Reader, file: &Map<String, Value>) -> Intervals {
    let mut intervals =
        Intervals { names: reader.names(&[Kind::TimeInterval]), ..Intervals::default() };
    for field in ["mute_time_intervals", "time_intervals"] {
        let items = reader.list(field, file.get(field)).iter().enumerate();
        for (n, item) in items {
            intervals.read_one(reader, &child_path(field, n), item);
        }
    }
    intervals
}

impl Intervals {
    fn read_one(&mut self, reader: &mut Reader, path: &str, item: &Value) {
        let Some(fields) = reader.map(path, Some(item)) else { return };
        reader.known_fields(path, fields, &["name", "time_intervals"]);
        let name = reader.text(&child_path(path, "name"), fields.get("name")).unwrap_or_default();
        if name.is_empty() {
            reader.bad(path, "missing name in time interval");
            return;
        }
        if self.by_name.contains_key(&name) {
            reader.bad(path, format!("time interval `{name}` is not unique"));
            return;
        }
        let inner = child_path(path, "time_intervals");
        let listed = reader.list(&inner, fields.get("time_intervals"));
        let mut parts: Vec<_> = listed.iter().filter_map(Value::as_object).cloned().collect();
        if parts.len() < listed.len() {
            reader.bad(&inner, "every interval must be a map");
        }
        if parts.is_empty() {
            // Alertmanager accepts an empty list, which never matches. Neither does the year 1.
            parts.extend(json!({"years": ["1"]}).as_object().cloned());
        }
        let declared =
            spec::TimeInterval { title: String::new(), project: None, time_intervals: parts };
        for error in time_interval::read(&declared).err().into_iter().flatten() {
            reader.error(&child_path(path, &error.path), Code::BadValue, error.message);
        }
        let object_name = self.names.allocate(&name, "interval");
        let title = if object_name.as_str() == name { String::new() } else { name.clone() };
        let spec = spec::TimeInterval { title, ..declared };
        self.puts.push(put(Kind::TimeInterval, object_name.clone(), json!(spec)));
        self.by_name.insert(name, object_name);
    }

    /// Maps names in the file to object names. An unknown name is an error.
    pub(super) fn resolve(&self, reader: &mut Reader, path: &str, names: &[String]) -> Vec<String> {
        let mut found = Vec::new();
        for (n, name) in names.iter().enumerate() {
            match self.by_name.get(name) {
                Some(object_name) => found.push(object_name.to_string()),
                None => reader.error(
                    &child_path(path, n),
                    Code::MissingReference,
                    format!("undefined time interval `{name}` used in route"),
                ),
            }
        }
        found
    }

    /// An interval that always matches, to mute routes that should notify nobody.
    pub(super) fn always(&mut self) -> String {
        let names = &mut self.names;
        let puts = &mut self.puts;
        let name = self.always.get_or_insert_with(|| {
            let name = names.allocate("always", "always");
            let spec = json!({"title": "Always", "time_intervals": [{}]});
            puts.push(put(Kind::TimeInterval, name.clone(), spec));
            name
        });
        name.to_string()
    }

    /// The objects for the intervals that the file declares.
    pub(super) fn declared(&self) -> Vec<Name> {
        self.by_name.values().cloned().collect()
    }

    pub(super) fn into_puts(self) -> Vec<Put> {
        self.puts
    }
}
