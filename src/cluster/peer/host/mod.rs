//! Hosts on the cluster port: a machine that runs an agent enrols once, and keeps one connection to
//! any node from then on.
//!
//! ```text
//!   agent ── TLS, ALPN wk-enrol/1, CA checked by hash ──────► any node
//!         ── {token id, secret, public key, who I am} ──►      │ Registrar
//!         ◄── welcome(certificate, CA) · wait(why) · refused(why)
//!   agent ── TLS both sides, ALPN wk-host/1, HTTP/2, stays ──► any node: its routes for hosts
//!   agent ── TLS both sides, ALPN wk-tunnel/1, stays ─────────► each node, which scrapes through it
//! ```
//!
//! The host's private key never leaves it, so its certificate is useless to anyone else. Its ID is derived from the
//! public key, so an agent that enrols again is recognised. This module is only the transport: the [`Registrar`] and
//! the routes decide who is admitted and what a host receives.

mod client;
mod key;
mod proxy;
mod side;
mod tunnel;

#[cfg(test)]
mod tests;

pub use client::{EnrolClient, HostClient};
pub use key::{HostKey, received};
pub use proxy::Proxy;
pub use side::HostSide;
pub use tunnel::{OtherNodes, Tunnels};

use super::{
    ca::{self, CaError, KeyedCertificate},
    cert,
    join::{Credential, JoinConnection},
    tls::{Identity, TlsError},
    validity::Validity,
};
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::net::{IpAddr, SocketAddr};
use watchkeep_base::clock::now;
use watchkeep_model::NodeId;

/// ALPN name of enrolment.
pub const ENROL_ALPN: &[u8] = b"wk-enrol/1";
/// ALPN name of a host's long-lived connection.
pub const HOST_ALPN: &[u8] = b"wk-host/1";
/// ALPN name of the connection on which the host is the HTTP server.
pub const TUNNEL_ALPN: &[u8] = b"wk-tunnel/1";

/// A host's request to enrol.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Enrol {
    pub name: String,
    /// The address at which the nodes reach it; `None` means the source address of this connection.
    #[serde(default)]
    pub address: Option<IpAddr>,
    /// Port at which it is scraped.
    pub port: u16,
    /// Its public key: SubjectPublicKeyInfo, base64.
    pub key: String,
    /// The nodes cannot connect to it.
    #[serde(default)]
    pub outbound: bool,
}

/// The response to an [`Enrol`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Enrolled {
    /// It is enrolled.
    Welcome(HostCertificates),
    /// Not now; asking again later may help.
    Wait {
        /// Why, for people.
        reason: String,
    },
    /// Asking again does not help.
    Refused {
        /// Why, and what to do.
        reason: String,
    },
}

/// A host's certificate, and the CAs that it trusts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostCertificates {
    pub cluster_id: String,
    /// Its certificate, PEM.
    pub certificate: String,
    /// The cluster's CA, PEM; during a replacement the other one follows.
    pub ca: String,
}

impl HostCertificates {
    /// The host's TLS identity.
    ///
    /// # Errors
    /// A damaged certificate.
    pub fn identity(&self, key: &HostKey) -> Result<Identity, TlsError> {
        let own =
            KeyedCertificate { cert_pem: self.certificate.clone(), key_pem: key.pem().clone() };
        // The node ID is unused: the certificate names the host.
        Identity::new(NodeId(0), &self.cluster_id, &self.ca, &own)
    }

    /// The hash of the cluster's CA.
    ///
    /// # Errors
    /// A damaged certificate.
    pub fn ca_hash(&self) -> Result<String, CaError> {
        let ca = ca::parse_certificate(&self.ca)?;
        cert::ca_hash(&ca).ok_or(CaError::Damaged("its certificate does not parse"))
    }

    /// A short hash, for checking whether a host has the CAs that a node trusts now.
    #[must_use]
    pub fn trust_tag(ca: &str) -> String {
        data_encoding::HEXLOWER.encode(&Sha256::digest(ca)[..8])
    }

    /// Whether the certificate names this address.
    #[must_use]
    pub fn is_for(&self, address: IpAddr) -> bool {
        ca::parse_certificate(&self.certificate)
            .is_ok_and(|it| cert::names(&it).contains(&address.to_string()))
    }

    /// Whether two thirds of the certificate's life are over. One that is not valid yet is left to the nodes, since
    /// this machine's clock may be behind.
    #[must_use]
    pub fn is_due(&self) -> bool {
        self.validity().is_none_or(|it| it.is_ending(now()))
    }

    /// Whether it has expired by this machine's clock. It is then good for a renewal at most.
    #[must_use]
    pub fn is_over(&self) -> bool {
        self.validity().is_none_or(|it| it.until <= now())
    }

    /// Whether the nodes still renew it, by this machine's clock.
    #[must_use]
    pub fn is_renewable(&self) -> bool {
        self.validity().is_some_and(|it| it.is_renewable(now()))
    }

    fn validity(&self) -> Option<Validity> {
        Validity::of_pem(&self.certificate)
    }
}

/// Decides who may enrol. Implemented by a crate that has the store.
pub trait Registrar: Send + Sync + 'static {
    /// Admits or refuses a host. A repeated request with the same key gets the same response.
    fn enrol(
        &self,
        request: Enrol,
        credential: Credential,
        connection: JoinConnection,
    ) -> BoxFuture<'_, Enrolled>;

    /// Whether this node can tell that a certificate has the wrong dates, and not its own clock. If not, it turns such
    /// a host away to the next node: it might replace a good certificate with one that all others refuse.
    fn trusts_clock(&self) -> bool;
}

/// The certificate of a host's connection, as an extension of its requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Presented {
    pub validity: Validity,
    /// At the handshake. If not, the routes must allow nothing but a renewal.
    pub was_valid: bool,
}

/// The source address of a host's connection, as an extension of its requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct From(pub SocketAddr);
