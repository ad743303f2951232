//! Writes the configuration files of one component to disk, and switches between their versions atomically.
//!
//! ```text
//! NAME/
//!   config -> generations/3f2a…      a link, replaced by a rename: a crash leaves the old or the new tree
//!   generations/HASH/…               each is a complete tree, named by the hash of its content
//!   targets/…                        live files, replaced one by one, watched by the program
//! ```

use sha2::{Digest, Sha256};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    io::{self, Write as _},
    os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _, symlink},
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file;
use watchkeep_render::File;

/// A file or folder could not be written.
#[derive(Debug, thiserror::Error)]
#[error("cannot write {path}")]
pub struct TreeError {
    path: PathBuf,
    source: io::Error,
}

fn failed_at(path: &Path) -> impl FnOnce(io::Error) -> TreeError {
    let path = path.to_owned();
    move |source| TreeError { path, source }
}

/// How many old generations are kept, for inspection and for rolling back.
const KEPT_GENERATIONS: usize = 3;

/// SHA-256 (hex, cut to 32 digits) over relative paths, modes and contents.
#[must_use]
pub fn hash(files: &BTreeMap<String, File>) -> String {
    let mut hasher = Sha256::new();
    for (path, file) in files {
        for part in [path.as_bytes(), &file.mode.to_be_bytes(), &file.bytes] {
            hasher.update((part.len() as u64).to_be_bytes());
            hasher.update(part);
        }
    }
    let mut text = data_encoding::HEXLOWER.encode(&hasher.finalize());
    text.truncate(32);
    text
}

/// Writes `files` as the generation `hash` beside `config_dir`, and returns its folder. Does nothing if that folder
/// exists: it only gets its final name once it is complete. Unchanged files are hard links to those of the live
/// generation, which is safe because we never modify a file in place.
///
/// # Errors
/// A write failed. The live generation is untouched.
pub fn stage(
    config_dir: &Path,
    hash: &str,
    files: &BTreeMap<String, File>,
) -> Result<PathBuf, TreeError> {
    let generations = generations_of(config_dir);
    let staged = generations.join(hash);
    if staged.is_dir() {
        return Ok(staged);
    }
    let unfinished = generations.join(format!(".{hash}.tmp"));
    if unfinished.exists() {
        fs::remove_dir_all(&unfinished).map_err(failed_at(&unfinished))?;
    }
    make_dir(&unfinished)?;
    let mut folders = BTreeSet::from([unfinished.clone()]);
    for (path, file) in files {
        let old = config_dir.join(path);
        let new = unfinished.join(path);
        if let Some(parent) = new.parent()
            && folders.insert(parent.to_owned())
        {
            make_dir(parent)?;
        }
        if !(is_identical(&old, file) && fs::hard_link(&old, &new).is_ok()) {
            write_new(&new, file, Durable::Yes).map_err(failed_at(&new))?;
        }
    }
    for folder in &folders {
        atomic_file::sync_dir(folder).map_err(failed_at(folder))?;
    }
    fs::rename(&unfinished, &staged).map_err(failed_at(&staged))?;
    atomic_file::sync_dir(&generations).map_err(failed_at(&generations))?;
    Ok(staged)
}

/// Writes `files` to the new folder `dir` for a check, without syncing: a crash may leave them incomplete.
pub fn write_scratch(dir: &Path, files: &BTreeMap<String, File>) -> Result<PathBuf, TreeError> {
    make_dir(dir)?;
    let mut folders = BTreeSet::new();
    for (path, file) in files {
        let path = dir.join(path);
        if let Some(parent) = path.parent()
            && folders.insert(parent.to_owned())
        {
            make_dir(parent)?;
        }
        write_new(&path, file, Durable::No).map_err(failed_at(&path))?;
    }
    Ok(dir.to_owned())
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Durable {
    Yes,
    No,
}

/// Creates a file under its final name. That is safe, since its folder is not read before it is complete.
fn write_new(path: &Path, file: &File, durable: Durable) -> io::Result<()> {
    let mut options = fs::OpenOptions::new();
    let mut out = options.write(true).create_new(true).mode(file.mode).open(path)?;
    out.write_all(&file.bytes)?;
    if durable == Durable::Yes { out.sync_all() } else { Ok(()) }
}

/// Whether `path` is a regular file with exactly this mode and content.
fn is_identical(path: &Path, file: &File) -> bool {
    let same = |meta: fs::Metadata| {
        meta.is_file()
            && meta.len() == file.bytes.len() as u64
            && meta.permissions().mode() & 0o7777 == file.mode
    };
    fs::symlink_metadata(path).is_ok_and(same)
        && fs::read(path).is_ok_and(|bytes| *bytes == *file.bytes)
}

/// Points `config_dir` at the generation `hash`, atomically, and removes all but the latest old generations.
///
/// # Errors
/// A write failed. `config_dir` is then still the old generation.
pub fn swap(config_dir: &Path, hash: &str) -> Result<(), TreeError> {
    let previous = live_hash(config_dir);
    let link = config_dir.with_extension("new");
    match fs::remove_file(&link) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            return Err(failed_at(&link)(error));
        }
        _ => {}
    }
    symlink(Path::new("generations").join(hash), &link).map_err(failed_at(&link))?;
    fs::rename(&link, config_dir).map_err(failed_at(config_dir))?;
    let home = config_dir.parent().unwrap_or(Path::new("/"));
    atomic_file::sync_dir(home).map_err(failed_at(home))?;
    sweep(config_dir, &[Some(hash), previous.as_deref()]);
    Ok(())
}

