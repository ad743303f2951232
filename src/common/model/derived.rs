//! A cache for values that are computed from the declared state, such as the list of monitors. Each value is kept
//! with the state, and is recomputed only when one of the kinds that it reads has changed.

mod inputs;

pub(crate) use inputs::note_read;

use crate::{Kind, Name, Resource, cluster::DeclaredState};
use imbl::{OrdMap, ordmap::DiffItem};
use std::{
    any::{Any, TypeId},
    collections::HashMap,
    convert::Infallible,
    fmt,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// The objects of one kind. The map is persistent: while the cache holds a clone, any change makes a new map, so
/// comparing pointers detects it.
type Objects = OrdMap<Name, Arc<Resource>>;

/// The cache of one state, with one entry for each type. A copy of the state starts with the same contents.
#[derive(Default)]
pub struct StateCache(Mutex<HashMap<TypeId, Entry>>);

#[derive(Clone)]
struct Entry {
    sources: Arc<[Option<Objects>]>,
    value: Arc<dyn Any + Send + Sync>,
}

struct Found {
    value: Arc<dyn Any + Send + Sync>,
    is_current: bool,
}

impl StateCache {
    fn lock(&self) -> MutexGuard<'_, HashMap<TypeId, Entry>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Clone for StateCache {
    fn clone(&self) -> Self {
        Self(Mutex::new(self.lock().clone()))
    }
}

impl PartialEq for StateCache {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl fmt::Debug for StateCache {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("StateCache")
    }
}

/// A value for each object of one kind, by name.
pub struct PerObject<T> {
    objects: Objects,
    /// Sorted, like the objects.
    pub values: OrdMap<Name, Arc<T>>,
}

impl DeclaredState {
    /// The cached value of type `T`, computed first if one of `kinds` has changed. `compute` may read only these kinds,
    /// and no project's title. The type is the cache's key, so all callers with one `T` must compute the same value.
    /// `compute` gets the outdated value, if there is one, to reuse its parts.
    pub fn cached<T: Any + Send + Sync>(
        &self,
        kinds: &[Kind],
        compute: impl FnOnce(Option<&T>) -> T,
    ) -> Arc<T> {
        let Ok(value) =
            self.cached_if(kinds, |_| true, |outdated| Ok::<_, Infallible>(compute(outdated)));
        value
    }

    /// Like [`Self::cached`], for a value that has further inputs. `is_valid` says whether the cached value was
    /// computed from their current values.
    ///
    /// # Errors
    /// Those of `compute`, which are not cached.
    pub fn cached_if<T: Any + Send + Sync, E>(
        &self,
        kinds: &[Kind],
        is_valid: impl FnOnce(&T) -> bool,
        compute: impl FnOnce(Option<&T>) -> Result<T, E>,
    ) -> Result<Arc<T>, E> {
        let id = TypeId::of::<T>();
        let last = self.cache_entry(id, kinds);
        let is_current = last.as_ref().is_some_and(|it| it.is_current);
        let last = last.and_then(|it| it.value.downcast::<T>().ok());
        if let Some(value) = last.as_ref().filter(|it| is_current && is_valid(it)) {
            return Ok(Arc::clone(value));
        }
        // Compute without holding the lock: the store copies the state for every write, and must not wait.
        let value = Arc::new(inputs::checked(kinds, || compute(last.as_deref()))?);
        self.store_in_cache(id, kinds, value.clone());
        Ok(value)
    }

    fn cache_entry(&self, id: TypeId, kinds: &[Kind]) -> Option<Found> {
        note_read(kinds);
        let Entry { sources, value } = self.derived.lock().get(&id).cloned()?;
        let pairs = || kinds.iter().zip(&*sources);
        if pairs().all(|(kind, old)| is_same_map(old.as_ref(), self.resources.get(kind))) {
            return Some(Found { value, is_current: true });
        }
        let is_current =
            pairs().all(|(kind, old)| is_unchanged(*kind, old.as_ref(), self.resources.get(kind)));
        if is_current {
            // Only titles differ. The next lookup need not compare them again.
            self.store_in_cache(id, kinds, Arc::clone(&value));
        }
        Some(Found { value, is_current })
    }

    fn store_in_cache(&self, id: TypeId, kinds: &[Kind], value: Arc<dyn Any + Send + Sync>) {
        let sources = kinds.iter().map(|kind| self.resources.get(kind).cloned()).collect();
        self.derived.lock().insert(id, Entry { sources, value });
    }

    /// Whether both states have identical objects of these kinds, ignoring the titles of projects. It compares
    /// pointers, so it may return `false` for equal objects.
    #[must_use]
    pub fn shares(&self, other: &Self, kinds: &[Kind]) -> bool {
        kinds
            .iter()
            .all(|kind| is_unchanged(*kind, self.resources.get(kind), other.resources.get(kind)))
    }

    /// Applies `compute` to each object of a kind. It runs only for objects that have changed since the last call
    /// with `T`.
    pub fn per_object<T: Any + Send + Sync>(
        &self,
        kind: Kind,
        compute: impl Fn(&Resource) -> T,
    ) -> Arc<PerObject<T>> {
        self.cached(&[kind], |outdated: Option<&PerObject<T>>| {
            let objects = self.resources.get(&kind).cloned().unwrap_or_default();
            let (old, mut values) =
                outdated.map(|it| (it.objects.clone(), it.values.clone())).unwrap_or_default();
            for change in changes(&old, &objects) {
                match change.new {
                    Some(new) => values.insert(change.name.clone(), Arc::new(compute(new))),
                    None => values.remove(change.name),
                };
            }
            PerObject { objects, values }
        })
    }
}

/// A new title of a project does not count as a change: nearly everything is computed from projects, and only
/// displays read the title.
fn is_unchanged(kind: Kind, old: Option<&Objects>, new: Option<&Objects>) -> bool {
    fn untitled(project: &Resource) -> impl Iterator<Item = (&String, &serde_json::Value)> {
        project.spec.as_object().into_iter().flatten().filter(|(field, _)| *field != "title")
    }
    let is_retitled = |change: Change<'_>| {
        change
            .old
            .zip(change.new)
            .is_some_and(|(old, new)| old.labels == new.labels && untitled(old).eq(untitled(new)))
    };
    is_same_map(old, new)
        || kind == Kind::Project
            && old.zip(new).is_some_and(|(old, new)| changes(old, new).all(is_retitled))
}

