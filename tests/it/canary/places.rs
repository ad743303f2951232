//! The API paths to search, and the places where a canary is allowed.

use super::{HEADER, IN_URL, search::Found};
use serde_json::Value;
use std::collections::BTreeSet;

/// Whether the canary is expected in the place where it was found.
pub(super) fn is_allowed(found: &Found) -> bool {
    let place = found.place.as_str();
    let file = |name: &str| place.ends_with(name);
    match found.canary.as_str() {
        // The operator reads it from this file until it is changed. It is also printed once on the terminal, which is
        // a log file here.
        "first password" => {
            let logs = ["/n1/log", "/n2/log", "/n3/log"];
            file("/data/initial-admin-password") || logs.into_iter().any(file)
        }
        // Prometheus reads the password for scraping the other programs from this file.
        "programs' password" => file("/data/components/web.password"),
        // Declared values are in the store, and wherever operators are shown declared objects.
        HEADER | IN_URL => {
            let store = ["/data/state.redb", "/data/raft-log.redb"].into_iter().any(file)
                || place.contains("/data/snapshots/");
            let shown = ["/api/v1/channels", "/api/v1/export", "/api/v1/history"];
            store
                || shown.into_iter().any(|path| place.starts_with(path))
                || ["watchkeep export", "watchkeep history"].contains(&place)
        }
        _ => false,
    }
}

/// All `GET` paths, with their parameters filled with names that exist.
pub(super) fn readable(document: &Value) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    for (path, methods) in document["paths"].as_object().unwrap() {
        if methods.get("get").is_none() {
            continue;
        }
        for name in [
            "mail",
            "web",
            "smtp",
            "oidc",
            "ldap",
            "ops",
            "eve",
            "ci",
            "told",
            "default",
            "prometheus",
            "1",
        ] {
            let mut filled = String::new();
            for part in path.split('/').skip(1) {
                let part = if part.starts_with('{') { name } else { part };
                filled.push('/');
                filled.push_str(part);
            }
            all.insert(filled);
        }
    }
    all
}
