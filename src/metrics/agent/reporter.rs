//! Reports this host's state to the nodes: at once when it changes, and periodically as a heartbeat. Invariant:
//! reporting never blocks what the host runs.

use super::{
    facts,
    listening::Sockets,
    plan::{CLOCK, REPORT},
    requests,
    run::PlanStatus,
    server_error,
    services::Services,
    states::{self, Processes, States},
};
use std::{
    convert::Infallible,
    net::IpAddr,
    path::Path,
    sync::{Arc, Weak},
    time::Duration,
};
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};
use watchkeep_base::{backoff::Backoff, clock::now_unix_ms, random, selinux};
use watchkeep_model::{
    UnixMs,
    host::{ContainerReport, Report},
};
use watchkeep_peer::{host::HostClient, scrape_port::ScrapePort};

const INTERVAL: Duration = Duration::from_secs(30);
/// An unchanged report is resent this often.
const RESEND_INTERVAL: Duration = Duration::from_mins(10);
/// Changes in a burst are sent together.
const DEBOUNCE: Duration = Duration::from_secs(1);

/// Addresses of this machine, the likeliest first.
pub type Addresses = Arc<dyn Fn() -> Vec<IpAddr> + Send + Sync>;

pub(super) struct Sources {
    pub(super) addresses: Addresses,
    pub(super) services: Services,
    pub(super) nodes: watch::Receiver<Option<Arc<HostClient>>>,
    pub(super) plan_status: watch::Receiver<PlanStatus>,
    pub(super) processes: watch::Receiver<Processes>,
    /// Knows when exporters were scraped; set once the host has enrolled.
    pub(super) port: watch::Receiver<Option<ScrapePort>>,
}

pub(super) struct Reporter {
    from: Sources,
    containers: watch::Receiver<Option<ContainerReport>>,
    states: States,
    sockets: Sockets,
    life: String,
    clock: Option<Clock>,
}

impl Reporter {
    pub(super) fn new(from: Sources) -> Self {
        let life = format!("{:016x}", random::next_u64());
        let containers = from.services.reports();
        Self {
            from,
            containers,
            states: States::default(),
            sockets: Sockets::default(),
            life,
            clock: None,
        }
    }

    /// Runs until it is dropped.
    pub(super) async fn run(mut self) -> Infallible {
        let mut last_sent: Option<(Report, Instant, Weak<HostClient>)> = None;
        // A short cap, so that a stale report is replaced soon after a node responds again.
        let mut backoff = Backoff::new(Duration::from_secs(2), Duration::from_mins(1));
        loop {
            let nodes = self.from.nodes.wait_for(Option::is_some).await;
            let Some(nodes) = nodes.ok().and_then(|nodes| nodes.clone()) else {
                return std::future::pending().await;
            };
            let mut report = self.collect().await;
            // A restored cluster, which has an older report, makes the agent renew its certificate and its client.
            let is_new = |(known, at, client): &(Report, Instant, Weak<HostClient>)| {
                !client.ptr_eq(&Arc::downgrade(&nodes))
                    || report.differs_significantly_from(known)
                    || at.elapsed() >= RESEND_INTERVAL
            };
            if last_sent.as_ref().is_none_or(is_new) {
                match self.send(&nodes, &mut report).await {
                    Ok(()) => {
                        last_sent = Some((report, Instant::now(), Arc::downgrade(&nodes)));
                        backoff.reset();
                    }
                    Err(error) => {
                        tracing::debug!(error = format!("{error:#}"), "not told how this host is");
                        self.pause(backoff.next_wait()).await;
                        continue;
                    }
                }
            }
            self.pause(INTERVAL).await;
        }
    }

    /// Waits up to `limit`. A change ends the wait, even after a failed attempt.
    async fn pause(&mut self, limit: Duration) {
        let changed = async {
            tokio::select! {
                changed = self.from.nodes.changed() => changed.is_ok(),
                changed = self.from.plan_status.changed() => changed.is_ok(),
                changed = self.containers.changed() => changed.is_ok(),
                changed = self.from.processes.changed() => changed.is_ok(),
            }
        };
        tokio::select! {
            true = changed => sleep(DEBOUNCE).await,
            () = sleep(limit) => {}
        }
    }

