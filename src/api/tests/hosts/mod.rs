//! The routes of `watchkeep-api-hosts`.

mod consul;
mod deployments;
mod jobs;
mod machines;
mod packs;
mod renewals;
mod sources;
