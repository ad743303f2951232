//! Runs a checker, such as promtool, on temporary files.

use super::{
    checker::{Checkers, not_run},
    tree,
};
use std::{
    path::{Path, PathBuf},
    sync::atomic::{AtomicU64, Ordering},
};
use watchkeep_admission::CheckFailure;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_render::ScratchCheck;

/// The folder for these files, beside the components. The first check after a start removes what a crash left there.
const FOLDER: &str = ".trials";

static NEXT_NUMBER: AtomicU64 = AtomicU64::new(0);

/// A folder that is removed on drop.
struct ScratchDir(PathBuf);

impl Drop for ScratchDir {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

impl Checkers {
    /// Writes the files of `trial` to a new folder, runs its check, and returns the output. The folder is removed
    /// afterwards, also if the future is cancelled.
    pub async fn try_out(&self, trial: &ScratchCheck) -> Result<String, CheckFailure> {
        let check = &trial.check;
        let components = self.components_dir().ok_or_else(|| CheckFailure::NotRun {
            check: check.name.clone(),
            reason: "no component is installed yet".to_owned(),
        })?;
        let files = trial.files.clone();
        let dir = tokio::task::spawn_blocking(move || stage(&components, &files))
            .await
            .map_err(|error| not_run(&check.name, &error))?
            .map_err(|error| not_run(&check.name, &error))?;
        self.run(check, &dir.0).await
    }
}

fn stage(
    components: &Path,
    files: &std::collections::BTreeMap<String, watchkeep_render::File>,
) -> Result<ScratchDir, tree::TreeError> {
    let folder = components.join(FOLDER);
    let number = NEXT_NUMBER.fetch_add(1, Ordering::Relaxed);
    if number == 0
        && let Err(error) = std::fs::remove_dir_all(folder.join("generations"))
        && error.kind() != std::io::ErrorKind::NotFound
    {
        tracing::warn!(error = %ErrorChain(&error), "old trials cannot be removed");
    }
    let name = format!("{}-{number}", std::process::id());
    tree::write_scratch(&folder.join("generations").join(name), files).map(ScratchDir)
}
