//! This node's part in upgrades: accepting uploads, and following the leader's plan.

use super::Node;
use std::sync::Arc;
use watchkeep_provision::sources;
use watchkeep_supervise::inherited_sockets::PersistentListeners;
use watchkeep_upgrade::{Intake, staging::NodeUpgrade};

impl Node {
    /// Accepts binaries and bundles that are uploaded to this node.
    pub(super) fn intake(&self) -> Intake {
        // Remove partial uploads before a new one can begin.
        if let Err(error) = self.binaries.sweep() {
            tracing::warn!(%error, "half a binary is still there");
        }
        let own = self.trust.clone();
        let store = self.store.clone();
        let current_trust = move || {
            let mut trust = own.clone();
            trust.keys.extend(sources::cluster_keys(&store.state()));
            trust
        };
        let bundle_arrived = Arc::clone(&self.bundle_arrived);
        Intake::new(self.binaries.clone(), &self.data.path, Arc::new(current_trust), bundle_arrived)
    }

    /// Follows plans, once this node is up: a new binary proves itself by that. `ports` stay open for the next one;
    /// without one they close with this node.
    pub(super) fn upgrade_task(&self, ports: PersistentListeners) -> NodeUpgrade {
        let stop_signal = self.signals.stop_signal.clone();
        NodeUpgrade {
            me: self.me.id,
            store: self.store.clone(),
            client: self.client.clone(),
            cluster: Arc::new(self.view()),
            files: self.binaries.clone(),
            data_dir: self.data.path.clone(),
            exec_into: Box::new(move |program, report| {
                stop_signal.exec_into(program, report.listeners_to_pass(&ports))
            }),
            report_fault: Box::new(self.notes.reporter("upgrade", "WK-3034")),
            own: None,
        }
    }
}
