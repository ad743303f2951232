//! How a pack's monitors are classified, and when they count as up.

use super::Pack;
use serde::Deserialize;
use watchkeep_model::{Kind, job};

/// The key `monitor` of a pack.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MonitorSpec {
    #[serde(rename = "type")]
    pub monitor_type: MonitorType,
    /// The metric that is 1 while the thing is up. None = a successful scrape shows that.
    #[serde(default)]
    pub up: Option<String>,
    /// `up` is a count, such as of brokers: anything above 0 is up.
    #[serde(default)]
    pub counts: bool,
    /// Set if `up` counts processes instead: the label that names their program. Each program needs one at least.
    #[serde(default)]
    pub program_label: Option<String>,
    /// The alert that fires while it is down.
    pub alert: String,
    /// For exporters that take long to read what they watch.
    #[serde(default)]
    pub scrape: Option<ScrapeTiming>,
}

/// Prometheus durations. The timeout must be longer than the exporter takes to give up on a dead server.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScrapeTiming {
    pub interval: String,
    pub timeout: String,
}

/// What a monitor watches.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MonitorType {
    Machine,
    Website,
    Port,
    Database,
    Service,
    Device,
    /// Something that reports when it has run.
    Job,
    /// Any other `/metrics`.
    Application,
}

impl MonitorType {
    /// As in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Machine => "machine",
            Self::Website => "website",
            Self::Port => "port",
            Self::Database => "database",
            Self::Service => "service",
            Self::Device => "device",
            Self::Job => "job",
            Self::Application => "application",
        }
    }
}

impl Pack {
    /// The label `job` of its services' series; `None` for machines, which have several.
    #[must_use]
    pub fn job(&self) -> Option<&str> {
        if let Some(object) = self.own.iter().find(|object| object.kind == Kind::Job) {
            return Some(job::pool(&object.spec));
        }
        let target = self.own.iter().find(|object| object.kind == Kind::Target);
        target.and_then(|target| target.spec["job"].as_str()).or_else(|| self.program())
    }
}
