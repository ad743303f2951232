//! The joining side. It sends its request only after the member has presented a certificate of the token's CA.

use super::{JOIN_ALPN, JoinRequest, JoinResponse, NodeToken, TokenRequest};
use crate::{
    ConnectionError, cert,
    formation::channel,
    resolve::Endpoint,
    tls::{self, TlsError},
};
use rustls::{
    CertificateError, ClientConfig, RootCertStore,
    client::{
        Resumption,
        danger::{ServerCertVerified, ServerCertVerifier},
        verify_server_cert_signed_by_trust_anchor,
    },
    server::ParsedCertificate,
};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};
use serde::{Serialize, de::DeserializeOwned};
use std::{sync::Arc, time::Duration};
use tokio::time::timeout;

/// Covers one request and its response, including the other side's writes.
const EXCHANGE_TIMEOUT: Duration = Duration::from_secs(20);

/// Asks members to admit this machine.
pub(crate) struct JoinClient {
    token: NodeToken,
    tls: Arc<ClientConfig>,
}

/// A TLS configuration for one ALPN protocol, without a client certificate.
pub(crate) fn anonymous_tls(
    verifier: ClusterVerifier,
    protocol: &[u8],
) -> Result<Arc<ClientConfig>, TlsError> {
    let mut config = ClientConfig::builder_with_provider(tls::provider())
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier))
        .with_no_client_auth();
    config.alpn_protocols = vec![protocol.to_vec()];
    config.resumption = Resumption::disabled();
    Ok(Arc::new(config))
}

/// Sends one request to one node and reads the response. The error starts with `refused` if the
/// handshake fails.
pub(crate) async fn exchange<Q: Serialize, A: DeserializeOwned>(
    tls: &Arc<ClientConfig>,
    entry: &Endpoint,
    proxy: Option<&crate::host::Proxy>,
    refused: &'static str,
    request: &Q,
) -> Result<A, ConnectionError> {
    let attempt = async {
        let mut stream = channel::connect(tls, entry, proxy, refused).await.map_err(explain)?;
        let response = async {
            channel::send(&mut stream, request).await?;
            channel::receive(&mut stream).await
        };
        response.await.map_err(ConnectionError::Channel)
    };
    timeout(EXCHANGE_TIMEOUT, attempt).await.unwrap_or(Err(ConnectionError::Timeout("no answer")))
}

impl JoinClient {
    pub(crate) fn new(token: NodeToken) -> Result<Self, TlsError> {
        let tls = anonymous_tls(ClusterVerifier::new(&token.ca_hash), JOIN_ALPN)?;
        Ok(Self { token, tls })
    }

    /// One attempt at one member.
    pub(crate) async fn request(
        &self,
        entry: &Endpoint,
        request: JoinRequest,
    ) -> Result<JoinResponse, ConnectionError> {
        let with_token = TokenRequest::new(&self.token, request);
        exchange(&self.tls, entry, None, "it does not let machines join", &with_token).await
    }
}

/// Adds advice to the errors that an operator can fix.
fn explain(error: ConnectionError) -> ConnectionError {
    let text = error.to_string();
    if text.contains("UnknownIssuer") {
        return ConnectionError::OtherCluster;
    }
    if text.contains("Expired") || text.contains("NotValidYet") {
        return ConnectionError::Clock(Box::new(error));
    }
    error
}

/// Accepts any node of the cluster whose CA has this hash. The server sends the CA in the handshake.
#[derive(Debug)]
pub(crate) struct ClusterVerifier {
    ca_hash: String,
    late_clock: bool,
}

impl ClusterVerifier {
    pub(crate) fn new(ca_hash: &str) -> Self {
        Self { ca_hash: ca_hash.to_owned(), late_clock: false }
    }

    /// Also accepts certificates that are not valid yet, for a machine whose clock may be behind. That helps no
    /// attacker, and lets a host with an empty clock battery report that its clock is wrong.
    pub(crate) fn allowing_late_clock(self) -> Self {
        Self { late_clock: true, ..self }
    }

    /// The time to verify certificates against.
    fn time(&self, now: UnixTime, certificates: &[&CertificateDer<'_>]) -> UnixTime {
        let begins = certificates.iter().filter_map(|der| cert::validity(der));
        let begins = begins.filter_map(|(begin, _)| u64::try_from(begin).ok()).max();
        match begins.filter(|begin| self.late_clock && *begin > now.as_secs()) {
            Some(begin) => UnixTime::since_unix_epoch(Duration::from_secs(begin)),
            None => now,
        }
    }
}

impl ServerCertVerifier for ClusterVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let ours = |der: &&CertificateDer<'_>| {
            cert::ca_hash(der).as_deref() == Some(self.ca_hash.as_str())
        };
        let Some(ca) = intermediates.iter().find(ours) else {
            return Err(CertificateError::UnknownIssuer.into());
        };
        let mut roots = RootCertStore::empty();
        roots.add(ca.clone().into_owned())?;
        let known = tls::provider().signature_verification_algorithms;
        let leaf = ParsedCertificate::try_from(end_entity)?;
        let now = self.time(now, &intermediates.iter().chain([end_entity]).collect::<Vec<_>>());
        verify_server_cert_signed_by_trust_anchor(&leaf, &roots, intermediates, now, known.all)?;
        // Components and portals have certificates of this CA too, but may not admit anyone.
        if !cert::is_node(end_entity) {
            return Err(CertificateError::ApplicationVerificationFailure.into());
        }
        Ok(ServerCertVerified::assertion())
    }

    tls::verify_signatures_with_provider!();
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ca::{Authority, Role, parse_certificate};

    #[test]
    fn a_late_clock_is_corrected_only_if_that_is_allowed() {
        let authority = Authority::create("ab12").unwrap();
        let role = Role::Component { addresses: Vec::new() };
        let issued = authority.issue(&role).unwrap();
        let leaf = parse_certificate(&issued.cert_pem).unwrap();
        let begin = cert::validity(&leaf).unwrap().0.unsigned_abs();
        let strict = ClusterVerifier::new("x");
        let late = ClusterVerifier::new("x").allowing_late_clock();
        let at = |verifier: &ClusterVerifier, seconds| {
            let now = UnixTime::since_unix_epoch(Duration::from_secs(seconds));
            verifier.time(now, &[&leaf, authority.der()]).as_secs()
        };
        assert_eq!((at(&strict, 7), at(&late, 7)), (7, begin));
        assert_eq!(at(&late, begin + 7), begin + 7);
    }
}
