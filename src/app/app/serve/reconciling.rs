//! The tasks that make the machine match what is declared, and the components they need.

use super::{Node, tasks};
use crate::bootstrap::Unpacking;
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::{Notify, watch},
    task::JoinHandle,
};
use watchkeep_admission::versions;
use watchkeep_bundle::Item;
use watchkeep_membership::status::notes::Notes;
use watchkeep_model::NodeId;
use watchkeep_observe::http::LocalHttp;
use watchkeep_peer::client::PeerClient;
use watchkeep_provision::{
    components::LocalPrograms,
    share::Share,
    sources,
    upstream::{Upstream, UpstreamDeps},
};
use watchkeep_reconcile::{
    checker::Checkers,
    component::{ComponentDeps, Specs},
    lease::Leases,
    ledger::{self, Ledger},
    other_replicas::OtherReplicas,
    secret_files::SecretFiles,
    singleton, uploads,
    worker::Reconciler,
};
use watchkeep_render::NodeFacts;
use watchkeep_store::Store;
use watchkeep_task::Runner;

/// For local programs: reloads may take a while.
const LOCAL_TIMEOUT: Duration = Duration::from_secs(30);

/// What the rest of the node needs of the reconciler.
pub(super) struct Reconciling {
    pub(super) checkers: Checkers,
    /// What is known of this machine; `None` until the bundles are unpacked.
    pub(super) facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    pub(super) unpacked: JoinHandle<anyhow::Result<()>>,
}

impl Node {
    pub(super) fn reconcile(
        &self,
        facts: NodeFacts,
        unpacking: Unpacking,
    ) -> anyhow::Result<(Reconciling, Reconciler)> {
        let receiver = self.facts.subscribe();
        let incoming = self.data.join("blobs-incoming");
        let deps = UpstreamDeps {
            me: self.me.id,
            store: self.store.clone(),
            board: self.board.clone(),
            notes: self.notes.clone(),
            ended: Arc::clone(&self.bundle_arrived),
            off: self.options.components.off.clone(),
            cache: incoming.join("upstream"),
        };
        let sharing = Sharing {
            me: self.me.id,
            store: self.store.clone(),
            client: self.client.clone(),
            facts: self.facts.clone(),
            incoming,
            notes: self.notes.clone(),
            host_programs: self.host_programs.clone(),
            upstream: Upstream::new(&self.options.bundle, deps)?,
            bundle_arrived: Arc::clone(&self.bundle_arrived),
        };
        let unpacked = tokio::spawn(unpacked(unpacking, facts, sharing, self.runner.clone()));
        let checkers = Checkers::new(self.supervisor.runner(), self.me.id, receiver.clone());
        let deps = ComponentDeps {
            supervisor: Arc::clone(&self.supervisor),
            checkers: checkers.clone(),
            http: LocalHttp::new(LOCAL_TIMEOUT, self.login.header.clone())?,
            reports: self.reports.clone(),
            specs: Specs::default(),
            ledger: Ledger::open(&self.data.join(ledger::FILE)),
            leases: Leases::new(self.store.clone(), self.me.id),
            others: OtherReplicas::new(Arc::new(self.view()), self.store.clone(), self.me.id),
            caught_up: self.caught_up.clone(),
            storage: self.storage_deps(),
            secret_files: SecretFiles::new(self.store.clone(), self.notify.secrets.source()),
        };
        let reconciler = Reconciler::new(self.store.clone(), self.me.id, receiver.clone(), deps);
        Ok((Reconciling { checkers, facts: receiver, unpacked }, reconciler))
    }
}

/// Gives the reconciler its facts once the bundles are unpacked. A bundle that was named and
/// cannot be used ends the node.
async fn unpacked(
    unpacking: Unpacking,
    facts: NodeFacts,
    sharing: Sharing,
    runner: Runner,
) -> anyhow::Result<()> {
    match unpacking.await? {
        Ok(found) => {
            let Sharing {
                me,
                store,
                client,
                facts: sender,
                incoming,
                notes,
                host_programs,
                upstream,
                bundle_arrived,
            } = sharing;
            // Before the first rendering, or programs signed with a cluster key would count as missing.
            let keys = sources::cluster_keys(&store.state());
            let scan_notes = notes.clone();
            let excluded = versions::left(&store)?;
            let programs = tokio::task::spawn_blocking(move || {
                found.with_cluster_settings(&keys, excluded, &scan_notes)
            })
            .await?;
            let LocalPrograms { library, sources, builds } = programs;
            let leases = Leases::new(store.clone(), me);
            let leads = singleton::led(&leases);
            let uploaded = uploads::fully_uploaded(&store.state(), &facts.components_dir);
            let mut facts = NodeFacts { leads, uploaded, ..facts };
            facts.add_builds(builds);
            sender.send_replace(Some(Arc::new(facts)));
            let facts = sender;
            let share = Share {
                me,
                store,
                client,
                library,
                sources,
                notes,
                host_programs,
                upstream,
                facts,
                incoming,
                bundle_arrived,
            };
            tasks::start_when_unpacked(&runner, share, leases);
            Ok(())
        }
        Err(error) => {
            runner.shutdown().cancel();
            Err(error.into())
        }
    }
}

/// What sharing components needs besides the library.
struct Sharing {
    me: NodeId,
    store: Store,
    client: PeerClient,
    facts: watch::Sender<Option<Arc<NodeFacts>>>,
    incoming: std::path::PathBuf,
    notes: Notes,
    host_programs: watch::Sender<Vec<Item>>,
    upstream: Upstream,
    bundle_arrived: Arc<Notify>,
}
