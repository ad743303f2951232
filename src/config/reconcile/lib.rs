//! Makes this machine match what was rendered.
//!
//! Woken by the store's watch and by a timer, [`worker`] renders everything from scratch each
//! time and hands each component to its own task. That task asks [`plan`] (pure) what to do and
//! does it:
//!
//! ```text
//! check candidate ─► swap `config` link ─► reload or restart ─► verify
//!        │ refused           ▲                                    │ not loaded
//!        ▼                   └────── put the previous one back ◄──┘
//!   fault, previous stays live
//! ```
//!
//! Invariants: a tree that its checker or its program refused is never left active; nothing on
//! disk is read back as intent; a pass over an unchanged state does nothing.

pub mod caught_up;
mod check_cache;
pub mod checker;
pub mod component;
pub mod dashboards;
pub mod database;
pub mod disk_caps;
pub mod lease;
pub mod ledger;
pub mod muted_parents;
pub mod other_replicas;
pub mod plan;
pub mod quarantine;
pub mod reload;
pub mod safety;
pub mod scratch_check;
pub mod secret_files;
pub mod singleton;
pub mod spread;
pub mod status;
pub mod tree;
pub mod uploads;
pub mod virtual_ip;
pub mod worker;
