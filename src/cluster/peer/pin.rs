//! Which server certificates a client trusts: those signed by the CA with a known public key hash (API tokens carry
//! it, and `login` asks once), by the CA of `--ca`, or by a public CA. The server sends its CA in the handshake, so the
//! hash is enough.

use super::{cert, tls};
use rustls::{
    ClientConfig, RootCertStore,
    client::{
        WebPkiServerVerifier,
        danger::{ServerCertVerified, ServerCertVerifier},
    },
    pki_types::{CertificateDer, ServerName, UnixTime},
};
use std::sync::{Arc, Mutex};

/// The CA to trust.
#[derive(Debug, Clone, Default)]
pub struct Pin {
    hash: Option<String>,
    ca: Option<CertificateDer<'static>>,
    /// If set, any CA is accepted and its hash is stored here, so that `login` can show it before sending any secret.
    captured: Option<Arc<Mutex<Option<String>>>>,
}

impl Pin {
    /// Trusts only the public CAs.
    #[must_use]
    pub fn none() -> Self {
        Self::default()
    }

    /// This CA, or else the one with this hash.
    #[must_use]
    pub fn new(ca: Option<CertificateDer<'static>>, hash: Option<&str>) -> Self {
        Self { hash: hash.map(str::to_owned), ca, captured: None }
    }

    /// Verifies nothing, and records the hash of the CA that the server presents.
    #[must_use]
    pub fn capturing() -> (Self, Arc<Mutex<Option<String>>>) {
        let seen = Arc::new(Mutex::new(None));
        (Self { captured: Some(seen.clone()), ..Self::default() }, seen)
    }

    /// The TLS configuration.
    ///
    /// # Errors
    /// The provider lacks what TLS needs: a bug.
    pub fn config(&self) -> Result<ClientConfig, rustls::Error> {
        let config = ClientConfig::builder_with_provider(tls::provider())
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(Verifier(self.clone())))
            .with_no_client_auth();
        Ok(config)
    }
}

#[derive(Debug)]
struct Verifier(Pin);

impl Verifier {
    /// The pinned CA, if it is among the certificates that the server sent.
    fn pinned(&self, sent: &[CertificateDer<'_>]) -> Option<CertificateDer<'static>> {
        if let Some(ca) = &self.0.ca {
            return Some(ca.clone());
        }
        let hash = self.0.hash.as_deref()?;
        let found = sent.iter().find(|der| cert::ca_hash(der).as_deref() == Some(hash))?;
        Some(found.clone().into_owned())
    }

    fn verifier(
        ca: Option<CertificateDer<'static>>,
    ) -> Result<Arc<WebPkiServerVerifier>, rustls::Error> {
        let mut roots = RootCertStore::empty();
        match ca {
            Some(ca) => roots.add(ca)?,
            None => roots.extend(webpki_roots::TLS_SERVER_ROOTS.iter().cloned()),
        }
        WebPkiServerVerifier::builder_with_provider(Arc::new(roots), tls::provider())
            .build()
            .map_err(|error| rustls::Error::General(error.to_string()))
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        if let Some(seen) = &self.0.captured {
            let top = intermediates.last().unwrap_or(end_entity);
            if let Ok(mut seen) = seen.lock() {
                *seen = cert::ca_hash(top);
            }
            return Ok(ServerCertVerified::assertion());
        }
        let verifier = Self::verifier(self.pinned(intermediates))?;
        verifier.verify_server_cert(end_entity, intermediates, server_name, ocsp_response, now)
    }

    tls::verify_signatures_with_provider!();
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ca::{self, Authority, Role};

    fn check(pin: Pin, leaf: &Authority, sent: &Authority, name: &str) -> bool {
        let role = Role::Public { names: vec!["mon1".into()], addresses: Vec::new() };
        let issued = leaf.issue(&role).unwrap();
        let end_entity = ca::parse_certificate(&issued.cert_pem).unwrap();
        let name = ServerName::try_from(name.to_owned()).unwrap();
        Verifier(pin)
            .verify_server_cert(&end_entity, &[sent.der().clone()], &name, &[], UnixTime::now())
            .is_ok()
    }

    #[test]
    fn only_a_certificate_of_the_pinned_ca_for_that_name_is_accepted() {
        let own = Authority::create("aa").unwrap();
        let other = Authority::create("bb").unwrap();
        let hash = cert::ca_hash(own.der()).unwrap();
        let pin = || Pin::new(None, Some(&hash));
        assert!(check(pin(), &own, &own, "mon1"));
        assert!(!check(pin(), &own, &own, "mon2"), "another name");
        assert!(!check(pin(), &other, &other, "mon1"), "another CA");
        assert!(!check(pin(), &other, &own, "mon1"), "the right CA sent along, signed by another");
        assert!(!check(Pin::none(), &own, &own, "mon1"), "nothing pinned");
    }
}
