//! Tests two replicas that scrape and evaluate at different moments.

use super::*;

const INTERVAL_MS: u64 = 15_000;

/// A replica that scrapes and evaluates at these offsets within each interval, and its rule at `now`.
fn rule_at(now: u64, (scrape, evaluation): (u64, u64), outage: &std::ops::Range<u64>) -> SeenRule {
    let latest = |at: u64, offset: u64| at - (at - offset) % INTERVAL_MS;
    let is_active = |at: &u64| outage.contains(&latest(*at, scrape));
    let last = latest(now, evaluation);
    let earlier = (0..).map(|n| last - n * INTERVAL_MS);
    let alert = |since| SeenAlert {
        is_kept: false,
        labels: labels(),
        annotations: BTreeMap::new(),
        state: FIRING,
        active_at: UnixMs(since),
        value: None,
    };
    let active = earlier.take_while(is_active).last().map(alert);
    SeenRule {
        name: "A".into(),
        health: RuleHealth::Ok,
        last_evaluation: Some(UnixMs(last)),
        active: active.map(|it| (Fingerprint::of(&labels()), it)).into_iter().collect(),
        ..SeenRule::default()
    }
}

proptest! {
    #[test]
    fn a_short_outage_is_at_most_one_firing(
        offsets in proptest::array::uniform2((0..INTERVAL_MS, 0..INTERVAL_MS)),
        length in 1..3 * INTERVAL_MS,
        pause in 1_000..10_000_usize,
    ) {
        let outage = 100_000..100_000 + length;
        let state = fixture::empty();
        let mut table = Active::new();
        let mut states = Vec::new();
        let mut watched = UnixMs(0);
        for now in (90_000..250_000).step_by(pause) {
            let mut replicas = Vec::new();
            let mut responses = Vec::new();
            for (node, offsets) in [1, 2].map(NodeId).into_iter().zip(offsets) {
                let replica = Replica { node, component: "prometheus", ready_since: Some(at(1)), has_caught_up: true };
                let rule = rule_at(now, offsets, &outage);
                responses.push((replica, Some(rule.active.clone())));
                let groups = [("g".to_owned(), SeenGroup { interval_ms: INTERVAL_MS, rules: vec![rule] })].into();
                let rules = SeenRules { groups, responders: vec![node] };
                replicas.push(ReplicaRules { replica, rules, findings: found(&labels(), Verdict::Recovered) });
            }
            let now = UnixMs(now);
            let snapshot = &Snapshot::new(now, &["prometheus"], responses, &mut Gaps::default());
            let definitions = &Definitions::new(&state);
            let evidence = Evidence { snapshot, replicas: &replicas, definitions, watched, now };
            for transition in changes(&table, &evidence, false).into_iter().flat_map(|it| it.transitions) {
                apply(&mut table, &transition);
                states.push(transition.to);
            }
            watched = now;
        }
        let may_be_missed = length < INTERVAL_MS;
        prop_assert!(states == [FIRING, State::Resolved] || states.is_empty() && may_be_missed, "{states:?}");
    }
}
