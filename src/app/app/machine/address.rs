//! Addresses of this machine at which others may reach it, the most likely first: the interface of
//! the default route, then physical network cards, then the rest (container bridges,
//! tunnels). Read from the kernel's own tables; nothing is sent and no name is looked up.

use rustls::pki_types::DnsName;
use std::{
    collections::BTreeMap,
    fs,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
    path::Path,
};
use watchkeep_peer::resolve::Endpoint;

/// The addresses that accept connections while this node listens on `listen`. Empty on a machine
/// without a network.
#[must_use]
pub fn candidates(listen: IpAddr) -> Vec<IpAddr> {
    let read = |name: &str| fs::read_to_string(Path::new("/proc/net").join(name));
    let [trie, route, inet6] =
        ["fib_trie", "route", "if_inet6"].map(|name| read(name).unwrap_or_default());
    let is_card = |device: &str| Path::new("/sys/class/net").join(device).join("device").exists();
    let mut found = ranked_v4(&trie, &route, &is_card);
    if listen.is_ipv6() {
        found.extend(ranked_v6(&inet6, &is_card));
    }
    found
}

/// The wildcard address for a machine that has these peers or own addresses, as they were configured. That of IPv6
/// accepts IPv4 too, but cannot be bound where IPv6 is switched off.
#[must_use]
pub fn default_listen<'a>(known: impl IntoIterator<Item = &'a str>) -> IpAddr {
    let any_v6 = IpAddr::V6(Ipv6Addr::UNSPECIFIED);
    let is_v6 = |text| Endpoint::parse(text, 1).is_ok_and(|it| it.host.contains(':'));
    let needs_v6 =
        known.into_iter().any(is_v6) || candidates(any_v6).first().is_some_and(IpAddr::is_ipv6);
    if needs_v6 { any_v6 } else { Ipv4Addr::UNSPECIFIED.into() }
}

/// The names under which people may reach this machine: its host name, also without its domain.
#[must_use]
pub fn host_names() -> Vec<String> {
    let full = rustix::system::uname().nodename().to_string_lossy().to_ascii_lowercase();
    let names = [full.split('.').next().unwrap_or_default(), &full];
    names.into_iter().filter(|it| DnsName::try_from(*it).is_ok()).map(str::to_owned).collect()
}

/// A route as `/proc/net/route` has it.
struct Route {
    device: String,
    net: u32,
    mask: u32,
    gateway: u32,
    metric: u32,
}

fn routes(text: &str) -> Vec<Route> {
    let parse = |line: &str| {
        let fields: Vec<&str> = line.split_whitespace().collect();
        // In the byte order of the machine.
        let address = |n: usize| Some(u32::from_str_radix(fields.get(n)?, 16).ok()?.swap_bytes());
        Some(Route {
            device: (*fields.first()?).to_owned(),
            net: address(1)?,
            gateway: address(2)?,
            metric: fields.get(6)?.parse().ok()?,
            mask: address(7)?,
        })
    };
    text.lines().skip(1).filter_map(parse).collect()
}

fn ranked_v4(trie: &str, route: &str, is_card: &dyn Fn(&str) -> bool) -> Vec<IpAddr> {
    let routes = routes(route);
    let default = routes.iter().filter(|route| route.mask == 0).min_by_key(|route| route.metric);
    let rank = |address: &Ipv4Addr| {
        let bits = u32::from(*address);
        let connected = routes.iter().filter(|route| route.gateway == 0 && route.mask != 0);
        let own = connected.filter(|route| bits & route.mask == route.net).max_by_key(|r| r.mask);
        match (own, default) {
            (Some(own), Some(to)) if own.device == to.device => {
                // Among several on that card, prefer the one in the gateway's subnet.
                u8::from(to.gateway & own.mask != own.net)
            }
            (Some(own), _) if is_card(&own.device) => 2,
            (None, _) => 3,
            (Some(_), _) => 4,
        }
    };
    let mut found = local_v4(trie);
    found.sort_by_key(|address| (rank(address), *address));
    found.into_iter().map(IpAddr::V4).collect()
}

