//! Sessions as people see them: listed, named by a handle, and ended. A cookie cannot be told from
//! any of it.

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
const STRIDE: usize = 500;

/// A session as people see it; the cookie cannot be told from it.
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
    /// The change that ends it.
    key: Bytes,
}

impl SessionView {
    /// The change that ends it.
    pub fn end(&self) -> Change {
        Change::DeleteRow(Space::Session, self.key.clone())
    }
}

impl Row {
    fn shown(self, key: Bytes, state: &DeclaredState) -> SessionView {
        let expires = self.end(state);
        SessionView {
            handle: HEXLOWER.encode(&key[..HANDLE.min(key.len())]),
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

/// Bytes of a row's key that name the session to people: guessing others from them is as hard as
/// guessing a cookie.
const HANDLE: usize = 10;

/// What names the session of a cookie to people.
pub fn handle(id: &str) -> String {
    HEXLOWER.encode(&key(id)[..HANDLE])
}

/// Whose sessions are meant.
#[derive(Debug, Clone, Copy)]
pub enum Selection<'a> {
    /// Of all.
    Everybodys,
    /// Of this name, whoever has it.
    Named(&'a str),
    /// Of whoever asks: a provider may give the name of somebody who left to somebody else.
    Own(&'a Identity),
}

impl Selection<'_> {
    fn has(self, row: &Row) -> bool {
        match self {
            Self::Everybodys => true,
            Self::Named(user) => row.user == user,
            Self::Own(identity) => {
                let same = match (&row.outside, &identity.outside) {
                    (None, None) => true,
                    (Some(one), Some(other)) => one.is_same(other),
                    _ => false,
                };
                same && row.user == identity.actor
            }
        }
    }
}

/// Sessions that count now, newest first.
pub fn all(store: &Store, whose: Selection<'_>) -> Result<Vec<SessionView>, StoreError> {
    let (at, mut shown, mut start) = (now(), Vec::new(), Vec::new());
    let state = store.state();
    loop {
        let rows = store.rows(Space::Session, &start, STRIDE)?;
        let Some((last, ..)) = rows.last() else { break };
        start = [last, [0].as_slice()].concat();
        for (key, _, bytes) in rows {
            if has_ended(store, &bytes, at)? {
                continue;
            }
            let Ok(row) = serde_json::from_slice::<Row>(&bytes) else { continue };
            if whose.has(&row) {
                shown.push(row.shown(key, &state));
            }
        }
    }
    shown.sort_by(|a, b| b.last.cmp(&a.last).then_with(|| a.handle.cmp(&b.handle)));
    Ok(shown)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Origin, Via, external::Person, session::open_outside, write};
    use serde_json::json;
    use std::sync::Arc;
    use watchkeep_model::{Kind, label::Labels};
    use watchkeep_store::testing;

    fn find(store: &Store, id: &str) -> Option<Identity> {
        super::super::find(store, id).unwrap().map(|held| held.identity)
    }

    fn ann(subject: &str) -> Arc<Person> {
        let person = json!({"provider": "oidc", "source": "https://id.example", "name": "ann",
                            "subject": subject, "groups": ["ops"]});
        Arc::new(serde_json::from_value(person).unwrap())
    }

    async fn declare(store: &Store, hours: u32) {
        let (name, spec) = ("default".parse().unwrap(), settings(hours));
        let change = Change::Put { kind: Kind::Settings, name, labels: Labels::new(), spec };
        write(store, "test", "settings", Vec::new(), vec![change]).await.unwrap();
    }

    fn settings(hours: u32) -> serde_json::Value {
        let grants = json!([{"group": "ops", "role": "viewer"}]);
        json!({"sign_in": {"session_hours": hours, "oidc": {
            "issuer": "https://id.example", "client_id": "wk", "grants": grants}}})
    }

    #[tokio::test]
    async fn who_got_a_name_of_somebody_else_from_the_provider_does_not_get_their_sessions() {
        let dir = tempfile::tempdir().unwrap();
        let store = &testing::single(dir.path()).await;
        declare(store, 12).await;
        let mut ids = Vec::new();
        for person in [ann("one"), ann("two")] {
            let (id, open) = open_outside(person, &Origin::default());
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
    async fn people_from_outside_sign_in_again_after_the_hours_that_the_settings_say() {
        let dir = tempfile::tempdir().unwrap();
        let store = &testing::single(dir.path()).await;
        declare(store, 12).await;
        let (id, open) = open_outside(ann("one"), &Origin::default());
        write(store, "test", "signed in", Vec::new(), vec![open]).await.unwrap();
        let (_, row) = store.row(Space::Session, &key(&id)).unwrap().unwrap();
        let mut earlier: Row = serde_json::from_slice(&row).unwrap();
        earlier.created = UnixMs(now().0 - 13 * 3_600_000);
        let earlier = super::super::put(&id, &earlier);
        write(store, "test", "13 hours later", Vec::new(), vec![earlier]).await.unwrap();
        assert_eq!(find(store, &id), None);
        assert!(all(store, Selection::Everybodys).unwrap().is_empty());
        declare(store, 14).await;
        let found = all(store, Selection::Everybodys).unwrap().remove(0);
        assert_eq!(found.expires.since(found.created), 14 * 3_600_000);
        assert!(find(store, &id).is_some());
    }
}
