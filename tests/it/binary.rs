//! Upgrades. One command brings a new binary, or new programs, to all nodes. Process ids, ports and running programs
//! are kept, even if a node dies half way. A binary that does not become healthy is rolled back.

mod often;

use crate::harness::{
    copy_program,
    failover::FailoverClient,
    node::{Node, NodeConfig, TIMEOUT},
    probe::PortProbe,
    processes::pids,
    program,
    site::{
        Site,
        builder::Builder,
        program::{ALERTING, ALL_PROGRAMS},
    },
    versions,
    wait::eventually,
    writer::Writer,
};
use serde_json::Value;
use std::{
    fs::{self, File},
    io::Write as _,
    path::{Path, PathBuf},
    process::{Command, Output},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

const PROGRAMS: [&str; 4] = ["prometheus", "alertmanager", "node_exporter", "blackbox_exporter"];
/// The timeout for an upgrade, in which three nodes restart one after the other.
const UPGRADE_TIMEOUT: Duration = Duration::from_mins(5);
/// An unhealthy binary is rolled back within 30 s. This allows twice that for a slow machine.
const MAX_DOWNTIME: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_command_upgrades_all_nodes_and_a_bad_binary_is_rolled_back() {
    let site = start(Site::builder().programs(ALERTING)).await;
    all_nodes_upgrade_in_place(&site).await;
    a_binary_that_hangs_or_dies_is_rolled_back(&site, MAX_DOWNTIME).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upgrade_is_rehearsed_brings_programs_too_and_goes_back_after_a_kill() {
    let mut site =
        start(Site::builder().programs(ALL_PROGRAMS).real_timers().intervals(5, 2)).await;
    a_rehearsal_changes_nothing(&site).await;
    takes_a_bundle_of_programs(&site).await;
    upgrade_ok(&site, &[&newer_binary(&site)]);
    wait_until_healthy(&site).await;
    a_rehearsal_of_a_rollback_changes_nothing(&site).await;
    a_rollback_continues_after_a_kill(&mut site).await;
}

/// Gives each node its own replaceable binary, and runs it in the site's folder, where the test can put scripts.
async fn start(builder: Builder) -> Site {
    let with_own_binary = |_: usize, config: &mut NodeConfig| {
        let binary = installed(config);
        let dir = config.home.parent().unwrap().to_owned();
        copy_program(&binary);
        let cd_script = "cd \"$0\" && exec \"$@\"";
        config.command =
            vec!["sh".into(), "-c".into(), cd_script.into(), dir.into(), binary.into()];
    };
    // An upgrade waits until each Alertmanager has its alerts, and no Alertmanager is restarted here.
    let site = builder.nodes(3).timers("alerts_resent=5").start_with(with_own_binary).await;
    wait_until_healthy(&site).await;
    site
}

fn installed(config: &NodeConfig) -> PathBuf {
    config.home.join("watchkeep")
}

/// Tells the binaries of a test apart, in a fraction of the time of a hash.
fn checksum(file: &Path) -> (u32, u64) {
    let mut reader = flate2::CrcReader::new(File::open(file).unwrap());
    let length = std::io::copy(&mut reader, &mut std::io::sink()).unwrap();
    (reader.crc().sum(), length)
}

/// Runs `watchkeep upgrade` against whichever node responds.
fn upgrade(site: &Site, args: &[&str]) -> Output {
    let servers: Vec<String> = site.nodes.iter().map(|node| node.config.url()).collect();
    let mut command = Command::new(program());
    command.arg("upgrade").args(args);
    command.env("WATCHKEEP_SERVER", servers.join(",")).env("WATCHKEEP_TOKEN", &site.token);
    command.output().unwrap()
}

fn upgrade_ok(site: &Site, args: &[&str]) -> String {
    let run = upgrade(site, args);
    let stderr = String::from_utf8_lossy(&run.stderr).into_owned();
    assert!(run.status.success(), "{args:?}: {stderr}");
    stderr
}

async fn upgrade_state(site: &Site) -> Result<Value, String> {
    let mut last = String::new();
    for node in &site.nodes {
        match node.call(&site.token, "GET", "/api/v1/upgrade", Value::Null).await {
            Ok((200, state)) => return Ok(state),
            other => last = format!("{other:?}"),
        }
    }
    Err(last)
}

/// Waits until every node reports all nodes and programs as healthy.
async fn wait_until_healthy(site: &Site) {
    for node in &site.nodes {
        eventually("all to be well", 2 * TIMEOUT, || async {
            let (_, status) = node.call(&site.token, "GET", "/api/v1/status", Value::Null).await?;
            let ready = |list: &str| {
                let all = status[list].as_array().into_iter().flatten();
                (all.clone().filter(|it| it["state"] == "ready").count(), all.count())
            };
            let nodes = status["nodes"].as_array().into_iter().flatten();
            let up = nodes.filter(|it| it["state"] == "ready" || it["state"] == "degraded");
            let faults = status["faults"].as_array().into_iter().flatten();
            // This fault stays until a user has read it.
            let others = faults.filter(|it| it["code"] != "WK-3034").count();
            let n = site.n_components();
            let is_healthy = (up.count(), others, ready("components")) == (3, 0, (n, n));
            if is_healthy { Ok(()) } else { Err(status.to_string()) }
        })
        .await;
    }
}

fn program_pids(site: &Site) -> Vec<Vec<u32>> {
    let of = |node: &Node| PROGRAMS.map(|program| pids(&node.config.home, program)).concat();
    site.nodes.iter().map(of).collect()
}

/// Asserts that every node runs the binary with this checksum, and has it installed.
fn assert_all_run(site: &Site, sum: &(u32, u64)) {
    for node in &site.nodes {
        let running = pids(&node.config.home, "watchkeep");
        assert_eq!(running.len(), 1, "{running:?}");
        let runs = PathBuf::from(format!("/proc/{}/exe", running[0]));
        assert_eq!(checksum(&runs), *sum, "{}", node.config.log());
        assert_eq!(checksum(&installed(&node.config)), *sum, "it would start another one");
    }
}

/// A copy of the program with a few bytes appended, so that its checksum differs.
fn newer_binary(site: &Site) -> String {
    let path = site.dir().join("newer");
    fs::copy(program(), &path).unwrap();
    File::options().append(true).open(&path).unwrap().write_all(b"newer").unwrap();
    path.to_str().unwrap().to_owned()
}

async fn a_rehearsal_changes_nothing(site: &Site) {
    let stderr = upgrade_ok(site, &[&newer_binary(site), "--rehearse"]);
    assert!(stderr.contains("can run on every node"), "{stderr}");
    assert_all_run(site, &checksum(&program()));
}

async fn a_rehearsal_of_a_rollback_changes_nothing(site: &Site) {
    let stderr = upgrade_ok(site, &["--back", "--rehearse"]);
    assert!(stderr.contains("can run on every node"), "{stderr}");
    assert_all_run(site, &checksum(Path::new(&newer_binary(site))));
    let state = upgrade_state(site).await.unwrap();
    assert!(state["back"].is_object(), "{state}");
}

async fn all_nodes_upgrade_in_place(site: &Site) {
    let programs = program_pids(site);
    let newer = newer_binary(site);
    let processes = node_pids(site);
    let writer = Writer::start(&site.token);
    let client = FailoverClient::start(&site.token);
    let probe = PortProbe::start(&site.nodes);
    upgrade_ok(site, &[&newer]);
    wait_until_healthy(site).await;
    assert_eq!(probe.refused().await, [""; 0]);
    let longest = client.longest().await;
    println!("somebody who knows all nodes waited for {longest:?} at most");
    writer.stop_and_find_all(&site.nodes, &site.token).await;
    assert_all_run(site, &checksum(Path::new(&newer)));
    assert_eq!(node_pids(site), processes, "another process");
    assert_eq!(program_pids(site), programs, "programs were restarted");
}

/// The process ids of the nodes themselves.
fn node_pids(site: &Site) -> Vec<Vec<u32>> {
    site.nodes.iter().map(|node| pids(&node.config.home, "watchkeep")).collect()
}

async fn a_rollback_continues_after_a_kill(site: &mut Site) {
    let under_way = |node: &Node| node.config.data().join("run/trial.json").exists();
    roll_back_with_a_kill(site, |nodes| nodes.iter().position(under_way)).await;
    assert_all_run(site, &checksum(&program()));
}

/// Rolls all nodes back to the previous binary. The first node that `dies` returns is killed and restarted.
async fn roll_back_with_a_kill(site: &mut Site, dies: impl Fn(&[Node]) -> Option<usize>) {
    let programs = program_pids(site);
    let before = upgrade_state(site).await.unwrap()["plan"]["since"].clone();
    upgrade_ok(site, &["--back", "--no-wait"]);
    let n = eventually("the moment to die", UPGRADE_TIMEOUT, || async {
        dies(&site.nodes).ok_or_else(|| "not yet".to_owned())
    })
    .await;
    // It may have been restarted by a rollback, and so not be a child of this test.
    site.kill_program(n, "watchkeep");
    // As systemd does.
    site.restart(n);
    eventually("all to be back", UPGRADE_TIMEOUT, || async {
        let state = upgrade_state(site).await?;
        if state["plan"]["since"] == before {
            return Err("a node that has just started knows the last plan".to_owned());
        }
        assert_ne!(state["plan"]["state"], "stopped", "{state}");
        if state["plan"]["state"] == "done" { Ok(()) } else { Err(state.to_string()) }
    })
    .await;
    wait_until_healthy(site).await;
    assert_eq!(program_pids(site), programs, "programs were restarted");
}

async fn takes_a_bundle_of_programs(site: &Site) {
    let newer = versions::bundle_with_version(site.dir(), "prometheus", "3.5.90", None);
    let stderr = upgrade_ok(site, &[newer.to_str().unwrap()]);
    assert!(stderr.contains("all programs run in the new version"), "{stderr}");
    let (_, status) = site.call("GET", "/api/v1/status", Value::Null).await.unwrap();
    let all = status["components"].as_array().unwrap().iter();
    let versions: Vec<&Value> =
        all.filter(|it| it["name"] == "prometheus").map(|it| &it["version"]).collect();
    assert_eq!(versions, ["3.5.90", "3.5.90"]);
    wait_until_healthy(site).await;
}

/// The bad binary is a shell, which runs the script that its first argument names. It passes the self-check but
/// never serves. No node may be down for longer than `max_downtime`.
async fn a_binary_that_hangs_or_dies_is_rolled_back(site: &Site, max_downtime: Duration) {
    let runs = checksum(&installed(&site.nodes[0].config));
    let bad = site.dir().join("bad");
    fs::copy(fs::canonicalize("/bin/sh").unwrap(), &bad).unwrap();
    let self_check = Command::new(program()).arg("self-check").output().unwrap().stdout;
    let mut self_check: Value = serde_json::from_slice(&self_check).unwrap();
    self_check["version"] = "99.0.0".into();
    fs::write(site.dir().join("self-check"), format!("echo '{self_check}'\n")).unwrap();
    for (script, expected) in [("exec sleep 1000\n", "healthy"), ("exit 1\n", "ended 3 times")] {
        fs::write(site.dir().join("up"), script).unwrap();
        let programs = program_pids(site);
        let downtime = Downtime::watch(&site.nodes);
        let run = upgrade(site, &[bad.to_str().unwrap()]);
        let stderr = String::from_utf8_lossy(&run.stderr).into_owned();
        assert_eq!(run.status.code(), Some(1), "{stderr}");
        assert!(stderr.contains(expected), "{stderr}");
        wait_until_healthy(site).await;
        let longest = downtime.end().await;
        println!("a node was away for {longest:?} at most");
        assert!(longest < max_downtime, "a node was away for {longest:?}");
        assert_all_run(site, &runs);
        assert_eq!(program_pids(site), programs, "programs were restarted");
        let state = upgrade_state(site).await.unwrap();
        assert_eq!(state["plan"]["state"], "stopped", "{state}");
        let nodes = state["plan"]["nodes"].as_array().unwrap();
        let count = |state: &str| nodes.iter().filter(|it| it["state"] == state).count();
        assert_eq!((count("returned"), count("ready")), (1, 2), "{nodes:?}");
    }
}

/// Measures the longest time for which any node has not responded.
struct Downtime {
    stop: Arc<AtomicBool>,
    tasks: Vec<tokio::task::JoinHandle<Duration>>,
}

impl Downtime {
    fn watch(nodes: &[Node]) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let spawn_poller = |node: &Node| {
            let url = format!("{}/-/healthy", node.config.url());
            tokio::spawn(longest(url, Arc::clone(&stop)))
        };
        Self { tasks: nodes.iter().map(spawn_poller).collect(), stop }
    }

    async fn end(self) -> Duration {
        self.stop.store(true, Ordering::Relaxed);
        let all = futures_util::future::join_all(self.tasks).await;
        all.into_iter().map(Result::unwrap).max().unwrap()
    }
}

async fn longest(url: String, stop: Arc<AtomicBool>) -> Duration {
    let http = crate::harness::http().timeout(Duration::from_secs(2)).build();
    let http = http.unwrap();
    let mut last_success = Instant::now();
    let mut longest = Duration::ZERO;
    while !stop.load(Ordering::Relaxed) {
        if http.get(&url).send().await.is_ok_and(|response| response.status().is_success()) {
            last_success = Instant::now();
        }
        longest = longest.max(last_success.elapsed());
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    longest
}
