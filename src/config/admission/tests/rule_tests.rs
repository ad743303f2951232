//! Tests of rules are run by the real promtool when they are saved and when a group they name is.

use super::{messages, request, writing::store};
use crate::{Admission, CheckFailure, Checker, Request};
use futures_util::future::BoxFuture;
use std::{path::PathBuf, sync::Arc, time::Duration};
use watchkeep_model::{Kind, NodeId};
use watchkeep_render::{Component, NodeFacts, ScratchCheck, checkers, fixture};

const DEADLINE: Duration = Duration::from_secs(60);

/// Accepts every component, and runs scratch checks with the programs in a folder.
struct ScratchChecker {
    programs: PathBuf,
}

impl Checker for ScratchChecker {
    fn node_facts(&self) -> Option<(NodeId, NodeFacts)> {
        let mut facts = fixture::facts();
        checkers::use_programs(&mut facts, &self.programs);
        Some((NodeId(1), facts))
    }

    fn check<'a>(&'a self, _: &'a Component) -> BoxFuture<'a, Result<(), CheckFailure>> {
        Box::pin(std::future::ready(Ok(())))
    }

    fn try_out<'a>(
        &'a self,
        trial: &'a ScratchCheck,
    ) -> BoxFuture<'a, Result<String, CheckFailure>> {
        let dir = tempfile::tempdir().unwrap();
        checkers::write(dir.path(), &trial.files);
        let output = checkers::run(&trial.check.run_once(dir.path()));
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        let outcome = if output.status.success() {
            Ok(text)
        } else {
            Err(CheckFailure::Refused { check: trial.check.name.clone(), output: text })
        };
        Box::pin(std::future::ready(outcome))
    }
}

const GROUP: &str = "\
kind: rule-group
name: disks
spec:
  project: web
  rules:
  - {alert: Full, expr: free < LIMIT, for: 2m, labels: {severity: critical}}
";

/// The alert carries the labels of the project, as it will in Prometheus.
const TEST: &str = "\
---
kind: rule-test
name: disks
spec:
  rule_groups: [disks]
  tests:
  - interval: 1m
    input_series: [{series: 'free{disk=\"a\"}', values: '5 5 5 5 50'}]
    alert_rule_test:
    - {eval_time: 1m, alertname: Full}
    - eval_time: 3m
      alertname: Full
      exp_alerts:
      - exp_labels:
          {severity: critical, disk: a, project: web, department: retail, owner: ann, environment: production}
";

