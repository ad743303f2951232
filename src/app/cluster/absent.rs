//! Says in the log when a member falls silent and when it is back: once each, by name. What Raft and
//! every caller would say of each attempt is left out of the log (`telemetry::logs`).

use super::board::Board;
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use watchkeep_model::{NodeId, cluster::Member};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task};

const LOOK: Duration = Duration::from_secs(2);
/// As in the status.
const SILENT: Duration = Duration::from_secs(10);

/// Since when those are away of whom it was said.
#[derive(Default)]
pub struct Absent(BTreeMap<NodeId, Instant>);

/// What there is to say.
#[derive(Debug, PartialEq, Eq)]
enum News {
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

impl Task for AbsenceLog {
    type State = Absent;

    async fn wait(&mut self, _: &mut Absent) {
        tokio::time::sleep(LOOK).await;
    }

    async fn round(&mut self, absent: &mut Absent) -> RoundResult {
        let ages: BTreeMap<NodeId, Duration> = self
            .board
            .all()
            .into_iter()
            .map(|it| (it.status.id, Duration::from_millis(it.age_ms)))
            .collect();
        let silent =
            |node: NodeId| ages.get(&node).copied().unwrap_or_else(|| self.started.elapsed());
        let state = self.store.state();
        for member in state.members.values().filter(|member| member.id != self.me) {
            say(member, absent.look(member.id, silent(member.id)));
        }
        absent.0.retain(|node, _| state.members.contains_key(node));
        Ok(())
    }
}

fn say(member: &Member, news: Option<News>) {
    let (name, address) = (&member.name, member.address);
    match news {
        Some(News::Gone) => tracing::warn!(%address, "{name} does not answer any more"),
        Some(News::Back(away)) => {
            tracing::info!(%address, "{name} is back after {} s", away.as_secs());
        }
        None => {}
    }
}

impl Absent {
    fn look(&mut self, node: NodeId, silent: Duration) -> Option<News> {
        match (silent >= SILENT, self.0.contains_key(&node)) {
            (true, false) => {
                let now = Instant::now();
                self.0.insert(node, now.checked_sub(silent).unwrap_or(now));
                Some(News::Gone)
            }
            (false, true) => self.0.remove(&node).map(|since| News::Back(since.elapsed())),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_line_when_it_goes_and_one_when_it_is_back() {
        let (mut absent, node) = (Absent::default(), NodeId(7));
        let seconds = Duration::from_secs;
        assert_eq!(absent.look(node, seconds(3)), None);
        assert_eq!(absent.look(node, seconds(10)), Some(News::Gone));
        assert_eq!(absent.look(node, seconds(300)), None);
        assert!(matches!(absent.look(node, seconds(0)), Some(News::Back(_))));
        assert_eq!(absent.look(node, seconds(0)), None);
    }
}
