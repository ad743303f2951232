//! The mounted file systems. Querying a file server could hang, so only local ones are listed.

use procfs::process::{MountInfo, Process};
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

const LOCAL: [&str; 9] = ["ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "jfs", "bcachefs"];

/// The visible mounts of one process, by their paths.
#[derive(Default)]
pub struct Mounts(BTreeMap<String, MountInfo>);

pub struct Mount<'a> {
    pub path: &'a str,
    pub info: &'a MountInfo,
}

/// The mounts of one file system, the shortest path first. Never empty.
pub struct FileSystem<'a>(pub Vec<Mount<'a>>);

impl FromIterator<MountInfo> for Mounts {
    /// The last mount at a path hides the earlier ones.
    fn from_iter<I: IntoIterator<Item = MountInfo>>(mounts: I) -> Self {
        Self(
            mounts
                .into_iter()
                .map(|it| (unescape(&it.mount_point.to_string_lossy()), it))
                .collect(),
        )
    }
}

impl Mounts {
    #[must_use]
    pub fn own() -> Self {
        Process::myself().map(|it| Self::of(&it)).unwrap_or_default()
    }

    pub(super) fn of(process: &Process) -> Self {
        process.mountinfo().map(|it| it.0).unwrap_or_default().into_iter().collect()
    }

    /// The layers of containers come and go, and lie on disks that are listed already. Inside of one, the root counts.
    pub fn disks(&self) -> impl Iterator<Item = FileSystem<'_>> {
        self.file_systems(|Mount { path, info }| {
            let is_layer = ["/zfs/graph/", "/devicemapper/mnt/"].iter().any(|it| path.contains(it));
            LOCAL.contains(&info.fs_type.as_str()) && !is_layer
                || info.fs_type == "overlay" && *path == "/"
        })
    }

    pub(super) fn in_memory(&self) -> impl Iterator<Item = FileSystem<'_>> {
        self.file_systems(|it| it.info.fs_type == "tmpfs")
    }

    fn file_systems(&self, keep: fn(&Mount<'_>) -> bool) -> impl Iterator<Item = FileSystem<'_>> {
        let mut mounts: Vec<Mount<'_>> = self.iter().filter(keep).collect();
        mounts.sort_by_key(|it| it.path.len());
        let mut by_device: BTreeMap<&str, Vec<Mount<'_>>> = BTreeMap::new();
        for mount in mounts {
            by_device.entry(&mount.info.majmin).or_default().push(mount);
        }
        by_device.into_values().map(FileSystem)
    }

    fn iter(&self) -> impl Iterator<Item = Mount<'_>> {
        self.0.iter().map(|(path, info)| Mount { path, info })
    }

    pub(super) fn is_mountpoint(&self, path: &Path) -> bool {
        path.to_str().is_some_and(|it| self.0.contains_key(it))
    }

    pub(super) fn holding(&self, path: &Path) -> Option<Mount<'_>> {
        let (path, info) = path.ancestors().find_map(|it| self.0.get_key_value(it.to_str()?))?;
        Some(Mount { path, info })
    }

    /// Our path of a file that a process with the `other` mounts has at `path`.
    pub(super) fn translate(&self, other: &Self, path: &Path) -> Option<PathBuf> {
        let Mount { path: mountpoint, info } = other.holding(path)?;
        let inner = Path::new(&unescape(&info.root)).join(path.strip_prefix(mountpoint).ok()?);
        let is_our_root = self.0.get("/").is_some_and(|it| it.majmin == info.majmin);
        // What a container writes lands in its upper layer.
        if let Some(Some(upper)) = info.super_options.get("upperdir").filter(|_| !is_our_root) {
            return Some(Path::new(&unescape(upper)).join(inner.strip_prefix("/").ok()?));
        }
        let same_device = self.iter().filter(|it| it.info.majmin == info.majmin);
        let paths = same_device.filter_map(|it| {
            let rest = inner.strip_prefix(unescape(&it.info.root)).ok()?;
            Some(((it.info.root.len(), it.path.len()), Path::new(it.path).join(rest)))
        });
        paths.min().map(|(_, path)| path)
    }
}

impl<'a> FileSystem<'a> {
    #[must_use]
    pub fn first(&self) -> &Mount<'a> {
        &self.0[0]
    }

    /// The paths that show each of its files once: without bind mounts, but with each mounted subvolume.
    pub(super) fn roots(&self) -> Vec<&'a str> {
        let mut mounts: Vec<&Mount<'a>> = self.0.iter().collect();
        mounts.sort_by_key(|it| it.info.root.len());
        let is_new = |(at, mount): &(usize, &&Mount<'a>)| {
            !mounts[..*at].iter().any(|it| Path::new(&mount.info.root).starts_with(&it.info.root))
        };
        mounts.iter().enumerate().filter(is_new).map(|(_, it)| it.path).collect()
    }
}

fn unescape(path: &str) -> String {
    path.replace(r"\040", " ").replace(r"\011", "\t").replace(r"\012", "\n").replace(r"\134", r"\")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(lines: &[&str]) -> Mounts {
        lines.iter().map(|line| MountInfo::from_line(line).unwrap()).collect()
    }

    #[test]
    fn a_file_of_a_container_is_found_where_the_machine_has_it() {
        let own = parse(&[
            "1 0 8:1 / / rw - ext4 /dev/a rw",
            "2 1 8:2 / /data rw - ext4 /dev/b rw",
            "3 1 8:2 /db /db rw - ext4 /dev/b rw",
        ]);
        let container = parse(&[
            "4 0 0:9 / / rw - overlay overlay rw,lowerdir=/l,upperdir=/data/layer/diff",
            "5 4 8:2 /db /var/lib/mysql rw - ext4 /dev/b rw",
            "6 4 0:10 / /share rw - nfs4 server:/x rw",
        ]);
        for (path, expected) in [
            ("/var/log/app.log", Some("/data/layer/diff/var/log/app.log")),
            ("/var/lib/mysql/ibdata", Some("/data/db/ibdata")),
            ("/share/report", None),
        ] {
            assert_eq!(own.translate(&container, Path::new(path)), expected.map(PathBuf::from));
        }
        let roots: Vec<_> = own.disks().map(|it| it.roots()).collect();
        assert_eq!(roots, [["/"], ["/data"]]);
    }
}
