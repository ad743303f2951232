//! Cluster membership: admitting machines, promoting them to voters and removing them.
//!
//! ```text
//! a machine with a token ─► the gate of any member writes its row, as `joining` ─┐
//! `members remove` or the API marks a row as `leaving` ──────────────────────────┤
//!                                                                                ▼
//!   the leader decides (pure):  `joining` ─► learner ─► voter
//!                               `leaving` ─► out of Raft ─► `removed`
//! ```
//!
//! Invariants: Raft's membership follows the rows one idempotent step at a time, so a new leader can continue after
//! any step. A node votes only after it has been healthy for a while. Silence alone never removes a node: that takes
//! an operator, a new machine with a token at the same address, or the node itself (`rejoin`).
//! A removed id stays removed.
//!
//! [`status`] has what the members report to each other, and [`address_book`] where they are reached.
//!
//! Used by `app`, which gives it the store and opens the ports, and by `web`, which reads and
//! writes the rows.

pub mod address_book;
pub mod comparison;
pub mod decide;
pub mod gate;
mod judge;
pub mod keys;
pub mod level;
pub mod rejoin;
pub mod relocation;
pub mod rows;
pub mod status;
pub mod sync;
pub mod time_keeper;

use std::time::Duration;
use watchkeep_store::{
    Profile,
    command::{Change, Command, Precondition},
};

/// Timeouts for membership changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timeouts {
    /// How long a learner must be healthy before it votes.
    pub stable: Duration,
    /// How long a member must be silent before another machine may replace it.
    pub dead: Duration,
    /// A member that responded within this time counts as responding.
    pub fresh: Duration,
}

impl From<Profile> for Timeouts {
    fn from(profile: Profile) -> Self {
        let seconds = Duration::from_secs;
        match profile {
            Profile::Default => Self { stable: seconds(10), dead: seconds(60), fresh: seconds(3) },
            Profile::Fast => Self { stable: seconds(2), dead: seconds(15), fresh: seconds(2) },
        }
    }
}

/// A membership write, stamped with the current time. Fails if the system provides no randomness.
pub fn command(
    actor: String,
    why: String,
    preconditions: Vec<Precondition>,
    changes: Vec<Change>,
) -> Result<Command, getrandom::Error> {
    Command::new(actor, why, preconditions, changes)
}
