//! Watchkeep monitors itself: each built-in rule fires once, in the real Prometheus, for a real fault. An admin first
//! shortens the rules' delays, by editing them like any other rules.

use crate::harness::{
    demo::kill,
    disk::SmallDisk,
    needs,
    network::{NET, SERVER},
    node::{NodeConfig, TIMEOUT},
    program, program_get,
    site::{Site, program::ALL_PROGRAMS},
    wait::eventually,
};
use axum::{Router, http::StatusCode, routing::post};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};
use watchkeep_peer::ca::{Authority, LEAF_LIFE, Role};

/// The longest `for` of a built-in rule that is tried here, and a margin.
const FIRE_TIMEOUT: Duration = Duration::from_secs(300);
const DAY: Duration = Duration::from_secs(24 * 3600);
const GROUP: &str = "/api/v1/rule-groups/watchkeep";
/// These need Thanos. The tests in `storage` make uploads fail, and make Compact fail and halt.
const NEED_THANOS: [&str; 3] =
    ["WatchkeepUploadsFailing", "WatchkeepCompactFailing", "WatchkeepCompactHalted"];
/// The tests in `limits` flood Prometheus, and promtool tests the last rule.
const NEED_A_FLOOD: [&str; 3] =
    ["WatchkeepTargetOverLimit", "WatchkeepTargetNearLimit", "WatchkeepSeriesNearLimit"];
