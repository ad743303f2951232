//! Writes to the store on behalf of a user or of the system.

use std::time::Duration;
use watchkeep_base::clock::now;
use watchkeep_base::unguessable;
use watchkeep_store::{
    Store, WriteError,
    command::{Change, Command, Precondition, Written},
};

/// How long a write waits for a quorum while a client waits for it.
pub const WRITE_DEADLINE: Duration = Duration::from_secs(8);

/// Writes with a fresh request id.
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
