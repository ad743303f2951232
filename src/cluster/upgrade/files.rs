//! Where binaries are stored on a node.
//!
//! | file | purpose |
//! | --- | --- |
//! | `DATA/binaries/SHA256` | served to other nodes, and kept for rollback |
//! | `DATA/binaries/SHA256.json` | its probe result and signer |
//! | `.NAME.NODE_ID.next` beside the installed program | runs from there, then replaces it by a rename |
//! | `.NAME.NODE_ID.look` | probed and then removed |
//!
//! A file named after its checksum is complete, because it was written under another name first. All functions block.

use super::rows::Build;
use serde::{Deserialize, Serialize};
use std::{
    env,
    ffi::{OsStr, OsString},
    fmt::Display,
    fs::{self, File, OpenOptions, Permissions},
    io::{self, Read as _},
    os::unix::{
        ffi::OsStrExt as _,
        fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _},
    },
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use watchkeep_base::{atomic_file, random};
use watchkeep_bundle::{Arch, sum};

/// The running program, even after its file was replaced.
pub const OWN: &str = "/proc/self/exe";
const FOLDER: &str = "binaries";
const INCOMING: &str = ".incoming-";

/// Why a binary is staged beside the installed program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Staged {
    /// To replace it.
    Next,
    /// To be probed.
    Probe,
}

/// The binaries of one node, or of an agent. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Files {
    dir: PathBuf,
    owner: Arc<str>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredBinary {
    pub build: Build,
    /// Id of the key that signed the bundle it came in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signer: Option<String>,
}

/// The path of a file being received. The file is removed on drop, unless it was kept.
#[derive(Debug)]
pub struct Incoming(PathBuf);

impl Incoming {
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Incoming {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.0);
    }
}

impl Files {
    /// `owner` must be unique among the processes that run the same installed file.
    #[must_use]
    pub fn new(data_dir: &Path, owner: impl Display) -> Self {
        Self { dir: data_dir.join(FOLDER), owner: owner.to_string().into() }
    }

    /// The path for this checksum, which must be valid.
    #[must_use]
    pub fn path(&self, sha256: &str) -> PathBuf {
        self.dir.join(sha256)
    }

    #[must_use]
    pub fn has(&self, build: &Build) -> bool {
        let metadata = fs::metadata(self.path(&build.sha256));
        metadata.is_ok_and(|metadata| metadata.is_file() && metadata.len() == build.size)
    }

    /// Like [`Self::path`], but creates the folder.
    pub fn create_path(&self, sha256: &str) -> io::Result<PathBuf> {
        fs::DirBuilder::new().recursive(true).mode(0o700).create(&self.dir)?;
        Ok(self.dir.join(sha256))
    }

    /// A temporary path for receiving a file.
    pub fn incoming(&self) -> io::Result<Incoming> {
        Ok(Incoming(self.create_path(&format!("{INCOMING}{:016x}", random::next_u64()))?))
    }

    /// Stores a complete file under its checksum.
    pub fn keep(&self, incoming: &Incoming, sha256: &str) -> io::Result<()> {
        fs::rename(&incoming.0, self.create_path(sha256)?)?;
        atomic_file::sync_dir(&self.dir)
    }

    /// Writes a binary's metadata.
    pub fn write_metadata(&self, binary: &StoredBinary) -> io::Result<()> {
        let json = serde_json::to_vec(binary).map_err(io::Error::other)?;
        let path = self.create_path(&format!("{}.json", binary.build.sha256))?;
        atomic_file::write_if_changed(&path, &json, 0o600).map(|_| ())
    }

    /// The metadata of a binary, if both are stored.
    #[must_use]
    pub fn metadata(&self, sha256: &str) -> Option<StoredBinary> {
        if !sum::is_sum(sha256) {
            return None;
        }
        let json = fs::read(self.dir.join(format!("{sha256}.json"))).ok()?;
        let binary = serde_json::from_slice::<StoredBinary>(&json).ok()?;
        self.has(&binary.build).then_some(binary)
    }

