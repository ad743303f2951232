//! Keeps [`NodeFacts::muted_parents`] current: windows and silences begin and end without a write to the store.

use std::{sync::Arc, time::Duration};
use tokio::{sync::watch, time::sleep};
use watchkeep_base::{clock::now, shutdown::Shutdown};
use watchkeep_render::{NodeFacts, muted_parents};
use watchkeep_store::Store;

const INTERVAL: Duration = Duration::from_secs(5);

/// Runs until shutdown.
pub async fn run(store: Store, facts: watch::Sender<Option<Arc<NodeFacts>>>, shutdown: Shutdown) {
    loop {
        let state = store.state();
        if let Ok(muted) = tokio::task::spawn_blocking(move || muted_parents(&state, now())).await {
            facts.send_if_modified(|facts| {
                let Some(known) = facts.as_deref().filter(|it| it.muted_parents != muted) else {
                    return false;
                };
                tracing::info!(?muted, "these parents now inhibit only their own projects");
                *facts = Some(Arc::new(NodeFacts { muted_parents: muted, ..known.clone() }));
                true
            });
        }
        tokio::select! {
            () = sleep(INTERVAL) => {}
            () = shutdown.cancelled() => return,
        }
    }
}
