//! Jobs report to a real node, and each fault is one firing and one resolved message.

use crate::harness::{
    home,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    program,
    wait::{always, eventually},
};
use serde_json::{Value, json};
use std::{
    fs,
    process::{Output, Stdio},
    time::Duration,
};
use tokio::{io::AsyncReadExt as _, process::Command};
use watchkeep_base::clock::now;
use watchkeep_demo::inbox::Inbox;

const ADDRESS: &str = "127.0.83.1";

async fn cli(node: &Node, line: &str, command: &[&str]) -> Output {
    let mut cli = Command::new(program());
    cli.arg("--data-dir")
        .arg(node.config.data())
        .args(line.split(' '))
        .args(command)
        .output()
        .await
        .unwrap()
}

async fn status(node: &Node, job: &str) -> Value {
    serde_json::from_slice(&cli(node, &format!("job {job} --output json"), &[]).await.stdout)
        .unwrap()
}

async fn monitor_is(node: &Node, token: &str, job: &str, state: &str, reason: &str) {
    eventually(reason, TIMEOUT, || async {
        let (_, monitor) =
            node.call(token, "GET", &format!("/api/v1/monitors/job:{job}"), Value::Null).await?;
        let is_match = monitor["type"] == "job"
            && monitor["state"] == state
            && monitor["reason"].as_str().is_some_and(|it| it.starts_with(reason));
        if is_match { Ok(()) } else { Err(monitor.to_string()) }
    })
    .await;
}

