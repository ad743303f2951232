//! Alerts on three machines under random faults. Values go up and down while machines are cut off from everything,
//! the inbox included, and control planes are killed, restarted and upgraded. Each start and each end of an alert
//! must be notified exactly once, and nothing else.
//!
//! It runs for two minutes, or for twenty with `WATCHKEEP_TEST_LONG`, which also replaces machines.

mod ledger;
mod values;

use crate::{
    chaos::rng::Rng,
    harness::{
        bundle, is_long,
        wait::{always, eventually},
    },
    machines::{Machines, N_MACHINES},
};
use ledger::Ledger;
use serde_json::json;
use std::{
    ops::Range,
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};
use values::Values;
use watchkeep_demo::inbox::Inbox;

const TIMEOUT: Duration = Duration::from_secs(300);
/// Milliseconds that a machine is cut off.
const CUT: Range<u64> = 12_000..30_000;
/// Milliseconds without a control plane.
const DEAD: Range<u64> = 500..10_000;
/// Milliseconds between two faults.
const BETWEEN_FAULTS: Range<u64> = 5_000..15_000;

/// What happens to a machine.
#[derive(Debug, Clone, Copy)]
enum Fault {
    CutOff,
    Killed,
    Restarted,
    Upgraded,
    Replaced,
}

/// They are injected in this order. The two-minute run leaves out the last one.
const FAULTS: [Fault; 6] = [
    Fault::CutOff,
    Fault::Restarted,
    Fault::Killed,
    Fault::CutOff,
    Fault::Upgraded,
    Fault::Replaced,
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_episode_is_notified_once_when_it_begins_and_once_when_it_ends() {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let long = is_long();
    let span = Duration::from_secs(if long { 1_200 } else { 120 });
    let seed = std::env::var("WATCHKEEP_TEST_SEED").ok().and_then(|seed| seed.parse().ok());
    let seed =
        seed.unwrap_or_else(|| SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs());
    println!("the same faults again with WATCHKEEP_TEST_SEED={seed}");
    let mut machines = Machines::start(Some(bundle())).await;
    let host = machines.outside();
    let inbox = Inbox::start(format!("{host}:0").parse().unwrap()).await.unwrap();
    let values = Values::serve(host).await;
    declare(&machines, &inbox, &values).await;
    eventually("both Prometheus to read the values", TIMEOUT, || machines.both_read("level")).await;

    let mut rng = Rng::new(seed);
    let end = Instant::now() + span;
    let flapping = values.flap(Rng::part(seed, 1), end);
    let faults = if long { &FAULTS[..] } else { &FAULTS[..FAULTS.len() - 1] };
    let first = rng.index(faults.len());
    for fault in faults.iter().cycle().skip(first) {
        if Instant::now() >= end {
            break;
        }
        tokio::time::sleep(rng.millis(BETWEEN_FAULTS)).await;
        inject(*fault, &mut machines, &mut rng).await;
        machines.agree().await;
    }
    let mut episodes = flapping.await.unwrap();
    eventually("the last end to be told", TIMEOUT, || async {
        Ledger::read(&inbox.messages(0)).check(&episodes)
    })
    .await;
    // One Prometheus is enough: a machine that is away delays neither starts nor ends.
    let while_away = async {
        for level in [1, 0] {
            episodes[0].push(values.set(0, level));
            eventually("it to be told while a machine is away", TIMEOUT, || async {
                Ledger::read(&inbox.messages(0)).check(&episodes)
            })
            .await;
        }
    };
    machines.without(machines.with_prometheus(), while_away).await;
    machines.agree().await;
    always("nothing is told twice", Duration::from_secs(20), || async {
        Ledger::read(&inbox.messages(0)).check(&episodes)
    })
    .await;
    let ledger = Ledger::read(&inbox.messages(0));
    println!(
        "{} episodes told right, {} messages came twice",
        episodes.iter().map(Vec::len).sum::<usize>() / 2,
        ledger.duplicates
    );
}

async fn inject(fault: Fault, machines: &mut Machines, rng: &mut Rng) {
    let n = rng.index(N_MACHINES);
    match fault {
        Fault::CutOff => machines.cut_off(n, rng.millis(CUT)).await,
        Fault::Killed => machines.kill(n, rng.millis(DEAD)).await,
        Fault::Restarted => machines.restart(n).await,
        Fault::Upgraded => machines.upgrade(n).await,
        Fault::Replaced => {
            machines.replace(n).await;
            // Until then the other replica is the only one, and nothing would be observed while it is cut off.
            eventually("both Prometheus to read them again", TIMEOUT, || {
                machines.both_read("level")
            })
            .await;
        }
    }
}

async fn declare(machines: &Machines, inbox: &Inbox, values: &Values) {
    let settings = json!({
        "alertmanager": {"group_wait": "1s", "group_interval": "7s", "default_receiver": null},
        "prometheus": {
            "scrape_interval": "3s", "scrape_timeout": "3s", "evaluation_interval": "3s",
        },
        "outgoing": {"allow": [inbox.addr.to_string()]},
    });
    machines.put("settings", "settings", "default", settings).await;
    machines.put("projects", "project", "shop", json!({"title": "Shop"})).await;
    let hook = json!({"type": "webhook", "url": format!("{}/hook/people", inbox.url())});
    machines.put("channels", "channel", "inbox", hook).await;
    machines.put("receivers", "receiver", "people", json!({"channels": ["inbox"]})).await;
    let route = json!({"receiver": "people", "matchers": ["project=\"shop\""]});
    machines.put("routes", "route", "shop", route).await;
    machines.put("scrape-jobs", "scrape-job", "story", json!({})).await;
    let target =
        json!({"job": "story", "project": "shop", "targets": [values.address.to_string()]});
    machines.put("targets", "target", "story", target).await;
    // The second rule is true only on a Prometheus that is cut off.
    let rules = json!([
        {"alert": "High", "expr": "level > 0", "labels": {"severity": "critical"}},
        {"alert": "Down", "expr": "max_over_time(up{job=\"story\"}[10s]) == 0",
         "labels": {"severity": "critical"}},
    ]);
    let group = json!({"project": "shop", "rules": rules});
    machines.put("rule-groups", "rule-group", "story", group).await;
}
