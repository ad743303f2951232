//! Renews a node's certificate in process: made anew at two thirds of its life, shown on every
//! connection from then on. Connections that stand go on with the one they began with.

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

/// Why a certificate was not renewed; the old one goes on.
#[derive(Debug, thiserror::Error)]
pub enum RenewError {
    /// It cannot be made or written.
    #[error(transparent)]
    Identity(#[from] IdentityError),
    /// It cannot be shown.
    #[error(transparent)]
    Tls(#[from] TlsError),
}

/// Everywhere that a node's certificate is shown.
pub struct CertificateUsers {
    /// To those it calls.
    pub client: PeerClient,
    /// On the cluster port.
    pub server: PeerServer,
    /// On the scrape port.
    pub scrape: ScrapePort,
    /// Behind the listener for those who join.
    pub gate: Arc<dyn Gatekeeper>,
}

/// Makes a new certificate if the one on disk is due or of another CA, and shows it with the CAs of `authority`.
/// Returns it as PEM. Blocking.
///
/// # Errors
/// [`RenewError`].
pub fn renew(
    dir: &NodeDir,
    authority: &Authority,
    cluster_id: &str,
    addresses: Vec<IpAddr>,
    shown: &CertificateUsers,
) -> Result<String, RenewError> {
    let id: NodeId = dir.node_id();
    let issued = dir.certificate("node", &Role::Node { id, addresses }, authority)?;
    let identity = Identity::of_node(id, cluster_id, authority, &issued)?;
    shown.client.set_identity(&identity)?;
    shown.server.set_identity(&identity)?;
    shown.scrape.set_identity(&identity)?;
    let listener = JoinListener::new(&identity, Arc::clone(&shown.gate))?;
    shown.server.set_join(Some(Arc::new(listener)));
    Ok(issued.cert_pem)
}

#[cfg(test)]
#[path = "renewal_tests.rs"]
mod tests;
