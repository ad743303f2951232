//! Limits the concurrent connections or handshakes of each source address, so that one cannot take
//! them all. The caller passes the limits.

use std::{
    collections::HashMap,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// Counts permits. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct ConnectionQuota(Arc<Mutex<Counts>>);

#[derive(Debug, Default)]
struct Counts {
    all: usize,
    sources: HashMap<IpAddr, usize>,
}

/// Released when dropped.
#[derive(Debug)]
pub struct Permit {
    counts: Arc<Mutex<Counts>>,
    source: IpAddr,
}

impl ConnectionQuota {
    /// A permit for `from`; `None` if `max_total` are taken, or `max_per_source` by its source.
    #[must_use]
    pub fn take(&self, from: IpAddr, max_total: usize, max_per_source: usize) -> Option<Permit> {
        let source = source(from);
        let mut counts = lock(&self.0);
        let count = counts.sources.get(&source).copied().unwrap_or_default();
        if counts.all >= max_total || count >= max_per_source {
            return None;
        }
        counts.all += 1;
        counts.sources.insert(source, count + 1);
        Some(Permit { counts: Arc::clone(&self.0), source })
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let mut counts = lock(&self.counts);
        counts.all -= 1;
        if let Some(count) = counts.sources.get_mut(&self.source) {
            *count -= 1;
            if *count == 0 {
                counts.sources.remove(&self.source);
            }
        }
    }
}

fn lock(counts: &Mutex<Counts>) -> MutexGuard<'_, Counts> {
    counts.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The source of an address. An IPv6 client controls its whole /64, so that counts as one.
fn source(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(Ipv6Addr::LOCALHOST) => IpAddr::V4(Ipv4Addr::LOCALHOST),
        IpAddr::V6(v6) => IpAddr::V6(Ipv6Addr::from_bits(v6.to_bits() >> 64 << 64)),
        v4 @ IpAddr::V4(_) => v4,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn take(quota: &ConnectionQuota, from: &str, times: usize) -> Vec<Permit> {
        (0..times).filter_map(|_| quota.take(from.parse().unwrap(), 4, 2)).collect()
    }

    #[test]
    fn one_source_does_not_take_what_others_need_and_gives_back_what_it_had() {
        let quota = ConnectionQuota::default();
        let first = take(&quota, "10.0.0.1", 5);
        assert_eq!(first.len(), 2);
        assert_eq!(take(&quota, "::ffff:10.0.0.1", 1).len(), 0, "the same address");
        assert_eq!(take(&quota, "10.0.0.2", 1).len(), 1);
        drop(first);
        assert!(lock(&quota.0).sources.is_empty(), "nobody is remembered");
        let _held = [take(&quota, "10.0.0.1", 5), take(&quota, "10.0.0.2", 5)];
        assert_eq!(take(&quota, "10.0.0.3", 1).len(), 0, "all are taken");
    }

    #[test]
    fn a_network_of_ipv6_is_one_source() {
        let quota = ConnectionQuota::default();
        let _held = take(&quota, "2001:db8::1", 2);
        assert_eq!(take(&quota, "2001:db8::ffff:1", 1).len(), 0);
        assert_eq!(take(&quota, "2001:db8:0:1::1", 1).len(), 1);
    }
}
