//! What lies between the site and the services outside: a proxy that requests have to go through, and a
//! certificate authority that only this site knows.
//!
//! What a proxy connects to is judged by the names of here, as far as they are known here: where they are not, only
//! the proxy can refuse what must not be reached.

use reqwest::Url;
use rustls_pki_types::{CertificateDer, pem::PemObject as _};
use std::net::IpAddr;
use watchkeep_model::spec::OutgoingSettings;

/// As the settings say.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ProxySettings {
    proxy: Option<Url>,
    direct: Vec<String>,
    ca: Vec<CertificateDer<'static>>,
}

impl ProxySettings {
    /// What cannot be read counts as not said: it was checked when it was declared.
    pub fn of(settings: &OutgoingSettings) -> Self {
        let pem = settings.ca.as_deref().unwrap_or_default();
        Self {
            proxy: settings.proxy.as_deref().and_then(|url| url.parse().ok()),
            direct: settings.direct.iter().map(|host| host.to_ascii_lowercase()).collect(),
            ca: CertificateDer::pem_slice_iter(pem.as_bytes()).filter_map(Result::ok).collect(),
        }
    }

    /// Whom to believe besides the usual ones.
    pub fn authorities(&self) -> &[CertificateDer<'static>] {
        &self.ca
    }

    /// The proxy on the way to `url`; `None` = there is none. Nobody needs one to this machine.
    pub fn proxy(&self, url: &Url) -> Option<&Url> {
        let host = url.host_str()?.trim_matches(['[', ']']).to_ascii_lowercase();
        let is_here = host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
        let is_below = |name: &String| {
            host.strip_suffix(name.as_str()).is_some_and(|it| it.is_empty() || it.ends_with('.'))
        };
        self.proxy.as_ref().filter(|_| !is_here && !self.direct.iter().any(is_below))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_all_below_them_are_reached_directly() {
        let beyond = ProxySettings::of(&OutgoingSettings {
            proxy: Some("http://proxy.example:3128".into()),
            direct: vec!["Corp.example".into(), "10.0.0.7".into()],
            ..OutgoingSettings::default()
        });
        let goes = |url: &str| beyond.proxy(&url.parse().unwrap()).is_some();
        for far in ["https://chat.example/x", "http://notcorp.example/", "http://10.0.0.8/"] {
            assert!(goes(far), "{far}");
        }
        for near in [
            "https://corp.example/",
            "https://chat.CORP.example:8443/",
            "http://10.0.0.7/",
            "http://127.0.0.1:9000/",
            "http://[::1]/",
        ] {
            assert!(!goes(near), "{near}");
        }
        assert_eq!(ProxySettings::default().proxy(&"https://chat.example/".parse().unwrap()), None);
    }
}
