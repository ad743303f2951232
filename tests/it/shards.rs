//! From one shard to two on three nodes, with real Prometheus and Thanos. No target's series has a gap, each target
//! ends up scraped by two Prometheus on different nodes, and a query on any node sees all targets, even with one node
//! down.

mod rules;

use crate::harness::{
    demo::kill,
    needs,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    processes::pids,
    program, program_get, unpacked,
    wait::eventually,
};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::Command,
    time::{SystemTime, UNIX_EPOCH},
};
use watchkeep_model::{cluster::Ports, shard::Shard};

const NET: &str = "127.0.47";
/// Nothing listens there, but `up` is recorded all the same.
const DEAD_TARGET: &str = "127.0.47.9";
const N_TARGETS: usize = 12;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_shards_are_scraped_in_pairs_and_seen_as_one() {
    let thanos = needs::thanos();
    let dir = tempfile::tempdir().unwrap();
    let site = Site::start(dir.path(), NET).await;
    site.add_thanos(&thanos).await;

    let [one, two] = [1, 2].map(|n_shards| declared(dir.path(), n_shards));
    eventually("one shard to be taken", TIMEOUT, || async { site.applies(&one) }).await;
    site.has_scraped_all_twice().await;
    let began = seconds() + 1;
    eventually("two shards to be taken", TIMEOUT, || async { site.applies(&two) }).await;
    let pairs = site.scrapes_each_target_twice().await;
    site.has_settled(2).await;
    site.assert_no_gap(began).await;
    site.gives_a_centre_its_totals().await;
    site.pins_one_to_a_shard(dir.path(), &pairs).await;
    for n in 0..3 {
        site.sees_all(n, 0.0).await;
        site.lists_all(n).await;
    }

    site.sees_all_without_one_of_each(&pairs).await;
}

fn addresses() -> Vec<String> {
    (1..=N_TARGETS).map(|port| format!("{DEAD_TARGET}:{port}")).collect()
}

/// Writes a file with all objects of the test, for `watchkeep apply`.
pub fn declared(dir: &Path, n_shards: u16) -> PathBuf {
    let objects = [
        (
            "settings",
            "default",
            json!({"prometheus": {"shards": n_shards, "shard_overlap": "5s", "scrape_interval": "2s",
            "scrape_timeout": "1s", "evaluation_interval": "2s"}}),
        ),
        ("project", "shop", json!({})),
        ("scrape-job", "probe", json!({})),
        ("target", "probe", json!({"job": "probe", "project": "shop", "targets": addresses()})),
        (
            "rule-group",
            "probe",
            json!({"project": "shop", "rules": [
            {"alert": "Away", "expr": "up{job=\"probe\"} == 0"}]}),
        ),
    ];
    write_objects(&dir.join(format!("shards-{n_shards}.yaml")), &objects)
}

fn write_objects(file: &Path, objects: &[(&str, &str, Value)]) -> PathBuf {
    let document = |(kind, name, spec): &(&str, &str, Value)| {
        json!({"kind": kind, "name": name, "spec": spec}).to_string()
    };
    let documents: Vec<String> = objects.iter().map(document).collect();
    fs::write(file, documents.join("\n---\n")).unwrap();
    file.to_owned()
}

fn now() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs_f64()
}

/// The Unix time in whole seconds.
pub fn seconds() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs()
}

/// The nodes of each shard.
pub type Pairs = BTreeMap<Shard, Vec<usize>>;

/// The node that has a Prometheus of each shard.
pub fn with_both(pairs: &Pairs) -> usize {
    let found = (0..3).find(|n| pairs.values().all(|nodes| nodes.contains(n)));
    found.expect("four Prometheus on three nodes")
}

/// Three nodes that shard their targets.
pub struct Site {
    nodes: Vec<Node>,
    admin: String,
    net: &'static str,
    http: reqwest::Client,
}

