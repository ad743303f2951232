//! The way back to the cluster: every spooled webhook is handed to the leader together with what was told of it.
//! Handing one over twice changes nothing, so a crash in between does no harm.

use super::{
    Local,
    spool::{Entry, Spool},
};
use crate::{
    episodes::{plan::NotifiedLocally, table::decode, timing, verdict::Doubt},
    intake::{Intake, submission::Submission},
    receipt::{Receipt, State},
    sending::{
        delivery::{Delivery, DeliveryId},
        sender::LEASE,
    },
};
use bytes::Bytes;
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{alert::Status, message::NotificationKind};
use watchkeep_model::UnixMs;
use watchkeep_store::{
    StoreError,
    command::{Change, Space},
};

/// After this an attempt that never ended is given up: longer than any channel's time limit.
const ATTEMPT_MS: u64 = 150_000;

/// Hands every entry to the leader, in order.
pub(super) async fn hand_over(local: &Arc<Local>, intake: &Intake) -> Result<(), String> {
    // What the local sender has not begun by now it cannot begin any more.
    let fence = Change::PutRow(Space::Lease, Bytes::from_static(LEASE), Bytes::new());
    let fenced = local.spool.clone().apply(Vec::new(), vec![fence]).await;
    fenced.map_err(|error| error.to_string())?.map_err(|error| error.to_string())?;
    let reading = local.clone();
    let entries = tokio::task::spawn_blocking(move || prepared(&reading.spool))
        .await
        .map_err(|error| error.to_string())?
        .map_err(|error| error.to_string())?
        .ok_or("something is still being sent")?;
    let count = entries.len();
    // Also after a cut so short that nothing else tells of it.
    let settle_ms = timing::settle_ms(&local.main.state());
    let doubt = Doubt { node: local.main.node(), for_ms: settle_ms, gap_ms: 0 };
    for (number, entry, mut submission) in entries {
        submission.doubt = Some(doubt);
        intake.replicate(&submission).await.map_err(|error| error.to_string())?;
        let spool = local.spool.clone();
        tokio::task::spawn_blocking(move || spool.forget(number, &entry))
            .await
            .map_err(|error| error.to_string())?
            .map_err(|error| error.to_string())?;
    }
    tracing::info!(count, "alerts taken without quorum were handed to the cluster");
    Ok(())
}

type Prepared = Vec<(u64, Entry, Submission)>;

/// All entries with what was told of them; `None` while an attempt is under way.
fn prepared(spool: &Spool) -> Result<Option<Prepared>, StoreError> {
    let now = UnixMs(now_unix_ms());
    let entries = spool.entries()?;
    let mut outcomes = BTreeMap::new();
    for id in entries.iter().flat_map(|(_, entry)| &entry.deliveries) {
        if let Some((_, bytes)) = spool.row(Space::Receipt, &id.receipt_key())? {
            outcomes.extend(decode::<Receipt>(&bytes, "receipt").map(|receipt| (*id, receipt)));
        } else if let Some((_, bytes)) = spool.row(Space::Delivery, &id.key())? {
            let delivery = decode::<Delivery>(&bytes, "delivery");
            let sending = delivery.filter(Delivery::is_uncertain).is_some_and(|delivery| {
                let begun = delivery.attempts.last().map(|attempt| attempt.at);
                begun.is_some_and(|at| now.since(at) < ATTEMPT_MS)
            });
            if sending {
                return Ok(None);
            }
        }
    }
    let with_told = |(number, entry): (u64, Entry)| {
        let submission = told(&entry, &outcomes);
        (number, entry, submission)
    };
    Ok(Some(entries.into_iter().map(with_told).collect()))
}

fn told(entry: &Entry, outcomes: &BTreeMap<DeliveryId, Receipt>) -> Submission {
    let mut submission = entry.submission.clone();
    for receipt in entry.deliveries.iter().filter_map(|id| outcomes.get(id)) {
        if was_told(receipt, outcomes) {
            let status = match receipt.about {
                NotificationKind::Firing | NotificationKind::Repeat => Status::Firing,
                NotificationKind::Resolved => Status::Resolved,
            };
            submission.told.insert(NotifiedLocally {
                channel: receipt.channel.clone(),
                to: receipt.to.clone(),
                status,
            });
        }
        submission.receipts.push(receipt.clone());
    }
    submission
}

/// It was delivered, or the delivery it was merged into was.
fn was_told(receipt: &Receipt, outcomes: &BTreeMap<DeliveryId, Receipt>) -> bool {
    let mut receipt = receipt;
    // Merging goes from later to earlier or the other way, but never in a circle; bounded anyway.
    for _ in 0..100 {
        match (receipt.state, receipt.merged_into) {
            (State::Delivered | State::Accepted, _) => return true,
            (State::Merged, Some(into)) => match outcomes.get(&into) {
                Some(next) => receipt = next,
                None => return false,
            },
            _ => return false,
        }
    }
    false
}
