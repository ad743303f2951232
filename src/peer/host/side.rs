//! What a node has for hosts: the listener where they enrol, and routes for those who have.

use super::{ENROL_ALPN, Enrol, From, HOST_ALPN, Registrar, TUNNEL_ALPN};
use crate::{
    cert::{self, Holder},
    join::{Knock, converse},
    server::FormationListener,
    tls::{Identity, TlsError},
};
use axum::{Extension, Router};
use futures_util::future::BoxFuture;
use rustls::ServerConfig;
use rustls_pki_types::CertificateDer;
use std::{net::SocketAddr, sync::Arc};
use tokio::net::TcpStream;
use tokio_rustls::server::TlsStream;
use watchkeep_model::HostId;

/// For [`crate::server::PeerServer::set_hosts`].
pub struct HostSide {
    enrolling: Arc<ServerConfig>,
    staying: Arc<ServerConfig>,
    cluster_id: String,
    registrar: Arc<dyn Registrar>,
    routes: Router,
}

impl HostSide {
    /// `routes` find the caller as `Extension<HostId>` and where it is as `Extension<From>`.
    ///
    /// # Errors
    /// The identity is unusable.
    pub fn new(
        identity: &Identity,
        registrar: Arc<dyn Registrar>,
        routes: Router,
    ) -> Result<Self, TlsError> {
        let mut enrolling = identity.open_server_config()?;
        enrolling.alpn_protocols = vec![ENROL_ALPN.to_vec()];
        let is_host = |holder| matches!(holder, Holder::Host(_));
        let mut staying = identity.server_config_for_hosts(is_host)?;
        staying.alpn_protocols = vec![HOST_ALPN.to_vec(), TUNNEL_ALPN.to_vec()];
        Ok(Self {
            enrolling: Arc::new(enrolling),
            staying: Arc::new(staying),
            cluster_id: identity.cluster_id.clone(),
            registrar,
            routes,
        })
    }

    /// The same under a renewed certificate.
    pub(crate) fn renewed(&self, identity: &Identity) -> Result<Self, TlsError> {
        Self::new(identity, Arc::clone(&self.registrar), self.routes.clone())
    }

    /// TLS for a connection that stays.
    pub(crate) fn staying(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.staying)
    }

    /// `None` if the certificate names no host.
    pub(crate) fn identify(&self, shown: &CertificateDer<'_>) -> Option<HostId> {
        let Some(Holder::Host(host)) = cert::identify(shown, &self.cluster_id) else { return None };
        // The key of a former CA may have leaked. The id is the hash of the host's own key, which no CA can forge.
        (super::key::id_of(&cert::public_key(shown)?) == host).then_some(host)
    }

    pub(crate) fn router_for(&self, host: HostId, from: SocketAddr) -> Router {
        self.routes.clone().layer(Extension(host)).layer(Extension(From(from)))
    }
}

impl FormationListener for HostSide {
    fn config(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.enrolling)
    }

    fn serve(&self, stream: TlsStream<TcpStream>, from: SocketAddr) -> BoxFuture<'static, ()> {
        let registrar = Arc::clone(&self.registrar);
        Box::pin(async move {
            let answer = |knock: Knock<Enrol>, way| {
                let (ask, credential) = knock.open();
                registrar.enrol(ask, credential, way)
            };
            converse(stream, from, answer).await;
        })
    }
}
