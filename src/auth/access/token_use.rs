//! When API tokens were last used, and from where. Written in the background at most once an hour, and sooner when a
//! token comes from a new address, which is also recorded in the audit.

use super::{Origin, writes::write};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, UnixMs, audit::Verb, resource::Key};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

/// The shortest time between two writes.
const INTERVAL_MS: u64 = 3_600_000;
/// The same when the address is new.
const NEW_ADDRESS_INTERVAL_MS: u64 = 60_000;
/// How many addresses are remembered.
const MAX_ADDRESSES: usize = 8;

/// The recorded use of a token.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Use {
    /// The last use, accurate to an hour.
    pub last: UnixMs,
    /// Source addresses, newest first.
    #[serde(default)]
    pub from: Vec<String>,
}

/// Row of a token's use within [`Space::Credential`]; no name has a slash.
pub fn row_key(id: &str) -> Bytes {
    Bytes::from(format!("used/{id}"))
}

pub fn read(store: &Store, id: &str) -> Result<Option<Use>, StoreError> {
    let row = store.row(Space::Credential, &row_key(id))?;
    Ok(row.and_then(|(_, row)| serde_json::from_slice(&row).ok()))
}

/// Records the use of `actor` if it is a token, in the background.
pub fn record(store: &Store, actor: &str, origin: &Origin) {
    let Some(id) = actor.strip_prefix("token/") else { return };
    let from = origin.from.clone().unwrap_or_default();
    let Ok(row) = store.row(Space::Credential, &row_key(id)) else { return };
    let before = row.as_ref().map(|(revision, _)| *revision);
    let known = row.and_then(|(_, row)| serde_json::from_slice::<Use>(&row).ok());
    let known = known.unwrap_or_default();
    let at = now();
    let is_new_address = !known.from.contains(&from);
    if at.since(known.last) <= if is_new_address { NEW_ADDRESS_INTERVAL_MS } else { INTERVAL_MS } {
        return;
    }
    let mut changes = vec![put(id, at, from, known)];
    if is_new_address {
        changes.push((&origin.note(actor, Verb::TokenNewAddress).about(actor)).into());
    }
    // Only one of several concurrent requests writes, and no row is left for a token that is deleted meanwhile.
    let unchanged = Precondition::Row(Space::Credential, row_key(id), before);
    let Ok(name) = id.parse() else { return };
    let token = Precondition::Exists(Key { kind: Kind::Token, name });
    let store = store.clone();
    tokio::spawn(async move {
        let written = write(&store, "system", "token used", vec![unchanged, token], changes).await;
        if let Err(error) = written {
            tracing::debug!(%error, "use of a token not recorded");
        }
    });
}

fn put(id: &str, last: UnixMs, from: String, known: Use) -> Change {
    let mut all = known.from;
    all.retain(|other| *other != from);
    all.insert(0, from);
    all.truncate(MAX_ADDRESSES);
    let used = Use { last, from: all };
    let row = serde_json::to_vec(&used).unwrap_or_default();
    Change::PutRow(Space::Credential, row_key(id), row.into())
}
