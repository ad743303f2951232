//! The routes of `watchkeep-api-hosts`.

mod consul;
mod deployments;
mod hosts;
mod packs;
mod renewals;
mod sources;
