//! The labels that a monitor had before its recent edits, from the history of changes.
//!
//! Until the recorder has passed an edit, the time before it is only in Prometheus, under the old labels.

use crate::monitor::{Catalog, Entry};
use std::{
    collections::{HashMap, HashSet, hash_map},
    sync::{Arc, Mutex, PoisonError},
};
use watchkeep_model::{
    Kind, Resource, Revision, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    monitor::{self, IDENTITY, Monitor},
};
use watchkeep_pack::Packs;
use watchkeep_store::{Store, StoreError};

/// How many writes of a monitor's object are followed back.
const MAX_WRITES: usize = 16;

/// The monitor of `state` that an alert from `since` was about, before an edit gave that monitor other labels.
///
/// # Errors
/// The history cannot be read.
pub fn former_owner(
    store: &Store,
    state: &DeclaredState,
    alert: &Labels,
    since: UnixMs,
) -> Result<Option<Arc<Monitor>>, StoreError> {
    let mut lineage = Lineage::new(store, since);
    for entry in &Catalog::cached(state).entries {
        if lineage.versions(entry)?.iter().any(|it| it.entry.monitor.owns(alert)) {
            return Ok(Some(Arc::clone(&entry.monitor)));
        }
    }
    Ok(None)
}

/// A monitor as it was before an edit that gave it other series.
pub(super) struct Version {
    pub(super) entry: Entry,
    pub(super) until: UnixMs,
}

/// A monitor just before one write.
struct Previous {
    entry: Entry,
    source: Arc<Resource>,
}

/// The writes that are known to have only added objects. Without it, each page would decode a large import again.
#[derive(Default)]
struct Additions(Mutex<HashSet<Revision>>);

pub(super) struct Lineage<'s> {
    store: &'s Store,
    state: Arc<DeclaredState>,
    /// Earlier edits are left out.
    since: UnixMs,
    /// By id. One write can change thousands of monitors.
    by_write: HashMap<Revision, HashMap<String, Previous>>,
}

impl<'s> Lineage<'s> {
    pub(super) fn new(store: &'s Store, since: UnixMs) -> Self {
        Self { store, state: store.state(), since, by_write: HashMap::new() }
    }

    /// The oldest first.
    pub(super) fn versions(&mut self, current: &Entry) -> Result<Vec<Version>, StoreError> {
        let Monitor { id, source: key, .. } = &*current.monitor;
        let mut versions: Vec<Version> = Vec::new();
        let mut source =
            self.state.resources.get(&key.kind).and_then(|it| it.get(&key.name)).cloned();
        for _ in 0..MAX_WRITES {
            let Some(written) = source.filter(|it| it.updated >= self.since) else { break };
            let Some(previous) = self.before(written.revision)?.get(id) else { break };
            let next = &versions.last().map_or(current, |it| &it.entry).monitor;
            if IDENTITY.iter().any(|name| previous.entry.monitor.label(name) != next.label(name)) {
                let entry =
                    Entry { maintenances: current.maintenances.clone(), ..previous.entry.clone() };
                versions.push(Version { entry, until: written.updated });
            }
            source = Some(Arc::clone(&previous.source));
        }
        versions.reverse();
        Ok(versions)
    }

    fn before(&mut self, write: Revision) -> Result<&HashMap<String, Previous>, StoreError> {
        let vacant = match self.by_write.entry(write) {
            hash_map::Entry::Occupied(known) => return Ok(known.into_mut()),
            hash_map::Entry::Vacant(vacant) => vacant,
        };
        // What a write did never changes. The kinds only keep the set from growing for ever.
        let shared = self.state.cached(&[Kind::Host, Kind::Target], |_| Additions::default());
        let additions = || shared.0.lock().unwrap_or_else(PoisonError::into_inner);
        if additions().contains(&write) {
            return Ok(vacant.insert(HashMap::new()));
        }
        let replaced: Vec<_> =
            self.store.history_of(write)?.into_iter().filter_map(|it| it.before).collect();
        if replaced.is_empty() {
            additions().insert(write);
            return Ok(vacant.insert(HashMap::new()));
        }
        let mut past = DeclaredState::clone(&self.state);
        for object in &replaced {
            past.resources
                .entry(object.kind)
                .or_default()
                .insert(object.name.clone(), Arc::clone(object));
        }
        let packs = Packs::of(&past);
        let mut by_id = HashMap::new();
        for source in replaced {
            for monitor in monitor::of_source(&past, &source.key()) {
                let entry = Entry::of(Arc::new(monitor), &past, &packs);
                by_id.insert(
                    entry.monitor.id.clone(),
                    Previous { entry, source: Arc::clone(&source) },
                );
            }
        }
        Ok(vacant.insert(by_id))
    }
}
