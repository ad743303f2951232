//! Services in containers: finds them, connects exporters to them by name, and scrapes those that have labels for it.
//!
//! While the engine does not respond, the last known containers count, so that its outage is none of its services.

mod application;
pub(crate) mod container;
mod inventory;
mod orphans;
pub mod permission;
mod relay;
#[cfg(test)]
mod tests;

pub(crate) use relay::{Relays, reconnect_exporters};

use crate::{
    checks::{
        FOLDER,
        containers::engine::{Engine, Listing},
        definition::{Definition, Source},
    },
    plan::{Assignment, Plan},
};
use container::Container;
use futures_util::future::join_all;
use inventory::Inventory;
use orphans::Orphans;
use std::{
    collections::{BTreeMap, BTreeSet},
    convert::Infallible,
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    runtime::Handle,
    sync::{oneshot, watch},
    task::spawn_blocking,
    time::{Instant, sleep, timeout},
};
use watchkeep_model::host::{ContainerReport, ExporterReport};
use watchkeep_peer::scrape_port::InnerExporters;

const INTERVAL: Duration = Duration::from_secs(5);
const ENGINE_TIMEOUT: Duration = Duration::from_secs(10);
/// Before each connection. Some exporters wait only a second for theirs.
const REFRESH_TIMEOUT: Duration = Duration::from_millis(500);
const CONCURRENCY: usize = 16;

/// The service that an exporter reads.
#[derive(Clone)]
struct Subject {
    service: String,
    is_application: bool,
}

/// By the name of the exporter.
type Subjects = BTreeMap<String, Subject>;

#[derive(Clone, Default)]
pub(crate) struct Services(Arc<Shared>);

#[derive(Default)]
struct Shared {
    inventory: Mutex<Inventory>,
    /// `None` until the plan is known.
    subjects: watch::Sender<Option<Subjects>>,
    /// `None` until the engine was first queried.
    report: watch::Sender<Option<ContainerReport>>,
}

impl Subject {
    fn of(assignment: &Assignment) -> Option<Self> {
        Some(match assignment.application() {
            Some(service) => Self { service: service.to_owned(), is_application: true },
            None => {
                Self { service: assignment.container_address()?.service, is_application: false }
            }
        })
    }
}

impl Services {
    fn inventory(&self) -> MutexGuard<'_, Inventory> {
        self.0.inventory.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn subject(&self, exporter: &str) -> Option<Subject> {
        self.0.subjects.borrow().as_ref()?.get(exporter).cloned()
    }

    pub(crate) fn follow(&self, plan: &Plan) {
        let assignments = plan.declared.iter().flatten();
        let subjects = assignments.filter_map(|(name, it)| Some((name.clone(), Subject::of(it)?)));
        self.0.subjects.send_replace(Some(subjects.collect()));
    }

    pub(crate) fn reports(&self) -> watch::Receiver<Option<ContainerReport>> {
        self.0.report.subscribe()
    }

    /// Says why a container cannot be reached. Its exporter only sees a closed connection.
    pub(crate) fn explain(&self, exporters: &mut BTreeMap<String, ExporterReport>) {
        if self.0.report.borrow().is_none() {
            return;
        }
        for (name, report) in exporters {
            if let Some(subject) = self.subject(name).filter(|it| !it.is_application)
                && let Err(reason) = self.inventory().service_addresses(&subject.service)
            {
                report.server_error = Some(reason);
            }
        }
    }

    /// Applications are read at each scrape, since the rates of stored results would jump.
    pub(crate) fn exporters(&self) -> InnerExporters {
        let services = self.clone();
        let runtime = Handle::current();
        Arc::new(move |name: &str| {
            let service = services.subject(name).filter(|it| it.is_application)?.service;
            let services = services.clone();
            let (sender, receiver) = oneshot::channel();
            runtime
                .spawn(async move { sender.send(application::scrape(&services, &service).await) });
            receiver.blocking_recv().ok()
        })
    }

