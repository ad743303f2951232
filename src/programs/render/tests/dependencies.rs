//! A core switch, a database server behind it, and a website behind that, judged by promtool and amtool.

use super::checkers::{install, real};
use crate::{
    Rendered,
    checkers::{programs, run},
    dependencies::inhibitions,
    fixture, render,
};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind, NodeId, cluster::DeclaredState, label::Labels, matcher::Matcher, monitor,
};

const CORE: &str = r#"job="blackbox-icmp",instance="10.0.0.1",project="shop""#;
const DATABASE: &str = r#"job="mysql",instance="db:9104",project="shop""#;

fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    for project in ["shop", "bank"] {
        fixture::put(&mut state, Kind::Project, project, json!({}));
    }
    for (name, job, project, address, labels) in [
        ("core", "blackbox-icmp", "shop", "10.0.0.1", json!({"host": "core{1"})),
        ("db", "mysql", "shop", "db:9104", json!({})),
        ("web", "blackbox-http", "shop", "https://shop.example/", json!({})),
        ("foreign", "blackbox-http", "bank", "https://shop.example/", json!({})),
    ] {
        let spec = json!({"job": job, "project": project, "targets": [address], "labels": labels});
        fixture::put(&mut state, Kind::Target, name, spec);
    }
    for (name, parent, child) in
        [("core", "10.0.0.1", "db:9104"), ("db", "db:9104", "https://shop.example/")]
    {
        let spec = json!({"project": "shop", "parent": parent, "monitors": [child]});
        fixture::put(&mut state, Kind::Dependency, name, spec);
    }
    state
}

fn labels(matchers: &str) -> Labels {
    let pairs = matchers.split(',').map(|text| Matcher::parse(text).unwrap());
    pairs.map(|matcher| (matcher.name, matcher.value)).collect()
}

