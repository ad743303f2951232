//! Which version of a component is to run, where that is not the newest: rows that name the ones
//! that were left. The nodes follow them, one replica at a time.

use std::collections::{BTreeMap, BTreeSet};
use watchkeep_bundle::{
    Accepted, BundleError, Item, catalog,
    rollback::{self, RollbackError, RollbackPlan, RolledBack},
};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

/// More than there ever are.
const ROWS: usize = 100_000;

/// Where a component is to go.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Goal {
    /// The version before the one that is wanted now.
    Before,
    /// The newest, whatever was left.
    Newest,
    /// This one.
    Version(String),
}

/// Why it cannot.
#[derive(Debug, thiserror::Error)]
pub enum VersionError {
    /// The cluster does not have it.
    #[error(transparent)]
    Back(#[from] RollbackError),
    /// It would lose what is on the disk.
    #[error(
        "{name} {to} cannot read the data that {newest} has written: the oldest version that can is \
         {read_from}"
    )]
    Data {
        /// Component.
        name: String,
        /// The wanted version.
        to: String,
        /// The newest that there is.
        newest: String,
        /// The oldest that would do.
        read_from: String,
    },
    /// What is known of it cannot be read.
    #[error(transparent)]
    Catalog(#[from] BundleError),
    /// The store could not be read.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Sums of the versions that were left.
///
/// # Errors
/// The store cannot be read.
pub fn left(store: &Store) -> Result<BTreeSet<String>, StoreError> {
    let rows = store.rows(Space::Bundle, rollback::PREFIX.as_bytes(), ROWS)?.into_iter();
    let ours = rows.take_while(|(key, ..)| key.starts_with(rollback::PREFIX.as_bytes()));
    let lefts = ours.filter_map(|(_, _, row)| serde_json::from_slice::<RolledBack>(&row).ok());
    Ok(lefts.map(|left| left.sha256).collect())
}

/// Every item that the cluster knows.
fn items(store: &Store) -> Result<Vec<Item>, StoreError> {
    let rows = store.rows(Space::Bundle, b"", ROWS)?.into_iter();
    let items = rows.filter_map(|(_, _, row)| serde_json::from_slice::<Accepted>(&row).ok());
    Ok(items.map(|accepted| accepted.item).collect())
}

/// The way back of each component that has one, by name.
///
/// # Errors
/// The store cannot be read.
pub fn ways(store: &Store) -> Result<BTreeMap<String, RollbackPlan>, StoreError> {
    let (items, left) = (items(store)?, left(store)?);
    let names: BTreeSet<&str> = items.iter().map(|item| item.name.as_str()).collect();
    let way = |name: &str| {
        let way = way(&items, &left, name, &Goal::Before).ok()?;
        Some((name.to_owned(), way))
    };
    Ok(names.into_iter().filter_map(way).collect())
}

/// How to bring `component` there, and the changes of rows that do it.
///
/// # Errors
/// [`VersionError`].
pub fn go(
    store: &Store,
    component: &str,
    goal: &Goal,
) -> Result<(RollbackPlan, Vec<Change>), VersionError> {
    let way = way(&items(store)?, &left(store)?, component, goal)?;
    let leave = way.leave.iter().filter_map(|left| {
        let row = serde_json::to_vec(left).ok()?;
        Some(Change::PutRow(Space::Bundle, rollback::key(&left.sha256).into(), row.into()))
    });
    let take =
        way.take.iter().map(|sum| Change::DeleteRow(Space::Bundle, rollback::key(sum).into()));
    let changes = leave.chain(take).collect();
    Ok((way, changes))
}

/// How to bring `component` there, among all `items` and those that were `left`.
fn way(
    items: &[Item],
    left: &BTreeSet<String>,
    component: &str,
    goal: &Goal,
) -> Result<RollbackPlan, VersionError> {
    let to = match goal {
        Goal::Before => None,
        Goal::Newest => rollback::newest(items, component).map(|item| item.version.as_str()),
        Goal::Version(version) => Some(version.as_str()),
    };
    let way = rollback::plan(items, left, component, to)?;
    // Whatever is newest may have run.
    let newest =
        rollback::newest(items, component).map_or_else(String::new, |it| it.version.clone());
    if let Some(read_from) = catalog::too_old_for_data(component, &newest, &way.to)? {
        let (name, to) = (component.to_owned(), way.to);
        return Err(VersionError::Data { name, to, newest, read_from });
    }
    Ok(way)
}
