//! The cluster's certificate authority: ECDSA P-256, made at formation. Its key lives in the
//! replicated state, sealed with the cluster's data key, so that any node can issue locally.
//!
//! Certificates start 24 hours before now, because clocks of machines differ.

use super::{
    cert,
    data_key::{DataKey, KeyError},
    replacement::{Former, Replacement},
};
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, PKCS_ECDSA_P256_SHA256, PublicKeyData, SanType, SubjectPublicKeyInfo,
    date_time_ymd,
};
use rustls_pki_types::{CertificateDer, pem::PemObject};
use sha2::{Digest as _, Sha256};
use std::{net::IpAddr, time::Duration};
use watchkeep_base::{clock, redact::Secret};
use watchkeep_model::{HostId, NodeId};

const DAY: Duration = Duration::from_secs(24 * 3600);
const BACK_DATED: Duration = DAY;
/// The lifetime of every certificate but the CA's own.
pub const LEAF_LIFE: Duration = Duration::from_secs(90 * 24 * 3600);
const CA_LIFE: Duration = Duration::from_secs(20 * 365 * 24 * 3600);

/// Why a certificate cannot be made or used.
#[derive(Debug, thiserror::Error)]
pub enum CaError {
    /// Making or signing failed.
    #[error("cannot make a certificate")]
    Make(#[from] rcgen::Error),
    /// The key cannot be unsealed.
    #[error("cannot open the key of the cluster CA")]
    Key(#[from] KeyError),
    /// Certificate and key do not belong together, or are damaged.
    #[error("the cluster CA is damaged: {0}")]
    Damaged(&'static str),
}

/// The holder of a certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Role {
    /// A node, for 8421 and 8422. Client and server.
    Node { id: NodeId, addresses: Vec<IpAddr> },
    /// Supervised programs of a node: scraping 8422, gossip. Client and server; 8421 refuses it.
    Component {
        /// The node's addresses.
        addresses: Vec<IpAddr>,
    },
    /// The agent of a host: its connection to 8421, and its own 8422. Client and server.
    Host {
        id: HostId,
        /// Where the nodes reach it.
        address: IpAddr,
    },
    /// Portal and API (8420). Server only.
    Public { names: Vec<String>, addresses: Vec<IpAddr> },
}

/// A new certificate and its key, both PEM.
#[derive(Debug, Clone)]
pub struct KeyedCertificate {
    /// Without the CA's certificate.
    pub cert_pem: String,
    /// PKCS#8.
    pub key_pem: Secret<String>,
}

/// The CA with its key.
#[derive(Clone)]
pub struct Authority {
    cluster_id: String,
    pem: String,
    der: CertificateDer<'static>,
    key_pem: Secret<String>,
    /// PEM of the CA that is trusted beside it during a replacement.
    other: Option<String>,
    former: Vec<Former>,
}

impl Authority {
    /// Makes the CA of a new cluster.
    pub fn create(cluster_id: &str) -> Result<Self, CaError> {
        Self::named(cluster_id, &format!("Watchkeep CA {cluster_id}"))
    }

    fn named(cluster_id: &str, name: &str) -> Result<Self, CaError> {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let certificate = ca_params(name, BasicConstraints::Constrained(0)).self_signed(&key)?;
        Self::with_key(
            cluster_id,
            &certificate.pem(),
            &Secret::new(key.serialize_pem().into_bytes()),
        )
    }

    /// A CA with a new key. It has the same name, since only a self-issued certificate passes a path length of 0.
    pub(super) fn successor(&self) -> Result<Self, CaError> {
        Self::named(&self.cluster_id, &self.name()?)
    }

    /// A certificate (PEM) for the key of the successor, for clients that know only this CA.
    pub(super) fn cross_sign(&self, successor: &Self) -> Result<String, CaError> {
        let mut params = ca_params(&self.name()?, BasicConstraints::Unconstrained);
        params.use_authority_key_identifier_extension = true;
        let key = KeyPair::from_pem(successor.key_pem.expose())?;
        // rcgen derives the serial number from the key, and Firefox refuses two certificates with one issuer and number.
        let mut serial = Sha256::digest(self.der.as_ref())[..16].to_vec();
        serial[0] &= 0x7f;
        params.serial_number = Some(serial.into());
        Ok(params.signed_by(&key, &self.issuer()?)?.pem())
    }

    fn name(&self) -> Result<String, CaError> {
        cert::common_name(&self.der).ok_or(CaError::Damaged("its certificate has no name"))
    }

    fn issuer(&self) -> Result<Issuer<'static, KeyPair>, CaError> {
        Ok(Issuer::from_ca_cert_der(&self.der, KeyPair::from_pem(self.key_pem.expose())?)?)
    }

    /// Opens the CA from its certificate and its sealed key.
    ///
    /// # Errors
    /// [`CaError::Key`] with the wrong data key; [`CaError::Damaged`] when the two do not belong
    /// together.
    pub fn open(
        cluster_id: &str,
        pem: &str,
        sealed_key: &str,
        data_key: &DataKey,
    ) -> Result<Self, CaError> {
        Self::with_key(cluster_id, pem, &data_key.unseal_stored(&purpose(cluster_id), sealed_key)?)
    }

    pub(super) fn with_key(
        cluster_id: &str,
        pem: &str,
        key: &Secret<Vec<u8>>,
    ) -> Result<Self, CaError> {
        let key = std::str::from_utf8(key.expose())
            .map_err(|_| CaError::Damaged("its key is not text"))?;
        let key_pem = Secret::new(key.to_owned());
        let der = parse_certificate(pem)?;
        let pair = KeyPair::from_pem(key_pem.expose())?;
        let (_, parsed) = x509_parser::parse_x509_certificate(&der)
            .map_err(|_| CaError::Damaged("its certificate does not parse"))?;
        if parsed.public_key().raw != pair.subject_public_key_info() {
            return Err(CaError::Damaged("key and certificate do not match"));
        }
        let cluster_id = cluster_id.to_owned();
        let pem = pem.to_owned();
        Ok(Self { cluster_id, pem, der, key_pem, other: None, former: Vec::new() })
    }

    pub(super) fn during(self, replacement: &Replacement) -> Self {
        let other = replacement.other.as_ref().map(|it| it.ca_pem.clone());
        Self { other, former: replacement.former.clone(), ..self }
    }

    pub(super) fn key(&self) -> &[u8] {
        self.key_pem.expose().as_bytes()
    }

    /// The CAs whose certificates are accepted, this one first, as PEM.
    pub fn trusted(&self) -> impl Iterator<Item = &str> {
        [self.pem.as_str()].into_iter().chain(self.other.as_deref())
    }

    /// The CAs that were replaced, as PEM.
    pub fn former(&self) -> impl Iterator<Item = &str> {
        self.former.iter().map(|it| it.ca_pem.as_str())
    }

    /// The certificates that a server sends after its own, so that a client needs only the hash of this CA or of a former
    /// one. Verifiers try them in this order, and `watchkeep login` remembers the last.
    pub fn chain(&self) -> Result<Vec<CertificateDer<'static>>, CaError> {
        let links = self.former.iter().map(|it| it.successor_pem.as_str());
        links.chain(self.former()).chain([self.pem()]).map(parse_certificate).collect()
    }

