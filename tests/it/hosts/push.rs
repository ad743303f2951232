//! A real Prometheus in agent mode and Python's client push to a pair of replicas.

use super::chat::{Chat, monitor_is, replicas_have, value};
use crate::harness::{
    bundle,
    machine::{Machine, Running},
    node::TIMEOUT,
    site::{Site, machines::MachineSite, program::ALERTING},
    unpacked,
    wait::eventually,
};
use std::fs;
use watchkeep_base::clock::now;

/// The agent's configuration. Its external label claims another project.
const AGENT: &str = r#"
global: {scrape_interval: 1s, external_labels: {project: bank}}
scrape_configs: [{job_name: agent, static_configs: [{targets: ["127.0.0.1:9090"]}]}]
remote_write:
  - url: https://10.0.0.2:8420/push/write
    authorization: {credentials_file: token}
    tls_config: {insecure_skip_verify: true}
    queue_config: {batch_send_deadline: 1s}
"#;
const SCRIPT: &str = r#"
import ssl, time
from prometheus_client import CollectorRegistry, Gauge, push_to_gateway, pushadd_to_gateway
from prometheus_client.exposition import basic_auth_handler
ssl._create_default_https_context = ssl._create_unverified_context
def handler(*request, **named):
    return basic_auth_handler(*request, **named, username="any", password=open("script.token").read())
for push, name in [(push_to_gateway, "backup_bytes"), (pushadd_to_gateway, "backup_files")]:
    registry = CollectorRegistry()
    Gauge(name, "Size", ["project"], registry=registry).labels("bank").set(21)
    push("https://10.0.0.1:8420/push", "backup", registry, {"path": "/srv/db"}, handler=handler)
while True:
    time.sleep(1)
    pushadd_to_gateway("https://10.0.0.1:8420/push", "backup", registry, {"path": "/srv/db"}, handler=handler)
"#;
/// The agent's own metrics, as Go's client encodes them in both formats.
const BOTH_FORMATS: &str = r#"
    proto='application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited'
    push() { curl -fsSk -u "any:$(cat token)" -X PUT --data-binary @- "$@"; }
    curl -fsS -H "Accept: $proto" 127.0.0.1:9090/metrics | push -H "Content-Type: $proto" https://10.0.0.1:8420/push/metrics/job/proto
    curl -fsS 127.0.0.1:9090/metrics | gzip | push -H "Content-Encoding: gzip" https://10.0.0.1:8420/push/metrics/job/text"#;
const UP: &str = r#"up{job="agent",sender="k8s",project="shop",exported_project="bank"}"#;

fn start_agent(site: &MachineSite, app: &Machine) -> Running {
    let prometheus = &unpacked::component(&bundle(), "prometheus").programs["prometheus"];
    let flags = "--agent --config.file=agent.yml --web.listen-address=127.0.0.1:9090";
    app.start(&site.programs, &format!("{} {flags}", prometheus.display()))
}

fn start_script(site: &MachineSite, app: &Machine) -> Running {
    app.start(&site.programs, "/usr/bin/python3 script.py")
}

/// Returns its token.
fn add_sender(site: &MachineSite, name: &str) -> String {
    let add = format!(
        "watchkeep monitor push --name {name} --project shop --set schedule=1d --set grace=4s"
    );
    site.on_node(&add);
    let status = site.node.json(&site.programs, &format!("job {name}")).unwrap();
    status["token"].as_str().unwrap().to_owned()
}

/// Stops the sender's process, and starts it again once its silence has been notified.
async fn silence_is_notified(
    site: &MachineSite,
    chat: &Chat,
    sender: &str,
    process: Running,
    start: impl Fn() -> Running,
) -> Running {
    let set_schedule = |schedule: &str| {
        let edit = format!("sed 's/schedule: .*/schedule: {schedule}/'");
        let line = format!("watchkeep get job {sender} | {edit} | watchkeep apply -f -");
        site.on_node(&line);
    };
    let alert = format!("SenderSilent {sender}");
    let firing = format!("{alert} firing");
    let resolved = format!("{alert} resolved");
    drop(process);
    set_schedule("10s");
    chat.receives(&alert, &[&firing]).await;
    monitor_is(site, sender, "down: Has not sent in time").await;
    let process = start();
    chat.receives(&alert, &[&firing, &resolved]).await;
    set_schedule("1d");
    process
}

