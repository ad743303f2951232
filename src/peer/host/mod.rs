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
//! The host's private key never leaves it; its id is made of the public one, so that a certificate
//! is worth nothing to anybody else and an agent that asks again is known. This module carries; who
//! is let in and what a host is told is decided by who gives [`Registrar`] and routes.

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
};
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::net::{IpAddr, SocketAddr};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::NodeId;

/// ALPN name of enrolment.
pub const ENROL_ALPN: &[u8] = b"wk-enrol/1";
/// ALPN name of the connection that stays.
pub const HOST_ALPN: &[u8] = b"wk-host/1";
/// ALPN name of the connection on which the host is the HTTP server.
pub const TUNNEL_ALPN: &[u8] = b"wk-tunnel/1";

/// Who wants to enrol.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Enrol {
    /// What it is to be called.
    pub name: String,
    /// Where the nodes reach it; none = where this connection comes from.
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

/// What it is told.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Enrolled {
    /// A host now.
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

/// By what a host is known, and knows others.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostCertificates {
    /// Of which cluster.
    pub cluster_id: String,
    /// Its certificate, PEM.
    pub certificate: String,
    /// The cluster's CA, PEM; during a replacement the other one follows.
    pub ca: String,
}

impl HostCertificates {
    /// What the host shows, and whom it trusts.
    ///
    /// # Errors
    /// A damaged certificate.
    pub fn identity(&self, key: &HostKey) -> Result<Identity, TlsError> {
        let own =
            KeyedCertificate { cert_pem: self.certificate.clone(), key_pem: key.pem().clone() };
        // No node: its certificate says which host it is.
        Identity::new(NodeId(0), &self.cluster_id, &self.ca, &own)
    }

    /// Whose nodes the host speaks to.
    ///
    /// # Errors
    /// A damaged certificate.
    pub fn ca_hash(&self) -> Result<String, CaError> {
        let ca = ca::parse_certificate(&self.ca)?;
        cert::ca_hash(&ca).ok_or(CaError::Damaged("its certificate does not parse"))
    }

    /// Tells whether a host has the CAs that a node trusts now.
    #[must_use]
    pub fn trust_tag(ca: &str) -> String {
        data_encoding::HEXLOWER.encode(&Sha256::digest(ca)[..8])
    }

    /// Whether two thirds of the certificate's life are over.
    #[must_use]
    pub fn is_due(&self) -> bool {
        self.until().is_none_or(ca::is_due)
    }

    /// Whether all of it is, by this machine's clock: no node lets the host in any more.
    #[must_use]
    pub fn is_over(&self) -> bool {
        let now = i64::try_from(now_unix_ms() / 1000).unwrap_or(i64::MAX);
        self.until().is_none_or(|until| until <= now)
    }

    /// End of the certificate, seconds since 1970; `None` where it cannot be read.
    fn until(&self) -> Option<i64> {
        let certificate = ca::parse_certificate(&self.certificate).ok()?;
        cert::validity(&certificate).map(|(_, until)| until)
    }
}

/// Decides who enrols. Implemented where the store is.
pub trait Registrar: Send + Sync + 'static {
    /// Lets in or not. Asked again under the same key, the answer is the same.
    fn enrol(
        &self,
        ask: Enrol,
        credential: Credential,
        way: JoinConnection,
    ) -> BoxFuture<'_, Enrolled>;
}

/// From where a host's connection comes; an extension of its requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct From(pub SocketAddr);
