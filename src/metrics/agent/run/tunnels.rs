//! Keeps a tunnel to each node open while the plan says that this host is outbound.

use super::PlanStatus;
use futures_util::future::join_all;
use std::{convert::Infallible, sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};
use watchkeep_base::{backoff::Backoff, shutdown::Shutdown};
use watchkeep_peer::{host::HostClient, resolve::Endpoint, scrape_port::ScrapePort};

/// Several attempts fit into `RECONNECT`.
const MAX_WAIT: Duration = Duration::from_secs(8);

pub(super) struct Tunnels {
    pub(super) nodes: Vec<Endpoint>,
    pub(super) client: watch::Receiver<Option<Arc<HostClient>>>,
    pub(super) port: watch::Receiver<Option<ScrapePort>>,
    pub(super) status: watch::Receiver<PlanStatus>,
    pub(super) shutdown: Shutdown,
}

impl Tunnels {
    pub(super) async fn run(self) -> Infallible {
        let mut status = self.status.clone();
        // The port is open by the time that there is a client.
        let _ = self.client.clone().wait_for(Option::is_some).await;
        while status.wait_for(|it| it.outbound).await.is_ok() {
            tokio::select! {
                _ = join_all(self.nodes.iter().map(|node| self.keep_open(node))) => break,
                _ = status.wait_for(|it| !it.outbound) => {}
            }
        }
        std::future::pending().await
    }

    async fn keep_open(&self, node: &Endpoint) {
        let mut backoff = Backoff::new(Duration::from_secs(1), MAX_WAIT);
        let mut last_error = None;
        loop {
            // Read anew each time: the certificate may have been renewed.
            let client = self.client.borrow().clone();
            let port = self.port.borrow().clone();
            let Some((client, port)) = client.zip(port) else { return };
            let began = Instant::now();
            let served = client.serve_tunnel(node, port.router(), &self.shutdown).await;
            let error = served.err().map(|error| error.to_string());
            if let Some(error) = error.as_ref().filter(|_| error != last_error) {
                tracing::warn!(%node, error, "this node cannot scrape the host, trying again");
            }
            if error.is_none() && began.elapsed() > MAX_WAIT {
                backoff.reset();
            }
            last_error = error;
            sleep(backoff.next_wait()).await;
        }
    }
}
