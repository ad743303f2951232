//! What submissions change, put together from one after the other: plans, receipts and steps in one write.

use super::{
    lookback::Lookback,
    plan::{Plan, PlanInput, needs_look, plan},
    replica_alerts::ReplicaAlerts,
    table::{EpisodeTable, encode},
    timing,
    waiting::{StoredDoubt, Waiting},
};
use crate::{
    cluster::Rows,
    intake::submission::Submission,
    people::{escalate, handling, on_call},
    receipt::{Receipt, State},
    sending::{
        delivery::{Delivery, DeliveryId},
        destination::Destination,
        recipients,
    },
};
use std::{
    cell::LazyCell,
    collections::{BTreeMap, HashMap},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::alert::Alert;
use watchkeep_model::{UnixMs, cluster::DeclaredState};
use watchkeep_render::routing::{self, Matching};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

const MINUTE_MS: u64 = 60_000;

/// A submission to be planned.
#[derive(Clone, Copy)]
pub(crate) struct DraftInput<'a> {
    pub(crate) submission: &'a Submission,
    /// What the replicas fire; `None` = nobody has looked.
    pub(crate) sight: Option<&'a ReplicaAlerts>,
    /// The row in which it has waited until now.
    pub(crate) kept: Option<&'a StoredDoubt>,
}

/// What one or more submissions change.
#[derive(Debug, Default)]
pub(crate) struct Draft {
    pub(crate) book: EpisodeTable,
    pub(crate) plan: Plan,
    receipts: Vec<Receipt>,
    waiting: Waiting,
    /// Rows of what follows while nobody takes an alert.
    steps: Vec<Change>,
    /// To those whom such a step told.
    ended: Vec<Delivery>,
    /// By receiver why nobody can be told.
    nobody: BTreeMap<String, String>,
}

