//! Escalation: the steps of a policy's line follow each other until somebody acknowledges the alert.
//!
//! Future steps are rows, in order of time. One write removes a row, queues its messages, and adds the row of the next
//! step, so no step is lost or repeated when the leader changes. Alerts that were notified together stay together.

pub(super) mod subscriptions;

use super::{
    covering::Covering,
    firings::{Firings, Table},
};
use crate::{
    audience::{
        destination::{Destination, in_parts, record_start},
        recipients,
    },
    cluster::{Cluster, Writes, decode, encode},
    receipt::{Receipt, State},
    record::{
        delivery::Delivery,
        episode::{Episode, Notified, episode_key, expiry},
        handling::{self, AlertAction},
    },
};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{
    alert::{Alert, Severity},
    message::{Item, NotificationKind},
};
use watchkeep_model::{
    Kind, Resource, Revision, UnixMs, cluster::DeclaredState, duration::duration_ms,
    person::SUBSCRIBERS,
};
use watchkeep_observe::rules::round::Status;
use watchkeep_render::routing::{self, Branch, Matching, notifies_at};
use watchkeep_store::{
    StoreError, WriteError,
    command::{Change, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Between two checks for steps that are due.
const EVERY: Duration = Duration::from_secs(1);
/// A step whose firing no replica confirms is checked again after this time.
const RECHECK_MS: u64 = 5_000;
/// The same for a step without a delay, while its alert is suppressed.
const SUPPRESSED_MS: u64 = 60_000;
/// Rows in one check.
const AT_ONCE: usize = 100;
const DEADLINE: Duration = Duration::from_secs(5);

/// One step that is to come.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Next {
    after_ms: u64,
    /// Its name, `rotation/NAME`, or [`SUBSCRIBERS`].
    receiver: String,
}

/// Row of [`Space::Step`]: alerts that were notified together, and their remaining steps.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Row {
    v: u8,
    items: Vec<Item>,
    /// At least one; the first is due at the time in the key.
    steps: Vec<Next>,
    /// Time intervals of the line, which hold for its steps.
    active: Vec<String>,
    mute: Vec<String>,
}

impl Row {
    /// All steps of a line, without alerts.
    fn of(line: &Branch) -> Self {
        let steps = line.steps.iter().filter_map(|step| {
            Some(Next { after_ms: duration_ms(&step.after)?, receiver: step.addressee() })
        });
        let active = line.active_time_intervals.clone();
        let mute = line.mute_time_intervals.clone();
        Self { v: 1, items: Vec::new(), steps: steps.collect(), active, mute }
    }

    /// The write that has its first step due at `at`. The same row has the same key.
    fn put(&self, at: UnixMs) -> Change {
        let row = encode(self);
        let mut key = at.0.to_be_bytes().to_vec();
        key.extend_from_slice(&Sha256::digest(&row)[..8]);
        Change::PutRow(Space::Step, key.into(), row)
    }
}

/// Whether any policy has steps: only then the route of an alert is needed.
#[must_use]
pub(crate) fn is_declared(state: &DeclaredState) -> bool {
    let has_steps = |policy: &Resource| {
        let lines = policy.spec.get("lines").and_then(|lines| lines.as_array());
        lines.is_some_and(|lines| lines.iter().any(|line| line.get("steps").is_some()))
    };
    state.of(Kind::Policy).any(has_steps)
}

/// The rows of the first steps for alerts that `receiver` is notified of at `now`.
pub(crate) fn begin(
    matching: &Matching<'_>,
    receiver: &str,
    begun: &[Item],
    alerts: &[Alert],
    now: UnixMs,
) -> Vec<Change> {
    let begun: BTreeSet<Item> = begun.iter().copied().collect();
    let mut rows: BTreeMap<Row, BTreeSet<Item>> = BTreeMap::new();
    for alert in alerts {
        let paths = matching.paths(&alert.labels);
        let lines = paths.iter().filter_map(|path| path.last());
        let own = lines.filter(|line| line.receiver.as_deref() == Some(receiver));
        for line in own.filter(|line| !line.steps.is_empty()) {
            let items = begun.iter().filter(|item| item.fingerprint == alert.fingerprint);
            rows.entry(Row::of(line)).or_default().extend(items);
        }
    }
    let rows = rows.into_iter().filter(|(row, items)| !row.steps.is_empty() && !items.is_empty());
    rows.map(|(row, items)| {
        let at = UnixMs(now.0.saturating_add(row.steps[0].after_ms));
        Row { items: items.into_iter().collect(), ..row }.put(at)
    })
    .collect()
}

fn worst<'a>(episodes: impl Iterator<Item = &'a Episode>) -> Severity {
    let severities = episodes.map(|episode| Severity::of(&episode.alert.labels));
    severities.min().unwrap_or(Severity::Warning)
}

/// On the leader, takes the steps that are due.
pub(crate) struct Escalation {
    pub(crate) cluster: Arc<dyn Cluster>,
    pub(crate) firings: Firings,
}

