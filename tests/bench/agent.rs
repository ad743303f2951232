//! The memory and processor time of a real agent in its steady state: its node_exporter is scraped, and it waits for
//! changes.

use super::{
    harness::{
        node::{Node, NodeConfig, TIMEOUT, admin_token},
        nodes::{await_end, end_leftovers, log_tail, resident},
        program,
        wait::eventually,
    },
    hosts::processor,
    print,
};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

const ADDRESS: &str = "127.0.2.1";
/// Long enough for the memory used at start-up to be released.
const SETTLE: Duration = Duration::from_secs(30);
const IDLE: Duration = Duration::from_secs(60);
const PROCESSES: usize = 500;
const CHECKS: usize = 20;
/// Gives the agent an `/etc` of its own, with the files of the checks.
const WITH_CHECKS: &str = r#"set -e
mkdir upper work; : >app.log
mount -t overlay none -o lowerdir=/etc,upperdir=upper,workdir=work /etc
mkdir -p /etc/watchkeep/checks; cd /etc/watchkeep/checks
for n in 0 1; do printf 'log = "%s"\npattern = "OutOfMemory|FATAL"\n' "$OLDPWD/app.log" >c$n.toml; done
for n in $(seq 2 19); do echo 'command = ["/bin/echo", "OK | used=5MB;8;9"]' >c$n.toml; done
exec "$0" "$@""#;

pub async fn agent() {
    let dir = tempfile::tempdir().unwrap();
    fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
    let mut config = NodeConfig::new(&dir.path().join("n1"), ADDRESS);
    config.add_programs();
    let node = config.start();
    let admin = admin_token(&[&node]).await;
    let agent = Agent::start(dir.path(), &node);
    eventually("the host to be scraped", 2 * TIMEOUT, || async {
        let query =
            "/prometheus/api/v1/query?query=up{job=\"node_exporter\",instance=\"bench\"}==1";
        let (_, response) = node.call(&admin, "GET", query, Value::Null).await?;
        let found = response["data"]["result"].as_array().is_some_and(|found| !found.is_empty());
        if found {
            Ok(())
        } else {
            Err(format!("{response}; the agent says:\n{}", agent.last_log_lines()))
        }
    })
    .await;
    measure(agent.child.id(), "idle, scraped every 15 s").await;
    // They end when their input is closed.
    let idle = || Command::new("cat").stdin(Stdio::piped()).spawn().unwrap();
    let others: Vec<Child> = (0..PROCESSES).map(|_| idle()).collect();
    measure(agent.child.id(), "beside 500 more processes").await;
    others.into_iter().for_each(|mut it| _ = it.wait().unwrap());
    for n in 0..CHECKS {
        let spec = json!({"program": "agent_check", "hosts": ["bench"], "parameters": {"check": format!("c{n}")}});
        node.put(&admin, &format!("exporters/c{n}"), spec).await;
    }
    eventually("the checks to be up", TIMEOUT, || async {
        let query = "/prometheus/api/v1/query?query=sum(watchkeep_check_up)";
        let (_, response) = node.call(&admin, "GET", query, Value::Null).await?;
        let is_all = response["data"]["result"][0]["value"][1] == CHECKS.to_string().as_str();
        if is_all { Ok(()) } else { Err(response.to_string()) }
    })
    .await;
    measure(agent.child.id(), "with 18 plugins and 2 logs").await;
}

async fn measure(pid: u32, what: &str) {
    tokio::time::sleep(SETTLE).await;
    let began = Instant::now();
    let spent = processor(pid);
    tokio::time::sleep(IDLE).await;
    let spent = processor(pid) - spent;
    print(json!({
        "figure": "agent", "what": what, "resident_bytes": resident(pid),
        "private_bytes": private_memory(pid),
        "processor_percent": spent.as_secs_f64() / began.elapsed().as_secs_f64() * 100.0,
    }));
}

/// Without the pages of the binary, which the kernel can drop.
fn private_memory(pid: u32) -> u64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("RssAnon:")).unwrap();
    line.split_whitespace().next().unwrap().parse::<u64>().unwrap() * 1024
}

struct Agent {
    child: Child,
    data_dir: PathBuf,
    log: PathBuf,
}

impl Agent {
    fn start(dir: &Path, node: &Node) -> Self {
        let output = Command::new(program())
            .args(["token", "new", "--role", "host", "--data-dir"])
            .arg(node.config.data())
            .output()
            .unwrap();
        assert!(output.status.success(), "{output:?}");
        let token = dir.join("host.token");
        fs::write(&token, output.stdout).unwrap();
        fs::set_permissions(&token, fs::Permissions::from_mode(0o600)).unwrap();
        let data_dir = dir.join("agent");
        let log_file = dir.join("agent.log");
        let log = fs::File::create(&log_file).unwrap();
        let child = Command::new("unshare")
            .args(["--mount", "sh", "-c", WITH_CHECKS])
            .arg(program())
            .current_dir(dir)
            .args(["agent", "--server", ADDRESS, "--listen", "127.0.2.9", "--name", "bench"])
            .arg("--token-file")
            .arg(token)
            .arg("--data-dir")
            .arg(&data_dir)
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn();
        Self { child: child.unwrap(), data_dir, log: log_file }
    }

    fn last_log_lines(&self) -> String {
        log_tail(&fs::read_to_string(&self.log).unwrap_or_default())
    }
}

impl Drop for Agent {
    fn drop(&mut self) {
        if let Ok(None) = self.child.try_wait() {
            let pid = i32::try_from(self.child.id()).ok().and_then(Pid::from_raw).unwrap();
            let _ = kill_process(pid, Signal::TERM);
            await_end(&mut self.child);
        }
        // Its exporters may outlive it.
        end_leftovers(&self.data_dir);
    }
}