/// Needs a slow device, which the pack case `snmp` has.
const NEEDS_A_DEVICE: &str = "WatchkeepTargetUnreadable";
/// `hosts::central` locks the account of one node.
const NEEDS_A_DATABASE: &str = "WatchkeepNodeCannotRead";
/// `systemd::logins` blocks a port.
const NEEDS_A_FIREWALL: &str = "WatchkeepPortBlocked";
/// Only a bug triggers this one. `app::task_tests` shows the metric in a real node, and promtool tests the rule.
const NEEDS_A_BUG: &str = "WatchkeepTaskStuck";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_built_in_rule_fires_for_a_real_fault() {
    let mut rules = BuiltInRules::start().await;
    rules.the_rules_are_there_and_say_where_they_come_from().await;
    rules.set_up_the_default_receiver().await;
    rules.an_admin_shortens_the_delays().await;

    rules.fires("WatchkeepCertificateEnding", r#""certificate":"public""#).await;

    // The node on the small disk unpacks its programs there, which would take the space that is left.
    eventually("the programs of all nodes", TIMEOUT, || async {
        let status = rules.site.on(1).get("/api/v1/status").await.unwrap();
        let components = status["components"].as_array().unwrap();
        let has_all_alertmanagers =
            components.iter().filter(|it| it["name"] == "alertmanager").count() == 3;
        let is_ready = has_all_alertmanagers && components.iter().all(|it| it["state"] == "ready");
        if is_ready { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
    rules.disk.fill_but(20);
    rules.fires("WatchkeepDiskFilling", &format!(r#""node":"{NET}.3""#)).await;
    rules.disk.free();
    // The alerts so far went to four channels: one accepts them, one is out of order, and two refuse both the alerts
    // and the notices about each other's failure.
    rules.the_default_receiver_was_notified_of("WatchkeepCertificateEnding").await;
    rules.fires("WatchkeepNotificationsFailing", "").await;
    rules.fires("WatchkeepNotificationsLate", "").await;

    // Acts like an external Alertmanager whose token was revoked, and that keeps retrying.
    for _ in 0..30 {
        let path = "/api/v1/notify/operators";
        let (status, response) =
            rules.site.nodes[1].call("revoked", "POST", path, json!({})).await.unwrap();
        assert_eq!(status, 401, "{response}");
    }
    rules.fires("WatchkeepCredentialsRefused", "").await;

    for name in ["refuses", "broken"] {
        let url = format!("http://{}/{name}", rules.webhook_server);
        rules.site.on(1).put(&format!("remote-storages/{name}"), json!({"url": url})).await;
    }
    rules.fires("WatchkeepRemoteStorageLosing", r#""remote_name":"refuses""#).await;
    rules.fires("WatchkeepRemoteStorageBehind", r#""remote_name":"broken""#).await;
    // Both stay declared: Prometheus takes a minute to drop a storage that does not respond.

    // Nothing listens at this address.
    rules.site.on(1).put("secrets/lost", json!({})).await;
    let lost = json!({"servers": [format!("http://{SERVER}:8420")], "token_secret": "lost"});
    rules.site.on(1).put("regions/lost", lost).await;
    rules.fires("WatchkeepRegionLost", r#""region":"lost""#).await;

    // A host whose agent is gone.
    let host = json!({"agent": "0".repeat(32), "address": SERVER});
    rules.site.on(1).put("hosts/db1", host).await;
    // `HostDown` would take the place of the exporter's alert.
    rules.site.on(1).delete_alerts_of_pack("node").await;
    rules
        .site
        .on(1)
        .put("exporters/mysql", json!({"program": "mysqld_exporter", "hosts": ["db1"]}))
        .await;
    rules.fires("WatchkeepExporterDown", r#""exporter":"mysql""#).await;

    let twins = r#"label_replace(vector(1), "a", "1", "", "") or vector(1)"#;
    let rule = json!({"record": "joined", "expr": format!("vector(1) * on () ({twins})")});
    rules.site.on(1).put("rule-groups/failing", json!({"rules": [rule]})).await;
    rules.fires("WatchkeepRulesFailing", r#""rule_group":"failing""#).await;

    // Its passphrase never gets a value.
    rules.site.on(1).put("secrets/passphrase", json!({})).await;
    let mut settings =
        rules.site.on(1).get("/api/v1/settings/default").await.unwrap()["spec"].take();
    settings["backups"] = json!({"passphrase_secret": "passphrase"});
    rules.site.on(1).put("settings/default", settings).await;
    rules.fires("WatchkeepBackupOverdue", "").await;

    rules.a_cmdb_forgets_all_hosts().await;
    rules.fires("WatchkeepListHeld", r#""list":"hosts of cmdb""#).await;

    // No checker finds this mistake, only the running program.
    let no_authority = rules.site.nodes[0].config.home.join("no-authority.pem");
    fs::write(&no_authority, "no certificate").unwrap();
    rules.site.on(1).put("projects/lab", json!({})).await;
    let target = json!({"job": "broken", "project": "lab", "targets": [format!("{SERVER}:9")]});
    rules.site.on(1).put("scrape-jobs/broken", json!({})).await;
    rules.site.on(1).put("targets/broken", target).await;
    rules.scrapes("broken").await;
    rules
        .site
        .on(1)
        .put("scrape-jobs/broken", json!({"tls_config": {"ca_file": no_authority}}))
        .await;
    rules.fires("WatchkeepConfigurationRefused", r#""exported_component":"prometheus""#).await;

    rules.remove_the_alertmanager_of(0).await;
    rules.fires("WatchkeepReplicaMissing", r#""component":"alertmanager""#).await;

    rules.site.kill(0);
    rules.fires("WatchkeepNodeDown", &format!(r#""node":"{NET}.1""#)).await;
    rules.site.kill(2);
    rules.fires("WatchkeepNoQuorum", &format!(r#""node":"{NET}.2""#)).await;

    let fired = rules.fired.lock().unwrap().clone();
    let is_shown = |rule: &&String| {
        fired.contains(*rule)
            || NEED_A_FLOOD.contains(&rule.as_str())
            || NEED_THANOS.contains(&rule.as_str())
            || [NEEDS_A_BUG, NEEDS_A_DATABASE, NEEDS_A_DEVICE, NEEDS_A_FIREWALL]
                .contains(&rule.as_str())
    };
    let silent: Vec<_> = rules.names.iter().filter(|rule| !is_shown(rule)).collect();
    assert!(silent.is_empty(), "rules that never fired: {silent:?}");
}

struct BuiltInRules {
    /// Requests go to its second node, which is never killed.
    site: Site,
    /// The third node's disk.
    disk: SmallDisk,
    /// The address of a server that accepts, refuses or fails, depending on the path.
    webhook_server: String,
    /// The messages that the working channel received.
    received: Arc<Mutex<Vec<Value>>>,
    names: BTreeSet<String>,
    fired: Mutex<BTreeSet<String>>,
}

/// A certificate for the portal that expires in five days, with its key.
fn old_certificate(dir: &Path) -> (PathBuf, PathBuf) {
    let role =
        Role::Public { names: Vec::new(), addresses: vec![format!("{NET}.1").parse().unwrap()] };
    let now = Duration::from_millis(watchkeep_base::clock::now_unix_ms());
    let issued_at = now + 5 * DAY - LEAF_LIFE;
    let issued = Authority::create("0011").unwrap().issue_at(&role, issued_at).unwrap();
    let cert = dir.join("portal.pem");
    let key = dir.join("portal.key");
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

impl BuiltInRules {
    async fn start() -> Self {
        let mut disk = None;
        let configure = |n: usize, config: &mut NodeConfig| {
            if n == 0 {
                let (cert, key) = old_certificate(&config.home);
                config.public = format!("cert = {cert:?}\nkey = {key:?}\n");
            } else if n == 2 {
                let Some(small) = SmallDisk::mount(&config.data(), 2000) else {
                    needs::skip("permission to mount a tmpfs in a namespace");
                };
                config.command = small.command(program());
                disk = Some(small);
            }
        };
        let site = Site::builder()
            .nodes(3)
            .programs(ALL_PROGRAMS)
            .real_timers()
            .start_with(configure)
            .await;
        Self {
            site,
            disk: disk.unwrap(),
            webhook_server: String::new(),
            received: Arc::default(),
            names: BTreeSet::new(),
            fired: Mutex::default(),
        }
    }

    async fn the_rules_are_there_and_say_where_they_come_from(&mut self) {
        let group = eventually("the built-in rules", TIMEOUT, || async {
            let (status, group) = self.site.on(1).call("GET", GROUP, Value::Null).await?;
            if status == 200 { Ok(group) } else { Err(group.to_string()) }
        })
        .await;
        assert_eq!(group["labels"]["origin"], "watchkeep", "{group}");
        let rules = group["spec"]["rules"].as_array().unwrap();
        self.names = rules.iter().map(|rule| rule["alert"].as_str().unwrap().to_owned()).collect();
        let observed = self.site.on(1).get("/api/v1/observed/rules?group=watchkeep").await.unwrap();
        for rule in observed["items"].as_array().unwrap() {
            assert_eq!((&rule["built_in"], &rule["project"]), (&json!("original"), &json!("")));
        }
    }

    async fn set_up_the_default_receiver(&mut self) {
        let address = channels(Arc::clone(&self.received)).await;
        self.webhook_server.clone_from(&address);
        let timing =
            json!({"scrape_interval": "2s", "scrape_timeout": "2s", "evaluation_interval": "1s"});
        self.site
            .on(1)
            .put(
                "settings/default",
                json!({"outgoing": {"allow": [address]}, "prometheus": timing}),
            )
            .await;
        let names = ["works", "refuses", "refuses-notices", "broken"];
        for name in names {
            let url = format!("http://{address}/{}", name.trim_end_matches("-notices"));
            self.site
                .on(1)
                .put(
                    &format!("channels/{name}"),
                    json!({"type": "webhook", "title": name, "url": url}),
                )
                .await;
        }
        self.site
            .on(1)
            .put("receivers/operators", json!({"title": "Operators", "channels": names}))
            .await;
        let settings = json!({
            "outgoing": {"allow": [address]},
            "prometheus": timing,
            "alertmanager": {"default_receiver": "operators", "group_wait": "1s"},
        });
        self.site.on(1).put("settings/default", settings).await;
    }

    /// Sets every `for` to zero, and the threshold for late notifications to seconds instead of minutes.
    async fn an_admin_shortens_the_delays(&self) {
        let mut group = self.site.on(1).get(GROUP).await.unwrap();
        for rule in group["spec"]["rules"].as_array_mut().unwrap() {
            rule["for"] = "0s".into();
            let expr = rule["expr"].as_str().unwrap().replace("> 300", "> 3");
            rule["expr"] = expr.into();
        }
        self.site.on(1).put("rule-groups/watchkeep", group["spec"].clone()).await;
        let observed = self.site.on(1).get("/api/v1/observed/rules?group=watchkeep").await.unwrap();
        let items = observed["items"].as_array().unwrap();
        assert!(items.iter().all(|rule| rule["built_in"] == "changed"), "{observed}");
    }

    async fn a_cmdb_forgets_all_hosts(&self) {
        let known = json!([{"name": "db1", "spec": {"title": "Orders"}}]);
        for (items, wanted) in [(known, 200), (json!([]), 409)] {
            let path = "/api/v1/hosts?source=cmdb&prune=true";
            let list = json!({ "items": items });
            let (status, response) = self.site.on(1).call("PUT", path, list).await.unwrap();
            assert_eq!(status, wanted, "{response}");
        }
    }

    /// Waits until a Prometheus has a target of this job. Bad settings are refused only for a job that it already
    /// scrapes; for a new one they are just logged.
    async fn scrapes(&self, job: &str) {
        eventually("a Prometheus to scrape the job", FIRE_TIMEOUT, || async {
            for node in &self.site.nodes {
                let address = &node.config.address;
                let url = format!("http://{address}:9090/api/v1/targets?scrapePool={job}");
                let Ok(response) =
                    program_get(&self.site.http, &node.config.data(), &url).send().await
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
            for node in &self.site.nodes {
                let url = format!("http://{}:9090/api/v1/alerts", node.config.address);
                let home = node.config.data();
                let inside = self.disk.path("");
                for data in [&home, &inside] {
                    let Ok(response) = program_get(&self.site.http, data, &url).send().await else {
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
            let alerts = self.site.on(1).get("/api/v1/alerts").await.unwrap();
            if alerts.to_string().contains(rule) { Ok(()) } else { Err(alerts.to_string()) }
        })
        .await;
    }

    /// Deletes its executable and kills it, so that it cannot be restarted.
    async fn remove_the_alertmanager_of(&self, n: usize) {
        let pid = eventually("an Alertmanager", FIRE_TIMEOUT, || async {
            self.site.pids(n, "alertmanager").pop().ok_or_else(|| "none".to_owned())
        })
        .await;
        let program = fs::read_link(format!("/proc/{pid}/exe")).unwrap();
        fs::remove_file(&program).unwrap_or_else(|error| panic!("{program:?}: {error}"));
        kill(pid);
    }
}
