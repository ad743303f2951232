//! With a bundle that has Thanos, checks that two Compacts never work on one object store at once. It reads `/proc`
//! and not the nodes' reports, since nodes that are killed, paused or cut off leave their Compact running.

use super::{
    cluster::Cluster,
    harness::{nodes::end_leftovers, processes::pids_of_part, wait::eventually},
    net::N_NODES,
};
use reqwest::Method;
use serde_json::json;
use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio_util::task::AbortOnDropHandle;

const TIMEOUT: Duration = Duration::from_secs(180);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Polls until it is dropped, and then kills the programs, which would otherwise run on.
pub struct Compacts {
    cluster: Arc<Cluster>,
    stats: Arc<Mutex<Stats>>,
    _poller: AbortOnDropHandle<()>,
}

/// Totals over all polls.
#[derive(Default)]
struct Stats {
    processes: BTreeSet<u32>,
    n_polls: u32,
    /// Polls at which a Compact was running.
    n_running: u32,
}

impl Compacts {
    /// Configures long-term storage in a folder, and returns once a node runs Compact.
    pub async fn watch(cluster: &Arc<Cluster>) -> Self {
        let stats = Arc::<Mutex<Stats>>::default();
        let poller = tokio::spawn(poll(cluster.clone(), stats.clone()));
        let poller = AbortOnDropHandle::new(poller);
        let watch = Self { cluster: cluster.clone(), stats, _poller: poller };
        let place = json!({"type": "directory", "directory": cluster.dir.path().join("blocks")});
        let settings = json!({"spec": {"storage": {"place": place}}});
        eventually("the settings to be taken", TIMEOUT, || async {
            let path = "/api/v1/settings/default";
            match cluster.call_any(Method::PUT, path, Some(&settings)).await? {
                (200..300, _) => Ok(()),
                (status, response) => Err(format!("{status} {response}")),
            }
        })
        .await;
        eventually("a Compact", TIMEOUT, || async {
            if !running(cluster).is_empty() {
                return Ok(());
            }
            let status = cluster.get(0, "/api/v1/status").await?;
            Err(format!("none runs; {}, {}", status["components"], status["faults"]))
        })
        .await;
        watch
    }

    /// Prints how many Compacts ran, and for what share of the time. If none did, the run proved nothing.
    pub fn print_summary(&self) {
        let stats = self.stats.lock().unwrap();
        let ratio = f64::from(stats.n_running) / f64::from(stats.n_polls.max(1));
        println!("{}", json!({"compacts": stats.processes.len(), "running_ratio": ratio}));
    }
}

impl Drop for Compacts {
    fn drop(&mut self) {
        // The nodes would restart the programs.
        (0..N_NODES).for_each(|n| self.cluster.node(n).kill());
        end_leftovers(self.cluster.dir.path());
    }
}

fn running(cluster: &Cluster) -> Vec<u32> {
    pids_of_part(cluster.dir.path(), "thanos", "compact")
}

async fn poll(cluster: Arc<Cluster>, stats: Arc<Mutex<Stats>>) {
    let mut were_two = false;
    loop {
        let running = running(&cluster);
        {
            let mut stats = stats.lock().unwrap();
            stats.processes.extend(&running);
            stats.n_polls += 1;
            stats.n_running += u32::from(!running.is_empty());
        }
        let are_two = running.len() > 1;
        if are_two && !were_two {
            let message = format!("two Compacts at once: {running:?}");
            eprintln!("{message}");
            cluster.violations.lock().unwrap().push(message);
        }
        were_two = are_two;
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
