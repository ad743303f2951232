//! A dead host is one message to a receiver, also when its exporters belong to other projects. Pure.
//!
//! Each project has an alert of its own, which Alertmanager groups apart, and no project may inhibit another. So where
//! several of them lead to one receiver, the first message waits for the others, and the queue merges them.

use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use watchkeep_model::{
    Kind, cluster::DeclaredState, duration::duration_ms, label::Labels, monitor,
};
use watchkeep_render::routing::{self, Matching};

const HOST_DOWN: &str = "HostDown";
const EXPORTER_DOWN: &str = "WatchkeepExporterDown";
const MARGIN_MS: u64 = 5_000;
const LONGEST_WAIT_MS: u64 = 60_000;

/// The hosts with monitors of several projects, each with the labels of the alerts that its death raises.
pub(crate) struct SharedHosts(BTreeMap<String, Vec<Labels>>);

impl SharedHosts {
    pub(crate) fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&monitor::SOURCES, |_| {
            let mut hosts: BTreeMap<String, Vec<Labels>> = BTreeMap::new();
            let all = monitor::all(state);
            for monitor in all.iter().chain(all.pollers()) {
                let (alert, host) = match (monitor.source.kind, &monitor.machine) {
                    (Kind::Host, Some(host)) => (HOST_DOWN, host),
                    (Kind::Exporter, Some(host)) => (EXPORTER_DOWN, host),
                    _ => continue,
                };
                let mut labels = monitor.labels.clone();
                labels.insert("alertname".to_owned(), alert.to_owned());
                hosts.entry(host.clone()).or_default().push(labels);
            }
            hosts.retain(|_, alerts| {
                alerts.iter().map(|it| it.get("project")).collect::<BTreeSet<_>>().len() > 1
            });
            Self(hosts)
        })
    }

    /// Whether a message about a group with these labels may have to wait. This is cheap, since it does not load
    /// the group's alerts.
    pub(crate) fn may_concern(&self, group: &Labels) -> bool {
        !self.0.is_empty() && group.get("alertname").is_none_or(|name| is_about_death(name))
    }

    /// How long a message about `alerts` waits; `None` if no other project's alert would reach `receiver`.
    pub(crate) fn wait_ms<'a>(
        &self,
        state: &DeclaredState,
        receiver: &str,
        mut alerts: impl Iterator<Item = &'a Labels>,
    ) -> Option<u64> {
        let tree = LazyCell::new(|| routing::tree(state).ok());
        let matching = LazyCell::new(|| Matching::of(tree.as_ref()?).ok());
        let reaches = |other: &Labels| {
            let receivers = matching
                .as_ref()
                .map(|it| it.possible_receivers(other, &|name| name == "severity"));
            receivers.is_some_and(|all| all.contains(&receiver))
        };
        let has_companion = |alert: &Labels| {
            let of_host = alert.get("instance").and_then(|host| self.0.get(host));
            let mut others = of_host
                .into_iter()
                .flatten()
                .filter(|it| it.get("project") != alert.get("project"));
            alert.get("alertname").is_some_and(|name| is_about_death(name)) && others.any(&reaches)
        };
        if !alerts.any(has_companion) {
            return None;
        }
        // The rules wait equally long, so their alerts are at most one scrape and one evaluation apart.
        let prometheus = &state.settings().prometheus;
        let apart_ms = duration_ms(&prometheus.scrape_interval)?
            + duration_ms(&prometheus.evaluation_interval)?;
        Some(LONGEST_WAIT_MS.min(apart_ms + MARGIN_MS))
    }
}

fn is_about_death(alert: &str) -> bool {
    [HOST_DOWN, EXPORTER_DOWN].contains(&alert)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture::{empty, put};

    #[test]
    fn a_message_waits_only_for_another_projects_alert_to_the_same_receiver() {
        let mut state = empty();
        put(
            &mut state,
            Kind::Settings,
            "default",
            json!({"alertmanager": {"default_receiver": "ops"}}),
        );
        for name in ["ops", "bank"] {
            put(&mut state, Kind::Receiver, name, json!({}));
        }
        put(&mut state, Kind::Team, "bank", json!({"receiver": "bank"}));
        put(&mut state, Kind::Project, "bank", json!({"team": "bank"}));
        put(&mut state, Kind::Project, "shop", json!({}));
        for (host, project) in [("office", Some("shop")), ("vault", Some("bank")), ("plain", None)]
        {
            put(&mut state, Kind::Host, host, json!({"agent": "1", "address": "10.0.0.1"}));
            put(
                &mut state,
                Kind::Exporter,
                host,
                json!({"program": "check", "hosts": [host], "project": project}),
            );
        }
        put(&mut state, Kind::Host, "branch", json!({"agent": "2", "address": "10.0.0.2"}));
        let asks = json!({"path": "/probe", "targets": ["a:1"]});
        put(
            &mut state,
            Kind::Exporter,
            "ports",
            json!({"program": "probe", "hosts": ["branch"], "project": "shop", "asks": asks}),
        );
        let wait_ms = |receiver: &str, alert: serde_json::Value| {
            let alert: Labels = serde_json::from_value(alert).unwrap();
            SharedHosts::of(&state).wait_ms(&state, receiver, [&alert].into_iter())
        };
        let of_host = |alert: &str, host: &str| json!({"alertname": alert, "instance": host});
        let of_check = |host: &str, project: &str| json!({"alertname": EXPORTER_DOWN, "instance": host, "project": project});
        assert_eq!(wait_ms("ops", of_host(HOST_DOWN, "office")), Some(35_000));
        assert_eq!(wait_ms("ops", of_host(HOST_DOWN, "branch")), Some(35_000));
        assert_eq!(wait_ms("ops", of_check("office", "shop")), Some(35_000));
        assert_eq!(wait_ms("ops", of_host("HostDiskAlmostFull", "office")), None);
        assert_eq!(wait_ms("ops", of_host(HOST_DOWN, "plain")), None);
        assert_eq!(wait_ms("ops", of_host(HOST_DOWN, "vault")), None);
        assert_eq!(wait_ms("bank", of_check("vault", "bank")), None);
    }
}
