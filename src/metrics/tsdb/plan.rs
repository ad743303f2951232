//! Which blocks are imported, and why the others are not. Pure.

use crate::{block::Block, owners::Owners};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The cluster's limits for an import. Times are Unix milliseconds.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Destination {
    /// Whether blocks go to long-term storage, and not to each Prometheus.
    pub long_term: bool,
    /// The retention deletes blocks that end before this.
    pub kept_since: Option<i64>,
    /// Of blocks that end before this, only downsampled series remain.
    pub raw_since: Option<i64>,
    /// Blocks that end after this have to wait.
    pub accepted_until: Option<i64>,
    /// How many bytes may be added before Prometheus deletes its oldest blocks.
    pub free_bytes: Option<u64>,
    /// The labels for old series.
    pub owners: Owners,
}

/// What happens to a block.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    /// It is sent.
    Import,
    /// An earlier run has sent it.
    Present,
    /// The retention would delete it.
    TooOld,
    /// It reaches into the time that Prometheus holds in memory.
    TooRecent,
    /// Prometheus would delete it, or other blocks, for room.
    NoRoom,
}

/// A block in the plan.
#[derive(Debug, Clone, PartialEq)]
pub struct Step {
    /// The block.
    pub block: Block,
    /// What happens to it.
    pub action: Action,
    /// Names a set of blocks that do not overlap. It differs for another set of blocks, which may overlap these.
    pub group: String,
}

/// The plan, newest block first: recent history is needed first, and gets the available space.
#[must_use]
pub fn plan(
    mut blocks: Vec<Block>,
    present: &BTreeSet<String>,
    destination: &Destination,
) -> Vec<Step> {
    blocks.sort_by(|a, b| (b.meta.max_time, &b.meta.ulid).cmp(&(a.meta.max_time, &a.meta.ulid)));
    let ids: String = blocks.iter().map(|block| block.meta.ulid.as_str()).collect();
    let set = crc32c::crc32c(ids.as_bytes());
    let mut free = Some(destination.free_bytes.unwrap_or(u64::MAX));
    // The start of the oldest block so far in each group.
    let mut starts: Vec<i64> = Vec::new();
    let step = |block: Block| {
        let end = block.meta.max_time;
        let action = if present.contains(&block.meta.ulid) {
            Action::Present
        } else if destination.kept_since.is_some_and(|since| end <= since) {
            Action::TooOld
        } else if destination.accepted_until.is_some_and(|until| end > until) {
            Action::TooRecent
        } else {
            free = free.and_then(|free| free.checked_sub(block.bytes()));
            if free.is_some() { Action::Import } else { Action::NoRoom }
        };
        let lane = starts.iter().position(|start| end <= *start).unwrap_or_else(|| {
            starts.push(0);
            starts.len() - 1
        });
        starts[lane] = block.meta.min_time;
        Step { block, action, group: format!("{set:08x}-{lane}") }
    };
    blocks.into_iter().map(step).collect()
}

#[cfg(test)]
mod tests {
    use super::{Action::*, *};
    use serde_json::json;

    fn block(min_time: i64, max_time: i64) -> Block {
        let meta = json!({"ulid": format!("{min_time}-{max_time}"), "minTime": min_time, "maxTime": max_time,
            "version": 1, "thanos": {"files": [{"rel_path": "index", "size_bytes": max_time - min_time}]}});
        Block { dir: "".into(), meta: serde_json::from_value(meta).unwrap() }
    }

    #[test]
    fn the_newest_blocks_get_the_room_and_nothing_is_sent_that_would_be_deleted() {
        let blocks = [(0, 10), (10, 11), (11, 30), (30, 40), (40, 50), (50, 60)];
        let destination = Destination {
            kept_since: Some(10),
            accepted_until: Some(50),
            free_bytes: Some(15),
            ..Destination::default()
        };
        let present = BTreeSet::from(["40-50".to_owned()]);
        let steps = plan(blocks.map(|(from, to)| block(from, to)).into(), &present, &destination);
        let actions: Vec<Action> = steps.iter().map(|step| step.action).collect();
        assert_eq!(actions, [TooRecent, Present, Import, NoRoom, NoRoom, TooOld]);
    }

    #[test]
    fn blocks_that_may_overlap_are_in_different_groups() {
        let groups = |blocks: Vec<Block>| -> Vec<String> {
            let steps = plan(blocks, &BTreeSet::new(), &Destination::default());
            steps.into_iter().map(|step| step.group).collect()
        };
        let three = groups(vec![block(0, 10), block(5, 15), block(10, 20)]);
        assert!(three[0] == three[2] && three[0] != three[1], "{three:?}");
        assert!(!three.contains(&groups(vec![block(0, 20)])[0]));
    }
}
