//! Compatibility with releases: the data of each release opens, and its binary runs beside the current one.
//!
//! `tests/data/released/COMMIT` holds a data directory of one node with its key, a sealed snapshot
//! with its passphrase, and what the release itself exported from both. They were made for this.

pub mod beside;
mod open_alerts;
mod true_ends;

use crate::harness::{
    self,
    client::Client,
    needs,
    node::{Node, NodeConfig, TIMEOUT},
    program,
    wait::eventually,
};
use serde_json::Value;
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::Command,
};
use watchkeep_admission::built_in::{BuiltIn, GROUP};
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, level::FEATURE_LEVEL, spec::RuleGroup};

/// A release whose data is kept as a fixture.
struct Release {
    commit: &'static str,
    /// The highest feature level that it knows.
    level: u32,
    /// Receipts in its data directory.
    n_receipts: usize,
    /// Open alerts in its data directory: fingerprint, state, and whether it is acknowledged.
    alerts: &'static [(&'static str, &'static str, bool)],
}

/// Oldest first.
const RELEASES: [Release; 5] = [
    Release { commit: "15dac02", level: 2, n_receipts: 3, alerts: &[] },
    Release { commit: "2591dfb", level: 4, n_receipts: 3, alerts: &[] },
    Release { commit: "5aef0c9", level: 5, n_receipts: 5, alerts: &[] },
    Release {
        commit: "8f671f3",
        level: 6,
        n_receipts: 5,
        alerts: &[("875cf4a25197f6e4", "firing", true), ("c873f67f75eacf7a", "pending", false)],
    },
    Release {
        commit: "b0dbd74",
        level: 7,
        n_receipts: 29,
        alerts: &[
            ("875cf4a25197f6e4", "firing", true),
            ("d2f3656b7fd427f7", "firing", false),
            ("80216aea496f0fff", "pending", false),
        ],
    },
];

impl Release {
    fn file(&self, name: &str) -> PathBuf {
        let all = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/released");
        all.join(self.commit).join(name)
    }
}

/// A node in its own network namespace, reached only over its socket. The data holds a pending notification, which
/// must reach nothing on this machine even if the test has no namespace.
fn isolated(home: &Path) -> NodeConfig {
    needs::installed("ip");
    let mut config = NodeConfig::new(home, "127.0.0.1");
    let user: &[&str] =
        if rustix::process::geteuid().is_root() { &[] } else { &["--user", "--map-root-user"] };
    let inside = ["--net", "--", "sh", "-c", "ip link set lo up; exec \"$0\" \"$@\""];
    let words = ["unshare"].iter().chain(user).chain(&inside);
    config.command = words.map(Into::into).chain([program().into()]).collect();
    config.conf = "profile = \"fast\"\n".to_owned();
    config
}

fn json(config: &NodeConfig, words: &[&str]) -> Result<Value, String> {
    let text = config.cli(&[words, &["--output", "json"]].concat())?;
    serde_json::from_str(&text).map_err(|error| format!("{error}: {text}"))
}

/// The newest release may have the same built-in rules as this binary, so a change cannot be waited for.
fn has_current_rules(config: &NodeConfig) -> Result<(), String> {
    let shipped = include_str!("../../../src/config/admission/built_in/rules.yml")
        .matches("- alert: ")
        .count();
    let stored = json(config, &["get", "rule-group", GROUP])?;
    let RuleGroup { rules, .. } = serde_json::from_value(stored["spec"].clone()).unwrap();
    let current =
        rules.iter().filter(|it| BuiltIn::of(GROUP, it) == Some(BuiltIn::Original)).count();
    if current == shipped { Ok(()) } else { Err(format!("{current} of {shipped} are current")) }
}

