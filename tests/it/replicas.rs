//! Two Prometheus on three nodes: queries succeed whatever happens to one of them, and the two are never restarted
//! together.

use crate::harness::{
    network::NET,
    node::{Node, TIMEOUT},
    program_get, shared_http,
    site::{Site, program::ALL_PROGRAMS},
    wait::eventually,
};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    fs,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

const QUERY: &str = "/prometheus/api/v1/query?query=vector(1)";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn queries_succeed_and_one_replica_at_a_time_restarts() {
    let mut site = Site::builder().nodes(3).programs(ALL_PROGRAMS).real_timers().start().await;
    both_respond(&site).await;
    changed_flags_take_down_one_replica_at_a_time(&site).await;
    let with = site.with_prometheus().await;
    a_killed_node_fails_at_most_one_query(&mut site, with[0]).await;
    a_node_that_hangs_fails_at_most_one_query(&site, with[1]).await;
}

async fn both_respond(site: &Site) {
    for n in site.with_prometheus().await {
        let url = format!("http://{NET}.{}:9090/-/ready", n + 1);
        let http = shared_http();
        eventually("both Prometheus to be ready", TIMEOUT, || async {
            let request = program_get(&http, &site.nodes[n].config.data(), &url);
            let response = request.send().await.map_err(|error| error.to_string())?;
            if response.status().is_success() { Ok(()) } else { Err(response.status().to_string()) }
        })
        .await;
    }
    for node in &site.nodes {
        eventually("every node to answer", TIMEOUT, || query(site, node)).await;
    }
}

async fn query(site: &Site, node: &Node) -> Result<(), String> {
    match node.call(&site.token, "GET", QUERY, Value::Null).await? {
        (200, response) if response["data"]["result"][0]["value"][1] == "1" => Ok(()),
        (status, response) => Err(format!("{status} {response}")),
    }
}

async fn changed_flags_take_down_one_replica_at_a_time(site: &Site) {
    let with = site.with_prometheus().await;
    let running = |n: &usize| site.pids(*n, "prometheus");
    let before: Vec<Vec<u32>> = with.iter().map(running).collect();
    let stop = Arc::new(AtomicBool::new(false));
    let pollers = with.iter().map(|n| {
        let url = format!("http://{NET}.{}:9090/-/ready", n + 1);
        tokio::spawn(watch_ready(url, site.nodes[*n].config.data(), Arc::clone(&stop)))
    });
    let pollers: Vec<_> = pollers.collect();
    // Frequent evaluations, since each replica has to fire again before the next one goes.
    let change = json!({"prometheus": {"retention_time": "21d", "scrape_interval": "2s",
        "scrape_timeout": "1s", "evaluation_interval": "2s"}});
    site.put("settings/default", change).await;
    let mut failures = Vec::new();
    eventually("both to run with the new flag", TIMEOUT, || {
        let renewed = with.iter().zip(&before).all(|(n, old)| {
            let now = running(n);
            let flag = now.first().is_some_and(|pid| {
                let line = fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
                String::from_utf8_lossy(&line).contains("retention.time=21d")
            });
            flag && now.iter().all(|pid| !old.contains(pid))
        });
        async move { if renewed { Ok(()) } else { Err("not yet".to_owned()) } }
    })
    .await;
    for n in &with {
        if let Err(error) = query(site, &site.nodes[*n]).await {
            failures.push(error);
        }
    }
    both_respond(site).await;
    stop.store(true, Ordering::SeqCst);
    let mut gaps = Vec::new();
    for poller in pollers {
        gaps.push(poller.await.unwrap());
    }
    assert!(gaps.iter().all(|gaps| !gaps.is_empty()), "one was never down: {gaps:?}");
    for (a, b) in gaps[0].iter().flat_map(|a| gaps[1].iter().map(move |b| (a, b))) {
        assert!(a.1 <= b.0 || b.1 <= a.0, "both were down at once: {gaps:?}");
    }
    assert!(failures.is_empty(), "{failures:?}");
}

/// Queries through all nodes but `gone`, for longer than it takes them to notice. None may fail twice.
async fn query_through_the_others(site: &Site, gone: usize) {
    let others = site.nodes.iter().enumerate().filter(|(n, _)| *n != gone);
    let clients = others.map(|(n, node)| async move {
        let end = Instant::now() + Duration::from_secs(15);
        let mut errors = Vec::new();
        let mut n_queries = 0;
        while Instant::now() < end || n_queries <= 10 {
            n_queries += 1;
            if let Err(error) = query(site, node).await {
                errors.push(error);
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        println!("node {n}: {n_queries} questions, {} failed", errors.len());
        assert!(errors.len() <= 1, "node {n} failed: {errors:?}");
    });
    futures_util::future::join_all(clients).await;
}

async fn a_killed_node_fails_at_most_one_query(site: &mut Site, gone: usize) {
    site.power_off(gone);
    query_through_the_others(site, gone).await;
    site.restart(gone);
    both_respond(site).await;
}

/// As when the machine is cut off: connections stay open, but nothing responds.
async fn a_node_that_hangs_fails_at_most_one_query(site: &Site, gone: usize) {
    let signal = |signal| {
        let _ = kill_process(site.nodes[gone].pid(), signal);
        for pid in site.pids(gone, "prometheus") {
            let _ = kill_process(Pid::from_raw(i32::try_from(pid).unwrap()).unwrap(), signal);
        }
    };
    signal(Signal::STOP);
    query_through_the_others(site, gone).await;
    signal(Signal::CONT);
    both_respond(site).await;
}

/// The spans during which `url` was not ready, each from its first failed poll to its last.
async fn watch_ready(url: String, data: PathBuf, stop: Arc<AtomicBool>) -> Vec<(Instant, Instant)> {
    // A slow replica does not count as down.
    let client = crate::harness::http().timeout(TIMEOUT);
    let client = client.build().unwrap();
    let mut gaps = Vec::new();
    let mut down = None;
    while !stop.load(Ordering::SeqCst) {
        let began = Instant::now();
        let response = program_get(&client, &data, &url).send().await;
        if response.is_ok_and(|response| response.status().is_success()) {
            gaps.extend(down.take());
        } else {
            let (first, _) = down.unwrap_or((began, began));
            down = Some((first, Instant::now()));
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    gaps.extend(down);
    gaps
}
