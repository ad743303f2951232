//! A host's report: what its agent sends, how the store keeps it, and which faults follow from it. Pure.
//!
//! A report is untrusted input, so [`Report::bounded`] limits its size before it is kept. It is stored only if it differs
//! from the last one, so that idle hosts cause no writes.

mod choice;
mod container;
pub mod dimensions;
pub mod dormant;
mod exporter;
mod fit;
pub mod retirement;
pub mod wrong;

pub use choice::Choice;
pub use container::{CONTAINER_DOMAIN, ContainerAddress, ContainerReport, ContainerService};
pub use dimensions::dimensions;
pub use exporter::{ExporterReport, ExporterState, LOG_LINES};
pub use fit::{Needs, Obstacle};
pub use wrong::{HostFault, Wrong, wrong};

use super::{Name, NodeId, Resource, UnixMs};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, net::IpAddr};

/// An unchanged report is stored again after this time, as a sign of life.
const REFRESH_MS: u64 = 60 * 60 * 1000;
/// A second machine with the same key counts as a fault for this long after its last report.
const TWIN_MS: u64 = 30 * 60 * 1000;
/// A smaller clock offset is not a fault.
const MAX_CLOCK_OFFSET_MS: u64 = 10_000;
const TEXT_MAX: usize = 200;
const ERROR_MAX: usize = 1000;
const ITEMS_MAX: usize = 32;
const PORTS_MAX: usize = 100;
/// Checks and applications, whose reports are small.
const BUILT_IN_MAX: usize = 200;

/// The state of a host, as its agent reports it. Fields that an older agent does not send are empty.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Report {
    /// The agent's version.
    pub version: String,
    /// A random id for each start of the agent.
    pub life: String,
    /// Derived from the machine id, so clones have the same. Empty if the machine has none.
    pub machine: String,
    /// `Debian GNU/Linux 13 (trixie)`
    pub os: String,
    /// `6.12.48+deb13-amd64`
    pub kernel: String,
    /// `x86_64`
    pub arch: String,
    pub processors: u32,
    /// Total memory.
    pub memory_bytes: u64,
    /// Local file systems, by mount point.
    pub disks: Vec<Disk>,
    /// Its addresses, the most likely one first.
    pub addresses: Vec<IpAddr>,
    /// How far its clock is ahead of the cluster's; negative = behind.
    pub clock_ahead_ms: Option<i64>,
    /// Why the agent cannot carry out its plan.
    pub trouble: Option<String>,
    /// The exporters that were declared for it, by name, and the one that every host has.
    pub exporters: BTreeMap<String, ExporterReport>,
    /// The listening programs, sorted by port.
    pub listening: Vec<Listening>,
    pub containers: ContainerReport,
}

/// A port on which a program listens.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listening {
    pub port: u16,
    /// Where the machine itself reaches it.
    pub address: IpAddr,
    /// The program's name, without arguments; empty if unknown.
    pub process: String,
    /// The package that installed it, if that is known for sure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub package: Option<Package>,
}

/// A package of a Linux distribution.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Package {
    /// `mariadb-server-core`
    pub name: String,
    /// The upstream version, without the distribution's revision: `11.8.3`
    pub version: String,
}

/// One local file system.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct Disk {
    /// Where it is mounted.
    pub mount: String,
    pub size_bytes: u64,
    /// What programs may still write.
    pub free_bytes: u64,
    /// The kernel has made it read-only, as it does after an error.
    pub read_only: bool,
}

impl Disk {
    /// More than 95 % are used.
    #[must_use]
    pub const fn is_full(&self) -> bool {
        self.size_bytes > 0 && self.free_bytes < self.size_bytes / 20
    }
}

/// Whether a clock offset is large enough to be a fault.
const fn is_clock_off(ahead_ms: i64) -> bool {
    ahead_ms.unsigned_abs() >= MAX_CLOCK_OFFSET_MS
}

impl Report {
    /// Truncates texts and lists to the sizes that are stored.
    #[must_use]
    pub fn bounded(mut self) -> Self {
        for text in [
            &mut self.version,
            &mut self.life,
            &mut self.machine,
            &mut self.os,
            &mut self.kernel,
            &mut self.arch,
        ] {
            *text = truncate_text(text, TEXT_MAX);
        }
        self.trouble = self.trouble.map(|text| truncate_text(&text, ERROR_MAX));
        self.addresses.truncate(ITEMS_MAX);
        self.disks.truncate(ITEMS_MAX);
        self.disks.iter_mut().for_each(|disk| disk.mount = truncate_text(&disk.mount, TEXT_MAX));
        self.listening.truncate(PORTS_MAX);
        for it in &mut self.listening {
            it.process = truncate_text(&it.process, TEXT_MAX);
            for text in it.package.iter_mut().flat_map(|it| [&mut it.name, &mut it.version]) {
                *text = truncate_text(text, TEXT_MAX);
            }
        }
        self.containers.bound();
        let (built_in, programs): (Vec<_>, Vec<_>) =
            self.exporters.into_iter().partition(|(_, it)| {
                it.state == ExporterState::Running && it.port.is_none() && it.log.is_empty()
            });
        let built_in = built_in.into_iter().take(BUILT_IN_MAX);
        self.exporters = programs.into_iter().take(ITEMS_MAX).chain(built_in).collect();
        // Only valid object names are ever looked up, so others are dropped.
        self.exporters.retain(|name, _| name.parse::<Name>().is_ok());
        self.exporters.values_mut().for_each(ExporterReport::bound);
        self
    }

