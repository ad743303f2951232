//! Adds to the metrics of `node_exporter` what only root can see: findings, and on hosts the private disks.

use super::{checks::containers::systemctl, disks, services::Services};
use std::{
    path::{Path, PathBuf},
    sync::{OnceLock, mpsc},
    time::Duration,
};
use tokio::{runtime::Handle, task::spawn_blocking};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_growth::{ContainerNames, Sampler, Stop};
use watchkeep_peer::scrape_port::Rewrite;

/// In the data directory.
const FOLDER: &str = "growth";
const SYSTEMCTL_TIMEOUT: Duration = Duration::from_secs(5);

/// Blocking.
fn start(dir: PathBuf, names: ContainerNames, runtime: Handle, shutdown: Shutdown) -> Sampler {
    // Not `block_on`: the sampler's thread may outlive the runtime.
    let run = move |args: Vec<String>| {
        let (sender, receiver) = mpsc::channel();
        runtime.spawn(async move {
            let args: Vec<&str> = args.iter().map(String::as_str).collect();
            sender.send(systemctl(&args, SYSTEMCTL_TIMEOUT).await)
        });
        receiver.recv().ok()?
    };
    Sampler::start(dir, names, Box::new(run), shutdown)
}

/// It samples also while nobody scrapes, to tell later how an outage went.
#[derive(Clone)]
pub(super) struct HostMetrics {
    sampler: Sampler,
    shutdown: Shutdown,
}

impl HostMetrics {
    pub(super) async fn start(data_dir: &Path, services: Services) -> anyhow::Result<Self> {
        let dir = data_dir.join(FOLDER);
        let names = Box::new(move |id: &str| services.container_name(id));
        let shutdown = Shutdown::new();
        let signal = shutdown.clone();
        let sampler = spawn_blocking(move || start(dir, names, Handle::current(), signal)).await?;
        Ok(Self { sampler, shutdown })
    }

    /// `is_stopped` is false for a restart.
    pub(super) async fn finish(self, is_stopped: bool) {
        self.shutdown.cancel();
        let mut stop = None;
        if is_stopped {
            let state = systemctl(&["is-system-running"], SYSTEMCTL_TIMEOUT).await;
            stop = Some(if state.as_deref() == Some("stopping") {
                Stop::Shutdown
            } else {
                Stop::Agent
            });
        }
        let _ = spawn_blocking(move || self.sampler.finish(stop)).await;
    }
}

impl Rewrite for HostMetrics {
    fn rewrite(&self, text: &str) -> String {
        format!("{}{}", disks::complete_metrics(text), self.sampler.metrics())
    }

    fn note_request(&self) {
        self.sampler.note_request();
    }
}

/// It samples from the first scrape on, so a node without `node_exporter` pays nothing.
pub struct NodeMetrics {
    sampler: OnceLock<Sampler>,
    dir: PathBuf,
    shutdown: Shutdown,
}

impl NodeMetrics {
    #[must_use]
    pub fn new(data_dir: &Path, shutdown: Shutdown) -> Self {
        Self { sampler: OnceLock::new(), dir: data_dir.join(FOLDER), shutdown }
    }
}

impl Rewrite for NodeMetrics {
    fn rewrite(&self, text: &str) -> String {
        let sampler = self.sampler.get_or_init(|| {
            start(self.dir.clone(), Box::new(|_| None), Handle::current(), self.shutdown.clone())
        });
        format!("{text}\n{}", sampler.metrics())
    }
}
