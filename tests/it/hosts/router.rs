//! A router with ten machines behind it, with real programs and real timers: maintenance keeps the chat quiet, and
//! an outage of the router is one message, also when Alertmanager restarts meanwhile.

use super::NOTIFY_TIMEOUT;
use crate::harness::{
    bundle,
    machine::{Machine, runtime_on},
    site::{Site, machines::MachineSite, program::ALL_PROGRAMS},
    unpacked,
    wait::{always, eventually},
};
use serde_json::{Value, json};
use std::{fs, time::Duration};
use tokio::runtime::Runtime;
use watchkeep_demo::inbox::Inbox;

const MESSAGES: [&str; 4] = [
    "firing Before",
    "firing During",
    "firing 10.0.0.254 is down; 10 monitors behind it are affected",
    "resolved 10.0.0.254 is down; 10 monitors behind it are affected",
];

const DECLARED: &str = r#"
kind: settings
name: default
spec:
  prometheus: {scrape_interval: 5s, scrape_timeout: 3s, evaluation_interval: 5s}
  alertmanager: {group_wait: 2s, group_interval: 7s, group_by: [project], default_receiver: ops}
  outgoing: {allow: ["@CHAT@"]}
---
{kind: channel, name: chat, spec: {type: webhook, url: "http://@CHAT@/hook/chat"}}
---
{kind: receiver, name: ops, spec: {channels: [chat]}}
---
{kind: project, name: shop, spec: {}}
---
{kind: scrape-job, name: node, spec: {}}
---
{kind: target, name: rack, spec: {job: node, project: shop, targets: @HOSTS@}}
---
{kind: dependency, name: rack, spec: {project: shop, parent: 10.0.0.254, monitors: @HOSTS@}}
"#;

/// Panics unless the chat's messages about the shop are a prefix of [`MESSAGES`]. Returns an error while there are
/// fewer than `n`.
fn has(chat: &Inbox, n: usize) -> Result<(), String> {
    let messages = chat.messages(0);
    let alerts = messages.iter().flat_map(|it| it.body["data"]["alerts"].as_array().unwrap());
    let line = |alert: &Value| {
        let [status, summary] = [&alert["status"], &alert["annotations"]["summary"]];
        format!("{} {}", status.as_str().unwrap(), summary.as_str().unwrap())
    };
    let lines: Vec<String> =
        alerts.filter(|it| it["labels"]["project"] == "shop").map(line).collect();
    assert!(lines.len() <= n && lines == MESSAGES[..lines.len()], "{lines:#?}");
    if lines.len() == n { Ok(()) } else { Err(format!("{lines:?}")) }
}

async fn receives(chat: &Inbox, n: usize) {
    eventually(MESSAGES[n - 1], NOTIFY_TIMEOUT, || async { has(chat, n) }).await;
}

/// Waits until `count` alerts are in this state. `PingFails` alone takes three minutes to fire.
async fn alerts_are(site: &MachineSite, state: &str, count: usize) {
    eventually(state, NOTIFY_TIMEOUT, || async {
        let output = site.node.run(&site.programs, "watchkeep alert list --output json");
        let list: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        let found =
            list["items"].as_array().into_iter().flatten().filter(|it| it["state"] == state);
        if found.count() == count { Ok(()) } else { Err(list.to_string()) }
    })
    .await;
}

/// The router, and the network behind it, in which one exporter responds on ten addresses.
fn build_network(site: &MachineSite) -> (Machine, Machine) {
    let router = site.host("router", "10.0.0.254");
    let rack = site.host("rack", "10.0.0.253");
    let link = format!(
        "set -e; ip link add down0 type veth peer name up0 netns {}; ip addr add 10.0.1.1/24 dev down0; \
         ip link set down0 up; echo 1 >/proc/sys/net/ipv4/ip_forward",
        rack.pid()
    );
    site.run(&router, &link);
    let addresses = "set -e; ip link del eth0; ip link set up0 up; \
        for n in $(seq 11 20); do ip addr add 10.0.1.$n/24 dev up0; done; ip route add default via 10.0.1.1";
    site.run(&rack, addresses);
    site.on_node(
        "ip route add 10.0.1.0/24 via 10.0.0.254 && echo 0 65535 >/proc/sys/net/ipv4/ping_group_range",
    );
    (router, rack)
}

