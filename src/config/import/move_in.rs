//! Whole set-ups, imported and then checked by the real promtool: the cases in `WATCHKEEP_TEST_CASES`.

mod channels;
mod generated;
mod meaning;
mod set_ups;
mod teams;

use super::{
    FileKind, FileRead, ImportOptions, Source, read,
    verify::{Comparison, compare},
};
use futures_util::future::BoxFuture;
use serde_json::{Value, json};
use std::path::Path;
use watchkeep_admission::{
    CheckFailure, Checker, Delete, Expect, Request, plan, rules::confinement::confine_expressions,
};
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState};
use watchkeep_render::{Component, NodeFacts, ScratchCheck, checkers, fixture};

/// Runs the bundle's tools.
pub(super) struct RealTools;

impl Checker for RealTools {
    fn node_facts(&self) -> Option<(NodeId, NodeFacts)> {
        let mut facts = fixture::facts();
        checkers::use_programs(&mut facts, &checkers::programs());
        Some((NodeId(1), facts))
    }

    fn check<'a>(&'a self, _: &'a Component) -> BoxFuture<'a, Result<(), CheckFailure>> {
        unreachable!("a comparison checks no component")
    }

    fn try_out<'a>(
        &'a self,
        trial: &'a ScratchCheck,
    ) -> BoxFuture<'a, Result<String, CheckFailure>> {
        let dir = tempfile::tempdir().unwrap();
        checkers::write(dir.path(), &trial.files);
        let run = trial.check.run_once(dir.path());
        Box::pin(async move {
            let output = tokio::task::spawn_blocking(move || checkers::run(&run)).await.unwrap();
            drop(dir);
            let text =
                String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
            match output.status.success() {
                true => Ok(text),
                false => {
                    Err(CheckFailure::Refused { check: trial.check.name.clone(), output: text })
                }
            }
        })
    }
}

struct Import {
    files: Vec<FileRead>,
    after: DeclaredState,
}

fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    state.meta.feature_level = watchkeep_model::level::FEATURE_LEVEL;
    fixture::put(&mut state, Kind::Project, "site", json!({}));
    state
}

fn options(project: &str) -> ImportOptions {
    ImportOptions { project: Some(project.into()), may_share: true, ..ImportOptions::default() }
}

impl Import {
    fn new(sources: &[Source], old_host: Option<&str>, state: &DeclaredState) -> Self {
        Self::with(
            sources,
            &ImportOptions { old_host: old_host.map(str::to_owned), ..options("site") },
            state,
        )
    }

    fn with(sources: &[Source], options: &ImportOptions, state: &DeclaredState) -> Self {
        let files = read(sources, options, state);
        let mut puts: Vec<_> = files.iter().flat_map(|file| file.puts.clone()).collect();
        // Admission does this before it plans.
        for put in puts.iter_mut().filter(|it| it.declared.kind == Kind::RuleGroup) {
            confine_expressions(&mut put.declared.spec);
        }
        let deletes = files.iter().flat_map(|file| file.deletes.clone());
        let deletes = deletes.map(|key| Delete { key, expect: Expect::Any }).collect();
        let planned = plan(state, &Request { puts, deletes, ..Request::default() });
        assert_eq!(planned.errors, []);
        Self { files, after: planned.candidate }
    }

    fn of(files: &[(&str, &str)]) -> Self {
        Self::new(&sources(files), None, &site())
    }

    fn case(name: &str) -> Self {
        let cases = watchkeep_base::testing::required_path("WATCHKEEP_TEST_CASES");
        Self::folder(&cases.join("move-in").join(name), None)
    }

    fn setup(name: &str, old_host: Option<&str>) -> Self {
        let setups = watchkeep_base::testing::required_path("WATCHKEEP_TEST_SETUPS");
        Self::folder(&setups.join(name).join("in"), old_host)
    }

    fn folder(path: &Path, old_host: Option<&str>) -> Self {
        fn collect(path: &Path, found: &mut Vec<Source>) {
            let Ok(entries) = std::fs::read_dir(path) else {
                found.push(Source {
                    name: path.display().to_string(),
                    bytes: std::fs::read(path).unwrap(),
                });
                return;
            };
            let mut paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
            paths.sort();
            for path in paths {
                collect(&path, found);
            }
        }
        let mut sources = Vec::new();
        collect(path, &mut sources);
        Self::new(&sources, old_host, &site())
    }

    async fn compare(&self) -> Comparison {
        compare(&self.files, &self.after, &RealTools).await
    }

