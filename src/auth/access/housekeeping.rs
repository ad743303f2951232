//! The leader's task that removes ended sessions, expired sign-in counters, the data of deleted accounts, and expired
//! audit records. Validity is checked whenever a row is read, so this only saves space.

use super::{account_data, audit, session, throttle, writes::write};
use bytes::Bytes;
use std::time::Duration;
use watchkeep_model::UnixMs;
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_secs(10 * 60);
const BATCH_SIZE: usize = 500;

pub struct Housekeeping(pub Store);

#[async_trait]
impl Task for Housekeeping {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let at = self.0.pruning_time()?;
        let rows = sweep(&self.0, at).await;
        let records = audit::retention::prune(&self.0, at).await;
        tracing::debug!(?rows, ?records, "expired rows and audit records removed");
        rows?;
        records?;
        Ok(())
    }
}

/// Removes the rows that have expired at `at`, and returns how many.
pub async fn sweep(store: &Store, at: UnixMs) -> Result<usize, StoreError> {
    let session_ended = |_: &Bytes, row: &Bytes| session::has_ended(store, row, at);
    let window_passed = |key: &Bytes, row: &Bytes| Ok(throttle::has_passed(key, row, at));
    let state = store.state();
    let data_expired = |key: &Bytes, row: &Bytes| Ok(account_data::has_ended(&state, key, row, at));
    Ok(sweep_space(store, Space::Session, session_ended).await?
        + sweep_space(store, Space::Login, window_passed).await?
        + sweep_space(store, Space::Account, data_expired).await?)
}

async fn sweep_space(
    store: &Store,
    space: Space,
    ended: impl Fn(&Bytes, &Bytes) -> Result<bool, StoreError>,
) -> Result<usize, StoreError> {
    let mut start = Vec::new();
    let mut n_removed = 0;
    loop {
        let rows = store.rows(space, &start, BATCH_SIZE)?;
        let Some((last, ..)) = rows.last() else { return Ok(n_removed) };
        start = [last, [0].as_slice()].concat();
        let mut conditions = Vec::new();
        let mut changes = Vec::new();
        for (key, revision, row) in rows {
            if ended(&key, &row)? {
                // If a row changes meanwhile, the whole batch is left for the next sweep.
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
