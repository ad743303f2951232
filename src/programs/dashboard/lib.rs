//! Dashboards in Grafana's classic JSON model: conversion from other export formats, and a report of
//! which panels the portal can draw.
//!
//! ```text
//! any export ─► wrappers ─► newer formats ─► inputs ─► rows, layout ─► datasources ─► classic model
//! classic model ─► report: panel by panel, drawn or why not
//! ```
//!
//! Unknown fields are preserved. Variables such as `$__rate_interval` are resolved by the renderer;
//! nothing here queries Prometheus. Pure. `admission` reads files with this crate, and the API lists and
//! serves the dashboards.

pub mod built_in;
pub mod convert;
mod ignored;
mod inputs;
mod layout;
mod metrics;
mod newer;
pub mod regions;
pub mod report;
mod source;
#[cfg(any(test, feature = "test-util"))]
pub mod testing;
#[cfg(test)]
pub(crate) mod tests;
pub mod uid;

pub use convert::{Classic, ConvertError, convert};
pub use metrics::Metrics;
pub use report::{PanelReport, Unsupported, report};

use serde_json::{Map, Value};

/// A JSON object.
pub type Fields = Map<String, Value>;

/// Largest dashboard, in bytes of JSON. The limit on request bodies is only slightly higher.
pub const MAX_BYTES: usize = 1_000_000;

/// Kubernetes resource kinds that hold a dashboard: Grafana's own, and its operator's.
pub const RESOURCES: [&str; 2] = ["Dashboard", "GrafanaDashboard"];

/// Whether an object with these fields is a bare dashboard, in any format.
pub fn has_dashboard_fields(has: impl Fn(&str) -> bool) -> bool {
    has("panels")
        || (has("elements") && has("layout"))
        || (has("title") && ["rows", "templating", "schemaVersion"].into_iter().any(has))
}

/// Whether `value` is a dashboard, bare or wrapped.
#[must_use]
pub fn is_dashboard(value: &Value) -> bool {
    let is_bare = |value: &Value| has_dashboard_fields(|field| value.get(field).is_some());
    match value["kind"].as_str() {
        Some(kind) => RESOURCES.contains(&kind),
        None => is_bare(value) || is_bare(&value["dashboard"]),
    }
}

/// All panels except rows, including those nested in rows.
#[must_use]
pub fn panels(model: &Value) -> Vec<&Value> {
    let mut found = Vec::new();
    gather(model, &mut found);
    found
}

fn gather<'m>(parent: &'m Value, found: &mut Vec<&'m Value>) {
    for panel in list(&parent["panels"]) {
        if panel["type"] == "row" {
            gather(panel, found);
        } else {
            found.push(panel);
        }
    }
    // Schema versions before 16 have `rows`.
    list(&parent["rows"]).iter().for_each(|row| gather(row, found));
}

/// Calls `visit` on every panel, including rows and the panels nested in them.
fn for_each_panel(panels: Option<&mut Value>, visit: &mut dyn FnMut(&mut Fields)) {
    let panels = panels.and_then(Value::as_array_mut).into_iter().flatten();
    for panel in panels.filter_map(Value::as_object_mut) {
        visit(panel);
        for_each_panel(panel.get_mut("panels"), visit);
    }
}

/// The items of an array; empty for any other value.
fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
