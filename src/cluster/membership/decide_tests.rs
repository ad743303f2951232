use super::*;
use watchkeep_model::{UnixMs, cluster::Ports};

const ME: NodeId = NodeId(1);

/// Node 1 leads.
struct Scenario {
    raft: Membership,
    members: BTreeMap<NodeId, Member>,
    standings: BTreeMap<NodeId, Standing>,
    responding: BTreeSet<NodeId>,
    promotable: BTreeSet<NodeId>,
    silent: Duration,
}

fn ids(ids: &[u64]) -> BTreeSet<NodeId> {
    ids.iter().copied().map(NodeId).collect()
}

fn member(id: NodeId) -> Member {
    Member {
        id,
        name: format!("mon{id}"),
        address: [10, 0, 0, 1].into(),
        loopback: [127, 0, 0, 1].into(),
        ports: Ports::default(),
        url: String::new(),
        gone: false,
        join_order: None,
        former_ids: Vec::new(),
    }
}

impl Scenario {
    fn of(voters: &[u64], learners: &[u64]) -> Self {
        let mut raft = Membership::default();
        (raft.voters, raft.learners) = (ids(voters), ids(learners));
        let all: BTreeSet<NodeId> = raft.voters.union(&raft.learners).copied().collect();
        Self {
            members: all.iter().map(|id| (*id, member(*id))).collect(),
            standings: BTreeMap::new(),
            responding: all,
            promotable: BTreeSet::new(),
            silent: Duration::ZERO,
            raft,
        }
    }

    fn joins(mut self, node: u64, replaces: Option<u64>) -> Self {
        let since = UnixMs(1);
        let token = "t".to_owned();
        let replaces = replaces.map(NodeId);
        self.members.insert(NodeId(node), member(NodeId(node)));
        self.standings.insert(NodeId(node), Standing::Joining { since, token, replaces });
        self
    }

    fn leaves(mut self, node: u64) -> Self {
        let leaving = Standing::Leaving { since: UnixMs(1), by: "ann".into() };
        self.standings.insert(NodeId(node), leaving);
        self
    }

    fn promotable(mut self, nodes: &[u64]) -> Self {
        self.promotable = ids(nodes);
        self
    }

    fn mute(mut self, node: u64, silent: u64) -> Self {
        self.responding.remove(&NodeId(node));
        self.silent = Duration::from_secs(silent);
        self
    }

    fn next(&self) -> Option<Step> {
        let silent = |node: NodeId| match self.responding.contains(&node) {
            true => Duration::ZERO,
            false => self.silent,
        };
        decide(&LeaderView {
            me: ME,
            raft: &self.raft,
            members: &self.members,
            standings: &self.standings,
            responding: &self.responding,
            promotable: &self.promotable,
            silent: &silent,
            dead: Duration::from_secs(60),
        })
    }
}

fn change(add: &[u64], remove: &[u64]) -> Option<Step> {
    Some(Step::Change(VoterChange { add: ids(add), remove: ids(remove) }))
}

#[test]
fn a_settled_cluster_is_left_alone_however_silent_a_voter_is() {
    assert_eq!(Scenario::of(&[1, 2, 3], &[]).next(), None);
    assert_eq!(Scenario::of(&[1, 2, 3], &[]).mute(3, 100_000).next(), None);
}

#[test]
fn an_admitted_node_is_a_learner_until_it_is_stable() {
    let scenario = Scenario::of(&[1, 2], &[]).joins(3, None);
    assert_eq!(scenario.next(), Some(Step::AddLearner(NodeId(3))));
    let learning = || Scenario::of(&[1, 2], &[3]).joins(3, None);
    assert_eq!(learning().next(), None, "not healthy for long enough");
    assert_eq!(learning().promotable(&[3]).next(), change(&[3], &[]));
    let voting = Scenario::of(&[1, 2, 3], &[]).joins(3, None);
    assert_eq!(voting.next(), Some(Step::CompleteJoin(NodeId(3), None)));
}

#[test]
fn one_grows_to_three_at_once_when_two_are_on_their_way() {
    let both = || Scenario::of(&[1], &[2, 3]).joins(2, None).joins(3, None);
    assert_eq!(both().promotable(&[2]).next(), None, "two voters are worse than one");
    assert_eq!(both().promotable(&[2, 3]).next(), change(&[2, 3], &[]));
    assert_eq!(
        both().promotable(&[2]).mute(3, 5).next(),
        change(&[2], &[]),
        "the other does not come"
    );
}

#[test]
fn a_change_that_was_left_half_done_is_finished_before_anything_else() {
    let mut scenario = Scenario::of(&[1, 2, 3], &[4]).joins(4, None).leaves(2).promotable(&[4]);
    scenario.raft.joint = true;
    assert_eq!(scenario.next(), Some(Step::Finish));
}

