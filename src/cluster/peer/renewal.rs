//! Renews a node's certificate without a restart, at two thirds of its lifetime. New connections use the new one;
//! existing ones keep theirs.

use super::{
    ca::{Authority, Role},
    client::PeerClient,
    identity::{IdentityError, NodeDir},
    join::{Gatekeeper, JoinListener},
    scrape_port::ScrapePort,
    server::PeerServer,
    tls::{Identity, TlsError},
};
use std::{net::IpAddr, sync::Arc};
use watchkeep_model::NodeId;

/// Why a certificate was not renewed; the old one stays in use.
#[derive(Debug, thiserror::Error)]
pub enum RenewError {
    /// It cannot be made or written.
    #[error(transparent)]
    Identity(#[from] IdentityError),
    /// TLS cannot be set up with it.
    #[error(transparent)]
    Tls(#[from] TlsError),
}

/// Everything that presents a node's certificate.
pub struct CertificateUsers {
    /// For outgoing calls.
    pub client: PeerClient,
    /// On the cluster port.
    pub server: PeerServer,
    /// On the scrape port.
    pub scrape: ScrapePort,
    /// For rebuilding the join listener.
    pub gate: Arc<dyn Gatekeeper>,
}

/// Issues a new certificate if the one on disk is due or from another CA, and installs it with the CAs of `authority`.
/// Returns it as PEM. Blocking.
pub fn renew(
    dir: &NodeDir,
    authority: &Authority,
    cluster_id: &str,
    addresses: Vec<IpAddr>,
    users: &CertificateUsers,
) -> Result<String, RenewError> {
    let id: NodeId = dir.node_id();
    let issued = dir.certificate("node", &Role::Node { id, addresses }, authority)?;
    let identity = Identity::of_node(id, cluster_id, authority, &issued)?;
    users.client.set_identity(&identity)?;
    users.server.set_identity(&identity)?;
    users.scrape.set_identity(&identity)?;
    let listener = JoinListener::new(&identity, Arc::clone(&users.gate))?;
    users.server.set_join(Some(Arc::new(listener)));
    Ok(issued.cert_pem)
}

#[cfg(test)]
#[path = "renewal_tests.rs"]
mod tests;
