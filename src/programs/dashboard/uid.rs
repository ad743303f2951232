//! The Grafana uid of each declared dashboard. Links between dashboards use uids, so a dashboard keeps
//! the uid that it was imported with.

use sha2::{Digest as _, Sha256};
use std::collections::BTreeMap;
use watchkeep_model::{Name, Resource};

/// Grafana's limit.
const MAX_LEN: usize = 40;

/// Maps uids to dashboard names. `declared` must be all dashboards, sorted by name. If two have the
/// same uid, the first one keeps it.
#[must_use]
pub fn uids<'r>(declared: impl Iterator<Item = &'r Resource>) -> BTreeMap<String, Name> {
    let mut uids = BTreeMap::new();
    let mut others = Vec::new();
    for dashboard in declared {
        match dashboard.spec["uid"].as_str().filter(|uid| is_valid(uid)) {
            Some(uid) if !uids.contains_key(uid) => {
                uids.insert(uid.to_owned(), dashboard.name.clone());
            }
            _ => others.push(&dashboard.name),
        }
    }
    for name in others {
        let own = Some(name.as_str()).filter(|name| is_valid(name) && !uids.contains_key(*name));
        uids.insert(own.map_or_else(|| of_name(name.as_str()), str::to_owned), name.clone());
    }
    uids
}

/// The uid of a [built-in dashboard](super::built_in). Saving that dashboard in Grafana declares a copy with
/// this uid, which replaces it.
#[must_use]
pub fn of_built_in(name: &str) -> String {
    format!("watchkeep-{name}")
}

/// Whether Grafana accepts `text` as a uid.
#[must_use]
pub fn is_valid(text: &str) -> bool {
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
    (1..=MAX_LEN).contains(&text.len()) && text.bytes().all(allowed)
}

/// A uid for a name that is not a valid uid itself.
#[must_use]
pub fn of_name(name: &str) -> String {
    let digest = data_encoding::HEXLOWER.encode(&Sha256::digest(name));
    format!("wk-{}", &digest[..32])
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::{Kind, cluster::DeclaredState, fixture};

    fn of(dashboards: &[(&str, Option<&str>)]) -> Vec<(String, String)> {
        let mut state: DeclaredState = fixture::empty();
        for (name, uid) in dashboards {
            fixture::put(&mut state, Kind::Dashboard, name, json!({"title": "T", "uid": uid}));
        }
        let uids = uids(state.of(Kind::Dashboard));
        assert_eq!(uids.len(), dashboards.len(), "{uids:?}");
        uids.into_iter().map(|(uid, name)| (name.to_string(), uid)).collect()
    }

    #[test]
    fn dashboards_keep_their_uids_unless_they_collide() {
        let found = of(&[("a", Some("Xy_1")), ("b", Some("Xy_1")), ("c", None), ("d", Some("c"))]);
        let uid = |name: &str| found.iter().find(|(it, _)| it == name).unwrap().1.as_str();
        assert_eq!((uid("a"), uid("b"), uid("d")), ("Xy_1", "b", "c"));
        assert!(uid("c").starts_with("wk-"), "{found:?}");
    }

    #[test]
    fn every_name_gets_a_valid_uid() {
        let long = "x".repeat(200);
        for (name, uid) in of(&[("10.0.0.1", None), (&long, None), ("web", Some("no good"))]) {
            assert!(is_valid(&uid), "{name}: {uid}");
        }
    }
}
