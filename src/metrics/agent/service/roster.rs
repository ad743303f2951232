//! The current hosts and what each must run. Every request of every host reads it, so it is computed once per change.

use super::{
    assignments::{self, OpenSecret},
    renew, reports,
};
use crate::plan::Assignment;
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    sync::Arc,
};
use tokio::sync::{mpsc, watch};
use watchkeep_model::{
    HostId, Kind, Name, Resource,
    cluster::DeclaredState,
    host::{Choice, dormant},
    monitor::Paused,
    spec::{AGENT_PROGRAMS, Exporter, Host},
    version_rollout::VersionRollout,
};
use watchkeep_store::{Event, Store, command::Space};
use watchkeep_task::{RoundResult, Task, async_trait};

/// All hosts, by the id of their agent.
pub type HostTable = Arc<BTreeMap<HostId, Entry>>;

#[derive(Debug, Clone, PartialEq)]
pub struct Entry {
    pub(super) address: IpAddr,
    pub(super) outbound: bool,
    /// The exporters that were declared for it, by name.
    pub(super) assignments: BTreeMap<String, Arc<Assignment>>,
    /// The program versions that it must run, where a rollout specifies them.
    pub(super) versions: BTreeMap<String, String>,
}

/// Version rollouts by program.
pub(super) type Rollouts = BTreeMap<String, VersionRollout>;

pub(super) fn hosts(state: &DeclaredState) -> BTreeSet<HostId> {
    state.specs::<Host>().filter_map(|host| host.agent.parse().ok()).collect()
}

fn of(state: &DeclaredState, rollouts: &Rollouts, open: &OpenSecret) -> HostTable {
    let mut upgraded: BTreeMap<&Name, BTreeMap<String, String>> = BTreeMap::new();
    for (program, rollout) in rollouts {
        for (host, version) in rollout.reached() {
            upgraded.entry(host).or_default().insert(program.clone(), version.to_owned());
        }
    }
    let steady = rollouts.iter().map(|(program, it)| (program.clone(), it.steady.clone()));
    let steady: BTreeMap<String, String> = steady.collect();
    let exporters = state.of(Kind::Exporter).filter_map(|resource| {
        let spec: &Exporter = resource.spec()?;
        let assignment = Arc::new(assignments::assignment(resource, spec, state, open));
        Some((resource.name.to_string(), Choice::of(spec), assignment))
    });
    let exporters: Vec<_> = exporters.collect();
    // An exporter idles without scrapes, but the agent runs its own checks on a schedule. Dormant exporters
    // stop too, or they would pile up on a host whose containers change their names.
    let dormant = dormant::pauses(state);
    let paused = Paused::of(state);
    let checks = paused.monitors().filter(|it| it.source.kind == Kind::Exporter).filter(|it| {
        AGENT_PROGRAMS.contains(&it.label("job")) || dormant.contains_key(it.id.as_str())
    });
    let paused_checks: BTreeSet<(&str, &str)> =
        checks.filter_map(|it| Some((it.source.name.as_str(), it.machine.as_deref()?))).collect();
    let entry = |resource: &Resource| {
        let host: &Host = resource.spec()?;
        let chosen = exporters.iter().filter(|(name, choice, _)| {
            choice.takes(resource)
                && !paused_checks.contains(&(name.as_str(), resource.name.as_str()))
        });
        let assignments =
            chosen.map(|(name, _, assignment)| (name.clone(), Arc::clone(assignment))).collect();
        let mut versions = steady.clone();
        versions.extend(upgraded.get(&resource.name).cloned().unwrap_or_default());
        let entry = Entry {
            address: host.address.parse().ok()?,
            outbound: host.outbound,
            assignments,
            versions,
        };
        Some((host.agent.parse().ok()?, entry))
    };
    Arc::new(state.of(Kind::Host).filter_map(entry).collect())
}

pub(super) fn is_relevant(event: &Event) -> bool {
    match event {
        Event::Changed { keys, rows, .. } => {
            let kinds = [Kind::Host, Kind::Exporter, Kind::Secret, Kind::Pause];
            keys.iter().any(|key| kinds.contains(&key.kind))
                || rows.iter().any(|(space, _)| [Space::Secret, Space::Renewal].contains(space))
        }
        Event::Resync { .. } => true,
    }
}

