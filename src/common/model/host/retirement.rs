//! What belongs to a host, and leaves with it. Pure.

use crate::{
    Kind, Resource,
    cluster::DeclaredState,
    monitor::{self, Monitor, host_of},
    reference::references,
    resource::Key,
    spec::Exporter,
};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

const MONITOR_KINDS: [Kind; 3] = [Kind::Target, Kind::Exporter, Kind::Job];

/// The change to one object.
#[derive(Debug)]
pub struct Removal<'s> {
    pub object: &'s Resource,
    /// Its spec without the host, if it also serves others; `None` = it is deleted.
    pub rest: Option<Value>,
    /// The titles of the monitors that end.
    pub monitors: Vec<String>,
}

/// The changes that go with the deletion of `host`. What a kept object needs is kept, too.
#[must_use]
pub fn removals<'s>(
    state: &'s DeclaredState,
    host: &Resource,
    is_kept: impl Fn(&Key) -> bool,
) -> Vec<Removal<'s>> {
    let place = Place::of(host, state);
    let all = monitor::all(state);
    let mut by_source: BTreeMap<&Key, Vec<&Monitor>> = BTreeMap::new();
    for monitor in all.iter() {
        by_source.entry(&monitor.source).or_default().push(monitor);
    }
    let of_source = |(key, monitors): (&Key, Vec<&Monitor>)| {
        place.removal(state.get(key.kind, key.name.as_str())?, &monitors).filter(|_| !is_kept(key))
    };
    let mut removals: Vec<Removal<'s>> = by_source.into_iter().filter_map(of_source).collect();
    // A secret may be unused only once a service's scrape job is gone.
    loop {
        let mut unused = unused(state, &removals);
        unused.retain(|it| !is_kept(&it.key()));
        if unused.is_empty() {
            return removals;
        }
        removals.extend(unused.into_iter().map(|object| Removal {
            object,
            rest: None,
            monitors: Vec::new(),
        }));
    }
}

/// The secrets that only deleted objects use, and the other objects of services that have no monitor left.
fn unused<'s>(state: &'s DeclaredState, removals: &[Removal<'_>]) -> Vec<&'s Resource> {
    let keys: BTreeSet<Key> =
        removals.iter().filter(|it| it.rest.is_none()).map(|it| it.object.key()).collect();
    let objects = Kind::ALL.iter().flat_map(|kind| state.of(*kind));
    let (deleted, mut others): (Vec<&Resource>, Vec<&Resource>) =
        objects.partition(|it| keys.contains(&it.key()));
    let (released, used) = (referenced(&deleted), referenced(&others));
    let ended = &services(&deleted) - &services(&others);
    others.retain(|it| {
        let belongs = it.kind == Kind::Secret && released.contains(&it.key())
            || service(it).is_some_and(|it| ended.contains(&it));
        belongs && !used.contains(&it.key())
    });
    others
}

fn referenced(objects: &[&Resource]) -> BTreeSet<Key> {
    objects.iter().flat_map(|it| references(it.kind, &it.spec)).filter_map(|it| it.key()).collect()
}

/// The services that have monitors among these objects.
fn services<'s>(objects: &[&'s Resource]) -> BTreeSet<(&'s String, &'s String)> {
    objects
        .iter()
        .copied()
        .filter(|it| MONITOR_KINDS.contains(&it.kind))
        .filter_map(service)
        .collect()
}

fn service(object: &Resource) -> Option<(&String, &String)> {
    object.labels.get("pack").zip(object.labels.get("service"))
}

/// How objects refer to a host.
struct Place<'h> {
    name: &'h str,
    /// `None` if it may lead to another machine, as behind NAT.
    address: Option<&'h str>,
}

impl<'h> Place<'h> {
    fn of(host: &'h Resource, state: &DeclaredState) -> Self {
        let is_own = |address: &&str| {
            !super::is_outbound(host)
                && !address.parse::<IpAddr>().is_ok_and(|it| it.is_loopback())
                && state.of(Kind::Host).filter(|it| it.spec["address"] == *address).count() == 1
        };
        Self { name: host.name.as_str(), address: host.spec["address"].as_str().filter(is_own) }
    }

    fn has_address(&self, address: &str) -> bool {
        let host = host_of(address);
        host.eq_ignore_ascii_case(self.name) || Some(host) == self.address
    }

    /// A machine at another port of its address is another machine.
    fn has_monitor(&self, monitor: &Monitor) -> bool {
        monitor.machine.as_deref() == Some(self.name)
            || monitor.label("host") == self.name
            || monitor.source.kind != Kind::Job
                && !monitor.is_machine()
                && self.has_address(&monitor.address)
    }

