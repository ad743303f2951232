//! A machine that is off must not flood the logs of the others.

use crate::harness::{
    node::{Node, TIMEOUT},
    site::Site,
    wait::eventually,
};
use rustix::process::{Signal, kill_process};
use serde_json::Value;
use std::time::Duration;

/// Whether a line names a node by its numeric id.
fn has_id(line: &str) -> bool {
    line.split(|c: char| !c.is_ascii_digit()).any(|digits| digits.len() >= 16)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dead_machine_is_logged_once() {
    let mut site = Site::builder().nodes(3).start().await;
    let [one, two, mut dead] = site.take_nodes();
    let silent = async |by: &Node| {
        let (_, status) = by.call(&site.token, "GET", "/api/v1/status", Value::Null).await?;
        let nodes = status["nodes"].as_array().ok_or_else(|| status.to_string())?;
        let of = |state: &str| nodes.iter().filter(|node| node["state"] == state).count();
        Ok::<_, String>((nodes.len(), of("silent")))
    };
    eventually("three nodes that hear of each other", TIMEOUT, || async {
        match silent(&one).await? {
            (3, 0) => Ok(()),
            other => Err(format!("{other:?}")),
        }
    })
    .await;
    let before = [&one, &two].map(|node| node.config.log().len());
    kill_process(dead.pid(), Signal::KILL).unwrap();
    dead.ended().await;
    eventually("its silence to be noticed", TIMEOUT, || async {
        match silent(&one).await? {
            (3, 1) => Ok(()),
            other => Err(format!("{other:?}")),
        }
    })
    .await;
    // With a heartbeat every 250 ms, one line for each failure would make forty in this time.
    tokio::time::sleep(Duration::from_secs(10)).await;
    for (node, before) in [&one, &two].into_iter().zip(before) {
        let log = node.config.log_since(before);
        let lines: Vec<&str> = log.lines().collect();
        assert!(lines.len() <= 12, "{} lines of one machine:\n{log}", lines.len());
        assert!(!lines.iter().any(|line| has_id(line)), "a name, not a number:\n{log}");
        let named = lines.iter().filter(|line| line.contains("127.0.10.3 does not answer"));
        assert_eq!(named.count(), 1, "{log}");
    }
}
