//! Replicas restart one at a time, each with its state back before the next one goes: an alert that
//! fires is known to some Prometheus, and to some Alertmanager, at every moment. People are told again of
//! it at its interval, and never that it is over.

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
/// Three restarts, each with its evaluations.
const ROLLING: Duration = Duration::from_mins(5);
const ALERT: &str = "AlwaysThere";
/// Seconds after which people are told again that it fires.
const REPEAT_S: u64 = 60;

struct Story {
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
    let mut story = Story { dir: dir.path().to_owned(), nodes, token, inbox };
    story.an_alert_fires().await;
    story.a_machine_that_joins_restarts_no_alertmanager().await;
    story.newer_programs_start_one_by_one().await;
    story.one_that_ends_at_once_is_not_shown_as_ready_and_is_tried_once().await;
    story.there_is_a_way_back_and_what_runs_is_not_pruned().await;
    story.people_were_told_again_at_the_interval();
}

impl Story {
    async fn put(&self, name: &str, spec: Value) {
        self.nodes[0].put(&self.token, name, spec).await;
    }

    /// Whether a program of a node knows the alert, and as firing.
    async fn knows(&self, n: usize, program: &str) -> Result<(), String> {
        knows(&self.nodes[n].config, program).await
    }

    async fn an_alert_fires(&self) {
        // Whatever is waited for here takes a few evaluations.
        let often =
            json!({"scrape_interval": "2s", "scrape_timeout": "1s", "evaluation_interval": "2s"});
        let told = json!({"group_by": ["project"], "group_wait": "1s", "group_interval": "7s",
            "repeat_interval": format!("{REPEAT_S}s"), "default_receiver": null});
        let allow = json!({"allow": [self.inbox.addr.to_string()]});
        let settings = json!({"prometheus": often, "alertmanager": told, "outgoing": allow});
        self.put("settings/default", settings).await;
        self.put("projects/it", json!({"title": "It"})).await;
        let hook = json!({"type": "webhook", "url": format!("{}/hook/people", self.inbox.url())});
        self.put("channels/inbox", hook).await;
        self.put("receivers/people", json!({"channels": ["inbox"]})).await;
        let route = json!({"receiver": "people", "matchers": ["project=\"it\""]});
        self.put("routes/it", route).await;
        let rule = json!({"alert": ALERT, "expr": "vector(1)", "for": "10s",
            "labels": {"severity": "critical"}});
        // Alertmanager's clock for the group of both begins anew with each of its changes.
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

    fn people_were_told_again_at_the_interval(&self) {
        let (mut seen, mut times) = (BTreeSet::new(), Vec::new());
        for message in self.inbox.messages(0) {
            let alerts = message.body["data"]["alerts"].as_array().unwrap();
            let about_it = alerts.iter().filter(|alert| alert["labels"]["alertname"] == ALERT);
            let statuses: Vec<&Value> = about_it.map(|alert| &alert["status"]).collect();
            // One that came again under its id is of a node that did not hear the answer.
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
        let made = Command::new(program())
            .args(["token", "new", "--role", "node", "--data-dir"])
            .arg(self.nodes[0].config.data())
            .output()
            .unwrap();
        let file = self.dir.join("node.token");
        fs::write(&file, made.stdout).unwrap();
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
        // A restart for it would have begun by now: the node looks every few seconds.
        always("every Alertmanager to go on", Duration::from_secs(5), || async {
            let now: Vec<_> = self.nodes.iter().take(3).map(running).collect();
            if now == before { Ok(()) } else { Err(format!("{before:?} {now:?}")) }
        })
        .await;
    }

    /// Has the first node find a bundle, as an operator would put it there.
    fn bring(&self, bundle: &Path) {
        let place = self.nodes[0].config.data().join(bundle.file_name().unwrap());
        fs::copy(bundle, place.with_extension("part")).unwrap();
        fs::rename(place.with_extension("part"), place).unwrap();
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
        eventually("all to run the version", ROLLING, || async {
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

    /// Does `work` and sees that some Prometheus fires the alert, and some Alertmanager has it, at every
    /// moment of it.
    async fn while_it_stays_known(&self, work: impl Future<Output = ()>) {
        let over = Arc::new(AtomicBool::new(false));
        let configs: Vec<NodeConfig> = self.nodes.iter().map(|node| node.config.clone()).collect();
        let looking = ["prometheus", "alertmanager"]
            .map(|program| tokio::spawn(gaps(configs.clone(), program, Arc::clone(&over))));
        work.await;
        over.store(true, Ordering::SeqCst);
        for looked in looking {
            let gaps = looked.await.unwrap();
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
            self.bring(&alertmanager);
            self.bring(&prometheus);
            self.all_run("alertmanager", self.nodes.len(), &newer).await;
            self.both_run("3.5.90").await;
        })
        .await;
    }

    async fn one_that_ends_at_once_is_not_shown_as_ready_and_is_tried_once(&self) {
        let running = || -> Vec<u32> {
            self.nodes.iter().flat_map(|node| pids(&node.config.home, "prometheus")).collect()
        };
        let before = running();
        let script = Some("#!/bin/sh\necho it is broken >&2\nexit 1\n");
        let broken = versions::bundle_with_version(&self.dir, "prometheus", "3.5.91", script);
        self.while_it_stays_known(async {
            self.bring(&broken);
            eventually("the broken one to be named", ROLLING, || async {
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
            // Changes go on to be live in the program that runs.
            let rule = json!({"record": "went:on", "expr": "vector(1)"});
            self.put("rule-groups/later", json!({"project": "it", "rules": [rule]})).await;
            eventually("a rule to be live all the same", TIMEOUT, || async {
                let answer = self.nodes[0].call(
                    &self.token,
                    "GET",
                    "/prometheus/api/v1/query?query=went:on",
                    Value::Null,
                );
                let (_, answer) = answer.await?;
                let found = answer["data"]["result"].as_array().is_some_and(|all| !all.is_empty());
                if found { Ok(()) } else { Err(answer.to_string()) }
            })
            .await;
        })
        .await;
        let after = running();
        let same = after.iter().filter(|pid| before.contains(pid)).count();
        assert_eq!((after.len(), same), (2, 1), "one was to try it: {before:?} {after:?}");
    }

    async fn there_is_a_way_back_and_what_runs_is_not_pruned(&self) {
        let bundle = |arguments: &[&str]| {
            let run = Command::new(program()).arg("bundle").args(arguments).output().unwrap();
            assert!(run.status.success(), "{arguments:?}: {run:?}");
            String::from_utf8(run.stdout).unwrap()
        };
        let node = self.nodes[0].config.data().display().to_string();
        let ways = bundle(&["back", "--data-dir", &node]);
        assert!(ways.contains("3.5.91") && ways.contains("3.5.90"), "{ways}");
        let said = bundle(&["back", "prometheus", "--data-dir", &node]);
        assert!(said.contains("from 3.5.91 to 3.5.90"), "{said}");
        self.both_run("3.5.90").await;
        let first = versions::bundled("prometheus");
        self.while_it_stays_known(async {
            bundle(&["back", "prometheus", "--to", &first, "--data-dir", &node]);
            self.both_run(&first).await;
        })
        .await;
        for node in &self.nodes {
            let data = node.config.data().display().to_string();
            let said = bundle(&["prune", "--keep", "1", "--allow-unsigned", "--data-dir", &data]);
            for pid in pids(&node.config.home, "prometheus") {
                let exe = fs::read_link(format!("/proc/{pid}/exe")).unwrap();
                assert!(exe.is_file(), "{} was pruned: {said}", exe.display());
            }
        }
    }
}

/// When no node's `program` knew the alert, until it is `over`.
async fn gaps(
    configs: Vec<NodeConfig>,
    program: &'static str,
    over: Arc<AtomicBool>,
) -> Vec<String> {
    let mut gaps = Vec::new();
    while !over.load(Ordering::SeqCst) {
        let asked = configs.iter().map(|config| knows(config, program));
        let answers = futures_util::future::join_all(asked).await;
        if answers.iter().all(Result::is_err) {
            gaps.push(format!("{program}: {answers:?}"));
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    gaps
}

async fn get(config: &NodeConfig, port: u16, path: &str) -> Result<Value, String> {
    // One that is slow is there all the same.
    let http = crate::harness::http().timeout(TIMEOUT);
    let url = format!("http://{}:{port}{path}", config.address);
    let text = |error: reqwest::Error| error.to_string();
    let answer =
        program_get(&http.build().unwrap(), &config.data(), &url).send().await.map_err(text)?;
    answer.json().await.map_err(text)
}

async fn knows(config: &NodeConfig, program: &str) -> Result<(), String> {
    let (answer, state) = match program {
        "prometheus" => {
            (get(config, 9090, "/api/v1/alerts").await?["data"]["alerts"].take(), "firing")
        }
        _ => (get(config, 9093, "/api/v2/alerts").await?, "active"),
    };
    let fires = |alert: &Value| {
        let said = alert["state"].as_str().or(alert["status"]["state"].as_str());
        alert["labels"]["alertname"] == ALERT && said == Some(state)
    };
    if answer.as_array().is_some_and(|all| all.iter().any(fires)) {
        Ok(())
    } else {
        Err(answer.to_string())
    }
}
