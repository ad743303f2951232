//! Identifies the holder of a cluster certificate by its DNS name.
//!
//! | role | subject alternative names |
//! | --- | --- |
//! | node | `node-ID.CLUSTER.wk`, the node's addresses |
//! | component | `component.CLUSTER.wk`, the node's addresses |
//! | host | `host-ID.CLUSTER.wk`, the host's address |
//! | public | names and addresses of 8420 only |

use rustls_pki_types::CertificateDer;
use sha2::{Digest, Sha256};
use std::net::IpAddr;
use watchkeep_model::{HostId, NodeId};
use x509_parser::prelude::{FromDer, GeneralName, ParsedExtension, X509Certificate};

/// The holder of a certificate whose issuer has already been verified.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Holder {
    /// A node.
    Node(NodeId),
    /// A supervised program on a node.
    Component,
    /// The agent of a host.
    Host(HostId),
}

/// The DNS name that identifies a node in its certificate.
#[must_use]
pub fn node_name(node: NodeId, cluster_id: &str) -> String {
    format!("node-{node}.{cluster_id}.wk")
}

/// The DNS name that identifies supervised programs in their certificates.
#[must_use]
pub fn component_name(cluster_id: &str) -> String {
    format!("component.{cluster_id}.wk")
}

/// The DNS name that identifies a host in its certificate.
#[must_use]
pub fn host_name(host: HostId, cluster_id: &str) -> String {
    format!("host-{host}.{cluster_id}.wk")
}

/// The holder of a certificate; `None` unless it names exactly one node, component or host of `cluster_id`. Does not
/// verify the signature; the TLS layer does.
#[must_use]
pub fn identify(der: &CertificateDer<'_>, cluster_id: &str) -> Option<Holder> {
    let (_, parsed) = X509Certificate::from_der(der).ok()?;
    let names = parsed.subject_alternative_name().ok()??;
    let mut holders = names.value.general_names.iter().filter_map(|name| match name {
        GeneralName::DNSName(dns) => holder(dns, cluster_id),
        _ => None,
    });
    let first = holders.next()?;
    holders.next().is_none().then_some(first)
}

fn holder(dns: &str, cluster_id: &str) -> Option<Holder> {
    let (local, cluster) = dns.strip_suffix(".wk")?.split_once('.')?;
    // A restored cluster has a new ID and the old CA. It must accept its old hosts, but not its old nodes.
    if let Some(id) = local.strip_prefix("host-") {
        return id.parse().ok().map(Holder::Host);
    }
    if cluster != cluster_id {
        return None;
    }
    match local.strip_prefix("node-") {
        Some(id) => id.parse().ok().map(Holder::Node),
        None => (local == "component").then_some(Holder::Component),
    }
}

/// Whether the certificate names a node of any cluster, and nothing else. Does not verify the signature.
#[must_use]
pub fn is_node(der: &CertificateDer<'_>) -> bool {
    let cluster = |name: &String| {
        let rest = name.strip_prefix("node-")?.strip_suffix(".wk")?;
        rest.split_once('.').map(|(_, cluster)| cluster.to_owned())
    };
    let clusters: Vec<String> = names(der).iter().filter_map(cluster).collect();
    matches!(&clusters[..], [one] if matches!(identify(der, one), Some(Holder::Node(_))))
}

/// All its names and addresses, as text, sorted.
#[must_use]
pub fn names(der: &CertificateDer<'_>) -> Vec<String> {
    let Ok((_, parsed)) = X509Certificate::from_der(der) else { return Vec::new() };
    let Ok(Some(names)) = parsed.subject_alternative_name() else { return Vec::new() };
    let mut texts: Vec<_> = names
        .value
        .general_names
        .iter()
        .filter_map(|name| match name {
            GeneralName::DNSName(dns) => Some((*dns).to_owned()),
            GeneralName::IPAddress(bytes) => address(bytes).map(|ip| ip.to_string()),
            _ => None,
        })
        .collect();
    texts.sort();
    texts
}

fn address(bytes: &[u8]) -> Option<IpAddr> {
    match bytes.len() {
        4 => <[u8; 4]>::try_from(bytes).ok().map(IpAddr::from),
        16 => <[u8; 16]>::try_from(bytes).ok().map(IpAddr::from),
        _ => None,
    }
}

pub(super) fn common_name(der: &CertificateDer<'_>) -> Option<String> {
    let (_, parsed) = X509Certificate::from_der(der).ok()?;
    Some(parsed.subject().iter_common_name().next()?.as_str().ok()?.to_owned())
}

/// The certificate's public key info, DER.
pub(super) fn public_key(der: &CertificateDer<'_>) -> Option<Vec<u8>> {
    Some(X509Certificate::from_der(der).ok()?.1.public_key().raw.to_vec())
}

/// SHA-256 of the certificate's public key info. Tokens identify a CA by it.
#[must_use]
pub fn public_key_hash(der: &CertificateDer<'_>) -> Option<[u8; 32]> {
    Some(Sha256::digest(public_key(der)?).into())
}

/// The text form of [`public_key_hash`], as tokens and people carry it.
#[must_use]
pub fn ca_hash(der: &CertificateDer<'_>) -> Option<String> {
    Some(data_encoding::BASE32_NOPAD.encode(&public_key_hash(der)?).to_lowercase())
}

/// The value for curl's `--pinnedpubkey`: `sha256//<base64>`.
#[must_use]
pub fn public_key_pin(der: &CertificateDer<'_>) -> Option<String> {
    Some(format!("sha256//{}", data_encoding::BASE64.encode(&public_key_hash(der)?)))
}

/// Key identifiers that tie a certificate to its issuer's.
pub(super) struct KeyIdentifiers {
    pub(super) own: Option<Vec<u8>>,
    pub(super) issuer: Option<Vec<u8>>,
}

/// The key identifiers of a certificate; `None` when it does not parse.
pub(super) fn key_identifiers(der: &CertificateDer<'_>) -> Option<KeyIdentifiers> {
    let (_, parsed) = X509Certificate::from_der(der).ok()?;
    let mut found = KeyIdentifiers { own: None, issuer: None };
    for extension in parsed.extensions() {
        match extension.parsed_extension() {
            ParsedExtension::SubjectKeyIdentifier(id) => found.own = Some(id.0.to_vec()),
            ParsedExtension::AuthorityKeyIdentifier(id) => {
                found.issuer = id.key_identifier.as_ref().map(|id| id.0.to_vec());
            }
            _ => {}
        }
    }
    Some(found)
}

/// Start and end of validity, seconds since 1970.
#[must_use]
pub fn validity(der: &CertificateDer<'_>) -> Option<(i64, i64)> {
    let (_, parsed) = X509Certificate::from_der(der).ok()?;
    let validity = parsed.validity();
    Some((validity.not_before.timestamp(), validity.not_after.timestamp()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_identifies_one_holder_of_one_cluster() {
        let id = NodeId(u64::MAX);
        assert_eq!(holder(&node_name(id, "ab12"), "ab12"), Some(Holder::Node(id)));
        assert_eq!(holder(&component_name("ab12"), "ab12"), Some(Holder::Component));
        for foreign in ["node-1.ab13.wk", "node-x.ab12.wk", "node-1.ab12.wk.evil", "ab12.wk", ""] {
            assert_eq!(holder(foreign, "ab12"), None, "{foreign}");
        }
    }
}