    /// Removes everything except the binaries with these checksums and those younger than `age`.
    pub fn retain(&self, keep: &[&str], age: Duration) -> io::Result<()> {
        let entries = match fs::read_dir(&self.dir) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            other => other?,
        };
        for entry in entries {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            // Files being received are in use.
            let is_kept = name.starts_with('.') || keep.iter().any(|sum| name.starts_with(sum));
            let is_old = || {
                let written = entry.metadata().and_then(|file| file.modified());
                // A time in the future comes from a wrong clock.
                written.is_ok_and(|written| written.elapsed().is_ok_and(|since| since >= age))
            };
            if !is_kept && is_old() {
                fs::remove_file(entry.path())?;
            }
        }
        Ok(())
    }

    /// Removes partial files left by an earlier run.
    pub fn sweep(&self) -> io::Result<()> {
        for entry in fs::read_dir(&self.dir).into_iter().flatten() {
            let entry = entry?;
            if entry.file_name().to_string_lossy().starts_with('.') {
                fs::remove_file(entry.path())?;
            }
        }
        Ok(())
    }

    /// Stores the running program; returns its checksum and size in bytes.
    pub fn store_running_program(&self) -> io::Result<(String, u64)> {
        let (sha256, size) = sum::of_reader(&mut File::open(OWN)?)?;
        let metadata = fs::metadata(self.create_path(&sha256)?);
        if !metadata.is_ok_and(|metadata| metadata.len() == size) {
            let copy = self.incoming()?;
            let mut to =
                OpenOptions::new().write(true).create_new(true).mode(0o600).open(&copy.0)?;
            io::copy(&mut File::open(OWN)?, &mut to)?;
            to.sync_all()?;
            self.keep(&copy, &sha256)?;
        }
        Ok((sha256, size))
    }

    /// Copies a stored binary beside the installed program, ready to run. A damaged binary is removed.
    pub fn stage(&self, sha256: &str, staged: Staged) -> io::Result<PathBuf> {
        let from = self.path(sha256);
        let staged = self.staged(staged)?;
        let copied = copy(&from, &staged);
        if copied.as_ref().is_ok_and(|found| found == sha256) {
            atomic_file::sync_dir(staged.parent().unwrap_or(Path::new("/")))?;
            return Ok(staged);
        }
        let _ = fs::remove_file(&staged);
        copied?;
        fs::remove_file(&from)?;
        Err(io::Error::new(io::ErrorKind::InvalidData, "the copy here is damaged"))
    }

    /// Removes what [`Self::stage`] has put there.
    pub fn unstage(&self, staged: Staged) {
        if let Ok(staged) = self.staged(staged) {
            let _ = fs::remove_file(staged);
        }
    }

    /// The path of a staged binary. It includes the owner, because several nodes may run the same installed file.
    fn staged(&self, staged: Staged) -> io::Result<PathBuf> {
        let installed = installed()?;
        let mut name = OsString::from(".");
        name.push(installed.file_name().unwrap_or_default());
        name.push(match staged {
            Staged::Next => format!(".{}.next", self.owner),
            Staged::Probe => format!(".{}.look", self.owner),
        });
        Ok(installed.with_file_name(name))
    }
}

/// Copies a program; returns the checksum of what was copied.
fn copy(from: &Path, to: &Path) -> io::Result<String> {
    match fs::remove_file(to) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let mut from = File::open(from)?;
    let mut to = OpenOptions::new().write(true).create_new(true).mode(0o755).open(to)?;
    let (sha256, _) = sum::copy(&mut from, &mut to)?;
    to.set_permissions(Permissions::from_mode(0o755))?;
    to.sync_all()?;
    Ok(sha256)
}

/// The path of this process's program, even if the file has been replaced.
pub fn installed() -> io::Result<PathBuf> {
    let link = env::current_exe()?;
    Ok(match link.as_os_str().as_bytes().strip_suffix(b" (deleted)") {
        Some(path) => OsStr::from_bytes(path).into(),
        None => link,
    })
}

/// Whether `path` is the file (the same inode) that this process is running.
#[must_use]
pub fn is_running_program(path: &Path) -> bool {
    let file = |path: &Path| fs::metadata(path).map(|it| (it.dev(), it.ino())).ok();
    file(path).is_some_and(|found| file(Path::new(OWN)) == Some(found))
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A Linux program for this architecture; `None` = an unknown one.
    Program(Option<Arch>),
    Bundle,
    Other,
}

/// Detects the kind of a file from its first bytes.
pub fn kind(path: &Path) -> io::Result<Kind> {
    let mut head = Vec::new();
    File::open(path)?.take(20).read_to_end(&mut head)?;
    Ok(match head.as_slice() {
        // Bytes 18 and 19 of an ELF file hold the machine type.
        [0x7f, b'E', b'L', b'F', .., 62, 0] => Kind::Program(Some(Arch::Amd64)),
        [0x7f, b'E', b'L', b'F', .., 183, 0] => Kind::Program(Some(Arch::Arm64)),
        [0x7f, b'E', b'L', b'F', ..] => Kind::Program(None),
        [b'P', b'K', ..] => Kind::Bundle,
        _ => Kind::Other,
    })
}

#[cfg(test)]
#[path = "files_tests.rs"]
mod tests;
