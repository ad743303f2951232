//! All integration tests, in one binary, because each further binary would link everything again.
//!
//! `.config/nextest.toml` says which of them run by default, how many at once, and for how long at most.
#![allow(
    unreachable_pub,
    missing_docs,
    dead_code,
    clippy::unwrap_used,
    clippy::print_stdout,
    clippy::print_stderr,
    clippy::disallowed_methods,
    reason = "tests"
)]

mod alert_states;
mod alert_storm;
mod applications;
mod audiences;
mod availability;
mod backups;
mod binary;
mod bundle;
mod canary;
#[path = "../chaos/mod.rs"]
mod chaos;
mod cluster;
mod damage;
mod dependencies;
mod directory;
mod discovery;
mod embedded;
mod endpoints;
mod ends;
mod faults;
mod first_start;
mod gossip;
mod grafana;
mod graphs;
mod harness;
mod heartbeat;
mod history;
mod hosts;
mod inside;
mod intake;
mod invalid_text;
mod jobs;
mod join;
mod keys;
mod last_message;
mod limits;
mod machines;
mod monitors;
mod move_in;
#[path = "move.rs"]
mod moving;
mod node_exporter;
mod old_kernels;
mod package;
mod past;
mod power_cut;
mod readme;
mod recover;
mod regions;
mod released;
mod relocation;
mod remote;
mod replicas;
mod road;
mod rolling;
mod rule_coverage;
mod safety;
mod scope;
mod service;
mod shards;
mod shards_read;
mod share;
mod showcase;
mod side_by_side;
mod site_storage;
mod sources;
mod start;
mod storage;
mod story;
mod supervise;
mod systemd;
mod tenants;
mod thanos;
mod throttle;
mod two_teams;
mod umask;
mod virtual_ip;
