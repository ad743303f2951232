//! Works out which monitors depend on which, from the objects of kind `dependency`. Pure.

use crate::{
    Kind, Name,
    cluster::DeclaredState,
    duration::duration_ms,
    monitor::{self, Monitor, Monitors},
    spec::Dependency,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    slice,
    sync::Arc,
};

/// Name of the alert that fires while a parent is down.
pub const ALERT: &str = "DependencyDown";
/// Label of that alert with the parent's id.
pub const PARENT_LABEL: &str = "parent_monitor";
const PING_JOB: &str = "blackbox-icmp";
/// Prometheus sends a firing alert again with the first evaluation after at most this time.
const RESEND_MS: u64 = 60_000;

/// How long an Alertmanager that has started waits for the alerts of parents; 0 without dependencies.
#[must_use]
pub fn start_delay_ms(state: &DeclaredState) -> u64 {
    if state.of(Kind::Dependency).next().is_none() {
        return 0;
    }
    let interval = duration_ms(&state.settings().prometheus.evaluation_interval);
    RESEND_MS + interval.unwrap_or(0).min(RESEND_MS) + 5_000
}

/// The monitor that decides whether the parent is down. Among several with its name or address a ping is preferred,
/// since it says most about reachability. A name that several projects use matches no parent.
#[must_use]
pub fn parent<'m>(all: &'m Monitors, spec: &Dependency) -> Option<&'m Monitor> {
    parent_position(all, spec).map(|at| all.at(at))
}

fn parent_position(all: &Monitors, spec: &Dependency) -> Option<usize> {
    let named = all.named(spec.project.as_deref(), slice::from_ref(&spec.parent));
    if let Some(by_id) = named.iter().find(|at| all.at(**at).id == spec.parent) {
        return Some(*by_id);
    }
    // Otherwise any project could name a dead address like the parent, and hold back the alerts behind it.
    let project = all.at(*named.first()?).project();
    if named.iter().any(|at| all.at(*at).project() != project) {
        return None;
    }
    let rank = |it: &Monitor| (it.label("job") != PING_JOB, !it.is_machine());
    named.into_iter().min_by_key(|at| rank(all.at(*at)))
}

/// A monitor that others depend on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Parent<'m> {
    pub monitor: &'m Monitor,
    /// How many monitors are behind it, directly or not.
    pub affected: usize,
    /// The monitors whose alerts its own alert replaces: itself, what runs on it, and all behind it. Sorted by id, and
    /// with the [pollers](Monitors::pollers).
    pub inhibited: Vec<&'m Monitor>,
}

/// The monitors that a maintenance covers.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Coverage<'m> {
    /// The monitors that it names, and those that run on its machines.
    pub named: Vec<&'m Monitor>,
    /// The monitors that depend on a parent among them, within the parent's project.
    pub behind: Vec<&'m Monitor>,
    /// The [pollers](Monitors::pollers) on the machines among them.
    pub pollers: Vec<&'m Monitor>,
}

impl<'m> Coverage<'m> {
    /// Without the pollers.
    #[must_use]
    pub fn all(self) -> Vec<&'m Monitor> {
        [self.named, self.behind].concat()
    }
}

/// One dependency. Monitors are positions in [`Graph::all`].
struct Edge {
    name: Name,
    project: Option<String>,
    parent: usize,
    children: BTreeSet<usize>,
    /// The parent, and the other monitors of the same device.
    siblings: BTreeSet<usize>,
}

impl Edge {
    fn new(name: &Name, spec: Dependency, all: &Monitors) -> Option<Self> {
        let parent = parent_position(all, &spec)?;
        let project = spec.project.as_deref();
        let mut children = all.covered_positions(project, &spec.monitors);
        // A machine may depend on the ping of its own address, which it covers.
        if !all.named(project, &spec.monitors).contains(&parent) {
            children.remove(&parent);
        }
        let mut device = vec![spec.parent];
        if all.at(parent).label("job") == PING_JOB {
            device.push(all.at(parent).address.clone());
        }
        let siblings = all.covered_positions(project, &device);
        Some(Self { name: name.clone(), project: spec.project, parent, children, siblings })
    }
}

/// All dependencies whose parent exists.
pub struct Graph {
    all: Arc<Monitors>,
    by_parent: BTreeMap<usize, Vec<Edge>>,
}

