//! Tests the import of whole files.

use super::{FileKind, FileRead, ImportOptions, Source, read};
use serde_json::{Value, json};
use watchkeep_admission::{Action, ObjectPlan, Request, plan};
use watchkeep_model::{Kind, cluster::DeclaredState, fixture};

pub(super) fn shop() -> DeclaredState {
    let mut state = fixture::cluster(1);
    fixture::put(&mut state, Kind::Project, "shop", json!({}));
    fixture::put(&mut state, Kind::ScrapeJob, "node", json!({}));
    state
}

pub(super) fn options() -> ImportOptions {
    ImportOptions {
        project: Some("shop".into()),
        job: Some("node".into()),
        ..ImportOptions::default()
    }
}

pub(super) fn import_one(name: &str, bytes: &[u8], state: &DeclaredState) -> FileRead {
    let source = Source { name: name.into(), bytes: bytes.into() };
    read(&[source], &options(), state).remove(0)
}

/// Plans a file that must have no problems, and returns the plans and the resulting state.
pub(super) fn plan_file(
    file: &FileRead,
    state: &DeclaredState,
) -> (Vec<ObjectPlan>, DeclaredState) {
    let planned = plan(state, &Request { puts: file.puts.clone(), ..Request::default() });
    assert!(
        file.problems.is_empty() && planned.errors.is_empty(),
        "{:#?} {:#?}",
        file.problems,
        planned.errors
    );
    (planned.objects, planned.candidate)
}

fn changes(objects: &[ObjectPlan]) -> Vec<String> {
    let changed = objects.iter().filter(|object| object.action != Action::Unchanged);
    changed.map(|object| format!("{:?} {}", object.action, object.key)).collect()
}

fn spec<'a>(state: &'a DeclaredState, kind: Kind, name: &str) -> &'a Value {
    &state.get(kind, name).unwrap_or_else(|| panic!("{kind}/{name}")).spec
}

const MYSQL: &str =
    "groups:\n- name: alerts\n  rules:\n  - {alert: MysqlDown, expr: mysql_up == 0}\n";

#[test]
fn two_files_with_a_group_of_the_same_name_both_live() {
    let state = shop();
    let redis = MYSQL.replace("Mysql", "Redis").replace("mysql", "redis");
    let (first, state) = plan_file(&import_one("a-mysql.yml", MYSQL.as_bytes(), &state), &state);
    assert_eq!(changes(&first), ["Create rule-group/alerts"]);
    let (second, state) = plan_file(&import_one("b-redis.yml", redis.as_bytes(), &state), &state);
    assert_eq!(changes(&second), ["Create rule-group/b-redis-alerts"]);
    // Each is recognised again, and a changed rule changes its own group.
    for text in [MYSQL, &redis] {
        assert_eq!(
            changes(&plan_file(&import_one("x.yml", text.as_bytes(), &state), &state).0),
            [""; 0]
        );
    }
    let changed = redis.replace("== 0", "< 1");
    let (third, _) = plan_file(&import_one("b-redis.yml", changed.as_bytes(), &state), &state);
    assert_eq!(changes(&third), ["Update rule-group/b-redis-alerts"]);
    let both = [("a.yml", MYSQL), ("b.yml", redis.as_str())];
    let sources = both.map(|(name, text)| Source { name: name.into(), bytes: text.into() });
    let names = read(&sources, &options(), &shop()).into_iter().flat_map(|it| it.puts);
    let names: Vec<String> = names.map(|put| put.declared.name.to_string()).collect();
    assert_eq!(names, ["alerts", "b-alerts"]);
}

