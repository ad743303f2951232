//! Connects to a mail server with the configured TLS mode. The caller applies the timeout.

use super::{MailError, own_certificate::OwnCertificate, response::Failure};
use lettre::transport::smtp::{
    client::{
        AsyncSmtpConnection, Certificate, CertificateStore, TlsParameters, TlsParametersBuilder,
    },
    extension::ClientId,
};
use std::{
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket},
    time::Duration,
};
use watchkeep_base::{error_chain::ErrorChain, http_client};
use watchkeep_egress::outgoing::{Guard, Lookup, LookupError, ResolveError};
use watchkeep_model::spec::MailTls;

/// Longest wait for one address.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// This port uses implicit TLS (RFC 8314), so a plain greeting would get no response.
const IMPLICIT_TLS_PORT: u16 = 465;

/// The SMTP server of a channel.
pub(super) struct Server {
    host: String,
    port: u16,
    pub(super) tls: MailTls,
    /// `None` without TLS, so that no certificate authorities are needed then.
    parameters: Option<TlsParameters>,
    /// Set if the configured CA may be the server's own, self-signed certificate.
    own: Option<OwnCertificate>,
    guard: Guard,
    lookup: Lookup,
}

impl Server {
    /// `ca` is PEM: certificates to trust beside the usual ones.
    pub(super) fn new(
        host: String,
        port: u16,
        tls: MailTls,
        guard: &Guard,
        lookup: &Lookup,
        ca: Option<&str>,
    ) -> Result<Self, MailError> {
        // Set once per process; the application has done it before.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let tls =
            if tls == MailTls::Starttls && port == IMPLICIT_TLS_PORT { MailTls::Tls } else { tls };
        let own = ca.filter(|_| tls != MailTls::None).map(|pem| OwnCertificate::of(pem, &host));
        let own = own.transpose().map_err(MailError::Tls)?.flatten();
        let root = ca.map(|pem| Certificate::from_pem(pem.as_bytes())).transpose();
        let root = root.map_err(MailError::Tls)?;
        let build_parameters = || {
            let mut parameters = TlsParametersBuilder::new(host.clone());
            if http_client::has_no_authorities() {
                parameters = parameters.certificate_store(CertificateStore::WebpkiRoots);
            }
            if let Some(root) = root {
                parameters = parameters.add_root_certificate(root);
            }
            for authority in guard.proxy_settings.authorities() {
                parameters =
                    parameters.add_root_certificate(Certificate::from_der(authority.to_vec())?);
            }
            parameters.build_rustls()
        };
        let parameters =
            (tls != MailTls::None).then(build_parameters).transpose().map_err(MailError::Tls)?;
        Ok(Self { host, port, tls, parameters, own, guard: guard.clone(), lookup: lookup.clone() })
    }

    /// Connects, greets, and sets up TLS.
    pub(super) async fn connect(&self) -> Result<AsyncSmtpConnection, Failure> {
        let mut last = Failure::Unreachable(ResolveError(LookupError::NoAddress).into());
        let addresses = self.guard.addresses(&self.lookup, &self.host, self.port).await;
        for address in addresses.map_err(Failure::Unreachable)? {
            match self.connect_to(address).await {
                Ok(connection) => return Ok(connection),
                Err(failure) => last = failure,
            }
        }
        Err(last)
    }

    async fn connect_to(&self, address: SocketAddr) -> Result<AsyncSmtpConnection, Failure> {
        let first = self.connect_with(address, self.parameters.as_ref()).await;
        let (Err(Failure::Smtp(error)), Some(own)) = (&first, &self.own) else { return first };
        if !ErrorChain(error).to_string().contains("certificate") {
            return first;
        }
        match self.connect_with(address, Some(&own.parameters)).await {
            Ok(connection) if own.is_shown_by(&connection) => Ok(connection),
            Ok(mut connection) => {
                connection.abort().await;
                first
            }
            Err(_) => first,
        }
    }

    async fn connect_with(
        &self,
        address: SocketAddr,
        parameters: Option<&TlsParameters>,
    ) -> Result<AsyncSmtpConnection, Failure> {
        let hello = hello(address);
        let implicit_tls = parameters.filter(|_| self.tls == MailTls::Tls).cloned();
        // The address is numeric, so lettre resolves nothing.
        let timeout = Some(CONNECT_TIMEOUT);
        let mut connection =
            AsyncSmtpConnection::connect_tokio1(address, timeout, &hello, implicit_tls, None)
                .await?;
        let Some(parameters) = parameters.filter(|_| self.tls == MailTls::Starttls) else {
            return Ok(connection);
        };
        if !connection.can_starttls() {
            connection.abort().await;
            return Err(Failure::NoStarttls);
        }
        connection.starttls(parameters.clone(), &hello).await?;
        Ok(connection)
    }
}

/// Our name for `EHLO`: the local IP address, as RFC 5321 requires of hosts without a name.
fn hello(to: SocketAddr) -> ClientId {
    let any: IpAddr = match to {
        SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    // Connecting a UDP socket sends nothing; it only selects the route.
    let own = UdpSocket::bind((any, 0))
        .and_then(|socket| socket.connect(to).and_then(|()| socket.local_addr()));
    match own.map(|own| own.ip()) {
        Ok(IpAddr::V4(ip)) => ClientId::Ipv4(ip),
        Ok(IpAddr::V6(ip)) => ClientId::Ipv6(ip),
        Err(_) => ClientId::Ipv4(Ipv4Addr::LOCALHOST),
    }
}