/// On every node, keeps `host_table` equal to the declared hosts.
pub struct Roster {
    pub store: Store,
    pub open: OpenSecret,
    pub host_table: watch::Sender<HostTable>,
}

#[async_trait]
impl Task for Roster {
    type State = Option<mpsc::Receiver<Event>>;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, events: &mut Option<mpsc::Receiver<Event>>) {
        if let Some(events) = events {
            while let Some(event) = events.recv().await {
                if is_relevant(&event) {
                    // The round reads the whole state, so later events need no round of their own.
                    while events.try_recv().is_ok() {}
                    return;
                }
            }
        }
        // The store has closed.
        std::future::pending().await
    }

    async fn round(&mut self, events: &mut Option<mpsc::Receiver<Event>>) -> RoundResult {
        let is_first = events.is_none();
        events.get_or_insert_with(|| self.store.subscribe(self.store.state().index));
        // Hosts get their plans even if the versions cannot be read.
        let rollouts = renew::all(&self.store);
        let current =
            of(&self.store.state(), rollouts.as_ref().unwrap_or(&Rollouts::new()), &self.open);
        let has_lost_hosts =
            self.host_table.borrow().keys().any(|host| !current.contains_key(host));
        self.host_table.send_if_modified(|previous| {
            std::mem::replace(previous, Arc::clone(&current)) != current
        });
        if self.store.raft().borrow().is_leader && (is_first || has_lost_hosts) {
            reports::sweep(&self.store).await?;
        }
        rollouts?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_base::redact::Secret;
    use watchkeep_model::{
        UnixMs,
        deployment::{Deployment, Phase},
        fixture,
        version_rollout::Next,
    };

    #[test]
    fn each_host_gets_the_exporters_declared_for_it() {
        let mut state = fixture::empty();
        for (name, id) in [("db-1", 1), ("web-1", 2)] {
            let host = json!({"agent": HostId(id).to_string(), "address": "10.0.0.1"});
            fixture::put(&mut state, Kind::Host, name, host);
        }
        let exporter = json!({"program": "mysqld_exporter", "matchers": ["host=~\"db-.*\""]});
        fixture::put(&mut state, Kind::Exporter, "mysql", exporter);
        let open: OpenSecret = Arc::new(|_| Ok(Secret::default()));
        let deployment = Deployment {
            hosts: vec!["web-1".parse().unwrap(), "db-1".parse().unwrap()],
            reached: 1,
            wave: 1,
            tolerated: 0,
            phase: Phase::Going,
            since: UnixMs(0),
            by: "system".into(),
        };
        let next = Some(Next { version: "2".into(), way: deployment });
        let rollouts: Rollouts =
            [("x".to_owned(), VersionRollout { next, ..VersionRollout::settled("1".into()) })]
                .into();
        let host_table = of(&state, &rollouts, &open);
        let assigned = |id| host_table[&HostId(id)].assignments.keys().cloned().collect::<Vec<_>>();
        assert_eq!((assigned(1), assigned(2)), (vec!["mysql".to_owned()], vec![]));
        let version = |id| host_table[&HostId(id)].versions["x"].as_str();
        assert_eq!((version(1), version(2)), ("1", "2"));
        assert_eq!(hosts(&state).len(), 2);
    }

    #[test]
    fn a_paused_check_leaves_the_plan_of_its_host_only() {
        let mut state = fixture::empty();
        for (name, id) in [("a", 1), ("b", 2)] {
            let host = json!({"agent": HostId(id).to_string(), "address": "10.0.0.1"});
            fixture::put(&mut state, Kind::Host, name, host);
        }
        let check =
            json!({"program": "agent_check", "hosts": ["a", "b"], "parameters": {"check": "raid"}});
        fixture::put(&mut state, Kind::Exporter, "raid", check);
        let open: OpenSecret = Arc::new(|_| Ok(Secret::default()));
        for (monitor, expected) in [("exporter:raid:a", [0, 1]), ("host:b", [1, 0])] {
            fixture::put(&mut state, Kind::Pause, "one", json!({"monitor": monitor}));
            let table = of(&state, &Rollouts::new(), &open);
            assert_eq!(
                [1, 2].map(|id| table[&HostId(id)].assignments.len()),
                expected,
                "{monitor}"
            );
        }
    }
}
