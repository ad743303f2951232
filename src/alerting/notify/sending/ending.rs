//! Ends a delivery: one write replaces it with its receipt, and stores the consequences, such as the fallback.

use super::{fallback, related_deliveries::FailoverGuard, term::SendingTerm, undelivered};
use crate::{
    audience::{admins::ADMINS, ladder},
    cluster::{decode, encode},
    receipt::{Receipt, State},
    record::{
        delivery::{Attempt, Delivery, DeliveryId},
        episode::{Episode, episode_key},
        person::is_subscription,
    },
};
use std::time::Duration;
use tokio::time::Instant;
use watchkeep_base::{backoff::Backoff, clock::now_unix_ms};
use watchkeep_channel::{
    cause::Cause,
    message::Item,
    outcome::{Class, Outcome},
};
use watchkeep_model::{Revision, UnixMs};
use watchkeep_store::{
    StoreError, WriteError,
    command::{Change, Precondition, Space},
};

/// How long writing the outcome of a sent message is retried.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(60);

/// The conditions and changes of one write.
#[derive(Clone, Default)]
pub(super) struct Write {
    pub(super) conditions: Vec<Precondition>,
    pub(super) changes: Vec<Change>,
    /// Deliveries whose pre-recorded first attempt this write removes.
    withdrawn: Vec<DeliveryId>,
}

/// Replaces the delivery with its receipt. On success, the same write shortens or ends the channel's waiting
/// deliveries that repeat its content. On failure, it queues the fallback.
pub(crate) async fn finish(
    sending: &SendingTerm,
    delivery: &Delivery,
    revision: Revision,
    episodes: &[Episode],
    state: State,
    reason: String,
) -> Option<Class> {
    sending.metrics.moved();
    let key = delivery.id.key();
    let unchanged = Precondition::Row(Space::Delivery, key.clone(), Some(revision));
    if delivery.changes.is_some() {
        // The original message has its receipt, whether or not this edit succeeded.
        settle(sending, vec![unchanged], vec![Change::DeleteRow(Space::Delivery, key)]).await;
        return None;
    }
    let receipt = ended(Receipt::of(delivery, episodes, state, reason));
    let base = Write {
        conditions: vec![unchanged],
        changes: vec![
            Change::DeleteRow(Space::Delivery, key),
            Change::PutRow(Space::Receipt, delivery.id.receipt_key(), encode(&receipt)),
        ],
        withdrawn: Vec::new(),
    };
    if state == State::Failed {
        sending.metrics.failed();
        fail_over(sending, delivery, episodes, base, Some(&receipt.reason)).await;
        return None;
    }
    let mut full = base.clone();
    if let Err(error) = shorten_others(sending, delivery, episodes, &mut full) {
        tracing::debug!(%error, "other deliveries not shortened");
    }
    write_ending(sending, base, full, &[]).await;
    None
}

/// Stores when `delivery` is tried again. After its first soft refusal the fallback begins in the same write.
pub(crate) async fn retry_later(
    sending: &SendingTerm,
    delivery: &Delivery,
    revision: Revision,
    episodes: &[Episode],
) {
    let key = delivery.id.key();
    let base = Write {
        conditions: vec![Precondition::Row(Space::Delivery, key.clone(), Some(revision))],
        changes: vec![Change::PutRow(Space::Delivery, key, encode(delivery))],
        withdrawn: Vec::new(),
    };
    let is_refused = delivery.last_outcome().is_some_and(Outcome::is_soft_refusal);
    if is_refused && delivery.soft_refusals() == 1 && delivery.changes.is_none() {
        fail_over(sending, delivery, episodes, base, None).await;
    } else {
        settle(sending, base.conditions, base.changes).await;
    }
}