    /// Keeps the time of each exporter's first scrape, which an agent forgets when it restarts.
    fn keep_first_scrapes(&mut self, known: &Self) {
        for (name, it) in &mut self.exporters {
            let before = known.exporters.get(name).and_then(|known| known.scraped);
            it.scraped = before.or(it.scraped);
        }
    }

    /// Whether it differs from `known` enough to be stored. Free space and the clock offset change all the time, so they
    /// count only beyond a margin.
    #[must_use]
    pub fn differs_significantly_from(&self, known: &Self) -> bool {
        let clock = match (self.clock_ahead_ms, known.clock_ahead_ms) {
            (Some(now), Some(then)) => {
                now.abs_diff(then) > 2_000 || is_clock_off(now) != is_clock_off(then)
            }
            (now, then) => now != then,
        };
        let disk = |(now, then): (&Disk, &Disk)| {
            let fixed = |disk: &Disk| (disk.size_bytes, disk.read_only, disk.is_full());
            now.mount != then.mount
                || fixed(now) != fixed(then)
                || now.free_bytes.abs_diff(then.free_bytes) > now.size_bytes / 50
        };
        let disks =
            self.disks.len() != known.disks.len() || self.disks.iter().zip(&known.disks).any(disk);
        let stable_part = |(name, it): (&String, &ExporterReport)| (name.clone(), it.stable_part());
        let rest = |of: &Self| Self {
            disks: Vec::new(),
            clock_ahead_ms: None,
            exporters: of.exporters.iter().map(stable_part).collect(),
            ..of.clone()
        };
        clock || disks || rest(self) != rest(known)
    }
}

/// At most `max` characters, without control characters except newlines.
fn truncate_text(text: &str, max: usize) -> String {
    text.chars().filter(|c| !c.is_control() || *c == '\n').take(max).collect()
}

/// The key of the row with the report on a node's own exporters. It is stored among the hosts' reports.
#[must_use]
pub fn node_row(node: NodeId) -> String {
    format!("node/{node}")
}

/// The stored row of a host, keyed by its id.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct StoredHost {
    /// When the report arrived.
    pub at: UnixMs,
    /// Its source address.
    pub from: IpAddr,
    pub report: Report,
    /// The previous start of an agent with this host's key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<Life>,
    /// Another running agent with the same key: the machine was cloned with it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub twin: Option<Life>,
}

/// After a node has started, outbound hosts have connected to it again within this time.
pub const RECONNECT: std::time::Duration = std::time::Duration::from_secs(30);

/// Begins the path under which a node has the metrics of an outbound host.
pub const TUNNEL_PATH: &str = "/hosts/";

#[must_use]
pub fn is_outbound(host: &Resource) -> bool {
    host.spec["outbound"] == true
}

/// One run of an agent, from its start to its exit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Life {
    /// As in [`Report::life`].
    pub life: String,
    /// Its source address.
    pub from: IpAddr,
    /// When it last reported.
    pub at: UnixMs,
}

impl StoredHost {
    /// Whether the host may still be running. One that runs has its row refreshed every hour.
    #[must_use]
    pub fn may_be_on(&self, now: UnixMs) -> bool {
        now.since(self.at) < REFRESH_MS + REFRESH_MS / 10
    }

