//! Deletes a node's data directory, but neither what is mounted or linked in it, nor a folder that others use too.

use super::{
    LocalNode,
    files::{entries, name, remove},
};
use anyhow::{Context as _, bail};
use std::{
    fs,
    path::{Path, PathBuf},
};
use watchkeep_backup::staging;

const DEFAULT: &str = "/var/lib/watchkeep";
/// A data directory has one of these. They are deleted last.
const MARKERS: [&str; 3] = ["node.json", "lock", staging::FOLDER];
/// What else a node writes there.
const OWN: &str = "address.json api.sock backups binaries blobs blobs-incoming central components components-store \
    copy.json formation.json initial-admin-password logs raft-log.redb recovery.tmp run snapshots spool.redb \
    state.redb tls trial members.json rejoin.tmp repairs spool.damaged state.damaged";

fn is_marker(path: &Path) -> bool {
    MARKERS.contains(&name(path))
}

fn is_own(path: &Path) -> bool {
    is_marker(path)
        || OWN.split(' ').any(|it| it == name(path))
        || name(path).trim_start_matches("before-").starts_with("recovery-")
        || name(path).ends_with(".wkb")
}

fn content(data_dir: &Path) -> anyhow::Result<Vec<PathBuf>> {
    Ok(entries(data_dir)?.into_iter().filter(|it| name(it) != "lost+found").collect())
}

/// In a shared folder such as `/data`, even `logs` and `backups` may hold the files of others.
pub(super) fn check(data_dir: &Path, mount_points: &[PathBuf]) -> anyhow::Result<()> {
    let content = content(data_dir)?;
    let has_node = content.iter().any(|it| is_marker(it));
    // A link or a mount at the default place may lead to a shared folder, too.
    let is_plain = !data_dir.is_symlink() && mount_points.iter().all(|it| it != data_dir);
    if !(is_plain && data_dir == Path::new(DEFAULT))
        && let Some(other) = content.iter().find(|it| !(has_node && is_own(it)))
    {
        bail!(
            "{} may not be Watchkeep's, so nothing was changed: move it away, or omit --purge and delete the data \
             yourself",
            other.display()
        );
    }
    Ok(())
}

/// Data on a disk that is not mounted, or at another path than the given one, would be unreadable without its key.
pub(super) fn check_key(node: &LocalNode) -> anyhow::Result<()> {
    if content(&node.data_dir)?.iter().any(|it| is_marker(it)) {
        return Ok(());
    }
    let advice = match node.key_files.first() {
        Some(key) if !key.exists() => return Ok(()),
        Some(key) => format!(". If the data is gone, delete {} first", key.display()),
        None => String::new(),
    };
    bail!(
        "the data of this machine's key is not in {}, so nothing was changed: mount its disk, or name it with \
         --data-dir{advice}",
        node.data_dir.display()
    );
}

pub(super) fn mount_points() -> anyhow::Result<Vec<PathBuf>> {
    let table = fs::read("/proc/self/mounts").context("cannot list the mount points")?;
    let table = String::from_utf8_lossy(&table);
    let paths = table.lines().filter_map(|line| line.split(' ').nth(1));
    Ok(paths.map(|it| it.replace("\\040", " ").replace("\\134", "\\").into()).collect())
}

/// Returns the mount points and linked folders that are kept.
pub(super) fn purge(data_dir: &Path, mount_points: &[PathBuf]) -> anyhow::Result<Vec<PathBuf>> {
    let Ok(real) = data_dir.canonicalize() else { return Ok(Vec::new()) };
    let mut content = content(&real)?;
    let mut kept = Vec::new();
    content.sort_by_key(|it| is_marker(it));
    content.iter().try_for_each(|it| remove_tree(it, mount_points, &mut kept))?;
    // This fails for a mount point and for a link, which stay.
    let _ = fs::remove_dir(data_dir);
    kept.retain(|it| it.exists());
    Ok(kept)
}

fn remove_tree(
    path: &Path,
    mount_points: &[PathBuf],
    kept: &mut Vec<PathBuf>,
) -> anyhow::Result<()> {
    if mount_points.iter().any(|it| it == path) {
        kept.push(path.to_owned());
    } else if path.is_symlink() || !path.is_dir() {
        kept.extend(fs::read_link(path).ok().filter(|it| it.is_absolute() && it.is_dir()));
        remove(path)?;
    } else {
        entries(path)?.iter().try_for_each(|it| remove_tree(it, mount_points, kept))?;
        if !mount_points.iter().any(|it| it.starts_with(path)) {
            fs::remove_dir(path).with_context(|| format!("cannot remove {}", path.display()))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folder_with(files: &[&str]) -> tempfile::TempDir {
        let dir = tempfile::tempdir().unwrap();
        for file in files.iter().map(|it| dir.path().join(it)) {
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::File::create(file).unwrap();
        }
        dir
    }

    #[test]
    fn a_folder_that_others_use_is_refused() {
        let check = |path: &Path| check(path, &[]);
        check(folder_with(&["node.json", "logs/a", "lost+found/b"]).path()).unwrap();
        assert!(check(folder_with(&["node.json", "mysql/a"]).path()).is_err());
        assert!(check(folder_with(&["backups/a"]).path()).is_err());
    }

    #[test]
    fn a_key_is_deleted_only_with_its_data() {
        let dir = folder_with(&["key", "data/node.json"]);
        let is_allowed = |data: &str, keys: &[&str]| {
            let key_files = keys.iter().map(|it| dir.path().join(it)).collect();
            check_key(&LocalNode { data_dir: dir.path().join(data), key_files, is_running: false })
                .is_ok()
        };
        assert!(is_allowed("data", &["key"]) && is_allowed("missing", &["deleted"]));
        assert!(!is_allowed("missing", &["key"]) && !is_allowed("missing", &[]));
    }

    #[test]
    fn what_is_mounted_or_linked_stays() {
        let staying = ["data/lost+found/a", "data/components/disk/a", "share/a"];
        let dir = folder_with(&[&staying[..], &["data/node.json", "data/components/b/c"]].concat());
        let path = |name: &str| dir.path().canonicalize().unwrap().join(name);
        std::os::unix::fs::symlink(path("share"), path("data/backups")).unwrap();
        let mut kept = purge(&path("data"), &["data", "data/components/disk"].map(path)).unwrap();
        kept.sort();
        assert_eq!(kept, ["data/components/disk", "share"].map(path));
        assert!(staying.iter().all(|it| path(it).exists()));
        assert_eq!(content(&path("data")).unwrap(), [path("data/components")]);
        assert!(!path("data/components/b").exists());
    }
}
