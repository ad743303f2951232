//! The stories of `tests/story` in simulated time. The table of firings, the episodes and the steps are the real code;
//! Prometheus and Alertmanager are models, without inhibitions. `tests/it/story` plays the same stories on real nodes.

mod alertmanager;
mod leader;
mod prometheus;
mod world;

use alertmanager::Alertmanager;
use leader::Leader;
use prometheus::Prometheus;
use watchkeep_model::UnixMs;
use watchkeep_story::{
    Action, Feature, Message, Options, RuleTimes, Story, Tolerances, generate, judge,
};
use world::World;

const TICK: u64 = 5_000;
/// The scrape and evaluation interval, in milliseconds.
const INTERVAL: u64 = 10_000;
const GROUP_WAIT: u64 = 10_000;
const GROUP_INTERVAL: u64 = 20_000;
const LONG_GROUP_INTERVAL: u64 = 180_000;
/// The `for` of sites and checks. Jobs have none.
const DELAY: u64 = 20_000;
const STEP: u64 = 60_000;
/// Time 0 of a story.
const START: u64 = 1_800_000_000_000;

/// What only real nodes play. The models have no inhibitions and no PromQL, and the leader no sender, spool or backup.
const NOT_MODELLED: [Feature; 13] = [
    Feature::Dependencies,
    Feature::RecordedSeries,
    Feature::FederatedSeries,
    Feature::PushedSeries,
    Feature::QueryOffsets,
    Feature::Aggregations,
    Feature::WantedDown,
    Feature::SharedNames,
    Feature::SourceOutages,
    Feature::RuleEdits,
    Feature::ChannelFailures,
    Feature::QuorumLoss,
    Feature::Restore,
];

const TOLERANCES: Tolerances = Tolerances {
    site: RuleTimes { delay: DELAY, hold: 0 },
    check: RuleTimes { delay: DELAY, hold: 0 },
    job: RuleTimes { delay: 0, hold: 0 },
    dependency: RuleTimes { delay: 0, hold: 0 },
    recording: 0,
    offset: 0,
    slow: LONG_GROUP_INTERVAL - GROUP_INTERVAL,
    edit: 0,
    retry: 0,
    alone: 0,
    restore: 0,
    step: STEP,
    // A removed target is stale after two scrapes.
    apply: 3 * INTERVAL,
    notice: 4 * INTERVAL,
    notify: 2 * INTERVAL + 2 * GROUP_INTERVAL,
    // A replaced alert waits for its successor.
    resolve: 3 * INTERVAL + DELAY,
    failover: 2 * TICK,
    cluster_start: 4 * INTERVAL,
    agent_start: 2 * INTERVAL,
    self_alert: 0,
};

fn clock(ms: u64) -> UnixMs {
    UnixMs(START + ms)
}

async fn play(story: &Story, seed: u64) -> Vec<Message> {
    let mut world = World::new(story);
    let mut leader = Leader::new(&world);
    // The replicas are on the first two nodes. Their scrapes and evaluations fall on different ticks.
    let mut replicas = [0, 1].map(|node| Prometheus::new(node, seed >> (2 * node)));
    let mut alertmanagers: [Option<Alertmanager>; 3] =
        std::array::from_fn(|_| Some(Alertmanager::default()));
    let mut events = story.events.iter().peekable();
    let mut inbox = Vec::new();
    for now in (0..=TOLERANCES.settled_at(story)).step_by(usize::try_from(TICK).unwrap()) {
        while let Some(event) = events.next_if(|it| it.at <= now) {
            let (nodes, runs) = match event.action {
                Action::StopNode(node) => (node..node + 1, false),
                Action::StartNode(node) => (node..node + 1, true),
                Action::StopCluster => (0..3, false),
                Action::StartCluster => (0..3, true),
                Action::Acknowledge(monitor) => {
                    leader.acknowledge(&world, monitor, now).await;
                    continue;
                }
                action => {
                    world.apply(action);
                    if matches!(action, Action::Reroute(_) | Action::RouteBack(_)) {
                        alertmanagers.iter_mut().flatten().for_each(|it| it.reload(now));
                    }
                    continue;
                }
            };
            for node in nodes {
                alertmanagers[node] = runs.then(Alertmanager::default);
                replicas.get_mut(node).into_iter().for_each(|it| it.set_running(runs, now));
            }
        }
        for replica in &mut replicas {
            for alert in replica.tick(&world, now) {
                alertmanagers
                    .iter_mut()
                    .flatten()
                    .for_each(|it| it.receive(&world, alert.clone(), now));
            }
        }
        if !leader.elect(&alertmanagers.each_ref().map(Option::is_some)) {
            continue;
        }
        // A webhook may come before the round that sees its alert, or after it.
        let is_round_first = (seed + now / TICK).is_multiple_of(2);
        if is_round_first {
            leader.round(&world, &replicas, now).await;
        }
        let peers = alertmanagers.iter_mut().flatten().zip(0..);
        for webhook in peers.flat_map(|(it, position)| it.flush(&world, position, now)) {
            leader.submit(webhook, false, now + 1).await;
        }
        if !is_round_first {
            leader.round(&world, &replicas, now + 2).await;
        }
        inbox.extend(leader.deliver(now).await);
    }
    inbox
}

#[tokio::test]
async fn every_outage_is_notified_and_every_end_is_true() {
    let number = |name: &str| std::env::var(name).ok().and_then(|it| it.parse::<u64>().ok());
    let first = number("WATCHKEEP_TEST_SEED").unwrap_or(1);
    let n_stories = if number("WATCHKEEP_TEST_LONG").is_some() { 2_000 } else { 100 };
    let features = Feature::ALL.into_iter().filter(|it| !NOT_MODELLED.contains(it)).collect();
    let options = Options {
        length: 1_200_000,
        monitors: 8,
        agents: 1,
        period: 110_000,
        long_suppression: None,
        features,
    };
    let mut demanded = 0;
    let mut failures = Vec::new();
    for seed in first..first + n_stories {
        let story = generate(seed, &options);
        let inbox = play(&story, seed).await;
        let verdict = judge(&story, &inbox, &TOLERANCES);
        demanded += verdict.demanded as u64;
        failures.extend(
            verdict
                .violations
                .first()
                .map(|it| format!("seed {seed}: {}", it.explain(&story, &inbox))),
        );
    }
    let shown = failures.iter().take(4).cloned().collect::<Vec<_>>().join("\n");
    assert!(failures.is_empty(), "{} of {n_stories} stories failed\n{shown}", failures.len());
    assert!(demanded > 10 * n_stories, "only {demanded} notifications were demanded");
}
