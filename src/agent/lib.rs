//! Hosts: machines that are monitored and run `watchkeep agent`, and what nodes have for them.
//!
//! ```text
//!   host                                            node
//!   enrols with a token ──────────────────────────► service: Registry writes a `host`, certifies its key
//!   one connection: plan? ◄── held until it changes ─ service: Plan from the store and the library
//!                   how it is ────────────────────────► service: a row, shown beside the `host`
//!   fetches programs by their sum, runs them        ◄─ blobs
//!   scrape port 8422 ◄────────────────────────────── Prometheus, both replicas; or through a tunnel that the host opens
//! ```
//!
//! Invariant: a host goes on with what it was told last, whoever can be reached; only a node that is
//! sure to know the newest state tells it to stop something.
//!
//! Uses `supervise`, `bundle` and `peer` as a node does. Called by `app`: [`run`] and [`install`] on
//! hosts, [`service`] on nodes.

mod checks;
mod enrolment;
mod exporter;
mod facts;
mod identity_file;
pub mod install;
mod listening;
mod packages;
mod plan;
mod programs;
mod redact;
mod reporter;
pub mod run;
pub mod service;
mod states;
mod talk;

pub use enrolment::{Who, ensure_enrolled};
pub use reporter::Addresses;
pub use run::{Options, end_all, run};
