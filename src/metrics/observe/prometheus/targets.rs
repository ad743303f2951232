//! The list of a Prometheus' targets.

use serde::Deserialize;
use watchkeep_model::label::Labels;

pub const ACTIVE_TARGETS: &str = "/api/v1/targets?state=active";

/// Its `data`. The labels are most of a large list: a reader that needs none skips them with `IgnoredAny` for `L`.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TargetList<L: Default = Labels> {
    pub active_targets: Vec<Target<L>>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Target<L: Default = Labels> {
    pub discovered_labels: DiscoveredLabels,
    pub labels: L,
    pub scrape_pool: String,
    pub scrape_interval: String,
    pub scrape_timeout: String,
    pub last_error: String,
    /// RFC 3339; in the year 1 before the first scrape.
    pub last_scrape: String,
    /// Seconds.
    pub last_scrape_duration: f64,
    pub health: Health,
}

/// The one that is needed, of about a dozen.
#[derive(Debug, Default, Deserialize)]
pub struct DiscoveredLabels {
    #[serde(rename = "__address__")]
    pub address: Option<String>,
}

/// The result of a target's last scrape.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Health {
    Up,
    Down,
    /// Not scraped yet.
    #[default]
    #[serde(other)]
    Unknown,
}
