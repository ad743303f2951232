//! Where the other members are, and which of them cannot be reached.
//!
//! An address that a member says of itself, on a connection that proves who it is, counts before the
//! one in its row: a member that has moved could otherwise never change its row, since the leader
//! does not find it. One that is at neither place is looked for at those that `--cluster` lists: all
//! machines may have moved at once. Who answers there is proven by certificate, as always.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{PoisonError, RwLock},
    time::{Duration, Instant},
};
use watchkeep_model::{NodeId, cluster::Member};

/// For so long a member is looked for at one place; longer than it takes to give up a dial.
const TURN: Duration = Duration::from_secs(3);

/// A member that no connection comes to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnreachablePeer {
    pub node: NodeId,
    /// Where it should be.
    pub address: SocketAddr,
    /// Since when without a break.
    pub since: Instant,
    /// Why not, in words.
    pub reason: String,
    /// When the current round through the listed addresses began.
    round: Instant,
}

#[derive(Default)]
struct Pages {
    rows: BTreeMap<NodeId, SocketAddr>,
    said: BTreeMap<NodeId, SocketAddr>,
    listed: Vec<SocketAddr>,
    unreached: BTreeMap<NodeId, UnreachablePeer>,
}

impl Pages {
    fn known(&self, node: NodeId) -> Option<SocketAddr> {
        self.said.get(&node).or_else(|| self.rows.get(&node)).copied()
    }

    /// Where to try it so long after its round began; `None` = the round is over. Followers rarely call each other,
    /// so an old failure says nothing: only a new one at the known address starts another round.
    fn turn(&self, known: SocketAddr, after: Duration) -> Option<SocketAddr> {
        let is_taken = |address: SocketAddr| {
            let mut reachable = self.rows.keys().filter(|node| !self.unreached.contains_key(node));
            reachable.any(|node| self.known(*node) == Some(address))
        };
        let others = self.listed.iter().copied().filter(|it| *it != known && !is_taken(*it));
        let turns = usize::try_from(after.as_secs() / TURN.as_secs()).ok()?;
        [known].into_iter().chain(others).nth(turns)
    }
}

/// The address book of one node.
#[derive(Default)]
pub(super) struct AddressBook(RwLock<Pages>);

impl AddressBook {
    /// Takes over the member rows; forgets who is in none.
    pub(super) fn set(&self, members: &BTreeMap<NodeId, Member>) {
        let at = |member: &Member| SocketAddr::new(member.address, member.ports.peer);
        let mut pages = self.write();
        pages.rows = members.values().map(|member| (member.id, at(member))).collect();
        pages.said.retain(|node, _| members.contains_key(node));
        pages.unreached.retain(|node, _| members.contains_key(node));
    }

    /// Where members may be besides.
    pub(super) fn list(&self, addresses: Vec<SocketAddr>) {
        self.write().listed = addresses;
    }

    /// A member says where it is. `true` = somewhere else than was known.
    pub(super) fn said(&self, node: NodeId, address: SocketAddr) -> bool {
        if self.read().known(node).is_none_or(|known| known == address) {
            return false;
        }
        let mut pages = self.write();
        pages.unreached.remove(&node);
        pages.said.insert(node, address);
        true
    }

    /// Where this node is. Its old address is then free for others.
    pub(super) fn set_own(&self, me: NodeId, address: SocketAddr) {
        self.write().said.insert(me, address);
    }

    /// Where to call it now.
    pub(super) fn of(&self, node: NodeId) -> Option<SocketAddr> {
        let pages = self.read();
        let known = pages.known(node)?;
        let unreached = pages.unreached.get(&node);
        Some(unreached.and_then(|it| pages.turn(known, it.round.elapsed())).unwrap_or(known))
    }

    /// It answered at this address.
    pub(super) fn reached(&self, node: NodeId, address: SocketAddr) {
        if self.read().unreached.contains_key(&node) {
            let mut pages = self.write();
            pages.unreached.remove(&node);
            if pages.known(node).is_some_and(|known| known != address) {
                pages.said.insert(node, address);
            }
        }
    }

    /// No connection came about.
    pub(super) fn not_reached(&self, node: NodeId, address: SocketAddr, reason: &str) {
        let mut pages = self.write();
        let Some(known) = pages.known(node) else { return };
        let round = pages.unreached.get(&node).map(|it| it.round);
        let round =
            round.filter(|it| address != known || pages.turn(known, it.elapsed()).is_some());
        let entry = pages.unreached.entry(node).or_insert_with(|| UnreachablePeer {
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

    /// Who cannot be reached now.
    pub(super) fn unreached(&self) -> Vec<UnreachablePeer> {
        self.read().unreached.values().cloned().collect()
    }

    fn read(&self) -> std::sync::RwLockReadGuard<'_, Pages> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> std::sync::RwLockWriteGuard<'_, Pages> {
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
    fn what_a_member_says_of_itself_counts_before_its_row_until_it_leaves() {
        let (book, node) = (book(), NodeId(1));
        assert!(!book.said(node, at("10.0.0.1:8421")), "known");
        assert!(!book.said(NodeId(2), at("10.0.0.1:8421")), "no member");
        assert!(book.said(node, at("10.0.0.9:8421")));
        book.set(&BTreeMap::from([(node, member(1, at("10.0.0.1:8421")))]));
        assert_eq!(book.of(node), Some(at("10.0.0.9:8421")));
        book.set(&BTreeMap::new());
        assert_eq!(book.of(node), None);
    }

    #[test]
    fn a_member_that_is_not_where_it_was_is_looked_for_at_every_listed_place() {
        let (book, node, row) = (book(), NodeId(1), at("10.0.0.1:8421"));
        book.list(vec![at("10.1.0.1:8421"), row, at("10.1.0.2:8421")]);
        let turns = |pages: &Pages| [0, 1, 2, 3].map(|n| pages.turn(row, TURN * n));
        let wanted = [Some(row), Some(at("10.1.0.1:8421")), Some(at("10.1.0.2:8421")), None];
        assert_eq!(turns(&book.read()), wanted);
        book.not_reached(node, row, "refused");
        assert_eq!(book.unreached()[0].reason, "refused");
        book.reached(node, at("10.1.0.2:8421"));
        assert_eq!(book.of(node), Some(at("10.1.0.2:8421")));
        assert!(book.unreached().is_empty());
    }

    #[test]
    fn a_member_that_was_down_is_not_called_at_the_address_of_another() {
        let rows = ["10.0.0.1:8421", "10.0.0.2:8421", "10.0.0.3:8421"].map(at);
        let (book, node) = (AddressBook::default(), NodeId(1));
        book.set(&(1..).zip(rows).map(|(id, row)| (NodeId(id), member(id, row))).collect());
        book.list(rows.into());
        let after = |n_turns| {
            let round = Instant::now().checked_sub(TURN * n_turns).unwrap();
            book.write().unreached.get_mut(&node).unwrap().round = round;
            book.of(node).unwrap()
        };
        book.not_reached(node, rows[0], "refused");
        assert_eq!([1, 2].map(after), [rows[0]; 2]);

        // It may have moved to where this node was.
        book.set_own(NodeId(3), at("10.1.0.3:8421"));
        assert_eq!([1, 2, 3].map(after), [rows[2], rows[0], rows[0]]);
        book.not_reached(node, rows[0], "refused");
        assert!(book.unreached()[0].round.elapsed() < TURN * 3, "a new round");
    }
}
