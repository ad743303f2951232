mod channels;
mod cluster;
mod rules;

use super::{Fault::*, *};
use crate::{
    Action::{self, *},
    EndReason::{self, *},
    Event, Feature, Kind, Monitor, Options, Project, Shape,
    Suppression::*,
    generate,
};

const TOLERANCES: Tolerances = Tolerances {
    site: RuleTimes { delay: 5, hold: 0 },
    check: RuleTimes { delay: 5, hold: 0 },
    job: RuleTimes { delay: 0, hold: 0 },
    dependency: RuleTimes { delay: 2, hold: 30 },
    recording: 4,
    offset: 20,
    slow: 60,
    edit: 300,
    retry: 200,
    alone: 10,
    restore: 10,
    step: 50,
    apply: 2,
    notice: 5,
    notify: 10,
    resolve: 10,
    failover: 5,
    cluster_start: 20,
    agent_start: 5,
    self_alert: 60,
};

const SITE: usize = 0;
const CHECK: usize = 1;
const ESCALATING: usize = 2;
const BANK_SITE: usize = 3;
const SLOW: usize = 4;
const RECORDED: usize = 5;
const OFFSET: usize = 6;
const WANTED_DOWN: usize = 7;
const TEAM: Receiver = Receiver::Team(Project::Shop);

fn faults(events: &[(Ms, Action)], inbox: &[Message]) -> Vec<Fault> {
    let site =
        Monitor { kind: Kind::Site, project: Project::Shop, escalates: false, is_slow: false };
    let monitors = vec![
        site,
        Monitor { kind: Kind::Check { agent: 0 }, ..site },
        Monitor { escalates: true, ..site },
        Monitor { project: Project::Bank, ..site },
        Monitor { is_slow: true, ..site },
        Monitor { kind: Kind::Rule(Shape::Recorded), ..site },
        Monitor { kind: Kind::Rule(Shape::Offset), ..site },
        Monitor { kind: Kind::Rule(Shape::WantedDown), ..site },
    ];
    let events = events.iter().map(|&(at, action)| Event::new(at, action)).collect();
    let verdict = judge(&Story { monitors, events }, inbox, &TOLERANCES);
    verdict.violations.iter().map(|it| it.fault).collect()
}

fn firing(at: Ms, monitor: usize) -> Message {
    let subject = Subject::Monitor { monitor, revision: 0 };
    Message { at, receiver: TEAM, subject, episode: 1, status: Status::Firing }
}

fn ended(at: Ms, monitor: usize, reason: EndReason) -> Message {
    Message { status: Status::Resolved(reason), ..firing(at, monitor) }
}

/// The messages about one monitor: time, episode and status.
fn thread(monitor: usize, messages: &[(Ms, u64, Status)]) -> Vec<Message> {
    messages
        .iter()
        .map(|&(at, episode, status)| Message { episode, status, ..firing(at, monitor) })
        .collect()
}

const START: Status = Status::Firing;
const END: Status = Status::Resolved(Recovered);
const OUTAGE: [(Ms, Action); 2] = [(100, Fail(SITE)), (200, Recover(SITE))];

#[test]
fn an_outage_needs_both_messages_in_time() {
    let judged = |begin, end| faults(&OUTAGE, &[firing(begin, SITE), ended(end, SITE, Recovered)]);
    assert_eq!(judged(115, 210), []);
    assert_eq!(judged(116, 210), [NotNotified]);
    assert_eq!(judged(115, 211), [NoEnd]);
    assert_eq!(judged(115, 199), [EarlyEnd]);
    assert_eq!(faults(&OUTAGE, &[]), [NotNotified]);
    assert_eq!(faults(&OUTAGE, &[firing(110, SITE)]), [NoEnd]);
}

#[test]
fn a_short_outage_may_be_notified_or_not_and_a_message_may_come_twice() {
    let short = [(100, Fail(SITE)), (110, Recover(SITE))];
    assert_eq!(faults(&short, &[]), []);
    let begin = firing(112, SITE);
    let end = ended(115, SITE, Recovered);
    assert_eq!(faults(&short, &[begin.clone(), begin, end.clone(), end]), []);
}

#[test]
fn a_recovery_in_a_maintenance_does_not_swallow_the_next_outage() {
    let story = [
        (100, Fail(SITE)),
        (120, Suppress(SITE, Maintenance)),
        (130, Recover(SITE)),
        (200, Fail(SITE)),
        (300, Unsuppress(SITE, Maintenance)),
        (400, Recover(SITE)),
    ];
    let first = firing(110, SITE);
    let last = ended(405, SITE, Recovered);
    assert_eq!(faults(&story, &[first.clone(), last.clone()]), [NoEnd, NotNotified]);
    for end in [135, 305] {
        let inbox = [first.clone(), ended(end, SITE, Recovered), firing(306, SITE), last.clone()];
        assert_eq!(faults(&story, &inbox), []);
    }
    let inbox = [first, ended(135, SITE, Recovered), firing(210, SITE), last];
    assert_eq!(faults(&story, &inbox), [NotSuppressed]);
}

#[test]
fn a_restart_delays_an_end_and_does_not_excuse_it() {
    let story = [(100, Fail(SITE)), (150, StopCluster), (151, Recover(SITE)), (153, StartCluster)];
    assert_eq!(faults(&story, &[firing(110, SITE), ended(183, SITE, Recovered)]), []);
    assert_eq!(faults(&story, &[firing(110, SITE)]), [NoEnd]);
}

