//! Announces to the local network that an address has moved to this machine, by gratuitous ARP (RFC 5227, section 3)
//! or an unsolicited neighbour advertisement (RFC 4861, section 7.2.6). Otherwise neighbours that have cached it
//! would keep sending to the previous machine.

use super::netlink;
use rustix::net::{
    AddressFamily, SendFlags, SocketFlags, SocketType,
    addr::{SocketAddrArg, SocketAddrLen, SocketAddrOpaque},
    bind, ipproto, sendto, socket_with, sockopt,
};
use std::{
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddrV6},
};

const ETHERNET_ARP: u16 = 0x0806;
const ALL_NODES: Ipv6Addr = Ipv6Addr::new(0xff02, 0, 0, 0, 0, 0, 0, 1);

/// Sends one announcement. An interface that is not Ethernet needs none.
pub(super) fn announce(address: IpAddr, interface: u32) -> io::Result<()> {
    let Some(hardware) = netlink::hardware_address(interface)? else { return Ok(()) };
    match address {
        IpAddr::V4(address) => arp(address, hardware, interface),
        IpAddr::V6(address) => advertise(address, hardware, interface),
    }
}

fn arp(address: Ipv4Addr, hardware: [u8; 6], interface: u32) -> io::Result<()> {
    let socket = socket_with(AddressFamily::PACKET, SocketType::DGRAM, SocketFlags::CLOEXEC, None)?;
    let broadcast = Broadcast::on(interface);
    sendto(&socket, &request(address, hardware), SendFlags::empty(), &broadcast)?;
    Ok(())
}

/// An ARP request for the sender's own address.
fn request(address: Ipv4Addr, hardware: [u8; 6]) -> Vec<u8> {
    let address = address.octets();
    // Ethernet, IPv4, lengths of both addresses, request.
    let head = [0, 1, 8, 0, 6, 4, 0, 1];
    [&head[..], &hardware, &address, &[0; 6], &address].concat()
}

fn advertise(address: Ipv6Addr, hardware: [u8; 6], interface: u32) -> io::Result<()> {
    let socket = socket_with(
        AddressFamily::INET6,
        SocketType::RAW,
        SocketFlags::CLOEXEC,
        Some(ipproto::ICMPV6),
    )?;
    // Receivers discard any other hop limit, since such a packet may have been routed.
    sockopt::set_ipv6_multicast_hops(&socket, 255)?;
    bind(&socket, &SocketAddrV6::new(address, 0, 0, interface))?;
    let to = SocketAddrV6::new(ALL_NODES, 0, 0, interface);
    sendto(&socket, &advertisement(address, hardware), SendFlags::empty(), &to)?;
    Ok(())
}

/// The kernel fills in the checksum.
fn advertisement(address: Ipv6Addr, hardware: [u8; 6]) -> Vec<u8> {
    // Neighbour advertisement with the override flag.
    let head = [136, 0, 0, 0, 0x20, 0, 0, 0];
    [&head[..], &address.octets(), &[2, 1], &hardware].concat()
}

/// The Ethernet broadcast address of one interface.
struct Broadcast(libc::sockaddr_ll);

impl Broadcast {
    fn on(interface: u32) -> Self {
        Self(libc::sockaddr_ll {
            sll_family: AddressFamily::PACKET.as_raw(),
            sll_protocol: ETHERNET_ARP.to_be(),
            sll_ifindex: i32::try_from(interface).unwrap_or_default(),
            sll_hatype: 0,
            sll_pkttype: 0,
            sll_halen: 6,
            sll_addr: [255, 255, 255, 255, 255, 255, 0, 0],
        })
    }
}

#[expect(unsafe_code, reason = "rustix has no type for addresses of this family")]
// SAFETY: the pointer is to a whole `sockaddr_ll`, which outlives the call.
unsafe impl SocketAddrArg for Broadcast {
    unsafe fn with_sockaddr<R>(
        &self,
        f: impl FnOnce(*const SocketAddrOpaque, SocketAddrLen) -> R,
    ) -> R {
        let length = SocketAddrLen::try_from(size_of::<libc::sockaddr_ll>()).unwrap_or_default();
        f((&raw const self.0).cast(), length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_packets_have_the_ip_and_the_hardware_address() {
        let hardware = [2, 0, 0, 0, 0, 7];
        let arp = request(Ipv4Addr::new(10, 0, 0, 10), hardware);
        assert_eq!(arp.len(), 28);
        assert_eq!((&arp[8..14], &arp[14..18]), (&hardware[..], &[10, 0, 0, 10][..]));
        assert_eq!(arp[24..], [10, 0, 0, 10]);
        let packet = advertisement("fd00::10".parse().unwrap(), hardware);
        assert_eq!((packet.len(), &packet[26..]), (32, &hardware[..]));
    }
}
