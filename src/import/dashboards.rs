//! Dashboards of Grafana → `dashboard` objects. What they look like in which format is
//! [`watchkeep_dashboard`]'s to know.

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

/// Fields that JSON has only where it is a dashboard.
const TELLING: [&str; 4] = ["\"panels\"", "\"templating\"", "\"schemaVersion\"", "\"elements\""];
/// Panels that are named in a note.
const NAMED: usize = 10;

/// Whether a text looks like a dashboard in JSON, read or not.
pub(super) fn is_meant(text: &str) -> bool {
    text.trim_start().starts_with('{') && TELLING.iter().any(|field| text.contains(field))
}

/// A dashboard in JSON. YAML would read most of them, but not every escape, and slower.
pub(super) fn of_json(text: &str) -> Option<Value> {
    let value = is_meant(text).then(|| serde_json::from_str(text).ok())??;
    dashboard::is_dashboard(&value).then_some(value)
}

/// The same of a document in YAML.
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
        Err(refused) => return file.problem(line, Code::NotSupported, refused.to_string()),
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

/// The project that a dashboard is to belong to; empty = it is for everybody. `None` = nobody can
/// tell.
fn owner(model: &Fields, options: &ImportOptions, state: &DeclaredState) -> Option<String> {
    let named = options.project.as_deref();
    // A project of another site gives way to one that was named.
    let is_there = |name: &&str| named.is_none() || state.get(Kind::Project, name).is_some();
    let said = text(model, "project").filter(is_there).or(named);
    if said.is_some() || options.may_share {
        return Some(said.unwrap_or_default().to_owned());
    }
    let mut all = state.of(Kind::Project);
    let only = all.next().filter(|_| all.next().is_none())?;
    Some(only.name.to_string())
}

/// What it is called: as before where the same one is declared, else after its title.
pub(super) fn name(
    model: &Fields,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &str,
) -> Name {
    if let Some(before) = state.of(Kind::Dashboard).find(|it| is_same(it, model)) {
        return before.name.clone();
    }
    let stem = file.rsplit('/').next().unwrap_or_default().split('.').next();
    let texts = [text(model, "title"), text(model, "uid"), stem, Some("dashboard")];
    let mut slugs = texts.into_iter().flatten().map(names::slug).filter(|slug| !slug.is_empty());
    let is_free = |text: &str| options.is_free(state, Kind::Dashboard, text);
    names::free(&slugs.next().into_iter().collect::<Vec<_>>(), is_free)
}

/// Whether a declared dashboard is an earlier state of this one: it has the same uid, or both have none
/// and the same title. Of those that came along with it only one that says the same is: the others
/// would be lost.
fn is_same(declared: &Resource, model: &Fields) -> bool {
    let Some(there) = declared.spec.as_object() else { return false };
    let same = |field: &str| text(there, field) == text(model, field);
    let is_alike = match text(model, "uid") {
        Some(_) => same("uid"),
        None => same("uid") && same("title"),
    };
    let is_stored = declared.revision != Revision::default();
    is_alike && same("project") && (is_stored || there == model)
}

/// A text that is there and not empty.
fn text<'m>(model: &'m Fields, field: &str) -> Option<&'m str> {
    model.get(field)?.as_str().filter(|text| !text.is_empty())
}

/// Which panels are not drawn, and why.
fn not_drawn(panels: &[PanelReport]) -> Option<String> {
    let hindered = panels.iter().filter_map(|panel| Some((panel, panel.unsupported.as_ref()?)));
    let told: Vec<String> =
        hindered.map(|(panel, why)| format!("\"{}\" ({why})", panel.title)).collect();
    let more = match told.len().saturating_sub(NAMED) {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    let named = told.iter().take(NAMED).map(String::as_str).collect::<Vec<_>>().join(", ");
    let (n_told, n_panels) = (told.len(), panels.len());
    (n_told > 0).then(|| {
        format!("{n_told} of {n_panels} panels are not drawn as in Grafana: {named}{more}")
    })
}

/// Gives names of their own to dashboards of one file that are different and would have the same.
pub(super) fn tell_apart(file: &mut FileRead, options: &ImportOptions, state: &DeclaredState) {
    let mut given: BTreeMap<Name, Value> = BTreeMap::new();
    for put in file.puts.iter_mut().filter(|put| put.declared.kind == Kind::Dashboard) {
        let it = &mut put.declared;
        if given.get(&it.name).is_some_and(|other| *other != it.spec) {
            let is_free = |text: &str| {
                options.is_free(state, Kind::Dashboard, text) && !given.contains_key(text)
            };
            it.name = names::free(&[it.name.to_string()], is_free);
        }
        given.insert(it.name.clone(), it.spec.clone());
    }
}

#[cfg(test)]
mod tests;
