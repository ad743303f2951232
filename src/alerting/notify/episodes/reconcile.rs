//! Follows the table of firings on the leader. After each round it closes the episodes whose firing has ended, and
//! notifies everybody who got their start; repeats alerts without data, which Alertmanager no longer has; and submits the
//! held alerts again.

use super::{
    batch::EpisodeBatch,
    covering::Covering,
    firings::{Firings, Table, has_own_link},
    messages::{self, Recipients},
    silenced::SilencedWithoutData,
    timing::{earliest_repeat_ms, is_repeat_due, routes_to},
    worker::Submitter,
};
use crate::{
    cluster::{Cluster, RowChange, Rows, Writes, after, decode, encode},
    metrics::Metrics,
    record::{
        episode::{Episode, episodes_per_write, latest_episode},
        handling,
    },
};
use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use watchkeep_base::{clock::now, shutdown::Shutdown};
use watchkeep_channel::{
    alert::{Fingerprint, Status as AlertStatus},
    message::NotificationKind,
};
use watchkeep_model::{UnixMs, cluster::DeclaredState};
use watchkeep_observe::rules::{
    log::{FiringEnd, last_ends},
    round::{Round, Status},
    snapshot::Coverage,
};
use watchkeep_render::routing::{self, Matching, notifies_at};
use watchkeep_store::{
    StoreError,
    command::{Change, Space},
};

/// An end that 0.3.0 recorded and never sent is no news after this time.
const OLD_END_MS: u64 = 3_600_000;
/// Rows in one read.
const BATCH: usize = 2_000;

/// The parts of an open episode that a round needs.
#[derive(Debug, Clone, Copy)]
struct OpenEpisode {
    number: u32,
    starts_at: UnixMs,
    is_own: bool,
    /// The earliest and the latest time at which a receiver was last notified.
    notified: (UnixMs, UnixMs),
    n_receivers: usize,
    has_resolved_webhook: bool,
    /// Only rounds that begin after this can know of its firing.
    loaded_at: UnixMs,
    /// The history has no end between its start and the firing that began at this time.
    continues_as: Option<UnixMs>,
}

/// The latest ends in the history of these alerts, back to a time.
pub(super) type LastEnds<'a> = &'a dyn Fn(
    &BTreeSet<Fingerprint>,
    UnixMs,
) -> Result<BTreeMap<Fingerprint, FiringEnd>, StoreError>;

/// The open episodes, so that a round reads only those that it changes.
#[derive(Debug, Default)]
pub(super) struct OpenEpisodes {
    by_alert: BTreeMap<Fingerprint, OpenEpisode>,
    silenced: SilencedWithoutData,
}

impl OpenEpisodes {
    /// Reads the episodes of the `changed` alerts, or all.
    pub(super) fn load(
        &mut self,
        rows: &dyn Rows,
        state: &DeclaredState,
        changed: Option<BTreeSet<Fingerprint>>,
        now: UnixMs,
    ) -> Result<(), StoreError> {
        let changed = match changed {
            Some(changed) => changed,
            None => all_open(rows)?.into_iter().chain(self.by_alert.keys().copied()).collect(),
        };
        for alert in changed {
            let known = self.by_alert.remove(&alert);
            let Some(episode) = latest_episode(rows, alert)?.filter(handling::is_open) else {
                continue;
            };
            let known = known.filter(|it| it.number == episode.span.number);
            let times = || episode.notified.values().map(|it| it.firing);
            let starts_at = handling::began(&episode.span);
            let open = OpenEpisode {
                number: episode.span.number,
                starts_at,
                is_own: known.is_some_and(|it| it.is_own) || has_own_link(&episode.alert, state),
                notified: (times().min().unwrap_or(starts_at), times().max().unwrap_or(starts_at)),
                n_receivers: episode.notified.len(),
                has_resolved_webhook: episode.alert.status == AlertStatus::Resolved,
                loaded_at: known.map_or(now, |it| it.loaded_at),
                continues_as: known.and_then(|it| it.continues_as),
            };
            self.by_alert.insert(alert, open);
        }
        Ok(())
    }

