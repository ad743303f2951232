//! The second factor of an account: a row next to its password, with the TOTP secret sealed under the data key and the
//! last time step that was used. Every use is a write guarded by the row's revision, so one code opens one session,
//! whichever nodes it is sent to.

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
    secret: TotpSecret,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct Row {
    v: u8,
    /// When the account was created.
    made: UnixMs,
    since: UnixMs,
    sealed: String,
    /// The time step of the last code that was used.
    last: u64,
}

fn key(user: &str) -> Bytes {
    // No name has a slash.
    Bytes::from(format!("totp/{user}"))
}

fn purpose(user: &str, created: UnixMs) -> String {
    format!("totp/{user}/{}", created.0)
}

/// Seals a row of [`Space::Credential`] with the current data key; `None` if it needs no change.
pub fn reseal(data_key: &DataKey, key: &[u8], row: &[u8]) -> Result<Option<Bytes>, KeyError> {
    let user = str::from_utf8(key).ok().and_then(|key| key.strip_prefix("totp/"));
    let Some((user, row)) = user.zip(serde_json::from_slice::<Row>(row).ok()) else {
        return Ok(None);
    };
    let sealed = data_key.reseal(&purpose(user, row.made), &row.sealed)?;
    Ok(sealed.and_then(|sealed| serde_json::to_vec(&Row { sealed, ..row }).ok()).map(Bytes::from))
}

fn unusable(user: &str, cause: impl Into<Box<dyn Error + Send + Sync>>) -> AccessError {
    AccessError::sealed(format!("the second factor of {user}"), cause)
}

impl SecondFactor {
    /// The second factor of an account, if it has one. A row that cannot be read is an error, never `None`.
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
        // Left over from a deleted account with the same name.
        if state.get(Kind::User, user).map(|user| user.created) != Some(row.made) {
            return Ok(None);
        }
        let plain = data_key.unseal_stored(&purpose(user, row.made), &row.sealed);
        let secret = TotpSecret::from_bytes(plain.map_err(|error| unusable(user, error))?);
        Ok(Some(Self { key: key(user), revision, row, secret }))
    }

    /// When it was enabled.
    pub fn since(&self) -> UnixMs {
        self.row.since
    }

    /// The write that consumes `code`; `None` if the code is wrong or already used.
    pub fn take(&self, code: &str) -> Option<(Precondition, Change)> {
        let last = self.secret.step_of(code, now(), Some(self.row.last))?;
        let row = serde_json::to_vec(&Row { last, ..self.row.clone() }).ok()?;
        let change = Change::PutRow(Space::Credential, self.key.clone(), row.into());
        Some((self.unchanged(), change))
    }

    /// The change that removes an account's second factor unconditionally.
    pub fn removal(user: &str) -> Change {
        Change::DeleteRow(Space::Credential, key(user))
    }

    /// The write that removes this one, unless it has changed.
    pub fn remove(&self) -> (Precondition, Change) {
        (self.unchanged(), Change::DeleteRow(Space::Credential, self.key.clone()))
    }

    fn unchanged(&self) -> Precondition {
        Precondition::Row(Space::Credential, self.key.clone(), Some(self.revision))
    }

    /// The write that enables a second factor for the account created at `created`, which has just entered the code of
    /// time step `last`. It replaces one that a deleted account left behind.
    pub fn add(
        store: &Store,
        data_key: &DataKey,
        user: &str,
        created: UnixMs,
        secret: &TotpSecret,
        last: u64,
    ) -> Result<(Precondition, Change), AccessError> {
        let before = store.row(Space::Credential, &key(user))?.map(|(revision, _)| revision);
        let sealed = data_key.seal(&purpose(user, created), secret.bytes());
        let sealed = sealed.map_err(|error| unusable(user, error))?;
        let row = Row { v: 1, made: created, since: now(), sealed, last };
        let row = serde_json::to_vec(&row).map_err(|error| unusable(user, error))?;
        let unchanged = Precondition::Row(Space::Credential, key(user), before);
        Ok((unchanged, Change::PutRow(Space::Credential, key(user), row.into())))
    }
}
