//! Rows for join tokens and for nodes that are joining, leaving or removed. The writer validates each change and
//! guards it with preconditions on what it read.

use bytes::Bytes;
use std::collections::BTreeMap;
use watchkeep_model::{
    NodeId,
    cluster::Member,
    standing::{JoinToken, Standing},
};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

/// Effectively unlimited.
const MAX_ROWS: usize = 10_000;

fn row_key(node: NodeId) -> Bytes {
    node.to_string().into()
}

/// The standing of every node that is not a full member.
pub fn standings(store: &Store) -> Result<BTreeMap<NodeId, Standing>, StoreError> {
    let rows = store.rows(Space::Standing, b"", MAX_ROWS)?.into_iter();
    let parse = |key: &[u8], row: &[u8]| {
        let node = str::from_utf8(key).ok()?.parse().ok()?;
        Some((node, serde_json::from_slice(row).ok()?))
    };
    Ok(rows.filter_map(|(key, _, row)| parse(&key, &row)).collect())
}

pub fn standing(store: &Store, node: NodeId) -> Result<Option<Standing>, StoreError> {
    let row = store.row(Space::Standing, &row_key(node))?;
    Ok(row.and_then(|(_, row)| serde_json::from_slice(&row).ok()))
}

/// The change that stores a node's standing; `None` = it is a full member.
pub fn put_standing(node: NodeId, standing: Option<&Standing>) -> serde_json::Result<Change> {
    Ok(match standing {
        Some(standing) => {
            let value = serde_json::to_vec(standing)?;
            Change::PutRow(Space::Standing, row_key(node), value.into())
        }
        None => Change::DeleteRow(Space::Standing, row_key(node)),
    })
}

/// A precondition that the standing of `node` has not changed since now.
pub fn standing_unchanged(store: &Store, node: NodeId) -> Result<Precondition, StoreError> {
    let revision = store.row(Space::Standing, &row_key(node))?.map(|(revision, _)| revision);
    Ok(Precondition::Row(Space::Standing, row_key(node), revision))
}

/// The change that stores a member and its address.
pub fn put_member(member: &Member) -> serde_json::Result<Change> {
    let value = serde_json::to_vec(member)?;
    Ok(Change::PutRow(Space::Member, row_key(member.id), value.into()))
}

#[must_use]
pub fn delete_member(node: NodeId) -> Change {
    Change::DeleteRow(Space::Member, row_key(node))
}

/// All join tokens by id, including used-up and expired ones.
pub fn tokens(store: &Store) -> Result<Vec<(String, JoinToken)>, StoreError> {
    let rows = store.rows(Space::JoinToken, b"", MAX_ROWS)?.into_iter();
    let parse = |key: &[u8], row: &[u8]| {
        Some((str::from_utf8(key).ok()?.to_owned(), serde_json::from_slice(row).ok()?))
    };
    Ok(rows.filter_map(|(key, _, row)| parse(&key, &row)).collect())
}

/// One join token, and a precondition that it is unchanged.
pub fn token(store: &Store, id: &str) -> Result<Option<(Precondition, JoinToken)>, StoreError> {
    let key = Bytes::copy_from_slice(id.as_bytes());
    let Some((revision, row)) = store.row(Space::JoinToken, &key)? else { return Ok(None) };
    let unchanged = Precondition::Row(Space::JoinToken, key, Some(revision));
    Ok(serde_json::from_slice(&row).ok().map(|token| (unchanged, token)))
}

/// The change that stores a join token.
pub fn put_token(id: &str, token: &JoinToken) -> serde_json::Result<Change> {
    let key = Bytes::copy_from_slice(id.as_bytes());
    Ok(Change::PutRow(Space::JoinToken, key, serde_json::to_vec(token)?.into()))
}

/// The change that revokes a join token.
#[must_use]
pub fn delete_token(id: &str) -> Change {
    Change::DeleteRow(Space::JoinToken, Bytes::copy_from_slice(id.as_bytes()))
}
