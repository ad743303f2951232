//! Makes every test fail that computes a cached value from a kind that the cache does not list. Such a value would stay
//! stale when that kind changes. Only builds for tests check this.

use crate::Kind;
use std::{any::type_name, cell::RefCell, collections::BTreeSet};

const IS_CHECKED: bool = cfg!(any(test, feature = "test-util"));

thread_local! {
    /// The kinds that the innermost computation on this thread has read so far.
    static READ: RefCell<Option<BTreeSet<Kind>>> = const { RefCell::new(None) };
}

pub(crate) fn note_read(kinds: &[Kind]) {
    if IS_CHECKED {
        READ.with_borrow_mut(|read| read.iter_mut().for_each(|it| it.extend(kinds)));
    }
}

pub(super) fn checked<T>(listed: &[Kind], compute: impl FnOnce() -> T) -> T {
    let outer = begin();
    let value = compute();
    finish(outer, listed, type_name::<T>());
    value
}

fn begin() -> Option<BTreeSet<Kind>> {
    READ.replace(Some(BTreeSet::new()))
}

fn finish(outer: Option<BTreeSet<Kind>>, listed: &[Kind], value: &str) {
    let mut unlisted = READ.replace(outer).unwrap_or_default();
    unlisted.retain(|kind| !listed.contains(kind));
    assert!(unlisted.is_empty(), "the cache of {value} does not list {unlisted:?}");
}
