//! A binary switch in progress on this node, recorded in `DATA/run/trial.json`. The old binary writes it; the new one
//! reads it, or the old one after a rollback.
//!
//! ```text
//! record written ─► watchdog starts ─► exec ─► healthy ─► staged file renamed over the installed one ─► record removed
//! ```
//! Invariant: until that rename every start of the node runs the old binary, and afterwards the new one. What remains
//! to be done follows from which of the two runs. Different versions share the format, so fields are only added.

use super::files::{self, OWN};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    fs::{self, File},
    io,
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file;
use watchkeep_bundle::sum;
use watchkeep_supervise::successor::{self, Verdict};

const FILE: &str = "run/trial.json";
/// A binary that exits is retried, since a user or the OOM killer may have stopped it.
const MAX_TRIES: u32 = 3;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Probation {
    /// Id of the plan.
    pub plan: String,
    /// Attempts so far, including this one.
    pub tries: u32,
    /// Checksum of the new binary.
    pub sha256: String,
    /// The path that it runs from.
    pub staged: PathBuf,
    /// The path that it will be installed at.
    pub installed: PathBuf,
    /// Exists until the binary has become healthy; see [`successor`].
    pub mark: PathBuf,
    /// Process id of the watchdog.
    #[serde(default)]
    pub watch: Option<u32>,
    /// Programs that were ready, with their process ids.
    #[serde(default)]
    pub programs: BTreeMap<String, u32>,
}

/// Which binary is running during a switch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Runs {
    /// The new one, still on probation.
    New,
    /// The new one, already installed.
    Installed,
    Old,
}

impl Probation {
    /// The switch in progress. An unreadable file counts as none. Blocking.
    #[must_use]
    pub fn read(data_dir: &Path) -> Option<Self> {
        serde_json::from_slice(&fs::read(data_dir.join(FILE)).ok()?).ok()
    }

    /// The marker path for an attempt. Each has its own, so that an earlier watchdog does not mistake it for its own.
    #[must_use]
    pub fn mark(data_dir: &Path, plan: &str, tries: u32) -> PathBuf {
        data_dir.join(format!("run/successor-{plan}-{tries}"))
    }

    /// Writes the marker and then the record. Blocking; syncs.
    pub fn write(&self, data_dir: &Path) -> io::Result<()> {
        atomic_file::write_if_changed(&self.mark, b"", 0o600)?;
        let text = serde_json::to_vec_pretty(self).map_err(io::Error::other)?;
        atomic_file::write(&data_dir.join(FILE), &text, 0o600)
    }

    /// Removes the marker, which ends the watchdog, and the record. Idempotent. Blocking.
    pub fn end(&self, data_dir: &Path) -> io::Result<()> {
        successor::cancel(&self.mark)?;
        match fs::remove_file(data_dir.join(FILE)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        }
    }

    /// Which binary this process is. Blocking: may read the whole file.
    pub fn runs(&self) -> io::Result<Runs> {
        if files::is_running_program(&self.staged) {
            return Ok(Runs::New);
        }
        let may_be_new = !self.staged.exists() && files::is_running_program(&self.installed);
        let is_new = may_be_new && sum::of_reader(&mut File::open(OWN)?)?.0 == self.sha256;
        Ok(if is_new { Runs::Installed } else { Runs::Old })
    }

    /// Replaces the old binary with the new one. Blocking; syncs.
    pub fn install(&self) -> io::Result<()> {
        fs::rename(&self.staged, &self.installed)?;
        atomic_file::sync_dir(self.installed.parent().unwrap_or(Path::new("/")))
    }

    /// Why the binary is not retried, for users; `None` = it is. Blocking.
    #[must_use]
    pub fn failed(&self) -> Option<String> {
        failed(self.tries, successor::verdict(&self.mark))
    }
}

/// Cancels the watchdog on a requested shutdown, so that it does not restart the node. Blocking.
pub fn cancel_watchdog(data_dir: &Path) {
    if let Some(probation) = Probation::read(data_dir)
        && let Err(error) = successor::cancel(&probation.mark)
    {
        tracing::warn!(%error, "the watch over the new binary goes on");
    }
}

