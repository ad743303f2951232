//! The episodes that one write is about: read from the store, changed in memory, and written back on condition that
//! the rows have not changed.

use crate::{
    cluster::{Rows, Writes, decode, encode},
    record::episode::{Episode, Span, episode_key},
};
use std::collections::BTreeMap;
use watchkeep_channel::{
    alert::{Alert, Fingerprint},
    message::Item,
};
use watchkeep_model::{Revision, UnixMs};
use watchkeep_observe::rules::log::tracked;
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

#[derive(Debug, Clone)]
struct Entry {
    episode: Episode,
    /// `None` if it is not in the store yet.
    revision: Option<Revision>,
    is_changed: bool,
}

impl Entry {
    fn condition(&self) -> Precondition {
        Precondition::Row(Space::Episode, episode_key(self.episode.item()), self.revision)
    }
}

#[derive(Debug, Default)]
pub(crate) struct EpisodeBatch {
    latest: BTreeMap<Fingerprint, Entry>,
    /// Episodes that were followed by another within this batch.
    earlier: Vec<Entry>,
    /// From the table of firings, for the episodes that begin.
    failing_since: BTreeMap<Fingerprint, UnixMs>,
}

impl EpisodeBatch {
    /// Reads the latest episode of an alert, unless the batch has it. A damaged row counts as none.
    pub(crate) fn load(&mut self, rows: &dyn Rows, alert: Fingerprint) -> Result<(), StoreError> {
        if self.latest.contains_key(&alert) {
            return Ok(());
        }
        let firing = tracked(|space, key| rows.row(space, key), alert)?;
        self.failing_since.extend(firing.map(|it| (alert, it.failing_since())));
        let start = alert.0.to_be_bytes();
        let row =
            rows.rows(Space::Episode, &start, 1)?.pop().filter(|(key, ..)| key.starts_with(&start));
        if let Some((_, revision, bytes)) = row
            && let Some(episode) = decode(&bytes, "episode")
        {
            self.latest
                .insert(alert, Entry { episode, revision: Some(revision), is_changed: false });
        }
        Ok(())
    }

    pub(crate) fn latest(&self, alert: Fingerprint) -> Option<&Episode> {
        self.latest.get(&alert).map(|entry| &entry.episode)
    }

    pub(crate) fn get(&self, item: Item) -> Option<&Episode> {
        let all = self.latest.get(&item.fingerprint).into_iter().chain(&self.earlier);
        all.map(|entry| &entry.episode).find(|episode| episode.item() == item)
    }

    /// Changes the latest episode of an alert, if it has one.
    pub(crate) fn update(&mut self, alert: Fingerprint, change: impl FnOnce(&mut Episode)) {
        if let Some(entry) = self.latest.get_mut(&alert) {
            change(&mut entry.episode);
            entry.is_changed = true;
        }
    }

    /// Sets the span of the latest episode, or begins a new one if the span has another number.
    pub(crate) fn put_span(&mut self, span: Span, alert: &Alert) {
        match self.latest.get_mut(&alert.fingerprint) {
            Some(entry) if entry.episode.span.number == span.number => {
                entry.is_changed |= entry.episode.span != span;
                entry.episode.span = span;
            }
            _ => {
                let since = self.failing_since.get(&alert.fingerprint).copied();
                let failing_since =
                    since.filter(|at| span.floor <= Some(*at) && *at < span.starts_at);
                let episode = Episode { failing_since, ..Episode::new(span, alert.clone()) };
                let new = Entry { episode, revision: None, is_changed: true };
                self.earlier.extend(self.latest.insert(alert.fingerprint, new));
            }
        }
    }

    fn entries(&self, is_changed: bool) -> impl Iterator<Item = &Entry> {
        self.earlier
            .iter()
            .chain(self.latest.values())
            .filter(move |it| it.is_changed == is_changed)
    }

    /// The conditions that the episodes which were only read are still the same.
    pub(crate) fn unchanged(&self) -> impl Iterator<Item = Precondition> {
        self.entries(false).map(Entry::condition)
    }

    /// Empty if nothing has changed.
    pub(crate) fn changes(&self) -> Writes {
        let put = |it: &Episode| Change::PutRow(Space::Episode, episode_key(it.item()), encode(it));
        self.entries(true).map(|entry| (entry.condition(), put(&entry.episode))).unzip()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        cluster::Cluster as _,
        flow_tests::declared,
        record::episode::latest_episode,
        testing::decisions::{Decisions, at, x},
    };
    use std::time::Duration;
    use watchkeep_observe::rules::{State, track::TrackedAlert};

    #[tokio::test]
    async fn an_episode_keeps_the_first_failed_check_of_its_own_firing() {
        let decisions = Decisions::new(declared(&[]));
        let row = TrackedAlert::new(BTreeMap::new(), "g".to_owned(), State::Pending, at(1));
        let key = [&b"s"[..], &x().0.to_be_bytes()[..]].concat();
        let put = Change::PutRow(Space::AlertState, key.into(), encode(&row));
        decisions.0.write("test", Vec::new(), vec![put], Duration::from_secs(1)).await.unwrap();
        let latest = || latest_episode(&*decisions.0, x()).unwrap().unwrap();
        decisions.post("firing", 3, 3).await;
        assert_eq!((latest().failing_since, latest().span.starts_at), (Some(at(1)), at(3)));
        decisions.post("resolved", 3, 5).await;
        decisions.post("firing", 30, 30).await;
        assert_eq!(latest().failing_since, None);
    }
}
