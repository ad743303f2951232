//! The folder in which a restore builds its files. It is inside the data directory, which may be a mount point.
//!
//! Its removal is the commit point. While it exists no node starts there, and the next restore begins anew.

use crate::swap::{self, STATE_FILES};
use anyhow::{Context as _, bail};
use rustix::fs::{FlockOperation, flock};
use std::{
    fs::{self, File},
    io,
    os::unix::fs::DirBuilderExt as _,
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file::sync_dir;

pub const FOLDER: &str = "restore.tmp";

/// Call it before a node writes to `data_dir`.
///
/// # Errors
/// A restore is running there, or was interrupted.
pub fn check_finished(data_dir: &Path) -> anyhow::Result<()> {
    if data_dir.join(FOLDER).exists() {
        bail!(
            "a restore into {} has not finished: if it was interrupted, run `watchkeep snapshot restore` again",
            data_dir.display()
        );
    }
    Ok(())
}

/// Lets `fill` build the state files in an empty folder, and moves them to `data_dir`. Blocking.
pub(crate) fn build<T>(
    data_dir: &Path,
    fill: impl FnOnce(&Path) -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let unusable = || format!("cannot use {}", data_dir.display());
    let is_new = !data_dir.exists();
    let lock = fs::create_dir_all(data_dir).and_then(|()| File::open(data_dir));
    let lock = lock.with_context(unusable)?;
    // Some network file systems cannot lock a folder.
    if flock(&lock, FlockOperation::NonBlockingLockExclusive) == Err(rustix::io::Errno::WOULDBLOCK)
    {
        bail!("another restore into {} is running", data_dir.display());
    }
    check_empty(data_dir)?;
    let new = begin(data_dir).with_context(unusable)?;
    let result = fill(&new);
    if result.is_ok() {
        swap::move_state_files(&new, data_dir).with_context(unusable)?;
    }
    remove(&data_dir.join(FOLDER))
        .and_then(|()| sync_dir(data_dir))
        .and_then(|()| sync_dir(data_dir.parent().unwrap_or(data_dir)))
        .with_context(unusable)?;
    if result.is_err() && is_new {
        let _ = fs::remove_dir(data_dir);
    }
    result
}

fn check_empty(data_dir: &Path) -> anyhow::Result<()> {
    let was_interrupted = data_dir.join(FOLDER).exists();
    for entry in fs::read_dir(data_dir)? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        let is_leftover = was_interrupted && (name == FOLDER || STATE_FILES.contains(&&*name));
        if !(is_leftover || name == "lost+found" || name.ends_with(".wkb")) {
            let (content, step) = if data_dir.join("node.json").exists() {
                (
                    "a node's data",
                    "Copy the backup elsewhere and delete that node with `watchkeep uninstall --purge`",
                )
            } else {
                (name.as_str(), "Move that away")
            };
            bail!(
                "{} is not empty, it has {content}. {step}, or choose an empty --data-dir",
                data_dir.display()
            );
        }
    }
    Ok(())
}

/// Removes what an interrupted restore has left, and returns an empty folder.
fn begin(data_dir: &Path) -> io::Result<PathBuf> {
    let new = data_dir.join(FOLDER).join("new");
    STATE_FILES.iter().try_for_each(|name| remove(&data_dir.join(name)))?;
    remove(&new)?;
    fs::DirBuilder::new().recursive(true).mode(0o700).create(&new)?;
    sync_dir(data_dir)?;
    Ok(new)
}

fn remove(path: &Path) -> io::Result<()> {
    let removed = if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) };
    removed.or_else(|it| if it.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(it) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::MetadataExt as _;

    fn fill(dir: &Path) -> anyhow::Result<()> {
        File::create_new(dir.join("node.json"))?;
        Ok(())
    }

    fn names(dir: &Path) -> Vec<std::ffi::OsString> {
        let mut names: Vec<_> =
            fs::read_dir(dir).unwrap().map(|it| it.unwrap().file_name()).collect();
        names.sort();
        names
    }

    #[test]
    fn a_new_disk_is_filled_in_place_and_only_once() {
        let dir = tempfile::tempdir().unwrap();
        let disk = dir.path();
        let inode = dir.path().metadata().unwrap().ino();
        fs::create_dir(disk.join("lost+found")).unwrap();
        assert!(build::<()>(disk, |_| bail!("wrong passphrase")).is_err());
        assert_eq!(names(disk), ["lost+found"]);
        build(disk, |new| {
            assert!(build(disk, fill).unwrap_err().to_string().contains("another restore"));
            fill(new)
        })
        .unwrap();
        assert!(build(disk, fill).unwrap_err().to_string().contains("a node's data"));
        assert_eq!(names(disk), ["lost+found", "node.json"]);
        assert_eq!(disk.metadata().unwrap().ino(), inode);
    }

    #[test]
    fn after_a_crash_no_node_starts_and_the_next_restore_begins_anew() {
        for n_moved in 0..=STATE_FILES.len() {
            let dir = tempfile::tempdir().unwrap();
            let new = begin(dir.path()).unwrap();
            for (n, name) in STATE_FILES.iter().enumerate() {
                let folder = if n < n_moved { dir.path() } else { new.as_path() };
                File::create(folder.join(name)).unwrap();
            }
            assert!(check_finished(dir.path()).is_err());
            build(dir.path(), fill).unwrap();
            check_finished(dir.path()).unwrap();
            assert_eq!(names(dir.path()), ["node.json"]);
        }
    }
}
