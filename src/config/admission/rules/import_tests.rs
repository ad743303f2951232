use super::*;
use crate::{Action, Request, plan};
use watchkeep_model::fixture;

fn state() -> DeclaredState {
    let mut state = fixture::cluster(1);
    fixture::shop(&mut state);
    state
}

fn errors_of(text: &str) -> Vec<String> {
    let state = state();
    let parsed = import(text, "web", &state);
    let request = Request { puts: parsed.puts, ..Request::default() };
    let planned = plan(&state, &request).errors;
    parsed.errors.iter().chain(&planned).map(ToString::to_string).collect()
}

const FILE: &str = "\
# What the shop needs.
groups:
  - name: Web Tier
    interval: 1m
    limit: 10
    labels: {tier: 1.50}
    rules:
      - alert: Down          # first
        expr: |
          up
            == 0
        for: 5m
        labels: {severity: yes, code: 0x1f, empty: }
        annotations:
          summary: '{{ $labels.instance }} is down'
      - record: job:up:sum
        expr: sum by (job) (up)
  - name: web
    rules: []
";

#[test]
fn a_rule_file_becomes_one_object_a_group() {
    let parsed = import(FILE, "web", &fixture::cluster(1));
    assert_eq!(parsed.errors, []);
    let [tier, web] = parsed.puts.as_slice() else { panic!("{parsed:?}") };
    assert_eq!(
        (tier.key().to_string(), web.key().to_string()),
        ("rule-group/web-tier".to_owned(), "rule-group/web".to_owned())
    );
    let spec = &tier.declared.spec;
    assert_eq!((&spec["title"], &spec["limit"]), (&json!("Web Tier"), &json!(10)));
    assert_eq!(spec["labels"], json!({"tier": "1.50"}));
    assert_eq!(spec["rules"][0]["expr"], "up\n  == 0\n");
    let labels = json!({"severity": "yes", "code": "0x1f", "empty": ""});
    assert_eq!(spec["rules"][0]["labels"], labels);
    assert_eq!(tier.places.at("spec/rules/1/expr"), Some((17, 15)));
    assert_eq!(tier.places.at("spec/rules/0/labels/code"), Some((13, 39)));
}

#[test]
fn the_same_file_imported_twice_changes_nothing() {
    let mut state = state();
    // "web" is a group of the fixture's project of that name, with other rules.
    for parsed in [import(FILE, "infra", &state), import(FILE, "infra", &state)] {
        for put in &parsed.puts {
            let name = put.declared.name.as_str();
            fixture::put(&mut state, Kind::RuleGroup, name, put.declared.spec.clone());
        }
    }
    let parsed = import(FILE, "infra", &state);
    let keys: Vec<String> = parsed.puts.iter().map(|put| put.key().to_string()).collect();
    assert_eq!(keys, ["rule-group/web-tier", "rule-group/infra-web"]);
    let plan = plan(&state, &Request { puts: parsed.puts, ..Request::default() });
    assert_eq!(plan.errors, []);
    assert!(plan.objects.iter().all(|object| object.action == Action::Unchanged), "{plan:?}");
}

#[test]
fn an_admins_general_groups_are_shared_and_recognised_again() {
    let mut state = state();
    let own = "groups:\n- name: own\n  rules: [{alert: A, expr: 'up{project=\"infra\"} == 0'}]\n";
    let text = format!("{own}- name: hosts\n  rules: [{{alert: B, expr: up == 0}}]\n");
    for _ in 0..2 {
        let parsed = import_general(&text, "infra", &state);
        let homes: Vec<_> = parsed
            .puts
            .iter()
            .map(|put| (put.key().to_string(), put.declared.spec["project"].clone()))
            .collect();
        let expected = [("rule-group/own", "infra"), ("rule-group/hosts", "")];
        assert_eq!(homes, expected.map(|(key, home)| (key.to_owned(), json!(home))));
        parsed.puts.iter().for_each(|put| state.suppose(&put.declared));
    }
}

#[test]
fn all_errors_have_line_and_column() {
    let text = "\
groups:
  - name: a
    intervall: 5s
    rules:
      - alert: A
        expr: up ==
        fro: 5m
      - record: a:b
        expr: [up]
  - name: a
  - rules: []
other: 1
";
    assert_eq!(
        errors_of(text),
        [
            "line 12, column 8: other: unknown field, expected groups (WK-1003)",
            "line 3, column 16: groups/0/intervall: unknown field, expected name, interval, limit, query_offset, labels or rules (WK-1003)",
            "line 7, column 14: groups/0/rules/0/fro: unknown field, expected alert, record, expr, for, keep_firing_for, labels or annotations (WK-1003)",
            "line 9, column 15: groups/0/rules/1/expr: must be a text (WK-1005)",
            "line 10, column 5: groups/1/name: `a` is repeated in the same file (WK-1004)",
            "line 11, column 5: groups/2/name: a group needs a name (WK-1004)",
            "line 6, column 15: rule-group/a/spec/rules/0/expr: line 1, column 6: the expression is not complete (WK-1020)",
            "line 8, column 9: rule-group/a/spec/rules/1/expr: an expression is needed (WK-1020)",
        ]
    );
}

#[test]
fn empty_files_are_accepted_and_malformed_ones_rejected() {
    for empty in ["", "# nothing\n", "groups:\n", "{}", "groups: []"] {
        assert_eq!((errors_of(empty), is_rule_file(empty)), (vec![], empty.contains("groups")));
    }
    for bad in ["[]", "groups: {}", "groups: [1]", "groups: [", "x", "---\ngroups: []\n---\n{}"] {
        assert!(!errors_of(bad).is_empty(), "{bad}");
    }
    assert!(!is_rule_file("kind: project\nname: p\ngroups: []\n"));
}

proptest::proptest! {
    #[test]
    fn no_text_panics(text in "(groups:|  - name: a|    rules:|[a-z:{}\\[\\] \n#0-9-]){0,60}") {
        let _ = errors_of(&text);
    }
}
