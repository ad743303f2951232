//! Five hundred alerts within a minute, sent to chat robots that accept twenty messages a minute. The leader is
//! killed during one storm and cut off during a second. Each chat must get every alert by name, and may get one twice
//! only if a message was in flight.

use crate::{
    harness::{wait::eventually, webhook::webhook},
    machines::{Machines, N_MACHINES},
};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use tokio::time::Instant;
use watchkeep_channel::testing::dingtalk::{Requirements, Robot, SECRET, TOKEN, text};

const ALERTS: usize = 500;
/// The time over which a storm's alerts arrive.
const SPAN: Duration = Duration::from_secs(25);
const DEAD: Duration = Duration::from_secs(5);
/// Long enough for a node to take alerts into its spool.
const CUT: Duration = Duration::from_secs(15);
/// Alerts that do not fit into the digests of one minute are sent in the next.
const TIMEOUT: Duration = Duration::from_secs(480);
/// Chat groups for each storm.
const GROUPS: usize = 2;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_alert_of_a_storm_is_notified_though_the_leader_dies_or_is_cut_off() {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let mut machines = Machines::start(None).await;
    let mut robots = Vec::new();
    for _ in 0..2 * GROUPS {
        robots.push(Robot::start_at(machines.outside(), Requirements::default()).await);
    }
    let (killed, cut) = robots.split_at(GROUPS);
    declare(&machines, &[("killed", killed), ("cut", cut)]).await;
    let endpoints = machines.endpoints();

    let fault = async {
        // In the middle of the storm.
        tokio::time::sleep(SPAN / 2).await;
        let leader = machines.leader().await;
        machines.kill(leader, DEAD).await;
    };
    tokio::join!(storm(&endpoints, "killed"), fault);
    machines.agree().await;
    let fault = async {
        tokio::time::sleep(SPAN / 2).await;
        machines.cut_off(machines.leader().await, CUT).await;
    };
    tokio::join!(storm(&endpoints, "cut"), fault);
    machines.agree().await;

    for (receiver, robots) in [("killed", killed), ("cut", cut)] {
        for (n, robot) in robots.iter().enumerate() {
            let channel = format!("{receiver}-{n}");
            eventually("every alert to be told by name", TIMEOUT, || async {
                assert!(!robot.was_flooded(), "{channel} was sent more than it hears");
                let messages = named_alerts(robot, receiver);
                let is_missing =
                    |alert: &String| !messages.iter().any(|names| names.contains(alert));
                let missing: Vec<_> = names(receiver).filter(is_missing).collect();
                if missing.is_empty() { Ok(()) } else { Err(format!("{channel}: {missing:?}")) }
            })
            .await;
            let (n_messages, n_repeats) = repeated(&named_alerts(robot, receiver));
            let n_uncertain = uncertain(&machines, &channel).await;
            println!(
                "{channel}: {n_messages} messages, {n_repeats} again, {n_uncertain} uncertain"
            );
            assert!(n_repeats <= n_uncertain, "{channel} heard something twice without need");
            assert!(n_messages < ALERTS / 4, "{channel} heard most of it singly");
        }
    }
}

/// A receiver for each storm, with a channel for each of its robots.
async fn declare(machines: &Machines, storms: &[(&str, &[Robot])]) {
    let all = storms.iter().flat_map(|(_, robots)| *robots);
    let allow: Vec<String> = all.map(|robot| robot.addr.to_string()).collect();
    let settings =
        json!({"outgoing": {"allow": allow}, "alertmanager": {"default_receiver": null}});
    machines.put("settings", "settings", "default", settings).await;
    for (name, value) in [("token", TOKEN), ("sign", SECRET)] {
        machines.put("secrets", "secret", name, json!({})).await;
        let path = format!("/api/v1/secrets/{name}/value");
        machines.call(0, "POST", &path, json!({ "value": value })).await.unwrap();
    }
    for (receiver, robots) in storms {
        let mut channels = Vec::new();
        for (n, robot) in robots.iter().enumerate() {
            let name = format!("{receiver}-{n}");
            let spec = json!({"type": "dingtalk-robot", "url": robot.url(),
                "token_secret": "token", "sign_secret": "sign"});
            machines.put("channels", "channel", &name, spec).await;
            channels.push(name);
        }
        machines.put("receivers", "receiver", receiver, json!({ "channels": channels })).await;
    }
}

/// Alert names of letters and digits only, so that none is taken for markup or is a substring of another.
fn names(receiver: &str) -> impl Iterator<Item = String> {
    (0..ALERTS).map(move |n| format!("{receiver}{n:03}"))
}

/// Posts the alerts one after the other, retrying each until a node accepts it, as Alertmanager does.
async fn storm((token, urls): &(String, [String; N_MACHINES]), receiver: &str) {
    let http = crate::harness::http().timeout(Duration::from_secs(8));
    let http = http.connect_timeout(Duration::from_secs(1)).build().unwrap();
    let began = Instant::now();
    let posts = names(receiver).enumerate().map(|(n, name)| {
        let http = &http;
        async move {
            tokio::time::sleep_until(began + SPAN.mul_f64(n as f64 / ALERTS as f64)).await;
            let body = webhook(receiver, &name, "firing", "");
            let mut node = n % N_MACHINES;
            eventually("a node to take it", TIMEOUT, || {
                let url = format!("{}/api/v1/notify/{receiver}", urls[node]);
                node = (node + 1) % N_MACHINES;
                let request = http.post(url).bearer_auth(token).json(&body);
                async move {
                    let response = request.send().await.map_err(|error| error.to_string())?;
                    let status = response.status();
                    if status.is_success() { Ok(()) } else { Err(status.to_string()) }
                }
            })
            .await;
        }
    });
    futures_util::future::join_all(posts).await;
}

/// The alerts that each message names, in order.
fn named_alerts(robot: &Robot, receiver: &str) -> Vec<BTreeSet<String>> {
    let shown = robot.shown();
    let named = shown.iter().map(|message| {
        let text = text(message);
        names(receiver).filter(|name| text.contains(name.as_str())).collect()
    });
    named.collect()
}

/// Counts all messages, and those that repeat an alert from an earlier message.
fn repeated(messages: &[BTreeSet<String>]) -> (usize, usize) {
    let mut known = BTreeSet::<String>::new();
    let is_repeat = |names: &&BTreeSet<String>| {
        let is_repeat = names.iter().any(|name| known.contains(name));
        known.extend((*names).clone());
        is_repeat
    };
    (messages.len(), messages.iter().filter(is_repeat).count())
}

/// Counts a channel's delivery attempts whose outcome is unknown.
async fn uncertain(machines: &Machines, channel: &str) -> usize {
    let mut outcomes = BTreeMap::<String, usize>::new();
    let mut before = String::new();
    loop {
        let path = format!("/api/v1/receipts?channel={channel}&limit=500{before}");
        let page = machines.call(0, "GET", &path, Value::Null).await.unwrap();
        for receipt in page["items"].as_array().unwrap() {
            for attempt in receipt["attempts"].as_array().unwrap() {
                *outcomes.entry(attempt["outcome"].as_str().unwrap().to_owned()).or_default() += 1;
            }
        }
        match page["next"].as_str() {
            Some(next) => before = format!("&before={next}"),
            None => break,
        }
    }
    ["unknown", "sending"].into_iter().filter_map(|outcome| outcomes.get(outcome)).sum()
}
