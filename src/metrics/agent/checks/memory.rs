//! What a check remembers across a restart of the agent. Blocking.

use super::{
    containers::{EventStream, History},
    log::Tail,
};
use serde::{Deserialize, Serialize};
use std::{
    fs,
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Memory {
    /// The log or socket that it is about.
    source: PathBuf,
    pub(super) log: Tail,
    pub(super) containers: History,
    #[serde(skip)]
    pub(super) events: Option<EventStream>,
}

impl Memory {
    /// Empty if the file is missing or damaged.
    pub(super) fn load(file: &Path) -> Self {
        fs::read(file)
            .ok()
            .and_then(|bytes| serde_json::from_slice(&bytes).ok())
            .unwrap_or_default()
    }

    /// Forgets everything if the check reads another source now.
    pub(super) fn keep_for(&mut self, source: &Path) {
        if self.source != source {
            *self = Self { source: source.to_owned(), ..Self::default() };
        }
    }

    /// A check goes on with a full disk, which is when it matters most.
    pub(super) fn save(&self, file: &Path) {
        if self.source.as_os_str().is_empty() {
            return;
        }
        let write = || {
            file.parent().map_or(Ok(()), fs::create_dir_all)?;
            // It has lines of the log.
            atomic_file::write_if_changed(file, &serde_json::to_vec(self)?, 0o600)
        };
        if let Err(error) = write() {
            tracing::debug!(file = %file.display(), %error, "the state of a check was not saved");
        }
    }
}
