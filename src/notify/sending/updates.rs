//! What people do about an alert, shown to all who were told of it.
//!
//! Where a service lets a message be changed, the message itself says who has the alert: a delivery under
//! the same id takes its place. Elsewhere a line follows, once for all that is done within some seconds, and
//! where messages cost nothing ([`channel::takes_updates`]). Both are written with what was done, so no leader
//! forgets them.

use super::push::{self, Push};
use crate::{
    audience::destination::Destination,
    cluster::{Rows, Writes, after, decode, encode},
    receipt::{Named, Receipt, State},
    record::{
        delivery::{Delivery, DeliveryId},
        episode::{Notified, episode_key, latest_episode},
        handling::{self, Act, ActionRequest, Person, began},
    },
};
use std::collections::BTreeSet;
use watchkeep_channel::{
    alert::Fingerprint,
    message::{Item, MAX_ITEMS, Message, NotificationKind},
    {self as channel},
};
use watchkeep_model::{
    Kind, UnixMs, cluster::DeclaredState, label::Labels, language::Language, spec::ChannelKind,
};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

/// Older binaries would send what is to be changed anew.
const LEVEL: u32 = 4;
/// What is done within this time is one line.
const GATHERED_MS: u64 = 20_000;
/// So long it is tried: later nobody needs to know.
const TRIED_MS: u64 = 30 * 60_000;
/// Messages about one firing that are shown who has it: the latest.
const MESSAGES: usize = 50;
/// Receipts looked at for them.
const LOOKED_AT: usize = 2_000;
/// Read at once.
const STRIDE: usize = 200;
/// A Prometheus whose clock is ahead says that an alert began after it was told.
const SKEW_MS: u64 = 5 * 60_000;

