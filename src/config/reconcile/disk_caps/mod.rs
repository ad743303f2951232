//! Keeps Prometheus from filling a disk that it shares: measures the disk, and updates `NodeFacts::disk_caps`.

mod usage;

use serde::Deserialize;
use std::{collections::BTreeMap, fs, io, path::Path, sync::Arc, time::Duration};
use tokio::sync::watch;
use usage::{DAY_MS, MIB, Usage};
use watchkeep_base::atomic_file;
use watchkeep_model::{NodeId, cluster::DeclaredState, duration::duration_ms};
use watchkeep_render::{DiskCap, NodeFacts, Placement};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_mins(1);
/// Keeps the caps, so that a restart of the node does not restart Prometheus.
const FILE: &str = "disk-caps.json";
/// A tenth of the disk is left to the store and the system, but no more than this.
const MAX_RESERVE: u64 = 2048 * MIB;

pub struct DiskCaps {
    pub me: NodeId,
    pub store: Store,
    pub facts: watch::Sender<Option<Arc<NodeFacts>>>,
    pub report_fault: Box<dyn Fn(Option<String>) + Send + Sync>,
}

#[async_trait]
impl Task for DiskCaps {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let Some(current) = self.facts.borrow().clone() else { return Ok(()) };
        let state = self.store.state();
        let me = self.me;
        let Update { caps, fault } =
            tokio::task::spawn_blocking(move || update(&state, me, &current)).await??;
        (self.report_fault)(fault);
        self.facts.send_if_modified(|facts| {
            let Some(known) = facts.as_deref().filter(|it| it.disk_caps != caps) else {
                return false;
            };
            tracing::info!(?caps, "free space changes how many bytes Prometheus may hold");
            *facts = Some(Arc::new(NodeFacts { disk_caps: caps, ..known.clone() }));
            true
        });
        Ok(())
    }
}

/// The caps from before the node's restart. Blocking.
#[must_use]
pub fn stored(components_dir: &Path) -> BTreeMap<String, DiskCap> {
    let bytes = fs::read(components_dir.join(FILE)).unwrap_or_default();
    serde_json::from_slice(&bytes).unwrap_or_default()
}

#[derive(Default)]
struct Update {
    caps: BTreeMap<String, DiskCap>,
    fault: Option<String>,
}

fn update(state: &DeclaredState, me: NodeId, facts: &NodeFacts) -> io::Result<Update> {
    let placed = Placement::of(state).prometheus.into_iter().filter(|(_, node)| *node == me);
    let names: Vec<&str> = placed.map(|((shard, _), _)| shard.prometheus()).collect();
    let retention = &state.settings().prometheus.retention_time;
    let mut update = Update::default();
    for &name in &names {
        let data_dir = facts.components_dir.join(name).join("data");
        // It has not started yet, or is switched off.
        let Ok(disk) = rustix::fs::statvfs(&data_dir) else { continue };
        let reserve = (facts.disk_bytes / 10).min(MAX_RESERVE);
        let free = disk.f_bavail.saturating_mul(disk.f_frsize).saturating_sub(reserve);
        let usage = Usage {
            share: facts.disk_share(state),
            free: free / names.len() as u64,
            ..measure(&data_dir)?
        };
        let cap = usage.cap(facts.disk_caps.get(name).copied());
        update.caps.extend(cap.map(|cap| (name.to_owned(), cap)));
        if let Some(fitting_ms) = usage.fitting_ms(cap.map(|it| it.bytes))
            && duration_ms(retention).is_some_and(|wanted| fitting_ms < wanted)
            && !facts.uploaded.contains(name)
        {
            update.fault = Some(format!(
                "has room for about {}d of metrics instead of {retention}; older ones will be deleted. Make \
                 room on it, or lower `retention_time` in the settings",
                fitting_ms / DAY_MS
            ));
        }
    }
    // On a full disk the caps must take effect all the same.
    if update.caps != stored(&facts.components_dir) {
        let bytes = serde_json::to_vec(&update.caps)?;
        if let Err(error) = atomic_file::write(&facts.components_dir.join(FILE), &bytes, 0o644) {
            tracing::warn!(%error, "cannot write {FILE}");
        }
    }
    Ok(update)
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct BlockMeta {
    min_time: u64,
    max_time: u64,
}

fn measure(data_dir: &Path) -> io::Result<Usage> {
    let mut usage = Usage::default();
    for entry in fs::read_dir(data_dir)?.flatten() {
        let bytes = size(&entry);
        usage.held += bytes;
        let meta = fs::read(entry.path().join("meta.json")).unwrap_or_default();
        if let Ok(BlockMeta { min_time, max_time }) = serde_json::from_slice(&meta) {
            usage.in_blocks += bytes;
            usage.covered_ms += max_time.saturating_sub(min_time);
        }
    }
    Ok(usage)
}

/// What Prometheus deletes meanwhile counts as empty.
fn size(entry: &fs::DirEntry) -> u64 {
    let Ok(metadata) = entry.metadata() else { return 0 };
    if !metadata.is_dir() {
        return metadata.len();
    }
    fs::read_dir(entry.path()).into_iter().flatten().flatten().map(|it| size(&it)).sum()
}
