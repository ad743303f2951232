//! The time of a query in a region, beside the same query from its centre: for that region alone, and over all regions.
//! Both clusters are on one machine, so the figures lack the network between them.

use super::{
    harness::{
        client::query_path,
        network::SECOND_NET,
        site::{
            Site, object,
            program::Program::{Prometheus, Thanos},
        },
    },
    ms, percentile, print,
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::{future::ready, time::Instant};
use tokio::net::TcpListener;

const RUNS: usize = 30;
const N_SERIES: usize = 10_000;
const N_MACHINES: usize = 100;

pub async fn regions() {
    let centre = Site::builder().programs(&[Prometheus, Thanos]).start().await;
    let eu = Site::builder().second().programs(&[Prometheus, Thanos]).start().await;
    centre.add_regions(&[("eu", &eu)], &[]).await;
    scrape_for_a_minute(&eu).await;
    for (n_series, query) in [
        (N_SERIES / N_MACHINES, r#"count(rate(load_total{machine="0"}[1m]))"#),
        (N_SERIES, "count(rate(load_total[1m]))"),
    ] {
        let region = measure(&eu, "", query, n_series).await;
        let one = measure(&centre, "/regions/eu", query, n_series).await;
        let all = measure(&centre, "/regions/_all", query, n_series).await;
        print(json!({"figure": "region_query_ms", "series": n_series, "runs": RUNS,
            "in_region": region, "from_centre": one, "over_all_regions": all}));
    }
}

async fn scrape_for_a_minute(site: &Site) {
    let line = |n: usize| format!("load_total{{machine=\"{}\",n=\"{n}\"}} {n}\n", n % N_MACHINES);
    let metrics = (0..N_SERIES).map(line).collect::<Vec<_>>().concat();
    let listener = TcpListener::bind(format!("{SECOND_NET}.9:0")).await.unwrap();
    let address = listener.local_addr().unwrap();
    let exporter = Router::new().route("/metrics", get(move || ready(metrics.clone())));
    tokio::spawn(async move { axum::serve(listener, exporter).await });
    site.apply(&[
        object("project", "shop", json!({})),
        object("scrape-job", "load", json!({"scrape_interval": "1s", "scrape_timeout": "1s"})),
        object("target", "load", json!({"job": "load", "project": "shop", "targets": [address]})),
    ])
    .await;
    site.wait_for_series(r#"load_total{n="0"} offset 1m"#, 1).await;
}

async fn measure(site: &Site, prefix: &str, query: &str, n_series: usize) -> Value {
    let path = format!("/prometheus{prefix}{}", query_path(query));
    let expected = n_series.to_string();
    let is_complete = |it: &Value| it["data"]["result"][0]["value"][1] == expected;
    site.get_until(&path, is_complete).await;
    let mut times = Vec::new();
    for _ in 0..RUNS {
        let began = Instant::now();
        let response = site.get(&path).await.unwrap();
        times.push(began.elapsed());
        assert!(is_complete(&response), "{response}");
    }
    json!({"p50": ms(percentile(&mut times, 50)), "p95": ms(percentile(&mut times, 95))})
}
