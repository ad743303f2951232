//! What a webhook changes: which episodes, and who is told what. Pure.
//!
//! A receiver is told once that an episode fires and once that it does no more, whatever order,
//! number and origin of the webhooks that say so. It is told again whenever its repeat interval
//! has passed, by our own count: Alertmanager's is one of the whole group, begins anew with each
//! change in it, and is forgotten with its data.

use super::{
    lookback::Lookback,
    replica_alerts::ReplicaAlerts,
    rules::{Assertion, Limits, Meaning, Merged, merge},
    table::{EpisodeTable, Notified},
    verdict::{Doubt, Verdict, judge},
};
use crate::{
    intake::payload::Webhook,
    sending::{
        delivery::{Delivery, DeliveryId},
        destination::{Destination, OnCallChoice},
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use watchkeep_channel::{
    self as channel,
    alert::{Alert, Severity, Status},
    message::{Item, NotificationKind},
};
use watchkeep_model::UnixMs;

/// What a node without quorum has told already.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct NotifiedLocally {
    /// Over which channel.
    pub channel: String,
    /// To which of its recipients.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub to: String,
    /// Which of the two.
    pub status: Status,
}

/// Everything that is decided upon.
#[derive(Clone, Copy)]
pub struct PlanInput<'a> {
    /// Whom Alertmanager addresses.
    pub receiver: &'a str,
    /// What it says.
    pub webhook: &'a Webhook,
    /// When, on our clock.
    pub received: UnixMs,
    /// The receiver's channels; none when there is no such receiver.
    pub ways: &'a [Destination],
    /// Told before by the spool of a node without quorum.
    pub told: &'a BTreeSet<NotifiedLocally>,
    /// See there.
    pub limits: Limits,
    /// Whether the receiver is told again that an alert fires, so many milliseconds after it was.
    pub is_repeat_due: &'a dyn Fn(&Alert, u64) -> bool,
    /// It comes from a node that was without quorum.
    pub doubt: Option<Doubt>,
    /// Its alerts were put off before.
    pub has_waited: bool,
    /// How far back alerts look; `None` = as far as it is asked.
    pub memory: Option<&'a Lookback>,
    /// What the replicas fire; `None` = nobody has looked.
    pub sight: Option<&'a ReplicaAlerts>,
}

/// What is to be told, besides the changed [`EpisodeTable`].
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Plan {
    /// To be queued.
    pub deliveries: Vec<Delivery>,
    /// Nobody can be told: the receiver has no channel.
    pub unreachable: Vec<Delivery>,
    /// Alerts that are decided later.
    pub waiting: Vec<Alert>,
    /// What the receiver is told for the first time that it fires.
    pub begun: Vec<Item>,
}

/// Who of a receiver's channels is told.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Audience {
    /// All, without those whom the spool told the same.
    All,
    /// Those whom the spool told the contrary.
    Misled,
}

/// What is told of one alert.
#[derive(Debug, Clone, Copy)]
struct Line {
    about: NotificationKind,
    whom: Audience,
    item: Item,
    severity: Severity,
    expires_at: UnixMs,
}

/// Whether the replicas have to be asked before `question` can be planned.
#[must_use]
pub fn needs_look(question: PlanInput<'_>, book: &EpisodeTable) -> bool {
    question.sight.is_none()
        && question.webhook.alerts.iter().any(|alert| {
            let merged = merged(question, alert, book);
            verdict(question, alert, &merged, book) == Verdict::Look
        })
}

/// Merges a webhook into the episodes in `book` (loaded for all its alerts) and says who is told.
#[must_use]
pub fn plan(
    question: PlanInput<'_>,
    book: &mut EpisodeTable,
    mint: &mut dyn FnMut() -> DeliveryId,
) -> Plan {
    let mut plan = Plan::default();
    let mut lines: Vec<Line> = Vec::new();
    for alert in &question.webhook.alerts {
        lines.extend(assert(question, alert, book, &mut plan.waiting));
    }
    let of = |wanted: &[NotificationKind], whom| -> Vec<Line> {
        let fits = |line: &&Line| wanted.contains(&line.about) && line.whom == whom;
        lines.iter().filter(fits).copied().collect()
    };
    plan.begun =
        of(&[NotificationKind::Firing], Audience::All).iter().map(|line| line.item).collect();
    let on_call = question.ways.iter().filter(|way| way.chosen == OnCallChoice::OnCall);
    for contact in on_call.filter_map(Destination::on_call) {
        for line in of(&[NotificationKind::Firing, NotificationKind::Repeat], Audience::All) {
            book.put_heard(line.item, question.receiver, contact);
        }
    }
    let book = &*book;
    for whom in [Audience::All, Audience::Misled] {
        let firing = of(&[NotificationKind::Firing, NotificationKind::Repeat], whom);
        let is_new = firing.iter().any(|line| line.about == NotificationKind::Firing);
        let about = if is_new { NotificationKind::Firing } else { NotificationKind::Repeat };
        notify(question, about, whom, &firing, book, &mut plan, mint);
        let over = of(&[NotificationKind::Resolved], whom);
        notify(question, NotificationKind::Resolved, whom, &over, book, &mut plan, mint);
    }
    plan
}

