//! Whether a firing ends, and why, for many shapes of rules and sources. All scenarios run side by side on one site,
//! with a fifth of the real intervals, windows and look-back. Their events happen at the same moment.

mod clock;
mod judge;
mod no_history;
mod objects;
mod scenario;
mod sources;
mod table;

use crate::harness::{
    node::TIMEOUT,
    site::{
        Site,
        builder::Builder,
        program::{ALERTING, Program},
    },
    wait::eventually,
};
use clock::Clock;
use futures_util::future::join;
use judge::History;
use scenario::{Declared, INTERVAL};
use serde_json::{Value, json};
use std::sync::Arc;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn firings_end_for_their_true_reasons() {
    let site = builder().start().await;
    play(&site, 1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn twins_give_the_same_reasons() {
    let site = builder().nodes(3).start().await;
    site.wait_until_ready(&[("prometheus", 2)]).await;
    play(&site, 1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn shards_give_the_same_reasons() {
    let site = builder().nodes(3).programs(&[Program::Thanos]).start().await;
    site.wait_until_ready(&[("thanos_query", 3)]).await;
    site.change_settings(json!({"prometheus": {"shards": 2, "shard_overlap": "1s"}})).await;
    // The replicas restart in turn, ten scrapes apart.
    eventually("two shards", 3 * TIMEOUT, || async {
        let shards = site.get("/api/v1/shards").await?;
        let is_settled = shards["wanted"] == 2 && shards["before"].is_null();
        if is_settled { Ok(()) } else { Err(shards.to_string()) }
    })
    .await;
    play(&site, 2).await;
}

fn builder() -> Builder {
    // Many targets die in the moment of a change, which is not to be undone for that.
    let settings = json!({"safety": {"undo": false}});
    Site::builder()
        .programs(ALERTING)
        .timers("lookback=60")
        .intervals(INTERVAL, INTERVAL)
        .settings(settings)
}

async fn play(site: &Site, n_shards: usize) {
    let scenarios = table::scenarios();
    let clock = Arc::new(Clock::start());
    let server = sources::serve(&scenarios, &clock).await;
    let [lasting, deleted, added] = [Declared::Always, Declared::UntilEvent, Declared::FromEvent]
        .map(|declared| objects::sources(&scenarios, declared, server, n_shards));
    let first = [objects::projects_and_jobs(&scenarios), lasting, deleted.clone()].concat();
    site.apply(&first).await;
    sources::start_senders(site, &scenarios, &clock).await;
    let usual = format!("{INTERVAL}s");
    let frequent = first.iter().filter(|it| it["spec"]["labels"]["__scrape_interval__"] == usual);
    site.wait_for_series("up{job=~\"app|relay\"}", frequent.count()).await;

    let mut pauses = Vec::new();
    for (name, _) in scenarios.iter().flat_map(|it| it.named_sources()).filter(|it| it.1.is_paused)
    {
        let list = site.get(&format!("/api/v1/monitors?source=target/{name}")).await.unwrap();
        pauses.push((format!("pauses/{name}"), json!({"monitor": list["items"][0]["id"]})));
    }

    let event = clock.schedule_event();
    let rules: Vec<Value> = scenarios.iter().flat_map(|it| objects::rules(it, event)).collect();
    site.apply(&rules).await;
    let changes = async {
        clock.reach(0).await;
        for target in &added {
            site.put(&path(target), target["spec"].clone()).await;
        }
        for target in &deleted {
            site.delete(&path(target)).await;
        }
        for (path, spec) in &pauses {
            site.put(path, spec.clone()).await;
        }
        // Federated series have old timestamps, like those that a deleted job leaves behind.
        site.delete("scrape-jobs/unrelated").await;
    };
    let (history, ()) = Box::pin(join(History::follow(site, &clock), changes)).await;
    // At this speed, four Prometheus and Thanos overload two cores, and sixty rules take a minute or two to read.
    history.judge(&scenarios, n_shards == 1);
}

fn path(target: &Value) -> String {
    format!("targets/{}", target["name"].as_str().unwrap())
}
