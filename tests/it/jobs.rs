//! Jobs report to a real node, and each fault is one firing and one resolved message.

use crate::harness::{
    network::{FIRST_NODE, SERVER},
    node::{NodeConfig, TIMEOUT},
    program, shared_http,
    site::{Site, program::ALERTING},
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

async fn cli(site: &Site, line: &str, command: &[&str]) -> Output {
    let mut cli = Command::new(program());
    cli.arg("--data-dir")
        .arg(site.nodes[0].config.data())
        .args(line.split(' '))
        .args(command)
        .output()
        .await
        .unwrap()
}

async fn status(site: &Site, job: &str) -> Value {
    serde_json::from_slice(&cli(site, &format!("job {job} --output json"), &[]).await.stdout)
        .unwrap()
}

async fn monitor_is(site: &Site, job: &str, state: &str, reason: &str) {
    eventually(reason, TIMEOUT, || async {
        let (_, monitor) =
            site.call("GET", &format!("/api/v1/monitors/job:{job}"), Value::Null).await?;
        let is_match = monitor["type"] == "job"
            && monitor["state"] == state
            && monitor["reason"].as_str().is_some_and(|it| it.starts_with(reason));
        if is_match { Ok(()) } else { Err(monitor.to_string()) }
    })
    .await;
}

/// Waits until the messages about jobs are exactly these, in any order.
async fn messages_are(site: &Site, expected: &[&str]) {
    eventually("the messages", TIMEOUT, || async {
        let alerts = site.notified_alerts();
        let line = |it: &Value| {
            let parts = [&it["labels"]["alertname"], &it["labels"]["instance"], &it["status"]];
            parts.map(|part| part.as_str().unwrap_or_default()).join(" ")
        };
        let mut lines: Vec<String> =
            alerts.iter().map(line).filter(|it| it.starts_with("Job")).collect();
        lines.sort();
        if lines == expected { Ok(()) } else { Err(format!("{lines:?}")) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_job_that_fails_or_never_reports_alerts_and_a_restart_hides_neither() {
    let mut site = Site::builder().programs(ALERTING).intervals(1, 1).start().await;
    site.add_receiver("ops").await;
    for (name, spec) in [
        ("projects/shop", json!({})),
        ("policies/shop", json!({"projects": ["shop"], "receiver": "ops"})),
        ("jobs/silent", json!({"project": "shop", "schedule": "1s", "grace": "1s"})),
    ] {
        site.put(name, spec).await;
    }
    assert!(cli(&site, "monitor job --name backup --project shop", &[]).await.status.success());
    monitor_is(&site, "backup", "unknown", "Waiting for a report").await;

    let failed =
        cli(&site, "run --job backup -- sh -c", &["echo copying; echo no space >&2; exit 3"]).await;
    assert_eq!(
        (failed.status.code(), &*failed.stdout, &*failed.stderr),
        (Some(3), &b"copying\n"[..], &b"no space\n"[..])
    );
    let shown = String::from_utf8(cli(&site, "job backup", &[]).await.stdout).unwrap();
    assert!(shown.contains("exit code 3") && shown.contains("  | no space"), "{shown}");
    monitor_is(&site, "backup", "down", "Failed with exit code 3: ").await;
    monitor_is(&site, "silent", "down", "Has not reported in time").await;
    messages_are(&site, &["JobFailed backup firing", "JobLate silent firing"]).await;

    let address = status(&site, "backup").await["address"].as_str().unwrap().to_owned();
    let file = site.dir().join("address");
    fs::write(&file, format!("{}\r\n{address}\r\n", address.replace(FIRST_NODE, SERVER))).unwrap();
    let by_file = format!("run --address-file {} -- true", file.display());
    assert_eq!(cli(&site, &by_file, &[]).await.stderr, b"");
    // The child writes only when `run` has gone.
    let background = "(while kill -0 $PPID 2>/dev/null; do sleep 0.1; done; echo late) &";
    let mut run = Command::new(program());
    run.args(["run", "--address-file"]).arg(&file).args(["--", "sh", "-c", background]);
    let mut run = run.stdout(Stdio::piped()).spawn().unwrap();
    let mut stdout = run.stdout.take().unwrap();
    let mut late = String::new();
    assert!(run.wait().await.unwrap().success());
    stdout.read_to_string(&mut late).await.unwrap();
    assert_eq!(late, "late\n");
    site.put("jobs/silent", json!({"project": "shop", "schedule": "1d"})).await;
    monitor_is(&site, "backup", "up", "The last run succeeded").await;
    let all = [
        "JobFailed backup firing",
        "JobFailed backup resolved",
        "JobLate silent firing",
        "JobLate silent resolved",
    ];
    messages_are(&site, &all).await;

    // The node is down when one job is due and another fails.
    site.put("jobs/often", json!({"project": "shop", "schedule": "10s", "grace": "20s"})).await;
    assert_eq!(cli(&site, "run --job often -- true", &[]).await.stderr, b"");
    let config = site.nodes.remove(0).stop();
    let mut failing = Command::new(program())
        .args(["run", "--job", "backup", "--data-dir"])
        .arg(config.data())
        .args(["--", "sh", "-c", "echo; exit 4"])
        .stdout(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .unwrap();
    failing.stdout.as_mut().unwrap().read_u8().await.unwrap();
    site.nodes.push(config.start());
    assert_eq!(failing.wait().await.unwrap().code(), Some(4));
    assert_eq!(status(&site, "backup").await["last"]["exit_code"], 4);
    let lost = "Its report may have been lost while the cluster was down";
    monitor_is(&site, "often", "unknown", lost).await;
    monitor_is(&site, "often", "down", "Has not reported in time").await;

    site.put("jobs/hung", json!({"project": "shop", "schedule": "1d", "grace": "1s"})).await;
    let address = status(&site, "hung").await["address"].as_str().unwrap().to_owned();
    let start = format!("{}/start", &address[address.find("/ping/").unwrap()..]);
    shared_http().post(site.nodes[0].config.url() + &start).send().await.unwrap();
    let reason = "not reported in time: a run has started, and not ended";
    monitor_is(&site, "hung", "down", &format!("Has {reason}")).await;
    eventually("the message about the run that hangs", TIMEOUT, || async {
        let messages = format!("{:?}", site.inbox.messages(0));
        if messages.contains(&format!("Job hung has {reason}")) { Ok(()) } else { Err(messages) }
    })
    .await;

    for command in ["false", "true"] {
        cli(&site, "run --job silent --", &[command]).await;
    }
    eventually("a failure to be notified although a success followed at once", TIMEOUT, || async {
        let is_match = |alert: &Value| {
            alert["labels"]["alertname"] == "JobFailed" && alert["labels"]["instance"] == "silent"
        };
        let alerts = site.notified_alerts();
        if alerts.iter().any(is_match) { Ok(()) } else { Err(format!("{alerts:?}")) }
    })
    .await;
    assert!(!site.nodes[0].config.log().contains(address.rsplit('/').next().unwrap()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_without_quorum_makes_no_job_late() {
    let mut site = Site::builder().nodes(3).start().await;
    let [_first, second, third] = site.take_nodes();
    let status = async |job: &str| site.get(&format!("/api/v1/jobs/{job}/status")).await;
    site.put("projects/shop", json!({})).await;
    site.put("jobs/silent", json!({"project": "shop", "schedule": "1s", "grace": "1s"})).await;
    eventually("a silent job to be late with a quorum", TIMEOUT, || async {
        let status = status("silent").await?;
        if status["late"] == true { Ok(()) } else { Err(status.to_string()) }
    })
    .await;

    site.put("jobs/often", json!({"project": "shop", "schedule": "5s", "grace": "20s"})).await;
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
