//! Which monitors are paused, from the objects of kind `pause`.

use super::{Monitor, Monitors};
use crate::{Kind, Name, cluster::DeclaredState, label::Labels, spec::Pause};
use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

/// The paused monitors of one state.
#[derive(Debug, Default)]
pub struct Paused {
    /// Empty without pauses.
    pub(super) all: Arc<Monitors>,
    ids: HashSet<String>,
    /// By the name of their target.
    addresses: HashMap<Name, HashSet<String>>,
}

impl Monitor {
    /// The spec that pauses it, which its project owns.
    #[must_use]
    pub fn pause(&self) -> Pause {
        Pause { project: self.labels.get("project").cloned(), monitor: self.id.clone() }
    }
}

impl Paused {
    /// The kinds that it is read from.
    pub const SOURCES: [Kind; 7] = [
        Kind::Pause,
        Kind::Host,
        Kind::Target,
        Kind::Exporter,
        Kind::Job,
        Kind::Project,
        Kind::ScrapeJob,
    ];

    #[must_use]
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&Self::SOURCES, |_| Self::read(state))
    }

    fn read(state: &DeclaredState) -> Self {
        let pauses: HashSet<(&str, Option<&str>)> =
            state.specs::<Pause>().map(|it| (it.monitor.as_str(), it.project.as_deref())).collect();
        if pauses.is_empty() {
            return Self::default();
        }
        let is_named = |id: &str, project: &str| {
            pauses.contains(&(id, None)) || pauses.contains(&(id, Some(project)))
        };
        let all = super::all(state);
        let mut paused = Self { all: Arc::clone(&all), ..Self::default() };
        let mut busy_pollers = HashSet::new();
        for monitor in all.iter() {
            let host = monitor.machine.as_ref().filter(|_| monitor.source.kind == Kind::Exporter);
            if is_named(&monitor.id, monitor.project())
                || host.is_some_and(|host| is_named(&format!("host:{host}"), monitor.project()))
            {
                paused.insert(monitor);
            } else if monitor.source.kind == Kind::Exporter {
                // The id of a polled address begins with that of its poller.
                busy_pollers.extend(monitor.id.rsplit_once(':').map(|(poller, _)| poller));
            }
        }
        for poller in all.pollers().iter().filter(|it| !busy_pollers.contains(it.id.as_str())) {
            paused.insert(poller);
        }
        paused
    }

    fn insert(&mut self, monitor: &Monitor) {
        self.ids.insert(monitor.id.clone());
        if monitor.source.kind == Kind::Target {
            self.addresses
                .entry(monitor.source.name.clone())
                .or_default()
                .insert(monitor.address.clone());
        }
    }

    #[must_use]
    pub fn contains(&self, id: &str) -> bool {
        self.ids.contains(id)
    }

    pub fn monitors(&self) -> impl Iterator<Item = &Monitor> {
        self.all.iter().filter(|it| self.contains(&it.id))
    }

    /// The paused addresses of a target; `None` if it has none.
    #[must_use]
    pub fn addresses(&self, target: &Name) -> Option<&HashSet<String>> {
        self.addresses.get(target)
    }

    /// Whether a series or an alert belongs to paused monitors, and to no other.
    #[must_use]
    pub fn owns(&self, labels: &Labels) -> bool {
        let mut owners = self.all.owners(labels).peekable();
        owners.peek().is_some() && owners.all(|at| self.contains(&self.all.at(at).id))
    }
}