/// What has to be written for all who were told of an alert to see that somebody has done `act`. Blocking for
/// milliseconds.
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
    let told = told(rows, episode.item(), began(&episode.span))?;
    writes.1.extend(told.iter().filter_map(|receipt| change(receipt, act.at)));
    let mut lanes = BTreeSet::new();
    let hears = |receipt: &&Receipt| {
        channel::takes_updates(&receipt.kind)
            && !says_it(receipt)
            && !is_theirs(state, receipt, &act.by)
            && lanes.insert((receipt.channel.clone(), receipt.to.clone()))
    };
    let readers: Vec<&Receipt> = told.iter().filter(hears).collect();
    for language in [Language::En, Language::Zh] {
        let speaks = |receipt: &&&Receipt| speaks(state, &receipt.channel) == language;
        let receipts: Vec<&Receipt> = readers.iter().filter(speaks).copied().collect();
        let Some(name) = receipts.iter().find_map(|it| named(it, episode.item())) else { continue };
        let push = Push {
            receiver: String::new(),
            title: title(act, &called(name), language),
            text: act.text.clone(),
            severity: "info",
            links: Vec::new(),
            sender: String::new(),
            key: None,
        };
        let mut line = push::episode(state, &push, act.at);
        line.told = receipts.iter().map(|it| (it.receiver.clone(), Notified::at(act.at))).collect();
        line.alert.labels.remove("sender");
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

/// Messages that said that this firing began or goes on, the latest first.
fn told(rows: &dyn Rows, item: Item, since: UnixMs) -> Result<Vec<Receipt>, StoreError> {
    let oldest = UnixMs(since.0.saturating_sub(SKEW_MS));
    let (mut told, mut start, mut n_rows) = (Vec::new(), Vec::new(), 0);
    while n_rows < LOOKED_AT {
        let page = rows.rows(Space::Receipt, &start, STRIDE)?;
        let Some((last, ..)) = page.last() else { break };
        start = after(last);
        n_rows += page.len();
        for receipt in page.iter().filter_map(|(.., row)| decode::<Receipt>(row, "receipt")) {
            if receipt.created < oldest || told.len() >= MESSAGES {
                return Ok(told);
            }
            let is_told = matches!(receipt.state, State::Delivered | State::Accepted)
                && !receipt.local
                && !receipt.test;
            if is_told
                && receipt.about != NotificationKind::Resolved
                && named(&receipt, item).is_some()
            {
                told.push(receipt);
            }
        }
    }
    Ok(told)
}

fn named(receipt: &Receipt, item: Item) -> Option<&Named> {
    let is_meant =
        |alert: &&Named| (alert.fingerprint, alert.episode) == (item.fingerprint, item.episode);
    receipt.alerts.iter().find(is_meant)
}

/// The write that has a message say what holds now, where the service can change it.
fn change(told: &Receipt, now: UnixMs) -> Option<Change> {
    let outcome = told.attempts.last()?.outcome.as_ref()?;
    let item = |alert: &Named| Item { fingerprint: alert.fingerprint, episode: alert.episode };
    let delivery = Delivery {
        id: told.id,
        created: told.created,
        receiver: told.receiver.clone(),
        channel: told.channel.clone(),
        kind: told.kind.clone(),
        to: told.to.clone(),
        about: told.about,
        group_labels: Labels::new(),
        items: told.alerts.iter().map(item).collect(),
        truncated_alerts: 0,
        merged: 0,
        omitted: told.more,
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

/// The write for a message that was on its way while somebody took one of its alerts, or gave it back.
pub(crate) fn overtaken(
    rows: &dyn Rows,
    state: &DeclaredState,
    message: &Message,
    told: &Receipt,
    now: UnixMs,
) -> Option<Change> {
    let change = change(told, now).filter(|_| state.meta.feature_level >= LEVEL)?;
    let is_overtaken = message.data.alerts.iter().any(|alert| {
        let Ok(fingerprint) = alert.fingerprint.parse() else { return false };
        let has = handling::holder(rows, fingerprint, alert.starts_at).ok().flatten();
        alert.ends_at.is_none()
            && !alert.extras.is_message
            && has.map(|holder| holder.person.name) != alert.extras.acknowledged_by
    });
    is_overtaken.then_some(change)
}

/// Whether the message itself will say it. A card of WeCom's can only once.
fn says_it(told: &Receipt) -> bool {
    let last = told.attempts.last().and_then(|attempt| attempt.outcome.as_ref());
    told.kind != ChannelKind::WecomApp.as_str() && last.is_some_and(|it| it.message.is_some())
}

/// Whether nobody reads a message but whoever has just done something.
fn is_theirs(state: &DeclaredState, told: &Receipt, by: &Person) -> bool {
    let name = by.id.strip_prefix("contact/").unwrap_or(&by.id);
    let contact = state.get(Kind::Contact, name);
    let mail = contact.and_then(|contact| contact.spec.get("mail")?.as_str());
    let is_address = |address: &str| !told.to.is_empty() && told.to.eq_ignore_ascii_case(address);
    told.person.as_ref().is_some_and(|person| person.contact == name)
        || is_address(&by.id)
        || mail.is_some_and(is_address)
}

/// In which language a channel does.
pub(crate) fn speaks(state: &DeclaredState, channel: &str) -> Language {
    let channel = state.get(Kind::Channel, channel);
    let language = channel.and_then(|channel| channel.spec.get("language").cloned());
    language.and_then(|it| serde_json::from_value(it).ok()).unwrap_or_default()
}

/// `DiskFull (db-1:9100)`
fn called(alert: &Named) -> String {
    let name = alert.labels.get("alertname").map_or("", String::as_str);
    let place = watchkeep_model::monitor::place(&alert.labels);
    place.map_or_else(|| name.to_owned(), |place| format!("{name} ({place})"))
}

/// What was done, in one line.
fn title(act: &Act, alert: &str, language: Language) -> String {
    let who = &act.by.name;
    match (language, &act.wish) {
        (Language::En, ActionRequest::Take { .. }) => format!("{who} is handling {alert}"),
        (Language::En, ActionRequest::Give(to)) => format!("{who} assigned {alert} to {}", to.name),
        (Language::En, ActionRequest::Comment) => format!("{who} commented on {alert}"),
        (Language::En, ActionRequest::Release) => format!("{who} is no longer handling {alert}"),
        (Language::Zh, ActionRequest::Take { .. }) => format!("{who} 正在处理 {alert}"),
        (Language::Zh, ActionRequest::Give(to)) => format!("{who} 已将 {alert} 转交给 {}", to.name),
        (Language::Zh, ActionRequest::Comment) => format!("{who} 为 {alert} 添加了备注"),
        (Language::Zh, ActionRequest::Release) => format!("{who} 不再处理 {alert}"),
    }
}

/// Adds a line to what goes to where `told` went, a few seconds from now.
fn add(
    rows: &dyn Rows,
    told: &Receipt,
    line: Item,
    now: UnixMs,
) -> Result<(Precondition, Change), StoreError> {
    let at = UnixMs((now.0 / GATHERED_MS + 1) * GATHERED_MS);
    // The same for whoever adds a line for the same readers.
    let id = DeliveryId::of(at, format!("{}\0{}", told.channel, told.to).as_bytes());
    let found = rows.row(Space::Delivery, &id.key())?;
    let revision = found.as_ref().map(|(revision, _)| *revision);
    let waiting = found.and_then(|(_, row)| decode::<Delivery>(&row, "delivery"));
    let is_sent = rows.row(Space::Receipt, &id.receipt_key())?.is_some();
    if is_sent || waiting.as_ref().is_some_and(|delivery| delivery.n_attempts > 0) {
        // Its id is used: a service would drop it with one line more.
        return add(rows, told, line, at);
    }
    let mut delivery = waiting.unwrap_or_else(|| {
        let way = Destination {
            channel: told.channel.clone(),
            kind: told.kind.clone(),
            to: told.to.clone(),
            ..Destination::default()
        };
        let expires_at = UnixMs(at.0.saturating_add(TRIED_MS));
        let new = way.delivery(&told.receiver, Vec::new(), now);
        Delivery { id, expires_at, next_at: at, ..new }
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
