//! Finds the network interface to put the virtual address on.

use ipnet::{IpNet, Ipv4Net, Ipv6Net};
use rustix::net::{AddressFamily, SocketType, netdevice::name_to_index, socket};
use std::{
    cmp::Reverse,
    fs,
    net::{Ipv4Addr, Ipv6Addr},
};

/// The index of the interface `named`, or else of the one that is in `network`. The error is for the operator.
pub(super) fn find(network: IpNet, named: Option<&str>) -> Result<u32, String> {
    let read = |file: &str| fs::read_to_string(file).unwrap_or_default();
    let found = || match network {
        IpNet::V4(network) => in_routes(&read("/proc/net/route"), network),
        IpNet::V6(network) => in_addresses(&read("/proc/net/if_inet6"), network),
    };
    let name = named.map(str::to_owned).or_else(found).ok_or_else(|| {
        format!(
            "no network interface of this node is in the network of {network}: name one with \
             `interface` in settings.virtual_ip"
        )
    })?;
    let socket = socket(AddressFamily::INET, SocketType::DGRAM, None);
    let index = socket.and_then(|socket| name_to_index(socket, &name));
    index.map_err(|error| {
        format!(
            "the network interface {name} for the address {network} is not on this node: {error}"
        )
    })
}

/// The interface with a direct route to this network; of several, the one that the kernel would choose.
/// `text` is `/proc/net/route`, whose numbers are in the machine's byte order.
fn in_routes(text: &str, wanted: Ipv4Net) -> Option<String> {
    let route = |line: &str| {
        let fields: Vec<&str> = line.split_whitespace().collect();
        let metric: u32 = fields.get(6)?.parse().ok()?;
        let address = |n: usize| {
            let raw = u32::from_str_radix(fields.get(n)?, 16).ok()?;
            Some(Ipv4Addr::from(raw.to_ne_bytes()))
        };
        let network = Ipv4Net::with_netmask(address(1)?, address(7)?).ok()?;
        let is_direct = address(2)?.is_unspecified() && network.prefix_len() > 0;
        let matches = is_direct && network.contains(&wanted.addr());
        matches.then(|| (Reverse(network.prefix_len()), metric, (*fields[0]).to_owned()))
    };
    text.lines().skip(1).filter_map(route).min().map(|(_, _, name)| name)
}

/// The interface with another address of this network.
fn in_addresses(text: &str, wanted: Ipv6Net) -> Option<String> {
    let address = |line: &str| {
        let fields: Vec<&str> = line.split_whitespace().collect();
        let address = Ipv6Addr::from(u128::from_str_radix(fields.first()?, 16).ok()?);
        let is_other = address != wanted.addr() && wanted.contains(&address);
        is_other.then(|| fields.last().map(|name| (*name).to_owned()))?
    };
    text.lines().find_map(address)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_belongs_to_the_interface_of_its_network() {
        let hex = |address: [u8; 4]| format!("{:08X}", u32::from_ne_bytes(address));
        let none = hex([0; 4]);
        let all = hex([255, 255, 255, 0]);
        let wide = hex([255, 248, 0, 0]);
        let tunnelled = hex([10, 0, 0, 0]);
        let own = hex([10, 1, 2, 0]);
        let routes = format!(
            "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\n\
             eth0\t{none}\t{}\t0003\t0\t0\t0\t{none}\n\
             tun0\t{tunnelled}\t{none}\t0001\t0\t0\t0\t{wide}\n\
             wlan0\t{own}\t{none}\t0001\t0\t0\t600\t{all}\n\
             eth1\t{own}\t{none}\t0001\t0\t0\t100\t{all}\n",
            hex([10, 1, 0, 1]),
        );
        let found = |address: &str| in_routes(&routes, address.parse().unwrap());
        assert_eq!(found("10.1.2.10/24").as_deref(), Some("eth1"));
        assert_eq!(found("10.2.0.10/24").as_deref(), Some("tun0"), "nothing is nearer");
        assert_eq!(found("10.9.0.10/24"), None, "behind a router");
        let addresses = "fd000000000000000000000000000001 02 40 00 80     eth1\n";
        let found = |address: &str| in_addresses(addresses, address.parse().unwrap());
        assert_eq!(found("fd00::10/64").as_deref(), Some("eth1"));
        assert_eq!(found("fd00::1/64"), None, "its own");
    }
}
