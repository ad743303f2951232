//! Compares this node's clock with those of the other nodes, by the times in their statuses.
//!
//! Deadlines, maintenance and silences follow the leader's clock, so a node that is outvoted does not lead.

use super::{board::Board, notes::Notes};
use std::time::Duration;
use watchkeep_model::NodeId;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

const MAX_SKEW_MS: u64 = 60_000;
const INTERVAL: Duration = Duration::from_secs(1);

/// How this node's clock differs from those of at least half of the members.
#[derive(Debug, PartialEq, Eq)]
struct Skew {
    ahead_ms: i64,
    /// Otherwise it is not known which side is right.
    is_outvoted: bool,
}

/// `offsets_ms` say how far this clock is ahead of each other node that responds.
fn skew(offsets_ms: &[i64], n_members: usize) -> Option<Skew> {
    let differing: Vec<i64> =
        offsets_ms.iter().copied().filter(|it| it.unsigned_abs() > MAX_SKEW_MS).collect();
    let ahead_ms = *differing.first().filter(|_| differing.len() * 2 >= n_members)?;
    // The majority must agree with itself, or three different clocks would all be outvoted.
    let agreeing = |first: &i64| {
        differing.iter().filter(|it| *it >= first && it.abs_diff(*first) <= MAX_SKEW_MS).count()
    };
    Some(Skew { ahead_ms, is_outvoted: differing.iter().any(|it| agreeing(it) * 2 > n_members) })
}

#[derive(Clone)]
pub struct ClockCheck {
    pub me: NodeId,
    pub board: Board,
    pub store: Store,
    pub notes: Notes,
}

impl ClockCheck {
    /// Whether a majority of the members has another time than this node.
    #[must_use]
    pub fn is_outvoted(&self) -> bool {
        self.skew().is_some_and(|it| it.is_outvoted)
    }

    /// Whether a majority of the members, this node included, is known to have its time.
    #[must_use]
    pub fn has_majority(&self) -> bool {
        let offsets_ms = self.board.clock_offsets_ms(self.me);
        let n_agreeing = offsets_ms.iter().filter(|it| it.unsigned_abs() <= MAX_SKEW_MS).count();
        (n_agreeing + 1) * 2 > self.store.state().members.len()
    }

    fn skew(&self) -> Option<Skew> {
        skew(&self.board.clock_offsets_ms(self.me), self.store.state().members.len())
    }
}

#[async_trait]
impl Task for ClockCheck {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let skew = self.skew();
        let message = |it: &Skew| {
            let minutes = (it.ahead_ms.unsigned_abs() + 30_000) / 60_000;
            let direction = if it.ahead_ms > 0 { "ahead of" } else { "behind" };
            (
                "WK-3006",
                format!(
                    "is {minutes} min {direction} the other nodes: check its time synchronisation"
                ),
            )
        };
        self.notes.set("clock", skew.as_ref().map(message));
        if skew.is_some_and(|it| it.is_outvoted) {
            self.store.hand_over(2 * INTERVAL).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_is_wrong_if_the_majority_differs_and_in_doubt_if_half_does() {
        let hour = 3_600_000;
        assert_eq!(skew(&[-hour, -hour], 3), Some(Skew { ahead_ms: -hour, is_outvoted: true }));
        assert_eq!(skew(&[hour, 900], 3), None, "the other one is wrong");
        assert_eq!(skew(&[hour], 3), None, "the third is down");
        assert_eq!(skew(&[hour], 2), Some(Skew { ahead_ms: hour, is_outvoted: false }));
        assert_eq!(skew(&[hour, -hour], 3), Some(Skew { ahead_ms: hour, is_outvoted: false }));
        assert_eq!(skew(&[], 1), None);
    }
}
