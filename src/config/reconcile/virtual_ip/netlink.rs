//! Addresses of network interfaces, by `rtnetlink(7)`. The calls block, but only on the kernel.

use ipnet::IpNet;
use netlink_packet_core::{
    DecodeError, Emitable as _, NLM_F_ACK, NLM_F_CREATE, NLM_F_DUMP, NLM_F_REPLACE, NLM_F_REQUEST,
    NetlinkDeserializable, NetlinkHeader, NetlinkMessage, NetlinkPayload, NlasIterator,
};
use netlink_packet_route::{
    RouteNetlinkMessage,
    address::{AddressAttribute, AddressFlags, AddressHeaderFlags, AddressMessage, CacheInfo},
    link::{LinkHeader, LinkMessage},
};
use rustix::net::{
    AddressFamily, RecvFlags, SendFlags, SocketFlags, SocketType, netlink::SocketAddrNetlink, recv,
    sendto, socket_with,
};
use std::{io, net::IpAddr};

/// Who added an address to this machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AddedBy {
    /// It has the flags that [`add_address`] sets.
    Us,
    /// Something else, which relies on it.
    Others,
}

/// Adds `network`'s address to an interface for `seconds`, at least one, after which the kernel removes it. If the
/// interface has it already, its lifetime starts again.
pub(super) fn add_address(network: IpNet, interface: u32, seconds: u32) -> io::Result<()> {
    let mut message = address(network, interface);
    // The preferred lifetime stays 0, so that outgoing connections never use it as their source.
    let mut lifetimes = CacheInfo::default();
    lifetimes.ifa_valid = seconds.max(1);
    message.attributes.push(AddressAttribute::CacheInfo(lifetimes));
    // Duplicate address detection would only find the previous holder.
    message.attributes.push(AddressAttribute::Flags(AddressFlags::Nodad));
    let message = RouteNetlinkMessage::NewAddress(message);
    request::<RouteNetlinkMessage>(message, NLM_F_ACK | NLM_F_REPLACE | NLM_F_CREATE).map(drop)
}

/// Succeeds also if the interface does not have the address.
pub(super) fn remove_address(network: IpNet, interface: u32) -> io::Result<()> {
    let message = RouteNetlinkMessage::DelAddress(address(network, interface));
    match request::<RouteNetlinkMessage>(message, NLM_F_ACK) {
        Err(error) if error.kind() == io::ErrorKind::AddrNotAvailable => Ok(()),
        done => done.map(drop),
    }
}

/// The interface's Ethernet address; `None` if it is not an Ethernet interface.
pub(super) fn hardware_address(interface: u32) -> io::Result<Option<[u8; 6]>> {
    let mut link = LinkMessage::default();
    link.header.index = interface;
    let links = request::<HardwareAddress>(RouteNetlinkMessage::GetLink(link), NLM_F_ACK)?;
    Ok(links.first().and_then(|link| link.0))
}

/// The one attribute of a link that is needed. `LinkMessage` fails as a whole if any of the others, which grow with
/// the kernel, cannot be parsed.
struct HardwareAddress(Option<[u8; 6]>);

impl NetlinkDeserializable for HardwareAddress {
    type Error = DecodeError;

    fn deserialize(_: &NetlinkHeader, payload: &[u8]) -> Result<Self, DecodeError> {
        const IFLA_ADDRESS: u16 = 1;
        let attributes = payload.get(LinkHeader::default().buffer_len()..).unwrap_or_default();
        let mut attributes = NlasIterator::new(attributes).map_while(Result::ok);
        let found = attributes.find(|attribute| attribute.kind() == IFLA_ADDRESS);
        Ok(Self(found.and_then(|attribute| attribute.value().try_into().ok())))
    }
}

/// All addresses of this machine.
pub(super) fn addresses() -> io::Result<Vec<(IpAddr, AddedBy)>> {
    let messages = request(RouteNetlinkMessage::GetAddress(AddressMessage::default()), NLM_F_DUMP)?;
    let listed = messages.into_iter().filter_map(|message| match message {
        RouteNetlinkMessage::NewAddress(message) => local_address(&message),
        _ => None,
    });
    Ok(listed.collect())
}

