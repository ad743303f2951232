//! Converts any export format of a dashboard to the classic model.

use super::{Fields, inputs, layout, newer, source};
use serde_json::Value;
use std::collections::BTreeSet;

/// A dashboard in the classic model.
#[derive(Debug, Clone, PartialEq)]
pub struct Classic {
    /// The whole model. Each panel in `panels` has a position and a unique id.
    pub model: Fields,
    /// Notes for the user about what could not be converted.
    pub notes: Vec<String>,
    /// The uids or names of the Prometheus datasources that were replaced by ours.
    pub replaced_sources: BTreeSet<String>,
}

/// Why an export cannot be converted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConvertError {
    /// It has none of the fields of a dashboard.
    #[error("this is not a dashboard: it has neither `panels` nor a `title`")]
    NoDashboard,
    /// A dashboard in a format that cannot be read.
    #[error(
        "dashboards in the format {format} are not supported: export it as Grafana's classic JSON"
    )]
    Format {
        /// Name of the format.
        format: String,
    },
}

/// Converts an export from Grafana's UI, its API or its newer formats to the classic model. A classic
/// model stays as it is, except for the names of datasources.
pub fn convert(export: Value) -> Result<Classic, ConvertError> {
    let mut model = unwrap_export(export)?;
    let mut notes = Vec::new();
    if newer::is_newer_format(&model) {
        model = newer::to_classic(model, &mut notes);
    }
    if !["title", "panels", "rows"].iter().any(|field| model.contains_key(*field)) {
        return Err(ConvertError::NoDashboard);
    }
    inputs::resolve(&mut model);
    layout::normalize(&mut model);
    let replaced_sources = source::rename_prometheus(&mut model);
    // The id belongs to the Grafana database that it was exported from.
    model.retain(|field, _| field != "id");
    Ok(Classic { model, notes, replaced_sources })
}

/// Removes the wrappers that Grafana's API and Kubernetes put around a dashboard.
fn unwrap_export(export: Value) -> Result<Fields, ConvertError> {
    let Value::Object(mut object) = export else { return Err(ConvertError::NoDashboard) };
    if let Some(inner) = object.get_mut("dashboard").filter(|inner| inner.is_object()) {
        return unwrap_export(inner.take());
    }
    let text = |field: &str| object.get(field).and_then(Value::as_str).unwrap_or_default();
    let kind = text("kind").to_owned();
    let version = text("apiVersion").to_owned();
    let Some(spec) = object.get_mut("spec").filter(|spec| !kind.is_empty() && spec.is_object())
    else {
        return Ok(object);
    };
    if kind == "GrafanaDashboard" {
        let json = spec["json"].as_str().and_then(|text| serde_json::from_str(text).ok());
        let format = "GrafanaDashboard without `json`".to_owned();
        return unwrap_export(json.ok_or(ConvertError::Format { format })?);
    }
    let is_known = ["v0", "v1", "v2"]
        .iter()
        .any(|known| version.starts_with(&format!("dashboard.grafana.app/{known}")));
    if !is_known {
        let is_perses = version.is_empty() && !spec["layouts"].is_null();
        let format = match version.as_str() {
            _ if is_perses => "Perses".to_owned(),
            "" => kind,
            _ => version,
        };
        return Err(ConvertError::Format { format });
    }
    let mut model = spec.take();
    let uid = object.get("metadata").map(|metadata| metadata["name"].clone());
    if let (Some(uid), Value::Object(model)) = (uid.filter(Value::is_string), &mut model) {
        model.entry("uid").or_insert(uid);
    }
    unwrap_export(model)
}
