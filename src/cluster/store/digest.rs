//! A rolling hash over everything that applying the log has written, to detect nodes whose states
//! have diverged: the same log must give the same hash at the same index on every node.
//!
//! It is stored in the state file, in the same transaction as the data, and in snapshots. A state
//! written by an older binary has no hash and starts one at the next multiple of [`BEGIN_EVERY`].
//! Hashes are comparable only if they started at the same index.

use super::{
    codec::{Blob, CodecError, decode, encode},
    stored_hash::StoredHash,
    types::LogId,
};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::collections::VecDeque;
use watchkeep_model::observed::StateHash;

/// A state without a hash starts one at a multiple of this index.
const BEGIN_EVERY: u64 = 1024;
/// Nodes are rarely at the same index at once, so each keeps its hash at multiples of this index.
const CHECKPOINT_EVERY: u64 = 256;
const MAX_CHECKPOINTS: usize = 8;

/// The hash as of an index.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Digest {
    pub(super) index: u64,
    /// The index at which hashing started.
    since: u64,
    hash: [u8; 32],
}

/// What one entry wrote.
#[derive(Default)]
pub(super) struct Trace(Sha256);

/// A digest as stored in the state file and in snapshots.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct DigestWire {
    index: u64,
    since: u64,
    hash: Blob,
}

impl Trace {
    /// Hashes one written row.
    pub(super) fn note(&mut self, parts: &[&[u8]]) {
        for part in parts {
            self.0.update(part.len().to_be_bytes());
            self.0.update(part);
        }
    }

    pub(super) fn take(&mut self) -> [u8; 32] {
        std::mem::take(&mut self.0).finalize().into()
    }
}

impl Digest {
    /// The digest after the entry at `index`, which wrote `trace`. `before` is the previous entry.
    pub(super) fn after(
        digest: Option<Self>,
        before: Option<LogId>,
        index: u64,
        trace: &mut Trace,
    ) -> Option<Self> {
        let wrote = trace.take();
        let (since, so_far) = match (digest, before) {
            (Some(digest), Some(before)) if digest.index == before.index => {
                (digest.since, digest.hash)
            }
            (None, None) => (index, [0; 32]),
            _ if index.is_multiple_of(BEGIN_EVERY) => (index, [0; 32]),
            _ => return None,
        };
        let hash = Sha256::new()
            .chain_update(so_far)
            .chain_update(index.to_be_bytes())
            .chain_update(wrote)
            .finalize()
            .into();
        Some(Self { index, since, hash })
    }

    /// Decodes a stored digest. One whose index differs from the state's predates a downgrade and is ignored.
    pub(super) fn read(bytes: &[u8], applied: Option<LogId>) -> Result<Option<Self>, CodecError> {
        let wire: DigestWire = decode(bytes)?;
        Ok(Self::of(&wire).filter(|digest| Some(digest.index) == applied.map(|id| id.index)))
    }

    pub(super) fn of(wire: &DigestWire) -> Option<Self> {
        let hash = wire.hash.0.as_ref().try_into().ok()?;
        Some(Self { index: wire.index, since: wire.since, hash })
    }

    pub(super) fn wire(&self) -> DigestWire {
        let hash = Blob(self.hash.to_vec().into());
        DigestWire { index: self.index, since: self.since, hash }
    }

    pub(super) fn encoded(&self) -> Vec<u8> {
        encode(&self.wire())
    }

    fn state_hash(&self) -> StateHash {
        StateHash { index: self.index, since: self.since, hash: HEXLOWER.encode(&self.hash[..16]) }
    }
}

/// The newest digests, for comparison with other nodes.
#[derive(Debug, Default)]
pub(super) struct Digests {
    checkpoints: VecDeque<Digest>,
    current: Option<Digest>,
    pub(super) stored: Option<StoredHash>,
}

impl Digests {
    /// Adds the digests of a batch, in order.
    pub(super) fn push(&mut self, digests: impl IntoIterator<Item = Digest>) {
        for digest in digests {
            self.current = Some(digest);
            if digest.index.is_multiple_of(CHECKPOINT_EVERY) {
                self.checkpoints.push_back(digest);
            }
        }
        let surplus = self.checkpoints.len().saturating_sub(MAX_CHECKPOINTS);
        self.checkpoints.drain(..surplus);
    }

    /// Starts over after the state was replaced.
    pub(super) fn reset(&mut self, current: Option<Digest>) {
        *self = Self { checkpoints: VecDeque::new(), current, stored: None };
    }

    /// Oldest first; the last one is the current hash.
    pub(super) fn state_hashes(&self) -> Vec<StateHash> {
        self.checkpoints.iter().chain(&self.current).map(Digest::state_hash).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::LeaderId;

    fn log_id(term: u64, index: u64) -> LogId {
        LogId { leader_id: LeaderId { term, node_id: 1 }, index }
    }

    fn trace(what: &[u8]) -> Trace {
        let mut trace = Trace::default();
        trace.note(&[what]);
        trace
    }

    #[test]
    fn an_early_difference_changes_every_later_hash() {
        let run = |first: &[u8]| {
            let mut digest = Digest::after(None, None, 0, &mut trace(first));
            for index in 1..50 {
                let before = Some(log_id(1, index - 1));
                digest = Digest::after(digest, before, index, &mut trace(b"same"));
            }
            digest.unwrap()
        };
        assert_eq!(run(b"a"), run(b"a"));
        assert_ne!(run(b"a").hash, run(b"b").hash);
    }

    #[test]
    fn row_boundaries_are_part_of_the_hash() {
        let hash = |parts: &[&[u8]]| {
            let mut trace = Trace::default();
            trace.note(parts);
            trace.take()
        };
        assert_ne!(hash(&[b"ab", b"c"]), hash(&[b"a", b"bc"]));
    }

    #[test]
    fn a_state_without_a_hash_starts_one_at_a_fixed_index() {
        let before = |index: u64| Some(log_id(1, index - 1));
        assert_eq!(Digest::after(None, before(7), 7, &mut trace(b"x")), None);
        let begun = Digest::after(None, before(1024), 1024, &mut trace(b"x")).unwrap();
        assert_eq!((begun.index, begun.since), (1024, 1024));
        // A stale digest, left behind by a binary without hashes, is ignored too.
        assert_eq!(Digest::after(Some(begun), before(2000), 2000, &mut trace(b"x")), None);
    }

    #[test]
    fn a_stored_digest_is_read_back_unless_it_is_stale() {
        let digest = Digest::after(None, None, 3, &mut trace(b"x")).unwrap();
        let bytes = digest.encoded();
        assert_eq!(Digest::read(&bytes, Some(log_id(1, 3))).unwrap(), Some(digest));
        assert_eq!(Digest::read(&bytes, Some(log_id(1, 4))).unwrap(), None);
    }
}
