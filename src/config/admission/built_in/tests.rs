use super::*;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeMap, time::Duration};
use watchkeep_base::atomic_file;
use watchkeep_model::{Kind, UnixMs, fixture, process::RunOnce, resource::Key};
use watchkeep_pack::shipped::DeliveredPacks;
use watchkeep_render::checkers;
use watchkeep_store::{
    Store,
    command::{Change, Command, Space},
    testing,
};

const DEADLINE: Duration = testing::PATIENCE;

#[test]
fn a_change_of_the_rules_comes_with_a_new_edition() {
    let rules = format!("{RULES}{}", json!(watchkeep_pack::shipped::rules()));
    let hash = data_encoding::HEXLOWER.encode(&Sha256::digest(rules)[..8]);
    let known = (25, "ea993621ee8c0633");
    assert_eq!((EDITION, hash.as_str()), known, "count EDITION up and write the new hash here");
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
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
        let output_text = [output.stdout, output.stderr].concat();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output_text));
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
        let kind = Kind::RuleGroup;
        let name = GROUP.parse().unwrap();
        let spec = json!({"project": "", "rules": rules});
        self.write(Change::Put { kind, name, labels: BTreeMap::new(), spec }).await;
    }

    /// Records a delivery of this edition with these rules.
    async fn delivered(&mut self, edition: u32, rules: &Value) {
        let row = json!({"edition": edition, "group": {"project": "", "rules": rules}});
        let row = serde_json::to_vec(&row).unwrap();
        self.write(Change::PutRow(Space::Cluster, "built_in_rules".into(), row.into())).await;
    }

    /// A node starts.
    async fn start_node(&self) {
        assert!(Keeper::new(self.store.clone()).deliver().await.unwrap());
    }

    fn group(&self) -> Option<RuleGroup> {
        self.store.state().spec(GROUP).cloned()
    }
}

#[tokio::test]
async fn a_cluster_gets_the_rules_once_and_an_admin_may_remove_them() {
    let dir = tempfile::tempdir().unwrap();
    let mut site = Site::open(dir.path()).await;
    site.start_node().await;
    let group = site.group().unwrap();
    assert!(group.rules.len() >= 8);
    let original = |rule| BuiltIn::of(GROUP, rule) == Some(BuiltIn::Original);
    assert!(group.rules.iter().all(original));
    assert_eq!(BuiltIn::of("web", &group.rules[0]), None);

    let key = Key { kind: Kind::RuleGroup, name: GROUP.parse().unwrap() };
    site.write(Change::Delete(key)).await;
    site.start_node().await;
    assert_eq!(site.group(), None);
    // Nor does an upgrade bring them back.
    site.delivered(0, &json!([{"alert": "WatchkeepNodeDown", "expr": "old"}])).await;
    site.start_node().await;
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
    site.start_node().await;

    let rules = site.group().unwrap().rules;
    let names: Vec<&str> = rules.iter().filter_map(|rule| rule.alert.as_deref()).collect();
    assert_eq!(names[..3], ["WatchkeepNodeDown", "WatchkeepNoQuorum", "Mine"], "{names:?}");
    assert!(!names.contains(&"WatchkeepDiskFilling") && names.contains(&"WatchkeepReplicaMissing"));
    let became: Vec<_> = rules[..3].iter().map(|rule| BuiltIn::of(GROUP, rule)).collect();
    assert_eq!(became, [Some(BuiltIn::Original), Some(BuiltIn::Changed), None]);

    // An older release that joins reverts nothing.
    site.delivered(EDITION + 1, &json!([])).await;
    site.declare(&json!([])).await;
    site.start_node().await;
    assert_eq!(site.group().unwrap().rules, []);
    site.store.close().await.unwrap();
}