fn group(limit: &str) -> String {
    GROUP.replace("LIMIT", limit)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the real programs: run scripts/test"]
async fn a_change_that_fails_a_test_is_refused_in_promtools_words() {
    let programs = checkers::programs();
    let dir = tempfile::tempdir().unwrap();
    let store = store(dir.path()).await;
    let admission = Admission::new(store.clone(), Arc::new(ScratchChecker { programs }));
    let both = group("10") + TEST;
    let outcome = admission.submit(request(&both), DEADLINE).await.unwrap();
    assert_eq!((messages(&outcome.plan), outcome.warnings), (vec![], vec![]));
    assert!(outcome.written.is_some());

    let worse = Request { request: 8, ..request(&group("3")) };
    let outcome = admission.submit(worse, DEADLINE).await.unwrap();
    assert_eq!(messages(&outcome.plan), ["rule-test/disks/spec/tests: WK-1031"]);
    let output_text = &outcome.plan.errors[0].message;
    assert!(
        output_text.contains("alertname: Full") && output_text.contains("exp:"),
        "{output_text}"
    );
    assert!(outcome.written.is_none());

    // With `partial` only the change that breaks it is left out.
    let text = group("3") + "---\nkind: contact\nname: bob\nspec: {}\n";
    let partial = Request { partial: true, request: 9, ..request(&text) };
    let outcome = admission.submit(partial, DEADLINE).await.unwrap();
    let written = outcome.written.unwrap().changed;
    assert_eq!(written.iter().map(ToString::to_string).collect::<Vec<_>>(), ["contact/bob"]);
    let stored = store.state();
    let rules = &stored.get(Kind::RuleGroup, "disks").unwrap().spec["rules"];
    assert_eq!(rules[0]["expr"], r#"free{project=~"web"} < 10"#);

    let test = TEST.replace("eval_time: 1m", "eval_time: 2m");
    let outcome = admission.dry_run(Request { request: 10, ..request(&test) }).await.unwrap();
    assert_eq!(messages(&outcome.plan), ["rule-test/disks/spec/tests: WK-1031"]);
    store.close().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the real programs: run scripts/test"]
async fn the_labels_of_a_project_are_part_of_what_its_rule_tests_expect() {
    let programs = checkers::programs();
    let dir = tempfile::tempdir().unwrap();
    let store = store(dir.path()).await;
    let admission = Admission::new(store.clone(), Arc::new(ScratchChecker { programs }));
    let saved = admission.submit(request(&(group("10") + TEST)), DEADLINE).await.unwrap();
    assert!(saved.written.is_some());
    let web = |more: &str| {
        let spec = format!("{{department: retail, owner: ann, environment: production, {more}}}");
        format!("kind: project\nname: web\nspec: {spec}\n")
    };

    let labelled = Request { request: 8, ..request(&web("system: till")) };
    let outcome = admission.submit(labelled, DEADLINE).await.unwrap();
    assert_eq!(messages(&outcome.plan), ["rule-test/disks/spec/tests: WK-1031"]);
    let output_text = &outcome.plan.errors[0].message;
    assert!(
        output_text.contains("the changed labels of project/web") && output_text.contains("till"),
        "{output_text}"
    );
    assert!(outcome.written.is_none());

    // A field that is not a label does not affect the test. Changing the test too makes both valid.
    let titled = Request { request: 9, ..request(&web("title: Shop")) };
    assert!(admission.submit(titled, DEADLINE).await.unwrap().written.is_some());
    let test = TEST.replace("environment: production}", "environment: production, system: till}");
    let both = Request { request: 10, ..request(&(web("system: till") + &test)) };
    let outcome = admission.submit(both, DEADLINE).await.unwrap();
    assert_eq!(messages(&outcome.plan), [""; 0]);
    assert!(outcome.written.is_some());
    store.close().await.unwrap();
}

/// A shared group, as an admin's import creates it.
const FOR_EVERYBODY: &str = "\
kind: rule-group
name: every-host
spec:
  project: ''
  rules: [{alert: HostIsGone, expr: up == 0, labels: {severity: critical}}]
---
kind: rule-test
name: every-host
spec:
  rule_groups: [every-host]
  tests:
  - interval: 1m
    input_series:
    - {series: 'up{project=\"bank\"}', values: '0 0 0'}
    - {series: 'up{project=\"web\"}', values: '0 0 0'}
    alert_rule_test:
    - eval_time: 1m
      alertname: HostIsGone
      exp_alerts:
      - exp_labels: {severity: critical, project: bank}
      - exp_labels: {severity: critical, project: web}
";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the real programs: run scripts/test"]
async fn each_alert_of_a_rule_for_everybody_has_the_project_of_its_series() {
    let programs = checkers::programs();
    let dir = tempfile::tempdir().unwrap();
    let store = store(dir.path()).await;
    let admission = Admission::new(store.clone(), Arc::new(ScratchChecker { programs }));
    let outcome = admission.dry_run(request(FOR_EVERYBODY)).await.unwrap();
    assert_eq!((messages(&outcome.plan), outcome.warnings), (vec![], vec![]));
    store.close().await.unwrap();
}

/// The same rules in a group that is confined, and in one that reads all projects.
const CONFINED_AND_WIDE: &str = r#"
kind: rule-group
name: confined
spec:
  project: web
  rules:
  - {alert: Down, expr: up == 0}
  - {record: "confined:up", expr: sum by (job) (up)}
---
kind: rule-group
name: wide
spec:
  project: web
  read_all_projects: true
  rules:
  - {alert: AnyDown, expr: "up == 0 # a comment"}
  - {record: "project:up", expr: sum by (project) (up)}
  - {record: "all:up", expr: sum(up)}
  - {record: "constant", expr: "7"}
---
kind: rule-test
name: both
spec:
  rule_groups: [confined, wide]
  tests:
  - interval: 1m
    input_series:
    - {series: 'up{job="vault", project="bank", department="finance"}', values: '0 0'}
    - {series: 'up{job="shop", project="web"}', values: '0 0'}
    - {series: 'up{job="shop", project="bank"}', values: '1 1'}
    alert_rule_test:
    - eval_time: 1m
      alertname: Down
      exp_alerts:
      - exp_labels: {job: shop, project: web, department: retail, owner: ann, environment: production}
    - eval_time: 1m
      alertname: AnyDown
      exp_alerts:
      - exp_labels: {job: shop, project: web, department: retail, owner: ann, environment: production}
      - exp_labels: {job: vault, project: bank, department: finance}
    promql_expr_test:
    - eval_time: 1m
      expr: 'sum by (__name__, project, department) ({__name__=~".*:up|constant"})'
      exp_samples:
      - {labels: 'confined:up{project="web", department="retail"}', value: 0}
      - {labels: 'project:up{project="web", department="retail"}', value: 0}
      - {labels: 'project:up{project="bank"}', value: 1}
      - {labels: 'all:up{project="web", department="retail"}', value: 1}
      - {labels: 'constant{project="web", department="retail"}', value: 7}
"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the real programs: run scripts/test"]
async fn a_group_reads_its_project_only_and_a_widened_one_keeps_the_labels_of_others() {
    let programs = checkers::programs();
    let dir = tempfile::tempdir().unwrap();
    let store = store(dir.path()).await;
    let admission = Admission::new(store.clone(), Arc::new(ScratchChecker { programs }));
    let outcome = admission.dry_run(request(CONFINED_AND_WIDE)).await.unwrap();
    assert_eq!((outcome.plan.errors, outcome.warnings), (vec![], vec![]));
    store.close().await.unwrap();
}
