//! Rollback of components. Rows name the versions that were rolled back from, and the nodes follow
//! them, one replica at a time.

use std::collections::{BTreeMap, BTreeSet};
use watchkeep_bundle::{
    Accepted, BundleError, Item, catalog,
    rollback::{self, RollbackError, RollbackPlan, RolledBack},
};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

/// A limit that is never reached.
const ROWS: usize = 100_000;

/// The version to change a component to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Goal {
    /// The version before the one that is wanted now.
    Before,
    /// The newest, undoing all rollbacks.
    Newest,
    /// This one.
    Version(String),
}

/// Why the version cannot be changed.
#[derive(Debug, thiserror::Error)]
pub enum VersionError {
    /// The cluster does not have it.
    #[error(transparent)]
    Back(#[from] RollbackError),
    /// The older version could not read the data on disk.
    #[error(
        "{name} {to} cannot read the data that {newest} has written: the oldest version that can is \
         {read_from}"
    )]
    Data {
        /// Component.
        name: String,
        /// The wanted version.
        to: String,
        /// The newest available version.
        newest: String,
        /// The oldest version that can read the data.
        read_from: String,
    },
    /// The catalogue cannot be read.
    #[error(transparent)]
    Catalog(#[from] BundleError),
    /// The store could not be read.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The checksums of the versions that were rolled back from.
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

/// The rollback plan of each component that has an earlier version, by name.
///
/// # Errors
/// The store cannot be read.
pub fn rollback_plans(store: &Store) -> Result<BTreeMap<String, RollbackPlan>, StoreError> {
    let items = items(store)?;
    let left = left(store)?;
    let names: BTreeSet<&str> = items.iter().map(|item| item.name.as_str()).collect();
    let plan_of = |name: &str| {
        let plan = plan(&items, &left, name, &Goal::Before).ok()?;
        Some((name.to_owned(), plan))
    };
    Ok(names.into_iter().filter_map(plan_of).collect())
}

/// The plan for changing `component` to `goal`, and the changes of rows that carry it out.
///
/// # Errors
/// [`VersionError`].
pub fn plan_change(
    store: &Store,
    component: &str,
    goal: &Goal,
) -> Result<(RollbackPlan, Vec<Change>), VersionError> {
    let plan = plan(&items(store)?, &left(store)?, component, goal)?;
    let mark = plan.mark.iter().filter_map(|left| {
        let row = serde_json::to_vec(left).ok()?;
        Some(Change::PutRow(Space::Bundle, rollback::key(&left.sha256).into(), row.into()))
    });
    let unmark =
        plan.unmark.iter().map(|sum| Change::DeleteRow(Space::Bundle, rollback::key(sum).into()));
    let changes = mark.chain(unmark).collect();
    Ok((plan, changes))
}

/// The plan for changing `component` to `goal`, given all `items` and those that were `left`.
fn plan(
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
    let plan = rollback::plan(items, left, component, to)?;
    // The newest version may have run and written data.
    let newest =
        rollback::newest(items, component).map_or_else(String::new, |it| it.version.clone());
    if let Some(read_from) = catalog::too_old_for_data(component, &newest, &plan.to)? {
        let name = component.to_owned();
        let to = plan.to;
        return Err(VersionError::Data { name, to, newest, read_from });
    }
    Ok(plan)
}
