//! The node's side for hosts: the listener for enrolment, and the routes for enrolled hosts.

use super::{ENROL_ALPN, Enrol, From, HOST_ALPN, Presented, Registrar, TUNNEL_ALPN};
use crate::{
    cert::{self, Holder},
    join::{TokenRequest, serve_one},
    server::FormationListener,
    tls::{Identity, TlsError},
    validity::Validity,
};
use axum::{Extension, Router};
use futures_util::future::BoxFuture;
use rustls::ServerConfig;
use rustls_pki_types::CertificateDer;
use std::{net::SocketAddr, sync::Arc};
use tokio::net::TcpStream;
use tokio_rustls::server::TlsStream;
use watchkeep_base::clock::now;
use watchkeep_model::HostId;

/// For [`crate::server::PeerServer::set_hosts`].
pub struct HostSide {
    enrolling: Arc<ServerConfig>,
    enrolled: Arc<ServerConfig>,
    cluster_id: String,
    registrar: Arc<dyn Registrar>,
    routes: Router,
}

impl HostSide {
    /// `routes` get the caller as the extensions [`HostId`], [`From`] and [`Presented`].
    pub fn new(
        identity: &Identity,
        registrar: Arc<dyn Registrar>,
        routes: Router,
    ) -> Result<Self, TlsError> {
        let mut enrolling = identity.open_server_config()?;
        enrolling.alpn_protocols = vec![ENROL_ALPN.to_vec()];
        let is_host = |holder| matches!(holder, Holder::Host(_));
        let mut enrolled = identity.server_config_for_hosts(is_host)?;
        enrolled.alpn_protocols = vec![HOST_ALPN.to_vec(), TUNNEL_ALPN.to_vec()];
        Ok(Self {
            enrolling: Arc::new(enrolling),
            enrolled: Arc::new(enrolled),
            cluster_id: identity.cluster_id.clone(),
            registrar,
            routes,
        })
    }

    /// A copy with a renewed certificate.
    pub(crate) fn renewed(&self, identity: &Identity) -> Result<Self, TlsError> {
        Self::new(identity, Arc::clone(&self.registrar), self.routes.clone())
    }

    /// The TLS configuration for connections of enrolled hosts.
    pub(crate) fn enrolled(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.enrolled)
    }

    /// `None` if the certificate names no host.
    pub(crate) fn identify(&self, presented: &CertificateDer<'_>) -> Option<HostId> {
        let Some(Holder::Host(host)) = cert::identify(presented, &self.cluster_id) else {
            return None;
        };
        // The key of a former CA may have leaked. The id is the hash of the host's own key, which no CA can forge.
        (super::key::id_of(&cert::public_key(presented)?) == host).then_some(host)
    }

    /// `None` if the certificate is not valid now, and cannot be renewed on this connection.
    pub(crate) fn check_dates(
        &self,
        der: &CertificateDer<'_>,
        is_tunnel: bool,
    ) -> Option<Presented> {
        let validity = Validity::of(der)?;
        let was_valid = validity.contains(now());
        (was_valid || (!is_tunnel && self.registrar.trusts_clock()))
            .then_some(Presented { validity, was_valid })
    }

    pub(crate) fn router_for(
        &self,
        host: HostId,
        from: SocketAddr,
        presented: Presented,
    ) -> Router {
        self.routes
            .clone()
            .layer(Extension(host))
            .layer(Extension(From(from)))
            .layer(Extension(presented))
    }
}

impl FormationListener for HostSide {
    fn config(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.enrolling)
    }

    fn serve(&self, stream: TlsStream<TcpStream>, from: SocketAddr) -> BoxFuture<'static, ()> {
        let registrar = Arc::clone(&self.registrar);
        Box::pin(async move {
            let respond = |request: TokenRequest<Enrol>, connection| {
                let (request, credential) = request.into_parts();
                registrar.enrol(request, credential, connection)
            };
            serve_one(stream, from, respond).await;
        })
    }
}
