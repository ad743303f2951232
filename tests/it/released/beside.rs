//! A cluster of a release is upgraded node by node and rolled back node by node, while it is written to, an alert
//! fires and a counter is scraped every second. The programs keep running through each exchange, as in a restart of
//! the service. With `WATCHKEEP_TEST_LONG` they stop with their node, and come back without their state.
//!
//! `WATCHKEEP_TEST_RELEASED` names a folder with one subfolder for each release, which holds `watchkeep.zst`.

use super::RELEASES;
use crate::harness::{
    home, is_long, needs,
    node::TIMEOUT,
    program,
    site::{
        Site,
        builder::Builder,
        program::{ALERTING, ALL_PROGRAMS},
    },
    steady::{Steady, check_for_gaps, now, scrapes},
    wait::eventually,
    writer::Writer,
};
use rustix::process::{Signal, kill_process};
use serde_json::{Value, json};
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::Command,
};
use watchkeep_demo::inbox::Message;
use watchkeep_model::level::{FEATURE_LEVEL, FIRST_RELEASE};

pub const VARIABLE: &str = "WATCHKEEP_TEST_RELEASED";
const ALERT: &str = "FiresAllAlong";
/// The longest gap between two scrapes by either Prometheus, in seconds. One that has just started is slower.
const MAX_GAP: f64 = 5.0;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_newest_release_runs_beside_this_binary_and_can_be_rolled_back_to() {
    runs_beside(&packed_releases().pop().unwrap(), Site::builder().programs(ALERTING)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn older_releases_run_beside_this_binary_and_can_be_rolled_back_to() {
    let mut older = packed_releases();
    older.pop();
    if older.is_empty() {
        needs::skip(&format!("more than one release in {VARIABLE}"));
    }
    for release in older {
        runs_beside(&release, Site::builder().programs(ALL_PROGRAMS).packed()).await;
    }
}

/// Their binaries, oldest first. A release that has no fixture yet is newer than all that have one.
fn packed_releases() -> Vec<PathBuf> {
    let folder = needs::path(VARIABLE, "a folder of releases");
    let entries = fs::read_dir(&folder).unwrap_or_else(|error| panic!("{folder:?}: {error}"));
    let mut releases: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    releases.sort_by_key(|release| {
        let known = RELEASES.iter().position(|known| release.ends_with(known.commit));
        (known.unwrap_or(RELEASES.len()), release.clone())
    });
    let packed = releases.iter().map(|release| release.join("watchkeep.zst"));
    let packed: Vec<PathBuf> = packed.filter(|path| path.is_file()).collect();
    assert!(!packed.is_empty(), "{folder:?} holds no release");
    packed
}

pub fn unpack(release: &Path, dir: &Path) -> PathBuf {
    let path = dir.join("watchkeep-released");
    needs::installed("zstd");
    // Uses another process: a file that this one has written may be "text file busy" for a moment.
    let run = Command::new("zstd").arg("-dq").arg(release).arg("-o").arg(&path).status();
    assert!(run.unwrap().success(), "{release:?}");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
    path
}

async fn runs_beside(release: &Path, builder: Builder) {
    println!("release {}", release.display());
    let dir = home();
    let old = unpack(release, dir.path());
    let steady = Steady::serve().await;
    // A release does not know the timers that were added after it.
    let mut site = builder
        .nodes(3)
        .real_timers()
        .start_with(|_, config| config.command = vec![old.clone().into()])
        .await;
    runs(&site, "released binaries alone", "").await;
    let level =
        level_of(&site, 0).await.map_or(FIRST_RELEASE.into(), |it| it["level"].as_u64().unwrap());
    declare_an_alert(&site, &steady).await;
    let writer = Writer::start(&site.token);
    let from = scrapes_twice(&site).await;
    for (n, what) in [(0, "the first one new"), (1, "one left"), (2, "all new")] {
        switch_to(&mut site, program(), n, what).await;
        can_still_roll_back(&site, n, level).await;
    }
    a_url_is_monitored_before_the_next_level(&site);
    let until = scrapes_twice(&site).await;
    check_for_gaps(scrapes_of_both(&site, from, until).await, from, until, MAX_GAP).unwrap();
    for (n, what) in [(1, "one back"), (0, "one still new"), (2, "all back")] {
        switch_to(&mut site, old.clone(), n, what).await;
        if let Some(now) = level_of(&site, n).await {
            assert_eq!(now["level"], level, "{now}");
        }
    }
    writer.stop_and_find_all(site.nodes.iter(), &site.token).await;
    assert_eq!(n_notified(&site, "resolved"), 0, "it fired all along");
}

async fn declare_an_alert(site: &Site, steady: &Steady) {
    let address = site.inbox.url().trim_start_matches("http://").to_owned();
    for (plural, name, spec) in [
        (
            "settings",
            "default",
            json!({"alertmanager": {"group_wait": "1s"}, "outgoing": {"allow": [address]},
                "prometheus": {"scrape_interval": "2s", "scrape_timeout": "1s",
                    "evaluation_interval": "2s"}}),
        ),
        ("departments", "retail", json!({"title": "Retail"})),
        (
            "channels",
            "inbox",
            json!({"type": "webhook", "title": "Inbox",
            "url": format!("{}/hook/all", site.inbox.url())}),
        ),
        ("receivers", "all", json!({"title": "All", "channels": ["inbox"]})),
        ("teams", "retail", json!({"title": "Retail", "receiver": "all"})),
        ("projects", "shop", json!({"title": "Shop", "department": "retail", "team": "retail"})),
        ("scrape-jobs", "steady", json!({"scrape_interval": "1s", "scrape_timeout": "1s"})),
        (
            "targets",
            "steady",
            json!({"job": "steady", "project": "shop",
            "targets": [steady.counter.to_string()]}),
        ),
        (
            "rule-groups",
            "shop",
            json!({"project": "shop",
            "rules": [{"alert": ALERT, "expr": "vector(1)"}]}),
        ),
    ] {
        let path = format!("/api/v1/{plural}/{name}");
        site.request_until_accepted("PUT", &path, json!({ "spec": spec })).await;
    }
    // An alert that Prometheus could not send at its start is resent after a minute.
    eventually("the alert to be told", 2 * TIMEOUT, || async {
        if n_notified(site, "firing") > 0 {
            Ok(())
        } else {
            Err(format!("{:?}", site.inbox.messages(0)))
        }
    })
    .await;
}

fn a_url_is_monitored_before_the_next_level(site: &Site) {
    let url = "https://127.0.0.9/cart/stats";
    site.cli(&["monitor", "endpoint", url, "--name", "by-url", "--project", "shop"]).unwrap();
    let target = site.cli(&["get", "target", "by-url"]).unwrap();
    assert!(target.contains("127.0.0.9:443") && target.contains("/cart/stats"), "{target}");
}

/// Counts the messages in which the alert has this status.
fn n_notified(site: &Site, status: &str) -> usize {
    let has_status = |message: &&Message| {
        let alerts = message.body["data"]["alerts"].as_array().into_iter().flatten();
        alerts.clone().any(|it| it["labels"]["alertname"] == ALERT && it["status"] == status)
    };
    site.inbox.messages(0).iter().filter(has_status).count()
}

/// Waits until both Prometheus scrape the counter, and returns that time.
async fn scrapes_twice(site: &Site) -> f64 {
    eventually("both Prometheus to scrape the counter", TIMEOUT, || async {
        let at = now();
        let requests = site.nodes.iter().map(|node| scrapes(node, at - MAX_GAP, at));
        let results = futures_util::future::join_all(requests).await;
        let n_scraping = results.iter().flatten().filter(|times| !times.is_empty()).count();
        if n_scraping == 2 { Ok(at) } else { Err(format!("{results:?}")) }
    })
    .await
}

/// The times at which any Prometheus scraped the counter.
async fn scrapes_of_both(site: &Site, from: f64, until: f64) -> Vec<f64> {
    let requests = site.nodes.iter().map(|node| scrapes(node, from, until));
    let results = futures_util::future::join_all(requests).await;
    let mut times: Vec<f64> = results.into_iter().flatten().flatten().collect();
    times.sort_by(f64::total_cmp);
    times
}

async fn switch_to(site: &mut Site, binary: PathBuf, n: usize, what: &str) {
    exchange(site, n, binary).await;
    runs(site, what, ALERT).await;
}

async fn exchange(site: &mut Site, n: usize, binary: PathBuf) {
    let node = &mut site.nodes[n];
    if !is_long() {
        // A release that does not handle the signal dies of it, and its programs still run on.
        kill_process(node.pid(), Signal::USR2).unwrap();
        node.ended().await;
    }
    node.config.command = vec![binary.into()];
    site.restart(n);
    let config = &site.nodes[n].config;
    // A restarted Alertmanager gets the alert again within a minute. Restarting the next node earlier could leave
    // none that has it.
    eventually("its Alertmanager to know the alert again", 2 * TIMEOUT, || async {
        let body = config.program_json(9093, "/api/v2/alerts").await?.to_string();
        if body.contains(ALERT) { Ok(()) } else { Err(body) }
    })
    .await;
}

/// Waits until every node reports all nodes and programs as ready, and lists `alert`. Their states must not have
/// diverged.
async fn runs(site: &Site, what: &str, alert: &str) {
    for node in &site.nodes {
        eventually(&format!("{what}: {}", node.config.address), 2 * TIMEOUT, || async {
            let (_, status) = node.call(&site.token, "GET", "/api/v1/status", Value::Null).await?;
            let ready = |list: &str| {
                let all = status[list].as_array().into_iter().flatten();
                (all.clone().filter(|it| it["state"] == "ready").count(), all.count())
            };
            let n = site.n_components();
            let is_healthy = ready("nodes") == (3, 3) && ready("components") == (n, n);
            let diverged = node.faults(&site.token, "WK-3025").await?;
            assert!(diverged.is_empty(), "{diverged:?}");
            let path = "/api/v1/alerts?limit=100";
            let (_, alerts) = node.call(&site.token, "GET", path, Value::Null).await?;
            if is_healthy && alerts.to_string().contains(alert) {
                Ok(())
            } else {
                Err(format!("{status} {alerts}"))
            }
        })
        .await;
    }
}

/// The feature level as a node reports it; `None` from the first release, which has no such route.
async fn level_of(site: &Site, n: usize) -> Option<Value> {
    let (status, level) = site.on(n).call("GET", "/api/v1/level", Value::Null).await.unwrap();
    (status == 200).then_some(level)
}

/// The level stays at the release's, whoever leads. A step is pending only if this binary knows a higher one.
async fn can_still_roll_back(site: &Site, n: usize, released: u64) {
    let level = level_of(site, n).await.expect("this binary reports the level");
    assert_eq!(level["level"], released, "{level}");
    assert_eq!(level["next"].is_object(), released < FEATURE_LEVEL.into(), "{level}");
}