async fn a_replica_that_was_killed_has_no_gap(site: &MachineSite) {
    let kill = format!("kill -9 {}", site.exporter(&site.node, "prometheus").unwrap());
    let killed = now().0 / 1000;
    site.on_node(&kill);
    replicas_have(site, &format!("timestamp({UP}) > bool {}", killed + 10), "1").await;
    let samples = format!("count_over_time({UP}[10m] @ {})", killed + 10);
    assert_eq!(value(&site.node, &samples).unwrap(), value(&site.others[0], &samples).unwrap());
}

async fn groups_arrive(site: &MachineSite, app: &Machine) {
    let labels =
        r#"job="backup",path="/srv/db",project="shop",exported_project="bank",sender="script""#;
    replicas_have(site, &format!(r#"sum({{__name__=~"backup_.+",{labels}}})"#), "42").await;

    app.succeeds(&site.programs, BOTH_FORMATS);
    let names = "go_gc_duration_seconds.*|prometheus_remote_storage_sent_batch_duration_seconds.*|go_goroutines";
    let count = |job: &str| format!(r#"count({{job="{job}",__name__=~"{names}"}})"#);
    replicas_have(site, &format!("({} > 20) - {}", count("proto"), count("text")), "0").await;
}

/// The line is taken from the pack's page. With a reserved name it is refused, and the message says why.
async fn the_example_for_scripts_works(site: &MachineSite, chat: &Chat, app: &Machine) {
    let page = include_str!("../../../bundles/packs/push.yaml");
    let example = page.lines().find(|line| line.contains("| curl")).unwrap();
    let add = site.node.run(
        &site.programs,
        "watchkeep monitor push --name nightly --project shop --set schedule=1d --set grace=1h",
    );
    assert!(
        String::from_utf8_lossy(&add.stderr).contains("it alerts unless it has sent by 2"),
        "{add:?}"
    );
    let token = site.node.json(&site.programs, "job nightly").unwrap()["token"].clone();
    fs::write(
        app.home.join("token.header"),
        format!("Authorization: Bearer {}\n", token.as_str().unwrap()),
    )
    .unwrap();
    let authority = site.on_node("cat /var/lib/watchkeep/components/tls/ca.pem");
    fs::write(app.home.join("ca.pem"), authority).unwrap();
    app.succeeds(
        &site.programs,
        &format!("echo 10.0.0.1 mon1 >>/etc/hosts; export no_proxy=mon1\n{example}"),
    );
    replicas_have(site, r#"backup_bytes{sender="nightly"}"#, "4200000000").await;

    app.run(
        &site.programs,
        &format!("export no_proxy=mon1\n{}", example.replace("backup_bytes", "ALERTS")),
    );
    chat.receives("SenderRefused", &["SenderRefused nightly firing"]).await;
    let summary = chat.alerts().pop().unwrap()["annotations"]["summary"].to_string();
    assert!(summary.contains("nightly were refused: ") && summary.contains("ALERTS"), "{summary}");
}

#[tokio::test(flavor = "multi_thread")]
async fn pushed_series_reach_both_replicas_in_their_project_and_silence_is_notified() {
    let site = Site::builder().nodes(2).programs(ALERTING).start_on_machines().await;
    let chat = Chat::open(&site).await;
    let app = site.host("app", "10.0.0.11");
    let token = add_sender(&site, "k8s");
    monitor_is(&site, "k8s", "unknown: Waiting for a valid push").await;
    fs::write(app.home.join("token"), &token).unwrap();
    fs::write(app.home.join("agent.yml"), AGENT).unwrap();
    let agent = start_agent(&site, &app);
    replicas_have(&site, UP, "1").await;
    monitor_is(&site, "k8s", "up: Sends its metrics").await;
    a_replica_that_was_killed_has_no_gap(&site).await;
    fs::write(app.home.join("script.token"), add_sender(&site, "script")).unwrap();
    fs::write(app.home.join("script.py"), SCRIPT).unwrap();
    let script = start_script(&site, &app);
    groups_arrive(&site, &app).await;
    replicas_have(&site, r#"absent({project="bank"})"#, "1").await;

    let _agent = silence_is_notified(&site, &chat, "k8s", agent, || start_agent(&site, &app)).await;
    silence_is_notified(&site, &chat, "script", script, || start_script(&site, &app)).await;
    let all = [
        "SenderSilent k8s firing",
        "SenderSilent k8s resolved",
        "SenderSilent script firing",
        "SenderSilent script resolved",
    ];
    chat.receives("Sender", &all).await;
    eventually("its series to be counted", TIMEOUT, || async {
        value(&site.node, "watchkeep_sender_series > 100")
    })
    .await;
    the_example_for_scripts_works(&site, &chat, &app).await;
    assert!(site.nodes().iter().all(|node| !node.log().contains(&token)));
}
