//! The files and process spec last verified to be live, persisted across restarts of the node.
//!
//! It records outcomes, not intent: the same state is reached without it. But after a restart the
//! node could not tell an unchanged program from one that must be updated, and a refused change
//! would have nothing to roll back to. An entry counts only while the supervisor has its process:
//! a program that moved away while the node was down leaves one behind.

use super::plan::Version;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    io,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, PoisonError},
};
use watchkeep_base::atomic_file;
use watchkeep_model::{UnixMs, process::ProcessSpec};

/// In the data directory.
pub const FILE: &str = "run/live.json";

/// The last good version of one component.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The version that was live.
    pub version: Version,
    pub spec: ProcessSpec,
    /// Store index with which it became live.
    #[serde(default)]
    pub index: u64,
    /// Store index since which every newer version was refused; `None` = the newest is live.
    #[serde(default)]
    pub refused_since: Option<u64>,
    /// The process that should have replaced it, and failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<FailedProcess>,
}

/// A process that failed to start or kept crashing. It is not retried at every start of the node,
/// since each try takes a replica down.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailedProcess {
    /// As [`Version::process`].
    pub process: String,
    /// Version of its build.
    pub build: String,
    /// The error with which it exited.
    pub reason: String,
    /// Whether a changed setting is to blame: the same build ran well without it.
    pub by_change: bool,
    /// When it was tried.
    pub since: UnixMs,
}

impl FailedProcess {
    /// Whether enough time has passed to retry, in case the machine was the cause.
    #[must_use]
    pub fn is_worth_a_try(&self, now_ms: u64) -> bool {
        const RETRY_AFTER_MS: u64 = 6 * 60 * 60 * 1000;
        now_ms.saturating_sub(self.since.0) >= RETRY_AFTER_MS
    }
}

/// The file `run/live.json`. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Ledger {
    path: PathBuf,
    entries: Arc<Mutex<BTreeMap<String, Entry>>>,
}

impl Ledger {
    /// Reads the ledger; a missing or unreadable one is an empty one. Blocking.
    #[must_use]
    pub fn open(path: &Path) -> Self {
        let entries = std::fs::read(path)
            .ok()
            .and_then(|bytes| serde_json::from_slice(&bytes).ok())
            .unwrap_or_default();
        Self { path: path.to_owned(), entries: Arc::new(Mutex::new(entries)) }
    }

    /// The last good version of a component.
    #[must_use]
    pub fn get(&self, component: &str) -> Option<Entry> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner).get(component).cloned()
    }

    /// Notes since which index newer versions of a component are refused, if it ever was good.
    /// Blocking.
    ///
    /// # Errors
    /// The file cannot be written; the old one is whole.
    pub fn set_refused(&self, component: &str, since: Option<u64>) -> io::Result<()> {
        let Some(entry) = self.get(component) else { return Ok(()) };
        if entry.refused_since == since {
            return Ok(());
        }
        self.set(component, Some(Entry { refused_since: since, ..entry }))
    }

    /// Notes a new one, or with `None` that the component is gone. Blocking.
    ///
    /// # Errors
    /// The file cannot be written; the old one is whole.
    pub fn set(&self, component: &str, entry: Option<Entry>) -> io::Result<()> {
        let mut entries = self.entries.lock().unwrap_or_else(PoisonError::into_inner);
        match entry {
            Some(entry) => entries.insert(component.to_owned(), entry),
            None => entries.remove(component),
        };
        let bytes = serde_json::to_vec_pretty(&*entries).map_err(io::Error::other)?;
        atomic_file::write(&self.path, &bytes, 0o600)
    }
}
