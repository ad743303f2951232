//! Runs one node as a child process, with a configuration that the test chooses, and keeps its log.

use super::{
    bundle, nodes::await_end, processes::end_with_the_test, program, service, unpacked,
    wait::eventually,
};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    ffi::OsString,
    fs,
    os::unix::fs::{PermissionsExt as _, symlink},
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    time::{Duration, Instant},
};
use watchkeep_base::timings::{self, Timings};
use watchkeep_demo::api::Api;

/// The default timeout of a wait. Starts, elections and rollouts take up to a minute on two busy cores, and so does
/// the resending of an alert by Prometheus. A wait for a longer timer of the product has its own limit.
pub const TIMEOUT: Duration = Duration::from_secs(120);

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
    /// Timers that are shorter than the real ones, as `Timings::parse` reads them.
    pub timings: &'static str,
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
            public: "tls = \"off\"\n".into(),
            args: Vec::new(),
            command: vec![program().into()],
            timings: "",
        }
    }

    /// The node runs the real programs, which it finds unpacked.
    pub fn add_unpacked_programs(&mut self) {
        unpacked::provide(&bundle(), &self.data());
        self.add_programs();
    }

    /// Puts one more bundle into the node's data directory, with its programs already unpacked.
    pub fn add_unpacked(&self, bundle: &Path) {
        unpacked::provide(bundle, &self.data());
        symlink(bundle, self.data().join(bundle.file_name().unwrap())).unwrap();
    }

    /// The node runs the real programs, which it has to unpack.
    pub fn add_programs(&mut self) {
        self.args = vec!["--bundle".into(), bundle().into(), "--allow-unsigned".into()];
    }

    /// Three nodes of one cluster, on NET.1 to NET.3, that share a token file.
    pub fn three(dir: &Path, net: &str) -> [Self; 3] {
        let token = formation_token(dir, "token");
        let all: Vec<String> = (1..=3).map(|n| format!("\"{net}.{n}\"")).collect();
        [1, 2, 3].map(|n| {
            let mut config = Self::new(&dir.join(format!("n{n}")), &format!("{net}.{n}"));
            config.conf = format!("cluster = [{}]\ntoken_file = {token:?}\n", all.join(", "));
            config
        })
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
        Timings::parse(self.timings).unwrap();
        let conf = format!(
            "data_dir = {:?}\nkey_file = {:?}\nlisten = {own:?}\nadvertise = {own:?}\n{}\n\
             [public]\n{}",
            self.data(),
            self.home.join("secret.key"),
            self.conf,
            self.public,
            own = self.address,
        );
        fs::write(self.home.join("watchkeep.toml"), conf).unwrap();
        let log = fs::File::options().create(true).append(true).open(self.home.join("log"));
        let log = log.unwrap();
        let child = service(&self.command[0])
            .args(&self.command[1..])
            .args(["up", "--conf"])
            .arg(self.home.join("watchkeep.toml"))
            .args(&self.args)
            .envs((!self.timings.is_empty()).then_some((timings::VARIABLE, self.timings)))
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
    let file = dir.join(name);
    fs::write(&file, token.stdout).unwrap();
    fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).unwrap();
    file
}

/// An admin token, once one of the nodes has formed the cluster.
pub async fn admin_token(nodes: &[&Node]) -> String {
    eventually("the first account", TIMEOUT, || async {
        let password = |node: &&Node| {
            let file = node.config.data().join("initial-admin-password");
            Some((fs::read_to_string(file).ok()?, node.config.url()))
        };
        let (password, url) = nodes.iter().find_map(password).ok_or("no password")?;
        let api = Api::new(&url).map_err(|error| error.to_string())?;
        let token = api.make_token("admin", password.trim(), "test").await;
        token.map_err(|error| error.to_string())
    })
    .await
}

/// Error codes: no leader was found in time, or the node has not found its cluster.
const NO_LEADER_CODES: [&str; 2] = ["WK-2030", "WK-2031"];

/// Repeats a request while it fails with one of [`NO_LEADER_CODES`], for a minute at most.
pub async fn retry_without_leader<F>(send: impl Fn() -> F) -> Result<(u16, Value), String>
where
    F: Future<Output = Result<(u16, Value), String>>,
{
    let deadline = Instant::now() + Duration::from_secs(60);
    loop {
        let (status, response) = send().await?;
        let has_no_leader =
            response["code"].as_str().is_some_and(|code| NO_LEADER_CODES.contains(&code));
        if !has_no_leader || Instant::now() >= deadline {
            return Ok((status, response));
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

impl Node {
    pub fn pid(&self) -> Pid {
        Pid::from_raw(i32::try_from(self.child.id()).unwrap()).unwrap()
    }

    /// Deletes the rule group that the first monitor of a pack brings, as soon as it is there.
    pub async fn delete_alerts_of_pack(&self, token: &str, pack: &str) {
        let path = format!("/api/v1/rule-groups/{pack}");
        eventually(&path, TIMEOUT, || async {
            match self.call(token, "GET", &path, Value::Null).await? {
                (200, _) => Ok(()),
                (status, response) => Err(format!("{status} {response}")),
            }
        })
        .await;
        // If the request was retried for lack of a leader, the group may be deleted already.
        let (status, response) = self.call(token, "DELETE", &path, Value::Null).await.unwrap();
        assert!(matches!(status, 200..=299 | 404), "{status} {response}");
    }

    /// Sends an authenticated request, and returns status and body. Retries for a minute while there is no leader,
    /// since an election can be slow on a busy machine.
    pub async fn call(
        &self,
        token: &str,
        method: &str,
        path: &str,
        body: Value,
    ) -> Result<(u16, Value), String> {
        retry_without_leader(|| self.call_once(token, method, path, &body)).await
    }

    /// Like [`Node::call`] without retries, for clusters that cannot elect a leader.
    pub async fn call_once(
        &self,
        token: &str,
        method: &str,
        path: &str,
        body: &Value,
    ) -> Result<(u16, Value), String> {
        let client = crate::harness::http().timeout(Duration::from_secs(60));
        let client = client.build().unwrap();
        let url = format!("{}{path}", self.config.url());
        let mut request = client.request(method.parse().unwrap(), url).bearer_auth(token);
        if !body.is_null() {
            request = request.json(body);
        }
        let response = request.send().await.map_err(|error| error.to_string())?;
        let status = response.status().as_u16();
        let text = response.text().await.map_err(|error| error.to_string())?;
        Ok((status, serde_json::from_str(&text).unwrap_or(Value::String(text))))
    }

    /// Declares an object: `projects/shop`.
    pub async fn put(&self, token: &str, name: &str, spec: Value) {
        let (path, body) = (format!("/api/v1/{name}"), json!({ "spec": spec }));
        eventually(&path, TIMEOUT, || async {
            let (status, response) = self.call(token, "PUT", &path, body.clone()).await?;
            assert!(status < 300 || status == 503, "{path}: {status} {response}");
            if status < 300 { Ok(()) } else { Err(response.to_string()) }
        })
        .await;
    }

    /// Faults with this code in the status that this node shows.
    pub async fn faults(&self, token: &str, code: &str) -> Result<Vec<Value>, String> {
        let (_, status) = self.call(token, "GET", "/api/v1/status", Value::Null).await?;
        let faults = status["faults"].as_array().ok_or_else(|| status.to_string())?;
        Ok(faults.iter().filter(|fault| fault["code"] == code).cloned().collect())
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
