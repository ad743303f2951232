//! Keeps the addresses by which this node reaches the others equal to the member rows.

use tokio::sync::watch;
use watchkeep_peer::client::PeerClient;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};
use watchkeep_telemetry::names;

pub struct AddressBook {
    store: Store,
    changes: watch::Receiver<u64>,
    client: PeerClient,
}

impl AddressBook {
    #[must_use]
    pub fn new(store: Store, client: PeerClient) -> Self {
        Self { changes: store.changes(), store, client }
    }
}

#[async_trait]
impl Task for AddressBook {
    type State = ();
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, _: &mut ()) {
        if self.changes.changed().await.is_err() {
            std::future::pending::<()>().await;
        }
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let state = self.store.state();
        if !state.members.is_empty() {
            self.client.set_book(&state.members);
            names::learn(state.members.values().map(|it| (it.id.0, it.name.clone())));
        }
        Ok(())
    }
}
