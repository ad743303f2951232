//! Plans the effect of one webhook: the changes to episodes, and the deliveries to queue. Pure.
//!
//! A receiver is notified once that an episode fires, whatever the order, number and origin of the webhooks, and again
//! whenever its repeat interval has passed.

mod deliveries;

use super::{
    batch::EpisodeBatch,
    external::{self, Limits},
    firings::{Arrival, Table, Verdict},
    messages::{Recipients, take_owed_ends},
    submission::Submission,
};
use crate::{
    audience::destination::Destination,
    record::{
        delivery::Delivery,
        episode::{Notified, Span},
    },
};
use watchkeep_channel::{
    alert::{Alert, Fingerprint, Status},
    message::{Item, NotificationKind},
};
use watchkeep_model::{UnixMs, cluster::DeclaredState, firing::EndReason, monitor::PausedAlerts};

/// The source of truth for whether the cluster's own alerts fire.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Authority<'a> {
    /// On the leader. `is_retry`: the submission was held, and a round has begun since.
    Table { table: &'a Table, is_retry: bool },
    /// No webhook: the leader has taken firings without data from the table.
    WithoutData,
    /// On a node without quorum. While its Prometheus is starting, a "resolved" only means that the alert has expired.
    Webhook { is_starting: bool },
}

#[derive(Clone, Copy)]
pub(crate) struct PlanInput<'a> {
    pub(crate) submission: &'a Submission,
    pub(crate) state: &'a DeclaredState,
    pub(crate) authority: Authority<'a>,
    /// The receiver's destinations; none if it does not exist.
    pub(crate) destinations: &'a [Destination],
    pub(crate) limits: Limits,
    /// When the cluster was made from a backup.
    pub(crate) restored: Option<UnixMs>,
    /// Whether a repeat of the alert is due, given the milliseconds since the receiver's last notification.
    pub(crate) is_repeat_due: &'a dyn Fn(&Alert, u64) -> bool,
    /// Whether a silence or maintenance covers an alert now.
    pub(crate) is_suppressed: &'a dyn Fn(&Alert) -> bool,
}

/// The result of a webhook, besides the changes in the [`EpisodeBatch`].
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Plan {
    pub(crate) deliveries: Vec<Delivery>,
    /// Deliveries that cannot be sent because the receiver has no channel.
    pub(crate) unreachable: Vec<Delivery>,
    /// Alerts that a later round decides.
    pub(crate) held: Vec<Fingerprint>,
    /// Episodes that the receiver is notified of for the first time.
    pub(crate) begun: Vec<Item>,
    /// Who lacks the end of an episode that a new one has replaced.
    pub(crate) owed_ends: Recipients,
}

/// Which of a receiver's destinations get a notification.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Audience {
    /// All, except those to which a node without quorum has already sent the same status.
    All,
    /// Only those to which a node without quorum has sent the opposite status.
    Misled,
    /// All: what a node without quorum has sent is followed by the end of the episode before.
    Overtaken,
    /// Only the channels that the receiver has gained since it was notified.
    Added,
}

/// One alert in a notification.
struct Entry<'a> {
    kind: NotificationKind,
    audience: Audience,
    alert: &'a Alert,
    item: Item,
}

/// Merges a webhook into `episodes`, which has loaded all its alerts.
pub(crate) fn plan(input: PlanInput<'_>, episodes: &mut EpisodeBatch) -> Plan {
    let mut planner = Planner { input, episodes, entries: Vec::new(), plan: Plan::default() };
    for alert in &input.submission.webhook.alerts {
        match (input.authority, alert.status) {
            (Authority::Table { table, is_retry }, status) if table.is_own(alert, input.state) => {
                match status {
                    Status::Firing => planner.own_firing(alert, table, is_retry),
                    Status::Resolved => planner.own_resolved(alert, table),
                }
            }
            (Authority::WithoutData, _) => planner.start_without_data(alert),
            (Authority::Webhook { is_starting: true }, Status::Resolved)
                if super::firings::has_own_link(alert, input.state) => {}
            // Its "resolved" is no recovery either. The leader will end it as paused.
            (Authority::Webhook { .. }, _)
                if super::firings::has_own_link(alert, input.state)
                    && PausedAlerts::of(input.state).contains(&alert.labels) => {}
            _ => planner.external(alert),
        }
    }
    planner.finish()
}

struct Planner<'a, 'e> {
    input: PlanInput<'a>,
    episodes: &'e mut EpisodeBatch,
    entries: Vec<Entry<'a>>,
    plan: Plan,
}

