//! Resolves the placeholders of an export: inputs (`__inputs`), which Grafana would prompt for, and
//! library panels (`__elements`), which are stored apart from the panels that use them.

use super::{Fields, MAX_BYTES, for_each_panel, list, source};
use serde_json::Value;
use std::collections::BTreeMap;

/// Fields that are dropped once an export is resolved.
const EXPORT_FIELDS: [&str; 3] = ["__inputs", "__requires", "__elements"];

/// Substitutes the inputs and inlines the library panels.
pub(super) fn resolve(model: &mut Fields) {
    // A long value can be referenced many times, so limit all substitutions together to the size of a
    // dashboard.
    let mut budget = MAX_BYTES;
    let values = model.get("__inputs").map(values).unwrap_or_default();
    if !values.is_empty() {
        model.values_mut().for_each(|value| substitute(value, &values, &mut budget));
    }
    let library = model.get_mut("__elements").map(Value::take).unwrap_or_default();
    let library = library_panels(&library);
    for_each_panel(model.get_mut("panels"), &mut |panel| {
        let uid = panel.get("libraryPanel").and_then(|it| it["uid"].as_str());
        let known = uid.and_then(|uid| library.get(uid)).filter(|(_, bytes)| *bytes <= budget);
        let Some((library_panel_fields, bytes)) = known else { return };
        budget -= bytes;
        for (field, value) in *library_panel_fields {
            if !panel.contains_key(field) {
                panel.insert(field.clone(), value.clone());
            }
        }
        // Grafana would look for it in a library that it does not have.
        panel.remove("libraryPanel");
    });
    model.retain(|field, _| !EXPORT_FIELDS.contains(&field.as_str()));
}

/// The value of each input: our name for a datasource, or the constant's own value.
fn values(inputs: &Value) -> BTreeMap<String, String> {
    let value = |input: &Value| {
        let text = |field: &str| input[field].as_str().unwrap_or_default();
        let value = match text("type") {
            "datasource" => source::local_name(text("pluginId")),
            _ => text("value"),
        };
        (text("name").to_owned(), value.to_owned())
    };
    list(inputs).iter().map(value).collect()
}

fn substitute(value: &mut Value, values: &BTreeMap<String, String>, budget: &mut usize) {
    match value {
        Value::String(text) if text.contains("${") => *text = substitute_text(text, values, budget),
        Value::Array(items) => items.iter_mut().for_each(|item| substitute(item, values, budget)),
        Value::Object(fields) => {
            fields.values_mut().for_each(|field| substitute(field, values, budget))
        }
        _ => {}
    }
}

/// Replaces `${NAME}` with the value of that input. Dashboard variables have the same syntax and are
/// left alone.
fn substitute_text(text: &str, values: &BTreeMap<String, String>, budget: &mut usize) -> String {
    let mut output = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(start) = rest.find("${") {
        let (before, name) = rest.split_at(start + 2);
        let end = name.find(['}', '$', '{']).filter(|end| name[*end..].starts_with('}'));
        let value = end.and_then(|end| Some((end, values.get(&name[..end])?)));
        match value.filter(|(_, value)| value.len() <= *budget) {
            Some((end, value)) => {
                *budget -= value.len();
                output.push_str(&before[..start]);
                output.push_str(value);
                rest = &name[end + 1..];
            }
            None => {
                output.push_str(before);
                rest = name;
            }
        }
    }
    output.push_str(rest);
    output
}

/// Library panels by uid, each with its size in bytes.
fn library_panels(elements: &Value) -> BTreeMap<&str, (&Fields, usize)> {
    let all: Vec<&Value> = match elements {
        Value::Object(by_uid) => by_uid.values().collect(),
        // As Grafana 9 wrote them.
        Value::Array(all) => all.iter().collect(),
        _ => Vec::new(),
    };
    all.into_iter().filter_map(library_panel).collect()
}

fn library_panel(element: &Value) -> Option<(&str, (&Fields, usize))> {
    let model = &element["model"];
    Some((element["uid"].as_str()?, (model.as_object()?, model.to_string().len())))
}