fn local_address(message: &AddressMessage) -> Option<(IpAddr, AddedBy)> {
    let mut found = None;
    for attribute in &message.attributes {
        match attribute {
            AddressAttribute::Local(address) => found = Some(*address),
            // On a point-to-point link, which has both, this is the other end.
            AddressAttribute::Address(address) => found = found.or(Some(*address)),
            _ => {}
        }
    }
    let flags = message.header.flags;
    let is_ours = flags.contains(AddressHeaderFlags::Deprecated)
        && !flags.contains(AddressHeaderFlags::Permanent);
    Some((found?, if is_ours { AddedBy::Us } else { AddedBy::Others }))
}

fn address(network: IpNet, interface: u32) -> AddressMessage {
    let mut message = AddressMessage::default();
    message.header.family = match network {
        IpNet::V4(_) => netlink_packet_route::AddressFamily::Inet,
        IpNet::V6(_) => netlink_packet_route::AddressFamily::Inet6,
    };
    message.header.prefix_len = network.prefix_len();
    message.header.index = interface;
    message.attributes =
        vec![AddressAttribute::Local(network.addr()), AddressAttribute::Address(network.addr())];
    message
}

/// Sends a request and collects the responses. `flags` has `NLM_F_ACK` or `NLM_F_DUMP`, which make the kernel mark
/// their end.
fn request<T: NetlinkDeserializable>(
    message: RouteNetlinkMessage,
    flags: u16,
) -> io::Result<Vec<T>> {
    let mut message = NetlinkMessage::from(message);
    message.header.flags = NLM_F_REQUEST | flags;
    message.finalize();
    let mut bytes = vec![0; message.buffer_len()];
    message.serialize(&mut bytes);
    // The default protocol is `NETLINK_ROUTE`.
    let socket = socket_with(AddressFamily::NETLINK, SocketType::RAW, SocketFlags::CLOEXEC, None)?;
    sendto(&socket, &bytes, SendFlags::empty(), &SocketAddrNetlink::new(0, 0))?;

    let mut responses = Vec::new();
    let mut buffer = vec![0; 32 << 10];
    loop {
        let (length, _) = recv(&socket, &mut buffer[..], RecvFlags::empty())?;
        let mut rest = &buffer[..length];
        while !rest.is_empty() {
            let response = NetlinkMessage::<T>::deserialize(rest)
                .map_err(|error| io::Error::other(error.to_string()))?;
            let length = (response.header.length as usize).next_multiple_of(4);
            rest = rest.get(length..).unwrap_or_default();
            match response.payload {
                NetlinkPayload::InnerMessage(response) => responses.push(response),
                NetlinkPayload::Error(error) if error.code.is_some() => return Err(error.to_io()),
                _ => return Ok(responses),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn our_addresses_are_deprecated_and_not_permanent() {
        use AddressHeaderFlags as Flags;
        for (network, flags, added_by) in [
            ("10.0.0.1/24", Flags::Permanent, AddedBy::Others),
            ("10.0.0.2/24", Flags::Permanent | Flags::Deprecated, AddedBy::Others),
            ("10.0.0.3/24", Flags::empty(), AddedBy::Others),
            ("fd00::10/64", Flags::Deprecated, AddedBy::Us),
        ] {
            let network: IpNet = network.parse().unwrap();
            let mut message = address(network, 3);
            message.header.flags = flags;
            assert_eq!(local_address(&message), Some((network.addr(), added_by)));
        }
    }

    #[test]
    fn the_kernel_lists_loopback() {
        assert!(addresses().unwrap().contains(&([127, 0, 0, 1].into(), AddedBy::Others)));
        // Linux gives it number 1 in each network, and six zeros.
        assert_eq!(hardware_address(1).unwrap(), Some([0; 6]));
    }

    #[test]
    fn an_error_of_the_kernel_is_returned() {
        let error = hardware_address(i32::MAX.cast_unsigned()).unwrap_err();
        assert_eq!(error.raw_os_error(), Some(rustix::io::Errno::NODEV.raw_os_error()));
    }
}
