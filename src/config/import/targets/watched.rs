//! Finds targets by their address, among the declared ones and those that a list adds.

use serde_json::Value;
use std::{
    collections::{HashMap, HashSet},
    rc::Rc,
};
use watchkeep_model::{Kind, Name, Revision, cluster::DeclaredState, label::Labels, spec::Target};

/// At most this many targets with one address are compared with each row that has it. Further ones are looked up by
/// job, project and labels, which keeps the time linear if every row has the same address.
const MAX_COMPARED: usize = 8;

/// A target with its addresses as a set.
pub(super) struct KnownTarget {
    pub(super) spec: Target,
    pub(super) addresses: HashSet<String>,
}

/// Address, job, project and labels.
type ExactKey = (String, String, String, Labels);

pub(super) struct Watched<'a> {
    state: &'a DeclaredState,
    first: HashMap<String, Vec<Name>>,
    further: HashMap<ExactKey, Name>,
    /// Each is decoded once: one target may have the addresses of all rows.
    known: HashMap<Name, Rc<KnownTarget>>,
    /// The number of addresses from earlier files of the same import.
    pub(super) n_imported: usize,
}

impl<'a> Watched<'a> {
    pub(super) fn of(state: &'a DeclaredState) -> Self {
        let first = HashMap::new();
        let further = HashMap::new();
        let known = HashMap::new();
        let mut watched = Self { state, first, further, known, n_imported: 0 };
        for target in state.of(Kind::Target) {
            let addresses = target.spec["targets"].as_array().into_iter().flatten();
            for address in addresses.filter_map(Value::as_str) {
                watched.index(address, &target.name);
                // Objects from this import have no revision yet.
                watched.n_imported += usize::from(target.revision == Revision::default());
            }
        }
        watched
    }

    /// A target as it is, or will be by this list.
    pub(super) fn get(&mut self, name: &Name) -> Option<Rc<KnownTarget>> {
        if !self.known.contains_key(name) {
            let spec = self.state.get(Kind::Target, name.as_str())?.parse_spec().ok()?;
            self.remember(name, spec);
        }
        self.known.get(name).cloned()
    }

    pub(super) fn add(&mut self, name: &Name, spec: &Target) {
        self.remember(name, spec.clone());
        for address in &spec.targets {
            self.index(address, name);
        }
    }

    /// The targets that share an address with `spec`, by name.
    pub(super) fn sharing(&self, spec: &Target) -> Vec<Name> {
        let mut names = Vec::new();
        for address in &spec.targets {
            let first = self.first.get(address).map_or(&[][..], Vec::as_slice);
            names.extend_from_slice(first);
            if first.len() == MAX_COMPARED {
                names.extend(self.further.get(&exact_key(address, spec)).cloned());
            }
        }
        names.sort();
        names.dedup();
        names
    }

    fn remember(&mut self, name: &Name, spec: Target) {
        let addresses = spec.targets.iter().cloned().collect();
        self.known.insert(name.clone(), Rc::new(KnownTarget { spec, addresses }));
    }

    fn index(&mut self, address: &str, name: &Name) {
        let names = self.first.entry(address.to_owned()).or_default();
        if names.contains(name) {
            return;
        }
        if names.len() < MAX_COMPARED {
            names.push(name.clone());
        } else if let Some(known) = self.get(name) {
            self.further.insert(exact_key(address, &known.spec), name.clone());
        }
    }
}

fn exact_key(address: &str, spec: &Target) -> ExactKey {
    (address.to_owned(), spec.job.clone(), spec.project.clone(), spec.labels.clone())
}