    /// The row to store after `report` has arrived; `None` if no write is needed.
    #[must_use]
    pub fn after(
        known: Option<&Self>,
        mut report: Report,
        from: IpAddr,
        now: UnixMs,
    ) -> Option<Self> {
        let Some(known) = known else {
            return Some(Self { at: now, from, report, before: None, twin: None });
        };
        report.keep_first_scrapes(&known.report);
        if known.report.life == report.life {
            let twin = known.twin.clone().filter(|twin| now.since(twin.at) < TWIN_MS);
            let has_changed = report.differs_significantly_from(&known.report)
                || from != known.from
                || twin != known.twin
                || now.since(known.at) >= REFRESH_MS;
            let before = known.before.clone();
            return has_changed.then_some(Self { at: now, from, report, before, twin });
        }
        // A restarted agent has a new id and never uses the old one again. If the old one returns, there are two agents.
        let last = Life { life: known.report.life.clone(), from: known.from, at: known.at };
        let is_back = known.before.as_ref().is_some_and(|before| before.life == report.life);
        let twin = is_back.then(|| last.clone());
        Some(Self { at: now, from, report, before: Some(last), twin })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(life: &str, free_bytes: u64) -> Report {
        let disk = Disk { mount: "/".into(), size_bytes: 1000, free_bytes, read_only: false };
        Report { life: life.into(), disks: vec![disk], ..Report::default() }
    }

    #[test]
    fn only_significant_changes_count() {
        let known = Report { clock_ahead_ms: Some(0), ..report("a", 500) };
        let is_significant = |change: fn(&mut Report)| {
            let mut now = known.clone();
            change(&mut now);
            now.differs_significantly_from(&known)
        };
        assert!(!is_significant(|_| {}));
        assert!(!is_significant(|now| now.disks[0].free_bytes = 490));
        assert!(!is_significant(|now| now.clock_ahead_ms = Some(-1_500)));
        assert!(is_significant(|now| now.disks[0].free_bytes = 470));
        assert!(is_significant(|now| now.disks.clear()));
        assert!(is_significant(|now| now.clock_ahead_ms = None));
        assert!(is_significant(|now| now.clock_ahead_ms = Some(86_400_000)));
        assert!(is_significant(|now| now.kernel = "7.0".into()));
        assert!(is_significant(|now| now.trouble = Some("no space".into())));
        assert!(is_significant(|now| {
            let address = [127, 0, 0, 1].into();
            let process = "mysqld".into();
            let package = None;
            now.listening.push(Listening { port: 3306, address, process, package });
        }));
    }

    #[test]
    fn the_first_scrape_stays_the_first() {
        let from = [10, 0, 0, 1].into();
        let report = |life: &str, scraped: Option<u64>| {
            let one = ExporterReport { scraped: scraped.map(UnixMs), ..ExporterReport::default() };
            Report { exporters: [("mysql".to_owned(), one)].into(), ..report(life, 500) }
        };
        let mut stored = StoredHost::after(None, report("a", None), from, UnixMs(1)).unwrap();
        for (life, reported, known) in [("a", Some(5), 5), ("b", None, 5), ("b", Some(9), 5)] {
            if let Some(now) =
                StoredHost::after(Some(&stored), report(life, reported), from, UnixMs(10))
            {
                stored = now;
            }
            assert_eq!(stored.report.exporters["mysql"].scraped, Some(UnixMs(known)));
        }
    }

    #[test]
    fn a_quiet_host_is_written_once_an_hour() {
        let from = [10, 0, 0, 1].into();
        let stored = |known: Option<&StoredHost>, ms| {
            StoredHost::after(known, report("a", 500), from, UnixMs(ms))
        };
        let first = stored(None, 1).unwrap();
        assert_eq!(stored(Some(&first), REFRESH_MS), None);
        assert_eq!(stored(Some(&first), REFRESH_MS + 1).unwrap().at.0, REFRESH_MS + 1);
    }

    #[test]
    fn two_machines_with_one_key_are_noticed_and_a_restart_is_not_mistaken_for_that() {
        let mut stored = None;
        let mut receive = |life: &str, at: u64| {
            let from = [10, 0, 0, u8::from(life == "b")].into();
            let next = StoredHost::after(stored.as_ref(), report(life, 500), from, UnixMs(at));
            stored = next.or(stored.take());
            stored
                .as_ref()
                .and_then(|stored: &StoredHost| stored.twin.as_ref().map(|it| it.life.clone()))
        };
        assert_eq!(receive("0", 0), None);
        assert_eq!(receive("a", 1), None, "it was started again");
        assert_eq!(receive("b", 2), None, "and again, it seems");
        assert_eq!(receive("a", 3).as_deref(), Some("b"));
        assert_eq!(receive("b", 4).as_deref(), Some("a"));
        assert_eq!(receive("b", 3 + TWIN_MS), None, "the other one is off");
    }

    #[test]
    fn long_reports_are_truncated() {
        let long = "x\u{7}".repeat(5000);
        let sent = Report {
            os: long.clone(),
            trouble: Some(format!("one\ntwo {long}")),
            disks: vec![Disk { mount: long, ..Disk::default() }; 100],
            ..Report::default()
        };
        let stored = sent.bounded();
        assert_eq!((stored.os.len(), stored.disks.len()), (TEXT_MAX, ITEMS_MAX));
        assert_eq!(stored.disks[0].mount.len(), TEXT_MAX);
        assert!(stored.trouble.unwrap().starts_with("one\ntwo xxx"));
    }

    #[test]
    fn a_report_of_another_release_is_read() {
        let text = r#"{"os": "Debian", "of_tomorrow": 1, "disks": [{"mount": "/"}],
            "listening": [{"port": 3306, "address": "127.0.0.1", "process": "mysqld"}]}"#;
        let read: Report = serde_json::from_str(text).unwrap();
        assert_eq!((read.os.as_str(), read.disks[0].mount.as_str()), ("Debian", "/"));
        assert_eq!(read.listening[0].package, None);
        // A report without packages must look the same to an older release.
        assert!(!serde_json::to_string(&read).unwrap().contains("package"));
    }
}
