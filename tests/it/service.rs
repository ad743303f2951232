//! The service as systemd runs it, with the unit that is shipped: a restart keeps the programs, a
//! stop ends them. What systemd would send is read from the unit, so that the two cannot disagree.

use crate::harness::{
    home, needs,
    network::FIRST_NODE,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    processes::pids,
    program, program_get,
    wait::eventually,
};
use rustix::process::{Signal, kill_process};
use serde_json::Value;
use std::{
    fs,
    path::Path,
    process::Command,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

const UNIT: &str = include_str!("../../conf/watchkeep.service");
const NO_PIDS: [u32; 0] = [];
const PROGRAMS: [&str; 4] = ["prometheus", "alertmanager", "node_exporter", "blackbox_exporter"];

/// A setting of the unit. If it is given several times, the last one counts.
fn setting(key: &str) -> Option<&'static str> {
    UNIT.lines().rev().find_map(|line| line.strip_prefix(key)?.strip_prefix('='))
}

/// The signal of the first of `keys` that is set, following systemd's fallback from restart to stop.
fn signal(keys: &[&str]) -> Signal {
    match keys.iter().find_map(|key| setting(key)) {
        None | Some("SIGTERM") => Signal::TERM,
        Some("SIGINT") => Signal::INT,
        Some("SIGHUP") => Signal::HUP,
        Some("SIGUSR1") => Signal::USR1,
        Some("SIGUSR2") => Signal::USR2,
        Some(other) => panic!("teach this test {other}"),
    }
}

/// Signals only the main process, as `systemctl restart` and `systemctl stop` do, and waits for it to exit.
async fn end(mut node: Node, signals: &[&str]) -> NodeConfig {
    assert_eq!(setting("KillMode"), Some("process"), "the programs would be signalled, too");
    kill_process(node.pid(), signal(signals)).unwrap();
    let status = node.ended().await;
    assert!(status.success(), "{status}: {}", node.config.log());
    node.stop()
}

async fn restart(node: Node) -> NodeConfig {
    end(node, &["RestartKillSignal", "KillSignal"]).await
}

async fn stop(node: Node) -> NodeConfig {
    end(node, &["KillSignal"]).await
}

fn running(home: &Path) -> Vec<Vec<u32>> {
    PROGRAMS.iter().map(|program| pids(home, program)).collect()
}

#[test]
fn systemd_accepts_the_unit() {
    assert_systemd_accepts("watchkeep.service", UNIT);
    assert_eq!(setting("StartLimitInterval"), Some("0"), "it would give up starting");
}

#[test]
fn systemd_accepts_the_unit_of_hosts() {
    let unit = include_str!("../../conf/watchkeep-agent.service");
    assert_systemd_accepts("watchkeep-agent.service", unit);
}

fn assert_systemd_accepts(name: &str, unit: &str) {
    needs::installed("systemd-analyze");
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join(name);
    // systemd checks that the program exists.
    let unit = unit.replace("/usr/local/bin/watchkeep", &program().display().to_string());
    fs::write(&file, unit).unwrap();
    let cleanup = include_str!("../../conf/watchkeep-cleanup@.service");
    fs::write(dir.path().join("watchkeep-cleanup@.service"), cleanup).unwrap();
    let verify = Command::new("systemd-analyze").arg("verify").arg(&file).output();
    let verify = verify.unwrap();
    let stderr = String::from_utf8_lossy(&verify.stderr).into_owned();
    assert!(verify.status.success(), "{stderr}");
    // Known since systemd 254, and only ignored before.
    let is_newer = |line: &&str| {
        ["DelegateSubgroup", "RestartSteps", "RestartMaxDelaySec"]
            .iter()
            .any(|it| line.contains(it))
    };
    let complaints: Vec<&str> = stderr.lines().filter(|line| !is_newer(line)).collect();
    assert!(complaints.is_empty(), "{complaints:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restart_keeps_the_programs_and_a_stop_ends_them() {
    let dir = home();
    let mut config = NodeConfig::new(&dir.path().join("n1"), FIRST_NODE);
    config.add_unpacked_programs();
    let good = config.args.clone();
    let home = config.home.clone();
    let node = config.start();
    let token = admin_token(&[&node]).await;
    all_ready(&node, &token).await;
    let before = running(&home);
    assert!(before.iter().all(|pids| pids.len() == 1), "{before:?}");

    let stop_flag = Arc::new(AtomicBool::new(false));
    let data = node.config.data();
    let watching = tokio::spawn(unready(data, Arc::clone(&stop_flag)));
    let node = restart(node).await.start();
    all_ready(&node, &token).await;
    assert_eq!(running(&home), before, "a restart changed them: {}", node.config.log());

    // A failed start does not affect the programs.
    let mut config = restart(node).await;
    let broken = dir.path().join("broken.wkb");
    fs::write(&broken, "no bundle").unwrap();
    config.args = vec!["--bundle".into(), broken.into(), "--allow-unsigned".into()];
    let mut node = config.start();
    assert!(!node.ended().await.success(), "it took a broken bundle");
    assert_eq!(running(&home), before, "a failed start changed them: {}", node.config.log());
    stop_flag.store(true, Ordering::SeqCst);
    assert_eq!(watching.await.unwrap(), 0, "Prometheus was away");

    // Stopped before it has finished starting.
    let mut config = node.stop();
    config.args = good;
    let log = config.log().len();
    let node = config.start();
    eventually("the node to begin", TIMEOUT, || async {
        let output = node.config.log_since(log);
        if output.contains("watchkeep starts") { Ok(()) } else { Err(output) }
    })
    .await;
    let config = stop(node).await;
    assert_eq!(running(&home).concat(), NO_PIDS, "left by an early stop");

    let node = config.start();
    all_ready(&node, &token).await;
    stop(node).await;
    assert_eq!(running(&home).concat(), NO_PIDS, "left by a stop");
}

async fn all_ready(node: &Node, token: &str) {
    eventually("all programs to be ready", TIMEOUT, || async {
        let (_, status) = node.call(token, "GET", "/api/v1/status", Value::Null).await?;
        let components = status["components"].as_array().ok_or_else(|| status.to_string())?;
        let ready = components.iter().filter(|component| component["state"] == "ready").count();
        if ready == PROGRAMS.len() { Ok(()) } else { Err(format!("{components:?}")) }
    })
    .await;
}

/// Polls until `stop_flag` is set, and counts how often Prometheus was not ready.
async fn unready(data: std::path::PathBuf, stop_flag: Arc<AtomicBool>) -> usize {
    let http = crate::harness::http().timeout(TIMEOUT);
    let (http, url) = (http.build().unwrap(), format!("http://{FIRST_NODE}:9090/-/ready"));
    let mut failed = 0;
    while !stop_flag.load(Ordering::SeqCst) {
        let response = program_get(&http, &data, &url).send().await;
        failed += usize::from(!response.is_ok_and(|response| response.status().is_success()));
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    failed
}
