//! Runs one node as a child process, with a configuration that the test chooses, and keeps its log.

use super::{
    bundle, client::Client, kernel::Kernel, network::NET, nodes::await_end,
    processes::end_with_the_test, program, program_get, service, shared_http, unpacked,
    wait::eventually, write_private,
};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use std::{
    ffi::OsString,
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Output, Stdio},
    time::Duration,
};
use watchkeep_base::timings::{self, Timings};
use watchkeep_demo::api::Api;

/// The default timeout of a wait. Starts, elections and rollouts take up to a minute on two busy cores, and so does
/// the resending of an alert by Prometheus. A wait for a longer timer of the product has its own limit.
pub const TIMEOUT: Duration = Duration::from_secs(120);
/// A line of the conf file, for tests that wait for many elections.
pub const FAST_ELECTIONS: &str = "profile = \"fast\"\n";
const WITHOUT_TLS: &str = "tls = \"off\"\n";

/// How to start a node. It can be used again for a restart.
#[derive(Clone)]
pub struct NodeConfig {
    /// Holds conf, key, data and log of this node.
    pub home: PathBuf,
    /// Its own address.
    pub address: String,
    /// More lines of the conf file, before its tables.
    pub conf: String,
    /// Lines of `[public]`.
    pub public: String,
    /// More arguments of `up`.
    pub args: Vec<OsString>,
    /// The program under test, or a wrapper command that runs it.
    pub command: Vec<OsString>,
    pub kernel: Option<Kernel>,
    /// Timers that are shorter than the real ones, as `Timings::parse` reads them.
    pub timings: String,
    /// The programs that it does not run, although it has them.
    pub off: Vec<&'static str>,
}

pub struct Node {
    pub config: NodeConfig,
    child: Child,
}

impl NodeConfig {
    pub fn new(home: &Path, address: &str) -> Self {
        fs::create_dir_all(home).unwrap();
        fs::set_permissions(home, fs::Permissions::from_mode(0o755)).unwrap();
        end_with_the_test(home);
        Self {
            home: home.to_owned(),
            address: address.to_owned(),
            conf: String::new(),
            public: WITHOUT_TLS.into(),
            args: Vec::new(),
            command: vec![program().into()],
            kernel: None,
            timings: String::new(),
            off: Vec::new(),
        }
    }

    /// The node runs the real programs, which it finds unpacked.
    pub fn add_unpacked_programs(&mut self) {
        unpacked::provide(&bundle(), &self.data());
        self.add_programs();
    }

    /// The node runs the real programs, which it has to unpack.
    pub fn add_programs(&mut self) {
        self.args = vec!["--bundle".into(), bundle().into(), "--allow-unsigned".into()];
    }

    /// The nodes of one cluster, on `net`.1 and up. Several share a token file.
    pub fn cluster(dir: &Path, net: &str, n_nodes: usize) -> Vec<Self> {
        let all: Vec<String> = (1..=n_nodes).map(|n| format!("{net}.{n}")).collect();
        let conf = match n_nodes {
            1 => String::new(),
            _ => format!("cluster = {all:?}\ntoken_file = {:?}\n", formation_token(dir, "token")),
        };
        let node = |n: usize| Self {
            conf: conf.clone(),
            ..Self::new(&dir.join(format!("n{}", n + 1)), &all[n])
        };
        (0..n_nodes).map(node).collect()
    }

    pub fn three(dir: &Path) -> [Self; 3] {
        let all = Self::cluster(dir, NET, 3);
        std::array::from_fn(|n| all[n].clone())
    }

    /// Runs `watchkeep ARGS` over the node's own socket.
    pub fn run(&self, args: &[&str]) -> Output {
        Command::new(program()).args(args).arg("--data-dir").arg(self.data()).output().unwrap()
    }

