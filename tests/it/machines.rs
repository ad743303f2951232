//! Three machines in their own network namespaces, for tests that cut them off. Each has one link to the others and
//! one to the outside.

use crate::harness::node::TIMEOUT;
use crate::{
    chaos::net::{Interconnect, N_NODES, Net},
    harness::{
        needs,
        node::formation_token,
        nodes::{end_all, end_leftovers},
        program, service,
        wait::eventually,
    },
};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    fs,
    net::IpAddr,
    os::unix::fs::PermissionsExt as _,
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};
use tempfile::TempDir;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_demo::api::Api;

pub const N_MACHINES: usize = N_NODES;

pub struct Machines {
    // Dropped in this order: processes first, then their cables, then their files.
    children: Vec<Child>,
    net: Net,
    dir: TempDir,
    token: String,
    http: reqwest::Client,
}

impl Machines {
    /// Starts the three nodes, with the programs of `bundle`.
    pub async fn start(bundle: Option<PathBuf>) -> Self {
        needs::namespaces();
        let net = Net::new(Interconnect::Bridge).unwrap();
        let dir = tempfile::tempdir().unwrap();
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
        let token_file = formation_token(dir.path(), "token");
        let all: Vec<String> =
            (0..N_MACHINES).map(|n| format!("{:?}", net.peer_address(n))).collect();
        let http = crate::harness::http().timeout(Duration::from_secs(10));
        let http = http.connect_timeout(Duration::from_secs(2)).build().unwrap();
        let programs = bundle.map_or_else(String::new, |file| format!("file = {file:?}\n"));
        let token = String::new();
        let mut machines = Self { children: Vec::new(), net, dir, token, http };
        for n in 0..N_MACHINES {
            let home = machines.home(n);
            fs::create_dir_all(&home).unwrap();
            let conf = format!(
                "data_dir = {:?}\nkey_file = {:?}\nlisten = \"0.0.0.0\"\nadvertise = {:?}\n\
                 cluster = [{}]\ntoken_file = {token_file:?}\n[public]\ntls = \"off\"\n\
                 [bundle]\nallow_unsigned = true\n{programs}",
                home.join("data"),
                home.join("secret.key"),
                machines.net.peer_address(n),
                all.join(", "),
            );
            fs::write(home.join("watchkeep.toml"), conf).unwrap();
            let child = machines.run(n);
            machines.children.push(child);
        }
        machines.token = machines.first_token().await;
        machines
    }

    fn home(&self, n: usize) -> PathBuf {
        self.dir.path().join(format!("n{}", n + 1))
    }

    /// Where an upgrade puts the program.
    fn installed(&self, n: usize) -> PathBuf {
        self.home(n).join("watchkeep")
    }

    fn run(&self, n: usize) -> Child {
        let home = self.home(n);
        let installed = self.installed(n);
        let log = fs::File::options().create(true).append(true).open(home.join("log")).unwrap();
        service("nsenter")
            .arg(format!("--net={}", self.net.namespace_file(n).display()))
            .arg("--")
            .arg(if installed.exists() { installed } else { program() })
            .args(["up", "--conf"])
            .arg(home.join("watchkeep.toml"))
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap()
    }

    async fn first_token(&self) -> String {
        eventually("the first account", TIMEOUT, || async {
            let password = |n| {
                let file = self.home(n).join("data/initial-admin-password");
                Some((fs::read_to_string(file).ok()?, self.url(n)))
            };
            let (password, url) = (0..N_MACHINES).find_map(password).ok_or("no password")?;
            let api = Api::new(&url).map_err(|error| error.to_string())?;
            let token = api.make_token("admin", password.trim(), "test").await;
            token.map_err(|error| error.to_string())
        })
        .await
    }

    /// The address of the test process, as the machines reach it.
    pub fn outside(&self) -> IpAddr {
        self.net.outside_address().parse().unwrap()
    }

    /// The admin token and the nodes' URLs, for requests that run while the machines are borrowed mutably.
    pub fn endpoints(&self) -> (String, [String; N_MACHINES]) {
        (self.token.clone(), std::array::from_fn(|n| self.url(n)))
    }