/// The lines before `/32 host LOCAL` name the machine's own addresses.
fn local_v4(trie: &str) -> Vec<Ipv4Addr> {
    let mut found = BTreeMap::new();
    let mut last = None;
    for line in trie.lines().map(str::trim) {
        if let Some(address) = line.strip_prefix("|-- ") {
            last = address.parse::<Ipv4Addr>().ok();
        } else if line.starts_with("/32 host LOCAL")
            && let Some(address) = last
            && !address.is_loopback()
            && !address.is_link_local()
        {
            found.insert(address, ());
        }
    }
    found.into_keys().collect()
}

fn ranked_v6(inet6: &str, is_card: &dyn Fn(&str) -> bool) -> Vec<IpAddr> {
    let parse = |line: &str| {
        let fields: Vec<&str> = line.split_whitespace().collect();
        let [address, _, _, scope, flags, device] = fields[..] else { return None };
        // Global scope, and neither temporary (privacy extensions) nor a possible duplicate.
        let usable = scope == "00" && u8::from_str_radix(flags, 16).ok()? & 0x49 == 0;
        let address = Ipv6Addr::from(u128::from_str_radix(address, 16).ok()?);
        usable.then(|| (!is_card(device), address))
    };
    let mut found: Vec<_> = inet6.lines().filter_map(parse).collect();
    found.sort();
    found.into_iter().map(|(_, address)| IpAddr::V6(address)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The kernel's format, without the irrelevant lines.
    fn trie(addresses: &[&str]) -> String {
        let one = |address: &&str| format!("     |-- {address}\n        /32 host LOCAL\n");
        format!(
            "Local:\n  +-- 0.0.0.0/0 3 0 5\n     |-- 10.0.0.0\n        /24 link UNICAST\n{}",
            addresses.iter().map(one).collect::<String>()
        )
    }

    fn texts(found: &[IpAddr]) -> Vec<String> {
        found.iter().map(ToString::to_string).collect()
    }

    const HEAD: &str = "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT\n";
    /// 172.17.0.0/16, 192.168.7.0/24 and 10.0.0.0/24, all connected.
    const NETS: &str = "docker0 000011AC 00000000 0001 0 0 0 0000FFFF 0 0 0\n\
                        eth1 0007A8C0 00000000 0001 0 0 0 00FFFFFF 0 0 0\n\
                        eth0 0000000A 00000000 0001 0 0 0 00FFFFFF 0 0 0\n";
    const THREE: [&str; 4] = ["127.0.0.1", "10.0.0.5", "172.17.0.1", "192.168.7.5"];

    #[test]
    fn the_address_towards_the_default_gateway_comes_first() {
        let default = "eth1 00000000 0107A8C0 0003 0 0 100 00000000 0 0 0\n";
        let found =
            ranked_v4(&trie(&THREE), &format!("{HEAD}{default}{NETS}"), &|d| d != "docker0");
        assert_eq!(texts(&found), ["192.168.7.5", "10.0.0.5", "172.17.0.1"]);
    }

    #[test]
    fn without_a_gateway_real_cards_come_before_bridges() {
        let found = ranked_v4(&trie(&THREE), &format!("{HEAD}{NETS}"), &|d| d != "docker0");
        assert_eq!(texts(&found), ["10.0.0.5", "192.168.7.5", "172.17.0.1"]);
    }

    #[test]
    fn a_machine_that_is_connected_to_nothing_has_none() {
        assert!(ranked_v4(&trie(&["127.0.0.1", "169.254.3.4"]), HEAD, &|_| true).is_empty());
        assert!(ranked_v4("", "", &|_| true).is_empty());
    }

    #[test]
    fn only_lasting_global_addresses_of_ipv6_count() {
        let text = "fe8000000000000000fc00fffe000001 04 40 20 80     eth0\n\
                    20010db8000000000000000000000009 04 40 00 01     eth0\n\
                    20010db8000000000000000000000002 04 40 00 80     eth0\n\
                    00000000000000000000000000000001 01 80 10 80       lo\n";
        assert_eq!(texts(&ranked_v6(text, &|_| true)), ["2001:db8::2"]);
    }
}
