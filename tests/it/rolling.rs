//! Replicas restart one at a time, each getting its state back before the next one goes. So at every moment some
//! Prometheus and some Alertmanager know a firing alert. It is notified again at its repeat interval, and never as
//! resolved.

use crate::harness::{
    home,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    processes::pids,
    program, program_get, versions,
    wait::{always, eventually},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::Command,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_demo::inbox::Inbox;

const NET: &str = "127.0.62";
/// The timeout for three restarts, each with its evaluations.
const ROLLING_TIMEOUT: Duration = Duration::from_mins(5);
const ALERT: &str = "AlwaysThere";
/// The repeat interval of notifications, in seconds.
const REPEAT_S: u64 = 60;

struct Site {
    dir: PathBuf,
    nodes: Vec<Node>,
    token: String,
    inbox: Inbox,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn machines_join_and_versions_come_and_go_while_an_alert_stays_known() {
    let dir = home();
    let mut nodes = Vec::new();
    for mut config in NodeConfig::three(dir.path(), NET) {
        config.add_unpacked_programs();
        nodes.push(config.start());
    }
    let token = admin_token(&nodes.iter().collect::<Vec<_>>()).await;
    let inbox = Inbox::start(format!("{NET}.9:0").parse().unwrap()).await.unwrap();
    let mut site = Site { dir: dir.path().to_owned(), nodes, token, inbox };
    site.an_alert_fires().await;
    site.a_machine_that_joins_restarts_no_alertmanager().await;
    site.newer_programs_start_one_by_one().await;
    site.a_broken_version_is_not_shown_as_ready_and_is_tried_once().await;
    site.versions_can_be_rolled_back_and_running_ones_are_not_pruned().await;
    site.was_notified_again_at_the_interval();
}

impl Site {
    async fn put(&self, name: &str, spec: Value) {
        self.nodes[0].put(&self.token, name, spec).await;
    }

    /// Whether a program of a node knows the alert, and as firing.
    async fn knows(&self, n: usize, program: &str) -> Result<(), String> {
        knows(&self.nodes[n].config, program).await
    }

    async fn an_alert_fires(&self) {
        // Every wait in this test takes a few evaluations, so the intervals are short.
        let intervals =
            json!({"scrape_interval": "2s", "scrape_timeout": "1s", "evaluation_interval": "2s"});
        let alertmanager = json!({"group_by": ["project"], "group_wait": "1s", "group_interval": "7s",
            "repeat_interval": format!("{REPEAT_S}s"), "default_receiver": null});
        let allow = json!({"allow": [self.inbox.addr.to_string()]});
        let settings =
            json!({"prometheus": intervals, "alertmanager": alertmanager, "outgoing": allow});
        self.put("settings/default", settings).await;
        self.put("projects/it", json!({"title": "It"})).await;
        let hook = json!({"type": "webhook", "url": format!("{}/hook/people", self.inbox.url())});
        self.put("channels/inbox", hook).await;
        self.put("receivers/people", json!({"channels": ["inbox"]})).await;
        let route = json!({"receiver": "people", "matchers": ["project=\"it\""]});
        self.put("routes/it", route).await;
        let rule = json!({"alert": ALERT, "expr": "vector(1)", "for": "10s",
            "labels": {"severity": "critical"}});
        // This alert shares the group, and each of its changes resets Alertmanager's timer for the group.
        let other = json!({"alert": "ComesAndGoes", "expr": "vector(time()) % 40 < 20"});
        self.put("rule-groups/always", json!({"project": "it", "rules": [rule, other]})).await;
        for program in ["prometheus", "alertmanager"] {
            eventually("the alert to be known", TIMEOUT, || async {
                let mut n_know = 0;
                for n in 0..3 {
                    n_know += usize::from(self.knows(n, program).await.is_ok());
                }
                let all = if program == "prometheus" { 2 } else { 3 };
                if n_know == all { Ok(()) } else { Err(format!("{n_know} {program} know it")) }
            })
            .await;
        }
    }

    fn was_notified_again_at_the_interval(&self) {
        let (mut seen, mut times) = (BTreeSet::new(), Vec::new());
        for message in self.inbox.messages(0) {
            let alerts = message.body["data"]["alerts"].as_array().unwrap();
            let about_it = alerts.iter().filter(|alert| alert["labels"]["alertname"] == ALERT);
            let statuses: Vec<&Value> = about_it.map(|alert| &alert["status"]).collect();
            // A message with a known id was resent by a node that missed the response.
            if !statuses.is_empty() && seen.insert(message.headers["webhook-id"].clone()) {
                assert_eq!(statuses, ["firing"], "it fired all along");
                times.push(message.at.0 / 1_000);
            }
        }
        let span = now_unix_ms() / 1_000 - times.first().expect("nobody was told");
        assert!(times.len() as u64 > span / (2 * REPEAT_S), "within {span} s only at {times:?}");
        let too_soon = |pair: &[u64]| pair[1] - pair[0] < REPEAT_S / 2;
        assert!(!times.windows(2).any(too_soon), "sooner than after {REPEAT_S} s: {times:?}");
    }

    async fn a_machine_that_joins_restarts_no_alertmanager(&mut self) {
        let running = |node: &Node| pids(&node.config.home, "alertmanager");
        let before: Vec<_> = self.nodes.iter().map(running).collect();
        let output = Command::new(program())
            .args(["token", "new", "--role", "node", "--data-dir"])
            .arg(self.nodes[0].config.data())
            .output()
            .unwrap();
        let file = self.dir.join("node.token");
        fs::write(&file, output.stdout).unwrap();
        fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).unwrap();
        let mut config = NodeConfig::new(&self.dir.join("n4"), &format!("{NET}.4"));
        config.conf = format!("cluster = [\"{NET}.1\", \"{NET}.4\"]\ntoken_file = {file:?}\n");
        config.args = vec!["--allow-unsigned".into()];
        self.nodes.push(config.start());
        for node in &self.nodes {
            eventually("every Alertmanager to know the others", TIMEOUT, || async {
                let status = get(&node.config, 9093, "/api/v2/status").await?;
                let peers = status["cluster"]["peers"].as_array().map_or(0, Vec::len);
                if peers == 4 { Ok(()) } else { Err(status.to_string()) }
            })
            .await;
        }
        // A restart would have begun by now, since the node checks every few seconds.
        always("every Alertmanager to go on", Duration::from_secs(5), || async {
            let now: Vec<_> = self.nodes.iter().take(3).map(running).collect();
            if now == before { Ok(()) } else { Err(format!("{before:?} {now:?}")) }
        })
        .await;
    }

    /// Puts a bundle into the first node's data directory, as an operator would.
    fn add_bundle(&self, bundle: &Path) {
        let destination = self.nodes[0].config.data().join(bundle.file_name().unwrap());
        fs::copy(bundle, destination.with_extension("part")).unwrap();
        fs::rename(destination.with_extension("part"), destination).unwrap();
    }

    /// Rows of a program in the status.
    async fn shown(&self, program: &str) -> Result<Vec<Value>, String> {
        let (_, status) =
            self.nodes[0].call(&self.token, "GET", "/api/v1/status", Value::Null).await?;
        let all = status["components"].as_array().ok_or_else(|| status.to_string())?;
        Ok(all.iter().filter(|line| line["name"] == program).cloned().collect())
    }

    async fn both_run(&self, version: &str) {
        self.all_run("prometheus", 2, version).await;
    }

    async fn all_run(&self, program: &str, n: usize, version: &str) {
        eventually("all to run the version", ROLLING_TIMEOUT, || async {
            let shown = self.shown(program).await?;
            let runs = |line: &Value| line["version"] == version && line["state"] == "ready";
            if shown.len() == n && shown.iter().all(runs) {
                Ok(())
            } else {
                Err(format!("{program} {version}: {shown:?}"))
            }
        })
        .await;
    }

    /// Runs `work`, and asserts that at every moment some Prometheus fires the alert and some Alertmanager has it.
    async fn while_it_stays_known(&self, work: impl Future<Output = ()>) {
        let stop = Arc::new(AtomicBool::new(false));
        let configs: Vec<NodeConfig> = self.nodes.iter().map(|node| node.config.clone()).collect();
        let pollers = ["prometheus", "alertmanager"]
            .map(|program| tokio::spawn(gaps(configs.clone(), program, Arc::clone(&stop))));
        work.await;
        stop.store(true, Ordering::SeqCst);
        for poller in pollers {
            let gaps = poller.await.unwrap();
            assert!(gaps.is_empty(), "{} times nobody knew it, first: {}", gaps.len(), gaps[0]);
        }
    }

    async fn newer_programs_start_one_by_one(&self) {
        let bundled = versions::bundled("alertmanager");
        let minor: Vec<&str> = bundled.split('.').take(2).collect();
        let newer = format!("{}.90", minor.join("."));
        let alertmanager = versions::bundle_with_version(&self.dir, "alertmanager", &newer, None);
        let prometheus = versions::bundle_with_version(&self.dir, "prometheus", "3.5.90", None);
        self.while_it_stays_known(async {
            self.add_bundle(&alertmanager);
            self.add_bundle(&prometheus);
            self.all_run("alertmanager", self.nodes.len(), &newer).await;
            self.both_run("3.5.90").await;
        })
        .await;
    }

    async fn a_broken_version_is_not_shown_as_ready_and_is_tried_once(&self) {
        let running = || -> Vec<u32> {
            self.nodes.iter().flat_map(|node| pids(&node.config.home, "prometheus")).collect()
        };
        let before = running();
        let script = Some("#!/bin/sh\necho it is broken >&2\nexit 1\n");
        let broken = versions::bundle_with_version(&self.dir, "prometheus", "3.5.91", script);
        self.while_it_stays_known(async {
            self.add_bundle(&broken);
            eventually("the broken one to be named", ROLLING_TIMEOUT, || async {
                let shown = self.shown("prometheus").await?;
                let wrong = |line: &&Value| line["version"] == "3.5.91" && line["state"] == "ready";
                assert!(!shown.iter().any(|line| wrong(&line)), "shown as ready: {shown:?}");
                let named = |line: &Value| {
                    let error = line["error"].as_str().unwrap_or_default();
                    line["version"] == "3.5.91"
                        && line["running"] == "3.5.90"
                        && error.contains("it is broken")
                };
                if shown.iter().any(named) { Ok(()) } else { Err(format!("{shown:?}")) }
            })
            .await;
            // Changes still reach the program that keeps running.
            let rule = json!({"record": "went:on", "expr": "vector(1)"});
            self.put("rule-groups/later", json!({"project": "it", "rules": [rule]})).await;
            eventually("a rule to be live all the same", TIMEOUT, || async {
                let response = self.nodes[0].call(
                    &self.token,
                    "GET",
                    "/prometheus/api/v1/query?query=went:on",
                    Value::Null,
                );
                let (_, response) = response.await?;
                let found =
                    response["data"]["result"].as_array().is_some_and(|all| !all.is_empty());
                if found { Ok(()) } else { Err(response.to_string()) }
            })
            .await;
        })
        .await;
        let after = running();
        let same = after.iter().filter(|pid| before.contains(pid)).count();
        assert_eq!((after.len(), same), (2, 1), "one was to try it: {before:?} {after:?}");
    }

    async fn versions_can_be_rolled_back_and_running_ones_are_not_pruned(&self) {
        let bundle = |arguments: &[&str]| {
            let run = Command::new(program()).arg("bundle").args(arguments).output().unwrap();
            assert!(run.status.success(), "{arguments:?}: {run:?}");
            String::from_utf8(run.stdout).unwrap()
        };
        let node = self.nodes[0].config.data().display().to_string();
        let choices = bundle(&["back", "--data-dir", &node]);
        assert!(choices.contains("3.5.91") && choices.contains("3.5.90"), "{choices}");
        let printed = bundle(&["back", "prometheus", "--data-dir", &node]);
        assert!(printed.contains("from 3.5.91 to 3.5.90"), "{printed}");
        self.both_run("3.5.90").await;
        let first = versions::bundled("prometheus");
        self.while_it_stays_known(async {
            bundle(&["back", "prometheus", "--to", &first, "--data-dir", &node]);
            self.both_run(&first).await;
        })
        .await;
        for node in &self.nodes {
            let data = node.config.data().display().to_string();
            let printed =
                bundle(&["prune", "--keep", "1", "--allow-unsigned", "--data-dir", &data]);
            for pid in pids(&node.config.home, "prometheus") {
                let exe = fs::read_link(format!("/proc/{pid}/exe")).unwrap();
                assert!(exe.is_file(), "{} was pruned: {printed}", exe.display());
            }
        }
    }
}

/// Polls until `stop` is set, and returns each poll in which no node's `program` knew the alert.
async fn gaps(
    configs: Vec<NodeConfig>,
    program: &'static str,
    stop: Arc<AtomicBool>,
) -> Vec<String> {
    let mut gaps = Vec::new();
    while !stop.load(Ordering::SeqCst) {
        let requests = configs.iter().map(|config| knows(config, program));
        let results = futures_util::future::join_all(requests).await;
        if results.iter().all(Result::is_err) {
            gaps.push(format!("{program}: {results:?}"));
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    gaps
}

async fn get(config: &NodeConfig, port: u16, path: &str) -> Result<Value, String> {
    // A slow program does not count as down.
    let http = crate::harness::http().timeout(TIMEOUT);
    let url = format!("http://{}:{port}{path}", config.address);
    let text = |error: reqwest::Error| error.to_string();
    let response =
        program_get(&http.build().unwrap(), &config.data(), &url).send().await.map_err(text)?;
    response.json().await.map_err(text)
}

async fn knows(config: &NodeConfig, program: &str) -> Result<(), String> {
    let (response, state) = match program {
        "prometheus" => {
            (get(config, 9090, "/api/v1/alerts").await?["data"]["alerts"].take(), "firing")
        }
        _ => (get(config, 9093, "/api/v2/alerts").await?, "active"),
    };
    let fires = |alert: &Value| {
        let actual = alert["state"].as_str().or(alert["status"]["state"].as_str());
        alert["labels"]["alertname"] == ALERT && actual == Some(state)
    };
    if response.as_array().is_some_and(|all| all.iter().any(fires)) {
        Ok(())
    } else {
        Err(response.to_string())
    }
}
