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
/// The last words of the flags and variables that say what an exporter reads.
const ADDRESS_WORDS: [&str; 5] = ["addr", "address", "server", "uri", "url"];

/// The change to one object.
#[derive(Debug)]
pub struct Removal<'s> {
    pub object: &'s Resource,
    /// Its spec without the host, if it also serves others; `None` = it is deleted.
    pub rest: Option<Value>,
    /// The titles of the monitors that end.
    pub monitors: Vec<String>,
    /// The projects of these monitors.
    pub projects: BTreeSet<String>,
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
        let object = state.get(key.kind, key.name.as_str())?;
        place.seen_by(&monitors, state).removal(object, &monitors).filter(|_| !is_kept(key))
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
            projects: BTreeSet::new(),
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
    let released = referenced(&deleted);
    let used = referenced(&others);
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

/// The addresses that it reads. Without a port or a scheme, a value may be any name.
fn sources(exporter: &Exporter) -> Vec<&str> {
    let is_source = |name: &str| {
        let name = name.to_ascii_lowercase();
        let mut words = name.rsplit(['.', '-', '_']);
        words.next().is_some_and(|it| ADDRESS_WORDS.contains(&it))
            && !words.any(|it| ["proxy", "listen"].contains(&it))
    };
    let settings = exporter.parameters.iter().chain(&exporter.environment);
    settings
        .filter(|(name, value)| is_source(name) && value.contains(':'))
        .flat_map(|(_, value)| value.split(','))
        .collect()
}

/// How objects refer to a host.
struct Place<'h> {
    name: &'h str,
    /// `None` if it may lead to another machine, as behind NAT.
    address: Option<&'h str>,
    /// In the network of another outbound host, the same name or address may be another machine's.
    is_in_same_network: bool,
}

impl<'h> Place<'h> {
    fn of(host: &'h Resource, state: &DeclaredState) -> Self {
        let is_own = |address: &&str| {
            !super::is_outbound(host)
                && !address.parse::<IpAddr>().is_ok_and(|it| it.is_loopback())
                && state.of(Kind::Host).filter(|it| it.spec["address"] == *address).count() == 1
        };
        Self {
            name: host.name.as_str(),
            address: host.spec["address"].as_str().filter(is_own),
            is_in_same_network: true,
        }
    }

    fn seen_by(&self, monitors: &[&Monitor], state: &DeclaredState) -> Self {
        let is_elsewhere = monitors
            .iter()
            .flat_map(|it| it.machine.as_deref().into_iter().chain([it.label("host")]))
            .filter(|name| *name != self.name)
            .filter_map(|name| state.get(Kind::Host, name))
            .any(super::is_outbound);
        Self { is_in_same_network: !is_elsewhere, ..*self }
    }

    fn has_address(&self, address: &str) -> bool {
        let host = host_of(address);
        self.is_in_same_network
            && (host.eq_ignore_ascii_case(self.name) || Some(host) == self.address)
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
        let projects = ended.iter().map(|it| it.project().to_owned()).filter(|it| !it.is_empty());
        Some(Removal {
            object,
            rest,
            monitors: ended.iter().map(|it| it.title.clone()).collect(),
            projects: projects.collect(),
        })
    }

    /// `None` if it has nowhere to run, or nothing to read.
    fn rest_of(&self, exporter: &Exporter) -> Option<Exporter> {
        let mut rest = exporter.clone();
        rest.hosts.retain(|it| it != self.name);
        let has_work = if let Some(remote) = &mut rest.asks {
            remote.targets.retain(|it| !self.has_address(it));
            !remote.targets.is_empty()
        } else {
            let sources = sources(exporter);
            sources.is_empty() || !sources.iter().all(|it| self.has_address(it))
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
        let central = |value: &str| json!({"program": "x", "central": true, "parameters": {"db.address": value}});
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
    fn an_exporter_is_deleted_only_if_it_reads_nothing_but_the_host() {
        for (name, value, is_deleted) in [
            ("HTTP_PROXY", "http://app:3128", false),
            ("PROXY_URL", "http://app:3128", false),
            ("MONGODB_URI", "mongodb://app:27017,other:27017", false),
            ("HAPROXY_URL", "http://app:8404", true),
        ] {
            let mut state = site();
            let spec = json!({"program": "x", "hosts": ["other"], "environment": {name: value}});
            put(&mut state, Kind::Exporter, "reader", spec);
            assert_eq!(deleted(&state, "").contains("reader"), is_deleted, "{name}");
        }
    }

    #[test]
    fn the_same_address_behind_an_outbound_host_is_another_machine() {
        for outbound in [false, true] {
            let mut state = site();
            let host =
                json!({"agent": "2".repeat(32), "address": "192.0.2.1", "outbound": outbound});
            put(&mut state, Kind::Host, "branch", host);
            let remote = json!({"path": "/snmp", "targets": ["10.0.0.7"]});
            let spec = json!({"program": "x", "hosts": ["branch"], "asks": remote});
            put(&mut state, Kind::Exporter, "switch", spec);
            assert_eq!(deleted(&state, "").contains("switch"), !outbound);
        }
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
