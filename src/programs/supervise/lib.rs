//! The only place that starts or signals processes. It knows no product.
//!
//! Invariants:
//! - a child outlives us: own session, log files instead of pipes, no parent-death signal;
//! - no process runs that is not in `children.json`: the launcher gets its request only after the
//!   record is durable, so that a `kill -9` at any line leaves nothing unknown behind;
//! - a signal goes to the process that was meant, never to a reused process id;
//! - a program that needs a lease is killed when it expires, even if we are dead ([`lease`]).
//!
//! `DESIGN.md` beside this file has the flow and what was rejected. Used by reconcile, bundle,
//! admission (checkers) and app; the command line calls [`launcher::intercept`],
//! [`successor::intercept`] and [`lease::intercept`] only.

mod adopt;
mod cgroup;
mod child;
mod config;
mod converge;
mod error;
mod follow;
mod handle;
mod health;
mod identity;
pub mod inherited_sockets;
mod launch;
pub mod launcher;
pub mod lease;
mod log_excerpt;
mod log_rotator;
mod logs;
mod namespace;
pub mod piped;
mod probe;
mod process;
mod protections;
mod records;
mod rotate;
mod run_lock;
pub mod run_once;
mod shared;
mod start;
mod stop;
pub mod successor;
mod supervisor;
mod validate;

pub use config::{Config, Timing};
pub use error::SuperviseError;
pub use follow::Follower;
pub use logs::{LogLimits, log_path, tail};
pub use run_once::{MAX_OUTPUT_BYTES, Runner, run_once};
pub use supervisor::Supervisor;
