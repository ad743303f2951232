//! The id of a delivery. It is the same for every attempt, and ids sort by time.

use bytes::Bytes;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};
use sha2::{Digest as _, Sha256};
use std::{fmt, str::FromStr};
use watchkeep_model::UnixMs;

/// Ordered by time: 48 bits of milliseconds, then 80 random ones. 32 hex digits in text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DeliveryId(pub u128);

impl DeliveryId {
    /// Made of an instant and random bits.
    #[must_use]
    pub const fn new(at: UnixMs, random: u128) -> Self {
        Self(((at.0 as u128) << 80) | (random & ((1 << 80) - 1)))
    }

    /// A new one; unique also when the system has no randomness, unless in the same millisecond.
    #[must_use]
    pub fn mint(at: UnixMs) -> Self {
        let mut random = [0_u8; 16];
        if getrandom::fill(&mut random).is_err() {
            tracing::error!("the system gives no random bytes");
        }
        Self::new(at, u128::from_be_bytes(random))
    }

    /// A deterministic id, equal for equal `content` at the same time.
    #[must_use]
    pub fn of(at: UnixMs, content: &[u8]) -> Self {
        let hash = Sha256::digest(content);
        Self::new(at, hash.iter().take(16).fold(0, |id, byte| (id << 8) | u128::from(*byte)))
    }

    /// The id of the delivery that takes over from this one. It sorts after this id.
    #[must_use]
    pub fn successor(self) -> Self {
        let at = u64::try_from(self.0 >> 80).unwrap_or_default();
        Self::of(UnixMs(at + 1), &self.key())
    }

    /// Key of its row in the queue: in order of time.
    #[must_use]
    pub fn key(self) -> Bytes {
        Bytes::copy_from_slice(&self.0.to_be_bytes())
    }

    /// Key of its receipt: newest first.
    #[must_use]
    pub fn receipt_key(self) -> Bytes {
        Bytes::copy_from_slice(&(!self.0).to_be_bytes())
    }

    /// The inverse of [`Self::key`].
    #[must_use]
    pub fn from_key(key: &[u8]) -> Option<Self> {
        Some(Self(u128::from_be_bytes(key.try_into().ok()?)))
    }
}

impl fmt::Display for DeliveryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

impl FromStr for DeliveryId {
    type Err = std::num::ParseIntError;
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        u128::from_str_radix(text, 16).map(Self)
    }
}

impl Serialize for DeliveryId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for DeliveryId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_ordered_by_time_and_receipt_keys_the_other_way_round() {
        let old = DeliveryId::mint(UnixMs(1_000));
        let new = DeliveryId::mint(UnixMs(1_001));
        assert!(old < new && old.key() < new.key() && old.receipt_key() > new.receipt_key());
        assert_eq!(DeliveryId::from_key(&old.key()), Some(old));
        assert_eq!(old.to_string().parse(), Ok(old));
        assert_ne!(DeliveryId::mint(UnixMs(1)), DeliveryId::mint(UnixMs(1)));
    }
}
