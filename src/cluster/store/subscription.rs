//! Lets a background task wait for the changes that concern it.

use super::{Event, Store};
use tokio::sync::mpsc;

/// A subscription that starts with a task's first round, for use as the task's state.
#[derive(Default)]
pub struct Subscription(Option<mpsc::Receiver<Event>>);

impl Subscription {
    /// Subscribes, unless that has been done. Call it before reading the state, so that no change is missed.
    pub fn start(&mut self, store: &Store) {
        self.0.get_or_insert_with(|| store.subscribe(store.state().index));
    }

    /// Returns after an event that `is_relevant`, or at once if it has not been started. Never returns once the store
    /// has closed. Cancel safe.
    pub async fn wait_for(&mut self, is_relevant: fn(&Event) -> bool) {
        let Some(events) = &mut self.0 else { return };
        while let Some(event) = events.recv().await {
            if is_relevant(&event) {
                return;
            }
        }
        std::future::pending().await
    }
}
