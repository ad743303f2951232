//! A host's own checks, with Debian's monitoring plugins and logrotate, and its containers, with a stand-in engine.

use crate::harness::{
    machine::runtime_on,
    needs,
    node::TIMEOUT,
    site::{Site, machines::MachineSite, program::ALERTING},
    wait::eventually,
};
use axum::{Json, Router, routing::get};
use serde_json::{Value, json};
use std::{fs, path::Path};
use tokio::{net::UnixListener, sync::watch};
use watchkeep_demo::inbox::Inbox;

/// For each check: its name, its file's content, and the expected state and part of the reason.
const CHECKS: [(&str, &str, &str, &str); 10] = [
    (
        "flag",
        r#"command = ["/usr/lib/nagios/plugins/check_file_age", "-w", "9999", "-c", "9999", "/var/lib/flag"]"#,
        "up",
        "",
    ),
    (
        "disk",
        r#"command = ["/usr/lib/nagios/plugins/check_disk", "-w", "100%", "-p", "/"]"#,
        "degraded",
        "DISK WARNING",
    ),
    ("log", "log = '/var/lib/app/app.log'\npattern = 'OutOfMemory'\nhold = '12s'", "up", ""),
    (
        "user",
        "command = ['/bin/sh', '-c', 'echo check_user $(id -u)']\nformat = 'prometheus'",
        "up",
        "",
    ),
    (
        "root",
        "command = ['/bin/sh', '-c', 'echo check_user $(id -u)']\nformat = 'prometheus'\nuser = 'root'",
        "up",
        "",
    ),
    (
        "hangs",
        "command = ['/bin/sh', '-c', 'sleep 987 & sleep 987']\ntimeout = '1s'",
        "down",
        "no result within 1 s",
    ),
    (
        "floods",
        "command = ['/usr/bin/head', '-c', '9M', '/dev/zero']\nformat = 'prometheus'",
        "unknown",
        "more than 256 KiB",
    ),
    ("open", "command = ['/var/lib/open']", "unknown", "must not be writable"),
    ("missing", "", "unknown", "the host has no /etc/watchkeep/checks/missing.toml"),
    (
        "poses",
        "command = ['/bin/echo', 'watchkeep_check_up 1']\nformat = 'prometheus'",
        "unknown",
        "reserved",
    ),
];

pub(super) const DECLARED: &str = r#"
kind: settings
name: default
spec:
  prometheus: {scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}
  alertmanager: {group_wait: 1s, group_interval: 7s, default_receiver: ops}
  outgoing: {allow: ["@CHAT@"]}
---
{kind: channel, name: chat, spec: {type: webhook, url: "http://@CHAT@/hook/chat"}}
---
{kind: receiver, name: ops, spec: {channels: [chat]}}
"#;

async fn monitors_are(site: &MachineSite, expected: &[(&str, &str, &str)]) {
    eventually("the states of the checks", TIMEOUT, || async {
        let list = site.client.get("/api/v1/monitors?limit=1000").await?;
        for (name, state, reason) in expected {
            let found = list["items"]
                .as_array()
                .unwrap()
                .iter()
                .find(|it| it["name"] == format!("{name}-db1"));
            if !found.is_some_and(|it| {
                it["state"] == *state && it["reason"].to_string().contains(reason)
            }) {
                return Err(format!("{name}: {found:?}"));
            }
        }
        Ok(())
    })
    .await;
}

/// Waits until the messages about one check have exactly these states, each with `text` in its summary.
async fn messages_are(chat: &Inbox, check: &str, text: &str, expected: &[&str]) {
    eventually("the messages", TIMEOUT, || async {
        let messages = chat.messages(0);
        let alerts =
            messages.iter().filter_map(|it| it.body["data"]["alerts"].as_array()).flatten();
        let own: Vec<&Value> =
            alerts.filter(|it| it["labels"]["exporter"] == format!("{check}-db1")).collect();
        let has_text = own.iter().all(|it| it["annotations"]["summary"].to_string().contains(text));
        if has_text && own.iter().map(|it| &it["status"]).eq(expected) {
            Ok(())
        } else {
            Err(format!("{own:?}"))
        }
    })
    .await;
}

