//! Where reported checks were found last. Services report every few seconds, and a check that is not called after
//! its service would be looked for among all of them each time.

use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

/// More than there ever are; then it begins anew.
const MOST: usize = 100_000;

/// Targets by who reports a check, and its id. A hint: whoever takes it looks whether the check is there.
#[derive(Default)]
pub(crate) struct Hints(Mutex<HashMap<(String, String), String>>);

impl Hints {
    pub(super) fn get(&self, actor: &str, id: &str) -> Option<String> {
        self.all().get(&(actor.to_owned(), id.to_owned())).cloned()
    }

    pub(super) fn set(&self, actor: &str, id: &str, target: &str) {
        let mut all = self.all();
        if all.len() >= MOST {
            all.clear();
        }
        all.insert((actor.to_owned(), id.to_owned()), target.to_owned());
    }

    fn all(&self) -> MutexGuard<'_, HashMap<(String, String), String>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
