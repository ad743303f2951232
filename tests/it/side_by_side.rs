//! Set-ups from `WATCHKEEP_TEST_SETUPS` run in a Prometheus 2 each and, imported as the projects of as many teams, on one
//! node. `import --compare` is the judge, and the alerts that must fire keep it from agreeing on nothing.

use crate::harness::{
    bundle, home,
    machine::{self, Machine, Running, Wire},
    mirror, needs,
    node::TIMEOUT,
    unpacked,
    wait::eventually,
};
use serde_json::Value;
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

const OLD: &str = "10.0.0.2";
const SAFE: &str = "safe to switch the old one off";

/// Each with a query that must return something in its project. The first one's Prometheus has port 9090.
const CASES: [(&str, &str); 17] = [
    ("03", r#"absent(ALERTS{alertname="MonitorGone"}) and on () up{job="tills"}"#),
    ("04", r#"up{job="orders",instance="localhost:9090"}"#),
    ("06", r#"probe_success{job="pages"} == 1 and probe_duration_seconds > 7"#),
    ("07", r#"ALERTS{alertname="OrdersSlow"}"#),
    ("08", "queue_length == 4"),
    ("09", r#"count(ALERTS{alertname="BigShare"}) == 2"#),
    ("10", r#"count(ALERTS{alertname=~"HallDown|TillDown"}) == 3"#),
    ("11", r#"ALERTS{alertname="AppBuildFailed",exported_project="app"}"#),
    ("13", r#"count(up{job="doors"}) == 1"#),
    ("14", r#"count(up{job="replicas"}) == 2"#),
    ("15", r#"ALERTS{alertname="OwnMachineDown"}"#),
    ("16", "all:load:count == 1"),
    ("17", r#"ALERTS{alertname="LiftDown"}"#),
    ("23", r#"probe_success{job="shop pages"}"#),
    ("24", r#"probe_success{job="mirrors"}"#),
    ("25", r#"up{job="stores",target_project="门店"}"#),
    ("30", r#"ALERTS{alertname="FilesNearLimit"}"#),
];

/// A Pushgateway whose series differ only in labels that Watchkeep has, too; an address without a port;
/// and an exporter whose names and buckets Prometheus 3 would spell differently.
const GATEWAY: [(&str, &str); 3] = [
    (
        "in/prometheus.yml",
        "global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [rules.yml]
scrape_configs:
- {job_name: gateway, honor_labels: true, metrics_path: /pushed.txt, static_configs: [{targets: ['192.0.2.3:9201']}]}
- {job_name: dotted, metrics_path: /dotted, static_configs: [{targets: ['192.0.2.5:9201']}],
   metric_relabel_configs: [{source_labels: [le], regex: '|1', action: keep}]}
- {job_name: plain, static_configs: [{targets: [192.0.2.4]}]}",
    ),
    (
        "in/rules.yml",
        "groups: [{name: pushed, rules: [
  {alert: Failed, expr: 'failed{project=\"a\",environment=\"live\"} == 1'},
  {alert: PlainDown, expr: 'up{instance=\"192.0.2.4:80\"} == 0'},
  {alert: Deep, expr: 'queue_depth and on (job) wait_bucket{le=\"1\"}'},
  {record: 'job:failed', expr: 'sum by (job) (failed)'},
  {alert: Share, expr: 'failed / ignoring (instance, project, environment) group_left job:failed == 1'}]}]",
    ),
    (
        "www/pushed.txt",
        "failed{project=\"a\",environment=\"test\"} 0\nfailed{project=\"a\",environment=\"live\"} 1\nfailed{project=\"b\",environment=\"live\"} 0\n",
    ),
];

/// Serves a folder, answers `/slow` after seven seconds, and appends what is posted to `posted`.
const SERVER: &str = r#"
import functools, http.server, sys, time
class Handler(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/dotted":
            name = b'{"queue.depth"}' if "allow-utf-8" in self.headers["Accept"] else b"queue_depth"
            self.send_response(200); self.end_headers()
            return self.wfile.write(name + b' 3\n# TYPE wait histogram\nwait_bucket{le="1"} 1\nwait_bucket{le="2"} 1\n')
        if self.path != "/slow": return super().do_GET()
        time.sleep(7); self.send_response(200); self.end_headers()
    def do_POST(self):
        with open("posted", "ab") as log: log.write(self.rfile.read(int(self.headers["Content-Length"])) + b"\n")
        self.send_response(200); self.end_headers()
    def log_message(self, *_): pass
http.server.ThreadingHTTPServer(("", int(sys.argv[2])), functools.partial(Handler, directory=sys.argv[1])).serve_forever()
"#;

struct Pair {
    node: Machine,
    old: Machine,
    programs: PathBuf,
    dir: PathBuf,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_moving_in_the_same_alerts_fire() {
    let wire = Wire::lay();
    let dir = home();
    let pair = Pair::new(&wire, dir.path());
    let mut running = pair.start_servers();
    running.push(pair.start_node().await);

    let gateway = ("gateway", r#"count(ALERTS{alertname=~"Deep|Failed|PlainDown|Share"}) == 4"#);
    let cases: Vec<_> = CASES.into_iter().chain([gateway]).zip(19_090..).collect();
    let port = |port: u16| if port == 19_090 { 9090 } else { port };
    for ((case, _), at) in &cases {
        running.push(pair.start_old(case, port(*at)));
        let plan = pair.import(case, "in", "");
        assert!(*case == "14" || plan.contains("import --compare"), "{plan}");
    }
    for ((case, query), at) in &cases {
        pair.returns(query).await;
        pair.compare(&format!("http://{OLD}:{}", port(*at)), 0, SAFE).await;
        println!("{case} is the same");
    }
    pair.a_summary_inhibits_and_texts_are_kept().await;
    pair.a_channel_moves_and_a_second_team_takes_no_alert().await;
    pair.a_name_in_the_hosts_file_needs_no_name_server().await;
    pair.discovery_adds_at_once_and_holds_removals().await;
    pair.a_second_import_removes_what_is_gone().await;

    pair.a_maintenance_covers_a_job_with_another_name().await;

    // The judge must also be able to disagree.
    pair.run("watchkeep delete rule-group sales");
    pair.compare(&format!("http://{OLD}:19095"), 3, "rule BigShare: is missing").await;
}

/// From the folder `more`, like [`CASES`].
const MORE: [(&str, &str); 6] = [
    ("04", r#"count(up{project="team-more-04"}) == 1"#),
    ("07", r#"ALERTS{alertname="CopyOld"}"#),
    ("09", r#"ALERTS{alertname="BillingQueue"}"#),
    ("10", r#"up{instance="192.0.2.43:80"} == 1"#),
    ("11", r#"ALERTS{alertname="Steady"}"#),
    ("17", r#"count_over_time(up{instance="192.0.2.44:9100"}[5m]) > 12"#),
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn discovered_targets_and_rewritten_rules_do_the_same() {
    let wire = Wire::lay();
    let dir = home();
    let pair = Pair::new(&wire, dir.path());
    let mut running = pair.start_servers();
    running.push(pair.start_node().await);
    let dir = dir.path().display();
    let more = pair.folder("more").display().to_string();
    pair.run(&format!("sort -u {more}/*/www/metrics > {dir}/www/metrics"));
    for (machine, port) in [(&pair.node, 80), (&pair.node, 8060), (&pair.old, 80)] {
        running.push(
            machine.start(&pair.programs, &format!("python3 {dir}/server.py {dir}/www {port}")),
        );
    }
    // As with containers, only the old machine knows these names.
    pair.old.succeeds(&pair.programs, &format!("echo {OLD} prometheus alertmanager >> /etc/hosts"));
    let cases: Vec<_> = MORE.into_iter().zip((9090..).step_by(1000)).collect();
    for ((number, _), port) in &cases {
        let case = format!("more-{number}");
        pair.run(&format!(
            "cp -r {more}/{number}-* {dir}/{case}; ln -s {dir}/{case}/www {dir}/www/{case}
             sed -i s,/list.json,/{case}/list.json, {dir}/{case}/in/prometheus.yml
             sed -i s,192.0.2.11,192.0.2.1{number}, {dir}/{case}/in/prometheus.yml"
        ));
        running.push(pair.start_old(&case, *port));
        pair.import(&case, "in", "--yes");
    }
    mirror::prepare_for_alertmanager(&pair.old, &pair.programs);
    let line = format!(
        "{} --config.file={dir}/more-04/in/alertmanager.yml --storage.path=state --cluster.listen-address=",
        unpacked::component(&bundle(), "alertmanager").programs["alertmanager"].display()
    );
    running.push(pair.old.start(&pair.programs, &line));
    for ((_, query), port) in &cases {
        pair.returns(query).await;
        pair.compare(&format!("http://{OLD}:{port}"), 0, SAFE).await;
    }
    pair.compare(&format!("http://{OLD}:9090"), 0, "old monitoring system: Down").await;
    pair.posted(&pair.node, "77 bytes").await;
    assert!(!pair.node.run(&pair.programs, "watchkeep get rule-group node").status.success());
}

impl Pair {
    fn new(wire: &Wire, dir: &Path) -> Self {
        let [node, old] =
            [("mon1", "10.0.0.1"), ("old", OLD)].map(|(name, at)| wire.machine(dir, name, at));
        Self { node, old, programs: machine::programs(dir), dir: dir.to_owned() }
    }

    fn run(&self, script: &str) -> String {
        self.node.succeeds(&self.programs, script)
    }

    fn folder(&self, case: &str) -> PathBuf {
        let setups = needs::path("WATCHKEEP_TEST_SETUPS", "a folder of set-ups");
        let mut folders = fs::read_dir(setups).unwrap().map(|it| it.unwrap());
        let found = folders.find(|it| it.file_name().to_string_lossy().starts_with(case));
        found.map_or_else(|| self.dir.join(case), |it| it.path())
    }

    /// Both machines reach the same exporters and webhooks. The old one also has its prober.
    fn start_servers(&self) -> Vec<Running> {
        let write = |path: &Path, text: &str| {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            watchkeep_base::atomic_file::write(path, text.as_bytes(), 0o644).unwrap();
        };
        for (name, text) in GATEWAY {
            write(&self.dir.join("gateway").join(name), text);
        }
        write(&self.dir.join("server.py"), SERVER);
        let dir = self.dir.display();
        let setups = self.folder("01").parent().unwrap().display().to_string();
        self.run(&format!(
            "mkdir {dir}/www; cp {setups}/*/www/* {dir}/gateway/www/* {dir}/www
             echo modules: > {dir}/blackbox.yml; grep -hv ^modules: {setups}/*/in/blackbox.yml >> {dir}/blackbox.yml"
        ));
        let mut running = Vec::new();
        for (machine, ports) in [(&self.node, [9201, 5001]), (&self.old, [9201, 8060])] {
            machine.succeeds(&self.programs, "ip route add local 192.0.2.0/24 dev lo");
            running.extend(ports.map(|port| {
                machine.start(&self.programs, &format!("python3 {dir}/server.py {dir}/www {port}"))
            }));
        }
        let prober =
            &unpacked::component(&bundle(), "blackbox_exporter").programs["blackbox_exporter"];
        running.push(self.old.start(
            &self.programs,
            &format!("{} --config.file={dir}/blackbox.yml", prober.display()),
        ));
        running
    }

    async fn start_node(&self) -> Running {
        mirror::prepare_for_alertmanager(&self.node, &self.programs);
        let up = format!("watchkeep up --bundle {} --allow-unsigned", bundle().display());
        let running = self.node.start(&self.programs, &up);
        self.returns(r#"node_load15{job="watchkeep"}"#).await;
        running
    }

    fn start_old(&self, case: &str, port: u16) -> Running {
        let line = format!(
            "{} --config.file={}/in/prometheus.yml --storage.tsdb.path=data-{case} --web.listen-address=:{port}",
            needs::path("WATCHKEEP_TEST_PROMETHEUS2", "a Prometheus 2").display(),
            self.folder(case).display()
        );
        self.old.start(&self.programs, &line)
    }

    fn import(&self, case: &str, folder: &str, flags: &str) -> String {
        let folder = self.folder(case).join(folder);
        self.run(&format!(
            "watchkeep import {} --project team-{case} --old-host {OLD} {flags}",
            folder.display()
        ))
    }

    async fn returns(&self, query: &str) {
        eventually(query, TIMEOUT, || async {
            let response = self.node.prometheus_query(query);
            if response.contains(r#""metric""#) { Ok(()) } else { Err(response) }
        })
        .await;
    }

    async fn compare(&self, url: &str, code: i32, expected: &str) {
        eventually(&format!("the comparison with {url}"), TIMEOUT, || async {
            let output =
                self.node.run(&self.programs, &format!("watchkeep import --compare {url}"));
            let text = String::from_utf8_lossy(&output.stdout);
            let is_expected = output.status.code() == Some(code) && text.contains(expected);
            if is_expected { Ok(()) } else { Err(format!("{output:?}")) }
        })
        .await;
    }

    /// What the webhooks on a machine have got, once it contains `text`.
    async fn posted(&self, machine: &Machine, text: &str) -> String {
        eventually(text, TIMEOUT, || async {
            let posted = fs::read_to_string(machine.home.join("posted")).unwrap_or_default();
            if posted.contains(text) { Ok(posted) } else { Err(posted) }
        })
        .await
    }

    async fn a_summary_inhibits_and_texts_are_kept(&self) {
        // The first team's receiver has become the default, and so gets the alerts of teams without routes.
        self.posted(&self.node, "Down in north").await;
        let posted = self.posted(&self.node, "HallDown").await;
        assert!(!posted.contains("TillDown"), "{posted}");
    }

    async fn a_channel_moves_and_a_second_team_takes_no_alert(&self) {
        self.import("01", "in", "");
        self.import("02", "in", "");
        let second = self.folder("02").join("in2");
        self.run(&format!("watchkeep import {} --project second", second.display()));
        for (labels, receiver) in [
            ("project=team-02 severity=critical", "first-pager"),
            ("project=team-02 severity=warning", "first-chat"),
            ("project=second severity=critical", "second-pager"),
            ("project=second severity=warning", "second-chat"),
        ] {
            let who = self.run(&format!("watchkeep alert who {labels}"));
            let all = ["first-pager", "first-chat", "second-pager", "second-chat"];
            assert_eq!(
                all.into_iter().filter(|it| who.contains(it)).collect::<Vec<_>>(),
                [receiver],
                "{who}"
            );
        }
        self.an_alert_arrives_on_the_old_machine("team-01").await;
    }

    async fn a_name_in_the_hosts_file_needs_no_name_server(&self) {
        let [named, original] = ["named", "01"].map(|it| self.folder(it).display().to_string());
        self.run(&format!(
            "rm -f /etc/resolv.conf; echo nameserver 10.0.0.9 > /etc/resolv.conf; echo {OLD} robot >> /etc/hosts
             mkdir {named}; sed s/localhost/robot/ {original}/in/alertmanager.yml > {named}/alertmanager.yml"
        ));
        self.import("named", "", "");
        self.an_alert_arrives_on_the_old_machine("team-named").await;
    }

    async fn an_alert_arrives_on_the_old_machine(&self, project: &str) {
        let spec = format!("{{project: {project}, rules: [{{alert: Moved, expr: vector(1)}}]}}");
        self.run(&format!(
            "echo '{{kind: rule-group, name: {project}, spec: {spec}}}' | watchkeep apply -f -"
        ));
        self.posted(&self.old, project).await;
    }

    async fn discovery_adds_at_once_and_holds_removals(&self) {
        fs::copy(self.dir.join("www/after.json"), self.dir.join("www/list.json")).unwrap();
        self.returns(r#"count(up{job="replicas"}) == 4"#).await;
        assert_eq!(self.addresses("replicas").len(), 4);
        self.run("watchkeep source pull replicas --let-pass");
        eventually("the old addresses to go", TIMEOUT, || async {
            let addresses = self.addresses("replicas");
            if addresses == ["192.0.2.63:9201", "192.0.2.64:9201"] {
                Ok(())
            } else {
                Err(addresses.join(" "))
            }
        })
        .await;
    }

    async fn a_second_import_removes_what_is_gone(&self) {
        self.import("12", "in", "");
        self.import("12", "in2", "--yes");
        assert_eq!(self.addresses("kiosks"), ["192.0.2.92:9201"]);
        let other =
            format!("watchkeep import {}/in --project team-12", self.folder("08").display());
        let plan = self.run(&other);
        assert!(
            plan.contains("left from an earlier import") && plan.contains("scrape-job/kiosks"),
            "{plan}"
        );
        let unconfirmed = self.node.run(&self.programs, &format!("{other} --prune"));
        assert!(
            !unconfirmed.status.success() && self.addresses("kiosks").len() == 1,
            "{unconfirmed:?}"
        );
        self.run(&format!("{other} --prune --yes"));
        assert_eq!(self.addresses("kiosks"), [""; 0]);
        self.returns(r#"up{job="queue",project="team-12"}"#).await;
    }

    async fn a_maintenance_covers_a_job_with_another_name(&self) {
        let rule = "{project: team-23, rules: [{alert: PageDown, expr: probe_success == 0}]}";
        self.run(&format!(
            "echo '{{kind: rule-group, name: pages, spec: {rule}}}' | watchkeep apply -f -
             watchkeep maintenance start https://www.shop.example/ --project team-23 --for 10m"
        ));
        eventually("the alert to be silenced", TIMEOUT, || async {
            let alerts = self.run("watchkeep alert list --project team-23");
            if alerts.lines().any(|it| it.contains("PageDown") && it.contains("silenced")) {
                Ok(())
            } else {
                Err(alerts)
            }
        })
        .await;
    }

    fn addresses(&self, job: &str) -> Vec<String> {
        let targets = self.node.json(&self.programs, "get target").unwrap();
        let targets = targets.get("items").unwrap_or(&targets).as_array().unwrap().iter();
        let addresses = targets
            .filter(|it| it["spec"]["job"] == job)
            .flat_map(|it| it["spec"]["targets"].as_array().unwrap());
        addresses
            .filter_map(Value::as_str)
            .map(str::to_owned)
            .collect::<BTreeSet<_>>()
            .into_iter()
            .collect()
    }
}
