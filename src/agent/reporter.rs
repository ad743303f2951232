//! Tells the nodes how this host is: at once when something is new, and from time to time as a sign of
//! life. Invariant: nothing that it does holds up what the host runs.

use super::{
    facts,
    listening::Sockets,
    plan::{CLOCK, REPORT},
    run::PlanStatus,
    states::{self, Processes, States},
    talk,
};
use std::{convert::Infallible, net::IpAddr, path::Path, sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};
use watchkeep_base::{backoff::Backoff, clock::now_unix_ms, random, selinux};
use watchkeep_model::{UnixMs, host::Report};
use watchkeep_peer::{host::HostClient, scrape_port::ScrapePort};

/// Between two looks at the machine.
const LOOK: Duration = Duration::from_secs(30);
/// A host on which nothing changes says so.
const AGAIN: Duration = Duration::from_mins(10);
/// Changes that come in a burst go out together.
const GATHER: Duration = Duration::from_secs(1);

/// Addresses of this machine, the likeliest first.
pub type Addresses = Arc<dyn Fn() -> Vec<IpAddr> + Send + Sync>;

/// What a report is made of.
pub(super) struct Sources {
    pub(super) addresses: Addresses,
    /// The way to the nodes.
    pub(super) nodes: watch::Receiver<Option<Arc<HostClient>>>,
    pub(super) plan_status: watch::Receiver<PlanStatus>,
    pub(super) processes: watch::Receiver<Processes>,
    /// Knows when exporters were scraped; there once the host has enrolled.
    pub(super) port: watch::Receiver<Option<ScrapePort>>,
}

/// See the module.
pub(super) struct Reporter {
    from: Sources,
    states: States,
    sockets: Sockets,
    life: String,
    clock: Option<Clock>,
}

impl Reporter {
    pub(super) fn new(from: Sources) -> Self {
        let life = format!("{:016x}", random::next_u64());
        Self { from, states: States::default(), sockets: Sockets::default(), life, clock: None }
    }

    /// Goes on until it is dropped.
    pub(super) async fn run(mut self) -> Infallible {
        let mut told: Option<(Report, Instant)> = None;
        // Once a node answers again nobody is to see for long how the host was before.
        let mut wait = Backoff::new(Duration::from_secs(2), Duration::from_mins(1));
        loop {
            let nodes = self.from.nodes.wait_for(Option::is_some).await;
            let Some(nodes) = nodes.ok().and_then(|nodes| nodes.clone()) else {
                return std::future::pending().await;
            };
            let mut report = self.look().await;
            let is_new = |(known, at): &(Report, Instant)| {
                report.is_news_after(known) || at.elapsed() >= AGAIN
            };
            if told.as_ref().is_none_or(is_new) {
                match self.tell(&nodes, &mut report).await {
                    Ok(()) => {
                        told = Some((report, Instant::now()));
                        wait.reset();
                    }
                    Err(error) => {
                        tracing::debug!(error = format!("{error:#}"), "not told how this host is");
                        self.pause(wait.next_wait()).await;
                        continue;
                    }
                }
            }
            self.pause(LOOK).await;
        }
    }

    /// Waits for so long at most: what changes is told at once, also where nobody answered before.
    async fn pause(&mut self, most: Duration) {
        let changed = async {
            tokio::select! {
                changed = self.from.plan_status.changed() => changed.is_ok(),
                changed = self.from.processes.changed() => changed.is_ok(),
            }
        };
        tokio::select! {
            true = changed => sleep(GATHER).await,
            () = sleep(most) => {}
        }
    }

    async fn look(&mut self) -> Report {
        let PlanStatus { places, trouble, .. } = self.from.plan_status.borrow_and_update().clone();
        let processes = self.from.processes.borrow_and_update().clone();
        let scraped = self.from.port.borrow().as_ref().map(ScrapePort::first_scrapes);
        let mut states = std::mem::take(&mut self.states);
        let mut sockets = std::mem::take(&mut self.sockets);
        let looked = tokio::task::spawn_blocking(move || {
            let mut exporters = states.look(&places, &processes);
            states::add_scrapes(&mut exporters, &scraped.unwrap_or_default());
            let listening = sockets.look();
            let trouble = trouble.map(|error| selinux::advised(error, Path::new("/")));
            (states, sockets, Report { exporters, listening, trouble, ..facts::gather() })
        });
        let (states, sockets, facts) = looked.await.unwrap_or_default();
        (self.states, self.sockets) = (states, sockets);
        Report {
            life: self.life.clone(),
            addresses: (self.from.addresses)(),
            clock_ahead_ms: self.clock.as_ref().map(Clock::ahead_ms),
            ..facts
        }
    }

    async fn tell(&mut self, nodes: &HostClient, report: &mut Report) -> anyhow::Result<()> {
        let clock = Clock::compared(nodes).await?;
        report.clock_ahead_ms = Some(clock.ahead_ms());
        self.clock = Some(clock);
        let (places, mut exporters) =
            (self.from.plan_status.borrow().places.clone(), std::mem::take(&mut report.exporters));
        let with_logs = tokio::task::spawn_blocking(move || {
            states::add_logs(&mut exporters, &places);
            exporters
        });
        report.exporters = with_logs.await?;
        talk::post(nodes, REPORT, serde_json::to_vec(&report.clone().bounded())?).await?;
        Ok(())
    }
}

/// This machine's clock, compared with a node's. Steps since then are seen without asking again.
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
        let (asked, since) = (own_ms(), Instant::now());
        let answer = talk::read(talk::get(nodes, CLOCK).await?).await?;
        let told: UnixMs = serde_json::from_slice(&answer)?;
        let way = i64::try_from(since.elapsed().as_millis() / 2).unwrap_or(0);
        let told = i64::try_from(told.0).unwrap_or(i64::MAX);
        // The node read its clock half-way.
        let ahead_ms = asked.saturating_add(way).saturating_sub(told);
        Ok(Self { ahead_ms, read_ms: own_ms(), at: Instant::now() })
    }

    /// As of now.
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