/// A fake container engine with one container, `db`. The returned sender sets its status.
fn start_engine(socket: &Path) -> watch::Sender<&'static str> {
    let (sender, status) = watch::channel("running");
    let inspect = move || {
        let body = json!({"Name": "/db", "State": {"Status": *status.borrow()},
            "HostConfig": {"RestartPolicy": {"Name": "always"}}});
        async { Json(body) }
    };
    let routes = Router::new()
        .route("/containers/json", get(Json(json!([{"Id": "db", "Names": ["/db"]}]))))
        .route("/containers/db/json", get(inspect));
    tokio::spawn(axum::serve(UnixListener::bind(socket).unwrap(), routes).into_future());
    sender
}

#[test]
fn a_check_has_its_state_and_its_text_and_a_bad_one_harms_no_other() {
    needs::installed("logrotate");
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let site = runtime.block_on(Site::builder().programs(ALERTING).start_on_machines());
    let services = runtime_on(&site.node);
    let chat = runtime.block_on(services.spawn(Inbox::start("127.0.0.1:0".parse().unwrap())));
    runtime.block_on(checks(&site, &chat.unwrap().unwrap()));
}

async fn checks(site: &MachineSite, chat: &Inbox) {
    let db1 = site.host("db1", "10.0.0.11");
    let on_host = |line: &str| site.run(&db1, line);
    fs::write(site.node.home.join("site.yaml"), DECLARED.replace("@CHAT@", &chat.addr.to_string()))
        .unwrap();
    site.on_node("watchkeep apply -f site.yaml && watchkeep host add --ssh root@db1");
    on_host(
        "mkdir /etc/watchkeep/checks /var/lib/app; touch /var/lib/flag /var/lib/app/app.log; install -m 777 /bin/true /var/lib/open",
    );
    for (name, text, ..) in CHECKS {
        if !text.is_empty() {
            fs::write(db1.home.join("check"), format!("{text}\ninterval = '1s'\n")).unwrap();
            on_host(&format!("install -m 600 check /etc/watchkeep/checks/{name}.toml"));
        }
        site.on_node(&format!("watchkeep monitor check --host db1 --set check={name}"));
    }
    let socket = db1.home.join("engine.sock");
    let container = start_engine(&socket);
    site.on_node("watchkeep monitor containers --name engine-db1 --host db1");
    site.on_node(
        "watchkeep get rule-group containers | sed 's/for: 2m/for: 0s/' | watchkeep apply -f -",
    );
    site.on_node(
        "watchkeep get rule-group check | sed 's/for: [13]m/for: 0s/' | watchkeep apply -f -",
    );
    monitors_are(site, &CHECKS.map(|(name, _, state, reason)| (name, state, reason))).await;
    assert!(site.node.prometheus_query("check_user > 0").contains("user-db1"), "it ran as root");
    assert!(site.node.prometheus_query("check_user == 0").contains("root-db1"));
    assert!(site.node.prometheus_query(r#"check_value_bytes{label="/"}"#).contains("disk-db1"));
    let left: usize = on_host("pgrep -c -xf 'sleep 987' || true").trim().parse().unwrap();
    assert!(left <= 2, "{left} processes of the plugin that hangs");

    let refusal = "the host has no /etc/watchkeep/checks/containers.toml";
    monitors_are(site, &[("engine", "unknown", refusal)]).await;
    container.send_replace("exited");
    fs::write(db1.home.join("check"), format!("containers = {socket:?}\ninterval = '1s'\n"))
        .unwrap();
    on_host("install -m 600 check /etc/watchkeep/checks/containers.toml");

    on_host("rm /var/lib/flag");
    fs::write(db1.home.join("rotate"), "/var/lib/app/app.log {\n rotate 1\n create\n}\n").unwrap();
    on_host(
        "logrotate -f -s state rotate; echo 'java.lang.OutOfMemoryError: heap' >>/var/lib/app/app.log",
    );
    monitors_are(site, &[("flag", "down", "File not found")]).await;
    messages_are(chat, "flag", "File not found", &["firing"]).await;
    on_host("touch /var/lib/flag");
    messages_are(chat, "flag", "File not found", &["firing", "resolved"]).await;
    messages_are(chat, "log", "OutOfMemoryError: heap", &["firing", "resolved"]).await;
    let stopped = "Container db on db1 has stopped";
    messages_are(chat, "engine", stopped, &["firing"]).await;
    container.send_replace("running");
    messages_are(chat, "engine", stopped, &["firing", "resolved"]).await;
    monitors_are(site, &[("flag", "up", ""), ("log", "up", ""), ("engine", "up", "")]).await;
}
