//! One team imports a Prometheus with its own rules, and another adds monitors later. The inbox holds exactly the wanted
//! messages: through outages, edits during a maintenance, and an upgrade from 0.5.0 with its way back.

use crate::{
    harness::{
        home, needs,
        network::SERVER,
        program,
        site::{Site, program::ALERTING},
        wait::{always, eventually},
    },
    released::beside::unpack,
};
use axum::{Router, http::StatusCode};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    path::Path,
    process::Stdio,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{net::TcpListener, process::Command};

/// The packs' alerts wait two minutes.
const ALERT_TIMEOUT: Duration = Duration::from_mins(4);
/// Alertmanager repeats its groups.
const QUIET: Duration = Duration::from_secs(30);

struct Teams {
    site: Site,
    /// The targets at the ports 9001 to 9004. Nothing listens at 9011 to 9014.
    are_up: Arc<AtomicBool>,
    /// `PROJECT ALERT STATUS`
    expected: Vec<String>,
}

impl Teams {
    /// The shop's rule reports its machine, but not its cart, whose job drops the port from `instance`.
    async fn new(site: Site) -> Self {
        let are_up = Arc::new(AtomicBool::new(true));
        for port in 9001..=9004 {
            let are_up = Arc::clone(&are_up);
            let metrics = async move || {
                are_up.load(Ordering::Relaxed).then_some("ready 1\n").ok_or(StatusCode::BAD_GATEWAY)
            };
            let listener = TcpListener::bind((SERVER, port)).await.unwrap();
            tokio::spawn(async { axum::serve(listener, Router::new().fallback(metrics)).await });
        }
        for project in ["shop", "bank"] {
            site.add_notified_project(project).await;
        }
        let job = |name: &str, port: u16| json!({"job_name": name, "scrape_interval": "5s", "static_configs": [{"targets": [format!("{SERVER}:{port}")]}]});
        let mut cart = job("cart", 9002);
        cart["relabel_configs"] = json!([{"source_labels": ["__address__"], "regex": "(.+):.+", "target_label": "instance"}]);
        let rule = json!({"alert": "Unreachable", "expr": r#"up{job="node"} == 0"#, "for": "30s", "labels": {"severity": "critical"}});
        let folder = site.dir().join("prometheus");
        std::fs::create_dir(&folder).unwrap();
        for (name, content) in [
            (
                "prometheus.yml",
                json!({"rule_files": ["rules.yml"], "scrape_configs": [job("node", 9001), cart]}),
            ),
            ("rules.yml", json!({"groups": [{"name": "own", "interval": "5s", "rules": [rule]}]})),
        ] {
            std::fs::write(folder.join(name), content.to_string()).unwrap();
        }
        let teams = Self { site, are_up, expected: Vec::new() };
        teams.cli(&format!("import {} --project shop --old-host {SERVER} --yes", folder.display()));
        teams.add_machine("vault", 9003).await;
        teams.cli(&format!("monitor endpoint {SERVER}:9004 --name ledger --project bank"));
        teams
    }

    fn cli(&self, line: &str) -> String {
        self.site.cli(&line.split(' ').collect::<Vec<_>>()).unwrap()
    }

    async fn add_machine(&self, name: &str, port: u16) {
        let spec =
            json!({"job": "node", "project": "bank", "targets": [format!("{SERVER}:{port}")]});
        self.site.put(&format!("targets/{name}"), spec).await;
    }

    async fn monitors(&self) -> Vec<Value> {
        let list = self
            .site
            .request_until_accepted("GET", "/api/v1/monitors?consistency=strong", Value::Null)
            .await;
        list["items"].as_array().unwrap().clone()
    }

    async fn wait_for_monitors(&self, what: &str, holds: impl Fn(&Value) -> bool) {
        eventually(what, ALERT_TIMEOUT, || async {
            self.monitors()
                .await
                .iter()
                .find(|it| !holds(it))
                .map_or(Ok(()), |it| Err(it.to_string()))
        })
        .await;
    }

    async fn expect(&mut self, alerts: &[&str], status: &str) {
        self.expected.extend(alerts.iter().map(|it| format!("{it} {status}")));
        self.expected.sort();
        eventually("the wanted messages", ALERT_TIMEOUT, || async { self.compare() }).await;
    }

    async fn stays_quiet(&self, span: Duration) {
        always("no further message", span, || async { self.compare() }).await;
    }

    fn compare(&self) -> Result<(), String> {
        let line = |it: &Value| {
            let parts = [&it["labels"]["project"], &it["labels"]["alertname"], &it["status"]];
            parts.map(|it| it.as_str().unwrap_or_default()).join(" ")
        };
        let mut received: Vec<String> = self.site.notified_alerts().iter().map(line).collect();
        received.sort();
        if received == self.expected {
            Ok(())
        } else {
            Err(format!("{received:?} instead of {:?}", self.expected))
        }
    }

    async fn restart(&mut self, binary: &Path) {
        self.site.nodes[0].config.command = vec![binary.into()];
        self.site.restart(0);
        self.wait_for_monitors("the first scrapes", |it| it["last_scrape"].is_string()).await;
    }

    fn status(&self) -> String {
        String::from_utf8(self.site.nodes[0].config.run(&["status"]).stdout).unwrap()
    }
}

fn is_silenced(monitor: &Value) -> bool {
    monitor["state"] == "maintenance" && monitor["alerts"][0]["state"] == "silenced"
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_outage_is_one_message_and_an_edit_in_a_maintenance_is_none() {
    needs::installed("redis-server");
    let mut teams =
        Teams::new(Site::builder().nodes(3).programs(ALERTING).intervals(5, 5).start().await).await;
    let mut redis = Command::new("redis-server");
    redis.args(["--bind", SERVER, "--protected-mode", "no", "--save", ""]);
    let redis = redis
        .current_dir(teams.site.dir())
        .stdout(Stdio::null())
        .kill_on_drop(true)
        .spawn()
        .unwrap();
    let redis_pid = Pid::from_raw(redis.id().unwrap().cast_signed()).unwrap();
    teams.cli(&format!("monitor redis --central --no-login-test --name cache --project bank --set address={SERVER}:6379"));
    teams.wait_for_monitors("all to be up", |it| it["state"] == "up").await;
    let are_up = Arc::clone(&teams.are_up);
    let set_up = |is_up: bool| {
        are_up.store(is_up, Ordering::Relaxed);
        kill_process(redis_pid, if is_up { Signal::CONT } else { Signal::STOP }).unwrap();
    };

    let alerts = [
        "shop Unreachable",
        "shop EndpointDown",
        "bank HostDown",
        "bank EndpointDown",
        "bank RedisDown",
    ];
    set_up(false);
    teams.expect(&alerts, "firing").await;
    set_up(true);
    teams.expect(&alerts, "resolved").await;

    let monitors = teams.monitors().await;
    for monitor in &monitors {
        teams.cli(&format!("maintenance start {} --for 1h", monitor["name"].as_str().unwrap()));
    }
    set_up(false);
    teams.wait_for_monitors("their alerts", is_silenced).await;
    for monitor in monitors.iter().filter(|it| it["source"]["kind"] == "target") {
        let path = format!("targets/{}", monitor["source"]["name"].as_str().unwrap());
        let spec = teams.site.get(&format!("/api/v1/{path}")).await.unwrap()["spec"].to_string();
        teams.site.put(&path, serde_json::from_str(&spec.replace(":900", ":901")).unwrap()).await;
    }
    teams.cli("monitor redis --edit cache --no-login-test --project shop");
    let has_kept_id = |it: &Value| monitors.iter().any(|old| old["id"] == it["id"]);
    teams.wait_for_monitors("their new alerts", |it| is_silenced(it) && has_kept_id(it)).await;
    for alert in teams.site.notified_alerts() {
        let path = format!("/api/v1/alerts/{}", alert["fingerprint"].as_str().unwrap());
        let linked = teams.site.get(&path).await.unwrap();
        assert!(
            has_kept_id(&linked["monitor"]),
            "an earlier message leads to no monitor: {linked}"
        );
    }
    teams.cli("delete target vault");
    teams.stays_quiet(QUIET).await;

    for monitor in teams.monitors().await {
        teams.cli(&format!("maintenance end {}", monitor["maintenance"]["name"].as_str().unwrap()));
    }
    teams
        .expect(
            &["shop Unreachable", "shop EndpointDown", "bank EndpointDown", "shop RedisDown"],
            "firing",
        )
        .await;
    teams.stays_quiet(QUIET).await;
    assert!(!teams.status().contains("WK-3080"), "{}", teams.status());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upgrade_and_its_way_back_send_nothing_and_one_command_adds_the_missing_alerts() {
    let dir = home();
    let releases = needs::path("WATCHKEEP_TEST_RELEASED", "a folder of releases");
    let old = unpack(&releases.join("b0dbd74/watchkeep.zst"), dir.path());
    let builder = Site::builder().programs(ALERTING).intervals(5, 5);
    let mut teams =
        Teams::new(builder.start_with(|_, config| config.command = vec![old.clone().into()]).await)
            .await;
    for (name, port) in [("cache", 6379), ("queue", 6380)] {
        teams.cli(&format!("monitor redis --central --no-login-test --name {name} --project bank --set address={SERVER}:{port}"));
    }
    teams.cli("maintenance start queue --for 1h");
    teams.are_up.store(false, Ordering::Relaxed);
    teams.expect(&["shop Unreachable", "bank RedisDown"], "firing").await;
    for binary in [program(), old, program()] {
        teams
            .wait_for_monitors("the silenced alert", |it| it["name"] != "queue" || is_silenced(it))
            .await;
        teams.stays_quiet(QUIET).await;
        teams.restart(&binary).await;
    }

    teams.cli("members level confirm");
    eventually("the status to name them", ALERT_TIMEOUT, || async {
        let status = teams.status();
        let is_named = status.contains("3 monitors have no outage alert")
            && status.contains("Down, and no alert is set up");
        if is_named { Ok(()) } else { Err(status) }
    })
    .await;
    teams.stays_quiet(QUIET).await;
    teams.add_machine("later", 9013).await;
    teams.expect(&["bank HostDown"], "firing").await;
    teams.stays_quiet(QUIET).await;
    teams.cli("monitor --add-alerts");
    teams.expect(&["bank HostDown", "bank EndpointDown", "shop EndpointDown"], "firing").await;
    teams.stays_quiet(QUIET).await;
}
