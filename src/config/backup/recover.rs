//! Turns a surviving node into the only node of a new cluster, in its own data
//! directory. Prometheus's data, unpacked programs and alerts that wait for delivery
//! stay where they are.
//!
//! The new cluster has an id of its own, so that nodes of the old one that wake up are refused.
//! Everything is made beside the old files, and those are kept.

use crate::{
    restore::{self, RestoredCluster},
    swap,
};
use anyhow::{Context as _, anyhow, bail};
use std::{
    fs,
    os::unix::fs::DirBuilderExt as _,
    path::{Path, PathBuf},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::audit::Verb;
use watchkeep_peer::{
    data_key::{DataKey, KeyFile},
    identity::NodeDir,
};
use watchkeep_store::{self as store, StoredProgress, Tail};

/// Where a new state is made; whatever is in it is thrown away.
const SCRATCH: &str = "recovery.tmp";

/// What a node has stored, and the result of the recovery.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recovery {
    /// The old cluster's id.
    pub cluster_id: String,
    /// Term of the newest entry.
    pub term: u64,
    /// Index of the newest entry.
    pub index: u64,
    /// Entries at the end that are not known to be committed.
    pub uncertain: u64,
    /// The new cluster, and where the old files were moved; `None` if nothing was changed.
    pub made: Option<(RestoredCluster, PathBuf)>,
}

/// The flags of `watchkeep recover`.
#[derive(Debug, Clone, Copy)]
pub struct RecoverOptions {
    /// Make the new cluster. Otherwise the node's log is only inspected.
    pub from_this_node: bool,
    /// Discard the entries that are not known to be committed.
    pub drop_tail: bool,
}

/// Call it before locking `data_dir`, which would create files there.
///
/// # Errors
/// It is not the data directory of a node.
pub fn check_data_dir(data_dir: &Path) -> anyhow::Result<()> {
    if !data_dir.join("node.json").exists() && !swap::is_under_way(data_dir)? {
        bail!("{} is not the data directory of a node", data_dir.display());
    }
    Ok(())
}

/// Reports how far the log of the node in `data_dir` goes and, if `options` say so, makes a new cluster from it. The
/// caller must hold the lock of the data directory. Blocking.
///
/// # Errors
/// The message is for the operator. The data directory is unchanged.
pub fn recover(
    data_dir: &Path,
    key_file: &Path,
    options: RecoverOptions,
) -> anyhow::Result<Recovery> {
    let shown = data_dir.display();
    if let Some(before) = swap::finish(data_dir)? {
        bail!(
            "an earlier recovery of {shown} had broken off; it is finished now, the old files are \
             in {}: start the node with `watchkeep up`",
            before.display()
        );
    }
    let node = NodeDir::open(data_dir)?;
    let cluster_id =
        node.cluster_id()?.ok_or_else(|| anyhow!("the node in {shown} was in no cluster yet"))?;
    let scratch = data_dir.join(SCRATCH);
    clear(&scratch)?;
    let made = from_copy(data_dir, &node, &cluster_id, key_file, options);
    clear(&scratch)?;
    made
}

fn clear(scratch: &Path) -> anyhow::Result<()> {
    if scratch.exists() {
        fs::remove_dir_all(scratch)
            .with_context(|| format!("cannot remove {}", scratch.display()))?;
    }
    Ok(())
}

fn from_copy(
    data_dir: &Path,
    node: &NodeDir,
    cluster_id: &str,
    key_file: &Path,
    options: RecoverOptions,
) -> anyhow::Result<Recovery> {
    let copy = data_dir.join(SCRATCH).join("old");
    fs::DirBuilder::new().recursive(true).mode(0o700).create(&copy)?;
    let tail = if options.drop_tail { Tail::Dropped } else { Tail::Kept };
    let runtime = tokio::runtime::Builder::new_current_thread().build()?;
    let progress = runtime.block_on(store::salvage(data_dir, &copy, node.node_id(), tail))?;
    let StoredProgress { last: (term, index), .. } = progress;
    let uncertain = progress.uncertain();
    let made = match options.from_this_node {
        true => {
            let key = KeyFile::new(key_file).get(cluster_id)?;
            Some(new_cluster(data_dir, &progress, key_file, &key)?)
        }
        false => None,
    };
    Ok(Recovery { cluster_id: cluster_id.to_owned(), term, index, uncertain, made })
}

fn new_cluster(
    data_dir: &Path,
    progress: &StoredProgress,
    key_file: &Path,
    key: &DataKey,
) -> anyhow::Result<(RestoredCluster, PathBuf)> {
    let new = data_dir.join(SCRATCH).join("new");
    let (record, index) =
        restore::new_cluster(&progress.snapshot, &new, key_file, key, Verb::Recover)?;
    let before = swap::begin(data_dir, &new, now_unix_ms())?;
    swap::finish(data_dir)?;
    let cluster_id = record.cluster_id;
    let name = record.cluster_name;
    Ok((RestoredCluster { cluster_id, name, index, data_dir: data_dir.to_owned() }, before))
}
