//! Periodically rotates every log in the logs folder: the children's and the node's own.

use super::{config::Config, rotate::rotate_if_long};
use std::path::{Path, PathBuf};
use watchkeep_task::{RoundResult, Task, async_trait};

pub(super) struct LogRotation(pub(super) Config);

#[async_trait]
impl Task for LogRotation {
    type State = ();
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, (): &mut ()) {
        tokio::time::sleep(self.0.timing.rotate_every).await;
    }

    async fn round(&mut self, (): &mut ()) -> RoundResult {
        for log in logs(&self.0.logs_dir) {
            let name = log.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            let limits = self.0.log_limits;
            let rotated = tokio::task::spawn_blocking(move || rotate_if_long(&log, limits)).await;
            match rotated {
                Ok(Ok(true)) => tracing::info!(process = name, "log rotated"),
                Ok(Err(error)) => tracing::warn!(process = name, %error, "cannot rotate a log"),
                Ok(Ok(false)) | Err(_) => {}
            }
        }
        Ok(())
    }
}

/// Every log in the folder, without its older parts.
fn logs(dir: &Path) -> Vec<PathBuf> {
    let files = std::fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path());
    files.filter(|path| path.extension().is_some_and(|extension| extension == "log")).collect()
}
