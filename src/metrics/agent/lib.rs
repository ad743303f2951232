//! Hosts: monitored machines that run `watchkeep agent`, and the services that nodes provide for them.
//!
//! ```text
//!   host                                            node
//!   enrols with a token ──────────────────────────► service: Registry writes a `host`, certifies its key
//!   one connection: plan? ◄── held until it changes ─ service: Plan from the store and the library
//!                   report ───────────────────────────► service: a row, shown beside the `host`
//!   fetches programs by their sum, runs them        ◄─ blobs
//!   scrape port 8422 ◄────────────────────────────── Prometheus, both replicas; or through a tunnel that the host opens
//! ```
//!
//! Invariant: a host keeps running its last plan, whichever nodes are reachable. Only a node that is sure to have the
//! latest state tells it to stop something.
//!
//! Uses `supervise`, `bundle` and `peer` as a node does. Called by `app`: [`run`] and [`install`] on
//! hosts, [`service`] on nodes.

mod checks;
mod confirmation;
mod disks;
mod enrolment;
mod exporter;
mod facts;
mod identity_file;
pub mod install;
mod listening;
mod machine_metrics;
mod packages;
mod plan;
mod programs;
mod redact;
mod reporter;
mod requests;
pub mod run;
mod server_error;
pub mod service;
mod services;
mod states;

pub use confirmation::{HostStatus, host_status};
pub use enrolment::{HostSettings, enrol_with_token};
pub use machine_metrics::NodeMetrics;
pub use reporter::Addresses;
pub use run::{Options, end_all, run};
pub use services::permission as container_permission;