    async fn collect(&mut self) -> Report {
        let PlanStatus { instances, error, .. } = self.from.plan_status.borrow_and_update().clone();
        let processes = self.from.processes.borrow_and_update().clone();
        let scraped = self.from.port.borrow().as_ref().map(ScrapePort::first_scrapes);
        let containers = self.containers.borrow_and_update().clone().unwrap_or_default();
        let has_containers = !containers.services.is_empty();
        let mut states = std::mem::take(&mut self.states);
        let mut sockets = std::mem::take(&mut self.sockets);
        let collected = tokio::task::spawn_blocking(move || {
            let mut exporters = states.reports(&instances, &processes);
            states::add_scrapes(&mut exporters, &scraped.unwrap_or_default());
            let listening = sockets.scan(has_containers);
            let trouble = error.map(|error| selinux::advised(error, Path::new("/")));
            (
                states,
                sockets,
                instances,
                Report { exporters, listening, trouble, ..facts::gather() },
            )
        });
        let (states, sockets, instances, mut facts) = collected.await.unwrap_or_default();
        (self.states, self.sockets) = (states, sockets);
        let late = self.from.port.borrow().as_ref().map(ScrapePort::late_exporters);
        server_error::add(&mut facts.exporters, &instances, &late.unwrap_or_default()).await;
        self.from.services.explain(&mut facts.exporters);
        Report {
            containers,
            life: self.life.clone(),
            addresses: (self.from.addresses)(),
            clock_ahead_ms: self.clock.as_ref().map(Clock::ahead_ms),
            ..facts
        }
    }

    async fn send(&mut self, nodes: &HostClient, report: &mut Report) -> anyhow::Result<()> {
        let clock = Clock::compared(nodes).await?;
        report.clock_ahead_ms = Some(clock.ahead_ms());
        self.clock = Some(clock);
        let instances = self.from.plan_status.borrow().instances.clone();
        let mut exporters = std::mem::take(&mut report.exporters);
        let with_logs = tokio::task::spawn_blocking(move || {
            states::add_logs(&mut exporters, &instances);
            exporters
        });
        report.exporters = with_logs.await?;
        requests::post(nodes, REPORT, serde_json::to_vec(&report.clone().bounded())?).await?;
        Ok(())
    }
}

/// This machine's clock offset from a node's. Later steps of the local clock are detected without another request.
struct Clock {
    ahead_ms: i64,
    read_ms: i64,
    at: Instant,
}

fn own_ms() -> i64 {
    i64::try_from(now_unix_ms()).unwrap_or(i64::MAX)
}

impl Clock {
    async fn compared(nodes: &HostClient) -> anyhow::Result<Self> {
        let sent_ms = own_ms();
        let since = Instant::now();
        let response = requests::read(requests::get(nodes, CLOCK).await?).await?;
        let node_time: UnixMs = serde_json::from_slice(&response)?;
        let one_way_ms = i64::try_from(since.elapsed().as_millis() / 2).unwrap_or(0);
        let node_time = i64::try_from(node_time.0).unwrap_or(i64::MAX);
        // Assume that the node read its clock halfway through the round trip.
        let ahead_ms = sent_ms.saturating_add(one_way_ms).saturating_sub(node_time);
        Ok(Self { ahead_ms, read_ms: own_ms(), at: Instant::now() })
    }

    /// The current offset.
    fn ahead_ms(&self) -> i64 {
        let passed = i64::try_from(self.at.elapsed().as_millis()).unwrap_or(i64::MAX);
        let stepped = own_ms().saturating_sub(self.read_ms).saturating_sub(passed);
        self.ahead_ms.saturating_add(stepped)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_that_is_set_back_is_behind_from_then_on() {
        let now = own_ms();
        let clock = |read_ms| Clock { ahead_ms: 500, read_ms, at: Instant::now() };
        assert!((400..=600).contains(&clock(now).ahead_ms()));
        let day = 86_400_000;
        assert!((-day..=600 - day).contains(&clock(now + day).ahead_ms()));
    }
}
