//! The settings of a panel that the portal does not apply.
//!
//! The portal's `supported.json` lists what it applies and what only changes appearance. Anything
//! else is reported, so a new option of Grafana is never misread silently. A rule in that file is:
//!
//! | rule | supports |
//! | --- | --- |
//! | `true` | any value |
//! | `"a b"` | these values; `#` stands for a run of digits |
//! | `"@name"` | what the top-level rule `name` supports |
//! | an object | its keys by their rules, the keys in `"+"` with any value, others by the rule `"*"` |
//!
//! A list is checked item by item. Unset values, hidden queries and disabled transformations pass.

use super::list;
use serde_json::{Value, json};
use std::{collections::BTreeSet, sync::LazyLock};

static SUPPORTED: LazyLock<Value> = LazyLock::new(|| {
    // The tests fail if it does not parse.
    serde_json::from_str(include_str!("../../../assets/ui/src/parts/dashboard/supported.json"))
        .unwrap_or_default()
});

/// Whether the portal draws the data of panels of this type.
pub(crate) fn is_data_panel(kind: &str) -> bool {
    SUPPORTED["panels"].get(kind).is_some()
}

/// Sorted paths, such as `custom.transform=constant`.
pub(crate) fn settings(panel: &Value) -> Vec<String> {
    let kind = panel["type"].as_str().unwrap_or_default();
    let Some(rule) = rule_for(&SUPPORTED["panels"], kind) else { return Vec::new() };
    let mut found = IgnoredOptions::default();
    found.check(&SUPPORTED["common"], panel, "");
    found.check(rule, panel, "");
    found.check(&SUPPORTED["field"], &panel["fieldConfig"]["defaults"], "");
    for entry in list(&panel["fieldConfig"]["overrides"]) {
        found.check_by_id(&SUPPORTED["matchers"], &entry["matcher"], "matcher");
        for property in list(&entry["properties"]) {
            found.check(&SUPPORTED["field"], &nested(property), "");
        }
    }
    for step in list(&panel["transformations"]).iter().filter(|step| !is_off(step)) {
        found.check(&SUPPORTED["transformation"], step, "transformation");
        found.check_by_id(&SUPPORTED["transformations"], step, "transformation");
    }
    found.0.into_iter().collect()
}

/// The property of an override in the form that it has among the defaults.
fn nested(property: &Value) -> Value {
    let id = property["id"].as_str().unwrap_or_default();
    let value = &property["value"];
    match id.split_once('.') {
        Some((outer, inner)) => json!({ outer: { inner: value } }),
        None => json!({ id: value }),
    }
}

#[derive(Default)]
struct IgnoredOptions(BTreeSet<String>);

impl IgnoredOptions {
    /// An unknown id counts even if it has no options.
    fn check_by_id(&mut self, rules: &Value, item: &Value, kind: &str) {
        let id = item["id"].as_str().unwrap_or_default();
        let path = format!("{kind}.{id}");
        match rule_for(rules, id) {
            Some(rule) => self.check(rule, &item["options"], &path),
            None => self.add(path),
        }
    }

    fn check(&mut self, rule: &Value, value: &Value, path: &str) {
        if *rule == true || is_unset(value) || is_off(value) {
            return;
        }
        match (rule, value) {
            (Value::Null, _) | (Value::String(_), Value::Bool(_) | Value::Object(_)) => {
                self.add(path.to_owned());
            }
            (_, Value::Array(items)) => items.iter().for_each(|item| self.check(rule, item, path)),
            (Value::String(words), _) => {
                let word = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                if !lists(words, &word) && !lists(words, &without_digits(&word)) {
                    self.add(format!("{path}={word}"));
                }
            }
            (_, Value::Object(fields)) => {
                for (key, inner) in fields {
                    let path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
                    self.check(rule_for(rule, key).unwrap_or(&Value::Null), inner, &path);
                }
            }
            _ => {}
        }
    }

    fn add(&mut self, path: String) {
        self.0.insert(path);
    }
}

fn rule_for<'r>(rules: &'r Value, key: &str) -> Option<&'r Value> {
    static ANY: Value = Value::Bool(true);
    if lists(rules["+"].as_str().unwrap_or_default(), key) {
        return Some(&ANY);
    }
    let rule = rules.get(key).or_else(|| rules.get("*"))?;
    match rule.as_str().and_then(|text| text.strip_prefix('@')) {
        Some(name) => SUPPORTED.get(name),
        None => Some(rule),
    }
}

fn lists(words: &str, word: &str) -> bool {
    words.split_whitespace().any(|listed| listed == word)
}

/// `24h` becomes `#h`.
fn without_digits(word: &str) -> String {
    let mut chars: Vec<char> =
        word.chars().map(|c| if c.is_ascii_digit() { '#' } else { c }).collect();
    chars.dedup_by(|a, b| *a == '#' && *b == '#');
    chars.into_iter().collect()
}

fn is_off(value: &Value) -> bool {
    value["hide"] == true || value["disabled"] == true
}

fn is_unset(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => true,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.iter().all(is_unset),
        Value::Object(fields) => fields.values().all(is_unset),
        Value::Bool(true) | Value::Number(_) => false,
    }
}