    /// Keeps the inventory and the report current. `memory` is the file of [`Orphans`].
    pub(crate) async fn watch(self, memory: PathBuf) -> Infallible {
        let mut orphans = Orphans::load(memory).await;
        loop {
            let definition =
                spawn_blocking(|| Definition::read(Path::new(FOLDER), permission::CHECK)).await;
            let mut pause = INTERVAL;
            let mut must_run = None;
            if !permission::is_granted(Path::new(FOLDER)) {
                *self.inventory() = Inventory::default();
            } else if let Ok(Ok(Definition {
                source: Source::Containers(check), interval, ..
            })) = definition
            {
                pause = pause.min(interval);
                self.inventory().shared_network.clone_from(&check.shared_network);
                must_run = self.read(&check.socket).await.then_some(check.must_run);
            }
            let names = if let Some(must_run) = must_run {
                orphans.find(&self, &must_run, Instant::now()).await
            } else {
                orphans.restart_timers();
                Vec::new()
            };
            self.publish(names);
            sleep(pause).await;
        }
    }

    fn publish(&self, orphans: Vec<String>) {
        let services = self.inventory().services();
        let report =
            Some(ContainerReport { needs_permission: permission::is_missing(), services, orphans });
        if *self.0.report.borrow() != report {
            self.0.report.send_replace(report);
        }
    }

    /// Returns whether every container is known now.
    async fn read(&self, socket: &Path) -> bool {
        let Ok((engine, listed)) = Engine::connect(socket, ENGINE_TIMEOUT).await else {
            return false;
        };
        let Ok(metadata) = tokio::fs::metadata(socket).await else { return false };
        self.inventory().socket_created = Some(metadata.mtime());
        let engine = Arc::new(engine);
        self.inventory().engine = Some(Arc::clone(&engine));
        let changed = self.take_listing(&listed);
        let mut is_complete = true;
        for chunk in changed.chunks(CONCURRENCY) {
            is_complete &= self.inspect_all(&engine, chunk).await;
        }
        is_complete
    }

    /// Forgets removed containers. Returns the ids of those that are new, renamed, or in another state.
    fn take_listing(&self, listed: &[Listing]) -> Vec<String> {
        let ids: BTreeSet<&str> = listed.iter().map(|it| it.id.as_str()).collect();
        let mut inventory = self.inventory();
        inventory.containers.retain(|id, _| ids.contains(id.as_str()));
        let is_current = |it: &Listing| {
            inventory
                .containers
                .get(&it.id)
                .is_some_and(|known| known.is_listed_as(it.name(), &it.state))
        };
        listed.iter().filter(|it| !is_current(it)).map(|it| it.id.clone()).collect()
    }

    /// Returns whether the engine responded for each, if only that it was removed meanwhile.
    async fn inspect_all(&self, engine: &Engine, ids: &[String]) -> bool {
        let requests: Vec<_> = ids.iter().map(|id| self.inspect(engine, id)).collect();
        !join_all(requests).await.contains(&false)
    }

    async fn inspect(&self, engine: &Engine, id: &str) -> bool {
        let Ok(container) = engine.inspect_as::<Container>(id).await else { return false };
        let mut inventory = self.inventory();
        match container {
            Some(container) => inventory.containers.insert(id.to_owned(), container),
            None => inventory.containers.remove(id),
        };
        true
    }

    /// Inspects a service again: another container may have its address by now, and must not get its password.
    async fn refresh(&self, service: &str) {
        let mut reports = self.reports();
        _ = timeout(INTERVAL, async { reports.wait_for(Option::is_some).await.is_ok() }).await;
        let engine = self.inventory().engine.clone();
        let ids = self.inventory().ids(service);
        if let Some(engine) = engine {
            _ = timeout(REFRESH_TIMEOUT, self.inspect_all(&engine, &ids)).await;
        }
    }
}
