//! A status page under load, beside a static file from the same node, and the size of the record of availability.

use super::{ms, percentile, print};
use crate::harness::{
    node::TIMEOUT,
    program_get,
    site::{Site, program::Program::Prometheus},
    wait::eventually,
};
use futures_util::future::join_all;
use serde_json::json;
use std::time::{Duration, Instant};
use watchkeep_base::clock::now;
use watchkeep_health::monitor::record::{KEPT_MS, KEY_BYTES, Page, Span};
use watchkeep_model::{UnixMs, maintenance::Window};

const SERVICES: usize = 10;
const CLIENTS: usize = 16;
/// The page is refreshed once in this time, with or without visitors.
const LOAD: Duration = Duration::from_secs(10);
const MONITORS: usize = 10_000;
const DAY_MS: u64 = 86_400_000;

pub async fn status_page() {
    record_size();
    let site = Site::builder().programs(&[Prometheus]).real_timers().start().await;
    publish(&site).await;
    let http = reqwest::Client::builder().no_proxy().build().unwrap();
    for path in ["/public/bench/", "/favicon.svg"] {
        let url = format!("{}{path}", site.nodes[0].config.url());
        let bytes = eventually("the first response", TIMEOUT, || get(&http, &url)).await;
        let before = queries(&http, &site).await;
        let mut times = join_all((0..CLIENTS).map(|_| visit(&http, &url))).await.concat();
        let n_queries = queries(&http, &site).await - before;
        print(json!({
            "figure": "status_page_ms", "path": path, "bytes": bytes, "clients": CLIENTS,
            "per_second": times.len() as u64 / LOAD.as_secs(), "prometheus_queries": n_queries,
            "p50": ms(percentile(&mut times, 50)), "p99": ms(percentile(&mut times, 99)),
        }));
    }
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

async fn visit(http: &reqwest::Client, url: &str) -> Vec<Duration> {
    let (start, mut times) = (Instant::now(), Vec::new());
    while start.elapsed() < LOAD {
        let sent = Instant::now();
        get(http, url).await.unwrap();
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

/// Keys and values. Monitors share no rows, so one is encoded and multiplied.
fn record_size() {
    let end = UnixMs(now().0 / DAY_MS * DAY_MS);
    let midnight = |at: UnixMs| UnixMs((at.0 / DAY_MS + 1) * DAY_MS);
    for (outages, up_ms) in
        [("none", KEPT_MS), ("weekly", 7 * DAY_MS), ("daily", DAY_MS), ("flapping", 240_000)]
    {
        let row = |page: Page| {
            let (mut rest, mut spans) = (page.until(end), Vec::new());
            while rest.start < rest.end {
                let is_down = spans.len() % 2 == 1;
                let end = rest.end.min(UnixMs(rest.start.0 + if is_down { 60_000 } else { up_ms }));
                spans.push(Span::steady(Window { end, ..rest }, is_down));
                rest.start = end;
            }
            KEY_BYTES + page.encode(spans, end, midnight).len()
        };
        let bytes: usize = Page::all(Window { start: UnixMs(end.0 - KEPT_MS), end }).map(row).sum();
        print(json!({
            "figure": "availability_record_bytes", "monitors": MONITORS, "days": KEPT_MS / DAY_MS,
            "outages": outages, "bytes": bytes * MONITORS,
        }));
    }
}
