//! The site's outgoing HTTP proxy, and its private certificate authorities.
//!
//! The guard checks a proxied host by the addresses that it has here. If its name does not resolve here, only the
//! proxy can block it.

use reqwest::Url;
use rustls_pki_types::{CertificateDer, pem::PemObject as _};
use std::net::IpAddr;
use watchkeep_model::spec::OutgoingSettings;

/// The parsed `settings.outgoing`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ProxySettings {
    proxy: Option<Url>,
    direct: Vec<String>,
    ca: Vec<CertificateDer<'static>>,
}

impl ProxySettings {
    /// Ignores values that cannot be parsed; they were validated when they were declared.
    pub fn of(settings: &OutgoingSettings) -> Self {
        let pem = settings.ca.as_deref().unwrap_or_default();
        Self {
            proxy: settings.proxy.as_deref().and_then(|url| url.parse().ok()),
            direct: settings.direct.iter().map(|host| host.to_ascii_lowercase()).collect(),
            ca: CertificateDer::pem_slice_iter(pem.as_bytes()).filter_map(Result::ok).collect(),
        }
    }

    /// The CAs to trust besides the usual ones.
    pub fn authorities(&self) -> &[CertificateDer<'static>] {
        &self.ca
    }

    /// The proxy for `url`, if any. Loopback addresses are never proxied.
    pub fn proxy(&self, url: &Url) -> Option<&Url> {
        let host = url.host_str()?.trim_matches(['[', ']']).to_ascii_lowercase();
        let is_loopback_host = host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
        let is_in_domain = |name: &String| {
            host.strip_suffix(name.as_str()).is_some_and(|it| it.is_empty() || it.ends_with('.'))
        };
        self.proxy.as_ref().filter(|_| !is_loopback_host && !self.direct.iter().any(is_in_domain))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn listed_domains_and_their_subdomains_are_reached_directly() {
        let settings = ProxySettings::of(&OutgoingSettings {
            proxy: Some("http://proxy.example:3128".into()),
            direct: vec!["Corp.example".into(), "10.0.0.7".into()],
            ..OutgoingSettings::default()
        });
        let is_proxied = |url: &str| settings.proxy(&url.parse().unwrap()).is_some();
        for far in ["https://chat.example/x", "http://notcorp.example/", "http://10.0.0.8/"] {
            assert!(is_proxied(far), "{far}");
        }
        for near in [
            "https://corp.example/",
            "https://chat.CORP.example:8443/",
            "http://10.0.0.7/",
            "http://127.0.0.1:9000/",
            "http://[::1]/",
        ] {
            assert!(!is_proxied(near), "{near}");
        }
        assert_eq!(ProxySettings::default().proxy(&"https://chat.example/".parse().unwrap()), None);
    }
}
