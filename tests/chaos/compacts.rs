//! With a bundle that has Thanos: whether two Compacts ever work on one object store, looked at on the
//! machine and not in what nodes say. Nodes that are killed, held or cut off leave theirs behind.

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
const LOOK: Duration = Duration::from_millis(100);

/// Looks for as long as it is kept. Then the programs end: nobody else would end them.
pub struct Compacts {
    cluster: Arc<Cluster>,
    seen: Arc<Mutex<Seen>>,
    _looking: AbortOnDropHandle<()>,
}

/// At all looks together.
#[derive(Default)]
struct Seen {
    processes: BTreeSet<u32>,
    n_looks: u32,
    /// Those at which one ran.
    n_running: u32,
}

impl Compacts {
    /// Lets the cluster keep its series in a folder; returns once one node compacts there.
    pub async fn watch(cluster: &Arc<Cluster>) -> Self {
        let seen = Arc::<Mutex<Seen>>::default();
        let looking = tokio::spawn(look(cluster.clone(), seen.clone()));
        let looking = AbortOnDropHandle::new(looking);
        let watch = Self { cluster: cluster.clone(), seen, _looking: looking };
        let place = json!({"type": "directory", "directory": cluster.dir.path().join("blocks")});
        let settings = json!({"spec": {"storage": {"place": place}}});
        eventually("the settings to be taken", TIMEOUT, || async {
            let path = "/api/v1/settings/default";
            match cluster.ask(Method::PUT, path, Some(&settings)).await? {
                (200..300, _) => Ok(()),
                (status, answer) => Err(format!("{status} {answer}")),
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

    /// Without any of them nothing was tried.
    pub fn tell(&self) {
        let seen = self.seen.lock().unwrap();
        let ratio = f64::from(seen.n_running) / f64::from(seen.n_looks.max(1));
        println!("{}", json!({"compacts": seen.processes.len(), "running_ratio": ratio}));
    }
}

impl Drop for Compacts {
    fn drop(&mut self) {
        // They would start them again.
        (0..N_NODES).for_each(|n| self.cluster.node(n).kill());
        end_leftovers(self.cluster.dir.path());
    }
}

fn running(cluster: &Cluster) -> Vec<u32> {
    pids_of_part(cluster.dir.path(), "thanos", "compact")
}

async fn look(cluster: Arc<Cluster>, seen: Arc<Mutex<Seen>>) {
    let mut were_two = false;
    loop {
        let running = running(&cluster);
        {
            let mut seen = seen.lock().unwrap();
            seen.processes.extend(&running);
            seen.n_looks += 1;
            seen.n_running += u32::from(!running.is_empty());
        }
        let are_two = running.len() > 1;
        if are_two && !were_two {
            let told = format!("two Compacts at once: {running:?}");
            eprintln!("{told}");
            cluster.ended.lock().unwrap().push(told);
        }
        were_two = are_two;
        tokio::time::sleep(LOOK).await;
    }
}
