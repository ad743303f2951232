//! For how long, and on how much of the disk, Prometheus keeps its series.

use crate::{Context, process::MIB, thanos};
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

/// Its share of the disk, unless free space caps it.
pub(super) fn size(context: &Context<'_>, shard: Shard) -> String {
    let bytes = context.facts.disk_share(context.state);
    if let Some(cap) = context.facts.disk_caps.get(shard.prometheus()).filter(|it| it.bytes < bytes)
    {
        return format!("{}MB", cap.bytes.div_ceil(MIB));
    }
    if bytes >= 10 * GIB {
        format!("{}GB", bytes / GIB)
    } else {
        format!("{}MB", (bytes / MIB).max(512))
    }
}
