//! Dashboards: the parts of the model that renderers rely on. The content of a panel depends on its type
//! and is not checked, nor are expressions, because they contain variables.

use super::{Code, Findings};
use serde_json::Value;
use watchkeep_dashboard::{MAX_BYTES, has_dashboard_fields};

const MAX_PANELS: usize = 500;
/// Deepest nesting of lists and objects. The YAML parser allows a little more.
const MAX_DEPTH: usize = 32;

pub(super) fn check(spec: &Value, findings: &mut Findings) {
    let Some(fields) = spec.as_object() else {
        findings.spec("", Code::BadValue, "must be an object");
        return;
    };
    for field in ["title", "project", "uid"] {
        if !matches!(spec[field], Value::Null | Value::String(_)) {
            findings.spec(field, Code::BadValue, "must be a text");
        }
    }
    let has = |field: &str| fields.contains_key(field);
    let is_export = |inner: &Value| has_dashboard_fields(|field| inner.get(field).is_some());
    if (has("elements") && has("layout"))
        || is_export(&spec["dashboard"])
        || is_export(&spec["spec"])
    {
        let message = "this is an export that contains a dashboard: use `watchkeep import`";
        findings.spec("", Code::BadValue, message);
    } else if !["title", "panels", "rows"].into_iter().any(has) {
        findings.spec("", Code::BadValue, "a dashboard needs a `title` or `panels`");
    }
    let mut n_panels = 0;
    for field in ["panels", "rows"] {
        panels(&spec[field], field, &mut n_panels, findings);
    }
    if n_panels > MAX_PANELS {
        let message = format!("{n_panels} panels are too many; the limit is {MAX_PANELS}");
        findings.spec("panels", Code::BadValue, message);
    }
    if let Some(path) = too_deep(spec, MAX_DEPTH) {
        findings.spec(path, Code::BadValue, format!("is nested more than {MAX_DEPTH} levels deep"));
    }
    let bytes = spec.to_string().len();
    if bytes > MAX_BYTES {
        let message = format!("{bytes} bytes are too many; the limit is {MAX_BYTES}");
        findings.spec("", Code::BadValue, message);
    }
}

/// Checks a list of panels at `path`, and what is within rows.
fn panels(list: &Value, path: &str, n_panels: &mut usize, findings: &mut Findings) {
    let items = match list {
        Value::Null => return,
        Value::Array(items) => items,
        _ => return findings.spec(path, Code::BadValue, "must be a list"),
    };
    for (position, panel) in items.iter().enumerate() {
        let here = format!("{path}/{position}");
        *n_panels += 1;
        if !panel.is_object() {
            findings.spec(here, Code::BadValue, "must be an object");
            continue;
        }
        for field in ["type", "title"] {
            if !matches!(panel[field], Value::Null | Value::String(_)) {
                findings.spec(format_args!("{here}/{field}"), Code::BadValue, "must be a text");
            }
        }
        if !matches!(panel["targets"], Value::Null | Value::Array(_)) {
            findings.spec(format_args!("{here}/targets"), Code::BadValue, "must be a list");
        }
        panels(&panel["panels"], &format!("{here}/panels"), n_panels, findings);
    }
}

/// The path to the first thing that is more than `levels` deep.
fn too_deep(value: &Value, levels: usize) -> Option<String> {
    let below = |name: String, inner: &Value| {
        let path = too_deep(inner, levels.checked_sub(1)?)?;
        Some(if path.is_empty() { name } else { format!("{name}/{path}") })
    };
    match value {
        Value::Array(_) | Value::Object(_) if levels == 0 => Some(String::new()),
        Value::Array(items) => {
            items.iter().enumerate().find_map(|(at, item)| below(at.to_string(), item))
        }
        Value::Object(fields) => fields.iter().find_map(|(name, field)| below(name.clone(), field)),
        _ => None,
    }
}
