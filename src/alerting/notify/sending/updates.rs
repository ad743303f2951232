//! Sends acknowledgements and other actions on an alert to everyone who was notified of it.
//!
//! If a service can edit messages, a delivery with the same id updates the original. Otherwise a short follow-up
//! is sent, which collects the actions of a few seconds, but only on channels that cost nothing
//! ([`channel::takes_updates`]). Both are written together with the action, so a leader change cannot lose them.

use super::push::{self, Push};
use crate::{
    audience::{destination::Destination, language, subscribers},
    cluster::{Rows, Writes, after, decode, encode},
    receipt::{Named, Receipt, State},
    record::{
        delivery::{Delivery, DeliveryId},
        episode::{Episode, Notified, episode_key, latest_episode, read_episode},
        handling::{self, Act, ActionRequest, Person, began},
        person::InPerson,
    },
};
use std::collections::BTreeSet;
use watchkeep_channel::{
    alert::Fingerprint,
    message::{Item, MAX_ITEMS, Message, NotificationKind},
    {self as channel},
};
use watchkeep_model::{
    Kind, UnixMs, cluster::DeclaredState, label::Labels, language::Language, person::contact_of,
    spec::ChannelKind,
};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};
use watchkeep_text::{LANGUAGES, t};

/// The annotation by which an update names its firing.
const FIRING: &str = "firing";
/// Older binaries would send an edit as a new message.
const LEVEL: u32 = 4;
/// Actions within this time share one follow-up message.
const GATHERED_MS: u64 = 20_000;
/// How long an update is retried. Later it is of no interest.
const TRIED_MS: u64 = 30 * 60_000;
/// The most messages of one firing that are updated, latest first.
const MESSAGES: usize = 50;
/// The most receipts scanned to find them.
const MAX_SCANNED: usize = 2_000;
/// Read at once.
const PAGE_ROWS: usize = 200;
/// A Prometheus whose clock is ahead reports a start that is after the notification.
const SKEW_MS: u64 = 5 * 60_000;

/// The write that shows `act` to everyone who was notified of the alert. Blocking for milliseconds.
///
/// # Errors
/// The store cannot be read.
pub fn of(
    rows: &dyn Rows,
    state: &DeclaredState,
    fingerprint: Fingerprint,
    act: &Act,
) -> Result<Writes, StoreError> {
    let mut writes = Writes::default();
    let episode = latest_episode(rows, fingerprint)?.filter(handling::is_open);
    let Some(episode) = episode.filter(|_| state.meta.feature_level >= LEVEL) else {
        return Ok(writes);
    };
    let sent = sent_receipts(rows, episode.item(), began(&episode.span))?;
    writes.1.extend(sent.iter().filter_map(|receipt| change(receipt, act.at)));
    let monitors = watchkeep_model::monitor::all(state);
    let paused = watchkeep_model::monitor::Paused::of(state);
    let monitor = monitors.of_alert(&episode.alert.labels, &paused).map(|it| it.title.clone());
    let mut lanes = BTreeSet::new();
    let needs_follow_up = |receipt: &&Receipt| {
        channel::takes_updates(&receipt.kind)
            && !is_editable(receipt)
            && !is_theirs(state, receipt, &act.by)
            && subscribers::may_see(state, &receipt.receiver, &episode.alert.labels)
            && lanes.insert((receipt.channel.clone(), receipt.to.clone()))
    };
    let readers: Vec<&Receipt> = sent.iter().filter(needs_follow_up).collect();
    for language in LANGUAGES {
        let uses_language = |receipt: &&&Receipt| {
            language::of_message(state, &receipt.receiver, &receipt.channel) == language
        };
        let receipts: Vec<&Receipt> = readers.iter().filter(uses_language).copied().collect();
        let Some(name) = receipts.iter().find_map(|it| named(it, episode.item())) else { continue };
        let push = Push {
            receiver: String::new(),
            title: title(act, &alert_title(name, monitor.as_deref()), language),
            text: act.text.clone(),
            severity: "info",
            links: Vec::new(),
            sender: String::new(),
            key: None,
        };
        let mut line = push::episode(state, &push, act.at);
        line.notified =
            receipts.iter().map(|it| (it.receiver.clone(), Notified::at(act.at))).collect();
        line.alert.labels.remove("sender");
        if !matches!(act.request, ActionRequest::Comment) {
            let item = serde_json::to_string(&episode.item()).unwrap_or_default();
            line.alert.annotations.insert(FIRING.to_owned(), item);
        }
        let project = episode.alert.labels.get("project").cloned();
        line.alert.labels.extend(project.map(|project| ("project".to_owned(), project)));
        writes.1.push(Change::PutRow(Space::Episode, episode_key(line.item()), encode(&line)));
        for receipt in receipts {
            let (condition, change) = add(rows, receipt, line.item(), act.at)?;
            writes.0.push(condition);
            writes.1.push(change);
        }
    }
    Ok(writes)
}

