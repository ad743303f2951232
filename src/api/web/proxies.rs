//! Trusted proxies in front of the public port. Only their `X-Forwarded-For` and `X-Forwarded-Proto` are believed,
//! since any client can write these headers.

use axum::http::{HeaderMap, HeaderName};
use ipnet::IpNet;
use serde::Deserialize;
use std::{net::IpAddr, str::FromStr, sync::Arc};

const FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
const FORWARDED_PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");

/// The networks of trusted proxies. Cheap to clone.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Vec<Network>")]
pub struct Proxies(Arc<[IpNet]>);

/// `10.0.0.0/8`, or a single address.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
struct Network(IpNet);

impl TryFrom<String> for Network {
    type Error = String;
    fn try_from(text: String) -> Result<Self, String> {
        let network = IpNet::from_str(&text).or_else(|_| IpAddr::from_str(&text).map(IpNet::from));
        match network {
            Ok(network) if network.prefix_len() == 0 => {
                Err(format!("`{text}` means everybody: list only the networks of the proxies"))
            }
            Ok(network) => Ok(Self(network.trunc())),
            Err(_) => {
                Err(format!("`{text}` is not a network: write 10.0.0.0/8, fd00::/8 or 10.0.0.7"))
            }
        }
    }
}

impl From<Vec<Network>> for Proxies {
    fn from(networks: Vec<Network>) -> Self {
        Self(networks.into_iter().map(|Network(network)| network).collect())
    }
}

/// The scheme that the client used. A request has it as an extension if it is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scheme {
    Http,
    Https,
}

impl Scheme {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Http => "http",
            Self::Https => "https",
        }
    }
}

impl Proxies {
    /// Parses networks as they are written in the conf file.
    #[cfg(any(test, feature = "test-util"))]
    pub(crate) fn parse(networks: &[&str]) -> Result<Self, String> {
        let networks = networks.iter().map(|text| Network::try_from((*text).to_owned()));
        networks.collect::<Result<Vec<_>, _>>().map(Self::from)
    }

    /// Whether the address is a trusted proxy.
    #[must_use]
    pub fn contains(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.0.iter().any(|network| network.contains(&address))
    }

    /// The client's address: the last one in `X-Forwarded-For` that is not a trusted proxy, since everything left of it
    /// may be forged. Falls back to `peer` if that is not trusted, or if the header cannot be parsed.
    #[must_use]
    pub fn source(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        let mut last = peer;
        if !self.contains(peer) {
            return peer;
        }
        for line in headers.get_all(FORWARDED_FOR).iter().rev() {
            let Ok(line) = line.to_str() else { return peer };
            for entry in line.rsplit(',') {
                let Some(address) = address(entry.trim()) else { return peer };
                if !self.contains(address) {
                    return address;
                }
                last = address;
            }
        }
        last
    }

    /// The scheme in `X-Forwarded-Proto`, if `peer` is trusted.
    pub fn scheme(&self, peer: IpAddr, headers: &HeaderMap) -> Option<Scheme> {
        // Each proxy in a chain appends or replaces the value. The last one is from the proxy that connects to us.
        let last = headers.get_all(FORWARDED_PROTO).iter().next_back();
        let last = last.filter(|_| self.contains(peer))?.to_str().ok()?.rsplit(',').next()?;
        match last.trim().to_ascii_lowercase().as_str() {
            "https" => Some(Scheme::Https),
            "http" => Some(Scheme::Http),
            _ => None,
        }
    }
}

/// Parses an address, to which some proxies add the port.
fn address(text: &str) -> Option<IpAddr> {
    let bare = text.strip_prefix('[').and_then(|text| text.split(']').next());
    let parsed = bare.unwrap_or(text).parse::<IpAddr>().ok();
    let with_port = || text.parse::<std::net::SocketAddr>().ok().map(|it| it.ip());
    parsed.or_else(with_port).map(|address| address.to_canonical())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source(peer: &str, lines: &[&str]) -> String {
        let proxies = Proxies::parse(&["10.0.0.0/8", "fd00::/8", "192.0.2.7"]).unwrap();
        let mut headers = HeaderMap::new();
        for line in lines {
            headers.append(FORWARDED_FOR, line.parse().unwrap());
        }
        proxies.source(peer.parse().unwrap(), &headers).to_string()
    }

    #[test]
    fn only_a_listed_peer_is_believed() {
        assert_eq!(source("203.0.113.9", &["198.51.100.1"]), "203.0.113.9");
        assert_eq!(source("192.0.2.8", &["198.51.100.1"]), "192.0.2.8");
        assert_eq!(source("10.1.2.3", &["198.51.100.1"]), "198.51.100.1");
        assert_eq!(source("192.0.2.7", &["198.51.100.1"]), "198.51.100.1");
        assert_eq!(source("::ffff:10.1.2.3", &["198.51.100.1"]), "198.51.100.1");
        assert_eq!(source("10.1.2.3", &[]), "10.1.2.3");
    }

    #[test]
    fn addresses_that_the_client_wrote_are_ignored() {
        assert_eq!(source("10.1.2.3", &["127.0.0.1, 198.51.100.1"]), "198.51.100.1");
        assert_eq!(source("10.1.2.3", &["127.0.0.1, 198.51.100.1, 10.7.7.7"]), "198.51.100.1");
        assert_eq!(source("10.1.2.3", &["rubbish, 198.51.100.1"]), "198.51.100.1");
        assert_eq!(source("10.1.2.3", &["10.5.5.5, 10.6.6.6"]), "10.5.5.5");
    }

    #[test]
    fn several_headers_are_one_list_and_an_invalid_entry_falls_back_to_the_peer() {
        assert_eq!(source("10.1.2.3", &["127.0.0.1", "198.51.100.1", "10.7.7.7"]), "198.51.100.1");
        assert_eq!(source("10.1.2.3", &["198.51.100.1", "unknown"]), "10.1.2.3");
        assert_eq!(source("10.1.2.3", &["198.51.100.1,"]), "10.1.2.3");
        assert_eq!(source("10.1.2.3", &["198.51.100.1:4711"]), "198.51.100.1");
        assert_eq!(source("10.1.2.3", &["[2001:db8::1]:4711"]), "2001:db8::1");
    }

    #[test]
    fn an_invalid_network_or_the_whole_internet_is_refused() {
        for bad in ["10.0.0.0/33", "proxy", "", "0.0.0.0/0", "::/0"] {
            assert!(Proxies::parse(&[bad]).unwrap_err().contains(bad), "{bad}");
        }
    }
}
