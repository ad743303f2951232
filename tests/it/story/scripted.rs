//! Stories that a seed reaches only by luck. Times are seconds.

use super::player::play;
use watchkeep_story::{
    Action::{self, *},
    Event, Kind, Monitor, Project, Shape, Story,
    Suppression::Maintenance,
};

const SITE: Monitor =
    Monitor { kind: Kind::Site, project: Project::Shop, escalates: false, is_slow: false };

fn story(monitors: Vec<Monitor>, mut events: Vec<(u64, Action)>) -> Story {
    events.sort_by_key(|(at, _)| *at);
    let events = events.into_iter().map(|(at, action)| Event::new(at * 1_000, action)).collect();
    Story { monitors, events }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restart_hides_no_recovery_and_a_stopped_agent_is_none() {
    let in_maintenance = 0;
    let in_restart = 1;
    let without_agent = 2;
    let check = |agent| Monitor { kind: Kind::Check { agent }, ..SITE };
    let monitors = vec![Monitor { escalates: true, ..SITE }, check(0), check(1)];
    let events = vec![
        (70, StopCluster),
        (75, StartCluster),
        (20, Fail(in_maintenance)),
        (45, Suppress(in_maintenance, Maintenance)),
        (55, Recover(in_maintenance)),
        (80, Unsuppress(in_maintenance, Maintenance)),
        (130, Fail(in_maintenance)),
        (170, Recover(in_maintenance)),
        (30, Fail(in_restart)),
        (74, Recover(in_restart)),
        (130, Fail(in_restart)),
        (170, Recover(in_restart)),
        (0, Fail(without_agent)),
        (35, StopAgent(1)),
        (55, StartAgent(1)),
        (170, Recover(without_agent)),
    ];
    assert!(play(&story(monitors, events), 2_000).await >= 5);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_maintenance_of_a_parent_mutes_no_other_project() {
    let parent = 0;
    let child = 1;
    let events = vec![
        (0, AddDependency { child, parent }),
        (0, Suppress(parent, Maintenance)),
        (5, Fail(parent)),
        // By now the parent's alert fires.
        (90, Fail(child)),
        (130, Recover(child)),
        (130, Recover(parent)),
    ];
    let monitors = vec![SITE, Monitor { project: Project::Bank, ..SITE }];
    assert_eq!(play(&story(monitors, events), 2_000).await, 1);
}

/// Prometheus writes no stale markers for the series of its previous process, so it goes on evaluating them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_check_that_is_removed_after_a_restart_and_added_again_does_not_fire_from_old_samples() {
    let recovered = 0;
    let broken = 1;
    let mut events =
        vec![(30, StopCluster), (31, StopAgent(0)), (36, StartCluster), (60, StartAgent(0))];
    for check in [recovered, broken] {
        events.extend([(0, Fail(check)), (48, Remove(check)), (100, Restore(check))]);
    }
    events.extend([(70, Recover(recovered)), (165, Recover(broken))]);
    let monitors = vec![Monitor { kind: Kind::Check { agent: 0 }, ..SITE }; 2];
    assert!(play(&story(monitors, events), 2_000).await >= 2);
}

/// With a long interval, a Prometheus that starts often evaluates its old samples before it scrapes. That depends on
/// the second at which a rule group runs, so there are two groups, and each node has monitors of its own.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_returns_pages_for_nothing_that_is_over() {
    let own = [[SITE; 5], [Monitor { kind: Kind::Job, ..SITE }; 5]].concat();
    let mut events = Vec::new();
    for (node, stop) in [(0, 50), (1, 150), (2, 250)] {
        for monitor in node * own.len()..(node + 1) * own.len() {
            events.extend([(0, Fail(monitor)), (stop + 1, Recover(monitor))]);
        }
        events.extend([(stop, StopNode(node)), (stop + 40, StartNode(node))]);
    }
    assert_eq!(play(&story(own.repeat(3), events), 15_000).await, 30);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn relapses_indirect_rules_and_a_failing_channel_leave_a_true_last_message() {
    let rule = |shape| Monitor { kind: Kind::Rule(shape), ..SITE };
    let bank_site = Monitor { project: Project::Bank, ..SITE };
    let slow = 0;
    let exposed = 1;
    let overtaken = 2;
    let latecomer = 3;
    let checkout = 4;
    let search = 5;
    let mut monitors = vec![
        Monitor { is_slow: true, ..SITE },
        rule(Shape::WantedDown),
        bank_site,
        bank_site,
        rule(Shape::SharedName),
        rule(Shape::SharedName),
    ];
    let mut events = vec![
        // It recovers and fails between two flushes, so Alertmanager sees no change.
        (5, Fail(slow)),
        (17, Recover(slow)),
        (32, Fail(slow)),
        (0, Fail(exposed)),
        (30, Recover(exposed)),
        (60, Fail(exposed)),
        // The end's retries are far apart by the time that the new start is sent.
        (0, Fail(overtaken)),
        (24, BreakChannel(Project::Bank)),
        (25, Recover(overtaken)),
        (77, Fail(overtaken)),
        (80, MendChannel(Project::Bank)),
        // Its message makes those retries due.
        (88, Fail(latecomer)),
        (0, Fail(checkout)),
        (0, Fail(search)),
        (30, Recover(checkout)),
        (60, Fail(checkout)),
    ];
    for shape in
        [Shape::Recorded, Shape::Federated, Shape::Pushed, Shape::Offset, Shape::Aggregated]
    {
        let it = monitors.len();
        monitors.push(rule(shape));
        // The source is back when the rule with the offset reads the gap.
        events.extend([(0, Fail(it)), (40, StopSource(it)), (55, StartSource(it))]);
    }
    events.extend((0..monitors.len()).map(|it| (120, Recover(it))));
    assert!(play(&story(monitors, events), 2_000).await >= 12);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn episodes_without_quorum_end_and_what_fires_after_a_restore_is_new() {
    let relapsing = 0;
    let new = 1;
    let acknowledged = 2;
    let mended = 3;
    let events = vec![
        (24, LoseQuorum),
        (85, RegainQuorum),
        (120, BackUp),
        (135, StopCluster),
        (140, RestoreBackup),
        (0, Fail(relapsing)),
        (32, Recover(relapsing)),
        (60, Fail(relapsing)),
        (105, Recover(relapsing)),
        (40, Fail(new)),
        (105, Recover(new)),
        (0, Fail(acknowledged)),
        (22, Acknowledge(acknowledged)),
        (124, Recover(acknowledged)),
        (139, Fail(acknowledged)),
        (0, Fail(mended)),
        (139, Recover(mended)),
    ];
    assert!(play(&story(vec![SITE; 4], events), 2_000).await >= 4);
}
