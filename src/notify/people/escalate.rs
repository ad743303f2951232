//! Who is told next while nobody takes an alert: the steps of a policy's line, one after the other.
//!
//! ```text
//!             after 10 min            after 10 min
//! on call told ───────────► lead told ───────────► boss told
//!     │                        │
//!     └── somebody has it: later, should they give it back ── over: no more
//! ```
//!
//! What is due lies in rows, in order of time. Whoever leads tells it: one write takes the row away,
//! queues the messages, and puts the row of the step after it. So a leader that dies has told a step
//! or has not, and the next one finds either. Alerts that were told together go on together.

use super::{
    handling::{self, AlertAction},
    on_call,
};
use crate::{
    cluster::Cluster,
    episodes::{
        plan::expiry,
        table::{Episode, EpisodeTable, Notified, decode, encode, episode_key},
    },
    receipt::{Receipt, State},
    sending::{
        delivery::{Delivery, DeliveryId},
        destination::Destination,
        recipients,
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
use watchkeep_base::{clock::now_unix_ms, shutdown::Shutdown};
use watchkeep_channel::{
    self as channel,
    alert::{Alert, Severity, Status},
    message::{Item, NotificationKind},
};
use watchkeep_model::duration::duration_ms;
use watchkeep_model::{
    Kind, Resource, Revision, UnixMs, cluster::DeclaredState, label::Labels,
    maintenance::OpenWindows,
};
use watchkeep_render::routing::{Matching, is_silenced, tells};
use watchkeep_store::{
    StoreError, WriteError,
    command::{Change, Precondition, Space},
};

/// From one look to the next. Steps are minutes apart.
const EVERY: Duration = Duration::from_secs(1);
/// Rows told in one look.
const AT_ONCE: usize = 100;
const DEADLINE: Duration = Duration::from_secs(5);

/// One step that is to come.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Next {
    after_ms: u64,
    /// Its name, or `rotation/NAME`.
    receiver: String,
}

/// Row of [`Space::Step`]: alerts that were told together, and what follows while nobody takes them.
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
    /// The write that has its first step due at `at`. The same row has the same key.
    fn put(&self, at: UnixMs) -> Change {
        let row = encode(self);
        let mut key = at.0.to_be_bytes().to_vec();
        key.extend_from_slice(&Sha256::digest(&row)[..8]);
        Change::PutRow(Space::Step, key.into(), row)
    }
}

/// Whether any policy has steps: only then need be asked which way an alert has gone.
#[must_use]
pub(crate) fn is_declared(state: &DeclaredState) -> bool {
    let has_steps = |policy: &Resource| {
        let lines = policy.spec.get("lines").and_then(|lines| lines.as_array());
        lines.is_some_and(|lines| lines.iter().any(|line| line.get("steps").is_some()))
    };
    state.of(Kind::Policy).any(has_steps)
}

/// What follows for alerts of which `receiver` is told at `now`.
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
            let steps = line.steps.iter().filter_map(|step| {
                let after_ms = duration_ms(&step.after)?;
                Some(Next { after_ms, receiver: step.addressee() })
            });
            let row = Row {
                v: 1,
                items: Vec::new(),
                steps: steps.collect(),
                active: line.active_time_intervals.clone(),
                mute: line.mute_time_intervals.clone(),
            };
            let items = begun.iter().filter(|item| item.fingerprint == alert.fingerprint);
            rows.entry(row).or_default().extend(items);
        }
    }
    let rows = rows.into_iter().filter(|(row, items)| !row.steps.is_empty() && !items.is_empty());
    rows.map(|(row, items)| {
        let at = UnixMs(now.0.saturating_add(row.steps[0].after_ms));
        Row { items: items.into_iter().collect(), ..row }.put(at)
    })
    .collect()
}