impl Site {
    /// On NET.1 to NET.3.
    pub async fn start(dir: &Path, net: &'static str) -> Self {
        let _ = rustls::crypto::ring::default_provider().install_default();
        fs::set_permissions(dir, fs::Permissions::from_mode(0o755)).unwrap();
        let mut nodes = Vec::new();
        for mut config in NodeConfig::three(dir, net) {
            config.add_unpacked_programs();
            nodes.push(config.start());
        }
        let admin = admin_token(&nodes.iter().collect::<Vec<_>>()).await;
        let http = crate::harness::http().build().unwrap();
        Self { nodes, admin, net, http }
    }

    /// `watchkeep ARGS` on the first node.
    fn run(&self, args: &[&str], file: &Path) -> Result<(), String> {
        let data = self.nodes[0].config.data();
        let mut command = Command::new(program());
        let done = command.args(args).arg(file).arg("--data-dir").arg(data).output().unwrap();
        let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
        if done.status.success() { Ok(()) } else { Err(text(&done.stdout) + &text(&done.stderr)) }
    }

    pub fn applies(&self, file: &Path) -> Result<(), String> {
        self.run(&["apply", "-f"], file)
    }

    /// Imports Thanos, and waits until every node runs it. Until then, shards are queried differently.
    async fn add_thanos(&self, thanos: &Path) {
        self.nodes.iter().for_each(|node| unpacked::provide(thanos, &node.config.data()));
        eventually("the bundle to be taken", TIMEOUT, || async {
            self.run(&["bundle", "import", "--allow-unsigned"], thanos)
        })
        .await;
        self.runs_everywhere("thanos_query").await;
    }

    pub async fn runs_everywhere(&self, component: &str) {
        eventually(component, TIMEOUT, || async {
            let status = self.get(0, "/api/v1/status").await?;
            let all = status["components"].as_array().into_iter().flatten();
            let ready = all.filter(|it| it["name"] == component && it["state"] == "ready").count();
            if ready == 3 { Ok(()) } else { Err(status["components"].to_string()) }
        })
        .await;
    }

    pub async fn get(&self, n: usize, path: &str) -> Result<Value, String> {
        match self.nodes[n].call(&self.admin, "GET", path, Value::Null).await? {
            (200, response) => Ok(response),
            (status, response) => Err(format!("{path}: {status} {response}")),
        }
    }

    /// Both replicas must have scraped everything before the change, so that each covers the other's restart.
    async fn has_scraped_all_twice(&self) {
        eventually("both to have scraped all targets", TIMEOUT, || async {
            let mut n_done = 0;
            for n in 0..3 {
                let targets = self.active_targets(n, Shard::FIRST).await;
                let scraped = |it: &&Value| it["health"] == "down";
                n_done += usize::from(targets.iter().filter(scraped).count() == N_TARGETS);
            }
            if n_done == 2 { Ok(()) } else { Err(format!("{n_done} have")) }
        })
        .await;
    }

    /// The targets that the Prometheus of a shard on a node has; none where it does not run.
    async fn targets_of(&self, n: usize, shard: Shard) -> BTreeSet<String> {
        let targets = self.active_targets(n, shard).await;
        targets.iter().map(|it| it["labels"]["instance"].as_str().unwrap().to_owned()).collect()
    }

    async fn active_targets(&self, n: usize, shard: Shard) -> Vec<Value> {
        let port = shard.ports(&Ports::default()).prometheus;
        let url = format!("http://{}.{}:{port}/api/v1/targets?scrapePool=probe", self.net, n + 1);
        let result = program_get(&self.http, &self.nodes[n].config.data(), &url).send().await;
        let Ok(response) = result else { return Vec::new() };
        let response: Value = response.json().await.unwrap_or_default();
        response["data"]["activeTargets"].as_array().cloned().unwrap_or_default()
    }

    pub async fn scrapes_each_target_twice(&self) -> Pairs {
        eventually("each target on two nodes", TIMEOUT * 2, || async {
            let mut pairs = Pairs::new();
            let mut scraped: BTreeMap<String, Vec<(Shard, usize)>> = BTreeMap::new();
            for (shard, n) in Shard::any().take(2).flat_map(|shard| [0, 1, 2].map(|n| (shard, n))) {
                let targets = self.targets_of(n, shard).await;
                if !targets.is_empty() {
                    pairs.entry(shard).or_default().push(n);
                }
                for target in targets {
                    scraped.entry(target).or_default().push((shard, n));
                }
            }
            let by_a_pair = |by: &Vec<(Shard, usize)>| by.len() == 2 && by[0].0 == by[1].0;
            let all = scraped.len() == N_TARGETS && scraped.values().all(by_a_pair);
            if all && pairs.len() == 2 { Ok(pairs) } else { Err(format!("{scraped:?}")) }
        })
        .await
    }