impl<'a> Planner<'a, '_> {
    fn now(&self) -> UnixMs {
        self.input.submission.received
    }

    fn span(&self, alert: &Alert) -> Option<Span> {
        self.episodes.latest(alert.fingerprint).map(|episode| episode.span)
    }

    /// When the receiver was notified of the alert's latest episode.
    fn notified(&self, alert: &Alert) -> Option<Notified> {
        self.episodes
            .latest(alert.fingerprint)?
            .notified
            .get(&self.input.submission.receiver)
            .copied()
    }

    /// Records a notification in the alert's latest episode, and adds it to the messages of these kinds.
    fn notify(
        &mut self,
        alert: &'a Alert,
        notified: Notified,
        audience: Audience,
        kinds: &[NotificationKind],
    ) {
        let receiver = &self.input.submission.receiver;
        self.episodes.update(alert.fingerprint, |episode| {
            (episode.alert, episode.no_data) = (alert.clone(), false);
            episode.notified.insert(receiver.clone(), notified);
            let item = episode.item();
            self.entries.extend(kinds.iter().map(|&kind| Entry { kind, audience, alert, item }));
        });
    }

    /// The notification that a firing alert of an open episode causes; `None` for a duplicate.
    fn notification(
        &self,
        alert: &Alert,
        notified: Option<Notified>,
    ) -> Option<(NotificationKind, Audience)> {
        let PlanInput { submission, destinations, is_repeat_due, .. } = self.input;
        match notified.filter(|it| it.resolved.is_none()) {
            None => Some((NotificationKind::Firing, Audience::All)),
            Some(it) if is_repeat_due(alert, self.now().since(it.firing)) => {
                Some((NotificationKind::Repeat, Audience::All))
            }
            Some(_) => {
                let episode = self.episodes.latest(alert.fingerprint)?;
                let has_added =
                    destinations.iter().any(|it| it.is_added(&submission.receiver, episode));
                has_added.then_some((NotificationKind::Firing, Audience::Added))
            }
        }
    }

    fn notify_firing(&mut self, alert: &'a Alert, kind: NotificationKind, audience: Audience) {
        let before = self.notified(alert);
        let now =
            Notified { by_step: before.is_some_and(|it| it.by_step), ..Notified::at(self.now()) };
        let notified = before.filter(|_| audience == Audience::Added).unwrap_or(now);
        self.notify(alert, notified, audience, &[kind]);
    }

    /// Whether people may have got more than the cluster knows of: after the backup that it was restored from, or from
    /// a node without quorum, which has begun a later episode.
    fn is_outdated(&self, alert: &Alert, span: &Span) -> bool {
        Some(span.seen_at) < self.input.restored
            || Some(span.number) < self.input.submission.sent_episode(alert.fingerprint)
    }

    /// Opens the next episode, under the number that people have got if they have. It replaces one that is open.
    fn begin(&mut self, alert: &Alert, starts_at: UnixMs) {
        let fingerprint = alert.fingerprint;
        let now = self.now();
        if self.span(alert).is_some_and(|it| it.closed_at.is_none()) {
            self.episodes.update(fingerprint, |it| it.close(now, Some(EndReason::Replaced), now));
            self.plan.owed_ends.extend(take_owed_ends(self.episodes, fingerprint, false, now));
        }
        let span = Span::after(self.span(alert).as_ref(), starts_at, now);
        let number = self.input.submission.sent_episode(fingerprint).unwrap_or(0).max(span.number);
        self.episodes.put_span(Span { number, ..span }, alert);
    }

    fn own_firing(&mut self, alert: &'a Alert, table: &Table, is_retry: bool) {
        let submission = self.input.submission;
        let now = self.now();
        let latest = self.span(alert);
        let open = latest.filter(|span| span.closed_at.is_none() && !self.is_outdated(alert, span));
        if let Some(open) = open {
            self.episodes.put_span(external::seen(open, now, self.input.limits), alert);
            if self
                .episodes
                .latest(alert.fingerprint)
                .is_some_and(|it| it.alert.status != alert.status)
            {
                self.episodes.update(alert.fingerprint, |it| it.alert = alert.clone());
            }
        }
        let Some((kind, mut audience)) = self.notification(alert, open.and(self.notified(alert)))
        else {
            return;
        };
        let was_sent = submission.was_sent(Status::Firing);
        if !was_sent && PausedAlerts::of(self.input.state).contains(&alert.labels) {
            return;
        }
        // Its route, silence or inhibition may have gone in the same change. If it goes on firing, Alertmanager reports it
        // again.
        if !was_sent && table.is_just_removed(alert, self.input.state, now) {
            return;
        }
        let arrival = Arrival { precedes_round: is_retry, is_doubtful: submission.doubt.is_some() };
        // A silence may have begun while the alert was held, and an Alertmanager that crashed lacks the recent ones until
        // they are posted again. An outside one might not repeat a dropped alert for hours.
        let checks_silences = is_retry || !(was_sent || table.has_outside_alertmanager);
        match table.verdict(alert, latest.as_ref(), arrival) {
            // A node without quorum has notified people already, so they need an end. A held alert is only in the
            // leader's memory, and would lose it.
            Verdict::Hold | Verdict::Drop if was_sent && open.is_none() && table.is_complete() => {
                return self.retract(alert);
            }
            Verdict::Hold | Verdict::Drop if was_sent => {}
            Verdict::Hold => return self.plan.held.push(alert.fingerprint),
            Verdict::Drop => return,
            Verdict::Notify if checks_silences && (self.input.is_suppressed)(alert) => return,
            Verdict::Notify => {}
        }
        if open.is_none() {
            if was_sent
                && self.notified(alert).is_some_and(|it| it.resolved.is_none_or(|at| at > now))
            {
                audience = Audience::Overtaken;
            }
            // The table has not seen the end of an outdated episode.
            let since = table
                .confirmed_since(alert)
                .filter(|_| latest.is_none_or(|it| it.closed_at.is_some()));
            self.begin(alert, since.unwrap_or(alert.starts_at));
        }
        self.notify_firing(alert, kind, audience);
    }

    fn start_without_data(&mut self, alert: &'a Alert) {
        if self.span(alert).is_none_or(|it| it.closed_at.is_some()) {
            self.begin(alert, alert.starts_at);
        }
        if self.notified(alert).is_none() {
            self.notify_firing(alert, NotificationKind::Firing, Audience::All);
            self.episodes.update(alert.fingerprint, |it| it.no_data = true);
        }
    }

    /// Sends a resolution for a false alarm to the destinations that a node without quorum has notified of it.
    fn retract(&mut self, alert: &'a Alert) {
        let now = self.now();
        let latest = self.span(alert);
        if latest
            .is_none_or(|it| Some(alert.starts_at) > it.ends_at || self.is_outdated(alert, &it))
        {
            self.begin(alert, alert.starts_at);
            self.episodes.update(alert.fingerprint, |it| it.span = it.span.closed(now, now));
        }
        if self.notified(alert).is_none_or(|it| it.resolved < Some(now)) {
            let notified = Notified { resolved: Some(now), ..Notified::at(now) };
            self.notify(alert, notified, Audience::Misled, &[NotificationKind::Resolved]);
        }
    }

    /// Handles a "resolved" for one of the cluster's own alerts. It does not end the episode: only the table does.
    fn own_resolved(&mut self, alert: &'a Alert, table: &Table) {
        let submission = self.input.submission;
        let now = self.now();
        if self.span(alert).is_none_or(|span| span.closed_at.is_some()) {
            return;
        }
        if table.has_outside_alertmanager {
            self.episodes.update(alert.fingerprint, |it| it.alert.status = Status::Resolved);
        }
        let Some(notified) = self.notified(alert).filter(|_| submission.was_sent(Status::Resolved))
        else {
            return;
        };
        let mut want_resolved = self.input.destinations.iter().filter(|it| it.send_resolved);
        if table.confirmed_since(alert).is_some()
            && !submission.relapsed.contains(&alert.fingerprint)
        {
            let notified = Notified { firing: now, ..notified };
            self.notify(alert, notified, Audience::Misled, &[NotificationKind::Repeat]);
        } else if want_resolved.all(|it| submission.was_sent_to(it, Status::Resolved)) {
            self.notify(alert, Notified { resolved: Some(now), ..notified }, Audience::All, &[]);
        }
    }

    fn external(&mut self, alert: &'a Alert) {
        use NotificationKind::{Firing, Resolved};
        let submission = self.input.submission;
        let now = self.now();
        let ends_at = (alert.status == Status::Resolved).then(|| alert.ends_at.unwrap_or(now));
        if ends_at.is_none()
            && self
                .span(alert)
                .is_some_and(|it| it.closed_at.is_none() && self.is_outdated(alert, &it))
        {
            self.begin(alert, alert.starts_at);
        }
        let merged = external::merge(
            self.span(alert).as_ref(),
            alert.starts_at,
            ends_at,
            now,
            self.input.limits,
        );
        for span in merged.expired.into_iter().chain([merged.span]) {
            self.episodes.put_span(span, alert);
        }
        let ended = |it: Notified| Notified { resolved: Some(now), ..it };
        match (merged.span.ends_at.is_some(), self.notified(alert), alert.status) {
            (false, notified, Status::Firing) => {
                if let Some((kind, audience)) = self.notification(alert, notified) {
                    self.notify_firing(alert, kind, audience);
                }
            }
            (true, Some(notified), _) if notified.resolved.is_none() => {
                self.notify(alert, ended(notified), Audience::All, &[Resolved]);
            }
            // The firing arrives after its end. Its message will say that it is over, unless a node without quorum
            // has sent it already: then a "resolved" has to follow.
            (true, None, Status::Firing) => {
                let kinds: &[_] =
                    if submission.notified.is_empty() { &[Firing] } else { &[Firing, Resolved] };
                self.notify(alert, ended(Notified::at(now)), Audience::All, kinds);
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests;