    /// `monitors` are all of the object's. `None` if it stays as it is.
    fn removal<'s>(&self, object: &'s Resource, monitors: &[&Monitor]) -> Option<Removal<'s>> {
        let (own, others): (Vec<&Monitor>, Vec<&Monitor>) =
            monitors.iter().copied().partition(|it| self.has_monitor(it));
        let rest = match object.kind {
            Kind::Exporter => {
                let before = object.spec::<Exporter>()?;
                let after = self.rest_of(before);
                if after.as_ref() == Some(before) {
                    return None;
                }
                after.map(|it| json!(it))
            }
            Kind::Target | Kind::Job if !own.is_empty() => (!others.is_empty()).then(|| {
                let mut spec = (*object.spec).clone();
                spec["targets"] = others.iter().map(|it| it.address.as_str()).collect();
                spec
            }),
            _ => return None,
        };
        let ended = if rest.is_some() { &own[..] } else { monitors };
        Some(Removal { object, rest, monitors: ended.iter().map(|it| it.title.clone()).collect() })
    }

    /// `None` if it has nowhere to run, or nothing to read.
    fn rest_of(&self, exporter: &Exporter) -> Option<Exporter> {
        let mut rest = exporter.clone();
        rest.hosts.retain(|it| it != self.name);
        let has_work = if let Some(remote) = &mut rest.asks {
            remote.targets.retain(|it| !self.has_address(it));
            !remote.targets.is_empty()
        } else {
            // Without a port or a scheme, a value may be a user's or a database's name.
            let mut values = exporter.parameters.values().chain(exporter.environment.values());
            !values.any(|it| it.contains(':') && self.has_address(it))
        };
        let has_place = rest.central || !rest.hosts.is_empty() || !rest.matchers.is_empty();
        (has_work && has_place).then_some(rest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{empty, put};

    fn site() -> DeclaredState {
        let host = |address: &str| json!({"agent": "1".repeat(32), "address": address});
        let target =
            |addresses: &[&str]| json!({"job": "web", "project": "shop", "targets": addresses});
        let exporter = |hosts: &[&str], secret: &str| json!({"program": "x", "hosts": hosts, "secrets": [{"secret": secret}]});
        let central =
            |value: &str| json!({"program": "x", "central": true, "parameters": {"a": value}});
        let mut state = empty();
        for (kind, name, spec) in [
            (Kind::Host, "app", host("10.0.0.7")),
            (Kind::Host, "other", host("10.0.0.70")),
            (Kind::Target, "site", target(&["https://10.0.0.7/"])),
            (Kind::Target, "pool", target(&["app:80", "10.0.0.70:80"])),
            (Kind::Exporter, "db", exporter(&["app"], "own")),
            (Kind::Exporter, "cache", exporter(&["app"], "shared")),
            (Kind::Exporter, "both", exporter(&["app", "other"], "shared")),
            (Kind::Exporter, "remote", central("app:3306")),
            (Kind::Exporter, "user", central("app")),
            (Kind::Secret, "own", json!({})),
            (Kind::Secret, "shared", json!({})),
            (Kind::Secret, "spare", json!({})),
            (Kind::Job, "backup", json!({"project": "shop", "schedule": "1d", "host": "app"})),
            (Kind::Job, "app", json!({"project": "shop", "schedule": "1d"})),
        ] {
            put(&mut state, kind, name, spec);
        }
        state
    }

    fn deleted(state: &DeclaredState, kept: &str) -> String {
        let all =
            removals(state, state.get(Kind::Host, "app").unwrap(), |it| it.name.as_str() == kept);
        let mut names: Vec<&str> =
            all.iter().filter(|it| it.rest.is_none()).map(|it| it.object.name.as_str()).collect();
        names.sort_unstable();
        names.join(" ")
    }

    #[test]
    fn only_what_serves_nothing_else_is_deleted() {
        let mut state = site();
        assert_eq!(deleted(&state, ""), "backup cache db own remote site");
        assert_eq!(deleted(&state, "db"), "backup cache remote site");
        put(
            &mut state,
            Kind::Host,
            "other",
            json!({"agent": "2".repeat(32), "address": "10.0.0.7"}),
        );
        assert_eq!(deleted(&state, ""), "backup cache db own remote");
    }

    #[test]
    fn a_shared_object_loses_only_the_host() {
        let state = site();
        let all = removals(&state, state.get(Kind::Host, "app").unwrap(), |_| false);
        let rest = |name: &str| {
            all.iter().find(|it| it.object.name.as_str() == name).unwrap().rest.clone().unwrap()
        };
        assert_eq!(rest("pool")["targets"], json!(["10.0.0.70:80"]));
        assert_eq!(rest("both")["hosts"], json!(["other"]));
    }

    #[test]
    fn a_maintenance_of_a_host_covers_its_jobs() {
        let all = monitor::all(&site());
        assert!(all.covered(None, &["host:app".to_owned()]).iter().any(|it| it.id == "job:backup"));
    }
}
