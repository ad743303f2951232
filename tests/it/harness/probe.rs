//! Keeps connecting to a node's ports (those for users, for Prometheus and for its own programs), to check that no
//! connection is ever refused.

use super::node::Node;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{net::TcpStream, task::JoinHandle, time::sleep};

const PORTS: [u16; 3] = [8420, 8422, 8423];
/// Shorter than any program takes to start.
const PAUSE: Duration = Duration::from_millis(50);

pub struct PortProbe {
    stop: Arc<AtomicBool>,
    tasks: Vec<JoinHandle<Vec<String>>>,
}

impl PortProbe {
    /// Starts one task for each port of each node.
    pub fn start(nodes: &[Node]) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let addresses =
            nodes.iter().flat_map(|node| PORTS.map(|port| (&node.config.address, port)));
        let tasks = addresses
            .map(|(host, port)| tokio::spawn(probe(format!("{host}:{port}"), Arc::clone(&stop))))
            .collect();
        Self { stop, tasks }
    }

    /// Stops probing. Returns each failed connection, with its address.
    pub async fn refused(self) -> Vec<String> {
        self.stop.store(true, Ordering::Relaxed);
        let results = futures_util::future::join_all(self.tasks).await;
        results.into_iter().flat_map(Result::unwrap).collect()
    }
}

async fn probe(address: String, stop: Arc<AtomicBool>) -> Vec<String> {
    let mut refused = Vec::new();
    while !stop.load(Ordering::Relaxed) {
        if let Err(error) = TcpStream::connect(&address).await {
            refused.push(format!("{address}: {error}"));
        }
        sleep(PAUSE).await;
    }
    refused
}
