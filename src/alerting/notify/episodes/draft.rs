//! Puts the changes of several submissions into one write: episodes, deliveries, receipts and steps.

use super::{
    batch::EpisodeBatch,
    messages,
    plan::{Authority, PlanInput, plan},
    steps,
    submission::Submission,
    timing,
};
use crate::{
    audience::{destination::Destination, recipients},
    cluster::{Rows, Writes, encode},
    receipt::{Receipt, State},
    record::{delivery::Delivery, episode::latest_episode, handling},
};
use std::{cell::LazyCell, collections::HashMap};
use watchkeep_channel::{
    alert::{Alert, Fingerprint, Status},
    message::NotificationKind,
};
use watchkeep_model::{UnixMs, cluster::DeclaredState, person::SUBSCRIBERS};
use watchkeep_render::{
    routing::{self, Matching},
    suppression::Suppression,
};
use watchkeep_store::{
    StoreError,
    command::{Change, Space},
};

#[derive(Debug, Default)]
pub(crate) struct Draft {
    pub(crate) episodes: EpisodeBatch,
    pub(crate) deliveries: Vec<Delivery>,
    /// For each submission, the alerts that a later round decides.
    pub(crate) held: Vec<Vec<Fingerprint>>,
    receipts: Vec<Receipt>,
    steps: Vec<Change>,
}

