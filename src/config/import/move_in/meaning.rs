//! A set-up keeps its meaning, or the plan names what does not.

use super::{Import, RealTools, site, sources};
use crate::{differing_labels, is_same_expression};
use serde_json::{Value, json};
use watchkeep_admission::{Checker as _, document::parse_one};
use watchkeep_model::{Kind, NodeId, fixture, label::Labels, spec::ScrapeJob};

/// A `prometheus.yml` with the rule file `r.yml`, and one job with further settings and labels.
fn config(settings: &str, labels: &str) -> String {
    let targets = format!("static_configs: [{{targets: ['a:1'], labels: {{{labels}}}}}]");
    format!("rule_files: [r.yml]\nscrape_configs: [{{job_name: a, {settings} {targets}}}]")
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
async fn what_changes_is_named_and_not_counted_as_the_same() {
    for (case, n_targets, n_same_rules, note) in [
        ("04-old-monitor-by-name", 1, 1, "Down: no longer covers the old"),
        ("05-second-configuration", 1, 1, "not in use: the configuration is"),
        ("07-query-in-text", 1, 0, "CopyOld: not the same"),
        ("11-subquery-in-prometheus-3", 1, 0, "Steady: not quite the same"),
        ("12-count-includes-old-monitor", 2, 0, "TooFew: not the same"),
        ("13-list-is-frozen", 1, 0, "later changes of this file have no effect"),
        ("14-pattern-without-files", 1, 1, "does not name it"),
    ] {
        let import = Import::setup(&format!("more/{case}"), Some("192.0.2.200"));
        let found = import.compare().await;
        assert_eq!((import.problems(), found.differences().count()), (vec![], 0), "{case}");
        assert_eq!((import.targets().len(), found.rules.same), (n_targets, n_same_rules), "{case}");
        assert!(import.has_note(note), "{case}: {:#?}", import.files);
    }
}

#[test]
fn the_configuration_says_which_targets_are_the_old_system() {
    let jobs = "scrape_configs: [{job_name: a, static_configs: [{targets: ['old:9090', 'far:9090', 'localhost:9093', 'localhost:81']}]}]
alerting: {alertmanagers: [{static_configs: [{targets: ['old:81']}]}]}";
    let import = Import::new(&sources(&[("prometheus.yml", jobs)]), Some("old"), &site());
    assert_eq!(import.targets(), ["a far:9090", "a old:9093"]);
    let probe =
        config("relabel_configs: [{target_label: __address__, replacement: 'far:9115'}],", "");
    let import =
        Import::of(&[("prometheus.yml", &probe.replace("a:1", "http://prometheus:9090/"))]);
    assert!(import.has_note("prometheus:9090 stays a target"));
}

#[test]
fn one_configuration_counts_and_two_equal_ones_are_a_problem() {
    let used = config("", "");
    let other = config("", "project: Web Shop");
    let import = Import::of(&[("a.yml", &other), ("prometheus.yml", &used)]);
    assert!(!ScrapeJob::sets_target_project(import.spec(Kind::ScrapeJob, "a")));
    let import = Import::of(&[("a.yml", &other), ("b.yml", &used)]);
    assert!(import.targets().is_empty() && import.problems()[0].contains("several"));
    let routes = "route: {receiver: a}\nreceivers: [{name: a}]";
    assert!(Import::of(&[("a.yml", routes), ("alertmanager.yml", routes)]).has_note("not in use"));
}

const RULES: &str = r#"groups: [{name: r, rules: [
  {alert: A, expr: 'a{project="api"} / ignoring (project) group_left sum(a) > 0.5', labels: {of: '{{ $labels.project }}'}}]}]"#;
/// Labels of a target, with which `project` becomes `exported_project`, `target_project`, and a second project.
const TARGET_LABELS: [&str; 3] = ["", "project: Web Shop", "project: api"];

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
async fn tests_of_rules_still_pass() {
    let test = r#"rule_files: [r.yml]
tests:
- interval: 1m
  input_series: [{series: 'a{project="api"}', values: 3 3}, {series: a, values: 1 1}]
  alert_rule_test: [{eval_time: 1m, alertname: A, exp_alerts: [{exp_labels: {project: api, of: api}}]}]
  promql_expr_test:
  - {expr: 'sum(a) or a{project="api"}', eval_time: 1m, exp_samples: [{value: 4}, {labels: 'a{project="api"}', value: 3}]}"#;
    let own = TARGET_LABELS.map(|it| {
        Import::of(&[("prometheus.yml", &config("", it)), ("r.yml", RULES), ("t.yml", test)])
    });
    for import in
        own.into_iter().chain([Import::setup("more/06-rule-test-expects-no-project", None)])
    {
        let (node, facts) = RealTools.node_facts().unwrap();
        let test = import.after.of(Kind::RuleTest).next().unwrap().spec().unwrap();
        let check =
            watchkeep_render::rule_test(&import.after, node, &facts, test).unwrap().unwrap();
        RealTools.try_out(&check).await.unwrap();
    }
}

#[test]
fn a_rendered_rule_is_the_same_as_its_original_and_as_no_other() {
    let rule = |text: &str| parse_one(text).unwrap().0["groups"][0]["rules"][0].clone();
    let labels = |it: &Value| serde_json::from_value::<Labels>(it["labels"].clone()).unwrap();
    for target in TARGET_LABELS {
        let import = Import::of(&[("prometheus.yml", &config("", target)), ("r.yml", RULES)]);
        let facts = watchkeep_render::fixture::facts();
        let rendered = watchkeep_render::render(&import.after, NodeId(1), &facts).unwrap();
        let file = &rendered.components["prometheus"].files["rules/r.yml"];
        let new = rule(&String::from_utf8_lossy(&file.bytes));
        let is_same = |text: &str, project: &str| {
            let old = rule(text);
            let [before, after] = [&old, &new].map(|it| it["expr"].as_str().unwrap());
            is_same_expression(before, after, &[project.to_owned()].into())
                && differing_labels(&labels(&old), &labels(&new), &Labels::new()).is_empty()
        };
        assert!(is_same(RULES, "site") && !is_same(RULES, "other"), "{new}");
        for (from, to) in [("0.5", "500"), ("sum", "max"), ("api", "web"), ("of:", "to:")] {
            assert!(!is_same(&RULES.replace(from, to), "site"), "{to}: {new}");
        }
    }
}

#[test]
fn a_new_job_is_adapted_and_one_with_series_is_not() {
    let keep = json!({"source_labels": ["le"], "regex": "1|5", "action": "keep"});
    let text = config(&format!("metric_relabel_configs: [{keep}],"), "project: Web Shop");
    let files = sources(&[("prometheus.yml", &text), ("r.yml", RULES)]);
    let mut first = Import::new(&files, None, &site());
    let job = |import: &Import| import.spec(Kind::ScrapeJob, "a").clone();
    assert!(ScrapeJob::sets_target_project(&job(&first)) && !first.has_note("not the same"));
    assert_eq!(job(&first)["metric_relabel_configs"][5]["source_labels"], json!(["__tmp_le"]));
    assert_eq!(job(&Import::new(&files, None, &first.after)), job(&first));

    let earlier = json!({"scrape_interval": "1m", "metric_relabel_configs": [keep]});
    fixture::put(&mut first.after, Kind::ScrapeJob, "a", earlier.clone());
    let again = Import::new(&files, None, &first.after);
    assert_eq!(job(&again), earlier);
    assert!(again.has_note("has series already") && again.has_note("A: not the same"));
}
