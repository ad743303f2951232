//! What a host says of itself: how its agent sends it, how the store keeps it, what is wrong there.
//! Pure.
//!
//! A report is another machine's word: [`Report::bounded`] cuts it before anything keeps it. It is kept
//! when it says something else than before, so that hosts on which nothing happens write nothing.

mod choice;
pub mod dimensions;
mod exporter;
mod fit;
pub mod wrong;

pub use choice::Choice;
pub use dimensions::dimensions;
pub use exporter::{ExporterReport, ExporterState, LOG_LINES};
pub use fit::{Needs, Obstacle};
pub use wrong::{HostFault, Wrong, wrong};

use super::{Name, NodeId, Resource, UnixMs};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, net::IpAddr};

/// A report that says nothing else is kept anew after so long, as a sign of life.
const REFRESH_MS: u64 = 60 * 60 * 1000;
/// Another machine with the same key was there for as long as it was heard of within this time.
const TWIN_MS: u64 = 30 * 60 * 1000;
/// A clock that is off by less is left alone.
const CLOCK_MS: u64 = 10_000;
const TEXT_MAX: usize = 200;
const WORDS_MAX: usize = 1000;
const ITEMS_MAX: usize = 32;
const PORTS_MAX: usize = 100;

/// How a host is, in the words of its agent. What an older agent does not send is empty.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Report {
    /// Of the agent.
    pub version: String,
    /// Made up at each start of the agent.
    pub life: String,
    /// Made of the machine's id: clones have the same. Empty where it has none.
    pub machine: String,
    /// `Debian GNU/Linux 13 (trixie)`
    pub os: String,
    /// `6.12.48+deb13-amd64`
    pub kernel: String,
    /// `x86_64`
    pub arch: String,
    /// How many.
    pub processors: u32,
    /// All of it.
    pub memory_bytes: u64,
    /// Local file systems, by mount point.
    pub disks: Vec<Disk>,
    /// At which it can be reached, the likeliest first.
    pub addresses: Vec<IpAddr>,
    /// How far its clock is ahead of the cluster's; negative = behind.
    pub clock_ahead_ms: Option<i64>,
    /// Why the agent cannot do what it was told.
    pub trouble: Option<String>,
    /// The exporters that were declared for it, by name, and the one that every host has.
    pub exporters: BTreeMap<String, ExporterReport>,
    /// Programs that take connections, by port.
    pub listening: Vec<Listening>,
}

/// A port at which a program takes connections.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listening {
    pub port: u16,
    /// Where the machine itself reaches it.
    pub address: IpAddr,
    /// Name of the program, without arguments; empty where nobody can say it.
    pub process: String,
    /// With which package it was installed, where that is known for sure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub package: Option<Package>,
}

/// A package of a Linux distribution.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Package {
    /// `mariadb-server-core`
    pub name: String,
    /// Of what is in it, without the distribution's own revision: `11.8.3`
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
    /// The kernel writes to it no more, as after an error.
    pub read_only: bool,
}

impl Disk {
    /// Nineteen twentieths are used.
    #[must_use]
    pub const fn is_full(&self) -> bool {
        self.size_bytes > 0 && self.free_bytes < self.size_bytes / 20
    }
}

/// Whether a clock is wrong enough to be told.
const fn is_off(ahead_ms: i64) -> bool {
    ahead_ms.unsigned_abs() >= CLOCK_MS
}

impl Report {
    /// As much of it as is kept, whatever was sent.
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
            *text = cut(text, TEXT_MAX);
        }
        self.trouble = self.trouble.map(|text| cut(&text, WORDS_MAX));
        self.addresses.truncate(ITEMS_MAX);
        self.disks.truncate(ITEMS_MAX);
        self.disks.iter_mut().for_each(|disk| disk.mount = cut(&disk.mount, TEXT_MAX));
        self.listening.truncate(PORTS_MAX);
        for it in &mut self.listening {
            it.process = cut(&it.process, TEXT_MAX);
            for text in it.package.iter_mut().flat_map(|it| [&mut it.name, &mut it.version]) {
                *text = cut(text, TEXT_MAX);
            }
        }
        // A name is one of an object: no other is ever looked up.
        self.exporters = self.exporters.into_iter().take(ITEMS_MAX).collect();
        self.exporters.retain(|name, _| name.parse::<Name>().is_ok());
        self.exporters.values_mut().for_each(ExporterReport::bound);
        self
    }

    /// An agent that starts again does not know when its exporters were scraped before.
    fn remember(&mut self, known: &Self) {
        for (name, it) in &mut self.exporters {
            let before = known.exporters.get(name).and_then(|known| known.scraped);
            it.scraped = before.or(it.scraped);
        }
    }

    /// Whether it says something that was not `known`. What changes all the time counts once it has
    /// changed enough.
    #[must_use]
    pub fn is_news_after(&self, known: &Self) -> bool {
        let clock = match (self.clock_ahead_ms, known.clock_ahead_ms) {
            (Some(now), Some(then)) => now.abs_diff(then) > 2_000 || is_off(now) != is_off(then),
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
        let gist = |(name, it): (&String, &ExporterReport)| (name.clone(), it.gist());
        let rest = |of: &Self| Self {
            disks: Vec::new(),
            clock_ahead_ms: None,
            exporters: of.exporters.iter().map(gist).collect(),
            ..of.clone()
        };
        clock || disks || rest(self) != rest(known)
    }
}

/// A text of at most `max` characters, on one line unless it has several.
fn cut(text: &str, max: usize) -> String {
    text.chars().filter(|c| !c.is_control() || *c == '\n').take(max).collect()
}

