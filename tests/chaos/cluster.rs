//! The cluster under test, shared by clients, faults and checkers.

use super::{
    harness::{node::formation_token, wait::eventually},
    nemesis::Kind,
    net::{Interconnect, N_NODES, Net},
    node::{Common, Node},
};
use serde_json::Value;
use std::{
    path::Path,
    sync::{Arc, Mutex, MutexGuard, PoisonError, atomic::AtomicBool, atomic::Ordering},
    time::{Duration, Instant},
};
use tempfile::TempDir;
use watchkeep_demo::api::Api;
use watchkeep_membership::Timeouts;
use watchkeep_store::Profile;

/// The size of the disk that is filled: enough for the node's files, and quick to fill.
const DISK_MEBIBYTES: u32 = 256;
const TIMEOUT: Duration = Duration::from_secs(90);
/// The timeout when a round's last fault replaced a machine, which must first count as dead.
const JOIN_TIMEOUT: Duration = Duration::from_secs(180);
/// How soon a node that exited by itself is restarted, as by an init system.
const RESTART_AFTER: Duration = Duration::from_millis(500);

pub struct Cluster {
    // Dropped in this order: processes first, then their cables, then their files.
    nodes: [Mutex<Node>; N_NODES],
    pub net: Net,
    pub dir: TempDir,
    pub started: Instant,
    pub http: reqwest::Client,
    pub token: Mutex<String>,
    /// A disk is, or was just, full, so its node is allowed to exit.
    pub disk_full: AtomicBool,
    /// Violations since the last round was checked: nodes that exited by themselves, with the reason, and two
    /// Compacts at once.
    pub violations: Mutex<Vec<String>>,
    pub n_excused_ends: Mutex<u32>,
    /// How soon members count as dead or healthy.
    pub timeouts: Timeouts,
    /// The id of a member that was removed or lost its disk, until its machine is a voter again.
    pub swapping: Mutex<Option<String>>,
    /// Faults to come, in this order.
    pub deck: Mutex<Vec<Kind>>,
}

impl Cluster {
    /// Prepares three nodes; none runs yet. The last one has a small disk if `with_disk`.
    pub fn new(
        profile: &str,
        with_disk: bool,
        interconnect: Interconnect,
        bundle: Option<&Path>,
    ) -> Result<Arc<Self>, String> {
        let net = Net::new(interconnect)?;
        let dir = tempfile::tempdir().map_err(|error| error.to_string())?;
        let open = std::os::unix::fs::PermissionsExt::from_mode(0o755);
        std::fs::set_permissions(dir.path(), open).unwrap();
        let token_file = formation_token(dir.path(), "token");
        let common =
            Common { dir: dir.path(), net: &net, token_file: &token_file, profile, bundle };
        let disk = |n| (with_disk && n == N_NODES - 1).then_some(DISK_MEBIBYTES);
        let nodes = std::array::from_fn(|n| Mutex::new(Node::new(&common, n, disk(n))));
        let http = reqwest::Client::builder().no_proxy().connect_timeout(Duration::from_secs(1));
        let http = http.timeout(Duration::from_secs(10)).build().unwrap();
        Ok(Arc::new(Self {
            nodes,
            net,
            dir,
            started: Instant::now(),
            http,
            token: Mutex::default(),
            disk_full: AtomicBool::new(false),
            violations: Mutex::default(),
            n_excused_ends: Mutex::default(),
            timeouts: if profile == "fast" { Profile::Fast } else { Profile::Default }.into(),
            swapping: Mutex::default(),
            deck: Mutex::default(),
        }))
    }

    pub fn node(&self, n: usize) -> MutexGuard<'_, Node> {
        self.nodes[n].lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn url(&self, n: usize) -> String {
        format!("http://{}:8420", self.net.client_address(n))
    }

    pub fn token(&self) -> String {
        self.token.lock().unwrap().clone()
    }

    /// Microseconds since the start.
    pub fn now_us(&self) -> u64 {
        u64::try_from(self.started.elapsed().as_micros()).unwrap()
    }

    /// Waits until the cluster has formed and accepted its first write, an admin token.
    pub async fn first_write(&self) {
        let token = eventually("the first accepted write", TIMEOUT, || async {
            let (n, password) = (0..N_NODES)
                .find_map(|n| Some((n, self.node(n).read("initial-admin-password")?)))
                .ok_or("no password yet")?;
            let api = Api::new(&self.url(n)).map_err(|error| error.to_string())?;
            let token = api.make_token("admin", password.trim(), "chaos").await;
            token.map_err(|error| error.to_string())
        })
        .await;
        *self.token.lock().unwrap() = token;
    }