    fn url(&self, n: usize) -> String {
        format!("http://{}:8420", self.net.client_address(n))
    }

    pub async fn call(
        &self,
        n: usize,
        method: &str,
        path: &str,
        body: Value,
    ) -> Result<Value, String> {
        let url = format!("{}{path}", self.url(n));
        let request = self.http.request(method.parse().unwrap(), &url).bearer_auth(&self.token);
        let request = if body.is_null() { request } else { request.json(&body) };
        let response = request.send().await.map_err(|error| error.to_string())?;
        let status = response.status();
        let text = response.text().await.map_err(|error| error.to_string())?;
        if !status.is_success() {
            return Err(format!("{method} {url}: {status} {text}"));
        }
        Ok(serde_json::from_str(&text).unwrap_or(Value::String(text)))
    }

    pub async fn put(&self, plural: &str, kind: &str, name: &str, spec: Value) {
        let body = json!({"kind": kind, "name": name, "spec": spec});
        let path = format!("/api/v1/{plural}/{name}");
        eventually("an object to be taken", TIMEOUT, || async {
            self.call(0, "PUT", &path, body.clone()).await.map(drop)
        })
        .await;
    }

    /// Whether each of the two Prometheus has series of this name.
    pub async fn both_read(&self, series: &str) -> Result<(), String> {
        let mut readers = Vec::new();
        for n in (0..N_MACHINES).filter(|n| self.has_prometheus(*n)) {
            // A node queries its own replica first.
            let path = format!("/prometheus/api/v1/query?query={series}");
            let response = self.call(n, "GET", &path, Value::Null).await?;
            if response["data"]["result"].as_array().is_some_and(|all| !all.is_empty()) {
                readers.push(n);
            }
        }
        if readers.len() == 2 { Ok(()) } else { Err(format!("{readers:?} read {series}")) }
    }

    /// One of the two that have a Prometheus.
    pub fn with_prometheus(&self) -> usize {
        (0..N_MACHINES).find(|n| self.has_prometheus(*n)).expect("a Prometheus runs")
    }

    fn has_prometheus(&self, n: usize) -> bool {
        let home = self.home(n).display().to_string();
        fs::read_dir("/proc").unwrap().flatten().any(|entry| {
            let line = fs::read(entry.path().join("cmdline")).unwrap_or_default();
            let line = String::from_utf8_lossy(&line);
            let exe = line.split('\0').next().and_then(|exe| exe.rsplit('/').next());
            exe.is_some_and(|exe| exe.contains("prometheus")) && line.contains(&home)
        })
    }

    /// Disconnects both links of a machine for `span`.
    pub async fn cut_off(&self, n: usize, span: Duration) {
        self.without(n, tokio::time::sleep(span)).await;
    }

    /// Runs `work` while both links of a machine are disconnected.
    pub async fn without(&self, n: usize, work: impl Future<Output = ()>) {
        println!("{} machine {n} is cut off", clock());
        self.net.plug(n, false);
        self.net.plug_outside(n, false);
        work.await;
        println!("{} machine {n} is back", clock());
        self.net.plug(n, true);
        self.net.plug_outside(n, true);
    }

    /// `kill -9` of a control plane, which starts again after a while; its programs run on.
    pub async fn kill(&mut self, n: usize, span: Duration) {
        println!("{} control plane {n} is dead for {span:?}", clock());
        self.children[n].kill().unwrap();
        self.children[n].wait().unwrap();
        tokio::time::sleep(span).await;
        self.children[n] = self.run(n);
    }

    /// Restarts the control plane gracefully, as `systemctl restart` does. Its programs run on.
    pub async fn restart(&mut self, n: usize) {
        println!("{} control plane {n} is restarted", clock());
        let child = &mut self.children[n];
        let pid = Pid::from_raw(i32::try_from(child.id()).unwrap()).unwrap();
        kill_process(pid, Signal::USR2).unwrap();
        eventually("the control plane to end", TIMEOUT, || {
            let ended = child.try_wait().unwrap().ok_or_else(|| "it runs".to_owned());
            async { ended }
        })
        .await;
        self.children[n] = self.run(n);
    }

