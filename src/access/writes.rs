//! Writes in somebody's name, or in that of the system.

use std::time::Duration;
use watchkeep_base::clock::now;
use watchkeep_base::unguessable;
use watchkeep_store::{
    Store, WriteError,
    command::{Change, Command, Precondition, Written},
};

/// How long a write of somebody who waits for it may wait for a quorum.
pub const WRITE_DEADLINE: Duration = Duration::from_secs(8);

/// Writes with a fresh request id.
///
/// # Errors
/// As [`Store::write`].
pub async fn write(
    store: &Store,
    actor: &str,
    why: &str,
    preconditions: Vec<Precondition>,
    changes: Vec<Change>,
) -> Result<Written, WriteError> {
    let command = Command {
        request: unguessable::id128(),
        actor: actor.into(),
        why: why.into(),
        at: now(),
        preconditions,
        changes,
    };
    store.write(command, WRITE_DEADLINE).await
}
