//! Upgrades. One command brings a new binary, or new programs, to all nodes. Process ids, ports and running programs
//! are kept, even if a node dies half way. A binary that does not become healthy is rolled back.

mod often;

use crate::harness::{
    client::FailoverClient,
    copy_program,
    demo::kill,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    probe::PortProbe,
    processes::pids,
    program, versions,
    wait::eventually,
    writer::Writer,
};
use rustix::process::Pid;
use serde_json::{Value, json};
use std::{
    fs::{self, File},
    io::Write as _,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::{Command, Output},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

const NET: &str = "127.0.63";
const PROGRAMS: [&str; 4] = ["prometheus", "alertmanager", "node_exporter", "blackbox_exporter"];
/// The timeout for an upgrade, in which three nodes restart one after the other.
const UPGRADE_TIMEOUT: Duration = Duration::from_mins(5);
/// An unhealthy binary is rolled back within 30 s. This allows twice that for a slow machine.
const MAX_DOWNTIME: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_command_upgrades_all_nodes_and_a_bad_binary_is_rolled_back() {
    let dir = tempfile::tempdir().unwrap();
    let cluster = Cluster::start(dir.path(), NET).await;
    cluster.shorten_intervals().await;
    cluster.all_nodes_upgrade_in_place().await;
    cluster.a_binary_that_hangs_or_dies_is_rolled_back(MAX_DOWNTIME).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upgrade_is_rehearsed_brings_programs_too_and_goes_back_after_a_kill() {
    let dir = tempfile::tempdir().unwrap();
    let mut cluster = Cluster::start(dir.path(), "127.0.60").await;
    cluster.shorten_intervals().await;
    cluster.a_rehearsal_changes_nothing().await;
    cluster.takes_a_bundle_of_programs().await;
    cluster.upgrade_ok(&[&cluster.newer()]);
    cluster.wait_until_healthy().await;
    cluster.a_rehearsal_of_a_rollback_changes_nothing().await;
    cluster.a_rollback_continues_after_a_kill().await;
}

/// Gives a node its own replaceable binary, and runs it in `dir`, where the test can put scripts.
fn with_own_binary(mut config: NodeConfig, dir: &Path) -> NodeConfig {
    let binary = installed(&config);
    copy_program(&binary);
    let cd_script = "cd \"$0\" && exec \"$@\"";
    config.command = vec!["sh".into(), "-c".into(), cd_script.into(), dir.into(), binary.into()];
    // An upgrade waits until each Alertmanager has its alerts, and no Alertmanager is restarted here.
    config.timings = "alerts_resent=5";
    config.add_unpacked_programs();
    config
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

struct Cluster {
    net: &'static str,
    dir: PathBuf,
    nodes: Vec<Node>,
    token: String,
    /// Dropped last.
    _leftovers: Leftovers,
}

/// On drop, stops the nodes that are not children of the test: those that a rollback restarted.
struct Leftovers(Vec<PathBuf>);

impl Drop for Leftovers {
    fn drop(&mut self) {
        let end = Instant::now() + TIMEOUT;
        let running = || self.0.iter().flat_map(|home| pids(home, "watchkeep")).collect::<Vec<_>>();
        for pid in running() {
            let pid = Pid::from_raw(i32::try_from(pid).unwrap()).unwrap();
            let _ = rustix::process::kill_process(pid, rustix::process::Signal::TERM);
        }
        while !running().is_empty() && Instant::now() < end {
            std::thread::sleep(Duration::from_millis(100));
        }
    }
}

impl Cluster {
    /// Three nodes on NET.1 to NET.3 with all their programs.
    async fn start(dir: &Path, net: &'static str) -> Self {
        let _ = rustls::crypto::ring::default_provider().install_default();
        fs::set_permissions(dir, fs::Permissions::from_mode(0o755)).unwrap();
        let configs = NodeConfig::three(dir, net).map(|config| with_own_binary(config, dir));
        let leftovers = Leftovers(configs.iter().map(|config| config.home.clone()).collect());
        let nodes: Vec<Node> = configs.into_iter().map(NodeConfig::start).collect();
        let token = admin_token(&nodes.iter().collect::<Vec<_>>()).await;
        let cluster = Self { net, dir: dir.to_owned(), nodes, token, _leftovers: leftovers };
        cluster.wait_until_healthy().await;
        cluster
    }

    /// Shortens the intervals. A restarted Prometheus needs a few scrapes and evaluations to get its state back, and
    /// every step waits for that.
    async fn shorten_intervals(&self) {
        let often =
            json!({"scrape_interval": "5s", "scrape_timeout": "4s", "evaluation_interval": "2s"});
        self.nodes[0].put(&self.token, "settings/default", json!({ "prometheus": often })).await;
    }

    /// Runs `watchkeep upgrade` against whichever node responds.
    fn upgrade(&self, args: &[&str]) -> Output {
        let servers: Vec<String> = self.nodes.iter().map(|node| node.config.url()).collect();
        let mut command = Command::new(program());
        command.arg("upgrade").args(args);
        command.env("WATCHKEEP_SERVER", servers.join(",")).env("WATCHKEEP_TOKEN", &self.token);
        command.output().unwrap()
    }

    fn upgrade_ok(&self, args: &[&str]) -> String {
        let run = self.upgrade(args);
        let stderr = String::from_utf8_lossy(&run.stderr).into_owned();
        assert!(run.status.success(), "{args:?}: {stderr}");
        stderr
    }

    async fn state(&self) -> Result<Value, String> {
        let mut last = String::new();
        for node in &self.nodes {
            match node.call(&self.token, "GET", "/api/v1/upgrade", Value::Null).await {
                Ok((200, state)) => return Ok(state),
                other => last = format!("{other:?}"),
            }
        }
        Err(last)
    }

    /// Waits until every node reports all nodes and programs as healthy.
    async fn wait_until_healthy(&self) {
        for node in &self.nodes {
            eventually("all to be well", 2 * TIMEOUT, || async {
                let (_, status) =
                    node.call(&self.token, "GET", "/api/v1/status", Value::Null).await?;
                let ready = |list: &str| {
                    let all = status[list].as_array().into_iter().flatten();
                    (all.clone().filter(|it| it["state"] == "ready").count(), all.count())
                };
                let nodes = status["nodes"].as_array().into_iter().flatten();
                let up = nodes.filter(|it| it["state"] == "ready" || it["state"] == "degraded");
                let faults = status["faults"].as_array().into_iter().flatten();
                // This fault stays until a user has read it.
                let others = faults.filter(|it| it["code"] != "WK-3034").count();
                // Two Prometheus, and three of each other program.
                let is_healthy = (up.count(), others, ready("components")) == (3, 0, (11, 11));
                if is_healthy { Ok(()) } else { Err(status.to_string()) }
            })
            .await;
        }
    }

    fn programs(&self) -> Vec<Vec<u32>> {
        let of = |node: &Node| PROGRAMS.map(|program| pids(&node.config.home, program)).concat();
        self.nodes.iter().map(of).collect()
    }

    /// Asserts that every node runs the binary with this checksum, and has it installed.
    fn assert_all_run(&self, sum: &(u32, u64)) {
        for node in &self.nodes {
            let running = pids(&node.config.home, "watchkeep");
            assert_eq!(running.len(), 1, "{running:?}");
            let runs = PathBuf::from(format!("/proc/{}/exe", running[0]));
            assert_eq!(checksum(&runs), *sum, "{}", node.config.log());
            assert_eq!(checksum(&installed(&node.config)), *sum, "it would start another one");
        }
    }

    /// A copy of the program with a few bytes appended, so that its checksum differs.
    fn newer(&self) -> String {
        let path = self.dir.join("newer");
        fs::copy(program(), &path).unwrap();
        File::options().append(true).open(&path).unwrap().write_all(b"newer").unwrap();
        path.to_str().unwrap().to_owned()
    }

    async fn a_rehearsal_changes_nothing(&self) {
        let stderr = self.upgrade_ok(&[&self.newer(), "--rehearse"]);
        assert!(stderr.contains("can run on every node"), "{stderr}");
        self.assert_all_run(&checksum(&program()));
    }

    async fn a_rehearsal_of_a_rollback_changes_nothing(&self) {
        let stderr = self.upgrade_ok(&["--back", "--rehearse"]);
        assert!(stderr.contains("can run on every node"), "{stderr}");
        self.assert_all_run(&checksum(Path::new(&self.newer())));
        let state = self.state().await.unwrap();
        assert!(state["back"].is_object(), "{state}");
    }

    async fn all_nodes_upgrade_in_place(&self) {
        let (programs, newer) = (self.programs(), self.newer());
        let processes = self.processes();
        let writer = Writer::start(self.net, &self.token);
        let client = FailoverClient::start(self.net, &self.token);
        let probe = PortProbe::start(&self.nodes);
        self.upgrade_ok(&[&newer]);
        self.wait_until_healthy().await;
        assert_eq!(probe.refused().await, [""; 0]);
        let longest = client.longest().await;
        println!("somebody who knows all nodes waited for {longest:?} at most");
        writer.stop_and_find_all(&self.nodes, &self.token).await;
        self.assert_all_run(&checksum(Path::new(&newer)));
        assert_eq!(self.processes(), processes, "another process");
        assert_eq!(self.programs(), programs, "programs were restarted");
    }

    /// The process ids of the nodes themselves.
    fn processes(&self) -> Vec<Vec<u32>> {
        self.nodes.iter().map(|node| pids(&node.config.home, "watchkeep")).collect()
    }

    async fn a_rollback_continues_after_a_kill(&mut self) {
        let under_way = |node: &Node| node.config.data().join("run/trial.json").exists();
        self.roll_back_with_a_kill(|nodes| nodes.iter().position(under_way)).await;
        self.assert_all_run(&checksum(&program()));
    }

    /// Rolls all nodes back to the previous binary. The first node that `dies` returns is killed and restarted.
    async fn roll_back_with_a_kill(&mut self, dies: impl Fn(&[Node]) -> Option<usize>) {
        let programs = self.programs();
        let before = self.state().await.unwrap()["plan"]["since"].clone();
        self.upgrade_ok(&["--back", "--no-wait"]);
        let n = eventually("the moment to die", UPGRADE_TIMEOUT, || async {
            dies(&self.nodes).ok_or_else(|| "not yet".to_owned())
        })
        .await;
        let node = self.nodes.remove(n);
        // It may have been restarted by a rollback, and so not be a child of this test.
        pids(&node.config.home, "watchkeep").into_iter().for_each(kill);
        // As systemd does.
        self.nodes.insert(n, node.stop().start());
        eventually("all to be back", UPGRADE_TIMEOUT, || async {
            let state = self.state().await?;
            if state["plan"]["since"] == before {
                return Err("a node that has just started knows the last plan".to_owned());
            }
            assert_ne!(state["plan"]["state"], "stopped", "{state}");
            if state["plan"]["state"] == "done" { Ok(()) } else { Err(state.to_string()) }
        })
        .await;
        self.wait_until_healthy().await;
        assert_eq!(self.programs(), programs, "programs were restarted");
    }

    async fn takes_a_bundle_of_programs(&self) {
        let newer = versions::bundle_with_version(&self.dir, "prometheus", "3.5.90", None);
        let stderr = self.upgrade_ok(&[newer.to_str().unwrap()]);
        assert!(stderr.contains("all programs run in the new version"), "{stderr}");
        let (_, status) =
            self.nodes[0].call(&self.token, "GET", "/api/v1/status", Value::Null).await.unwrap();
        let all = status["components"].as_array().unwrap().iter();
        let versions: Vec<&Value> =
            all.filter(|it| it["name"] == "prometheus").map(|it| &it["version"]).collect();
        assert_eq!(versions, ["3.5.90", "3.5.90"]);
        self.wait_until_healthy().await;
    }

    /// The bad binary is a shell, which runs the script that its first argument names. It passes the self-check but
    /// never serves. No node may be down for longer than `max_downtime`.
    async fn a_binary_that_hangs_or_dies_is_rolled_back(&self, max_downtime: Duration) {
        let runs = checksum(&installed(&self.nodes[0].config));
        let bad = self.dir.join("bad");
        fs::copy(fs::canonicalize("/bin/sh").unwrap(), &bad).unwrap();
        let self_check = Command::new(program()).arg("self-check").output().unwrap().stdout;
        let mut self_check: Value = serde_json::from_slice(&self_check).unwrap();
        self_check["version"] = "99.0.0".into();
        fs::write(self.dir.join("self-check"), format!("echo '{self_check}'\n")).unwrap();
        for (script, expected) in [("exec sleep 1000\n", "healthy"), ("exit 1\n", "ended 3 times")]
        {
            fs::write(self.dir.join("up"), script).unwrap();
            let programs = self.programs();
            let downtime = Downtime::watch(&self.nodes);
            let run = self.upgrade(&[bad.to_str().unwrap()]);
            let stderr = String::from_utf8_lossy(&run.stderr).into_owned();
            assert_eq!(run.status.code(), Some(1), "{stderr}");
            assert!(stderr.contains(expected), "{stderr}");
            self.wait_until_healthy().await;
            let longest = downtime.end().await;
            println!("a node was away for {longest:?} at most");
            assert!(longest < max_downtime, "a node was away for {longest:?}");
            self.assert_all_run(&runs);
            assert_eq!(self.programs(), programs, "programs were restarted");
            let state = self.state().await.unwrap();
            assert_eq!(state["plan"]["state"], "stopped", "{state}");
            let nodes = state["plan"]["nodes"].as_array().unwrap();
            let count = |state: &str| nodes.iter().filter(|it| it["state"] == state).count();
            assert_eq!((count("returned"), count("ready")), (1, 2), "{nodes:?}");
        }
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
    let (mut last_success, mut longest) = (Instant::now(), Duration::ZERO);
    while !stop.load(Ordering::Relaxed) {
        if http.get(&url).send().await.is_ok_and(|response| response.status().is_success()) {
            last_success = Instant::now();
        }
        longest = longest.max(last_success.elapsed());
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    longest
}
