//! What people rely on while the binary of all nodes is exchanged again and again, and whoever dies at
//! whatever step of it. Minutes each, for `scripts/test --long`; `binary` has one of everything.

use super::{Story, installed, sum_of};
use crate::harness::{
    node::{Node, TIMEOUT},
    patient::FailoverClient,
    processes::pids,
    program,
    steady::{Steady, check_for_gaps, now, scrapes},
    wait::eventually,
    writer::Writer,
};
use serde_json::Value;
use std::{
    fs,
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
    time::Duration,
};

const N_EXCHANGES: usize = 10;
const N_WRITERS: u32 = 32;
/// For any answer of a cluster whose nodes somebody knows.
const WAIT: Duration = Duration::from_secs(1);
/// Two scrapes that are further apart have lost one between them, in seconds.
const WIDEST: f64 = 1.9;
/// A binary that does not get healthy is gone after so long.
const BAD: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ten_exchanges_lose_no_sample_no_alert_and_no_write() {
    let dir = tempfile::tempdir().unwrap();
    let story = Story::start(dir.path(), "127.0.64").await;
    let steady = Steady::serve("127.0.64.9".parse().unwrap()).await;
    steady.declare(&story.nodes[0], &story.token).await;
    story.is_whole().await;
    let (programs, processes, newer) = (story.programs(), story.processes(), story.newer());
    let sums = [sum_of(Path::new(&newer)), sum_of(&program())];
    let replicas: Vec<&Node> = story.nodes.iter().filter(|node| has_prometheus(node)).collect();
    assert_eq!(replicas.len(), 2);
    for node in &replicas {
        // People have heard of the alert from one of them.
        eventually("each replica to scrape every second", TIMEOUT, || async {
            let until = now();
            has_every_sample(node, until - 5.0, until).await
        })
        .await;
    }

    let (from, mut waits) = (now(), Vec::new());
    let writers = Writer::start_many(story.net, &story.token, N_WRITERS, Duration::from_secs(1));
    // No wait is measured here: three nodes fetch and sync the large debug binary, and they share one disk.
    story.upgraded(&[&newer]);
    story.is_whole().await;
    story.all_run(&sums[0]);
    for sum in sums.iter().cycle().skip(1).take(N_EXCHANGES) {
        let patient = FailoverClient::start(story.net, &story.token);
        story.upgraded(&["--back"]);
        story.is_whole().await;
        waits.push(patient.longest().await);
        story.all_run(sum);
    }
    let until = now();
    println!("longest waits for an answer, one for each exchange: {waits:?}");
    writers.stop_and_find_all(&story.nodes, &story.token).await;
    assert_eq!((story.programs(), story.processes()), (programs, processes), "restarted");
    assert_eq!(steady.notifications(), ["firing"], "it fired all along");
    for node in replicas {
        has_every_sample(node, from, until).await.unwrap();
    }
    assert!(waits.iter().all(|wait| *wait <= WAIT), "{waits:?}");
    story.one_that_hangs_or_dies_is_taken_back(BAD).await;
}

fn has_prometheus(node: &Node) -> bool {
    node.config.data().join("components/prometheus/data").is_dir()
}

async fn has_every_sample(node: &Node, from: f64, until: f64) -> Result<(), String> {
    check_for_gaps(scrapes(node, from, until).await?, from, until, WIDEST)
        .map_err(|holes| format!("the Prometheus of {} has {holes}", node.config.address))
}

/// A moment of a node's turn, told by its files.
type Moment = (&'static str, fn(&Node, u64) -> bool);

/// In order; each holds until a later one does.
const MOMENTS: [Moment; 4] = [
    ("it has the new binary", |node, _| staged(node).is_some()),
    ("it ends for it", |node, _| trial(node).exists()),
    ("the new one runs and is not proven", |node, _| trial(node).exists() && runs_staged(node)),
    ("the new one has taken the place of the old one", |node, before| place(node) != before),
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

/// Which file is installed.
fn place(node: &Node) -> u64 {
    fs::metadata(installed(&node.config)).map_or(0, |file| file.ino())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whoever_dies_at_whatever_step_the_upgrade_comes_to_its_end() {
    let dir = tempfile::tempdir().unwrap();
    let mut story = Story::start(dir.path(), "127.0.65").await;
    let newer = story.newer();
    story.upgraded(&[&newer]);
    story.is_whole().await;
    let sums = [sum_of(&program()), sum_of(Path::new(&newer))];
    let deaths = (0..3).flat_map(|n| MOMENTS.map(|moment| (n, moment)));
    for ((n, (what, is_it)), sum) in deaths.zip(sums.iter().cycle()) {
        println!("node {} dies when {what}", n + 1);
        let before = place(&story.nodes[n]);
        story.goes_back_although_one_dies(|nodes| is_it(&nodes[n], before).then_some(n)).await;
        story.all_run(sum);
    }
    // Whoever leads says whose turn it is: the next leader goes on from there.
    for ((what, is_it), sum) in MOMENTS.into_iter().zip(sums.iter().cycle()) {
        println!("the leader dies when this is so of another node: {what}");
        let leader = leader(&story).await;
        let before: Vec<u64> = story.nodes.iter().map(place).collect();
        let is_it = |nodes: &[Node]| {
            let mut others = (0..nodes.len()).filter(|n| *n != leader);
            others.any(|n| is_it(&nodes[n], before[n])).then_some(leader)
        };
        story.goes_back_although_one_dies(is_it).await;
        story.all_run(sum);
    }
}

/// Its place among the nodes.
async fn leader(story: &Story) -> usize {
    eventually("a leader", TIMEOUT, || async {
        let asked = story.nodes[0].call(&story.token, "GET", "/api/v1/status", Value::Null);
        let (_, status) = asked.await?;
        let mut all = status["nodes"].as_array().into_iter().flatten();
        let leads = all.find(|node| node["id"] == status["cluster"]["leader"]);
        let address = leads.and_then(|node| node["address"].as_str());
        let is_it = |node: &Node| address == Some(node.config.address.as_str());
        story.nodes.iter().position(is_it).ok_or_else(|| status.to_string())
    })
    .await
}
