//! The leader's task that stores the cluster's time, and the faults that a wrong date leaves.

use crate::keys;
use std::time::{Duration, Instant};
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, observed::Fault};
use watchkeep_peer::validity::Validity;
use watchkeep_store::{
    Store, WriteError,
    command::Command,
    trusted_time::{LEVEL, StoredTime},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// How soon a jump shows in the status. Pruning does not depend on it.
const INTERVAL: Duration = Duration::from_secs(1);
const DEADLINE: Duration = Duration::from_secs(5);

pub struct TimeKeeper(pub Store);

#[async_trait]
impl Task for TimeKeeper {
    /// When this leader last stored the time, or began to lead.
    type State = Option<Instant>;

    async fn wait(&mut self, _: &mut Self::State) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, stored_at: &mut Self::State) -> RoundResult {
        if self.0.state().meta.feature_level < LEVEL {
            return Ok(());
        }
        let now = now();
        let elapsed = stored_at.get_or_insert_with(Instant::now).elapsed();
        let StoredTime { time, unchanged } = self.0.stored_time()?;
        let next = match time {
            Some(time) if time.is_due(now) => time.advance(now, elapsed.as_secs() * 1000),
            Some(_) => return Ok(()),
            None => self.0.first_time(now)?,
        };
        let command = Command::new("system", "time", vec![unchanged], vec![next.put()])?;
        match self.0.write(command, DEADLINE).await {
            // An admin or the leader before has just stored it.
            Ok(_) | Err(WriteError::Precondition(_)) => *stored_at = Some(Instant::now()),
            Err(error) => return Err(error.into()),
        }
        Ok(())
    }
}

#[must_use]
pub fn faults(store: &Store, now: UnixMs) -> Vec<Fault> {
    jump_fault(store).into_iter().chain(ca_fault(store, now)).collect()
}

fn jump_fault(store: &Store) -> Option<Fault> {
    let time = store.stored_time().ok()?.time?;
    let jump = time.jump()?;
    Some(Fault {
        code: "WK-3210".into(),
        object: "clock".into(),
        message: format!(
            "jumped from {} to {}, so old records are not deleted for another {} h. If that date is wrong, \
             correct the clock. If it is right, as after a shutdown, wait or run `watchkeep members \
             confirm-clock` with today's date",
            time.trusted,
            jump.first,
            jump.hours_left()
        ),
        since: jump.first,
    })
}

/// Nodes and hosts ignore the dates of the CA, but Prometheus does not.
fn ca_fault(store: &Store, now: UnixMs) -> Option<Fault> {
    let (_, keys) = keys::stored(store).ok()?;
    let Validity { from, until } = Validity::of_pem(&keys.ca_pem).filter(|it| !it.contains(now))?;
    Some(Fault {
        code: "WK-3211".into(),
        object: "ca".into(),
        message: format!(
            "is valid only from {from} to {until}, so Prometheus cannot scrape nodes and hosts. Correct the \
             clock; if it is right, run `watchkeep keys replace`"
        ),
        since: until.min(now),
    })
}
