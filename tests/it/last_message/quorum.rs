//! An alert ends and fires again while its node is alone. Such a node may repeat a message, so none are counted.

use crate::harness::{
    app::{ALERT, App, TEAM, declare},
    node::TIMEOUT,
    site::{Site, program::ALERTING},
    wait::{always, eventually},
};
use serde_json::Value;
use std::{collections::BTreeMap, time::Duration};

const COMPONENTS: &[(&str, usize)] = &[("prometheus", 2), ("alertmanager", 3)];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_episode_from_a_time_without_quorum_gets_its_end() {
    let mut site = Site::builder().nodes(3).programs(ALERTING).start().await;
    let app = App::start("shop").await;
    declare(&site, &[&app]).await;
    site.wait_until_ready(COMPONENTS).await;
    app.fire().await;
    let alone = node_that_fires(&site).await;
    app.wait_for_alert(site.on(alone), |it| it["state"] == "firing").await;

    let others = [(alone + 1) % 3, (alone + 2) % 3];
    for n in others {
        site.power_off(n);
    }
    app.mend();
    last_message_becomes(&app, "resolved").await;
    app.fail();
    last_message_becomes(&app, "firing").await;

    for n in others {
        site.restart(n);
    }
    app.wait_for_alert(site.on(alone), |it| it["state"] == "firing").await;
    site.on(others[0]).wait_until_ready(COMPONENTS).await;
    last_message_becomes(&app, "firing").await;
    app.mend();
    eventually("the end of every episode", TIMEOUT, || async { all_have_ended(&app) }).await;
    always("the last message", Duration::from_secs(20), || async { all_have_ended(&app) }).await;
}

async fn node_that_fires(site: &Site) -> usize {
    eventually("a Prometheus with the alert", TIMEOUT, || async {
        for (n, node) in site.nodes.iter().enumerate() {
            let alerts = node.config.program_json(9090, "/api/v1/alerts").await;
            if alerts.is_ok_and(|it| it.to_string().contains(ALERT)) {
                return Ok(n);
            }
        }
        Err("none has it".to_owned())
    })
    .await
}

async fn last_message_becomes(app: &App, status: &str) {
    eventually(&format!("the last message to be {status}"), TIMEOUT, || async {
        let last = app.received(TEAM).pop().unwrap();
        if last["status"] == status { Ok(()) } else { Err(app.messages(TEAM).join(", ")) }
    })
    .await;
}

fn all_have_ended(app: &App) -> Result<(), String> {
    let received = app.received(TEAM);
    let mut last_of_episode: BTreeMap<u64, &Value> = BTreeMap::new();
    for alert in &received {
        last_of_episode.insert(alert["episode"].as_u64().unwrap(), alert);
    }
    let is_true = last_of_episode.len() > 1
        && last_of_episode.values().all(|it| it["status"] == "resolved")
        && last_of_episode.values().next_back().copied() == received.last();
    if is_true { Ok(()) } else { Err(app.messages(TEAM).join(", ")) }
}
