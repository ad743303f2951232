//! Builds the parts that find and repair damage.

use super::{Node, members::status_age};
use std::sync::Arc;
use watchkeep_membership::{
    comparison::StoreComparison, rejoin::RejoinGate, status::clock::ClockCheck,
};
use watchkeep_model::heartbeat::STORES_NOTHING;
use watchkeep_reconcile::caught_up::StorageDeps;

impl Node {
    pub(super) fn store_comparison(&self) -> StoreComparison {
        StoreComparison {
            me: self.me.id,
            store: self.store.clone(),
            transport: Arc::clone(&self.transport),
            notes: self.notes.clone(),
        }
    }

    pub(super) fn rejoin_gate(&self) -> RejoinGate {
        RejoinGate {
            store: self.store.clone(),
            silence_of: status_age(self.board.clone()),
            current: self.current.subscribe(),
            notes: self.notes.clone(),
        }
    }

    pub(super) fn storage_deps(&self) -> StorageDeps {
        let notes = self.notes.clone();
        let clock = ClockCheck {
            me: self.me.id,
            board: self.board.clone(),
            store: self.store.clone(),
            notes: notes.clone(),
        };
        StorageDeps {
            data_dir: self.data.path.clone(),
            report: Arc::new(move |object, message| {
                notes.set(object, message.map(|it| (STORES_NOTHING, it)))
            }),
            is_clock_confirmed: Arc::new(move || clock.is_confirmed()),
        }
    }
}