#[test]
fn a_voter_leaves_in_one_change_and_is_then_forgotten() {
    let voter = Scenario::of(&[1, 2, 3], &[]).leaves(3);
    assert_eq!(voter.next(), change(&[], &[3]));
    let out = Scenario::of(&[1, 2], &[]).leaves(3);
    assert_eq!(out.next(), Some(Step::RecordRemoval(NodeId(3), "ann".into())));
    let learner = Scenario::of(&[1, 2], &[3]).leaves(3);
    assert_eq!(learner.next(), Some(Step::RemoveLearner(NodeId(3))));
}

#[test]
fn a_leader_that_leaves_hands_over_first() {
    assert_eq!(Scenario::of(&[1, 2, 3], &[]).leaves(1).next(), Some(Step::HandOver));
}

#[test]
fn no_node_leaves_if_the_rest_would_lack_quorum() {
    let scenario = Scenario::of(&[1, 2, 3], &[]).leaves(2).mute(3, 5);
    assert_eq!(scenario.next(), None, "of 1 and 3 only 1 answers");
    let scenario = Scenario::of(&[1, 2, 3], &[]).leaves(3).mute(3, 5);
    assert_eq!(scenario.next(), change(&[], &[3]), "the dead one itself may go");
    assert_eq!(Scenario::of(&[1], &[]).leaves(1).next(), None, "the last one never");
}

#[test]
fn a_dead_voter_is_swapped_for_its_successor_in_one_change() {
    let scenario = || Scenario::of(&[1, 2, 3], &[4]).joins(4, Some(3)).promotable(&[4]);
    assert_eq!(scenario().next(), None, "the old one answers");
    assert_eq!(scenario().mute(3, 59).next(), None);
    assert_eq!(scenario().mute(3, 60).next(), change(&[4], &[3]));
    let mut swapped = Scenario::of(&[1, 2, 4], &[]).joins(4, Some(3));
    swapped.members.insert(NodeId(3), member(NodeId(3)));
    assert_eq!(swapped.next(), Some(Step::CompleteJoin(NodeId(4), Some(NodeId(3)))));
}

#[test]
fn beyond_seven_voters_machines_stay_learners() {
    let scenario = Scenario::of(&[1, 2, 3, 4, 5, 6, 7], &[8]).joins(8, None).promotable(&[8]);
    assert_eq!(scenario.next(), None);
    let swap =
        Scenario::of(&[1, 2, 3, 4, 5, 6, 7], &[8]).joins(8, Some(7)).promotable(&[8]).mute(7, 99);
    assert_eq!(swap.next(), change(&[8], &[7]));
}

#[test]
fn any_rows_lead_to_an_end_and_never_to_a_cluster_without_a_voter() {
    use proptest::prelude::*;
    let nodes = proptest::collection::vec((0..4_u8, any::<bool>(), any::<bool>()), 6);
    proptest!(|(nodes in nodes)| {
        let mut scenario = Scenario::of(&[1], &[]).promotable(&[1, 2, 3, 4, 5, 6, 7]);
        for (node, (action, votes, learns)) in (2..).zip(nodes) {
            if votes {
                scenario.raft.voters.insert(NodeId(node));
            } else if learns {
                scenario.raft.learners.insert(NodeId(node));
            }
            scenario.responding.insert(NodeId(node));
            if votes || learns || action == 1 {
                scenario.members.insert(NodeId(node), member(NodeId(node)));
            }
            scenario = match action {
                1 => scenario.joins(node, None),
                2 => scenario.leaves(node),
                _ => scenario,
            };
        }
        // Each applied step makes progress, until nothing is left to do.
        for _ in 0..100 {
            let Some(step) = scenario.next() else { break };
            apply(&mut scenario, &step);
            prop_assert!(!scenario.raft.voters.is_empty());
        }
        prop_assert_eq!(scenario.next(), None);
        let pending = scenario.standings.iter().filter(|(node, standing)| match standing {
            // It may wait for room among the voters.
            Standing::Joining { .. } => !scenario.raft.learners.contains(node),
            Standing::Leaving { .. } => true,
            Standing::Removed { .. } => false,
        });
        prop_assert_eq!(pending.count(), 0);
    });
}

fn apply(scenario: &mut Scenario, step: &Step) {
    let removed =
        |by: &str| Standing::Removed { at: UnixMs(2), by: by.to_owned(), name: String::new() };
    match step {
        Step::Finish => scenario.raft.joint = false,
        Step::HandOver => {}
        Step::AddLearner(node) => {
            scenario.raft.learners.insert(*node);
        }
        Step::Change(change) => {
            for node in &change.add {
                scenario.raft.learners.remove(node);
                scenario.raft.voters.insert(*node);
            }
            scenario.raft.voters.retain(|node| !change.remove.contains(node));
        }
        Step::RemoveLearner(node) => {
            scenario.raft.learners.remove(node);
        }
        Step::RecordRemoval(node, by) => {
            scenario.members.remove(node);
            scenario.standings.insert(*node, removed(by));
        }
        Step::CompleteJoin(node, old) => {
            scenario.standings.remove(node);
            if let Some(old) = old {
                scenario.members.remove(old);
                scenario.standings.insert(*old, removed("replaced"));
            }
        }
    }
}
