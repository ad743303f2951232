//! One command brings a new binary, or new programs, to all nodes: process ids, ports and programs stay, also
//! when somebody dies in the middle; and a binary that does not get healthy is taken back.

mod often;

use crate::harness::{
    caller::PortProbe,
    copy_program,
    demo::kill,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    patient::FailoverClient,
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
/// Three nodes, one after the other, each with a start.
const UPGRADE: Duration = Duration::from_mins(5);
/// A binary that does not get healthy is taken back within 30 s; as much again for a slow machine.
const AWAY: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_command_upgrades_all_nodes_and_what_does_not_do_is_taken_back() {
    let dir = tempfile::tempdir().unwrap();
    let story = Story::start(dir.path(), NET).await;
    story.evaluates_often().await;
    story.all_get_the_new_one_in_place().await;
    story.one_that_hangs_or_dies_is_taken_back(AWAY).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upgrade_is_rehearsed_brings_programs_too_and_goes_back_after_a_kill() {
    let dir = tempfile::tempdir().unwrap();
    let mut story = Story::start(dir.path(), "127.0.60").await;
    story.evaluates_often().await;
    story.a_rehearsal_changes_nothing().await;
    story.takes_a_bundle_of_programs().await;
    story.upgraded(&[&story.newer()]);
    story.is_whole().await;
    story.a_rehearsal_of_the_way_back_changes_nothing().await;
    story.the_way_back_goes_on_after_a_kill().await;
}

/// Each node has a binary that can be replaced, and runs where scripts of the test may lie.
fn with_own_binary(mut config: NodeConfig, dir: &Path) -> NodeConfig {
    let binary = installed(&config);
    copy_program(&binary);
    let there = "cd \"$0\" && exec \"$@\"";
    config.command = vec!["sh".into(), "-c".into(), there.into(), dir.into(), binary.into()];
    // An upgrade waits until each Alertmanager has its alerts, and no Alertmanager is restarted here.
    config.timings = "alerts_resent=5";
    config.add_unpacked_programs();
    config
}

fn installed(config: &NodeConfig) -> PathBuf {
    config.home.join("watchkeep")
}

/// Tells the binaries of a test apart, in a fraction of the time of a hash.
fn sum_of(file: &Path) -> (u32, u64) {
    let mut reader = flate2::CrcReader::new(File::open(file).unwrap());
    let length = std::io::copy(&mut reader, &mut std::io::sink()).unwrap();
    (reader.crc().sum(), length)
}

struct Story {
    net: &'static str,
    dir: PathBuf,
    nodes: Vec<Node>,
    token: String,
    /// Dropped last.
    _left: Left,
}

/// Ends the nodes that the test has not started itself: those that were brought back.
struct Left(Vec<PathBuf>);

impl Drop for Left {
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

impl Story {
    /// Three nodes on NET.1 to NET.3 with all their programs.
    async fn start(dir: &Path, net: &'static str) -> Self {
        let _ = rustls::crypto::ring::default_provider().install_default();
        fs::set_permissions(dir, fs::Permissions::from_mode(0o755)).unwrap();
        let configs = NodeConfig::three(dir, net).map(|config| with_own_binary(config, dir));
        let left = Left(configs.iter().map(|config| config.home.clone()).collect());
        let nodes: Vec<Node> = configs.into_iter().map(NodeConfig::start).collect();
        let token = admin_token(&nodes.iter().collect::<Vec<_>>()).await;
        let story = Self { net, dir: dir.to_owned(), nodes, token, _left: left };
        story.is_whole().await;
        story
    }

    /// A Prometheus has its state again after some scrapes and evaluations, and every step waits for that.
    async fn evaluates_often(&self) {
        let often =
            json!({"scrape_interval": "5s", "scrape_timeout": "4s", "evaluation_interval": "2s"});
        self.nodes[0].put(&self.token, "settings/default", json!({ "prometheus": often })).await;
    }

    /// `watchkeep upgrade`, with whichever node answers.
    fn upgrade(&self, args: &[&str]) -> Output {
        let servers: Vec<String> = self.nodes.iter().map(|node| node.config.url()).collect();
        let mut command = Command::new(program());
        command.arg("upgrade").args(args);
        command.env("WATCHKEEP_SERVER", servers.join(",")).env("WATCHKEEP_TOKEN", &self.token);
        command.output().unwrap()
    }

    fn upgraded(&self, args: &[&str]) -> String {
        let run = self.upgrade(args);
        let said = String::from_utf8_lossy(&run.stderr).into_owned();
        assert!(run.status.success(), "{args:?}: {said}");
        said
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

    /// Every node sees every node and its programs well.
    async fn is_whole(&self) {
        for node in &self.nodes {
            eventually("all to be well", 2 * TIMEOUT, || async {
                let (_, status) =
                    node.call(&self.token, "GET", "/api/v1/status", Value::Null).await?;
                let ready = |list: &str| {
                    let all = status[list].as_array().into_iter().flatten();
                    (all.clone().filter(|it| it["state"] == "ready").count(), all.count())
                };
                let nodes = status["nodes"].as_array().into_iter().flatten();
                let there = nodes.filter(|it| it["state"] == "ready" || it["state"] == "degraded");
                let faults = status["faults"].as_array().into_iter().flatten();
                // It stays until somebody has read it.
                let others = faults.filter(|it| it["code"] != "WK-3034").count();
                // Two Prometheus, and three of each other program.
                let whole = (there.count(), others, ready("components")) == (3, 0, (11, 11));
                if whole { Ok(()) } else { Err(status.to_string()) }
            })
            .await;
        }
    }

    fn programs(&self) -> Vec<Vec<u32>> {
        let of = |node: &Node| PROGRAMS.map(|program| pids(&node.config.home, program)).concat();
        self.nodes.iter().map(of).collect()
    }

    /// The process of every node is that of the file with this sum, in its place.
    fn all_run(&self, sum: &(u32, u64)) {
        for node in &self.nodes {
            let running = pids(&node.config.home, "watchkeep");
            assert_eq!(running.len(), 1, "{running:?}");
            let runs = PathBuf::from(format!("/proc/{}/exe", running[0]));
            assert_eq!(sum_of(&runs), *sum, "{}", node.config.log());
            assert_eq!(sum_of(&installed(&node.config)), *sum, "it would start another one");
        }
    }

    /// The same program with other bytes, so that it can be told from the one before.
    fn newer(&self) -> String {
        let path = self.dir.join("newer");
        fs::copy(program(), &path).unwrap();
        File::options().append(true).open(&path).unwrap().write_all(b"newer").unwrap();
        path.to_str().unwrap().to_owned()
    }

    async fn a_rehearsal_changes_nothing(&self) {
        let said = self.upgraded(&[&self.newer(), "--rehearse"]);
        assert!(said.contains("can run on every node"), "{said}");
        self.all_run(&sum_of(&program()));
    }

    async fn a_rehearsal_of_the_way_back_changes_nothing(&self) {
        let said = self.upgraded(&["--back", "--rehearse"]);
        assert!(said.contains("can run on every node"), "{said}");
        self.all_run(&sum_of(Path::new(&self.newer())));
        let state = self.state().await.unwrap();
        assert!(state["back"].is_object(), "{state}");
    }

    async fn all_get_the_new_one_in_place(&self) {
        let (programs, newer) = (self.programs(), self.newer());
        let processes = self.processes();
        let writer = Writer::start(self.net, &self.token);
        let patient = FailoverClient::start(self.net, &self.token);
        let caller = PortProbe::start(&self.nodes);
        self.upgraded(&[&newer]);
        self.is_whole().await;
        assert_eq!(caller.refused().await, [""; 0]);
        let longest = patient.longest().await;
        println!("somebody who knows all nodes waited for {longest:?} at most");
        writer.stop_and_find_all(&self.nodes, &self.token).await;
        self.all_run(&sum_of(Path::new(&newer)));
        assert_eq!(self.processes(), processes, "another process");
        assert_eq!(self.programs(), programs, "programs were restarted");
    }

    /// Of the nodes.
    fn processes(&self) -> Vec<Vec<u32>> {
        self.nodes.iter().map(|node| pids(&node.config.home, "watchkeep")).collect()
    }

    async fn the_way_back_goes_on_after_a_kill(&mut self) {
        let under_way = |node: &Node| node.config.data().join("run/trial.json").exists();
        self.goes_back_although_one_dies(|nodes| nodes.iter().position(under_way)).await;
        self.all_run(&sum_of(&program()));
    }

    /// All return to the binary from before. The first node that `dies` names is killed and starts again.
    async fn goes_back_although_one_dies(&mut self, dies: impl Fn(&[Node]) -> Option<usize>) {
        let programs = self.programs();
        let before = self.state().await.unwrap()["plan"]["since"].clone();
        self.upgraded(&["--back", "--no-wait"]);
        let n = eventually("the moment to die", UPGRADE, || async {
            dies(&self.nodes).ok_or_else(|| "not yet".to_owned())
        })
        .await;
        let node = self.nodes.remove(n);
        // It may be one that was brought back, and no child of this test.
        pids(&node.config.home, "watchkeep").into_iter().for_each(kill);
        // As systemd does.
        self.nodes.insert(n, node.stop().start());
        eventually("all to be back", UPGRADE, || async {
            let state = self.state().await?;
            if state["plan"]["since"] == before {
                return Err("a node that has just started knows the last plan".to_owned());
            }
            assert_ne!(state["plan"]["state"], "stopped", "{state}");
            if state["plan"]["state"] == "done" { Ok(()) } else { Err(state.to_string()) }
        })
        .await;
        self.is_whole().await;
        assert_eq!(self.programs(), programs, "programs were restarted");
    }

    async fn takes_a_bundle_of_programs(&self) {
        let newer = versions::bundle_with_version(&self.dir, "prometheus", "3.5.90", None);
        let said = self.upgraded(&[newer.to_str().unwrap()]);
        assert!(said.contains("all programs run in the new version"), "{said}");
        let (_, status) =
            self.nodes[0].call(&self.token, "GET", "/api/v1/status", Value::Null).await.unwrap();
        let all = status["components"].as_array().unwrap().iter();
        let versions: Vec<&Value> =
            all.filter(|it| it["name"] == "prometheus").map(|it| &it["version"]).collect();
        assert_eq!(versions, ["3.5.90", "3.5.90"]);
        self.is_whole().await;
    }

    /// A shell runs the file that its first argument names: it answers like a Watchkeep that can take
    /// over, and is none. No node is away for longer than `most`.
    async fn one_that_hangs_or_dies_is_taken_back(&self, most: Duration) {
        let runs = sum_of(&installed(&self.nodes[0].config));
        let bad = self.dir.join("bad");
        fs::copy(fs::canonicalize("/bin/sh").unwrap(), &bad).unwrap();
        let said = Command::new(program()).arg("self-check").output().unwrap().stdout;
        let mut said: Value = serde_json::from_slice(&said).unwrap();
        said["version"] = "99.0.0".into();
        fs::write(self.dir.join("self-check"), format!("echo '{said}'\n")).unwrap();
        for (does, named) in [("exec sleep 1000\n", "healthy"), ("exit 1\n", "ended 3 times")] {
            fs::write(self.dir.join("up"), does).unwrap();
            let programs = self.programs();
            let silence = Silence::watch(&self.nodes);
            let run = self.upgrade(&[bad.to_str().unwrap()]);
            let said = String::from_utf8_lossy(&run.stderr).into_owned();
            assert_eq!(run.status.code(), Some(1), "{said}");
            assert!(said.contains(named), "{said}");
            self.is_whole().await;
            let longest = silence.end().await;
            println!("a node was away for {longest:?} at most");
            assert!(longest < most, "a node was away for {longest:?}");
            self.all_run(&runs);
            assert_eq!(self.programs(), programs, "programs were restarted");
            let state = self.state().await.unwrap();
            assert_eq!(state["plan"]["state"], "stopped", "{state}");
            let nodes = state["plan"]["nodes"].as_array().unwrap();
            let count = |state: &str| nodes.iter().filter(|it| it["state"] == state).count();
            assert_eq!((count("returned"), count("ready")), (1, 2), "{nodes:?}");
        }
    }
}

/// For how long a node has given no answer.
struct Silence {
    over: Arc<AtomicBool>,
    looking: Vec<tokio::task::JoinHandle<Duration>>,
}

impl Silence {
    fn watch(nodes: &[Node]) -> Self {
        let over = Arc::new(AtomicBool::new(false));
        let look = |node: &Node| {
            let url = format!("{}/-/healthy", node.config.url());
            tokio::spawn(longest(url, Arc::clone(&over)))
        };
        Self { looking: nodes.iter().map(look).collect(), over }
    }

    async fn end(self) -> Duration {
        self.over.store(true, Ordering::Relaxed);
        let all = futures_util::future::join_all(self.looking).await;
        all.into_iter().map(Result::unwrap).max().unwrap()
    }
}

async fn longest(url: String, over: Arc<AtomicBool>) -> Duration {
    let http = crate::harness::http().timeout(Duration::from_secs(2)).build();
    let http = http.unwrap();
    let (mut heard, mut longest) = (Instant::now(), Duration::ZERO);
    while !over.load(Ordering::Relaxed) {
        if http.get(&url).send().await.is_ok_and(|answer| answer.status().is_success()) {
            heard = Instant::now();
        }
        longest = longest.max(heard.elapsed());
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    longest
}