fn is_same_map(old: Option<&Objects>, new: Option<&Objects>) -> bool {
    match (old, new) {
        (Some(old), Some(new)) => old.ptr_eq(new),
        (old, new) => old.is_none() && new.is_none(),
    }
}

/// An object that was added, changed or removed.
struct Change<'a> {
    name: &'a Name,
    old: Option<&'a Resource>,
    new: Option<&'a Resource>,
}

/// What differs between two maps. Parts that they share are skipped.
fn changes<'a>(old: &'a Objects, new: &'a Objects) -> impl Iterator<Item = Change<'a>> {
    old.diff(new).map(|item| match item {
        DiffItem::Add(name, new) => Change { name, old: None, new: Some(new) },
        DiffItem::Remove(name, old) => Change { name, old: Some(old), new: None },
        DiffItem::Update { old: (name, old), new: (_, new) } => {
            Change { name, old: Some(old), new: Some(new) }
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{fixture, monitor};
    use serde_json::json;

    #[test]
    #[should_panic(expected = "does not list {Host}")]
    fn a_kind_that_is_read_must_be_listed() {
        let state = fixture::empty();
        state.cached(&[Kind::Target], |_| state.of(Kind::Host).count());
    }

    #[test]
    #[should_panic(expected = "does not list {ScrapeJob}")]
    fn so_must_the_kinds_of_another_cache_that_is_already_filled() {
        let state = fixture::empty();
        let count = || monitor::all(&state).shared().len();
        count();
        state.cached(&[Kind::Host, Kind::Target, Kind::Exporter, Kind::Job, Kind::Project], |_| {
            count()
        });
    }

    #[test]
    fn monitors_are_recomputed_only_when_their_sources_change() {
        let mut state = fixture::empty();
        let target = |address: &str| json!({"job": "app", "project": "shop", "targets": [address]});
        fixture::put(&mut state, Kind::Project, "shop", json!({}));
        fixture::put(&mut state, Kind::Target, "a", target("a:1"));
        let first = monitor::all(&state);

        let mut copy = state.clone();
        fixture::put(&mut copy, Kind::Receiver, "team", json!({}));
        fixture::put(&mut copy, Kind::Project, "shop", json!({"title": "Shop"}));
        assert!(Arc::ptr_eq(&first, &monitor::all(&copy)));

        let only = |state: &DeclaredState| monitor::all(state).iter().next().cloned().unwrap();
        fixture::put(&mut copy, Kind::Target, "a", target("b:1"));
        assert_eq!(only(&copy).address, "b:1");
        fixture::put(&mut copy, Kind::Project, "shop", json!({"owner": "retail"}));
        assert_eq!(only(&copy).label("owner"), "retail");
        assert_eq!(only(&state).address, "a:1");
    }
}
