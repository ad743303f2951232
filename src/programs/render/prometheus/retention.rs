//! For how long, and on how much of the disk, Prometheus keeps its series.

use crate::{Context, placement::most_on_one, process::MIB, thanos};
use watchkeep_model::shard::Shard;

const GIB: u64 = 1 << 30;

/// The retention time. It is shorter once all blocks are in an object store.
pub(super) fn time<'c>(context: &'c Context<'_>, shard: Shard) -> &'c str {
    let all = &context.settings.prometheus.retention_time;
    thanos::local_retention(context, shard).unwrap_or(all)
}

/// Whether retention is set in the configuration file, and not by flags. The keys exist since 3.8, but before 3.11.0 the
/// time was read a million times too long.
pub(super) fn is_in_file(version: (u32, u32)) -> bool {
    version >= (3, 11)
}

/// All Prometheus instances of a node share three fifths of the disk, so that the store always has room.
pub(super) fn size(context: &Context<'_>) -> String {
    let bytes = context.facts.disk_bytes / 5 * 3 / most_on_one(context.state);
    if bytes >= 10 * GIB {
        format!("{}GB", bytes / GIB)
    } else {
        format!("{}MB", (bytes / MIB).max(512))
    }
}
