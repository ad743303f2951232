//! Lists and ends sessions. They are named by a handle, from which the cookie cannot be derived.

use super::{Row, has_ended, key};
use crate::Identity;
use bytes::Bytes;
use data_encoding::HEXLOWER;
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, cluster::DeclaredState};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

/// Rows read at once.
const BATCH_SIZE: usize = 500;

/// A session as it is listed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SessionView {
    /// Names it in requests: 20 hexadecimal digits.
    pub handle: String,
    pub user: String,
    pub created: UnixMs,
    /// Last use, at most half an hour old.
    pub last: UnixMs,
    pub expires: UnixMs,
    pub from: Option<String>,
    pub last_from: Option<String>,
    pub agent: Option<String>,
    /// The key of its row.
    key: Bytes,
}

impl SessionView {
    /// The change that ends it.
    pub fn end(&self) -> Change {
        Change::DeleteRow(Space::Session, self.key.clone())
    }
}

impl Row {
    fn into_view(self, key: Bytes, state: &DeclaredState) -> SessionView {
        let expires = self.end(state);
        SessionView {
            handle: HEXLOWER.encode(&key[..HANDLE_BYTES.min(key.len())]),
            user: self.user,
            created: self.created,
            last: self.last,
            expires,
            last_from: self.last_from.or_else(|| self.from.clone()),
            from: self.from,
            agent: self.agent,
            key,
        }
    }
}

/// How many bytes of a row's key make the handle. The key is a hash, so they do not help to guess the cookie.
const HANDLE_BYTES: usize = 10;

/// The handle of the session with the id from a cookie.
pub fn handle(id: &str) -> String {
    HEXLOWER.encode(&key(id)[..HANDLE_BYTES])
}

/// Whose sessions to list.
#[derive(Debug, Clone, Copy)]
pub enum Selection<'a> {
    All,
    /// The sessions with this user name, whichever person had it.
    Named(&'a str),
    /// The client's own. Matching by name is not enough, since a provider may reassign a name.
    Own(&'a Identity),
}

impl Selection<'_> {
    fn matches(self, row: &Row) -> bool {
        match self {
            Self::All => true,
            Self::Named(user) => row.user == user,
            Self::Own(identity) => {
                let same = match (&row.outside, &identity.external) {
                    (None, None) => true,
                    (Some(one), Some(other)) => one.is_same(other),
                    _ => false,
                };
                same && row.user == identity.actor
            }
        }
    }
}

/// The valid sessions, most recently used first.
pub fn all(store: &Store, selection: Selection<'_>) -> Result<Vec<SessionView>, StoreError> {
    let at = now();
    let mut sessions = Vec::new();
    let mut start = Vec::new();
    let state = store.state();
    loop {
        let rows = store.rows(Space::Session, &start, BATCH_SIZE)?;
        let Some((last, ..)) = rows.last() else { break };
        start = [last, [0].as_slice()].concat();
        for (key, _, bytes) in rows {
            if has_ended(store, &bytes, at)? {
                continue;
            }
            let Ok(row) = serde_json::from_slice::<Row>(&bytes) else { continue };
            if selection.matches(&row) {
                sessions.push(row.into_view(key, &state));
            }
        }
    }
    sessions.sort_by(|a, b| b.last.cmp(&a.last).then_with(|| a.handle.cmp(&b.handle)));
    Ok(sessions)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Origin, Via, external::Person, session::open_external, write};
    use serde_json::json;
    use std::sync::Arc;
    use watchkeep_model::{Kind, label::Labels};
    use watchkeep_store::testing;

    fn find(store: &Store, id: &str) -> Option<Identity> {
        super::super::find(store, id).unwrap().map(|found| found.identity)
    }

    fn ann(subject: &str) -> Arc<Person> {
        let person = json!({"provider": "oidc", "source": "https://id.example", "name": "ann",
                            "subject": subject, "groups": ["ops"]});
        Arc::new(serde_json::from_value(person).unwrap())
    }

    async fn declare(store: &Store, hours: u32) {
        let name = "default".parse().unwrap();
        let spec = settings(hours);
        let change = Change::Put { kind: Kind::Settings, name, labels: Labels::new(), spec };
        write(store, "test", "settings", Vec::new(), vec![change]).await.unwrap();
    }

    fn settings(hours: u32) -> serde_json::Value {
        let grants = json!([{"group": "ops", "role": "viewer"}]);
        json!({"sign_in": {"session_hours": hours, "oidc": {
            "issuer": "https://id.example", "client_id": "wk", "grants": grants}}})
    }

    #[tokio::test]
    async fn a_reassigned_name_does_not_give_access_to_the_previous_users_sessions() {
        let dir = tempfile::tempdir().unwrap();
        let store = &testing::single(dir.path()).await;
        declare(store, 12).await;
        let mut ids = Vec::new();
        for person in [ann("one"), ann("two")] {
            let (id, open) = open_external(person, &Origin::default());
            write(store, "test", "signed in", Vec::new(), vec![open]).await.unwrap();
            ids.push(id);
        }
        for id in ids {
            let identity = find(store, &id).unwrap();
            assert_eq!((identity.actor.as_str(), identity.via), ("oidc/ann", Via::Session));
            let own = all(store, Selection::Own(&identity)).unwrap();
            let handles: Vec<String> = own.into_iter().map(|it| it.handle).collect();
            assert_eq!(handles, [handle(&id)]);
        }
        assert_eq!(
            all(store, Selection::Named("oidc/ann")).unwrap().len(),
            2,
            "an admin sees both"
        );
    }

    #[tokio::test]
    async fn external_sessions_end_after_session_hours() {
        let dir = tempfile::tempdir().unwrap();
        let store = &testing::single(dir.path()).await;
        declare(store, 12).await;
        let (id, open) = open_external(ann("one"), &Origin::default());
        write(store, "test", "signed in", Vec::new(), vec![open]).await.unwrap();
        let (_, row) = store.row(Space::Session, &key(&id)).unwrap().unwrap();
        let mut earlier: Row = serde_json::from_slice(&row).unwrap();
        earlier.created = UnixMs(now().0 - 13 * 3_600_000);
        let earlier = super::super::put(&id, &earlier);
        write(store, "test", "13 hours later", Vec::new(), vec![earlier]).await.unwrap();
        assert_eq!(find(store, &id), None);
        assert!(all(store, Selection::All).unwrap().is_empty());
        declare(store, 14).await;
        let found = all(store, Selection::All).unwrap().remove(0);
        assert_eq!(found.expires.since(found.created), 14 * 3_600_000);
        assert!(find(store, &id).is_some());
    }
}
