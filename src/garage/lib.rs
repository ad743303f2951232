//! The site's own S3: what makes a store of the Garages that run on the nodes. The leader sees to it, and
//! goes on seeing to it: after a node was replaced its Garage gets the place of the old one.
//!
//! ```text
//! members, settings ─┐
//!                    ├─► plan (pure) ─► connect, layout, bucket, key ─► Garage's API on one of the nodes
//! what they answer ──┘
//! ```
//! How a Garage is run stands in [`watchkeep_render::garage`]. Called by `app` (the loop) and `web` (the key of the bucket).

mod api;
pub mod keeper;
pub mod keys;
mod plan;

pub use keeper::Keeper;
pub use keys::files;
