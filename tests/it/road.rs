//! One installation goes through every topology and back, with real Thanos: one machine, three, shards, a second
//! site, and an object store. After each step a counter that is scraped every second has no gap in queries, and an
//! alert that fires throughout has been notified once. It takes twenty minutes, and runs with `scripts/test --long`;
//! `join`, `shards`, `regions` and `storage` are the short forms of its steps.

use crate::harness::{
    home, needs,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    program,
    steady::{COUNTER, Steady, check_response_for_gaps, now},
    wait::eventually,
};
use serde_json::{Value, json};
use std::{
    fs,
    os::unix::fs::{PermissionsExt as _, symlink},
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};

const NET: &str = "127.0.69";
/// The timeout of one step. Programs restart one at a time, each getting its state back before the next one goes.
const STEP_TIMEOUT: Duration = Duration::from_mins(5);
/// Thanos Query leaves out up to five seconds where it switches from one Prometheus to another.
const MAX_GAP: f64 = 6.5;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_sample_is_lost_through_every_topology_and_back() {
    let thanos = needs::thanos();
    let dir = home();
    let mut road = Road::begin(dir.path(), &thanos).await;
    road.is_at("single").await;
    road.steady.declare(&road.nodes[0], &road.admin).await;
    road.from = now();
    road.reaches("alerting").await;

    road.two_machines_join().await;
    road.reaches("ha").await;

    road.change_settings(|settings| settings["prometheus"]["shard_overlap"] = "30s".into()).await;
    road.run(&["topology", "go", "sharded"]).unwrap();
    road.has_shards(2).await;
    road.reaches("sharded").await;

    let _region = road.adds_a_region().await;
    road.reaches("federated").await;

    let place = json!({"type": "directory", "directory": dir.path().join("store")});
    road.change_settings(|settings| settings["storage"] = json!({ "place": place })).await;
    road.runs_long_term_storage().await;
    road.reaches("distributed").await;

    road.run(&["region", "remove", "eu"]).unwrap();
    road.run(&["topology", "go", "ha"]).unwrap();
    road.has_shards(1).await;
    road.reaches("distributed").await;

    road.run(&["storage", "remove"]).unwrap_err();
    road.is_at("distributed").await;
    road.run(&["storage", "remove", "--yes"]).unwrap();
    road.reaches("ha").await;
}

struct Road {
    dir: PathBuf,
    nodes: Vec<Node>,
    admin: String,
    steady: Steady,
    began: f64,
    /// From this time on, no sample may be missing.
    from: f64,
}

impl Road {
    /// One machine, which has Thanos for later.
    async fn begin(dir: &Path, thanos: &Path) -> Self {
        let (mut config, began) = (NodeConfig::new(&dir.join("n1"), &format!("{NET}.1")), now());
        config.add_unpacked_programs();
        fs::create_dir_all(config.data()).unwrap();
        symlink(thanos, config.data().join("thanos.wkb")).unwrap();
        let node = config.start();
        let admin = admin_token(&[&node]).await;
        let steady = Steady::serve(format!("{NET}.9").parse().unwrap()).await;
        let (dir, nodes) = (dir.to_owned(), vec![node]);
        Self { dir, nodes, admin, steady, began, from: now() }
    }

    /// `watchkeep ARGS` on the first machine.
    fn run(&self, args: &[&str]) -> Result<String, String> {
        watchkeep(&self.nodes[0], args)
    }

    async fn get(&self, n: usize, path: &str) -> Result<Value, String> {
        match self.nodes[n].call(&self.admin, "GET", path, Value::Null).await? {
            (200, response) => Ok(response),
            (status, response) => Err(format!("{path}: {status} {response}")),
        }
    }

    async fn is_at(&self, topology: &str) {
        eventually(&format!("the cluster to be {topology}"), TIMEOUT, || async {
            let current = self.get(0, "/api/v1/topology").await?["here"].clone();
            if current == topology { Ok(()) } else { Err(current.to_string()) }
        })
        .await;
    }

    /// Waits until the cluster has this topology, and checks that nothing was lost in the change.
    async fn reaches(&self, topology: &str) {
        println!("{topology} after {:.0} s", now() - self.began);
        self.is_at(topology).await;
        self.has_all_programs().await;
        for n in 0..self.nodes.len() {
            eventually(&format!("the whole past, {topology}"), TIMEOUT * 2, || async {
                // What was scraped five seconds ago is visible everywhere by now.
                let until = now() - 5.0;
                let query = format!("{COUNTER}[{:.0}s]", (until - self.from).ceil());
                let path = format!("/prometheus/api/v1/query?query={query}&time={until}");
                check_response_for_gaps(&self.get(n, &path).await?, self.from, until, MAX_GAP)
            })
            .await;
        }
        assert_eq!(self.steady.notifications(), ["firing"], "{topology}: it fired all along");
    }

