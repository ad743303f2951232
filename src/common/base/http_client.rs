//! Builds HTTP clients. Invariant: all of ours are built here, which a test enforces. They work on a
//! machine without CA certificates, such as a fresh container, by falling back to the public roots
//! compiled into the binary.
//!
//! The caller decides about allowed addresses, redirects and proxies.

use super::{dns::HttpResolver, own_certificate::DeclaredRoots};
use reqwest::{Certificate, Client, ClientBuilder};
use rustls::{ClientConfig, RootCertStore, client::VerifierBuilderError, crypto::ring};
use rustls_pki_types::{
    CertificateDer,
    pem::{self, PemObject as _},
};
use std::{error::Error, sync::Arc};

/// Why a request failed. For traits whose implementations each have their own transport; it displays as its cause.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
pub struct RequestError(Box<dyn Error + Send + Sync>);

impl RequestError {
    pub fn new(cause: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self(cause.into())
    }
}

/// A client configured by `configure`. It trusts the machine's CAs, or the public ones if it has none.
pub fn build(configure: impl Fn(ClientBuilder) -> ClientBuilder) -> Result<Client, reqwest::Error> {
    build_trusting(&[], configure)
}

/// Like [`build`], and also trusts these CAs.
pub fn build_trusting(
    more: &[CertificateDer<'_>],
    configure: impl Fn(ClientBuilder) -> ClientBuilder,
) -> Result<Client, reqwest::Error> {
    // Set once per process; the application has done it before.
    let _ = ring::default_provider().install_default();
    let mut known = Client::builder().dns_resolver(HttpResolver);
    if !more.is_empty() {
        let more = more.iter().map(|der| Certificate::from_der(der));
        known = known.tls_certs_merge(more.collect::<Result<Vec<_>, _>>()?);
    }
    configure(known).build().or_else(|_| {
        let mut roots = public_roots();
        roots.add_parsable_certificates(more.iter().map(|der| der.clone().into_owned()));
        configure(with_tls(config(roots))).build()
    })
}

/// For plain HTTP on this machine. Trusts no CA and reads no certificates.
pub fn local_builder() -> ClientBuilder {
    with_tls(config(RootCertStore::empty()))
}

/// A builder that uses this TLS configuration.
pub fn with_tls(tls: ClientConfig) -> ClientBuilder {
    Client::builder().dns_resolver(HttpResolver).tls_backend_preconfigured(tls)
}

/// TLS without a certificate of our own, for other protocols, too.
#[must_use]
pub fn config(roots: RootCertStore) -> ClientConfig {
    ClientConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()
        .expect("ring has what every version of TLS needs")
        .with_root_certificates(roots)
        .with_no_client_auth()
}

/// Whether this machine has no certificate authority at all.
#[must_use]
pub fn has_no_authorities() -> bool {
    let _ = ring::default_provider().install_default();
    Client::builder().build().is_err()
}

/// The public roots compiled into the binary.
#[must_use]
pub fn public_roots() -> RootCertStore {
    RootCertStore::from_iter(webpki_roots::TLS_SERVER_ROOTS.iter().cloned())
}

/// Why the certificates in a PEM text cannot be trusted.
#[derive(Debug, thiserror::Error)]
pub enum CaError {
    #[error(transparent)]
    Pem(#[from] pem::Error),
    #[error(transparent)]
    Certificate(#[from] rustls::Error),
    #[error("there is no certificate in it")]
    Empty,
    #[error(transparent)]
    Verifier(#[from] VerifierBuilderError),
}

/// Like [`config`], trusting the certificates in `pem`: CAs, or a server's own certificate.
///
/// # Errors
/// `pem` holds an invalid certificate or none.
pub fn config_for(pem: &str) -> Result<ClientConfig, CaError> {
    let mut roots = RootCertStore::empty();
    let mut certificates = Vec::new();
    for certificate in CertificateDer::pem_slice_iter(pem.as_bytes()) {
        let certificate = certificate?;
        roots.add(certificate.clone())?;
        certificates.push(certificate);
    }
    if roots.is_empty() {
        return Err(CaError::Empty);
    }
    let provider = Arc::new(ring::default_provider());
    let declared = DeclaredRoots::new(certificates, roots.clone(), provider)?;
    let mut config = config(roots);
    config.dangerous().set_certificate_verifier(Arc::new(declared));
    Ok(config)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_without_certificates_is_refused() {
        assert!(config_for("").is_err());
        let broken = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----";
        assert!(config_for(broken).is_err());
    }
}
