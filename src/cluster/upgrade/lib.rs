//! Rolling upgrades of the Watchkeep binary, and rollback.
//!
//! ```text
//! file ─► intake (any node): checked, stored ─► row `plan` ──────────────┐
//!                                                                        ▼
//!   coordinator (on the leader): decide (pure) ─► next node ─► row `plan`
//!                                                                        │
//!   staging (each node): fetch and probe the binary ─► row `node/ID`     │
//!   switch (the next node) ◄─────────────────────────────────────────────┘
//!     └─► exec in place, with a watchdog ─► healthy: file replaced ─► row `node/ID`
//!                                       └─► else the old binary runs again, and the plan stops
//! ```
//!
//! Invariants: one node restarts at a time, and only while the others can do without it. After a crash at any step,
//! the rows and the files of [`probation`] determine how to continue. The installed file is replaced last, so any
//! earlier start runs the old binary. `DESIGN.md` has the reasons.
//!
//! Hosts follow once all nodes are done, a few first: `for_hosts` and `host_waves` on nodes, `host` in agents.
//!
//! Used by `app`, which shuts the node down for the switch, and by `web`, which accepts uploads and shows progress.

pub mod coordinator;
pub mod decide;
pub mod files;
pub mod for_hosts;
pub mod host;
mod host_waves;
pub mod intake;
pub mod probation;
pub mod probe;
pub mod rows;
pub mod staging;
mod switch;
#[cfg(any(test, feature = "test-util"))]
pub mod testing;

pub use intake::Intake;
pub use rows::{Build, Plan, Report, State};
