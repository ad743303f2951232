//! The benchmarks of whole nodes, run by `scripts/bench`, which print JSON lines. They only measure: people compare
//! the figures with the budgets, since assertions would fail on a busy machine.

#![allow(clippy::unwrap_used, reason = "a measurement that fails should say so loudly")]
#![allow(clippy::print_stdout, clippy::print_stderr, reason = "the lines are the product")]
#![allow(unreachable_pub, missing_docs, reason = "a program, not a library")]
#![allow(clippy::disallowed_methods, reason = "starts the program under test")]
#![allow(dead_code, reason = "the harness is shared with the tests")]

mod agent;
mod alerts;
mod applications;
mod changes;
mod cmdb;
mod etcd;
mod firings;
mod graphs;
mod growth;
#[path = "../it/harness/mod.rs"]
mod harness;
mod hosts;
mod keys;
mod large_site;
mod notify;
mod outage;
mod outbound;
mod overview;
mod programs;
mod push;
mod reads;
mod record;
mod regions;
mod scale;
mod shards;
mod sign_in;
mod status_page;
mod wire;
mod writes;

use harness::{
    demo::Demo,
    nodes::{self, Nodes},
};

use futures_util::FutureExt as _;
use serde_json::{Value, json};
use std::{
    panic::AssertUnwindSafe,
    time::{Duration, Instant},
};

#[tokio::main(flavor = "multi_thread", worker_threads = 2)]
async fn main() {
    // `cargo bench` and `cargo test --benches` hand over flags of the libtest harness.
    if std::env::args().any(|argument| argument == "--list" || argument == "--test") {
        return;
    }
    let _ = rustls::crypto::ring::default_provider().install_default();
    let wanted: Vec<String> = std::env::args().skip(1).filter(|it| !it.starts_with('-')).collect();
    if let Some(unknown) = wanted.iter().find(|name| !STAGES.contains(&name.as_str())) {
        eprintln!("there is no stage {unknown}; there are {}", STAGES.join(", "));
        std::process::exit(2);
    }
    let mut failed = Vec::new();
    for stage in STAGES {
        let by_default = wanted.is_empty() && !["growth", "shards", "regions"].contains(&stage);
        if (by_default || wanted.iter().any(|name| name == stage)) && !run_stage(stage).await {
            failed.push(stage);
        }
    }
    if !failed.is_empty() {
        eprintln!("failed: {}", failed.join(", "));
        std::process::exit(1);
    }
}

/// Runs a stage, and returns whether it succeeded. A failure does not stop the other stages.
async fn run_stage(stage: &str) -> bool {
    // Each wait has a limit of its own. Only `growth` takes longer than this.
    let limit = Duration::from_mins(if stage == "growth" { 60 } else { 25 });
    eprintln!("stage {stage}");
    let began = Instant::now();
    let running = AssertUnwindSafe(Box::pin(run(stage))).catch_unwind();
    let why = match tokio::time::timeout(limit, running).await {
        Ok(Ok(())) => None,
        Ok(Err(_)) => Some("see above".to_owned()),
        Err(_) => Some(format!("not done after {limit:?}")),
    };
    print(json!({"stage": stage, "seconds": began.elapsed().as_secs(), "failed": why}));
    why.is_none()
}

/// `growth` takes half an hour, `shards` all of the machine, `regions` needs Go: they run only when named.
const STAGES: [&str; 26] = [
    "start",
    "nodes",
    "alerts",
    "firings",
    "outage",
    "demo",
    "reads",
    "programs",
    "graphs",
    "scale",
    "scale10",
    "overview",
    "changes",
    "applications",
    "keys",
    "etcd",
    "agent",
    "hosts",
    "outbound",
    "push",
    "cmdb",
    "sign-in",
    "status",
    "growth",
    "shards",
    "regions",
];

async fn run(stage: &str) {
    match stage {
        "start" => start_to_serving().await,
        "nodes" => three_nodes().await,
        "alerts" => alerts::alerts().await,
        "firings" => firings::firings().await,
        "outage" => outage::outage().await,
        "demo" => demo().await,
        "scale" => scale::scale(1_000).await,
        "scale10" => scale::scale(10_000).await,
        "reads" => reads::reads().await,
        "programs" => programs::programs().await,
        "graphs" => graphs::graphs().await,
        "overview" => overview::overview().await,
        "changes" => changes::changes().await,
        "applications" => applications::applications().await,
        "keys" => keys::keys().await,
        "agent" => agent::agent().await,
        "hosts" => hosts::hosts().await,
        "outbound" => outbound::outbound().await,
        "push" => push::push().await,
        "cmdb" => cmdb::cmdb().await,
        "sign-in" => sign_in::sign_in().await,
        "status" => status_page::status_page().await,
        "growth" => growth::growth().await,
        "shards" => shards::shards().await,
        "regions" => regions::regions().await,
        _ => etcd::beside().await,
    }
}

