//! Of 10,000 targets, 2,000 fail at once and later recover: three nodes, beside a hand-configured pair of Prometheus with
//! three Alertmanagers. The rule runs every second, because otherwise the moment at which each Prometheus evaluates it
//! would decide the comparison.

mod peer;
pub mod site;

use super::{has_caught_up, hosts::processor, print};
use crate::harness::{
    home,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    nodes::{end_leftovers, resident},
    processes::pids,
    wait::eventually,
};
use serde_json::{Map, Value, json};
use site::{RACKS, Site};
use std::{collections::BTreeMap, path::Path, time::Duration};
use tokio::time::{Instant, sleep, sleep_until};

/// For five minutes after a Prometheus has caught up, its new alerts wait for a confirmation.
const AFTER_CATCHING_UP: Duration = Duration::from_secs(305);
/// The last part of that wait. It must span several garbage collections: each costs a Prometheus about a second, and
/// between two of them its memory varies by half.
const STEADY: Duration = Duration::from_secs(180);
/// The recovery comes at a fixed time, so that it has the same phase in the group interval on both sides.
const OUTAGE: Duration = Duration::from_secs(45);
/// From the failure on. Both sides are measured for the same time.
const WINDOW: Duration = Duration::from_secs(120);
const PROGRAMS: [&str; 4] = ["prometheus", "alertmanager", "node_exporter", "blackbox_exporter"];

/// Process ids, by program.
type Processes = BTreeMap<&'static str, Vec<u32>>;

pub async fn outage() {
    let age = watchkeep().await;
    let dir = home();
    let site = Site::start().await;
    let _programs = peer::Peer::start(dir.path(), &site);
    let started = Instant::now();
    site.wait_until_scraped().await;
    // The memory of a Prometheus grows with its samples, so both sides are measured at the same age.
    sleep_until(started + age).await;
    measure("Prometheus and Alertmanager", &site, &programs(dir.path())).await;
}

fn intervals() -> Value {
    json!({"scrape_interval": "15s", "evaluation_interval": "15s"})
}

fn grouping() -> Value {
    json!({"group_by": ["alertname", "rack"], "group_wait": "10s", "group_interval": "10s"})
}

fn rule_group() -> Value {
    let rule = json!({
        "alert": site::ALERT, "expr": "up{job=\"bench\"} == 0", "labels": {"severity": "critical"},
        "annotations": {"summary": "{{ $labels.instance }} is down"},
    });
    json!({"interval": "1s", "rules": [rule]})
}

fn with(mut object: Value, key: &str, value: impl Into<Value>) -> Value {
    object[key] = value.into();
    object
}

/// Returns how long after their start the nodes were measured.
async fn watchkeep() -> Duration {
    let dir = home();
    let site = Site::start().await;
    let nodes = NodeConfig::three(dir.path()).map(|mut config| {
        config.add_unpacked_programs();
        config.start()
    });
    let started = Instant::now();
    declare(&nodes[0], &admin_token(&nodes.each_ref()).await, &site).await;
    site.wait_until_scraped().await;
    eventually("both Prometheus to have caught up", TIMEOUT * 2, || async {
        let count = nodes.iter().filter(|it| has_caught_up(&it.config)).count();
        (count == 2).then_some(()).ok_or_else(|| format!("{count} have"))
    })
    .await;
    sleep(AFTER_CATCHING_UP - STEADY).await;
    let age = started.elapsed();
    let mut processes = programs(dir.path());
    let pid = |node: &Node| node.pid().as_raw_nonzero().get().unsigned_abs();
    processes.insert("watchkeep", nodes.iter().map(pid).collect());
    measure("three nodes", &site, &processes).await;
    drop(nodes);
    end_leftovers(dir.path());
    age
}

async fn declare(node: &Node, token: &str, site: &Site) {
    let settings =
        json!({"outgoing": {"allow": [site.address.to_string()]}, "prometheus": intervals()});
    let alertmanager = with(grouping(), "default_receiver", "bench");
    for (path, spec) in [
        ("settings/default", settings.clone()),
        ("channels/bench", json!({"type": "webhook", "url": site.url()})),
        ("receivers/bench", json!({"channels": ["bench"]})),
        ("settings/default", with(settings, "alertmanager", alertmanager)),
        ("projects/bench", json!({})),
        ("scrape-jobs/bench", json!({"proxy_url": site.url()})),
        ("rule-groups/bench", with(rule_group(), "project", "bench")),
    ] {
        node.put(token, path, spec).await;
    }
    let target = |rack| {
        let spec = with(with(site::rack(rack), "job", "bench"), "project", "bench");
        json!({"kind": "target", "name": format!("rack-{rack}"), "spec": spec})
    };
    let targets = (0..RACKS).map(target).collect();
    let (status, response) = node.call(token, "POST", "/api/v1/apply", targets).await.unwrap();
    assert!(status < 300, "{status} {response}");
}

fn programs(home: &Path) -> Processes {
    let all = PROGRAMS.into_iter().map(|program| (program, pids(home, program)));
    all.filter(|(_, pids)| !pids.is_empty()).collect()
}

async fn measure(of: &str, site: &Site, processes: &Processes) {
    let seconds = || totals(processes, |pid| processor(pid).as_secs_f64());
    let idle = seconds();
    let failed_at = Instant::now() + STEADY;
    let outage = async {
        sleep_until(failed_at).await;
        let before = seconds();
        let firing = site.fail().await;
        sleep_until(failed_at + OUTAGE).await;
        (before, firing, site.recover().await)
    };
    let ((before, firing, resolved), megabytes) =
        tokio::join!(outage, mean_megabytes(processes, failed_at + WINDOW));
    let percent = |from: &[f64], to: &[f64], span: Duration| {
        let shares = from.iter().zip(to).map(|(from, to)| (to - from) * 100.0 / span.as_secs_f64());
        by_program(processes, &shares.collect::<Vec<_>>())
    };
    print(json!({
        "figure": "outage", "of": of, "firing": firing, "resolved": resolved,
        "steady_percent_of_a_core": percent(&idle, &before, STEADY),
        "outage_percent_of_a_core": percent(&before, &seconds(), failed_at.elapsed()),
        "resident_megabytes": by_program(processes, &megabytes),
    }));
}

#[expect(clippy::cast_precision_loss, reason = "far below 2^52")]
async fn mean_megabytes(processes: &Processes, until: Instant) -> Vec<f64> {
    let mut samples = Vec::new();
    while Instant::now() < until {
        samples.push(totals(processes, |pid| resident(pid) as f64 / 1e6));
        sleep(Duration::from_secs(1)).await;
    }
    let mean = |n: usize| samples.iter().map(|it| it[n]).sum::<f64>() / samples.len() as f64;
    (0..processes.len()).map(mean).collect()
}

fn totals(processes: &Processes, of: impl Fn(u32) -> f64) -> Vec<f64> {
    processes.values().map(|pids| pids.iter().copied().map(&of).sum()).collect()
}

fn by_program(processes: &Processes, totals: &[f64]) -> Map<String, Value> {
    let named = processes.keys().copied().zip(totals.iter().copied());
    let named = named.chain([("all", totals.iter().sum())]);
    named.map(|(name, total)| (name.to_owned(), json!((total * 10.0).round() / 10.0))).collect()
}
