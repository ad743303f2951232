use super::*;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeMap, time::Duration};
use watchkeep_base::{atomic_file, shutdown::Shutdown};
use watchkeep_model::{Kind, UnixMs, fixture, process::RunOnce, resource::Key};
use watchkeep_render::checkers;
use watchkeep_store::{
    Store,
    command::{Change, Command, Space},
    testing,
};

const DEADLINE: Duration = testing::PATIENCE;

#[test]
fn a_change_of_the_rules_comes_with_a_new_edition() {
    let hash = data_encoding::HEXLOWER.encode(&Sha256::digest(RULES)[..8]);
    let known = (7, "5ae41b43ee172ce7");
    assert_eq!((EDITION, hash.as_str()), known, "count EDITION up and write the new hash here");
}

#[test]
fn the_real_promtool_finds_that_the_rules_do_what_they_should() {
    let programs = checkers::programs();
    let dir = tempfile::tempdir().unwrap();
    atomic_file::write(&dir.path().join("rules.yml"), RULES.as_bytes(), 0o644).unwrap();
    atomic_file::write(
        &dir.path().join("rules_test.yml"),
        include_str!("rules_test.yml").as_bytes(),
        0o644,
    )
    .unwrap();
    for args in [["check", "rules", "rules.yml"], ["test", "rules", "rules_test.yml"]] {
        let output = checkers::run(&RunOnce {
            exe: programs.join("promtool"),
            args: args.map(str::to_owned).to_vec(),
            env: BTreeMap::new(),
            cwd: dir.path().to_owned(),
            binds: Vec::new(),
            run_as: None,
            timeout: DEADLINE,
            stdin: Vec::new(),
        });
        let words = [output.stdout, output.stderr].concat();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&words));
    }
}

struct Site {
    store: Store,
    written: u128,
}

impl Site {
    async fn open(dir: &std::path::Path) -> Self {
        let mut site = Self { store: testing::single(dir).await, written: 0 };
        let member = serde_json::to_vec(&fixture::member(1, "vm1", [10, 0, 0, 1].into())).unwrap();
        site.write(Change::PutRow(Space::Member, "1".into(), member.into())).await;
        site
    }

    async fn write(&mut self, change: Change) {
        self.written += 1;
        let command = Command {
            request: self.written,
            actor: "ann".into(),
            why: String::new(),
            at: UnixMs(1),
            preconditions: Vec::new(),
            changes: vec![change],
        };
        self.store.write(command, DEADLINE).await.unwrap();
    }

    async fn declare(&mut self, rules: &Value) {
        let (kind, name) = (Kind::RuleGroup, GROUP.parse().unwrap());
        let spec = json!({"project": "", "rules": rules});
        self.write(Change::Put { kind, name, labels: BTreeMap::new(), spec }).await;
    }

    /// As a release of this edition with these rules has left it.
    async fn delivered(&mut self, edition: u32, rules: &Value) {
        let row = json!({"edition": edition, "group": {"project": "", "rules": rules}});
        let row = serde_json::to_vec(&row).unwrap();
        self.write(Change::PutRow(Space::Cluster, "built_in_rules".into(), row.into())).await;
    }

    /// A node starts.
    async fn keep(&self) {
        let keeping = Keeper::new(self.store.clone()).run(Shutdown::new());
        tokio::time::timeout(DEADLINE, keeping).await.expect("it ends once nothing is left to do");
    }

    fn group(&self) -> Option<RuleGroup> {
        Some(self.store.state().get(Kind::RuleGroup, GROUP)?.spec_as().unwrap())
    }
}

#[tokio::test]
async fn a_cluster_gets_the_rules_once_and_an_admin_may_remove_them() {
    let dir = tempfile::tempdir().unwrap();
    let mut site = Site::open(dir.path()).await;
    site.keep().await;
    let group = site.group().unwrap();
    assert!(group.rules.len() >= 8);
    let original = |rule| BuiltIn::of(GROUP, rule) == Some(BuiltIn::Original);
    assert!(group.rules.iter().all(original));
    assert_eq!(BuiltIn::of("web", &group.rules[0]), None);

    let key = Key { kind: Kind::RuleGroup, name: GROUP.parse().unwrap() };
    site.write(Change::Delete(key)).await;
    site.keep().await;
    assert_eq!(site.group(), None);
    // Nor does an upgrade bring them back.
    site.delivered(0, &json!([{"alert": "WatchkeepNodeDown", "expr": "old"}])).await;
    site.keep().await;
    assert_eq!(site.group(), None);
    site.store.close().await.unwrap();
}

#[tokio::test]
async fn a_newer_release_changes_what_nobody_here_has_changed() {
    let dir = tempfile::tempdir().unwrap();
    let mut site = Site::open(dir.path()).await;
    let rule = |name: &str, expr: &str| json!({"alert": name, "expr": expr});
    let old = |names: &[&str]| -> Vec<Value> { names.iter().map(|it| rule(it, "old")).collect() };
    let of_old =
        ["WatchkeepNodeDown", "WatchkeepNoQuorum", "WatchkeepDiskFilling", "WatchkeepGone"];
    site.delivered(0, &json!(old(&of_old))).await;
    // One is changed, one removed, one added.
    let mut here = old(&["WatchkeepNodeDown", "WatchkeepGone"]);
    here.extend([rule("WatchkeepNoQuorum", "mine"), rule("Mine", "up")]);
    site.declare(&json!(here)).await;
    site.keep().await;

    let rules = site.group().unwrap().rules;
    let names: Vec<&str> = rules.iter().filter_map(|rule| rule.alert.as_deref()).collect();
    assert_eq!(names[..3], ["WatchkeepNodeDown", "WatchkeepNoQuorum", "Mine"], "{names:?}");
    assert!(!names.contains(&"WatchkeepDiskFilling") && names.contains(&"WatchkeepReplicaMissing"));
    let became: Vec<_> = rules[..3].iter().map(|rule| BuiltIn::of(GROUP, rule)).collect();
    assert_eq!(became, [Some(BuiltIn::Original), Some(BuiltIn::Changed), None]);

    // An older release that joins takes nothing back.
    site.delivered(EDITION + 1, &json!([])).await;
    site.declare(&json!([])).await;
    site.keep().await;
    assert_eq!(site.group().unwrap().rules, []);
    site.store.close().await.unwrap();
}
