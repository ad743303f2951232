//! The addresses of the other members, and which of them are unreachable.
//!
//! An address that a member announces on an authenticated connection overrides the one in its row. Otherwise a member
//! that has moved could never update its row, since the leader would not find it. A member that is at neither address
//! is searched for at those in `--cluster`, because all machines may have moved at once. Whoever responds there is
//! authenticated by certificate, as always.
//!
//! A new address counts only once the old one has been silent for a while. If the old one calls again meanwhile, two
//! machines have the node's disk, and the new one is refused.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{PoisonError, RwLock},
    time::{Duration, Instant},
};
use watchkeep_model::{NodeId, cluster::Member};

/// How long each address is tried during a search; longer than the dial timeout.
const TIME_PER_ADDRESS: Duration = Duration::from_secs(3);

/// Longer than two heartbeats of a node's status.
const MOVE_AFTER: Duration = Duration::from_secs(7);
/// Requests of a process that has just ended may still arrive for this long.
const IN_FLIGHT: Duration = Duration::from_secs(1);

/// What follows from the address that a member announces.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AddressVerdict {
    Known,
    Moved,
    /// The member may still be alive at its known address.
    Undecided,
    /// The member is alive at this other address.
    Copy(SocketAddr),
}

/// A machine that was refused as a copy of a member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefusedCopy {
    pub node: NodeId,
    pub address: SocketAddr,
    pub at: Instant,
}

/// A member that we cannot connect to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnreachablePeer {
    pub node: NodeId,
    /// Its known address.
    pub address: SocketAddr,
    /// Since when it has been unreachable without interruption.
    pub since: Instant,
    /// For people.
    pub reason: String,
    /// When the current round through the listed addresses began.
    round: Instant,
}

#[derive(Default)]
struct Addresses {
    rows: BTreeMap<NodeId, SocketAddr>,
    announced: BTreeMap<NodeId, SocketAddr>,
    fallbacks: Vec<SocketAddr>,
    unreachable: BTreeMap<NodeId, UnreachablePeer>,
    /// When each member last called from its known address.
    heard: BTreeMap<NodeId, Instant>,
    /// Another address that a member announces, and since when.
    claims: BTreeMap<NodeId, (SocketAddr, Instant)>,
    copies: BTreeMap<NodeId, RefusedCopy>,
}

impl Addresses {
    fn known(&self, node: NodeId) -> Option<SocketAddr> {
        self.announced.get(&node).or_else(|| self.rows.get(&node)).copied()
    }

    /// The address to try at the time `after` into a round; `None` once the round is over. Followers rarely call each
    /// other, so an old failure means little: only a new one at the known address starts another round.
    fn address_to_try(&self, known: SocketAddr, after: Duration) -> Option<SocketAddr> {
        let is_taken = |address: SocketAddr| {
            let mut reachable =
                self.rows.keys().filter(|node| !self.unreachable.contains_key(node));
            reachable.any(|node| self.known(*node) == Some(address))
        };
        let others = self.fallbacks.iter().copied().filter(|it| *it != known && !is_taken(*it));
        let index = usize::try_from(after.as_secs() / TIME_PER_ADDRESS.as_secs()).ok()?;
        [known].into_iter().chain(others).nth(index)
    }
}

/// The address book of one node.
#[derive(Default)]
pub(super) struct AddressBook(RwLock<Addresses>);

impl AddressBook {
    /// Loads the member rows, and forgets nodes that have none.
    pub(super) fn set(&self, members: &BTreeMap<NodeId, Member>) {
        let at = |member: &Member| SocketAddr::new(member.address, member.ports.peer);
        let mut book = self.write();
        book.rows = members.values().map(|member| (member.id, at(member))).collect();
        book.announced.retain(|node, _| members.contains_key(node));
        book.unreachable.retain(|node, _| members.contains_key(node));
    }

    /// Sets the further addresses at which to search for members.
    pub(super) fn set_fallbacks(&self, addresses: Vec<SocketAddr>) {
        self.write().fallbacks = addresses;
    }

