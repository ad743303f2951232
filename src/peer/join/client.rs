//! The joining side: speaks to one member after it has shown a certificate of the CA that the
//! token names.

use super::{JOIN_ALPN, JoinRequest, JoinResponse, Knock, NodeToken};
use crate::{
    cert,
    formation::channel::{self, ChannelError},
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

/// One question and its answer, writes of the other side included.
const EXCHANGE_TIMEOUT: Duration = Duration::from_secs(20);

/// Asks members to be let in.
pub(crate) struct JoinClient {
    token: NodeToken,
    tls: Arc<ClientConfig>,
}

/// TLS towards whoever is `of_the_cluster`, for one protocol; shows nothing.
pub(crate) fn towards(
    of_the_cluster: OfTheCluster,
    protocol: &[u8],
) -> Result<Arc<ClientConfig>, TlsError> {
    let mut config = ClientConfig::builder_with_provider(tls::provider())
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(of_the_cluster))
        .with_no_client_auth();
    config.alpn_protocols = vec![protocol.to_vec()];
    config.resumption = Resumption::disabled();
    Ok(Arc::new(config))
}

/// One question at one node and its answer; an error says in words why there is none. `refused`
/// stands before what a failed handshake says.
pub(crate) async fn exchange<Q: Serialize, A: DeserializeOwned>(
    tls: &Arc<ClientConfig>,
    entry: &Endpoint,
    proxy: Option<&crate::host::Proxy>,
    refused: &str,
    question: &Q,
) -> Result<A, String> {
    let talk = async {
        let mut stream = channel::connect(tls, entry, proxy, refused).await.map_err(explain)?;
        let said = async {
            channel::send(&mut stream, question).await?;
            channel::receive(&mut stream).await
        };
        said.await.map_err(|error: ChannelError| error.to_string())
    };
    timeout(EXCHANGE_TIMEOUT, talk).await.unwrap_or_else(|_| Err("no answer".to_owned()))
}

impl JoinClient {
    pub(crate) fn new(token: NodeToken) -> Result<Self, TlsError> {
        let tls = towards(OfTheCluster::new(&token.ca_hash), JOIN_ALPN)?;
        Ok(Self { token, tls })
    }

    /// One try at one member; an error says in words why there is no answer.
    pub(crate) async fn ask(
        &self,
        entry: &Endpoint,
        ask: JoinRequest,
    ) -> Result<JoinResponse, String> {
        let knock = Knock::new(&self.token, ask);
        exchange(&self.tls, entry, None, "it does not let machines join", &knock).await
    }
}

/// The reasons that an operator can do something about.
fn explain(reason: String) -> String {
    if reason.contains("UnknownIssuer") {
        return "it is of another cluster than the token (its CA has another hash): take a token \
                of that cluster, or correct --cluster"
            .to_owned();
    }
    if reason.contains("Expired") || reason.contains("NotValidYet") {
        return format!("{reason} (do the clocks of both machines agree?)");
    }
    reason
}

/// Any node of the cluster whose CA has this hash. The CA comes along in the handshake.
#[derive(Debug)]
pub(crate) struct OfTheCluster {
    ca_hash: String,
    late_clock: bool,
}

impl OfTheCluster {
    pub(crate) fn new(ca_hash: &str) -> Self {
        Self { ca_hash: ca_hash.to_owned(), late_clock: false }
    }

    /// The same for a machine whose clock may be behind: it takes a certificate whose time has not
    /// begun. Nobody gains by that, and a host whose battery is empty can say that its clock is wrong.
    pub(crate) fn with_a_late_clock(self) -> Self {
        Self { late_clock: true, ..self }
    }

    /// The time at which certificates are judged.
    fn time(&self, now: UnixTime, certificates: &[&CertificateDer<'_>]) -> UnixTime {
        let begins = certificates.iter().filter_map(|der| cert::validity(der));
        let begins = begins.filter_map(|(begin, _)| u64::try_from(begin).ok()).max();
        match begins.filter(|begin| self.late_clock && *begin > now.as_secs()) {
            Some(begin) => UnixTime::since_unix_epoch(Duration::from_secs(begin)),
            None => now,
        }
    }
}

impl ServerCertVerifier for OfTheCluster {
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
        // Components and portals have certificates of this CA, too: they let nobody in.
        if !cert::is_node(end_entity) {
            return Err(CertificateError::ApplicationVerificationFailure.into());
        }
        Ok(ServerCertVerified::assertion())
    }

    tls::signatures_of_the_provider!();
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ca::{Authority, Role, parse_certificate};

    #[test]
    fn only_where_it_may_a_late_clock_is_taken_for_one_that_is_right() {
        let authority = Authority::create("ab12").unwrap();
        let role = Role::Component { addresses: Vec::new() };
        let issued = authority.issue(&role).unwrap();
        let leaf = parse_certificate(&issued.cert_pem).unwrap();
        let begin = cert::validity(&leaf).unwrap().0.unsigned_abs();
        let strict = OfTheCluster::new("x");
        let late = OfTheCluster::new("x").with_a_late_clock();
        let at = |who: &OfTheCluster, seconds| {
            let now = UnixTime::since_unix_epoch(Duration::from_secs(seconds));
            who.time(now, &[&leaf, authority.der()]).as_secs()
        };
        assert_eq!((at(&strict, 7), at(&late, 7)), (7, begin));
        assert_eq!(at(&late, begin + 7), begin + 7);
    }
}
