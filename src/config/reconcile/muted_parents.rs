//! Keeps [`NodeFacts::muted_parents`] current: windows and silences begin and end without a write to the store.

use std::{sync::Arc, time::Duration};
use tokio::{sync::watch, time::sleep};
use watchkeep_base::clock::now;
use watchkeep_render::{NodeFacts, muted_parents};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_secs(5);

pub struct MutedParents {
    pub store: Store,
    pub facts: watch::Sender<Option<Arc<NodeFacts>>>,
}

#[async_trait]
impl Task for MutedParents {
    type State = ();
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, _: &mut ()) {
        sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let state = self.store.state();
        let muted = tokio::task::spawn_blocking(move || muted_parents(&state, now())).await?;
        self.facts.send_if_modified(|facts| {
            let Some(known) = facts.as_deref().filter(|it| it.muted_parents != muted) else {
                return false;
            };
            tracing::info!(?muted, "these parents now inhibit only their own projects");
            *facts = Some(Arc::new(NodeFacts { muted_parents: muted, ..known.clone() }));
            true
        });
        Ok(())
    }
}
