//! One attempt to send a delivery: claim it, send it, record the outcome. Each write requires the row to be unchanged
//! since it was read, so of two concurrent senders the second changes nothing. [`super::ending`] records the outcome.

use super::{
    daily_limit,
    ending::{finish, give_up_on, retry_later, settle},
    failing_template,
    schedule::{Next, may_be_billed, next},
    term::SendingTerm,
    updates,
};
use crate::{
    audience::{language, subscribers},
    cluster::encode,
    content::{
        compose::{compose, title_escalation},
        link,
        template::{self, TemplateFailure},
    },
    receipt::{Receipt, State, episodes},
    record::{
        delivery::{Attempt, Delivery},
        episode::Episode,
    },
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{
    ChannelError, OpenChannel,
    alert::Status,
    message::Message,
    outcome::{Class, Outcome},
    {self as channel},
};
use watchkeep_model::{Revision, UnixMs, cluster::DeclaredState};
use watchkeep_store::{
    WriteError,
    command::{Change, Precondition, Space},
};

/// Makes one attempt at `delivery` as read at `revision`. Says how it ended, if it was made.
pub(crate) async fn run(
    sending: &SendingTerm,
    mut delivery: Delivery,
    revision: Revision,
) -> Option<Class> {
    let begun = sending.withdraw(&mut delivery);
    if !sending.cluster.may_send(&delivery.channel).await {
        return None;
    }
    let mut episodes = match episodes(&*sending.cluster, &delivery) {
        Ok(episodes) => episodes,
        Err(error) => return not_attempted(&error),
    };
    let had_episodes = !episodes.is_empty();
    episodes.retain(|it| !updates::is_outdated(&*sending.cluster, it));
    if had_episodes && episodes.is_empty() {
        return discard(sending, &delivery, revision).await;
    }
    let state = sending.cluster.state();
    let language = language::of_reader(&state, &delivery.receiver);
    let channel = match sending.channels.find_in(&state, &delivery.channel, language) {
        Ok(channel) => channel,
        Err(error) => {
            return fail_without_channel(sending, delivery, revision, &episodes, &error).await;
        }
    };
    let Some(mut message) = compose(&delivery, &episodes, &state.meta.name) else {
        let why = "its alerts are older than what is kept".to_owned();
        return finish(sending, &delivery, revision, &[], State::Failed, why).await;
    };
    let rows = &*sending.cluster;
    let node = sending.cluster.node();
    if is_obsolete(&delivery, &message) {
        let why = "the alert ended before the message could be delivered".to_owned();
        return finish(sending, &delivery, revision, &episodes, State::Failed, why).await;
    }
    let limit = daily_limit::of(&state, &delivery.channel).filter(|_| delivery.changes.is_none());
    let now = UnixMs(now_unix_ms());
    let count = match limit.map(|n| (n, sending.daily.reserve(rows, &delivery.channel, n, now))) {
        None => None,
        Some((_, Ok(Some(count)))) => Some(count),
        Some((_, Err(error))) => return not_attempted(&error),
        Some((limit, Ok(None))) => {
            let why = format!("the channel has reached its `daily_limit` of {limit} messages");
            return finish(sending, &delivery, revision, &episodes, State::Failed, why).await;
        }
    };
    title_escalation(&mut message, &state);
    link::add(&mut message, &delivery, rows, &state, node, &sending.signer);
    for alert in &mut message.data.alerts {
        if !subscribers::may_acknowledge(&state, &delivery.receiver, &alert.labels) {
            alert.extras.acknowledge_url = None;
        }
    }
    sending.describer.apply(&mut message, &state, channel.kind, language).await;
    let receiver_failure = template::apply(&mut message, &state);
    if delivery.changes.is_none() || channel.redraws() {
        illustrate(sending, &channel, &delivery, &mut message, &state).await;
    }
    let claimed = match begin(sending, &mut delivery, revision, begun, count).await {
        Ok(claimed) => claimed,
        Err(error) => {
            sending.daily.refund(&delivery.channel);
            return not_attempted(&error);
        }
    };
    sending.metrics.moved();
    let mut outcome = sending.metrics.attempt_latency.measure(channel.send(&message)).await;
    let channel_failure =
        TemplateFailure::of_channel(&state, &delivery.channel, outcome.template.take());
    sending.metrics.attempted(channel.kind(), outcome.class);
    if !may_be_billed(&outcome) {
        sending.daily.refund(&delivery.channel);
    }
    // For the lane, a refusal of this one message is no failure of the channel.
    let class = if outcome.is_soft_refusal() { Class::Rejected } else { outcome.class };
    delivery.end(outcome.clone());
    let template_error =
        receiver_failure.as_ref().map(TemplateFailure::in_receipt).unwrap_or_default();
    let about = (episodes.as_slice(), &message);
    follow_up(sending, &mut delivery, claimed, about, outcome, template_error).await;
    for failed in receiver_failure.iter().chain(&channel_failure) {
        failing_template::report(sending, &delivery.receiver, failed).await;
    }
    Some(class)
}

/// Removes a delivery that has nothing left to say. Nothing has failed, so it leaves no receipt.
async fn discard(sending: &SendingTerm, delivery: &Delivery, revision: Revision) -> Option<Class> {
    sending.metrics.moved();
    let key = delivery.id.key();
    let unchanged = Precondition::Row(Space::Delivery, key.clone(), Some(revision));
    settle(sending, vec![unchanged], vec![Change::DeleteRow(Space::Delivery, key)]).await;
    None
}

/// A paid message that an alert fires is not retried once the alert is over.
fn is_obsolete(delivery: &Delivery, message: &Message) -> bool {
    channel::is_paid(&delivery.kind)
        && delivery.n_attempts > 0
        && delivery.status() == Status::Firing
        && message.data.status == Status::Resolved
}

/// Writes the result of an attempt: a receipt, which includes any `template_error`, or the time of the retry.
async fn follow_up(
    sending: &SendingTerm,
    delivery: &mut Delivery,
    revision: Revision,
    (episodes, message): (&[Episode], &Message),
    outcome: Outcome,
    template_error: String,
) {
    match next(
        delivery,
        &outcome,
        UnixMs(now_unix_ms()),
        watchkeep_base::random::fraction(),
        &sending.tuning.waits,
    ) {
        Next::Done => {
            let is_queued = outcome.class == Class::Accepted;
            let state = if is_queued { State::Accepted } else { State::Delivered };
            finish(sending, delivery, revision, episodes, state, template_error).await;
            if outcome.message.is_some() && delivery.changes.is_none() && !delivery.local {
                catch_up(sending, delivery, episodes, message).await;
            }
        }
        Next::Fail => {
            let id = delivery.id;
            tracing::warn!(%id, channel = delivery.channel, reason = outcome.reason, "not delivered");
            finish(sending, delivery, revision, episodes, State::Failed, outcome.reason).await;
        }
        Next::Again(at) => {
            delivery.next_at = at;
            retry_later(sending, delivery, revision, episodes).await;
        }
    }
}

/// Resumes the attempt that was stored together with the delivery, or stores the beginning of a new one.
async fn begin(
    sending: &SendingTerm,
    delivery: &mut Delivery,
    revision: Revision,
    begun: Option<Attempt>,
    daily_count: Option<Change>,
) -> Result<Revision, WriteError> {
    match begun.filter(|attempt| daily_count.is_none() && is_fresh(sending, attempt)) {
        Some(attempt) => {
            delivery.resume(attempt);
            Ok(revision)
        }
        None => {
            let claimed = claim(sending, delivery, revision, daily_count).await?;
            if !delivery.attempts.last().is_some_and(|attempt| is_fresh(sending, attempt)) {
                confirm_fence(sending).await?;
            }
            Ok(claimed)
        }
    }
}

/// A leader that was cut off learns only afterwards that its claim was committed, when the next leader has long
/// sent the message.
async fn confirm_fence(sending: &SendingTerm) -> Result<(), WriteError> {
    let fence = vec![sending.fence.clone()];
    let deadline = sending.tuning.write_deadline;
    sending.cluster.write("confirm a slow claim", fence, Vec::new(), deadline).await.map(drop)
}

/// Ends `delivery` without another attempt, and passes it on to its fallback if it has one.
pub(crate) async fn give_up(sending: &SendingTerm, mut delivery: Delivery, revision: Revision) {
    sending.withdraw(&mut delivery);
    let refused = delivery.refusal().map(|outcome| outcome.reason.clone());
    let why = refused.unwrap_or_else(|| "the service takes no messages for now".to_owned());
    match episodes(&*sending.cluster, &delivery) {
        Ok(episodes) => finish(sending, &delivery, revision, &episodes, State::Failed, why).await,
        Err(error) => not_attempted(&error),
    };
}

/// If someone took an alert while its message was being sent, queues an edit of that message.
async fn catch_up(
    sending: &SendingTerm,
    delivery: &Delivery,
    episodes: &[Episode],
    message: &Message,
) {
    let receipt = Receipt::of(delivery, episodes, State::Delivered, String::new());
    let rows = &*sending.cluster;
    let state = sending.cluster.state();
    let change = updates::overtaken(rows, &state, message, &receipt, UnixMs(now_unix_ms()));
    if let Some(change) = change {
        settle(sending, Vec::new(), vec![change]).await;
    }
}

/// Adds a picture if the channel shows them. Retries go without, because the picture may have caused the failure.
async fn illustrate(
    sending: &SendingTerm,
    channel: &OpenChannel,
    delivery: &Delivery,
    message: &mut Message,
    state: &DeclaredState,
) {
    let now = UnixMs(now_unix_ms());
    let zone = channel.pictures(now, link::zone(state).as_ref());
    let Some(zone) = zone.filter(|_| delivery.n_attempts == 0) else { return };
    if channel.pictures_count() && !sending.queue().has_room_for_picture(delivery, now) {
        return;
    }
    sending.graphs.add(message, state, zone).await;
}

fn not_attempted(error: &dyn std::error::Error) -> Option<Class> {
    tracing::debug!(%error, "attempt not made");
    None
}

/// Whether a claimed attempt may still be made. A leader that has taken over since waits for it, but not for long.
fn is_fresh(sending: &SendingTerm, attempt: &Attempt) -> bool {
    let grace_ms = u64::try_from(sending.tuning.grace.as_millis()).unwrap_or(u64::MAX);
    UnixMs(now_unix_ms()).since(attempt.at) <= grace_ms / 4
}

/// Writes down that an attempt begins. Only the leader that holds the fence can.
async fn claim(
    sending: &SendingTerm,
    delivery: &mut Delivery,
    revision: Revision,
    daily_count: Option<Change>,
) -> Result<Revision, WriteError> {
    give_up_on(&mut delivery.attempts);
    delivery.begin(UnixMs(now_unix_ms()), sending.cluster.node(), sending.term);
    let key = delivery.id.key();
    let conditions = vec![
        sending.fence.clone(),
        Precondition::Row(Space::Delivery, key.clone(), Some(revision)),
    ];
    let mut changes = vec![Change::PutRow(Space::Delivery, key, encode(delivery))];
    changes.extend(daily_count);
    sending
        .group_commit
        .write("begin a delivery", conditions, changes, sending.tuning.write_deadline)
        .await
}

/// There is no channel to send over.
async fn fail_without_channel(
    sending: &SendingTerm,
    delivery: Delivery,
    revision: Revision,
    episodes: &[Episode],
    error: &ChannelError,
) -> Option<Class> {
    let why = error.to_string();
    tracing::warn!(id = %delivery.id, channel = delivery.channel, why, "not delivered");
    finish(sending, &delivery, revision, episodes, State::Failed, why).await
}
