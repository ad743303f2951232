//! Facts about this machine, from the kernel and system files. Blocking.

use data_encoding::HEXLOWER;
use procfs::{CpuInfo, Current as _, Meminfo};
use sha2::{Digest as _, Sha256};
use std::fs;
use watchkeep_model::host::Report;

const RELEASES: [&str; 2] = ["/etc/os-release", "/usr/lib/os-release"];
const MACHINE_IDS: [&str; 2] = ["/etc/machine-id", "/var/lib/dbus/machine-id"];

/// Everything except the agent's own state.
pub(super) fn gather() -> Report {
    let system = rustix::system::uname();
    let release = first(&RELEASES);
    Report {
        version: env!("CARGO_PKG_VERSION").to_owned(),
        machine: first(&MACHINE_IDS).map(|id| machine(&id)).unwrap_or_default(),
        os: release.as_deref().and_then(pretty_name).unwrap_or_default(),
        kernel: system.release().to_string_lossy().into_owned(),
        arch: system.machine().to_string_lossy().into_owned(),
        processors: CpuInfo::current()
            .map_or(0, |info| u32::try_from(info.num_cores()).unwrap_or(u32::MAX)),
        memory_bytes: Meminfo::current().map_or(0, |info| info.mem_total),
        disks: super::disks::all(),
        ..Report::default()
    }
}

fn first(paths: &[&str]) -> Option<String> {
    paths.iter().find_map(|path| fs::read_to_string(path).ok())
}

/// Hashed, because the machine id is confidential.
fn machine(id: &str) -> String {
    match id.trim() {
        "" | "uninitialized" => String::new(),
        id => HEXLOWER.encode(&Sha256::digest(format!("watchkeep host {id}"))[..16]),
    }
}

fn pretty_name(release: &str) -> Option<String> {
    let line = release.lines().find_map(|line| line.strip_prefix("PRETTY_NAME="))?;
    Some(line.trim().trim_matches(['"', '\'']).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn facts_of_this_machine_are_gathered() {
        let report = gather();
        assert!(!report.kernel.is_empty() && !report.arch.is_empty());
        assert!(report.processors > 0 && report.memory_bytes > 0);
        assert!(report.disks.iter().all(|disk| disk.free_bytes <= disk.size_bytes));
    }

    #[test]
    fn the_system_is_named_as_it_names_itself() {
        let release = "NAME=\"Debian\"\nPRETTY_NAME=\"Debian GNU/Linux 13 (trixie)\"\nID=debian\n";
        assert_eq!(pretty_name(release).unwrap(), "Debian GNU/Linux 13 (trixie)");
        assert_eq!(pretty_name("ID=x"), None);
        assert_eq!(machine("uninitialized\n"), "");
        assert!(machine("abc\n") == machine("abc") && machine("abc").len() == 32);
    }
}
