//! A status page under load, beside a static file from the same node, and what its visitors cost queries and alerts.

use super::{
    ms, percentile, print, record,
    wire::{Connection, sink},
};
use crate::harness::{
    node::TIMEOUT,
    program_get,
    site::{Site, program::Program::Prometheus},
    wait::eventually,
    webhook::webhook,
};
use futures_util::future::join_all;
use serde_json::json;
use std::{
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::{
    sync::mpsc::UnboundedReceiver,
    task::JoinSet,
    time::{interval, sleep, timeout},
};

const PAGE: &str = "/public/bench/";
const GZIP: &str = "Accept-Encoding: gzip\r\n";
const SERVICES: usize = 10;
const CLIENTS: usize = 16;
const LOAD: Duration = Duration::from_secs(5);
/// The node's own queries repeat after this time.
const QUERY_PERIOD: Duration = Duration::from_mins(1);
const ALERTS: usize = 200;

pub async fn status_page() {
    Box::pin(under_load()).await;
    record::sizes().await;
}

async fn under_load() {
    let site = Site::builder().programs(&[Prometheus]).real_timers().start().await;
    let address: SocketAddr = format!("{}:8420", site.nodes[0].config.address).parse().unwrap();
    publish(&site).await;
    let (channel, mut arrived) = sink().await;
    site.change_settings(json!({"outgoing": {"allow": [channel.to_string()]}})).await;
    site.put("channels/bench", json!({"type": "webhook", "url": format!("http://{channel}/")}))
        .await;
    site.put("receivers/bench", json!({"channels": ["bench"]})).await;
    let http = reqwest::Client::builder().no_proxy().build().unwrap();
    for path in [PAGE, "/favicon.svg"] {
        let url = format!("http://{address}{path}");
        let bytes = eventually("the first response", TIMEOUT, || get(&http, &url)).await;
        let mut times = join_all((0..CLIENTS).map(|_| visit(address, path))).await.concat();
        print(json!({
            "figure": "status_page_ms", "path": path, "bytes": bytes, "clients": CLIENTS,
            "per_second": times.len() as u64 / LOAD.as_secs(),
            "p50": ms(percentile(&mut times, 50)), "p99": ms(percentile(&mut times, 99)),
        }));
    }
    // Before any alert, whose message may query for a graph.
    for per_second in [0, 1_000] {
        let before = queries(&http, &site).await;
        let visitors = Visitors::start(address, per_second);
        sleep(QUERY_PERIOD).await;
        let n_queries = queries(&http, &site).await - before;
        print(
            json!({"figure": "prometheus_queries_per_minute", "visitors_per_second": visitors.stop(), "value": n_queries}),
        );
    }
    let headers = format!("Authorization: Bearer {}\r\n", site.token);
    let mut intake = Connection::open(address, "/api/v1/notify/bench", &headers).await;
    for per_second in [0, 1_000] {
        let visitors = Visitors::start(address, per_second);
        let mut times = Vec::new();
        for number in 0..ALERTS {
            times.push(
                deliver(&mut intake, &mut arrived, &format!("At{per_second}No{number}")).await,
            );
        }
        print(json!({
            "figure": "webhook_to_channel_ms", "visitors_per_second": visitors.stop(), "runs": ALERTS,
            "p50": ms(percentile(&mut times, 50)), "p99": ms(percentile(&mut times, 99)),
        }));
    }
}

/// Requests for the page at a steady rate, 50 a second on each connection.
struct Visitors {
    connections: JoinSet<()>,
    n_served: Arc<AtomicU32>,
    started: Instant,
}

impl Visitors {
    fn start(address: SocketAddr, per_second: u64) -> Self {
        let mut connections = JoinSet::<()>::new();
        let n_served = Arc::new(AtomicU32::new(0));
        for number in 0..per_second / 50 {
            let n_served = Arc::clone(&n_served);
            connections.spawn(async move {
                let mut connection = Connection::open(address, PAGE, GZIP).await;
                sleep(Duration::from_millis(number)).await;
                let mut ticks = interval(Duration::from_millis(20));
                loop {
                    ticks.tick().await;
                    connection.get().await;
                    n_served.fetch_add(1, Ordering::Relaxed);
                }
            });
        }
        Self { connections, n_served, started: Instant::now() }
    }

    /// Returns the rate that was reached.
    fn stop(mut self) -> f64 {
        assert!(self.connections.try_join_next().is_none(), "a request has failed");
        (f64::from(self.n_served.load(Ordering::Relaxed)) / self.started.elapsed().as_secs_f64())
            .round()
    }
}

async fn deliver(
    intake: &mut Connection,
    arrived: &mut UnboundedReceiver<String>,
    name: &str,
) -> Duration {
    let body = webhook("bench", name, "firing", "").to_string();
    let started = Instant::now();
    intake.post(&body).await;
    while timeout(TIMEOUT, arrived.recv()).await.unwrap().unwrap() != name {}
    started.elapsed()
}

async fn publish(site: &Site) {
    let targets: Vec<_> = (1..=SERVICES).map(|n| format!("127.1.0.{n}:9")).collect();
    site.change_settings(json!({"public_status_pages": true})).await;
    site.put("projects/bench", json!({})).await;
    site.put("scrape-jobs/bench", json!({"scrape_interval": "2s", "scrape_timeout": "1s"})).await;
    site.put("targets/bench", json!({"job": "bench", "project": "bench", "targets": targets}))
        .await;
    site.wait_for_series(r#"up{job="bench"}"#, SERVICES).await;
    let list = site.get("/api/v1/monitors?project=bench").await.unwrap();
    let monitors = list["items"].as_array().unwrap().iter().enumerate();
    let services: Vec<_> = monitors
        .map(|(n, it)| json!({"name": format!("Service {n}"), "monitor": it["id"]}))
        .collect();
    site.put("status-pages/bench", json!({"title": "Bench", "groups": [{"services": services}]}))
        .await;
}

async fn get(http: &reqwest::Client, url: &str) -> Result<usize, String> {
    let response = http.get(url).header("accept-encoding", "gzip").send().await;
    let response =
        response.and_then(reqwest::Response::error_for_status).map_err(|it| it.to_string())?;
    response.bytes().await.map(|body| body.len()).map_err(|it| it.to_string())
}

async fn visit(address: SocketAddr, path: &str) -> Vec<Duration> {
    let mut connection = Connection::open(address, path, GZIP).await;
    let start = Instant::now();
    let mut times = Vec::new();
    while start.elapsed() < LOAD {
        let sent = Instant::now();
        connection.get().await;
        times.push(sent.elapsed());
    }
    times
}

/// By Prometheus' own count.
async fn queries(http: &reqwest::Client, site: &Site) -> u64 {
    let node = &site.nodes[0].config;
    let request = program_get(http, &node.data(), &format!("http://{}:9090/metrics", node.address));
    let text = request.send().await.unwrap().error_for_status().unwrap().text().await.unwrap();
    text.lines()
        .filter(|it| {
            it.starts_with("prometheus_http_requests_total") && it.contains("/api/v1/query")
        })
        .map(|it| it.rsplit(' ').next().unwrap().parse::<u64>().unwrap())
        .sum()
}
