//! Checks that a second, independent channel exists, so that the loss of one can be reported.

use super::probe::{Endpoint, endpoints, used};
use std::collections::BTreeSet;
use watchkeep_egress::outgoing::SecretValue;
use watchkeep_model::{Kind, cluster::DeclaredState};
use watchkeep_scope::Owner;

/// Why the loss of a channel could not be reported.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RedundancyGap {
    /// Every channel belongs to a project, so site-wide warnings reach nobody.
    NoSharedChannel,
    /// All shared channels use the same service.
    OneService,
    /// All shared channels have a host name, so none works without DNS.
    NeedsDns,
}

impl RedundancyGap {
    /// The value in the API.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::NoSharedChannel => "no_channel",
            Self::OneService => "one_channel",
            Self::NeedsDns => "dns",
        }
    }
}

/// The most serious gap. `None` if there is none, or if no channel is in use yet.
#[must_use]
pub fn redundancy_gap(state: &DeclaredState, secrets: &SecretValue) -> Option<RedundancyGap> {
    let used = used(state);
    let is_shared =
        |name: &String| Owner::of_declared(state, Kind::Channel, name) == Some(Owner::Shared);
    let shared: BTreeSet<String> = used.iter().filter(|name| is_shared(name)).cloned().collect();
    let endpoints = endpoints(state, secrets, &shared);
    match endpoints.len() {
        _ if used.is_empty() => None,
        _ if shared.is_empty() => Some(RedundancyGap::NoSharedChannel),
        0 | 1 => Some(RedundancyGap::OneService),
        _ => endpoints.values().all(Endpoint::is_name).then_some(RedundancyGap::NeedsDns),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::sync::Arc;
    use watchkeep_model::{fixture::Declared, secret::ReadSecretError};

    #[test]
    fn two_services_of_which_one_needs_no_dns_are_enough() {
        let secrets: SecretValue = Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned())));
        let mut declared = Declared::new();
        let mut gap_after = |name: &str, spec: serde_json::Value, used: &[&str]| {
            declared.put(Kind::Channel, name, spec);
            declared.put(Kind::Receiver, "ops", json!({"channels": used}));
            redundancy_gap(&declared.state(), &secrets)
        };
        let hook = |host: &str| json!({"type": "webhook", "url": format!("https://{host}/x")});
        assert_eq!(gap_after("a", hook("chat.example"), &[]), None, "nobody is notified yet");
        let mut own = hook("shop.example");
        own["project"] = "shop".into();
        assert_eq!(gap_after("own", own, &["own"]), Some(RedundancyGap::NoSharedChannel));
        assert_eq!(
            gap_after("b", hook("chat.example"), &["a", "b", "own"]),
            Some(RedundancyGap::OneService)
        );
        let names = gap_after("c", hook("push.example"), &["a", "c"]);
        assert_eq!(names, Some(RedundancyGap::NeedsDns));
        assert_eq!(gap_after("d", hook("10.0.0.9"), &["a", "d"]), None);
    }
}
