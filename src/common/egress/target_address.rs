//! Parses the addresses of scrape targets and probes, and says where they lead as far as that is possible without
//! resolving a name. No I/O.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// The host (lower case, without a trailing dot) and the port of `host:port`, a bare host or an HTTP URL; `None` for
/// anything else.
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

/// Whether `host` is a name of the loopback address.
#[must_use]
pub fn is_loopback(host: &str) -> bool {
    host == "localhost"
        || host.ends_with(".localhost")
        || host.starts_with("localhost.")
        || ["ip6-localhost", "ip6-loopback"].contains(&host)
}

/// The IP address, if `host` is one.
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