#[async_trait]
impl Task for Escalation {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(EVERY).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        take_due(&*self.cluster, &self.firings.table(), UnixMs(now_unix_ms())).await
    }
}

pub(super) async fn take_due(cluster: &dyn Cluster, table: &Table, now: UnixMs) -> RoundResult {
    let due = due(cluster, now)?;
    let state = cluster.state();
    let mut result = Ok::<_, EscalationError>(());
    let tree = due.first().and_then(|_| routing::tree(&state).ok());
    let matching = tree.as_ref().and_then(|it| Matching::of(it).ok());
    let covering = Covering::new(cluster, &state, table.round.as_deref(), now);
    for step in due {
        let take = async {
            let (conditions, changes) =
                plan(cluster, table, (&state, matching.as_ref(), &covering), step, now)?;
            cluster.write("nobody took an alert", conditions, changes, DEADLINE).await?;
            Ok(())
        };
        // One that fails does not hold up the others.
        result = result.and(take.await);
    }
    Ok(result?)
}

type DueStep = (Bytes, Revision, Option<Row>);

fn due(cluster: &dyn Cluster, now: UnixMs) -> Result<Vec<DueStep>, StoreError> {
    let rows = cluster.rows(Space::Step, &[], AT_ONCE)?;
    let is_due = |key: &Bytes| key.get(..8).is_none_or(|at| at <= &now.0.to_be_bytes()[..]);
    let due = rows.into_iter().take_while(|(key, ..)| is_due(key));
    Ok(due.map(|(key, revision, row)| (key, revision, decode(&row, "next step"))).collect())
}

/// The result of a step for one of its alerts.
enum StepResult {
    Notify(Revision, Box<Episode>),
    Wait(UnixMs),
    Over,
}

