//! The egress guard. A channel's URL is user input: without a guard, it could make us post to the cluster's internal
//! ports or to a cloud's metadata service.
//!
//! The guard checks the address that is connected to, after name resolution, since a name can resolve differently
//! between a check and its use. Loopback, link-local and the members' own addresses are blocked unless
//! `settings.outgoing.allow` lists exactly that `address:port`.

use super::{program::Programs, proxy::ProxySettings};
use futures_util::future::BoxFuture;
use std::{
    collections::BTreeSet,
    error::Error,
    net::{IpAddr, Ipv6Addr, SocketAddr},
    sync::Arc,
};
use watchkeep_base::redact::Secret;
use watchkeep_model::{cluster::DeclaredState, secret::ReadSecretError};

/// Resolves a host name.
pub type Lookup =
    Arc<dyn Fn(String) -> BoxFuture<'static, Result<Vec<IpAddr>, LookupError>> + Send + Sync>;

/// The text of [`LookupError::NoSuchName`], by which it is recognised in stored outcomes.
pub const NO_SUCH_NAME: &str = "there is no such name";

/// Why a [`Lookup`] gave no address.
#[derive(Debug, Clone, thiserror::Error)]
pub enum LookupError {
    /// The name does not exist.
    #[error("{NO_SUCH_NAME}")]
    NoSuchName,
    /// The name exists, but has no address record.
    #[error("it has no address")]
    NoAddress,
    /// The resolver failed or timed out.
    #[error(transparent)]
    Failed(Arc<dyn Error + Send + Sync>),
}

/// What the notifier needs to reach the outside world. One made from a [`Lookup`] alone runs no programs.
#[derive(Clone)]
pub struct Outside {
    pub lookup: Lookup,
    /// The programs that channels may run on this node.
    pub programs: Programs,
    /// The product name on this site, if it is overridden.
    pub product: Option<Arc<str>>,
}

impl From<Lookup> for Outside {
    fn from(lookup: Lookup) -> Self {
        Self { lookup, programs: Programs::default(), product: None }
    }
}

/// Amazon's metadata service over IPv6; its IPv4 twin is link-local.
const METADATA_V6: Ipv6Addr = Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254);

/// The egress rules of the declared state.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Guard {
    own: BTreeSet<IpAddr>,
    allow: BTreeSet<SocketAddr>,
    pub proxy_settings: ProxySettings,
}

/// An address that the guard blocks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "address {0} is not allowed: it is loopback, link-local or the cluster's own; an admin can \
     allow it in settings.outgoing.allow"
)]
pub struct BlockedAddress(pub SocketAddr);

/// A name that did not resolve.
#[derive(Debug, Clone, thiserror::Error)]
#[error("the name cannot be resolved: {0}")]
pub struct ResolveError(pub LookupError);

/// Why a host cannot be connected to.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ConnectError {
    #[error(transparent)]
    Refused(#[from] BlockedAddress),
    #[error(transparent)]
    Unresolved(#[from] ResolveError),
}

impl Guard {
    /// Built from members and settings. Entries of `allow` that are not `address:port` are ignored.
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        let settings = state.settings();
        let own = state.members.values().flat_map(|member| [member.address, member.loopback]);
        Self {
            own: own.map(|address| address.to_canonical()).collect(),
            allow: settings.outgoing.allow.iter().filter_map(|text| text.parse().ok()).collect(),
            proxy_settings: ProxySettings::of(&settings.outgoing),
        }
    }

    /// Also allows `own`, the address of one of our own programs.
    #[must_use]
    pub fn and(mut self, own: SocketAddr) -> Self {
        self.allow.insert(own);
        self
    }

    /// Checks whether a connection to `to` is allowed.
    pub fn check(&self, to: SocketAddr) -> Result<(), BlockedAddress> {
        let address = to.ip().to_canonical();
        let listed = self.allow.contains(&SocketAddr::new(address, to.port()));
        if listed || !(self.own.contains(&address) || is_internal(address)) {
            return Ok(());
        }
        Err(BlockedAddress(to))
    }

    /// The addresses of a host name or IP address, at least one. Fails if any of them is blocked.
    pub async fn addresses(
        &self,
        lookup: &Lookup,
        host: &str,
        port: u16,
    ) -> Result<Vec<SocketAddr>, ConnectError> {
        let literal = host.trim_start_matches('[').trim_end_matches(']').parse::<IpAddr>();
        let found = match literal {
            Ok(ip) => vec![ip],
            Err(_) => lookup(host.to_owned()).await.map_err(ResolveError)?,
        };
        if found.is_empty() {
            return Err(ResolveError(LookupError::NoAddress).into());
        }
        let found: Vec<_> = found.into_iter().map(|ip| SocketAddr::new(ip, port)).collect();
        found.iter().try_for_each(|address| self.check(*address))?;
        Ok(found)
    }
}