/// Whether `update` says who is handling an alert that has ended since.
pub(crate) fn is_outdated(rows: &dyn Rows, update: &Episode) -> bool {
    let item = update.alert.annotations.get(FIRING).filter(|_| update.is_update());
    let firing = item.and_then(|it| read_episode(rows, serde_json::from_str(it).ok()?).ok()?);
    firing.is_some_and(|it| it.span.ends_at.is_some())
}

/// The receipts of the messages that reported this firing, latest first.
fn sent_receipts(rows: &dyn Rows, item: Item, since: UnixMs) -> Result<Vec<Receipt>, StoreError> {
    let oldest = UnixMs(since.0.saturating_sub(SKEW_MS));
    let mut sent = Vec::new();
    let mut start = Vec::new();
    let mut n_rows = 0;
    while n_rows < MAX_SCANNED {
        let page = rows.rows(Space::Receipt, &start, PAGE_ROWS)?;
        let Some((last, ..)) = page.last() else { break };
        start = after(last);
        n_rows += page.len();
        for receipt in page.iter().filter_map(|(.., row)| decode::<Receipt>(row, "receipt")) {
            if receipt.created < oldest || sent.len() >= MESSAGES {
                return Ok(sent);
            }
            let is_delivered = matches!(receipt.state, State::Delivered | State::Accepted)
                && !receipt.local
                && !receipt.test;
            if is_delivered
                && receipt.about != NotificationKind::Resolved
                && named(&receipt, item).is_some()
            {
                sent.push(receipt);
            }
        }
    }
    Ok(sent)
}

fn named(receipt: &Receipt, item: Item) -> Option<&Named> {
    let is_match =
        |alert: &&Named| (alert.fingerprint, alert.episode) == (item.fingerprint, item.episode);
    receipt.alerts.iter().find(is_match)
}

/// The write that queues an edit of a sent message, if the service supports that.
fn change(receipt: &Receipt, now: UnixMs) -> Option<Change> {
    let outcome = receipt.attempts.last()?.outcome.as_ref()?;
    let item = |alert: &Named| Item { fingerprint: alert.fingerprint, episode: alert.episode };
    let delivery = Delivery {
        id: receipt.id,
        created: receipt.created,
        receiver: receipt.receiver.clone(),
        channel: receipt.channel.clone(),
        kind: receipt.kind.clone(),
        to: receipt.to.clone(),
        about: receipt.about,
        group_labels: Labels::new(),
        items: receipt.alerts.iter().map(item).collect(),
        truncated_alerts: 0,
        merged: 0,
        omitted: receipt.more,
        expires_at: UnixMs(now.0.saturating_add(TRIED_MS)),
        next_at: now,
        n_attempts: 0,
        attempts: Vec::new(),
        local: false,
        person: None,
        changes: Some(outcome.message.clone()?),
    };
    Some(Change::PutRow(Space::Delivery, delivery.id.key(), encode(&delivery)))
}

/// The edit for a message that was in flight while one of its alerts was taken or released.
pub(crate) fn overtaken(
    rows: &dyn Rows,
    state: &DeclaredState,
    message: &Message,
    receipt: &Receipt,
    now: UnixMs,
) -> Option<Change> {
    let change = change(receipt, now).filter(|_| state.meta.feature_level >= LEVEL)?;
    let is_overtaken = message.data.alerts.iter().any(|alert| {
        let Ok(fingerprint) = alert.fingerprint.parse() else { return false };
        let has = handling::holder(rows, fingerprint, alert.starts_at).ok().flatten();
        alert.ends_at.is_none()
            && !alert.extras.is_message
            && has.map(|holder| holder.person.name) != alert.extras.acknowledged_by
    });
    is_overtaken.then_some(change)
}

