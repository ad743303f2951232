//! Periodically rotates every log in the logs folder: the children's and the node's own.

use super::rotate::rotate_if_long;
use super::shared::Shared;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tokio::time::{MissedTickBehavior, interval};

/// Runs until release.
pub(super) async fn rotate_logs(shared: Arc<Shared>) {
    let mut tick = interval(shared.config.timing.rotate_every);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            () = shared.release.cancelled() => return,
            _ = tick.tick() => {}
        }
        for log in logs(&shared.config.logs_dir) {
            let name = log.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            let limits = shared.config.log_limits;
            let rotated = tokio::task::spawn_blocking(move || rotate_if_long(&log, limits)).await;
            match rotated {
                Ok(Ok(true)) => tracing::info!(process = name, "log rotated"),
                Ok(Err(error)) => tracing::warn!(process = name, %error, "cannot rotate a log"),
                Ok(Ok(false)) | Err(_) => {}
            }
        }
    }
}

/// Every log in the folder, without its older parts.
fn logs(dir: &Path) -> Vec<PathBuf> {
    let files = std::fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path());
    files.filter(|path| path.extension().is_some_and(|extension| extension == "log")).collect()
}
