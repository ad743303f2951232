//! Remembers the target in which each reported check was last found. Services report every few seconds, and a check
//! that is not named after its service would otherwise need a scan of all checks each time.

use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

/// The map is cleared when it reaches this size.
const CAPACITY: usize = 100_000;

/// Target names by actor and check id. Only a hint: the caller verifies that the check is there.
#[derive(Default)]
pub(crate) struct Hints(Mutex<HashMap<(String, String), String>>);

impl Hints {
    pub(super) fn get(&self, actor: &str, id: &str) -> Option<String> {
        self.all().get(&(actor.to_owned(), id.to_owned())).cloned()
    }

    pub(super) fn set(&self, actor: &str, id: &str, target: &str) {
        let mut all = self.all();
        if all.len() >= CAPACITY {
            all.clear();
        }
        all.insert((actor.to_owned(), id.to_owned()), target.to_owned());
    }

    fn all(&self) -> MutexGuard<'_, HashMap<(String, String), String>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
