//! The blocks that exist only on the disk of a Prometheus.

use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use watchkeep_model::UnixMs;
use watchkeep_render::{Placement, thanos};
use watchkeep_tsdb::replicas::StoredBlock;
use watchkeep_web::deps::Deps;

/// The blocks of one Prometheus that are not in long-term storage. The last two or three hours are in no block yet.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct LocalOnlyBlocks {
    /// The node's name.
    pub node: String,
    /// `prometheus`, or that of another shard.
    pub program: String,
    /// How many there are.
    pub blocks: usize,
    /// Their size in bytes.
    pub size: u64,
    /// The start of the oldest, RFC 3339.
    pub from: Option<String>,
    /// The end of the newest, RFC 3339.
    pub to: Option<String>,
    /// Why they are not known; empty if they are.
    pub error: String,
}

/// One entry for each Prometheus that has such blocks, or does not respond.
pub(super) async fn only(deps: &Deps) -> Vec<LocalOnlyBlocks> {
    let state = deps.unconfined_state();
    let upload_list = state.settings().storage.as_ref().map(thanos::list_of_uploaded);
    let entries = Placement::of(&state).prometheus.into_iter().filter_map(|((shard, _), node)| {
        let name = state.members.get(&node)?.name.clone();
        let listed = timeout(super::TIMEOUT, deps.blocks.list(node, shard, upload_list.clone()));
        Some(async move {
            let listed = match listed.await {
                Ok(listed) => listed.map_err(|error| error.to_string()),
                Err(_) => Err("the node does not respond".to_owned()),
            };
            summary(name, shard.prometheus(), listed)
        })
    });
    let mut entries = join_all(entries).await;
    entries.retain(|entry| entry.blocks > 0 || !entry.error.is_empty());
    entries
}

fn summary(
    node: String,
    program: &'static str,
    listed: Result<Vec<StoredBlock>, String>,
) -> LocalOnlyBlocks {
    let (mut blocks, error) =
        listed.map_or_else(|error| (Vec::new(), error), |it| (it, String::new()));
    blocks.retain(|block| !block.is_uploaded);
    let time = |ms: i64| UnixMs(u64::try_from(ms).unwrap_or_default()).to_string();
    LocalOnlyBlocks {
        node,
        program: program.into(),
        blocks: blocks.len(),
        size: blocks.iter().map(|block| block.bytes).sum(),
        from: blocks.iter().map(|block| block.min_time).min().map(time),
        to: blocks.iter().map(|block| block.max_time).max().map(time),
        error,
    }
}