fn merged(question: PlanInput<'_>, alert: &Alert, book: &EpisodeTable) -> Merged {
    let assertion = match alert.status {
        Status::Firing => Assertion::Firing { starts_at: alert.starts_at },
        Status::Resolved => Assertion::Resolved {
            starts_at: alert.starts_at,
            ends_at: alert.ends_at.unwrap_or(question.received),
        },
    };
    let latest = book.latest(alert.fingerprint).map(|episode| &episode.span);
    let mut merged = merge(latest, assertion, question.received, question.limits);
    // It looks like an echo of the end before, but nobody fires the alert any more.
    let over =
        |sight: &ReplicaAlerts| !sight.replicas.is_empty() && !sight.fires(alert.fingerprint);
    if merged.meaning == Meaning::Stale && question.sight.is_some_and(over) {
        let end = alert.ends_at.unwrap_or(question.received);
        merged.span.ends_at = Some(end.max(merged.span.starts_at));
        merged.span.closed_at = Some(question.received);
        merged.meaning = Meaning::Closed;
    }
    merged
}

fn verdict(
    question: PlanInput<'_>,
    alert: &Alert,
    merged: &Merged,
    book: &EpisodeTable,
) -> Verdict {
    let same = book.latest(alert.fingerprint);
    let same = same.filter(|episode| episode.span.number == merged.span.number);
    let is_news = same.is_none_or(|episode| !episode.told.contains_key(question.receiver));
    let memory_ms = || question.memory?.ms(alert);
    let doubt = question.doubt.map(|doubt| doubt.of(memory_ms()));
    judge(alert, merged, is_news, doubt, question.has_waited, question.sight)
}

/// Merges one alert; what the receiver is to be told of it, if anything.
fn assert(
    question: PlanInput<'_>,
    alert: &Alert,
    book: &mut EpisodeTable,
    waiting: &mut Vec<Alert>,
) -> Vec<Line> {
    let merged = merged(question, alert, book);
    let verdict = verdict(question, alert, &merged, book);
    let line = |about, whom| {
        let item = Item { fingerprint: alert.fingerprint, episode: merged.span.number };
        let severity = Severity::of(&alert.labels);
        Line { about, whom, item, severity, expires_at: expiry(alert, question.received) }
    };
    let now = question.received;
    let spool_told = |status| question.told.iter().any(|told| told.status == status);
    match verdict {
        Verdict::Wait => {
            waiting.push(alert.clone());
            let known = book.latest(alert.fingerprint);
            let told = known.and_then(|episode| episode.told.get(question.receiver)).copied();
            return match told {
                // They were told that it is over, and it is not.
                Some(told) if alert.status == Status::Resolved && spool_told(Status::Resolved) => {
                    book.put_told(alert, question.receiver, Notified { firing: now, ..told });
                    vec![line(NotificationKind::Repeat, Audience::Misled)]
                }
                _ => Vec::new(),
            };
        }
        Verdict::Record => return record(question, alert, &merged, book, line),
        Verdict::Believe | Verdict::Look => {}
    }
    book.put_span(merged.span, merged.expired, alert);
    let told = book
        .latest(alert.fingerprint)
        .and_then(|episode| episode.told.get(question.receiver))
        .copied();
    let closed = merged.span.ends_at.is_some();
    let Some((told, abouts)) = tell(question, told, alert, closed) else {
        return Vec::new();
    };
    book.put_told(alert, question.receiver, told);
    abouts.iter().map(|about| line(*about, Audience::All)).collect()
}

/// Keeps an alert that nobody sees any more, and ends it for those whom the spool told of it.
fn record(
    question: PlanInput<'_>,
    alert: &Alert,
    merged: &Merged,
    book: &mut EpisodeTable,
    line: impl Fn(NotificationKind, Audience) -> Line,
) -> Vec<Line> {
    let now = question.received;
    let known = book.latest(alert.fingerprint);
    // Its end came while it waited, however long ago that is.
    let ended = known.filter(|it| it.span.ends_at.is_some_and(|end| alert.starts_at <= end));
    let (mut span, is_told) = match ended {
        Some(episode) => (episode.span, episode.told.contains_key(question.receiver)),
        None => (merged.span, false),
    };
    if ended.is_none() && merged.meaning == Meaning::Opened {
        span.ends_at = Some(now);
        span.closed_at = Some(now);
    }
    book.put_span(span, merged.expired, alert);
    if is_told || !question.told.iter().any(|told| told.status == Status::Firing) {
        return Vec::new();
    }
    // One that others were told of ends for all of them together.
    let resolved = span.ends_at.map(|_| now);
    book.put_told(alert, question.receiver, Notified { resolved, ..Notified::at(now) });
    let item = Item { fingerprint: alert.fingerprint, episode: span.number };
    resolved
        .map(|_| Line { item, ..line(NotificationKind::Resolved, Audience::Misled) })
        .into_iter()
        .collect()
}

