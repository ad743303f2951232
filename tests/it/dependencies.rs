//! One outage across projects, with the real Alertmanager: a switch with monitors behind it, and a shared host.

use crate::harness::{
    home,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    processes::pids,
    program,
    wait::{always, eventually},
};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{process::Command, time::Duration};
use watchkeep_demo::inbox::Inbox;

const NET: &str = "127.0.97";

struct Site {
    node: Node,
    token: String,
    inbox: Inbox,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_maintenance_of_a_parent_mutes_no_other_project_and_a_restart_alarms_nobody() {
    let dir = home();
    let site = Site::start(NodeConfig::new(&dir.path().join("n1"), &format!("{NET}.1"))).await;
    // The generated rule waits a minute; this one has the same labels.
    let switch = site.monitor("switch").await.unwrap();
    site.fire("DependencyDown", &switch, json!({"parent_monitor": switch["id"]})).await;
    site.receives(&["DependencyDown"]).await;
    for (alert, name) in [("TillDown", "till"), ("VaultDown", "vault")] {
        site.fire(alert, &site.monitor(name).await.unwrap(), json!({})).await;
        eventually("the dependency to hold it back", TIMEOUT, || async {
            let monitor = site.monitor(name).await?;
            if monitor["held_back"] == json!(["dependency"]) {
                Ok(())
            } else {
                Err(monitor.to_string())
            }
        })
        .await;
    }
    site.has_received(&["DependencyDown"]).unwrap();

    let mut start = Command::new(program());
    start.args(["maintenance", "start", "switch", "--for", "1h", "--data-dir"]);
    let started = start.arg(site.node.config.data()).output().unwrap();
    let stderr = String::from_utf8_lossy(&started.stderr);
    assert!(stderr.contains("monitors covered: 2, 1 of them behind a parent"), "{stderr}");
    let both = ["DependencyDown", "VaultDown"];
    site.receives(&both).await;
    assert_eq!(site.monitor("till").await.unwrap()["state"], "maintenance");

    // The new Alertmanager sends nothing for longer than the heartbeats may be missing.
    for pid in pids(&site.node.config.home, "alertmanager") {
        kill_process(Pid::from_raw(pid.try_into().unwrap()).unwrap(), Signal::KILL).unwrap();
    }
    always("no false alarm", Duration::from_secs(25), || async { site.has_received(&both) }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dead_host_with_an_exporter_of_another_project_is_one_message() {
    let dir = home();
    let site = Site::start(NodeConfig::new(&dir.path().join("n1"), &format!("{NET}.2"))).await;
    let put = async |name: &str, spec: Value| site.node.put(&site.token, name, spec).await;
    put("hosts/office", json!({"agent": "1".repeat(32), "address": format!("{NET}.8")})).await;
    put(
        "exporters/till",
        json!({"program": "redis_exporter", "hosts": ["office"], "project": "shop"}),
    )
    .await;
    // The rules of the packs wait two minutes; these raise the same alerts.
    let expr = "vector(1)";
    let rules = json!({"rules": [
        {"alert": "HostDown", "expr": expr, "labels": {"instance": "office"}},
        {"alert": "WatchkeepExporterDown", "expr": expr, "labels": {"instance": "office", "project": "shop"}},
    ]});
    put("rule-groups/dead", rules).await;
    eventually("a message", TIMEOUT, || async {
        let messages = site.inbox.messages(0);
        let alerts = &messages.first().ok_or_else(String::new)?.body["data"]["alerts"];
        assert_eq!(alerts.as_array().unwrap().len(), 2, "{alerts}");
        Ok(())
    })
    .await;
}

impl Site {
    async fn start(mut config: NodeConfig) -> Self {
        let inbox = Inbox::start(format!("{NET}.9:0").parse().unwrap()).await.unwrap();
        config.add_unpacked_programs();
        config.timings = "heartbeat_check=1,heartbeat_missing=20,alertmanager_silent=5";
        let node = config.start();
        let token = admin_token(&[&node]).await;
        let site = Self { node, token, inbox };
        site.declare().await;
        site
    }

    async fn declare(&self) {
        let put = async |name: &str, spec: Value| self.node.put(&self.token, name, spec).await;
        // An Alertmanager that starts while a dependency exists would wait for a minute.
        eventually("Alertmanager to run", TIMEOUT, || async {
            pids(&self.node.config.home, "alertmanager").first().map(drop).ok_or_else(String::new)
        })
        .await;
        let mut settings = json!({
            "outgoing": {"allow": [self.inbox.addr.to_string()]},
            "prometheus": {"scrape_interval": "2s", "scrape_timeout": "1s", "evaluation_interval": "1s"},
            "alertmanager": {"group_wait": "1s", "group_interval": "7s"},
        });
        put("settings/default", settings.clone()).await;
        let hook = json!({"type": "webhook", "url": format!("{}/hook/ops", self.inbox.url())});
        put("channels/hook", hook).await;
        put("receivers/ops", json!({"channels": ["hook"]})).await;
        settings["alertmanager"]["default_receiver"] = json!("ops");
        put("settings/default", settings).await;
        put("scrape-jobs/app", json!({})).await;
        for project in ["shop", "bank"] {
            put(&format!("projects/{project}"), json!({})).await;
        }
        for (name, project) in [("switch", "shop"), ("till", "shop"), ("vault", "bank")] {
            let target = json!({"job": "app", "project": project, "targets": [format!("{NET}.8:9")],
                "labels": {"instance": name}});
            put(&format!("targets/{name}"), target).await;
        }
        put("dependencies/rack", json!({"parent": "switch", "monitors": ["till", "vault"]})).await;
    }

    async fn monitor(&self, name: &str) -> Result<Value, String> {
        let path = format!("/api/v1/monitors?q={name}");
        Ok(self.node.call(&self.token, "GET", &path, Value::Null).await?.1["items"][0].clone())
    }

    async fn fire(&self, alert: &str, monitor: &Value, mut labels: Value) {
        (labels["job"], labels["instance"]) = (json!("app"), monitor["name"].clone());
        let rules = json!([{"alert": alert, "expr": "vector(1)", "labels": labels}]);
        let group = json!({"project": monitor["project"], "rules": rules});
        self.node.put(&self.token, &format!("rule-groups/{}", alert.to_lowercase()), group).await;
    }

    /// Panics if any other message has arrived.
    fn has_received(&self, wanted: &[&str]) -> Result<(), String> {
        let messages = self.inbox.messages(0);
        let alerts = messages.iter().flat_map(|it| it.body["data"]["alerts"].as_array().unwrap());
        let names: Vec<&str> =
            alerts.map(|it| it["labels"]["alertname"].as_str().unwrap()).collect();
        assert!(wanted.starts_with(&names), "{names:?}");
        if names == wanted { Ok(()) } else { Err(format!("{names:?}")) }
    }

    async fn receives(&self, wanted: &[&str]) {
        eventually(&format!("{wanted:?}"), TIMEOUT, || async { self.has_received(wanted) }).await;
    }
}
