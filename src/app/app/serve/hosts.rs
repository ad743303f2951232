//! What hosts with an agent reach on 8421.

use super::{Node, members::audit_refusals};
use crate::machine;
use std::{
    path::{Path, PathBuf},
    sync::Arc,
};
use watchkeep_admission::{
    kept_fault::{KeptFault, UNDONE},
    versions::{self, Goal},
};
use watchkeep_agent::service::{
    self, Central, HostService, Registry, TakeBack,
    trial::{self, Trials},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;
use watchkeep_peer::{host::HostSide, scrape_port::ScrapePort, server::PeerServer};
use watchkeep_store::Store;
use watchkeep_upgrade::for_hosts;

impl Node {
    /// Opens 8421 to hosts.
    pub(super) fn serve_hosts(&self, peer: &PeerServer) -> anyhow::Result<()> {
        let registry = Arc::new(Registry {
            store: self.store.clone(),
            current: self.current.subscribe(),
            refused: audit_refusals(self.state.clone()),
            clock: self.clock_check(),
            data_dir: self.data.path.clone(),
        });
        let service = HostService {
            store: self.store.clone(),
            host_table: self.host_table.subscribe(),
            programs: self.host_programs.subscribe(),
            registry: Arc::clone(&registry),
            client: self.client.clone(),
        };
        let blobs = self.data.join("blobs");
        let find = Arc::new(move |sha256: &str| Some(blobs.join(sha256)));
        let routes = service::routes(service, find, for_hosts::routes(self.store.clone()));
        tokio::spawn(self.trials().end_leftover());
        peer.set_hosts(HostSide::new(&self.formed.identity, registry, routes)?);
        Ok(())
    }

    /// The routes by which this node's Prometheus scrapes them.
    pub(super) fn outbound_hosts(&self, peer: &PeerServer) -> axum::Router {
        let store = self.store.clone();
        let me = self.me.id;
        let others = move || {
            let state = store.state();
            state.members.values().filter(|it| it.id != me && !it.gone).map(|it| it.id).collect()
        };
        peer.tunnels().scrape_router(self.client.clone(), Arc::new(others))
    }

    /// Runs the exporters that belong on nodes.
    pub(super) fn node_exporters(&self, port: ScrapePort) -> Central {
        Central {
            store: self.store.clone(),
            node: self.me.id,
            data_dir: self.data.path.clone(),
            secrets_dir: central_secrets(&self.data.path),
            run_as: machine::component_user(&self.data.path),
            programs: self.host_programs.subscribe(),
            open: self.notify.secrets.source(),
            port,
        }
    }

    pub(super) fn trials(&self) -> Trials {
        Trials {
            node: self.me.id,
            data_dir: self.data.path.clone(),
            secrets_dir: machine::secrets_dir(&self.data.path.join(trial::FOLDER)),
            run_as: machine::component_user(&self.data.path),
            programs: self.host_programs.subscribe(),
        }
    }

    /// Stops the exporters that run on this node.
    pub(super) async fn end_exporters(&self) {
        let own = &self.data.path;
        let secrets = central_secrets(&self.data.path);
        if let Err(error) = service::end_central(self.me.id, own, &secrets).await {
            tracing::warn!(error = format!("{error:#}"), "exporters of this node still run");
        }
    }
}

/// Separate from the components' secrets, since the owner of such a folder removes files that it does not know.
fn central_secrets(data_dir: &Path) -> PathBuf {
    machine::secrets_dir(&data_dir.join("central"))
}

/// Rolls back a version that fails on hosts, as `watchkeep bundle back` does, and records a fault that stays until it is dismissed.
pub(super) fn take_back(store: Store) -> TakeBack {
    Arc::new(move |broken| {
        let goal = Goal::Version(broken.steady.clone());
        let (_, mut changes) = versions::plan_change(&store, &broken.program, &goal)?;
        let fault = KeptFault {
            code: UNDONE.to_owned(),
            object: format!("component/{}", broken.program),
            message: format!(
                "{broken}. Look at the log there; `watchkeep bundle back {} --undo` tries it again",
                broken.program
            ),
            since: UnixMs(now_unix_ms()),
            gone: true,
        };
        changes.push(fault.put()?);
        Ok(changes)
    })
}