/// The labels of the alert of the parent whose series has these.
fn parent_alert(series: &str) -> Labels {
    let mut labels = labels(&format!(r#"{series},alertname="DependencyDown",severity="critical""#));
    let id =
        monitor::all(&site()).of_alert(&labels, &monitor::Paused::default()).unwrap().id.clone();
    labels.insert("parent_monitor".to_owned(), id);
    labels
}

fn firing(at: &str, alerts: &[(&str, &str)]) -> Value {
    let expected = |(series, summary): &(&str, &str)| json!({"exp_labels": parent_alert(series), "exp_annotations": {"summary": summary}});
    let alerts: Vec<Value> = alerts.iter().map(expected).collect();
    json!({"eval_time": at, "alertname": "DependencyDown", "exp_alerts": alerts})
}

fn promtool_test(rendered: &Rendered, tests: &Value) {
    let prometheus = &rendered.components["prometheus"];
    let file = prometheus.config_dir.join("test.yml");
    let test = json!({"rule_files": ["rules/_dependencies.yml"], "evaluation_interval": "15s", "tests": tests});
    watchkeep_base::atomic_file::write(&file, test.to_string().as_bytes(), 0o644).unwrap();
    let mut promtool = prometheus.checks[0].run_once(&prometheus.config_dir);
    promtool.args = vec!["test".into(), "rules".into(), file.display().to_string()];
    let output = run(&promtool);
    assert!(output.status.success(), "{output:?}");
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn the_topmost_parent_fires_first_and_outlasts_those_behind_it() {
    let home = tempfile::tempdir().unwrap();
    let facts = real(fixture::facts(), home.path(), &programs());
    let rendered = render(&site(), NodeId(1), &facts).unwrap();
    for component in [&rendered.components["prometheus"], &rendered.components["alertmanager"]] {
        install(component);
        let output = run(&component.checks[0].run_once(&component.config_dir));
        assert!(output.status.success(), "{output:?}");
    }
    let series = |name: &str, labels: &str, values: &str| json!({"series": format!("{name}{{{labels}}}"), "values": values});
    let core = (CORE, "core{1 is down; 2 monitors behind it are affected");
    let database = (DATABASE, "db:9104 is down; 1 monitor behind it is affected");
    // The database fails at 0:45, the switch is seen to fail at 1:00, and both are back at 6:00.
    let outage = json!({"interval": "15s",
        "input_series": [series("probe_success", CORE, "1x3 0x19 1x40"), series("up", DATABASE, "1x2 0x20 1x40")],
        "alert_rule_test": [firing("1m45s", &[]), firing("2m", &[core]), firing("8m30s", &[core, database]),
            firing("9m30s", &[core]), firing("10m30s", &[])]});
    // The exporter responds but the database does not; a dead prober says nothing about the switch.
    let alone = json!({"interval": "15s",
        "input_series": [series("up", CORE, "0x20"), series("up", DATABASE, "1x20"), series("mysql_up", DATABASE, "0x20")],
        "alert_rule_test": [firing("1m", &[database])]});
    promtool_test(&rendered, &json!([outage, alone]));
    let start_args = &rendered.components["alertmanager"].process.start_args;
    assert_eq!(start_args, &["--dispatch.start-delay=80s"]);
}

#[test]
#[ignore = "needs the real programs: run scripts/test"]
fn a_switch_is_not_down_because_its_poller_is() {
    let mut state = site();
    fixture::put(
        &mut state,
        Kind::Host,
        "ops",
        json!({"agent": "1".repeat(32), "address": "10.0.0.7"}),
    );
    let exporter = json!({"program": "snmp_exporter", "hosts": ["ops"], "project": "shop",
        "asks": {"path": "/snmp", "targets": ["switch"]}});
    fixture::put(&mut state, Kind::Exporter, "snmp", exporter);
    fixture::put(
        &mut state,
        Kind::Dependency,
        "core",
        json!({"parent": "switch", "monitors": ["db:9104"]}),
    );
    let home = tempfile::tempdir().unwrap();
    let facts = real(fixture::facts(), home.path(), &programs());
    let rendered = render(&state, NodeId(1), &facts).unwrap();
    install(&rendered.components["prometheus"]);
    let up = |labels: &str, values: &str| json!({"series": format!(r#"up{{job="snmp_exporter",project="shop",{labels}}}"#), "values": values});
    let count = |at: &str, n: u8| json!({"expr": "count(ALERTS) or vector(0)", "eval_time": at, "exp_samples": [{"labels": "{}", "value": n}]});
    // The poller is back after six minutes, the switch is polled a minute later, and fails after ten.
    let test = json!({"interval": "1m",
        "input_series": [up(r#"instance="ops",exporter="snmp""#, "0x5 1x9"),
            up(r#"instance="switch",host="ops",via="snmp""#, "0x6 1x2 0x5")],
        "promql_expr_test": [count("4m", 0), count("6m45s", 0), count("12m", 1)]});
    promtool_test(&rendered, &json!([test]));
}

#[test]
fn a_parent_inhibits_its_own_alerts_and_all_behind_it_within_its_project() {
    let rules = inhibitions(&site(), &BTreeSet::new());
    let holds = |matchers: &[String], labels: &Labels| {
        matchers.iter().all(|text| Matcher::parse(text).unwrap().test().unwrap().holds(labels))
    };
    let inhibits = |source: &Labels, target: &Labels| {
        rules.iter().any(|rule| holds(&rule.0, source) && holds(&rule.1, target))
    };
    let website = |project: &str| {
        labels(&format!(
            r#"job="blackbox-http",instance="https://shop.example/",project="{project}""#
        ))
    };
    let core = parent_alert(CORE);
    let database = parent_alert(DATABASE);
    for target in [&labels(CORE), &labels(DATABASE), &database, &website("shop")] {
        assert!(inhibits(&core, target), "{target:?}");
    }
    assert!(!inhibits(&core, &core) && !inhibits(&database, &core));
    assert!(!inhibits(&core, &website("bank")));
    let mut forged = core;
    forged.insert("project".to_owned(), "bank".to_owned());
    assert!(!inhibits(&forged, &website("shop")));
}
