//! The commit that the program was built from. It is set at start, since a constant here would recompile every
//! crate after each commit.

use std::sync::OnceLock;

static COMMIT: OnceLock<&str> = OnceLock::new();

/// Only the first call counts. An empty `commit` means that it is unknown.
pub fn set(commit: &'static str) {
    COMMIT.get_or_init(|| commit);
}

/// Seven hexadecimal digits; `None` for a build outside a checkout.
#[must_use]
pub fn get() -> Option<&'static str> {
    COMMIT.get().copied().filter(|commit| !commit.is_empty())
}
