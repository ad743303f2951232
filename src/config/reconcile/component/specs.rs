//! The processes that this node wants. The supervisor accepts only the complete set.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
};
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::process::ProcessSpec;
use watchkeep_supervise::Supervisor;

/// The node's wanted processes. Cheap to clone.
#[derive(Clone, Default)]
pub struct Specs(Arc<Mutex<BTreeMap<String, ProcessSpec>>>);

impl Specs {
    fn change(
        &self,
        supervisor: &Supervisor,
        change: impl FnOnce(&mut BTreeMap<String, ProcessSpec>),
    ) {
        // The lock also orders the calls, so that an older set never overtakes a newer one.
        let mut specs = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        change(&mut specs);
        if let Err(error) = supervisor.apply(specs.values().cloned().collect()) {
            tracing::error!(error = %ErrorChain(&error), "the supervisor refused the set of processes");
        }
    }

    /// Sets all processes from the ledger at once, because the supervisor's first set decides which
    /// processes of an earlier start it keeps.
    pub fn seed(&self, supervisor: &Supervisor, running: impl IntoIterator<Item = ProcessSpec>) {
        self.change(supervisor, |specs| {
            specs.extend(running.into_iter().map(|spec| (spec.name.clone(), spec)));
        });
    }

    #[must_use]
    pub fn contains(&self, name: &str) -> bool {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).contains_key(name)
    }

    /// Adds or replaces one.
    pub fn put(&self, supervisor: &Supervisor, spec: ProcessSpec) {
        self.change(supervisor, |specs| {
            specs.insert(spec.name.clone(), spec);
        });
    }

    /// Stops one.
    pub fn remove(&self, supervisor: &Supervisor, name: &str) {
        self.change(supervisor, |specs| {
            specs.remove(name);
        });
    }
}