    /// Waits until every program runs with the current settings, so that no restart is still pending.
    async fn has_all_programs(&self) {
        eventually("all programs to run as the settings say", STEP_TIMEOUT, || async {
            let settings = self.get(0, "/api/v1/settings/default").await?;
            let changed = settings["revision"].as_str().and_then(|it| it.parse::<u64>().ok());
            let status = self.get(0, "/api/v1/status").await?;
            let of = |part: &str| status[part].as_array().cloned().unwrap_or_default();
            let (mut programs, mut configs) = (of("components"), of("configs"));
            programs.retain(|it| it["state"] != "ready");
            configs.retain(|it| it["live_index"].as_u64() < changed);
            match programs.is_empty() && configs.is_empty() {
                true => Ok(()),
                false => Err(format!("{programs:?}; since {changed:?}: {configs:?}")),
            }
        })
        .await;
    }

    async fn two_machines_join(&mut self) {
        let token = self.run(&["token", "new", "--role", "node", "--uses", "2"]).unwrap();
        let file = write_private(&self.dir.join("node.token"), &token);
        for n in 2..=3 {
            let mut config =
                NodeConfig::new(&self.dir.join(format!("n{n}")), &format!("{NET}.{n}"));
            config.conf =
                format!("cluster = [\"{NET}.1\", \"{NET}.{n}\"]\ntoken_file = {file:?}\n");
            config.args = vec!["--allow-unsigned".into()];
            self.nodes.push(config.start());
        }
        eventually("a second Prometheus", STEP_TIMEOUT, || async {
            let status = self.get(0, "/api/v1/status").await?;
            let all = status["components"].as_array().into_iter().flatten();
            let n_ready = all.filter(|it| it["name"] == "prometheus" && it["state"] == "ready");
            if n_ready.count() == 2 { Ok(()) } else { Err(status.to_string()) }
        })
        .await;
    }

    /// Changes some of the settings, and leaves the rest as they are.
    async fn change_settings(&self, change: impl Fn(&mut Value)) {
        let path = "/api/v1/settings/default";
        eventually("settings to be taken", TIMEOUT, || async {
            let mut spec = self.get(0, path).await?["spec"].clone();
            change(&mut spec);
            let body = json!({ "spec": spec });
            match self.nodes[0].call(&self.admin, "PUT", path, body).await? {
                (200..=299, _) => Ok(()),
                (status, response) => Err(format!("{status} {response}")),
            }
        })
        .await;
    }

    /// Waits until the overlap is over, so that each target is on one shard only.
    async fn has_shards(&self, wanted: u16) {
        // Each replica runs for ten scrapes of 15 s after its restart; only then does the overlap begin.
        let restarts = Duration::from_secs(2 * 150);
        eventually("the number of shards to count", restarts + STEP_TIMEOUT, || async {
            let shards = self.get(0, "/api/v1/shards").await?;
            let is_settled = shards["before"].is_null() && shards["wanted"] == wanted;
            if is_settled { Ok(()) } else { Err(shards.to_string()) }
        })
        .await;
    }

    async fn adds_a_region(&self) -> Node {
        let region = NodeConfig::new(&self.dir.join("eu"), &format!("{NET}.4")).start();
        let new = ["token", "new", "--name", "centre", "--role", "viewer"];
        let token =
            eventually("a token of the other site", TIMEOUT, || async { watchkeep(&region, &new) })
                .await;
        let (file, url) = (write_private(&self.dir.join("eu.token"), &token), region.config.url());
        self.change_settings(|settings| {
            let allowed = settings["outgoing"]["allow"].as_array_mut().unwrap();
            let address = json!(url.trim_start_matches("http://"));
            if !allowed.contains(&address) {
                allowed.push(address);
            }
        })
        .await;
        self.run(&["region", "add", "eu", &url, "--token-file", file.to_str().unwrap()]).unwrap();
        region
    }

    async fn runs_long_term_storage(&self) {
        eventually("Stores on all nodes, a Compact and all uploads", STEP_TIMEOUT, || async {
            let state = self.get(0, "/api/v1/storage").await?;
            let n_good = |part: &str| {
                let all = state[part].as_array().into_iter().flatten();
                all.filter(|it| it["error"] == "").count()
            };
            let is_kept = (n_good("stores"), n_good("uploads")) == (3, 4);
            let is_kept = is_kept && state["compact"]["error"] == "";
            if is_kept { Ok(()) } else { Err(state.to_string()) }
        })
        .await;
    }
}

fn watchkeep(node: &Node, args: &[&str]) -> Result<String, String> {
    let mut command = Command::new(program());
    let done = command.args(args).arg("--data-dir").arg(node.config.data()).output().unwrap();
    let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
    match done.status.success() {
        true => Ok(text(&done.stdout)),
        false => Err(text(&done.stdout) + &text(&done.stderr)),
    }
}

/// Writes a file that only its owner may read.
fn write_private(file: &Path, text: &str) -> PathBuf {
    fs::write(file, text).unwrap();
    fs::set_permissions(file, fs::Permissions::from_mode(0o600)).unwrap();
    file.to_owned()
}