/// Messages that alerts are over, to those whom a step told that they fire: Alertmanager does not know
/// them, and says it to the line's own receiver alone.
pub(crate) fn end(
    state: &DeclaredState,
    book: &mut EpisodeTable,
    alerts: &[Alert],
    now: UnixMs,
) -> Vec<Delivery> {
    let mut over: BTreeMap<String, BTreeSet<Item>> = BTreeMap::new();
    for alert in alerts.iter().filter(|alert| alert.status == Status::Resolved) {
        let episode = book.latest(alert.fingerprint).filter(|it| it.span.ends_at.is_some());
        let Some(episode) = episode else { continue };
        let item = episode.item();
        let is_owed = |(_, told): &(&String, &Notified)| told.by_step && told.resolved.is_none();
        let owed = episode.told.iter().filter(is_owed);
        let owed: Vec<(String, Notified)> = owed.map(|(to, told)| (to.clone(), *told)).collect();
        for (receiver, told) in owed {
            book.put_told(alert, &receiver, Notified { resolved: Some(now), ..told });
            over.entry(receiver).or_default().insert(item);
        }
    }
    let expires_at = alerts.iter().map(|alert| expiry(alert, now)).max().unwrap_or(now);
    let book = &*book;
    let mut messages = Vec::new();
    for (receiver, items) in &over {
        let items: Vec<Item> = items.iter().copied().collect();
        let episodes = || items.iter().filter_map(|item| book.latest(item.fingerprint));
        let mut ways = recipients::ways(state, receiver, now);
        let former = on_call::former(state, receiver, episodes(), &ways, now);
        ways.extend(former);
        let worst = worst(episodes());
        for way in ways.iter().filter(|way| way.send_resolved) {
            let told = way.told(NotificationKind::Resolved, receiver, &items, book);
            let message = Delivery {
                about: NotificationKind::Resolved,
                expires_at,
                ..way.delivery(receiver, told, now)
            };
            messages.extend(in_parts(way, &message, worst));
        }
    }
    messages
}

/// A message over `way`, or several where one cannot name so many alerts.
pub(crate) fn in_parts(way: &Destination, whole: &Delivery, worst: Severity) -> Vec<Delivery> {
    let most = channel::rate_limit(&way.kind)
        .map_or(whole.items.len(), |rate_limit| rate_limit.alerts_at_once);
    let part = |items: &[Item]| {
        let id = DeliveryId::mint(whole.created);
        way.in_person(Delivery { id, items: items.to_vec(), ..whole.clone() }, worst)
    };
    whole.items.chunks(most.max(1)).map(part).collect()
}

fn worst<'a>(episodes: impl Iterator<Item = &'a Episode>) -> Severity {
    let severities = episodes.map(|episode| Severity::of(&episode.alert.labels));
    severities.min().unwrap_or(Severity::Warning)
}

/// Tells what is due while this node leads.
pub(crate) async fn run(cluster: Arc<dyn Cluster>, shutdown: Shutdown) {
    loop {
        tokio::select! {
            () = shutdown.cancelled() => return,
            () = tokio::time::sleep(EVERY) => {}
        }
        if !cluster.leadership().borrow().is_leader {
            continue;
        }
        let now = UnixMs(now_unix_ms());
        let due = match due(&*cluster, now) {
            Ok(due) => due,
            Err(error) => {
                tracing::error!(%error, "who is to be told next cannot be read");
                continue;
            }
        };
        for (key, revision, row) in due {
            // Somebody changed an episode meanwhile, or leads now: the next look decides anew.
            if let Err(error) = climb(&*cluster, key, revision, row, now).await {
                tracing::debug!(%error, "the next receiver is not told yet");
            }
        }
    }
}

type Due = Vec<(Bytes, Revision, Option<Row>)>;

fn due(cluster: &dyn Cluster, now: UnixMs) -> Result<Due, StoreError> {
    let rows = cluster.rows(Space::Step, &[], AT_ONCE)?;
    let is_due = |key: &Bytes| key.get(..8).is_none_or(|at| at <= &now.0.to_be_bytes()[..]);
    let due = rows.into_iter().take_while(|(key, ..)| is_due(key));
    Ok(due.map(|(key, revision, row)| (key, revision, decode(&row, "next step"))).collect())
}

/// What is to be done about one alert of a row.
enum StepResult {
    /// Its next receiver is told.
    Tell(Revision, Box<Episode>),
    /// Not before.
    Wait(UnixMs),
    /// Nothing any more.
    Over,
}