    async fn assert_same(&self, summary: &str) {
        assert_eq!(self.problems(), [""; 0]);
        let comparison = self.compare().await;
        assert_eq!(comparison.summary(), summary, "{comparison:#?}");
    }

    fn problems(&self) -> Vec<&str> {
        self.files.iter().flat_map(|it| &it.problems).map(|it| it.message.as_str()).collect()
    }

    fn has_note(&self, part: &str) -> bool {
        self.files.iter().flat_map(|it| &it.notes).any(|it| it.message.contains(part))
    }

    fn spec(&self, kind: Kind, name: &str) -> &Value {
        &self.after.get(kind, name).unwrap_or_else(|| panic!("no {kind}/{name}")).spec
    }

    /// `job address`, for each address.
    fn targets(&self) -> Vec<String> {
        let mut found = Vec::new();
        for target in self.after.of(Kind::Target) {
            let job = target.spec["job"].as_str().unwrap();
            let addresses = target.spec["targets"].as_array().unwrap();
            found.extend(addresses.iter().map(|it| format!("{job} {}", it.as_str().unwrap())));
        }
        found.sort();
        found
    }

    /// Changes an object as a wrong import would have.
    fn corrupt(&mut self, kind: Kind, name: &str, field: &str, value: Value) {
        let mut spec = self.spec(kind, name).clone();
        *spec.pointer_mut(field).unwrap() = value;
        fixture::put(&mut self.after, kind, name, spec);
    }

    async fn differences(&self) -> Vec<String> {
        self.compare().await.differences().map(|it| it.message.clone()).collect()
    }
}

