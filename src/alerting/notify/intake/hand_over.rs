//! Once quorum is back, hands every spooled webhook to the leader, with the notifications that were sent for it.
//! Handing one over twice changes nothing, so a crash in between does no harm.

use super::Intake;
use crate::{
    cluster::decode,
    episodes::submission::{Doubt, NotifiedLocally, Submission},
    local::{
        Local, TICK,
        spool::{Entry, Spool},
    },
    receipt::{Receipt, State},
    record::delivery::{Delivery, DeliveryId},
    sending::sender::LEASE,
};
use bytes::Bytes;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{
    alert::{Alert, Status},
    message::NotificationKind,
};
use watchkeep_model::UnixMs;
use watchkeep_store::{
    StoreError,
    command::{Change, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// After this an attempt that never ended is given up: longer than any channel's time limit.
const ATTEMPT_MS: u64 = 150_000;

/// Lets this node send from its spool while there is no quorum, and hands the spool over when there is one.
pub(crate) struct SpoolHandOver {
    pub(crate) local: Arc<Local>,
    pub(crate) intake: Intake,
}

#[async_trait]
impl Task for SpoolHandOver {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(TICK).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let Self { local, intake } = self;
        let is_empty = local.spool.is_empty();
        let lost = local.main.quorum_lost_for();
        local.lead(matches!(is_empty, Ok(false)) && lost.is_some_and(|lost| lost >= intake.hold));
        if !is_empty? && lost.is_none() {
            hand_over(local, intake).await?;
        }
        Ok(())
    }
}

/// Hands every entry to the leader, in order.
async fn hand_over(local: &Arc<Local>, intake: &Intake) -> Result<(), String> {
    // Fence off the local sender, so that it starts no more attempts.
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
    // Mark it even after a cut so short that nothing else has noticed.
    let doubt = Doubt::of(local.main.node());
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

/// All entries, with the notifications sent for them; `None` while an attempt is in progress.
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
    let prepare = |(number, entry): (u64, Entry)| {
        let submission = with_notifications(&entry, &outcomes);
        (number, entry, submission)
    };
    let mut prepared: Prepared = entries.into_iter().map(prepare).collect();
    add_later_events(&mut prepared);
    Ok(Some(prepared))
}

/// Notes with each firing whether its end was sent from here, and with each end whether the alert has fired again.
/// Otherwise the leader would repeat that end, or take it back.
fn add_later_events(prepared: &mut Prepared) {
    let mut ends: BTreeMap<_, BTreeSet<NotifiedLocally>> = BTreeMap::new();
    let mut firings = BTreeSet::new();
    for (.., submission) in prepared.iter_mut().rev() {
        let key = |alert: &Alert| (submission.receiver.clone(), alert.fingerprint);
        let (firing, resolved): (Vec<_>, Vec<_>) =
            submission.webhook.alerts.iter().partition(|alert| alert.status == Status::Firing);
        let relapsed = resolved.iter().filter(|it| firings.contains(&key(it)));
        submission.relapsed = relapsed.map(|it| it.fingerprint).collect();
        firings.extend(firing.iter().map(|it| key(it)));
        let later =
            firing.into_iter().map(|alert| ends.get(&key(alert)).cloned().unwrap_or_default());
        let for_all = later.reduce(|a, b| &a & &b).filter(|_| resolved.is_empty());
        for alert in resolved {
            let sent = submission.notified.iter().filter(|it| it.status == Status::Resolved);
            ends.entry(key(alert)).or_default().extend(sent.cloned());
        }
        submission.notified.extend(for_all.into_iter().flatten());
    }
}

fn with_notifications(entry: &Entry, outcomes: &BTreeMap<DeliveryId, Receipt>) -> Submission {
    let mut submission = entry.submission.clone();
    for receipt in entry.deliveries.iter().filter_map(|id| outcomes.get(id)) {
        if was_delivered(receipt, outcomes) {
            let status = match receipt.about {
                NotificationKind::Firing | NotificationKind::Repeat => Status::Firing,
                NotificationKind::Resolved => Status::Resolved,
            };
            submission.notified.insert(NotifiedLocally {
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
fn was_delivered(receipt: &Receipt, outcomes: &BTreeMap<DeliveryId, Receipt>) -> bool {
    let mut receipt = receipt;
    // Chains of merges have no cycles; the bound is only a safeguard.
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
