//! Checks that a second, independent channel exists, so that the loss of one can be reported.

use super::probe::{Endpoint, endpoints, used};
use std::collections::BTreeSet;
use watchkeep_egress::outgoing::SecretValue;
use watchkeep_model::{Kind, cluster::DeclaredState};
use watchkeep_scope::Owner;

/// What is missing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Lacking {
    /// Every channel belongs to a project, so site-wide warnings reach nobody.
    Shared,
    /// All lead to one service.
    Second,
    /// All are found by a name, so none works without DNS.
    Address,
}

impl Lacking {
    /// For programs.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Shared => "no_channel",
            Self::Second => "one_channel",
            Self::Address => "dns",
        }
    }
}

/// What is missing first of all; `None` also where nobody is notified of anything yet.
#[must_use]
pub fn lacking(state: &DeclaredState, secrets: &SecretValue) -> Option<Lacking> {
    let used = used(state);
    let is_shared =
        |name: &String| Owner::of_declared(state, Kind::Channel, name) == Some(Owner::Shared);
    let shared: BTreeSet<String> = used.iter().filter(|name| is_shared(name)).cloned().collect();
    let endpoints = endpoints(state, secrets, &shared);
    match endpoints.len() {
        _ if used.is_empty() => None,
        _ if shared.is_empty() => Some(Lacking::Shared),
        0 | 1 => Some(Lacking::Second),
        _ => endpoints.values().all(Endpoint::is_name).then_some(Lacking::Address),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::sync::Arc;
    use watchkeep_model::{fixture::Declared, secret::ReadSecretError};

    #[test]
    fn two_services_of_which_one_needs_no_name_are_enough() {
        let secrets: SecretValue = Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned())));
        let mut declared = Declared::new();
        let mut now = |name: &str, spec: serde_json::Value, used: &[&str]| {
            declared.put(Kind::Channel, name, spec);
            declared.put(Kind::Receiver, "ops", json!({"channels": used}));
            lacking(&declared.state(), &secrets)
        };
        let hook = |host: &str| json!({"type": "webhook", "url": format!("https://{host}/x")});
        assert_eq!(now("a", hook("chat.example"), &[]), None, "nobody is notified yet");
        let mut own = hook("shop.example");
        own["project"] = "shop".into();
        assert_eq!(now("own", own, &["own"]), Some(Lacking::Shared));
        assert_eq!(now("b", hook("chat.example"), &["a", "b", "own"]), Some(Lacking::Second));
        let names = now("c", hook("push.example"), &["a", "c"]);
        assert_eq!(names, Some(Lacking::Address));
        assert_eq!(now("d", hook("10.0.0.9"), &["a", "d"]), None);
    }
}
