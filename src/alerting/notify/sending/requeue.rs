//! Handles a service that accepts a message and later reports that it was not delivered. The delivery is put back
//! in the queue as refused, so the sender ends it like any other: the receipt says why, and the fallback follows.

use crate::{
    cluster::{Rows, Writes, decode, encode},
    receipt::{Named, Receipt, State},
    record::delivery::Delivery,
};
use watchkeep_channel::{
    cause::Cause,
    message::Item,
    outcome::{Class, Outcome},
};
use watchkeep_model::{UnixMs, label::Labels};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

/// The most receipts scanned, newest first. Services report within seconds.
const MAX_SCANNED: usize = 500;

/// The write that requeues the message on one of `channels` with the service's id `number`, as refused for `why`.
/// `None` if there is no such message yet. Blocking for milliseconds.
///
/// # Errors
/// The storage failed.
pub fn put_back(
    rows: &dyn Rows,
    channels: &[&str],
    number: &str,
    why: &str,
) -> Result<Option<Writes>, StoreError> {
    let end = format!(" ({number})");
    let is_match = |receipt: &Receipt| {
        let last = receipt.attempts.last().and_then(|attempt| attempt.outcome.as_ref());
        channels.contains(&receipt.channel.as_str())
            && matches!(receipt.state, State::Delivered | State::Accepted)
            && last.is_some_and(|outcome| outcome.reason.ends_with(&end))
    };
    let latest = rows.rows(Space::Receipt, &[], MAX_SCANNED)?;
    let found = latest.into_iter().find_map(|(key, revision, bytes)| {
        let receipt = decode::<Receipt>(&bytes, "receipt").filter(&is_match)?;
        Some((key, revision, receipt))
    });
    let Some((key, revision, receipt)) = found else { return Ok(None) };
    let delivery = refused(receipt, why);
    let unchanged = Precondition::Row(Space::Receipt, key.clone(), Some(revision));
    let put = Change::PutRow(Space::Delivery, delivery.id.key(), encode(&delivery));
    Ok(Some((vec![unchanged], vec![Change::DeleteRow(Space::Receipt, key), put])))
}

/// The delivery that `receipt` is of, as if it had been refused at once.
fn refused(receipt: Receipt, why: &str) -> Delivery {
    let item = |alert: &Named| Item { fingerprint: alert.fingerprint, episode: alert.episode };
    let mut delivery = Delivery {
        id: receipt.id,
        created: receipt.created,
        receiver: receipt.receiver,
        channel: receipt.channel,
        kind: receipt.kind,
        to: receipt.to,
        about: receipt.about,
        group_labels: Labels::new(),
        items: receipt.alerts.iter().map(item).collect(),
        truncated_alerts: 0,
        merged: 0,
        omitted: receipt.more,
        expires_at: receipt.created,
        // Before all that waits.
        next_at: UnixMs(0),
        n_attempts: receipt.n_attempts,
        attempts: receipt.attempts,
        local: receipt.local,
        person: receipt.person,
        changes: None,
    };
    delivery.end(Outcome::with_cause(Class::Rejected, Cause::Recipient, why));
    delivery
}
