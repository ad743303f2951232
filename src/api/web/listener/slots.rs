//! Connection quotas of the public port. No source can take all connections, and some are reserved for loopback, so
//! that health checks always get through.

use crate::proxies::Proxies;
use std::net::IpAddr;
use watchkeep_base::connection_quota::{ConnectionQuota, Permit};

/// How many connections there may be at the same time.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// In total.
    pub all: usize,
    /// The part of `all` that is reserved for loopback.
    pub spare: usize,
    /// The most connections from one source: an IPv4 address or an IPv6 /64. Trusted proxies are exempt.
    pub source: usize,
    /// The most from loopback, where local proxies and health checks come from.
    pub loopback: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self { all: 4096, spare: 64, source: 256, loopback: 2048 }
    }
}

/// Grants connections within the limits.
pub(super) struct Slots {
    limits: Limits,
    proxies: Proxies,
    quota: ConnectionQuota,
}

impl Slots {
    pub(super) fn new(limits: Limits, proxies: Proxies) -> Self {
        Self { limits, proxies, quota: ConnectionQuota::default() }
    }

    /// A permit for a connection from this address; `None` if the source or the port is at its limit.
    pub(super) fn take(&self, from: IpAddr) -> Option<Permit> {
        let limits = &self.limits;
        let open = limits.all - limits.spare;
        let (all, own) = match from.to_canonical() {
            address if address.is_loopback() => (limits.all, limits.loopback),
            address if self.proxies.contains(address) => (open, open),
            _ => (open, limits.source),
        };
        self.quota.take(from, all, own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_has_a_reserve_and_a_proxy_has_no_quota_of_its_own() {
        let limits = Limits { all: 6, spare: 2, source: 2, loopback: 3 };
        let slots = Slots::new(limits, Proxies::parse(&["10.9.0.0/16"]).unwrap());
        let take = |from: &str, times: usize| -> Vec<Permit> {
            (0..times).filter_map(|_| slots.take(from.parse().unwrap())).collect()
        };
        assert_eq!(take("10.0.0.1", 10).len(), 2);
        let proxied = take("10.9.1.1", 10);
        assert_eq!(proxied.len(), 4);
        assert_eq!(take("10.0.0.1", 1).len(), 0);
        let own = take("127.0.0.1", 10);
        assert_eq!(own.len(), 2);
        drop(proxied);
        assert_eq!(take("::1", 10).len(), 1, "not all of them");
    }
}
