//! Repairs a Prometheus whose clock has been set back. It refuses samples that are older than its newest, so it would
//! accept none until the clock has reached those again. Its head, and the blocks that end in the future, are moved aside.

use super::get_or_empty;
use crate::component::ComponentDeps;
use serde::Deserialize;
use std::{fs, io, ops::Range, path::Path, time::Duration};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_observe::exposition::sample;

/// A target's own timestamps may be ten minutes ahead. A lead beyond that of any two time zones rather means that the
/// clock is wrong now, as at a boot without a battery.
const LEAD_MS: Range<f64> = 900_000.0..97_200_000.0;
/// By then the other nodes have outvoted a clock that is wrong, which cancels [`remove`].
const CONFIRMATION: Duration = Duration::from_secs(10);
/// By this time after a boot, NTP has corrected a clock that is wrong, which cancels it as well.
const AFTER_BOOT: Duration = Duration::from_mins(3);

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct BlockMeta {
    max_time: u64,
}

/// Returns if there are no such samples. Otherwise it restarts the process, and waits to be cancelled.
pub(super) async fn remove(deps: &ComponentDeps, process: &str, url: &str, data_dir: &Path) {
    let metrics = get_or_empty(&deps.http, &format!("{url}/metrics")).await;
    #[expect(clippy::cast_precision_loss, reason = "a timestamp")]
    let lead_ms =
        sample(&metrics, "prometheus_tsdb_head_max_time").map(|it| it - now_unix_ms() as f64);
    if !lead_ms.is_some_and(|it| LEAD_MS.contains(&it)) {
        return;
    }
    tokio::time::sleep(CONFIRMATION.max(AFTER_BOOT.saturating_sub(uptime().unwrap_or(AFTER_BOOT))))
        .await;
    let (data_dir, aside) = (
        data_dir.to_owned(),
        data_dir.with_file_name(format!("future-samples-{}", now_unix_ms() / 1000)),
    );
    tracing::warn!(process, to = %aside.display(), "the clock was set back; the newest samples are moved aside");
    // It cannot be cancelled between the move and the restart.
    let (supervisor, name) = (deps.supervisor.clone(), process.to_owned());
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

fn uptime() -> Option<Duration> {
    let text = fs::read_to_string("/proc/uptime").ok()?;
    text.split('.').next()?.parse().ok().map(Duration::from_secs)
}

fn move_aside(data_dir: &Path, aside: &Path, now_ms: u64) -> io::Result<()> {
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
