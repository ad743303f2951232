//! Stories of outages, maintenances and restarts on three real nodes. `watchkeep-story` writes and judges them.
//!
//! `scripts/chaos --story` plays other seeds and lengths, through the variables that are read here.

pub mod agent;
mod cluster;
mod estate;
mod flood;
mod inbox;
mod player;
mod routing;
mod rules;
mod scripted;
mod sources;
mod tolerances;

use watchkeep_story::{Feature, Options, generate};

fn setting(name: &str) -> Option<u64> {
    let text = std::env::var(format!("WATCHKEEP_STORY_{name}")).ok()?;
    Some(text.parse().unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_random_story_is_notified_truthfully() {
    let seed = setting("SEED").unwrap_or(1);
    let interval = setting("INTERVAL").unwrap_or(2) * 1_000;
    let minutes = setting("MINUTES").unwrap_or(3);
    let fits = |feature: &Feature| match feature {
        // A dependency's timers take minutes, in which a short story could demand little.
        Feature::Dependencies => minutes >= 6,
        // The first sender restarts each Prometheus, and the story has to wait for that.
        Feature::PushedSeries => minutes >= 4,
        Feature::QuorumLoss | Feature::Damage => minutes >= 8,
        Feature::Restore => minutes >= 15,
        _ => true,
    };
    let options = Options {
        length: minutes * 60_000,
        monitors: 48,
        agents: 2,
        period: 24_000 + 4 * interval,
        long_suppression: setting("SUPPRESS").map(|minutes| minutes * 60_000),
        features: Feature::ALL.into_iter().chain([Feature::Damage]).filter(fits).collect(),
    };
    println!("seed {seed}: {options:?}");
    let demanded = player::play(&generate(seed, &options), interval).await;
    assert!(demanded >= 10, "only {demanded} outages had to be notified");
}
