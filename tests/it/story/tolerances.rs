//! How long real nodes may take.

use super::{
    estate::CHECK_DELAY,
    routing::{GROUP_INTERVAL, GROUP_WAIT, LONG_GROUP_INTERVAL, STEP},
    rules::{OFFSET, recording_interval},
};
use watchkeep_story::{Action, Kind, Ms, RuleTimes, Shape, Story, Tolerances};

/// For a machine that is busy with other tests.
const MARGIN: Ms = 8_000;

/// `interval` is that of scrapes and of evaluations.
pub fn tolerances(story: &Story, interval: Ms) -> Tolerances {
    let evaluated = 2 * interval;
    let sent = evaluated + GROUP_WAIT + GROUP_INTERVAL + MARGIN;
    // In a cluster with dependencies, an Alertmanager that has started waits for Prometheus to resend.
    let events = story.events.iter().map(|it| it.action);
    let mut later = events.skip_while(|it| !matches!(it, Action::AddDependency { .. }));
    let start_delay = if later.any(|it| matches!(it, Action::StartCluster | Action::RestoreBackup))
    {
        65_000 + interval
    } else {
        0
    };
    // A Prometheus has caught up after three evaluations of its slowest group.
    let recording = recording_interval(interval);
    let records = story.monitors.iter().any(|it| it.kind == Kind::Rule(Shape::Recorded));
    let catch_up = if records { 3 * (recording - interval) } else { 0 };
    Tolerances {
        site: RuleTimes::default(),
        check: RuleTimes { delay: CHECK_DELAY + interval, hold: 0 },
        job: RuleTimes { delay: 0, hold: 3 * interval + GROUP_WAIT.max(GROUP_INTERVAL) },
        dependency: RuleTimes { delay: 60_000, hold: 180_000 },
        recording,
        offset: OFFSET,
        slow: LONG_GROUP_INTERVAL - GROUP_INTERVAL,
        edit: 300_000 + sent,
        retry: 600_000,
        // It waits five seconds for a leader and five for the channel, and its Alertmanager waits for dead peers.
        alone: 20_000,
        // Programs restart as the other nodes join.
        restore: 30_000,
        step: STEP,
        // Prometheus takes new targets every five seconds.
        apply: 5_000 + MARGIN,
        notice: evaluated + MARGIN,
        notify: sent,
        resolve: sent,
        failover: 10_000,
        cluster_start: 10_000 + 2 * evaluated + MARGIN + start_delay + catch_up,
        agent_start: evaluated + MARGIN,
        // A node without a quorum says so after a minute.
        self_alert: 50_000,
    }
}
