//! The input for comparing a file's routes before and after the import: its route tree for amtool, and sample alerts.

use super::{
    intervals::Intervals,
    reader::Reader,
    receivers::{FileChannel, Receivers},
    samples::{self, SampleRoute},
    tree::Tree,
};
use crate::{
    form::{find, flow, joined},
    set_up::SetUp,
};
use serde_json::{Value, json};
use watchkeep_admission::document::raw::{self, Raw, RawValue};
use watchkeep_model::Name;

/// The routing of an `alertmanager.yml`, without its secrets, files and templates.
#[derive(Debug, Clone)]
pub struct RouteProbe {
    /// A configuration with the route tree alone. Receivers are called by their position in
    /// `receivers`, since amtool prints names with commas between them.
    pub(crate) config: String,
    /// The channels of each receiver.
    pub(crate) receivers: Vec<Vec<FileChannel>>,
    /// Every route, the root first.
    pub(crate) routes: Vec<SampleRoute>,
    /// The objects for the time intervals that the file declares.
    pub(crate) intervals: Vec<Name>,
    pub(crate) set_up: SetUp,
}

impl RouteProbe {
    /// The copy is made from the text, so that a bug in reading `tree` cannot affect both sides.
    pub(super) fn new(
        text: &str,
        reader: &Reader,
        tree: &Tree,
        receivers: &Receivers,
        intervals: &Intervals,
    ) -> Option<Self> {
        let documents = raw::parse(text).ok()?;
        let root = documents.iter().find_map(|document| find(document, "route"))?;
        let names: Vec<&str> = receivers.in_file().keys().map(String::as_str).collect();
        let bare: Value = (0..names.len()).map(|at| json!({"name": at.to_string()})).collect();
        Some(Self {
            config: format!("route: {}\nreceivers: {bare}\n", route(root, &names)),
            receivers: receivers.in_file().values().cloned().collect(),
            routes: samples::of(tree, reader),
            intervals: intervals.declared(),
            set_up: reader.set_up.clone(),
        })
    }
}

/// The fields of a route that decide on receivers, as YAML in one line. `receivers` is sorted.
fn route(value: &Raw, receivers: &[&str]) -> String {
    let RawValue::Map(fields) = &value.value else { return "{}".to_owned() };
    let field = |(key, value): &(String, Raw)| {
        let text = match (key.as_str(), &value.value) {
            ("receiver", RawValue::Text(name) | RawValue::Bare(name)) if !name.is_empty() => {
                // amtool refuses the position behind the last receiver.
                let position = receivers.binary_search(&name.as_str()).unwrap_or(receivers.len());
                format!("\"{position}\"")
            }
            ("routes", RawValue::List(routes)) => {
                format!("[{}]", joined(routes.iter().map(|child| route(child, receivers))))
            }
            // Alertmanager reads YAML 1.1, in which these are truth values.
            ("continue", RawValue::Text(word)) => matches!(word.as_str(), "yes" | "on").to_string(),
            ("continue" | "match" | "match_re" | "matchers", _) => flow(value, |_| false),
            _ => return None,
        };
        Some(format!("{key}: {text}"))
    };
    format!("{{{}}}", joined(fields.iter().filter_map(field)))
}
