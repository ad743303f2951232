//! The way back to an older version of a component: the newer ones are left.
//!
//! A version is left by a row of the store, so on all nodes. It blocks no way forward: whatever
//! comes later runs as before, and a version that was left runs again when its row is taken away.
//! Pure: the rows are read and written by others.

use super::{library::order, manifest::Item, version};
use serde::{Deserialize, Serialize};
use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
};
use watchkeep_model::Name;

/// Begins the keys of the rows, among those of announced items.
pub const PREFIX: &str = "left/";

/// One row. Binaries that do not know it take it for no item, and run the newest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Left {
    /// Component. Level 2.
    pub name: Name,
    /// Its version, for people. Level 2.
    pub version: String,
    /// Sum of its blob. Level 2.
    pub sha256: String,
}

/// Where the row of the version with this sum is.
#[must_use]
pub fn key(sha256: &str) -> String {
    format!("{PREFIX}{sha256}")
}

/// What it takes to run another version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RollbackPlan {
    /// The version that is wanted now.
    pub from: String,
    /// The one that will be.
    pub to: String,
    /// To be left for that, besides what is.
    pub leave: Vec<Left>,
    /// Sums that were left and are wanted again.
    pub take: Vec<String>,
}

/// Why there is no way back.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BackError {
    /// No bundle brought it.
    #[error("component `{0}` in the cluster")]
    Unknown(String),
    /// There is only one.
    #[error("version of {name} before {version}")]
    NothingBefore {
        /// Component.
        name: String,
        /// The oldest.
        version: String,
    },
    /// Not that one.
    #[error("{name} {version} in the cluster: it has {known}")]
    NoSuchVersion {
        /// Component.
        name: String,
        /// As asked for.
        version: String,
        /// Those that there are, the newest first.
        known: String,
    },
}

/// The newest version of `name` that there is.
#[must_use]
pub fn newest<'a>(items: &'a [Item], name: &str) -> Option<&'a Item> {
    items.iter().filter(|item| item.name.as_str() == name).max_by(|a, b| order(a, b))
}

/// How to bring `name` to version `to`, or to the one before the one that is wanted now. `items`
/// are those the cluster knows, `left` the sums of those that were left.
///
/// # Errors
/// [`BackError`].
pub fn way(
    items: &[Item],
    left: &BTreeSet<String>,
    name: &str,
    to: Option<&str>,
) -> Result<RollbackPlan, BackError> {
    let mut ours: Vec<&Item> = items.iter().filter(|item| item.name.as_str() == name).collect();
    ours.sort_by(|a, b| order(b, a));
    let now = ours.iter().find(|item| !left.contains(&item.sha256)).or(ours.first());
    let Some(now) = now else { return Err(BackError::Unknown(name.to_owned())) };
    let older = |item: &&&Item| version::compare(&item.version, &now.version) == Ordering::Less;
    let wanted = match to {
        Some(to) => ours.iter().find(|item| item.version == to).ok_or_else(|| {
            let mut known: Vec<&str> = ours.iter().map(|item| item.version.as_str()).collect();
            known.dedup();
            BackError::NoSuchVersion {
                name: name.to_owned(),
                version: to.to_owned(),
                known: known.join(", "),
            }
        })?,
        None => ours.iter().find(older).ok_or_else(|| BackError::NothingBefore {
            name: name.to_owned(),
            version: now.version.clone(),
        })?,
    };
    let (newer, rest): (Vec<&Item>, Vec<&Item>) = ours
        .iter()
        .copied()
        .partition(|item| version::compare(&item.version, &wanted.version) == Ordering::Greater);
    let leave = newer.into_iter().filter(|item| !left.contains(&item.sha256)).map(|item| Left {
        name: item.name.clone(),
        version: item.version.clone(),
        sha256: item.sha256.clone(),
    });
    let again = rest.into_iter().filter(|item| item.version == wanted.version);
    let take = again.map(|item| item.sha256.clone()).filter(|sum| left.contains(sum));
    Ok(RollbackPlan {
        from: now.version.clone(),
        to: wanted.version.clone(),
        leave: once(leave),
        take: take.collect::<BTreeSet<_>>().into_iter().collect(),
    })
}

/// An item may be announced in several words.
fn once(left: impl Iterator<Item = Left>) -> Vec<Left> {
    left.map(|left| (left.sha256.clone(), left)).collect::<BTreeMap<_, _>>().into_values().collect()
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

    /// In words: from, to, what is left for it, what is taken again.
    fn way(left: &[&str], to: Option<&str>) -> String {
        let way = super::way(&items(), &sums(left), "prometheus", to).unwrap();
        let leave: Vec<String> = way.leave.into_iter().map(|left| left.version).collect();
        format!("{} to {}, leaves {leave:?}, takes {:?}", way.from, way.to, way.take)
    }

    #[test]
    fn back_is_one_version_at_a_time_or_to_the_one_that_is_named() {
        assert_eq!(way(&[], None), r#"3.14.0 to 3.9.1, leaves ["3.14.0"], takes []"#);
        assert_eq!(way(&["3.14.0"], None), r#"3.9.1 to 3.5.3, leaves ["3.9.1"], takes []"#);
        let far = way(&[], Some("3.5.3"));
        assert_eq!(far, r#"3.14.0 to 3.5.3, leaves ["3.14.0", "3.9.1"], takes []"#);
        let again = way(&["3.14.0", "3.9.1"], Some("3.9.1"));
        assert_eq!(again, r#"3.5.3 to 3.9.1, leaves [], takes ["prometheus-3.9.1"]"#);
    }

    #[test]
    fn where_there_is_no_way_back_it_is_said_why() {
        let error = |left: &[&str], name: &str, to| {
            super::way(&items(), &sums(left), name, to).unwrap_err().to_string()
        };
        let nothing = error(&["3.14.0", "3.9.1"], "prometheus", None);
        assert!(nothing.contains("before 3.5.3"), "{nothing}");
        let other = error(&[], "prometheus", Some("2.0"));
        assert!(other.ends_with("it has 3.14.0, 3.9.1, 3.5.3"), "{other}");
        assert!(error(&[], "thanos", None).contains("component `thanos`"));
    }
}
