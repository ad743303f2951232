//! The built-in S3 store: the leader continuously joins the nodes' Garage instances into one cluster. When a node is
//! replaced, its Garage takes over the old one's role.
//!
//! ```text
//! members, settings ─┐
//!                    ├─► plan (pure) ─► connect, layout, bucket, key ─► Garage's API on one of the nodes
//! Garage's status ───┘
//! ```
//! [`watchkeep_render::garage`] defines how Garage is run. Called by `app` (the loop) and `web` (the bucket's key).

mod api;
pub mod keys;
pub mod layout_sync;
mod plan;

pub use keys::files;
pub use layout_sync::LayoutSync;
