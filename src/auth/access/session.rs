//! Sessions: a random id in a cookie, its hash as the key of a replicated row.
//!
//! A session ends when it expires, is signed out or is idle for too long. It also ends when the account's password
//! changes (which covers an account that is deleted and created again), or when the account is disabled, even if it is
//! enabled again. An external user's session ends when the settings give them no role, and after `session_hours`,
//! because the provider does not tell us who has left.

mod list;

pub use list::{Selection, SessionView, all, handle};

use super::{
    Authenticated, Identity, Origin, Via, account,
    external::{self, Person},
    writes::write,
};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::{net::IpAddr, sync::Arc};
use watchkeep_base::clock::now;
use watchkeep_base::unguessable;
use watchkeep_model::{Revision, UnixMs, cluster::DeclaredState};
use watchkeep_scope::Access;
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

/// The longest lifetime of a session.
pub const LIFETIME_MS: u64 = 7 * 24 * 3_600_000;
/// A session ends when it is unused for this long.
pub const IDLE_MS: u64 = 24 * 3_600_000;
/// `last` is updated at most this often, so that reading pages does not fill the log.
const TOUCH_MS: u64 = 30 * 60_000;
/// The same when the session is used from a new address.
const MOVED_MS: u64 = 60_000;
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Row {
    user: String,
    created: UnixMs,
    last: UnixMs,
    expires: UnixMs,
    #[serde(flatten)]
    grounds: Grounds,
    /// The address and the user agent at sign-in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    from: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    agent: Option<String>,
    /// The address of the last use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    last_from: Option<String>,
    /// Set for an external user. A release that does not know the field finds no credential, and treats the session as
    /// ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    outside: Option<Arc<Person>>,
}

/// The revisions of an account that its sessions depend on. When one changes, they end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grounds {
    /// When the password last changed.
    pub credential: Revision,
    /// When the account was last disabled; `None` = never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disabled: Option<Revision>,
}

/// Row within [`Space::Credential`] that is written when an account is disabled: its sessions do
/// not come back when it is enabled again. No name has a slash.
#[must_use]
pub fn disabled_row(user: &str) -> Bytes {
    Bytes::from(format!("disabled/{user}"))
}

impl Grounds {
    /// The account's current revisions; `None` if it has no password.
    pub fn of(store: &Store, user: &str) -> Result<Option<Self>, StoreError> {
        let last = |row: Option<(Revision, Bytes)>| row.map(|(revision, _)| revision);
        let disabled = last(store.row(Space::Credential, &disabled_row(user))?);
        let credential = last(store.row(Space::Credential, user.as_bytes())?);
        Ok(credential.map(|credential| Self { credential, disabled }))
    }

    /// For external users, who have no account.
    const NONE: Self = Self { credential: Revision(0), disabled: None };
}

/// The longest lifetime of a session under the current settings.
pub fn lifetime_ms(state: &DeclaredState, is_external: bool) -> u64 {
    if is_external { external::session_ms(state).min(LIFETIME_MS) } else { LIFETIME_MS }
}

impl Row {
    /// When it ends at the latest.
    fn end(&self, state: &DeclaredState) -> UnixMs {
        let Some(_) = &self.outside else { return self.expires };
        self.expires.min(UnixMs(self.created.0 + lifetime_ms(state, true)))
    }

    fn is_expired(&self, at: UnixMs, state: &DeclaredState) -> bool {
        at >= self.end(state) || at.since(self.last) > IDLE_MS
    }

    /// Whether the account's password has changed, or the account was disabled, since the sign-in.
    fn is_revoked(&self, store: &Store) -> Result<bool, StoreError> {
        if self.outside.is_some() {
            return Ok(false);
        }
        Ok(Grounds::of(store, &self.user)? != Some(self.grounds))
    }

    /// The user's current access; `None` if they may not sign in any more.
    fn access(&self, state: &DeclaredState) -> Option<Access> {
        match &self.outside {
            Some(person) => person.access(state),
            None => account(state, &self.user).map(|user| Access::of_user(state, &user)),
        }
    }
}

fn key(id: &str) -> Bytes {
    Bytes::copy_from_slice(&Sha256::digest(id.as_bytes()))
}

/// A new session: its id for the cookie, and the change that stores it.
pub fn open(user: &str, grounds: Grounds, origin: &Origin) -> (String, Change) {
    open_as(user, grounds, None, origin)
}

