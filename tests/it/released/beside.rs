//! A cluster of a release is upgraded node by node and rolled back node by node, while it is written to, an alert
//! fires and a counter is scraped every second. The programs keep running through each exchange, as in a restart of
//! the service. With `WATCHKEEP_TEST_LONG` they stop with their node, and come back without their state.
//!
//! `WATCHKEEP_TEST_RELEASED` names a folder with one subfolder for each release, which holds `watchkeep.zst`.

use super::{RELEASES, open_folder};
use crate::harness::{
    is_long, needs,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    nodes::end_leftovers,
    program, program_get,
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

const VARIABLE: &str = "WATCHKEEP_TEST_RELEASED";
const ALERT: &str = "FiresAllAlong";
/// The longest gap between two scrapes by either Prometheus, in seconds. One that has just started is slower.
const MAX_GAP: f64 = 5.0;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_newest_release_runs_beside_this_binary_and_can_be_rolled_back_to() {
    runs_beside(&packed_releases().pop().unwrap(), "127.0.66").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn older_releases_run_beside_this_binary_and_can_be_rolled_back_to() {
    let mut older = packed_releases();
    older.pop();
    if older.is_empty() {
        needs::skip(&format!("more than one release in {VARIABLE}"));
    }
    for release in older {
        runs_beside(&release, "127.0.71").await;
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

async fn runs_beside(release: &Path, net: &'static str) {
    let _ = rustls::crypto::ring::default_provider().install_default();
    println!("release {}", release.display());
    let dir = open_folder();
    let old = unpack(release, dir.path());
    upgrade_and_return(dir.path(), &old, net).await;
    end_leftovers(dir.path());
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

async fn upgrade_and_return(dir: &Path, old: &Path, net: &'static str) {
    let steady = Steady::serve(format!("{net}.9").parse().unwrap()).await;
    let nodes = NodeConfig::three(dir, net).map(|mut config| {
        config.add_programs();
        config.command = vec![old.into()];
        config.start()
    });
    let token = admin_token(&nodes.each_ref()).await;
    let mut trio = Trio { nodes: nodes.into_iter().map(Some).collect(), token, steady };
    trio.runs("released binaries alone", "").await;
    let level =
        trio.level(0).await.map_or(FIRST_RELEASE.into(), |it| it["level"].as_u64().unwrap());
    trio.declare_an_alert().await;
    let writer = Writer::start(net, &trio.token);
    let from = trio.scrapes_twice().await;
    for (n, what) in [(0, "the first one new"), (1, "one left"), (2, "all new")] {
        trio.switch_to(program(), n, what).await;
        trio.can_still_roll_back(n, level).await;
    }
    let until = trio.scrapes_twice().await;
    check_for_gaps(trio.scrapes(from, until).await, from, until, MAX_GAP).unwrap();
    for (n, what) in [(1, "one back"), (0, "one still new"), (2, "all back")] {
        trio.switch_to(old.to_owned(), n, what).await;
        if let Some(now) = trio.level(n).await {
            assert_eq!(now["level"], level, "{now}");
        }
    }
    writer.stop_and_find_all(trio.nodes.iter().flatten(), &trio.token).await;
    assert_eq!(trio.n_notified("resolved"), 0, "it fired all along");
}

struct Trio {
    /// None while a binary is exchanged.
    nodes: Vec<Option<Node>>,
    token: String,
    steady: Steady,
}

impl Trio {
    async fn declare_an_alert(&self) {
        let node = self.nodes[0].as_ref().unwrap();
        let address = self.steady.inbox.url().trim_start_matches("http://").to_owned();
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
                "url": format!("{}/hook/all", self.steady.inbox.url())}),
            ),
            ("receivers", "all", json!({"title": "All", "channels": ["inbox"]})),
            ("teams", "retail", json!({"title": "Retail", "receiver": "all"})),
            (
                "projects",
                "shop",
                json!({"title": "Shop", "department": "retail", "team": "retail"}),
            ),
            ("scrape-jobs", "steady", json!({"scrape_interval": "1s", "scrape_timeout": "1s"})),
            (
                "targets",
                "steady",
                json!({"job": "steady", "project": "shop",
                "targets": [self.steady.counter.to_string()]}),
            ),
            (
                "rule-groups",
                "shop",
                json!({"project": "shop",
                "rules": [{"alert": ALERT, "expr": "vector(1)"}]}),
            ),
        ] {
            let path = format!("/api/v1/{plural}/{name}");
            eventually(&path, TIMEOUT, || async {
                match node.call(&self.token, "PUT", &path, json!({ "spec": spec })).await? {
                    (200..=299, _) => Ok(()),
                    (status, response) => Err(format!("{status} {response}")),
                }
            })
            .await;
        }
        // An alert that Prometheus could not send at its start is resent after a minute.
        eventually("the alert to be told", 2 * TIMEOUT, || async {
            if self.n_notified("firing") > 0 {
                Ok(())
            } else {
                Err(format!("{:?}", self.steady.inbox.messages(0)))
            }
        })
        .await;
    }

    /// Counts the messages in which the alert has this status.
    fn n_notified(&self, status: &str) -> usize {
        let has_status = |message: &&Message| {
            let alerts = message.body["data"]["alerts"].as_array().into_iter().flatten();
            alerts.clone().any(|it| it["labels"]["alertname"] == ALERT && it["status"] == status)
        };
        self.steady.inbox.messages(0).iter().filter(has_status).count()
    }

    /// Waits until both Prometheus scrape the counter, and returns that time.
    async fn scrapes_twice(&self) -> f64 {
        eventually("both Prometheus to scrape the counter", TIMEOUT, || async {
            let at = now();
            let requests = self.nodes.iter().flatten().map(|node| scrapes(node, at - MAX_GAP, at));
            let results = futures_util::future::join_all(requests).await;
            let n_scraping = results.iter().flatten().filter(|times| !times.is_empty()).count();
            if n_scraping == 2 { Ok(at) } else { Err(format!("{results:?}")) }
        })
        .await
    }

    /// The times at which any Prometheus scraped the counter.
    async fn scrapes(&self, from: f64, until: f64) -> Vec<f64> {
        let requests = self.nodes.iter().flatten().map(|node| scrapes(node, from, until));
        let results = futures_util::future::join_all(requests).await;
        let mut times: Vec<f64> = results.into_iter().flatten().flatten().collect();
        times.sort_by(f64::total_cmp);
        times
    }

    async fn switch_to(&mut self, binary: PathBuf, n: usize, what: &str) {
        self.exchange(n, binary).await;
        self.runs(what, ALERT).await;
    }

    async fn exchange(&mut self, n: usize, binary: PathBuf) {
        let mut node = self.nodes[n].take().unwrap();
        if !is_long() {
            // A release that does not handle the signal dies of it, and its programs still run on.
            kill_process(node.pid(), Signal::USR2).unwrap();
            node.ended().await;
        }
        let mut config = node.stop();
        config.command = vec![binary.into()];
        let node = config.start();
        let http = crate::harness::http().timeout(TIMEOUT).build().unwrap();
        let alertmanager = format!("http://{}:9093/api/v2/alerts", node.config.address);
        // A restarted Alertmanager gets the alert again within a minute. Restarting the next node earlier could leave
        // none that has it.
        eventually("its Alertmanager to know the alert again", 2 * TIMEOUT, || async {
            let response = program_get(&http, &node.config.data(), &alertmanager).send().await;
            let body = response.map_err(|error| error.to_string())?.text().await;
            let body = body.map_err(|error| error.to_string())?;
            if body.contains(ALERT) { Ok(()) } else { Err(body) }
        })
        .await;
        self.nodes[n] = Some(node);
    }

    /// Waits until every node reports all nodes and programs as ready, and lists `alert`. Their states must not have
    /// diverged.
    async fn runs(&self, what: &str, alert: &str) {
        for node in self.nodes.iter().flatten() {
            eventually(&format!("{what}: {}", node.config.address), 2 * TIMEOUT, || async {
                let (_, status) =
                    node.call(&self.token, "GET", "/api/v1/status", Value::Null).await?;
                let ready = |list: &str| {
                    let all = status[list].as_array().into_iter().flatten();
                    (all.clone().filter(|it| it["state"] == "ready").count(), all.count())
                };
                // Two Prometheus, and three of each other program.
                let is_healthy = ready("nodes") == (3, 3) && ready("components") == (11, 11);
                let diverged = node.faults(&self.token, "WK-3025").await?;
                assert!(diverged.is_empty(), "{diverged:?}");
                let path = "/api/v1/alerts?limit=100";
                let (_, alerts) = node.call(&self.token, "GET", path, Value::Null).await?;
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
    async fn level(&self, n: usize) -> Option<Value> {
        let node = self.nodes[n].as_ref().unwrap();
        let (status, level) =
            node.call(&self.token, "GET", "/api/v1/level", Value::Null).await.unwrap();
        (status == 200).then_some(level)
    }

    /// The level stays at the release's, whoever leads. A step is pending only if this binary knows a higher one.
    async fn can_still_roll_back(&self, n: usize, released: u64) {
        let level = self.level(n).await.expect("this binary reports the level");
        assert_eq!(level["level"], released, "{level}");
        assert_eq!(level["next"].is_object(), released < FEATURE_LEVEL.into(), "{level}");
    }
}
