//! What other systems say of targets: lists that they send (`PUT /api/v1/targets?source=…`), and those that
//! the leader fetches for each declared `source`.
//!
//! ```text
//! Consul · DNS · HTTP SD · JSON · CSV ─► fetch ─► list ─┐
//! PUT …?source=NAME ────────────────────────────────────┴─► admission::sync ─► targets, rows
//! ```
//!
//! Invariant: what cannot be read whole removes nothing, and what would take too much away changes nothing.

mod consul;
mod dns;
mod fetch;
mod found;
mod gone;
mod list;
mod pull;
mod refused;
pub mod rows;
mod writes;

#[cfg(test)]
mod tests;

pub use found::Finder;
pub use list::{SOURCE_LABEL, fitting};
pub use refused::REFUSED;
pub use refused::RefusalCache;

use pull::PullInput;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio_util::task::AbortOnDropHandle;
use watchkeep_admission::Admission;
use watchkeep_egress::outgoing::{Lookup, SecretValue};
use watchkeep_model::{Kind, Name, Revision, spec::Source};
use watchkeep_store::{Store, StoreError};
use watchkeep_task::{RoundResult, Task};

/// From one look at what is declared to the next.
const LOOK: Duration = Duration::from_secs(1);

/// Fetches what declared sources say, while this node leads.
#[derive(Clone)]
pub struct Puller {
    /// What is declared, and how pulls went.
    pub store: Store,
    /// Judges what comes of them.
    pub admission: Admission,
    /// Opens tokens and passwords.
    pub secrets: SecretValue,
    /// Finds the addresses of other sides.
    pub lookup: Lookup,
}

/// One source that is being asked again and again.
struct PullTask {
    revision: Revision,
    ask: Option<Revision>,
    task: AbortOnDropHandle<()>,
}

impl PullTask {
    /// Whether it does what `turn` wants. An ask that is gone was done.
    fn does(&self, turn: &PullInput) -> bool {
        let is_asked = turn.ask.as_ref().is_none_or(|(ask, _)| self.ask == Some(*ask));
        self.revision == turn.revision && is_asked && !self.task.is_finished()
    }
}

/// By the name of the source.
#[derive(Default)]
pub struct PullTasks(BTreeMap<Name, PullTask>);

impl Task for Puller {
    type State = PullTasks;

    async fn wait(&mut self, _: &mut PullTasks) {
        tokio::time::sleep(LOOK).await;
    }

    async fn round(&mut self, running: &mut PullTasks) -> RoundResult {
        let (wanted, running) = (self.wanted()?, &mut running.0);
        running.retain(|name, it| wanted.get(name).is_some_and(|input| it.does(input)));
        for (name, input) in wanted {
            running.entry(name).or_insert_with_key(|name| {
                let (revision, ask) = (input.revision, input.ask.as_ref().map(|it| it.0));
                let task = Arc::new(self.clone()).follow(name.clone(), input);
                PullTask { revision, ask, task: AbortOnDropHandle::new(tokio::spawn(task)) }
            });
        }
        gone::forget(&self.store).await
    }
}

impl Puller {
    fn wanted(&self) -> Result<BTreeMap<Name, PullInput>, StoreError> {
        let state = self.store.state();
        let mut wanted = BTreeMap::new();
        for it in state.of(Kind::Source) {
            // Of a newer release, it is that one's to ask.
            let Ok(source) = it.spec_as::<Source>() else { continue };
            // One from before its last change was meant for another list, or for another source of this name.
            let ask = rows::ask(&self.store, it.name.as_str())?.filter(|(at, _)| *at > it.revision);
            wanted.insert(it.name.clone(), PullInput { revision: it.revision, source, ask });
        }
        Ok(wanted)
    }
}
