//! Finds the dependency parents that must not inhibit the alerts of other projects at a given time. Pure.
//!
//! A parent is a monitor that others depend on, such as a router. While it is down, its one alert inhibits theirs.
//! Alertmanager does that even if the parent's alert is muted, so one project's silence could hide another project's
//! outage. `dependencies::inhibitions` therefore limits the parents found here to their own project.

use super::{
    dependencies::{SEVERITY, ancestors, with_parents},
    routing::{self, MatchedRoute, Matching, matched_routes},
    suppression::Suppression,
};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    dependency::{ALERT, PARENT_LABEL, Parent},
    label::Labels,
    monitor::{IDENTITY, Monitor},
};

/// The ids of the parents that have dependants in other projects and whose alert would notify nobody at `at`.
///
/// An alert notifies nobody if a maintenance window, a silence or muted hours cover it, or if it has no route. The
/// same goes for a parent with a muted ancestor in its own project, because the ancestor's alert inhibits its alert.
#[must_use]
pub fn muted_parents(state: &DeclaredState, at: UnixMs) -> BTreeSet<String> {
    if state.of(Kind::Dependency).all(|it| it.spec["project"].is_string()) {
        return BTreeSet::new();
    }
    let Ok(tree) = routing::tree(state) else { return BTreeSet::new() };
    let Ok(matching) = Matching::of(&tree) else { return BTreeSet::new() };
    let suppression = Suppression::at(state, at);
    let is_muted = |parent: &Parent<'_>| {
        let labels = alert_labels(parent.monitor);
        // Relabelling and external labels add labels that are unknown here, and a matcher on one of those is assumed to
        // match. If that is wrong, other projects get their own alerts as well as the parent's. The opposite mistake
        // would leave them with no alert.
        let is_known = |name: &str| labels.contains_key(name) || IDENTITY.contains(&name);
        suppression.holds_back(&labels)
            || suppression.may_silence(&labels, is_known)
            || !matched_routes(state, &matching, &labels, at).iter().any(MatchedRoute::active)
    };
    let find = |all: &[Parent<'_>]| {
        let must_be_limited = |parent: &&Parent<'_>| {
            let is_same_project = |other: &Monitor| other.project() == parent.monitor.project();
            let mut own_ancestors = ancestors(parent, all).filter(|it| is_same_project(it.monitor));
            !parent.inhibited.iter().all(|it| is_same_project(it))
                && (is_muted(parent) || own_ancestors.any(is_muted))
        };
        all.iter().filter(must_be_limited).map(|it| it.monitor.id.clone()).collect()
    };
    with_parents(state, find).unwrap_or_default()
}

fn alert_labels(parent: &Monitor) -> Labels {
    let mut labels = parent.labels.clone();
    let alert_identity = [("alertname", ALERT), ("severity", SEVERITY), (PARENT_LABEL, &parent.id)];
    labels.extend(alert_identity.map(|(name, value)| (name.to_owned(), value.to_owned())));
    labels
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dependencies::inhibitions;
    use serde_json::{Value, json};
    use watchkeep_model::matcher::Matcher;
    use watchkeep_model::{fixture, matcher, monitor};

    /// The bank's `vault` and the shop's `web` depend on the shop's `edge`, which depends on the shop's `core`.
    fn site(kind: Kind, spec: Value) -> DeclaredState {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Receiver, "ops", json!({}));
        let settings = json!({"alertmanager": {"default_receiver": "ops"}});
        fixture::put(&mut state, Kind::Settings, "default", settings);
        for (project, targets) in
            [("shop", json!(["core", "edge", "web"])), ("bank", json!(["vault"]))]
        {
            fixture::put(&mut state, Kind::Project, project, json!({}));
            let pings = json!({"job": "blackbox-icmp", "project": project, "targets": targets});
            fixture::put(&mut state, Kind::Target, project, pings);
        }
        for (parent, monitors) in [("core", json!(["edge"])), ("edge", json!(["web", "vault"]))] {
            fixture::put(
                &mut state,
                Kind::Dependency,
                parent,
                json!({"parent": parent, "monitors": monitors}),
            );
        }
        fixture::put(&mut state, kind, "default", spec);
        state
    }

    /// The parents whose alerts inhibit those of `child` at that hour.
    fn inhibitors(state: &DeclaredState, child: &str, hour: u8) -> String {
        let at = UnixMs::parse(&format!("2030-01-01T{hour}:30:00Z")).unwrap();
        let all = monitor::all(state);
        let rules = inhibitions(state, &muted_parents(state, at));
        let all_match = |texts: &[String], labels: &Labels| {
            let matchers: Vec<_> = texts.iter().map(|it| Matcher::parse(it).unwrap()).collect();
            matcher::all_hold(&matcher::tests(&matchers).unwrap(), labels)
        };
        let target = &all.iter().find(|it| it.name == child).unwrap().labels;
        let inhibits = |parent: &&Monitor| {
            rules
                .iter()
                .any(|rule| all_match(&rule.0, &alert_labels(parent)) && all_match(&rule.1, target))
        };
        all.iter().filter(inhibits).map(|it| it.name.as_str()).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_paused_parent_inhibits_nothing() {
        let all = monitor::all(&site(Kind::Project, json!({})));
        let edge = all.iter().find(|it| it.name == "edge").unwrap();
        let state = site(Kind::Pause, json!(edge.pause()));
        for child in ["web", "vault"] {
            assert_eq!(inhibitors(&state, child, 11), "core");
        }
    }

    #[test]
    fn a_muted_parent_inhibits_only_its_own_project() {
        let window = |name: &str| {
            let spec = json!({"project": "shop", "monitors": [name], "starts": "2030-01-01T11:00", "duration": "1h"});
            (Kind::Maintenance, spec)
        };
        let silence = |name: &str, value: &str| {
            let matchers =
                json!([{"name": "project", "value": "shop"}, {"name": name, "value": value}]);
            let spec = json!({"matchers": matchers, "comment": "work",
                "startsAt": "2030-01-01T11:00:00Z", "endsAt": "2030-01-01T12:00:00Z"});
            (Kind::Silence, spec)
        };
        for ((kind, spec), during) in [
            (window("web"), "core edge"),
            (window("edge"), "core"),
            (window("core"), ""),
            (silence("alertname", "DiskFull"), "core edge"),
            (silence("exporter", "redis"), "core edge"),
            (silence("instance", "edge"), "core"),
            (silence("instance", "core"), ""),
            (silence("added_by_relabelling", "yes"), ""),
        ] {
            let state = site(kind, spec.clone());
            let by_hour = [10, 11, 12].map(|hour| inhibitors(&state, "vault", hour));
            assert_eq!(by_hour, ["core edge", during, "core edge"], "{spec}");
            assert_eq!(inhibitors(&state, "web", 11), "core edge", "{spec}");
        }
        assert_eq!(inhibitors(&site(Kind::Settings, json!({})), "vault", 10), "", "no route");
    }
}
