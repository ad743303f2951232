//! Views that take a pass over all targets, kept with the state until one of the kinds that they read changes.

use crate::{Kind, Name, Resource, cluster::DeclaredState, dependency::Graph, monitor::Monitors};
use imbl::OrdMap;
use std::{
    fmt,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// The caches of one state. A copy of the state starts with the same contents.
#[derive(Clone, Default)]
pub struct Derived {
    pub(crate) monitors: Cache<Monitors>,
    pub(crate) dependencies: Cache<Graph>,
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

/// The maps that a value was computed from. They are persistent, so holding one makes every change a new map.
type Sources = Vec<Option<OrdMap<Name, Arc<Resource>>>>;

pub(crate) struct Cache<T>(Mutex<Option<(Sources, Arc<T>)>>);

impl<T> Default for Cache<T> {
    fn default() -> Self {
        Self(Mutex::new(None))
    }
}

impl<T> Clone for Cache<T> {
    fn clone(&self) -> Self {
        Self(Mutex::new(self.lock().clone()))
    }
}

impl<T> Cache<T> {
    /// `compute` may read only these kinds. It gets the outdated value, if there is one, to reuse its parts.
    pub(crate) fn get(
        &self,
        state: &DeclaredState,
        kinds: &[Kind],
        compute: impl FnOnce(Option<&T>) -> T,
    ) -> Arc<T> {
        let sources: Sources = kinds.iter().map(|it| state.resources.get(it).cloned()).collect();
        let is_current = |(old, _): &(Sources, Arc<T>)| {
            old.iter().zip(&sources).all(|pair| match pair {
                (Some(old), Some(new)) => old.ptr_eq(new),
                (old, new) => old.is_none() && new.is_none(),
            })
        };
        let outdated = match self.lock().as_ref() {
            Some(last) if is_current(last) => return Arc::clone(&last.1),
            last => last.map(|(_, value)| Arc::clone(value)),
        };
        // Without the lock: the store copies the state for every write, and must not wait.
        let value = Arc::new(compute(outdated.as_deref()));
        *self.lock() = Some((sources, Arc::clone(&value)));
        value
    }

    fn lock(&self) -> MutexGuard<'_, Option<(Sources, Arc<T>)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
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