#[test]
fn rules_are_found_in_whatever_holds_them() {
    let rule = "alert: A\n    expr: up == 0\n";
    let indented = rule.replace("\n    ", "\n            ");
    for text in [
        format!("  - {rule}"),
        format!("    {rule}"),
        format!("rules:\n  - {rule}"),
        format!("name: own\nrules:\n  - {rule}"),
        format!("- name: own\n  rules:\n  - {rule}"),
        format!(
            "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {{name: x}}\nspec:\n  groups:\n  - name: own\n    rules:\n          - {indented}"
        ),
        format!(
            "apiVersion: v1\nkind: ConfigMap\ndata:\n  a.yml: |\n    groups:\n    - name: own\n      rules:\n          - {indented}"
        ),
        r#"{"groups":[{"name":"own","rules":[{"alert":"A","expr":"up == 0"}]}]}"#.to_owned(),
    ] {
        let state = shop();
        let file = import_one("disks.yml", text.as_bytes(), &state);
        assert_eq!(file.kind, FileKind::Rules, "{text}");
        let (objects, _) = plan_file(&file, &state);
        let name = if text.contains("own") { "own" } else { "disks" };
        assert_eq!(changes(&objects), [format!("Create rule-group/{name}")], "{text}");
    }
}

#[test]
fn errors_name_the_line_the_field_and_the_fix() {
    let state = shop();
    let colon = "groups:\n- name: a\n  rules:\n  - alert: JobMissing\n    expr: absent(up)\n    annotations:\n      description: A job has gone  VALUE: {{ $value }}\n";
    let first_problem = |text: &str| {
        let file = import_one("x.yml", text.as_bytes(), &state);
        assert_eq!(file.kind, FileKind::Rules, "{text}");
        let problem = file.problems.first().unwrap_or_else(|| panic!("{text}: {file:?}")).clone();
        (problem.line, problem.message)
    };
    let (line, message) = first_problem(colon);
    assert_eq!(line, Some(7));
    assert!(
        message.contains("JobMissing")
            && message.contains("description")
            && message.contains("quotes"),
        "{message}"
    );
    let braces = colon.replace("A job has gone  VALUE: {{ $value }}", "{{ $value }} is high");
    assert_eq!(first_problem(&braces).0, Some(7));
    let (line, message) = first_problem("ALERT Down\n  IF up == 0\n  FOR 5m\n");
    assert!(line == Some(1) && message.contains("Prometheus 1"), "{message}");
    let map = "apiVersion: v1\nkind: ConfigMap\ndata:\n  a.yml: |\n    groups:\n    - name: a\n      rulez: []\n";
    assert_eq!(first_problem(map).0, Some(7));
}

#[test]
fn native_documents_are_read_and_unknown_ones_rejected() {
    let state = shop();
    let own = "kind: project\nname: bank\nspec: {}\n";
    let file = import_one("x.yaml", own.as_bytes(), &state);
    assert_eq!((file.kind, file.puts.len()), (FileKind::Resources, 1));
    let service = import_one("x.yaml", b"apiVersion: v1\nkind: Service\nspec: {}\n", &state);
    assert_eq!((service.problems.len(), service.notes.len()), (0, 1));
    for text in ["dashboard: 1\n", "labels: 1\n"] {
        assert_eq!(import_one("x.yaml", text.as_bytes(), &state).problems.len(), 1, "{text}");
    }
    assert!(import_one("x", b"", &state).problems.is_empty());
    assert!(!import_one("x", b"\x7fELF\0\0\0\x01", &state).problems.is_empty());
}