    /// The same CA for a cluster with another id.
    #[must_use]
    pub fn for_cluster(self, cluster_id: &str) -> Self {
        Self { cluster_id: cluster_id.to_owned(), ..self }
    }

    /// The key, sealed for the replicated state.
    pub fn seal_key(&self, data_key: &DataKey) -> Result<String, CaError> {
        Ok(data_key.seal(&purpose(&self.cluster_id), self.key_pem.expose().as_bytes())?)
    }

    /// The certificate, PEM.
    #[must_use]
    pub fn pem(&self) -> &str {
        &self.pem
    }

    /// The certificate, DER.
    #[must_use]
    pub fn der(&self) -> &CertificateDer<'static> {
        &self.der
    }

    /// Makes a key and a certificate for it.
    ///
    /// # Errors
    /// [`CaError::Make`], for instance for a name that is no DNS name.
    pub fn issue(&self, role: &Role) -> Result<KeyedCertificate, CaError> {
        self.issue_at(role, Duration::from_millis(clock::now_unix_ms()))
    }

    /// Like [`Self::issue`], with `now` as the time since 1970.
    pub fn issue_at(&self, role: &Role, now: Duration) -> Result<KeyedCertificate, CaError> {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let cert_pem = self.certify(role, &key, now)?;
        Ok(KeyedCertificate { cert_pem, key_pem: Secret::new(key.serialize_pem()) })
    }

    /// Issues a certificate (PEM) for a key that its owner keeps. `key` is the SubjectPublicKeyInfo in DER. The
    /// certificate is useless without the private key.
    ///
    /// # Errors
    /// [`CaError::Make`], also for bytes that are no key.
    pub fn issue_for(&self, role: &Role, key: &[u8]) -> Result<String, CaError> {
        let now = Duration::from_millis(clock::now_unix_ms());
        self.certify(role, &SubjectPublicKeyInfo::from_der(key)?, now)
    }

    pub(super) fn certify(
        &self,
        role: &Role,
        key: &impl PublicKeyData,
        now: Duration,
    ) -> Result<String, CaError> {
        let issuer = self.issuer()?;
        let (common_name, names, addresses) = self.subject(role);
        let mut params = params(&common_name, LEAF_LIFE, now);
        params.use_authority_key_identifier_extension = true;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        if !matches!(role, Role::Public { .. }) {
            params.extended_key_usages.push(ExtendedKeyUsagePurpose::ClientAuth);
        }
        for name in names {
            params.subject_alt_names.push(SanType::DnsName(name.try_into()?));
        }
        params.subject_alt_names.extend(addresses.iter().copied().map(SanType::IpAddress));
        Ok(params.signed_by(key, &issuer)?.pem())
    }

    /// The names and addresses that a certificate for `role` carries, as text, sorted.
    pub(super) fn names(&self, role: &Role) -> Vec<String> {
        let (_, mut names, addresses) = self.subject(role);
        names.extend(addresses.iter().map(IpAddr::to_string));
        names.sort();
        names
    }

    /// Whether a certificate names this CA's key as its issuer's. No signature check.
    pub(super) fn has_issued(&self, der: &CertificateDer<'_>) -> bool {
        let own = cert::key_identifiers(&self.der).and_then(|ids| ids.own);
        own.is_some() && own == cert::key_identifiers(der).and_then(|ids| ids.issuer)
    }

    fn subject<'a>(&self, role: &'a Role) -> (String, Vec<String>, &'a [IpAddr]) {
        match role {
            Role::Node { id, addresses } => {
                (format!("node {id}"), vec![cert::node_name(*id, &self.cluster_id)], addresses)
            }
            Role::Component { addresses } => {
                ("component".to_owned(), vec![cert::component_name(&self.cluster_id)], addresses)
            }
            Role::Host { id, address } => (
                format!("host {id}"),
                vec![cert::host_name(*id, &self.cluster_id)],
                std::slice::from_ref(address),
            ),
            Role::Public { names, addresses } => ("Watchkeep".to_owned(), names.clone(), addresses),
        }
    }
}

