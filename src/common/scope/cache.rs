//! A cache of the declared state as each scope sees it.
//!
//! The same clients send many requests, and most writes (alerts, sessions, receipts) do not change declared objects.
//! So an entry stays valid for every state that has the same objects, which persistent maps reveal by pointer equality.

use super::{Projects, declared::confine};
use std::sync::{Arc, Mutex, PoisonError};
use watchkeep_model::{Kind, cluster::DeclaredState};

/// Entries in the cache; the least recently used one is evicted.
const CAPACITY: usize = 16;

/// Caches the results of [`confine`]. Cheap to clone; clones share the cache.
#[derive(Clone, Default)]
pub struct ScopeCache(Arc<Mutex<Vec<CachedPart>>>);

struct CachedPart {
    whole: Arc<DeclaredState>,
    projects: Projects,
    part: Arc<DeclaredState>,
}

impl ScopeCache {
    /// The part of `whole` that is in scope.
    #[must_use]
    pub fn of(&self, whole: &Arc<DeclaredState>, projects: &Projects) -> Arc<DeclaredState> {
        if projects.is_all() {
            return Arc::clone(whole);
        }
        if let Some(found) = self.find(whole, projects) {
            return found;
        }
        // Not under the lock, so two concurrent callers may both compute it.
        let part = Arc::new(confine(whole, projects));
        let entry = CachedPart {
            whole: Arc::clone(whole),
            projects: projects.clone(),
            part: Arc::clone(&part),
        };
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        // Entries for older objects are never used again, and would keep those objects in memory.
        entries.retain(|old| is_same(&old.whole, whole));
        entries.truncate(CAPACITY - 1);
        entries.insert(0, entry);
        part
    }

    fn find(&self, whole: &Arc<DeclaredState>, projects: &Projects) -> Option<Arc<DeclaredState>> {
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let fits = |entry: &CachedPart| entry.projects == *projects && is_same(&entry.whole, whole);
        let at = entries.iter().position(fits)?;
        let mut entry = entries.remove(at);
        if !Arc::ptr_eq(&entry.whole, whole) {
            let part = DeclaredState::clone(&entry.part);
            // Index, members and cluster facts come from the current state.
            let DeclaredState { index, meta, members, .. } = &**whole;
            let meta = meta.clone();
            let members = members.clone();
            entry.part = Arc::new(DeclaredState { index: *index, meta, members, ..part });
            entry.whole = Arc::clone(whole);
        }
        let part = Arc::clone(&entry.part);
        entries.insert(0, entry);
        Some(part)
    }
}

/// Whether two states share all their objects by pointer. States with equal objects may still give `false`.
fn is_same(old: &DeclaredState, new: &DeclaredState) -> bool {
    Kind::ALL.iter().all(|kind| match (old.resources.get(kind), new.resources.get(kind)) {
        (Some(old), Some(new)) => old.ptr_eq(new),
        (old, new) => old.is_none() && new.is_none(),
    })
}

#[cfg(test)]
mod tests {
    use super::{super::testing::state, *};

    fn site(n: usize) -> Arc<DeclaredState> {
        let names: Vec<String> = (0..n).map(|n| format!("project/p{n}")).collect();
        let entries: Vec<_> = names.iter().map(|name| (name.as_str(), "{}")).collect();
        Arc::new(state(&entries))
    }

    #[test]
    fn a_part_is_computed_once_while_no_object_changes() {
        let cache = ScopeCache::default();
        let whole = site(3);
        let scope = Projects::only(["p1"]);
        let first = cache.of(&whole, &scope);
        assert!(Arc::ptr_eq(&first, &cache.of(&whole, &scope)));
        let later = Arc::new(DeclaredState { index: 9, ..(*whole).clone() });
        let again = cache.of(&later, &scope);
        assert_eq!((again.index, again.resources == first.resources), (9, true));
        assert_eq!(*again, confine(&later, &scope));
        assert!(Arc::ptr_eq(&cache.of(&later, &Projects::All), &later));
    }

    #[test]
    fn a_change_is_visible_at_once() {
        let cache = ScopeCache::default();
        let whole = site(3);
        let scope = Projects::only(["p1", "p2"]);
        assert_eq!(cache.of(&whole, &scope).of(Kind::Project).count(), 2);
        let gone = whole.get(Kind::Project, "p1").unwrap().key();
        let less = Arc::new(whole.without([&gone]));
        assert_eq!(cache.of(&less, &scope).of(Kind::Project).count(), 1);
        // Nor does one scope get the part of another.
        let other = cache.of(&less, &Projects::only(["p0"]));
        assert_eq!(other.of(Kind::Project).next().unwrap().name.as_str(), "p0");
    }

    #[test]
    fn the_cache_is_bounded() {
        let cache = ScopeCache::default();
        let whole = site(40);
        for n in 0..40 {
            let scope = Projects::only([format!("p{n}")]);
            assert_eq!(cache.of(&whole, &scope).of(Kind::Project).count(), 1);
        }
        assert_eq!(cache.0.lock().unwrap().len(), CAPACITY);
    }
}
