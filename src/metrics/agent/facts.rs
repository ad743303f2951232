//! Facts about this machine, from the kernel and system files. Blocking.

use data_encoding::HEXLOWER;
use procfs::{
    CpuInfo, Current as _, Meminfo,
    process::{MountInfo, Process},
};
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeMap, fs};
use watchkeep_model::host::{Disk, Report};

const RELEASES: [&str; 2] = ["/etc/os-release", "/usr/lib/os-release"];
const MACHINE_IDS: [&str; 2] = ["/etc/machine-id", "/var/lib/dbus/machine-id"];
/// Local file systems only: querying a file server could hang.
const LOCAL: [&str; 10] =
    ["ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "jfs", "bcachefs", "overlay"];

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
        disks: disks(mounts().unwrap_or_default()),
        ..Report::default()
    }
}

fn mounts() -> procfs::ProcResult<Vec<MountInfo>> {
    Ok(Process::myself()?.mountinfo()?.0)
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

/// One entry per file system, under its shortest mount point.
fn disks(mounts: Vec<MountInfo>) -> Vec<Disk> {
    let mut found: BTreeMap<String, Disk> = BTreeMap::new();
    for mount in mounts {
        let point = mount.mount_point.to_string_lossy().into_owned();
        // In a container the root is an overlay; other overlays are backed by disks that are listed already.
        if !LOCAL.contains(&mount.fs_type.as_str()) || mount.fs_type == "overlay" && point != "/" {
            continue;
        }
        if found.get(&mount.majmin).is_some_and(|known| known.mount.len() <= point.len()) {
            continue;
        }
        let Ok(size) = rustix::fs::statvfs(&mount.mount_point) else { continue };
        let disk = Disk {
            mount: point,
            size_bytes: size.f_blocks.saturating_mul(size.f_frsize),
            free_bytes: size.f_bavail.saturating_mul(size.f_frsize),
            // An intentionally read-only file system also has a read-only mount point.
            read_only: mount.super_options.contains_key("ro")
                && mount.mount_options.contains_key("rw"),
        };
        found.insert(mount.majmin, disk);
    }
    let mut disks: Vec<Disk> = found.into_values().collect();
    disks.sort_by(|a, b| a.mount.cmp(&b.mount));
    disks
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
    fn a_disk_is_listed_once_under_its_shortest_mount_point() {
        let lines = [
            "36 1 8:1 / / rw,relatime - ext4 /dev/sda1 ro,errors=remount-ro",
            "37 36 8:1 /home /home rw,relatime - ext4 /dev/sda1 ro",
            "38 36 0:5 / /proc rw - proc proc rw",
            "39 36 0:40 / /var/lib/docker/overlay2/x/merged rw - overlay overlay rw",
            "40 36 0:41 / /mnt rw - nfs4 server:/x rw",
        ];
        let found = disks(lines.iter().map(|line| MountInfo::from_line(line).unwrap()).collect());
        let mounts: Vec<_> = found.iter().map(|it| (it.mount.as_str(), it.read_only)).collect();
        assert_eq!(mounts, [("/", true)]);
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
