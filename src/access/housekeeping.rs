//! Removes the rows of sessions that have ended, of counters whose window has passed and of what
//! accounts kept that are gone, on the leader, so that they do not pile up where nobody signs in
//! any more. What counts is decided when a row is read, so nothing depends on this but room.

use super::{account_data, audit, session, throttle, writes::write};
use bytes::Bytes;
use std::time::Duration;
use watchkeep_base::clock::now;
use watchkeep_model::UnixMs;
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task};

/// Between two looks.
const EVERY: Duration = Duration::from_secs(10 * 60);
/// Rows read, and deleted, at once.
const STRIDE: usize = 500;

pub struct Housekeeping(pub Store);

impl Task for Housekeeping {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(EVERY).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let (rows, records) =
            (sweep(&self.0, now()).await, audit::keep::prune(&self.0, now()).await);
        tracing::debug!(?rows, ?records, "expired rows and audit records removed");
        rows?;
        records?;
        Ok(())
    }
}

/// Removes what has ended at `at`; returns how many rows.
pub async fn sweep(store: &Store, at: UnixMs) -> Result<usize, StoreError> {
    let session_ended = |_: &Bytes, row: &Bytes| session::has_ended(store, row, at);
    let window_passed = |key: &Bytes, row: &Bytes| Ok(throttle::has_passed(key, row, at));
    let state = store.state();
    let kept_too_long =
        |key: &Bytes, row: &Bytes| Ok(account_data::has_ended(&state, key, row, at));
    Ok(sweep_space(store, Space::Session, session_ended).await?
        + sweep_space(store, Space::Login, window_passed).await?
        + sweep_space(store, Space::Account, kept_too_long).await?)
}

async fn sweep_space(
    store: &Store,
    space: Space,
    ended: impl Fn(&Bytes, &Bytes) -> Result<bool, StoreError>,
) -> Result<usize, StoreError> {
    let (mut start, mut n_removed) = (Vec::new(), 0);
    loop {
        let rows = store.rows(space, &start, STRIDE)?;
        let Some((last, ..)) = rows.last() else { return Ok(n_removed) };
        start = [last, [0].as_slice()].concat();
        let (mut conditions, mut changes) = (Vec::new(), Vec::new());
        for (key, revision, row) in rows {
            if ended(&key, &row)? {
                // Used meanwhile, on another node: then none of these go, and the next time all.
                conditions.push(Precondition::Row(space, key.clone(), Some(revision)));
                changes.push(Change::DeleteRow(space, key));
            }
        }
        let n = changes.len();
        if n > 0 {
            match write(store, "system", "ended sessions", conditions, changes).await {
                Ok(_) => n_removed += n,
                Err(error) => tracing::debug!(%error, "ended rows not removed"),
            }
        }
    }
}
