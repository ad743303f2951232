//! A server's own certificate, trusted because it was given as the channel's CA.
//!
//! `openssl req -x509` marks what it makes as a CA, and rustls takes no CA for a server, whoever trusts
//! it. So one that is refused is compared with the declared ones, byte for byte: who has its key has
//! shown so, its name and its time are checked, and nothing was said yet but a greeting.

use lettre::transport::smtp::{
    Error,
    client::{AsyncSmtpConnection, CertificateStore, TlsParameters, TlsParametersBuilder},
};
use x509_parser::pem::Pem;

/// Certificates that stand for themselves, and how to connect to see them.
pub(super) struct OwnCertificate {
    certificates: Vec<Vec<u8>>,
    /// Take any certificate that has the server's name: only for [`Self::is_shown_by`].
    pub(super) parameters: TlsParameters,
}

impl OwnCertificate {
    /// Those in `pem` that signed themselves; `None` = there are none.
    pub(super) fn of(pem: &str, host: &str) -> Result<Option<Self>, Error> {
        let blocks = Pem::iter_from_buffer(pem.as_bytes()).flatten();
        let stands_for_itself = |block: &Pem| {
            block
                .parse_x509()
                .is_ok_and(|certificate| certificate.subject() == certificate.issuer())
        };
        let certificates: Vec<Vec<u8>> =
            blocks.filter(stands_for_itself).map(|block| block.contents).collect();
        if certificates.is_empty() {
            return Ok(None);
        }
        let parameters = TlsParametersBuilder::new(host.to_owned())
            .certificate_store(CertificateStore::None)
            .dangerous_accept_invalid_certs(true)
            .build_rustls()?;
        Ok(Some(Self { certificates, parameters }))
    }

    /// Whether the other side is the one that a declared certificate is of, as long as that is valid.
    pub(super) fn is_shown_by(&self, connection: &AsyncSmtpConnection) -> bool {
        let Ok(shown) = connection.peer_certificate() else { return false };
        let valid = x509_parser::parse_x509_certificate(&shown)
            .is_ok_and(|(_, certificate)| certificate.validity().is_valid());
        valid && self.certificates.contains(&shown)
    }
}
