//! Packs that are not built in.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// Spec of a `pack-definition`: the file of a pack without its `name`. `watchkeep manual packs` describes it.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct PackDefinition(pub Map<String, Value>);
