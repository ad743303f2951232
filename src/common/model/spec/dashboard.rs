//! Dashboards.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// Spec of a `dashboard`: Grafana's classic JSON model as it was sent, including unknown fields,
/// plus `project`, the name of the project that owns it. Without a project it is shared.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Dashboard(pub Map<String, Value>);