impl Draft {
    /// Plans submissions one after the other, against the rows of this node.
    pub(crate) fn new<'a>(
        rows: &dyn Rows,
        state: &DeclaredState,
        submissions: impl IntoIterator<Item = (&'a Submission, Authority<'a>)>,
    ) -> Result<Self, StoreError> {
        // These read all routes and policies, so they are computed once.
        let limits = timing::limits(state);
        let earliest_ms = timing::earliest_repeat_ms(state);
        let tree = LazyCell::new(|| routing::tree(state).ok());
        let matching = LazyCell::new(|| Matching::of(tree.as_ref()?).ok());
        // Who is on call, and who has quiet hours, changes with the minute.
        let mut known: HashMap<(&str, u64), Vec<Destination>> = HashMap::new();
        // By the second. A window may cover thousands of monitors, and a storm bring thousands of submissions.
        let mut suppressions: HashMap<u64, Suppression<'_>> = HashMap::new();
        let restored = restored_at(rows)?;
        let mut draft = Self::default();
        for (submission, authority) in submissions {
            let receiver = &submission.receiver;
            let now = submission.received;
            let alerts = &submission.webhook.alerts;
            for alert in alerts {
                draft.episodes.load(rows, alert.fingerprint)?;
            }
            let current = known.entry((receiver, now.0 / 60_000));
            let current = current.or_insert_with(|| recipients::destinations(state, receiver, now));
            let destinations = draft.destinations(state, submission, current);
            let suppression =
                &*suppressions.entry(now.0 / 1_000).or_insert_with(|| Suppression::at(state, now));
            let input = PlanInput {
                submission,
                state,
                authority,
                destinations: &destinations,
                limits,
                // After the clock was set back, every new episode would seem older than the restore.
                restored: restored.filter(|it| *it <= now),
                is_repeat_due: &|alert: &Alert, since_ms| {
                    since_ms >= earliest_ms
                        && timing::is_repeat_due(
                            state,
                            matching.as_ref(),
                            receiver,
                            &alert.labels,
                            since_ms,
                        )
                        && !handling::is_held(rows, alert.fingerprint)
                },
                is_suppressed: &|alert| suppression.holds_back(&alert.labels),
            };
            let plan = plan(input, &mut draft.episodes);
            draft.deliveries.extend(plan.deliveries);
            draft.held.push(plan.held);
            draft.receipts.extend(submission.receipts.iter().cloned());
            for delivery in plan.unreachable.iter().filter(|_| receiver != SUBSCRIBERS) {
                draft.add_failure(delivery, recipients::why_nobody(state, receiver));
            }
            // A node without quorum leaves steps to the cluster, which gets the submission when it is back.
            if matches!(authority, Authority::Webhook { .. }) {
                continue;
            }
            if receiver == SUBSCRIBERS {
                draft.steps.extend(steps::subscriptions::begin(state, &plan.begun, now));
            } else if !plan.begun.is_empty()
                && steps::is_declared(state)
                && let Some(matching) = matching.as_ref()
            {
                draft.steps.extend(steps::begin(matching, receiver, &plan.begun, alerts, now));
            }
            draft.add_owed_ends(state, submission, plan.owed_ends);
        }
        Ok(draft)
    }

    /// The receiver's `current` destinations, and the former ones that were notified of the submission's alerts.
    fn destinations(
        &self,
        state: &DeclaredState,
        submission: &Submission,
        current: &[Destination],
    ) -> Vec<Destination> {
        let receiver = &submission.receiver;
        let now = submission.received;
        let alerts = submission.webhook.alerts.iter();
        let episodes: Vec<_> =
            alerts.filter_map(|it| self.episodes.latest(it.fingerprint)).collect();
        let former = recipients::former(state, receiver, &episodes, current, now);
        current.iter().cloned().chain(former).collect()
    }

    fn add_owed_ends(
        &mut self,
        state: &DeclaredState,
        submission: &Submission,
        planned: messages::Recipients,
    ) {
        let episodes = &mut self.episodes;
        let now = submission.received;
        // Alertmanager does not know the receivers of steps, and sends no webhook for them.
        let resolved = submission.webhook.alerts.iter().filter(|it| it.status == Status::Resolved);
        let owed =
            resolved.flat_map(|it| messages::take_owed_ends(episodes, it.fingerprint, true, now));
        let owed = owed.chain(planned).collect();
        let ends = (NotificationKind::Resolved, now);
        self.deliveries.extend(messages::deliveries(state, None, episodes, ends, owed));
    }

    fn add_failure(&mut self, delivery: &Delivery, reason: String) {
        let episodes: Vec<_> =
            delivery.items.iter().filter_map(|it| self.episodes.get(*it).cloned()).collect();
        let receipt = Receipt::of(delivery, &episodes, State::Failed, reason);
        self.receipts.push(Receipt { ended: Some(delivery.created), ..receipt });
    }

    /// Empty if the store already has all of it. `local` marks the deliveries of a node without quorum.
    pub(crate) fn changes(&self, local: bool) -> Writes {
        let (conditions, mut changes) = self.episodes.changes();
        changes.extend(self.steps.iter().cloned());
        changes.extend(self.deliveries.iter().map(|delivery| {
            let delivery = Delivery { local, ..delivery.clone() };
            Change::PutRow(Space::Delivery, delivery.id.key(), encode(&delivery))
        }));
        changes.extend(self.receipts.iter().map(|receipt| {
            Change::PutRow(Space::Receipt, receipt.id.receipt_key(), encode(receipt))
        }));
        (conditions, changes)
    }
}

fn restored_at(rows: &dyn Rows) -> Result<Option<UnixMs>, StoreError> {
    let row = rows.row(Space::Cluster, b"restored")?;
    Ok(row.and_then(|(_, at)| UnixMs::parse(str::from_utf8(&at).ok()?).ok()))
}

/// Whether a repeat of any alert in `submission` is due. The leader of the first release repeats whenever Alertmanager does.
pub(crate) fn has_repeat(
    rows: &dyn Rows,
    state: &DeclaredState,
    submission: &Submission,
) -> Result<bool, StoreError> {
    let receiver = &submission.receiver;
    let tree = routing::tree(state).ok();
    let matching = tree.as_ref().and_then(|tree| Matching::of(tree).ok());
    for alert in &submission.webhook.alerts {
        let notified = latest_episode(rows, alert.fingerprint)?
            .and_then(|it| it.notified.get(receiver).copied());
        let since_ms = notified.map(|it| submission.received.since(it.firing));
        if since_ms.is_some_and(|ms| {
            timing::is_repeat_due(state, matching.as_ref(), receiver, &alert.labels, ms)
        }) {
            return Ok(true);
        }
    }
    Ok(false)
}