    /// The writes that follow from a round, each with the number of its deliveries.
    pub(super) fn plan(
        &mut self,
        (rows, last_ends): (&dyn Rows, LastEnds<'_>),
        state: &DeclaredState,
        table: &Table,
        now: UnixMs,
    ) -> Result<Vec<(Writes, usize)>, StoreError> {
        let Some(round) = &table.round else { return Ok(Vec::new()) };
        let tree = LazyCell::new(|| routing::tree(state).ok());
        let matching = LazyCell::new(|| Matching::of(tree.as_ref()?).ok());
        let mut writes = Vec::new();
        let mut add = |episodes: &mut EpisodeBatch, kind, wanted: Recipients| {
            let deliveries = match wanted.is_empty() {
                true => Vec::new(),
                false => {
                    messages::deliveries(state, matching.as_ref(), episodes, (kind, now), wanted)
                }
            };
            let (conditions, mut changes) = episodes.changes();
            changes.extend(
                deliveries
                    .iter()
                    .map(|it| Change::PutRow(Space::Delivery, it.id.key(), encode(it))),
            );
            if !changes.is_empty() {
                writes.push(((conditions, changes), deliveries.len()));
            }
        };

        let ended = self.ended(table, round, last_ends)?;
        let n_receivers = ended.iter().map(|(alert, _)| self.by_alert[alert].n_receivers).max();
        for batch in ended.chunks(episodes_per_write(n_receivers.unwrap_or(0))) {
            let (mut episodes, owed) = self.close(rows, round, batch, now)?;
            add(&mut episodes, NotificationKind::Resolved, owed);
        }
        let (mut episodes, due) =
            self.repeat_without_data(rows, state, round, || matching.as_ref(), now)?;
        add(&mut episodes, NotificationKind::Repeat, due);
        let has_episode = |alert: &Fingerprint| self.by_alert.contains_key(alert);
        let starts = self.silenced.plan_starts(rows, state, table, &has_episode, now)?;
        writes.extend(starts.map(|it| (it.changes(false), it.deliveries.len())));
        Ok(writes)
    }

    fn close(
        &self,
        rows: &dyn Rows,
        round: &Round,
        ended: &[(Fingerprint, FiringEnd)],
        now: UnixMs,
    ) -> Result<(EpisodeBatch, Recipients), StoreError> {
        let mut episodes = EpisodeBatch::default();
        let mut owed = Vec::new();
        for &(alert, end) in ended {
            if !self.load_open(&mut episodes, rows, alert)? {
                continue;
            }
            episodes.update(alert, |episode| episode.close(end.at, end.reason, now));
            // After an end that 0.3.0 has missed, an all-clear would be false if the alert has come back.
            let is_outdated = end.reason.is_none()
                && (now.since(end.at) > OLD_END_MS
                    || round.status(alert).is_some_and(|it| it != Status::Pending));
            if !is_outdated {
                owed.extend(messages::take_owed_ends(&mut episodes, alert, false, now));
            }
        }
        Ok((episodes, owed))
    }

    fn repeat_without_data<'a>(
        &self,
        rows: &dyn Rows,
        state: &DeclaredState,
        round: &Round,
        matching: impl Fn() -> Option<&'a Matching<'a>>,
        now: UnixMs,
    ) -> Result<(EpisodeBatch, Recipients), StoreError> {
        let earliest_ms = LazyCell::new(|| earliest_repeat_ms(state));
        let covering = Covering::new(rows, state, Some(round), now);
        let mut episodes = EpisodeBatch::default();
        let mut due = Vec::new();
        for (&alert, open) in &self.by_alert {
            if round.status(alert) != Some(Status::NoData)
                || now.since(open.notified.0) < *earliest_ms
                || !self.load_open(&mut episodes, rows, alert)?
                || handling::is_held(rows, alert)
            {
                continue;
            }
            let Some(episode) = episodes.latest(alert) else { continue };
            let item = episode.item();
            let receivers = due_receivers(state, matching(), episode, now);
            if receivers.is_empty() || covering.covers(episode) {
                continue;
            }
            for receiver in receivers {
                episodes.update(alert, |episode| {
                    episode.no_data = true;
                    episode.notified.entry(receiver.clone()).and_modify(|it| it.firing = now);
                });
                due.push((receiver, item));
            }
        }
        Ok((episodes, due))
    }

    /// Loads an episode; false if it has been closed since it was last read.
    fn load_open(
        &self,
        episodes: &mut EpisodeBatch,
        rows: &dyn Rows,
        alert: Fingerprint,
    ) -> Result<bool, StoreError> {
        episodes.load(rows, alert)?;
        let number = self.by_alert.get(&alert).map(|it| it.number);
        Ok(episodes
            .latest(alert)
            .is_some_and(|it| handling::is_open(it) && Some(it.span.number) == number))
    }

    /// The episodes whose firing has left the table, or has been followed by another since their last notification.
    fn ended(
        &mut self,
        table: &Table,
        round: &Round,
        last_ends: LastEnds<'_>,
    ) -> Result<Vec<(Fingerprint, FiringEnd)>, StoreError> {
        let mut suspects = BTreeSet::new();
        for (alert, open) in &mut self.by_alert {
            let since = round.alerts.get(alert).map(|(_, since)| *since);
            open.is_own |= since.is_some();
            let may_have_ended = match since {
                Some(since) => since > open.notified.1 && open.continues_as != Some(since),
                None => round.coverage >= Coverage::Complete && !round.doubtful.contains(alert),
            };
            let is_released = open.has_resolved_webhook || !table.has_outside_alertmanager;
            if open.is_own && may_have_ended && is_released && open.loaded_at < round.at {
                suspects.insert(*alert);
            }
        }
        let Some(oldest) = suspects.iter().map(|it| self.by_alert[it].starts_at).min() else {
            return Ok(Vec::new());
        };
        let ends = last_ends(&suspects, oldest)?;
        let mut ended = Vec::new();
        for (alert, open) in self.by_alert.iter_mut().filter(|(it, _)| suspects.contains(it)) {
            let end = ends.get(alert).copied().filter(|end| end.at >= open.starts_at);
            match (end, round.alerts.get(alert)) {
                (Some(end), _) => ended.push((*alert, end)),
                (None, Some((_, since))) => open.continues_as = Some(*since),
                // It came and went between two rounds, or is older than the history.
                (None, None) => ended
                    .push((*alert, FiringEnd { at: open.notified.1.min(round.at), reason: None })),
            }
        }
        Ok(ended)
    }
}

