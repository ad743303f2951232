//! Tests the rewriting of rules.

use super::*;

fn set(names: &[&str]) -> BTreeSet<String> {
    names.iter().map(|it| (*it).to_owned()).collect()
}

fn context(projects: &[&str]) -> RuleContext {
    RuleContext {
        set_up: SetUp {
            home: Some("site".into()),
            projects: set(projects),
            renamed: [("project".into(), "exported_project".into())].into(),
            has_two_project_labels: false,
        },
        is_prometheus_2: true,
        external_labels: Some(Labels::from([("dc".into(), "a\"b".into())])),
        old_targets: OldTargets {
            removed: [("prom".into(), "localhost:9090".into())].into(),
            other_jobs: set(&["proxy"]),
        },
    }
}

fn applied(context: &RuleContext, project: &str, rule: &Value) -> Value {
    let mut group = json!({"rules": [rule, {"record": "r", "expr": "1"}]});
    context.apply(group.as_object_mut().unwrap(), project);
    group
}

#[test]
fn expressions_keep_their_meaning() {
    for (old, new) in [
        (
            r#"sum by (project) (a{project="x"}) * on (project) group_left () b"#,
            r#"sum by (exported_project) (a{exported_project="x"}) * on (exported_project) group_left () b"#,
        ),
        (
            r#"label_replace(project, "project", "project", "project", "project")"#,
            r#"label_replace(project, "exported_project", "project", "exported_project", "project")"#,
        ),
        (r#"a{le="1"} / a{le="+Inf"}"#, r#"a{le=~"1|1\\.0"} / a{le="+Inf"}"#),
        (r#"a{quantile!~"0|1"}"#, r#"a{quantile!~"(?:0|1)(\\.0)?"}"#),
        (r#"a{project="site"}"#, r#"a{exported_project=~"site|"}"#),
        ("delta(r[1m]) + delta(a[1m])", "delta(r[1m1ms]) + delta(a[1m])"),
        ("max_over_time(delta(a[1m:1m])[5m:])", "max_over_time(delta(a[1m1ms:1m])[5m:])"),
        ("a  >  1 # as written", "a  >  1 # as written"),
    ] {
        let group = applied(&context(&["site"]), "site", &json!({"alert": "A", "expr": old}));
        assert_eq!(group["rules"][0]["expr"], new);
        assert!(is_same_expression(old, new, &set(&["site"])), "{old}");
        assert_eq!(group.get("read_all_projects"), None);
    }
}

#[test]
fn templates_keep_their_values() {
    let text = r#"$labels.project {{ $labels.project }} {{ .Labels.projects }} {{ $externalLabels.dc }}{{ $externalLabels.x }}"#;
    let rule = json!({"alert": "A", "expr": "a", "labels": {"project": "x", "alertname": "B"}, "annotations": {"a": text}});
    let rule = &applied(&context(&["site"]), "site", &rule)["rules"][0];
    assert_eq!(rule["labels"], json!({"exported_project": "x"}));
    let expected = r#"$labels.project {{ $labels.exported_project }} {{ .Labels.projects }} {{ "a\"b" }}{{ "" }}"#;
    assert_eq!(rule["annotations"]["a"], expected);

    let mut text =
        r#"{{ query "sum by (project) (a{le='1', project='x'} / a{le='1.5'})" }}"#.to_owned();
    context(&["site"]).rewrite_template(&mut text);
    let expected = "(exported_project) (a{le=~'1|1[.]0', exported_project='x'} / a{le='1.5'})";
    assert!(text.contains(expected), "{text}");
}

#[test]
fn rules_that_read_the_old_system_are_named_or_disabled() {
    for (expr, effect) in [
        (r#"absent(up{job="prom"} == 1)"#, Some(Change::Disabled)),
        (r#"absent(up{instance="localhost:9090"})"#, Some(Change::Disabled)),
        ("absent_over_time(prometheus_ready[5m])", Some(Change::Disabled)),
        (r#"(sum(up{job="prom"}) or vector(0)) < 1"#, Some(Change::Disabled)),
        (r#"up{job="prom"} == 0"#, Some(Change::DependedOnOldSystem)),
        (r#"absent(up{job=~"pro.*"})"#, Some(Change::DependedOnOldSystem)),
        ("absent(up)", Some(Change::DependedOnOldSystem)),
        ("process_open_fds > 9", Some(Change::ReadOldSystem)),
        (r#"absent(up{job="x"}) or sum(node_load1)"#, None),
    ] {
        assert_eq!(context(&["site"]).old_targets.effect_on(expr), effect, "{expr}");
    }
}

#[test]
fn a_group_that_admission_cannot_confine_gets_its_matchers() {
    let rule = json!({"alert": "A", "expr": "a / sum(a)"});
    let of_two = applied(&context(&["lab", "site"]), "site", &rule);
    assert_eq!(of_two["read_all_projects"], true);
    assert_eq!(
        of_two["rules"][0]["expr"],
        r#"a{project=~"lab|site"} / ignoring (project) sum(a{project=~"lab|site"})"#
    );
    let queries = json!({"alert": "A", "expr": "a", "annotations": {"a": "{{ query \"b\" }}"}});
    assert_eq!(applied(&context(&["site"]), "site", &queries)["read_all_projects"], true);

    let shared = json!({"alert": "A", "expr": r#"a + b{job="x"} + prometheus_c"#});
    let shared = applied(&RuleContext::default(), "", &shared);
    assert_eq!(shared["rules"][0]["expr"], r#"a{job!="watchkeep"} + b{job="x"} + prometheus_c"#);
}
