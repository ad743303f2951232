//! Mends a Prometheus whose clock has been set back. It refuses samples that are older than its newest, so it would be
//! blind until the clock has reached those again. They are moved aside, with all that it has not written to a block yet.

use super::get_or_empty;
use crate::component::Parts;
use serde::Deserialize;
use std::{fs, io, ops::Range, path::Path, time::Duration};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_observe::exposition::sample;

/// A smaller lead is waited out. A larger one than between any two time zones rather means that the clock is wrong now,
/// as at a boot without a battery.
const LEAD_MS: Range<f64> = 300_000.0..97_200_000.0;
/// By then the other nodes have outvoted a clock that is wrong, which cancels [`remove`].
const CONFIRMATION: Duration = Duration::from_secs(10);
/// Beside the data folder. It holds the samples of the last repair.
const ASIDE: &str = "future-samples";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct BlockMeta {
    max_time: u64,
}

/// Returns if there are no such samples. Otherwise it restarts the process, and waits to be cancelled.
pub(super) async fn remove(parts: &Parts, process: &str, url: &str, data_dir: &Path) {
    let metrics = get_or_empty(&parts.http, &format!("{url}/metrics")).await;
    #[expect(clippy::cast_precision_loss, reason = "a timestamp")]
    let lead_ms =
        sample(&metrics, "prometheus_tsdb_head_max_time").map(|it| it - now_unix_ms() as f64);
    if !lead_ms.is_some_and(|it| LEAD_MS.contains(&it)) {
        return;
    }
    tokio::time::sleep(CONFIRMATION).await;
    let (data_dir, aside) = (data_dir.to_owned(), data_dir.with_file_name(ASIDE));
    tracing::warn!(process, to = %aside.display(), "the clock was set back; the newest samples are moved aside");
    // It cannot be cancelled between the move and the restart.
    let (supervisor, name) = (parts.supervisor.clone(), process.to_owned());
    let repair = tokio::task::spawn_blocking(move || {
        move_aside(&data_dir, &aside, now_unix_ms())?;
        supervisor.restart(&name).map_err(io::Error::other)
    });
    match repair.await {
        Ok(Ok(())) => std::future::pending().await,
        Ok(Err(error)) => {
            tracing::error!(process, %error, "it takes no samples until the clock has reached its newest")
        }
        Err(_) => {}
    }
}

fn move_aside(data_dir: &Path, aside: &Path, now_ms: u64) -> io::Result<()> {
    if aside.exists() {
        fs::remove_dir_all(aside)?;
    }
    fs::create_dir(aside)?;
    for entry in fs::read_dir(data_dir)? {
        let (path, name) = entry.map(|it| (it.path(), it.file_name()))?;
        let meta =
            fs::read(path.join("meta.json")).ok().and_then(|it| serde_json::from_slice(&it).ok());
        let is_head = ["wal", "wbl", "chunks_head"].iter().any(|it| name == *it);
        if is_head || meta.is_some_and(|it: BlockMeta| it.max_time > now_ms) {
            fs::rename(path, aside.join(name))?;
        }
    }
    Ok(())
}
