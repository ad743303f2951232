//! In an imported configuration, `localhost` is the machine that the old Prometheus ran on.

use std::{net::IpAddr, ops::Range};

/// The position of the host in an address or URL.
fn host_range(address: &str) -> Range<usize> {
    let scheme = address.find("://").map_or(0, |at| at + 3);
    let authority = address[scheme..].split(['/', '?', '#']).next().unwrap_or_default();
    let login = authority.rfind('@').map_or(0, |at| at + 1);
    let host = &authority[login..];
    let end = if host.starts_with('[') { host.find(']').map(|at| at + 1) } else { host.find(':') };
    scheme + login..scheme + login + end.unwrap_or(host.len())
}

/// The host of an address or URL.
pub fn host(address: &str) -> &str {
    &address[host_range(address)]
}

pub(crate) fn is_local(address: &str) -> bool {
    let host = host(address);
    let ip = host.trim_matches(['[', ']']).parse::<IpAddr>();
    host.eq_ignore_ascii_case("localhost")
        || ip.is_ok_and(|ip| ip.is_loopback() || ip.is_unspecified())
        || (host.is_empty()
            && address.strip_prefix(':').is_some_and(|it| it.parse::<u16>().is_ok()))
}

/// The address as the nodes reach it; `None` if it is local and `old_host` is not known. A local `old_host`
/// says that the nodes run on the old machine, so nothing changes.
pub fn relocated(address: &str, old_host: Option<&str>) -> Option<String> {
    let mut address = address.to_owned();
    if is_local(&address) && !is_local(old_host?) {
        address.replace_range(host_range(&address), old_host?);
    }
    Some(address)
}

/// The problem with a local address.
pub(crate) fn advice(address: &str) -> String {
    format!(
        "{} is the machine that the old Prometheus runs on: give its address with `--old-host \
         ADDRESS`",
        host(address)
    )
}

/// A host name or IP address in the form that it has in an address; `None` if it is neither.
#[must_use]
pub fn parse_old_host(text: &str) -> Option<String> {
    let is_name = !text.is_empty()
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-_".contains(&byte));
    match text.trim_matches(['[', ']']).parse() {
        Ok(IpAddr::V6(ip)) => Some(format!("[{ip}]")),
        _ => is_name.then(|| text.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_host_of_a_local_address_is_replaced() {
        for (address, expected) in [
            ("localhost:9100", "old:9100"),
            (":9100", "old:9100"),
            ("[::1]:9100", "old:9100"),
            ("127.0.0.1", "old"),
            ("http://u:p@LOCALHOST:3000/a?to=localhost", "http://u:p@old:3000/a?to=localhost"),
            ("localhost.example:9100", "localhost.example:9100"),
            ("127.example:1", "127.example:1"),
            ("::2", "::2"),
            ("/metrics", "/metrics"),
        ] {
            assert_eq!(relocated(address, Some("old")).unwrap(), expected);
            assert_eq!(relocated(address, None).is_some(), address == expected, "{address}");
            assert_eq!(relocated(address, Some("localhost")).unwrap(), address);
        }
        let hosts = ["10.0.0.5", "fd00::5", "old:9090", "http://old"].map(parse_old_host);
        assert_eq!(hosts, [Some("10.0.0.5".into()), Some("[fd00::5]".into()), None, None]);
    }
}
