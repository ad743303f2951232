//! Grafana dashboards → `dashboard` objects. [`watchkeep_dashboard`] handles the export formats.

use super::{ImportOptions, names, report::FileRead};
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_admission::{
    code::Code,
    document::raw::{Raw, RawValue},
    request::Put,
};
use watchkeep_dashboard::{self as dashboard, Fields, PanelReport};
use watchkeep_model::{Kind, Name, Resource, Revision, cluster::DeclaredState, resource::Declared};

/// Keys that indicate a dashboard.
const DASHBOARD_KEYS: [&str; 4] =
    ["\"panels\"", "\"templating\"", "\"schemaVersion\"", "\"elements\""];
/// How many unsupported panels a note lists.
const MAX_LISTED: usize = 10;

/// Whether a text looks like a dashboard in JSON, even if it does not parse.
pub(super) fn looks_like_dashboard(text: &str) -> bool {
    text.trim_start().starts_with('{') && DASHBOARD_KEYS.iter().any(|field| text.contains(field))
}

/// Parses a dashboard as JSON. The YAML parser is slower, and does not support every JSON escape.
pub(super) fn of_json(text: &str) -> Option<Value> {
    let value = looks_like_dashboard(text).then(|| serde_json::from_str(text).ok())??;
    dashboard::is_dashboard(&value).then_some(value)
}

/// Converts a YAML document to JSON.
pub(super) fn of_document(document: Raw) -> Value {
    match document.value {
        RawValue::Null => Value::Null,
        RawValue::Text(text) => text.into(),
        RawValue::Bare(text) => serde_json::from_str(&text).unwrap_or_else(|_| text.into()),
        RawValue::List(items) => items.into_iter().map(of_document).collect(),
        RawValue::Map(pairs) => {
            let fields = pairs.into_iter().map(|(name, value)| (name, of_document(value)));
            Value::Object(fields.collect())
        }
    }
}

/// Declares the dashboard in `export`, which begins in `line`.
pub(super) fn read(
    export: Value,
    line: u32,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let classic = match dashboard::convert(export) {
        Ok(classic) => classic,
        Err(error) => return file.problem(line, Code::NotSupported, error.to_string()),
    };
    let mut model = classic.model;
    let Some(project) = owner(&model, options, state) else {
        let message = "say which project this dashboard belongs to: `--project NAME`";
        return file.problem(line, Code::MissingReference, message);
    };
    model.retain(|field, _| field != "project");
    if !project.is_empty() {
        model.insert("project".to_owned(), project.into());
    }
    let name = name(&model, options, state, &file.file);
    let spec = Value::Object(model);
    classic.notes.into_iter().for_each(|note| file.note(line, note));
    if let Some(note) = not_drawn(&dashboard::report(&spec)) {
        file.note(line, note);
    }
    let labels = state.get(Kind::Dashboard, name.as_str()).map(|it| it.labels.clone());
    let labels = labels.unwrap_or_default();
    let mut put = Put::new(Declared { kind: Kind::Dashboard, name, labels, spec });
    put.places.set("", (line, 1));
    file.puts.push(put);
}

/// The dashboard's project; empty if it is shared, `None` if it cannot be determined.
fn owner(model: &Fields, options: &ImportOptions, state: &DeclaredState) -> Option<String> {
    let named = options.project.as_deref();
    // The requested project replaces one in the file that does not exist here.
    let exists = |name: &&str| named.is_none() || state.get(Kind::Project, name).is_some();
    let project = text(model, "project").filter(exists).or(named);
    if project.is_some() || options.may_share {
        return Some(project.unwrap_or_default().to_owned());
    }
    let mut all = state.of(Kind::Project);
    let only = all.next().filter(|_| all.next().is_none())?;
    Some(only.name.to_string())
}

/// The name of its earlier version if one is declared, else a name derived from its title.
pub(super) fn name(
    model: &Fields,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &str,
) -> Name {
    if let Some(before) = state.of(Kind::Dashboard).find(|it| is_same(it, model)) {
        return before.name.clone();
    }
    let stem = Some(names::stem(file));
    let texts = [text(model, "title"), text(model, "uid"), stem, Some("dashboard")];
    let mut slugs = texts.into_iter().flatten().map(names::slug).filter(|slug| !slug.is_empty());
    let is_free = |text: &str| options.is_free(state, Kind::Dashboard, text);
    names::free(&slugs.next().into_iter().collect::<Vec<_>>(), is_free)
}

/// Whether `declared` is an earlier version of this dashboard: it has the same uid, or both have none
/// and the same title. One from the same import counts only if it is identical, because it would
/// otherwise be overwritten.
fn is_same(declared: &Resource, model: &Fields) -> bool {
    let Some(declared_model) = declared.spec.as_object() else { return false };
    let same = |field: &str| text(declared_model, field) == text(model, field);
    let is_alike = match text(model, "uid") {
        Some(_) => same("uid"),
        None => same("uid") && same("title"),
    };
    let is_stored = declared.revision != Revision::default();
    is_alike && same("project") && (is_stored || declared_model == model)
}

/// A non-empty string field.
fn text<'m>(model: &'m Fields, field: &str) -> Option<&'m str> {
    model.get(field)?.as_str().filter(|text| !text.is_empty())
}

/// Which panels are not drawn, and why.
fn not_drawn(panels: &[PanelReport]) -> Option<String> {
    let unsupported_panels =
        panels.iter().filter_map(|panel| Some((panel, panel.unsupported.as_ref()?)));
    let descriptions: Vec<String> =
        unsupported_panels.map(|(panel, why)| format!("\"{}\" ({why})", panel.title)).collect();
    let more = match descriptions.len().saturating_sub(MAX_LISTED) {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    let named =
        descriptions.iter().take(MAX_LISTED).map(String::as_str).collect::<Vec<_>>().join(", ");
    let n_unsupported = descriptions.len();
    let n_panels = panels.len();
    (n_unsupported > 0).then(|| {
        format!("{n_unsupported} of {n_panels} panels are not drawn as in Grafana: {named}{more}")
    })
}

/// Renames dashboards of one file that differ but would get the same name.
pub(super) fn make_names_unique(
    file: &mut FileRead,
    options: &ImportOptions,
    state: &DeclaredState,
) {
    let mut used: BTreeMap<Name, Value> = BTreeMap::new();
    for put in file.puts.iter_mut().filter(|put| put.declared.kind == Kind::Dashboard) {
        let it = &mut put.declared;
        if used.get(&it.name).is_some_and(|other| *other != it.spec) {
            let is_free = |text: &str| {
                options.is_free(state, Kind::Dashboard, text) && !used.contains_key(text)
            };
            it.name = names::free(&[it.name.to_string()], is_free);
        }
        used.insert(it.name.clone(), it.spec.clone());
    }
}

#[cfg(test)]
mod tests;
