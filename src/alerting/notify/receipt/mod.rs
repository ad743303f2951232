//! Receipts: the stored outcome of each delivery, and the queries that read them, newest first.

pub mod tally;

use crate::{
    cluster::{Cluster, Rows, after, decode},
    receipt::tally::{Tally, tally},
    record::{
        delivery::{Attempt, Delivery, DeliveryId},
        episode::Episode,
        person::{InPerson, is_subscription},
    },
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, sync::Arc};
use watchkeep_channel::{
    alert::{Fingerprint, Status, cut},
    message::NotificationKind,
};
use watchkeep_model::{
    UnixMs,
    label::{DIMENSIONS, Labels},
};
use watchkeep_scope::Projects;
use watchkeep_store::{StoreError, command::Space};

/// How a delivery ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// It has not ended yet.
    Pending,
    /// The service has delivered it.
    Delivered,
    /// The service has queued it.
    Accepted,
    /// Rejected permanently, or retried until it expired.
    Failed,
    /// It was merged into another message.
    Merged,
}

impl State {
    /// Parses the name that it has in JSON.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        serde_json::from_value(text.into()).ok()
    }
}

/// An alert as a receipt names it: enough to find and filter it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Named {
    pub fingerprint: Fingerprint,
    /// The number of the episode.
    pub episode: u32,
    /// Its status in the message.
    pub status: Status,
    /// `alertname`, `severity`, `instance` and the dimensions, each cut to 128 bytes.
    pub labels: Labels,
}

/// The outcome of one delivery.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    /// Format of this row.
    pub v: u8,
    /// The delivery's id, which is also in the header `webhook-id` after `msg_`.
    pub id: DeliveryId,
    /// When the alerts came in.
    pub created: UnixMs,
    /// When it ended; `None` while pending.
    #[serde(default)]
    pub ended: Option<UnixMs>,
    /// The receiver's name.
    pub receiver: String,
    /// The channel's name; empty when the receiver has no channel.
    pub channel: String,
    /// `spec.type` of the channel.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub kind: String,
    /// The recipient; empty for channels that have none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub to: String,
    /// The kind of notification.
    pub about: NotificationKind,
    pub state: State,
    /// The reason, for people; empty if `state` is enough.
    #[serde(default)]
    pub reason: String,
    /// The delivery that it was merged into.
    #[serde(default)]
    pub merged_into: Option<DeliveryId>,
    /// The alerts, as far as there is room.
    pub alerts: Vec<Named>,
    /// Alerts not named here.
    #[serde(default)]
    pub more: u64,
    /// The number of all attempts.
    pub n_attempts: u32,
    /// The latest attempts.
    pub attempts: Vec<Attempt>,
    /// Delivered by a node without quorum.
    #[serde(default)]
    pub local: bool,
    /// It was a test message.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub test: bool,
    /// The person it is for, if any, and why others on the rotation were not notified. Level 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub person: Option<Box<InPerson>>,
}

/// The most bytes of a receipt that its alerts may take.
const NAMED_BYTES: usize = 96 << 10;

impl Receipt {
    /// The receipt of a finished or pending delivery, given the episodes of its alerts.
    #[must_use]
    pub fn of(delivery: &Delivery, episodes: &[Episode], state: State, reason: String) -> Self {
        let mut room = NAMED_BYTES;
        let mut alerts = Vec::new();
        for episode in episodes {
            let named = name(episode);
            let size = 150 + named.labels.iter().map(|(k, v)| k.len() + v.len() + 8).sum::<usize>();
            if size > room {
                break;
            }
            room -= size;
            alerts.push(named);
        }
        let more = delivery.omitted + delivery.items.len().saturating_sub(alerts.len()) as u64;
        Self {
            v: 1,
            id: delivery.id,
            created: delivery.created,
            ended: None,
            receiver: delivery.receiver.clone(),
            channel: delivery.channel.clone(),
            kind: delivery.kind.clone(),
            to: delivery.to.clone(),
            about: delivery.about,
            state,
            reason,
            merged_into: None,
            alerts,
            more,
            n_attempts: delivery.n_attempts,
            attempts: delivery.attempts.clone(),
            local: delivery.local,
            test: false,
            person: delivery.person.clone(),
        }
    }

    /// For a confined client, replaces a person's address with their name, also where the service has quoted it.
    #[must_use]
    pub fn masked(mut self, visible: &Projects) -> Self {
        if let Some(person) = self.person.as_deref()
            && !visible.is_all()
            && !self.to.is_empty()
        {
            let address = std::mem::replace(&mut self.to, person.contact.clone());
            let outcomes = self.attempts.iter_mut().filter_map(|it| it.outcome.as_mut());
            let texts = outcomes.flat_map(|it| [&mut it.reason, &mut it.detail]);
            for text in texts.chain([&mut self.reason]) {
                *text = text.replace(&address, &person.contact);
            }
        }
        self
    }
}

