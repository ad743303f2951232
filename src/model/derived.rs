//! Values that are computed from a state, and kept with it until one of the kinds that they read changes.

use crate::{Kind, Name, Resource, cluster::DeclaredState};
use imbl::{OrdMap, ordmap::DiffItem};
use std::{
    any::{Any, TypeId},
    collections::HashMap,
    fmt,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// The objects of one kind. The map is persistent, so holding it makes every change a new map.
pub type Objects = OrdMap<Name, Arc<Resource>>;

/// The cache of one state, with one entry for each type. A copy of the state starts with the same contents.
#[derive(Default)]
pub struct Derived(Mutex<HashMap<TypeId, Entry>>);

#[derive(Clone)]
struct Entry {
    sources: Arc<[Option<Objects>]>,
    value: Arc<dyn Any + Send + Sync>,
}

impl Derived {
    fn lock(&self) -> MutexGuard<'_, HashMap<TypeId, Entry>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Clone for Derived {
    fn clone(&self) -> Self {
        Self(Mutex::new(self.lock().clone()))
    }
}

impl PartialEq for Derived {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl fmt::Debug for Derived {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Derived")
    }
}

/// A value for each object of one kind, by name.
pub struct PerObject<T> {
    objects: Objects,
    /// Sorted, like the objects.
    pub values: OrdMap<Name, Arc<T>>,
}

impl DeclaredState {
    /// The value of type `T` for this state. `compute` may read only these kinds, and all callers with one `T` must
    /// compute the same. It gets the outdated value, if there is one, to reuse its parts.
    pub fn cached<T: Any + Send + Sync>(
        &self,
        kinds: &[Kind],
        compute: impl FnOnce(Option<&T>) -> T,
    ) -> Arc<T> {
        let last = self.derived.lock().get(&TypeId::of::<T>()).cloned();
        let last = last.and_then(|it| Some((it.sources, it.value.downcast::<T>().ok()?)));
        let is_current =
            |(kind, old): (&Kind, &Option<Objects>)| match (old, self.resources.get(kind)) {
                (Some(old), Some(new)) => old.ptr_eq(new),
                (old, new) => old.is_none() && new.is_none(),
            };
        let outdated = match last {
            Some((sources, value)) if kinds.iter().zip(&*sources).all(is_current) => return value,
            last => last.map(|(_, value)| value),
        };
        // Without the lock: the store copies the state for every write, and must not wait.
        let value = Arc::new(compute(outdated.as_deref()));
        let sources = kinds.iter().map(|kind| self.resources.get(kind).cloned()).collect();
        self.derived.lock().insert(TypeId::of::<T>(), Entry { sources, value: value.clone() });
        value
    }

    /// `compute` of each object of a kind. It runs only for objects that have changed since the last call with `T`.
    pub fn per_object<T: Any + Send + Sync>(
        &self,
        kind: Kind,
        compute: impl Fn(&Resource) -> T,
    ) -> Arc<PerObject<T>> {
        self.cached(&[kind], |outdated: Option<&PerObject<T>>| {
            let objects = self.objects(kind);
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

    /// The objects of one kind, to compare them with later ones.
    #[must_use]
    pub fn objects(&self, kind: Kind) -> Objects {
        self.resources.get(&kind).cloned().unwrap_or_default()
    }
}

/// An object that was added, changed or removed.
pub struct Change<'a> {
    pub name: &'a Name,
    pub old: Option<&'a Resource>,
    pub new: Option<&'a Resource>,
}

/// What differs between two maps. Parts that they share are skipped.
pub fn changes<'a>(old: &'a Objects, new: &'a Objects) -> impl Iterator<Item = Change<'a>> {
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
        assert!(Arc::ptr_eq(&first, &monitor::all(&copy)));

        let only = |state: &DeclaredState| monitor::all(state).iter().next().cloned().unwrap();
        fixture::put(&mut copy, Kind::Target, "a", target("b:1"));
        assert_eq!(only(&copy).address, "b:1");
        fixture::put(&mut copy, Kind::Project, "shop", json!({"owner": "retail"}));
        assert_eq!(only(&copy).label("owner"), "retail");
        assert_eq!(only(&state).address, "a:1");
    }
}
