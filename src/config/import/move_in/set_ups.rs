//! The set-ups in `WATCHKEEP_TEST_SETUPS`: what the plan says. `tests/it/side_by_side.rs` runs them.

use super::{Import, ImportOptions, options, site, sources};
use serde_json::json;
use watchkeep_model::{Kind, fixture};

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
async fn what_ran_on_the_old_machine_arrives_and_keeps_its_instance() {
    let application = Import::setup("04-application-on-9090", Some("192.0.2.200"));
    assert_eq!(application.targets(), ["orders 192.0.2.200:9090"]);
    let import = Import::setup("15-instance-changes", Some("192.0.2.200"));
    import.assert_same("1 of 1 targets and 1 of 1 rules are the same").await;
    let target = import.spec(Kind::Target, "192-0-2-200-9");
    assert_eq!(target["labels"], json!({"instance": "localhost:9"}));
}

#[test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
fn a_channel_on_the_old_machine_moves_with_it_or_is_a_problem() {
    let import = |old_host| Import::setup("01-channel-on-old-machine", old_host);
    let moved = import(Some("192.0.2.200"));
    assert_eq!(moved.problems(), [""; 0]);
    assert_eq!(moved.spec(Kind::Channel, "robot")["url"], "http://192.0.2.200:8060/robot/send");
    assert!(import(None).problems()[0].contains("--old-host"));
    assert!(import(Some("localhost")).problems()[0].contains("outgoing.allow"));

    let others = "route: {receiver: a}
receivers:
- name: a
  email_configs: [{to: a@shop.example, from: b@shop.example, smarthost: 'localhost:25', require_tls: false}]
  slack_configs: [{api_url: 'http://127.0.0.1:8065/hooks/T0K'}]";
    let files = sources(&[("alertmanager.yml", others)]);
    let moved = Import::new(&files, Some("old"), &site());
    assert!(moved.after.of(Kind::Channel).any(|it| it.spec["host"] == "old"));
    assert_eq!(moved.files[0].values[0].value.expose(), "http://old:8065/hooks/T0K");
    let mut state = site();
    fixture::put(
        &mut state,
        Kind::Settings,
        "default",
        json!({"outgoing": {"allow": ["127.0.0.1:8065"]}}),
    );
    let local = Import::new(&files, None, &state);
    assert!(
        matches!(local.problems()[..], [problem] if problem.starts_with("channel/")),
        "{:?}",
        local.problems()
    );
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
async fn containers_are_refused_with_the_way_that_works_and_a_service_is_a_note() {
    let job = "scrape_configs: [{job_name: pods, kubernetes_sd_configs: [{role: pod}]}]";
    assert!(Import::of(&[("prometheus.yml", job)]).problems()[0].contains("agent mode"));
    let job = "scrape_configs: [{job_name: apps, docker_sd_configs: [{host: 'unix:///none'}]}]";
    assert!(Import::of(&[("prometheus.yml", job)]).problems()[0].contains("prometheus.io/scrape"));
    let folder = Import::setup("27-kubernetes-folder", None);
    assert_eq!(folder.problems(), [""; 0]);
    assert_eq!(folder.targets(), ["racks 192.0.2.57:9201"]);
    folder.assert_same("1 of 1 targets and 1 of 1 rules are the same").await;
}

#[test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
fn old_copies_of_a_configuration_are_not_merged() {
    let dated = Import::setup("13-old-copy-of-config", None);
    assert_eq!(dated.targets(), ["doors 192.0.2.31:9201"]);
    assert!(dated.has_note("not in use"));
    let config = |address| {
        format!("scrape_configs: [{{job_name: a, static_configs: [{{targets: ['{address}:1']}}]}}]")
    };
    let backup = Import::of(&[
        ("etc/backup/prometheus.yml", &config("old")),
        ("etc/prometheus.yml", &config("new")),
    ]);
    assert_eq!(backup.targets(), ["a new:1"]);
}

#[test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
fn what_prometheus_runs_with_is_a_note_and_what_it_refuses_a_problem() {
    let no_lists = Import::setup("21-pattern-without-files", None);
    assert_eq!(
        (no_lists.problems(), no_lists.targets()),
        (vec![], vec!["signs 192.0.2.51:9201".to_owned()])
    );
    assert!(no_lists.has_note("lists/*.json"));
    let short = Import::setup("22-short-group-interval", None);
    assert!(short.problems().is_empty() && short.has_note("5s becomes 7s"));

    for (name, line, message) in
        [("18-global-is-text", 2, "plain space"), ("26-ansible-template", 5, "Jinja template")]
    {
        let import = Import::setup(name, None);
        let [problem] = &import.files[0].problems[..] else { panic!("{:?}", import.problems()) };
        assert!(problem.line == Some(line) && problem.message.contains(message), "{problem:?}");
    }
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
async fn what_was_refused_without_need_arrives_the_same() {
    for name in [
        "06-probe-timeout",
        "23-check-loses-job-label",
        "24-check-loses-parameter",
        "25-project-label-is-no-name",
    ] {
        Import::setup(name, Some("192.0.2.200")).assert_same("1 of 1 targets are the same").await;
    }
    let rules = Import::setup("03-rule-about-dropped-job", None);
    assert!(rules.has_note("MonitorGone: imported as disabled"));
    rules.assert_same("1 of 1 targets are the same").await;
    assert!(Import::setup("14-discovered-list-is-held", None).has_note("--let-pass"));
}

#[test]
#[ignore = "needs WATCHKEEP_TEST_SETUPS: run scripts/test"]
fn a_probe_keeps_its_timeout_once_all_nodes_know_how() {
    let module =
        |import: &Import| import.spec(Kind::ScrapeJob, "pages")["params"]["module"][0].clone();
    assert_eq!(module(&Import::setup("06-probe-timeout", None)), "http_2xx@15s");
    let job = "scrape_configs: [{job_name: pages, metrics_path: /probe, relabel_configs: [{target_label: __address__, replacement: 'localhost:9115'}]}]";
    let mut state = site();
    state.meta.feature_level = 5;
    let mixed = Import::new(&sources(&[("prometheus.yml", job)]), None, &state);
    assert!(module(&mixed) == "http_2xx" && mixed.has_note("wait 5s instead of 10s"));
}

#[test]
fn the_files_of_a_prometheus_3_are_not_adapted_to_it() {
    let files = sources(&[
        (
            "prometheus.yml",
            "rule_files: [r.yml]\nscrape_configs: [{job_name: a, static_configs: [{targets: [db]}]}]",
        ),
        ("r.yml", "groups: [{name: r, rules: [{record: r, expr: 'a{le=\"1\"}'}]}]"),
    ]);
    let import =
        Import::with(&files, &ImportOptions { is_prometheus_3: true, ..options("site") }, &site());
    assert_eq!(import.targets(), ["a db"]);
    assert_eq!(
        import.spec(Kind::RuleGroup, "r")["rules"][0]["expr"],
        r#"a{project=~"site",le="1"}"#
    );
}

#[test]
fn a_configuration_over_the_limit_of_hosts_is_refused_once() {
    let job =
        |name| format!("- {{job_name: {name}, static_configs: [{{targets: ['a:1', 'b:1']}}]}}\n");
    let text = format!("scrape_configs:\n{}", ["a", "b", "c"].map(job).concat());
    let limited = ImportOptions { max_hosts: Some(3), ..options("site") };
    let import = Import::with(&sources(&[("prometheus.yml", &text)]), &limited, &site());
    assert!(matches!(import.problems()[..], [problem] if problem.contains("at most 3 hosts")));
}

#[test]
fn a_channel_that_the_nodes_may_not_dial_is_a_problem() {
    let node = site().members.values().next().unwrap().address;
    let text = format!(
        "route: {{receiver: a}}\nreceivers: [{{name: a, webhook_configs: [{{url: 'http://{node}:81/T0K'}}]}}]"
    );
    let import = Import::of(&[("alertmanager.yml", &text)]);
    assert!(
        matches!(import.problems()[..], [it] if it.contains("outgoing.allow") && !it.contains("T0K"))
    );
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn labels_that_relabelling_derives_keep_their_values() {
    let jobs = "scrape_configs:
- {job_name: a, static_configs: [{targets: ['localhost:1'], labels: {team: x}}], relabel_configs: [
    {source_labels: [__address__], regex: '(.*):.*', target_label: instance}, {source_labels: [team], target_label: project}]}
- {job_name: b, metrics_path: /probe, static_configs: [{targets: [b.example]}], relabel_configs: [
    {source_labels: [__address__], target_label: __param_target}, {target_label: __address__, replacement: 'localhost:9115'}]}";
    let import = Import::new(&sources(&[("prometheus.yml", jobs)]), Some("192.0.2.5"), &site());
    import.assert_same("2 of 2 targets are the same").await;
    let steps = &import.spec(Kind::ScrapeJob, "a")["relabel_configs"];
    assert_eq!(
        (&steps[1]["target_label"], &steps[2]["target_label"]),
        (&json!("target_project"), &json!("instance"))
    );
}

#[test]
fn files_beside_a_configuration_are_used_or_named_but_not_refused() {
    let config = "scrape_configs: [{job_name: a, file_sd_configs: [{files: [a/*.yml, b/*.yml]}]}]";
    let routing = "route: {receiver: a}\nreceivers: [{name: a, telegram_configs: [{chat_id: 1, bot_token_file: /etc/alertmanager/bot}]}]";
    let import = Import::of(&[
        ("in/a/list.yml", "- targets: ['a:1']"),
        ("in/alertmanager.yml", routing),
        ("in/bot", "1:hush\n"),
        ("in/prometheus.yml", config),
        (
            "in/prometheus.yml.org",
            "scrape_configs: [{job_name: old, static_configs: [{targets: ['old:1']}]}]",
        ),
        ("in/queries.yml", "pg_jobs: {query: x, metrics: [{job_name: {usage: LABEL}}]}"),
    ]);
    assert_eq!((import.problems(), import.targets()), (vec![], vec!["a a:1".to_owned()]));
    assert_eq!(import.files[1].values[0].value.expose(), "1:hush");

    let silent = "route: {receiver: 'null', routes: [{matchers: [a=1], receiver: 'null'}]}\nreceivers: [{name: 'null'}]";
    assert_eq!(Import::of(&[("alertmanager.yml", silent)]).problems(), [""; 0]);
}
