//! TLS between members: 1.3 only, both sides present a certificate of the cluster CA, and no resumption, so that every
//! connection is authenticated in full. The ring provider is passed explicitly.

use super::{
    ca::{self, Authority, KeyedCertificate},
    cert::{self, Holder},
    validity::Validity,
};
use rustls::{
    ClientConfig, DistinguishedName, RootCertStore, ServerConfig,
    client::{Resumption, danger::ServerCertVerifier},
    crypto::CryptoProvider,
    server::{
        NoServerSessionStorage, WebPkiClientVerifier,
        danger::{ClientCertVerified, ClientCertVerifier},
    },
};
use rustls_pki_types::{CertificateDer, PrivateKeyDer, UnixTime, pem::PemObject};
use std::{sync::Arc, time::Duration};
use watchkeep_model::{NodeId, UnixMs};

/// Why TLS cannot be set up.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    /// A certificate or key is damaged.
    #[error("a certificate is damaged")]
    Certificate(#[from] ca::CaError),
    /// A key is damaged.
    #[error("a private key is not PEM")]
    Key,
    /// rustls refuses the combination.
    #[error("TLS refuses this certificate and key")]
    Setup(#[from] rustls::Error),
    /// The CA certificate cannot be a trust anchor.
    #[error("the cluster CA cannot be a trust anchor")]
    Anchor(#[from] rustls::server::VerifierBuilderError),
}

/// A member's certificate and key, and the CAs that it trusts.
#[derive(Debug)]
pub struct Identity {
    /// Meaningless for a component or a host.
    pub node: NodeId,
    pub cluster_id: String,
    cas: Cas,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
}

#[derive(Debug, Clone)]
struct Cas {
    trusted: Vec<CertificateDer<'static>>,
    /// Trusted only for hosts.
    former: Vec<CertificateDer<'static>>,
    /// Sent after our own certificate, for clients that know only the hash of a CA.
    sent: Vec<CertificateDer<'static>>,
}

impl Clone for Identity {
    fn clone(&self) -> Self {
        Self {
            node: self.node,
            cluster_id: self.cluster_id.clone(),
            cas: self.cas.clone(),
            chain: self.chain.clone(),
            key: self.key.clone_key(),
        }
    }
}

/// The one TLS provider.
#[must_use]
pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

/// The methods that all our certificate verifiers share: they verify the handshake signature with the one provider.
/// The configuration decides which TLS versions are allowed.
macro_rules! verify_signatures_with_provider {
    () => {
        fn verify_tls12_signature(
            &self,
            message: &[u8],
            cert: &rustls::pki_types::CertificateDer<'_>,
            dss: &rustls::DigitallySignedStruct,
        ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
            let known = $crate::tls::provider().signature_verification_algorithms;
            rustls::crypto::verify_tls12_signature(message, cert, dss, &known)
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            cert: &rustls::pki_types::CertificateDer<'_>,
            dss: &rustls::DigitallySignedStruct,
        ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
            let known = $crate::tls::provider().signature_verification_algorithms;
            rustls::crypto::verify_tls13_signature(message, cert, dss, &known)
        }

        fn supported_verify_schemes(&self) -> Vec<rustls::SignatureScheme> {
            $crate::tls::provider().signature_verification_algorithms.supported_schemes()
        }
    };
}
pub(crate) use verify_signatures_with_provider;

impl Identity {
    /// Builds it from PEM texts. `ca_pem` may hold several CAs.
    pub fn new(
        node: NodeId,
        cluster_id: &str,
        ca_pem: &str,
        own: &KeyedCertificate,
    ) -> Result<Self, TlsError> {
        let sent = vec![ca::parse_certificate(ca_pem)?];
        let trusted = CertificateDer::pem_slice_iter(ca_pem.as_bytes()).flatten().collect();
        Ok(Self {
            node,
            cluster_id: cluster_id.to_owned(),
            cas: Cas { trusted, former: Vec::new(), sent },
            chain: vec![ca::parse_certificate(&own.cert_pem)?],
            key: private_key(own)?,
        })
    }

    /// The identity of a node, which also knows the former CAs.
    pub fn of_node(
        node: NodeId,
        cluster_id: &str,
        authority: &Authority,
        own: &KeyedCertificate,
    ) -> Result<Self, TlsError> {
        let mut identity =
            Self::new(node, cluster_id, &authority.trusted().collect::<String>(), own)?;
        identity.cas.former =
            authority.former().map(ca::parse_certificate).collect::<Result<_, _>>()?;
        identity.cas.sent = authority.chain()?;
        Ok(identity)
    }

    /// The TLS configuration for calling members.
    pub fn client_config(&self) -> Result<ClientConfig, TlsError> {
        let mut config = ClientConfig::builder_with_provider(provider())
            .with_protocol_versions(&[&rustls::version::TLS13])?
            .with_root_certificates(self.roots(&[])?)
            .with_client_auth_cert(self.chain.clone(), self.key.clone_key())?;
        config.alpn_protocols = vec![b"h2".to_vec()];
        config.resumption = Resumption::disabled();
        Ok(config)
    }

    /// The TLS configuration for calling servers that `verifier` accepts, with one ALPN protocol.
    pub(super) fn client_config_by(
        &self,
        verifier: Arc<dyn ServerCertVerifier>,
        protocol: &[u8],
    ) -> Result<ClientConfig, TlsError> {
        let mut config = ClientConfig::builder_with_provider(provider())
            .with_protocol_versions(&[&rustls::version::TLS13])?
            .dangerous()
            .with_custom_certificate_verifier(verifier)
            .with_client_auth_cert(self.chain.clone(), self.key.clone_key())?;
        config.alpn_protocols = vec![protocol.to_vec()];
        config.resumption = Resumption::disabled();
        Ok(config)
    }

    /// The TLS configuration of a port that requires a client certificate whose holder `accept` allows.
    pub fn server_config(&self, accept: fn(Holder) -> bool) -> Result<ServerConfig, TlsError> {
        self.mutual_tls_config(accept, self.chain.clone(), self.roots(&[])?, Dates::Valid)
    }

    /// The same for hosts, which know only the hash of the CA, and may have been off while it was replaced.
    /// It also accepts a certificate that is only good for a renewal, so the caller must check the dates.
    pub fn server_config_for_hosts(
        &self,
        accept: fn(Holder) -> bool,
    ) -> Result<ServerConfig, TlsError> {
        self.mutual_tls_config(
            accept,
            self.chain_with_ca(),
            self.roots(&self.cas.former)?,
            Dates::Renewable,
        )
    }

    fn mutual_tls_config(
        &self,
        accept: fn(Holder) -> bool,
        chain: Vec<CertificateDer<'static>>,
        roots: RootCertStore,
        dates: Dates,
    ) -> Result<ServerConfig, TlsError> {
        let chain_check =
            WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider()).build()?;
        let verifier =
            HolderVerifier { chain_check, cluster_id: self.cluster_id.clone(), accept, dates };
        let mut config = ServerConfig::builder_with_provider(provider())
            .with_protocol_versions(&[&rustls::version::TLS13])?
            .with_client_cert_verifier(Arc::new(verifier))
            .with_single_cert(chain, self.key.clone_key())?;
        config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
        config.session_storage = Arc::new(NoServerSessionStorage {});
        config.send_tls13_tickets = 0;
        Ok(config)
    }

    /// The TLS configuration of a port without client certificates. It sends the CA too, for clients that know only its hash.
    pub fn open_server_config(&self) -> Result<ServerConfig, TlsError> {
        let mut config = ServerConfig::builder_with_provider(provider())
            .with_protocol_versions(&[&rustls::version::TLS13])?
            .with_no_client_auth()
            .with_single_cert(self.chain_with_ca(), self.key.clone_key())?;
        config.session_storage = Arc::new(NoServerSessionStorage {});
        config.send_tls13_tickets = 0;
        Ok(config)
    }

    fn chain_with_ca(&self) -> Vec<CertificateDer<'static>> {
        self.chain.iter().chain(&self.cas.sent).cloned().collect()
    }

    fn roots(&self, more: &[CertificateDer<'static>]) -> Result<RootCertStore, TlsError> {
        let mut roots = RootCertStore::empty();
        for ca in self.cas.trusted.iter().chain(more) {
            roots.add(ca.clone())?;
        }
        Ok(roots)
    }
}

/// The private key of a certificate just issued or read.
pub fn private_key(own: &KeyedCertificate) -> Result<PrivateKeyDer<'static>, TlsError> {
    PrivateKeyDer::from_pem_slice(own.key_pem.expose().as_bytes()).map_err(|_| TlsError::Key)
}

