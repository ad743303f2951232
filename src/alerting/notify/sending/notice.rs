//! Watchkeep's own messages through the queue, each in the language of its channel.

use super::push::{self, NoticeText, Push};
use crate::{
    audience::{destination::Destination, language},
    cluster::{Rows, encode},
    record::episode::{episode_key, expiry, latest_episode},
};
use watchkeep_channel::alert::{Fingerprint, Severity};
use watchkeep_model::{UnixMs, cluster::DeclaredState, language::Language};
use watchkeep_store::{
    StoreError,
    command::{Change, Space},
};
use watchkeep_text::LANGUAGES;

pub(crate) struct Notice<'a> {
    pub(crate) receiver: &'a str,
    pub(crate) destinations: &'a [Destination],
    pub(crate) text: &'a dyn Fn(Language) -> NoticeText,
    pub(crate) link: Option<String>,
    /// Its people see the receipts.
    pub(crate) project: Option<&'a str>,
    /// Makes its episodes findable by [`fingerprint`].
    pub(crate) key: Option<&'a str>,
}

pub(crate) fn fingerprint(key: &str, language: Language) -> Fingerprint {
    // No account has an empty name, so no program's key can collide with ours.
    push::id("", Some(&format!("{key}/{language:?}")), UnixMs(0))
}

/// Whether a notice with this key was queued in the last `ms`.
pub(crate) fn was_sent_within(
    rows: &dyn Rows,
    key: &str,
    ms: u64,
    now: UnixMs,
) -> Result<bool, StoreError> {
    for language in LANGUAGES {
        let latest = latest_episode(rows, fingerprint(key, language))?;
        if latest.is_some_and(|it| now.since(it.span.starts_at) < ms) {
            return Ok(true);
        }
    }
    Ok(false)
}

impl Notice<'_> {
    /// An episode for each language in use, and a delivery for each destination.
    pub(crate) fn rows(&self, state: &DeclaredState, now: UnixMs) -> Vec<Change> {
        let mut changes = Vec::new();
        for language in LANGUAGES {
            let reads = |destination: &&Destination| {
                language::of_message(state, self.receiver, &destination.channel) == language
            };
            let readers: Vec<&Destination> = self.destinations.iter().filter(reads).collect();
            if readers.is_empty() {
                continue;
            }
            let NoticeText { title, text } = (self.text)(language);
            let push = Push {
                receiver: self.receiver.to_owned(),
                title,
                text,
                severity: "warning",
                links: self.link.iter().map(|url| (String::new(), url.clone())).collect(),
                sender: String::new(),
                key: None,
            };
            let mut episode = push::episode(state, &push, now);
            let alert = &mut episode.alert;
            alert.labels.remove("sender");
            alert.labels.extend(self.project.map(|name| ("project".to_owned(), name.to_owned())));
            if let Some(key) = self.key {
                alert.fingerprint = fingerprint(key, language);
            }
            let item = episode.item();
            let expires_at = expiry(&episode.alert, now);
            changes.push(Change::PutRow(Space::Episode, episode_key(item), encode(&episode)));
            for destination in readers {
                let mut delivery = destination.delivery(self.receiver, vec![item], now);
                delivery.expires_at = expires_at;
                let delivery = destination.in_person(delivery, Severity::Warning);
                changes.push(Change::PutRow(Space::Delivery, delivery.id.key(), encode(&delivery)));
            }
        }
        changes
    }
}
