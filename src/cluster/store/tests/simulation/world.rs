//! The state of one run, and the tasks that observe it.

use super::{
    check::watch::{ChangeEvent, Watched},
    history::Op,
    invariants::Invariants,
    net::Net,
    node::{Incarnation, Node},
    trace::{Trace, short},
};
use crate::{Event, wire::raft::encode_entry};
use openraft::{RaftLogReader, storage::RaftLogStorage as _};
use std::sync::{Arc, Mutex};
use watchkeep_model::NodeId;

/// One run.
pub(super) struct World {
    pub(super) trace: Trace,
    pub(super) invariants: Invariants,
    pub(super) net: Net,
    pub(super) nodes: Vec<Node>,
    pub(super) history: Mutex<Vec<Op>>,
    /// The events received by the watcher of each incarnation.
    pub(super) watched: Mutex<Vec<Arc<Mutex<Watched>>>>,
}

impl World {
    pub(super) fn ids(&self) -> Vec<NodeId> {
        self.nodes.iter().map(|node| node.id()).collect()
    }

    /// A node that believes it is the leader.
    pub(super) fn leader(&self) -> Option<(&Node, Arc<Incarnation>)> {
        let mut living = self.nodes.iter().filter_map(|node| Some((node, node.incarnation()?)));
        living.find(|(_, incarnation)| incarnation.store.raft().borrow().is_leader)
    }

    /// Observes an incarnation until it ends.
    pub(super) fn observe(&self, node: NodeId, incarnation: Arc<Incarnation>) {
        let watched = Arc::new(Mutex::new(Watched {
            watcher: usize::try_from(node.0).unwrap(),
            ..Watched::default()
        }));
        self.watched.lock().unwrap().push(watched.clone());
        tokio::spawn(watch_applied(
            self.invariants.clone(),
            self.trace.clone(),
            node,
            incarnation.clone(),
        ));
        tokio::spawn(watch_failure(self.invariants.clone(), node, incarnation.clone()));
        tokio::spawn(listen(incarnation, watched));
    }
}

/// Every applied entry, and the hash of the state after each batch.
async fn watch_applied(
    invariants: Invariants,
    trace: Trace,
    node: NodeId,
    incarnation: Arc<Incarnation>,
) {
    let store = &incarnation.store;
    let mut applied = store.inner().view.applied.subscribe();
    let mut log = store.inner().log.clone();
    let mut seen = *applied.borrow_and_update();
    loop {
        if let Some(last) = store.state_hashes().last() {
            invariants.hashed(node, last.index, &last.hash);
        }
        tokio::select! {
            biased;
            () = incarnation.power.gone() => return,
            changed = applied.changed() => if changed.is_err() { return },
        }
        let now = *applied.borrow_and_update();
        trace.note(format_args!("{node} has applied {now}"));
        // If the log ends before the state, a snapshot has overtaken it. Its remaining entries were
        // never applied and will be purged next.
        let Ok(state) = log.get_log_state().await else { return };
        if state.last_log_id.is_none_or(|last| last.index < now) {
            seen = now;
            continue;
        }
        let Ok(entries) = log.try_get_log_entries(seen + 1..=now).await else { return };
        for entry in entries {
            invariants.applied(node, entry.log_id, short(&encode_entry(&entry)));
        }
        seen = now;
    }
}

/// A store fails when its disk does, and not otherwise.
async fn watch_failure(invariants: Invariants, node: NodeId, incarnation: Arc<Incarnation>) {
    let mut failed = incarnation.store.failed();
    tokio::select! {
        biased;
        () = incarnation.power.gone() => {}
        failed = failed.wait_for(Option::is_some) => {
            if let Ok(why) = failed && !incarnation.power.was_full() {
                invariants.violated(format!("node {node} fails by itself: {why:?}"));
            }
        }
    }
}

/// Subscribes to everything that this incarnation applies.
async fn listen(incarnation: Arc<Incarnation>, watched: Arc<Mutex<Watched>>) {
    let since = *incarnation.store.inner().view.applied.borrow();
    let mut events = incarnation.store.subscribe(since);
    let mut after = since;
    watched.lock().unwrap().heard.push(ChangeEvent {
        after,
        upto: after,
        keys: [].into(),
        all: true,
    });
    loop {
        let event = tokio::select! {
            biased;
            () = incarnation.power.gone() => return,
            event = events.recv() => event,
        };
        let heard = match event {
            None => return,
            Some(Event::Changed { index, keys, .. }) => {
                let keys = keys.iter().map(|key| key.name.as_str().to_owned()).collect();
                ChangeEvent { after, upto: index, keys, all: false }
            }
            Some(Event::Resync { index }) => {
                ChangeEvent { after, upto: index, keys: [].into(), all: true }
            }
        };
        let mut watched = watched.lock().unwrap();
        if heard.upto <= after {
            watched.went_back.push(format!("{heard:?}"));
        }
        after = heard.upto;
        watched.heard.push(heard);
    }
}
