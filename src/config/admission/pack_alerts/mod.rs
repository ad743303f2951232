//! A pack's alerts are added with the first monitor of its kind, however that was declared.
//!
//! The leader compares monitors with rule groups ([`Keeper`]). Not every monitor passes admission (an agent enrols by
//! itself), and its author may have no right to write shared rules. A row for each pack says why rules are absent, so
//! that they are added only once. Releases that do not know these rows leave them alone.
//!
//! Which monitors a pack's alert then leaves out is decided for each of them, in `render::exemptions`.

mod imports;
mod keeper;
#[cfg(test)]
mod tests;

pub use imports::{admit_packs, offer_for_import, replace_packs};
pub use keeper::{Keeper, expected};

use crate::{Expect, Put, Request, recipients::supposed};
use bytes::Bytes;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    level::MONITOR_LEVEL,
    resource::{Declared, Key},
    spec::Fallback,
};
use watchkeep_pack::{
    MONITOR_KINDS, PACK, Pack, Packs, PacksInUse, SERVICE, requests::REQUESTS, set_fallback,
};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

/// The stored state of a pack's rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Record {
    /// They exist.
    Added,
    /// Its monitors existed before an upgrade, or were imported with rules below level 8. This state ends with the last of
    /// those monitors and of their sources.
    Offered,
    /// The same from level 8 on, where monitors that are added after this time get the rules.
    OfferedUntil(UnixMs),
    /// They were deleted while they had monitors. This ends only when a user adds them again.
    Deleted,
}

impl Record {
    fn text(self) -> String {
        match self {
            Self::Added => "added".to_owned(),
            Self::Offered => "offered".to_owned(),
            Self::OfferedUntil(at) => format!("offered {at}"),
            Self::Deleted => "deleted".to_owned(),
        }
    }

    fn read(store: &Store, pack: &Pack) -> Result<Option<Self>, StoreError> {
        let Some((_, row)) = store.row(Space::Cluster, &key(pack))? else { return Ok(None) };
        let text = String::from_utf8_lossy(&row);
        let until = text.strip_prefix("offered ").and_then(|it| UnixMs::parse(it).ok());
        let mut plain = [Self::Added, Self::Offered, Self::Deleted].into_iter();
        Ok(until.map(Self::OfferedUntil).or_else(|| plain.find(|it| text == it.text())))
    }

    /// The change that stores it.
    #[must_use]
    pub fn put(self, pack: &Pack) -> Change {
        Change::PutRow(Space::Cluster, key(pack), self.text().into())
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

/// Takes a pack's shared alerts out of the objects of a new service if they are absent on purpose, or are not for
/// the older monitors. Returns whether it did.
///
/// # Errors
/// The store cannot be read.
pub fn withhold(store: &Store, pack: &Pack, puts: &mut Vec<Put>) -> Result<bool, StoreError> {
    let record = Record::read(store, pack)?;
    let state = store.state();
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
    let is_packs = |it: &Declared| {
        pack.is_single()
            || !it.labels.contains_key(SERVICE) && state.get(it.kind, it.name.as_str()).is_none()
    };
    for put in puts.iter_mut().filter(|it| is_packs(&it.declared)) {
        set_fallback(&mut put.declared, Fallback::default(), &state);
    }
    Ok(is_withheld)
}

/// A file or a client that does not know these fields must not change who gets a pack's alerts.
pub(crate) fn keep_omitted(state: &DeclaredState, group: &mut Declared) {
    let Some(spec) = group.spec.as_object_mut().filter(|_| group.kind == Kind::RuleGroup) else {
        return;
    };
    for field in ["fallback", "replaces_packs"] {
        if let Some(stored) =
            state.get(group.kind, group.name.as_str()).and_then(|it| it.spec.get(field))
        {
            spec.entry(field).or_insert_with(|| stored.clone());
        }
        spec.retain(|name, value| name != field || !value.is_null());
    }
}

/// A pack's shared objects come with its first monitor and go with its last. An undo of either leaves them as they are
/// if the pack has got other monitors since.
pub(crate) fn keep_shared(state: &DeclaredState, undo: &mut Request) {
    let mut kinds = undo
        .puts
        .iter()
        .map(|it| it.declared.kind)
        .chain(undo.deletes.iter().map(|it| it.key.kind));
    if !kinds.any(|kind| MONITOR_KINDS.contains(&kind)) {
        return;
    }
    let pack_of = |key: &Key| {
        let labels = &state.get(key.kind, key.name.as_str())?.labels;
        let pack = labels.get(PACK).filter(|_| !MONITOR_KINDS.contains(&key.kind))?;
        (!labels.contains_key(SERVICE) || Packs::of(state).get(pack)?.is_single()).then_some(pack)
    };
    undo.puts.retain(|put| put.expect != Expect::Absent || pack_of(&put.key()).is_none());
    let (shared, others): (Vec<_>, Vec<_>) =
        std::mem::take(&mut undo.deletes).into_iter().partition(|it| pack_of(&it.key).is_some());
    undo.deletes = others;
    let in_use = PacksInUse::of(&supposed(state, undo));
    undo.deletes.extend(
        shared
            .into_iter()
            .filter(|it| pack_of(&it.key).is_some_and(|pack| !in_use.0.contains_key(pack))),
    );
}

/// The rows for a cluster that is upgraded: its monitors get no alerts that they did not have.
pub(crate) fn offer_for_existing(state: &DeclaredState) -> Vec<Change> {
    let record = |pack: &Pack| match pack.rule_groups(state).next() {
        Some(_) => Record::Added.put(pack),
        None => Record::Offered.put(pack),
    };
    PacksInUse::of(state).0.values().map(|pack| record(pack)).collect()
}

/// The same for the packs that only the label `job` of a target names.
pub(crate) fn offer_for_relabelled(state: &DeclaredState) -> Vec<Change> {
    let packs = Packs::of(state);
    let objects = MONITOR_KINDS.into_iter().flat_map(|kind| state.of(kind));
    let by_name = packs.in_use(objects.map(|it| (it.kind, &*it.spec)));
    let in_use = PacksInUse::of(state);
    let by_label = in_use.0.values().filter(|it| !by_name.contains_key(it.name.as_str()));
    by_label.map(|pack| Record::Offered.put(pack)).collect()
}

/// The same for the alerts about requests.
pub(crate) fn offer_requests(state: &DeclaredState) -> Option<Change> {
    PacksInUse::of(state).0.get(REQUESTS).map(|pack| Record::Offered.put(pack))
}

const fn decides_by_monitor(state: &DeclaredState) -> bool {
    state.meta.feature_level >= MONITOR_LEVEL
}