#[derive(Debug, thiserror::Error)]
enum EscalationError {
    #[error(transparent)]
    Read(#[from] StoreError),
    #[error(transparent)]
    Write(#[from] WriteError),
}

/// The write that executes the first step of a row.
fn plan(
    cluster: &dyn Cluster,
    table: &Table,
    (state, matching, covering): (&DeclaredState, Option<&Matching<'_>>, &Covering<'_>),
    (key, revision, row): DueStep,
    now: UnixMs,
) -> Result<Writes, StoreError> {
    let mut conditions = vec![Precondition::Row(Space::Step, key.clone(), Some(revision))];
    let mut changes = vec![Change::DeleteRow(Space::Step, key)];
    if let Some((row, step)) = row.and_then(|row| row.steps.first().cloned().map(|it| (row, it))) {
        let mut notified = Vec::new();
        let mut waiting = BTreeMap::<(UnixMs, Row), Vec<Item>>::new();
        let is_muted = !notifies_at(state, &row.active, &row.mute, now);
        let is_suppressed = |it: &Episode| is_muted || covering.covers(it);
        let same = Row { items: Vec::new(), ..row.clone() };
        for item in &row.items {
            match decide(cluster, table, *item, &step, &is_suppressed, now)? {
                StepResult::Notify(revision, episode) => match matching
                    .and_then(|it| replacements(it, &step, &episode))
                {
                    None => notified.push((revision, *episode)),
                    Some(rows) => {
                        for row in rows {
                            let at =
                                UnixMs(now.0 + row.steps[0].after_ms.saturating_sub(step.after_ms));
                            waiting.entry((at, row)).or_default().push(*item);
                        }
                    }
                },
                StepResult::Wait(until) => {
                    waiting.entry((until, same.clone())).or_default().push(*item)
                }
                StepResult::Over => {}
            }
        }
        for ((until, row), items) in waiting {
            changes.push(Row { items, ..row }.put(until));
        }
        if let (Some(next), false) = (row.steps.get(1), notified.is_empty()) {
            let items = notified.iter().map(|(_, episode)| episode.item()).collect();
            let at = UnixMs(now.0.saturating_add(next.after_ms));
            changes.push(Row { items, steps: row.steps[1..].to_vec(), ..row.clone() }.put(at));
        }
        let mut episodes: Vec<_> = notified.iter_mut().map(|(_, episode)| episode).collect();
        changes.extend(if step.receiver == SUBSCRIBERS {
            subscriptions::notify_all(state, matching, step.after_ms, &mut episodes, now)
        } else {
            notify(state, &step, &mut episodes, now)
        });
        for (revision, episode) in &notified {
            let key = episode_key(episode.item());
            conditions.push(Precondition::Row(Space::Episode, key.clone(), Some(*revision)));
            changes.push(Change::PutRow(Space::Episode, key, encode(episode)));
        }
    }
    Ok((conditions, changes))
}

/// If the alert's lines no longer have `step`, their present steps to those who have not been notified yet.
fn replacements(matching: &Matching<'_>, step: &Next, episode: &Episode) -> Option<Vec<Row>> {
    if step.receiver == SUBSCRIBERS {
        return None;
    }
    let paths = matching.paths(&episode.alert.labels);
    let mut rows: Vec<Row> = paths.iter().filter_map(|path| Some(Row::of(path.last()?))).collect();
    if rows.iter().flat_map(|it| &it.steps).any(|it| it.receiver == step.receiver) {
        return None;
    }
    rows.retain_mut(|row| {
        row.steps.retain(|it| !episode.notified.contains_key(&it.receiver));
        !row.steps.is_empty()
    });
    Some(rows)
}

fn decide(
    cluster: &dyn Cluster,
    table: &Table,
    item: Item,
    step: &Next,
    is_suppressed: &impl Fn(&Episode) -> bool,
    now: UnixMs,
) -> Result<StepResult, StoreError> {
    let found = cluster.row(Space::Episode, &episode_key(item))?;
    let found =
        found.and_then(|(revision, row)| Some((revision, decode::<Episode>(&row, "episode")?)));
    let Some((revision, mut episode)) = found.filter(|(_, episode)| handling::is_open(episode))
    else {
        return Ok(StepResult::Over);
    };
    let again = |since: UnixMs| UnixMs(since.0.saturating_add(step.after_ms));
    if table.is_own(&episode.alert, &cluster.state()) {
        match table.status(&episode.alert) {
            Some(Status::Confirmed) if !table.is_recovering(&episode.alert) => {
                episode.no_data = false
            }
            Some(Status::NoData) => episode.no_data = true,
            Some(Status::Pending | Status::Unconfirmed | Status::Confirmed) | None => {
                return Ok(StepResult::Wait(UnixMs(now.0 + RECHECK_MS)));
            }
        }
    }
    // Without a delay it is no escalation, so an acknowledgement does not stop it.
    if step.after_ms == 0 {
        return Ok(if is_suppressed(&episode) {
            StepResult::Wait(UnixMs(now.0 + SUPPRESSED_MS))
        } else {
            StepResult::Notify(revision, Box::new(episode))
        });
    }
    let firing = handling::began(&episode.span);
    let is_held = handling::holder(cluster, item.fingerprint, firing)?.is_some();
    if is_held || is_suppressed(&episode) {
        return Ok(StepResult::Wait(again(now)));
    }
    // The wait begins anew when an acknowledgement is taken back.
    let handling = handling::read(cluster, item.fingerprint)?;
    let released = handling.and_then(|(_, handling)| {
        Some(
            handling
                .done
                .iter()
                .rfind(|done| done.what == AlertAction::Released && done.at >= firing)?
                .at,
        )
    });
    match released.map(again).filter(|until| *until > now) {
        Some(until) => Ok(StepResult::Wait(until)),
        None => Ok(StepResult::Notify(revision, Box::new(episode))),
    }
}

/// The deliveries of a step, which it records in the episodes; a receipt if its receiver has no channel.
fn notify(
    state: &DeclaredState,
    step: &Next,
    episodes: &mut [&mut Episode],
    now: UnixMs,
) -> Vec<Change> {
    let receiver = step.receiver.as_str();
    let mut items: BTreeMap<NotificationKind, BTreeSet<Item>> = BTreeMap::new();
    let mut expires_at = now;
    for episode in episodes.iter_mut() {
        expires_at = expires_at.max(expiry(&episode.alert, now));
        let before = episode.notified.get(receiver);
        let about =
            if before.is_some() { NotificationKind::Repeat } else { NotificationKind::Firing };
        items.entry(about).or_default().insert(episode.item());
        let by_step = step.after_ms > 0 && before.is_none_or(|notified| notified.by_step);
        episode
            .notified
            .insert(receiver.to_owned(), Notified { firing: now, resolved: None, by_step });
    }
    let destinations = recipients::destinations(state, receiver, now);
    episodes.iter_mut().for_each(|episode| record_start(episode, receiver, &destinations));
    let worst = worst(episodes.iter().map(|episode| &**episode));
    let mut changes = Vec::new();
    for (about, items) in &items {
        if destinations.is_empty() {
            let nobody =
                Destination::default().delivery(receiver, items.iter().copied().collect(), now);
            let own = episodes.iter().filter(|episode| items.contains(&episode.item()));
            let own: Vec<Episode> = own.map(|episode| Episode::clone(episode)).collect();
            let why = recipients::why_nobody(state, receiver);
            let mut receipt = Receipt::of(&nobody, &own, State::Failed, why);
            receipt.ended = Some(now);
            let key = nobody.id.receipt_key();
            changes.push(Change::PutRow(Space::Receipt, key, encode(&receipt)));
        }
        for destination in &destinations {
            let message = destination.delivery(receiver, items.iter().copied().collect(), now);
            let message = Delivery { about: *about, expires_at, ..message };
            changes.extend(in_parts(destination, &message, worst).iter().map(|delivery| {
                Change::PutRow(Space::Delivery, delivery.id.key(), encode(delivery))
            }));
        }
    }
    changes
}

#[cfg(test)]
mod tests;
