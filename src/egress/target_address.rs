//! Addresses as people write them for Prometheus and its probers: where they lead, as far as that can be said
//! before anybody resolves a name. Pure.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// Host in lower case without a last dot, and port, of `host:port`, of a bare host and of an HTTP
/// URL; `None` = something else.
#[must_use]
pub fn parts(address: &str) -> Option<(String, u16)> {
    let lower = address.to_ascii_lowercase();
    let (rest, default) = match lower.split_once("://") {
        Some(("http", rest)) => (rest, 80),
        Some(("https", rest)) => (rest, 443),
        Some(_) => return None,
        None => (lower.as_str(), 0),
    };
    let authority = rest.split(['/', '?', '#']).next()?;
    let (host, port) = match authority.strip_prefix('[') {
        Some(v6) => v6.split_once(']').map(|(host, port)| (host, port.strip_prefix(':')))?,
        None => authority.split_once(':').map_or((authority, None), |(h, p)| (h, Some(p))),
    };
    let port = port.map_or(Some(default), |port| port.parse().ok())?;
    let is_v6 = authority.starts_with('[');
    let plain = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'-' | b'_');
    let good = if is_v6 { host.parse::<Ipv6Addr>().is_ok() } else { host.bytes().all(plain) };
    let host = host.trim_end_matches('.');
    (good && !host.is_empty()).then(|| (host.to_owned(), port))
}

/// Whether a host is called as every machine calls itself.
#[must_use]
pub fn is_loopback(host: &str) -> bool {
    host == "localhost"
        || host.ends_with(".localhost")
        || host.starts_with("localhost.")
        || ["ip6-localhost", "ip6-loopback"].contains(&host)
}

/// A host that is an address.
#[must_use]
pub fn numeric(host: &str) -> Option<IpAddr> {
    let v4 = host.parse::<Ipv4Addr>().map(IpAddr::V4);
    v4.or_else(|_| host.parse::<Ipv6Addr>().map(IpAddr::V6)).ok()
}

/// Whether a host is one that some resolvers read as an address: `127.1`, `2130706433`, `0x7f.1`.
#[must_use]
pub fn ends_in_number(host: &str) -> bool {
    let last = host.rsplit('.').next().unwrap_or_default();
    let hexadecimal = last.strip_prefix("0x");
    last.bytes().all(|byte| byte.is_ascii_digit())
        || hexadecimal.is_some_and(|rest| rest.bytes().all(|byte| byte.is_ascii_hexdigit()))
}