/// The receivers whose route is not muted, and whose repeat interval has passed.
fn due_receivers(
    state: &DeclaredState,
    matching: Option<&Matching<'_>>,
    episode: &Episode,
    now: UnixMs,
) -> Vec<String> {
    let labels = &episode.alert.labels;
    let due = episode.notified.iter().filter(|(receiver, notified)| {
        let routes = routes_to(matching, receiver, labels);
        routes.iter().any(|(it, _)| {
            notifies_at(state, &it.active_time_intervals, &it.mute_time_intervals, now)
        }) && is_repeat_due(state, matching, receiver, labels, now.since(notified.firing))
    });
    due.map(|(receiver, _)| receiver.clone()).collect()
}

fn all_open(rows: &dyn Rows) -> Result<Vec<Fingerprint>, StoreError> {
    let mut open = Vec::new();
    let mut start = Vec::new();
    loop {
        let page = rows.rows(Space::Episode, &start, BATCH)?;
        let Some((last, ..)) = page.last() else { return Ok(open) };
        start = after(last);
        let episodes = page.iter().filter_map(|(.., row)| decode::<Episode>(row, "episode"));
        open.extend(episodes.filter(handling::is_open).map(|it| it.alert.fingerprint));
    }
}

/// Adds the alerts whose episodes have changed. `None` means all alerts.
pub(super) fn note_change(changed: &mut Option<BTreeSet<Fingerprint>>, change: RowChange) {
    match (change, changed.as_mut()) {
        (RowChange::Keys(keys), Some(alerts)) => {
            alerts.extend(
                keys.iter()
                    .filter_map(|key| Some(Fingerprint(u64::from_be_bytes(*key.first_chunk()?)))),
            );
        }
        _ => *changed = None,
    }
}

#[derive(Clone)]
pub(crate) struct Reconciler {
    pub(crate) cluster: Arc<dyn Cluster>,
    pub(crate) firings: Firings,
    pub(crate) submitter: Submitter,
    pub(crate) metrics: Arc<Metrics>,
    /// The deadline of one write.
    pub(crate) deadline: Duration,
}

impl Reconciler {
    pub(crate) async fn run(self, shutdown: Shutdown) {
        let mut rounds = self.firings.rounds.subscribe();
        let follow = async {
            while rounds.wait_for(Option::is_some).await.is_ok() {
                self.lead().await;
            }
        };
        tokio::select! {
            () = follow => {}
            () = shutdown.cancelled() => {}
        }
    }

    /// Until the rounds stop.
    async fn lead(&self) {
        let mut rounds = self.firings.rounds.subscribe();
        rounds.mark_changed();
        let mut rows = self.cluster.watch_rows(Space::Episode);
        let mut open = OpenEpisodes::default();
        let mut changed = None::<BTreeSet<Fingerprint>>;
        loop {
            tokio::select! {
                biased;
                change = rows.recv() => match change {
                    Some(change) => note_change(&mut changed, change),
                    None => {
                        (rows, changed) = (self.cluster.watch_rows(Space::Episode), None);
                        let _ = rounds.changed().await;
                        rounds.mark_changed();
                    }
                },
                _ = rounds.changed() => {
                    let table = self.firings.table();
                    let Some(at) = table.round.as_ref().map(|it| it.at) else { return self.submitter.forget_held() };
                    match self.reconcile(std::mem::take(&mut open), changed.take(), table).await {
                        Ok(next) => (open, changed) = (next, Some(BTreeSet::new())),
                        Err(error) => tracing::error!(%error, "episodes cannot be read"),
                    }
                    self.submitter.retry_held(at).await;
                }
            }
        }
    }

    async fn reconcile(
        &self,
        mut open: OpenEpisodes,
        changed: Option<BTreeSet<Fingerprint>>,
        table: Table,
    ) -> Result<OpenEpisodes, StoreError> {
        let cluster = self.cluster.clone();
        let planning = tokio::task::spawn_blocking(move || {
            let state = cluster.state();
            open.load(&*cluster, &state, changed, now())?;
            let ends = |alerts: &_, since| {
                last_ends(|space, start, limit| cluster.rows(space, start, limit), alerts, since)
            };
            let writes = open.plan((&*cluster, &ends), &state, &table, now())?;
            Ok::<_, StoreError>((open, writes))
        });
        let (open, writes) =
            planning.await.map_err(|error| StoreError::Storage(error.to_string()))??;
        for ((conditions, changes), n_deliveries) in writes {
            match self.cluster.write("firings ended", conditions, changes, self.deadline).await {
                Ok(_) => self.metrics.enqueued(n_deliveries),
                Err(error) => {
                    tracing::debug!(%error, "episodes are reconciled again after the next round")
                }
            }
        }
        Ok(open)
    }
}

#[cfg(test)]
mod tests;
