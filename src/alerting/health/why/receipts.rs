//! The steps that say what became of an alert's notifications.

use super::{Evidence, KEPT_MS, SKEW_MS, Step, Verdict};
use std::{collections::BTreeMap, iter::successors, ops::RangeInclusive};
use watchkeep_channel::{message::NotificationKind, outcome::Class};
use watchkeep_model::UnixMs;
use watchkeep_notify::receipt::{Receipt, State};

/// The outcomes of the notifications during `firing`, for each receiver, channel and address.
pub(super) fn sent(evidence: &Evidence<'_>, firing: Option<&RangeInclusive<u64>>) -> Vec<Step> {
    let is_of_firing = |at: UnixMs| {
        firing.is_some_and(|it| {
            at.0 + SKEW_MS >= *it.start() && at.0 <= it.end().saturating_add(SKEW_MS)
        })
    };
    let own = evidence.receipts.iter().filter(|receipt| {
        !receipt.test
            && receipt.about != NotificationKind::Resolved
            && is_of_firing(receipt.created)
    });
    let mut steps = BTreeMap::new();
    for receipt in own {
        let carrier = carrier_of(receipt, evidence.receipts);
        let step = of_receipt(receipt, carrier).since(receipt.created);
        let key = (&*receipt.receiver, &*receipt.channel, &*receipt.to);
        let (failure, best) = steps.entry(key).or_insert_with(|| (None::<Step>, step.clone()));
        if failure.is_none() {
            *failure = failed_attempt(carrier).or_else(|| failed_attempt(receipt));
        }
        // A successful delivery outweighs failures before and after it.
        if best.verdict != Verdict::Passed && step.verdict == Verdict::Passed {
            *best = step;
        }
    }
    if !steps.is_empty() {
        // These two do not say by themselves that the channel has failed.
        let pairs = steps.into_values().flat_map(|(failure, step)| {
            [failure.filter(|_| matches!(step.what, "merged" | "waiting")), Some(step)]
        });
        return pairs.flatten().collect();
    }
    if evidence.now.since(evidence.at) >= KEPT_MS {
        return vec![Step::new("sent_forgotten", Verdict::Unknown)];
    }
    vec![Step::new("nothing_sent", Verdict::Stopped)]
}

/// The message that carries the alerts of `receipt` after all merges, which may be itself.
fn carrier_of<'a>(receipt: &'a Receipt, all: &'a [Receipt]) -> &'a Receipt {
    let chain =
        successors(Some(receipt), |from| all.iter().find(|it| Some(it.id) == from.merged_into));
    // Chains of merges have no cycles; the bound is only a safeguard.
    chain.take(all.len()).last().unwrap_or(receipt)
}

fn failed_attempt(receipt: &Receipt) -> Option<Step> {
    receipt.attempts.iter().rev().find_map(|attempt| {
        let outcome = attempt.outcome.as_ref()?;
        matches!(outcome.class, Class::Retry | Class::Rejected | Class::Unknown).then(|| {
            Step::new("attempt_failed", Verdict::Stopped)
                .about(channel_text(receipt), outcome.reason.as_str())
                .since(attempt.at)
        })
    })
}

fn channel_text(receipt: &Receipt) -> String {
    match (receipt.channel.as_str(), receipt.to.as_str()) {
        (channel, "") => channel.to_owned(),
        (channel, to) => format!("{channel} ({to})"),
    }
}

fn of_receipt(receipt: &Receipt, carrier: &Receipt) -> Step {
    let channel = channel_text(receipt);
    let last = carrier.attempts.last().and_then(|attempt| attempt.outcome.as_ref());
    let is_limited = last.is_some_and(|outcome| outcome.class == Class::Limited);
    let is_deferred = carrier.state == State::Pending && carrier.n_attempts == 0;
    let person = carrier.person.as_deref().filter(|_| is_deferred);
    if let Some(person) = person.filter(|person| person.quiet_until.is_some()) {
        return Step::new("quiet_hours", Verdict::Stopped).about(&*person.contact, channel);
    }
    let (what, verdict) = match carrier.state {
        State::Failed => ("failed", Verdict::Stopped),
        State::Pending if is_limited => ("limited", Verdict::Stopped),
        State::Pending => ("waiting", Verdict::Stopped),
        _ if receipt.state == State::Merged => ("merged", Verdict::Passed),
        _ => ("delivered", Verdict::Passed),
    };
    let detail = if carrier.state == State::Failed { carrier.reason.clone() } else { channel };
    Step::new(what, verdict).about(receipt.receiver.as_str(), detail)
}
