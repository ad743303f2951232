//! Watchkeep monitors itself: each built-in rule fires once, in the real Prometheus, for a real fault. An admin first
//! shortens the rules' delays, by editing them like any other rules.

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
const FIRE_TIMEOUT: Duration = Duration::from_secs(300);
const DAY: Duration = Duration::from_secs(24 * 3600);
const GROUP: &str = "/api/v1/rule-groups/watchkeep";
/// These need Thanos. The tests in `storage` make uploads fail, and make Compact fail and halt.
const NEED_THANOS: [&str; 3] =
    ["WatchkeepUploadsFailing", "WatchkeepCompactFailing", "WatchkeepCompactHalted"];
/// Needs a slow device, which the pack case `snmp` has.
const NEEDS_A_DEVICE: &str = "WatchkeepTargetUnreadable";
/// Only a bug triggers this one. `app::task_tests` shows the metric in a real node, and promtool tests the rule.
const NEEDS_A_BUG: &str = "WatchkeepTaskStuck";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_built_in_rule_fires_for_a_real_fault() {
    let dir = home();
    let mut site = Site::start(dir.path()).await;
    site.the_rules_are_there_and_say_where_they_come_from().await;
    site.set_up_the_default_receiver().await;
    site.an_admin_shortens_the_delays().await;

    site.fires("WatchkeepCertificateEnding", r#""certificate":"public""#).await;

    // The node on the small disk unpacks its programs there, which would take the space that is left.
    eventually("the programs of all nodes", TIMEOUT, || async {
        let status = site.get("/api/v1/status").await;
        let components = status["components"].as_array().unwrap();
        let has_all_alertmanagers =
            components.iter().filter(|it| it["name"] == "alertmanager").count() == 3;
        let is_ready = has_all_alertmanagers && components.iter().all(|it| it["state"] == "ready");
        if is_ready { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
    site.disk.fill_but(20);
    site.fires("WatchkeepDiskFilling", &format!(r#""node":"{NET}.3""#)).await;
    site.disk.free();
    // The alerts so far went to four channels: one accepts them, one is out of order, and two refuse both the alerts
    // and the notices about each other's failure.
    site.the_default_receiver_was_notified_of("WatchkeepCertificateEnding").await;
    site.fires("WatchkeepNotificationsFailing", "").await;
    site.fires("WatchkeepNotificationsLate", "").await;

    // Acts like an external Alertmanager whose token was revoked, and that keeps retrying.
    for _ in 0..30 {
        let path = "/api/v1/notify/operators";
        let (status, response) =
            site.nodes[1].call("revoked", "POST", path, json!({})).await.unwrap();
        assert_eq!(status, 401, "{response}");
    }
    site.fires("WatchkeepCredentialsRefused", "").await;

    for name in ["refuses", "broken"] {
        let url = format!("http://{}/{name}", site.webhook_server);
        site.put(&format!("remote-storages/{name}"), json!({"url": url})).await;
    }
    site.fires("WatchkeepRemoteStorageLosing", r#""remote_name":"refuses""#).await;
    site.fires("WatchkeepRemoteStorageBehind", r#""remote_name":"broken""#).await;
    // Both stay declared: Prometheus takes a minute to drop a storage that does not respond.

    // Nothing listens at this address.
    site.put("secrets/lost", json!({})).await;
    let lost = json!({"servers": [format!("http://{NET}.9:8420")], "token_secret": "lost"});
    site.put("regions/lost", lost).await;
    site.fires("WatchkeepRegionLost", r#""region":"lost""#).await;

    // A host whose agent is gone.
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

    // No checker finds this mistake, only the running program.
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
        fired.contains(*rule)
            || NEED_THANOS.contains(&rule.as_str())
            || [NEEDS_A_BUG, NEEDS_A_DEVICE].contains(&rule.as_str())
    };
    let silent: Vec<_> = site.rules.iter().filter(|rule| !is_shown(rule)).collect();
    assert!(silent.is_empty(), "rules that never fired: {silent:?}");
}

struct Site {
    nodes: Vec<Node>,
    /// The third node's disk.
    disk: SmallDisk,
    token: String,
    http: reqwest::Client,
    /// The address of a server that accepts, refuses or fails, depending on the path.
    webhook_server: String,
    /// The messages that the working channel received.
    received: Arc<Mutex<Vec<Value>>>,
    rules: BTreeSet<String>,
    fired: Mutex<BTreeSet<String>>,
}

/// A certificate for the portal that expires in five days, with its key.
fn old_certificate(dir: &Path) -> (PathBuf, PathBuf) {
    let role =
        Role::Public { names: Vec::new(), addresses: vec![format!("{NET}.1").parse().unwrap()] };
    let now = Duration::from_millis(watchkeep_base::clock::now_unix_ms());
    let issued_at = now + 5 * DAY - LEAF_LIFE;
    let issued = Authority::create("0011").unwrap().issue_at(&role, issued_at).unwrap();
    let (cert, key) = (dir.join("portal.pem"), dir.join("portal.key"));
    fs::write(&cert, issued.cert_pem).unwrap();
    fs::write(&key, issued.key_pem.expose()).unwrap();
    (cert, key)
}

/// Serves three webhooks: one works, one refuses, one is out of order. Returns the address.
async fn channels(received: Arc<Mutex<Vec<Value>>>) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let accept = move |body: axum::body::Bytes| {
        received.lock().unwrap().push(serde_json::from_slice(&body).unwrap_or_default());
        async { StatusCode::OK }
    };
    let app = Router::new()
        .route("/works", post(accept))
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
            let token = api.make_token("admin", password.trim(), "test").await;
            token.map_err(|error| error.to_string())
        })
        .await;
        let http = crate::harness::http().timeout(Duration::from_secs(5));
        Self {
            nodes,
            disk,
            token,
            http: http.build().unwrap(),
            webhook_server: String::new(),
            received: Arc::default(),
            rules: BTreeSet::new(),
            fired: Mutex::default(),
        }
    }

    /// Uses the second node, which is never killed.
    async fn get(&self, path: &str) -> Value {
        let (status, response) =
            self.nodes[1].call(&self.token, "GET", path, Value::Null).await.unwrap();
        assert_eq!(status, 200, "{path}: {response}");
        response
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

    async fn set_up_the_default_receiver(&mut self) {
        let address = channels(Arc::clone(&self.received)).await;
        self.webhook_server.clone_from(&address);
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

    /// Sets every `for` to zero, and the threshold for late notifications to seconds instead of minutes.
    async fn an_admin_shortens_the_delays(&self) {
        let mut group = self.get(GROUP).await;
        for rule in group["spec"]["rules"].as_array_mut().unwrap() {
            rule["for"] = "0s".into();
            let expr = rule["expr"].as_str().unwrap().replace("> 300", "> 3");
            rule["expr"] = expr.into();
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
            let (status, response) =
                self.nodes[1].call(&self.token, "PUT", path, list).await.unwrap();
            assert_eq!(status, wanted, "{response}");
        }
    }

    /// Waits until a Prometheus has a target of this job. Bad settings are refused only for a job that it already
    /// scrapes; for a new one they are just logged.
    async fn scrapes(&self, job: &str) {
        eventually("a Prometheus to scrape the job", FIRE_TIMEOUT, || async {
            for node in &self.nodes {
                let address = &node.config.address;
                let url = format!("http://{address}:9090/api/v1/targets?scrapePool={job}");
                let Ok(response) = program_get(&self.http, &node.config.data(), &url).send().await
                else {
                    continue;
                };
                let response: Value = response.json().await.unwrap_or_default();
                let targets = response["data"]["activeTargets"].as_array();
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
        eventually(&format!("{rule} to fire"), FIRE_TIMEOUT, || async {
            let mut seen = Vec::new();
            for node in &self.nodes {
                let url = format!("http://{}:9090/api/v1/alerts", node.config.address);
                let home = node.config.data();
                let inside = self.disk.path("");
                for data in [&home, &inside] {
                    let Ok(response) = program_get(&self.http, data, &url).send().await else {
                        continue;
                    };
                    let Ok(response) = response.json::<Value>().await else { continue };
                    seen.extend(
                        response["data"]["alerts"].as_array().into_iter().flatten().cloned(),
                    );
                }
            }
            let is_match = |alert: &Value| {
                let labels = &alert["labels"];
                alert["state"] == "firing"
                    && labels["alertname"] == rule
                    && labels.get("project").is_none()
                    && labels.to_string().contains(part)
            };
            if seen.iter().any(is_match) { Ok(()) } else { Err(format!("{seen:?}")) }
        })
        .await;
        println!("{rule} after {:?}", began.elapsed());
        self.fired.lock().unwrap().insert(rule.to_owned());
    }

    async fn the_default_receiver_was_notified_of(&self, rule: &str) {
        eventually("a message to the default receiver", FIRE_TIMEOUT, || async {
            let received = format!("{:?}", self.received.lock().unwrap());
            if received.contains(rule) { Ok(()) } else { Err(received) }
        })
        .await;
        // It is also in the list of alerts, although it has no project.
        eventually("it to be shown", FIRE_TIMEOUT, || async {
            let alerts = self.get("/api/v1/alerts").await;
            if alerts.to_string().contains(rule) { Ok(()) } else { Err(alerts.to_string()) }
        })
        .await;
    }

    /// Deletes its executable and kills it, so that it cannot be restarted.
    async fn remove_the_alertmanager_of(&self, n: usize) {
        let home = self.nodes[n].config.home.display().to_string();
        let pid = eventually("an Alertmanager", FIRE_TIMEOUT, || async {
            let entries = fs::read_dir("/proc").unwrap().flatten();
            let mut pids = entries.filter_map(|it| it.file_name().to_str()?.parse::<u32>().ok());
            let is_match = |pid: &u32| {
                let line = fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
                let line = String::from_utf8_lossy(&line).into_owned();
                let (exe, rest) = line.split_once('\0').unwrap_or_default();
                exe.contains("alertmanager") && rest.contains(&home)
            };
            pids.find(is_match).ok_or_else(|| "none".to_owned())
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
    /// Kills the programs of killed nodes, which would otherwise run on.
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
