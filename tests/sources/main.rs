//! Tests that read the sources of all crates.
#![allow(clippy::unwrap_used, reason = "tests")]

mod codes;
mod dashboards;
mod http_clients;
mod layers;
mod levels;
mod stages;
mod texts;
