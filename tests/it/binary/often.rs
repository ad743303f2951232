//! Repeated upgrades, and a node's death at each step of one, lose no sample, alert or write. These tests take
//! minutes each and run with `scripts/test --long`; `binary` has the short forms.

use super::{
    a_binary_that_hangs_or_dies_is_rolled_back, assert_all_run, checksum, installed, newer_binary,
    node_pids, program_pids, roll_back_with_a_kill, start, upgrade_ok, wait_until_healthy,
};
use crate::harness::{
    failover::FailoverClient,
    node::{Node, TIMEOUT},
    processes::pids,
    program,
    site::{Site, program::ALL_PROGRAMS},
    steady::{Steady, check_for_gaps, now, scrapes},
    wait::eventually,
    writer::Writer,
};
use std::{
    fs,
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
    time::Duration,
};

const N_EXCHANGES: usize = 10;
const N_WRITERS: u32 = 32;
/// The longest that a client that knows all nodes may wait for a response.
const MAX_WAIT: Duration = Duration::from_secs(1);
/// In seconds. If two scrapes are further apart, one was lost between them.
const MAX_GAP: f64 = 1.9;
/// An unhealthy binary must be rolled back within this time.
const MAX_DOWNTIME: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ten_exchanges_lose_no_sample_no_alert_and_no_write() {
    let site = start(Site::builder().programs(ALL_PROGRAMS).real_timers()).await;
    let steady = Steady::serve().await;
    steady.declare(&site).await;
    wait_until_healthy(&site).await;
    let programs = program_pids(&site);
    let processes = node_pids(&site);
    let newer = newer_binary(&site);
    let sums = [checksum(Path::new(&newer)), checksum(&program())];
    let replicas: Vec<&Node> = site.nodes.iter().filter(|node| has_prometheus(node)).collect();
    assert_eq!(replicas.len(), 2);
    for node in &replicas {
        // The notification shows only that one of them scrapes.
        eventually("each replica to scrape every second", TIMEOUT, || async {
            let until = now();
            has_every_sample(node, until - 5.0, until).await
        })
        .await;
    }

    let from = now();
    let mut waits = Vec::new();
    let writers = Writer::start_many(&site.token, N_WRITERS, Duration::from_secs(1));
    // No wait is measured here: three nodes fetch and sync the large debug binary, and they share one disk.
    upgrade_ok(&site, &[&newer]);
    wait_until_healthy(&site).await;
    assert_all_run(&site, &sums[0]);
    for sum in sums.iter().cycle().skip(1).take(N_EXCHANGES) {
        let client = FailoverClient::start(&site.token);
        upgrade_ok(&site, &["--back"]);
        wait_until_healthy(&site).await;
        waits.push(client.longest().await);
        assert_all_run(&site, sum);
    }
    let until = now();
    println!("longest waits for an answer, one for each exchange: {waits:?}");
    writers.stop_and_find_all(&site.nodes, &site.token).await;
    assert_eq!((program_pids(&site), node_pids(&site)), (programs, processes), "restarted");
    assert_eq!(steady.notifications(), ["firing"], "it fired all along");
    for node in replicas {
        has_every_sample(node, from, until).await.unwrap();
    }
    assert!(waits.iter().all(|wait| *wait <= MAX_WAIT), "{waits:?}");
    a_binary_that_hangs_or_dies_is_rolled_back(&site, MAX_DOWNTIME).await;
}

fn has_prometheus(node: &Node) -> bool {
    node.config.data().join("components/prometheus/data").is_dir()
}

async fn has_every_sample(node: &Node, from: f64, until: f64) -> Result<(), String> {
    check_for_gaps(scrapes(node, from, until).await?, from, until, MAX_GAP)
        .map_err(|gaps| format!("the Prometheus of {} has {gaps}", node.config.address))
}

/// A step in a node's upgrade: its description, and how to recognise it by the node's files.
type Step = (&'static str, fn(&Node, u64) -> bool);

/// In order; each holds until a later one does.
const STEPS: [Step; 4] = [
    ("it has the new binary", |node, _| staged(node).is_some()),
    ("it ends for it", |node, _| trial(node).exists()),
    ("the new one runs and is not proven", |node, _| trial(node).exists() && runs_staged(node)),
    ("the new one has taken the place of the old one", |node, before| {
        installed_inode(node) != before
    }),
];

fn staged(node: &Node) -> Option<PathBuf> {
    let files = fs::read_dir(&node.config.home).unwrap().flatten().map(|entry| entry.path());
    files.into_iter().find(|file| file.extension().is_some_and(|it| it == "next"))
}

fn trial(node: &Node) -> PathBuf {
    node.config.data().join("run/trial.json")
}

fn runs_staged(node: &Node) -> bool {
    let program = |pid: u32| fs::read_link(format!("/proc/{pid}/exe")).ok();
    let mut running = pids(&node.config.home, "watchkeep").into_iter().filter_map(program);
    running.any(|program| program.extension().is_some_and(|it| it == "next"))
}

/// The inode of the installed binary.
fn installed_inode(node: &Node) -> u64 {
    fs::metadata(installed(&node.config)).map_or(0, |file| file.ino())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upgrade_completes_whichever_node_dies_at_whichever_step() {
    let mut site = start(Site::builder().programs(ALL_PROGRAMS).real_timers()).await;
    let newer = newer_binary(&site);
    upgrade_ok(&site, &[&newer]);
    wait_until_healthy(&site).await;
    let sums = [checksum(&program()), checksum(Path::new(&newer))];
    let deaths = (0..3).flat_map(|n| STEPS.map(|step| (n, step)));
    for ((n, (what, is_at_step)), sum) in deaths.zip(sums.iter().cycle()) {
        println!("node {} dies when {what}", n + 1);
        let before = installed_inode(&site.nodes[n]);
        roll_back_with_a_kill(&mut site, |nodes| is_at_step(&nodes[n], before).then_some(n)).await;
        assert_all_run(&site, sum);
    }
    // The leader decides which node upgrades next, and a new leader must continue from there.
    for ((what, is_at_step), sum) in STEPS.into_iter().zip(sums.iter().cycle()) {
        println!("the leader dies when this is so of another node: {what}");
        let leader = leader(&site).await;
        let before: Vec<u64> = site.nodes.iter().map(installed_inode).collect();
        let victim = |nodes: &[Node]| {
            let mut others = (0..nodes.len()).filter(|n| *n != leader);
            others.any(|n| is_at_step(&nodes[n], before[n])).then_some(leader)
        };
        roll_back_with_a_kill(&mut site, victim).await;
        assert_all_run(&site, sum);
    }
}

/// The index of the leader among the nodes.
async fn leader(site: &Site) -> usize {
    eventually("a leader", TIMEOUT, || async {
        let status = site.get("/api/v1/status").await?;
        let mut all = status["nodes"].as_array().into_iter().flatten();
        let leads = all.find(|node| node["id"] == status["cluster"]["leader"]);
        let address = leads.and_then(|node| node["address"].as_str());
        let is_leader = |node: &Node| address == Some(node.config.address.as_str());
        site.nodes.iter().position(is_leader).ok_or_else(|| status.to_string())
    })
    .await
}
