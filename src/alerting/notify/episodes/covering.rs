//! Whether another alert covers one, so that it is neither escalated nor repeated without data. Alertmanager has no part
//! in those messages.

use crate::{
    cluster::Rows,
    record::{
        episode::{Episode, latest_episode},
        handling,
    },
};
use std::sync::OnceLock;
use watchkeep_channel::alert::Severity;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState};
use watchkeep_observe::rules::{State, log, round::Round};
use watchkeep_render::routing::ActiveInhibitions;

/// What cannot be read covers nothing: a message too many is the smaller harm.
pub(super) struct Covering<'a> {
    rows: &'a dyn Rows,
    state: &'a DeclaredState,
    round: Option<&'a Round>,
    now: UnixMs,
    inhibitions: OnceLock<ActiveInhibitions>,
}

impl<'a> Covering<'a> {
    pub(super) const fn new(
        rows: &'a dyn Rows,
        state: &'a DeclaredState,
        round: Option<&'a Round>,
        now: UnixMs,
    ) -> Self {
        Self { rows, state, round, now, inhibitions: OnceLock::new() }
    }

    pub(super) fn covers(&self, episode: &Episode) -> bool {
        self.is_taken_over(episode) || self.is_inhibited(episode)
    }

    /// It has no data, and its project or one of its receivers was notified of something as severe on that instance.
    fn is_taken_over(&self, episode: &Episode) -> bool {
        let later = self.round.and_then(|it| it.later_firings.get(&episode.alert.fingerprint));
        let others =
            later.into_iter().flatten().filter_map(|it| latest_episode(self.rows, *it).ok()?);
        others.filter(handling::is_open).any(|other| {
            let is_same_project = other.alert.label("project") == episode.alert.label("project");
            // A worse severity sorts first.
            Severity::of(&other.alert.labels) <= Severity::of(&episode.alert.labels)
                && other
                    .receivers()
                    .any(|(it, _)| is_same_project || episode.notified.contains_key(it))
        })
    }

    fn is_inhibited(&self, episode: &Episode) -> bool {
        let read = || {
            let table = log::table(|space, start, limit| self.rows.rows(space, start, limit))
                .unwrap_or_default();
            let firing = table.values().filter(|it| it.state == State::Firing && !it.no_data);
            ActiveInhibitions::new(
                self.state,
                &firing.map(|it| &it.labels).collect::<Vec<_>>(),
                self.now,
            )
        };
        self.state.of(Kind::Inhibition).chain(self.state.of(Kind::Dependency)).next().is_some()
            && self.inhibitions.get_or_init(read).inhibits(&episode.alert.labels)
    }
}