    /// Waits until the overlap is over, so that no target is scraped by two shards.
    async fn has_settled(&self, n_shards: usize) {
        eventually("the new number of shards to count", TIMEOUT * 3, || async {
            let shards = self.get(0, "/api/v1/shards").await?;
            let scrape = shards["items"].as_array().into_iter().flatten();
            let n_filled = scrape.filter(|it| it["series"].as_f64() > Some(0.0)).count();
            let is_settled = shards["before"].is_null() && shards["wanted"] == n_shards;
            if is_settled && n_filled == n_shards { Ok(()) } else { Err(shards.to_string()) }
        })
        .await;
    }

    /// Asserts that each target has a value for every second since `since`, and a new sample every ten seconds.
    async fn assert_no_gap(&self, since: u64) {
        // Long enough to include what a shard writes after it has dropped a target.
        let until = seconds() + 10;
        eventually("ten more seconds of samples", TIMEOUT, || async {
            if seconds() > until { Ok(()) } else { Err("not yet".to_owned()) }
        })
        .await;
        self.check_for_gaps(1, since, until).await.unwrap();
    }

    /// Like `assert_no_gap`, for a given span and through node `n`.
    pub async fn check_for_gaps(&self, n: usize, since: u64, until: u64) -> Result<(), String> {
        for (query, first) in [
            ("up%7Bjob%3D%22probe%22%7D", since),
            ("count_over_time(up%7Bjob%3D%22probe%22%7D%5B10s%5D)", since + 10),
        ] {
            let path = format!(
                "/prometheus/api/v1/query_range?query={query}&start={first}&end={until}&step=1"
            );
            let response = self.get(n, &path).await?;
            let series =
                response["data"]["result"].as_array().ok_or_else(|| response.to_string())?;
            let n_wanted = usize::try_from(until - first + 1).unwrap();
            let is_complete =
                |one: &&Value| one["values"].as_array().is_some_and(|it| it.len() == n_wanted);
            let seen = (series.len(), series.iter().filter(is_complete).count());
            if seen != (N_TARGETS, N_TARGETS) {
                return Err(format!("{seen:?} in {query} from {first} to {until}: {response}"));
            }
        }
        Ok(())
    }

    /// The totals must be summed across shards, since each shard has only a part.
    pub async fn gives_a_centre_its_totals(&self) {
        let wanted = format!(",instance=\"\",project=\"shop\"}} {N_TARGETS}\n");
        eventually("totals over both shards", TIMEOUT, || async {
            let path = "/prometheus/federate?match%5B%5D=region:targets:count";
            let metrics = self.get(1, path).await?;
            let has_it = metrics.as_str().is_some_and(|text| text.contains(&wanted));
            if has_it { Ok(()) } else { Err(metrics.to_string()) }
        })
        .await;
    }

    /// A target of the first shard is pinned to the second, and is then scraped only there.
    async fn pins_one_to_a_shard(&self, dir: &Path, pairs: &Pairs) {
        let [first, second] = [0, 1].map(|n| Shard::any().nth(n).unwrap());
        let on_first = self.targets_of(pairs[&first][0], first).await;
        let moved = on_first.first().expect("targets on each shard").clone();
        let others: Vec<String> = addresses().into_iter().filter(|it| *it != moved).collect();
        let target =
            |targets: Value| json!({"job": "probe", "project": "shop", "targets": targets});
        let mut named = target(json!([moved]));
        named["shard"] = 7.into();
        let objects = |named: &Value| {
            let all =
                [("target", "probe", target(json!(others))), ("target", "big", named.clone())];
            write_objects(&dir.join("named.yaml"), &all)
        };
        let refused = self.applies(&objects(&named)).expect_err("there is no shard 7");
        assert!(refused.contains("not between 0 and 1"), "{refused}");
        named["shard"] = 1.into();
        self.applies(&objects(&named)).unwrap();
        eventually("a target on the shard that it names", TIMEOUT, || async {
            let mut on = Vec::new();
            for (shard, nodes) in pairs {
                for n in nodes {
                    let has = self.targets_of(*n, *shard).await.contains(&moved);
                    on.extend(has.then_some(*shard));
                }
            }
            if on == [second, second] { Ok(()) } else { Err(format!("{on:?}")) }
        })
        .await;
    }

