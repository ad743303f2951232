//! The routes of `watchkeep-api-hosts`.

mod address_passwords;
mod consul;
mod deployments;
mod developers;
mod dormant;
mod jobs;
mod machines;
mod names;
mod pack_alerts;
mod packs;
mod push;
mod renewals;
mod retirement;
mod sources;
