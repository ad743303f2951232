//! Whether an alert is expected to notify anybody now. The reasons are those of `why`, but prepared once for all alerts:
//! an explanation reads all routes and the whole table, and thousands of firings can be suppressed at once.

use super::Facts;
use crate::why::grouping_ms;
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    label::Labels,
    maintenance::OpenWindows,
    matcher::{Matcher, Op, Test, all_hold},
    spec::Silence,
};
use watchkeep_observe::rules::State;
use watchkeep_render::routing::{ActiveInhibitions, Branch, Matching, Timing, notifies_at};

pub(super) enum Expected {
    Message {
        within_ms: u64,
    },
    /// By a firing in the table, also that of a parent.
    Inhibited,
    /// It is silenced, in maintenance, muted, or routed to nobody.
    Nothing,
}

/// What has an invalid matcher is left out. Admission refuses those.
pub(super) struct Suppression<'a> {
    state: &'a DeclaredState,
    now: UnixMs,
    routes: Option<Matching<'a>>,
    silences: Vec<Vec<Test>>,
    windows: OpenWindows<'a>,
    inhibitions: ActiveInhibitions,
}

impl<'a> Suppression<'a> {
    pub(super) fn new(facts: &Facts<'a>, tree: &'a Branch) -> Self {
        let (state, now): (&DeclaredState, _) = (facts.state.as_ref(), facts.now);
        let firing = facts.table.values().filter(|it| it.state == State::Firing);
        let firing: Vec<&Labels> = firing.map(|it| &it.labels).collect();
        Self {
            state,
            now,
            routes: Matching::of(tree).ok(),
            silences: state.specs::<Silence>().filter_map(|it| active_tests(it, now)).collect(),
            windows: OpenWindows::at(state, now),
            inhibitions: ActiveInhibitions::new(state, &firing, now),
        }
    }

    pub(super) fn expected(&self, labels: &Labels) -> Expected {
        if self.inhibitions.inhibits(labels) {
            return Expected::Inhibited;
        }
        if self.silences.iter().any(|it| all_hold(it, labels))
            || self.windows.covering(labels).is_some()
        {
            return Expected::Nothing;
        }
        let paths = self.routes.iter().flat_map(|it| it.paths(labels));
        let soonest = paths.filter_map(|path| self.wait_ms(&path)).min();
        soonest.map_or(Expected::Nothing, |within_ms| Expected::Message { within_ms })
    }

    /// `None` if the route notifies nobody now.
    fn wait_ms(&self, path: &[&Branch]) -> Option<u64> {
        let last = path.last().filter(|it| it.receiver.is_some())?;
        let timing = path.iter().fold(Timing::default(), |parent, it| it.timing.or(&parent));
        notifies_at(self.state, &last.active_time_intervals, &last.mute_time_intervals, self.now)
            .then(|| grouping_ms(&timing))
    }
}

fn active_tests(silence: &Silence, now: UnixMs) -> Option<Vec<Test>> {
    let period = UnixMs::parse(&silence.starts_at).ok()?..UnixMs::parse(&silence.ends_at).ok()?;
    let tests = silence
        .matchers
        .iter()
        .map(|it| Matcher::new(&it.name, Op::of(it.is_equal, it.is_regex), &it.value).test().ok());
    if period.contains(&now) { tests.collect() } else { None }
}
