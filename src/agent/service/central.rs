//! Exporters on the nodes, for what nothing may be installed on. Each node that has a Prometheus runs them beside
//! it, and that one asks them: when a node is lost nothing has to move, and its partner has seen all of it.
//!
//! Invariant: where none is declared there is no folder, no process and no row.

use super::{
    orders::{self, OpenSecret},
    roster::concerns_us,
};
use crate::{
    exporter,
    plan::{Order, Plan},
    programs::{self, ProgramPlaces, Programs},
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

/// Below the node's data directory: their logs and ports.
const FOLDER: &str = "central";
const PORTS: &str = "ports.json";
/// Above those of the node's own components.
const FIRST_PORT: u16 = 9500;
/// Between two looks at what is not told: members that are gone, shards.
const LOOK: Duration = Duration::from_secs(10);
/// Changes that come in a burst are looked at together.
const GATHER: Duration = Duration::from_secs(1);
const DEADLINE: Duration = Duration::from_secs(5);
/// Between two tries while nothing changes.
const LONGEST_WAIT: Duration = Duration::from_mins(1);

/// What they need of their node.
#[derive(Clone)]
pub struct Central {
    /// Where they are declared.
    pub store: Store,
    /// Which node this is.
    pub node: NodeId,
    /// Its data directory.
    pub data_dir: PathBuf,
    /// For files with secrets, and for nothing else.
    pub secrets_dir: PathBuf,
    /// User of the exporters; `None` = ours.
    pub run_as: Option<RunAs>,
    /// Programs that the node has.
    pub programs: watch::Receiver<Vec<Item>>,
    /// Opens the values of secrets.
    pub open: OpenSecret,
    /// Where Prometheus asks them.
    pub port: ScrapePort,
}

/// Ends what runs there. Nobody else uses it now, or will soon have stopped to.
///
/// # Errors
/// A program does not end.
pub async fn end_central(node: NodeId, data_dir: &Path, secrets_dir: &Path) -> anyhow::Result<()> {
    let place = data_dir.join(FOLDER);
    if !place.exists() {
        return Ok(());
    }
    programs::end_all(&owner(node), &place, secrets_dir).await
}

fn owner(node: NodeId) -> String {
    format!("central-{node}")
}

/// Returns once something has changed that exporters are made of.
async fn news(events: &mut mpsc::Receiver<Event>) -> anyhow::Result<()> {
    loop {
        let event = events.recv().await.context("the store is closed")?;
        if concerns_us(&event) {
            return Ok(());
        }
    }
}

/// What is declared, and the programs for it.
type CentralPlan = (BTreeMap<String, Arc<Order>>, Vec<Item>);

/// Waits before the next try, but not once something else is wanted than what was tried: that may go well.
async fn pause<T: PartialEq>(wait: &mut Backoff, tried: &T, wanted: impl Fn() -> T) {
    let is_over = sleep(wait.next_wait());
    tokio::pin!(is_over);
    loop {
        tokio::select! {
            () = &mut is_over => return,
            () = sleep(GATHER) => {}
        }
        if wanted() != *tried {
            wait.reset();
            return;
        }
    }
}

/// What runs, and how it does.
struct Running {
    programs: Programs,
    processes: watch::Receiver<Processes>,
    states: States,
    plan: Option<Plan>,
    ports: BTreeMap<String, u16>,
    places: ProgramPlaces,
}

impl Central {
    /// Runs until shutdown, which leaves the exporters running.
    pub async fn run(self, shutdown: Shutdown) {
        let mut wait = Backoff::new(Duration::from_secs(1), LONGEST_WAIT);
        let mut tried = self.wanted();
        let work = async {
            loop {
                let began = Instant::now();
                let Err(error) = self.work(&mut tried).await;
                if began.elapsed() > LONGEST_WAIT {
                    wait.reset();
                }
                let error = format!("{error:#}");
                tracing::warn!(error, "exporters of this node are not looked after, trying again");
                pause(&mut wait, &tried, || self.wanted()).await;
            }
        };
        tokio::select! {
            () = work => {}
            () = shutdown.cancelled() => {}
        }
    }

    /// What plans are made of.
    fn wanted(&self) -> CentralPlan {
        (self.orders(), self.programs.borrow().clone())
    }

    /// Keeps in `tried` of what the latest plan was made.
    async fn work(&self, tried: &mut CentralPlan) -> anyhow::Result<Infallible> {
        let mut events = self.store.subscribe(self.store.state().index);
        let (place, mut items) = (self.data_dir.join(FOLDER), self.programs.clone());
        while self.orders().is_empty() && !place.exists() {
            tokio::select! {
                news = news(&mut events) => news?,
                () = sleep(LOOK) => {}
            }
        }
        // What an earlier life has left running is not to end because nothing is unpacked yet.
        items.wait_for(|items| !items.is_empty()).await.map(drop)?;
        if let Some(folder) = self.secrets_dir.parent() {
            tokio::fs::create_dir_all(folder).await?;
        }
        let (own, secrets) = (self.data_dir.clone(), self.secrets_dir.clone());
        let programs =
            Programs::of_node(&owner(self.node), own, place.clone(), secrets, self.run_as).await?;
        let ports = fs::read(place.join(PORTS)).unwrap_or_default();
        let mut running = Running {
            processes: programs.supervisor.statuses(),
            programs,
            states: States::default(),
            plan: None,
            ports: serde_json::from_slice(&ports).unwrap_or_default(),
            places: ProgramPlaces::new(),
        };
        loop {
            items.mark_unchanged();
            *tried = self.wanted();
            let wanted = Self::plan(tried, running.plan.as_ref());
            self.follow(&mut running, wanted).await?;
            if let Err(error) = self.tell(&mut running).await {
                tracing::debug!(error = format!("{error:#}"), "not told how exporters do here");
            }
            tokio::select! {
                news = news(&mut events) => news?,
                Ok(()) = items.changed() => {}
                Ok(()) = running.processes.changed() => sleep(GATHER).await,
                () = sleep(LOOK) => {}
            }
        }
    }

    /// What is declared for this node, if it has a Prometheus of the first shard.
    fn orders(&self) -> BTreeMap<String, Arc<Order>> {
        let state = self.store.state();
        let order = |resource: &Resource| {
            let spec: Exporter = resource.spec_as().ok().filter(|spec: &Exporter| spec.central)?;
            let order = orders::order(resource, &spec, &state, &self.open);
            Some((resource.name.to_string(), Arc::new(order)))
        };
        let orders: BTreeMap<_, _> = state.of(Kind::Exporter).filter_map(order).collect();
        let is_here = !orders.is_empty() && Placement::of(&state).has(self.node, Shard::FIRST);
        if is_here { orders } else { BTreeMap::new() }
    }

    fn plan((orders, items): &CentralPlan, before: Option<&Plan>) -> Plan {
        let plan = Plan::of(items, Arch::current(), &BTreeMap::new(), Some(orders));
        let known = before.and_then(|plan| plan.declared.as_ref());
        let declared = plan.declared.into_iter().flatten().map(|(name, order)| {
            let order = order.after(known.and_then(|known| known.get(&name)));
            (name, order)
        });
        Plan { declared: Some(declared.collect()), ..Plan::default() }
    }

    /// Makes what runs match a plan; one that has lost its port moves to another.
    async fn follow(&self, running: &mut Running, plan: Plan) -> anyhow::Result<()> {
        let declared = plan.declared.iter().flatten();
        let wanted: Vec<(&str, Option<u16>)> =
            declared.map(|(name, order)| (name.as_str(), order.port)).collect();
        let lost = states::displaced(&running.places, &running.processes.borrow());
        let is_free = |name: &str| wanted.contains(&(name, None));
        running.ports.retain(|name, _| !(lost.contains(name) && is_free(name)));
        let ports = exporter::ports(&running.ports, &wanted, FIRST_PORT).context("no free port")?;
        if running.plan.as_ref() == Some(&plan) && ports == running.ports {
            return Ok(());
        }
        let file = self.data_dir.join(FOLDER).join(PORTS);
        atomic_file::write(&file, &serde_json::to_vec(&ports)?, 0o600)
            .with_context(|| format!("cannot write {}", file.display()))?;
        running.places = running.programs.run(&plan, &ports).await?;
        self.port.set_exporters(programs::table(&plan, &ports).exporters);
        (running.plan, running.ports) = (Some(plan), ports);
        Ok(())
    }

    /// Keeps how they do, where that is new.
    async fn tell(&self, running: &mut Running) -> anyhow::Result<()> {
        let places = running.places.clone();
        let processes = running.processes.borrow_and_update().clone();
        let scraped = self.port.first_scrapes();
        let mut states = std::mem::take(&mut running.states);
        let looked = tokio::task::spawn_blocking(move || {
            let mut exporters = states.look(&places, &processes);
            states::add_scrapes(&mut exporters, &scraped);
            states::add_logs(&mut exporters, &places);
            (states, exporters)
        });
        let exporters;
        (running.states, exporters) = looked.await?;
        self.keep(exporters).await
    }

    async fn keep(&self, exporters: BTreeMap<String, ExporterReport>) -> anyhow::Result<()> {
        let key = node_row(self.node);
        let known = self.store.row(Space::Host, key.as_bytes())?;
        let known: Option<StoredHost> =
            known.and_then(|(_, row)| serde_json::from_slice(&row).ok());
        let version = env!("CARGO_PKG_VERSION").to_owned();
        let report = Report { version, exporters, ..Report::default() }.bounded();
        let (from, now) = (IpAddr::V4(Ipv4Addr::LOCALHOST), UnixMs(now_unix_ms()));
        if let Some(kept) = StoredHost::after(known.as_ref(), report, from, now) {
            let put = Change::PutRow(Space::Host, key.into(), serde_json::to_vec(&kept)?.into());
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
    async fn what_was_corrected_is_tried_at_once_however_often_it_failed() {
        let mut wait = Backoff::new(Duration::from_mins(1), Duration::from_mins(1));
        let began = Instant::now();
        pause(&mut wait, &1, || 1).await;
        assert!(began.elapsed() >= Duration::from_secs(30));
        let began = Instant::now();
        pause(&mut wait, &1, || 2).await;
        assert!(began.elapsed() <= GATHER + Duration::from_millis(10));
    }
}
