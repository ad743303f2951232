//! Retention, run by the leader once an hour. Closed episodes, receipts and acknowledgements are deleted after a time;
//! values of deleted secrets and errors of replaced templates at once.

use super::{failing_template, term::SendingTerm};
use crate::{
    cluster::{after, decode},
    record::{delivery::DeliveryId, episode::Episode, handling},
    secret::is_orphan,
};
use bytes::Bytes;
use watchkeep_model::{Revision, UnixMs};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

/// Receipts and actions on alerts are kept this long.
const RECEIPTS_MS: u64 = 30 * 86_400_000;
/// Closed episodes are kept this long; longer than any delivery of theirs is tried.
const EPISODES_MS: u64 = 7 * 86_400_000;
/// An open episode that no webhook has reported for this long is of an external alert that lost its end.
const ABANDONED_MS: u64 = 400 * 86_400_000;
/// Where leaders of 0.3.0 and earlier kept the alerts that they had not decided.
const UNDECIDED: &[u8] = b"notify/waiting/";
/// Rows read, and deleted, at once.
const PAGE_ROWS: usize = 500;

/// Deletes expired rows. After a failure the next sweep tries again.
pub(super) async fn sweep(sending: &SendingTerm) {
    if let Err(error) = try_sweep(sending).await {
        tracing::warn!(%error, "old receipts and episodes not removed");
    }
}

async fn try_sweep(sending: &SendingTerm) -> Result<(), StoreError> {
    let now = sending.cluster.pruning_time()?;
    let oldest = UnixMs(now.0.saturating_sub(RECEIPTS_MS));
    let mut start = DeliveryId::new(oldest, 0).receipt_key().to_vec();
    while let Some((rows, next)) = page(sending, Space::Receipt, &start)? {
        delete(sending, Space::Receipt, rows.iter().map(|(key, revision, _)| (key, *revision)))
            .await;
        start = next;
    }
    let oldest = UnixMs(now.0.saturating_sub(EPISODES_MS));
    let abandoned = UnixMs(now.0.saturating_sub(ABANDONED_MS));
    let mut start = Vec::new();
    while let Some((rows, next)) = page(sending, Space::Episode, &start)? {
        let old = rows.iter().filter(|(_, _, bytes)| {
            let span = decode::<Episode>(bytes, "episode").map(|it| it.span);
            span.is_some_and(|it| it.closed_at.map_or(it.seen_at < abandoned, |at| at < oldest))
        });
        delete(sending, Space::Episode, old.map(|(key, revision, _)| (key, *revision))).await;
        start = next;
    }
    let leases = sending.cluster.rows(Space::Lease, UNDECIDED, PAGE_ROWS)?;
    let undecided = leases.iter().filter(|(key, ..)| key.starts_with(UNDECIDED));
    delete(sending, Space::Lease, undecided.map(|(key, revision, _)| (key, *revision))).await;
    sweep_handling(sending, UnixMs(now.0.saturating_sub(RECEIPTS_MS))).await?;
    sweep_templates(sending).await?;
    sweep_secrets(sending).await
}

/// Deletes acknowledgements and comments of alerts that ended long ago.
async fn sweep_handling(sending: &SendingTerm, oldest: UnixMs) -> Result<(), StoreError> {
    let mut start = Vec::new();
    while let Some((rows, next)) = page(sending, Space::Care, &start)? {
        let mut past = Vec::new();
        for (key, revision, row) in &rows {
            if handling::is_expired(&*sending.cluster, key, row, oldest)? {
                past.push((key, *revision));
            }
        }
        delete(sending, Space::Care, past.into_iter()).await;
        start = next;
    }
    Ok(())
}

/// Deletes the recorded errors of templates that have been changed since.
async fn sweep_templates(sending: &SendingTerm) -> Result<(), StoreError> {
    let past = failing_template::past(&*sending.cluster, &sending.cluster.state())?;
    delete(sending, Space::Lease, past.iter().map(|(key, revision)| (key, *revision))).await;
    Ok(())
}

/// Deletes the values of deleted secrets.
async fn sweep_secrets(sending: &SendingTerm) -> Result<(), StoreError> {
    let mut start = Vec::new();
    while let Some((rows, next)) = page(sending, Space::Secret, &start)? {
        // Read the state after the rows, so that it has the secret of every row.
        let state = sending.cluster.state();
        let orphans = rows.iter().filter(|(key, _, row)| is_orphan(&state, key, row));
        delete(sending, Space::Secret, orphans.map(|(key, revision, _)| (key, *revision))).await;
        start = next;
    }
    Ok(())
}

type Rows = Vec<(Bytes, Revision, Bytes)>;

/// One page of rows, and the key at which the next page starts.
fn page(
    sending: &SendingTerm,
    space: Space,
    start: &[u8],
) -> Result<Option<(Rows, Vec<u8>)>, StoreError> {
    let rows = sending.cluster.rows(space, start, PAGE_ROWS)?;
    let next = rows.last().map(|(key, ..)| after(key));
    Ok(next.map(|next| (rows, next)))
}

async fn delete<'a>(
    sending: &SendingTerm,
    space: Space,
    rows: impl Iterator<Item = (&'a Bytes, Revision)>,
) {
    let mut conditions = vec![sending.fence.clone()];
    let mut changes = Vec::new();
    for (key, revision) in rows {
        conditions.push(Precondition::Row(space, key.clone(), Some(revision)));
        changes.push(Change::DeleteRow(space, key.clone()));
    }
    if changes.is_empty() {
        return;
    }
    let deadline = sending.tuning.write_deadline;
    if let Err(error) = sending.cluster.write("retention", conditions, changes, deadline).await {
        tracing::debug!(%error, "old rows not removed");
    }
}
