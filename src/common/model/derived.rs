//! A cache for values that are computed from the declared state, such as the list of monitors. Each value is kept
//! with the state, and is recomputed only when one of the kinds that it reads has changed.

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
        let last = self.derived.lock().get(&TypeId::of::<T>()).cloned();
        let last = last.and_then(|it| Some((it.sources, it.value.downcast::<T>().ok()?)));
        let is_current = |(kind, old): (&Kind, &Option<Objects>)| {
            is_unchanged(*kind, old.as_ref(), self.resources.get(kind))
        };
        let value = match last {
            Some((sources, value))
                if kinds.iter().zip(&*sources).all(is_current) && is_valid(&value) =>
            {
                value
            }
            // Compute without holding the lock: the store copies the state for every write, and must not wait.
            last => Arc::new(compute(last.as_ref().map(|(_, value)| &**value))?),
        };
        let sources = kinds.iter().map(|kind| self.resources.get(kind).cloned()).collect();
        self.derived.lock().insert(TypeId::of::<T>(), Entry { sources, value: value.clone() });
        Ok(value)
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
    match (old, new) {
        (Some(old), Some(new)) => {
            old.ptr_eq(new) || kind == Kind::Project && changes(old, new).all(is_retitled)
        }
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
