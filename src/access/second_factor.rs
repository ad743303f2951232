//! The second factor of an account: a row beside its password, the shared secret sealed under the
//! data key, with the last step that was used. Every use is a write guarded by the row's revision,
//! so that one code opens one session, whichever nodes it is sent to.

use super::{AccessError, totp::TotpSecret};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::error::Error;
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, Revision, UnixMs, cluster::DeclaredState};
use watchkeep_peer::data_key::{DataKey, KeyError};
use watchkeep_store::{
    Store,
    command::{Change, Precondition, Space},
};

/// An account's second factor.
pub struct SecondFactor {
    key: Bytes,
    revision: Revision,
    row: Row,
    shared: TotpSecret,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct Row {
    v: u8,
    /// When the account was made that this belongs to.
    made: UnixMs,
    since: UnixMs,
    sealed: String,
    /// The last step that a code was used of.
    last: u64,
}

fn key(user: &str) -> Bytes {
    // No name has a slash.
    Bytes::from(format!("totp/{user}"))
}

fn purpose(user: &str, made: UnixMs) -> String {
    format!("totp/{user}/{}", made.0)
}

/// A row of [`Space::Credential`] under the data key that seals now; `None` if it needs no change.
///
/// # Errors
/// Sealing failed.
pub fn reseal(data_key: &DataKey, key: &[u8], row: &[u8]) -> Result<Option<Bytes>, KeyError> {
    let user = str::from_utf8(key).ok().and_then(|key| key.strip_prefix("totp/"));
    let Some((user, row)) = user.zip(serde_json::from_slice::<Row>(row).ok()) else {
        return Ok(None);
    };
    let sealed = data_key.reseal(&purpose(user, row.made), &row.sealed)?;
    Ok(sealed.and_then(|sealed| serde_json::to_vec(&Row { sealed, ..row }).ok()).map(Bytes::from))
}

fn unusable(user: &str, why: impl Into<Box<dyn Error + Send + Sync>>) -> AccessError {
    AccessError::sealed(format!("the second factor of {user}"), why)
}

impl SecondFactor {
    /// That of an account; `None` = it has none. What cannot be read is no "none".
    ///
    /// # Errors
    /// The storage failed, or the row does not open.
    pub fn of(
        store: &Store,
        data_key: &DataKey,
        state: &DeclaredState,
        user: &str,
    ) -> Result<Option<Self>, AccessError> {
        let Some((revision, bytes)) = store.row(Space::Credential, &key(user))? else {
            return Ok(None);
        };
        let row: Row = serde_json::from_slice(&bytes).map_err(|error| unusable(user, error))?;
        // Of an account of this name that was there before.
        if state.get(Kind::User, user).map(|user| user.created) != Some(row.made) {
            return Ok(None);
        }
        let plain = data_key.unseal_stored(&purpose(user, row.made), &row.sealed);
        let shared = TotpSecret::from_bytes(plain.map_err(|error| unusable(user, error))?);
        Ok(Some(Self { key: key(user), revision, row, shared }))
    }

    /// Since when it is asked for.
    pub fn since(&self) -> UnixMs {
        self.row.since
    }

    /// The write that uses `code` up; `None` for a code that is wrong, or was used.
    pub fn take(&self, code: &str) -> Option<(Precondition, Change)> {
        let last = self.shared.step_of(code, now(), Some(self.row.last))?;
        let row = serde_json::to_vec(&Row { last, ..self.row.clone() }).ok()?;
        let change = Change::PutRow(Space::Credential, self.key.clone(), row.into());
        Some((self.unchanged(), change))
    }

    /// The change that leaves an account without one, whatever is there.
    pub fn removal(user: &str) -> Change {
        Change::DeleteRow(Space::Credential, key(user))
    }

    /// The write that takes it away.
    pub fn remove(&self) -> (Precondition, Change) {
        (self.unchanged(), Change::DeleteRow(Space::Credential, self.key.clone()))
    }

    fn unchanged(&self) -> Precondition {
        Precondition::Row(Space::Credential, self.key.clone(), Some(self.revision))
    }

    /// The write that gives one to the account made at `made`, which just showed the code of
    /// step `last`. It takes the place of one that belonged to an account before.
    ///
    /// # Errors
    /// The storage failed, or it cannot be sealed.
    pub fn add(
        store: &Store,
        data_key: &DataKey,
        user: &str,
        made: UnixMs,
        shared: &TotpSecret,
        last: u64,
    ) -> Result<(Precondition, Change), AccessError> {
        let before = store.row(Space::Credential, &key(user))?.map(|(revision, _)| revision);
        let sealed = data_key.seal(&purpose(user, made), shared.bytes());
        let sealed = sealed.map_err(|error| unusable(user, error))?;
        let row = Row { v: 1, made, since: now(), sealed, last };
        let row = serde_json::to_vec(&row).map_err(|error| unusable(user, error))?;
        let unchanged = Precondition::Row(Space::Credential, key(user), before);
        Ok((unchanged, Change::PutRow(Space::Credential, key(user), row.into())))
    }
}
