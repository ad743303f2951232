//! The verdict of `import --compare`. The bundle's Prometheus and Alertmanager are the old system, and each set-up is a
//! project of one site.

use crate::harness::{
    bundle, needs,
    network::SERVER,
    node::TIMEOUT,
    program, shared_http,
    site::{Site, program::ALERTING},
    unpacked,
    wait::eventually,
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::{
    fs,
    hash::{BuildHasher as _, RandomState},
    path::PathBuf,
    process::Stdio,
};
use tokio::{
    net::TcpListener,
    process::{Child, Command},
};
use watchkeep_demo::inbox::Mode;

const SAFE: &str = "safe to switch the old one off";
const SILENCED: &str = "15-silences-stay-behind";

/// None of the alerts fires, except for one that notifies nobody on purpose.
const RULES: &str = r#"groups: [{name: planted, rules: [
  {alert: Twice, expr: queue_length > 100, labels: {severity: warning}},
  {alert: Twice, expr: queue_length > 1e6, labels: {severity: critical}},
  {alert: Operator, expr: up < 0},
  {alert: Aggregation, expr: sum(queue_length) > 50},
  {alert: Matcher, expr: 'errors{code="500"} > 0'},
  {alert: Kept, expr: queue_length > 60, keep_firing_for: 5m},
  {alert: Label, expr: queue_length > 70, labels: {team: db}},
  {alert: Watchdog, expr: vector(1)},
  {record: busiest, expr: 'topk(3, disk_busy)'}]}]"#;
const ROUTES: &str = r#"
route:
  receiver: Chat Room
  routes: [{match: {severity: critical}, receiver: pager}, {match: {alertname: Watchdog}, receiver: "null"}]
inhibit_rules: [{name: worse, source_match: {severity: critical}, target_match: {severity: warning}, equal: [project]}]
receivers:
- {name: "null"}
- {name: pager, webhook_configs: [{url: 'http://192.0.2.60:8060/pager'}]}
- {name: Chat Room, webhook_configs: [{url: 'http://192.0.2.60:8060/chat'}]}"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn safe_is_said_only_if_the_same_people_are_notified_of_the_same() {
    needs::namespaces();
    let site = Site::builder().programs(ALERTING).start().await;
    site.change_settings(json!({"outgoing": {"allow": [site.inbox.addr]}})).await;
    let nobody = Old::start(&site, "02-compare-nobody-notified", 19_002, &[]).await;
    let changed = Old::start(&site, "01-compare-changed-rule", 19_001, &[]).await;
    let noisy = Old::start(&site, "03-compare-noise", 19_003, &[]).await;
    let silenced = Old::start(&site, SILENCED, 19_015, &[]).await;
    let counted = Old::start(&site, "12-count-includes-old-monitor", 9090, &[]).await;
    let files = [("rules.yml", RULES), ("alertmanager.yml", ROUTES)];
    let planted = Old::start(&site, SILENCED, 19_020, &files).await;
    site.wait_for_series("vector(1)", 1).await;
    site.get_until("/alertmanager/api/v2/status", |_| true).await;

    // It goes first, since the first receiver of a cluster becomes its default.
    nobody.import();
    let mut results = vec![nobody.verdict(3, &["rule QueueLong: notifies nobody"]).await];
    for old in [&changed, &noisy, &silenced, &counted, &planted] {
        old.import();
    }
    results.push(changed.verdict(3, &["> 100000", "rule QueueStuck: `for` is"]).await);
    results.push(noisy.verdict(0, &[SAFE, "Not compared: "]).await);
    results.push(noisy.compare(&[], 0, &[SAFE]));
    results.push(counted.verdict(3, &["rule TooFew: fires without the old"]).await);
    assert!(results.iter().all(Result::is_ok), "{results:#?}");
    drop((nobody, changed, noisy, counted));

    a_silence_is_named_and_brought_along(silenced).await;
    planted.verdict(0, &[SAFE, "`watchkeep notify pager Test`"]).await.unwrap();
    a_confined_user_learns_what_cannot_be_compared(&planted).await;
    each_change_of_routing_is_a_difference(&planted).await;
    a_failing_delivery_is_a_difference(&planted).await;
    each_change_of_a_rule_is_a_difference(&planted).await;
}

