//! Monitors that were removed during a period, from the history of changes. Their series are still in Prometheus.

use super::{Catalog, Observation};
use std::{collections::HashSet, sync::Arc};
use watchkeep_model::{
    Kind, UnixMs, cluster::DeclaredState, monitor::IDENTITY, resource::Declared,
};
use watchkeep_pack::MONITOR_KINDS;
use watchkeep_store::{HistoryEntry, Store, StoreError};

impl Observation {
    /// An observation of the monitors that `state` no longer has, because they were deleted or got another address or
    /// project. Of an object that changed several times since `since`, the first and the last version count. Blocking.
    ///
    /// # Errors
    /// The store cannot be read.
    pub fn of_removed(
        &self,
        store: &Store,
        state: &DeclaredState,
        since: UnixMs,
    ) -> Result<Self, StoreError> {
        let is_relevant = |it: &HistoryEntry| {
            it.at >= since && (MONITOR_KINDS.contains(&it.key.kind) || it.key.kind == Kind::Project)
        };
        let (changes, _) = store.history_where(None, usize::MAX, is_relevant)?;
        let versions = changes.iter().filter_map(|it| it.before.as_ref()).map(|it| Declared {
            kind: it.kind,
            name: it.name.clone(),
            labels: it.labels.clone(),
            spec: (*it.spec).clone(),
        });
        let catalog = removed(&self.catalog, state, &versions.collect::<Vec<_>>());
        Ok(Self { catalog: Arc::new(catalog), ..self.clone() })
    }
}

/// `versions` are the newest first.
fn removed(current: &Catalog, state: &DeclaredState, versions: &[Declared]) -> Catalog {
    if versions.is_empty() {
        return Catalog::default();
    }
    let with = |versions: &mut dyn Iterator<Item = &Declared>| {
        let mut past = state.clone();
        versions.for_each(|it| past.suppose(it));
        Catalog::of(&past)
    };
    let mut latest = with(&mut versions.iter().rev());
    let earliest = with(&mut versions.iter());
    let identity = |entry: &super::Entry| IDENTITY.map(|name| entry.monitor.label(name).to_owned());
    let mut known: HashSet<_> = current.entries.iter().map(identity).collect();
    let entries = std::mem::take(&mut latest.entries).into_iter().chain(earliest.entries);
    latest.with_entries(entries.filter(|it| known.insert(identity(it))).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    #[test]
    fn a_deleted_monitor_and_an_old_address_are_found_and_a_renamed_one_is_not() {
        let version = |name: &str, title: &str, address: &str| Declared {
            kind: Kind::Target,
            name: name.parse().unwrap(),
            labels: Default::default(),
            spec: json!({"title": title, "job": "web", "project": "shop", "targets": [address]}),
        };
        let mut state = fixture::empty();
        state.suppose(&version("moved", "Moved", "new:80"));
        state.suppose(&version("renamed", "After", "a:80"));
        let versions = [
            version("gone", "Gone", "b:80"),
            version("gone", "Gone", "typo:80"),
            version("moved", "Moved", "old:80"),
            version("renamed", "Before", "a:80"),
        ];
        let found = removed(&Catalog::of(&state), &state, &versions);
        let found: Vec<_> = found.entries.iter().map(|it| it.monitor.address.as_str()).collect();
        assert_eq!(found, ["b:80", "old:80", "typo:80"]);
    }
}
