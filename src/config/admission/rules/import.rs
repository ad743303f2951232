//! A Prometheus rule file → one `rule-group` object per group, in one project.
//!
//! Accepts and rejects the same files as `promtool check rules`, with line and column in errors. Only the
//! structure is checked here. Planning checks expressions, durations, labels and templates, with the
//! positions that are recorded here.

use super::{group_name, home, yaml::Reader};
use crate::{
    code::Code,
    document::{
        Parsed, Positions,
        raw::{self, Raw},
    },
    field_error::FieldError,
    request::{Expect, Put},
};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use watchkeep_model::{Kind, Name, cluster::DeclaredState, resource::Declared, spec::RuleGroup};

const GROUP_FIELDS: &str = "name, interval, limit, query_offset, labels or rules";
const RULE_FIELDS: &str = "alert, record, expr, for, keep_firing_for, labels or annotations";

/// Reads a rule file for `project`, whose groups in `state` are recognised again.
#[must_use]
pub fn import(text: &str, project: &str, state: &DeclaredState) -> Parsed {
    let (groups, errors) = groups(text);
    let mut parsed = Parsed { errors, ..Parsed::default() };
    declare(groups, project, state, &mut parsed);
    parsed
}

/// Like [`import`], for authors who may declare shared rules: general groups become shared.
#[must_use]
pub fn import_general(text: &str, project: &str, state: &DeclaredState) -> Parsed {
    let (groups, errors) = groups(text);
    let mut parsed = Parsed { errors, ..Parsed::default() };
    let is_own = |group: &Group| !home::of(group, Some(project), state).is_empty();
    let (own, general): (Vec<_>, Vec<_>) = groups.into_iter().partition(is_own);
    declare(own, project, state, &mut parsed);
    let mut with_own = state.clone();
    parsed.puts.iter().for_each(|put| with_own.suppose(&put.declared));
    declare(general, "", &with_own, &mut parsed);
    parsed
}

fn groups(text: &str) -> (Vec<Group>, Vec<FieldError>) {
    match raw::parse(text) {
        Ok(documents) => read(documents),
        Err(error) => (Vec::new(), vec![error]),
    }
}

fn declare(groups: Vec<Group>, project: &str, state: &DeclaredState, parsed: &mut Parsed) {
    let own: Vec<String> = groups.iter().map(|group| group.name.clone()).collect();
    let names = group_name::assign(&own, project, state);
    let mut reader = Reader::default();
    for (group, name) in groups.into_iter().zip(names) {
        match name {
            Some(name) => parsed.puts.push(group.into_put(name, project, state)),
            None => {
                let message = "there is no free name for this group; rename it";
                reader.error(&group.path, Code::BadName, message, group.place);
            }
        }
    }
    parsed.errors.extend(reader.errors);
}

/// The groups of a rule file as it was read, and what is wrong with it.
pub fn read(documents: Vec<Raw>) -> (Vec<Group>, Vec<FieldError>) {
    let mut reader = Reader::default();
    let groups = file(&mut reader, documents);
    (groups, reader.errors)
}

/// Whether a YAML text is a rule file rather than declared objects.
#[must_use]
pub fn is_rule_file(text: &str) -> bool {
    use crate::document::raw::RawValue;
    raw::parse(text).is_ok_and(|documents| {
        matches!(documents.first().map(|first| &first.value), Some(RawValue::Map(pairs))
            if pairs.iter().any(|(key, _)| key == "groups")
                && pairs.iter().all(|(key, _)| key != "kind"))
    })
}

/// A group as the file has it.
pub struct Group {
    path: String,
    pub place: (u32, u32),
    pub name: String,
    pub spec: Map<String, Value>,
    places: Positions,
}

impl Group {
    /// Keeps what a rule file cannot express from the stored object: its labels, and its title if the
    /// group's name is a valid object name.
    pub fn into_put(mut self, name: Name, project: &str, state: &DeclaredState) -> Put {
        let stored = state.get(Kind::RuleGroup, name.as_str());
        let labels = stored.map(|stored| stored.labels.clone()).unwrap_or_default();
        let title = if name.as_str() == self.name {
            stored
                .and_then(|it| it.spec::<RuleGroup>())
                .map(|group| group.title.clone())
                .unwrap_or_default()
        } else {
            self.name
        };
        if !title.is_empty() {
            self.spec.insert("title".to_owned(), json!(title));
        }
        self.spec.insert("project".to_owned(), json!(project));
        let spec = Value::Object(self.spec);
        let declared = Declared { kind: Kind::RuleGroup, name, labels, spec };
        Put { declared, expect: Expect::Any, places: self.places }
    }
}

