//! Rules across targets on three shards: they fire once and resolve once while a node is dead, and keep their state
//! while a whole shard is missing.

use super::{SERVER, add_thanos, applies, has_settled, write_objects};
use crate::harness::{
    demo::kill,
    needs,
    network::NET,
    node::TIMEOUT,
    processes::pids,
    site::{Site, program::ALERTING},
    wait::{always, eventually},
};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};
use std::{net::TcpListener, time::Duration};
use watchkeep_demo::inbox::Inbox;
use watchkeep_model::{cluster::Ports, shard::Shard};

const ALERTS: [&str; 2] = ["AllDown", "JobGone"];
const FIRST_PORT: u16 = 7001;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sums_and_absence_fire_and_resolve_once_with_a_node_or_a_shard_missing() {
    let thanos = needs::thanos();
    let site = Site::builder().nodes(3).programs(ALERTING).start().await;
    let base = write_objects(&site.dir().join("base.yaml"), &base(&site.inbox));
    eventually("three shards to be accepted", TIMEOUT, || async { applies(&site, &base) }).await;
    let rules = write_objects(&site.dir().join("rules.yaml"), &rules());
    let refusal = eventually("a refusal without Thanos", TIMEOUT, || async {
        applies(&site, &rules).err().filter(|it| it.contains("WK-1032")).ok_or(String::new())
    });
    assert!(refusal.await.contains("Thanos lifts this"));
    add_thanos(&site, &thanos).await;
    declare(&site, 0, 11, "on").await;
    site.delete_alerts_of_pack("endpoint").await;
    has_settled(&site, 3).await;
    has_scraped_all(&site, 0).await;
    applies(&site, &rules).unwrap();

    let evaluators = nodes_with(&site, 0, "thanos_rule").await;
    let dead = evaluators[0];
    let n = evaluators[1];
    rules_are(&site, n, "ok", "inactive").await;
    let [second, third] = [1, 2].map(|number| Shard::any().nth(number).unwrap());
    let shard = if nodes_with(&site, 0, second.prometheus()).await.contains(&dead) {
        second
    } else {
        third
    };
    let mut others = nodes_with(&site, 0, shard.prometheus()).await.into_iter();
    let last = others.find(|node| *node != dead).unwrap();
    site.power_off(dead);

    declare(&site, n, 12, "off").await;
    let mut expected: Vec<String> = ALERTS.map(|name| format!("{name} firing")).into();
    eventually("both to fire", TIMEOUT, || async { notified(&site.inbox, &expected) }).await;
    rules_are(&site, n, "ok", "firing").await;
    lists_alerts(&site, n).await;

    let port = keeps_down(&site, last, shard).await;
    rules_are(&site, n, "err", "firing").await;
    has_fault(&site, n, Some(shard)).await;
    always("no message", Duration::from_secs(10), || async { notified(&site.inbox, &expected) })
        .await;
    drop(port);
    has_fault(&site, n, None).await;
    rules_are(&site, n, "ok", "firing").await;

    // The twelfth target recovers. If it were removed, the sum would wait five minutes for its series.
    let twelfth =
        tokio::net::TcpListener::bind(format!("{SERVER}:{}", FIRST_PORT + 11)).await.unwrap();
    tokio::spawn(axum::serve(twelfth, axum::Router::new().fallback(async || "")).into_future());
    declare(&site, n, 12, "on").await;
    expected.extend(ALERTS.map(|name| format!("{name} resolved")));
    eventually("both to resolve", TIMEOUT, || async { notified(&site.inbox, &expected) }).await;
    has_history(&site, n).await;
    notified(&site.inbox, &expected).unwrap();
}

type Object = (&'static str, &'static str, Value);

