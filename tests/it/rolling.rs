//! Replicas restart one at a time, each getting its state back before the next one goes. So at every moment some
//! Prometheus and some Alertmanager know a firing alert. It is notified again at its repeat interval, and never as
//! resolved.

use crate::harness::{
    node::{Node, NodeConfig, TIMEOUT},
    processes::pids,
    program,
    site::{Site, program::ALL_PROGRAMS},
    versions,
    wait::{always, eventually},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    fs,
    path::Path,
    process::Command,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use watchkeep_base::clock::now_unix_ms;

/// The timeout for three restarts, each with its evaluations.
const ROLLING_TIMEOUT: Duration = Duration::from_mins(5);
const ALERT: &str = "AlwaysThere";
/// The repeat interval of notifications, in seconds.
const REPEAT_S: u64 = 60;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn machines_join_and_versions_come_and_go_while_an_alert_stays_known() {
    let mut site = Site::builder().nodes(3).programs(ALL_PROGRAMS).real_timers().start().await;
    an_alert_fires(&site).await;
    a_machine_that_joins_restarts_no_alertmanager(&mut site).await;
    newer_programs_start_one_by_one(&site).await;
    a_broken_version_is_not_shown_as_ready_and_is_tried_once(&site).await;
    versions_can_be_rolled_back_and_running_ones_are_not_pruned(&site).await;
    was_notified_again_at_the_interval(&site);
}

async fn an_alert_fires(site: &Site) {
    // Every wait in this test takes a few evaluations, so the intervals are short.
    let intervals =
        json!({"scrape_interval": "2s", "scrape_timeout": "1s", "evaluation_interval": "2s"});
    let alertmanager = json!({"group_by": ["project"], "group_wait": "1s", "group_interval": "7s",
        "repeat_interval": format!("{REPEAT_S}s"), "default_receiver": null});
    site.change_settings(json!({"prometheus": intervals, "alertmanager": alertmanager})).await;
    site.put("projects/it", json!({"title": "It"})).await;
    site.add_receiver("people").await;
    let route = json!({"receiver": "people", "matchers": ["project=\"it\""]});
    site.put("routes/it", route).await;
    let rule = json!({"alert": ALERT, "expr": "vector(1)", "for": "10s",
        "labels": {"severity": "critical"}});
    // This alert shares the group, and each of its changes resets Alertmanager's timer for the group.
    let other = json!({"alert": "ComesAndGoes", "expr": "vector(time()) % 40 < 20"});
    site.put("rule-groups/always", json!({"project": "it", "rules": [rule, other]})).await;
    for program in ["prometheus", "alertmanager"] {
        eventually("the alert to be known", TIMEOUT, || async {
            let mut n_know = 0;
            for n in 0..3 {
                n_know += usize::from(knows(&site.nodes[n].config, program).await.is_ok());
            }
            let all = if program == "prometheus" { 2 } else { 3 };
            if n_know == all { Ok(()) } else { Err(format!("{n_know} {program} know it")) }
        })
        .await;
    }
}

fn was_notified_again_at_the_interval(site: &Site) {
    let mut seen = BTreeSet::new();
    let mut times = Vec::new();
    for message in site.inbox.messages(0) {
        let alerts = message.body["data"]["alerts"].as_array().unwrap();
        let about_it = alerts.iter().filter(|alert| alert["labels"]["alertname"] == ALERT);
        let statuses: Vec<&Value> = about_it.map(|alert| &alert["status"]).collect();
        // A message with a known id was resent by a node that missed the response.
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

async fn a_machine_that_joins_restarts_no_alertmanager(site: &mut Site) {
    let running = |node: &Node| pids(&node.config.home, "alertmanager");
    let before: Vec<_> = site.nodes.iter().map(running).collect();
    site.add_node();
    for node in &site.nodes {
        eventually("every Alertmanager to know the others", TIMEOUT, || async {
            let status = node.config.program_json(9093, "/api/v2/status").await?;
            let peers = status["cluster"]["peers"].as_array().map_or(0, Vec::len);
            if peers == 4 { Ok(()) } else { Err(status.to_string()) }
        })
        .await;
    }
    // A restart would have begun by now, since the node checks every few seconds.
    always("every Alertmanager to go on", Duration::from_secs(5), || async {
        let now: Vec<_> = site.nodes.iter().take(3).map(running).collect();
        if now == before { Ok(()) } else { Err(format!("{before:?} {now:?}")) }
    })
    .await;
}

/// Puts a bundle into the first node's data directory, as an operator would.
fn add_bundle(site: &Site, bundle: &Path) {
    let destination = site.nodes[0].config.data().join(bundle.file_name().unwrap());
    fs::copy(bundle, destination.with_extension("part")).unwrap();
    fs::rename(destination.with_extension("part"), destination).unwrap();
}

/// Rows of a program in the status.
async fn status_rows(site: &Site, program: &str) -> Result<Vec<Value>, String> {
    let status = site.get("/api/v1/status").await?;
    let all = status["components"].as_array().ok_or_else(|| status.to_string())?;
    Ok(all.iter().filter(|line| line["name"] == program).cloned().collect())
}

async fn both_run(site: &Site, version: &str) {
    all_run(site, "prometheus", 2, version).await;
}

async fn all_run(site: &Site, program: &str, n: usize, version: &str) {
    eventually("all to run the version", ROLLING_TIMEOUT, || async {
        let shown = status_rows(site, program).await?;
        let runs = |line: &Value| line["version"] == version && line["state"] == "ready";
        if shown.len() == n && shown.iter().all(runs) {
            Ok(())
        } else {
            Err(format!("{program} {version}: {shown:?}"))
        }
    })
    .await;
}

/// Runs `work`, and asserts that at every moment some Prometheus fires the alert and some Alertmanager has it.
async fn while_it_stays_known(site: &Site, work: impl Future<Output = ()>) {
    let stop = Arc::new(AtomicBool::new(false));
    let configs: Vec<NodeConfig> = site.nodes.iter().map(|node| node.config.clone()).collect();
    let pollers = ["prometheus", "alertmanager"]
        .map(|program| tokio::spawn(gaps(configs.clone(), program, Arc::clone(&stop))));
    work.await;
    stop.store(true, Ordering::SeqCst);
    for poller in pollers {
        let gaps = poller.await.unwrap();
        assert!(gaps.is_empty(), "{} times nobody knew it, first: {}", gaps.len(), gaps[0]);
    }
}

async fn newer_programs_start_one_by_one(site: &Site) {
    let bundled = versions::bundled("alertmanager");
    let minor: Vec<&str> = bundled.split('.').take(2).collect();
    let newer = format!("{}.90", minor.join("."));
    let alertmanager = versions::bundle_with_version(site.dir(), "alertmanager", &newer, None);
    let prometheus = versions::bundle_with_version(site.dir(), "prometheus", "3.5.90", None);
    while_it_stays_known(site, async {
        add_bundle(site, &alertmanager);
        add_bundle(site, &prometheus);
        all_run(site, "alertmanager", site.nodes.len(), &newer).await;
        both_run(site, "3.5.90").await;
    })
    .await;
}

async fn a_broken_version_is_not_shown_as_ready_and_is_tried_once(site: &Site) {
    let running = || -> Vec<u32> {
        site.nodes.iter().flat_map(|node| pids(&node.config.home, "prometheus")).collect()
    };
    let before = running();
    let script = Some("#!/bin/sh\necho it is broken >&2\nexit 1\n");
    let broken = versions::bundle_with_version(site.dir(), "prometheus", "3.5.91", script);
    while_it_stays_known(site, async {
        add_bundle(site, &broken);
        eventually("the broken one to be named", ROLLING_TIMEOUT, || async {
            let shown = status_rows(site, "prometheus").await?;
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
        // Changes still reach the program that keeps running.
        let rule = json!({"record": "went:on", "expr": "vector(1)"});
        site.put("rule-groups/later", json!({"project": "it", "rules": [rule]})).await;
        eventually("a rule to be live all the same", TIMEOUT, || async {
            let response = site.call("GET", "/prometheus/api/v1/query?query=went:on", Value::Null);
            let (_, response) = response.await?;
            let found = response["data"]["result"].as_array().is_some_and(|all| !all.is_empty());
            if found { Ok(()) } else { Err(response.to_string()) }
        })
        .await;
    })
    .await;
    let after = running();
    let same = after.iter().filter(|pid| before.contains(pid)).count();
    assert_eq!((after.len(), same), (2, 1), "one was to try it: {before:?} {after:?}");
}

async fn versions_can_be_rolled_back_and_running_ones_are_not_pruned(site: &Site) {
    let bundle = |arguments: &[&str]| {
        let run = Command::new(program()).arg("bundle").args(arguments).output().unwrap();
        assert!(run.status.success(), "{arguments:?}: {run:?}");
        String::from_utf8(run.stdout).unwrap()
    };
    let node = site.nodes[0].config.data().display().to_string();
    let choices = bundle(&["back", "--data-dir", &node]);
    assert!(choices.contains("3.5.91") && choices.contains("3.5.90"), "{choices}");
    let printed = bundle(&["back", "prometheus", "--data-dir", &node]);
    assert!(printed.contains("from 3.5.91 to 3.5.90"), "{printed}");
    both_run(site, "3.5.90").await;
    let first = versions::bundled("prometheus");
    while_it_stays_known(site, async {
        bundle(&["back", "prometheus", "--to", &first, "--data-dir", &node]);
        both_run(site, &first).await;
    })
    .await;
    for node in &site.nodes {
        let data = node.config.data().display().to_string();
        let printed = bundle(&["prune", "--keep", "1", "--allow-unsigned", "--data-dir", &data]);
        for pid in pids(&node.config.home, "prometheus") {
            let exe = fs::read_link(format!("/proc/{pid}/exe")).unwrap();
            assert!(exe.is_file(), "{} was pruned: {printed}", exe.display());
        }
    }
}

/// Polls until `stop` is set, and returns each poll in which no node's `program` knew the alert.
async fn gaps(
    configs: Vec<NodeConfig>,
    program: &'static str,
    stop: Arc<AtomicBool>,
) -> Vec<String> {
    let mut gaps = Vec::new();
    while !stop.load(Ordering::SeqCst) {
        let requests = configs.iter().map(|config| knows(config, program));
        let results = futures_util::future::join_all(requests).await;
        if results.iter().all(Result::is_err) {
            gaps.push(format!("{program}: {results:?}"));
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    gaps
}

async fn knows(config: &NodeConfig, program: &str) -> Result<(), String> {
    let (response, state) = match program {
        "prometheus" => {
            (config.program_json(9090, "/api/v1/alerts").await?["data"]["alerts"].take(), "firing")
        }
        _ => (config.program_json(9093, "/api/v2/alerts").await?, "active"),
    };
    let fires = |alert: &Value| {
        let actual = alert["state"].as_str().or(alert["status"]["state"].as_str());
        alert["labels"]["alertname"] == ALERT && actual == Some(state)
    };
    if response.as_array().is_some_and(|all| all.iter().any(fires)) {
        Ok(())
    } else {
        Err(response.to_string())
    }
}