    /// Records the address that a member announces at `now`.
    pub(super) fn announce(
        &self,
        node: NodeId,
        address: SocketAddr,
        now: Instant,
    ) -> AddressVerdict {
        let mut book = self.write();
        let Some(known) = book.known(node).filter(|known| *known != address) else {
            book.heard.insert(node, now);
            return AddressVerdict::Known;
        };
        // A claim that was left undecided long ago says nothing about this one.
        let claim = book
            .claims
            .get(&node)
            .filter(|(of, since)| *of == address && now - *since < 2 * MOVE_AFTER);
        let since = claim.map_or(now, |(_, since)| *since);
        book.claims.insert(node, (address, since));
        let heard = book.heard.get(&node).copied();
        if heard.is_some_and(|at| at > since + IN_FLIGHT) {
            book.copies.insert(node, RefusedCopy { node, address, at: now });
            return AddressVerdict::Copy(known);
        }
        if now - heard.unwrap_or(since) < MOVE_AFTER {
            return AddressVerdict::Undecided;
        }
        book.claims.remove(&node);
        book.unreachable.remove(&node);
        book.announced.insert(node, address);
        book.heard.insert(node, now);
        AddressVerdict::Moved
    }

    /// The verdict on a caller that has this node's own id.
    pub(super) fn announce_own(&self, me: NodeId, address: SocketAddr) -> AddressVerdict {
        let mut book = self.write();
        let Some(own) = book.known(me).filter(|own| *own != address) else {
            return AddressVerdict::Known;
        };
        book.copies.insert(me, RefusedCopy { node: me, address, at: Instant::now() });
        AddressVerdict::Copy(own)
    }

    pub(super) fn copies(&self) -> Vec<RefusedCopy> {
        self.read().copies.values().cloned().collect()
    }

    /// Records this node's address, so that other members can be searched for at its old one.
    pub(super) fn set_own(&self, me: NodeId, address: SocketAddr) {
        self.write().announced.insert(me, address);
    }

    /// The address to dial now.
    pub(super) fn of(&self, node: NodeId) -> Option<SocketAddr> {
        let book = self.read();
        let known = book.known(node)?;
        let unreachable = book.unreachable.get(&node);
        Some(
            unreachable
                .and_then(|it| book.address_to_try(known, it.round.elapsed()))
                .unwrap_or(known),
        )
    }

    /// It responded at this address.
    pub(super) fn mark_reachable(&self, node: NodeId, address: SocketAddr) {
        if self.read().unreachable.contains_key(&node) {
            let mut book = self.write();
            book.unreachable.remove(&node);
            if book.known(node).is_some_and(|known| known != address) {
                book.announced.insert(node, address);
            }
        }
    }

    /// Connecting to it at this address failed.
    pub(super) fn mark_unreachable(&self, node: NodeId, address: SocketAddr, reason: &str) {
        let mut book = self.write();
        let Some(known) = book.known(node) else { return };
        let round = book.unreachable.get(&node).map(|it| it.round);
        let round = round
            .filter(|it| address != known || book.address_to_try(known, it.elapsed()).is_some());
        let entry = book.unreachable.entry(node).or_insert_with(|| UnreachablePeer {
            node,
            address: known,
            since: Instant::now(),
            reason: reason.to_owned(),
            round: Instant::now(),
        });
        entry.round = round.unwrap_or_else(Instant::now);
        if address == known && entry.reason != reason {
            reason.clone_into(&mut entry.reason);
        }
    }

    pub(super) fn unreachable(&self) -> Vec<UnreachablePeer> {
        self.read().unreachable.values().cloned().collect()
    }