/// Where it is kept how the exporters of a node do, among what hosts say.
#[must_use]
pub fn node_row(node: NodeId) -> String {
    format!("node/{node}")
}

/// What the store keeps of a host, under its id.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct StoredHost {
    /// When it was heard.
    pub at: UnixMs,
    /// From where.
    pub from: IpAddr,
    /// What it said.
    pub report: Report,
    /// The agent that showed this host's key before this one did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<Life>,
    /// An agent that shows it beside this one: the machine was cloned with its key.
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

/// One start of an agent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Life {
    /// As in [`Report::life`].
    pub life: String,
    /// From where it was heard.
    pub from: IpAddr,
    /// When it was heard last.
    pub at: UnixMs,
}

impl StoredHost {
    /// Whether the host may be on: one that is says something in time, however quiet it is.
    #[must_use]
    pub fn may_be_on(&self, now: UnixMs) -> bool {
        now.since(self.at) < REFRESH_MS + REFRESH_MS / 10
    }

    /// What is kept once `report` has come; `None` = nothing that is worth a write.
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
        report.remember(&known.report);
        if known.report.life == report.life {
            let twin = known.twin.clone().filter(|twin| now.since(twin.at) < TWIN_MS);
            let is_news = report.is_news_after(&known.report)
                || from != known.from
                || twin != known.twin
                || now.since(known.at) >= REFRESH_MS;
            let before = known.before.clone();
            return is_news.then_some(Self { at: now, from, report, before, twin });
        }
        // An agent that starts again has a new life, and the old one never comes back.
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
    fn only_what_changed_enough_is_news() {
        let known = Report { clock_ahead_ms: Some(0), ..report("a", 500) };
        let news = |change: fn(&mut Report)| {
            let mut now = known.clone();
            change(&mut now);
            now.is_news_after(&known)
        };
        assert!(!news(|_| {}));
        assert!(!news(|now| now.disks[0].free_bytes = 490));
        assert!(!news(|now| now.clock_ahead_ms = Some(-1_500)));
        assert!(news(|now| now.disks[0].free_bytes = 470));
        assert!(news(|now| now.disks.clear()));
        assert!(news(|now| now.clock_ahead_ms = None));
        assert!(news(|now| now.clock_ahead_ms = Some(86_400_000)));
        assert!(news(|now| now.kernel = "7.0".into()));
        assert!(news(|now| now.trouble = Some("no space".into())));
        assert!(news(|now| {
            let address = [127, 0, 0, 1].into();
            let (process, package) = ("mysqld".into(), None);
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
        let mut kept = StoredHost::after(None, report("a", None), from, UnixMs(1)).unwrap();
        for (life, said, known) in [("a", Some(5), 5), ("b", None, 5), ("b", Some(9), 5)] {
            if let Some(now) = StoredHost::after(Some(&kept), report(life, said), from, UnixMs(10))
            {
                kept = now;
            }
            assert_eq!(kept.report.exporters["mysql"].scraped, Some(UnixMs(known)));
        }
    }

    #[test]
    fn a_quiet_host_is_written_once_an_hour() {
        let from = [10, 0, 0, 1].into();
        let kept = |known: Option<&StoredHost>, ms| {
            StoredHost::after(known, report("a", 500), from, UnixMs(ms))
        };
        let first = kept(None, 1).unwrap();
        assert_eq!(kept(Some(&first), REFRESH_MS), None);
        assert_eq!(kept(Some(&first), REFRESH_MS + 1).unwrap().at.0, REFRESH_MS + 1);
    }

    #[test]
    fn two_machines_with_one_key_are_noticed_and_a_restart_is_none() {
        let mut kept = None;
        let mut hear = |life: &str, at: u64| {
            let from = [10, 0, 0, u8::from(life == "b")].into();
            let next = StoredHost::after(kept.as_ref(), report(life, 500), from, UnixMs(at));
            kept = next.or(kept.take());
            kept.as_ref().and_then(|kept: &StoredHost| kept.twin.as_ref().map(|it| it.life.clone()))
        };
        assert_eq!(hear("0", 0), None);
        assert_eq!(hear("a", 1), None, "it was started again");
        assert_eq!(hear("b", 2), None, "and again, it seems");
        assert_eq!(hear("a", 3).as_deref(), Some("b"));
        assert_eq!(hear("b", 4).as_deref(), Some("a"));
        assert_eq!(hear("b", 3 + TWIN_MS), None, "the other one is off");
    }

    #[test]
    fn what_a_host_sends_is_cut() {
        let long = "x\u{7}".repeat(5000);
        let sent = Report {
            os: long.clone(),
            trouble: Some(format!("one\ntwo {long}")),
            disks: vec![Disk { mount: long, ..Disk::default() }; 100],
            ..Report::default()
        };
        let kept = sent.bounded();
        assert_eq!((kept.os.len(), kept.disks.len()), (TEXT_MAX, ITEMS_MAX));
        assert_eq!(kept.disks[0].mount.len(), TEXT_MAX);
        assert!(kept.trouble.unwrap().starts_with("one\ntwo xxx"));
    }

    #[test]
    fn a_report_of_another_release_is_read() {
        let text = r#"{"os": "Debian", "of_tomorrow": 1, "disks": [{"mount": "/"}],
            "listening": [{"port": 3306, "address": "127.0.0.1", "process": "mysqld"}]}"#;
        let read: Report = serde_json::from_str(text).unwrap();
        assert_eq!((read.os.as_str(), read.disks[0].mount.as_str()), ("Debian", "/"));
        assert_eq!(read.listening[0].package, None);
        // Neither does an older one find anything new in what knows no package.
        assert!(!serde_json::to_string(&read).unwrap().contains("package"));
    }
}
