//! What this node serves at the virtual address, while it has it.

use super::{
    Node,
    grafana_port::{HttpService, until_grafana, wait_for_port},
};
use crate::listeners::PublicListener;
use std::{
    net::{IpAddr, SocketAddr},
    path::PathBuf,
    sync::Arc,
};
use tokio::sync::watch;
use watchkeep_base::shutdown::Shutdown;
use watchkeep_membership::status::notes::Notes;
use watchkeep_model::cluster::Member;
use watchkeep_peer::{formation::Current, server::PeerServer};
use watchkeep_reconcile::virtual_ip;
use watchkeep_render::NodeFacts;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

/// The node's ports at the virtual address.
#[derive(Clone)]
pub(super) struct VirtualPorts {
    /// The address, while this node has it.
    held: watch::Receiver<Option<IpAddr>>,
    listen: IpAddr,
    me: Member,
    portal: HttpService,
    grafana: HttpService,
    /// For hosts, which then need to know no other address.
    peer: PeerServer,
    facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    notes: Notes,
}

impl VirtualPorts {
    pub(super) async fn run(self, stop: Shutdown) {
        let mut held = self.held.clone();
        // A port that listens at all addresses is reached there anyway.
        let is_open = |address: &IpAddr| {
            self.listen.is_unspecified() && (self.listen.is_ipv6() || address.is_ipv4())
        };
        while !stop.is_cancelled() {
            let address = held.borrow_and_update().filter(|address| !is_open(address));
            let moved = stop.child_token();
            let follow = async {
                tokio::select! {
                Ok(()) = held.changed() => moved.cancel(),
                () = moved.cancelled() => {}
                }
            };
            match address {
                Some(address) => _ = tokio::join!(follow, self.serve(address, &moved)),
                None => follow.await,
            }
        }
    }

    async fn serve(&self, address: IpAddr, stop: &Shutdown) {
        let bind = async |name: &'static str, port| {
            let fault = self.notes.reporter(&format!("port/{name}"), "WK-3035");
            let report = |error: Option<String>| {
                fault(error.map(|error| format!("nobody answers at the virtual address: {error}")))
            };
            let listener = stop
                .run_until_cancelled(wait_for_port(SocketAddr::new(address, port), name, &report))
                .await;
            report(None);
            listener
        };
        let ports = &self.me.ports;
        tokio::join!(
            async {
                self.portal.clone().serve(bind("public", ports.public).await?, stop.clone()).await;
                Some(())
            },
            async {
                self.peer.also_serve(bind("peer", ports.peer).await?, stop.clone()).await;
                Some(())
            },
            async {
                stop.run_until_cancelled(until_grafana(self.facts.clone())).await?;
                self.grafana
                    .clone()
                    .serve(bind("grafana", ports.grafana).await?, stop.clone())
                    .await;
                Some(())
            },
        );
    }
}

/// Adds the virtual address to the node's certificate. Every node does so, since any may lead next.
pub(super) struct VirtualCertificate {
    store: Store,
    changes: watch::Receiver<u64>,
    public: Arc<PublicListener>,
    current: watch::Receiver<Arc<Current>>,
    me: Member,
    data_dir: PathBuf,
}

#[async_trait]
impl Task for VirtualCertificate {
    /// Whether the certificate is outdated.
    type State = bool;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, _: &mut bool) {
        if self.changes.changed().await.is_err() {
            std::future::pending::<()>().await;
        }
    }

    async fn round(&mut self, is_outdated: &mut bool) -> RoundResult {
        *is_outdated |= self.public.set_virtual_address(virtual_ip::address(&self.store.state()));
        if *is_outdated {
            let public = Arc::clone(&self.public);
            let current = self.current.borrow().clone();
            let data_dir = self.data_dir.clone();
            let me = self.me.clone();
            tokio::task::spawn_blocking(move || public.adopt(&current.authority, &data_dir, &me))
                .await??;
            *is_outdated = false;
        }
        Ok(())
    }
}

impl Node {
    pub(super) fn virtual_ports(
        &self,
        peer: &PeerServer,
        held: watch::Receiver<Option<IpAddr>>,
    ) -> VirtualPorts {
        VirtualPorts {
            held,
            listen: self.options.listen,
            me: self.me.clone(),
            portal: self.http_service(self.public_side.router.clone()),
            grafana: self.grafana_service(),
            peer: peer.clone(),
            facts: self.facts.subscribe(),
            notes: self.notes.clone(),
        }
    }

    pub(super) fn virtual_certificate(&self) -> VirtualCertificate {
        VirtualCertificate {
            store: self.store.clone(),
            changes: self.store.changes(),
            public: Arc::clone(&self.public),
            current: self.current.subscribe(),
            me: self.me.clone(),
            data_dir: self.data.path.clone(),
        }
    }
}