    /// The standard output of a command that succeeds, or all output of one that fails.
    pub fn cli(&self, args: &[&str]) -> Result<String, String> {
        let output = self.run(args);
        let [stdout, stderr] =
            [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it).into_owned());
        if output.status.success() { Ok(stdout) } else { Err(stdout + &stderr) }
    }

    /// A `GET` straight to one of the node's programs.
    pub async fn program_json(&self, port: u16, path: &str) -> Result<Value, String> {
        let url = format!("http://{}:{port}{path}", self.address);
        let request = program_get(&shared_http(), &self.data(), &url).timeout(TIMEOUT);
        let text = |error: reqwest::Error| error.to_string();
        request.send().await.map_err(text)?.json().await.map_err(text)
    }

    pub fn data(&self) -> PathBuf {
        self.home.join("data")
    }

    pub fn log(&self) -> String {
        fs::read_to_string(self.home.join("log")).unwrap_or_default()
    }

    /// The node's log from byte `start` on.
    pub fn log_since(&self, start: usize) -> String {
        self.log().get(start..).unwrap_or_default().to_owned()
    }

    pub fn url(&self) -> String {
        format!("http://{}:8420", self.address)
    }

    pub fn start(self) -> Node {
        // The node would ignore a mistake.
        Timings::parse(&self.timings).unwrap();
        // The first release does not know this table.
        let components = match self.off.is_empty() {
            true => String::new(),
            false => format!("[components]\noff = {:?}\n", self.off),
        };
        let conf = format!(
            "data_dir = {:?}\nkey_file = {:?}\nlisten = {own:?}\nadvertise = {own:?}\n{}\n\
             {components}[public]\n{}",
            self.data(),
            self.home.join("secret.key"),
            self.conf,
            self.public,
            own = self.address,
        );
        fs::write(self.home.join("watchkeep.toml"), conf).unwrap();
        let log = fs::File::options().create(true).append(true).open(self.home.join("log"));
        let log = log.unwrap();
        let mut command = service(&self.command[0]);
        if let Some(kernel) = self.kernel {
            kernel.impose_on(&mut command);
        }
        let child = command
            .args(&self.command[1..])
            .args(["up", "--conf"])
            .arg(self.home.join("watchkeep.toml"))
            .args(&self.args)
            .envs((!self.timings.is_empty()).then_some((timings::VARIABLE, &self.timings)))
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap();
        Node { config: self, child }
    }
}

/// A token file that only its owner may read.
pub fn formation_token(dir: &Path, name: &str) -> PathBuf {
    let token = Command::new(program()).args(["token", "new", "--formation"]).output().unwrap();
    write_private(&dir.join(name), token.stdout)
}

/// An admin token, once one of the nodes has formed the cluster.
pub async fn admin_token(nodes: &[&Node]) -> String {
    eventually("the first account", TIMEOUT, || async {
        let password =
            nodes.iter().find_map(|node| node.initial_password()).ok_or("no password")?;
        let without_tls = nodes.iter().find(|node| node.config.public.contains(WITHOUT_TLS));
        let api =
            Api::new(&without_tls.unwrap().config.url()).map_err(|error| error.to_string())?;
        let token = api.make_token("admin", password.trim(), "test").await;
        token.map_err(|error| error.to_string())
    })
    .await
}

impl Node {
    pub fn pid(&self) -> Pid {
        Pid::from_raw(i32::try_from(self.child.id()).unwrap()).unwrap()
    }

    pub fn client(&self, token: &str) -> Client {
        Client::new(&self.config.url(), token)
    }

    pub async fn call(
        &self,
        token: &str,
        method: &str,
        path: &str,
        body: Value,
    ) -> Result<(u16, Value), String> {
        self.client(token).call(method, path, body).await
    }

    pub async fn put(&self, token: &str, name: &str, spec: Value) {
        self.client(token).put(name, spec).await;
    }

    pub async fn faults(&self, token: &str, code: &str) -> Result<Vec<Value>, String> {
        self.client(token).faults(code).await
    }

    /// Only the node that formed the cluster has it, possibly on a disk that no other process sees.
    fn initial_password(&self) -> Option<String> {
        let file = self.config.data().join("initial-admin-password");
        let in_own_mounts = format!("/proc/{}/root{}", self.child.id(), file.display());
        fs::read_to_string(file).or_else(|_| fs::read_to_string(in_own_mounts)).ok()
    }

    /// Waits until the node exits by itself.
    pub async fn ended(&mut self) -> ExitStatus {
        let child = &mut self.child;
        let config = &self.config;
        eventually("the node to end by itself", TIMEOUT, || {
            let ended = child.try_wait().unwrap().ok_or_else(|| config.log());
            async { ended }
        })
        .await
    }

    /// Stops the node gracefully and returns its configuration.
    pub fn stop(self) -> NodeConfig {
        self.config.clone()
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        if let Ok(None) = self.child.try_wait() {
            let _ = kill_process(self.pid(), Signal::TERM);
            await_end(&mut self.child);
        }
        if std::thread::panicking() {
            eprintln!("--- log of {} ---\n{}", self.config.address, self.config.log());
        }
    }
}