#[test]
fn maintenance_is_quiet_and_a_router_with_ten_hosts_behind_it_is_one_message() {
    let runtime = Runtime::new().unwrap();
    let site = runtime.block_on(
        Site::builder().programs(ALL_PROGRAMS).real_timers().intervals(2, 2).start_on_machines(),
    );
    let services = runtime_on(&site.node);
    let chat = services.spawn(Inbox::start("127.0.0.1:0".parse().unwrap()));
    let chat = runtime.block_on(chat).unwrap().unwrap();
    let (_router, rack) = build_network(&site);
    let exporter = &unpacked::component(&bundle(), "node_exporter").programs["node_exporter"];
    let _exporter =
        rack.start(&site.programs, &format!("{} --collector.disable-defaults", exporter.display()));
    let hosts = json!((11..=20).map(|n| format!("10.0.1.{n}:9100")).collect::<Vec<_>>());
    let declared =
        DECLARED.replace("@CHAT@", &chat.addr.to_string()).replace("@HOSTS@", &hosts.to_string());
    fs::write(site.node.home.join("site.yaml"), declared).unwrap();
    site.on_node("watchkeep apply -f site.yaml && watchkeep monitor node");
    site.on_node("watchkeep monitor icmp 10.0.0.254 --project shop");
    runtime.block_on(maintenance(&site, &chat));
    runtime.block_on(outage(&site, &chat));
}

/// Two alerts of one machine in one group: one is notified before the window, the other begins in it.
async fn maintenance(site: &MachineSite, chat: &Inbox) {
    let fire = |name: &str| {
        let rule = json!({"alert": name, "expr": r#"up{instance="10.0.1.11:9100"}"#,
            "labels": {"severity": "warning"}, "annotations": {"summary": name}});
        let group = json!({"kind": "rule-group", "name": name.to_lowercase(), "spec": {"project": "shop", "rules": [rule]}});
        fs::write(site.node.home.join("rule.yaml"), group.to_string()).unwrap();
        site.on_node("watchkeep apply -f rule.yaml");
    };
    fire("Before");
    receives(chat, 1).await;
    site.on_node("watchkeep maintenance start 10.0.1.11:9100 --for 30m --name deploy");
    fire("During");
    alerts_are(site, "silenced", 2).await;
    always("no message in two group intervals", Duration::from_secs(15), || async { has(chat, 1) })
        .await;
    site.on_node("watchkeep maintenance end deploy");
    receives(chat, 2).await;
    // They go on during the machine's outage.
    site.on_node(
        "watchkeep alert silence add 'alertname=~\"Before|During\"' --for 1h --comment done",
    );
    alerts_are(site, "silenced", 2).await;
}

async fn outage(site: &MachineSite, chat: &Inbox) {
    site.plug("router", false);
    receives(chat, 3).await;
    // Ten times HostDown, and the router's own PingFails.
    alerts_are(site, "inhibited", 11).await;
    let why = site
        .node
        .run(&site.programs, "watchkeep alert why alertname=HostDown instance=10.0.1.15:9100");
    assert!(
        String::from_utf8_lossy(&why.stdout).contains("! suppressed because 10.0.0.254 was down"),
        "{why:?}"
    );

    let kill = "for p in /proc/[0-9]*; do \
        [ \"$(readlink $p/ns/net)\" = \"$(readlink /proc/self/ns/net)\" ] || continue; \
        case $(readlink $p/exe) in *alertmanager) kill -9 ${p#/proc/} && echo killed ;; esac; done; true";
    assert_eq!(site.on_node(kill), "killed\n");
    always("no message after the restart", Duration::from_secs(100), || async { has(chat, 3) })
        .await;
    alerts_are(site, "inhibited", 11).await;

    site.plug("router", true);
    receives(chat, 4).await;
    always("nothing follows", Duration::from_secs(30), || async { has(chat, 4) }).await;
}
