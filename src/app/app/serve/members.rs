//! What the cluster port (8421) serves to other nodes, and to which. Invariant: a removed node is told
//! that it was removed; a node that is not known yet is not.

use super::Node;
use crate::cluster::logs;
use std::{net::SocketAddr, sync::Arc, time::Duration};
use watchkeep_membership::{
    comparison,
    gate::{Gate, ReachedAt, Refused, SilenceOf},
    keys::{self, Replacer, Resealer},
    level::{Binary, Levels},
    rejoin, rows,
    status::board::Board,
};
use watchkeep_model::{
    NodeId, cluster::Ports, observed::NodeStatus, rpc::Service, standing::Standing,
};
use watchkeep_peer::{
    blob,
    check::Peerage,
    client::PeerClient,
    data_key::KeyFile,
    identity::NodeDir,
    join::{Gatekeeper, JoinListener},
    place::Place,
    resolve::Endpoint,
    server::{Membership, PeerServer},
};
use watchkeep_reconcile::virtual_ip;
use watchkeep_store::{Store, command::Space};
use watchkeep_web::AppState;

/// Everything in the store that is sealed for longer than minutes.
static SEALED_ROWS: [Resealer; 2] = [
    (Space::Credential, watchkeep_access::second_factor::reseal),
    (Space::Secret, |data_key, key, row| {
        watchkeep_notify::secret::resealed(key, row, |purpose, sealed| {
            data_key.reseal(purpose, sealed)
        })
    }),
];

impl Node {
    /// Opens 8421 to members.
    pub(super) fn serve_members(&self, peer: &PeerServer) -> anyhow::Result<Arc<dyn Gatekeeper>> {
        let store = self.store.clone();
        let first_members: Vec<NodeId> =
            self.formed.record.members.iter().map(|member| member.id).collect();
        let blobs = self.data.join("blobs");
        let binaries = self.binaries.clone();
        let find_blob = move |sha256: &str| {
            let binary = binaries.path(sha256);
            Some(if binary.exists() { binary } else { blobs.join(sha256) })
        };
        let gate: Arc<dyn Gatekeeper> = Arc::new(Gate::new(
            self.store.clone(),
            status_age(self.board.clone()),
            self.current.subscribe(),
            self.formed.data_key.clone(),
            self.timeouts(),
            audit_refusals(self.state.clone()),
            self.reached_at(),
        ));
        self.formation.set_gatekeeper(Arc::clone(&gate));
        let listener = JoinListener::new(&self.formed.identity, Arc::clone(&gate))?;
        peer.set_join(Some(Arc::new(listener)));
        let known = self.store.clone();
        let formed = self.formed.record.clone();
        peer.set_addresses(Arc::new(move |address| {
            let now = known.state();
            let mut members = now.members.values().chain(&formed.members);
            members.any(|member| member.address.to_canonical() == address)
        }));
        self.client.set_own_address(SocketAddr::new(self.me.address, self.me.ports.peer));
        tokio::spawn(resolve_fallback_addresses(self.client.clone(), self.options.cluster.clone()));
        let client = self.client.clone();
        peer.set_membership(Membership {
            identity: self.formed.identity.clone(),
            peerage: Arc::new(move |node| peerage(&store, &first_members, node)),
            on_address: Arc::new(move |node, address| client.note_announced_address(node, address)),
            services: vec![
                ("raft/", self.store.service()),
                ("store/", self.store.service()),
                ("status/", Arc::new(self.board.clone()) as Arc<dyn Service>),
                ("notify/", self.notify.service()),
                (watchkeep_tsdb::replicas::METHODS, Arc::new(self.blocks.clone())),
                (watchkeep_backup::copies::METHODS, Arc::new(self.backups())),
                (watchkeep_agent::service::trial::METHOD, Arc::new(self.trials())),
                (comparison::METHOD, Arc::new(self.store_comparison())),
                (rejoin::METHOD, Arc::new(self.rejoin_gate())),
                (keys::METHODS, Arc::new(self.replacer()?)),
            ],
            routes: self
                .forwarder
                .router()
                .merge(peer.tunnels().peer_router())
                .merge(logs::router(self.data.join("logs")))
                .merge(blob::router(Arc::new(find_blob))),
        })?;
        Ok(gate)
    }