#[tokio::test]
async fn packs_are_recorded_once_the_level_allows_it_and_an_undone_update_stays_undone() {
    let dir = tempfile::tempdir().unwrap();
    let mut site = Site::open(dir.path()).await;
    let frozen: Value =
        serde_json::from_str(include_str!("../../../programs/pack/frozen/rules.json")).unwrap();
    let old =
        json!({"rules": watchkeep_model::language::Language::En.localized(&frozen["endpoint"])});
    site.delivered(20, &json!([])).await;
    for level in [7, 8] {
        let mut meta = json!(site.store.state().meta);
        meta["feature_level"] = level.into();
        site.write(Change::PutRow(Space::Cluster, "meta".into(), meta.to_string().into())).await;
        site.write(Change::Put {
            kind: Kind::RuleGroup,
            name: "endpoint".parse().unwrap(),
            labels: [("pack".to_owned(), "endpoint".to_owned())].into(),
            spec: old.clone(),
        })
        .await;
        site.start_node().await;
        let is_updated = *site.store.state().get(Kind::RuleGroup, "endpoint").unwrap().spec != old;
        assert_eq!(is_updated, level == 7);
        let (_, row) = site.store.row(Space::Cluster, b"built_in_rules").unwrap().unwrap();
        let row: Value = serde_json::from_slice(&row).unwrap();
        assert_eq!(row.get("packs").is_some(), level == 8);
    }
    site.store.close().await.unwrap();
}

#[tokio::test]
async fn a_channel_from_before_an_upgrade_sends_paths_only_if_it_says_so() {
    use watchkeep_model::spec::channel::FindingDetail::{Names, Paths};
    for (is_upgraded, findings, expected) in
        [(false, None, Paths), (true, None, Names), (true, Some("paths"), Paths)]
    {
        let dir = tempfile::tempdir().unwrap();
        let mut site = Site::open(dir.path()).await;
        let mut meta = json!(site.store.state().meta);
        meta["feature_level"] = 8.into();
        site.write(Change::PutRow(Space::Cluster, "meta".into(), meta.to_string().into())).await;
        if is_upgraded {
            site.delivered(24, &json!([])).await;
        }
        let spec = json!({"type": "webhook", "url": "https://example.org/", "findings": findings});
        let name = "chat".parse().unwrap();
        site.write(Change::Put { kind: Kind::Channel, name, labels: BTreeMap::new(), spec }).await;
        site.start_node().await;
        assert_eq!(finding_detail(&site.store, &site.store.state(), "chat"), expected);
        site.store.close().await.unwrap();
    }
}

#[test]
fn the_packs_of_every_release_get_todays_expressions_and_keep_edits_and_deletions() {
    for (release, edition) in [("2591dfb", 7), ("5aef0c9", 10), ("8f671f3", 16), ("b0dbd74", 20)] {
        let path = format!("tests/data/released/{release}/export-of-node.yaml");
        let text =
            std::fs::read_to_string(watchkeep_base::testing::repository_path(&path)).unwrap();
        let mut groups: Vec<Value> = serde_saphyr::from_multiple(&text).unwrap();
        groups.retain(|it| it["kind"] == "rule-group" && it["labels"]["pack"].is_string());
        let mut n_compared = 0;
        for mut group in groups.into_iter().map(|it| crate::document::parse_value(it).unwrap()) {
            let Some(pack) = watchkeep_pack::built_in::get(&group.labels["pack"]) else { continue };
            let rules = group.spec["rules"].as_array_mut().unwrap();
            *rules.last_mut().unwrap() = json!({"alert": "Own", "expr": "up"});
            rules[0]["for"] = "77m".into();
            let mut state = fixture::empty();
            state.suppose(&group);
            let before: RuleGroup = serde_json::from_value(group.spec).unwrap();
            for put in DeliveredPacks::new(edition, None).unwrap().updates(&state).unwrap() {
                state.suppose(&put);
            }
            let after: &RuleGroup = state.spec(group.name.as_str()).unwrap();
            assert_eq!(after.rules.len(), before.rules.len());
            for (old, new) in before.rules.iter().zip(&after.rules) {
                // With other labels, an alert that fires would be notified again.
                assert_eq!(
                    (&old.alert, &old.for_, &old.labels),
                    (&new.alert, &new.for_, &new.labels)
                );
                let today =
                    pack.rules().find(|it| new.alert.is_some() && it["alert"] == json!(new.alert));
                if let Some(expr) =
                    today.and_then(|it| it["expr"].as_str()).filter(|it| !it.contains("${"))
                {
                    assert_eq!(new.expr, expr, "{release}");
                    n_compared += 1;
                }
            }
        }
        assert!(n_compared > 0, "{release}");
    }
}