impl Draft {
    /// Plans submissions one after the other, against rows as they are on this node. One answer each: false
    /// if it has to be known what the replicas fire, and nothing was planned without it.
    pub(crate) fn add<'a>(
        &mut self,
        rows: &dyn Rows,
        state: &DeclaredState,
        all: impl IntoIterator<Item = DraftInput<'a>>,
    ) -> Result<Vec<bool>, StoreError> {
        // All routes and policies are read for these: once, however many submissions there are.
        let (limits, earliest_ms) = (timing::limits(state), timing::earliest_repeat_ms(state));
        let tree = LazyCell::new(|| routing::tree(state).ok());
        let matching = LazyCell::new(|| Matching::of(tree.as_ref()?).ok());
        let memory = LazyCell::new(|| Lookback::of(state));
        // So are those who are told: who is on call, and who sleeps, changes with a minute.
        let mut known: HashMap<(&str, u64), Vec<Destination>> = HashMap::new();
        let mut answers = Vec::new();
        for asked in all {
            let DraftInput { submission, sight, .. } = asked;
            let (receiver, now) = (&submission.receiver, submission.received);
            let alerts = &submission.webhook.alerts;
            for alert in alerts {
                self.book.load(rows, alert.fingerprint)?;
            }
            let ways = self.ways(state, submission, &mut known);
            let is_repeat_due = |alert: &Alert, since_ms| {
                let labels = &alert.labels;
                since_ms >= earliest_ms
                    && timing::is_repeat_due(state, matching.as_ref(), receiver, labels, since_ms)
                    && !handling::is_held(rows, alert.fingerprint)
            };
            let question = PlanInput {
                receiver,
                webhook: &submission.webhook,
                received: now,
                ways: &ways,
                told: &submission.told,
                limits,
                is_repeat_due: &is_repeat_due,
                doubt: submission.doubt,
                has_waited: asked.kept.is_some(),
                memory: submission.doubt.map(|_| &*memory),
                sight,
            };
            let is_planned = !needs_look(question, &self.book);
            answers.push(is_planned);
            if !is_planned {
                continue;
            }
            let mut mint = || DeliveryId::mint(UnixMs(now_unix_ms()));
            let made = plan(question, &mut self.book, &mut mint);
            if !made.begun.is_empty()
                && escalate::is_declared(state)
                && let Some(matching) = matching.as_ref()
            {
                self.steps.extend(escalate::begin(matching, receiver, &made.begun, alerts, now));
            }
            self.ended.extend(escalate::end(state, &mut self.book, alerts, now));
            self.take_in(made, asked, state);
        }
        Ok(answers)
    }

    /// Who is told of a submission: those of its receiver, which are `known` for a minute, and whoever was told
    /// of its alerts before.
    fn ways<'a>(
        &self,
        state: &DeclaredState,
        submission: &'a Submission,
        known: &mut HashMap<(&'a str, u64), Vec<Destination>>,
    ) -> Vec<Destination> {
        let Submission { receiver, received: now, webhook, .. } = submission;
        let known = known.entry((receiver.as_str(), now.0 / MINUTE_MS));
        let mut ways = known.or_insert_with(|| recipients::ways(state, receiver, *now)).clone();
        let alerts = webhook.alerts.iter();
        let episodes = alerts.filter_map(|alert| self.book.latest(alert.fingerprint));
        let former = on_call::former(state, receiver, episodes, &ways, *now);
        ways.extend(former);
        ways
    }

    fn take_in(&mut self, made: Plan, asked: DraftInput<'_>, state: &DeclaredState) {
        let DraftInput { submission, kept, .. } = asked;
        let receiver = &submission.receiver;
        if !made.unreachable.is_empty() {
            self.nobody.insert(receiver.clone(), recipients::why_nobody(state, receiver));
        }
        self.plan.deliveries.extend(made.deliveries);
        self.plan.unreachable.extend(made.unreachable);
        self.receipts.extend(submission.receipts.iter().cloned());
        self.waiting.add(submission, made.waiting, kept);
    }

    /// The rows to write; both empty when everything is as it should be already.
    pub(crate) fn changes(&self, local: bool) -> (Vec<Precondition>, Vec<Change>) {
        let (mut conditions, mut changes) = self.book.changes();
        for StoredDoubt { key, revision } in self.waiting.done() {
            conditions.push(Precondition::Row(Space::Lease, key.clone(), Some(*revision)));
            changes.push(Change::DeleteRow(Space::Lease, key.clone()));
        }
        changes.extend(
            self.waiting
                .puts()
                .map(|(key, row)| Change::PutRow(Space::Lease, key.clone(), row.clone())),
        );
        // A node on its own leaves both to the cluster, which is told of all this when it is back.
        let steps: &[Change] = if local { &[] } else { &self.steps };
        let ended: &[Delivery] = if local { &[] } else { &self.ended };
        changes.extend(steps.iter().cloned());
        let queued = self.plan.deliveries.iter().chain(ended).map(|delivery| {
            let delivery = Delivery { local, ..delivery.clone() };
            Change::PutRow(Space::Delivery, delivery.id.key(), encode(&delivery))
        });
        changes.extend(queued);
        changes.extend(self.plan.unreachable.iter().map(|delivery| self.unreachable(delivery)));
        changes.extend(self.receipts.iter().map(|receipt| {
            Change::PutRow(Space::Receipt, receipt.id.receipt_key(), encode(receipt))
        }));
        (conditions, changes)
    }

    fn unreachable(&self, delivery: &Delivery) -> Change {
        let latest =
            |item: &watchkeep_channel::message::Item| self.book.latest(item.fingerprint).cloned();
        let episodes: Vec<_> = delivery.items.iter().filter_map(latest).collect();
        let why = self.nobody.get(&delivery.receiver).cloned().unwrap_or_default();
        let mut receipt = Receipt::of(delivery, &episodes, State::Failed, why);
        receipt.ended = Some(delivery.created);
        Change::PutRow(Space::Receipt, delivery.id.receipt_key(), encode(&receipt))
    }
}

/// Whether any alert of `submission` is due to be repeated. A leader of before asks Alertmanager's
/// reason for that, which by now says no more than that it spoke again.
pub(crate) fn has_repeat(
    rows: &dyn Rows,
    state: &DeclaredState,
    submission: &Submission,
) -> Result<bool, StoreError> {
    let receiver = &submission.receiver;
    let tree = routing::tree(state).ok();
    let matching = tree.as_ref().and_then(|tree| Matching::of(tree).ok());
    let mut book = EpisodeTable::default();
    for alert in &submission.webhook.alerts {
        book.load(rows, alert.fingerprint)?;
        let told = book.latest(alert.fingerprint).and_then(|episode| episode.told.get(receiver));
        let since_ms = told.map(|told| submission.received.since(told.firing));
        let is_due = |since_ms| {
            timing::is_repeat_due(state, matching.as_ref(), receiver, &alert.labels, since_ms)
        };
        if since_ms.is_some_and(is_due) {
            return Ok(true);
        }
    }
    Ok(false)
}