fn is_internal(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(v4) => {
            v4.is_loopback()
                || v4.is_link_local()
                || v4.is_broadcast()
                || v4.is_multicast()
                || v4.octets()[0] == 0
        }
        IpAddr::V6(v6) => {
            v6.is_loopback()
                || v6.is_unspecified()
                || v6.is_multicast()
                || v6.is_unicast_link_local()
                || v6 == METADATA_V6
                // IPv4 in the forms that gateways translate.
                || v6.to_ipv4().is_some_and(|v4| is_internal(IpAddr::V4(v4)))
                || (v6.segments()[..6] == [0x64, 0xff9b, 0, 0, 0, 0]
                    && is_internal(IpAddr::V4(embedded_v4(v6))))
        }
    }
}

fn embedded_v4(v6: Ipv6Addr) -> std::net::Ipv4Addr {
    let [.., a, b, c, d] = v6.octets();
    std::net::Ipv4Addr::new(a, b, c, d)
}

/// A resolver for one client that only ever connects to one port.
pub struct GuardedResolver {
    pub lookup: Lookup,
    pub guard: Guard,
    pub port: u16,
}

impl reqwest::dns::Resolve for GuardedResolver {
    fn resolve(&self, name: reqwest::dns::Name) -> reqwest::dns::Resolving {
        let found = (self.lookup)(name.as_str().to_owned());
        let guard = self.guard.clone();
        let port = self.port;
        Box::pin(async move {
            let found = found.await.map_err(ResolveError)?;
            let found: Vec<_> = found.into_iter().map(|ip| SocketAddr::new(ip, port)).collect();
            // One blocked address blocks the name, since the client may try any of them.
            for address in &found {
                guard.check(*address)?;
            }
            if found.is_empty() {
                return Err(ResolveError(LookupError::NoAddress).into());
            }
            Ok(Box::new(found.into_iter()) as reqwest::dns::Addrs)
        })
    }
}

/// Reads the value of a secret by its name.
pub type SecretValue = Arc<dyn Fn(&str) -> Result<Secret<String>, ReadSecretError> + Send + Sync>;

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture::Declared;

    #[test]
    fn internal_addresses_are_blocked_in_every_form_unless_listed() {
        let mut declared = Declared::new();
        let allow = json!({"outgoing": {"allow": ["127.0.0.1:9999", "nonsense"]}});
        declared.put(watchkeep_model::Kind::Settings, "default", allow);
        let guard = Guard::of(&declared.state());
        for inside in [
            "127.0.0.1:80",
            "127.8.8.8:9999",
            "169.254.169.254:80",
            "0.0.0.0:80",
            "0.1.2.3:80",
            "255.255.255.255:80",
            "224.0.0.1:80",
            "[::1]:80",
            "[::]:80",
            "[fe80::1]:80",
            "[::ffff:127.0.0.1]:80",
            "[::127.0.0.1]:80",
            "[64:ff9b::7f00:1]:80",
            "[fd00:ec2::254]:80",
        ] {
            let to: SocketAddr = inside.parse().unwrap();
            assert_eq!(guard.check(to), Err(BlockedAddress(to)), "{inside}");
        }
        for outside in ["10.1.2.3:80", "8.8.8.8:443", "[2001:db8::1]:80", "127.0.0.1:9999"] {
            assert_eq!(guard.check(outside.parse().unwrap()), Ok(()), "{outside}");
        }
    }

    #[test]
    fn addresses_of_members_are_refused() {
        let mut guard = Guard::default();
        guard.own.insert("10.0.0.7".parse().unwrap());
        assert!(guard.check("10.0.0.7:8420".parse().unwrap()).is_err());
        assert!(guard.check("[::ffff:10.0.0.7]:8420".parse().unwrap()).is_err());
        assert!(guard.check("10.0.0.8:8420".parse().unwrap()).is_ok());
    }
}
