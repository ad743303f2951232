//! Where binaries lie on a node.
//!
//! | file | what for |
//! | --- | --- |
//! | `DATA/binaries/SHA256` | the other nodes, and the way back |
//! | `DATA/binaries/SHA256.json` | what it said of itself here, and who has signed it |
//! | `.NAME.NODE_ID.next` beside the installed program | runs from there, then takes its place by a rename |
//! | `.NAME.NODE_ID.look` | is asked what it is, and goes |
//!
//! A file under its sum is complete: it was written under another name first. All functions block.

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

/// Leads to the running program, also after its file was replaced.
pub const OWN: &str = "/proc/self/exe";
const FOLDER: &str = "binaries";
const INCOMING: &str = ".incoming-";

/// For which of its two purposes a binary lies beside the installed program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Staged {
    /// To run in its place.
    Next,
    /// To be looked at.
    Look,
}

/// The binaries of one node, or of an agent. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Files {
    dir: PathBuf,
    owner: Arc<str>,
}

/// A binary that is kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredBinary {
    /// What it is.
    pub build: Build,
    /// Id of the key that has signed the bundle it came in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signer: Option<String>,
}

/// A name for a file that is on its way. The file is removed with it, unless it is kept.
#[derive(Debug)]
pub struct Incoming(PathBuf);

impl Incoming {
    /// Where to write it.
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
    /// Of whoever has this data directory. `owner` is unique among those that run the same file.
    #[must_use]
    pub fn new(data_dir: &Path, owner: impl Display) -> Self {
        Self { dir: data_dir.join(FOLDER), owner: owner.to_string().into() }
    }

    /// Where a file with this sum is, or would be. `sha256` is one.
    #[must_use]
    pub fn path(&self, sha256: &str) -> PathBuf {
        self.dir.join(sha256)
    }

    /// Whether a binary is here.
    #[must_use]
    pub fn has(&self, build: &Build) -> bool {
        let there = fs::metadata(self.path(&build.sha256));
        there.is_ok_and(|there| there.is_file() && there.len() == build.size)
    }

    /// Where a file with this sum belongs; the folder is made for it.
    ///
    /// # Errors
    /// The folder cannot be made.
    pub fn place(&self, sha256: &str) -> io::Result<PathBuf> {
        fs::DirBuilder::new().recursive(true).mode(0o700).create(&self.dir)?;
        Ok(self.dir.join(sha256))
    }

    /// A name for something that is on its way.
    ///
    /// # Errors
    /// As [`Self::place`].
    pub fn incoming(&self) -> io::Result<Incoming> {
        Ok(Incoming(self.place(&format!("{INCOMING}{:016x}", random::next_u64()))?))
    }

    /// Keeps a whole file under its sum.
    ///
    /// # Errors
    /// Those of the rename.
    pub fn keep(&self, incoming: &Incoming, sha256: &str) -> io::Result<()> {
        fs::rename(&incoming.0, self.place(sha256)?)?;
        atomic_file::sync_dir(&self.dir)
    }

    /// Notes what a binary is.
    ///
    /// # Errors
    /// It cannot be written.
    pub fn note(&self, known: &StoredBinary) -> io::Result<()> {
        let note = serde_json::to_vec(known).map_err(io::Error::other)?;
        let path = self.place(&format!("{}.json", known.build.sha256))?;
        atomic_file::write_if_changed(&path, &note, 0o600).map(|_| ())
    }

    /// A binary that was noted and is here.
    #[must_use]
    pub fn known(&self, sha256: &str) -> Option<StoredBinary> {
        if !sum::is_sum(sha256) {
            return None;
        }
        let note = fs::read(self.dir.join(format!("{sha256}.json"))).ok()?;
        let known = serde_json::from_slice::<StoredBinary>(&note).ok()?;
        self.has(&known.build).then_some(known)
    }

