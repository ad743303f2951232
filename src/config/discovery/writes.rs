//! Writes caused by discovery. Only the leader makes them, as the system actor.

use std::time::Duration;
use watchkeep_admission::Request;
use watchkeep_base::{clock::now_unix_ms, unguessable};
use watchkeep_model::{
    UnixMs,
    audit::{Note, Verb},
};
use watchkeep_store::{
    Store,
    command::{Change, Command, Precondition},
};

/// For a write, and for a new leader to catch up.
pub(super) const DEADLINE: Duration = Duration::from_secs(10);
const ACTOR: &str = "system";

/// An error that is retried in the next round.
pub(crate) type Failure = Box<dyn std::error::Error + Send + Sync>;

/// An empty admission request and its audit note.
pub(super) fn begin(why: String) -> (Request, Note) {
    let at = UnixMs(now_unix_ms());
    let note = Note { why: why.clone(), ..Note::done(at, ACTOR, Verb::Change) };
    let request = unguessable::id128();
    (
        Request { actor: ACTOR.into(), why, request, at, is_discovery: true, ..Request::default() },
        note,
    )
}

/// Writes rows without changing objects.
pub(super) async fn write(
    store: &Store,
    why: &str,
    condition: Option<Precondition>,
    changes: Vec<Change>,
) -> Result<(), Failure> {
    let command = Command::new(ACTOR, why, condition.into_iter().collect(), changes)?;
    store.write(command, DEADLINE).await?;
    Ok(())
}
