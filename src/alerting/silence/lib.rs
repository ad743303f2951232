//! Syncs declared silences to Alertmanager: the Raft leader posts, updates and expires them. The store is the source
//! of truth, so an Alertmanager that lost its data gets them again. The windows of a `maintenance` become silences in
//! the same way.
//!
//! ```text
//! silences of the store ─┐
//!                        ├─► plan (pure) ─► post, expire ─► one Alertmanager ─gossip─► the others
//! what each one holds ───┘
//! ```
//!
//! Our silences are recognised by a marker in their comment, which makes posting idempotent. Silences without it are
//! never touched. Called by `app` (the loop) and `web` (reading).

pub mod maintenance;
pub mod plan;
pub mod remote;
mod retention;
pub mod sync;

pub use remote::RemoteSilence;
pub use watchkeep_model::silence::DeclaredSilence;

#[cfg(test)]
mod tests;
