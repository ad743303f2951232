//! What was sent in the last minute to services that take only so many messages, read from the
//! attempts that were written down before they were made. Each side of a cluster that came apart counts its
//! own ones: see [`watchkeep_channel::pace`].

use super::{
    book::decode,
    cluster::{Cluster, Rows},
    delivery::{ALONE, Attempt, Delivery},
    queue::{LaneKey, lane_of},
    receipt::{Receipt, after},
};
use std::collections::HashMap;
use watchkeep_channel::{
    self as channel,
    pace::{Pace, Sent, WINDOW_MS},
};
use watchkeep_model::UnixMs;
use watchkeep_store::{StoreError, command::Space};

/// Receipts are in the order in which the alerts came in: what was tried just now may be as old as
/// this.
const LOOKED_BACK_MS: u64 = 3_600_000;
/// Rows read at once.
const STRIDE: usize = 500;

/// By lane.
pub(super) type Lately = HashMap<LaneKey, (Pace, Sent)>;

/// Reads it: what the cluster's leaders have sent, or what this node has on its own.
pub(super) fn sent(cluster: &dyn Cluster, now: UnixMs) -> Result<Lately, StoreError> {
    let (mut lately, me) = (Lately::new(), cluster.node());
    let Some(below) = cluster.below() else {
        add(&mut lately, cluster, now, |attempt| attempt.term != ALONE)?;
        return Ok(lately);
    };
    // What it sent before it was last among the others lies with them.
    for rows in [cluster as &dyn Rows, below] {
        add(&mut lately, rows, now, |attempt| attempt.term == ALONE && attempt.node == me)?;
    }
    Ok(lately)
}

/// Adds the attempts of `rows` that `counts`.
fn add(
    lately: &mut Lately,
    rows: &dyn Rows,
    now: UnixMs,
    counts: impl Fn(&Attempt) -> bool,
) -> Result<(), StoreError> {
    let mut note = |kind: &str, lane: LaneKey, attempts: &[Attempt]| {
        let Some(pace) = channel::pace(kind) else { return };
        let is_recent = |attempt: &&Attempt| now.since(attempt.at) < WINDOW_MS;
        for attempt in attempts.iter().filter(is_recent).filter(|attempt| counts(attempt)) {
            lately.entry(lane.clone()).or_insert((pace, Sent::default())).1.add(attempt.at);
        }
    };
    let mut start = Vec::new();
    loop {
        let found = rows.rows(Space::Delivery, &start, STRIDE)?;
        let Some((last, ..)) = found.last() else { break };
        start = after(last);
        for delivery in found.iter().filter_map(|(.., row)| decode::<Delivery>(row, "delivery")) {
            note(&delivery.kind, lane_of(&delivery), &delivery.attempts);
        }
    }
    let mut start = Vec::new();
    loop {
        let found = rows.rows(Space::Receipt, &start, STRIDE)?;
        let Some((last, ..)) = found.last() else { break };
        start = after(last);
        for receipt in found.iter().filter_map(|(.., row)| decode::<Receipt>(row, "receipt")) {
            if now.since(receipt.created) > LOOKED_BACK_MS {
                return Ok(());
            }
            note(&receipt.kind, (receipt.channel, receipt.to), &receipt.attempts);
        }
    }
    Ok(())
}
