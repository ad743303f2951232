//! Runs a cluster of plain nodes without programs, for benchmarks that measure the start itself.

use super::{
    home,
    network::NET,
    node::{TIMEOUT, formation_token},
    processes::end_with_the_test,
    program, service,
    wait::eventually,
};
use rustix::process::{Pid, Signal, kill_process};
use std::{
    fs,
    path::Path,
    process::{Child, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use watchkeep_demo::api::Api;

/// How much of a node's log is printed after a failure.
const LAST_LINES: usize = 60;

pub struct Nodes {
    children: Vec<Child>,
    dir: TempDir,
    pub http: reqwest::Client,
}

impl Nodes {
    pub fn start(n_nodes: u8) -> Self {
        let dir = home();
        end_with_the_test(dir.path());
        formation_token(dir.path(), "token");
        let all: Vec<String> = (1..=n_nodes).map(|n| format!("{NET}.{n}")).collect();
        let children = (1..=n_nodes).map(|n| start_one(dir.path(), n, &all)).collect();
        let http = crate::harness::http().timeout(TIMEOUT).build().unwrap();
        Self { children, dir, http }
    }

    pub fn dir(&self) -> &Path {
        self.dir.path()
    }

    pub fn url(&self, n: usize) -> String {
        format!("http://{NET}.{}:8420", n + 1)
    }

    /// Waits until a node is healthy. It polls faster than [`eventually`], because benchmarks measure this wait.
    pub async fn healthy(&self, n: usize) {
        let url = format!("{}/-/healthy", self.url(n));
        let began = Instant::now();
        loop {
            let response = self.http.get(&url).send().await;
            if response.as_ref().is_ok_and(|response| response.status().is_success()) {
                return;
            }
            assert!(began.elapsed() < TIMEOUT, "{url} is not healthy: {response:?}");
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    }

    /// Waits until a write is acknowledged; returns an admin token.
    pub async fn first_write(&self) -> String {
        eventually("the first accepted write", TIMEOUT, || async {
            let password = (1..=self.children.len())
                .find_map(|n| {
                    fs::read_to_string(
                        self.dir.path().join(format!("n{n}/data/initial-admin-password")),
                    )
                    .ok()
                })
                .ok_or("no password yet")?;
            let api = Api::new(&self.url(0)).map_err(|error| error.to_string())?;
            api.make_token("admin", password.trim(), "bench")
                .await
                .map_err(|error| error.to_string())
        })
        .await
    }

    /// `kill -9` of one control plane; its programs run on.
    pub fn kill(&mut self, n: usize) {
        self.children[n].kill().unwrap();
        self.children[n].wait().unwrap();
    }

    /// Restarts a control plane with the same command line.
    pub fn start_again(&mut self, n: usize) {
        self.children[n] = run(&self.dir.path().join(format!("n{}", n + 1)));
    }

    pub fn pid(&self, n: usize) -> u32 {
        self.children[n].id()
    }

    pub fn resident_bytes(&self, n: usize) -> u64 {
        resident(self.pid(n))
    }
}

fn start_one(dir: &Path, n: u8, all: &[String]) -> Child {
    let home = dir.join(format!("n{n}"));
    fs::create_dir_all(&home).unwrap();
    let seeds: Vec<String> = all.iter().map(|seed| format!("{seed:?}")).collect();
    let membership = if all.len() > 1 {
        format!("cluster = [{}]\ntoken_file = {:?}\n", seeds.join(", "), dir.join("token"))
    } else {
        String::new()
    };
    let conf = format!(
        "data_dir = {:?}\nkey_file = {:?}\nlisten = {own:?}\nadvertise = {own:?}\n\
         {membership}[public]\ntls = \"off\"\n[bundle]\nallow_unsigned = true\n",
        home.join("data"),
        home.join("secret.key"),
        own = all[usize::from(n) - 1],
    );
    fs::write(home.join("watchkeep.toml"), conf).unwrap();
    run(&home)
}

fn run(home: &Path) -> Child {
    let log = fs::File::options().create(true).append(true).open(home.join("log")).unwrap();
    service(program())
        .args(["up", "--conf"])
        .arg(home.join("watchkeep.toml"))
        .stdin(Stdio::null())
        .stdout(log.try_clone().unwrap())
        .stderr(log)
        .spawn()
        .unwrap()
}

/// Resident memory of a process, in bytes.
pub fn resident(pid: u32) -> u64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let line = status.lines().find(|line| line.starts_with("VmRSS:")).unwrap();
    line.split_whitespace().nth(1).unwrap().parse::<u64>().unwrap() * 1024
}

impl Drop for Nodes {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for n in 1..=self.children.len() {
                let log = fs::read_to_string(self.dir.path().join(format!("n{n}/log")));
                eprintln!(
                    "--- end of the log of node {n} ---\n{}",
                    log_tail(&log.unwrap_or_default())
                );
            }
        }
        end_all(&mut self.children);
        end_leftovers(self.dir.path());
    }
}

/// Sends SIGTERM to all children and waits for them. Those already reaped are skipped, since their process ids may
/// have been reused.
pub fn end_all(children: &mut [Child]) {
    for child in &mut *children {
        if let Ok(None) = child.try_wait() {
            let pid = Pid::from_raw(i32::try_from(child.id()).unwrap()).unwrap();
            let _ = kill_process(pid, Signal::TERM);
        }
    }
    children.iter_mut().for_each(await_end);
}

/// Waits for a child that was sent SIGTERM, and kills it after the timeout.
pub fn await_end(child: &mut Child) {
    let began = Instant::now();
    while let Ok(None) = child.try_wait() {
        if began.elapsed() > TIMEOUT {
            eprintln!("process {} has not ended after {TIMEOUT:?}, and is killed", child.id());
            let _ = child.kill();
            let _ = child.wait();
            return;
        }
        sleep(Duration::from_millis(10));
    }
}

/// The last lines of a log.
pub fn log_tail(log: &str) -> String {
    let lines: Vec<&str> = log.lines().collect();
    lines[lines.len().saturating_sub(LAST_LINES)..].join("\n")
}

/// Kills the processes that run from `dir`: the programs of a killed node would otherwise run on.
pub fn end_leftovers(dir: &Path) {
    let dir = dir.display().to_string();
    for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
        let Some(pid) = entry.file_name().to_str().and_then(|name| name.parse().ok()) else {
            continue;
        };
        let line = fs::read(entry.path().join("cmdline")).unwrap_or_default();
        if String::from_utf8_lossy(&line).contains(&dir)
            && let Some(pid) = Pid::from_raw(pid)
        {
            let _ = kill_process(pid, Signal::KILL);
        }
    }
}