/// Makes a generation the newest, so that the next swap does not remove it.
pub fn keep(config_dir: &Path, hash: &str) {
    let dir = fs::File::open(generations_of(config_dir).join(hash));
    let now = std::time::UNIX_EPOCH
        + std::time::Duration::from_millis(watchkeep_base::clock::now_unix_ms());
    if let Err(error) = dir.and_then(|it| it.set_modified(now)) {
        tracing::debug!(%error, "cannot keep the last good configuration");
    }
}

/// Hash of the live generation; `None` before the first.
#[must_use]
pub fn live_hash(config_dir: &Path) -> Option<String> {
    let target = fs::read_link(config_dir).ok()?;
    Some(target.file_name()?.to_str()?.to_owned())
}

/// Makes `dir` contain exactly these live files, without rewriting unchanged ones. Returns whether anything
/// changed.
///
/// # Errors
/// A write failed. Files that were already replaced stay, and none is half written.
pub fn write_live(dir: &Path, files: &BTreeMap<String, File>) -> Result<bool, TreeError> {
    make_dir(dir)?;
    let mut changed = false;
    let mut wanted = BTreeSet::new();
    for (path, file) in files {
        let path = dir.join(path);
        let within = path.ancestors().skip(1).take_while(|folder| *folder != dir);
        for folder in within {
            wanted.insert(folder.to_owned());
        }
        path.parent().map_or(Ok(()), make_dir)?;
        changed |= atomic_file::write_if_changed(&path, &file.bytes, file.mode)
            .map_err(failed_at(&path))?;
        wanted.insert(path);
    }
    Ok(remove_others(dir, &wanted)? || changed)
}

/// Recursively removes all that is not `wanted`. Returns whether it removed anything.
fn remove_others(dir: &Path, wanted: &BTreeSet<PathBuf>) -> Result<bool, TreeError> {
    let mut removed = false;
    for entry in fs::read_dir(dir).map_err(failed_at(dir))?.flatten() {
        let path = entry.path();
        let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
        removed |= match (wanted.contains(&path), is_folder) {
            (true, false) => false,
            (true, true) => remove_others(&path, wanted)?,
            (false, false) => fs::remove_file(&path).map(|()| true).map_err(failed_at(&path))?,
            (false, true) => fs::remove_dir_all(&path).map(|()| true).map_err(failed_at(&path))?,
        };
    }
    Ok(removed)
}

/// Creates a folder that the components' user can enter, with its parents.
pub fn make_dir(dir: &Path) -> Result<(), TreeError> {
    if dir.is_dir() {
        return Ok(());
    }
    fs::create_dir_all(dir).map_err(failed_at(dir))?;
    fs::set_permissions(dir, fs::Permissions::from_mode(0o755)).map_err(failed_at(dir))
}

pub fn set_owner(dir: &Path, uid: u32, gid: u32) -> Result<(), TreeError> {
    std::os::unix::fs::chown(dir, Some(uid), Some(gid)).map_err(failed_at(dir))
}

fn generations_of(config_dir: &Path) -> PathBuf {
    config_dir.with_file_name("generations")
}