fn sources(files: &[(&str, &str)]) -> Vec<Source> {
    files
        .iter()
        .map(|(name, text)| Source { name: (*name).into(), bytes: (*text).into() })
        .collect()
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn the_cases_arrive_with_the_same_targets() {
    let cases: [(&str, &[&str]); 10] = [
        (
            "01-same-address-two-jobs.yml",
            &["store 192.0.2.11:9000", "store-buckets 192.0.2.11:9000"],
        ),
        ("03-ping-static.yml", &["ping 192.0.2.1", "ping gateway.shop.example"]),
        ("03-ping-file", &["switches 192.0.2.2", "switches 192.0.2.3"]),
        ("04-job-label-in-list", &["apps-orders 192.0.2.21:8443"]),
        (
            "05-one-list-two-jobs",
            &[
                "containers 192.0.2.31:9100",
                "containers 192.0.2.32:9100",
                "machines 192.0.2.31:9100",
                "machines 192.0.2.32:9100",
            ],
        ),
        ("06-alias.yml", &["east 192.0.2.13:9100", "west 192.0.2.14:9100"]),
        (
            "11-job-set-by-relabel.yml",
            &["all-services 192.0.2.61:9000", "all-services 192.0.2.62:9000"],
        ),
        ("12-default-interval.yml", &["billed-api 192.0.2.52:9106"]),
        ("18-global-timeout.yml", &["fast 192.0.2.16:9100"]),
        ("19-external-label.yml", &["machines 192.0.2.17:9100"]),
    ];
    for (name, targets) in cases {
        let import = Import::case(name);
        assert_eq!(import.targets(), targets, "{name}");
        import.assert_same(&format!("{0} of {0} targets are the same", targets.len())).await;
    }
    // Both sides of a comparison are read by one YAML parser.
    let alias = Import::case("06-alias.yml");
    assert_eq!(alias.spec(Kind::ScrapeJob, "west")["relabel_configs"][0]["replacement"], 2);
    assert!(Import::case("19-external-label.yml").has_note("alerts will not have monitor"));
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn the_comparison_finds_what_earlier_releases_made_of_the_cases() {
    let mut moved = Import::case("01-same-address-two-jobs.yml");
    moved.corrupt(Kind::Target, "192-0-2-11-9000", "/job", json!("store-buckets"));
    assert_eq!(moved.differences().await, ["job store: 192.0.2.11:9000 will no longer be scraped"]);

    let mut with_port = Import::case("03-ping-static.yml");
    with_port.corrupt(Kind::Target, "192-0-2-1", "/targets/0", json!("192.0.2.1:80"));
    assert_eq!(with_port.compare().await.summary(), "1 of 2 targets are the same; 1 difference");

    let mut plain = Import::case("04-job-label-in-list");
    plain.corrupt(Kind::ScrapeJob, "apps-orders", "", json!({}));
    let expected = "job apps: 192.0.2.21:8443 will have the path `/metrics` instead of `/actuator/prometheus`, the \
                    scheme `http` instead of `https`, the interval `15s` instead of `30s`, the label job \
                    `apps-orders` instead of `orders`";
    assert_eq!(plain.differences().await, [expected]);

    let mut changed = Import::case("08-files-not-in-use");
    changed.corrupt(Kind::RuleGroup, "disks", "/rules/0/expr", json!("up"));
    let expected = r#"rule DiskLow: `expr` will be "up" instead of "node_filesystem_avail_bytes{project=~\"site\"} < 1000000000""#;
    assert_eq!(changed.differences().await, [expected]);
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn only_files_that_the_configuration_names_are_imported() {
    let import = Import::case("08-files-not-in-use");
    import.assert_same("1 of 1 targets and 1 of 1 rules are the same").await;
    assert_eq!(import.targets(), ["machines 192.0.2.101:9100"]);
    assert_eq!(import.after.of(Kind::RuleGroup).count(), 1);
    assert_eq!(import.spec(Kind::RuleGroup, "disks")["interval"], "1m");
    let unused = import.files.iter().filter(|it| it.kind == FileKind::Other);
    let endings: Vec<_> = unused.filter_map(|it| it.file.rsplit('.').next()).collect();
    assert_eq!(endings, ["disabled", "bak"]);

    let groups = Import::case("02-same-group-name");
    let rules =
        groups.after.of(Kind::RuleGroup).map(|it| it.spec["rules"].as_array().unwrap().len());
    assert_eq!(rules.collect::<Vec<_>>(), [2, 2]);

    let rules = ("alerts/a.yml", "groups: [{name: a, rules: [{alert: A, expr: up == 0}]}]");
    let elsewhere = Import::of(&[("prometheus.yml", "rule_files: [/mounted/*.yml]"), rules]);
    assert!(elsewhere.has_note("matches /mounted/*.yml") && elsewhere.has_note("not in use"));
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn jobs_in_other_files_and_tests_of_rules_come_along() {
    let import = Import::of(&[
        ("a_test.yml", "rule_files: [a.rules]\ntests: [{interval: 1m, input_series: []}]"),
        (
            "a.rules",
            "groups: [{name: a, rules: [{alert: A, expr: up == 0, for: 90s, labels: {n: 1.50}}]}]",
        ),
        (
            "jobs/db.yml",
            "scrape_configs: [{job_name: db, honor_labels: yes, static_configs: [{targets: [db]}]}]",
        ),
        (
            "prometheus.yml",
            "global: {scrape_interval: 7s, sample_limit: 9}\nrule_files: ['*.rules']\nscrape_config_files: [jobs/*.yml]",
        ),
        ("prometheus.yml.bak", "scrape_configs: [{job_name: old}]"),
    ]);
    import.assert_same("1 of 1 targets and 1 of 1 rules are the same").await;
    let job = json!({"honor_labels": true, "scrape_interval": "7s", "sample_limit": 9,
        "metric_name_validation_scheme": "legacy", "metric_name_escaping_scheme": "underscores",
        "metric_relabel_configs": [watchkeep_render::keep_dimensions()]});
    assert_eq!(import.targets(), ["db db:80"]);
    assert_eq!(*import.spec(Kind::ScrapeJob, "db"), job);
    assert_eq!(import.after.of(Kind::ScrapeJob).count(), 1);
    assert_eq!(import.spec(Kind::RuleTest, "a-test")["rule_groups"], json!(["a"]));
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn the_nodes_prober_replaces_the_one_on_the_old_machine() {
    let alone = Import::case("07-blackbox.yml");
    assert!(alone.targets().is_empty() && alone.has_note("configuration of blackbox_exporter"));

    let import = Import::case("09-prober-on-old-machine.yml");
    assert_eq!(import.targets(), ["pages http://192.0.2.12/"]);
    let address = &import.spec(Kind::ScrapeJob, "pages")["relabel_configs"][2];
    assert_eq!(address["replacement"], "blackbox_exporter");
    let [problem] = import.problems()[..] else { panic!("{:?}", import.problems()) };
    assert!(problem.contains("has no module ssh_banner"), "{problem}");
    assert_eq!(import.differences().await, ["job ssh: 192.0.2.12:22 will no longer be scraped"]);
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn modules_become_checks_and_localhost_the_old_host() {
    let modules = "modules:
  login: {prober: http, http: {method: HEAD, valid_status_codes: [401], tls_config: {insecure_skip_verify: true}}}
  ping: {prober: icmp, icmp: {preferred_ip_protocol: ip4}}
  banner: {prober: tcp, tcp: {query_response: [{expect: SSH}]}}";
    let jobs = "scrape_configs:
- job_name: pages
  metrics_path: /probe
  static_configs:
  - {targets: ['https://a.example/', 'http://localhost:3000/'], labels: {__param_module: login}}
  relabel_configs: &probe
  - {source_labels: [__address__], target_label: __param_target}
  - {source_labels: [__param_target], target_label: instance}
  - {source_labels: [__param_module], target_label: module}
  - {target_label: __address__, replacement: 'localhost:9115'}
- {job_name: ping, metrics_path: /probe, params: {module: [ping]}, static_configs: [{targets: [a.example]}], relabel_configs: *probe}
- {job_name: ssh, metrics_path: /probe, params: {module: [banner]}, static_configs: [{targets: ['a.example:22'], labels: {module: x}}], relabel_configs: *probe}
- {job_name: node, static_configs: [{targets: ['localhost:9100', 'localhost:9090']}]}";
    let files = sources(&[("blackbox.yml", modules), ("prometheus.yml", jobs)]);
    let import = Import::new(&files, Some("192.0.2.5"), &site());
    import.assert_same("5 of 5 targets are the same").await;
    let pages = import.spec(Kind::Target, "https-a-example");
    assert_eq!(
        pages["check"],
        json!({"status": ["401"], "method": "HEAD", "insecure_skip_verify": true, "timeout": "10s"})
    );
    assert_eq!(pages["targets"][1], "http://192.0.2.5:3000/");
    assert_eq!(import.spec(Kind::ScrapeJob, "ping")["params"]["module"], json!(["icmp@10s"]));
    assert_eq!(
        import.spec(Kind::ScrapeJob, "ssh")["relabel_configs"][3]["replacement"],
        "192.0.2.5:9115"
    );
    assert!(import.targets().contains(&"node 192.0.2.5:9100".to_owned()));

    let unknown = Import::new(&files, None, &site());
    let problems = unknown.problems();
    assert!(
        problems.len() == 3 && problems.iter().all(|it| it.contains("--old-host")),
        "{problems:#?}"
    );
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn a_discovery_keeps_its_relabelling_and_is_not_called_the_same() {
    let mut import = Import::case("21-consul-meta.yml");
    import.assert_same("no target, rule or route was compared; 1 part was not compared").await;
    assert_eq!(import.spec(Kind::Source, "services")["job"], "services");
    import.corrupt(Kind::ScrapeJob, "services", "/relabel_configs", json!([]));
    let expected = "job services: a discovered target will have no label team (it was `sample`)";
    assert_eq!(import.differences().await, [expected]);
}

#[test]
fn an_external_label_is_a_problem_only_where_it_is_read() {
    let config =
        ("prometheus.yml", "global: {external_labels: {dc: a, monitor: b}}\nscrape_configs: []");
    let routes = "route: {receiver: a, group_by: [monitor], routes: [{matchers: ['dc=\"a\"']}]}\nreceivers: [{name: a, webhook_configs: [{url: 'https://hook.example/'}]}]";
    let import = Import::of(&[config, ("alertmanager.yml", routes)]);
    let problems = &import.files[0].problems;
    assert!(
        problems.len() == 1 && problems[0].message.contains("dc is not imported"),
        "{problems:?}"
    );
}

#[test]
fn a_client_key_becomes_a_secret_even_from_a_file_with_its_certificate() {
    let certificate = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
    let both =
        format!("-----BEGIN PRIVATE KEY-----\nhush\n-----END PRIVATE KEY-----\n{certificate}");
    let job = "scrape_configs: [{job_name: etcd, bearer_token: hush-2, tls_config: {cert_file: c.pem, key_file: c.pem}}]";
    let files = sources(&[("c.pem", &both), ("prometheus.yml", job)]);
    let import = Import::new(&files, None, &site());
    assert!(import.problems().is_empty() && !format!("{:?}", import.files).contains("hush"));
    let tls = json!({"cert": certificate, "key_secret": "scrape-etcd-key"});
    assert_eq!(import.spec(Kind::ScrapeJob, "etcd")["tls_config"], tls);
    let again = Import::new(&files, None, &import.after);
    assert_eq!(again.spec(Kind::ScrapeJob, "etcd"), import.spec(Kind::ScrapeJob, "etcd"));
}