    /// The file of the program is replaced, and the service restarted.
    pub async fn upgrade(&mut self, n: usize) {
        let installed = self.installed(n);
        let new = installed.with_extension("new");
        // Uses `cp`: a file that this process has written may be "text file busy" for a moment.
        let copied = Command::new("cp").arg(program()).arg(&new).status().unwrap();
        assert!(copied.success(), "{copied}");
        fs::rename(&new, &installed).unwrap();
        self.restart(n).await;
    }

    /// A machine is lost for good, with its programs and its disk. A new one with the same command line takes its
    /// place.
    pub async fn replace(&mut self, n: usize) {
        println!("{} machine {n} is replaced", clock());
        let peer = self.net.peer_address(n);
        let data = self.home(n).join("data");
        let old = self.member(n, &peer).await.unwrap()["id"].clone();
        self.children[n].kill().unwrap();
        self.children[n].wait().unwrap();
        end_leftovers(&self.home(n));
        eventually("its disk to be empty", TIMEOUT, || async {
            fs::remove_dir_all(&data).map_err(|error| error.to_string())
        })
        .await;
        self.children[n] = self.run(n);
        eventually("another one to vote in its place", TIMEOUT, || async {
            let member = self.member(n, &peer).await?;
            let is_settled = member["voter"] == true && member["state"] == "settled";
            if member["id"] != old && is_settled { Ok(()) } else { Err(member.to_string()) }
        })
        .await;
    }

    /// The member at this address of machine `n`, as the next machine sees it.
    async fn member(&self, n: usize, address: &str) -> Result<Value, String> {
        let list = self.call((n + 1) % N_MACHINES, "GET", "/api/v1/members", Value::Null).await?;
        let members = list["items"].as_array().into_iter().flatten();
        let at_address: Vec<&Value> =
            members.filter(|member| member["address"] == address).collect();
        match at_address[..] {
            [one] => Ok(one.clone()),
            _ => Err(list.to_string()),
        }
    }

    /// The index of the leader.
    pub async fn leader(&self) -> usize {
        eventually("a leader", TIMEOUT, || async {
            let status = self.call(0, "GET", "/api/v1/status", Value::Null).await?;
            let leads = |line: &&Value| line["id"] == status["cluster"]["leader"];
            let line = status["nodes"].as_array().and_then(|nodes| nodes.iter().find(leads));
            let address = line.and_then(|line| line["address"].as_str());
            let index = (0..N_MACHINES).find(|n| address == Some(&self.net.peer_address(*n)));
            index.ok_or_else(|| status.to_string())
        })
        .await
    }

    /// Waits until all have the same leader.
    pub async fn agree(&self) {
        eventually("the machines to agree", TIMEOUT, || async {
            let mut leaders = Vec::new();
            for n in 0..N_MACHINES {
                let path = "/api/v1/status?consistency=strong";
                let status = self.call(n, "GET", path, Value::Null).await?;
                leaders.push(status["cluster"]["leader"].clone());
            }
            let same = !leaders[0].is_null() && leaders.iter().all(|leader| *leader == leaders[0]);
            if same { Ok(()) } else { Err(format!("{leaders:?}")) }
        })
        .await;
    }
}

/// Seconds within the current hour, as the ledger of `alert_states` prints them.
fn clock() -> String {
    format!("{:.1}", (now_unix_ms() % 3_600_000) as f64 / 1_000.0)
}

impl Drop for Machines {
    fn drop(&mut self) {
        end_all(&mut self.children);
        end_leftovers(self.dir.path());
        if std::thread::panicking() {
            let kept = std::env::temp_dir().join(format!("watchkeep-story-{}", std::process::id()));
            for n in 0..N_MACHINES {
                let _ = fs::create_dir_all(&kept);
                let _ = fs::copy(self.home(n).join("log"), kept.join(format!("n{}.log", n + 1)));
            }
            eprintln!("the machines' logs are in {}", kept.display());
        }
    }
}