/// Whether the original message will be edited. A WeCom card can be edited only once.
fn is_editable(receipt: &Receipt) -> bool {
    let last = receipt.attempts.last().and_then(|attempt| attempt.outcome.as_ref());
    receipt.kind != ChannelKind::WecomApp.as_str() && last.is_some_and(|it| it.message.is_some())
}

/// Whether the message's only recipient is the person who acted.
fn is_theirs(state: &DeclaredState, receipt: &Receipt, by: &Person) -> bool {
    let contact = match by.id.strip_prefix("contact/") {
        Some(name) => state.get(Kind::Contact, name),
        None => contact_of(state, &by.id),
    };
    let mail = contact.and_then(|contact| contact.spec.get("mail")?.as_str());
    let is_address =
        |address: &str| !receipt.to.is_empty() && receipt.to.eq_ignore_ascii_case(address);
    receipt
        .person
        .as_ref()
        .zip(contact)
        .is_some_and(|(person, it)| person.contact == it.name.as_str())
        || is_address(&by.id)
        || mail.is_some_and(is_address)
}

/// `Checkout (WebsiteDown)`, or without a monitor `DiskFull (db-1:9100)`.
fn alert_title(alert: &Named, monitor: Option<&str>) -> String {
    let name = alert.labels.get("alertname").map_or("", String::as_str);
    if let Some(title) = monitor {
        return format!("{title} ({name})");
    }
    let place = watchkeep_model::monitor::place(&alert.labels);
    place.map_or_else(|| name.to_owned(), |place| format!("{name} ({place})"))
}

/// Describes the action in one line.
fn title(act: &Act, alert: &str, language: Language) -> String {
    let who = &act.by.name;
    match &act.request {
        ActionRequest::Take { .. } => t!(language, notice.taken, who, alert),
        ActionRequest::Give(to) => t!(language, notice.assigned, who, alert, to = to.name),
        ActionRequest::Comment => t!(language, notice.commented, who, alert),
        ActionRequest::Release => t!(language, notice.released, who, alert),
    }
}

/// Adds `line` to the follow-up for the destination of `receipt`, which is due in a few seconds.
fn add(
    rows: &dyn Rows,
    receipt: &Receipt,
    line: Item,
    now: UnixMs,
) -> Result<(Precondition, Change), StoreError> {
    let at = UnixMs((now.0 / GATHERED_MS + 1) * GATHERED_MS);
    // The id is deterministic, so that an update for the same recipients is queued only once.
    let id = DeliveryId::of(at, format!("{}\0{}", receipt.channel, receipt.to).as_bytes());
    let found = rows.row(Space::Delivery, &id.key())?;
    let revision = found.as_ref().map(|(revision, _)| *revision);
    let waiting = found.and_then(|(_, row)| decode::<Delivery>(&row, "delivery"));
    let is_sent = rows.row(Space::Receipt, &id.receipt_key())?.is_some();
    if is_sent || waiting.as_ref().is_some_and(|delivery| delivery.n_attempts > 0) {
        // Its id is used: a service would drop it with one line more.
        return add(rows, receipt, line, at);
    }
    let mut delivery = waiting.unwrap_or_else(|| {
        let destination = Destination {
            channel: receipt.channel.clone(),
            kind: receipt.kind.clone(),
            to: receipt.to.clone(),
            ..Destination::default()
        };
        let expires_at = UnixMs(at.0.saturating_add(TRIED_MS));
        let new = destination.delivery(&receipt.receiver, Vec::new(), now);
        // Only the name, by which its receipt is masked: with their rotation it would be passed on to others.
        let contact = receipt.person.as_ref().map(|it| it.contact.clone());
        let person = contact.map(|contact| Box::new(InPerson { contact, ..InPerson::default() }));
        Delivery { id, expires_at, next_at: at, person, ..new }
    });
    match delivery.items.len() {
        MAX_ITEMS.. => delivery.omitted += 1,
        _ => delivery.items.push(line),
    }
    let key = id.key();
    let condition = Precondition::Row(Space::Delivery, key.clone(), revision);
    Ok((condition, Change::PutRow(Space::Delivery, key, encode(&delivery))))
}

#[cfg(test)]
mod tests;
