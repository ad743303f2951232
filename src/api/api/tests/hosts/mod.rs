//! The routes of `watchkeep-api-hosts`.

mod consul;
mod deployments;
mod jobs;
mod machines;
mod pack_alerts;
mod packs;
mod push;
mod renewals;
mod sources;
