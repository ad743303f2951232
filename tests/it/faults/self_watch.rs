//! Watchkeep watches itself: every rule that comes with it fires once, in the real Prometheus, for
//! a fault that is made for real. Before that an admin makes them impatient, in the way in which any
//! rule is changed.

use crate::harness::{
    demo::kill,
    disk::SmallDisk,
    home, needs,
    node::{Node, NodeConfig, TIMEOUT},
    program, program_get,
    wait::eventually,
};
use axum::{Router, http::StatusCode, routing::post};
use rustix::process::{Signal, kill_process};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};
use watchkeep_demo::api::Api;
use watchkeep_peer::ca::{Authority, LEAF_LIFE, Role};

const NET: &str = "127.0.28";
/// The longest `for` of a built-in rule that is tried here, and a margin.
const SOON: Duration = Duration::from_secs(300);
const DAY: Duration = Duration::from_secs(24 * 3600);
const GROUP: &str = "/api/v1/rule-groups/watchkeep";
/// They need Thanos: `storage` has uploads and Compact fail, and Compact halt.
const WITH_THANOS: [&str; 3] =
    ["WatchkeepUploadsFailing", "WatchkeepCompactFailing", "WatchkeepCompactHalted"];
/// It takes a bug. `app::task_tests` shows the metric in a real node, and promtool tests the rule.
const WITH_A_BUG: &str = "WatchkeepTaskStuck";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_built_in_rule_fires_for_a_real_fault() {
    let dir = home();
    let mut site = Site::start(dir.path()).await;
    site.the_rules_are_there_and_say_where_they_come_from().await;
    site.operators_are_told_by_the_default_receiver().await;
    site.an_admin_makes_the_rules_impatient().await;

    site.fires("WatchkeepCertificateEnding", r#""certificate":"public""#).await;

    // The node on the small disk unpacks its programs there, which would take the space that is left.
    eventually("the programs of all nodes", TIMEOUT, || async {
        let status = site.get("/api/v1/status").await;
        let components = status["components"].as_array().unwrap();
        let is_whole = components.iter().filter(|it| it["name"] == "alertmanager").count() == 3;
        let is_ready = is_whole && components.iter().all(|it| it["state"] == "ready");
        if is_ready { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
    site.disk.fill_but(20);
    site.fires("WatchkeepDiskFilling", &format!(r#""node":"{NET}.3""#)).await;
    site.disk.free();
    // The alerts so far went to a channel that takes them, two that refuse them and the notices about each
    // other, and one that is out of order.
    site.the_default_receiver_was_told_of("WatchkeepCertificateEnding").await;
    site.fires("WatchkeepNotificationsFailing", "").await;
    site.fires("WatchkeepNotificationsLate", "").await;

    // An Alertmanager elsewhere whose token was revoked is refused each time, and goes on.
    for _ in 0..30 {
        let path = "/api/v1/notify/operators";
        let (status, answer) =
            site.nodes[1].call("revoked", "POST", path, json!({})).await.unwrap();
        assert_eq!(status, 401, "{answer}");
    }
    site.fires("WatchkeepCredentialsRefused", "").await;

    for name in ["refuses", "broken"] {
        let url = format!("http://{}/{name}", site.other_side);
        site.put(&format!("remote-storages/{name}"), json!({"url": url})).await;
    }
    site.fires("WatchkeepRemoteStorageLosing", r#""remote_name":"refuses""#).await;
    site.fires("WatchkeepRemoteStorageBehind", r#""remote_name":"broken""#).await;
    // Both stay: a Prometheus takes a minute to let go of one that does not answer.

    // Nobody listens there.
    site.put("secrets/lost", json!({})).await;
    let lost = json!({"servers": [format!("http://{NET}.9:8420")], "token_secret": "lost"});
    site.put("regions/lost", lost).await;
    site.fires("WatchkeepRegionLost", r#""region":"lost""#).await;

    // A host that has an agent no more.
    let host = json!({"agent": "0".repeat(32), "address": format!("{NET}.9")});
    site.put("hosts/db1", host).await;
    // `HostDown` would take the place of the exporter's alert.
    site.nodes[1].delete_alerts_of_pack(&site.token, "node").await;
    site.put("exporters/mysql", json!({"program": "mysqld_exporter", "hosts": ["db1"]})).await;
    site.fires("WatchkeepExporterDown", r#""exporter":"mysql""#).await;

    let twins = r#"label_replace(vector(1), "a", "1", "", "") or vector(1)"#;
    let rule = json!({"record": "joined", "expr": format!("vector(1) * on () ({twins})")});
    site.put("rule-groups/failing", json!({"rules": [rule]})).await;
    site.fires("WatchkeepRulesFailing", r#""rule_group":"failing""#).await;

    // Its passphrase never gets a value.
    site.put("secrets/passphrase", json!({})).await;
    let mut settings = site.get("/api/v1/settings/default").await["spec"].take();
    settings["backups"] = json!({"passphrase_secret": "passphrase"});
    site.put("settings/default", settings).await;
    site.fires("WatchkeepBackupOverdue", "").await;

    site.a_cmdb_forgets_all_hosts().await;
    site.fires("WatchkeepListHeld", r#""list":"hosts of cmdb""#).await;

    // Found by no checker, only by the running program.
    let no_authority = site.nodes[0].config.home.join("no-authority.pem");
    fs::write(&no_authority, "no certificate").unwrap();
    site.put("projects/lab", json!({})).await;
    let target = json!({"job": "broken", "project": "lab", "targets": [format!("{NET}.9:9")]});
    site.put("scrape-jobs/broken", json!({})).await;
    site.put("targets/broken", target).await;
    site.scrapes("broken").await;
    site.put("scrape-jobs/broken", json!({"tls_config": {"ca_file": no_authority}})).await;
    site.fires("WatchkeepConfigurationRefused", r#""exported_component":"prometheus""#).await;

    site.remove_the_alertmanager_of(0).await;
    site.fires("WatchkeepReplicaMissing", r#""component":"alertmanager""#).await;

    site.kill(0);
    site.fires("WatchkeepNodeDown", &format!(r#""node":"{NET}.1""#)).await;
    site.kill(2);
    site.fires("WatchkeepNoQuorum", &format!(r#""node":"{NET}.2""#)).await;

    let fired = site.fired.lock().unwrap().clone();
    let is_shown = |rule: &&String| {
        fired.contains(*rule) || WITH_THANOS.contains(&rule.as_str()) || *rule == WITH_A_BUG
    };
    let silent: Vec<_> = site.rules.iter().filter(|rule| !is_shown(rule)).collect();
    assert!(silent.is_empty(), "rules that never fired: {silent:?}");
}

struct Site {
    nodes: Vec<Node>,
    /// Of the third node.
    disk: SmallDisk,
    token: String,
    http: reqwest::Client,
    /// Takes, refuses and fails, by the path.
    other_side: String,
    /// What the channel that works was sent.
    told: Arc<Mutex<Vec<Value>>>,
    rules: BTreeSet<String>,
    fired: Mutex<BTreeSet<String>>,
}

/// A certificate for the portal that ends in five days, with its key.
fn old_certificate(dir: &Path) -> (PathBuf, PathBuf) {
    let role =
        Role::Public { names: Vec::new(), addresses: vec![format!("{NET}.1").parse().unwrap()] };
    let now = Duration::from_millis(watchkeep_base::clock::now_unix_ms());
    let made = now + 5 * DAY - LEAF_LIFE;
    let issued = Authority::create("0011").unwrap().issue_at(&role, made).unwrap();
    let (cert, key) = (dir.join("portal.pem"), dir.join("portal.key"));
    fs::write(&cert, issued.cert_pem).unwrap();
    fs::write(&key, issued.key_pem.expose()).unwrap();
    (cert, key)
}

/// Three channels: one that works, one that refuses, one that is out of order.
async fn channels(told: Arc<Mutex<Vec<Value>>>) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let take = move |body: axum::body::Bytes| {
        told.lock().unwrap().push(serde_json::from_slice(&body).unwrap_or_default());
        async { StatusCode::OK }
    };
    let app = Router::new()
        .route("/works", post(take))
        .route("/refuses", post(|| async { StatusCode::FORBIDDEN }))
        .route("/broken", post(|| async { StatusCode::SERVICE_UNAVAILABLE }));
    tokio::spawn(async move { axum::serve(listener, app).await });
    address
}

impl Site {
    async fn start(dir: &Path) -> Self {
        let mut configs = NodeConfig::three(dir, NET);
        let (cert, key) = old_certificate(dir);
        configs[0].public = format!("cert = {cert:?}\nkey = {key:?}\n");
        let Some(disk) = SmallDisk::mount(&configs[2].data(), 2000) else {
            needs::skip("permission to mount a tmpfs in a namespace");
        };
        configs[2].command = disk.command(program());
        let mut nodes = Vec::new();
        for mut config in configs {
            config.add_unpacked_programs();
            nodes.push(config.start());
        }
        let mut passwords: Vec<PathBuf> =
            nodes.iter().map(|node| node.config.data().join("initial-admin-password")).collect();
        passwords.push(disk.path("initial-admin-password"));
        let token = eventually("the first account", TIMEOUT, || async {
            let mut read = passwords.iter().filter_map(|file| fs::read_to_string(file).ok());
            let password = read.next().ok_or("no password")?;
            let api = Api::new(&nodes[1].config.url()).map_err(|error| error.to_string())?;
            let made = api.make_token("admin", password.trim(), "test").await;
            made.map_err(|error| error.to_string())
        })
        .await;
        let http = crate::harness::http().timeout(Duration::from_secs(5));
        Self {
            nodes,
            disk,
            token,
            http: http.build().unwrap(),
            other_side: String::new(),
            told: Arc::default(),
            rules: BTreeSet::new(),
            fired: Mutex::default(),
        }
    }

    /// The second node is the one that stays.
    async fn get(&self, path: &str) -> Value {
        let (status, answer) =
            self.nodes[1].call(&self.token, "GET", path, Value::Null).await.unwrap();
        assert_eq!(status, 200, "{path}: {answer}");
        answer
    }

    async fn put(&self, path: &str, spec: Value) {
        self.nodes[1].put(&self.token, path, spec).await;
    }

    async fn the_rules_are_there_and_say_where_they_come_from(&mut self) {
        let group = eventually("the built-in rules", TIMEOUT, || async {
            let (status, group) =
                self.nodes[1].call(&self.token, "GET", GROUP, Value::Null).await?;
            if status == 200 { Ok(group) } else { Err(group.to_string()) }
        })
        .await;
        assert_eq!(group["labels"]["origin"], "watchkeep", "{group}");
        let rules = group["spec"]["rules"].as_array().unwrap();
        self.rules = rules.iter().map(|rule| rule["alert"].as_str().unwrap().to_owned()).collect();
        let observed = self.get("/api/v1/observed/rules?group=watchkeep").await;
        for rule in observed["items"].as_array().unwrap() {
            assert_eq!((&rule["built_in"], &rule["project"]), (&json!("original"), &json!("")));
        }
    }

    async fn operators_are_told_by_the_default_receiver(&mut self) {
        let address = channels(Arc::clone(&self.told)).await;
        self.other_side.clone_from(&address);
        let timing =
            json!({"scrape_interval": "2s", "scrape_timeout": "2s", "evaluation_interval": "1s"});
        self.put(
            "settings/default",
            json!({"outgoing": {"allow": [address]}, "prometheus": timing}),
        )
        .await;
        let names = ["works", "refuses", "refuses-notices", "broken"];
        for name in names {
            let url = format!("http://{address}/{}", name.trim_end_matches("-notices"));
            self.put(
                &format!("channels/{name}"),
                json!({"type": "webhook", "title": name, "url": url}),
            )
            .await;
        }
        self.put("receivers/operators", json!({"title": "Operators", "channels": names})).await;
        let settings = json!({
            "outgoing": {"allow": [address]},
            "prometheus": timing,
            "alertmanager": {"default_receiver": "operators", "group_wait": "1s"},
        });
        self.put("settings/default", settings).await;
    }

    /// No waiting, and seconds where it is minutes that a notification may wait.
    async fn an_admin_makes_the_rules_impatient(&self) {
        let mut group = self.get(GROUP).await;
        for rule in group["spec"]["rules"].as_array_mut().unwrap() {
            rule["for"] = "0s".into();
            let patience = rule["expr"].as_str().unwrap().replace("> 300", "> 3");
            rule["expr"] = patience.into();
        }
        self.put("rule-groups/watchkeep", group["spec"].clone()).await;
        let observed = self.get("/api/v1/observed/rules?group=watchkeep").await;
        let items = observed["items"].as_array().unwrap();
        assert!(items.iter().all(|rule| rule["built_in"] == "changed"), "{observed}");
    }

    async fn a_cmdb_forgets_all_hosts(&self) {
        let known = json!([{"name": "db1", "spec": {"title": "Orders"}}]);
        for (items, wanted) in [(known, 200), (json!([]), 409)] {
            let (path, list) = ("/api/v1/hosts?source=cmdb&prune=true", json!({ "items": items }));
            let (status, answer) =
                self.nodes[1].call(&self.token, "PUT", path, list).await.unwrap();
            assert_eq!(status, wanted, "{answer}");
        }
    }

    /// Waits until a Prometheus has a target of this job: one that it scrapes already is refused
    /// with its new settings, a new one would only be logged.
    async fn scrapes(&self, job: &str) {
        eventually("a Prometheus to scrape the job", SOON, || async {
            for node in &self.nodes {
                let address = &node.config.address;
                let url = format!("http://{address}:9090/api/v1/targets?scrapePool={job}");
                let Ok(answer) = program_get(&self.http, &node.config.data(), &url).send().await
                else {
                    continue;
                };
                let answer: Value = answer.json().await.unwrap_or_default();
                let targets = answer["data"]["activeTargets"].as_array();
                if targets.is_some_and(|targets| !targets.is_empty()) {
                    return Ok(());
                }
            }
            Err("none does".to_owned())
        })
        .await;
    }

    /// Waits until one of the Prometheus has an alert of this rule that fires, with `part` among its
    /// labels.
    async fn fires(&self, rule: &str, part: &str) {
        let began = std::time::Instant::now();
        eventually(&format!("{rule} to fire"), SOON, || async {
            let mut seen = Vec::new();
            for node in &self.nodes {
                let url = format!("http://{}:9090/api/v1/alerts", node.config.address);
                let home = node.config.data();
                let inside = self.disk.path("");
                for data in [&home, &inside] {
                    let Ok(answer) = program_get(&self.http, data, &url).send().await else {
                        continue;
                    };
                    let Ok(answer) = answer.json::<Value>().await else { continue };
                    seen.extend(answer["data"]["alerts"].as_array().into_iter().flatten().cloned());
                }
            }
            let is_it = |alert: &Value| {
                let labels = &alert["labels"];
                alert["state"] == "firing"
                    && labels["alertname"] == rule
                    && labels.get("project").is_none()
                    && labels.to_string().contains(part)
            };
            if seen.iter().any(is_it) { Ok(()) } else { Err(format!("{seen:?}")) }
        })
        .await;
        println!("{rule} after {:?}", began.elapsed());
        self.fired.lock().unwrap().insert(rule.to_owned());
    }

    async fn the_default_receiver_was_told_of(&self, rule: &str) {
        eventually("a message to the default receiver", SOON, || async {
            let told = format!("{:?}", self.told.lock().unwrap());
            if told.contains(rule) { Ok(()) } else { Err(told) }
        })
        .await;
        // And whoever looks sees it, also without a project.
        eventually("it to be shown", SOON, || async {
            let alerts = self.get("/api/v1/alerts").await;
            if alerts.to_string().contains(rule) { Ok(()) } else { Err(alerts.to_string()) }
        })
        .await;
    }

    /// Its program is taken away, then it is ended: nothing can start it again.
    async fn remove_the_alertmanager_of(&self, n: usize) {
        let home = self.nodes[n].config.home.display().to_string();
        let pid = eventually("an Alertmanager", SOON, || async {
            let entries = fs::read_dir("/proc").unwrap().flatten();
            let mut pids = entries.filter_map(|it| it.file_name().to_str()?.parse::<u32>().ok());
            let is_it = |pid: &u32| {
                let line = fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
                let line = String::from_utf8_lossy(&line).into_owned();
                let (exe, rest) = line.split_once('\0').unwrap_or_default();
                exe.contains("alertmanager") && rest.contains(&home)
            };
            pids.find(is_it).ok_or_else(|| "none".to_owned())
        })
        .await;
        let program = fs::read_link(format!("/proc/{pid}/exe")).unwrap();
        fs::remove_file(&program).unwrap_or_else(|error| panic!("{program:?}: {error}"));
        kill(pid);
    }

    /// `kill -9` of a control plane; its programs run on.
    fn kill(&self, n: usize) {
        kill_process(self.nodes[n].pid(), Signal::KILL).unwrap();
    }
}

impl Drop for Site {
    /// Programs of nodes that were killed have nobody else to end them.
    fn drop(&mut self) {
        for node in &self.nodes {
            let home = node.config.home.display().to_string();
            for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
                let Some(pid) = entry.file_name().to_str().and_then(|name| name.parse().ok())
                else {
                    continue;
                };
                let line = fs::read(entry.path().join("cmdline")).unwrap_or_default();
                if pid != std::process::id() && String::from_utf8_lossy(&line).contains(&home) {
                    kill(pid);
                }
            }
        }
    }
}