fn name(episode: &Episode) -> Named {
    let wanted = ["alertname", "severity", "instance", "host", "via"].iter().chain(&DIMENSIONS);
    let labels = wanted.filter_map(|name| {
        let mut value = episode.alert.labels.get(*name)?.clone();
        cut(&mut value, 128);
        Some(((*name).to_owned(), value))
    });
    Named {
        fingerprint: episode.alert.fingerprint,
        episode: episode.span.number,
        status: if episode.span.ends_at.is_some() { Status::Resolved } else { Status::Firing },
        labels: labels.collect(),
    }
}

/// Selects receipts. All conditions must hold.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Filter {
    /// It names this alert.
    pub fingerprint: Option<Fingerprint>,
    pub receiver: Option<String>,
    pub channel: Option<String>,
    pub state: Option<State>,
    /// It names an alert with all of these labels.
    pub labels: Labels,
    /// It names an alert of one of these projects.
    pub projects: Option<Arc<BTreeSet<String>>>,
    pub without_subscribers: bool,
}

impl Filter {
    /// The receipts of those who are responsible for an alert. Subscribers would crowd them out of a page.
    #[must_use]
    pub fn routed(alert: Fingerprint) -> Self {
        Self { fingerprint: Some(alert), without_subscribers: true, ..Self::default() }
    }

    #[must_use]
    pub fn matches(&self, receipt: &Receipt) -> bool {
        let is = |wanted: &Option<String>, have: &str| wanted.as_deref().is_none_or(|w| w == have);
        let by_alert =
            self.fingerprint.is_none() && self.labels.is_empty() && self.projects.is_none();
        is(&self.receiver, &receipt.receiver)
            && !(self.without_subscribers && is_subscription(&receipt.receiver))
            && is(&self.channel, &receipt.channel)
            && self.state.is_none_or(|wanted| receipt.state == wanted)
            && (by_alert || receipt.alerts.iter().any(|alert| self.matches_alert(alert)))
    }

    /// Whether the conditions on alerts hold for this one.
    #[must_use]
    pub fn matches_alert(&self, alert: &Named) -> bool {
        self.fingerprint.is_none_or(|wanted| alert.fingerprint == wanted)
            && self.labels.iter().all(|(name, value)| alert.labels.get(name) == Some(value))
            && self.projects.as_deref().is_none_or(|projects| {
                alert.labels.get("project").is_some_and(|name| projects.contains(name))
            })
    }
}

/// A page of receipts, newest first.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct Page {
    /// At most `limit`; may be empty although later pages have more.
    pub receipts: Vec<Receipt>,
    /// Pass as `before` for the next page; `None` = that was all.
    pub next: Option<DeliveryId>,
}

/// The most rows scanned for one page.
const SCANNED: usize = 5_000;
/// Episodes of one alert that are shown.
const EPISODES: usize = 10;
/// Rows read at once.
const PAGE_ROWS: usize = 256;

/// Reads receipts, including those of pending deliveries.
#[derive(Clone)]
pub struct Receipts {
    cluster: Arc<dyn Cluster>,
}

impl Receipts {
    #[must_use]
    pub fn new(cluster: Arc<dyn Cluster>) -> Self {
        Self { cluster }
    }

    /// At most `limit` receipts older than `before` (`None` = from the newest on). Pending ones
    /// are among them. Blocking for milliseconds.
    ///
    /// # Errors
    /// The storage failed.
    pub fn page(
        &self,
        filter: &Filter,
        before: Option<DeliveryId>,
        limit: usize,
    ) -> Result<Page, StoreError> {
        let mut pending = self.pending(before)?;
        let mut page = Page::default();
        let mut start = before.map_or_else(Vec::new, |id| after(&id.receipt_key()));
        let mut scanned = 0;
        loop {
            let rows = self.cluster.rows(Space::Receipt, &start, PAGE_ROWS)?;
            let is_last_page = rows.len() < PAGE_ROWS;
            for (key, _, bytes) in rows {
                start = after(&key);
                scanned += 1;
                let Some(receipt) = decode::<Receipt>(&bytes, "receipt") else { continue };
                while let Some(newer) = pending.pop_if(|waiting| waiting.id > receipt.id) {
                    if page.add(filter, newer, limit) {
                        return Ok(page);
                    }
                }
                // It has ended between the two reads.
                pending.pop_if(|waiting| waiting.id == receipt.id);
                let id = receipt.id;
                if page.add(filter, receipt, limit) {
                    return Ok(page);
                }
                if scanned >= SCANNED {
                    page.next = Some(id);
                    return Ok(page);
                }
            }
            if is_last_page {
                break;
            }
        }
        while let Some(oldest) = pending.pop() {
            if page.add(filter, oldest, limit) {
                return Ok(page);
            }
        }
        Ok(page)
    }