#[test]
fn a_failover_extends_a_deadline_by_its_length() {
    let story = [(100, Fail(SITE)), (105, StopNode(0))];
    assert_eq!(faults(&story, &[firing(120, SITE)]), []);
    assert_eq!(faults(&story, &[firing(121, SITE)]), [NotNotified]);
}

#[test]
fn firing_again_after_the_end_is_a_false_alarm_however_soon() {
    let inbox = [
        firing(110, SITE),
        ended(202, SITE, Recovered),
        firing(204, SITE),
        ended(206, SITE, Recovered),
    ];
    assert_eq!(faults(&OUTAGE, &inbox), [FalseAlarm]);
    assert_eq!(faults(&[], &[firing(1, SITE), firing(2, 99)]), [FalseAlarm, FalseAlarm]);
}

#[test]
fn no_data_is_no_recovery_even_after_a_flap_long_ago() {
    let story = [
        (100, Fail(CHECK)),
        (120, Recover(CHECK)),
        (121, Fail(CHECK)),
        (200, StopAgent(0)),
        (220, StartAgent(0)),
    ];
    assert_eq!(faults(&story, &[firing(110, CHECK)]), []);
    let inbox = [firing(110, CHECK), ended(210, CHECK, Recovered), firing(230, CHECK)];
    assert_eq!(faults(&story, &inbox), [EarlyEnd]);
}

#[test]
fn an_end_names_what_happened() {
    for (action, reason) in [(Remove(SITE), Removed), (SetThreshold(SITE), Changed)] {
        let story = [(100, Fail(SITE)), (200, action)];
        let judged = |reason| faults(&story, &[firing(110, SITE), ended(205, SITE, reason)]);
        assert_eq!(judged(reason), []);
        assert_eq!(judged(Recovered), [WrongReason]);
    }
}

#[test]
fn new_labels_replace_a_firing_by_a_new_one() {
    let story = [(100, Fail(SITE)), (200, Relabel(SITE))];
    let new =
        Message { subject: Subject::Monitor { monitor: SITE, revision: 1 }, ..firing(210, SITE) };
    let inbox = [firing(110, SITE), ended(205, SITE, Replaced), new];
    assert_eq!(faults(&story, &inbox), []);
    assert_eq!(faults(&story, &inbox[..2]), [NotNotified]);
}

#[test]
fn a_step_follows_unless_this_outage_is_acknowledged_or_over() {
    let step = |message| Message { receiver: Receiver::Escalation(Project::Shop), ..message };
    let fail = (100, Fail(ESCALATING));
    let acknowledge = (120, Acknowledge(ESCALATING));
    let first = firing(110, ESCALATING);
    assert_eq!(faults(&[fail], &[first.clone(), step(firing(160, ESCALATING))]), []);
    assert_eq!(faults(&[fail], std::slice::from_ref(&first)), [NotNotified]);
    assert_eq!(faults(&[fail, acknowledge], std::slice::from_ref(&first)), []);

    let recover = (130, Recover(ESCALATING));
    let end = ended(135, ESCALATING, Recovered);
    let late = [first.clone(), end.clone(), step(firing(160, ESCALATING))];
    assert_eq!(faults(&[fail, recover], &late), [FalseAlarm, NoEnd]);
    let again = [fail, acknowledge, recover, (200, Fail(ESCALATING))];
    assert_eq!(faults(&again, &[first, end, firing(210, ESCALATING)]), [NotNotified]);
}

#[test]
fn a_parent_in_maintenance_covers_its_own_project_only() {
    let story = |child| {
        vec![(0, AddDependency { child, parent: SITE }), (100, Fail(SITE)), (100, Fail(child))]
    };
    let parent = Message { subject: Subject::Dependency { parent: SITE }, ..firing(110, SITE) };
    assert_eq!(faults(&story(BANK_SITE), &[parent]), []);
    assert_eq!(faults(&story(BANK_SITE), &[]), [NotNotified]);
    let muted = |child| [vec![(0, Suppress(SITE, Maintenance))], story(child)].concat();
    assert_eq!(faults(&muted(CHECK), &[]), []);
    assert_eq!(faults(&muted(BANK_SITE), &[]), [NotNotified]);
}

#[test]
fn another_project_gets_nothing() {
    let story = [(100, Fail(BANK_SITE)), (110, Recover(BANK_SITE))];
    assert_eq!(faults(&story, &[firing(108, BANK_SITE)]), [WrongReceiver]);
}

#[test]
fn an_alert_about_watchkeep_needs_a_long_stop() {
    let alert = |at| [Message { subject: Subject::Watchkeep("NodeDown".into()), ..firing(at, 0) }];
    let stopped = |until| [(100, StopNode(1)), (until, StartNode(1))];
    assert_eq!(faults(&stopped(200), &alert(170)), []);
    assert_eq!(faults(&stopped(200), &alert(300)), [SelfAlert]);
    assert_eq!(faults(&stopped(110), &alert(170)), [SelfAlert]);
}

#[test]
fn generated_stories_demand_much_and_all_of_it_before_they_have_settled() {
    let features = Feature::ALL.to_vec();
    let options = Options {
        length: 2_000,
        monitors: 16,
        agents: 2,
        period: 100,
        long_suppression: None,
        features,
    };
    for seed in 0..50 {
        let story = generate(seed, &options);
        let verdict = judge(&story, &[], &TOLERANCES);
        assert!(verdict.demanded >= 20, "seed {seed}: {}", verdict.demanded);
        assert_eq!(verdict.violations.len(), verdict.demanded);
        assert!(verdict.violations.iter().all(|it| it.at <= TOLERANCES.settled_at(&story)));
    }
}
