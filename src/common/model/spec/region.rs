//! Regions: other Watchkeep clusters that this one is the centre of.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of a `region`: another Watchkeep cluster whose state, alerts and aggregated series are seen here.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Region {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Addresses of its portal, one per node: `https://mon1.eu.example:8420`. They are tried in order.
    pub servers: Vec<String>,
    /// Name of the secret that holds an API token of that cluster. The role `viewer` is enough.
    pub token_secret: String,
    /// Which of its series are copied here: series selectors, any of which must hold. None = those that
    /// rules there record under names that begin with `region:`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub federate: Vec<String>,
    /// How often they are copied; Prometheus duration. Default: 30s.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interval: Option<String>,
}

impl Region {
    /// Default of `federate`.
    const RECORDED: &str = r#"{__name__=~"region:.+"}"#;

    /// The declared interval, or one that is short enough for aggregated series.
    #[must_use]
    pub fn interval(&self) -> &str {
        self.interval.as_deref().unwrap_or("30s")
    }

    /// Selectors of the series to copy, at least one.
    pub fn selectors(&self) -> impl Iterator<Item = &str> {
        let default = self.federate.is_empty().then_some(Self::RECORDED);
        self.federate.iter().map(String::as_str).chain(default)
    }
}