/// Whether the node's Prometheus has.
fn has_caught_up(node: &harness::node::NodeConfig) -> bool {
    node.log()
        .lines()
        .any(|line| line.contains("process has caught up") && line.contains("prometheus"))
}

fn print(line: Value) {
    println!("{line}");
}

async fn start_to_serving() {
    let size = std::fs::metadata(harness::program()).unwrap().len();
    print(json!({"figure": "binary_bytes", "value": size}));
    let mut times = Vec::new();
    for _ in 0..5 {
        let started = Instant::now();
        let nodes = Nodes::start(1);
        nodes.healthy(0).await;
        times.push(started.elapsed());
    }
    print(
        json!({"figure": "start_to_serving_ms", "runs": 5, "p50": ms(percentile(&mut times, 50)), "max": ms(percentile(&mut times, 100))}),
    );
}

async fn three_nodes() {
    let mut times = Vec::new();
    for _ in 0..3 {
        let started = Instant::now();
        let nodes = Nodes::start(3);
        nodes.first_write().await;
        times.push(started.elapsed());
    }
    print(
        json!({"figure": "first_start_to_first_write_ms", "nodes": 3, "runs": 3, "p50": ms(percentile(&mut times, 50)), "max": ms(percentile(&mut times, 100))}),
    );

    let nodes = Nodes::start(3);
    let token = nodes.first_write().await;
    for n in 0..3 {
        print(
            json!({"figure": "resident_bytes", "node": n, "what": "control plane, idle, no targets", "value": nodes.resident_bytes(n)}),
        );
    }
    let fsync = writes::fsync_latency(nodes.dir());
    let load = writes::Api::new(&nodes, &token);
    for clients in [1, 16, 64] {
        let mut figure = json!({
            "figure": "durable_writes_per_second", "through": "HTTP API, all three nodes",
            "clients": clients, "fsync_ms": {"p50": fsync.0, "p99": fsync.1},
        });
        writes::rate(&load, clients).await.into(&mut figure);
        print(figure);
    }
    notify::measure(&nodes, &token).await;
}

/// A changed rule: from the request to being evaluated by both Prometheus.
async fn demo() {
    let demo = Demo::start().await;
    let mut accepted = Vec::new();
    let mut live = Vec::new();
    for number in 0..50 {
        let record = format!("bench:change:{number}");
        let spec = json!({"project": "base", "rules": [{"record": record, "expr": "vector(1)"}]});
        let started = Instant::now();
        let (status, response) =
            demo.put(number % 3, "rule-groups", "bench", "rule-group", spec).await.unwrap();
        assert!(status < 300, "{status} {response}");
        accepted.push(started.elapsed());
        for url in demo_replicas(&demo).await {
            while !demo
                .program_get_at(&url)
                .send()
                .await
                .unwrap()
                .text()
                .await
                .unwrap()
                .contains(&record)
            {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        }
        live.push(started.elapsed());
    }
    print(
        json!({"figure": "rule_change_accepted_ms", "runs": 50, "p50": ms(percentile(&mut accepted, 50)), "p99": ms(percentile(&mut accepted, 99))}),
    );
    print(
        json!({"figure": "rule_change_live_in_both_prometheus_ms", "runs": 50, "p50": ms(percentile(&mut live, 50)), "p99": ms(percentile(&mut live, 99))}),
    );
    for n in 0..3 {
        let pid = demo.node_pid(n).unwrap();
        print(
            json!({"figure": "resident_bytes", "node": n, "what": "control plane, demo running", "value": nodes::resident(pid)}),
        );
    }
}

/// Rules endpoints of the Prometheus that run.
async fn demo_replicas(demo: &Demo) -> Vec<String> {
    let mut urls = Vec::new();
    for n in 1..=3 {
        let url = format!("http://127.0.0.{n}:9090/api/v1/rules?exclude_alerts=true");
        if demo.program_get(n, &url).send().await.is_ok() {
            urls.push(url);
        }
    }
    assert_eq!(urls.len(), 2);
    urls
}

fn percentile(times: &mut [Duration], percent: usize) -> Duration {
    times.sort_unstable();
    times[(times.len() - 1) * percent / 100]
}

fn ms(time: Duration) -> f64 {
    (time.as_secs_f64() * 100_000.0).round() / 100.0
}
