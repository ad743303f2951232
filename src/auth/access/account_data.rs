//! Private data of an account, such as drafts and preferences, that no other account can read. An account that is
//! deleted and created again under the same name starts with nothing. External users keep theirs while they use it.

use super::{AccessError, Identity};
use bytes::Bytes;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

/// Rows of external users are removed when they have not been written for this long.
const EXTERNAL_RETENTION_MS: u64 = 400 * 24 * 3_600_000;
/// The creation time that marks the rows of external users, who have no account.
const NO_ACCOUNT: UnixMs = UnixMs(0);

/// The account that data belongs to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Owner {
    name: String,
    created: UnixMs,
}

/// A row of account data.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredValue<T> {
    /// When the account was created.
    made: UnixMs,
    /// When this was written.
    pub at: UnixMs,
    /// When it expires; `None` = with the account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    until: Option<UnixMs>,
    pub value: T,
}

impl Owner {
    /// The account behind an identity; `None` for a token or the node's own socket.
    pub fn of(state: &DeclaredState, identity: &Identity) -> Option<Self> {
        if let Some(person) = &identity.external {
            // No account name starts with `@`.
            return Some(Self { name: format!("@{}", person.actor()), created: NO_ACCOUNT });
        }
        let user = state.get(Kind::User, &identity.actor)?;
        Some(Self { name: identity.actor.clone(), created: user.created })
    }

    /// Like [`Owner::of`], but fails with [`AccessError::NoAccount`].
    pub fn require(state: &DeclaredState, identity: &Identity) -> Result<Self, AccessError> {
        Self::of(state, identity)
            .ok_or_else(|| AccessError::NoAccount { actor: identity.actor.clone() })
    }

    fn row_key(&self, key: &str) -> Bytes {
        // Neither names nor kinds have a slash.
        format!("{}/{key}", self.name).into()
    }

    /// The value under `key`. One that has expired or cannot be parsed counts as missing.
    pub fn read<T: DeserializeOwned>(
        &self,
        store: &Store,
        key: &str,
    ) -> Result<Option<StoredValue<T>>, StoreError> {
        let row = store.row(Space::Account, &self.row_key(key))?;
        let stored = row.and_then(|(_, row)| serde_json::from_slice::<StoredValue<T>>(&row).ok());
        Ok(stored.filter(|stored| stored.made == self.created && !stored.is_expired(now())))
    }

    /// The change that stores `value` for `ttl_ms` milliseconds, or for as long as the account exists.
    pub fn put<T: Serialize>(&self, key: &str, value: T, ttl_ms: Option<u64>) -> Change {
        let at = now();
        let until = ttl_ms.map(|ttl| UnixMs(at.0 + ttl));
        let row = StoredValue { made: self.created, at, until, value };
        let row = serde_json::to_vec(&row).unwrap_or_default();
        Change::PutRow(Space::Account, self.row_key(key), row.into())
    }

    /// The change that deletes the value under `key`.
    pub fn delete(&self, key: &str) -> Change {
        Change::DeleteRow(Space::Account, self.row_key(key))
    }
}

impl<T> StoredValue<T> {
    fn is_expired(&self, at: UnixMs) -> bool {
        self.until.is_some_and(|until| at >= until)
    }
}

/// The values of all accounts under `key`. It reads all their rows, and is only for data that its owner has shared.
pub fn of_all_accounts<T: DeserializeOwned>(
    store: &Store,
    key: &str,
) -> Result<Vec<T>, StoreError> {
    let suffix = format!("/{key}");
    let mut values = Vec::new();
    let mut start = Vec::new();
    loop {
        let page = store.rows(Space::Account, &start, 256)?;
        let Some((last, ..)) = page.last() else { return Ok(values) };
        start = [&last[..], &[0]].concat();
        let rows = page.iter().filter(|(key, ..)| {
            key.strip_suffix(suffix.as_bytes()).is_some_and(|owner| !owner.contains(&b'/'))
        });
        values.extend(
            rows.filter_map(|(.., row)| serde_json::from_slice::<StoredValue<T>>(row).ok())
                .map(|it| it.value),
        );
    }
}

/// Whether a row can be removed: its account is gone, or it has expired.
pub(super) fn has_ended(state: &DeclaredState, key: &[u8], row: &[u8], at: UnixMs) -> bool {
    let owner = key.split(|byte| *byte == b'/').next().unwrap_or_default();
    let owner = std::str::from_utf8(owner).unwrap_or_default();
    let created = state.get(Kind::User, owner).map(|user| user.created);
    let stored = serde_json::from_slice::<StoredValue<serde::de::IgnoredAny>>(row);
    if let Ok(stored) = stored.as_ref()
        && stored.made == NO_ACCOUNT
    {
        return stored.is_expired(at) || at.since(stored.at) > EXTERNAL_RETENTION_MS;
    }
    stored.map_or(true, |stored| created != Some(stored.made) || stored.is_expired(at))
}
