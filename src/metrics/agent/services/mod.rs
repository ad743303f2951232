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
use watchkeep_model::{
    exposition::Exposition,
    host::{ContainerReport, ExporterReport},
};
use watchkeep_peer::scrape_port::InnerExporters;

const INTERVAL: Duration = Duration::from_secs(5);
const ENGINE_TIMEOUT: Duration = Duration::from_secs(10);
/// Before each connection. Some exporters wait only a second for theirs.
const REFRESH_TIMEOUT: Duration = Duration::from_millis(500);
const CONCURRENCY: usize = 16;
/// How long before a container's end the signal that stopped it is looked for.
const LONGEST_STOP_SECONDS: i64 = 600;

/// The service that an exporter reads.
#[derive(Clone)]
struct Subject {
    service: String,
    reading: Reading,
}

/// What an exporter reads of its service.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reading {
    /// Through a relay.
    Server,
    /// Its own metrics.
    Application,
    Log,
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
        if let Some(service) = assignment.application() {
            return Some(Self { service: service.to_owned(), reading: Reading::Application });
        }
        Some(Self { service: assignment.container_address()?.service, reading: Reading::Server })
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
        self.0.subjects.send_modify(|subjects| {
            let mut before = subjects.take().unwrap_or_default();
            let with_subject = |(name, assignment): (&String, &Assignment)| {
                let log = before.remove(name).filter(|it| it.reading == Reading::Log);
                Some((name.clone(), Subject::of(assignment).or(assignment.check().and(log))?))
            };
            *subjects = Some(plan.declared.iter().flatten().filter_map(with_subject).collect());
        });
    }

    /// Which container's log a check reads is not in the plan, but in the check's file.
    pub(crate) fn follow_log(&self, exporter: &str, service: Option<&str>) {
        self.0.subjects.send_modify(|subjects| {
            let Some(subjects) = subjects else { return };
            subjects.retain(|name, it| name != exporter || it.reading != Reading::Log);
            if let Some(service) = service.map(str::to_lowercase) {
                let subject = Subject { service, reading: Reading::Log };
                subjects.entry(exporter.to_owned()).or_insert(subject);
            }
        });
    }

    /// By exporter, the services whose outage it reports.
    fn monitored(&self) -> BTreeMap<String, String> {
        let subjects = self.0.subjects.borrow().clone().unwrap_or_default().into_iter();
        let subjects = subjects.filter(|(_, it)| it.reading != Reading::Log);
        subjects.map(|(name, it)| (name, it.service)).collect()
    }

    pub(crate) fn container_name(&self, id: &str) -> Option<String> {
        self.inventory().containers.get(id).map(|it| it.listed_name().to_owned())
    }

    pub(crate) fn is_monitored(&self, service: &str) -> bool {
        self.monitored().values().any(|it| it.eq_ignore_ascii_case(service))
    }

    /// Names the exporters that report a container's stop as the outage of its service, so that `ContainerStopped` can
    /// give way to their alerts. One stopped replica of several is no such outage.
    pub(crate) fn add_outages(&self, metrics: &mut Exposition) {
        let monitored = self.monitored();
        let inventory = self.inventory();
        for (exporter, service) in &monitored {
            if inventory.containers_of(service).any(Container::is_running) {
                continue;
            }
            let names = inventory.containers_of(service).map(Container::listed_name);
            for name in BTreeSet::from_iter(names.chain([service.as_str()])) {
                metrics.add("container_service_down", [("name", name), ("read_by", exporter)], 1.0);
            }
        }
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
            if let Some(subject) = self.subject(name).filter(|it| it.reading == Reading::Server)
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
            let service =
                services.subject(name).filter(|it| it.reading == Reading::Application)?.service;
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
            let mut is_complete = false;
            if !permission::is_granted(Path::new(FOLDER)) {
                *self.inventory() = Inventory::default();
            } else if let Ok(Ok(Definition {
                source: Source::Containers(check), interval, ..
            })) = definition
            {
                pause = pause.min(interval);
                self.inventory().shared_network.clone_from(&check.shared_network);
                self.inventory().must_run.clone_from(&check.must_run);
                self.inventory().completions.extend(orphans.completions());
                is_complete = self.read(&check.socket).await;
            }
            let names = if is_complete {
                orphans.find(&self, Instant::now()).await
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
        let of_log = |name: &String| {
            let subject = self.subject(name).filter(|it| it.reading == Reading::Log)?;
            Some((name.clone(), subject.service))
        };
        let report = Some(ContainerReport {
            needs_permission: permission::is_missing(),
            services,
            orphaned_logs: orphans.iter().filter_map(of_log).collect(),
            orphans,
        });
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
        inventory.completions.retain(|id, _| ids.contains(id.as_str()));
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
        let Some(mut container) = container else {
            self.inventory().containers.remove(id);
            return true;
        };
        container.has_completed =
            container.may_have_completed() && self.has_completed(engine, id, &container).await;
        let mut inventory = self.inventory();
        if container.has_completed {
            inventory.completions.insert(id.to_owned(), container.finished_at());
        }
        inventory.containers.insert(id.to_owned(), container);
        true
    }

    /// A graceful stop ends with 0, too. Only the events tell the two apart, and Docker soon forgets them.
    async fn has_completed(&self, engine: &Engine, id: &str, container: &Container) -> bool {
        let finished_at = container.finished_at();
        if self.inventory().completions.get(id) == Some(&finished_at) {
            return true;
        }
        // Podman keeps the events of an earlier boot, whose shutdown looks like a completion.
        let socket_created = self.inventory().socket_created;
        let since = socket_created.max(finished_at.map(|it| it - LONGEST_STOP_SECONDS));
        let since = u64::try_from(since.unwrap_or(0)).unwrap_or(0);
        engine.has_ended_by_itself(id, since.saturating_mul(1_000_000_000)).await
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