    /// Counts what was queued at `since` or later. Blocking: it may read 50,000 rows.
    ///
    /// # Errors
    /// The storage failed.
    pub fn tally(&self, since: UnixMs) -> Result<Tally, StoreError> {
        tally(&*self.cluster, self.pending(None)?, since)
    }

    /// One receipt by its id.
    ///
    /// # Errors
    /// The storage failed.
    pub fn one(&self, id: DeliveryId) -> Result<Option<Receipt>, StoreError> {
        if let Some((_, bytes)) = self.cluster.row(Space::Receipt, &id.receipt_key())? {
            return Ok(decode(&bytes, "receipt"));
        }
        let row = self.cluster.row(Space::Delivery, &id.key())?;
        let delivery = row.and_then(|(_, bytes)| decode::<Delivery>(&bytes, "delivery"));
        delivery.map(|delivery| self.pending_receipt(&delivery)).transpose()
    }

    /// The latest episodes of an alert, latest first; at most [`EPISODES`].
    ///
    /// # Errors
    /// The storage failed.
    pub fn episodes_of(&self, fingerprint: Fingerprint) -> Result<Vec<Episode>, StoreError> {
        let start = fingerprint.0.to_be_bytes();
        let rows = self.cluster.rows(Space::Episode, &start, EPISODES)?;
        let own = rows.iter().take_while(|(key, ..)| key.starts_with(&start));
        Ok(own.filter_map(|(_, _, bytes)| decode(bytes, "episode")).collect())
    }

    /// Pending deliveries, oldest first, so that the newest is popped first.
    fn pending(&self, before: Option<DeliveryId>) -> Result<Vec<Receipt>, StoreError> {
        let rows = self.cluster.rows(Space::Delivery, &[], SCANNED)?;
        let deliveries = rows
            .iter()
            .filter_map(|(_, _, bytes)| decode::<Delivery>(bytes, "delivery"))
            // An edit of a sent message already has a receipt.
            .filter(|delivery| delivery.changes.is_none())
            .filter(|delivery| before.is_none_or(|before| delivery.id < before));
        deliveries.map(|delivery| self.pending_receipt(&delivery)).collect()
    }

    fn pending_receipt(&self, delivery: &Delivery) -> Result<Receipt, StoreError> {
        let episodes = episodes(&*self.cluster, delivery)?;
        let waits = delivery.person.as_deref().filter(|_| delivery.is_delayed());
        let waits = waits.and_then(|person| Some((&person.contact, person.quiet_until?)));
        let why = waits.map(|(contact, until)| format!("quiet hours of {contact} until {until}"));
        Ok(Receipt::of(delivery, &episodes, State::Pending, why.unwrap_or_default()))
    }
}

impl Page {
    /// Adds the receipt if it matches the filter. Returns whether the page is full.
    fn add(&mut self, filter: &Filter, receipt: Receipt, limit: usize) -> bool {
        if !filter.matches(&receipt) {
            return false;
        }
        let id = receipt.id;
        self.receipts.push(receipt);
        let full = self.receipts.len() >= limit;
        if full {
            self.next = Some(id);
        }
        full
    }
}

/// The episodes of a delivery's alerts, except those that retention has deleted.
pub(super) fn episodes(rows: &dyn Rows, delivery: &Delivery) -> Result<Vec<Episode>, StoreError> {
    let read = |item: &_| crate::record::episode::read_episode(rows, *item).transpose();
    delivery.items.iter().filter_map(read).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_subscribers_receipt_is_not_routed_and_hides_the_address_from_confined_clients() {
        let row = json!({"v": 1, "id": DeliveryId::new(UnixMs(1), 1), "created": UnixMs(1),
            "receiver": "subscriber/ann", "channel": "mail", "to": "a@h", "person": {"contact": "ann"},
            "about": "firing", "state": "failed", "reason": "550 <a@h>", "n_attempts": 0, "attempts": [],
            "alerts": [{"fingerprint": Fingerprint(1), "episode": 1, "status": "firing", "labels": {}}]});
        let receipt: Receipt = serde_json::from_value(row).unwrap();
        assert!(!Filter::routed(Fingerprint(1)).matches(&receipt));
        assert_eq!(receipt.clone().masked(&Projects::All), receipt);
        let masked = receipt.masked(&Projects::only(["shop"]));
        assert_eq!((&*masked.to, &*masked.reason), ("ann", "550 <ann>"));
    }
}
