//! The rows of [`Space::Availability`].
//!
//! | key | value |
//! | --- | --- |
//! | `imported` | when history was last imported, until it is read |
//! | `o`, the monitor's id | see [`super::owners`] |
//! | `p`, the page, the hashes of the monitor's project, series and id | see [`super::page`] |
//! | `rescan` | from when the metrics are read again, after an import or a missing source |
//! | `watermark` | the time up to which the pages are complete |

use super::{
    KEPT_MS,
    lineage::{Lineage, Version},
    owners::{self, Owner},
    page::Page,
    spans::{Span, fill},
};
use crate::monitor::Entry;
use bytes::Bytes;
use std::collections::BTreeMap;
use watchkeep_model::{
    Revision, UnixMs,
    fingerprint::Fingerprint,
    label::Labels,
    maintenance::Window,
    monitor::{IDENTITY, Monitor},
};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

const SPACE: Space = Space::Availability;
pub(super) const WATERMARK: &str = "watermark";
pub(super) const IMPORTED: &str = "imported";
pub(super) const RESCAN: &str = "rescan";
/// The length of the key of a monitor's page.
pub const KEY_BYTES: usize = 27;
const ID_BYTES: usize = 8;

/// A row that holds a time.
#[derive(Debug, Clone, Copy)]
pub(super) struct Mark {
    name: &'static str,
    revision: Option<Revision>,
    pub(super) at: Option<UnixMs>,
}

impl Mark {
    pub(super) fn read(store: &Store, name: &'static str) -> Result<Self, StoreError> {
        let (revision, row) = store.row(SPACE, name.as_bytes())?.unzip();
        let at = row.and_then(|row| Some(UnixMs(u64::from_be_bytes(*row.first_chunk::<8>()?))));
        Ok(Self { name, revision, at })
    }

    pub(super) fn unchanged(self) -> Precondition {
        Precondition::Row(SPACE, self.name.into(), self.revision)
    }
}

pub(super) fn set(name: &'static str, at: Option<UnixMs>) -> Change {
    match at {
        Some(at) => Change::PutRow(SPACE, name.into(), at.0.to_be_bytes().to_vec().into()),
        None => Change::DeleteRow(SPACE, name.into()),
    }
}

fn prefix(page: Page) -> Vec<u8> {
    std::iter::once(b'p').chain(page.0.to_be_bytes()).collect()
}

/// The project has a hash of its own, so that no choice of labels leads to the rows of another.
pub(super) fn owner(monitor: &Monitor) -> Owner {
    let one = |value: &str| Labels::from([(String::new(), value.to_owned())]);
    let series =
        Labels::from(IDENTITY.map(|name| (name.to_owned(), monitor.label(name).to_owned())));
    let hashes = [one(monitor.project()), series, one(&monitor.id)]
        .map(|it| Fingerprint::of(&it).0.to_be_bytes());
    std::array::from_fn(|at| hashes.as_flattened()[at])
}

pub(super) fn key(page: Page, owner: Owner) -> Bytes {
    prefix(page).into_iter().chain(owner).collect()
}

fn owners_key(entry: &Entry) -> Bytes {
    format!("o{}", entry.monitor.id).into()
}

fn owners_of(versions: &[Version]) -> Vec<Owner> {
    versions.iter().map(|it| owner(&it.entry.monitor)).collect()
}

pub(super) fn former_owners(
    store: &Store,
    entry: &Entry,
    recent: &[Version],
) -> Result<Vec<Owner>, StoreError> {
    let row = store.row(SPACE, &owners_key(entry))?.map(|it| it.1).unwrap_or_default();
    Ok(owners::former(&row, entry.created, &owners_of(recent), owner(&entry.monitor)))
}

