//! The rows of a [replacement](watchkeep_peer::replacement) of the CA and the data key, and what it waits for.
//!
//! | row of the cluster space | written by | holds |
//! | --- | --- | --- |
//! | `keys/request` | the API | nothing; it asks the leader to begin |
//! | `keys`, with `ca` and `ca_key` | the leader | the stage |
//! | `keys/node/ID` | that node | the last step that it has completed |

mod replacer;

pub use replacer::{METHODS, Replacer, Resealer, Statuses};

use bytes::Bytes;
use watchkeep_model::{NodeId, Revision, observed::NodeStatus};
use watchkeep_peer::replacement::{Keys, Replacement};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

/// Feature level from which all members follow a replacement.
pub const LEVEL: u32 = 5;

const REQUEST: &[u8] = b"keys/request";
const STAGE: &str = "keys";

/// The stored keys; `row` reads the cluster space.
pub fn from_rows(row: impl Fn(&str) -> anyhow::Result<Option<Bytes>>) -> anyhow::Result<Keys> {
    let text = |key: &str| {
        let row = row(key)?.ok_or_else(|| anyhow::anyhow!("there is no cluster row {key}"))?;
        anyhow::Ok(String::from_utf8(row.to_vec())?)
    };
    let replacement = row(STAGE)?.map(|row| serde_json::from_slice(&row)).transpose()?;
    Ok(Keys {
        ca_pem: text("ca")?,
        ca_key_sealed: text("ca_key")?,
        replacement: replacement.unwrap_or_default(),
    })
}

/// The changes that store the keys.
pub fn put(keys: &Keys) -> serde_json::Result<[Change; 3]> {
    let row = |key: &'static str, value: Vec<u8>| {
        Change::PutRow(Space::Cluster, key.into(), value.into())
    };
    Ok([
        row("ca", keys.ca_pem.clone().into()),
        row("ca_key", keys.ca_key_sealed.clone().into()),
        row(STAGE, serde_json::to_vec(&keys.replacement)?),
    ])
}

/// The stored keys, with the revision of their stage.
///
/// # Errors
/// The store cannot be read, or the cluster is not formed yet.
pub fn stored(store: &Store) -> anyhow::Result<(Option<Revision>, Keys)> {
    let revision = || anyhow::Ok(store.row(Space::Cluster, STAGE.as_bytes())?.map(|it| it.0));
    // The three rows are written together, and read one by one.
    loop {
        let before = revision()?;
        let keys = from_rows(|key| Ok(store.row(Space::Cluster, key.as_bytes())?.map(|it| it.1)))?;
        if revision()? == before {
            return Ok((before, keys));
        }
    }
}

/// The change that makes the leader begin a replacement.
#[must_use]
pub const fn request() -> Change {
    Change::PutRow(Space::Cluster, Bytes::from_static(REQUEST), Bytes::new())
}

pub fn is_requested(store: &Store) -> Result<bool, StoreError> {
    Ok(store.row(Space::Cluster, REQUEST)?.is_some())
}

/// Describes the nodes and components that have not completed the current step.
pub fn awaited(
    store: &Store,
    replacement: &Replacement,
    statuses: &[NodeStatus],
) -> Result<Vec<String>, StoreError> {
    let mut awaited = Vec::new();
    for member in store.state().members.values() {
        let completed_step =
            completed_step(store, member.id)?.filter(|(_, step)| *step >= replacement.step);
        let Some(((since, _), status)) =
            completed_step.zip(statuses.iter().find(|it| it.id == member.id))
        else {
            awaited.push(format!("node {}", member.name));
            continue;
        };
        // The node wrote its row after it changed the files, so what is live from that index on has the new CAs.
        let behind = status.configs.iter().filter(|config| config.live_index < since.0);
        awaited.extend(behind.map(|config| format!("{} on {}", config.component, member.name)));
    }
    Ok(awaited)
}

fn node_row(node: NodeId) -> Bytes {
    format!("keys/node/{node}").into()
}

fn completed_step(store: &Store, node: NodeId) -> Result<Option<(Revision, u64)>, StoreError> {
    let row = store.row(Space::Cluster, &node_row(node))?;
    Ok(row.and_then(|(revision, step)| Some((revision, serde_json::from_slice(&step).ok()?))))
}
