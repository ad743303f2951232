use super::*;
use crate::rows::tests::a_plan;
use std::collections::BTreeSet;
use watchkeep_model::{
    UnixMs, fixture,
    observed::{ComponentStatus, ConfigStatus},
};

const IDS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];

/// A cluster as a test tells it; node 1 leads.
struct Story {
    plan: Plan,
    reports: BTreeMap<NodeId, Report>,
    members: BTreeMap<NodeId, Member>,
    voters: Vec<NodeId>,
    seen: Vec<ObservedNode>,
}

fn seen(node: NodeId) -> ObservedNode {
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

impl Story {
    fn of(n_members: u8) -> Self {
        let members = fixture::cluster(n_members).members;
        let voters: Vec<NodeId> = members.keys().copied().collect();
        let seen = voters.iter().copied().map(seen).collect();
        Self { plan: a_plan("a"), reports: BTreeMap::new(), members, voters, seen }
    }

    /// Three nodes that have the binary.
    fn ready() -> Self {
        IDS.iter().fold(Self::of(3), |story, node| story.says(*node, State::Ready))
    }

    fn says(mut self, node: NodeId, state: State) -> Self {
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
        self.seen.iter_mut().filter(|it| it.status.id == node).for_each(|it| it.age_ms = FRESH_MS);
        self
    }

    /// Changes what a node says of its Prometheus.
    fn runs(mut self, node: NodeId, change: impl Fn(&mut ComponentStatus)) -> Self {
        let of_node = self.seen.iter_mut().filter(|seen| seen.status.id == node);
        of_node.for_each(|seen| change(&mut seen.status.components[0]));
        self
    }

    fn next(&self) -> Step {
        decide(&UpgradeView {
            plan: &self.plan,
            reports: &self.reports,
            members: &self.members,
            voters: &self.voters,
            leader: Some(IDS[0]),
            seen: &self.seen,
        })
    }
}

fn turn(node: NodeId) -> Step {
    Step::Turn(Some(node))
}

#[test]
fn nobody_goes_before_all_have_the_binary_and_the_leader_goes_last() {
    let [one, two, three] = IDS;
    let story = Story::of(3).says(one, State::Ready);
    assert_eq!(story.next(), wait(two, WaitsOn::File));
    let story = Story::ready();
    assert_eq!(story.next(), turn(two));
    let story = story.turn(two);
    assert_eq!(story.next(), wait(two, WaitsOn::Exchange));
    let mut story = story.says(two, State::Done);
    assert_eq!(story.next(), Step::Turn(None));
    story.plan.turn = None;
    assert_eq!(story.next(), turn(three));
    let story = story.says(three, State::Done);
    assert_eq!(story.next(), turn(one));
    assert_eq!(story.says(one, State::Done).next(), Step::End(Ok(())));
}

#[test]
fn one_that_cannot_take_it_or_went_back_stops_it_with_its_words() {
    for state in [State::Refused, State::Returned] {
        let story = Story::ready().says(IDS[1], state).turn(IDS[1]);
        assert_eq!(story.next(), Step::End(Err("vm2: it is broken".into())));
    }
}

#[test]
fn a_rehearsal_hears_everybody_and_exchanges_nothing() {
    assert_eq!(Story::ready().rehearsed().next(), Step::End(Ok(())));
    let refused = Story::of(3).rehearsed().says(IDS[0], State::Refused);
    assert_eq!(refused.next(), wait(IDS[1], WaitsOn::File), "the others may have more to say");
    let silent = refused.says(IDS[1], State::Ready).silent(IDS[2]);
    assert_eq!(silent.next(), wait(IDS[2], WaitsOn::Answer));
    let all = silent.says(IDS[2], State::Refused).next();
    assert_eq!(all, Step::End(Err("vm1: it is broken; vm3: it is broken".into())));
}

#[test]
fn without_the_one_that_goes_the_others_are_a_quorum() {
    let [one, two, three] = IDS;
    let away = Story::ready().silent(three);
    assert_eq!(away.next(), wait(three, WaitsOn::Quorum));
    // Of five one may be away; it has its turn when it is back.
    let five = (1..=4).fold(Story::of(5), |story, id| story.says(NodeId(id), State::Ready));
    let mut five = five.silent(NodeId(5));
    assert_eq!(five.next(), turn(two));
    for node in [one, two, three, NodeId(4)] {
        five = five.says(node, State::Done);
    }
    assert_eq!(five.next(), wait(NodeId(5), WaitsOn::Answer));
    // One and two have nobody to spare, and are exchanged all the same.
    assert_eq!(Story::of(1).says(one, State::Ready).next(), turn(one));
    assert_eq!(Story::of(2).says(one, State::Ready).says(two, State::Ready).next(), turn(two));
}

#[test]
fn programs_have_their_state_before_the_next_node_goes() {
    let [_, two, three] = IDS;
    let program = |story: Story| story.next() == wait(three, WaitsOn::Program("prometheus".into()));
    let of_three = |change: fn(&mut ComponentStatus)| Story::ready().runs(three, change);
    assert!(program(of_three(|it| it.pid = Some(8))), "it was restarted and has not caught up");
    assert!(program(of_three(|it| it.state = ProcessState::Starting)));
    assert!(program(of_three(|it| it.state = ProcessState::BackOff)));
    let mut down = of_three(|it| it.state = ProcessState::BackOff);
    down.seen[2].status.at = UnixMs(DOWN_MS);
    assert_eq!(down.next(), turn(two), "it was down for long before");
}

#[test]
fn what_a_node_said_before_its_exchange_does_not_count() {
    let [_, two, three] = IDS;
    let mut story = Story::ready().says(two, State::Done);
    story.reports.get_mut(&two).unwrap().at = UnixMs(5_000);
    assert_eq!(story.next(), wait(two, WaitsOn::Exchange), "the new one has said nothing yet");
    story.seen[1].status.at = UnixMs(5_000);
    assert_eq!(story.next(), turn(three));
}

#[test]
fn a_node_that_is_taken_out_holds_up_nobody() {
    let mut story = Story::ready().turn(IDS[2]);
    story.members.remove(&IDS[2]);
    assert_eq!(story.next(), Step::Turn(None));
}

#[test]
fn whatever_happens_one_goes_at_a_time_and_it_ends() {
    use proptest::prelude::*;
    let fates = proptest::collection::vec((0..4_u8, 0..5_u8), 60);
    proptest!(|(n_members in 1..=5_u8, fates in fates)| {
        let mut story = Story::of(n_members);
        let mut gone = BTreeSet::new();
        for (fate, who) in fates {
            let node = NodeId(u64::from(who % n_members) + 1);
            match (fate, story.plan.turn) {
                // Whoever has the turn finishes, others only prepare.
                (0 | 1, Some(turn)) => story = story.says(turn, State::Done),
                (0 | 1, None) if !story.reports.contains_key(&node) => {
                    story = story.says(node, State::Ready);
                }
                (2, _) if gone.len() + 1 < usize::from(n_members) => { gone.insert(node); }
                _ => gone.clear(),
            }
            for seen in &mut story.seen {
                seen.age_ms = if gone.contains(&seen.status.id) { FRESH_MS } else { 0 };
            }
            let before = story.plan.turn;
            if let Step::Turn(next) = story.next() {
                prop_assert!(before.is_none() || next.is_none(), "two at a time");
                if let Some(next) = next {
                    let others = story.voters.iter().filter(|it| **it != next && !gone.contains(it));
                    let enough = others.count() > story.voters.len() / 2;
                    prop_assert!(enough || gone.is_empty(), "no quorum left");
                }
                story.plan.turn = next;
            }
        }
        // Once everybody answers, it comes to its end.
        story.seen.iter_mut().for_each(|seen| seen.age_ms = 0);
        let mut end = None;
        for _ in 0..100 {
            match story.next() {
                Step::End(how) => end = Some(how),
                Step::Turn(turn) => story.plan.turn = turn,
                Step::Wait(Wait { node, on: WaitsOn::File }) => story = story.says(node, State::Ready),
                Step::Wait(Wait { node, on }) => {
                    prop_assert_eq!(on, WaitsOn::Exchange);
                    story = story.says(node, State::Done);
                }
            }
        }
        prop_assert_eq!(end, Some(Ok(())));
    });
}

#[test]
fn a_rehearsal_gives_up_on_a_silent_node_sooner_than_an_upgrade() {
    let ends = |on, seconds, is_rehearsal| {
        Wait { node: NodeId(2), on }.expired(Duration::from_secs(seconds), is_rehearsal, "b")
    };
    assert_eq!(ends(WaitsOn::Answer, 19, true), None);
    assert!(ends(WaitsOn::Answer, 20, true).unwrap().starts_with("b has not responded"));
    assert_eq!(ends(WaitsOn::File, 899, true), None);
    assert_eq!(ends(WaitsOn::Answer, 899, false), None);
    assert!(ends(WaitsOn::Answer, 900, false).unwrap().contains("15 minutes"));
}
