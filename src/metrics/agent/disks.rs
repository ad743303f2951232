//! The local file systems, for the host's report and its metrics. Blocking.
//!
//! `node_exporter` cannot measure a disk below a private folder, since it is not root. The agent adds such disks under
//! the same metric names, so that rules, thresholds and graphs need not know the difference.

use procfs::process::MountInfo;
use rustix::fs::{StatVfs, statvfs};
use std::collections::BTreeMap;
use watchkeep_growth::mounts::{FileSystem, Mount, Mounts};
use watchkeep_model::{
    exposition::{Exposition, Sample},
    host::Disk,
    label::Labels,
};

const SIZE: &str = "node_filesystem_size_bytes";
const READ_ONLY: &str = "node_filesystem_readonly";
/// 1 if the kernel has made the file system read-only.
const FAILED: &str = "watchkeep_filesystem_failed";

/// A file system that is read-only on purpose has no writable mount. Newer kernels mark ext4 with `emergency_ro`.
fn has_failed(system: &FileSystem<'_>) -> bool {
    system.0.iter().any(|Mount { info, .. }| {
        info.super_options.contains_key("emergency_ro")
            || info.super_options.contains_key("ro") && info.mount_options.contains_key("rw")
    })
}

/// One entry per file system, under its shortest mount point.
pub(super) fn all() -> Vec<Disk> {
    let disk = |system: FileSystem<'_>| {
        let path = system.first().path;
        let usage = statvfs(path).ok()?;
        Some(Disk {
            mount: path.to_owned(),
            size_bytes: usage.f_blocks.saturating_mul(usage.f_frsize),
            free_bytes: usage.f_bavail.saturating_mul(usage.f_frsize),
            read_only: has_failed(&system),
        })
    };
    let mut disks: Vec<Disk> = Mounts::own().disks().filter_map(disk).collect();
    disks.sort_by(|a, b| a.mount.cmp(&b.mount));
    disks
}

/// The metrics of `node_exporter`, with the file systems that it lacks.
pub(super) fn complete_metrics(text: &str) -> String {
    complete(text, &Mounts::own())
}

fn complete(text: &str, mounts: &Mounts) -> String {
    let sizes = text.lines().filter_map(|line| labels_of(SIZE, line));
    let measured: BTreeMap<String, Labels> =
        sizes.filter_map(|it| Some((it.get("mountpoint")?.clone(), it))).collect();
    let mut added = Exposition::default();
    let mut added_paths = Vec::new();
    for system in mounts.disks() {
        let mut values = vec![(FAILED, u64::from(has_failed(&system)))];
        let labels = if let Some(labels) = system.0.iter().find_map(|it| measured.get(it.path)) {
            labels.clone()
        } else {
            let &Mount { path, info: mount } = system.first();
            let Ok(usage) = statvfs(path) else { continue };
            values.extend(gauges(&usage, mount));
            added_paths.push(path.to_owned());
            Labels::from([
                ("device".to_owned(), mount.mount_source.clone().unwrap_or_default()),
                ("fstype".to_owned(), mount.fs_type.clone()),
                ("mountpoint".to_owned(), path.to_owned()),
            ])
        };
        added.samples.extend(values.into_iter().map(|it| sample(it, &labels)));
    }
    // The exporter has this series even for a disk that it cannot measure.
    let is_replaced = |line: &str| {
        let path = labels_of(READ_ONLY, line).and_then(|mut it| it.remove("mountpoint"));
        path.is_some_and(|it| added_paths.contains(&it))
    };
    let kept: Vec<&str> = text.lines().filter(|line| !is_replaced(line)).collect();
    format!("{}\n{added}", kept.join("\n"))
}

/// `None` for a line of another metric.
fn labels_of(metric: &str, line: &str) -> Option<Labels> {
    line.strip_prefix(metric)?.strip_prefix('{')?;
    let mut parsed = Exposition::default();
    parsed.read(line, 1).ok()?;
    Some(parsed.samples.pop()?.labels)
}

fn gauges(usage: &StatVfs, mount: &MountInfo) -> [(&'static str, u64); 6] {
    let bytes = |blocks: u64| blocks.saturating_mul(usage.f_frsize);
    [
        (SIZE, bytes(usage.f_blocks)),
        ("node_filesystem_avail_bytes", bytes(usage.f_bavail)),
        ("node_filesystem_free_bytes", bytes(usage.f_bfree)),
        ("node_filesystem_files", usage.f_files),
        ("node_filesystem_files_free", usage.f_ffree),
        (READ_ONLY, mount.mount_options.contains_key("ro").into()),
    ]
}

#[expect(clippy::cast_precision_loss, reason = "samples are floats")]
fn sample((name, value): (&str, u64), labels: &Labels) -> Sample {
    Sample { name: name.to_owned(), labels: labels.clone(), value: value as f64 }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(lines: &[&str]) -> Mounts {
        lines.iter().map(|line| MountInfo::from_line(line).unwrap()).collect()
    }

    #[test]
    fn a_disk_is_listed_once_and_fails_only_by_the_kernel() {
        let mounts = parse(&[
            "36 1 8:1 / / rw,relatime - ext4 /dev/sda1 ro,errors=remount-ro",
            "37 36 8:1 /home /home rw,relatime - ext4 /dev/sda1 ro",
            r"38 36 8:2 / /my\040data rw - ext4 /dev/sda2 rw,emergency_ro",
            "39 36 8:3 / /archive ro - ext4 /dev/sda3 ro",
            "40 36 0:40 / /var/lib/docker/overlay2/x/merged rw - overlay overlay rw",
            "41 36 0:41 / /var/lib/docker/zfs/graph/x rw - zfs pool/x rw",
            "42 36 8:4 / /mnt rw - ext4 /dev/sda4 rw",
            "43 42 0:42 / /mnt rw - nfs4 server:/x rw",
        ]);
        let found = mounts.disks().map(|it| format!("{} {}", it.first().path, has_failed(&it)));
        assert_eq!(found.collect::<Vec<_>>(), ["/ true", "/my data true", "/archive false"]);
    }

    #[test]
    fn each_disk_has_each_series_once() {
        let mounts =
            parse(&["1 0 8:1 / / rw - ext4 /dev/a rw", "2 1 8:2 / /tmp rw - xfs /dev/b ro"]);
        let exported = r#"node_filesystem_size_bytes{device="/dev/root",mountpoint="/"} 7
node_filesystem_readonly{device="/dev/root",mountpoint="/"} 0
node_filesystem_readonly{device_error="permission denied",mountpoint="/tmp"} 0
"#;
        let text = complete(exported, &mounts);
        for metric in [SIZE, READ_ONLY, FAILED] {
            let series = text.lines().filter_map(|line| labels_of(metric, line));
            let devices: Vec<String> = series.map(|it| it["device"].clone()).collect();
            assert_eq!(devices, ["/dev/root", "/dev/b"], "{text}");
        }
        assert!(text.contains(r#"failed{device="/dev/b",fstype="xfs",mountpoint="/tmp",} 1"#));
    }
}
