//! Logs one line when a member stops responding and one when it is back. The errors of single
//! attempts, from Raft and other callers, are filtered out of the log (`telemetry::logs`).

use super::board::Board;
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use watchkeep_model::{NodeId, cluster::Member};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// The same threshold as in the cluster status.
const ABSENT_AFTER: Duration = Duration::from_secs(10);

/// The members that were logged as absent, and since when they are.
#[derive(Default)]
pub struct Absent(BTreeMap<NodeId, Instant>);

#[derive(Debug, PartialEq, Eq)]
enum Transition {
    Gone,
    Back(Duration),
}

pub struct AbsenceLog {
    board: Board,
    store: Store,
    me: NodeId,
    started: Instant,
}

impl AbsenceLog {
    #[must_use]
    pub fn new(board: Board, store: Store, me: NodeId) -> Self {
        Self { board, store, me, started: Instant::now() }
    }
}

#[async_trait]
impl Task for AbsenceLog {
    type State = Absent;

    async fn wait(&mut self, _: &mut Absent) {
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    async fn round(&mut self, absent: &mut Absent) -> RoundResult {
        let ages: BTreeMap<NodeId, Duration> = self
            .board
            .all()
            .into_iter()
            .map(|it| (it.status.id, Duration::from_millis(it.age_ms)))
            .collect();
        let silent_for =
            |node: NodeId| ages.get(&node).copied().unwrap_or_else(|| self.started.elapsed());
        let state = self.store.state();
        for member in state.members.values().filter(|member| member.id != self.me) {
            log_transition(member, absent.update(member.id, silent_for(member.id)));
        }
        absent.0.retain(|node, _| state.members.contains_key(node));
        Ok(())
    }
}

fn log_transition(member: &Member, transition: Option<Transition>) {
    let name = &member.name;
    let address = member.address;
    match transition {
        Some(Transition::Gone) => tracing::warn!(%address, "{name} does not answer any more"),
        Some(Transition::Back(away)) => {
            tracing::info!(%address, "{name} is back after {} s", away.as_secs());
        }
        None => {}
    }
}

impl Absent {
    fn update(&mut self, node: NodeId, silent_for: Duration) -> Option<Transition> {
        match (silent_for >= ABSENT_AFTER, self.0.contains_key(&node)) {
            (true, false) => {
                let now = Instant::now();
                self.0.insert(node, now.checked_sub(silent_for).unwrap_or(now));
                Some(Transition::Gone)
            }
            (false, true) => self.0.remove(&node).map(|since| Transition::Back(since.elapsed())),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_line_when_it_goes_and_one_when_it_is_back() {
        let mut absent = Absent::default();
        let node = NodeId(7);
        let seconds = Duration::from_secs;
        assert_eq!(absent.update(node, seconds(3)), None);
        assert_eq!(absent.update(node, seconds(10)), Some(Transition::Gone));
        assert_eq!(absent.update(node, seconds(300)), None);
        assert!(matches!(absent.update(node, seconds(0)), Some(Transition::Back(_))));
        assert_eq!(absent.update(node, seconds(0)), None);
    }
}
