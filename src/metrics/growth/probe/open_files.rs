//! The files that processes have open on local disks.

use super::{mounts::Mounts, owners::Owners};
use crate::{Consumer, rule::disk::OpenFile};
use procfs::process::{Process, all_processes};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, Metadata},
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
};

/// A smaller file is no consumer, and there may be very many.
const MIN_BYTES: f64 = 65_536.0;
/// On the link of a descriptor.
const WRITABLE: u32 = 0o200;

pub(super) fn allocated(metadata: &Metadata) -> f64 {
    metadata.blocks() as f64 * 512.0
}

/// By device, for those in `devices`.
pub(super) fn scan(
    own: &Mounts,
    devices: &BTreeSet<&str>,
    owners: &Owners,
) -> BTreeMap<String, Vec<OpenFile>> {
    let namespace = |pid: &str| fs::read_link(format!("/proc/{pid}/ns/mnt")).ok();
    let own_namespace = namespace("self");
    let mut files = BTreeMap::<String, BTreeMap<u64, OpenFile>>::new();
    for process in all_processes().into_iter().flatten().flatten() {
        let held = held_by(process.pid);
        let is_elsewhere = !held.is_empty() && namespace(&process.pid.to_string()) != own_namespace;
        let other = is_elsewhere.then(|| Mounts::of(&process));
        let mut consumer = None;
        for held in held {
            let Some(path) = own.translate(other.as_ref().unwrap_or(own), &held.path) else {
                continue;
            };
            // Only now is it safe to look at: `stat` hangs on a dead file server.
            let device = own.holding(&path).map(|it| it.info.majmin.as_str());
            let Some(device) = device.filter(|it| devices.contains(it)) else { continue };
            let metadata = if held.is_deleted {
                fs::metadata(&held.link)
            } else {
                fs::symlink_metadata(&path)
            };
            let Some(metadata) =
                metadata.ok().filter(|it| it.is_file() && allocated(it) >= MIN_BYTES)
            else {
                continue;
            };
            let file = files.entry(device.to_owned()).or_default().entry(metadata.ino());
            let file = file.or_insert_with(|| OpenFile {
                path: path.to_string_lossy().into_owned(),
                bytes: allocated(&metadata),
                is_deleted: metadata.nlink() == 0,
                writers: BTreeSet::new(),
            });
            if held.is_writable {
                let writer = log_owner(&file.path, owners).or_else(|| {
                    consumer.get_or_insert_with(|| consumer_of(&process, owners)).clone()
                });
                file.writers.extend(writer);
            }
        }
    }
    files.into_iter().map(|(device, files)| (device, files.into_values().collect())).collect()
}

/// A descriptor whose file may grow, or take room unseen.
struct Held {
    link: PathBuf,
    /// As its process sees it.
    path: PathBuf,
    is_deleted: bool,
    is_writable: bool,
}

fn held_by(pid: i32) -> Vec<Held> {
    let held = |entry: fs::DirEntry| {
        let link = entry.path();
        let target = fs::read_link(&link).ok().filter(|it| it.is_absolute())?;
        let text = target.to_string_lossy();
        let deleted = text.strip_suffix(" (deleted)");
        let is_writable = entry.metadata().ok()?.mode() & WRITABLE != 0;
        let is_wanted = (is_writable || deleted.is_some()) && !text.starts_with("/memfd:");
        let path = deleted.map_or(target.as_path(), Path::new).to_owned();
        is_wanted.then_some(Held { link, path, is_deleted: deleted.is_some(), is_writable })
    };
    fs::read_dir(format!("/proc/{pid}/fd"))
        .into_iter()
        .flatten()
        .flatten()
        .filter_map(held)
        .collect()
}

/// The engine writes a container's log on its behalf.
fn log_owner(path: &str, owners: &Owners) -> Option<Consumer> {
    let is_log = path.contains("-json.log") || path.ends_with("/ctr.log");
    owners.container_in(Some(path).filter(|_| is_log)?)
}

fn consumer_of(process: &Process, owners: &Owners) -> Option<Consumer> {
    owners.of_process(process).or_else(|| Some(Consumer::Program(process.stat().ok()?.comm)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write as _;

    #[test]
    fn a_deleted_file_is_found_with_its_size_and_its_writer() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().canonicalize().unwrap().join("spool");
        let mut file = fs::File::create(&path).unwrap();
        file.write_all(&vec![1; 1 << 20]).unwrap();
        file.sync_all().unwrap();
        fs::remove_file(&path).unwrap();
        let mounts = Mounts::own();
        let device = mounts.holding(&path).unwrap().info.majmin.as_str();
        let found = scan(&mounts, &[device].into(), &Owners::new(Box::new(|_| None)));
        let own = found[device].iter().find(|it| it.path.ends_with("/spool")).unwrap();
        assert!(
            own.is_deleted && own.bytes >= f64::from(1 << 20) && own.writers.len() == 1,
            "{own:?}"
        );
    }
}
