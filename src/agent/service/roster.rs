//! Who is a host now and what it is to run, as the store says it. Read by every question of every host,
//! so it is worked out once a change.

use super::{
    orders::{self, OpenSecret},
    renew, reports,
};
use crate::plan::Order;
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    sync::Arc,
};
use tokio::sync::{mpsc, watch};
use watchkeep_model::{
    HostId, Kind, Name, Resource,
    cluster::DeclaredState,
    host::Choice,
    spec::{Exporter, Host},
    version_rollout::VersionRollout,
};
use watchkeep_store::{Event, Store, command::Space};
use watchkeep_task::{RoundResult, Task};

/// All hosts, by the id of their agent.
pub type Roll = Arc<BTreeMap<HostId, Entry>>;

/// One host.
#[derive(Debug, Clone, PartialEq)]
pub struct Entry {
    /// Where it is reached.
    pub(super) address: IpAddr,
    pub(super) outbound: bool,
    /// The exporters that were declared for it, by name.
    pub(super) orders: BTreeMap<String, Arc<Order>>,
    /// Which versions of programs it is to run, where that is said.
    pub(super) versions: BTreeMap<String, String>,
}

/// How newer versions of programs come to hosts, by program.
pub(super) type Renewals = BTreeMap<String, VersionRollout>;

/// The hosts that are declared.
pub(super) fn hosts(state: &DeclaredState) -> BTreeSet<HostId> {
    let hosts = state.of(Kind::Host).filter_map(|host| host.spec_as::<Host>().ok());
    hosts.filter_map(|host| host.agent.parse().ok()).collect()
}

fn of(state: &DeclaredState, renewals: &Renewals, open: &OpenSecret) -> Roll {
    let mut ahead: BTreeMap<&Name, BTreeMap<String, String>> = BTreeMap::new();
    for (program, renewal) in renewals {
        for (host, version) in renewal.reached() {
            ahead.entry(host).or_default().insert(program.clone(), version.to_owned());
        }
    }
    let steady = renewals.iter().map(|(program, it)| (program.clone(), it.steady.clone()));
    let steady: BTreeMap<String, String> = steady.collect();
    let exporters = state.of(Kind::Exporter).filter_map(|resource| {
        let spec: Exporter = resource.spec_as().ok()?;
        let order = Arc::new(orders::order(resource, &spec, state, open));
        Some((resource.name.to_string(), Choice::of(&spec), order))
    });
    let exporters: Vec<_> = exporters.collect();
    let entry = |resource: &Resource| {
        let host: Host = resource.spec_as().ok()?;
        let chosen = exporters.iter().filter(|(_, choice, _)| choice.takes(resource));
        let orders = chosen.map(|(name, _, order)| (name.clone(), Arc::clone(order))).collect();
        let mut versions = steady.clone();
        versions.extend(ahead.get(&resource.name).cloned().unwrap_or_default());
        let entry = Entry {
            address: host.address.parse().ok()?,
            outbound: host.outbound,
            orders,
            versions,
        };
        Some((host.agent.parse().ok()?, entry))
    };
    Arc::new(state.of(Kind::Host).filter_map(entry).collect())
}

pub(super) fn concerns_us(event: &Event) -> bool {
    match event {
        Event::Changed { keys, rows, .. } => {
            let kinds = [Kind::Host, Kind::Exporter, Kind::Secret];
            keys.iter().any(|key| kinds.contains(&key.kind))
                || rows.iter().any(|(space, _)| [Space::Secret, Space::Renewal].contains(space))
        }
        Event::Resync { .. } => true,
    }
}

/// On every node, keeps `roll` equal to the declared hosts.
pub struct Roster {
    pub store: Store,
    pub open: OpenSecret,
    pub roll: watch::Sender<Roll>,
}

impl Task for Roster {
    type State = Option<mpsc::Receiver<Event>>;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, events: &mut Option<mpsc::Receiver<Event>>) {
        if let Some(events) = events {
            while let Some(event) = events.recv().await {
                if concerns_us(&event) {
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
        let renewals = renew::all(&self.store);
        let now =
            of(&self.store.state(), renewals.as_ref().unwrap_or(&Renewals::new()), &self.open);
        let has_lost_hosts = self.roll.borrow().keys().any(|host| !now.contains_key(host));
        self.roll.send_if_modified(|known| std::mem::replace(known, Arc::clone(&now)) != now);
        if self.store.raft().borrow().is_leader && (is_first || has_lost_hosts) {
            reports::sweep(&self.store).await?;
        }
        renewals?;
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
    fn each_host_is_told_what_was_declared_for_it() {
        let mut state = fixture::empty();
        for (name, id) in [("db-1", 1), ("web-1", 2)] {
            let host = json!({"agent": HostId(id).to_string(), "address": "10.0.0.1"});
            fixture::put(&mut state, Kind::Host, name, host);
        }
        let exporter = json!({"program": "mysqld_exporter", "matchers": ["host=~\"db-.*\""]});
        fixture::put(&mut state, Kind::Exporter, "mysql", exporter);
        let open: OpenSecret = Arc::new(|_| Ok(Secret::default()));
        let way = Deployment {
            hosts: vec!["web-1".parse().unwrap(), "db-1".parse().unwrap()],
            reached: 1,
            wave: 1,
            tolerated: 0,
            phase: Phase::Going,
            since: UnixMs(0),
            by: "system".into(),
        };
        let next = Some(Next { version: "2".into(), way });
        let renewals: Renewals =
            [("x".to_owned(), VersionRollout { next, ..VersionRollout::settled("1".into()) })]
                .into();
        let roll = of(&state, &renewals, &open);
        let told = |id| roll[&HostId(id)].orders.keys().cloned().collect::<Vec<_>>();
        assert_eq!((told(1), told(2)), (vec!["mysql".to_owned()], vec![]));
        let version = |id| roll[&HostId(id)].versions["x"].as_str();
        assert_eq!((version(1), version(2)), ("1", "2"));
        assert_eq!(hosts(&state).len(), 2);
    }
}