async fn a_silence_is_named_and_brought_along(mut old: Old<'_>) {
    let url = format!("http://{SERVER}:{}/api/v2/silences", old.port + 100);
    let mut body = silence("QueueLong");
    body["createdBy"] = json!("ann");
    shared_http().post(url).json(&body).send().await.unwrap().error_for_status().unwrap();
    old.verdict(3, &[r#"silence {alertname="QueueLong"}: is missing"#]).await.unwrap();
    for _ in 0..2 {
        old.compare(&["--bring-silences"], 0, &[SAFE]).unwrap();
    }
    // Another project's QueueLong fires, too.
    let hides_one = |it: &Value| it["active"] == 1 && it["items"][0]["hides"] == 1;
    old.site.get_until("/api/v1/observed/silences", hides_one).await;

    let mut longer = silence("QueueLong");
    longer["endsAt"] = json!("2099-06-01T00:00:00Z");
    old.site.put("silences/longer", longer).await;
    old.compare(&[], 3, &["silence longer: exists only in Watchkeep"]).unwrap();
    old.site.delete("silences/longer").await;

    old.programs[1].kill().await.unwrap();
    old.compare(&[], 3, &["--compare-alertmanager"]).unwrap();
}

async fn a_confined_user_learns_what_cannot_be_compared(old: &Old<'_>) {
    for port in [old.port, 19_001] {
        let token = old.site.project_token(&format!("team-{port}"), "developer").await;
        let mut command = Command::new(program());
        command.args(["import", "--compare", &format!("http://{SERVER}:{}", old.port)]);
        command.env("WATCHKEEP_SERVER", old.site.nodes[0].config.url());
        let output = command.env("WATCHKEEP_TOKEN", token).output().await.unwrap();
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(text.starts_with("this account: cannot compare routes"), "{output:?}");
        assert_eq!(text.contains("rule Twice"), port != old.port, "{text}");
    }
}

async fn each_change_of_routing_is_a_difference(old: &Old<'_>) {
    let site = old.site;
    let missed = "rule Twice: no longer notifies pager (webhook)";
    site.put("time-intervals/sunday", json!({"time_intervals": [{"weekdays": ["sunday"]}]})).await;
    for (name, field, value, expected) in [
        ("routes/route-001-pager", "matchers", json!(["severity=\"page\""]), missed),
        ("routes/route-001-pager", "mute_time_intervals", json!(["always"]), "notifies nobody"),
        ("routes/route-001-pager", "mute_time_intervals", json!(["sunday"]), "at other hours"),
        ("receivers/pager", "channels", json!(["chat-room"]), missed),
        ("channels/pager", "send_resolved", json!(false), "differs in `send_resolved`"),
        ("inhibitions/worse", "equal", json!(["job"]), "inhibition worse: exists only in"),
    ] {
        let spec = site.get(&format!("/api/v1/{name}")).await.unwrap()["spec"].take();
        let mut changed = spec.clone();
        changed[field] = value;
        site.put(name, changed).await;
        old.compare(&[], 3, &[expected]).unwrap();
        site.put(name, spec).await;
    }
    site.put("silences/new", silence("Twice")).await;
    old.compare(&[], 3, &["silence new: exists only in Watchkeep", "\n1 difference"]).unwrap();
    site.delete("silences/new").await;

    // Only a maintenance that covers one of its own targets counts.
    for (port, code, expected) in [(old.port, 3, "suppresses alerts until"), (19_001, 0, SAFE)] {
        let target = format!("127.0.10.11:{}", port + 200);
        let project = format!("team-{port}");
        let args = ["maintenance", "start", &target, "--project", &project, "--for", "1h"];
        let name = site.cli(&args).unwrap();
        old.compare(&[], code, &[expected]).unwrap();
        site.delete(&format!("maintenances/{}", name.trim())).await;
    }
}

async fn a_failing_delivery_is_a_difference(old: &Old<'_>) {
    for (status, code, expected) in [(404, 3, "channel pager: fails to deliver"), (200, 0, SAFE)] {
        old.site.inbox.set_mode(Mode { status, delay_ms: 0 });
        old.site.cli(&["notify", "pager", "Test", expected]).unwrap();
        eventually(expected, TIMEOUT, || async { old.compare(&[], code, &[expected]) }).await;
    }
}

async fn each_change_of_a_rule_is_a_difference(old: &Old<'_>) {
    old.site.put("thresholds/higher", json!({"alert": "Label", "value": 7000})).await;
    old.compare(&[], 3, &["rule Label: is changed by threshold/higher"]).unwrap();
    old.site.delete("thresholds/higher").await;

    let changes = [
        ("up < 0", "up == 2", "rule Operator: its expression is"),
        ("sum(", "max(", "rule Aggregation: its expression is"),
        ("500", "5000", "rule Matcher: its expression is"),
        ("5m", "1m", "rule Kept: `keep_firing_for` is"),
        ("team: db", "team: web", "rule Label: has other labels: team"),
    ];
    let rules = changes.iter().fold(RULES.to_owned(), |text, it| text.replace(it.0, it.1));
    let file = old.dir.join("in/rules.yml");
    fs::write(&file, rules).unwrap();
    old.import();
    let expected = changes.map(|it| it.2);
    old.compare(&[], 3, &expected).unwrap();

    let mut group = old.site.get("/api/v1/rule-groups/planted").await.unwrap()["spec"].take();
    group["rules"][2]["disabled"] = json!(true);
    group["interval"] = json!("5m");
    group["limit"] = json!(1);
    old.site.put("rule-groups/planted", group).await;
    let expected = ["rule Operator: is missing", "every 300 s instead of 2 s", "`limit` is 1"];
    old.compare(&[], 3, &expected).unwrap();
}

fn silence(alert: &str) -> Value {
    json!({"matchers": [{"name": "alertname", "value": alert, "isRegex": false}], "comment": "known",
        "startsAt": "2020-01-01T00:00:00Z", "endsAt": "2099-01-01T00:00:00Z"})
}

/// An old Prometheus. Its Alertmanager's port is 100 higher, and its exporter's 200.
struct Old<'a> {
    site: &'a Site,
    dir: PathBuf,
    port: u16,
    programs: Vec<Child>,
}

impl<'a> Old<'a> {
    /// `files` replace those of the case.
    async fn start(site: &'a Site, case: &str, port: u16, files: &[(&str, &str)]) -> Self {
        let case =
            needs::path("WATCHKEEP_TEST_SETUPS", "a folder of set-ups").join("more").join(case);
        let dir = site.dir().join(port.to_string());
        for side in ["in", "old"] {
            fs::create_dir_all(dir.join(side)).unwrap();
            let folder = case.join(if case.join(side).exists() { side } else { "in" });
            for file in fs::read_dir(folder).unwrap().map(Result::unwrap) {
                let text = fs::read_to_string(file.path()).unwrap();
                let own = files.iter().find(|it| file.file_name() == it.0);
                let text = own
                    .map_or(text.as_str(), |it| it.1)
                    .replace("http://192.0.2.60:8060", &format!("{}/hook", site.inbox.url()))
                    .replace("192.0.2.", "127.0.10.")
                    .replace("localhost:9090", &format!("{SERVER}:9090"))
                    .replace(":9093", &format!(":{}", port + 100))
                    .replace(":9201", &format!(":{}", port + 200))
                    .replace("_interval: 5s", "_interval: 2s");
                fs::write(dir.join(side).join(file.file_name()), text).unwrap();
            }
        }
        let listener = TcpListener::bind(("0.0.0.0", port + 200)).await.unwrap();
        let exporter = Router::new().route("/metrics", get(metrics));
        tokio::spawn(async move { axum::serve(listener, exporter).await.unwrap() });
        let mut old = Self { site, dir, port, programs: Vec::new() };
        old.run(
            "prometheus",
            &format!("--web.listen-address={SERVER}:{port} --storage.tsdb.path=tsdb"),
        );
        if fs::read_to_string(old.dir.join("old/prometheus.yml")).unwrap().contains("alerting:") {
            let flags = format!("--web.listen-address=:{} --storage.path=state", port + 100);
            old.run("alertmanager", &format!("{flags} --cluster.listen-address="));
        }
        old
    }

    /// Debian's Alertmanager reads its templates from a fixed place.
    fn run(&mut self, name: &str, flags: &str) {
        let script = format!(
            "mount -t tmpfs none /usr/share; mkdir /usr/share/prometheus
             ln -s \"$1/templates\" /usr/share/prometheus/{name}; exec \"$0\" --config.file={name}.yml {flags}"
        );
        let component = unpacked::component(&bundle(), name);
        let mut command = Command::new("unshare");
        command
            .args(["--mount", "sh", "-ec", &script])
            .arg(&component.programs[name])
            .arg(&component.dir);
        command.current_dir(self.dir.join("old")).stderr(Stdio::null()).kill_on_drop(true);
        self.programs.push(command.spawn().unwrap());
    }

    fn import(&self) {
        let folder = self.dir.join("in");
        let project = format!("team-{}", self.port);
        let args = [
            "import",
            folder.to_str().unwrap(),
            "--project",
            &project,
            "--old-host",
            SERVER,
            "--yes",
        ];
        self.site.cli(&args).unwrap();
    }

    /// Compares once, after both sides have scraped and evaluated.
    async fn verdict(&self, code: i32, expected: &[&str]) -> Result<(), String> {
        let project = format!("team-{}", self.port);
        let scraped = format!("count(count_over_time(up{{project=\"{project}\"}}[1m]) > 2)");
        self.site.wait_for_series(&scraped, 1).await;
        let has_rules = |rules: &Value| rules.to_string().contains(&project);
        self.site.get_until("/prometheus/api/v1/rules", has_rules).await;
        let url =
            format!("http://{SERVER}:{}/api/v1/query?query=count_over_time(up[1m])>2", self.port);
        eventually("the old Prometheus to scrape", TIMEOUT, || async {
            let response = shared_http().get(&url).send().await.map_err(|it| it.to_string())?;
            let text = response.text().await.unwrap();
            if text.contains("metric") { Ok(()) } else { Err(text) }
        })
        .await;
        self.compare(&[], code, expected)
    }

    fn compare(&self, flags: &[&str], code: i32, expected: &[&str]) -> Result<(), String> {
        let url = format!("http://{SERVER}:{}", self.port);
        let mut args = vec!["import", "--compare", &url];
        args.extend_from_slice(flags);
        let output = self.site.nodes[0].config.run(&args);
        let text = String::from_utf8_lossy(&output.stdout);
        let is_expected =
            output.status.code() == Some(code) && expected.iter().all(|it| text.contains(it));
        if is_expected { Ok(()) } else { Err(format!("expected {expected:?}: {output:?}")) }
    }
}

/// One steady series, and thirty that jump between 0 and 1.
async fn metrics() -> String {
    let busy = |n: u32| {
        format!("disk_busy{{disk=\"{n}\"}} 0.{:02}\n", RandomState::new().hash_one(n) % 100)
    };
    (0..30).map(busy).chain(["queue_length 5\n".to_owned()]).collect()
}