/// Removes old generations; what cannot be removed is left for the next time.
fn sweep(config_dir: &Path, keep: &[Option<&str>]) {
    let Ok(entries) = fs::read_dir(generations_of(config_dir)) else { return };
    let mut old: Vec<_> = entries
        .flatten()
        .filter(|entry| !keep.contains(&entry.file_name().to_str()))
        .filter_map(|entry| Some((entry.metadata().ok()?.modified().ok()?, entry.path())))
        .collect();
    old.sort();
    let surplus = old.len().saturating_sub(KEPT_GENERATIONS);
    for (_, path) in old.into_iter().take(surplus) {
        let _ = fs::remove_dir_all(path);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn files(pairs: &[(&str, &str)]) -> BTreeMap<String, File> {
        pairs.iter().map(|(path, text)| ((*path).to_owned(), File::new(*text, None))).collect()
    }

    fn put(config: &Path, tree: &BTreeMap<String, File>) {
        let hash = hash(tree);
        stage(config, &hash, tree).unwrap();
        swap(config, &hash).unwrap();
    }

    #[test]
    fn a_swap_replaces_the_whole_tree_and_can_be_reversed() {
        let home = tempfile::tempdir().unwrap();
        let config = home.path().join("config");
        let old = files(&[("a.yml", "1"), ("rules/x.yml", "r")]);
        put(&config, &old);
        assert_eq!(fs::read_to_string(config.join("rules/x.yml")).unwrap(), "r");
        put(&config, &files(&[("a.yml", "2")]));
        assert_eq!(fs::read_to_string(config.join("a.yml")).unwrap(), "2");
        assert!(!config.join("rules").exists());
        swap(&config, &hash(&old)).unwrap();
        assert_eq!(live_hash(&config), Some(hash(&old)));
        assert_eq!(fs::read_to_string(config.join("a.yml")).unwrap(), "1");
    }

    #[test]
    fn a_half_written_generation_is_started_over() {
        let home = tempfile::tempdir().unwrap();
        let config = home.path().join("config");
        let tree = files(&[("a.yml", "1")]);
        let unfinished = home.path().join(format!("generations/.{}.tmp", hash(&tree)));
        fs::create_dir_all(&unfinished).unwrap();
        atomic_file::write(&unfinished.join("junk"), b"x", 0o600).unwrap();
        put(&config, &tree);
        assert!(!config.join("junk").exists() && config.join("a.yml").exists());
    }

    #[test]
    fn an_unchanged_file_is_linked_and_outlives_its_first_generation() {
        use std::os::unix::fs::MetadataExt as _;
        let home = tempfile::tempdir().unwrap();
        let config = home.path().join("config");
        put(&config, &files(&[("a.yml", "0"), ("rules/x.yml", "r")]));
        let inode = fs::metadata(config.join("rules/x.yml")).unwrap().ino();
        for n in 1..8 {
            put(&config, &files(&[("a.yml", &n.to_string()), ("rules/x.yml", "r")]));
        }
        assert_eq!(fs::metadata(config.join("rules/x.yml")).unwrap().ino(), inode);
        assert_eq!(fs::read_to_string(config.join("a.yml")).unwrap(), "7");
        put(&config, &files(&[("rules/x.yml", "s")]));
        assert_eq!(fs::read_to_string(config.join("rules/x.yml")).unwrap(), "s");
        assert_ne!(fs::metadata(config.join("rules/x.yml")).unwrap().ino(), inode);
    }

    #[test]
    fn only_a_few_old_generations_are_kept() {
        let home = tempfile::tempdir().unwrap();
        let config = home.path().join("config");
        for n in 0..8 {
            put(&config, &files(&[("a.yml", &n.to_string())]));
        }
        let left = fs::read_dir(home.path().join("generations")).unwrap().count();
        assert_eq!(left, KEPT_GENERATIONS + 2);
    }

    #[test]
    fn live_files_are_exactly_the_wanted_ones() {
        let home = tempfile::tempdir().unwrap();
        let dir = home.path().join("targets");
        assert!(write_live(&dir, &files(&[("a.json", "1"), ("b.json", "2")])).unwrap());
        assert!(!write_live(&dir, &files(&[("a.json", "1"), ("b.json", "2")])).unwrap());
        assert!(write_live(&dir, &files(&[("b.json", "2")])).unwrap());
        assert!(!dir.join("a.json").exists());
        let nested = files(&[("b.json", "2"), ("one/a.json", "1"), ("two/a.json", "2")]);
        assert!(write_live(&dir, &nested).unwrap() && !write_live(&dir, &nested).unwrap());
        assert!(write_live(&dir, &files(&[("one/b.json", "1")])).unwrap());
        assert_eq!(fs::read_dir(dir.join("one")).unwrap().count(), 1);
        assert_eq!(fs::read_dir(&dir).unwrap().count(), 1);
    }
}
