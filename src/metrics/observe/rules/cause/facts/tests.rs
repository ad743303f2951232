use super::*;
use crate::rules::{
    SeenRules,
    cause::{
        inputs::{Inputs, Usage},
        plan::{Plan, RecordingPath, Signals, Times},
    },
};
use watchkeep_model::{UnixMs, fixture, promql};

/// Series are written as `NAME@INSTANCE`, with spaces between them.
#[derive(Debug, Clone, Copy, Default)]
struct Case {
    rule: &'static str,
    /// The firing has no instance. Otherwise it is about `a`.
    is_sum: bool,
    present: &'static str,
    lost: &'static str,
    thin: &'static str,
    /// What is 0. The query drops the name of a signal.
    dead: &'static str,
    holding: &'static str,
    core: Option<&'static str>,
    not_a_number: &'static str,
    is_new_replica: bool,
}

fn series(list: &str) -> impl Iterator<Item = Labels> {
    list.split_whitespace().map(|it| {
        let (name, instance) = it.split_once('@').unwrap();
        let labels = [("__name__", name), ("instance", instance)]
            .into_iter()
            .filter(|(_, value)| !value.is_empty());
        labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    })
}

impl Case {
    fn state_of(&self, input: &Input, key: &Labels) -> InputState {
        let index = |list| {
            let own = series(list)
                .filter_map(|mut it| (it.remove("__name__") == input.selector.name).then_some(it));
            SeriesIndex::new(&input.usage.scope, own)
        };
        let signals = Signals::of(&fixture::empty());
        let live = series("up@a up@b").filter(|it| !series(self.dead).any(|dead| dead == *it));
        let sources = Sources {
            dead: SeriesIndex::new(
                &Scope::ALL,
                series(self.dead).filter(|it| signals.interrupts(it, input)),
            ),
            live: SeriesIndex::new(&Scope::ALL, live),
            dead_relays: Vec::new(),
        };
        let results = InputResults {
            present: index(self.present),
            lost: index(self.lost),
            thin: index(self.thin),
        };
        results.state(key, &sources, &Paused::default())
    }

    fn facts(&self) -> Facts {
        let firing = series(if self.is_sum { "@" } else { "@a" }).next().unwrap();
        let direct = Inputs::of(&promql::read(self.rule).unwrap(), &Usage::new(Scope::ALL, 0));
        let mut plan = Plan {
            state: &fixture::empty(),
            recordings: &SeenRules::default(),
            firings: &[&firing],
            inputs: Vec::new(),
        };
        plan.add(
            &direct,
            Times { held: UnixMs(0), spread_ms: 0, at: UnixMs(0) },
            &RecordingPath::default(),
        );
        let inputs = plan.inputs.into_iter().map(|input| {
            let key = input.usage.scope.select(&firing);
            let state = self.state_of(&input, &key);
            (input, BTreeMap::from([(key, state)]))
        });
        let index = |list| SeriesIndex::new(&Scope::ALL, series(list));
        let results = Results {
            inputs: inputs.collect(),
            tests_absence: direct.tests_absence,
            holding: index(self.holding),
            active: SeriesIndex::default(),
            templated: Scope::NONE,
            core: self.core.map(index),
            values: None,
            not_a_number: index(self.not_a_number),
        };
        results.facts(&firing, !self.is_new_replica)
    }
}

#[test]
fn the_facts_follow_from_the_series_and_their_sources() {
    let of = |rule| Case { rule, ..Case::default() };
    let gauge = of("x > 5");
    let sum = Case { is_sum: true, ..of("sum(x) > 5") };
    let either = Case { present: "x@a", dead: "@a", ..of("x > 5 or y > 5") };
    let with_default = Case { present: "up@a", lost: "x@a", ..of("(x or up * 0) > 0") };
    let probe = Case { lost: "probe_success@a", ..of("avg_over_time(probe_success[5m]) > 0.5") };
    for (case, expected) in [
        (Case { present: "x@a", ..gauge }, ""),
        (Case { present: "x@a", lost: "x@b", dead: "up@b", ..gauge }, ""),
        (Case { present: "x@a", holding: "x@a", ..gauge }, "holds unmatched"),
        (Case { present: "x@a", core: Some("x@a"), ..gauge }, "unmatched"),
        (Case { present: "x@a", not_a_number: "@a", ..gauge }, "unmatched"),
        (Case { present: "x@a", thin: "x@a", ..of("rate(x[5m]) > 5") }, "thin"),
        (Case { lost: "x@a", ..gauge }, "lost empty"),
        (Case { lost: "x@a", dead: "up@a", ..gauge }, "lost empty dead"),
        (Case { lost: "x@a", dead: "@a", ..gauge }, "lost empty dead"),
        (gauge, "lost empty"),
        (Case { dead: "up@a", ..gauge }, "lost empty dead"),
        (of("x > 5 or absent(y)"), ""),
        (Case { present: "x@a", lost: "x@b", ..sum }, "lost"),
        (Case { present: "x@a", lost: "x@b", dead: "up@b", ..sum }, "lost bystander"),
        (Case { lost: "x@b", dead: "up@b", ..sum }, "lost empty dead"),
        (either, ""),
        (Case { is_new_replica: true, ..either }, "dead"),
        (with_default, ""),
        (Case { dead: "up@a", ..with_default }, "lost empty dead"),
        // Between two checks. The next one decides.
        (Case { dead: "@a", ..probe }, "lost empty"),
        (Case { lost: "up@a", dead: "up@a", ..of("changes(up[5m]) > 2") }, "lost empty"),
        (Case { dead: "up@a", ..probe }, "lost empty dead"),
    ] {
        let facts = case.facts();
        let is_own = facts.dead_source.map(|it| it.is_own);
        let found = [
            facts.holds.then_some("holds"),
            facts.is_unmatched.then_some("unmatched"),
            (facts.thin_ms > 0).then_some("thin"),
            facts.is_lost.then_some("lost"),
            facts.is_empty.then_some("empty"),
            is_own.map(|is_own| if is_own { "dead" } else { "bystander" }),
        ];
        assert_eq!(found.into_iter().flatten().collect::<Vec<_>>().join(" "), expected, "{case:?}");
    }
}