    /// Removes everything but the binaries with these sums and those that are younger than `age`.
    ///
    /// # Errors
    /// A file cannot be removed.
    pub fn retain(&self, keep: &[&str], age: Duration) -> io::Result<()> {
        let entries = match fs::read_dir(&self.dir) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            other => other?,
        };
        for entry in entries {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            // What is on its way belongs to somebody.
            let is_kept = name.starts_with('.') || keep.iter().any(|sum| name.starts_with(sum));
            let is_old = || {
                let written = entry.metadata().and_then(|file| file.modified());
                // One of the future is of a wrong clock.
                written.is_ok_and(|written| written.elapsed().is_ok_and(|since| since >= age))
            };
            if !is_kept && is_old() {
                fs::remove_file(entry.path())?;
            }
        }
        Ok(())
    }

    /// Removes what was on its way when an earlier life of this node ended.
    ///
    /// # Errors
    /// A file cannot be removed.
    pub fn sweep(&self) -> io::Result<()> {
        for entry in fs::read_dir(&self.dir).into_iter().flatten() {
            let entry = entry?;
            if entry.file_name().to_string_lossy().starts_with('.') {
                fs::remove_file(entry.path())?;
            }
        }
        Ok(())
    }

    /// Keeps the program that runs here; returns its sum and length in bytes.
    ///
    /// # Errors
    /// It cannot be read, or there is no room for it.
    pub fn keep_own(&self) -> io::Result<(String, u64)> {
        let (sha256, size) = sum::of_reader(&mut File::open(OWN)?)?;
        let there = fs::metadata(self.place(&sha256)?);
        if !there.is_ok_and(|there| there.len() == size) {
            let copy = self.incoming()?;
            let mut to =
                OpenOptions::new().write(true).create_new(true).mode(0o600).open(&copy.0)?;
            io::copy(&mut File::open(OWN)?, &mut to)?;
            to.sync_all()?;
            self.keep(&copy, &sha256)?;
        }
        Ok((sha256, size))
    }

    /// Puts a kept binary beside the installed program, ready to run.
    ///
    /// # Errors
    /// It cannot be written there; or it is damaged, and is removed then.
    pub fn stage(&self, sha256: &str, staged: Staged) -> io::Result<PathBuf> {
        let (from, staged) = (self.path(sha256), self.staged(staged)?);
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

    /// Several nodes may run the same file.
    fn staged(&self, staged: Staged) -> io::Result<PathBuf> {
        let installed = installed()?;
        let mut name = OsString::from(".");
        name.push(installed.file_name().unwrap_or_default());
        name.push(match staged {
            Staged::Next => format!(".{}.next", self.owner),
            Staged::Look => format!(".{}.look", self.owner),
        });
        Ok(installed.with_file_name(name))
    }
}

/// Copies a program; returns the sum of what was copied.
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

/// Where the program of this process lies, also when its file was replaced meanwhile.
///
/// # Errors
/// The system does not say it.
pub fn installed() -> io::Result<PathBuf> {
    let link = env::current_exe()?;
    Ok(match link.as_os_str().as_bytes().strip_suffix(b" (deleted)") {
        Some(path) => OsStr::from_bytes(path).into(),
        None => link,
    })
}

/// Whether `path` is the very file that this process runs.
#[must_use]
pub fn is_own(path: &Path) -> bool {
    let file = |path: &Path| fs::metadata(path).map(|it| (it.dev(), it.ino())).ok();
    file(path).is_some_and(|found| file(Path::new(OWN)) == Some(found))
}

/// What a file is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A Linux program for these machines; `None` = for others than we know.
    Program(Option<Arch>),
    /// A bundle.
    Bundle,
    /// Something else.
    Other,
}

/// Looks at the first bytes of a file.
///
/// # Errors
/// It cannot be read.
pub fn kind(path: &Path) -> io::Result<Kind> {
    let mut head = Vec::new();
    File::open(path)?.take(20).read_to_end(&mut head)?;
    Ok(match head.as_slice() {
        // The machine of an ELF file is in its bytes 18 and 19.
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
