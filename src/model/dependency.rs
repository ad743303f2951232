//! Which monitors are behind which, from the objects of kind `dependency`. Pure.

use crate::{
    Kind, Name,
    cluster::DeclaredState,
    monitor::{Monitor, covered, select},
    spec::Dependency,
};
use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
};

/// Name of the alert that fires while a parent is down.
pub const ALERT: &str = "DependencyDown";
/// Label of that alert with the parent's id.
pub const PARENT_LABEL: &str = "parent_monitor";
const PING_JOB: &str = "blackbox-icmp";

type ById<'m> = BTreeMap<&'m str, &'m Monitor>;

/// The monitor that decides whether the parent is down. Of several with its name or address, a ping says most
/// about the way through it. A name that several projects use is no parent.
#[must_use]
pub fn parent<'m>(all: &'m [Monitor], spec: &Dependency) -> Option<&'m Monitor> {
    let named = select(all, spec.project.as_deref(), std::slice::from_ref(&spec.parent));
    if let Some(by_id) = named.iter().find(|it| it.id == spec.parent) {
        return Some(by_id);
    }
    // Otherwise any project could name a dead address like the parent, and hold back the alerts behind it.
    if named.windows(2).any(|pair| pair[0].project() != pair[1].project()) {
        return None;
    }
    named.into_iter().min_by_key(|it| (it.label("job") != PING_JOB, !it.is_machine()))
}

/// A monitor that others depend on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Parent<'m> {
    pub monitor: &'m Monitor,
    /// How many monitors are behind it, directly or not.
    pub affected: usize,
    /// Whose alerts its own replaces: itself, what runs on it, and all that is behind it. Sorted by id.
    pub inhibited: Vec<&'m Monitor>,
}

struct Edge<'m> {
    name: Name,
    spec: Dependency,
    parent: &'m Monitor,
    /// Resolved on demand: each takes a pass over all monitors.
    children: OnceCell<Vec<&'m Monitor>>,
    siblings: OnceCell<Vec<&'m Monitor>>,
}

/// All dependencies whose parent exists.
pub struct Graph<'m> {
    all: &'m [Monitor],
    edges: Vec<Edge<'m>>,
}

impl<'m> Graph<'m> {
    /// `all` are the monitors of `state`.
    #[must_use]
    pub fn new(state: &DeclaredState, all: &'m [Monitor]) -> Self {
        let edges = state.of(Kind::Dependency).filter_map(|object| {
            let spec: Dependency = object.spec_as().ok()?;
            let (parent, name) = (parent(all, &spec)?, object.name.clone());
            Some(Edge { name, spec, parent, children: OnceCell::new(), siblings: OnceCell::new() })
        });
        Self { all, edges: edges.collect() }
    }

    /// Whether the dependency of this name puts its parent behind itself.
    #[must_use]
    pub fn is_cycle(&self, name: &str) -> bool {
        self.edges
            .iter()
            .filter(|edge| edge.name.as_str() == name)
            .any(|edge| self.reach([edge], false).contains_key(edge.parent.id.as_str()))
    }

    /// All parents, by id. Renamed monitors can form a cycle that admission has not seen: its parents do not inhibit
    /// each other, or none of them would notify.
    #[must_use]
    pub fn parents(&self) -> Vec<Parent<'m>> {
        let parents: ById<'m> =
            self.edges.iter().map(|edge| (edge.parent.id.as_str(), edge.parent)).collect();
        let reached: BTreeMap<&str, ById<'m>> =
            parents.keys().map(|id| (*id, self.reach(self.edges_of(id), true))).collect();
        let describe = |(id, monitor): (&'m str, &'m Monitor)| {
            let leads_back = |other: &str| {
                other != id && reached.get(other).is_some_and(|it| it.contains_key(id))
            };
            let inhibited = reached.get(id).into_iter().flat_map(|it| it.values().copied());
            let inhibited = inhibited.filter(|it| !leads_back(&it.id)).collect();
            let behind = self.reach(self.edges_of(id), false);
            let affected = behind.keys().filter(|other| **other != id).count();
            Parent { monitor, affected, inhibited }
        };
        parents.into_iter().map(describe).collect()
    }

    fn edges_of(&self, id: &str) -> Vec<&Edge<'m>> {
        self.edges.iter().filter(|edge| edge.parent.id == id).collect()
    }

    /// A way that has passed a project's dependency stays within that project.
    fn reach<'g>(
        &'g self,
        first: impl IntoIterator<Item = &'g Edge<'m>>,
        with_siblings: bool,
    ) -> ById<'m> {
        let (mut found, mut seen) = (ById::new(), BTreeSet::new());
        let mut open: Vec<(&Edge<'m>, Option<&str>)> =
            first.into_iter().map(|edge| (edge, None)).collect();
        while let Some((edge, project)) = open.pop() {
            let project = project.or(edge.spec.project.as_deref());
            if !seen.insert((edge.name.as_str(), project)) {
                continue;
            }
            let siblings = if with_siblings { self.siblings(edge) } else { &[] };
            for &monitor in self.children(edge).iter().chain(siblings) {
                if project.is_none_or(|project| monitor.project() == project) {
                    found.insert(monitor.id.as_str(), monitor);
                    open.extend(self.edges_of(&monitor.id).into_iter().map(|next| (next, project)));
                }
            }
        }
        found
    }

    /// A machine may depend on the ping of its own address, which it covers.
    fn children<'g>(&self, edge: &'g Edge<'m>) -> &'g [&'m Monitor] {
        edge.children.get_or_init(|| {
            let (project, names) = (edge.spec.project.as_deref(), &edge.spec.monitors);
            let is_named = !select(std::slice::from_ref(edge.parent), project, names).is_empty();
            let mut children = covered(self.all, project, names);
            children.retain(|it| is_named || it.id != edge.parent.id);
            children
        })
    }

    /// The parent, and the other monitors of the same device.
    fn siblings<'g>(&self, edge: &'g Edge<'m>) -> &'g [&'m Monitor] {
        edge.siblings.get_or_init(|| {
            let mut names = vec![edge.spec.parent.clone()];
            if edge.parent.label("job") == PING_JOB {
                names.push(edge.parent.address.clone());
            }
            covered(self.all, edge.spec.project.as_deref(), &names)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{fixture, monitor};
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

    /// How many `name` affects, and whom it inhibits.
    fn summary(state: &DeclaredState, name: &str) -> (usize, String) {
        let all = monitor::all(state);
        let parents = Graph::new(state, &all).parents();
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
    fn parents_in_a_cycle_are_found_and_do_not_inhibit_each_other() {
        let state = site(&[(None, "core", "edge"), (None, "edge", "core a"), (None, "a", "b")]);
        let all = monitor::all(&state);
        let graph = Graph::new(&state, &all);
        assert_eq!(["core", "edge", "a"].map(|name| graph.is_cycle(name)), [true, true, false]);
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
        let all = monitor::all(&state);
        assert_eq!(Graph::new(&state, &all).parents()[0].monitor.label("job"), PING_JOB);
        assert_eq!(summary(&state, "core"), (1, "a core core".to_owned()));
    }
}
