//! What a pack says about its monitors.

use super::{Pack, all};
use serde::Deserialize;
use watchkeep_model::{Kind, monitor::MACHINE_JOBS};

/// The key `monitor` of a pack.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MonitorSpec {
    #[serde(rename = "type")]
    pub monitor_type: MonitorType,
    /// The metric that is 1 while the thing is up. None = a successful scrape shows that.
    #[serde(default)]
    pub up: Option<String>,
    /// Set if `up` counts processes instead: the label that names their program. Each program needs one at least.
    #[serde(default)]
    pub program_label: Option<String>,
    /// The alert that fires while it is down.
    pub alert: String,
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
            Self::Application => "application",
        }
    }
}

impl Pack {
    /// The label `job` of its services' series; `None` for machines, which have several.
    #[must_use]
    pub fn job(&self) -> Option<&str> {
        let target = self.own.iter().find(|object| object.kind == Kind::Target);
        target.and_then(|target| target.spec["job"].as_str()).or_else(|| self.program())
    }
}

/// The pack whose series have this `job`.
#[must_use]
pub fn of_job(job: &str) -> Option<&'static Pack> {
    match MACHINE_JOBS.contains(&job) {
        true => all().iter().find(|pack| pack.monitor.monitor_type == MonitorType::Machine),
        false => all().iter().find(|pack| pack.job() == Some(job)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_pack_names_its_own_alert_and_the_metric_that_it_reads() {
        for pack in all() {
            let groups = pack.own.iter().chain(&pack.shared);
            let mut rules = groups.filter_map(|it| it.spec["rules"].as_array()).flatten();
            let rule = rules.find(|rule| rule["alert"] == *pack.monitor.alert).unwrap();
            let reads = |metric: &String| rule["expr"].as_str().unwrap().contains(metric);
            assert!(pack.monitor.up.as_ref().is_none_or(reads), "{}", pack.name);
            assert_eq!(of_job(pack.job().unwrap_or("node")).unwrap().name, pack.name);
        }
    }
}