/// Like [`open`], for an external user.
pub fn open_external(person: Arc<Person>, origin: &Origin) -> (String, Change) {
    open_as(&person.actor(), Grounds::NONE, Some(person), origin)
}

fn open_as(
    user: &str,
    grounds: Grounds,
    outside: Option<Arc<Person>>,
    origin: &Origin,
) -> (String, Change) {
    let id = unguessable::text::<32>();
    let at = now();
    let row = Row {
        user: user.into(),
        created: at,
        last: at,
        expires: UnixMs(at.0 + LIFETIME_MS),
        grounds,
        from: origin.from.clone(),
        agent: origin.agent.clone(),
        last_from: None,
        outside,
    };
    let change = put(&id, &row);
    (id, change)
}

fn put(id: &str, row: &Row) -> Change {
    Change::PutRow(Space::Session, key(id), serde_json::to_vec(row).unwrap_or_default().into())
}

/// The change that ends a session.
pub fn close(id: &str) -> Change {
    Change::DeleteRow(Space::Session, key(id))
}

/// Authenticates a session id; `None` if the session has ended.
pub fn find(store: &Store, id: &str) -> Result<Option<Authenticated>, StoreError> {
    let Some((_, row)) = read(store, id)? else { return Ok(None) };
    let state = store.state();
    if row.is_expired(now(), &state) || row.is_revoked(store)? {
        return Ok(None);
    }
    let Some(access) = row.access(&state) else { return Ok(None) };
    let until = row.end(&state).min(UnixMs(row.last.0 + IDLE_MS));
    let identity = Identity::new(row.user, access, Via::Session).with_external(row.outside);
    Ok(Some(Authenticated { identity, until: Some(until) }))
}

fn read(store: &Store, id: &str) -> Result<Option<(Revision, Row)>, StoreError> {
    let Some((revision, bytes)) = store.row(Space::Session, &key(id))? else { return Ok(None) };
    Ok(serde_json::from_slice(&bytes).ok().map(|row| (revision, row)))
}

/// Records the use of a valid session, in the background.
pub fn record_use(store: &Store, id: &str, from: Option<IpAddr>) -> Result<(), StoreError> {
    let Some((revision, row)) = read(store, id)? else { return Ok(()) };
    let at = now();
    let from = from.map(|address| address.to_canonical().to_string());
    let moved = from.is_some() && from != row.last_from.clone().or_else(|| row.from.clone());
    if at.since(row.last) > if moved { MOVED_MS } else { TOUCH_MS } {
        let last_from = from.or_else(|| row.last_from.clone());
        // A page must not wait for a write.
        tokio::spawn(touch(
            store.clone(),
            id.to_owned(),
            revision,
            Row { last: at, last_from, ..row },
        ));
    }
    Ok(())
}

/// Writes the row only if it is still at `revision`. A session that has ended meanwhile, by this very request or on a
/// node that is ahead of this one, must not come back.
async fn touch(store: Store, id: String, revision: Revision, row: Row) {
    let unchanged = Precondition::Row(Space::Session, key(&id), Some(revision));
    let changes = vec![put(&id, &row)];
    let written = write(&store, "system", "session used", vec![unchanged], changes).await;
    if let Err(error) = written {
        tracing::debug!(%error, "session use not recorded");
    }
}

/// Whether a session can no longer be used, so that its row can be removed.
pub(super) fn has_ended(store: &Store, row: &Bytes, at: UnixMs) -> Result<bool, StoreError> {
    let Ok(row) = serde_json::from_slice::<Row>(row) else { return Ok(true) };
    Ok(row.is_expired(at, &store.state()) || row.is_revoked(store)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_store::testing;

    #[tokio::test]
    async fn a_use_that_is_recorded_after_the_end_does_not_bring_the_session_back() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let (id, open) = open("vera", Grounds::NONE, &Origin::default());
        write(&store, "vera", "signed in", Vec::new(), vec![open]).await.unwrap();
        let row = || store.row(Space::Session, &key(&id)).unwrap();
        let (revision, bytes) = row().unwrap();
        let used = serde_json::from_slice::<Row>(&bytes).unwrap();
        touch(store.clone(), id.clone(), revision, used.clone()).await;
        let (revision, _) = row().filter(|(now, _)| *now > revision).expect("a use is recorded");
        write(&store, "vera", "signed out", Vec::new(), vec![close(&id)]).await.unwrap();
        touch(store.clone(), id.clone(), revision, used).await;
        assert_eq!(row(), None);
    }
}