/// Writes `base` together with the fallback of `failed`. `final_reason` is given if it is not retried.
async fn fail_over(
    sending: &SendingTerm,
    failed: &Delivery,
    episodes: &[Episode],
    base: Write,
    final_reason: Option<&str>,
) {
    // A subscription must not change who else gets an alert.
    if is_subscription(&failed.receiver) {
        settle(sending, base.conditions, base.changes).await;
        return;
    }
    // If two fail at once, the second must see the fallback of the first.
    let mut guard = sending.failover.lock().await;
    let mut full = base.clone();
    let passed_on = pass_on(sending, &mut guard, failed, episodes).await;
    let has_fallback = passed_on.is_some();
    let mut next = passed_on.unwrap_or_default();
    let mut recorded =
        next.first().map_or(Ok(()), |next| record_substitute(sending, next, &mut full));
    // A fallback that adds no delivery may already have failed too.
    if let Some(reason) = final_reason.filter(|_| next.is_empty() && failed.receiver != ADMINS) {
        let cluster = &*sending.cluster;
        let now = UnixMs(now_unix_ms());
        let others = guard.others(&sending.cluster, failed).await;
        next = undelivered::forward(&cluster.state(), others, failed, episodes, now);
        if !has_fallback || !next.is_empty() {
            recorded = undelivered::report(cluster, failed, reason, &next, &mut full);
        }
    }
    if final_reason.is_some()
        && !has_fallback
        && !undelivered::can_report(&*sending.cluster, failed)
    {
        sending.metrics.unreported();
    }
    if let Err(error) = recorded {
        tracing::warn!(%error, "what follows a failed delivery is incomplete");
    }
    guard.decided(failed, &next, UnixMs(now_unix_ms()));
    if !write_ending(sending, base, full, &next).await {
        guard.forget();
    }
}

/// Writes `full`. If another row has changed meanwhile, it writes only `base`, at the risk of a duplicate message.
/// `next` is queued with either. False if neither was written.
async fn write_ending(
    sending: &SendingTerm,
    mut base: Write,
    mut full: Write,
    next: &[Delivery],
) -> bool {
    let n_base = base.conditions.len();
    add_new(sending, next, &mut full);
    let extends = full.conditions.len() > n_base;
    if settle(sending, full.conditions, full.changes).await {
        return true;
    }
    sending.note_begun(&full.withdrawn);
    if !extends {
        return false;
    }
    add_new(sending, next, &mut base);
    settle(sending, base.conditions, base.changes).await
}

/// Adds those of `next` that another failed message has not already queued or sent.
fn add_new(sending: &SendingTerm, next: &[Delivery], write: &mut Write) {
    for next in next {
        let rows = [(Space::Delivery, next.id.key()), (Space::Receipt, next.id.receipt_key())];
        if rows.iter().any(|(space, key)| matches!(sending.cluster.row(*space, key), Ok(Some(_)))) {
            continue;
        }
        write.conditions.extend(rows.map(|(space, key)| Precondition::Row(space, key, None)));
        write.changes.push(Change::PutRow(Space::Delivery, next.id.key(), encode(next)));
    }
}

/// The messages that follow a failed one: to the next person on call, or over the next channel. `None` if there is
/// no fallback.
async fn pass_on(
    sending: &SendingTerm,
    guard: &mut FailoverGuard<'_>,
    failed: &Delivery,
    episodes: &[Episode],
) -> Option<Vec<Delivery>> {
    let state = sending.cluster.state();
    let now = UnixMs(now_unix_ms());
    if let Some(next) = ladder::pass_on(&state, failed, episodes, now) {
        return Some(vec![next]);
    }
    let is_on_call = failed.person.as_ref().is_some_and(|person| !person.rotation.is_empty());
    if is_on_call || failed.receiver == ADMINS || !fallback::is_followed(&state, failed) {
        return None;
    }
    let others = guard.others(&sending.cluster, failed).await;
    Some(fallback::pass_on(&state, others, failed, episodes, now))
}

/// Records the substitute contact or fallback channel in the episodes, so that it gets the resolution too.
fn record_substitute(
    sending: &SendingTerm,
    next: &Delivery,
    write: &mut Write,
) -> Result<(), StoreError> {
    // Episodes belong to the cluster; without quorum, it learns of the contact at the hand-over.
    for item in next.items.iter().filter(|_| !next.local) {
        let key = episode_key(*item);
        let Some((revision, bytes)) = sending.cluster.row(Space::Episode, &key)? else { continue };
        let Some(mut episode) = decode::<Episode>(&bytes, "episode") else { continue };
        let before = episode.clone();
        match next.person.as_deref().filter(|it| it.is_direct()) {
            Some(person) => episode.add_contact(&next.receiver, &person.contact),
            None => {
                _ = episode
                    .channels
                    .get_mut(&next.receiver)
                    .map(|it| it.insert(next.channel.clone()))
            }
        }
        if episode != before {
            write.conditions.push(Precondition::Row(Space::Episode, key.clone(), Some(revision)));
            write.changes.push(Change::PutRow(Space::Episode, key, encode(&episode)));
        }
    }
    Ok(())
}

