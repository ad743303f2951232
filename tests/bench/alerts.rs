//! Alert throughput of three nodes and of one, compared with Alertmanager in the same run, and the memory that a
//! queue of undeliverable alerts needs.

use super::{
    harness::{component::Component, nodes::Nodes, wait::eventually, webhook::webhook},
    notify::{AlertPath, declare, sink},
    print,
};
use crate::harness::network::NET;
use serde_json::json;
use std::{
    fs,
    net::SocketAddr,
    path::Path,
    process::{Child, Stdio},
    time::Duration,
};

const CLIENTS: usize = 64;
const STORM: usize = 5_000;
/// How many alerts are queued in all, and how many come in one webhook.
const QUEUED: usize = 100_000;
const AT_ONCE: usize = 100;
const TIMEOUT: Duration = Duration::from_secs(60);

pub async fn alerts() {
    for n_nodes in [3, 1] {
        let nodes = Nodes::start(n_nodes);
        let token = nodes.first_write().await;
        let (address, arrived) = sink().await;
        declare(&nodes, &token, address).await;
        let n_nodes = usize::from(n_nodes);
        through(&AlertPath::ours(&nodes, n_nodes, &token), arrived).await;
        if n_nodes > 1 {
            queued(&nodes, n_nodes, &token).await;
        }
    }
    let dir = tempfile::tempdir().unwrap();
    let (address, arrived) = sink().await;
    let running = Alertmanager::start(dir.path(), address).await;
    through(&AlertPath::alertmanager(running.address), arrived).await;
}

async fn through(
    alert_path: &AlertPath,
    mut arrived: tokio::sync::mpsc::UnboundedReceiver<String>,
) {
    alert_path.idle(&mut arrived).await;
    alert_path.storm(STORM, CLIENTS, &mut arrived).await;
    // Discard the notifications that the load produces.
    tokio::spawn(async move { while arrived.recv().await.is_some() {} });
    alert_path.accepted(CLIENTS).await;
}

/// Queues alerts for a channel at whose address nothing listens.
async fn queued(nodes: &Nodes, n_nodes: usize, token: &str) {
    let before: Vec<u64> = (0..n_nodes).map(|n| nodes.resident_bytes(n)).collect();
    let closed = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap().local_addr().unwrap();
    declare(nodes, token, closed).await;
    for first in (0..QUEUED).step_by(AT_ONCE) {
        let names = (first..first + AT_ONCE).map(|n| format!("Queued{n}"));
        let alerts = names.map(|name| webhook("bench", &name, "firing", "")["alerts"][0].take());
        let mut body = webhook("bench", "Queued", "firing", "");
        body["alerts"] = alerts.collect();
        let url = format!("{}/api/v1/notify/bench", nodes.url(first / AT_ONCE % n_nodes));
        let response = nodes.http.post(url).bearer_auth(token).json(&body).send().await.unwrap();
        assert!(response.status().is_success(), "{}", response.text().await.unwrap());
    }
    for (n, before) in before.into_iter().enumerate() {
        print(json!({
            "figure": "resident_bytes", "node": n, "what": format!("{QUEUED} alerts queued"),
            "before": before, "value": nodes.resident_bytes(n),
        }));
    }
}

/// An Alertmanager that sends each alert on its own and at once. It is killed on drop.
struct Alertmanager {
    address: SocketAddr,
    child: Child,
}

impl Alertmanager {
    async fn start(dir: &Path, sink: SocketAddr) -> Self {
        let program = Component::unpack(dir, "alertmanager");
        let address: SocketAddr = format!("{NET}.9:9093").parse().unwrap();
        let conf = json!({
            "route": {"receiver": "bench", "group_by": ["..."], "group_wait": "0s",
                "group_interval": "1m", "repeat_interval": "4h"},
            "receivers": [{"name": "bench", "webhook_configs": [{"url": format!("http://{sink}/")}]}],
        });
        fs::write(dir.join("am.yml"), conf.to_string()).unwrap();
        let child = program
            .command()
            .arg(format!("--config.file={}", dir.join("am.yml").display()))
            .arg(format!("--storage.path={}", dir.join("storage").display()))
            .arg(format!("--web.listen-address={address}"))
            .arg("--cluster.listen-address=")
            .stdout(Stdio::null())
            .stderr(fs::File::create(dir.join("log")).unwrap())
            .spawn();
        let running = Self { address, child: child.unwrap() };
        let http = reqwest::Client::builder().no_proxy().build().unwrap();
        eventually("an Alertmanager that is ready", TIMEOUT, || async {
            let response = http.get(format!("http://{address}/-/ready")).send().await;
            let response = response.map_err(|error| error.to_string())?;
            if response.status().is_success() { Ok(()) } else { Err(response.status().to_string()) }
        })
        .await;
        running
    }
}

impl Drop for Alertmanager {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
