//! The types that all other crates share. Pure data and pure functions: no I/O, no clock, no randomness.

pub mod address_login;
pub mod api_token;
pub mod audit;
pub mod body;
pub mod cluster;
pub mod dependency;
pub mod deployment;
pub mod derived;
pub mod duration;
pub mod exposition;
pub mod fingerprint;
pub mod firing;
#[cfg(any(test, feature = "test-util"))]
pub mod fixture;
pub mod heartbeat;
pub mod host;
pub mod id;
mod jinja;
pub mod job;
pub mod kind;
pub mod label;
pub mod language;
pub mod level;
pub mod limits;
pub mod maintenance;
pub mod matcher;
pub mod metric;
pub mod monitor;
pub mod name;
pub mod observed;
pub mod person;
pub mod phone;
pub mod process;
pub mod promql;
pub mod quiet_hours;
pub mod re2;
pub mod reference;
pub mod resource;
pub mod rotation;
pub mod rpc;
pub mod secret;
pub mod shard;
pub mod silence;
pub mod spec;
pub mod standing;
pub mod threshold;
pub mod time_interval;
pub mod title;
pub mod trial;
pub mod version_rollout;
pub mod wall_clock;
pub mod wording;

/// Name of the product, where a site has given it no other.
pub const PRODUCT: &str = "Watchkeep";

pub use id::{HostId, NodeId};
pub use kind::Kind;
pub use name::Name;
pub use resource::{Resource, Revision};
pub use watchkeep_base::time::{self, UnixMs};
