//! Broken tasks in a real node, as an operator sees them.

use crate::{conf::ConfFile, node, options::NodeOptions, stop_signal::StopSignal};
use serde_json::Value;
use std::time::Duration;
use tokio::time::{sleep, timeout};
use watchkeep_base::{http_client, shutdown::Shutdown};
use watchkeep_cli::up::UpArgs;
use watchkeep_task::{RoundResult, Runner, Task, TaskHealth, TaskSpec, async_trait};

enum BrokenTask {
    Fails,
    Hangs,
    Panics,
}

#[async_trait]
impl Task for BrokenTask {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {}

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        match self {
            Self::Fails => Err("the disk is full".into()),
            Self::Hangs => std::future::pending().await,
            Self::Panics => panic!("index out of bounds"),
        }
    }
}

/// The first response to `path` that `is_expected`.
async fn response(
    client: &reqwest::Client,
    path: &str,
    is_expected: impl Fn(u16, &str) -> bool,
) -> String {
    let mut last = String::new();
    let poll = async {
        loop {
            if let Ok(response) = client.get(format!("http://localhost{path}")).send().await {
                let status = response.status().as_u16();
                last = response.text().await.unwrap();
                if is_expected(status, &last) {
                    return;
                }
            }
            sleep(Duration::from_millis(100)).await;
        }
    };
    let result = timeout(Duration::from_secs(60), poll).await;
    assert!(result.is_ok(), "{path}: {last}");
    last
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tasks_that_fail_hang_or_panic_are_in_the_status_and_the_metrics() {
    let dir = tempfile::tempdir().unwrap();
    let [data, key] = ["data", "key"].map(|name| dir.path().join(name));
    let conf = format!("data_dir = {data:?}\nkey_file = {key:?}\nlisten = \"127.0.74.1\"\n");
    let options = NodeOptions::merge(UpArgs::default(), ConfFile::parse(&conf).unwrap()).unwrap();
    let socket = watchkeep_protocol::socket::path_for(&data, rustix::process::geteuid().as_raw());
    let client = http_client::local_builder().unix_socket(socket).build().unwrap();
    let health = TaskHealth::default();
    let stop = StopSignal::default();
    let node = Box::pin(node::run_with(options, stop.clone(), health.clone()));

    let operator = async {
        response(&client, "/-/ready", |status, _| status == 200).await;
        let runner = Runner::new(health, Shutdown::new());
        let spec = |name| TaskSpec::every_node(name).round_limit(Duration::from_millis(100));
        runner.spawn(spec("fails"), BrokenTask::Fails);
        runner.spawn(spec("hangs"), BrokenTask::Hangs);
        let faults = |text: &str| -> Vec<String> {
            let status: Value = serde_json::from_str(text).unwrap();
            let faults = status["faults"].as_array().into_iter().flatten();
            faults.filter(|it| it["code"] == "WK-3081").map(Value::to_string).collect()
        };
        response(&client, "/api/v1/status", |_, text| faults(text).len() == 2).await;
        assert_eq!(response(&client, "/-/ready", |_, _| true).await, "Watchkeep is ready.\n");

        runner.spawn(spec("panics").vital(), BrokenTask::Panics);
        let status = response(&client, "/api/v1/status", |_, text| faults(text).len() == 3).await;
        let metrics = response(&client, "/metrics", |_, _| true).await;
        for (task, message) in [
            ("fails", "keeps failing: the disk is full"),
            ("hangs", "hangs: a round has taken more than"),
            ("panics", "it panicked: index out of bounds"),
        ] {
            let is_it = |it: &String| it.contains(&format!("task/{task}")) && it.contains(message);
            assert!(faults(&status).iter().any(is_it), "{task}: {status}");
            assert!(
                metrics.contains(&format!("watchkeep_task_stuck{{task=\"{task}\"}} 1")),
                "{metrics}"
            );
        }
        let value = |series: &str| -> f64 {
            let line = metrics.lines().find_map(|line| line.strip_prefix(series));
            line.unwrap_or_else(|| panic!("{series}: {metrics}")).trim().parse().unwrap()
        };
        for series in [
            r#"watchkeep_task_failures_total{task="fails"}"#,
            r#"watchkeep_task_crashes_total{task="panics"}"#,
            r#"watchkeep_task_last_success_timestamp_seconds{task="reconciler"}"#,
            "watchkeep_http_request_duration_seconds_count",
            "watchkeep_raft_commit_duration_seconds_count",
        ] {
            assert!(value(series) >= 1.0, "{series}");
        }
        let ready = response(&client, "/-/ready", |status, _| status == 503).await;
        assert_eq!(ready, "the task panics is down\n");
        stop.stop();
    };
    tokio::join!(node, operator).0.unwrap();
}