    fn read(&self) -> std::sync::RwLockReadGuard<'_, Addresses> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> std::sync::RwLockWriteGuard<'_, Addresses> {
        self.0.write().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::member;

    fn at(text: &str) -> SocketAddr {
        text.parse().unwrap()
    }

    fn book() -> AddressBook {
        let book = AddressBook::default();
        book.set(&BTreeMap::from([(NodeId(1), member(1, at("10.0.0.1:8421")))]));
        book
    }

    #[test]
    fn an_announced_address_overrides_the_row_until_the_member_leaves() {
        let book = book();
        let node = NodeId(1);
        let start = Instant::now();
        let announce = |node, address, second| {
            book.announce(node, at(address), start + Duration::from_secs(second))
        };
        assert_eq!(announce(node, "10.0.0.1:8421", 0), AddressVerdict::Known);
        assert_eq!(announce(NodeId(2), "10.0.0.1:8421", 0), AddressVerdict::Known, "no member");
        assert_eq!(announce(node, "10.0.0.9:8421", 6), AddressVerdict::Undecided);
        assert_eq!(announce(node, "10.0.0.9:8421", 7), AddressVerdict::Moved);
        book.set(&BTreeMap::from([(node, member(1, at("10.0.0.1:8421")))]));
        assert_eq!(book.of(node), Some(at("10.0.0.9:8421")));
        book.set(&BTreeMap::new());
        assert_eq!(book.of(node), None);
    }

    #[test]
    fn a_second_address_is_a_copy_if_the_first_calls_again() {
        let book = book();
        let start = Instant::now();
        let announce = |address, second| {
            book.announce(NodeId(1), at(address), start + Duration::from_secs(second))
        };
        let original = "10.0.0.1:8421";
        let copy = "10.0.0.9:8421";
        assert_eq!(announce(copy, 0), AddressVerdict::Undecided, "this node has only just started");
        announce(original, 1);
        assert_eq!(announce(copy, 2), AddressVerdict::Undecided, "that call may have been late");
        announce(original, 3);
        assert_eq!(announce(copy, 4), AddressVerdict::Copy(at(original)));
        assert_eq!((book.of(NodeId(1)), book.copies()[0].address), (Some(at(original)), at(copy)));
        assert_eq!(announce(copy, 600), AddressVerdict::Moved, "the original is gone");
    }

    #[test]
    fn a_moved_member_is_searched_for_at_every_listed_address() {
        let book = book();
        let node = NodeId(1);
        let row = at("10.0.0.1:8421");
        book.set_fallbacks(vec![at("10.1.0.1:8421"), row, at("10.1.0.2:8421")]);
        let sequence =
            |book: &Addresses| [0, 1, 2, 3].map(|n| book.address_to_try(row, TIME_PER_ADDRESS * n));
        let expected = [Some(row), Some(at("10.1.0.1:8421")), Some(at("10.1.0.2:8421")), None];
        assert_eq!(sequence(&book.read()), expected);
        book.mark_unreachable(node, row, "refused");
        assert_eq!(book.unreachable()[0].reason, "refused");
        book.mark_reachable(node, at("10.1.0.2:8421"));
        assert_eq!(book.of(node), Some(at("10.1.0.2:8421")));
        assert!(book.unreachable().is_empty());
    }

    #[test]
    fn a_member_that_was_down_is_not_called_at_the_address_of_another() {
        let rows = ["10.0.0.1:8421", "10.0.0.2:8421", "10.0.0.3:8421"].map(at);
        let book = AddressBook::default();
        let node = NodeId(1);
        book.set(&(1..).zip(rows).map(|(id, row)| (NodeId(id), member(id, row))).collect());
        book.set_fallbacks(rows.into());
        let after = |n_addresses| {
            let round = Instant::now().checked_sub(TIME_PER_ADDRESS * n_addresses).unwrap();
            book.write().unreachable.get_mut(&node).unwrap().round = round;
            book.of(node).unwrap()
        };
        book.mark_unreachable(node, rows[0], "refused");
        assert_eq!([1, 2].map(after), [rows[0]; 2]);

        // It may have moved to this node's old address.
        book.set_own(NodeId(3), at("10.1.0.3:8421"));
        assert_eq!([1, 2, 3].map(after), [rows[2], rows[0], rows[0]]);
        book.mark_unreachable(node, rows[0], "refused");
        assert!(book.unreachable()[0].round.elapsed() < TIME_PER_ADDRESS * 3, "a new round");
    }
}
