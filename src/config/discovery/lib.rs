//! Targets from other systems: lists that they push (`PUT /api/v1/targets?source=…`), and lists that
//! the leader fetches for each declared `source`.
//!
//! ```text
//! Consul · DNS · HTTP SD · JSON · CSV ─► fetch ─► list ─┐
//! PUT …?source=NAME ────────────────────────────────────┴─► admission::sync ─► targets, rows
//! ```
//!
//! Invariant: an incomplete list removes nothing, and a list that would remove too much changes nothing.

mod consul;
mod dns;
mod fetch;
mod found;
mod gone;
mod imported;
mod list;
mod orphans;
mod pull;
mod refused;
pub mod rows;
mod writes;

#[cfg(test)]
mod tests;

pub use found::Finder;
pub use list::{SOURCE_LABEL, remove_reserved_labels};
pub use refused::REFUSED;
pub use refused::RefusalCache;

use pull::PullInput;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio_util::task::AbortOnDropHandle;
use watchkeep_admission::Admission;
use watchkeep_egress::outgoing::{Lookup, SecretValue};
use watchkeep_model::{Kind, Name, Revision, spec::Source};
use watchkeep_store::{Store, StoreError};
use watchkeep_task::{RoundResult, Task, async_trait};

/// How often the declared sources are checked for changes.
const INTERVAL: Duration = Duration::from_secs(1);

/// On the leader, fetches the declared sources.
#[derive(Clone)]
pub struct Puller {
    pub store: Store,
    pub admission: Admission,
    /// Decrypts tokens and passwords.
    pub secrets: SecretValue,
    /// Resolves host names.
    pub lookup: Lookup,
}

/// The polling task of one source.
struct PullTask {
    revision: Revision,
    pull_request: Option<Revision>,
    task: AbortOnDropHandle<()>,
}

impl PullTask {
    /// Whether the task is up to date with `input`. A pull request that no longer exists was carried out.
    fn matches(&self, input: &PullInput) -> bool {
        let has_request = input
            .pull_request
            .as_ref()
            .is_none_or(|(pull_request, _)| self.pull_request == Some(*pull_request));
        self.revision == input.revision && has_request && !self.task.is_finished()
    }
}

/// By the name of the source.
#[derive(Default)]
pub struct PullTasks(BTreeMap<Name, PullTask>);

#[async_trait]
impl Task for Puller {
    type State = PullTasks;

    async fn wait(&mut self, _: &mut PullTasks) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, running: &mut PullTasks) -> RoundResult {
        let wanted = self.wanted()?;
        let running = &mut running.0;
        running.retain(|name, it| wanted.get(name).is_some_and(|input| it.matches(input)));
        for (name, input) in wanted {
            running.entry(name).or_insert_with_key(|name| {
                let revision = input.revision;
                let pull_request = input.pull_request.as_ref().map(|it| it.0);
                let task = Arc::new(self.clone()).poll(name.clone(), input);
                PullTask {
                    revision,
                    pull_request,
                    task: AbortOnDropHandle::new(tokio::spawn(task)),
                }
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
            // A source that only a newer release understands is left to that release.
            let Some(source) = it.spec::<Source>().cloned() else { continue };
            // A request older than the last change was meant for another list, or an earlier source of this name.
            let pull_request = rows::pull_request(&self.store, it.name.as_str())?
                .filter(|(at, _)| *at > it.revision);
            wanted
                .insert(it.name.clone(), PullInput { revision: it.revision, source, pull_request });
        }
        Ok(wanted)
    }
}
