//! A `prometheus.yml` is imported, and then its source reads a list.

use crate::{
    fetch::FetchResponse,
    list::{self, List},
};
use serde_json::{Value, json};
use std::{collections::BTreeMap, fs};
use watchkeep_admission::{Put, Request, plan, sync::changes};
use watchkeep_egress::outgoing::Guard;
use watchkeep_import::{self as import, ImportOptions};
use watchkeep_model::{Kind, cluster::DeclaredState, fixture, spec::Source};

const HTTP: &str = "http_sd_configs: [{url: 'http://cmdb.example/'}]";

fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    fixture::put(&mut state, Kind::Project, "site", json!({}));
    fixture::put(&mut state, Kind::Project, "billing", json!({}));
    state
}

fn options() -> ImportOptions {
    ImportOptions { project: Some("site".into()), may_share: true, ..ImportOptions::default() }
}

fn applied(state: &DeclaredState, puts: Vec<Put>) -> DeclaredState {
    let planned = plan(state, &Request { puts, ..Request::default() });
    assert_eq!(planned.errors, []);
    planned.candidate
}

fn import_job(fields: &str, options: &ImportOptions, state: &DeclaredState) -> DeclaredState {
    let alerting = "alerting: {alertmanagers: [{static_configs: [{targets: ['pager:9093']}]}]}";
    let bytes =
        format!("scrape_configs: [{{job_name: listed, {fields}}}]\n{alerting}").into_bytes();
    let mut files =
        import::read(&[import::Source { name: "prometheus.yml".into(), bytes }], options, state);
    applied(state, files.remove(0).puts)
}

/// The list, and the address and labels of each target, which admission must accept.
fn pull(state: &DeclaredState, groups: &Value) -> (List, Value) {
    let stored = state.get(Kind::Source, "listed").unwrap();
    let source = stored.parse_spec::<Source>().unwrap();
    let known = BTreeMap::new();
    let response = FetchResponse { bytes: groups.to_string().into_bytes(), index: None };
    let list =
        list::read(&stored.name, &source, &response, &known, &Guard::of(state), state).unwrap();
    applied(state, changes(Kind::Target, state, &known, &list.targets, true).puts);
    assert!(list.targets.values().all(|it| it.spec["job"] == "listed"));
    let targets = list
        .targets
        .values()
        .map(|it| json!([it.spec["targets"][0], it.spec.get("labels")]))
        .collect();
    (list, targets)
}

