use super::*;
use crate::rows::tests::a_plan;
use std::collections::BTreeSet;
use watchkeep_model::{
    UnixMs, fixture,
    observed::{ComponentStatus, ConfigStatus},
};

const IDS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];

/// Node 1 leads.
struct Scenario {
    plan: Plan,
    reports: BTreeMap<NodeId, Report>,
    members: BTreeMap<NodeId, Member>,
    voters: Vec<NodeId>,
    statuses: Vec<ObservedNode>,
}

fn observed_node(node: NodeId) -> ObservedNode {
    let prometheus = ComponentStatus {
        node,
        name: "prometheus".into(),
        version: "3".into(),
        state: ProcessState::Ready,
        pid: Some(7),
        restarts: 0,
        since: UnixMs(0),
        error: None,
    };
    let config = ConfigStatus {
        component: "prometheus".into(),
        rendered_index: 1,
        live_index: 1,
        live_hash: String::new(),
        refused: None,
        refusal: None,
        caught_up: Some(7),
        failed_build: None,
    };
    let status = NodeStatus {
        id: node,
        version: "1".into(),
        commit: None,
        level: 3,
        pid: 1,
        started: UnixMs(0),
        at: UnixMs(1_000),
        applied_index: 1,
        state_hashes: Vec::new(),
        components: vec![prometheus],
        configs: vec![config],
        faults: Vec::new(),
        unreached: Vec::new(),
        downloads: Default::default(),
    };
    ObservedNode { status, age_ms: 0 }
}

impl Scenario {
    fn of(n_members: u8) -> Self {
        let members = fixture::cluster(n_members).members;
        let voters: Vec<NodeId> = members.keys().copied().collect();
        let statuses = voters.iter().copied().map(observed_node).collect();
        Self { plan: a_plan("a"), reports: BTreeMap::new(), members, voters, statuses }
    }

    /// Three nodes that have the binary.
    fn ready() -> Self {
        IDS.iter().fold(Self::of(3), |scenario, node| scenario.with_report(*node, State::Ready))
    }

    fn with_report(mut self, node: NodeId, state: State) -> Self {
        let why = if matches!(state, State::Ready | State::Done) { "" } else { "it is broken" };
        let report = Report { plan: "a".into(), state, why: why.into(), at: UnixMs(500) };
        self.reports.insert(node, report);
        self
    }

    fn turn(mut self, node: NodeId) -> Self {
        self.plan.turn = Some(node);
        self
    }

    fn rehearsed(mut self) -> Self {
        self.plan.rehearsal = true;
        self
    }

    fn silent(mut self, node: NodeId) -> Self {
        self.statuses
            .iter_mut()
            .filter(|it| it.status.id == node)
            .for_each(|it| it.age_ms = FRESH_MS);
        self
    }

    /// Changes the status of a node's Prometheus.
    fn runs(mut self, node: NodeId, change: impl Fn(&mut ComponentStatus)) -> Self {
        let of_node = self.statuses.iter_mut().filter(|it| it.status.id == node);
        of_node.for_each(|it| change(&mut it.status.components[0]));
        self
    }

    fn next(&self) -> Step {
        decide(&UpgradeView {
            plan: &self.plan,
            reports: &self.reports,
            members: &self.members,
            voters: &self.voters,
            leader: Some(IDS[0]),
            statuses: &self.statuses,
        })
    }
}

fn turn(node: NodeId) -> Step {
    Step::Turn(Some(node))
}

#[test]
fn no_node_switches_before_all_have_the_binary_and_the_leader_is_last() {
    let [one, two, three] = IDS;
    let scenario = Scenario::of(3).with_report(one, State::Ready);
    assert_eq!(scenario.next(), wait(two, WaitsOn::File));
    let scenario = Scenario::ready();
    assert_eq!(scenario.next(), turn(two));
    let scenario = scenario.turn(two);
    assert_eq!(scenario.next(), wait(two, WaitsOn::Switch));
    let mut scenario = scenario.with_report(two, State::Done);
    assert_eq!(scenario.next(), Step::Turn(None));
    scenario.plan.turn = None;
    assert_eq!(scenario.next(), turn(three));
    let scenario = scenario.with_report(three, State::Done);
    assert_eq!(scenario.next(), turn(one));
    assert_eq!(scenario.with_report(one, State::Done).next(), Step::Complete);
}

#[test]
fn a_refusal_or_rollback_stops_the_upgrade_with_its_reason() {
    for state in [State::Refused, State::Returned] {
        let scenario = Scenario::ready().with_report(IDS[1], state).turn(IDS[1]);
        assert_eq!(scenario.next(), Step::Abort("vm2: it is broken".into()));
    }
}

#[test]
fn a_rehearsal_collects_all_reports_and_switches_nothing() {
    assert_eq!(Scenario::ready().rehearsed().next(), Step::Complete);
    let refused = Scenario::of(3).rehearsed().with_report(IDS[0], State::Refused);
    assert_eq!(refused.next(), wait(IDS[1], WaitsOn::File), "the others may have more to say");
    let silent = refused.with_report(IDS[1], State::Ready).silent(IDS[2]);
    assert_eq!(silent.next(), wait(IDS[2], WaitsOn::Response));
    let all = silent.with_report(IDS[2], State::Refused).next();
    assert_eq!(all, Step::Abort("vm1: it is broken; vm3: it is broken".into()));
}