fn base(inbox: &Inbox) -> Vec<Object> {
    let settings = json!({
        "outgoing": {"allow": [inbox.addr.to_string()]},
        "prometheus": {"shards": 3, "shard_overlap": "1s", "scrape_interval": "2s", "scrape_timeout": "1s",
            "evaluation_interval": "2s"},
        "alertmanager": {"default_receiver": null, "group_wait": "1s", "group_interval": "7s"},
    });
    vec![
        ("settings", "default", settings),
        ("project", "shop", json!({})),
        ("scrape-job", "probe", json!({})),
        ("scrape-job", "batch", json!({})),
        (
            "channel",
            "hook",
            json!({"type": "webhook", "url": format!("{}/hook/shop", inbox.url())}),
        ),
        ("receiver", "shop", json!({"project": "shop", "channels": ["hook"]})),
        ("policy", "shop", json!({"projects": ["shop"], "receiver": "shop"})),
    ]
}

/// `Partial` fires if any evaluation sees only some of the targets. The second group has no rule across targets itself.
fn rules() -> Vec<Object> {
    let down = "sum by (job) (up{job=\"probe\"} == bool 0)";
    let group = |rules: Value| json!({"project": "shop", "rules": rules});
    let across = json!([
        {"record": "job:down", "expr": down},
        {"alert": "Partial", "expr": format!("{down} < 11")},
        {"alert": "JobGone", "expr": "absent(present_over_time(up{job=\"batch\", state=\"on\"}[12s]))"},
    ]);
    let reader = json!([{"alert": "AllDown", "expr": "job:down == 12", "for": "2s"}]);
    vec![("rule-group", "across", group(across)), ("rule-group", "reader", group(reader))]
}

/// Panics at a message too many. Warnings about the missing shard are not about rules.
fn notified(inbox: &Inbox, expected: &[String]) -> Result<(), String> {
    let messages = inbox.messages(0);
    let alerts = messages.iter().flat_map(|it| it.body["data"]["alerts"].as_array().unwrap());
    let mut missing = expected.to_vec();
    for alert in alerts.filter(|it| it["labels"]["project"] == "shop") {
        let [name, status] =
            [&alert["labels"]["alertname"], &alert["status"]].map(|it| it.as_str().unwrap());
        assert!(!alert["labels"].to_string().contains("watchkeep_"), "{alert}");
        let position = missing.iter().position(|it| *it == format!("{name} {status}"));
        missing.remove(position.unwrap_or_else(|| panic!("unexpected: {alert}")));
    }
    if missing.is_empty() { Ok(()) } else { Err(format!("no {missing:?}")) }
}

async fn declare(site: &Site, n: usize, n_probes: u16, batch_state: &str) {
    let ports = FIRST_PORT..FIRST_PORT + n_probes;
    let probes: Vec<String> = ports.map(|port| format!("{SERVER}:{port}")).collect();
    let probe = json!({"job": "probe", "project": "shop", "targets": probes});
    site.on(n).put("targets/probe", probe).await;
    let batch = json!({"job": "batch", "project": "shop", "targets": [format!("{SERVER}:99")],
        "labels": {"state": batch_state}, "shard": 0});
    site.on(n).put("targets/batch", batch).await;
}

/// Until `batch` is scraped, `JobGone` is right to fire. One replica may find a target five seconds after the other.
async fn has_scraped_all(site: &Site, n: usize) {
    let query = r#"count(count_over_time(up{job=~"probe|batch"}[1m]) >= 5)"#;
    let query = utf8_percent_encode(query, NON_ALPHANUMERIC);
    eventually("all targets", TIMEOUT, || async {
        let response = site.on(n).get(&format!("/prometheus/api/v1/query?query={query}")).await?;
        let is_match = response["data"]["result"][0]["value"][1] == "12";
        if is_match { Ok(()) } else { Err(response.to_string()) }
    })
    .await;
}

