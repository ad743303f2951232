//! Values that are computed from a state, and kept with it until one of the kinds that they read changes.

use crate::{Kind, Name, Resource, cluster::DeclaredState};
use imbl::{OrdMap, ordmap::DiffItem};
use std::{
    any::{Any, TypeId},
    collections::HashMap,
    convert::Infallible,
    fmt,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// The objects of one kind. The map is persistent, so holding it makes every change a new map.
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
    /// The value of type `T` for this state. `compute` may read only these kinds, and no project's title; all callers with
    /// one `T` must compute the same. It gets the outdated value, if there is one, to reuse its parts.
    pub fn cached<T: Any + Send + Sync>(
        &self,
        kinds: &[Kind],
        compute: impl FnOnce(Option<&T>) -> T,
    ) -> Arc<T> {
        let Ok(value) =
            self.cached_if(kinds, |_| true, |outdated| Ok::<_, Infallible>(compute(outdated)));
        value
    }

    /// The same for a value that has other inputs, too: `is_valid` says whether it was computed from the present ones.
    ///
    /// # Errors
    /// Those of `compute`; they are not kept.
    pub fn cached_if<T: Any + Send + Sync, E>(
        &self,
        kinds: &[Kind],
        is_valid: impl FnOnce(&T) -> bool,
        compute: impl FnOnce(Option<&T>) -> Result<T, E>,
    ) -> Result<Arc<T>, E> {
        let last = self.derived.lock().get(&TypeId::of::<T>()).cloned();
        let last = last.and_then(|it| Some((it.sources, it.value.downcast::<T>().ok()?)));
        let is_current = |(kind, old): (&Kind, &Option<Objects>)| {
            reads_alike(*kind, old.as_ref(), self.resources.get(kind))
        };
        let value = match last {
            Some((sources, value))
                if kinds.iter().zip(&*sources).all(is_current) && is_valid(&value) =>
            {
                value
            }
            // Without the lock: the store copies the state for every write, and must not wait.
            last => Arc::new(compute(last.as_ref().map(|(_, value)| &**value))?),
        };
        let sources = kinds.iter().map(|kind| self.resources.get(kind).cloned()).collect();
        self.derived.lock().insert(TypeId::of::<T>(), Entry { sources, value: value.clone() });
        Ok(value)
    }

    /// Whether both have the very same objects of these kinds, the titles of projects aside. `false` says nothing.
    #[must_use]
    pub fn shares(&self, other: &Self, kinds: &[Kind]) -> bool {
        kinds
            .iter()
            .all(|kind| reads_alike(*kind, self.resources.get(kind), other.resources.get(kind)))
    }

    /// `compute` of each object of a kind. It runs only for objects that have changed since the last call with `T`.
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

/// Nearly everything is computed from projects, and only what shows one to people reads its title.
fn reads_alike(kind: Kind, old: Option<&Objects>, new: Option<&Objects>) -> bool {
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
    fn monitors_outlast_other_changes_and_follow_their_own() {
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
