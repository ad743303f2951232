//! The routes of `watchkeep-api-hosts`.

mod consul;
mod deployments;
mod machines;
mod packs;
mod renewals;
mod sources;
