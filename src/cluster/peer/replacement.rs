//! The steps by which a running cluster replaces its CA and its data key. Each step begins once all nodes have taken
//! the previous one, so any two nodes are at most one step apart and accept each other.
//!
//! | stage | issues and seals | also accepted |
//! | --- | --- | --- |
//! | `trust` | old | new |
//! | `switch` | new | old |
//! | `retire`, `done` | new | |

use super::{
    ca::{self, Authority, CaError},
    data_key::DataKey,
};
use serde::{Deserialize, Serialize};
use watchkeep_model::UnixMs;

/// Purpose of [`Other::sealed`].
const OTHER: &str = "other ca key";
/// rustls follows at most six intermediate certificates.
const MAX_FORMER: usize = 5;

/// The stage of a replacement.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// Level 5.
    Trust,
    /// Level 5.
    Switch,
    /// Level 5.
    Retire,
    /// Also before the first. Level 5.
    #[default]
    Done,
}

/// The latest replacement, and what remains of earlier ones.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Replacement {
    /// Counts the stages of all replacements; 0 before the first. Level 5.
    pub step: u64,
    /// Level 5.
    pub stage: Stage,
    /// When the stage began. Level 5.
    pub since: UnixMs,
    /// Level 5.
    pub(super) other: Option<Other>,
    /// The newest first. Level 5.
    pub(super) former: Vec<Former>,
}

/// The CA and the data key that are accepted, but not used.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Other {
    /// Level 5.
    pub(super) ca_pem: String,
    /// The key of a new CA, or an empty value, sealed with the other data key. That key is found by trying which one
    /// opens this. Level 5.
    sealed: String,
}

/// A CA that was replaced.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Former {
    /// Level 5.
    pub(super) ca_pem: String,
    /// Its certificate for the key of its successor. Level 5.
    pub(super) successor_pem: String,
}

/// All that a cluster stores of its keys. It holds no secret.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Keys {
    pub ca_pem: String,
    /// Sealed with the data key that is in use.
    pub ca_key_sealed: String,
    pub replacement: Replacement,
}

impl Keys {
    /// Opens the CA, and makes `data_key` seal and accept as this stage says.
    ///
    /// # Errors
    /// [`CaError::Key`] if `data_key` lacks one of the keys; nothing is changed then.
    pub fn open(&self, cluster_id: &str, data_key: &DataKey) -> Result<Authority, CaError> {
        let authority = Authority::open(cluster_id, &self.ca_pem, &self.ca_key_sealed, data_key)?;
        let sealing = data_key.key_that_opens(&ca::purpose(cluster_id), &self.ca_key_sealed)?;
        let other = self.replacement.other.as_ref();
        let also = other.map(|it| data_key.key_that_opens(OTHER, &it.sealed)).transpose()?;
        data_key.activate(&sealing, also.as_ref());
        Ok(authority.during(&self.replacement))
    }

    /// Whether a replacement may begin. One that has not switched yet is abandoned for it.
    #[must_use]
    pub const fn can_begin(&self) -> bool {
        matches!(self.replacement.stage, Stage::Done | Stage::Trust)
    }

    /// The stage `trust`, with a new CA and this new data key.
    pub fn begin(
        &self,
        current: &Authority,
        new_key: &DataKey,
        now: UnixMs,
    ) -> Result<Self, CaError> {
        let next = current.successor()?;
        let other =
            Other { ca_pem: next.pem().to_owned(), sealed: new_key.seal(OTHER, next.key())? };
        Ok(self.then(Stage::Trust, Some(other), now))
    }

    /// The next stage.
    pub fn advance(
        &self,
        cluster_id: &str,
        data_key: &DataKey,
        now: UnixMs,
    ) -> Result<Self, CaError> {
        let new = match (self.replacement.stage, &self.replacement.other) {
            (Stage::Trust, Some(new)) => new,
            (Stage::Switch, _) => return Ok(self.then(Stage::Retire, None, now)),
            _ => return Ok(self.then(Stage::Done, None, now)),
        };
        let old = Authority::open(cluster_id, &self.ca_pem, &self.ca_key_sealed, data_key)?;
        let old_key = data_key.key_that_opens(&ca::purpose(cluster_id), &self.ca_key_sealed)?;
        let new_key = data_key.key_that_opens(OTHER, &new.sealed)?;
        let new =
            Authority::with_key(cluster_id, &new.ca_pem, &new_key.unseal(OTHER, &new.sealed)?)?;
        let other = Other { ca_pem: self.ca_pem.clone(), sealed: old_key.seal(OTHER, b"")? };
        let Self { mut replacement, .. } = self.then(Stage::Switch, Some(other), now);
        let former = Former { ca_pem: self.ca_pem.clone(), successor_pem: old.cross_sign(&new)? };
        replacement.former.insert(0, former);
        replacement.former.truncate(MAX_FORMER);
        Ok(Self {
            ca_pem: new.pem().to_owned(),
            ca_key_sealed: new.seal_key(&new_key)?,
            replacement,
        })
    }

    /// For a cluster made from a backup, which may lack the new data key of a replacement that had just begun.
    #[must_use]
    pub fn restored(self, now: UnixMs) -> Self {
        if self.replacement.stage == Stage::Trust {
            self.then(Stage::Done, None, now)
        } else {
            self
        }
    }

    fn then(&self, stage: Stage, other: Option<Other>, since: UnixMs) -> Self {
        let step = self.replacement.step + 1;
        let former = self.replacement.former.clone();
        Self { replacement: Replacement { step, stage, since, other, former }, ..self.clone() }
    }
}

#[cfg(test)]
#[path = "replacement_tests.rs"]
mod tests;
