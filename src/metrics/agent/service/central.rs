//! Exporters on the nodes, for targets on which nothing may be installed. Each node with a Prometheus runs its own
//! copy for that Prometheus to scrape, so nothing has to move when a node is lost and the other replica has all data.
//!
//! Invariant: if none is declared there is no folder, no process and no row.

use super::{
    assignments::{self, OpenSecret},
    roster::is_relevant,
};
use crate::{
    exporter,
    plan::{Assignment, Plan},
    programs::{self, Instances, Programs},
    server_error,
    states::{self, Processes, States},
};
use anyhow::Context as _;
use std::{
    collections::BTreeMap,
    convert::Infallible,
    fs,
    net::{IpAddr, Ipv4Addr},
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::{
    sync::{mpsc, watch},
    time::{Instant, sleep},
};
use watchkeep_base::{atomic_file, backoff::Backoff, clock::now_unix_ms, shutdown::Shutdown};
use watchkeep_bundle::{Arch, Item};
use watchkeep_membership as membership;
use watchkeep_model::{
    Kind, NodeId, Resource, UnixMs,
    host::{ExporterReport, Report, StoredHost, node_row},
    process::RunAs,
    shard::Shard,
    spec::Exporter,
};
use watchkeep_peer::scrape_port::ScrapePort;
use watchkeep_render::Placement;
use watchkeep_store::{
    Event, Store,
    command::{Change, Space},
};

/// Holds their logs and ports, below the node's data directory.
const FOLDER: &str = "central";
const PORTS: &str = "ports.json";
/// Above those of the node's own components.
const FIRST_PORT: u16 = 9500;
/// Polling interval for changes that cause no event: members that are gone, and shards.
const INTERVAL: Duration = Duration::from_secs(10);
/// Changes in a burst are handled together.
const DEBOUNCE: Duration = Duration::from_secs(1);
const DEADLINE: Duration = Duration::from_secs(5);
/// Longest retry delay while nothing changes.
const LONGEST_WAIT: Duration = Duration::from_mins(1);

/// Runs the central exporters of one node.
#[derive(Clone)]
pub struct Central {
    pub store: Store,
    pub node: NodeId,
    /// The node's data directory.
    pub data_dir: PathBuf,
    /// For files with secrets, and for nothing else.
    pub secrets_dir: PathBuf,
    /// User of the exporters; `None` = ours.
    pub run_as: Option<RunAs>,
    /// Programs that the node has.
    pub programs: watch::Receiver<Vec<Item>>,
    /// Decrypts secrets.
    pub open: OpenSecret,
    /// Where Prometheus scrapes them.
    pub port: ScrapePort,
}

/// Stops the central exporters. Any other user of their folder must have exited or be about to.
pub async fn end_central(node: NodeId, data_dir: &Path, secrets_dir: &Path) -> anyhow::Result<()> {
    let folder = data_dir.join(FOLDER);
    if !folder.exists() {
        return Ok(());
    }
    programs::end_all(&owner(node), &folder, secrets_dir).await
}

fn owner(node: NodeId) -> String {
    format!("central-{node}")
}

/// Returns once an input of the exporters has changed.
async fn input_changed(events: &mut mpsc::Receiver<Event>) -> anyhow::Result<()> {
    loop {
        let event = events.recv().await.context("the store is closed")?;
        if is_relevant(&event) {
            return Ok(());
        }
    }
}

/// The declared exporters, and the available programs.
type CentralPlan = (BTreeMap<String, Arc<Assignment>>, Vec<Item>);

/// Backs off before a retry, but returns early once the input differs from the one that failed.
async fn pause<T: PartialEq>(backoff: &mut Backoff, tried: &T, wanted: impl Fn() -> T) {
    let is_over = sleep(backoff.next_wait());
    tokio::pin!(is_over);
    loop {
        tokio::select! {
            () = &mut is_over => return,
            () = sleep(DEBOUNCE) => {}
        }
        if wanted() != *tried {
            backoff.reset();
            return;
        }
    }
}

struct Running {
    programs: Programs,
    processes: watch::Receiver<Processes>,
    states: States,
    plan: Option<Plan>,
    ports: BTreeMap<String, u16>,
    instances: Instances,
}

impl Central {
    /// Runs until shutdown, which leaves the exporters running.
    pub async fn run(self, shutdown: Shutdown) {
        let mut backoff = Backoff::new(Duration::from_secs(1), LONGEST_WAIT);
        let mut tried = self.wanted();
        let work = async {
            loop {
                let began = Instant::now();
                let Err(error) = self.work(&mut tried).await;
                if began.elapsed() > LONGEST_WAIT {
                    backoff.reset();
                }
                let error = format!("{error:#}");
                tracing::warn!(error, "exporters of this node are not looked after, trying again");
                pause(&mut backoff, &tried, || self.wanted()).await;
            }
        };
        tokio::select! {
            () = work => {}
            () = shutdown.cancelled() => {}
        }
    }

    fn wanted(&self) -> CentralPlan {
        (self.assignments(), self.programs.borrow().clone())
    }

    /// Records the inputs of the latest plan in `tried`.
    async fn work(&self, tried: &mut CentralPlan) -> anyhow::Result<Infallible> {
        let mut events = self.store.subscribe(self.store.state().index);
        let folder = self.data_dir.join(FOLDER);
        let mut items = self.programs.clone();
        while self.assignments().is_empty() && !folder.exists() {
            tokio::select! {
                input_changed = input_changed(&mut events) => input_changed?,
                () = sleep(INTERVAL) => {}
            }
        }
        // Do not stop processes of an earlier run just because nothing is unpacked yet.
        items.wait_for(|items| !items.is_empty()).await.map(drop)?;
        if let Some(folder) = self.secrets_dir.parent() {
            tokio::fs::create_dir_all(folder).await?;
        }
        let own = self.data_dir.clone();
        let secrets = self.secrets_dir.clone();
        let programs =
            Programs::of_node(&owner(self.node), own, folder.clone(), secrets, self.run_as).await?;
        let ports = fs::read(folder.join(PORTS)).unwrap_or_default();
        let mut running = Running {
            processes: programs.supervisor.statuses(),
            programs,
            states: States::default(),
            plan: None,
            ports: serde_json::from_slice(&ports).unwrap_or_default(),
            instances: Instances::new(),
        };
        loop {
            items.mark_unchanged();
            *tried = self.wanted();
            let wanted = Self::plan(tried, running.plan.as_ref());
            self.follow(&mut running, wanted).await?;
            let processes = running.processes.borrow_and_update().clone();
            self.expose(&running, &processes);
            if let Err(error) = self.report(&mut running, processes).await {
                tracing::debug!(error = format!("{error:#}"), "not told how exporters do here");
            }
            tokio::select! {
                input_changed = input_changed(&mut events) => input_changed?,
                Ok(()) = items.changed() => {}
                Ok(()) = running.processes.changed() => sleep(DEBOUNCE).await,
                () = sleep(INTERVAL) => {}
            }
        }
    }

    /// The exporters for this node; none unless it has a Prometheus of the first shard.
    fn assignments(&self) -> BTreeMap<String, Arc<Assignment>> {
        let state = self.store.state();
        let assignment = |resource: &Resource| {
            let spec = resource.spec::<Exporter>().filter(|spec| spec.central)?;
            let assignment = assignments::assignment(resource, spec, &state, &self.open);
            Some((resource.name.to_string(), Arc::new(assignment)))
        };
        let assignments: BTreeMap<_, _> = state.of(Kind::Exporter).filter_map(assignment).collect();
        let is_here = !assignments.is_empty() && Placement::of(&state).has(self.node, Shard::FIRST);
        if is_here { assignments } else { BTreeMap::new() }
    }

    fn plan((assignments, items): &CentralPlan, before: Option<&Plan>) -> Plan {
        let plan = Plan::of(items, Arch::current(), &BTreeMap::new(), Some(assignments));
        let known = before.and_then(|plan| plan.declared.as_ref());
        let declared = plan.declared.into_iter().flatten().map(|(name, assignment)| {
            let assignment = assignment.or_previous(known.and_then(|known| known.get(&name)));
            (name, assignment)
        });
        Plan { declared: Some(declared.collect()), ..Plan::default() }
    }

    /// Makes the running processes match a plan. An exporter that lost its port moves to another.
    async fn follow(&self, running: &mut Running, plan: Plan) -> anyhow::Result<()> {
        let declared = plan.declared.iter().flatten();
        let wanted: Vec<(&str, Option<u16>)> =
            declared.map(|(name, assignment)| (name.as_str(), assignment.port)).collect();
        let lost = states::displaced(&running.instances, &running.processes.borrow());
        let is_free = |name: &str| wanted.contains(&(name, None));
        running.ports.retain(|name, _| !(lost.contains(name) && is_free(name)));
        let ports = exporter::ports(&running.ports, &wanted, FIRST_PORT).context("no free port")?;
        if running.plan.as_ref() == Some(&plan) && ports == running.ports {
            return Ok(());
        }
        let file = self.data_dir.join(FOLDER).join(PORTS);
        atomic_file::write(&file, &serde_json::to_vec(&ports)?, 0o600)
            .with_context(|| format!("cannot write {}", file.display()))?;
        running.instances = running.programs.run(&plan, &ports).await?;
        (running.plan, running.ports) = (Some(plan), ports);
        Ok(())
    }

    fn expose(&self, running: &Running, processes: &Processes) {
        let Some(plan) = &running.plan else { return };
        let ports = states::own_ports(&running.ports, &running.instances, processes);
        self.port.set_exporters(programs::table(plan, &ports).exporters);
    }

    /// Stores the exporters' states, if they changed.
    async fn report(&self, running: &mut Running, processes: Processes) -> anyhow::Result<()> {
        let instances = running.instances.clone();
        let scraped = self.port.first_scrapes();
        let mut states = std::mem::take(&mut running.states);
        let collected = tokio::task::spawn_blocking(move || {
            let mut exporters = states.reports(&instances, &processes);
            states::add_scrapes(&mut exporters, &scraped);
            (states, exporters)
        });
        let mut exporters;
        (running.states, exporters) = collected.await?;
        server_error::add(&mut exporters, &running.instances, &self.port.late_exporters()).await;
        // Their number is limited by the ports, and may be far above that of a host.
        exporters.values_mut().for_each(ExporterReport::bound);
        self.store_report(exporters).await
    }

    async fn store_report(
        &self,
        exporters: BTreeMap<String, ExporterReport>,
    ) -> anyhow::Result<()> {
        let key = node_row(self.node);
        let known = self.store.row(Space::Host, key.as_bytes())?;
        let known: Option<StoredHost> =
            known.and_then(|(_, row)| serde_json::from_slice(&row).ok());
        let version = env!("CARGO_PKG_VERSION").to_owned();
        let report = Report { version, exporters, ..Report::default() };
        let from = IpAddr::V4(Ipv4Addr::LOCALHOST);
        let now = UnixMs(now_unix_ms());
        if let Some(stored) = StoredHost::after(known.as_ref(), report, from, now) {
            let put = Change::PutRow(Space::Host, key.into(), serde_json::to_vec(&stored)?.into());
            let actor = format!("node/{}", self.node);
            let write = membership::command(actor, String::new(), Vec::new(), vec![put])?;
            self.store.write(write, DEADLINE).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_changed_input_ends_the_backoff() {
        let mut backoff = Backoff::new(Duration::from_mins(1), Duration::from_mins(1));
        let began = Instant::now();
        pause(&mut backoff, &1, || 1).await;
        assert!(began.elapsed() >= Duration::from_secs(30));
        let began = Instant::now();
        pause(&mut backoff, &1, || 2).await;
        assert!(began.elapsed() <= DEBOUNCE + Duration::from_millis(10));
    }
}
