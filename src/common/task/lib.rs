//! The runner of a node's background tasks. It owns leadership, shutdown, back-off and logging, and records how each
//! task is doing.
//!
//! A task that panics is started again, and the node goes on. Rejected: ending the process, since the state that caused
//! the panic is replicated, and could end all nodes at once.

mod health;
mod runner;
#[cfg(test)]
mod tests;

pub use async_trait::async_trait;
pub use health::TaskHealth;
pub use runner::Runner;
use std::time::Duration;

pub type RoundResult = Result<(), Box<dyn std::error::Error + Send + Sync>>;

/// Work that is done in rounds. The runner cancels a round at shutdown, and when the node loses the leadership that the
/// task needs.
///
/// The futures are boxed, so that a task is compiled in its own crate instead of the one that starts it.
#[async_trait]
pub trait Task: Send + 'static {
    /// What it keeps between rounds. It starts afresh with each term as leader, and after a panic.
    type State: Default + Send;

    /// The first round does not wait.
    const STARTS_AT_ONCE: bool = false;

    /// Returns when the next round is due. After a round that failed, the runner's back-off takes its place.
    async fn wait(&mut self, state: &mut Self::State);

    async fn round(&mut self, state: &mut Self::State) -> RoundResult;

    /// Runs when the rounds stop, for whatever reason: to withdraw or flush what they have left.
    async fn stop(&mut self, _state: Self::State) {}
}

/// How the runner treats a task.
#[derive(Debug, Clone, Copy)]
pub struct TaskSpec {
    name: &'static str,
    needs_leadership: bool,
    is_vital: bool,
    round_limit: Duration,
}

impl TaskSpec {
    #[must_use]
    pub const fn every_node(name: &'static str) -> Self {
        Self { name, needs_leadership: false, is_vital: false, round_limit: Duration::from_mins(5) }
    }

    #[must_use]
    pub const fn leader(name: &'static str) -> Self {
        Self { needs_leadership: true, ..Self::every_node(name) }
    }

    /// While it is down or hangs, the node is not ready.
    #[must_use]
    pub const fn vital(self) -> Self {
        Self { is_vital: true, ..self }
    }

    /// A round that takes longer is reported as hanging. It is not cancelled: it may only be slow.
    #[must_use]
    pub const fn round_limit(self, round_limit: Duration) -> Self {
        Self { round_limit, ..self }
    }
}