fn failed(tries: u32, verdict: Option<Verdict>) -> Option<String> {
    match verdict {
        Some(Verdict::Late) => Some(
            "the new binary ran, but did not get healthy in time: it needs a quorum, and the \
             programs of before"
                .to_owned(),
        ),
        _ if tries >= MAX_TRIES => {
            Some(format!("the new binary ended {tries} times soon after its start"))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn probation(dir: &Path) -> Probation {
        fs::create_dir_all(dir.join("run")).unwrap();
        Probation {
            plan: "a".into(),
            tries: 1,
            sha256: sum::of_bytes(b"new"),
            staged: dir.join(".watchkeep.1"),
            installed: dir.join("watchkeep"),
            mark: Probation::mark(dir, "a", 1),
            watch: Some(7),
            programs: BTreeMap::from([("prometheus".into(), 8)]),
        }
    }

    #[test]
    fn the_record_exists_from_write_to_end() {
        let dir = tempfile::tempdir().unwrap();
        let probation = probation(dir.path());
        assert_eq!(Probation::read(dir.path()), None);
        probation.write(dir.path()).unwrap();
        assert!(probation.mark.exists());
        assert_eq!(Probation::read(dir.path()), Some(probation.clone()));
        cancel_watchdog(dir.path());
        assert!(!probation.mark.exists() && Probation::read(dir.path()).is_some());
        for _ in 0..2 {
            probation.end(dir.path()).unwrap();
            assert_eq!(Probation::read(dir.path()), None);
        }
        assert_ne!(probation.mark, Probation::mark(dir.path(), "a", 2));
    }

    #[test]
    fn which_binary_runs_is_seen_from_the_files() {
        let dir = tempfile::tempdir().unwrap();
        let own = files::installed().unwrap();
        let mut probation = probation(dir.path());
        atomic_file::write(&probation.staged, b"new", 0o755).unwrap();
        probation.installed = own.clone();
        assert_eq!(probation.runs().unwrap(), Runs::Old);
        let staged = probation.staged.clone();
        let new = probation.sha256.clone();
        probation.staged = own.clone();
        assert_eq!(probation.runs().unwrap(), Runs::New);
        // Renamed, and then killed before anything else.
        fs::remove_file(&staged).unwrap();
        probation.staged = staged;
        probation.sha256 = sum::of_reader(&mut File::open(OWN).unwrap()).unwrap().0;
        assert_eq!(probation.runs().unwrap(), Runs::Installed);
        probation.sha256 = new;
        assert_eq!(probation.runs().unwrap(), Runs::Old, "somebody has removed the staged file");
    }

    #[test]
    fn a_proven_binary_takes_the_place_of_the_old_one() {
        let dir = tempfile::tempdir().unwrap();
        let probation = probation(dir.path());
        atomic_file::write(&probation.staged, b"new", 0o755).unwrap();
        atomic_file::write(&probation.installed, b"old", 0o755).unwrap();
        probation.install().unwrap();
        assert_eq!(fs::read(&probation.installed).unwrap(), b"new");
        assert!(!probation.staged.exists());
    }

    #[test]
    fn a_binary_that_exits_is_retried_and_one_that_hangs_is_not() {
        assert_eq!(failed(1, None), None, "the power went");
        assert_eq!(failed(2, Some(Verdict::Died)), None);
        assert!(failed(3, Some(Verdict::Died)).unwrap().contains("3 times"));
        assert!(failed(1, Some(Verdict::Late)).unwrap().contains("healthy"));
    }

    #[test]
    fn a_record_with_missing_and_unknown_fields_is_read() {
        let dir = tempfile::tempdir().unwrap();
        fs::create_dir(dir.path().join("run")).unwrap();
        let text = br#"{"plan": "a", "tries": 2, "sha256": "ab", "staged": "/bin/.w.1",
            "installed": "/bin/w", "mark": "/data/run/m", "of_tomorrow": []}"#;
        atomic_file::write(&dir.path().join(FILE), text, 0o600).unwrap();
        let read = Probation::read(dir.path()).unwrap();
        assert_eq!((read.tries, read.installed.as_path()), (2, Path::new("/bin/w")));
    }
}
