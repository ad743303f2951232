//! The faults of a host, derived from its agent's report.

use super::{Disk, StoredHost, is_clock_off};
use schemars::JsonSchema;
use serde::Serialize;

/// The kinds of faults that a host can have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum HostFault {
    /// Its clock is not the cluster's.
    Clock,
    /// A disk is nearly full.
    DiskFull,
    /// The kernel has made a disk read-only.
    DiskReadOnly,
    /// Other hosts have the same machine id.
    SameMachine,
    /// Another machine uses this host's key.
    SameKey,
    /// The agent cannot carry out its instructions.
    Agent,
    /// An exporter that was declared for it does not run.
    Exporter,
    /// A detected service should be monitored automatically, and cannot be.
    Service,
}

/// One fault of a host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Wrong {
    /// Its kind.
    pub what: HostFault,
    /// The disk, exporter, other hosts or error that it is about; may be empty.
    pub about: String,
    /// Milliseconds that a clock is ahead (negative: behind), or bytes that a disk has left.
    pub value: Option<i64>,
    /// A description, with what to do.
    pub message: String,
}

/// All faults of a host, the worst first. `same` are the other hosts with its machine id.
#[must_use]
pub fn wrong(stored: &StoredHost, same: &[&str]) -> Vec<Wrong> {
    let report = &stored.report;
    let mut found = Vec::new();
    let mut add = |what, about: &str, value, message| {
        found.push(Wrong { what, about: about.to_owned(), value, message });
    };
    if let Some(trouble) = &report.trouble {
        let message = format!("its agent cannot carry out its instructions: {trouble}");
        add(HostFault::Agent, trouble, None, message);
    }
    for (name, exporter) in report.exporters.iter().filter(|(_, exporter)| exporter.is_down()) {
        let cause = exporter.error.as_deref().and_then(|error| error.lines().next());
        let cause = cause.map(|cause| format!(": {cause}")).unwrap_or_default();
        let message = format!("its exporter {name} is not running{cause}");
        add(HostFault::Exporter, name, None, message);
    }
    if let Some(twin) = &stored.twin {
        let message = format!(
            "another machine, at {}, uses the key of this host: one was cloned from the other \
             together with the agent's data. On the clone, remove that folder and enrol it again \
             under its own name",
            twin.from
        );
        add(HostFault::SameKey, &twin.from.to_string(), None, message);
    }
    for Disk { mount, size_bytes, free_bytes, .. } in report.disks.iter().filter(|it| it.is_full())
    {
        let message = format!(
            "{mount} is almost full: {} of {} left",
            format_bytes(*free_bytes),
            format_bytes(*size_bytes)
        );
        add(HostFault::DiskFull, mount, i64::try_from(*free_bytes).ok(), message);
    }
    for Disk { mount, .. } in report.disks.iter().filter(|disk| disk.read_only) {
        let message = format!("{mount} is read-only: the kernel does this after a disk error");
        add(HostFault::DiskReadOnly, mount, None, message);
    }
    if let Some(ahead) = report.clock_ahead_ms.filter(|ahead| is_clock_off(*ahead)) {
        let direction = if ahead < 0 { "behind" } else { "ahead" };
        let message = format!(
            "its clock is {} {direction}: check its time synchronisation",
            format_duration(ahead.unsigned_abs())
        );
        add(HostFault::Clock, "", Some(ahead), message);
    }
    for service in report.containers.services.iter().filter(|it| it.is_application) {
        let Some(problem) = &service.problem else { continue };
        let message = format!("the application {} is not scraped: {problem}", service.name);
        add(HostFault::Service, &message, None, message.clone());
    }
    if !same.is_empty() {
        let others = same.join(", ");
        let message = format!(
            "it has the same machine ID as {others}: cloned machines need their own IDs (remove \
             /etc/machine-id, run systemd-machine-id-setup, and start them again)"
        );
        add(HostFault::SameMachine, &others, None, message);
    }
    found
}

/// A duration in the largest unit of which it has at least two.
fn format_duration(ms: u64) -> String {
    let seconds = ms / 1000;
    let units = [("days", 86_400), ("hours", 3_600), ("minutes", 60)];
    let (unit, size) =
        units.into_iter().find(|(_, size)| seconds >= 2 * size).unwrap_or(("seconds", 1));
    format!("{} {unit}", seconds / size)
}

fn format_bytes(n: u64) -> String {
    let units = [("TiB", 40), ("GiB", 30), ("MiB", 20)];
    let (unit, power) = units.into_iter().find(|(_, power)| n >> power > 0).unwrap_or(("KiB", 10));
    let tenths = (u128::from(n) * 10) >> power;
    format!("{}.{} {unit}", tenths / 10, tenths % 10)
}

#[cfg(test)]
mod tests {
    use super::{super::*, *};

    fn stored(report: Report) -> StoredHost {
        StoredHost { at: UnixMs(1), from: [10, 0, 0, 1].into(), report, before: None, twin: None }
    }

    fn faults(stored: &StoredHost, same: &[&str]) -> Vec<(HostFault, String)> {
        wrong(stored, same).into_iter().map(|it| (it.what, it.message)).collect()
    }

    #[test]
    fn a_healthy_host_has_no_faults() {
        let disk =
            |free_bytes| Disk { mount: "/".into(), size_bytes: 100, free_bytes, ..Disk::default() };
        let report =
            Report { disks: vec![disk(5)], clock_ahead_ms: Some(-900), ..Report::default() };
        assert_eq!(faults(&stored(report), &[]), []);
    }

    #[test]
    fn each_fault_has_a_message() {
        let full = Disk {
            mount: "/var".into(),
            size_bytes: 40 << 30,
            free_bytes: 120 << 20,
            ..Disk::default()
        };
        let broken = Disk { mount: "/srv".into(), read_only: true, ..Disk::default() };
        let report = Report {
            disks: vec![full, broken],
            clock_ahead_ms: Some(-86_399_000),
            trouble: Some("no space left".into()),
            ..Report::default()
        };
        let twin = Life { life: "x".into(), from: [10, 0, 0, 9].into(), at: UnixMs(1) };
        let found = faults(&StoredHost { twin: Some(twin), ..stored(report) }, &["db-2", "db-3"]);
        let wanted = [
            (HostFault::Agent, "no space left"),
            (HostFault::SameKey, "10.0.0.9"),
            (HostFault::DiskFull, "/var is almost full: 120.0 MiB of 40.0 GiB left"),
            (HostFault::DiskReadOnly, "/srv"),
            (HostFault::Clock, "23 hours behind"),
            (HostFault::SameMachine, "db-2, db-3"),
        ];
        assert_eq!(found.len(), wanted.len());
        for ((what, message), (kind, part)) in found.iter().zip(wanted) {
            assert!(*what == kind && message.contains(part), "{what:?}: {message}");
        }
    }

    #[test]
    fn a_duration_uses_the_largest_unit_of_which_it_has_two() {
        let spans = [11_000, 119_000, 7_199_000, 172_800_000].map(format_duration);
        assert_eq!(spans, ["11 seconds", "119 seconds", "119 minutes", "2 days"]);
    }
}