async fn has_what_was_exported(node: &Node, file: &Path) {
    let before = fs::read_to_string(file).unwrap();
    let is_built_in = |object: &&str| object.contains("\n  origin: watchkeep\n");
    // Soon after its start the leader updates the built-in rules and the packs, in one write.
    let now = eventually("the built-in rules of this binary", TIMEOUT, || async {
        has_current_rules(&node.config)?;
        node.config.cli(&["export"])
    })
    .await;
    let comparable = |object: &str| match object.split_once("\nspec:") {
        Some((head, _)) if head.starts_with("kind: rule-group") && head.contains("\n  pack: ") => {
            head.to_owned()
        }
        _ => object.to_owned(),
    };
    let objects = |text: &str| -> Vec<String> {
        text.split("---\n").filter(|object| !is_built_in(object)).map(comparable).collect()
    };
    let before = objects(&before);
    let mut now = objects(&now);
    let is_added = |it: &String| it.contains("\n  pack: ") && it.ends_with("\nby: system\n");
    now.retain(|it| before.contains(it) || !is_added(it));
    assert!(before.len() > 20, "{file:?} holds {} objects", before.len());
    for (before, now) in before.iter().zip(&now) {
        assert_eq!(before.trim_end(), now.trim_end());
    }
    assert_eq!(before.len(), now.len());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_released_data_directory_opens_and_its_level_rises_when_an_admin_confirms() {
    for release in &RELEASES {
        println!("release {}", release.commit);
        opens_data_directory(release).await;
    }
}

async fn opens_data_directory(release: &Release) {
    let dir = harness::home();
    let home = dir.path().join("n1");
    fs::create_dir(&home).unwrap();
    let unpacked = Command::new("tar")
        .arg("-xzf")
        .arg(release.file("node.tar.gz"))
        .args(["--no-same-owner", "-C"])
        .arg(&home)
        .status();
    assert!(unpacked.unwrap().success());
    let started = now();
    let node = isolated(&home).start();
    has_what_was_exported(&node, &release.file("export-of-node.yaml")).await;
    let audit = node.config.cli(&["audit", "verify"]).unwrap();
    assert!(audit.contains("verified, from 1;"), "{audit}");
    let receipts = json(&node.config, &["receipts", "--limit", "200"]).unwrap();
    // Deliveries that waited in the data have expired by now, and their failures cause new notices.
    let is_stored = |it: &&Value| UnixMs::parse(it["at"].as_str().unwrap()).unwrap() < started;
    let receipts = receipts["items"].as_array().unwrap().iter().filter(is_stored).count();
    assert_eq!(receipts, release.n_receipts, "what became of notifications is kept");
    let client = Client::over_socket(node.config.data().join("api.sock"));
    for (fingerprint, state, is_acknowledged) in release.alerts {
        let alert = client.get(&format!("/api/v1/alerts/{fingerprint}")).await.unwrap();
        assert_eq!(alert["state"], *state, "{alert}");
        assert_eq!(alert["acknowledged"].is_object(), *is_acknowledged, "{alert}");
    }

    let level = json(&node.config, &["members", "level"]).unwrap();
    assert_eq!(level["level"], release.level, "the way back is open: {level}");
    if release.level < FEATURE_LEVEL {
        confirms_the_next_level(&node).await;
    } else {
        assert_eq!(level["next"], Value::Null, "{level}");
    }
    let again = node.stop().start();
    has_what_was_exported(&again, &release.file("export-of-node.yaml")).await;
    assert_eq!(json(&again.config, &["members", "level"]).unwrap()["level"], FEATURE_LEVEL);
}

async fn confirms_the_next_level(node: &Node) {
    eventually("the node to hear of itself", TIMEOUT, || async {
        match json(&node.config, &["members", "level"])? {
            level if level["next"]["behind"].as_array().is_some_and(Vec::is_empty) => Ok(()),
            level => Err(level.to_string()),
        }
    })
    .await;
    let after = json(&node.config, &["members", "level", "confirm"]).unwrap();
    assert_eq!((&after["level"], &after["next"]), (&FEATURE_LEVEL.into(), &Value::Null), "{after}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_released_snapshot_is_restored_whole() {
    for release in &RELEASES {
        println!("release {}", release.commit);
        restores_snapshot(release).await;
    }
}

async fn restores_snapshot(release: &Release) {
    let dir = harness::home();
    let config = isolated(&dir.path().join("n1"));
    let passphrase: PathBuf = dir.path().join("passphrase");
    fs::copy(release.file("passphrase"), &passphrase).unwrap();
    fs::set_permissions(&passphrase, fs::Permissions::from_mode(0o600)).unwrap();
    let restored = Command::new(program())
        .args(["snapshot", "restore"])
        .arg(release.file("cluster.wksnap"))
        .arg("--passphrase-file")
        .arg(&passphrase)
        .arg("--key-file")
        .arg(config.home.join("secret.key"))
        .arg("--data-dir")
        .arg(config.data())
        .output()
        .unwrap();
    assert!(restored.status.success(), "{}", String::from_utf8_lossy(&restored.stderr));
    has_what_was_exported(&config.start(), &release.file("export-of-cluster.yaml")).await;
}
