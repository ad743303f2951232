//! A pack's alerts are added with the first monitor of its kind, however that was declared.
//!
//! The leader compares monitors with rule groups ([`Keeper`]). Not every monitor passes admission (an agent enrols by
//! itself), and its author may have no right to write shared rules. A row for each pack says why rules are absent, so
//! that they are added only once. Releases that do not know these rows leave them alone.

mod keeper;
#[cfg(test)]
mod tests;

pub use keeper::Keeper;

use crate::Put;
use bytes::Bytes;
use watchkeep_model::{Kind, cluster::DeclaredState};
use watchkeep_pack::{Pack, Packs, PacksInUse, SERVICE};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

/// The stored state of a pack's rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Record {
    /// They exist.
    Added,
    /// Its monitors existed earlier, or came with their own rules. This state ends with the last of those monitors
    /// and of their sources.
    Offered,
    /// They were deleted while they had monitors. This ends only when a user adds them again.
    Deleted,
}

impl Record {
    const fn as_str(self) -> &'static str {
        match self {
            Self::Added => "added",
            Self::Offered => "offered",
            Self::Deleted => "deleted",
        }
    }

    fn read(store: &Store, pack: &Pack) -> Result<Option<Self>, StoreError> {
        let Some((_, row)) = store.row(Space::Cluster, &key(pack))? else { return Ok(None) };
        let mut all = [Self::Added, Self::Offered, Self::Deleted].into_iter();
        Ok(all.find(|it| row == it.as_str()))
    }

    /// The change that stores it.
    #[must_use]
    pub fn put(self, pack: &Pack) -> Change {
        Change::PutRow(Space::Cluster, key(pack), self.as_str().into())
    }

    /// The change after which the next monitor of the pack is its first again.
    #[must_use]
    pub fn remove(pack: &Pack) -> Change {
        Change::DeleteRow(Space::Cluster, key(pack))
    }
}

fn key(pack: &Pack) -> Bytes {
    format!("pack_alerts/{}", pack.name).into()
}

/// Takes a pack's shared alerts out of the objects of a new service if they are absent on purpose. Returns whether
/// they are.
///
/// # Errors
/// The store cannot be read.
pub fn withhold(store: &Store, pack: &Pack, puts: &mut Vec<Put>) -> Result<bool, StoreError> {
    let (record, state) = (Record::read(store, pack)?, store.state());
    let has_monitors = || PacksInUse::of(&state).0.contains_key(pack.name.as_str());
    let is_withheld = !pack.is_single()
        && pack.rule_groups(&state).next().is_none()
        && record.is_some_and(|record| record == Record::Deleted || has_monitors());
    if is_withheld {
        puts.retain(|put| {
            put.declared.labels.contains_key(SERVICE)
                || !matches!(put.declared.kind, Kind::RuleGroup | Kind::Inhibition)
        });
    }
    Ok(is_withheld)
}

/// The rows for a cluster that is upgraded: its monitors get no alerts that they did not have.
pub(crate) fn offer_for_existing(state: &DeclaredState) -> Vec<Change> {
    let record = |pack: &Pack| match pack.rule_groups(state).next() {
        Some(_) => Record::Added.put(pack),
        None => Record::Offered.put(pack),
    };
    PacksInUse::of(state).0.values().map(|pack| record(pack)).collect()
}

/// The rows for an import: if it has alerting rules, its monitors get no others.
///
/// # Errors
/// The store cannot be read.
pub fn offer_for_import(store: &Store, puts: &[Put]) -> Result<Vec<Change>, StoreError> {
    let objects = || puts.iter().map(|put| (put.declared.kind, &put.declared.spec));
    let groups = objects().filter(|(kind, _)| *kind == Kind::RuleGroup);
    let mut rules = groups.filter_map(|(_, spec)| spec["rules"].as_array()).flatten();
    let mut rows = Vec::new();
    if rules.any(|rule| rule["alert"].is_string()) {
        // A source has no targets yet, but names their job as they will.
        let monitors = objects()
            .map(|(kind, spec)| (if kind == Kind::Source { Kind::Target } else { kind }, spec));
        for pack in Packs::of(&store.state()).in_use(monitors).into_values() {
            rows.extend(Record::read(store, pack)?.is_none().then(|| Record::Offered.put(pack)));
        }
    }
    Ok(rows)
}
