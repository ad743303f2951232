//! Outbound hosts on one node, all from one address, scraped by its real Prometheus. Their agents are simulated.

use super::{
    hosts::{follow, processor, start_host},
    ms, print,
};
use crate::harness::{
    home,
    node::{Node, NodeConfig, admin_token},
    nodes::resident,
    wait::eventually,
};
use axum::{Router, routing::get};
use futures_util::{StreamExt as _, stream};
use serde_json::{Value, json};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, task::JoinSet, time::sleep};
use watchkeep_base::{backoff::Backoff, open_files, shutdown::Shutdown};
use watchkeep_model::standing::HOST_ROLE;
use watchkeep_peer::{host::HostClient, join::NodeToken, resolve::Endpoint};

const HOSTS: usize = 2_000;
const USES: usize = 1_000;
const SERIES: usize = 100;
const ADDRESS: &str = "127.0.1.1";
const PERIOD: Duration = Duration::from_secs(60);

pub async fn outbound() {
    open_files::allow_many();
    let dir = home();
    let mut config = NodeConfig::new(dir.path(), ADDRESS);
    config.add_unpacked_programs();
    let node = config.start();
    let admin = admin_token(&[&node]).await;
    let mut agents = JoinSet::new();
    let (changes, _plans) = mpsc::channel(HOSTS * 8);
    for first in (0..HOSTS).step_by(USES) {
        let request = json!({"role": HOST_ROLE, "expires_in_s": 3_600, "uses": USES});
        let (_, created) = node.call(&admin, "POST", "/api/v1/join-tokens", request).await.unwrap();
        let token = NodeToken::parse_for(HOST_ROLE, created["token"].as_str().unwrap()).unwrap();
        let hosts =
            stream::iter(first..first + USES).map(async |n| start_host(&token, n, true).await);
        for (host, tag) in hosts.buffer_unordered(6).collect::<Vec<_>>().await {
            agents.spawn(follow(Arc::clone(&host), tag, 0, changes.clone()));
            agents.spawn(tunnel(host));
        }
    }
    all_are_up(&node, &admin).await;
    let pid = node.pid().as_raw_nonzero().get().unsigned_abs();
    let before = processor(pid);
    sleep(PERIOD).await;
    print(json!({
        "figure": "outbound_hosts", "hosts": HOSTS, "series_each": SERIES,
        "core_percent": (processor(pid) - before).as_secs_f64() * 100.0 / PERIOD.as_secs_f64(),
        "resident_bytes": resident(pid),
        "hosts_with_a_failed_scrape": query(&node, &admin, "count(min_over_time(up{instance=~'bench-.*'}[1m]) == 0) or vector(0)").await,
    }));

    let node = node.stop().start();
    let began = Instant::now();
    all_are_up(&node, &admin).await;
    print(json!({"figure": "outbound_hosts_up_after_a_restart_ms", "value": ms(began.elapsed())}));
}

async fn query(node: &Node, token: &str, query: &str) -> Result<Value, String> {
    let query = percent_encoding::utf8_percent_encode(query, percent_encoding::NON_ALPHANUMERIC);
    let path = format!("/prometheus/api/v1/query?query={query}");
    Ok(node.call(token, "GET", &path, Value::Null).await?.1["data"]["result"][0]["value"][1]
        .clone())
}

/// Waits until all hosts are up, counting only scrapes that began after this call.
async fn all_are_up(node: &Node, token: &str) {
    let since = watchkeep_base::clock::now().0 / 1000;
    let up = format!("sum(up{{instance=~'bench-.*'}} and timestamp(up) > {since})");
    eventually("all hosts to be up", Duration::from_mins(5), || async {
        let up = query(node, token, &up).await?;
        if up.as_str().and_then(|it| it.parse().ok()) == Some(HOSTS) {
            Ok(())
        } else {
            Err(up.to_string())
        }
    })
    .await;
}

/// Keeps a tunnel open, with the back-off of the real agent.
async fn tunnel(host: Arc<HostClient>) {
    let metrics = async || (0..SERIES).map(|n| format!("bench_{n} 1\n")).collect::<String>();
    let routes = Router::new().route("/exporters/node_exporter/metrics", get(metrics));
    let node = Endpoint { host: ADDRESS.to_owned(), port: 8421 };
    let mut backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(8));
    loop {
        if host.serve_tunnel(&node, routes.clone(), &Shutdown::new()).await.is_ok() {
            backoff.reset();
        }
        sleep(backoff.next_wait()).await;
    }
}