/// A certificate that proves nothing by itself: for 8420 before there is a CA, and for formation,
/// where the token authenticates.
pub fn self_signed(common_name: &str, names: &[String]) -> Result<KeyedCertificate, CaError> {
    let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
    let now = Duration::from_millis(clock::now_unix_ms());
    let mut params = params(common_name, LEAF_LIFE, now);
    for name in names {
        params.subject_alt_names.push(match name.parse::<IpAddr>() {
            Ok(address) => SanType::IpAddress(address),
            Err(_) => SanType::DnsName(name.clone().try_into()?),
        });
    }
    let certificate = params.self_signed(&key)?;
    Ok(KeyedCertificate { cert_pem: certificate.pem(), key_pem: Secret::new(key.serialize_pem()) })
}

/// The one certificate of a PEM text.
pub fn parse_certificate(pem: &str) -> Result<CertificateDer<'static>, CaError> {
    CertificateDer::from_pem_slice(pem.as_bytes())
        .map_err(|_| CaError::Damaged("its certificate is not PEM"))
}

fn ca_params(name: &str, constraints: BasicConstraints) -> CertificateParams {
    let mut params = params(name, CA_LIFE, Duration::from_millis(clock::now_unix_ms()));
    params.is_ca = IsCa::Ca(constraints);
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params
}

pub(super) fn purpose(cluster_id: &str) -> String {
    format!("ca key of {cluster_id}")
}

fn params(common_name: &str, life: Duration, now: Duration) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, common_name);
    // Certificates have a resolution of whole seconds.
    let now = date_time_ymd(1970, 1, 1) + Duration::from_secs(now.as_secs());
    params.not_before = now - BACK_DATED;
    params.not_after = now + life;
    params
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sealed_ca_opens_on_another_node_and_issues_certificates() {
        let data_key = DataKey::mint().unwrap();
        let authority = Authority::create("ab12").unwrap();
        let sealed = authority.seal_key(&data_key).unwrap();
        let other = Authority::open("ab12", authority.pem(), &sealed, &data_key).unwrap();
        assert_eq!(cert::public_key_hash(other.der()), cert::public_key_hash(authority.der()));
        let issued =
            other.issue(&Role::Node { id: NodeId(7), addresses: vec![[127, 0, 0, 1].into()] });
        let der = parse_certificate(&issued.unwrap().cert_pem).unwrap();
        assert_eq!(cert::identify(&der, "ab12"), Some(cert::Holder::Node(NodeId(7))));
        assert_eq!(cert::identify(&der, "ab13"), None);
    }

    #[test]
    fn a_wrong_data_key_or_a_foreign_certificate_is_refused() {
        let data_key = DataKey::mint().unwrap();
        let authority = Authority::create("ab12").unwrap();
        let sealed = authority.seal_key(&data_key).unwrap();
        let wrong = DataKey::mint().unwrap();
        assert!(Authority::open("ab12", authority.pem(), &sealed, &wrong).is_err());
        let foreign = Authority::create("ab12").unwrap();
        let mixed = Authority::open("ab12", foreign.pem(), &sealed, &data_key);
        assert!(matches!(mixed, Err(CaError::Damaged(_))));
    }

    #[test]
    fn certificates_are_back_dated_a_day_and_live_ninety() {
        let authority = Authority::create("ab12").unwrap();
        let issued = authority.issue(&Role::Component { addresses: vec![] }).unwrap();
        let der = parse_certificate(&issued.cert_pem).unwrap();
        let (from, to) = cert::validity(&der).unwrap();
        assert_eq!(to - from, 91 * 24 * 3600);
        assert_eq!(cert::identify(&der, "ab12"), Some(cert::Holder::Component));
    }
}
