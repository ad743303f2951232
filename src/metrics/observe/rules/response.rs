//! The responses of Prometheus and Thanos Rule.

use super::RuleHealth;
use serde::{Deserialize, Deserializer};
use std::collections::BTreeMap;
use watchkeep_model::{UnixMs, label::Labels};

/// `data` of `/api/v1/rules`.
#[derive(Debug, Clone, Default, Deserialize)]
pub(super) struct Rules {
    #[serde(default)]
    pub(super) groups: Vec<Group>,
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct Group {
    pub(super) name: String,
    /// Seconds.
    #[serde(default)]
    pub(super) interval: f64,
    #[serde(default)]
    pub(super) rules: Vec<Rule>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Rule {
    pub(super) name: String,
    #[serde(default)]
    pub(super) query: String,
    /// Seconds.
    #[serde(default)]
    pub(super) keep_firing_for: f64,
    #[serde(default)]
    pub(super) labels: Labels,
    #[serde(rename = "type")]
    pub(super) kind: String,
    /// Seconds of `for`; only alerting rules.
    #[serde(default)]
    pub(super) duration: f64,
    #[serde(default, deserialize_with = "list")]
    pub(super) alerts: Vec<ActiveAlert>,
    #[serde(default)]
    pub(super) health: RuleHealth,
    #[serde(default, deserialize_with = "error")]
    pub(super) last_error: String,
    /// Year 1 = never.
    #[serde(default)]
    pub(super) last_evaluation: UnixMs,
    /// Seconds.
    #[serde(default)]
    pub(super) evaluation_time: f64,
}

/// `data` of `/api/v1/alerts`.
#[derive(Debug, Clone, Default, Deserialize)]
pub(super) struct Alerts {
    #[serde(default, alias = "Alerts", deserialize_with = "list")]
    pub(super) alerts: Vec<ActiveAlert>,
}

/// One pending or firing alert.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ActiveAlert {
    pub(super) labels: Labels,
    #[serde(default)]
    pub(super) annotations: BTreeMap<String, String>,
    pub(super) state: String,
    pub(super) active_at: UnixMs,
    #[serde(default)]
    pub(super) keep_firing_since: Option<UnixMs>,
    #[serde(default, deserialize_with = "number")]
    pub(super) value: Option<f64>,
}

/// Prometheus writes values as text.
fn number<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<f64>, D::Error> {
    let text = String::deserialize(deserializer)?;
    Ok(text.parse().ok().filter(|value: &f64| value.is_finite()))
}

/// Thanos Rule writes `null` for an empty list.
fn list<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<ActiveAlert>, D::Error> {
    Option::deserialize(deserializer).map(Option::unwrap_or_default)
}

/// Thanos Rule has one text for every failed query, and logs the cause.
fn error<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let text = String::deserialize(deserializer)?;
    if !text.starts_with("no query API server reachable") {
        return Ok(text);
    }
    Ok("a shard is missing, or the query failed: `watchkeep logs thanos_rule` has the cause"
        .to_owned())
}
