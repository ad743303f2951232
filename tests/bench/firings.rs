//! What 10,000 alerts of a real rule cost one node: to notify them, to keep them reconciled, and to end them.

use super::{hosts::processor, print};
use crate::harness::{
    home,
    node::{Node, NodeConfig, admin_token},
    nodes::resident,
    processes::pids,
};
use axum::{
    Json, Router,
    extract::State,
    routing::{get, post},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicU8, Ordering},
    },
    time::Duration,
};
use tokio::{
    net::TcpListener,
    sync::watch,
    time::{Instant, sleep},
};

const ALERTS: usize = 10_000;
/// Alerts in one group of Alertmanager.
const GROUP: usize = 100;
/// Long enough to include Prometheus' and Alertmanager's repeats.
const STEADY: Duration = Duration::from_secs(90);

pub async fn firings() {
    let dir = home();
    let mut config = NodeConfig::new(dir.path(), "127.0.1.1");
    config.add_unpacked_programs();
    let node = config.start();
    let site = Arc::new(Site::default());
    declare(&node, site.clone().serve().await).await;

    measure(&node, "none fires", sleep(STEADY)).await;
    measure(&node, "all begin and are notified", site.change(1, "firing")).await;
    measure(&node, "all fire", sleep(STEADY)).await;
    measure(&node, "all end and are notified", site.change(0, "resolved")).await;
}

/// The exporter and the receiver.
#[derive(Default)]
struct Site {
    value: AtomicU8,
    /// The alerts that have arrived, by status.
    arrived: watch::Sender<BTreeMap<String, usize>>,
}

impl Site {
    async fn serve(self: Arc<Self>) -> SocketAddr {
        let metrics = async |State(site): State<Arc<Self>>| {
            let value = site.value.load(Ordering::Relaxed);
            let line = |n| format!("bench_broken{{group=\"{}\",n=\"{n}\"}} {value}\n", n / GROUP);
            (0..ALERTS).map(line).collect::<String>()
        };
        let hook = async |State(site): State<Arc<Self>>, Json(body): Json<Value>| {
            let alerts = body["data"]["alerts"].as_array().into_iter().flatten();
            site.arrived.send_modify(|counts| {
                for alert in alerts.filter(|it| it["labels"]["alertname"] == "BenchBroken") {
                    *counts.entry(alert["status"].as_str().unwrap().to_owned()).or_default() += 1;
                }
            });
        };
        let routes = Router::new().route("/metrics", get(metrics)).route("/", post(hook));
        let listener = TcpListener::bind("127.0.1.9:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(axum::serve(listener, routes.with_state(self)).into_future());
        address
    }

    async fn change(&self, value: u8, status: &str) {
        self.value.store(value, Ordering::Relaxed);
        let mut arrived = self.arrived.subscribe();
        arrived.wait_for(|counts| counts.get(status) >= Some(&ALERTS)).await.unwrap();
    }
}

async fn declare(node: &Node, site: SocketAddr) {
    let token = admin_token(&[node]).await;
    let mut settings = json!({
        "outgoing": {"allow": [site.to_string()]},
        "prometheus": {"scrape_interval": "15s", "evaluation_interval": "15s"},
    });
    node.put(&token, "settings/default", settings.clone()).await;
    settings["alertmanager"] = json!({
        "default_receiver": "bench", "group_by": ["group"], "group_wait": "1s", "group_interval": "10s",
    });
    let rule = json!({"alert": "BenchBroken", "expr": "bench_broken > 0", "labels": {"severity": "warning"}});
    for (path, spec) in [
        ("channels/bench", json!({"type": "webhook", "url": format!("http://{site}/")})),
        ("receivers/bench", json!({"channels": ["bench"]})),
        ("settings/default", settings),
        ("projects/bench", json!({})),
        ("scrape-jobs/bench", json!({})),
        (
            "targets/bench",
            json!({"job": "bench", "project": "bench", "targets": [site.to_string()]}),
        ),
        ("rule-groups/bench", json!({"project": "bench", "rules": [rule]})),
    ] {
        node.put(&token, path, spec).await;
    }
}

async fn measure(node: &Node, what: &str, step: impl Future<Output = ()>) {
    let pid = node.pid().as_raw_nonzero().get().unsigned_abs();
    let spent = || -> [Duration; 2] {
        [processor(pid), pids(&node.config.home, "prometheus").into_iter().map(processor).sum()]
    };
    let before = spent();
    let began = Instant::now();
    step.await;
    let after = spent();
    let seconds = began.elapsed().as_secs_f64();
    let percent = |n: usize| after[n].saturating_sub(before[n]).as_secs_f64() * 100.0 / seconds;
    print(json!({
        "figure": "firings", "alerts": ALERTS, "what": what, "seconds": seconds,
        "node_percent": percent(0), "prometheus_percent": percent(1),
        "resident_bytes": resident(pid),
    }));
}
