//! Finds the monitors that a threshold, maintenance, dependency or alert refers to.

use super::{Monitor, Paused, targets::TargetMonitors};
use crate::label::Labels;
use std::{
    collections::{BTreeSet, HashMap},
    sync::{Arc, OnceLock},
};

/// Positions by a key; built on first use.
type Index = OnceLock<HashMap<String, Vec<usize>>>;

/// A list of monitors. A selection costs in proportion to its result, which is in the order of the list.
#[derive(Debug, Default)]
pub struct Monitors {
    all: Vec<Arc<Monitor>>,
    /// The exporters on hosts that query other machines. They are not listed, since people watch those machines, but
    /// they have an alert of their own, which belongs to their host. Their positions follow those of `all`.
    pub(super) pollers: Vec<Monitor>,
    by_name: Index,
    by_place: Index,
    by_instance: Index,
    /// Only in the list of all monitors.
    pub(super) targets: TargetMonitors,
}

impl FromIterator<Arc<Monitor>> for Monitors {
    fn from_iter<I: IntoIterator<Item = Arc<Monitor>>>(all: I) -> Self {
        Self { all: all.into_iter().collect(), ..Self::default() }
    }
}

impl Monitors {
    pub fn iter(&self) -> impl Iterator<Item = &Monitor> {
        self.all.iter().map(|it| &**it)
    }

    /// The exporters on hosts that query other machines, which [`Self::iter`] leaves out.
    #[must_use]
    pub fn pollers(&self) -> &[Monitor] {
        &self.pollers
    }

    /// The monitors as shared pointers, for callers that keep some of them.
    #[must_use]
    pub fn shared(&self) -> &[Arc<Monitor>] {
        &self.all
    }

    #[must_use]
    pub fn filtered(&self, keep: impl Fn(&Monitor) -> bool) -> Self {
        self.all.iter().filter(|it| keep(it)).cloned().collect()
    }

    /// The monitors whose id, name or address is among `names`. With a `project`, only its own.
    #[must_use]
    pub fn select(&self, project: Option<&str>, names: &[String]) -> Vec<&Monitor> {
        self.named(project, names).into_iter().map(|at| self.at(at)).collect()
    }

    /// As [`Self::select`], and for each machine among them all that runs on it or probes its address.
    #[must_use]
    pub fn covered(&self, project: Option<&str>, names: &[String]) -> Vec<&Monitor> {
        let positions = self.covered_positions(project, names).into_iter();
        positions.filter(|at| self.is_listed(*at)).map(|at| self.at(at)).collect()
    }

    /// Those of `names` for which [`Self::select`] finds nothing.
    #[must_use]
    pub fn unmatched<'n>(&self, project: Option<&str>, names: &'n [String]) -> Vec<&'n str> {
        let is_unknown =
            |name: &&String| self.named(project, std::slice::from_ref(name)).is_empty();
        names.iter().filter(is_unknown).map(String::as_str).collect()
    }

    /// The monitor that an alert with these labels is about. Of duplicates, the first that is not paused, or else the first.
    #[must_use]
    pub fn of_alert(&self, alert: &Labels, paused: &Paused) -> Option<&Monitor> {
        let listed = self.owners(alert).filter(|at| self.is_listed(*at));
        listed.map(|at| self.at(at)).min_by_key(|it| paused.contains(&it.id))
    }

    /// The positions of all monitors and pollers that own an alert with these labels.
    pub(crate) fn owners(&self, alert: &Labels) -> impl Iterator<Item = usize> {
        let index = self.index(&self.by_instance, |it| vec![it.label("instance").to_owned()]);
        let candidates = index.get(alert.get("instance").map_or("", String::as_str));
        candidates.into_iter().flatten().copied().filter(|at| self.at(*at).owns(alert))
    }

    pub(crate) fn at(&self, position: usize) -> &Monitor {
        match position.checked_sub(self.all.len()) {
            None => &self.all[position],
            Some(poller) => &self.pollers[poller],
        }
    }

    pub(crate) fn is_listed(&self, position: usize) -> bool {
        position < self.all.len()
    }

    pub(crate) fn named(&self, project: Option<&str>, names: &[String]) -> BTreeSet<usize> {
        let keys = |it: &Monitor| vec![it.id.clone(), it.name.clone(), it.address.clone()];
        let mut found = self.find(self.index(&self.by_name, keys), names, project);
        found.retain(|at| self.is_listed(*at));
        found
    }

    /// As [`Self::covered`], with the pollers.
    pub(crate) fn covered_positions(
        &self,
        project: Option<&str>,
        names: &[String],
    ) -> BTreeSet<usize> {
        let mut found = self.named(project, names);
        let machines = found.iter().map(|at| self.at(*at)).filter(|it| it.is_machine());
        let their_places: Vec<String> = machines.flat_map(places).collect();
        let keys = |it: &Monitor| {
            // Machines behind one address, such as forwarded ports, are different machines.
            let count = if it.is_machine() { usize::from(it.machine.is_some()) } else { 2 };
            places(it).take(count).collect()
        };
        found.extend(self.find(self.index(&self.by_place, keys), &their_places, project));
        found
    }

    fn index<'i>(
        &self,
        index: &'i Index,
        keys: impl Fn(&Monitor) -> Vec<String>,
    ) -> &'i HashMap<String, Vec<usize>> {
        index.get_or_init(|| {
            let mut index: HashMap<String, Vec<usize>> = HashMap::new();
            for (at, monitor) in self.iter().chain(&self.pollers).enumerate() {
                keys(monitor).into_iter().for_each(|key| index.entry(key).or_default().push(at));
            }
            index
        })
    }

    fn find(
        &self,
        index: &HashMap<String, Vec<usize>>,
        keys: &[String],
        project: Option<&str>,
    ) -> BTreeSet<usize> {
        let keys: BTreeSet<&String> = keys.iter().collect();
        let found = keys.into_iter().filter_map(|key| index.get(key)).flatten().copied();
        found.filter(|at| project.is_none_or(|it| self.at(*at).project() == it)).collect()
    }
}

/// The machine's name and the host of its address, in lower case.
fn places(monitor: &Monitor) -> impl Iterator<Item = String> {
    let names = monitor.machine.as_deref().into_iter().chain([host_of(&monitor.address)]);
    names.map(str::to_lowercase)
}

/// `web-3` of `https://web-3:8443/health`, `web-3:9100` and `web-3`.
#[must_use]
pub fn host_of(address: &str) -> &str {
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
