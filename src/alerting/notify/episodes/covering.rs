//! Whether an alert is suppressed or taken over by another, so that it is neither escalated nor repeated without data. Alertmanager has no part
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
use watchkeep_model::{UnixMs, cluster::DeclaredState};
use watchkeep_observe::rules::{
    log,
    round::{Round, Status},
    track::TrackedAlert,
};
use watchkeep_render::suppression::{Firing, Suppression};

/// What cannot be read covers nothing: a message too many is the smaller harm.
pub(super) struct Covering<'a> {
    rows: &'a dyn Rows,
    state: &'a DeclaredState,
    round: Option<&'a Round>,
    now: UnixMs,
    suppression: OnceLock<Suppression<'a>>,
}

impl<'a> Covering<'a> {
    pub(super) const fn new(
        rows: &'a dyn Rows,
        state: &'a DeclaredState,
        round: Option<&'a Round>,
        now: UnixMs,
    ) -> Self {
        Self { rows, state, round, now, suppression: OnceLock::new() }
    }

    pub(super) fn covers(&self, episode: &Episode) -> bool {
        let status = self.round.and_then(|it| it.status(episode.alert.fingerprint));
        let alert =
            Firing { labels: &episode.alert.labels, has_data: status != Some(Status::NoData) };
        self.is_taken_over(episode) || self.suppression().holds_back(alert)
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

    pub(super) fn suppression(&self) -> &Suppression<'a> {
        self.suppression.get_or_init(|| {
            let table = log::table(|space, start, limit| self.rows.rows(space, start, limit))
                .unwrap_or_default();
            let firings: Vec<_> = table.values().filter_map(TrackedAlert::as_firing).collect();
            Suppression::at(self.state, self.now).with_firings(&firings)
        })
    }
}