    pub(super) fn replacer(&self) -> anyhow::Result<Replacer> {
        let board = self.board.clone();
        let facts = self.facts.clone();
        Ok(Replacer {
            store: self.store.clone(),
            transport: Arc::clone(&self.transport),
            statuses: Arc::new(move || board.all().into_iter().map(|it| it.status).collect()),
            dir: NodeDir::open(&self.data.path)?,
            key_file: KeyFile::new(&self.options.key_file),
            data_key: self.formed.data_key.clone(),
            current: self.current.clone(),
            active_step: self.active_key_step.subscribe(),
            wake_reconciler: Arc::new(move || facts.send_modify(|_| {})),
            resealers: &SEALED_ROWS,
        })
    }

    /// Corrects a guessed own address to the one at which a joining node reached this one, and stores it.
    fn reached_at(&self) -> ReachedAt {
        let me = self.me.clone();
        let client = self.client.clone();
        let data_dir = self.data.path.clone();
        let store = self.store.clone();
        Arc::new(move |at| {
            let kept = Place::kept(&data_dir)?;
            let virtual_address = virtual_ip::address(&store.state());
            let Some(place) = kept.reached_at(at, virtual_address) else {
                return Some(kept.of(&me));
            };
            if let Err(error) = place.keep(&data_dir) {
                tracing::warn!(%error, "the address of this node is not kept");
                return None;
            }
            let me = place.of(&me);
            tracing::info!(address = %me.address, "this node is reached here, as a new one shows");
            client.set_own_address(SocketAddr::new(me.address, me.ports.peer));
            Some(me)
        })
    }
}

/// Resolves the current `--cluster` list as fallback addresses, in case all machines have changed
/// their addresses since formation.
async fn resolve_fallback_addresses(client: PeerClient, cluster: Vec<String>) {
    let mut found = Vec::new();
    for entry in cluster {
        let entry = Endpoint::parse(&entry, Ports::default().peer);
        if let Ok(entry) = entry
            && let Ok(addresses) = entry.resolve().await
        {
            found.extend(addresses);
        }
    }
    client.set_fallback_addresses(found);
}

/// The age of a node's last status.
pub(super) fn status_age(board: Board) -> SilenceOf {
    Arc::new(move |id| {
        let node = board.all().into_iter().find(|node| node.status.id == id)?;
        Some(Duration::from_millis(node.age_ms))
    })
}

/// Records refused joins in the audit, where repeats are merged.
pub(super) fn audit_refusals(state: AppState) -> Refused {
    Arc::new(move |note| state.refusals().add(note, "WK-3030", "join"))
}

/// Version and feature level of each node with a fresh status.
pub(super) fn levels(board: Board) -> Levels {
    const FRESH_MS: u64 = 10_000;
    Arc::new(move || {
        let fresh = board.all().into_iter().filter(|node| node.age_ms < FRESH_MS);
        let binary = |it: NodeStatus| (it.id, Binary { level: it.level, version: it.version });
        fresh.map(|node| binary(node.status)).collect()
    })
}

/// The standing of a node that has a certificate of this cluster. Until the store has member rows,
/// `first_members` are the members.
fn peerage(store: &Store, first_members: &[NodeId], node: NodeId) -> Peerage {
    let state = store.state();
    let first = state.members.is_empty() && first_members.contains(&node);
    if first || state.members.contains_key(&node) {
        return Peerage::Member;
    }
    match rows::standing(store, node) {
        Ok(Some(Standing::Removed { .. })) => Peerage::Removed,
        _ => Peerage::Stranger,
    }
}