#[derive(Debug, thiserror::Error)]
enum EscalationError {
    #[error(transparent)]
    Read(#[from] StoreError),
    #[error(transparent)]
    Write(#[from] WriteError),
}

/// Does the first step of a row, all of it or nothing.
async fn climb(
    cluster: &dyn Cluster,
    key: Bytes,
    revision: Revision,
    row: Option<Row>,
    now: UnixMs,
) -> Result<(), EscalationError> {
    let mut conditions = vec![Precondition::Row(Space::Step, key.clone(), Some(revision))];
    let mut changes = vec![Change::DeleteRow(Space::Step, key)];
    let state = cluster.state();
    if let Some((row, step)) = row.and_then(|row| row.steps.first().cloned().map(|it| (row, it))) {
        let (mut told, mut waiting) = (Vec::new(), BTreeMap::<UnixMs, Vec<Item>>::new());
        let is_muted = !tells(&state, &row.active, &row.mute, now);
        let maintenance = OpenWindows::at(&state, now);
        let is_suppressed = |labels: &Labels| {
            is_muted || is_silenced(&state, labels, now) || maintenance.covering(labels).is_some()
        };
        for item in &row.items {
            match fate(cluster, *item, &step, &is_suppressed, now)? {
                StepResult::Tell(revision, episode) => told.push((revision, *episode)),
                StepResult::Wait(until) => waiting.entry(until).or_default().push(*item),
                StepResult::Over => {}
            }
        }
        for (until, items) in waiting {
            changes.push(Row { items, ..row.clone() }.put(until));
        }
        if let (Some(next), false) = (row.steps.get(1), told.is_empty()) {
            let items = told.iter().map(|(_, episode)| episode.item()).collect();
            let at = UnixMs(now.0.saturating_add(next.after_ms));
            changes.push(Row { items, steps: row.steps[1..].to_vec(), ..row.clone() }.put(at));
        }
        changes.extend(tell(&state, &step.receiver, &mut told, now));
        for (revision, episode) in &told {
            let key = episode_key(episode.item());
            conditions.push(Precondition::Row(Space::Episode, key.clone(), Some(*revision)));
            changes.push(Change::PutRow(Space::Episode, key, encode(episode)));
        }
    }
    cluster.write("nobody took an alert", conditions, changes, DEADLINE).await?;
    Ok(())
}

fn fate(
    cluster: &dyn Cluster,
    item: Item,
    step: &Next,
    is_suppressed: &impl Fn(&Labels) -> bool,
    now: UnixMs,
) -> Result<StepResult, StoreError> {
    let found = cluster.row(Space::Episode, &episode_key(item))?;
    let found =
        found.and_then(|(revision, row)| Some((revision, decode::<Episode>(&row, "episode")?)));
    let Some((revision, episode)) = found.filter(|(_, episode)| handling::is_open(episode)) else {
        return Ok(StepResult::Over);
    };
    let again = |since: UnixMs| UnixMs(since.0.saturating_add(step.after_ms));
    let firing = handling::began(&episode.span);
    let is_held = handling::holder(cluster, item.fingerprint, firing)?.is_some();
    if is_held || is_suppressed(&episode.alert.labels) {
        return Ok(StepResult::Wait(again(now)));
    }
    // Whoever had it has given it back: from then on nobody has.
    let care = handling::read(cluster, item.fingerprint)?;
    let released = care.and_then(|(_, care)| {
        Some(
            care.done
                .iter()
                .rfind(|done| done.what == AlertAction::Released && done.at >= firing)?
                .at,
        )
    });
    match released.map(again).filter(|until| *until > now) {
        Some(until) => Ok(StepResult::Wait(until)),
        None => Ok(StepResult::Tell(revision, Box::new(episode))),
    }
}

/// The messages of a step, and that its receiver was told; a receipt where nobody can be.
fn tell(
    state: &DeclaredState,
    receiver: &str,
    episodes: &mut [(Revision, Episode)],
    now: UnixMs,
) -> Vec<Change> {
    let mut items: BTreeMap<NotificationKind, BTreeSet<Item>> = BTreeMap::new();
    let mut expires_at = now;
    for (_, episode) in episodes.iter_mut() {
        expires_at = expires_at.max(expiry(&episode.alert, now));
        let before = episode.told.get(receiver);
        let about =
            if before.is_some() { NotificationKind::Repeat } else { NotificationKind::Firing };
        items.entry(about).or_default().insert(episode.item());
        let by_step = before.is_none_or(|told| told.by_step);
        episode.told.insert(receiver.to_owned(), Notified { firing: now, resolved: None, by_step });
    }
    let ways = recipients::ways(state, receiver, now);
    for contact in ways.iter().filter_map(Destination::on_call) {
        for (_, episode) in episodes.iter_mut() {
            episode.hear(receiver, contact);
        }
    }
    let worst = worst(episodes.iter().map(|(_, episode)| episode));
    let mut changes = Vec::new();
    for (about, items) in &items {
        if ways.is_empty() {
            let nobody =
                Destination::default().delivery(receiver, items.iter().copied().collect(), now);
            let own = episodes.iter().filter(|(_, episode)| items.contains(&episode.item()));
            let own: Vec<Episode> = own.map(|(_, episode)| episode.clone()).collect();
            let why = recipients::why_nobody(state, receiver);
            let mut receipt = Receipt::of(&nobody, &own, State::Failed, why);
            receipt.ended = Some(now);
            let key = nobody.id.receipt_key();
            changes.push(Change::PutRow(Space::Receipt, key, encode(&receipt)));
        }
        for way in &ways {
            let message = way.delivery(receiver, items.iter().copied().collect(), now);
            let message = Delivery { about: *about, expires_at, ..message };
            changes.extend(in_parts(way, &message, worst).iter().map(|delivery| {
                Change::PutRow(Space::Delivery, delivery.id.key(), encode(delivery))
            }));
        }
    }
    changes
}

#[cfg(test)]
mod tests;