impl Graph {
    #[must_use]
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        let kinds = [&monitor::SOURCES[..], &[Kind::Dependency]].concat();
        state.cached(&kinds, |_| {
            let all = monitor::all(state);
            let mut by_parent = BTreeMap::<_, Vec<_>>::new();
            let edges = state.of(Kind::Dependency);
            for edge in edges.filter_map(|it| Edge::new(&it.name, it.spec().cloned()?, &all)) {
                by_parent.entry(edge.parent).or_default().push(edge);
            }
            Self { all, by_parent }
        })
    }

    #[must_use]
    pub fn monitors(&self) -> &Monitors {
        &self.all
    }

    /// The monitors that a maintenance of these names covers. With a `project`, only that project's.
    #[must_use]
    pub fn coverage(&self, project: Option<&str>, names: &[String]) -> Coverage<'_> {
        let named = self.all.covered_positions(project, names);
        let mut behind = BTreeSet::new();
        for parent in named.iter().filter(|at| self.by_parent.contains_key(at)) {
            let project = self.all.at(*parent).project();
            let reached = self.reach(self.edges_of(*parent), true).into_iter();
            behind.extend(reached.filter(|at| self.all.at(*at).project() == project));
        }
        let mut coverage = Coverage::default();
        for &at in named.union(&behind) {
            let list = match (self.all.is_listed(at), named.contains(&at)) {
                (false, _) => &mut coverage.pollers,
                (true, true) => &mut coverage.named,
                (true, false) => &mut coverage.behind,
            };
            list.push(self.all.at(at));
        }
        coverage
    }

    /// Whether the dependency of this name puts its parent behind itself.
    #[must_use]
    pub fn is_cycle(&self, name: &str, spec: &Dependency) -> bool {
        parent_position(&self.all, spec).is_some_and(|parent| {
            let edges = self.edges_of(parent).filter(|edge| edge.name.as_str() == name);
            self.reach(edges, false).contains(&parent)
        })
    }

    /// All parents, by id. Renamed monitors can form a cycle that admission has not seen: its parents do not inhibit
    /// each other, or none of them would notify.
    #[must_use]
    pub fn parents(&self) -> Vec<Parent<'_>> {
        let reached: BTreeMap<usize, BTreeSet<usize>> =
            self.by_parent.keys().map(|at| (*at, self.reach(self.edges_of(*at), true))).collect();
        let describe = |(at, found): (&usize, &BTreeSet<usize>)| {
            let leads_back =
                |other: &usize| other != at && reached.get(other).is_some_and(|it| it.contains(at));
            let inhibited = found.iter().filter(|it| !leads_back(it));
            let mut inhibited: Vec<_> = inhibited.map(|it| self.all.at(*it)).collect();
            inhibited.sort_by_key(|it| &it.id);
            let behind = self.reach(self.edges_of(*at), false);
            let affected = behind.iter().filter(|it| *it != at && self.all.is_listed(**it)).count();
            Parent { monitor: self.all.at(*at), affected, inhibited }
        };
        let mut parents: Vec<_> = reached.iter().map(describe).collect();
        parents.sort_by_key(|it| &it.monitor.id);
        parents
    }

    fn edges_of(&self, parent: usize) -> impl Iterator<Item = &Edge> {
        self.by_parent.get(&parent).into_iter().flatten()
    }

    /// The monitors reachable from these edges. A path through a project's dependency stays within that project.
    fn reach<'g>(
        &'g self,
        first: impl Iterator<Item = &'g Edge>,
        with_siblings: bool,
    ) -> BTreeSet<usize> {
        let mut found = BTreeSet::new();
        let mut seen = BTreeSet::new();
        let mut open: Vec<(&Edge, Option<&str>)> = first.map(|edge| (edge, None)).collect();
        while let Some((edge, project)) = open.pop() {
            let project = project.or(edge.project.as_deref());
            if !seen.insert((edge.name.as_str(), project)) {
                continue;
            }
            let siblings = edge.siblings.iter().filter(|_| with_siblings);
            for &at in edge.children.iter().chain(siblings) {
                if project.is_none_or(|project| self.all.at(at).project() == project) {
                    found.insert(at);
                    open.extend(self.edges_of(at).map(|next| (next, project)));
                }
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{UnixMs, fixture, maintenance::OpenWindows};
    use serde_json::json;

    /// Pings of `core`, `edge`, `a` and `b` in the shop and of `vault` in the bank, with these dependencies.
    fn site(dependencies: &[(Option<&str>, &str, &str)]) -> DeclaredState {
        let mut state = fixture::empty();
        for (project, targets) in [("shop", "core edge a b"), ("bank", "vault")] {
            fixture::put(&mut state, Kind::Project, project, json!({}));
            let targets: Vec<&str> = targets.split(' ').collect();
            let pings = json!({"job": PING_JOB, "project": project, "targets": targets});
            fixture::put(&mut state, Kind::Target, project, pings);
        }
        for (project, parent, monitors) in dependencies {
            let monitors: Vec<&str> = monitors.split(' ').collect();
            let spec = json!({"project": project, "parent": parent, "monitors": monitors});
            fixture::put(&mut state, Kind::Dependency, parent, spec);
        }
        state
    }

    /// How many monitors `name` affects, and which it inhibits.
    fn summary(state: &DeclaredState, name: &str) -> (usize, String) {
        let graph = Graph::of(state);
        let parents = graph.parents();
        let parent = parents.iter().find(|it| it.monitor.name == name).unwrap();
        let mut names: Vec<&str> = parent.inhibited.iter().map(|it| it.name.as_str()).collect();
        names.sort_unstable();
        (parent.affected, names.join(" "))
    }

    #[test]
    fn a_parent_has_all_descendants_but_a_project_never_reaches_another() {
        let state = site(&[(None, "core", "edge"), (None, "edge", "a vault")]);
        assert_eq!(summary(&state, "core"), (3, "a core edge vault".to_owned()));
        assert_eq!(summary(&state, "edge"), (2, "a edge vault".to_owned()));
        let state = site(&[(Some("shop"), "core", "edge vault"), (None, "edge", "a vault")]);
        assert_eq!(summary(&state, "core"), (2, "a core edge".to_owned()));
    }

    #[test]
    fn a_maintenance_of_a_parent_covers_what_is_behind_it_in_its_project() {
        let graph = Graph::of(&site(&[(None, "core", "edge"), (None, "edge", "a vault")]));
        let behind = |project, names: &[&str]| {
            let names: Vec<String> = names.iter().map(ToString::to_string).collect();
            let behind = graph.coverage(project, &names).behind;
            behind.iter().map(|it| it.name.as_str()).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(behind(Some("shop"), &["core"]), "edge a");
        assert_eq!(behind(None, &["core", "edge"]), "a");
        assert_eq!(behind(None, &["a"]), "");
        assert_eq!(behind(Some("bank"), &["core"]), "");
    }

    #[test]
    fn a_host_includes_the_exporter_that_checks_from_it_for_another_project() {
        let mut state = site(&[(None, "core", "office")]);
        fixture::put(
            &mut state,
            Kind::Host,
            "office",
            json!({"agent": "1", "address": "10.0.0.1"}),
        );
        let asks = json!({"path": "/probe", "targets": ["intranet:80"], "job": "blackbox-tcp"});
        let check = json!({"program": "blackbox_exporter", "hosts": ["office"], "project": "bank", "asks": asks});
        fixture::put(&mut state, Kind::Exporter, "ports", check);
        assert_eq!(summary(&state, "core"), (1, "core office ports".to_owned()));

        let alert = json!({"project": "bank", "job": "blackbox_exporter", "instance": "office", "exporter": "ports"});
        let alert = serde_json::from_value(alert).unwrap();
        assert_eq!(monitor::all(&state).of_alert(&alert, &monitor::Paused::default()), None);
        for (project, is_covered) in [(None, true), (Some("shop"), false)] {
            let spec = json!({"project": project, "monitors": ["office"], "starts": "2030-01-01T00:00", "duration": "1h"});
            fixture::put(&mut state, Kind::Maintenance, "reboot", spec);
            let open = OpenWindows::at(&state, UnixMs::parse("2030-01-01T00:30:00Z").unwrap());
            assert_eq!(open.covering(&alert).is_some(), is_covered, "{project:?}");
        }
    }

    #[test]
    fn parents_in_a_cycle_are_found_and_do_not_inhibit_each_other() {
        let state = site(&[(None, "core", "edge"), (None, "edge", "core a"), (None, "a", "b")]);
        let is_cycle = |name| Graph::of(&state).is_cycle(name, state.spec(name).unwrap());
        assert_eq!(["core", "edge", "a"].map(is_cycle), [true, true, false]);
        assert_eq!(summary(&state, "core").1, "a b core");
        assert_eq!(summary(&state, "edge").1, "a b edge");
    }

    #[test]
    fn another_project_cannot_pose_as_a_parent() {
        let mut state = site(&[]);
        let dead = json!({"job": PING_JOB, "project": "bank", "targets": ["dead"], "labels": {"host": "core"}});
        fixture::put(&mut state, Kind::Target, "a-dead-address", dead);
        let all = monitor::all(&state);
        let parent_of = |name: &str| {
            let spec = serde_json::from_value(json!({"parent": name, "monitors": ["a"]})).unwrap();
            parent(&all, &spec).map(Monitor::project)
        };
        assert_eq!(parent_of("core"), None);
        assert_eq!(
            parent_of(&all.iter().find(|it| it.address == "core").unwrap().id),
            Some("shop")
        );
    }

    #[test]
    fn a_device_with_two_monitors_is_judged_by_its_ping_and_alerts_once() {
        let mut state = site(&[(None, "core", "a")]);
        let snmp = json!({"job": "snmp", "project": "shop", "targets": ["core"]});
        fixture::put(&mut state, Kind::Target, "devices", snmp);
        assert_eq!(Graph::of(&state).parents()[0].monitor.label("job"), PING_JOB);
        assert_eq!(summary(&state, "core"), (1, "a core core".to_owned()));
    }
}