    /// A `GET` to node `n`, as JSON.
    pub async fn get(&self, n: usize, path: &str) -> Result<Value, String> {
        let url = format!("{}{path}", self.url(n));
        let response = self.http.get(&url).bearer_auth(self.token()).send().await;
        let response = response.map_err(|error| error.to_string())?;
        let status = response.status();
        let value: Value = response.json().await.map_err(|error| error.to_string())?;
        if status.is_success() { Ok(value) } else { Err(format!("{url}: {status} {value}")) }
    }

    /// The leader as the node with the highest term sees it, and that term.
    pub async fn leader(&self) -> Option<(usize, u64)> {
        let mut newest = None;
        for n in 0..N_NODES {
            let result =
                tokio::time::timeout(Duration::from_millis(700), self.get(n, STATUS)).await;
            let Ok(Ok(status)) = result else { continue };
            let term = status["cluster"]["term"].as_u64().unwrap_or(0);
            let leads = |line: &&Value| line["id"] == status["cluster"]["leader"];
            let line = status["nodes"].as_array().and_then(|nodes| nodes.iter().find(leads));
            let address = line.and_then(|line| line["address"].as_str());
            let index = address.and_then(|a| (0..N_NODES).find(|n| self.net.peer_address(*n) == a));
            if let Some(index) = index
                && newest.is_none_or(|(_, newest)| newest < term)
            {
                newest = Some((index, term));
            }
        }
        newest
    }

    /// Acts as the init system: restarts nodes that exited by themselves, and records why.
    pub async fn restart_exited_nodes(self: Arc<Self>) {
        loop {
            tokio::time::sleep(RESTART_AFTER).await;
            for n in 0..N_NODES {
                let mut node = self.node(n);
                let Some(status) = node.ended() else { continue };
                if !node.wanted {
                    continue;
                }
                if node.disk().is_some() && self.disk_full.load(Ordering::SeqCst) {
                    *self.n_excused_ends.lock().unwrap() += 1;
                } else {
                    let log = node.last_log_lines();
                    let message = format!("node {n} ended by itself with {status}: {log}");
                    eprintln!("{message}");
                    self.violations.lock().unwrap().push(message);
                }
                node.start();
            }
        }
    }

    /// Undoes all faults. Returns the term once all three nodes are settled voters, agree on the leader, and serve a
    /// linearizable read.
    pub async fn heal(&self) -> Result<u64, String> {
        self.net.heal();
        for n in 0..N_NODES {
            let mut node = self.node(n);
            node.hold(false);
            if let Some(disk) = node.disk().filter(|disk| disk.path("filler").exists()) {
                disk.free();
            }
            node.start();
        }
        let timeout = if self.is_swapping() { JOIN_TIMEOUT } else { TIMEOUT };
        let deadline = Instant::now() + timeout;
        loop {
            let all = match self.settled().await {
                Ok(_) => self.agreed().await,
                Err(why) => Err(why),
            };
            match all {
                Ok(term) => return Ok(term),
                Err(why) if Instant::now() > deadline => {
                    return Err(format!("not healed after {timeout:?}: {why}"));
                }
                Err(_) => tokio::time::sleep(Duration::from_millis(100)).await,
            }
        }
    }

    async fn agreed(&self) -> Result<u64, String> {
        let mut terms = Vec::new();
        for n in 0..N_NODES {
            let status = self.get(n, "/api/v1/status?consistency=strong").await?;
            terms.push((status["cluster"]["term"].as_u64(), status["cluster"]["leader"].clone()));
        }
        match terms.iter().all(|one| *one == terms[0] && !one.1.is_null()) {
            true => terms[0].0.ok_or("no term".to_owned()),
            false => Err(format!("{terms:?}")),
        }
    }

    /// Kills all nodes, and copies their logs and data into `to`.
    pub fn keep(&self, to: &Path) {
        for n in 0..N_NODES {
            let to = to.join(format!("node-{n}"));
            std::fs::create_dir_all(&to).unwrap();
            let mut node = self.node(n);
            node.kill();
            node.keep(&to);
        }
    }
}

const STATUS: &str = "/api/v1/status";