/// A failed handshake, for people. A wrong clock is the usual reason for a validity error.
pub(super) fn explain(error: &std::io::Error) -> String {
    let text = error.to_string();
    if text.contains("NotValidYet") || text.contains("Expired") || text.contains("not valid yet") {
        return format!("{text} (do the clocks of both machines agree?)");
    }
    text
}

/// What a port requires of the dates of a client's certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Dates {
    Valid,
    Renewable,
}

impl Dates {
    /// The time at which the chain is verified: for a renewable certificate, the nearest at which it is valid.
    fn time(self, certificate: &CertificateDer<'_>, now: UnixTime) -> UnixTime {
        let at = UnixMs(now.as_secs() * 1000);
        match Validity::of(certificate) {
            Some(it) if self == Self::Renewable && it.is_renewable(at) => {
                UnixTime::since_unix_epoch(Duration::from_millis(at.max(it.from).min(it.until).0))
            }
            _ => now,
        }
    }
}

/// Verifies the chain as usual, and then that its holder is allowed on this port.
#[derive(Debug)]
struct HolderVerifier {
    chain_check: Arc<dyn ClientCertVerifier>,
    cluster_id: String,
    accept: fn(Holder) -> bool,
    dates: Dates,
}

impl ClientCertVerifier for HolderVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.chain_check.root_hint_subjects()
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        let now = self.dates.time(end_entity, now);
        let verified = self.chain_check.verify_client_cert(end_entity, intermediates, now)?;
        match cert::identify(end_entity, &self.cluster_id) {
            Some(holder) if (self.accept)(holder) => Ok(verified),
            _ => Err(rustls::CertificateError::ApplicationVerificationFailure.into()),
        }
    }

    verify_signatures_with_provider!();
}
