//! A server's own certificate, trusted because it was given as the channel's CA.
//!
//! `openssl req -x509` marks its certificates as CAs, and rustls never accepts a CA as a server certificate, even a
//! trusted one. So after a rejection we connect again and compare the certificate with the configured ones, byte
//! for byte. That is safe: the handshake proves possession of the key, name and validity are checked, and nothing
//! but a greeting has been sent by then.

use lettre::transport::smtp::{
    Error,
    client::{AsyncSmtpConnection, CertificateStore, TlsParameters, TlsParametersBuilder},
};
use x509_parser::pem::Pem;

/// Self-signed certificates, and the TLS parameters for checking a server against them.
pub(super) struct OwnCertificate {
    certificates: Vec<Vec<u8>>,
    /// These accept any certificate with the server's name. Use them only together with [`Self::is_shown_by`].
    pub(super) parameters: TlsParameters,
}

impl OwnCertificate {
    /// The self-signed certificates in `pem`; `None` if there are none.
    pub(super) fn of(pem: &str, host: &str) -> Result<Option<Self>, Error> {
        let blocks = Pem::iter_from_buffer(pem.as_bytes()).flatten();
        let is_self_signed = |block: &Pem| {
            block
                .parse_x509()
                .is_ok_and(|certificate| certificate.subject() == certificate.issuer())
        };
        let certificates: Vec<Vec<u8>> =
            blocks.filter(is_self_signed).map(|block| block.contents).collect();
        if certificates.is_empty() {
            return Ok(None);
        }
        let parameters = TlsParametersBuilder::new(host.to_owned())
            .certificate_store(CertificateStore::None)
            .dangerous_accept_invalid_certs(true)
            .build_rustls()?;
        Ok(Some(Self { certificates, parameters }))
    }

    /// Whether the server presented one of the configured certificates, and it is currently valid.
    pub(super) fn is_shown_by(&self, connection: &AsyncSmtpConnection) -> bool {
        let Ok(presented) = connection.peer_certificate() else { return false };
        let valid = x509_parser::parse_x509_certificate(&presented)
            .is_ok_and(|(_, certificate)| certificate.validity().is_valid());
        valid && self.certificates.contains(&presented)
    }
}