#[test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
fn discovered_targets_have_the_label_that_rules_select_and_the_default_port() {
    let run = |case: &str, names: &[&str]| {
        let dir =
            watchkeep_base::testing::required_path("WATCHKEEP_TEST_SETUPS").join("more").join(case);
        let file = |name: &&str| import::Source {
            name: (*name).into(),
            bytes: fs::read(dir.join("in").join(name)).unwrap(),
        };
        let mut state = site();
        for file in import::read(&names.iter().map(file).collect::<Vec<_>>(), &options(), &site()) {
            file.puts.iter().for_each(|put| state.suppose(&put.declared));
        }
        let groups: Value =
            serde_json::from_slice(&fs::read(dir.join("www/list.json")).unwrap()).unwrap();
        (pull(&state, &groups).1, state)
    };
    let (targets, state) = run("09-discovered-project-label", &["prometheus.yml", "rules.yml"]);
    assert_eq!(targets, json!([["192.0.2.41:9201", {"target_project": "billing"}]]));
    let rule = &state.of(Kind::RuleGroup).next().unwrap().spec["rules"][0];
    assert!(rule["expr"].as_str().unwrap().contains(r#"target_project="billing""#), "{rule}");
    let (targets, _) = run("10-discovered-address", &["prometheus.yml"]);
    assert_eq!(targets, json!([["192.0.2.41:9201", null], ["192.0.2.43:80", null]]));
}

#[test]
fn a_port_is_added_only_where_the_old_prometheus_added_it() {
    let probe = "relabel_configs: [{target_label: __address__, replacement: 'snmp.example:9116'}]";
    for (fields, is_prometheus_3, expected) in
        [("scheme: https", false, "db:443"), ("sample_limit: 9", true, "db"), (probe, false, "db")]
    {
        let state = import_job(
            &format!("{HTTP}, {fields}"),
            &ImportOptions { is_prometheus_3, ..options() },
            &site(),
        );
        assert_eq!(
            pull(&state, &json!([{"targets": ["db"]}, {"targets": []}])).1,
            json!([[expected, null]])
        );
    }
}

#[test]
fn localhost_is_the_old_machine_and_never_a_node() {
    let groups = json!([{"targets": ["localhost:9100"], "labels": {"job": "web", "version": "2"}}]);
    let from = |fields: &str, old_host: Option<&str>| {
        let options = ImportOptions { old_host: old_host.map(str::to_owned), ..options() };
        let job = format!("consul_sd_configs: [{{server: 'consul.example:8500'}}]{fields}");
        pull(&import_job(&job, &options, &site()), &groups)
    };
    assert_eq!(from("", Some("old")).1, json!([["old:9100", {"instance": "localhost:9100"}]]));
    let copy = ", relabel_configs: [{source_labels: [__address__], target_label: instance}]";
    assert_eq!(
        from(copy, Some("old")).1,
        json!([["old:9100", {"__meta_written_host": "localhost"}]])
    );
    for old_host in [None, Some("127.0.0.1"), Some("2130706433")] {
        let (list, targets) = from("", old_host);
        assert_eq!((list.blocked.len(), targets), (1, json!([])), "{old_host:?}");
    }
}

#[test]
fn labels_are_kept_or_reported_but_an_earlier_source_keeps_its_series() {
    let groups = json!([{"targets": ["db:1"], "labels": {"project": "billing", "job": "sql", "replica": "b"}}]);
    let mut state = import_job(HTTP, &options(), &import_job(HTTP, &options(), &site()));
    let (list, targets) = pull(&state, &groups);
    let labels =
        json!({"target_project": "billing", "__meta_listed_job": "sql", "target_replica": "b"});
    assert_eq!(targets, json!([["db:1", labels]]));
    assert_eq!(Vec::from_iter(list.reserved), ["replica"]);

    let earlier = json!({"type": "http-sd", "url": "http://cmdb.example/", "job": "listed", "project": "site"});
    fixture::put(&mut state, Kind::Source, "listed", earlier);
    assert_eq!(pull(&import_job(HTTP, &options(), &state), &groups).1, json!([["db:1", null]]));
}

#[test]
fn the_old_system_is_left_out_of_a_list() {
    let options = ImportOptions { old_host: Some("old".into()), ..options() };
    let application = json!({"__metrics_path__": "/app"});
    let groups = json!([
        {"targets": ["localhost:9090", "prometheus:9090", "pager:9093", "far:9090"]},
        {"targets": ["old:9090"], "labels": application},
    ]);
    let (list, targets) = pull(&import_job(HTTP, &options, &site()), &groups);
    assert_eq!(targets, json!([["far:9090", null], ["old:9090", application]]));
    assert_eq!(list.notes.len(), 3);
}

#[test]
fn a_list_places_targets_only_in_the_projects_of_static_ones() {
    let groups = json!([{"targets": ["a:1"], "labels": {"project": "shop"}},
        {"targets": ["b:1"], "labels": {"project": "billing"}}]);
    let import = |names: &[&str], state: &DeclaredState| {
        let group = |it: &&str| json!({"targets": [format!("{it}:1")], "labels": {"project": it}});
        let fixed: Value = names.iter().map(group).collect();
        import_job(&format!("{HTTP}, static_configs: {fixed}"), &options(), state)
    };
    let projects = |state: &DeclaredState| -> Value {
        pull(state, &groups).0.targets.values().map(|it| it.spec["project"].clone()).collect()
    };
    assert_eq!(projects(&import(&[], &site())), json!(["site", "site"]));
    let state = import(&["shop"], &site());
    assert_eq!(projects(&state), json!(["shop", "site"]));
    assert_eq!(pull(&state, &groups).1[0], json!(["a:1", null]));
    assert_eq!(projects(&import(&["shop", "billing"], &state)), json!(["shop", "billing"]));
}