/// What a receiver that was told `told` is told now.
fn tell(
    question: PlanInput<'_>,
    told: Option<Notified>,
    alert: &Alert,
    closed: bool,
) -> Option<(Notified, &'static [NotificationKind])> {
    let now = question.received;
    match (told, alert.status) {
        // Those a node without quorum told that it fires are told that it is over.
        (None, Status::Firing) if closed && !question.told.is_empty() => Some((
            Notified { resolved: Some(now), ..Notified::at(now) },
            &[NotificationKind::Firing, NotificationKind::Resolved],
        )),
        // Late, but nobody told them yet: the message will say that it is over.
        (None, Status::Firing) => Some((
            Notified { resolved: closed.then_some(now), ..Notified::at(now) },
            &[NotificationKind::Firing],
        )),
        // The spool told both, and this comes first if the beginning has to wait.
        (None, Status::Resolved)
            if question.told.iter().any(|it| it.status == Status::Resolved) =>
        {
            Some((Notified { resolved: Some(now), ..Notified::at(now) }, &[]))
        }
        (None, Status::Resolved) => None,
        (Some(told), _) if closed && told.resolved.is_none() => {
            Some((Notified { resolved: Some(now), ..told }, &[NotificationKind::Resolved]))
        }
        (Some(told), Status::Firing)
            if !closed && (question.is_repeat_due)(alert, now.since(told.firing)) =>
        {
            Some((Notified { firing: now, ..told }, &[NotificationKind::Repeat]))
        }
        _ => None,
    }
}

/// One delivery per channel of all `lines`; several where its messages cannot name so many alerts,
/// and then the worst ones first.
fn notify(
    question: PlanInput<'_>,
    about: NotificationKind,
    whom: Audience,
    lines: &[Line],
    book: &EpisodeTable,
    plan: &mut Plan,
    mint: &mut dyn FnMut() -> DeliveryId,
) {
    let Some(expires_at) = lines.iter().map(|line| line.expires_at).max() else { return };
    let worst = lines.iter().map(|line| line.severity).min().unwrap_or(Severity::Warning);
    let items: BTreeSet<(Severity, Item)> =
        lines.iter().map(|line| (line.severity, line.item)).collect();
    let items: Vec<Item> = items.into_iter().map(|(_, item)| item).collect();
    let mut delivery = |channel: &str, kind: &str, to: &str, items: &[Item]| Delivery {
        id: mint(),
        created: question.received,
        receiver: question.receiver.to_owned(),
        channel: channel.to_owned(),
        kind: kind.to_owned(),
        to: to.to_owned(),
        about,
        group_labels: question.webhook.group_labels.clone(),
        items: items.iter().copied().collect::<BTreeSet<_>>().into_iter().collect(),
        truncated_alerts: question.webhook.truncated_alerts,
        merged: 0,
        omitted: 0,
        expires_at,
        next_at: question.received,
        n_attempts: 0,
        attempts: Vec::new(),
        local: false,
        person: None,
        changes: None,
    };
    let is_silent = |way: &Destination| {
        about != NotificationKind::Resolved && way.chosen == OnCallChoice::WasOnCall
    };
    if question.ways.iter().all(is_silent) {
        plan.unreachable.push(delivery("", "", "", &items));
        return;
    }
    for way in question.ways {
        if !is_told(question, about, whom, way) {
            continue;
        }
        let items = match whom {
            Audience::All => way.told(about, question.receiver, &items, book),
            Audience::Misled => items.clone(),
        };
        let most = channel::rate_limit(&way.kind)
            .map_or(items.len(), |rate_limit| rate_limit.alerts_at_once);
        for (n, part) in items.chunks(most.max(1)).enumerate() {
            let delivery = delivery(&way.channel, &way.kind, &way.to, part);
            let mut delivery = way.in_person(delivery, worst);
            // Said once.
            if n > 0 {
                delivery.truncated_alerts = 0;
            }
            plan.deliveries.push(delivery);
        }
    }
}

/// Whether anything goes over `way`, by what the spool has told there.
fn is_told(
    question: PlanInput<'_>,
    about: NotificationKind,
    whom: Audience,
    way: &Destination,
) -> bool {
    let spool_told = |status| {
        let told = NotifiedLocally { channel: way.channel.clone(), to: way.to.clone(), status };
        question.told.contains(&told)
    };
    match (about, whom) {
        (NotificationKind::Resolved, Audience::All) => {
            way.send_resolved && !spool_told(Status::Resolved)
        }
        (_, Audience::All) => !spool_told(Status::Firing),
        (NotificationKind::Resolved, Audience::Misled) => {
            way.send_resolved && spool_told(Status::Firing) && !spool_told(Status::Resolved)
        }
        (_, Audience::Misled) => spool_told(Status::Resolved),
    }
}

/// When to give up: after a day, for information after an hour.
pub(crate) fn expiry(alert: &Alert, received: UnixMs) -> UnixMs {
    const HOUR_MS: u64 = 3_600_000;
    let hours = if matches!(alert.label("severity"), "info" | "none") { 1 } else { 24 };
    UnixMs(received.0.saturating_add(hours * HOUR_MS))
}

#[cfg(test)]
mod tests;
