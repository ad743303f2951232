//! Which findings belong to which alert. Pure.

use watchkeep_growth::{Finding, Growth, Resource};
use watchkeep_model::label::Labels;

/// How much earlier than its alert an outage may have begun: the alert's wait, and the pause between signs of life.
const MAX_LEAD_SECONDS: f64 = 600.0;
/// The age of a finding is as old as its scrape.
const MAX_LAG_SECONDS: f64 = 60.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    Growth(Resource),
    HostKill,
    LimitKill,
    FailedStart,
    Outage,
}

impl Topic {
    pub(super) fn of(labels: &Labels) -> Option<Self> {
        Some(match labels.get("alertname")?.as_str() {
            "HostDiskFull" | "HostDiskAlmostFull" | "HostDiskFullSoon" => {
                Self::Growth(Resource::Disk)
            }
            "HostInodesShort" => Self::Growth(Resource::Inodes),
            "HostMemoryShort" => Self::Growth(Resource::Memory),
            "HostCpuBusy" => Self::Growth(Resource::Cpu),
            "HostOutOfMemory" => Self::HostKill,
            "MemoryLimitReached" => Self::LimitKill,
            "HostDown" => Self::Outage,
            "UnitFailed"
            | "UnitRestarts"
            | "ContainerStopped"
            | "ContainerRestarting"
            | "ContainerUnhealthy" => Self::FailedStart,
            // `ContainerStopped` gives way to these.
            name if name.ends_with("Down") && labels.contains_key("exporter") => Self::FailedStart,
            _ => return None,
        })
    }

    /// `names` are the alert's services or containers. It began `age_seconds` ago.
    pub(super) fn is_explained_by(
        self,
        finding: &Finding,
        labels: &Labels,
        names: &[&str],
        age_seconds: f64,
    ) -> bool {
        match (self, finding) {
            (Self::Growth(wanted), Finding::Growth(Growth { resource, mountpoint, .. })) => {
                *resource == wanted && mountpoint.as_ref() == labels.get("mountpoint")
            }
            (Self::HostKill, Finding::GrowthBeforeKill(_)) => true,
            (Self::HostKill, Finding::Kill(kill)) => kill.limit_of.is_none(),
            (Self::LimitKill, Finding::Kill(kill)) => {
                kill.limit_of.as_ref().is_some_and(|it| names.contains(&it.name()))
            }
            (Self::FailedStart, Finding::Change(change)) => names.contains(&change.consumer.name()),
            (Self::Outage, Finding::Outage(outage)) => {
                (-MAX_LAG_SECONDS..MAX_LEAD_SECONDS).contains(&(outage.seconds - age_seconds))
            }
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, from_value, json};

    #[test]
    fn a_finding_belongs_only_to_the_alert_about_the_same_thing() {
        let is_explained = |alert: &str, finding: &Value, age| {
            let mut labels = Labels::from([("alertname".to_owned(), alert.to_owned())]);
            labels.extend(alert.contains("Disk").then(|| ("mountpoint".into(), "/data".into())));
            let finding = from_value(finding.clone()).unwrap();
            Topic::of(&labels).is_some_and(|it| it.is_explained_by(&finding, &labels, &["q"], age))
        };
        let growth = |resource, mountpoint: Option<&str>| {
            json!({"finding": "growth", "resource": resource, "mountpoint": mountpoint,
                "consumer": "kernel:", "growth": 1, "amount": 1, "seconds": 1})
        };
        let kill = |limit_of: Option<&str>| json!({"finding": "kill", "consumer": "service:q", "limit_of": limit_of, "limit_bytes": 0});
        let outage =
            json!({"finding": "outage", "outage": "reset", "available_ratio": 1, "seconds": 900});
        for (alert, finding, age, expected) in [
            ("HostDiskFull", growth("disk", Some("/data")), 0.0, true),
            ("HostDiskFull", growth("disk", Some("/")), 0.0, false),
            ("HostDiskFull", growth("inodes", Some("/data")), 0.0, false),
            ("HostMemoryShort", growth("memory", None), 0.0, true),
            ("HostOutOfMemory", growth("memory", None), 0.0, false),
            ("HostOutOfMemory", kill(None), 0.0, true),
            ("HostOutOfMemory", kill(Some("service:q")), 0.0, false),
            ("MemoryLimitReached", kill(Some("service:q")), 0.0, true),
            ("MemoryLimitReached", kill(Some("service:other")), 0.0, false),
            ("HostDown", outage.clone(), 780.0, true),
            // An earlier outage, and a later one.
            ("HostDown", outage.clone(), 200.0, false),
            ("HostDown", outage, 2000.0, false),
        ] {
            assert_eq!(is_explained(alert, &finding, age), expected, "{alert} {finding}");
        }
    }
}