/// Removes from the waiting deliveries the episodes that were just reported as resolved, and those before the ones that
/// were sent: an old end would be the channel's last message about an alert that fires.
fn shorten_others(
    sending: &SendingTerm,
    sent: &Delivery,
    episodes: &[Episode],
    write: &mut Write,
) -> Result<(), StoreError> {
    let next = |it: &Episode| Item {
        episode: it.span.number.saturating_add(it.span.ends_at.is_some().into()),
        ..it.item()
    };
    let others =
        sending.queue().before(sent, episodes.iter().filter(|it| !it.is_message()).map(next));
    for (id, mut outdated) in others {
        // PagerDuty has an incident for each episode, and needs every end.
        outdated.retain(|it| sent.kind != "pagerduty" || sent.items.contains(it));
        let Some((revision, bytes)) = sending.cluster.row(Space::Delivery, &id.key())? else {
            continue;
        };
        let Some(mut other) = decode::<Delivery>(&bytes, "delivery") else { continue };
        let before = crate::receipt::episodes(&*sending.cluster, &other)?;
        write.conditions.push(Precondition::Row(Space::Delivery, id.key(), Some(revision)));
        if sending.withdraw(&mut other).is_some() {
            write.withdrawn.push(id);
        }
        other.items.retain(|item| !outdated.contains(item));
        if other.items.is_empty() {
            write.changes.push(Change::DeleteRow(Space::Delivery, id.key()));
            write.changes.push(merged_into(&other, &before, sent.id));
        } else {
            write.changes.push(Change::PutRow(Space::Delivery, id.key(), encode(&other)));
        }
    }
    Ok(())
}

/// The receipt of a delivery that was merged into another.
pub(crate) fn merged_into(merged: &Delivery, episodes: &[Episode], into: DeliveryId) -> Change {
    let mut receipt = ended(Receipt::of(merged, episodes, State::Merged, String::new()));
    receipt.merged_into = Some(into);
    Change::PutRow(Space::Receipt, merged.id.receipt_key(), encode(&receipt))
}

/// Marks the receipt as ended now.
fn ended(mut receipt: Receipt) -> Receipt {
    receipt.ended = Some(UnixMs(now_unix_ms()));
    give_up_on(&mut receipt.attempts);
    receipt
}

/// Marks an unfinished last attempt as unknown, because the node that made it has stopped.
pub(crate) fn give_up_on(attempts: &mut [Attempt]) {
    if let Some(Attempt { outcome: outcome @ None, .. }) = attempts.last_mut() {
        *outcome = Some(Outcome::with_cause(Class::Unknown, Cause::Stopped, ""));
    }
}

/// Writes an outcome, retrying for up to a minute; false if the rows have changed. The fence is not a condition,
/// because a sent message must be recorded even if another node leads by now.
pub(crate) async fn settle(
    sending: &SendingTerm,
    conditions: Vec<Precondition>,
    changes: Vec<Change>,
) -> bool {
    let until = Instant::now() + SETTLE_TIMEOUT;
    let mut backoff = Backoff::new(Duration::from_millis(50), Duration::from_secs(2));
    loop {
        let conditions = conditions.clone();
        let changes = changes.clone();
        let deadline = sending.tuning.write_deadline;
        match sending.group_commit.write("end a delivery", conditions, changes, deadline).await {
            Ok(_) => return true,
            Err(WriteError::NoQuorum(_)) if Instant::now() < until => {
                tokio::time::sleep(backoff.next_wait()).await;
            }
            Err(error) => {
                tracing::warn!(%error, "outcome of a delivery not recorded; it may be sent again");
                return false;
            }
        }
    }
}

#[cfg(test)]
mod tests;