/// The changes that note the owner of each monitor, and with `prunes` forget those of removed monitors.
pub(super) fn note_owners(
    store: &Store,
    current: &[Entry],
    watermark: UnixMs,
    prunes: bool,
) -> Result<Vec<Change>, StoreError> {
    let mut stored = starting_with(store, b"o")?;
    let mut changes = Vec::new();
    let mut lineage = Lineage::new(store, watermark);
    for entry in current {
        let recent = owners_of(&lineage.versions(entry)?);
        let key = owners_key(entry);
        let old = stored.remove(&key).unwrap_or_default();
        let row = Bytes::from(owners::updated(&old, entry.created, &recent, owner(&entry.monitor)));
        if row != old {
            changes.push(Change::PutRow(SPACE, key, row));
        }
    }
    if prunes {
        changes.extend(stored.into_keys().map(|key| Change::DeleteRow(SPACE, key)));
    }
    Ok(changes)
}

fn starting_with(store: &Store, prefix: &[u8]) -> Result<BTreeMap<Bytes, Bytes>, StoreError> {
    let mut found = BTreeMap::new();
    let mut start = prefix.to_vec();
    loop {
        let limit = found.len() + 2;
        let mut rows = store.rows(SPACE, &start, limit)?;
        rows.retain(|(key, ..)| key.starts_with(prefix));
        let next = rows
            .get(limit - 1)
            .map(|(key, ..)| key.iter().copied().chain([0]).collect::<Vec<u8>>());
        found.extend(rows.into_iter().map(|(key, _, row)| (key, row)));
        let Some(next) = next else { return Ok(found) };
        start = next;
    }
}

/// The pages of a monitor that `recorded` touches, up to `watermark`.
pub(super) fn spans(
    store: &Store,
    monitor: &Monitor,
    former: &[Owner],
    recorded: Window,
    watermark: UnixMs,
) -> Result<Vec<Span>, StoreError> {
    let mut all = Vec::new();
    let current = owner(monitor);
    for page in Page::all(recorded) {
        let own = key(page, current);
        // As in Prometheus, it continues the same series of an object with another name, unless it has a twin.
        let shared = if monitor.distinct.is_empty() { KEY_BYTES - ID_BYTES } else { KEY_BYTES };
        let mut rows = starting_with(store, &own[..shared])?;
        let mut spans = page.decode(&rows.remove(&own).unwrap_or_default(), watermark);
        for earlier in former {
            if let Some((_, row)) = store.row(SPACE, &key(page, *earlier))? {
                fill(&mut spans, &page.decode(&row, watermark));
            }
        }
        rows.values().for_each(|row| fill(&mut spans, &page.decode(row, watermark)));
        all.append(&mut spans);
    }
    Ok(all)
}

/// The changes that add `measured` to a page while the watermark moves from `before` to `after`.
pub(super) fn extend(
    store: &Store,
    page: Page,
    mut measured: BTreeMap<Bytes, Vec<Span>>,
    (before, after): (UnixMs, UnixMs),
    midnight: impl Fn(UnixMs) -> UnixMs,
) -> Result<Vec<Change>, StoreError> {
    let stored = starting_with(store, &prefix(page))?;
    // The last span of a monitor that is gone must not grow with the watermark.
    for key in stored.keys() {
        measured.entry(key.clone()).or_default();
    }
    let changes = measured.into_iter().filter_map(|(key, new)| {
        let old = stored.get(&key).cloned().unwrap_or_default();
        let mut spans = page.decode(&old, before);
        fill(&mut spans, &new);
        let row = Bytes::from(page.encode(spans, after, &midnight));
        (row != old).then_some(Change::PutRow(SPACE, key, row))
    });
    Ok(changes.collect())
}

/// The changes that delete the oldest page, if all of it has expired.
pub(super) fn prune(store: &Store, watermark: UnixMs) -> Result<Vec<Change>, StoreError> {
    let kept = prefix(Page::at(UnixMs(watermark.0.saturating_sub(KEPT_MS))));
    let oldest = store.rows(SPACE, b"p", 1)?.pop().filter(|(key, ..)| key[..] < kept[..]);
    let Some((key, ..)) = oldest else { return Ok(Vec::new()) };
    let expired = starting_with(store, &key[..kept.len()])?;
    Ok(expired.into_keys().map(|key| Change::DeleteRow(SPACE, key)).collect())
}
