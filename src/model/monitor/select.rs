//! Which monitors a threshold, maintenance or dependency means.

use super::Monitor;
use std::collections::{BTreeSet, HashMap, HashSet};

/// The monitors whose id, name or address is among `names`. With a `project`, only its own.
pub fn select<'m>(all: &'m [Monitor], project: Option<&str>, names: &[String]) -> Vec<&'m Monitor> {
    let names: HashSet<&str> = names.iter().map(String::as_str).collect();
    within(all, project).filter(|monitor| is_named(monitor, &names)).collect()
}

/// As [`select`], and for each machine among them all that runs on it or probes its address.
pub fn covered<'m>(
    all: &'m [Monitor],
    project: Option<&str>,
    names: &[String],
) -> Vec<&'m Monitor> {
    Index::new(all).covered(project, names)
}

/// Monitors by their names and places, for many selections.
pub struct Index<'m> {
    all: &'m [Monitor],
    by_name: HashMap<&'m str, Vec<usize>>,
    by_place: HashMap<String, Vec<usize>>,
}

impl<'m> Index<'m> {
    #[must_use]
    pub fn new(all: &'m [Monitor]) -> Self {
        let mut index = Self { all, by_name: HashMap::new(), by_place: HashMap::new() };
        for (at, monitor) in all.iter().enumerate() {
            for name in [&monitor.id, &monitor.name, &monitor.address] {
                index.by_name.entry(name).or_default().push(at);
            }
            // Machines behind one address, such as forwarded ports, are different machines.
            let count =
                if monitor.is_machine() { usize::from(monitor.machine.is_some()) } else { 2 };
            for place in places(monitor).take(count) {
                index.by_place.entry(place).or_default().push(at);
            }
        }
        index
    }

    /// As [`covered`].
    #[must_use]
    pub fn covered(&self, project: Option<&str>, names: &[String]) -> Vec<&'m Monitor> {
        let is_within =
            |at: &usize| project.is_none_or(|project| self.all[*at].project() == project);
        let named = names.iter().filter_map(|name| self.by_name.get(name.as_str()));
        let mut found: BTreeSet<usize> = named.flatten().copied().filter(is_within).collect();
        let machines = found.iter().map(|at| &self.all[*at]).filter(|it| it.is_machine());
        let places: BTreeSet<String> = machines.flat_map(places).collect();
        let there = places.iter().filter_map(|place| self.by_place.get(place));
        found.extend(there.flatten().copied().filter(is_within));
        found.into_iter().map(|at| &self.all[at]).collect()
    }
}

/// Those of `names` for which [`select`] finds nothing.
#[must_use]
pub fn unmatched<'n>(all: &[Monitor], project: Option<&str>, names: &'n [String]) -> Vec<&'n str> {
    let found = select(all, project, names).into_iter();
    let known: HashSet<&String> = found.flat_map(|it| [&it.id, &it.name, &it.address]).collect();
    names.iter().filter(|name| !known.contains(name)).map(String::as_str).collect()
}

fn within<'m>(all: &'m [Monitor], project: Option<&str>) -> impl Iterator<Item = &'m Monitor> {
    all.iter().filter(move |monitor| project.is_none_or(|project| monitor.project() == project))
}

fn is_named(monitor: &Monitor, names: &HashSet<&str>) -> bool {
    [&monitor.id, &monitor.name, &monitor.address].iter().any(|it| names.contains(it.as_str()))
}

/// The machine's name and the host of its address, in lower case.
fn places(monitor: &Monitor) -> impl Iterator<Item = String> {
    let names = monitor.machine.as_deref().into_iter().chain([host_of(&monitor.address)]);
    names.map(str::to_lowercase)
}

/// `web-3` of `https://web-3:8443/health`, `web-3:9100` and `web-3`.
pub(super) fn host_of(address: &str) -> &str {
    let rest = address.split_once("://").map_or(address, |(_, rest)| rest);
    let authority = rest.split(['/', '?', '#']).next().unwrap_or(rest);
    let authority = authority.rsplit_once('@').map_or(authority, |(_, host)| host);
    if let Some(bracketed) = authority.strip_prefix('[') {
        return bracketed.split(']').next().unwrap_or(bracketed);
    }
    match authority.split_once(':') {
        Some((host, port)) if !port.contains(':') => host,
        _ => authority,
    }
}
