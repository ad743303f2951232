//! Installs the files on a machine. Idempotent.

use super::{Content, Part};
use anyhow::Context as _;
use std::{
    fs::{self, OpenOptions},
    io::{self, ErrorKind},
    os::unix::fs::OpenOptionsExt as _,
    path::Path,
};
use watchkeep_base::atomic_file;
use watchkeep_bundle::sum;

/// What became of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// It was written.
    Written,
    /// It already had this content.
    Same,
    /// It is a changed configuration file, and was kept.
    Kept,
}

/// Writes the parts below `root`, each atomically.
///
/// # Errors
/// Names the file that cannot be written; those before it have been.
pub fn put<'a>(root: &Path, parts: &'a [Part]) -> anyhow::Result<Vec<(&'a Part, Outcome)>> {
    let mut outcomes = Vec::new();
    for part in parts {
        let path = root.join(part.path.trim_start_matches('/'));
        let folder = path.parent().unwrap_or(root);
        let outcome = fs::create_dir_all(folder)
            .and_then(|()| place(part, &path))
            .with_context(|| format!("cannot write {}", path.display()))?;
        outcomes.push((part, outcome));
    }
    Ok(outcomes)
}

fn place(part: &Part, path: &Path) -> io::Result<Outcome> {
    let existing = match fs::File::open(path) {
        Ok(mut existing) => Some(sum::of_reader(&mut existing)?),
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        Err(error) => return Err(error),
    };
    if existing == Some(sum::of_reader(&mut *part.content.open()?)?) {
        return Ok(Outcome::Same);
    }
    if existing.is_some() && part.is_conf {
        return Ok(Outcome::Kept);
    }
    match &part.content {
        Content::Text(text) => atomic_file::write(path, text.as_bytes(), part.mode)?,
        // Copy and rename, because a running program cannot be overwritten.
        Content::File(from) => {
            let new = path.with_extension("new");
            let copied = copy(from, &new, part.mode).and_then(|()| fs::rename(&new, path));
            if copied.is_err() {
                let _ = fs::remove_file(&new);
            }
            copied?;
            atomic_file::sync_dir(path.parent().unwrap_or(Path::new("/")))?;
        }
    }
    Ok(Outcome::Written)
}

fn copy(from: &Path, to: &Path, mode: u32) -> io::Result<()> {
    let mut options = OpenOptions::new();
    let mut to = options.write(true).create(true).truncate(true).mode(mode).open(to)?;
    io::copy(&mut fs::File::open(from)?, &mut to)?;
    to.sync_all()
}

#[cfg(test)]
mod tests {
    use super::{
        super::{Layout, parts::tests::small},
        *,
    };
    use std::os::unix::fs::PermissionsExt as _;

    #[test]
    fn an_installation_is_put_once_and_changed_settings_stay() {
        let dir = tempfile::tempdir().unwrap();
        let program = dir.path().join("program");
        let root = dir.path().join("root");
        let parts = small(&program, Layout::Machine);
        let outcomes = || -> Vec<Outcome> {
            put(&root, &parts).unwrap().into_iter().map(|(_, outcome)| outcome).collect()
        };
        assert!(outcomes().iter().all(|it| *it == Outcome::Written));
        assert!(outcomes().iter().all(|it| *it == Outcome::Same));
        let installed = root.join("usr/local/bin/watchkeep");
        let mode = fs::metadata(&installed).unwrap().permissions().mode() & 0o777;
        assert_eq!((fs::read(&installed).unwrap(), mode), (b"\x7fELF".to_vec(), 0o755));

        let conf = root.join("etc/watchkeep/watchkeep.toml");
        atomic_file::write(&conf, b"mine", 0o600).unwrap();
        atomic_file::write(&program, b"\x7fELF, newer", 0o755).unwrap();
        let count = |outcome| outcomes().into_iter().filter(|it| *it == outcome).count();
        assert_eq!(count(Outcome::Written), 1, "the program");
        assert_eq!(count(Outcome::Kept), 1, "the configuration");
        assert_eq!(fs::read(&conf).unwrap(), b"mine");
        assert_eq!(fs::read(&installed).unwrap(), b"\x7fELF, newer");
        let beside = fs::read_dir(installed.parent().unwrap()).unwrap().count();
        assert_eq!(beside, 1, "something is left");
    }
}