#[test]
fn decomposed_accents_give_the_same_names() {
    let decompose = |text: &str| text.replace('ü', "u\u{308}").replace('é', "e\u{301}");
    let state = shop();
    let list = "ip,owner\n10.0.0.5,André Müller\n";
    let (_, after) = plan_file(&import_one("a.csv", list.as_bytes(), &state), &state);
    let again = import_one("b.csv", decompose(list).as_bytes(), &after);
    assert!(again.notes.iter().any(|it| it.message.contains("already monitored")), "{again:?}");
    assert_eq!(changes(&plan_file(&again, &after).0), [""; 0]);
    let rules = MYSQL.replace("alerts", "Büro");
    let (_, after) = plan_file(&import_one("büro.yml", rules.as_bytes(), &state), &state);
    let again = import_one(&decompose("büro.yml"), decompose(&rules).as_bytes(), &after);
    assert_eq!(changes(&plan_file(&again, &after).0), [""; 0]);
    // The file is matched by its normalized name, and reported under its original one.
    let jobs =
        "scrape_configs:\n- job_name: x\n  file_sd_configs: [{files: [targets/büro.json]}]\n";
    let sent = decompose("targets/büro.json");
    let list = r#"[{"targets": ["10.0.0.5:9100"]}]"#;
    let sources = [(sent.as_str(), list), ("prometheus.yml", jobs)];
    let sources = sources.map(|(name, text)| Source { name: name.into(), bytes: text.into() });
    let files = read(&sources, &options(), &state);
    assert_eq!((&files[0].file, &files[1].problems), (&sent, &Vec::new()));
    assert_eq!(files[1].puts[1].declared.spec["targets"], json!(["10.0.0.5:9100"]));
}

const SITE: &str = r#"
global:
  scrape_interval: 30s
  external_labels: {cluster: old, region: eu}