/// The two nodes where a program is ready.
async fn nodes_with(site: &Site, n: usize, program: &str) -> Vec<usize> {
    eventually(program, TIMEOUT, || async {
        let status = site.on(n).get("/api/v1/status").await?;
        let all = status["components"].as_array().into_iter().flatten();
        let ready: Vec<&Value> =
            all.filter(|it| it["name"] == program && it["state"] == "ready").collect();
        let members = status["nodes"].as_array().into_iter().flatten();
        let hosts: Vec<&Value> =
            members.filter(|node| ready.iter().any(|it| it["node"] == node["id"])).collect();
        let is_on =
            |node: &usize| hosts.iter().any(|it| it["name"] == format!("{NET}.{}", node + 1));
        let nodes: Vec<usize> = (0..3).filter(is_on).collect();
        if nodes.len() == 2 { Ok(nodes) } else { Err(status["components"].to_string()) }
    })
    .await
}

/// Both alerting rules, in Watchkeep's list and in that of Prometheus.
async fn rules_are(site: &Site, n: usize, health: &str, state: &str) {
    eventually(&format!("rules that are {health} and {state}"), TIMEOUT, || async {
        let own = site.on(n).get("/api/v1/observed/rules?project=shop").await?;
        let proxied = site.on(n).get("/prometheus/api/v1/rules").await?;
        let groups = proxied["data"]["groups"].as_array().into_iter().flatten();
        let groups = groups.filter(|it| it["name"] == "across" || it["name"] == "reader");
        let rules: Vec<&Value> = groups.flat_map(|it| it["rules"].as_array().unwrap()).collect();
        assert!(
            rules.iter().all(|it| !it["labels"].to_string().contains("watchkeep_")),
            "{rules:?}"
        );
        let all = own["items"].as_array().into_iter().flatten().chain(rules);
        let all: Vec<&Value> = all
            .filter(|it| ALERTS.iter().any(|name| it["name"] == *name || it["rule"] == *name))
            .collect();
        let n_right =
            all.iter().filter(|it| it["health"] == health && it["state"] == state).count();
        if n_right == 4 { Ok(()) } else { Err(format!("{all:?}")) }
    })
    .await;
}

async fn lists_alerts(site: &Site, n: usize) {
    let own = site.on(n).get("/api/v1/alerts").await.unwrap();
    let proxied = site.on(n).get("/prometheus/api/v1/alerts").await.unwrap();
    for (list, name) in [&own["items"], &proxied["data"]["alerts"]]
        .into_iter()
        .flat_map(|it| ALERTS.map(|name| (it, name)))
    {
        let all = list.as_array().unwrap().iter();
        assert_eq!(all.filter(|it| it["labels"]["alertname"] == name).count(), 1, "{name}: {list}");
    }
}

/// Kills a Prometheus, and takes its port so that it cannot start.
async fn keeps_down(site: &Site, n: usize, shard: Shard) -> TcpListener {
    let home = site.nodes[n].config.data().join("components").join(shard.prometheus());
    let address = format!("{NET}.{}:{}", n + 1, shard.ports(&Ports::default()).prometheus);
    eventually("the port of the shard", TIMEOUT, || async {
        pids(&home, "prometheus").into_iter().for_each(kill);
        TcpListener::bind(&address).map_err(|error| error.to_string())
    })
    .await
}

async fn has_fault(site: &Site, n: usize, shard: Option<Shard>) {
    eventually("the fault of a missing shard to come or go", TIMEOUT, || async {
        let faults = site.on(n).faults("WK-3052").await?;
        let text = Value::from(faults).to_string();
        let is_right = shard.map_or(text == "[]", |it| text.contains(it.prometheus()));
        if is_right { Ok(()) } else { Err(text) }
    })
    .await;
}

async fn has_history(site: &Site, n: usize) {
    for name in ALERTS {
        eventually("the history", TIMEOUT, || async {
            let page = site.on(n).get(&format!("/api/v1/alert-history?alert={name}")).await?;
            let states = page["items"].as_array().into_iter().flatten().map(|it| &it["state"]);
            let states: Vec<&Value> = states.filter(|it| *it != "pending").collect();
            if states == ["resolved", "firing"] { Ok(()) } else { Err(page.to_string()) }
        })
        .await;
    }
}
