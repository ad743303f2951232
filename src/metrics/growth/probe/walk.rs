//! Sums up the folders of one file system. Only large entries are kept, so memory does not grow with the files.

use super::{mounts::Mounts, open_files::allocated};
use crate::{Consumer, rule::ladder::Parts};
use std::{collections::HashSet, fs, os::unix::fs::MetadataExt as _, path::Path};

/// Each level holds a descriptor. What lies deeper is not counted.
const MAX_DEPTH: usize = 64;

pub(super) struct Walk<'a> {
    /// Other mounts are not even looked at, since one may hang.
    mounts: &'a Mounts,
    /// Of the entries that are kept. Without `least_bytes`, no file is inspected, which is several times as fast.
    least_bytes: Option<f64>,
    least_inodes: f64,
    entries_left: u64,
    hard_links: HashSet<u64>,
    pub(super) bytes: Parts,
    pub(super) inodes: Parts,
}

#[derive(Default)]
struct Total {
    bytes: f64,
    inodes: f64,
}

impl<'a> Walk<'a> {
    /// `None` if there are more than `max_entries`.
    pub(super) fn of(
        roots: &[&str],
        mounts: &'a Mounts,
        least_bytes: Option<f64>,
        least_inodes: f64,
        max_entries: u64,
    ) -> Option<Self> {
        let mut walk = Self {
            mounts,
            least_bytes,
            least_inodes,
            entries_left: max_entries,
            hard_links: HashSet::new(),
            bytes: Parts::new(),
            inodes: Parts::new(),
        };
        for root in roots.iter().map(Path::new) {
            let Ok(metadata) = fs::metadata(root) else { continue };
            walk.folder(root, metadata.dev(), 0)?;
        }
        Some(walk)
    }

    fn folder(&mut self, folder: &Path, device: u64, depth: usize) -> Option<Total> {
        let mut total = Total::default();
        for entry in fs::read_dir(folder).into_iter().flatten().map_while(Result::ok) {
            self.entries_left = self.entries_left.checked_sub(1)?;
            let path = entry.path();
            if self.mounts.is_mountpoint(&path) {
                continue;
            }
            let is_folder = entry.file_type().is_ok_and(|it| it.is_dir());
            let mut own = Total { bytes: 0.0, inodes: 1.0 };
            if is_folder || self.least_bytes.is_some() {
                let Ok(metadata) = entry.metadata() else { continue };
                // A snapshot of btrfs is another device, without being mounted.
                let is_counted_elsewhere = match is_folder {
                    true => metadata.dev() != device,
                    false => metadata.nlink() > 1 && !self.hard_links.insert(metadata.ino()),
                };
                if is_counted_elsewhere {
                    continue;
                }
                own.bytes = allocated(&metadata);
            }
            if is_folder && depth < MAX_DEPTH {
                let below = self.folder(&path, device, depth + 1)?;
                own.bytes += below.bytes;
                own.inodes += below.inodes;
            }
            self.keep(&path, is_folder, &own);
            total.bytes += own.bytes;
            total.inodes += own.inodes;
        }
        Some(total)
    }

    fn keep(&mut self, path: &Path, is_folder: bool, total: &Total) {
        let consumer = || match is_folder {
            true => Consumer::Folder(format!("{}/", path.display())),
            false => Consumer::File(path.display().to_string()),
        };
        if self.least_bytes.is_some_and(|it| total.bytes >= it) {
            self.bytes.insert(consumer(), total.bytes);
        }
        if is_folder && total.inodes >= self.least_inodes {
            self.inodes.insert(consumer(), total.inodes);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use procfs::process::MountInfo;
    use watchkeep_base::atomic_file;

    #[test]
    fn each_file_counts_once_and_another_mount_is_left_alone() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().to_str().unwrap();
        for folder in ["log", "share"] {
            fs::create_dir(dir.path().join(folder)).unwrap();
            atomic_file::write(&dir.path().join(folder).join("a"), &vec![1; 1 << 20], 0o600)
                .unwrap();
        }
        fs::hard_link(dir.path().join("log/a"), dir.path().join("log/b")).unwrap();
        std::os::unix::fs::symlink(dir.path(), dir.path().join("log/loop")).unwrap();
        let share = format!("1 0 0:9 / {root}/share rw - nfs4 server:/x rw");
        let mounts = Mounts::from_iter(MountInfo::from_line(&share));
        let walk = Walk::of(&[root], &mounts, Some(500_000.0), 3.0, 10).unwrap();
        let log = Consumer::Folder(format!("{root}/log/"));
        assert_eq!(walk.bytes.len(), 2, "{:?}", walk.bytes);
        assert!((1e6..1.5e6).contains(&walk.bytes[&log]), "{:?}", walk.bytes);
        assert_eq!(walk.inodes, [(log, 3.0)].into());
        assert!(Walk::of(&[root], &mounts, None, 3.0, 4).is_none());
    }
}