rule_files: [rules/*.yml]
alerting: {alertmanagers: [{static_configs: [{targets: [am:9093]}]}]}
scrape_configs:
  - job_name: prometheus
    static_configs: [{targets: ['localhost:9090']}]
  - job_name: node
    static_configs:
      - targets: [10.0.0.5:9100, 10.0.0.6:9100]
        labels: {rack: a1}
      - targets: [web.example]
  - job_name: My SQL
    scrape_interval: 1m
    metrics_path: /mysql
    basic_auth: {username: prom, password: hush}
    file_sd_configs: [{files: [targets/mysql-*.json, gone/*.yml]}]
  - job_name: cloud
    ec2_sd_configs: [{region: eu}]
remote_write:
  - {url: "http://prom:hush@far/write", headers: {X-Scope-OrgID: a, X-Token: hush}}
remote_read: [{url: "http://far/read"}, {url: "http://elsewhere/read"}]
"#;

#[test]
fn a_prometheus_yml_becomes_jobs_and_targets_and_says_what_is_missing() {
    let state = shop();
    let list = r#"[{"targets": ["10.0.1.1:9104"]}]"#;
    let sources = [("conf/targets/mysql-a.json", list), ("conf/prometheus.yml", SITE)];
    let sources = sources.map(|(name, text)| Source { name: name.into(), bytes: text.into() });
    let options = ImportOptions { job: None, ..options() };
    let files = read(&sources, &options, &state);
    assert_eq!([files[0].kind, files[1].kind], [FileKind::Targets, FileKind::Prometheus]);
    let problems: Vec<String> =
        files[1].problems.iter().map(|it| format!("{} {}", it.line.unwrap(), it.message)).collect();
    let expected = [
        "4 external_labels: cluster is not imported, but remote_write",
        "4 external_labels: region is not imported, but remote_write",
        "21 job cloud: discovery by ec2",
        "23 remote_write far: headers/X-Token: not",
        "24 remote_read: reading from a storage that nothing is written to",
    ];
    assert_eq!(problems.len(), expected.len(), "{problems:#?}");
    for (problem, start) in problems.iter().zip(expected) {
        assert!(problem.starts_with(start), "{problem}");
    }
    assert!(files[1].notes.iter().any(|it| it.message.contains("matches gone/*.yml")));
    assert!(!format!("{files:?}").contains("hush"));
    // The same value is kept once.
    let [given] = &files[1].values[..] else { panic!("{:?}", files[1].values) };
    assert_eq!((given.secret.as_str(), given.value.expose().as_str()), ("scrape-my-sql", "hush"));
    let puts: Vec<_> = files[1].puts.iter().chain(&files[0].puts).cloned().collect();
    let planned = plan(&state, &Request { puts, ..Request::default() });
    assert_eq!(planned.errors, []);
    let after = planned.candidate;
    assert_eq!(
        *spec(&after, Kind::ScrapeJob, "my-sql"),
        json!({"scrape_interval": "1m", "metrics_path": "/mysql",
               "basic_auth": {"username": "prom", "password_secret": "scrape-my-sql"},
               "relabel_configs": [{"target_label": "job", "replacement": "My SQL"}]})
    );
    assert_eq!(
        *spec(&after, Kind::RemoteStorage, "far"),
        json!({"url": "http://far/write", "headers": {"X-Scope-OrgID": "a"},
               "basic_auth": {"username": "prom", "password_secret": "scrape-my-sql"},
               "read": {"url": "http://far/read"}})
    );
    assert_eq!(spec(&after, Kind::ScrapeJob, "node")["scrape_interval"], "30s");
    let both = json!({"job": "node", "project": "shop", "targets": ["10.0.0.5:9100", "10.0.0.6:9100"], "labels": {"rack": "a1"}});
    assert_eq!(*spec(&after, Kind::Target, "10-0-0-5-9100"), both);
    assert_eq!(spec(&after, Kind::Target, "web-example-80")["targets"], json!(["web.example:80"]));
    assert_eq!(spec(&after, Kind::Target, "10-0-1-1-9104")["job"], "my-sql");
    assert_eq!(after.of(Kind::Target).count(), 3);
}

#[test]
fn jobs_with_names_in_any_script_live_side_by_side() {
    let text = "scrape_configs:\n- job_name: 数据库\n- job_name: 网站\n- job_name: Bürö 1\n- job_name: Börö 1\n";
    let file = import_one("prometheus.yml", text.as_bytes(), &shop());
    assert_eq!(file.problems, []);
    let names: std::collections::BTreeSet<_> =
        file.puts.iter().map(|put| put.declared.name.to_string()).collect();
    assert_eq!(names.len(), 4, "{names:?}");
    assert_eq!(file.puts[0].declared.spec["relabel_configs"][0]["replacement"], "数据库");
}

const LOGINS: &str = r#"
scrape_configs:
  - job_name: plain
    basic_auth: {username: prom, password: 0123}
  - job_name: same
    basic_auth: {username: prom, password: "0123"}
  - job_name: token
    bearer_token_file: /etc/prometheus/secrets/api.token
  - job_name: shown
    authorization: {type: Token, credentials: <secret>}
  - job_name: gone
    basic_auth: {username: prom, password_file: gone.txt}
  - job_name: others
    params: {token: [hush-1], module: [a]}
    proxy_url: http://me:hush-2@proxy.example:3128
    oauth2: {client_id: me, client_secret: hush-3, token_url: "https://id.example/"}
    tls_config: {cert_file: prom.crt, key_file: prom.key}
"#;

#[test]
fn passwords_and_tokens_become_values_of_secrets_and_are_shown_nowhere() {
    let state = shop();
    let key = "-----BEGIN PRIVATE KEY-----\nhush-4\n-----END PRIVATE KEY-----\n";
    let sources = [
        ("conf/secrets/api.token", " hush-5\n"),
        ("conf/prom.key", key),
        ("conf/other.key", key),
        ("conf/prometheus.yml", LOGINS),
    ];
    let sources = sources.map(|(name, text)| Source { name: name.into(), bytes: text.into() });
    let files = read(&sources, &options(), &state);
    assert!(!format!("{files:?}").contains("hush"), "{files:#?}");
    for silent in &files[..3] {
        assert_eq!((silent.puts.len(), silent.problems.len(), silent.notes.len()), (0, 0, 1));
    }
    let file = &files[3];
    let given = file.values.iter().map(|it| (it.secret.as_str(), it.value.expose().as_str()));
    assert_eq!(given.collect::<Vec<_>>(), [("scrape-plain", "0123"), ("scrape-token", "hush-5")]);
    let to_do: Vec<&str> = file.notes[1..].iter().map(|it| it.message.as_str()).collect();
    for (note, name) in to_do.iter().zip(["scrape-shown", "scrape-gone"]) {
        assert!(note.contains(&format!("`watchkeep secret set {name}`")), "{to_do:?}");
    }
    let problems: Vec<&str> = file.problems.iter().map(|it| it.message.as_str()).collect();
    let left_out = [
        "proxy_url",
        "params/token",
        "oauth2/client_secret",
        "tls_config/cert_file",
        "tls_config/key_file",
    ];
    assert_eq!(problems.len(), left_out.len(), "{problems:#?}");
    for field in left_out {
        assert!(problems.iter().any(|it| it.contains(field)), "{field}: {problems:#?}");
    }
    let after = plan(&state, &Request { puts: file.puts.clone(), ..Request::default() });
    assert_eq!(after.errors, []);
    let login =
        |job: &str, field: &str| spec(&after.candidate, Kind::ScrapeJob, job)[field].clone();
    let basic = json!({"username": "prom", "password_secret": "scrape-plain"});
    assert_eq!([login("plain", "basic_auth"), login("same", "basic_auth")], [basic.clone(), basic]);
    assert_eq!(login("token", "authorization"), json!({"credentials_secret": "scrape-token"}));
    // A second import reuses the secrets.
    let again = read(&sources, &options(), &after.candidate);
    let puts = again[3].puts.clone();
    let again = plan(&after.candidate, &Request { puts, ..Request::default() });
    assert_eq!(changes(&again.objects), [""; 0]);
}

#[test]
fn a_spreadsheet_is_a_list() {
    use super::spreadsheet::tests::{HOSTS, book};
    let state = shop();
    for rows in [HOSTS.to_owned(), HOSTS[HOSTS.find("<row r=\"4").unwrap()..].to_owned()] {
        let file = import_one("hosts.xlsx", &book(&rows), &state);
        assert_eq!((file.kind, file.encoding.as_str()), (FileKind::Targets, "XLSX"));
        let (_, after) = plan_file(&file, &state);
        assert_eq!(
            spec(&after, Kind::Target, "10-0-0-5-9100")["targets"],
            json!(["10.0.0.5:9100"])
        );
    }
    for (bytes, cause) in [
        (&b"\xd0\xcf\x11\xe0x"[..], "old Excel"),
        (b"%PDF-1.7\n%\xe2\xe3", "PDF"),
        (b"{\\rtf1\\ansi 10.0.0.5}", "plain text"),
    ] {
        let problems = import_one("hosts", bytes, &state).problems;
        assert!(problems.len() == 1 && problems[0].message.contains(cause), "{problems:?}");
    }
}

#[test]
fn a_general_rule_is_shared_and_a_confined_one_belongs_to_its_project() {
    let state = shop();
    let shared = |text: &str, state: &DeclaredState| {
        let source = Source { name: "x.yml".into(), bytes: text.into() };
        read(&[source], &ImportOptions { may_share: true, ..options() }, state).remove(0)
    };
    let file = "groups:\n- name: hosts\n  rules:\n  - {alert: HostIsGone, expr: 'up == 0', labels: {environment: prod}}\n";
    let (_, after) = plan_file(&shared(file, &state), &state);
    assert_eq!(spec(&after, Kind::RuleGroup, "hosts")["project"], "");
    let own = file.replace("up ==", "up{project=\"shop\"} ==");
    let (_, after) = plan_file(&shared(&own, &state), &state);
    assert_eq!(spec(&after, Kind::RuleGroup, "hosts")["project"], "shop");
    // A user who may not share rules gets them in their project.
    let source = Source { name: "x.yml".into(), bytes: file.into() };
    let read = read(&[source], &options(), &state).remove(0);
    assert_eq!(read.puts[0].declared.spec["project"], "shop");
    // A second import adds nothing, into whatever project.
    let (_, once) = plan_file(&shared(file, &state), &state);
    let again = ImportOptions { project: None, may_share: true, ..options() };
    let source = Source { name: "y.yml".into(), bytes: file.replace("hosts", "other").into() };
    let file = super::read(&[source], &again, &once).remove(0);
    assert_eq!(changes(&plan_file(&file, &once).0), [""; 0]);
}
