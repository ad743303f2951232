//! Checks whether a host could run an exporter, before it is deployed there.

use super::Report;
use std::fmt;

/// For the unpacked program and its log.
const MIN_FREE_BYTES: u64 = 200 << 20;
/// Where agents keep programs.
const PROGRAMS_DIR: &str = "/var/lib/";

/// What an exporter needs of a host.
#[derive(Debug, Clone, Copy)]
pub struct Needs<'a> {
    /// Name of the exporter.
    pub exporter: &'a str,
    /// A port that it must have.
    pub port: Option<u16>,
    /// The architectures for which the program exists: `amd64`, `any`.
    pub machines: &'a [String],
}

/// Why a host cannot run an exporter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Obstacle {
    /// Its agent has not reported yet.
    NoReport,
    /// There is no program for this architecture.
    Architecture(String),
    /// The port is taken, by the program of this name.
    Port(u16, String),
    /// Only this many bytes are free where programs are kept; 0 if the disk is read-only.
    Disk(u64),
}

impl Obstacle {
    /// Its code in the API.
    #[must_use]
    pub const fn code(&self) -> &'static str {
        match self {
            Self::NoReport => "silent",
            Self::Architecture(_) => "machine",
            Self::Port(..) => "port",
            Self::Disk(_) => "disk",
        }
    }
}

impl Obstacle {
    /// A short detail: `arm64`, `9104 (nginx)`, `12 MB`; may be empty.
    #[must_use]
    pub fn about(&self) -> String {
        match self {
            Self::NoReport => String::new(),
            Self::Architecture(arch) => arch.clone(),
            Self::Port(port, process) if process.is_empty() => port.to_string(),
            Self::Port(port, process) => format!("{port} ({process})"),
            Self::Disk(free) => format!("{} MB", free >> 20),
        }
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let about = self.about();
        match self {
            Self::NoReport => f.write_str("its agent has not reported yet"),
            Self::Architecture(_) => write!(f, "there is no program for {about}"),
            Self::Port(..) => write!(f, "port {about} is taken"),
            Self::Disk(_) => write!(f, "only {about} of disk can be used"),
        }
    }
}

impl Report {
    /// Whether the host can run programs for an architecture as bundles name it: `amd64`, `any`.
    #[must_use]
    pub fn runs(&self, machine: &str) -> bool {
        let own = match self.arch.as_str() {
            "x86_64" => "amd64",
            "aarch64" => "arm64",
            other => other,
        };
        machine == own || machine == "any"
    }

    /// What keeps this host from running an exporter.
    #[must_use]
    pub fn obstacles(&self, needs: &Needs<'_>) -> Vec<Obstacle> {
        if self.version.is_empty() {
            return vec![Obstacle::NoReport];
        }
        let has_program = needs.machines.iter().any(|it| self.runs(it));
        let mut found = Vec::new();
        found.extend((!has_program).then(|| Obstacle::Architecture(self.arch.clone())));
        // What listens there may be the exporter itself.
        let port = needs.port.filter(|_| !self.exporters.contains_key(needs.exporter));
        let taken = port.and_then(|port| self.listening.iter().find(|it| it.port == port));
        found.extend(taken.map(|it| Obstacle::Port(it.port, it.process.clone())));
        let contains_programs =
            |mount: &str| mount == "/" || PROGRAMS_DIR.starts_with(&format!("{mount}/"));
        let disks = self.disks.iter().filter(|disk| contains_programs(&disk.mount));
        let disk = disks.max_by_key(|disk| disk.mount.len());
        let free = disk.map(|disk| if disk.read_only { 0 } else { disk.free_bytes });
        found.extend(free.filter(|free| *free < MIN_FREE_BYTES).map(Obstacle::Disk));
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::host::{Disk, ExporterReport, Listening};

    fn disk(mount: &str, free_mb: u64) -> Disk {
        Disk {
            mount: mount.into(),
            size_bytes: 1 << 40,
            free_bytes: free_mb << 20,
            read_only: false,
        }
    }

    fn report() -> Report {
        Report {
            version: "1".into(),
            arch: "x86_64".into(),
            disks: vec![disk("/", 5_000), disk("/srv", 1)],
            ..Report::default()
        }
    }

    fn codes(report: &Report) -> Vec<&'static str> {
        let machines = ["amd64".to_owned()];
        let needs = Needs { exporter: "mysql", port: Some(9104), machines: &machines };
        report.obstacles(&needs).iter().map(Obstacle::code).collect()
    }

    #[test]
    fn a_suitable_host_has_no_obstacles() {
        assert_eq!(codes(&report()), [""; 0]);
        assert_eq!(codes(&Report::default()), ["silent"]);
    }

    #[test]
    fn all_obstacles_are_reported() {
        let listening = Listening {
            port: 9104,
            address: [127, 0, 0, 1].into(),
            process: "old_exporter".into(),
            package: None,
        };
        let full = Report {
            arch: "riscv64".into(),
            disks: vec![disk("/", 5_000), disk("/var", 3)],
            listening: vec![listening],
            ..report()
        };
        assert_eq!(codes(&full), ["machine", "port", "disk"]);
        let read_only = Disk { read_only: true, ..disk("/", 5_000) };
        assert_eq!(codes(&Report { disks: vec![read_only], ..report() }), ["disk"]);
        // It runs there already.
        let exporters = [("mysql".to_owned(), ExporterReport::default())].into();
        let again = Report { disks: Vec::new(), arch: "x86_64".into(), exporters, ..full };
        assert_eq!(codes(&again), [""; 0]);
    }
}
