//! The messages sent in the last minute to rate-limited services, read from the attempts, which are stored before
//! they are made. Each side of a partitioned cluster counts only its own: see [`watchkeep_channel::rate_limit`].

use super::queue::{LaneKey, lane_of};
use crate::{
    cluster::{Cluster, Rows, after, decode},
    receipt::Receipt,
    record::delivery::{ALONE, Attempt, Delivery},
};
use std::collections::HashMap;
use watchkeep_channel::{
    rate_limit::{RateLimit, SendWindow, WINDOW_MS},
    {self as channel},
};
use watchkeep_model::UnixMs;
use watchkeep_store::{StoreError, command::Space};

/// How far back receipts are scanned. They are ordered by the arrival of their alerts, so a recent attempt can belong
/// to a receipt of this age.
const LOOKBACK_MS: u64 = 3_600_000;
/// Rows read at once.
const PAGE_ROWS: usize = 500;

/// The rate limit and the recent sends of each lane.
pub(crate) type RecentSends = HashMap<LaneKey, (RateLimit, SendWindow)>;

/// Reads what the cluster's leaders have sent or, without quorum, what this node has sent on its own.
pub(crate) fn sent(cluster: &dyn Cluster, now: UnixMs) -> Result<RecentSends, StoreError> {
    let mut recent = RecentSends::new();
    let me = cluster.node();
    let Some(cluster_rows) = cluster.rows_under_spool() else {
        add(&mut recent, cluster, now, |attempt| attempt.term != ALONE)?;
        return Ok(recent);
    };
    // What it sent during an earlier loss of quorum has been handed over to the cluster's rows.
    for rows in [cluster as &dyn Rows, cluster_rows] {
        add(&mut recent, rows, now, |attempt| attempt.term == ALONE && attempt.node == me)?;
    }
    Ok(recent)
}

/// Adds the recent attempts in `rows` for which `counts` is true.
fn add(
    recent: &mut RecentSends,
    rows: &dyn Rows,
    now: UnixMs,
    counts: impl Fn(&Attempt) -> bool,
) -> Result<(), StoreError> {
    let mut note = |kind: &str, lane: LaneKey, attempts: &[Attempt]| {
        let Some(rate_limit) = channel::rate_limit(kind) else { return };
        let is_recent = |attempt: &&Attempt| now.since(attempt.at) < WINDOW_MS;
        for attempt in attempts.iter().filter(is_recent).filter(|attempt| counts(attempt)) {
            recent
                .entry(lane.clone())
                .or_insert((rate_limit, SendWindow::default()))
                .1
                .add(attempt.at);
        }
    };
    let mut start = Vec::new();
    loop {
        let found = rows.rows(Space::Delivery, &start, PAGE_ROWS)?;
        let Some((last, ..)) = found.last() else { break };
        start = after(last);
        for delivery in found.iter().filter_map(|(.., row)| decode::<Delivery>(row, "delivery")) {
            note(&delivery.kind, lane_of(&delivery), &delivery.attempts);
        }
    }
    let mut start = Vec::new();
    loop {
        let found = rows.rows(Space::Receipt, &start, PAGE_ROWS)?;
        let Some((last, ..)) = found.last() else { break };
        start = after(last);
        for receipt in found.iter().filter_map(|(.., row)| decode::<Receipt>(row, "receipt")) {
            if now.since(receipt.created) > LOOKBACK_MS {
                return Ok(());
            }
            note(&receipt.kind, (receipt.channel, receipt.to), &receipt.attempts);
        }
    }
    Ok(())
}