    /// Waits until a query through node `n` has each target once, scraped after `since`.
    pub async fn sees_all(&self, n: usize, since: f64) {
        eventually("all targets through one node", TIMEOUT, || async {
            let query = "/prometheus/api/v1/query?query=timestamp(up%7Bjob%3D%22probe%22%7D)";
            let response = self.get(n, query).await?;
            let series =
                response["data"]["result"].as_array().ok_or_else(|| response.to_string())?;
            if response.to_string().contains("watchkeep_") {
                return Err(format!("the entry shows labels of ours: {response}"));
            }
            let is_new = |it: &&Value| {
                let at = it["value"][1].as_str().and_then(|at| at.parse::<f64>().ok());
                at.is_some_and(|at| at >= since)
            };
            let n_new = series.iter().filter(is_new).count();
            if (series.len(), n_new) == (N_TARGETS, N_TARGETS) {
                Ok(())
            } else {
                Err(response.to_string())
            }
        })
        .await;
    }

    /// Checks what is not in any series: the lists of targets and alerts, which each shard has only for its own
    /// targets.
    pub async fn lists_all(&self, n: usize) {
        eventually("all targets and alerts in the lists of one node", TIMEOUT, || async {
            let targets = self.get(n, "/prometheus/api/v1/targets?scrapePool=probe").await?;
            let alerts = self.get(n, "/prometheus/api/v1/alerts").await?;
            let count = |list: &Value| list.as_array().map_or(0, Vec::len);
            let away = alerts["data"]["alerts"].as_array().into_iter().flatten();
            let away = away.filter(|alert| alert["labels"]["alertname"] == "Away").count();
            let seen = (count(&targets["data"]["activeTargets"]), away);
            if seen == (N_TARGETS, N_TARGETS) { Ok(()) } else { Err(format!("{seen:?}")) }
        })
        .await;
    }

    /// Like `sees_all` through the other nodes, after killing the one that has a Prometheus of each shard.
    pub async fn sees_all_without_one_of_each(&self, pairs: &Pairs) {
        let gone = with_both(pairs);
        let lost = self.kill_node(gone);
        for n in (0..3).filter(|n| *n != gone) {
            self.sees_all(n, lost + 10.0).await;
        }
    }

    /// Restarts a killed node, after waiting long enough for its Prometheus to have a gap.
    pub async fn restart_after_a_gap(&mut self, n: usize) {
        let until = seconds() + 15;
        eventually("a hole", TIMEOUT, || async {
            if seconds() > until { Ok(()) } else { Err("not yet".to_owned()) }
        })
        .await;
        let node = self.nodes.remove(n);
        self.nodes.insert(n, node.stop().start());
    }

    /// Waits until the Prometheus of the first shard on node `n` scrapes again.
    pub async fn scrapes_again(&self, n: usize) {
        eventually("a Prometheus that came back to scrape", TIMEOUT, || async {
            let targets = self.active_targets(n, Shard::FIRST).await;
            let n_scraped = targets.iter().filter(|it| it["health"] == "down").count();
            if n_scraped > 0 { Ok(()) } else { Err(format!("{targets:?}")) }
        })
        .await;
    }

    /// `kill -9` of a node with all its programs. Returns the time.
    pub fn kill_node(&self, n: usize) -> f64 {
        kill(u32::try_from(self.nodes[n].pid().as_raw_nonzero().get()).unwrap());
        for name in ["prometheus", "thanos", "alertmanager", "exporter"] {
            pids(&self.nodes[n].config.home, name).into_iter().for_each(kill);
        }
        now()
    }
}
