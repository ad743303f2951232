//! 500 applications with 400 series each. Two nodes scrape them at the same time: one as applications, and one in a job
//! for which no rules about requests exist.

use super::{hosts::processor, ms, percentile, print};
use crate::harness::{
    client::Client,
    home,
    node::{Node, NodeConfig, admin_token},
    nodes::end_leftovers,
    processes::pids,
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::{fmt::Write as _, net::SocketAddr, time::Duration};
use tokio::{
    net::TcpListener,
    time::{Instant, sleep},
};

const APPLICATIONS: usize = 500;
const ROUTES: usize = 10;
/// With the routes' 160 series they make 400.
const OTHER_SERIES: usize = 240;
const BUCKETS: [&str; 11] =
    ["0.005", "0.01", "0.025", "0.05", "0.1", "0.25", "0.5", "1", "2.5", "5", "+Inf"];
const WARM_UP: Duration = Duration::from_mins(2);
const WINDOW: Duration = Duration::from_mins(3);
const PAGES: usize = 11;

pub async fn applications() {
    let proxy = serve().await;
    let dirs = [home(), home()];
    let (_node, client) = start(NodeConfig::new(dirs[0].path(), "127.0.1.1"), "app", proxy).await;
    // The pack of this job is about no application, and its few rules find no series.
    let _peer = start(NodeConfig::new(dirs[1].path(), "127.0.1.2"), "rabbitmq", proxy).await;
    let recorded = "watchkeep:sustained_errors:ratio";
    client.wait_for_series(recorded, APPLICATIONS).await;
    sleep(WARM_UP).await;
    let used = || dirs.each_ref().map(|it| processor(pids(it.path(), "prometheus")[0]));
    let before = used();
    sleep(WINDOW).await;
    let after = used();
    let [with_rules, without] =
        [0, 1].map(|n| (after[n] - before[n]).div_duration_f64(WINDOW) * 100.0);
    print(json!({
        "figure": "applications_percent_of_a_core", "applications": APPLICATIONS,
        "scraping": without, "rules": with_rules - without,
    }));

    let list = client.get(&format!("/api/v1/monitors?limit={PAGES}")).await.unwrap();
    let mut times = Vec::new();
    for monitor in list["items"].as_array().unwrap() {
        let path = format!("/api/v1/monitors/{}", monitor["id"].as_str().unwrap());
        let requests = format!("{path}/requests");
        let began = Instant::now();
        client.get(&path).await.unwrap();
        let page = client.get(&requests).await.unwrap();
        times.push(began.elapsed());
        assert_eq!(page["routes"].as_array().unwrap().len(), ROUTES, "{page}");
    }
    print(
        json!({"figure": "application_page_ms", "p50": ms(percentile(&mut times, 50)), "p99": ms(percentile(&mut times, 99))}),
    );
    dirs.iter().for_each(|it| end_leftovers(it.path()));
}

async fn start(mut config: NodeConfig, job: &str, proxy: SocketAddr) -> (Node, Client) {
    config.add_unpacked_programs();
    let node = config.start();
    let client = node.client(&admin_token(&[&node]).await);
    let addresses: Value =
        (0..APPLICATIONS).map(|n| format!("127.9.{}.{}:9999", n / 100, n % 100 + 1)).collect();
    client.put("projects/bench", json!({})).await;
    client
        .put(&format!("scrape-jobs/{job}"), json!({"proxy_url": format!("http://{proxy}/")}))
        .await;
    client
        .put("targets/bench", json!({"job": job, "project": "bench", "targets": addresses}))
        .await;
    (node, client)
}

async fn serve() -> SocketAddr {
    let listener = TcpListener::bind("127.0.1.9:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let started = Instant::now();
    let routes = Router::new()
        .route("/metrics", get(move || async move { metrics(started.elapsed().as_secs()) }));
    tokio::spawn(axum::serve(listener, routes).into_future());
    address
}

fn metrics(seconds: u64) -> String {
    let mut text = String::new();
    for route in 0..ROUTES {
        let route = format!(r#"handler="/route-{route}""#);
        for (code, count) in [(200, seconds), (404, seconds / 20), (500, seconds / 100)] {
            writeln!(text, r#"http_requests_total{{{route},code="{code}"}} {count}"#).unwrap();
        }
        for limit in BUCKETS {
            writeln!(
                text,
                r#"http_request_duration_seconds_bucket{{{route},le="{limit}"}} {seconds}"#
            )
            .unwrap();
        }
        writeln!(text, "http_request_duration_seconds_sum{{{route}}} {}", seconds / 10).unwrap();
        writeln!(text, "http_request_duration_seconds_count{{{route}}} {seconds}").unwrap();
    }
    (0..OTHER_SERIES).for_each(|n| writeln!(text, "runtime_value_{n} {seconds}").unwrap());
    text
}
