//! Faults of a whole node: its operator gets a clear message, and the other nodes keep working.

mod self_watch;

use crate::harness::{
    component::broken_exporter,
    disk::SmallDisk,
    home, needs,
    network::FIRST_NODE,
    node::{Node, NodeConfig, TIMEOUT, admin_token, formation_token},
    program,
    site::{Site, program::ALL_PROGRAMS},
    wait::{always, eventually},
};
use serde_json::{Value, json};
use std::{collections::BTreeSet, fs, process::ExitStatus, time::Duration};

/// The reason that `/-/ready` gives for a node that is not ready.
async fn not_ready_reason(node: &Node) -> Result<String, String> {
    let (status, text) = node.call("", "GET", "/-/ready", Value::Null).await?;
    let text = text.as_str().unwrap_or_default().to_owned();
    if status == 503 { Ok(text) } else { Err(format!("{status} {text}")) }
}

async fn is_ready(node: &Node) -> Result<(), String> {
    match not_ready_reason(node).await {
        Ok(text) => Err(text),
        Err(text) if text.starts_with("200 ") => Ok(()),
        Err(text) => Err(text),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_disk_stops_one_node_with_a_clear_message_and_it_catches_up_once_there_is_room() {
    let dir = home();
    let [one, two, mut three] = NodeConfig::three(dir.path());
    let Some(disk) = SmallDisk::mount(&three.data(), 24) else {
        needs::skip("permission to mount a tmpfs in a namespace");
    };
    three.command = disk.command(program());
    let one = one.start();
    let two = two.start();
    let three = three.start();
    let token = admin_token(&[&one, &two, &three]).await;
    let mut written = BTreeSet::new();
    write(&one, &token, &mut written, 5).await;

    disk.fill();
    let mut three = three;
    let url = three.config.url();
    let (ended, alerts) = tokio::join!(
        write_until_exit(&mut three, &one, &token, &mut written),
        post_alerts_until_gone(&url, &token)
    );
    assert!(!ended.success());
    wait_for_receipts(&one, &token, &alerts).await;
    let log = three.config.log();
    let data = three.config.data().display().to_string();
    for part in ["disk is full", &data, "make room", "nothing acknowledged is lost"] {
        assert!(log.contains(part), "`{part}` is not said:\n{log}");
    }
    // The others keep working, and report the fault.
    write(&two, &token, &mut written, 20).await;
    eventually("the missing node to be shown with its reason", TIMEOUT, || async {
        let faults = Value::from(one.faults(&token, "WK-3004").await?).to_string();
        if faults.contains("disk is full") { Ok(()) } else { Err(faults) }
    })
    .await;

    // Restarted while the disk is still full, it gives the same message and damages nothing.
    let begin = three.config.log().len();
    let mut three = three.stop().start();
    let ended = write_until_exit(&mut three, &one, &token, &mut written).await;
    assert!(!ended.success());
    let log = three.config.log_since(begin);
    assert!(log.contains("disk is full") && log.contains("make room"), "{log}");

    disk.free();
    let three = three.stop().start();
    eventually("the node to catch up", TIMEOUT, || has_all(&three, &token, &written)).await;
    for node in [&one, &two] {
        eventually("the others to hold it", TIMEOUT, || has_all(node, &token, &written)).await;
    }
}

/// Posts alerts to a node with a full disk, as Alertmanager does, until the node is gone. Returns the names of those
/// that it accepted. It may only refuse with 5xx, which Alertmanager retries.
async fn post_alerts_until_gone(url: &str, token: &str) -> Vec<String> {
    let client = crate::harness::http().timeout(Duration::from_secs(60));
    let client = client.build().unwrap();
    let mut accepted = Vec::new();
    for n in 0.. {
        let name = format!("Full{n}");
        let alert = json!({"status": "firing", "labels": {"alertname": name},
            "startsAt": "2026-01-01T00:00:00Z", "endsAt": "0001-01-01T00:00:00Z"});
        let body = json!({"version": "4", "groupKey": "{}:{}", "status": "firing",
            "receiver": "ops", "groupLabels": {}, "truncatedAlerts": 0, "alerts": [alert]});
        let request = client.post(format!("{url}/api/v1/notify/ops")).bearer_auth(token);
        match request.json(&body).send().await.map(|response| response.status().as_u16()) {
            Ok(200) => accepted.push(name),
            Ok(status) => assert!(status >= 500, "{name}: {status}"),
            Err(_) => break,
        }
    }
    accepted
}

/// Waits until each of these alerts has a receipt (which reports that there is no receiver `ops`).
async fn wait_for_receipts(node: &Node, token: &str, alerts: &[String]) {
    eventually("the receipts of all alerts", TIMEOUT, || async {
        let mut receipts = String::new();
        let mut next = Some(String::new());
        while let Some(before) = next {
            let before = if before.is_empty() { before } else { format!("&before={before}") };
            let path = format!("/api/v1/receipts?receiver=ops&limit=1000{before}");
            let (_, page) = node.call(token, "GET", &path, Value::Null).await?;
            receipts.push_str(&page["items"].to_string());
            next = page["next"].as_str().map(str::to_owned);
        }
        let is_lost = |name: &&String| !receipts.contains(&format!("\"{name}\""));
        let lost: Vec<_> = alerts.iter().filter(is_lost).collect();
        if lost.is_empty() { Ok(()) } else { Err(format!("{lost:?}")) }
    })
    .await;
}

/// Keeps writing through another node until `ending` exits.
async fn write_until_exit(
    ending: &mut Node,
    through: &Node,
    token: &str,
    written: &mut BTreeSet<String>,
) -> ExitStatus {
    let writing = async {
        loop {
            write(through, token, written, 20).await;
        }
    };
    tokio::select! {
        () = writing => unreachable!(),
        ended = ending.ended() => ended,
    }
}

/// Writes `n` large departments, and adds those that were acknowledged to `written`.
async fn write(node: &Node, token: &str, written: &mut BTreeSet<String>, n: usize) {
    for _ in 0..n {
        let name = format!("d{}", written.len());
        let body = json!({"kind": "department", "name": name, "spec": {"title": "x".repeat(900)}});
        let path = format!("/api/v1/departments/{name}");
        if let Ok((200..=299, _)) = node.call(token, "PUT", &path, body).await {
            written.insert(name);
        }
    }
}

async fn has_all(node: &Node, token: &str, written: &BTreeSet<String>) -> Result<(), String> {
    let mut stored = BTreeSet::new();
    loop {
        let path = format!("/api/v1/departments?limit=500&offset={}", stored.len());
        let (_, page) = node.call(token, "GET", &path, Value::Null).await?;
        let items = page["items"].as_array().ok_or_else(|| page.to_string())?;
        stored.extend(items.iter().filter_map(|item| item["name"].as_str().map(str::to_owned)));
        if items.is_empty() || Some(stored.len() as u64) >= page["total"].as_u64() {
            break;
        }
    }
    let lost: Vec<_> = written.difference(&stored).collect();
    if lost.is_empty() { Ok(()) } else { Err(format!("{} lacks {lost:?}", node.config.address)) }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn with_a_wrong_token_on_one_machine_no_smaller_cluster_forms_and_every_node_reports_it() {
    let dir = home();
    let [one, two, mut three] = NodeConfig::three(dir.path());
    let right = three.conf.clone();
    let wrong = formation_token(dir.path(), "wrong");
    three.conf = right.replace(dir.path().join("token").to_str().unwrap(), wrong.to_str().unwrap());
    let one = one.start();
    let two = two.start();
    let three = three.start();
    for node in [&one, &two] {
        let text = eventually("the wrong token to be named", TIMEOUT, || async {
            let text = not_ready_reason(node).await?;
            if text.contains("wrong token") { Ok(text) } else { Err(text) }
        })
        .await;
        assert!(text.contains("127.0.10.3") && !text.contains("127.0.10.1:8421: wrong"), "{text}");
    }
    let text = eventually("the one who has it to be told", TIMEOUT, || async {
        let text = not_ready_reason(&three).await?;
        if text.matches("wrong token").count() == 2 { Ok(text) } else { Err(text) }
    })
    .await;
    assert!(text.contains(FIRST_NODE) && text.contains("127.0.10.2"), "{text}");
    always("no smaller cluster", Duration::from_secs(3), || async {
        for node in [&one, &two, &three] {
            not_ready_reason(node).await?;
        }
        Ok(())
    })
    .await;
    let mut config = three.stop();
    config.conf = right;
    let three = config.start();
    for node in [&one, &two, &three] {
        eventually("the cluster with the right token", TIMEOUT, || is_ready(node)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_data_directory_of_another_cluster_is_named_and_never_mixed_in() {
    let dir = home();
    let [one, two, three] = NodeConfig::three(dir.path());
    let mut alone = three.clone();
    alone.conf = "cluster_name = \"elsewhere\"\n".into();
    let alone = alone.start();
    eventually("the other cluster", TIMEOUT, || is_ready(&alone)).await;
    alone.stop();

    let one = one.start();
    let two = two.start();
    let three = three.start();
    for node in [&one, &two] {
        let text = eventually("the other cluster to be named", TIMEOUT, || async {
            let text = not_ready_reason(node).await?;
            if text.contains("elsewhere") && text.contains("move") { Ok(text) } else { Err(text) }
        })
        .await;
        for part in ["127.0.10.3", "move", "data directory"] {
            assert!(text.contains(part), "`{part}` is not said: {text}");
        }
    }
    eventually("the node to go on in its own cluster", TIMEOUT, || is_ready(&three)).await;
    let log = three.config.log();
    assert!(log.contains("member of cluster elsewhere") && log.contains("ignored"), "{log}");
    let config = three.stop();
    fs::rename(config.data(), dir.path().join("old-data")).unwrap();
    // This looks like a disk that is not mounted, so every node names the file to remove.
    let three = config.start();
    let marker = three.config.home.join("secret.key.member");
    for node in [&one, &two, &three] {
        eventually("the marker of the former member to be named", TIMEOUT, || async {
            let text = not_ready_reason(node).await?;
            if text.contains(marker.to_str().unwrap()) { Ok(()) } else { Err(text) }
        })
        .await;
    }
    let config = three.stop();
    fs::remove_file(marker).unwrap();
    let three = config.start();
    for node in [&one, &two, &three] {
        eventually("the cluster", TIMEOUT, || is_ready(node)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_component_that_exits_at_start_is_shown_with_its_last_output_and_the_rest_runs() {
    let dir = home();
    let broken = broken_exporter(dir.path(), "blackbox_exporter");
    let site = Site::builder()
        .programs(ALL_PROGRAMS)
        .real_timers()
        .start_with(|_, config| fs::rename(&broken, config.data().join("newer.wkb")).unwrap())
        .await;
    let fault = eventually("the fault with its reason", TIMEOUT, || async {
        let faults = site.faults("WK-3016").await?;
        let is_crash_loop = |fault: &&Value| {
            let message = fault["message"].to_string();
            message.contains("times in a row") && message.contains("next try in")
        };
        faults.iter().find(is_crash_loop).cloned().ok_or_else(|| format!("{faults:?}"))
    })
    .await;
    assert_eq!(fault["object"], "component/blackbox_exporter");
    let message = fault["message"].as_str().unwrap();
    for part in ["exited with code 1", "no such flag: --web.listen-address", "next try in"] {
        assert!(message.contains(part), "`{part}` is not said: {message}");
    }
    let components = eventually("the rest to run", TIMEOUT, || async {
        let (_, status) = site.call("GET", "/api/v1/status", Value::Null).await?;
        let components = status["components"].as_array().ok_or("no components")?.clone();
        let ready =
            |name: &str| components.iter().any(|c| c["name"] == name && c["state"] == "ready");
        let all = ["prometheus", "alertmanager", "node_exporter"].into_iter().all(ready);
        // On each restart it has a process for a moment, or longer on a busy machine.
        let is_backing_off = components
            .iter()
            .any(|c| c["name"] == "blackbox_exporter" && c["pid"].as_u64().is_none());
        if all && is_backing_off { Ok(components) } else { Err(format!("{components:?}")) }
    })
    .await;
    let broken = components.iter().find(|c| c["name"] == "blackbox_exporter").unwrap();
    assert_eq!(broken["version"], "99.0.0");
    eventually("the pauses to grow", TIMEOUT, || async {
        let faults = site.faults("WK-3016").await?;
        let messages = faults.iter().filter_map(|fault| fault["message"].as_str());
        let pause = messages.filter_map(pause_seconds).fold(0.0, f64::max);
        if pause >= 4.0 { Ok(()) } else { Err(format!("{faults:?}")) }
    })
    .await;
}

/// Parses `… next try in 4.2s: …`. Returns `None` below a second.
fn pause_seconds(message: &str) -> Option<f64> {
    let (_, rest) = message.split_once("next try in ")?;
    rest.split_once("s:")?.0.parse().ok()
}
