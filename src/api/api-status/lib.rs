//! Public status pages.
//!
//! ```text
//! declared state, states of monitors, the record ─► select ─► view ─► render ─► prepared ─► public
//!                     (read by `publisher`)                                     (bytes)     (routes)
//! ```
//!
//! Invariant: `render` sees only a `view::Page`, which has no field for anything private.

mod history;
mod manage;
mod prepared;
mod public;
mod publisher;
mod render;
mod select;
#[cfg(test)]
mod tests;
mod view;

/// What the command line reads, through [`watchkeep_web::lenient`].
pub mod responses {
    pub use crate::manage::StatusPageList;
}

pub use public::router;
pub use publisher::Publisher;
use watchkeep_web::router::GuardedRouter;

pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[manage::routes, public::routes])
}