#[test]
fn a_node_restarts_only_if_the_others_keep_quorum() {
    let [one, two, three] = IDS;
    let away = Scenario::ready().silent(three);
    assert_eq!(away.next(), wait(three, WaitsOn::Quorum));
    // One of five may be down; it switches when it is back.
    let five = (1..=4)
        .fold(Scenario::of(5), |scenario, id| scenario.with_report(NodeId(id), State::Ready));
    let mut five = five.silent(NodeId(5));
    assert_eq!(five.next(), turn(two));
    for node in [one, two, three, NodeId(4)] {
        five = five.with_report(node, State::Done);
    }
    assert_eq!(five.next(), wait(NodeId(5), WaitsOn::Response));
    // Clusters of one or two nodes lose their quorum during a switch, and are upgraded anyway.
    assert_eq!(Scenario::of(1).with_report(one, State::Ready).next(), turn(one));
    assert_eq!(
        Scenario::of(2).with_report(one, State::Ready).with_report(two, State::Ready).next(),
        turn(two)
    );
}

#[test]
fn components_catch_up_before_the_next_node_switches() {
    let [_, two, three] = IDS;
    let program =
        |scenario: Scenario| scenario.next() == wait(three, WaitsOn::Program("prometheus".into()));
    let of_three = |change: fn(&mut ComponentStatus)| Scenario::ready().runs(three, change);
    assert!(program(of_three(|it| it.pid = Some(8))), "it was restarted and has not caught up");
    assert!(program(of_three(|it| it.state = ProcessState::Starting)));
    assert!(program(of_three(|it| it.state = ProcessState::BackOff)));
    let mut down = of_three(|it| it.state = ProcessState::BackOff);
    down.statuses[2].status.at = UnixMs(DOWN_MS);
    assert_eq!(down.next(), turn(two), "it was down for long before");
}

#[test]
fn a_status_from_before_the_switch_does_not_count() {
    let [_, two, three] = IDS;
    let mut scenario = Scenario::ready().with_report(two, State::Done);
    scenario.reports.get_mut(&two).unwrap().at = UnixMs(5_000);
    assert_eq!(scenario.next(), wait(two, WaitsOn::Switch), "the new one has said nothing yet");
    scenario.statuses[1].status.at = UnixMs(5_000);
    assert_eq!(scenario.next(), turn(three));
}

#[test]
fn a_removed_node_blocks_nothing() {
    let mut scenario = Scenario::ready().turn(IDS[2]);
    scenario.members.remove(&IDS[2]);
    assert_eq!(scenario.next(), Step::Turn(None));
}

#[test]
fn one_node_switches_at_a_time_and_the_upgrade_always_ends() {
    use proptest::prelude::*;
    let events = proptest::collection::vec((0..4_u8, 0..5_u8), 60);
    proptest!(|(n_members in 1..=5_u8, events in events)| {
        let mut scenario = Scenario::of(n_members);
        let mut gone = BTreeSet::new();
        for (event, index) in events {
            let node = NodeId(u64::from(index % n_members) + 1);
            match (event, scenario.plan.turn) {
                // The node with the turn finishes; the others only prepare.
                (0 | 1, Some(turn)) => scenario = scenario.with_report(turn, State::Done),
                (0 | 1, None) if !scenario.reports.contains_key(&node) => {
                    scenario = scenario.with_report(node, State::Ready);
                }
                (2, _) if gone.len() + 1 < usize::from(n_members) => { gone.insert(node); }
                _ => gone.clear(),
            }
            for observed in &mut scenario.statuses {
            observed.age_ms = if gone.contains(&observed.status.id) { FRESH_MS } else { 0 };
            }
            let before = scenario.plan.turn;
            if let Step::Turn(next) = scenario.next() {
                prop_assert!(before.is_none() || next.is_none(), "two at a time");
                if let Some(next) = next {
                    let others = scenario.voters.iter().filter(|it| **it != next && !gone.contains(it));
                    let enough = others.count() > scenario.voters.len() / 2;
                    prop_assert!(enough || gone.is_empty(), "no quorum left");
                }
                scenario.plan.turn = next;
            }
        }
        // Once all nodes respond, the upgrade finishes.
        scenario.statuses.iter_mut().for_each(|it| it.age_ms = 0);
        let mut end = None;
        for _ in 0..100 {
            match scenario.next() {
                step @ (Step::Complete | Step::Abort(_)) => end = Some(step),
                Step::Turn(turn) => scenario.plan.turn = turn,
                Step::Wait(Wait { node, on: WaitsOn::File }) => scenario = scenario.with_report(node, State::Ready),
                Step::Wait(Wait { node, on }) => {
                    prop_assert_eq!(on, WaitsOn::Switch);
                    scenario = scenario.with_report(node, State::Done);
                }
            }
        }
        prop_assert_eq!(end, Some(Step::Complete));
    });
}

#[test]
fn a_rehearsal_gives_up_on_a_silent_node_sooner_than_an_upgrade() {
    let ends = |on, seconds, is_rehearsal| {
        Wait { node: NodeId(2), on }.expired(Duration::from_secs(seconds), is_rehearsal, "b")
    };
    assert_eq!(ends(WaitsOn::Response, 19, true), None);
    assert!(ends(WaitsOn::Response, 20, true).unwrap().starts_with("b has not responded"));
    assert_eq!(ends(WaitsOn::File, 899, true), None);
    assert_eq!(ends(WaitsOn::Response, 899, false), None);
    assert!(ends(WaitsOn::Response, 900, false).unwrap().contains("15 minutes"));
}