#[tokio::test]
async fn a_pack_of_an_earlier_release_is_updated_once_and_keeps_what_was_changed_here() {
    let dir = tempfile::tempdir().unwrap();
    let mut site = Site::open(dir.path()).await;
    let inhibition = Key { kind: Kind::Inhibition, name: "node-host-down".parse().unwrap() };
    let is_inhibited =
        |site: &Site| site.store.state().get(inhibition.kind, inhibition.name.as_str()).is_some();
    site.start_node().await;
    assert!(!is_inhibited(&site), "the pack is not in use");

    let rule = |alert: &str, expr: &str, summary: &str| json!({"alert": alert, "expr": expr, "annotations": {"summary": summary}});
    let disk = "{{ $labels.instance }} 的 {{ $labels.mountpoint }} 仅剩 {{ $value | humanize }}%";
    let old = json!({"project": "", "rules": [
        rule("HostDown", r#"up{job="node_exporter"} == 0"#, "mine"),
        rule("HostDiskAlmostFull", "free < 3", disk),
    ]});
    for (name, label) in [("node", "pack"), ("copy", "from")] {
        let labels = BTreeMap::from([(label.to_owned(), "node".to_owned())]);
        let kind = Kind::RuleGroup;
        let name = name.parse().unwrap();
        site.write(Change::Put { kind, name, labels, spec: old.clone() }).await;
    }
    site.delivered(7, &json!([])).await;
    site.start_node().await;

    let state = site.store.state();
    let spec = |name: &str| (*state.get(Kind::RuleGroup, name).unwrap().spec).clone();
    let mut expected = old.clone();
    let expr = spec("node")["rules"][0]["expr"].clone();
    assert!(expr.as_str().unwrap().contains("node_uname_info"), "{expr}");
    expected["rules"][0]["expr"] = expr;
    expected["rules"][1]["annotations"]["summary"] =
        disk.replace("humanize", r#"printf "%.1f""#).into();
    assert_eq!((spec("node"), spec("copy")), (expected, old));
    assert!(is_inhibited(&site));

    site.write(Change::Delete(inhibition.clone())).await;
    let later = DeliveredPacks::new(8, None).unwrap().updates(&site.store.state()).unwrap();
    assert!(later.is_empty(), "a later edition brings back nothing that was removed");
    site.store.close().await.unwrap();
}

#[test]
fn stored_rules_of_packs_keep_to_their_project_after_an_upgrade_even_if_they_were_edited() {
    let query = |matchers: &str, values: &str| {
        format!("Mine: {{{{ printf `watchkeep_check_text{{{matchers}}}` {values} | query }}}}")
    };
    let matchers = "instance=%q,exporter=%q";
    let values = "$labels.instance $labels.exporter";
    let scoped = query(&format!("project=%q,{matchers}"), &format!("$labels.project {values}"));
    let join = |labels: &str| format!("mongodb_up == 7 unless on ({labels}) mongodb_ss_uptime");
    for (pack, old, new) in [
        ("check", query(matchers, values), scoped),
        ("mongodb", join("instance, exporter"), join("project, instance, exporter")),
    ] {
        let spec =
            |text: &str| json!({"rules": [{"expr": text, "annotations": {"summary": text}}]});
        let mut state = fixture::empty();
        state.suppose(&watchkeep_model::resource::Declared {
            kind: Kind::RuleGroup,
            name: pack.parse().unwrap(),
            labels: [("pack".to_owned(), pack.to_owned())].into(),
            spec: spec(&old),
        });
        let updated = DeliveredPacks::new(10, None).unwrap().updates(&state);
        assert_eq!(updated.unwrap()[0].spec, spec(&new));
    }
}

#[test]
fn no_summary_has_a_prefix_for_small_numbers_or_a_second_line() {
    // `humanize` writes 0.17 as "170m".
    let summaries = shipped().rules.iter().map(|rule| &rule.annotations["summary"]);
    for summary in summaries {
        assert!(!summary.contains("humanize ") && !summary.contains('\n'), "{summary}");
    }
}

#[test]
fn every_text_is_there_in_chinese_with_the_same_values() {
    let actions = |text: &str| {
        let all = text.split("{{").skip(1).filter_map(|it| Some(it.split_once("}}")?.0.to_owned()));
        all.collect::<std::collections::BTreeSet<_>>()
    };
    assert_eq!(texts().len(), shipped().rules.iter().map(|it| it.annotations.len()).sum::<usize>());
    for (alert, text) in texts() {
        assert_eq!(actions(&text.en), actions(&text.zh), "{alert}");
        assert!(!text.zh.is_ascii(), "{alert}");
    }
}