/// Waits until the messages about jobs are exactly these, in any order.
async fn messages_are(inbox: &Inbox, expected: &[&str]) {
    eventually("the messages", TIMEOUT, || async {
        let messages = inbox.messages(0);
        let alerts =
            messages.iter().filter_map(|it| it.body["data"]["alerts"].as_array()).flatten();
        let line = |it: &Value| {
            let parts = [&it["labels"]["alertname"], &it["labels"]["instance"], &it["status"]];
            parts.map(|part| part.as_str().unwrap_or_default()).join(" ")
        };
        let mut lines: Vec<String> = alerts.map(line).filter(|it| it.starts_with("Job")).collect();
        lines.sort();
        if lines == expected { Ok(()) } else { Err(format!("{lines:?}")) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_job_that_fails_or_never_reports_alerts_and_a_restart_hides_neither() {
    let dir = home();
    let inbox = Inbox::start(format!("{ADDRESS}:0").parse().unwrap()).await.unwrap();
    let mut config = NodeConfig::new(&dir.path().join("n1"), ADDRESS);
    config.add_unpacked_programs();
    let node = config.start();
    let token = admin_token(&[&node]).await;
    let settings = json!({"outgoing": {"allow": [inbox.addr.to_string()]},
        "prometheus": {"scrape_interval": "1s", "scrape_timeout": "1s", "evaluation_interval": "1s"},
        "alertmanager": {"group_wait": "1s", "group_interval": "7s"}});
    for (name, spec) in [
        ("settings/default", settings),
        ("projects/shop", json!({})),
        ("channels/hook", json!({"type": "webhook", "url": format!("{}/hook/ops", inbox.url())})),
        ("receivers/ops", json!({"channels": ["hook"]})),
        ("policies/shop", json!({"projects": ["shop"], "receiver": "ops"})),
        ("jobs/silent", json!({"project": "shop", "schedule": "1s", "grace": "1s"})),
    ] {
        node.put(&token, name, spec).await;
    }
    assert!(cli(&node, "monitor job --name backup --project shop", &[]).await.status.success());
    monitor_is(&node, &token, "backup", "unknown", "Has not reported yet").await;

    let failed =
        cli(&node, "run --job backup -- sh -c", &["echo copying; echo no space >&2; exit 3"]).await;
    assert_eq!(
        (failed.status.code(), &*failed.stdout, &*failed.stderr),
        (Some(3), &b"copying\n"[..], &b"no space\n"[..])
    );
    let shown = String::from_utf8(cli(&node, "job backup", &[]).await.stdout).unwrap();
    assert!(shown.contains("exit code 3") && shown.contains("  | no space"), "{shown}");
    monitor_is(&node, &token, "backup", "down", "Failed with exit code 3: ").await;
    monitor_is(&node, &token, "silent", "down", "Has not reported in time").await;
    messages_are(&inbox, &["JobFailed backup firing", "JobLate silent firing"]).await;

    let address = status(&node, "backup").await["address"].as_str().unwrap().to_owned();
    let file = dir.path().join("address");
    fs::write(&file, format!("{}\r\n{address}\r\n", address.replace(ADDRESS, "127.0.83.2")))
        .unwrap();
    let by_file = format!("run --address-file {} -- true", file.display());
    assert_eq!(cli(&node, &by_file, &[]).await.stderr, b"");
    // The child writes only when `run` has gone.
    let background = "(while kill -0 $PPID 2>/dev/null; do sleep 0.1; done; echo late) &";
    let mut run = Command::new(program());
    run.args(["run", "--address-file"]).arg(&file).args(["--", "sh", "-c", background]);
    let mut run = run.stdout(Stdio::piped()).spawn().unwrap();
    let (mut stdout, mut late) = (run.stdout.take().unwrap(), String::new());
    assert!(run.wait().await.unwrap().success());
    stdout.read_to_string(&mut late).await.unwrap();
    assert_eq!(late, "late\n");
    node.put(&token, "jobs/silent", json!({"project": "shop", "schedule": "1d"})).await;
    monitor_is(&node, &token, "backup", "up", "The last run succeeded").await;
    let all = [
        "JobFailed backup firing",
        "JobFailed backup resolved",
        "JobLate silent firing",
        "JobLate silent resolved",
    ];
    messages_are(&inbox, &all).await;

    // The node is down when one job is due and another fails.
    node.put(&token, "jobs/often", json!({"project": "shop", "schedule": "10s", "grace": "20s"}))
        .await;
    assert_eq!(cli(&node, "run --job often -- true", &[]).await.stderr, b"");
    let config = node.stop();
    let mut failing = Command::new(program())
        .args(["run", "--job", "backup", "--data-dir"])
        .arg(config.data())
        .args(["--", "sh", "-c", "echo; exit 4"])
        .stdout(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .unwrap();
    failing.stdout.as_mut().unwrap().read_u8().await.unwrap();
    let node = config.start();
    assert_eq!(failing.wait().await.unwrap().code(), Some(4));
    assert_eq!(status(&node, "backup").await["last"]["exit_code"], 4);
    let lost = "Its report may have been lost while the cluster was down";
    monitor_is(&node, &token, "often", "unknown", lost).await;
    monitor_is(&node, &token, "often", "down", "Has not reported in time").await;

    node.put(&token, "jobs/hung", json!({"project": "shop", "schedule": "1d", "grace": "1s"}))
        .await;
    let address = status(&node, "hung").await["address"].as_str().unwrap().to_owned();
    let start = format!("{}/start", &address[address.find("/ping/").unwrap()..]);
    crate::harness::http().build().unwrap().post(node.config.url() + &start).send().await.unwrap();
    let reason = "not reported in time: a run has started, and not ended";
    monitor_is(&node, &token, "hung", "down", &format!("Has {reason}")).await;
    eventually("the message about the run that hangs", TIMEOUT, || async {
        let messages = format!("{:?}", inbox.messages(0));
        if messages.contains(&format!("Job hung has {reason}")) { Ok(()) } else { Err(messages) }
    })
    .await;

    for command in ["false", "true"] {
        cli(&node, "run --job silent --", &[command]).await;
    }
    eventually("a failure to be notified although a success followed at once", TIMEOUT, || async {
        let is_match = |alert: &Value| {
            alert["labels"]["alertname"] == "JobFailed" && alert["labels"]["instance"] == "silent"
        };
        let messages = inbox.messages(0);
        let mut alerts =
            messages.iter().filter_map(|it| it.body["data"]["alerts"].as_array()).flatten();
        if alerts.any(is_match) { Ok(()) } else { Err(format!("{messages:?}")) }
    })
    .await;
    assert!(!node.config.log().contains(address.rsplit('/').next().unwrap()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_without_quorum_makes_no_job_late() {
    let dir = home();
    let [first, second, third] = NodeConfig::three(dir.path(), "127.0.84").map(NodeConfig::start);
    let token = admin_token(&[&first, &second, &third]).await;
    let status = async |job: &str| {
        let path = format!("/api/v1/jobs/{job}/status");
        let (code, status) = first.call(&token, "GET", &path, Value::Null).await?;
        if code == 200 { Ok(status) } else { Err(status.to_string()) }
    };
    first.put(&token, "projects/shop", json!({})).await;
    first
        .put(&token, "jobs/silent", json!({"project": "shop", "schedule": "1s", "grace": "1s"}))
        .await;
    eventually("a silent job to be late with a quorum", TIMEOUT, || async {
        let status = status("silent").await?;
        if status["late"] == true { Ok(()) } else { Err(status.to_string()) }
    })
    .await;

    first
        .put(&token, "jobs/often", json!({"project": "shop", "schedule": "5s", "grace": "20s"}))
        .await;
    let due = eventually("the new job", TIMEOUT, || status("often")).await["due"].clone();
    let stopped = [second.stop(), third.stop()];
    // Its schedule and grace time, and one tick of the jobs' clock.
    always("the job to be on time without a quorum", Duration::from_secs(35), || async {
        let status = status("often").await?;
        if status["late"] == false { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
    let _nodes = stopped.map(NodeConfig::start);
    eventually("its deadline to be extended", TIMEOUT, || async {
        let status = status("often").await?;
        assert_eq!(
            (&status["late"], &status["due"]),
            (&json!(false), &due),
            "{status} at {}",
            now()
        );
        if status["report_may_be_lost"] == true { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
}
