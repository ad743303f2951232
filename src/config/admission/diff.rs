//! A readable diff of an object.

use serde::Serialize;
use serde_json::Value;
use watchkeep_base::diff;
use watchkeep_model::{Kind, address_login::masked_spec, label::Labels, resource::Key};
use watchkeep_render::yaml;

#[derive(Serialize)]
struct ObjectView<'a> {
    kind: Kind,
    name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    labels: Option<&'a Labels>,
    spec: Value,
}

/// One side of a difference: labels and spec.
pub(super) type Side<'a> = Option<(&'a Labels, &'a Value)>;

/// Unified diff of the YAML of both sides; empty when they are equal. Keys are sorted, so that
/// their order is no difference.
pub(super) fn unified(key: &Key, before: Side<'_>, after: Side<'_>) -> String {
    let old = text(key, before);
    let new = text(key, after);
    let name = |side: Side<'_>, prefix: &str| match side {
        Some(_) => format!("{prefix}/{key}"),
        None => "/dev/null".to_owned(),
    };
    diff::unified((&old, &new), Some((&name(before, "a"), &name(after, "b"))), None)
}

fn text(key: &Key, side: Side<'_>) -> String {
    let Some((labels, spec)) = side else { return String::new() };
    let spec = &masked_spec(key.kind, spec);
    let shown = ObjectView {
        kind: key.kind,
        name: key.name.as_str(),
        labels: (!labels.is_empty()).then_some(labels),
        spec: yaml::sorted(spec),
    };
    // Fall back to JSON for values that YAML cannot represent.
    yaml::text(&shown).unwrap_or_else(|_| format!("{spec:#}\n"))
}
