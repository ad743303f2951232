//! Dashboards in Grafana's classic JSON model: what people have becomes one, and which of its panels
//! the portal draws.
//!
//! ```text
//! any export ─► wrappers ─► newer formats ─► inputs ─► rows, places ─► datasources ─► classic model
//! classic model ─► report: panel by panel, drawn or why not
//! ```
//!
//! What nobody here knows stays as it was. Variables, `$__rate_interval` and its kin are resolved by
//! whoever draws; nothing here asks Prometheus. Pure. `admission` reads files with it, `web` lists and
//! serves.

pub mod built_in;
pub mod convert;
mod ignored;
mod inputs;
mod layout;
mod metrics;
mod newer;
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

/// An object of JSON.
pub type Fields = Map<String, Value>;

/// A dashboard is at most this large, in bytes of JSON: the body of a request that changes it is
/// little more.
pub const LARGEST: usize = 1_000_000;

/// Kinds of Kubernetes' form that hold a dashboard: Grafana's own, and its operator's.
pub const RESOURCES: [&str; 2] = ["Dashboard", "GrafanaDashboard"];

/// Whether what has these fields is a dashboard without anything around it, in whatever format.
pub fn is_like_one(has: impl Fn(&str) -> bool) -> bool {
    has("panels")
        || (has("elements") && has("layout"))
        || (has("title") && ["rows", "templating", "schemaVersion"].into_iter().any(has))
}

/// Whether JSON is a dashboard, or something around one.
#[must_use]
pub fn is_one(value: &Value) -> bool {
    let is_like = |value: &Value| is_like_one(|field| value.get(field).is_some());
    match value["kind"].as_str() {
        Some(kind) => RESOURCES.contains(&kind),
        None => is_like(value) || is_like(&value["dashboard"]),
    }
}

/// Every panel but rows; those within rows, too.
#[must_use]
pub fn panels(model: &Value) -> Vec<&Value> {
    let mut found = Vec::new();
    gather(model, &mut found);
    found
}

fn gather<'m>(holder: &'m Value, found: &mut Vec<&'m Value>) {
    for panel in list(&holder["panels"]) {
        if panel["type"] == "row" {
            gather(panel, found);
        } else {
            found.push(panel);
        }
    }
    // Below version 16.
    list(&holder["rows"]).iter().for_each(|row| gather(row, found));
}

/// Does something to every panel, to rows and to what is within them.
fn each(panels: Option<&mut Value>, act: &mut dyn FnMut(&mut Fields)) {
    let panels = panels.and_then(Value::as_array_mut).into_iter().flatten();
    for panel in panels.filter_map(Value::as_object_mut) {
        act(panel);
        each(panel.get_mut("panels"), act);
    }
}

/// The items of a list; none of what is no list.
fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
