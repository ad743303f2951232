//! By what Grafana knows each declared dashboard. Links between dashboards name that; so one that a
//! dashboard came with is kept.

use sha2::{Digest as _, Sha256};
use std::collections::BTreeMap;
use watchkeep_model::{Name, Resource};

/// Grafana takes no longer ones.
const LONGEST: usize = 40;

/// The uid of each dashboard, with its name. `declared` are all of them, sorted by name: of two that came
/// with the same uid the first one has it.
#[must_use]
pub fn uids<'r>(declared: impl Iterator<Item = &'r Resource>) -> BTreeMap<String, Name> {
    let mut uids = BTreeMap::new();
    let mut others = Vec::new();
    for dashboard in declared {
        match dashboard.spec["uid"].as_str().filter(|uid| is_one(uid)) {
            Some(uid) if !uids.contains_key(uid) => {
                uids.insert(uid.to_owned(), dashboard.name.clone());
            }
            _ => others.push(&dashboard.name),
        }
    }
    for name in others {
        let own = Some(name.as_str()).filter(|name| is_one(name) && !uids.contains_key(*name));
        uids.insert(own.map_or_else(|| of_name(name.as_str()), str::to_owned), name.clone());
    }
    uids
}

/// Of a [dashboard that comes with the product](super::built_in). Whoever saves one there declares a copy that has
/// this uid, and takes its place.
#[must_use]
pub fn of_built_in(name: &str) -> String {
    format!("watchkeep-{name}")
}

/// Whether Grafana takes it.
#[must_use]
pub fn is_one(text: &str) -> bool {
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
    (1..=LONGEST).contains(&text.len()) && text.bytes().all(allowed)
}

/// One for a name that is none itself.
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
    fn a_dashboard_keeps_the_uid_that_it_came_with_and_shares_it_with_none() {
        let found = of(&[("a", Some("Xy_1")), ("b", Some("Xy_1")), ("c", None), ("d", Some("c"))]);
        let uid = |name: &str| found.iter().find(|(it, _)| it == name).unwrap().1.as_str();
        assert_eq!((uid("a"), uid("b"), uid("d")), ("Xy_1", "b", "c"));
        assert!(uid("c").starts_with("wk-"), "{found:?}");
    }

    #[test]
    fn any_name_has_a_uid_that_grafana_takes() {
        let long = "x".repeat(200);
        for (name, uid) in of(&[("10.0.0.1", None), (&long, None), ("web", Some("no good"))]) {
            assert!(is_one(&uid), "{name}: {uid}");
        }
    }
}