fn file(reader: &mut Reader, documents: Vec<Raw>) -> Vec<Group> {
    let mut documents = documents.into_iter();
    let Some(first) = documents.next() else { return Vec::new() };
    if let Some(second) = documents.next() {
        let message = "a rule file is one YAML document; Prometheus reads nothing after the first";
        reader.error("document", Code::Malformed, message, second.place);
    }
    let mut groups = Vec::new();
    for (key, value) in reader.map("document", first) {
        if key == "groups" {
            groups = reader.list("groups", value);
        } else {
            reader.unknown(&key, "groups", value.place);
        }
    }
    let mut seen = BTreeSet::new();
    let mut read = Vec::new();
    for (position, raw) in groups.into_iter().enumerate() {
        let group = group(reader, &format!("groups/{position}"), raw);
        let path = format!("{}/name", group.path);
        let place = group.place;
        if group.name.is_empty() {
            reader.error(&path, Code::BadName, "a group needs a name", place);
        } else if !seen.insert(group.name.clone()) {
            let message = format!("`{}` is repeated in the same file", group.name);
            reader.error(&path, Code::BadName, &message, place);
        } else {
            read.push(group);
        }
    }
    read
}

fn group(reader: &mut Reader, path: &str, raw: Raw) -> Group {
    let mut group = Group {
        path: path.to_owned(),
        place: raw.place,
        name: String::new(),
        spec: Map::new(),
        places: Positions::default(),
    };
    group.places.set("", raw.place);
    group.spec.insert("rules".to_owned(), json!([]));
    for (key, value) in reader.map(path, raw) {
        let here = format!("{path}/{key}");
        let place = value.place;
        let read = match key.as_str() {
            "name" => {
                group.name = reader.text(&here, value).unwrap_or_default();
                continue;
            }
            "interval" | "query_offset" => reader.text(&here, value).map(Value::from),
            "limit" => reader.number(&here, value).map(Value::from),
            "labels" => labels(reader, &here, value, "spec/labels", &mut group.places),
            "rules" => {
                let rules = reader.list(&here, value).into_iter().enumerate();
                let rules = rules.map(|(position, raw)| {
                    let spec_path = format!("spec/rules/{position}");
                    rule(reader, &format!("{here}/{position}"), raw, &spec_path, &mut group.places)
                });
                Some(Value::Array(rules.collect()))
            }
            _ => {
                reader.unknown(&here, GROUP_FIELDS, place);
                None
            }
        };
        if let Some(read) = read {
            group.places.set(&format!("spec/{key}"), place);
            group.spec.insert(key, read);
        }
    }
    group
}

/// Reads one rule. `spec_path` is its path in the object.
fn rule(
    reader: &mut Reader,
    path: &str,
    raw: Raw,
    spec_path: &str,
    places: &mut Positions,
) -> Value {
    let mut rule = Map::new();
    places.set(spec_path, raw.place);
    for (key, value) in reader.map(path, raw) {
        let here = format!("{path}/{key}");
        let place = value.place;
        let own = format!("{spec_path}/{key}");
        let read = match key.as_str() {
            // Prometheus cannot tell an empty text from none.
            "alert" | "record" => {
                reader.text(&here, value).filter(|text| !text.is_empty()).map(Value::from)
            }
            "expr" | "for" | "keep_firing_for" => reader.text(&here, value).map(Value::from),
            "labels" | "annotations" => labels(reader, &here, value, &own, places),
            _ => {
                reader.unknown(&here, RULE_FIELDS, place);
                None
            }
        };
        if let Some(read) = read {
            places.set(&own, place);
            rule.insert(key, read);
        }
    }
    rule.entry("expr").or_insert_with(|| json!(""));
    Value::Object(rule)
}

fn labels(
    reader: &mut Reader,
    path: &str,
    raw: Raw,
    spec_path: &str,
    places: &mut Positions,
) -> Option<Value> {
    if let raw::RawValue::Map(pairs) = &raw.value {
        for (name, value) in pairs {
            places.set(&format!("{spec_path}/{name}"), value.place);
        }
    }
    let labels = reader.labels(path, raw);
    (!labels.is_empty()).then(|| json!(labels))
}

#[cfg(test)]
#[path = "import_tests.rs"]
mod tests;
