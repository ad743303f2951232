//! Finds each monitor's predecessor. Nothing is guessed within a list: an address that replaces one of several may be
//! another service, unless the request gives it the old id.

use super::{Candidate, FIELD, KINDS};
use std::{
    collections::{HashMap, HashSet},
    hash::Hash,
};
use watchkeep_model::{
    Kind, address_login::without_login, cluster::DeclaredState, monitor::Monitor, resource::Key,
};

#[derive(Clone)]
pub(super) struct Pair<'m> {
    pub(super) old: &'m Monitor,
    /// The stored object or the request says so. Otherwise it was inferred.
    pub(super) is_by_id: bool,
}

struct Pairing<'o, 'n> {
    /// Those without a successor so far.
    old: Vec<&'o Monitor>,
    new: &'n [Candidate],
    pairs: Vec<Option<Pair<'o>>>,
}

/// For each of `new`.
pub(super) fn find<'o>(
    before: &DeclaredState,
    after: &DeclaredState,
    old: &'o [Monitor],
    new: &[Candidate],
) -> Vec<Option<Pair<'o>>> {
    let mut pairing = Pairing { old: old.iter().collect(), new, pairs: vec![None; new.len()] };

    let stored_id = |it: &Candidate| {
        let Key { kind, name } = &it.monitor.source;
        let stored = before.get(*kind, name.as_str()).filter(|_| it.is_written)?;
        stored.spec[FIELD][&it.monitor.id].as_str().map(str::to_owned)
    };
    pairing.by_id(stored_id);
    // Unchanged monitors come before supplied ids, which must not take theirs.
    let addresses: HashMap<&str, &str> =
        old.iter().map(|it| (it.id.as_str(), it.address.as_str())).collect();
    pairing.by_id(|it| {
        let Monitor { id, address, .. } = &it.monitor;
        (addresses.get(id.as_str()) == Some(&address.as_str())).then(|| id.clone())
    });
    pairing.by_id(|it| it.supplied.clone());
    pairing.by_id(|it| Some(it.monitor.id.clone()));

    // The same check from another place or object. The address of other exporters is only their host.
    let is_check = |it: &Monitor| it.source.kind == Kind::Target || it.poller().is_some();
    pairing.by_key(|it, _| {
        is_check(it).then(|| [without_login(&it.address), it.label("job").to_owned()])
    });

    let counts = [count_by_source(old.iter()), count_by_source(new.iter().map(|it| &it.monitor))];
    pairing.by_key(|it, is_new| {
        // Which hosts a matcher selects is not the author's choice of a place.
        let state = if is_new { after } else { before };
        let has_matchers =
            state.get(it.source.kind, it.source.name.as_str())?.spec["matchers"][0].is_string();
        let is_only = counts[usize::from(is_new)][&it.source] == 1;
        // Without the kind, which a check changes when it moves between the nodes and a host.
        (is_only && !has_matchers && KINDS.contains(&it.source.kind))
            .then(|| it.source.name.clone())
    });
    pairing.pairs
}

fn count_by_source<'m>(monitors: impl Iterator<Item = &'m Monitor>) -> HashMap<&'m Key, usize> {
    let mut counts = HashMap::new();
    monitors.for_each(|it| *counts.entry(&it.source).or_default() += 1);
    counts
}

impl Pairing<'_, '_> {
    fn by_id(&mut self, id: impl Fn(&Candidate) -> Option<String>) {
        let mut old: HashMap<&str, _> = self.old.iter().map(|&it| (it.id.as_str(), it)).collect();
        for (pair, candidate) in
            self.pairs.iter_mut().zip(self.new).filter(|(pair, _)| pair.is_none())
        {
            *pair = id(candidate)
                .and_then(|id| old.remove(id.as_str()))
                .map(|old| Pair { old, is_by_id: true });
        }
        self.old.retain(|it| old.contains_key(it.id.as_str()));
    }

    /// Pairs an old and a new monitor if they alone have a key. `key` also gets whether the monitor is a new one.
    fn by_key<K: Hash + Eq>(&mut self, key: impl Fn(&Monitor, bool) -> Option<K>) {
        let mut groups: HashMap<K, (Vec<_>, Vec<usize>)> = HashMap::new();
        for &old in &self.old {
            if let Some(key) = key(old, false) {
                groups.entry(key).or_default().0.push(old);
            }
        }
        for (at, candidate) in self.new.iter().enumerate() {
            if candidate.is_written
                && self.pairs[at].is_none()
                && let Some((_, new)) =
                    key(&candidate.monitor, true).and_then(|key| groups.get_mut(&key))
            {
                new.push(at);
            }
        }
        let mut paired = HashSet::new();
        for (old, new) in groups.into_values() {
            if let (&[old], &[at]) = (&old[..], &new[..]) {
                paired.insert(&old.id);
                self.pairs[at] = Some(Pair { old, is_by_id: false });
            }
        }
        self.old.retain(|it| !paired.contains(&it.id));
    }
}
