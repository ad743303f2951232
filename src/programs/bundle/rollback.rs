//! Plans the rollback of a component to an older version.
//!
//! A row in the store marks a version as rolled back, on all nodes. Versions imported later run as
//! usual, and deleting the row makes the version run again. Pure: the caller reads and writes the rows.

use super::{library::order, manifest::Item, version};
use serde::{Deserialize, Serialize};
use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
};
use watchkeep_model::Name;

/// Key prefix of these rows, which share their space with the announced items.
pub const PREFIX: &str = "left/";

/// The row of a rolled-back version. Older binaries ignore it and run the newest version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RolledBack {
    /// Component. Level 2.
    pub name: Name,
    /// Its version, for people. Level 2.
    pub version: String,
    /// Sum of its blob. Level 2.
    pub sha256: String,
}

/// The row key for the version with this sum.
#[must_use]
pub fn key(sha256: &str) -> String {
    format!("{PREFIX}{sha256}")
}

/// The changes needed to run another version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RollbackPlan {
    /// The current version.
    pub from: String,
    /// The target version.
    pub to: String,
    /// Versions to mark as rolled back.
    pub mark: Vec<RolledBack>,
    /// Sums whose mark is to be removed.
    pub unmark: Vec<String>,
}

/// Why a rollback is not possible.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RollbackError {
    /// No bundle contains the component.
    #[error("component `{0}` in the cluster")]
    Unknown(String),
    /// There is no older version.
    #[error("version of {name} before {version}")]
    NothingBefore {
        /// Component.
        name: String,
        /// The oldest.
        version: String,
    },
    /// The requested version is not in the cluster.
    #[error("{name} {version} in the cluster: it has {known}")]
    NoSuchVersion {
        /// Component.
        name: String,
        /// The requested version.
        version: String,
        /// The available versions, newest first.
        known: String,
    },
}

/// The newest available version of `name`.
#[must_use]
pub fn newest<'a>(items: &'a [Item], name: &str) -> Option<&'a Item> {
    items.iter().filter(|item| item.name.as_str() == name).max_by(|a, b| order(a, b))
}

/// Plans how to bring `name` to version `to`, or else to the version before the current one. `items`
/// are all that the cluster knows, `rolled_back` the sums that are already marked.
pub fn plan(
    items: &[Item],
    rolled_back: &BTreeSet<String>,
    name: &str,
    to: Option<&str>,
) -> Result<RollbackPlan, RollbackError> {
    let mut ours: Vec<&Item> = items.iter().filter(|item| item.name.as_str() == name).collect();
    ours.sort_by(|a, b| order(b, a));
    let now = ours.iter().find(|item| !rolled_back.contains(&item.sha256)).or(ours.first());
    let Some(now) = now else { return Err(RollbackError::Unknown(name.to_owned())) };
    let older = |item: &&&Item| version::compare(&item.version, &now.version) == Ordering::Less;
    let wanted = match to {
        Some(to) => ours.iter().find(|item| item.version == to).ok_or_else(|| {
            let mut known: Vec<&str> = ours.iter().map(|item| item.version.as_str()).collect();
            known.dedup();
            RollbackError::NoSuchVersion {
                name: name.to_owned(),
                version: to.to_owned(),
                known: known.join(", "),
            }
        })?,
        None => ours.iter().find(older).ok_or_else(|| RollbackError::NothingBefore {
            name: name.to_owned(),
            version: now.version.clone(),
        })?,
    };
    let (newer, rest): (Vec<&Item>, Vec<&Item>) = ours
        .iter()
        .copied()
        .partition(|item| version::compare(&item.version, &wanted.version) == Ordering::Greater);
    let mark = newer.into_iter().filter(|item| !rolled_back.contains(&item.sha256)).map(|item| {
        RolledBack {
            name: item.name.clone(),
            version: item.version.clone(),
            sha256: item.sha256.clone(),
        }
    });
    let target = rest.into_iter().filter(|item| item.version == wanted.version);
    let unmark = target.map(|item| item.sha256.clone()).filter(|sum| rolled_back.contains(sum));
    Ok(RollbackPlan {
        from: now.version.clone(),
        to: wanted.version.clone(),
        mark: deduplicate(mark),
        unmark: unmark.collect::<BTreeSet<_>>().into_iter().collect(),
    })
}

/// Removes duplicates: the same blob may be announced by several items.
fn deduplicate(rows: impl Iterator<Item = RolledBack>) -> Vec<RolledBack> {
    rows.map(|row| (row.sha256.clone(), row)).collect::<BTreeMap<_, _>>().into_values().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manifest::{Arch, Install, ItemKind, Source};

    fn item(name: &str, version: &str) -> Item {
        let sha256 = format!("{name}-{version}");
        Item {
            name: name.parse().unwrap(),
            version: version.into(),
            arch: Arch::Any,
            kind: ItemKind::Component,
            size: 1,
            path: format!("blobs/{sha256}"),
            sha256,
            licence: "Apache-2.0".into(),
            source: Source::Path { file: name.into() },
            install: Install::default(),
        }
    }

    fn items() -> Vec<Item> {
        let versions = ["3.5.3", "3.14.0", "3.9.1", "3.14.0"];
        let ours = versions.map(|version| item("prometheus", version));
        ours.into_iter().chain([item("alertmanager", "1")]).collect()
    }

    fn sums(left: &[&str]) -> BTreeSet<String> {
        left.iter().map(|version| format!("prometheus-{version}")).collect()
    }

    /// The plan, as text.
    fn plan(left: &[&str], to: Option<&str>) -> String {
        let plan = super::plan(&items(), &sums(left), "prometheus", to).unwrap();
        let mark: Vec<String> = plan.mark.into_iter().map(|left| left.version).collect();
        format!("{} to {}, leaves {mark:?}, takes {:?}", plan.from, plan.to, plan.unmark)
    }

    #[test]
    fn a_rollback_goes_back_one_version_or_to_the_named_one() {
        assert_eq!(plan(&[], None), r#"3.14.0 to 3.9.1, leaves ["3.14.0"], takes []"#);
        assert_eq!(plan(&["3.14.0"], None), r#"3.9.1 to 3.5.3, leaves ["3.9.1"], takes []"#);
        let far = plan(&[], Some("3.5.3"));
        assert_eq!(far, r#"3.14.0 to 3.5.3, leaves ["3.14.0", "3.9.1"], takes []"#);
        let again = plan(&["3.14.0", "3.9.1"], Some("3.9.1"));
        assert_eq!(again, r#"3.5.3 to 3.9.1, leaves [], takes ["prometheus-3.9.1"]"#);
    }

    #[test]
    fn an_impossible_rollback_gives_the_reason() {
        let error = |left: &[&str], name: &str, to| {
            super::plan(&items(), &sums(left), name, to).unwrap_err().to_string()
        };
        let nothing = error(&["3.14.0", "3.9.1"], "prometheus", None);
        assert!(nothing.contains("before 3.5.3"), "{nothing}");
        let other = error(&[], "prometheus", Some("2.0"));
        assert!(other.ends_with("it has 3.14.0, 3.9.1, 3.5.3"), "{other}");
        assert!(error(&[], "thanos", None).contains("component `thanos`"));
    }
}
