//! The state of each component's configuration on this node. The component tasks publish it, and the node's status
//! and metrics read it.

use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use tokio::sync::watch;
use watchkeep_model::observed::{ConfigStatus, Fault};

/// Fault of a component whose build is not on this node, as while a new node fetches it.
pub(super) const NO_BUILD: &str = "WK-3014";

/// State of one component's configuration on this node.
#[derive(Debug, Clone, PartialEq)]
pub struct ComponentReport {
    /// Which version is rendered, which is live, and why they differ.
    pub config: ConfigStatus,
    /// What an operator should look at.
    pub faults: Vec<Fault>,
    /// Version of the build.
    pub version: String,
}

/// All reports of this node, by component. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Reports {
    by_component: Arc<Mutex<BTreeMap<String, ComponentReport>>>,
    /// How many configurations each component has refused since start.
    refusals: Arc<Mutex<BTreeMap<String, u64>>>,
    changed: watch::Sender<u64>,
    /// How long rendering takes.
    pub timing: Arc<Timing>,
}

/// Durations of rendering since start.
#[derive(Debug, Default)]
pub struct Timing {
    count: AtomicU64,
    total_us: AtomicU64,
    last_us: AtomicU64,
}

impl Timing {
    pub(super) fn record(&self, duration: Duration) {
        let us = u64::try_from(duration.as_micros()).unwrap_or(u64::MAX);
        self.count.fetch_add(1, Ordering::Relaxed);
        self.total_us.fetch_add(us, Ordering::Relaxed);
        self.last_us.store(us, Ordering::Relaxed);
    }

    /// The number of renderings, their total duration and the duration of the last one, in microseconds.
    #[must_use]
    pub fn read(&self) -> (u64, u64, u64) {
        let load = |value: &AtomicU64| value.load(Ordering::Relaxed);
        (load(&self.count), load(&self.total_us), load(&self.last_us))
    }
}

impl Default for Reports {
    fn default() -> Self {
        Self {
            by_component: Arc::default(),
            refusals: Arc::default(),
            changed: watch::Sender::new(0),
            timing: Arc::default(),
        }
    }
}

impl Reports {
    /// Replaces the report of one component; wakes readers only when it differs.
    pub fn publish(&self, component: &str, report: ComponentReport) {
        let mut all = self.by_component.lock().unwrap_or_else(PoisonError::into_inner);
        let before = all.get(component);
        if before == Some(&report) {
            return;
        }
        let refusal = report.config.refusal.as_ref().map(|refusal| refusal.since);
        let known = before.and_then(|report| report.config.refusal.as_ref()).map(|it| it.since);
        let is_new = refusal.is_some() && refusal != known;
        all.insert(component.to_owned(), report);
        drop(all);
        let mut refusals = self.refusals.lock().unwrap_or_else(PoisonError::into_inner);
        *refusals.entry(component.to_owned()).or_default() += u64::from(is_new);
        drop(refusals);
        self.changed.send_modify(|count| *count += 1);
    }

    /// Removes the report of a component that no longer runs on this node.
    pub fn forget(&self, component: &str) {
        let gone = self
            .by_component
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .remove(component)
            .is_some();
        if gone {
            self.changed.send_modify(|count| *count += 1);
        }
    }

    #[must_use]
    pub fn all(&self) -> BTreeMap<String, ComponentReport> {
        self.by_component.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The configurations of the components that have a build. The others can neither load nor refuse one.
    #[must_use]
    pub fn configs(&self) -> Vec<ConfigStatus> {
        let has_build =
            |report: &ComponentReport| report.faults.iter().all(|it| it.code != NO_BUILD);
        self.all().into_values().filter(has_build).map(|report| report.config).collect()
    }

    /// How many configurations each component has refused since start, including components that refused none.
    #[must_use]
    pub fn refusals(&self) -> BTreeMap<String, u64> {
        self.refusals.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Changes whenever a report does.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<u64> {
        self.changed.subscribe()
    }
}
