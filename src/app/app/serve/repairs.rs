//! Builds the parts that find and repair damage.

use super::{Node, members::status_age};
use std::sync::Arc;
use watchkeep_base::clock::now;
use watchkeep_membership::{
    comparison::StoreComparison, rejoin::RejoinGate, status::clock::ClockCheck,
};
use watchkeep_model::heartbeat::STORES_NOTHING;
use watchkeep_peer::validity::EARLIEST;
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

    pub(super) fn clock_check(&self) -> ClockCheck {
        ClockCheck {
            me: self.me.id,
            board: self.board.clone(),
            store: self.store.clone(),
            notes: self.notes.clone(),
        }
    }

    pub(super) fn storage_deps(&self) -> StorageDeps {
        let notes = self.notes.clone();
        let clock = self.clock_check();
        StorageDeps {
            data_dir: self.data.path.clone(),
            report: Arc::new(move |object, message| {
                notes.set(object, message.map(|it| (STORES_NOTHING, it)))
            }),
            is_clock_confirmed: Arc::new(move || {
                // Machines whose batteries are dead agree with each other after a boot.
                let has_majority = clock.store.state().members.len() > 1
                    && clock.has_majority()
                    && now() >= EARLIEST;
                has_majority || clock.store.is_clock_confirmed()
            }),
        }
    }
}
